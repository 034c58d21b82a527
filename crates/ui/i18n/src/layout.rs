//! The page's frame: its tabs, and the items of its menu.

crate::texts! {
    MENU = "Menu", "메뉴";
    EDITOR = "Editor", "편집기";
    MAP = "Map", "맵";
    CONTROLS = "Controls", "조작";
    DETAILS = "Details", "상세";
    back_to(place: &str) = "Back to {place}", "돌아가기: {place}";
    WHOLE_HEIGHT = "Use the whole height", "전체 높이로 보기";
    APPLICATION = "Application", "애플리케이션";
    VIEW = "View", "보기";
    TEACHING = "Teaching", "수업 도구";
    AS_TABLE = "Show as a table", "표로 보기";
    AS_PICTURE = "Show as a picture", "그림으로 보기";
    SHOW_SYSTEM_PODS = "Show system pods", "시스템 파드 보기";
    HIDE_SYSTEM_PODS = "Hide system pods", "시스템 파드 숨기기";
    TRY_NODES = "Try kubectl get nodes", "예: kubectl get nodes";
}
