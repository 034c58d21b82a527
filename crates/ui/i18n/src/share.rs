//! Messages for the Share dialog: links, embeds and images.

use crate::Lang;

crate::texts! {
    SHARE = "Share", "공유";
    TITLE = "Share this cluster", "클러스터 공유";
    LESSON_TITLE = "Share this lesson", "레슨 공유";
    LESSON_START = "The link opens the lesson at its first step.", "링크를 열면 레슨이 첫 단계부터 시작됩니다.";
    LINK = "Link", "링크";
    COPY = "Copy link", "링크 복사";
    COPY_DENIED = "The browser blocked copying. The link is selected: press Ctrl+C.",
        "브라우저가 복사를 막았습니다. 링크를 선택해 두었으니 Ctrl+C를 누르세요.";
    SECRETS = "This cluster contains Secrets. Anyone with the link can read them.",
        "시크릿이 들어 있습니다. 링크를 받은 사람은 누구나 읽을 수 있습니다.";
    OPENS_AT = "Opens at", "시작 시점";
    START = "Start", "처음";
    LANGUAGE = "Language", "언어";
    THEME = "Theme", "테마";
    AUTO = "Auto", "자동";
    LIGHT = "Light", "라이트";
    DARK = "Dark", "다크";
    LARGE = "Enlarge", "크게 보기";
    CODE = "QR code of the link", "링크의 QR 코드";
    NO_CODE = "The link is too long for a QR code.", "링크가 길어 QR 코드로 만들 수 없습니다.";
    EMBED = "Embed", "임베드";
    EMBED_TITLE = "Kubernetes cluster", "쿠버네티스 클러스터";
    EMBED_LESSON = "Kubernetes lesson", "쿠버네티스 레슨";
    PANELS = "Panels", "표시할 패널";
    TIME = "Time", "시간";
    SLIDES = "Slides", "슬라이드";
    IMAGE = "Save as image", "이미지로 저장";
    FROM = "from (s)", "시작(초)";
    TO = "to (s)", "끝(초)";
    RENDERING = "Rendering…", "만드는 중…";

    /// The option to open the link at the current moment.
    moment(moment: &str) = "Now, {moment}", "지금, {moment}";
    link_holds(letters: usize, commands: &str, files: &str) =
        "{letters} characters. The link holds your whole session: {commands}, {files}.",
        "링크 길이는 {letters}자입니다. 여기서 한 일이 모두 들어 있습니다({commands}, {files}).";
    NO_COMMANDS = "no commands", "명령 없음";
    command_count(count: usize) = "{count} command{s}", "명령 {count}개";
    NO_FILES = "no files", "파일 없음";
    file_count(count: usize) = "{count} file{s}", "파일 {count}개";
    /// The warning that the link may be truncated.
    long(letters: usize) =
        "{letters} characters: chat apps may truncate it.",
        "링크 길이는 {letters}자입니다. 메신저에서 잘릴 수 있습니다.";
}

/// Describes the link's length and contents.
pub fn contents(letters: usize, commands: usize, files: usize, lang: Lang) -> String {
    let commands = if commands == 0 { NO_COMMANDS.into() } else { command_count(commands) };
    let files = if files == 0 { NO_FILES.into() } else { file_count(files) };
    link_holds(letters, &commands.text(lang), &files.text(lang)).text(lang)
}
