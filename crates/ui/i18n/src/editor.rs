//! The editor's verdict, and the controls of its fixes.

use orrery_view::editor::Severity;
use orrery_view::review::{Review, Verdict};

use crate::{Lang, panels};

crate::texts! {
    VALID_EXAMPLE = "Valid. Edit it, or paste your own.", "오류가 없습니다. 편집하거나 내 YAML을 붙여 넣으세요.";
    APPLIED = "Applied, with no edits since", "적용한 뒤 고친 내용이 없습니다";
    UNCERTAIN = "A webhook or a new quota may still refuse it",
        "웹훅이나 새 쿼터가 거부할 수도 있습니다";
    TOO_LARGE = "The file has too many objects to check them all",
        "오브젝트가 너무 많아 일부만 검사했습니다";
    NO_SERVER = "No API server is available to check it",
        "API 서버에 연결할 수 없어 서버 검증은 하지 못했습니다";
    NO_OBJECTS = "The file has no objects", "파일에 오브젝트가 없습니다";
    LAST_APPLY_FAILED = "The last Apply failed, but the check finds no error now",
        "마지막 적용은 실패했지만 지금은 발견된 오류가 없습니다";
    refused(reason: &str) = "Apply would fail here: {reason}", "적용하면 여기서 실패합니다: {reason}";
    NEEDS_SECOND_APPLY = "The cluster does not know this kind yet. The first Apply installs its \
                          CRD, and a second one creates this object.",
        "클러스터에 아직 없는 kind입니다. 처음 적용할 때 CRD가 설치되고, 한 번 더 적용하면 이 \
         오브젝트가 생성됩니다.";
    EXCEEDS_QUOTA = "This object would exceed a ResourceQuota of its namespace.",
        "이 오브젝트를 적용하면 네임스페이스의 ResourceQuota를 초과합니다.";
    QUOTA_NEEDS_RESOURCES = "A ResourceQuota requires requests or limits that this pod lacks.",
        "ResourceQuota가 요구하는 requests나 limits가 이 파드에 없습니다.";
    VIOLATES_POD_SECURITY = "The Pod Security level of the namespace forbids this pod.",
        "네임스페이스의 파드 시큐리티 수준에서 허용하지 않는 파드입니다.";
    NOT_PERMITTED = "The user of the current context may not apply this object.",
        "현재 컨텍스트의 사용자에게는 이 오브젝트를 적용할 권한이 없습니다.";
    CREATE_IN_DETAILS = "After Apply, Details offers to create it.",
        "적용한 뒤 상세 패널에서 만들 수 있습니다.";
    ORIGINAL = "Kubernetes' message", "쿠버네티스 메시지";
    APPLY_CORRECTED = "The check finds no error in the file now. Apply it again.",
        "이제 파일에서 오류가 발견되지 않습니다. 다시 적용하세요.";
    /// A problem of an image profile, which is worded in English only.
    issue(words: &str) = "{words}", "{words}";
    issue_with_guess(words: &str, name: &str) =
        "{words} (did you mean {name}?)", "{words} ({name} 아닌가요?)";
    FIX = "Fix", "수정";
    FIX_ALL = "Fix all", "모두 수정";
    show_line(line: u32) = "Show line {line}", "{line}번째 줄 보기";
    fix_line(line: u32) = "Fix line {line}", "{line}번째 줄 수정";
    ONLY_CERTAIN = "These fixes are certain. Problems that need your choice stay in the list.",
        "확실한 것만 수정합니다. 직접 선택해야 하는 문제는 목록에 남습니다.";
    PREVIEW = "Preview of the change", "변경 내용 미리 보기";
    more_lines(count: usize) = "Further lines, not shown: {count}", "{count}줄은 생략했습니다";
    DOES_NOT_FIT = "The editor cannot make this change to the text.",
        "현재 내용에는 이 수정을 반영할 수 없습니다.";
    CHANGE_FILE = "Change the file", "파일에 반영";
}

/// Returns the number of problems, and what the list does not say about the verdict. `has_failed`
/// says whether the terminal shows a failed Apply.
pub fn summary(review: &Review, has_failed: bool, lang: Lang) -> String {
    let count = review.diagnostics.iter().filter(|it| it.severity != Severity::Note).count();
    let verdict: &str = match review.verdict {
        Verdict::Accepted if count > 0 => "",
        Verdict::Accepted if has_failed => LAST_APPLY_FAILED[lang],
        Verdict::Accepted => panels::NO_PROBLEMS[lang],
        Verdict::Uncertain => UNCERTAIN[lang],
        Verdict::TooLarge => TOO_LARGE[lang],
        Verdict::NoServer => NO_SERVER[lang],
        Verdict::Pending => panels::NOT_CHECKED_YET[lang],
        Verdict::NoObjects => NO_OBJECTS[lang],
        Verdict::Refused | Verdict::NotApplicable => "",
    };
    if count == 0 {
        return verdict.to_owned();
    }
    let count = crate::application::count(count, lang);
    if verdict.is_empty() { count } else { format!("{count}. {verdict}") }
}
