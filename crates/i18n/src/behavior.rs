//! The sentences about what is assumed of a container's program.

crate::texts! {
    assumed(image: &str, detail: &str) =
        "The behavior of `{image}` is assumed from the manifest; its code does not run. {detail}",
        "`{image}` 이미지의 코드는 실행되지 않으며, 동작은 매니페스트를 보고 가정한 것입니다. {detail}";
    listens(port: &str) =
        "While running, it listens on port {port}.",
        "실행 중에는 {port}번 포트에서 요청을 받습니다.";
    listens_on_several(ports: &str) =
        "While running, it listens on ports {ports}.",
        "실행 중에는 {ports}번 포트에서 요청을 받습니다.";
    FOLLOWS_SERVICES = "While running, it listens on the target port of any Service that selects it.",
        "실행 중에는 이 파드를 선택한 서비스의 targetPort에서 요청을 받습니다.";
    COMPLETES = "It exits with 0 after a few seconds.",
        "몇 초 뒤 종료 코드 0으로 끝납니다.";
    is_overridden(annotations: &str) =
        "Annotations change the behavior: `{annotations}`",
        "어노테이션으로 동작을 바꿨습니다: `{annotations}`";
}
