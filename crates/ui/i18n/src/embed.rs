//! What only an embed says.

crate::texts! {
    SERVICE = "Service", "서비스";
    RESUMED = "Your earlier work is restored.", "이전에 하던 작업을 불러왔습니다.";
    START_OVER = "Start over", "처음부터 다시";
    NO_NEW_TAB =
        "This page blocks new tabs. Copy the link:",
        "이 페이지에서는 새 탭을 열 수 없습니다. 링크를 복사하세요.";
}
