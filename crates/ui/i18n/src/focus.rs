//! The texts for a link that chooses what the picture shows.

crate::texts! {
    SHOW_EVERYTHING = "Show everything", "전체 보기";
    EMPTY_NODE = "None of your apps is on this computer", "이 컴퓨터에는 배포한 앱이 없습니다";
    unknown_part(setting: &str, name: &str) =
        "The page ignores this link's {setting}= setting, because the picture has no part named {name}.",
        "그림에 {name} 항목이 없어 링크의 {setting} 설정을 무시합니다.";
}
