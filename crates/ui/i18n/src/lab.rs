//! A lab: what is wrong with its files, and how its set-up and its checks have ended.

crate::texts! {
    NO_INDEX = "The folder has no index.json.", "폴더에 index.json이 없습니다.";
    bad_json(line: u32, column: u32, reason: &str) =
        "index.json, line {line}, column {column}: {reason}",
        "index.json {line}번째 줄 {column}번째 칸: {reason}";
    wrong_type(field: &str, expected: &str) = "index.json: {field} must be a JSON {expected}.",
        "index.json: {field}의 값은 JSON {expected} 타입이어야 합니다.";
    leaves_repository(field: &str) = "index.json: the path in {field} leaves the repository.",
        "index.json: {field}의 경로가 저장소 밖을 가리킵니다.";
    NO_STEPS = "index.json: details has no intro and no steps.",
        "index.json: details에 intro도 steps도 없습니다.";
    too_large(steps: usize, files: usize, megabytes: usize) =
        "A lab can have at most {steps} steps and {files} files, with {megabytes} MiB in all.",
        "실습 하나에는 단계 {steps}개, 파일 {files}개, 합계 {megabytes} MiB까지 넣을 수 있습니다.";
    unread_files(paths: &str) =
        "These files of the lab are missing, are not text, or have more than 1 MiB: {paths}",
        "다음 실습 파일은 저장소에 없거나, 텍스트가 아니거나, 1 MiB를 넘어 읽지 못했습니다: {paths}";
    NO_LISTING = "The repository's files could not be listed, so assets with a * are missing.",
        "저장소의 파일 목록을 받지 못해 * 패턴으로 지정한 에셋이 빠졌습니다.";
    NO_WORKER = "The cluster has one node, so the assets of host02 are left out.",
        "노드가 하나뿐인 클러스터여서 host02의 에셋은 올리지 않았습니다.";
    other_backend(backend: &str, preset: &str, version: &str) =
        "This lab asks for the backend {backend}. It runs on the nearest cluster: {preset}, with \
         Kubernetes {version}.",
        "이 실습의 백엔드는 {backend}입니다. 가장 가까운 {preset} 클러스터(Kubernetes {version})에서 \
         실행합니다.";
    PREPARING = "Running the set-up scripts…", "준비 스크립트를 실행하는 중…";
    RAN_SETUP = "Orrery ran the lab's set-up", "Orrery가 실습의 준비 스크립트를 실행했습니다";
    RAN_CHECK = "Orrery ran the lab's check", "Orrery가 실습의 확인 스크립트를 실행했습니다";
    CHECKING = "Checking…", "확인하는 중…";
    PASSED = "The check has passed.", "확인을 통과했습니다.";
    NOT_YET = "Not yet. The check says:", "아직 통과하지 못했습니다. 확인 스크립트의 출력:";
    check_failed(code: i32) = "Not yet. The check gives no reason (exit code {code}).",
        "아직 통과하지 못했습니다. 확인 스크립트가 이유를 출력하지 않았습니다(종료 코드 {code}).";
    check_timed_out(seconds: u64) = "Not yet: the check did not end within {seconds} seconds.",
        "확인 스크립트가 {seconds}초 안에 끝나지 않았습니다.";
    check_needs_download(url: &str) = "Orrery cannot judge this step, because the check needs {url}",
        "확인 스크립트가 내려받지 못한 주소가 있어 이 단계를 판정할 수 없습니다: {url}";
    check_not_simulated(what: &str) =
        "Orrery cannot judge this step, because part of the check is not simulated: {what}",
        "확인 스크립트에 시뮬레이션하지 않는 부분이 있어 이 단계를 판정할 수 없습니다: {what}";
    setup_failed(code: i32) = "A set-up script ended with exit code {code}.",
        "준비 스크립트가 실패했습니다(종료 코드 {code}).";
    setup_timed_out(minutes: u64) = "A set-up script did not end within {minutes} minutes.",
        "준비 스크립트가 {minutes}분 안에 끝나지 않았습니다.";
    setup_needs_download(url: &str) = "The set-up could not download {url}",
        "준비 스크립트가 다음 주소를 내려받지 못했습니다: {url}";
    setup_not_simulated(what: &str) = "Part of the set-up is not simulated: {what}",
        "준비 스크립트에 시뮬레이션하지 않는 부분이 있습니다: {what}";
    SETUP_IS_PARTIAL = "The steps that depend on this may fail.",
        "이 부분이 필요한 단계는 실패할 수 있습니다.";
    MAY_FOLLOW_FROM_SETUP = "Part of the set-up did not happen, which may be the cause of this result.",
        "준비 스크립트의 일부가 실행되지 않았습니다. 이 결과는 그 때문일 수 있습니다.";
    about_object(object: &str, cause: &str) = "Orrery sees a fault in {object}: {cause}",
        "{object}에서 발견한 문제: {cause}";
}
