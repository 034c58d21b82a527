//! Messages for saving, opening and creating clusters.

crate::texts! {
    NEW_CLUSTER_MENU = "New cluster…", "새 클러스터…";
    NEW_CLUSTER_TITLE = "New cluster", "새 클러스터";
    NEW_CLUSTER_NOTE = "Your current cluster is kept. Your browser’s Back button returns to it.",
        "현재 클러스터는 보관됩니다. 브라우저의 뒤로 가기로 돌아올 수 있습니다.";
    PRESETS = "Open the cluster of a course", "강의 환경으로 열기";
    NEW_CLUSTER_CREATE = "Create", "만들기";
    WORKER_SIZE = "Worker size", "워커 크기";
    ZONES = "Zones", "가용 영역";
    POD_NETWORK = "Pod network", "파드 네트워크";
    POD_NETWORK_INSTALLED = "Installed", "설치됨";
    POD_NETWORK_MISSING = "None", "없음";
    NEW_CLUSTER_CREATED = "Created a new cluster.", "새 클러스터를 만들었습니다.";
    UNDO = "Undo", "실행 취소";
    LEAVE_LESSON = "Leave lesson", "레슨 나가기";
    OPEN_FILES = "Open…", "열기…";
    SAVE_FILE = "Save as file", "파일로 저장";
    FILE_OPENED = "Opened the cluster from the file.", "파일의 클러스터를 열었습니다.";
    LESSON_OPENED = "This lesson runs in its own cluster. Yours is kept.",
        "이 레슨은 별도 클러스터에서 진행됩니다. 내 클러스터는 보관됩니다.";
    LINK_OPENED = "Opened the cluster from the link.", "링크의 클러스터를 열었습니다.";
    BACK_TO_MINE = "Back to my cluster", "내 클러스터로 돌아가기";
    CANNOT_SAVE =
        "This cluster is too large for the URL, and browser storage is unavailable. Save it as a \
         file before you leave.",
        "클러스터가 URL에 담기에는 너무 크고, 브라우저 저장소도 쓸 수 없습니다. 페이지를 떠나기 \
         전에 파일로 저장하세요.";
    SAVED_IN_OTHER_TAB = "The cluster at this URL is stored only in the tab that created it.",
        "이 URL의 클러스터는 처음 만든 탭에만 저장되어 있어 열 수 없습니다.";

    /// The toast that lists the files that were not opened.
    files_rejected(names: &[String] as first_few) =
        "You can open up to 300 text files of 5 MB each. Skipped: {names}",
        "5 MB 이하의 텍스트 파일만 한 번에 300개까지 열 수 있습니다. 제외한 파일: {names}";
}

/// Joins the first few of `names`.
fn first_few(names: &[String]) -> String {
    const NAMES_MAX: usize = 3;
    let joined = names[..names.len().min(NAMES_MAX)].join(", ");
    if names.len() > NAMES_MAX { format!("{joined}, …") } else { joined }
}
