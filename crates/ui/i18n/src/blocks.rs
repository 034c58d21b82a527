//! The states of a tutorial's blocks, and the notes below them.

crate::texts! {
    WAITING = "Waiting", "대기 중";
    RUNNING = "Running", "실행 중";
    DONE = "Done", "완료";
    APPLIED = "Applied", "적용됨";
    SAVED = "Saved", "저장됨";
    NOT_SAVED = "Not saved", "저장하지 않음";
    STOPPED = "Stopped", "중지됨";
    FAILED = "Failed", "실패";
    NOT_SIMULATED = "Not simulated", "시뮬레이션 미지원";
    exit_code(code: i32) = "Exit code {code}", "종료 코드 {code}";
    one_skipped(number: usize) =
        "Block {number} has not run yet.", "{number}번 블록을 아직 실행하지 않았습니다.";
    several_skipped(first: usize, last: usize) =
        "Blocks {first} to {last} have not run yet.",
        "{first}~{last}번 블록을 아직 실행하지 않았습니다.";
    may_follow_from(number: usize) =
        "Block {number} could not run whole here, which may be the cause.",
        "{number}번 블록을 여기에서 온전히 실행하지 못했습니다. 그 때문에 실패했을 수 있습니다.";
    RUN_EARLIER = "Run earlier blocks first", "앞 블록부터 실행";
    RUN_ONLY_THIS = "Run only this one", "이 블록만 실행";
    own_values(line: &str) =
        "This command needs a name or an address of your cluster. With yours, it is: {line}",
        "이 명령에는 내 클러스터의 이름이나 주소가 필요합니다. 값을 채운 명령: {line}";
    RUN_OWN = "Run with mine", "내 클러스터에 맞춰 실행";
    RUN_AS_WRITTEN = "Run as written", "원문 그대로 실행";
    ran_as(line: &str) = "Orrery ran: {line}", "실행한 명령: {line}";
    placeholder(text: &str) =
        "{text} is a blank. Fill in its field, and run the block again.",
        "{text} 부분은 직접 채워야 하는 값입니다. 입력란을 채운 뒤 다시 실행하세요.";
    CONTRADICTS = "Differs from the page", "문서와 결과가 다름";
    contradicts(shown: &str, own: &str) = "The page shows {shown}, but this cluster has {own}.",
        "문서의 결과({shown})와 이 클러스터의 결과({own})가 다릅니다.";
    lacks_lines(lines: &str) = "This output lacks lines that the page shows: {lines}",
        "문서에 실린 줄 중 이 출력에 없는 것: {lines}";
    SHOWN_ERROR = "The page shows this error too.", "문서에도 같은 오류가 나와 있습니다.";
    WORKSTATION = "Workstation", "워크스테이션";
    CONTAINER = "Open container", "열려 있는 컨테이너";
    ran_first(line: &str) = "Orrery first ran: {line}", "먼저 실행한 명령: {line}";
    ran_on(host: &str) = "Orrery ran the command on {host}.", "명령을 {host}에서 실행했습니다.";
    used_instead(own: &str, authors: &str) = "Orrery used {own} for {authors}.",
        "{authors} 대신 {own}{을} 사용했습니다.";
    used_file(path: &str, name: &str) = "Orrery used the repository's {path} for {name}.",
        "{name} 대신 저장소의 {path}{을} 사용했습니다.";
    only_saved(object: &str) =
        "The cluster has {object}, which no manifest of this page defined. Apply would change it.",
        "클러스터에 이미 있는 {object}{은} 이 문서의 매니페스트로 만든 것이 아닙니다. 적용하면 그 내용이 바뀝니다.";
    would_overwrite(name: &str) =
        "{name} exists already, and the page does not say that this block replaces it.",
        "{name} 파일이 이미 있고, 이 블록으로 바꾸라는 말이 문서에 없습니다.";
    overwrite(name: &str) = "Overwrite {name}", "{name} 덮어쓰기";
    from_top(name: &str) = "The path {name} starts at the top of the repository.",
        "{name}{은} 저장소 최상위를 기준으로 한 경로입니다.";
    GO_TO_TOP = "Work at the top", "최상위에서 작업";
    WORKS_AT_TOP = "The working directory now stands for the top of the repository.",
        "이제 작업 디렉터리가 저장소의 최상위에 해당합니다.";
    changed_file(file: &str) = "Orrery changed {file}:", "{file}에서 고친 부분:";
    unlisted_folder(name: &str) =
        "Orrery has no list of the files in {name}. The page's author can name them in a files \
         line of the set-up.",
        "{name} 폴더의 파일 목록이 없습니다. 페이지 작성자가 준비 스크립트의 files 줄에 파일을 적으면 \
         됩니다.";
    WAITS_FOR_STATE = "The cluster is not yet as the page shows it, so Orrery waits and asks again.",
        "클러스터가 아직 문서의 상태가 아니어서 기다렸다가 다시 조회합니다.";
    file_elsewhere(name: &str, path: &str) =
        "The working directory has no {name}. The repository has {path}.",
        "작업 디렉터리에 {name}{이} 없습니다. 저장소에는 {path}{이} 있습니다.";
    near_file(name: &str, meant: &str) = "There is no file {name}. Did you mean {meant}?",
        "{name} 파일이 없습니다. {meant}의 오타인가요?";
    use_file(path: &str) = "Use {path}", "{path} 사용";
    only_on_nodes(name: &str) = "The workstation has no {name}, but the cluster's machines do.",
        "{name}{은} 워크스테이션에는 없고 클러스터의 머신에 있습니다.";
    run_on(host: &str) = "Run on {host}", "{host}에서 실행";
    unset_variable(name: &str) = "This page does not set the variable {name}.",
        "이 문서에는 {name} 변수를 설정하는 명령이 없습니다.";
    USE_DEFAULT_NAMESPACE = "Use the namespace default", "default 네임스페이스 사용";
    MASTERS_KUBECONFIG = "KUBECONFIG names a master's file, which the workstation lacks.",
        "KUBECONFIG가 가리키는 파일은 마스터에만 있고 워크스테이션에는 없습니다.";
    USE_OWN_KUBECONFIG = "Use the workstation's kubeconfig", "워크스테이션의 kubeconfig 사용";
    refused(file: &str, line: u32, sentence: &str) = "{file}, line {line}: {sentence}",
        "{file} {line}번째 줄: {sentence}";
    alternative(line: &str) = "The page gives another way to do the same, which did not run: {line}",
        "같은 일을 하는 다른 명령은 실행하지 않았습니다: {line}";
    RUN_ALTERNATIVE = "Run it too", "그 명령도 실행";
    local_address(url: &str) = "{url} exists only in the simulation, so your browser cannot open it.",
        "{url} 주소는 시뮬레이션 안에만 있어서 브라우저로는 열 수 없습니다.";
    SHOW_ANSWER = "Show its answer", "응답 보기";
    too_many_files(each: usize, files: usize, megabytes: usize) =
        "Orrery has left out some of the author's files. It reads {each} for a command, and \
         {files} or {megabytes} MiB for a page.",
        "작성자의 파일 중 일부를 읽지 않았습니다. 명령 하나에 {each}개, 문서 하나에 {files}개 또는 \
         {megabytes} MiB까지 읽습니다.";
    MERGED =
        "This block is an excerpt, so Orrery merged its fields into the file.",
        "이 블록은 파일의 일부이므로 기존 파일에 필드를 병합했습니다.";
    NOT_MERGED =
        "Orrery cannot tell where this excerpt belongs in the file. Edit the file yourself.",
        "이 내용을 파일의 어느 위치에 넣을지 알 수 없습니다. 파일을 직접 편집하세요.";
    EDITING =
        "The file is open in the editor. Save or close it to go on.",
        "편집기에 파일이 열려 있습니다. 저장하거나 닫으면 계속 진행합니다.";
    needs_reader(line: &str) =
        "Orrery canceled a command that waited for your input: {line}",
        "입력을 기다리던 명령을 취소했습니다: {line}";
    no_shell(line: &str) =
        "This command did not run, because no shell is open in its container or machine: {line}",
        "대상 컨테이너나 머신에 열린 셸이 없어 실행하지 않았습니다: {line}";
    incomplete(line: &str) =
        "This command did not run, because it lacks its end, such as a closing quote: {line}",
        "닫는 따옴표 등 명령의 끝부분이 없어 실행하지 않았습니다: {line}";
    taken_for_output(lines: &str) =
        "Orrery took these lines for output. To run one, edit the block and put $ and a space \
         before it: {lines}",
        "다음 줄은 출력으로 판단해 실행하지 않았습니다. 실행하려면 블록을 편집해 줄 앞에 $와 \
         공백을 넣으세요: {lines}";
    output_cut(kilobytes: usize, lines: usize) =
        "Only the end of the output is shown: at most {kilobytes} kB, and {lines} lines a command.",
        "출력의 끝부분만 표시합니다(최대 {kilobytes} kB, 명령당 {lines}줄).";
    assumed_probes(image: &str) =
        "Orrery does not know the image {image}, and assumes that it answers 200 on every path. \
         A probe with a wrong path passes, unless an image profile lists the real paths.",
        "{image} 이미지는 Orrery에 정보가 없어 모든 경로에 200으로 응답한다고 가정합니다. \
         이미지 프로파일에 실제 경로를 지정하지 않으면 경로가 잘못된 프로브도 성공합니다.";
    READ_EXIT_CODE =
        "Orrery read the command's exit code", "Orrery가 명령의 종료 코드를 확인했습니다";
    MEANT_TO_FAIL = "The author expects this block to fail.", "작성자가 의도한 실패입니다.";
    bad_setup(line: usize, reason: &str) =
        "The tutorial's set-up failed at line {line}: {reason}",
        "튜토리얼 초기 설정이 {line}번째 줄에서 실패했습니다: {reason}";
    OTHER_SETUP =
        "Your cluster was not built with this page's set-up. Reset builds one that is.",
        "현재 클러스터에는 이 페이지의 초기 설정이 적용되지 않았습니다. 초기화하면 적용됩니다.";
}
