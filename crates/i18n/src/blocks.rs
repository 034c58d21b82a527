//! The states of a tutorial's blocks, and the notes below them.

crate::texts! {
    WAITING = "Waiting", "대기 중";
    RUNNING = "Running", "실행 중";
    DONE = "Done", "완료";
    APPLIED = "Applied", "적용됨";
    SAVED = "Saved", "저장됨";
    STOPPED = "Stopped", "중지됨";
    FAILED = "Failed", "실패";
    NOT_SIMULATED = "Not simulated", "시뮬레이션 미지원";
    exit_code(code: i32) = "Exit code {code}", "종료 코드 {code}";
    one_skipped(number: usize) =
        "Block {number} has not run yet.", "{number}번 블록을 아직 실행하지 않았습니다.";
    several_skipped(first: usize, last: usize) =
        "Blocks {first} to {last} have not run yet.",
        "{first}~{last}번 블록을 아직 실행하지 않았습니다.";
    RUN_EARLIER = "Run earlier blocks first", "앞 블록부터 실행";
    RUN_ONLY_THIS = "Run only this one", "이 블록만 실행";
    own_values(line: &str) =
        "This command has a name or an address from the author's cluster. In yours, it is: {line}",
        "이 명령에는 작성자 클러스터의 이름이나 주소가 있습니다. 내 클러스터에 맞춘 명령: {line}";
    RUN_OWN = "Run with mine", "내 클러스터에 맞춰 실행";
    RUN_AS_WRITTEN = "Run as written", "원문 그대로 실행";
    ran_as(line: &str) = "Orrery ran: {line}", "실행한 명령: {line}";
    placeholder(text: &str) =
        "{text} looks like a placeholder. Edit the block to fill it in.",
        "{text} 부분은 플레이스홀더로 보입니다. 블록을 편집해 실제 값으로 바꾸세요.";
    MERGED =
        "This block is an excerpt, so Orrery merged its fields into the file.",
        "이 블록은 파일의 일부이므로 기존 파일에 필드를 병합했습니다.";
    NOT_MERGED =
        "Orrery cannot tell where this excerpt belongs in the file. Edit the file yourself.",
        "이 내용을 파일의 어느 위치에 넣을지 알 수 없습니다. 파일을 직접 편집하세요.";
    EDITING =
        "The file is open in the cluster's panel. Save or close it to go on.",
        "클러스터 패널에 파일이 열려 있습니다. 저장하거나 닫으면 계속 진행합니다.";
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
