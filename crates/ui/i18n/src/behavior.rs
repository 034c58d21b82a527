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
    FACTS = "Behavior and its sources", "동작과 출처";
    FACT = "Key", "키";
    VALUE = "Value", "값";
    SOURCE = "Source", "출처";
    ANNOTATION = "Annotation", "어노테이션";
    CATALOG = "Catalog", "카탈로그";
    ASSUMPTION = "Assumption", "가정";
    profile_line(file: &str, line: u32) = "Profile {file}:{line}", "프로파일 {file}:{line}";
    container(name: &str, image: &str) =
        "Container `{name}` runs `{image}`.",
        "`{name}` 컨테이너의 이미지는 `{image}`입니다.";
    NO_FACTS = "Its command decides what it does.", "동작은 컨테이너의 명령에 따라 정해집니다.";
    is_described(image: &str, file: &str) =
        "The profile `{file}` describes `{image}`.",
        "`{image}` 이미지에 `{file}` 프로파일을 적용했습니다.";
    WRITE_PROFILE = "Write as a profile", "프로파일로 작성";
    WROTE_PROFILE = "The profile is in the editor, and Apply loads it. A pod’s annotations win over it.",
        "편집기에 프로파일을 작성했습니다. 적용을 누르면 불러옵니다. 파드의 어노테이션이 프로파일보다 우선합니다.";
    unload(file: &str) = "Unload {file}", "{file} 해제";
    loaded(file: &str) =
        "Orrery loaded the image profile in {file}.",
        "{file} 파일의 이미지 프로파일을 불러왔습니다.";
    loaded_without_effect(file: &str) =
        "Orrery loaded the image profile in {file}, but this cluster runs no programs.",
        "{file} 파일의 이미지 프로파일을 불러왔지만 이 클러스터는 프로그램을 실행하지 않습니다.";
    not_applied(error: &str) = "Nothing was applied. {error}", "아무것도 적용하지 않았습니다. {error}";
    belongs_to_lesson(file: &str) =
        "The profile {file} is part of the lesson, so it stays loaded.",
        "{file} 프로파일은 레슨의 일부이므로 해제할 수 없습니다.";
    you_loaded(file: &str) = "You loaded the profile {file}", "{file} 프로파일을 불러왔습니다";
    you_unloaded(file: &str) = "You unloaded the profile {file}", "{file} 프로파일을 해제했습니다";
    is_overridden(annotations: &str) =
        "Annotations change the behavior: `{annotations}`",
        "어노테이션으로 동작을 바꿨습니다: `{annotations}`";
}
