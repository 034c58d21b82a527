//! The lesson player: what a check found, and a lesson's download.

crate::texts! {
    NO_ANNOTATIONS =
        "No `orrery.sim/` annotation or image profile is added: a real cluster would ignore it.",
        "`orrery.sim/` 어노테이션이나 이미지 프로파일을 추가하지 않습니다. 실제 클러스터는 이를 무시합니다.";
    CHOICE_OFF = "Switch off", "끄기";
    CHOICE_FOLLOW = "Follow", "지켜볼 대상";
    CHOICE_NOTHING = "nothing", "없음";
    YES = "yes", "예";
    NO = "no", "아니요";
    ANSWER_YES = "Yes", "예";
    ANSWER_NO = "No", "아니요";
    DOES_NOT_LAST = "does not last", "유지되지 않음";
    NO_API_SERVER = "no API server", "API 서버 없음";
    NOT_FOUND = "not found", "없음";
    KEPT = "kept", "유지됨";
    NOT_SET = "not set", "설정 안 됨";
    AS_REQUIRED = "as required", "일치";
    DIFFERS = "differs", "다름";
    EXISTS = "exists", "있음";
    found_of(found: usize, wanted: usize) = "{found} of {wanted}", "{wanted}개 중 {found}개";
    found(found: usize) = "{found} found", "{found}개";
    broke_after(seconds: u64) =
        "This check failed {seconds} s into the task. Press **Reset** to try again.",
        "과제 시작 {seconds}초 뒤에 이 검사가 실패했습니다. **초기화**를 눌러 다시 시도하세요.";
    OTHER_COMMAND = "What you did has not reached this goal yet. Compare it with the text above, or \
        press **Reset**.",
        "지금까지 한 작업으로는 아직 이 목표에 도달하지 못했습니다. 위 설명과 비교해 보거나 **초기화**를 \
         누르세요.";
    was_deleted(kind: &str, name: &str) =
        "You deleted the {kind} `{name}`. If that was a mistake, press **Reset**.",
        "{kind} `{name}`{을} 삭제했습니다. 실수였다면 **초기화**를 누르세요.";
    was_turned_off(name: &str) =
        "You turned off `{name}`. If that was a mistake, press **Reset**.",
        "`{name}`의 전원을 껐습니다. 실수였다면 **초기화**를 누르세요.";
    command_failed(error: &str) = "Your last command failed: `{error}`",
        "마지막 명령이 실패했습니다: `{error}`";
    no_such_program(name: &str) = "Your last command did not run: the shell has no `{name}`.",
        "마지막 명령이 실행되지 않았습니다. 셸에 `{name}` 명령이 없습니다.";
    in_other_namespace(kind: &str, name: &str, own: &str, wanted: &str) =
        "Your {kind} `{name}` is in the namespace `{own}`. It belongs in `{wanted}`.",
        "{kind} `{name}`{이} `{own}` 네임스페이스에 있습니다. `{wanted}` 네임스페이스에 만들어야 합니다.";
    has_other_name(kind: &str, own: &str, wanted: &str) =
        "You created the {kind} `{own}`. The check looks for one named `{wanted}`.",
        "{kind} `{own}`{을} 만들었습니다. 검사 대상의 이름은 `{wanted}`입니다.";
    has_other_value(field: &str, name: &str, own: &str, wanted: &str) =
        "You set `{field}` of `{name}` to `{own}`. The goal needs `{wanted}`.",
        "`{name}`의 `{field}`에 설정한 값은 `{own}`입니다. 목표 값은 `{wanted}`입니다.";
    has_fault(kind: &str, name: &str, cause: &str) = "Your {kind} `{name}` has a problem. {cause}",
        "{kind} `{name}`에 문제가 있습니다. {cause}";
    is_rolling_out(name: &str) = "The Deployment `{name}` still has old pods, so this result may change.",
        "디플로이먼트 `{name}`에 이전 파드가 아직 남아 있어 이 결과는 바뀔 수 있습니다.";
    set_in_vain(field: &str, kind: &str, name: &str, value: &str) =
        "You set `{field}` of the {kind} `{name}` to `{value}`. This check fails.",
        "{kind} `{name}`의 `{field}`에 설정한 값은 `{value}`입니다. 이 검사는 통과하지 못했습니다.";
    changed_in_vain(kind: &str, name: &str) =
        "Your {kind} `{name}` is stored. This check fails.",
        "{kind} `{name}`{은} 저장되었습니다. 이 검사는 통과하지 못했습니다.";
    check_printed(line: &str) = "The check found: `{line}`", "검사 결과: `{line}`";
    replaces_file(name: &str) = "This command replaces what you have in {name}.",
        "이 명령은 {name}의 내용을 덮어씁니다.";
    REPLACE = "Replace it", "덮어쓰기";
    may_replace_file(name: &str) = "This can replace your changes to {name}.",
        "계속하면 {name}에서 고친 내용을 덮어쓸 수 있습니다.";
    GO_ON = "Go on", "계속";
    replaced_file(name: &str) = "The lesson has replaced your {name}.",
        "레슨이 {name} 파일의 내용을 바꿨습니다.";
    OPEN_MINE = "Open my version", "내 버전 열기";
    FIELDS = "The fields that this step is about", "이 단계에서 살펴볼 필드";
    SKIP_TO_TERMINAL = "Skip to the terminal", "터미널로 바로 가기";
    DOWNLOADING = "Downloading the lesson…", "레슨을 내려받는 중…";
    LOADING_ENGINE = "Loading the simulation…", "시뮬레이션을 불러오는 중…";
    LOADING_ENGINE_HINT = "The steps so far were recorded. The cluster goes on from this one.",
        "지금까지는 녹화된 단계였습니다. 클러스터가 이 단계부터 이어서 실행됩니다.";
    DOWNLOAD_IS_SLOW = "The lesson has not arrived yet.", "레슨을 아직 받지 못했습니다.";
    TRY_AGAIN = "Try again", "다시 시도";
}
