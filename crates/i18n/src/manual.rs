//! The buttons that open the manual and the Markdown reader.

crate::texts! {
    OPEN = "Open the manual", "매뉴얼 열기";
    RUN_AS_TUTORIAL = "Run as a tutorial", "튜토리얼로 실행";
    NO_MANUAL = "The manual could not be loaded. It comes with the hosted site, but not with the \
        single file or a SCORM package.",
        "매뉴얼을 불러오지 못했습니다. 매뉴얼은 호스팅된 사이트에만 있고 단일 파일과 SCORM 패키지에는 없습니다.";
    NO_READER = "The tutorial reader could not be loaded. It comes with the hosted site, but not \
        with the single file or a SCORM package.",
        "튜토리얼 화면을 불러오지 못했습니다. 호스팅된 사이트에서만 쓸 수 있고 단일 파일과 SCORM 패키지에서는 쓸 수 없습니다.";
    TOO_LARGE = "A tutorial can have at most 1 MB of text.",
        "튜토리얼은 1 MB까지만 실행할 수 있습니다.";
    NO_STORAGE = "The tutorial cannot open, because this tab's storage is full or blocked.",
        "이 탭의 저장 공간이 가득 찼거나 차단되어 튜토리얼을 열 수 없습니다.";
    TAB_BLOCKED = "The browser blocked the new tab. Allow pop-ups for this site and try again.",
        "브라우저가 새 탭을 차단했습니다. 이 사이트의 팝업을 허용하고 다시 시도하세요.";
}
