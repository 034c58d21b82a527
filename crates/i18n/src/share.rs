//! Messages for the Share dialog: links, embeds and images.

use super::messages;

messages! {
    share = "Share", "공유";
    share_title = "Share this cluster", "클러스터 공유";
    share_lesson_title = "Share this lesson", "레슨 공유";
    share_lesson_start = "The link opens the lesson at its first step.", "링크를 열면 레슨이 첫 단계부터 시작됩니다.";
    share_link = "Link", "링크";
    share_copy = "Copy link", "링크 복사";
    share_copy_denied = "The browser blocked copying. The link is selected: press Ctrl+C.",
        "브라우저가 복사를 막았습니다. 링크를 선택해 두었으니 Ctrl+C를 누르세요.";
    share_secrets = "This cluster contains Secrets. Anyone with the link can read them.",
        "시크릿이 들어 있습니다. 링크를 받은 사람은 누구나 읽을 수 있습니다.";
    share_opens_at = "Opens at", "시작 시점";
    share_start = "Start", "처음";
    share_language = "Language", "언어";
    share_theme = "Theme", "테마";
    share_auto = "Auto", "자동";
    share_light = "Light", "라이트";
    share_dark = "Dark", "다크";
    share_large = "Enlarge", "크게 보기";
    share_code = "QR code of the link", "링크의 QR 코드";
    share_no_code = "The link is too long for a QR code.", "링크가 길어 QR 코드로 만들 수 없습니다.";
    share_embed = "Embed", "임베드";
    share_embed_title = "Kubernetes cluster", "쿠버네티스 클러스터";
    share_embed_lesson = "Kubernetes lesson", "쿠버네티스 레슨";
    share_panels = "Panels", "표시할 패널";
    share_time = "Time", "시간";
    share_slides = "Slides", "슬라이드";
    share_image = "Save as image", "이미지로 저장";
    share_from = "from (s)", "시작(초)";
    share_to = "to (s)", "끝(초)";
    share_rendering = "Rendering…", "만드는 중…";

    /// The option to open the link at the current moment.
    share_moment(moment: &str) = format!("Now, {moment}"), format!("지금, {moment}");
    /// The link's length and contents.
    share_contents(letters: usize, commands: usize, files: usize) =
        format!(
            "{letters} characters. The link holds your whole session: {}, {}.",
            count(commands, "command"),
            count(files, "file")
        ),
        format!(
            "링크 길이는 {letters}자입니다. 여기서 한 일이 모두 들어 있습니다(명령 {}, 파일 {}).",
            korean_count(commands),
            korean_count(files)
        );
    /// The warning that the link may be truncated.
    share_long(letters: usize) =
        format!("{letters} characters: chat apps may truncate it."),
        format!("링크 길이는 {letters}자입니다. 메신저에서 잘릴 수 있습니다.");
}

fn count(number: usize, noun: &str) -> String {
    if number == 0 { format!("no {noun}s") } else { super::counted(number as u64, noun) }
}

fn korean_count(number: usize) -> String {
    if number == 0 { "없음".to_owned() } else { format!("{number}개") }
}
