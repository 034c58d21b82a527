//! The buttons that open the manual and a tutorial.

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
    TUTORIAL = "Tutorial", "튜토리얼";
    CLOSE_TUTORIAL = "Close the tutorial and keep the cluster", "튜토리얼을 닫고 클러스터는 유지";
    BADGE = "Badge for a README", "README에 넣을 배지";
    TUTORIAL_LINK = "Link to the tutorial, with a new cluster", "새 클러스터로 튜토리얼을 여는 링크";
    TAB_BLOCKED = "The browser blocked the new tab. Allow pop-ups for this site and try again.",
        "브라우저가 새 탭을 차단했습니다. 이 사이트의 팝업을 허용하고 다시 시도하세요.";
}
