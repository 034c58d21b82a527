//! Messages of the API server's close-up.

crate::texts! {
    AUTHENTICATION = "Authentication", "인증";
    AUTHORIZATION = "Authorization", "인가";
    MUTATING = "Mutating admission", "Mutating 어드미션";
    VALIDATION = "Validation", "유효성 검사";
    VALIDATING = "Validating admission", "Validating 어드미션";
    ASKS_WHO = "Who are you?", "누구인가?";
    ASKS_RIGHT = "Allowed?", "권한이 있는가?";
    ASKS_CHANGES = "Any changes?", "바꿀 것은?";
    ASKS_FORM = "Well formed?", "형식이 맞는가?";
    ASKS_POLICY = "Within policy?", "정책에 맞는가?";
    UNKNOWN_USER = "unknown user", "알 수 없는 사용자";
    PASSED = "Passed", "통과";
    REFUSED = "Refused", "거부";
    NOT_REACHED = "not reached", "도달 못 함";
    NOT_USED = "not used", "해당 없음";
    CHANGED_IT = "Changed it", "변경함";
    UNKNOWN = "unknown", "알 수 없음";
    UNDECIDED = "undecided", "미정";
    UNCHANGED = "unchanged", "변경 없음";
    revision(number: u64) = "revision {number}", "리비전 {number}";
    changed_by(plugins: &str) = "Changed by the admission plugins: {plugins}",
        "오브젝트를 변경한 어드미션 플러그인: {plugins}";

    NO_REQUEST = "Run a kubectl command to see its request pass the gates.",
        "kubectl 명령을 실행하면 요청이 관문을 지나는 과정이 나옵니다.";
    UNAUTHENTICATED = "The API server cannot tell who sent this request, so it stops at the first gate.",
        "API 서버가 요청을 보낸 사용자를 확인하지 못해 첫 관문에서 거부했습니다.";
    forbidden(user: &str, verb: &str, object: &str) =
        "The API server knows `{user}`, but nothing allows that user to `{verb}` {object}, so the request stops at the second gate.",
        "`{user}` 사용자는 인증되었지만 {object}에 대한 `{verb}` 권한이 없어 두 번째 관문에서 거부되었습니다.";
    stopped_at(gate: &str, code: u16) = "`{gate}` refused this request with status {code}, and nothing was stored.",
        "`{gate}` 단계에서 상태 코드 {code}{으로} 거부되어 아무것도 저장되지 않았습니다.";
    request_failed(code: u16) = "This request failed with status {code}.",
        "이 요청은 상태 코드 {code}{으로} 실패했습니다.";
    etcd_failed(code: u16) = "etcd did not confirm this write, so it failed with status {code}.",
        "etcd가 이 쓰기를 확인해 주지 않아 상태 코드 {code}{으로} 실패했습니다.";
    UNANSWERED = "This request has no response yet.", "이 요청에 아직 응답이 없습니다.";
    WAS_READ = "This request only read, so it needed two gates.",
        "이 요청은 읽기라서 인증과 인가만 거쳤습니다.";
    stored(revision: u64) = "No gate refused this request, and etcd stored it as revision {revision}.",
        "어느 관문도 거부하지 않아 etcd에 리비전 {revision}{으로} 저장되었습니다.";
    changed_and_stored(revision: u64) =
        "Admission changed the object on its way, and etcd stored the result as revision {revision}.",
        "어드미션이 오브젝트를 변경했고, 그 결과가 etcd에 리비전 {revision}{으로} 저장되었습니다.";
    WAS_UNCHANGED = "This request was accepted, and etcd stored nothing.",
        "이 요청은 받아들여졌지만 etcd에 저장된 것은 없습니다.";
}
