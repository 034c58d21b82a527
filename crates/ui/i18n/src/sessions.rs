//! The sessions on the device: the Recent dialog, and the warnings of the autosave.

crate::texts! {
    CONTINUE_LAST = "Continue your last work", "지난 작업 이어서 하기";
    OFFLINE_SAVING = "Offline copy: saving…", "오프라인 사본: 저장 중…";
    OFFLINE_READY = "Offline copy: ready", "오프라인 사본: 준비됨";
    OFFLINE_FAILED = "Offline copy: failed; a reload tries again", "오프라인 사본: 저장 실패(새로고침하면 다시 시도)";
    RECENT_MENU = "Recent…", "최근 작업…";
    RECENT = "Recent", "최근 작업";
    NOTE = "Your sessions are saved in this browser only. Browsers may delete stored data, so save \
        important work as a file.",
        "작업은 이 브라우저에만 저장됩니다. 브라우저가 데이터를 지울 수 있으니 중요한 작업은 \
         파일로도 저장하세요.";
    EMPTY = "No session is saved in this browser. One appears here when you run a command or edit \
        a file.",
        "이 브라우저에 저장된 작업이 없습니다. 명령을 실행하거나 파일을 편집하면 여기에 표시됩니다.";
    PLAYGROUND = "Playground", "플레이그라운드";
    EXAM_TASK = "Exam task", "시험 문제";
    COPY = "Copy", "사본";
    IN_THIS_TAB = "Open in this tab", "이 탭에 열려 있음";
    NOT_SAVED = "Latest changes not saved", "마지막 변경 저장 안 됨";
    NAME = "Name", "이름";
    RENAME = "Rename", "이름 변경";
    DELETE = "Delete", "삭제";
    delete_question(title: &str) = "Delete “{title}”?", "‘{title}’ 작업을 삭제할까요?";
    CLEAR_MENU = "Clear all…", "모두 지우기…";
    CLEAR = "Clear all", "모두 지우기";
    CLEAR_QUESTION = "Delete every session, the exam, and the progress in this site’s lessons and \
        tutorials? On a shared computer, also close the other tabs and clear the browser’s \
        history, because its addresses contain your work.",
        "모든 작업과 시험 기록, 이 사이트의 레슨·튜토리얼 진도를 삭제할까요? 주소에도 작업 내용이 \
         들어 있으므로, 공용 컴퓨터라면 다른 탭을 닫고 브라우저 방문 기록도 지우세요.";
    CLEAR_INCOMPLETE = "The browser’s database did not open, so saved sessions may remain. To \
        delete them, clear this site’s data in the browser’s settings.",
        "브라우저 데이터베이스를 열지 못해 저장된 작업이 남아 있을 수 있습니다. 모두 지우려면 \
         브라우저 설정에서 이 사이트의 데이터를 삭제하세요.";
    EXAM_FAILED = "The exam could not be saved in this browser. Do not close or reload this tab \
        until you have seen the result.",
        "시험 정보를 브라우저에 저장하지 못했습니다. 결과를 확인할 때까지 이 탭을 닫거나 새로 \
         고치지 마세요.";
    CHANGE_FAILED = "The browser did not store this change.", "브라우저가 변경 내용을 저장하지 못했습니다.";
    BLOCKED = "This browser’s storage is unavailable, so Orrery will not remember your work. Save \
        it as a file before you leave.",
        "브라우저 저장소를 쓸 수 없어 작업이 저장되지 않습니다. 페이지를 떠나기 전에 파일로 저장하세요.";
    WRITE_FAILED = "Your latest work could not be saved; the browser’s storage may be full. What \
        was saved before is kept. Save a file, or delete sessions in Recent.",
        "마지막 변경을 저장하지 못했습니다. 브라우저 저장소가 가득 찼을 수 있습니다. 이전에 저장한 \
         내용은 그대로입니다. 파일로 저장하거나 ‘최근 작업’을 정리하세요.";
    PROGRESS_FAILED = "Your progress could not be saved in this browser. Save it as a file before \
        you leave.",
        "진도를 브라우저에 저장하지 못했습니다. 페이지를 떠나기 전에 파일로 저장하세요.";
    NOT_ON_THIS_DEVICE = "This session is not in this browser. It was deleted, or saved in another \
        browser, where Share gives a link with the whole session.",
        "이 브라우저에 없는 작업입니다. 삭제되었거나 다른 브라우저에 저장되어 있습니다. 그 \
         브라우저에서 ‘공유’를 누르면 전체 내용이 담긴 링크를 만들 수 있습니다.";
    CAUGHT_UP = "This tab now shows the latest saved work of this session.",
        "이 작업의 최신 저장 내용을 불러왔습니다.";
    CONFLICT = "This session was also changed elsewhere, such as in another tab, and goes on from \
        that work. Your version is in Recent as a copy.",
        "다른 탭 등에서도 이 작업을 변경해, 그 내용으로 이어서 진행합니다. 내가 변경한 내용은 \
         ‘최근 작업’에 사본으로 남겼습니다.";
    USE_COPY = "Use my version", "내 버전 사용";
}
