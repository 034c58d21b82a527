//! Messages for the page's frame: header, panels, widgets, and empty and error states.

use orrery_view::document::Imported;

use crate::Lang;

crate::texts! {
    OPEN_FULL = "Open full", "전체 보기";
    APP_NAME = "Orrery", "Orrery";
    SKIP_TO_MAP = "Skip to the cluster", "클러스터로 바로 가기";
    VIEWS = "Views", "보기";
    VIEW_OBJECTS = "Objects", "오브젝트";
    BREAK_SOMETHING = "Break something", "장애 주입";
    SWITCH_LANGUAGE = "한국어로 보기", "View in English";
    OTHER_LANGUAGE = "한국어", "English";
    THEME_TO_DARK = "Dark theme", "다크 모드";
    THEME_TO_LIGHT = "Light theme", "라이트 모드";
    HELP = "Keyboard and help", "단축키와 도움말";
    FILE_MENU = "File", "파일";
    KUBERNETES_VERSION = "Kubernetes v1.36", "쿠버네티스 v1.36";
    APPLY_FAILED = "kubectl could not apply this manifest", "매니페스트를 적용하지 못했습니다";
    TRACE = "Trace", "과정 보기";
    VI_SAVE = "Save and close", "저장하고 닫기";
    VI_DISCARD = "Discard", "변경 취소";
    VI_COMMAND = "vi command", "vi 명령";
    VI_HINT = "Type to edit. Ctrl+S or Esc :wq saves, Esc :q! discards.",
        "바로 입력할 수 있습니다. 저장은 Ctrl+S 또는 Esc :wq, 취소는 Esc :q!";
    VI_UNSAVED = "E37: No write since last change (add ! to override)",
        "E37: 변경 내용을 저장하지 않았습니다(무시하려면 ! 추가)";
    VI_NOT_SIMULATED = "Not simulated. The commands are :wq, :x, :q and :q!",
        "시뮬레이션하지 않는 명령입니다. :wq, :x, :q, :q!만 쓸 수 있습니다.";
    KEY_TERMINAL = "From anywhere: go to the terminal", "어디서나 터미널로 이동";
    PANELS = "Panels", "패널";
    PANEL_MAP = "Cluster", "클러스터";
    PANEL_TERMINAL = "Terminal", "터미널";
    PANEL_RECORD = "Activity", "동작 로그";
    CLOSE = "Close", "닫기";
    CANCEL = "Cancel", "취소";
    MORE = "More actions", "작업 더 보기";
    COPY = "Copy", "복사";
    COPIED = "Copied", "복사됨";
    DOWNLOAD = "Download", "다운로드";
    PORTABLE = "Export or import…", "내보내기와 가져오기…";
    PORTABLE_TITLE = "Export and import", "내보내기와 가져오기";
    PORTABLE_OUT = "Export this cluster", "이 클러스터 내보내기";
    PORTABLE_OUT_NOTE =
        "A script for your own machine. It creates the same nodes with kind and applies your \
         objects. Your commands are listed at the end.",
        "내 컴퓨터에서 실행할 스크립트입니다. kind로 같은 노드를 만들고 오브젝트를 적용합니다. \
         입력한 명령은 끝에 주석으로 들어 있습니다.";
    PORTABLE_IN = "Import a real cluster", "실제 클러스터 가져오기";
    PORTABLE_IN_NOTE =
        "Paste the output of kubectl. If it includes nodes, a new cluster with those nodes \
         replaces this one, and running pods keep their nodes. The command leaves Secrets out; \
         you can create placeholders for them afterwards.",
        "kubectl의 출력을 붙여 넣으세요. 노드가 들어 있으면 그 노드로 구성한 새 클러스터로 \
         바뀌고, 실행 중인 파드는 원래 노드에 배치됩니다. 이 명령은 시크릿을 포함하지 않습니다. \
         시크릿은 가져온 뒤에 더미로 만들 수 있습니다.";
    PORTABLE_IMPORT = "Import", "가져오기";
    COMPLETIONS = "Completions", "자동 완성 후보";
    RESIZE_LEFT = "Width of the editor panel", "편집기 패널 너비";
    RESIZE_CONSOLE = "Height of the terminal", "터미널 높이";
    NOTICES = "Notifications", "알림";
    DISMISS = "Dismiss", "닫기";
    NOTHING_SELECTED = "Nothing selected", "선택한 항목 없음";
    NOTHING_SELECTED_HINT = "Click a pod, a node or a component to see why it is in this state.",
        "파드, 노드, 컴포넌트를 누르면 지금 상태가 된 이유를 볼 수 있습니다.";
    EMPTY_CLUSTER = "No pods yet", "아직 파드 없음";
    EMPTY_CLUSTER_HINT = "Apply a manifest to see where its pods are scheduled.",
        "매니페스트를 적용하면 파드가 어느 노드에 배치되는지 볼 수 있습니다.";
    EMPTY_CLUSTER_ACTION = "Run an example", "예제 실행";
    APPLIED_PAUSED = "Applied, but time is paused", "적용했지만 시간이 멈춰 있습니다";
    APPLIED_PAUSED_HINT = "Press Play to see the effect, or step through every message.",
        "재생을 누르면 결과를 볼 수 있습니다. 메시지를 한 단계씩 따라갈 수도 있습니다.";
    NOTHING_AHEAD = "No such event is pending, so time did not advance",
        "예정된 이벤트가 없어 시간이 진행되지 않았습니다";
    KEYS_TITLE = "Keyboard", "키보드 단축키";
    KEYS_SWITCH = "Single-key shortcuts", "한 글자 단축키 사용";
    KEYS_SCOPE = "Stepping, K and ? work anywhere outside a text field. The others need the cluster or the timeline to have focus.",
        "단계 이동과 K, ?는 입력란 밖이면 어디서나 동작합니다. 나머지는 클러스터나 타임라인에 포커스가 있어야 합니다.";
    KEY_APPLY = "Apply the file, from the editor", "편집기에서 파일 적용";
    MENU_SEARCH = "Search", "검색";
    COMPARE_BRANCHES = "Compare", "비교";
    COPY_DENIED = "The browser blocked copying. Select the text and press Ctrl+C.",
        "브라우저가 복사를 막았습니다. 텍스트를 선택하고 Ctrl+C를 누르세요.";
    KEY_PLAY = "Play or pause", "재생, 일시 중지";
    KEY_STEP = "Step back or forward", "한 단계 뒤로, 앞으로";
    KEY_SEEK = "On the timeline: 1 s back or forward (Shift: 10 s)",
        "타임라인에서 1초 뒤로, 앞으로(Shift: 10초)";
    KEY_MAP = "On the cluster: move focus", "클러스터에서 이동";
    KEY_SLOWER = "Slower or faster", "느리게, 빠르게";
    KEY_ENDS = "Jump to start or now", "처음, 현재";
    KEY_TENTHS = "Jump to 0–90%", "0~90% 지점으로 이동";
    KEY_MARKER = "Previous or next marker", "이전 마커, 다음 마커";
    KEY_ZOOM = "Zoom or pan the timeline", "타임라인 확대, 이동";
    KEY_DETAILS = "Select", "선택";
    KEY_MENU = "Actions", "작업 메뉴";
    KEY_HELP = "This help", "이 도움말";
    KEY_LEAVE = "Leave the editor or the terminal", "편집기나 터미널에서 나가기";
    LARGE_TEXT = "Larger text, for projectors", "큰 글씨(프로젝터용)";
    ABOUT =
        "This page simulates a whole Kubernetes cluster. It is deterministic: the same steps \
         always give the same result. Nothing leaves your browser.",
        "이 페이지는 쿠버네티스 클러스터 전체를 시뮬레이션합니다. 같은 순서로 조작하면 항상 같은 \
         결과가 나옵니다. 데이터는 브라우저 밖으로 나가지 않습니다.";

    /// The cluster's size and seed, in the page header.
    cluster_summary(masters: usize, workers: usize, seed: u64) =
        "{masters} master{s}, {workers} worker{s}, seed {seed}",
        "마스터 {masters}대, 워커 {workers}대, 시드 {seed}";
    imported_counts(objects: usize, nodes: usize, owned: usize, other: usize) =
        "Imported {objects} object{s} and {nodes} node{s}. Skipped: {owned} that controllers will recreate, {other} built-in.",
        "오브젝트 {objects}개와 노드 {nodes}개를 가져왔습니다. 컨트롤러가 다시 만들 {owned}개와 기본 오브젝트 {other}개는 제외했습니다.";
    imported_without_crd(count: usize) = "Left out for lack of a CRD: {count} custom resource{s}.",
        "CRD가 없는 커스텀 리소스 {count}개도 제외했습니다.";
    IMPORTED_STAND_INS = "So many nodes run no containers and no probes.",
        "노드가 많아 컨테이너와 프로브는 실행하지 않습니다.";
    /// The accessible name of the button that opens an action menu.
    actions_of(name: &str) = "Actions for {name}", "{name} 작업 메뉴";
}

/// Returns the toast after an import from a real cluster.
pub fn imported(it: Imported, lang: Lang) -> String {
    let mut text = imported_counts(it.objects, it.nodes, it.owned, it.other).text(lang);
    if it.unknown > 0 {
        text.push(' ');
        text += &imported_without_crd(it.unknown).text(lang);
    }
    if it.has_stand_ins {
        text.push(' ');
        text += IMPORTED_STAND_INS[lang];
    }
    text
}
