//! The sentences on what the test supplies.

// What the test adds.
crate::texts! {
    image(image: &str) =
        "A stand-in for the image `{image}`, which your pipeline or registry is assumed to provide.",
        "`{image}` 이미지는 파이프라인이나 레지스트리가 제공한다고 가정하고 더미로 대체했습니다.";
    MASKED_VARIABLES = "Placeholders for values that may be passwords.",
        "비밀번호일 수 있는 값을 더미로 바꿨습니다.";
    implied_namespace(namespace: &str) =
        "The namespace `{namespace}` for objects that name none, because a route or a workload is there. They work together only if you deploy to that namespace, as with `-n {namespace}`.",
        "라우트나 워크로드가 `{namespace}` 네임스페이스에 있어, 네임스페이스를 지정하지 않은 오브젝트도 그곳에 배포했습니다. 실제로도 `-n {namespace}` 옵션 등으로 같은 곳에 배포해야 함께 동작합니다.";
    cheaper_requests(workload: &str, micros: u32) =
        "A request to `{workload}` takes only {micros} µs of CPU, so that the traffic fits its small CPU limit. `--request-cpu` sets your own time.",
        "`{workload}`의 CPU 제한이 작아 요청당 CPU 시간을 {micros}µs로 낮췄습니다. 실제 값은 `--request-cpu`로 지정하세요.";
    rollout(name: &str) =
        "A Deployment in place of the Argo Rollout `{name}`.",
        "Argo Rollout `{name}` 대신 디플로이먼트를 만들었습니다.";
    larger_workers(cpu: &str, memory: &str) =
        "Workers of {cpu} CPUs and {memory}, so that the pods have room. `--cpu` and `--memory` set your own size.",
        "파드가 들어갈 수 있도록 워커 크기를 CPU {cpu}개, 메모리 {memory}로 늘렸습니다. 실제 크기는 `--cpu`와 `--memory`로 지정하세요.";
    more_workers(count: u32) =
        "{count} workers, because some pods cannot share a node. `--workers` sets your own number.",
        "한 노드에 함께 배치할 수 없는 파드가 있어 워커를 {count}대로 늘렸습니다. 실제 대수는 `--workers`로 지정하세요.";
    host_path(path: &str) =
        "The path `{path}` on the workers, because pods mount it.",
        "파드가 마운트하는 `{path}` 경로를 워커에 만들었습니다.";
    outside_volume(volume: &str) =
        "An empty NFS share in place of the storage behind the volume `{volume}`.",
        "`{volume}` 볼륨의 실제 스토리지 대신 빈 NFS 공유를 연결했습니다.";
    replaces_system(object: &str) =
        "Your {object} takes the place of the test cluster's own.",
        "테스트 클러스터에 있던 같은 이름의 오브젝트 대신 입력의 {object}{을} 사용했습니다.";
}

// What the result does not cover.
crate::texts! {
    scaled_object(objects: &str) =
        "{objects}: the test keeps its minimum of replicas, or one if that is zero. Only CPU and memory triggers add more.",
        "{objects}: 최소 레플리카 수(0이면 1개)를 유지하며 테스트했습니다. CPU와 메모리 트리거만 레플리카를 늘립니다.";
    not_installed(objects: &str) =
        "{objects} is left out, because neither an installation nor an upgrade creates it.",
        "{objects}: 설치나 업그레이드 때 만들어지지 않는 오브젝트이므로 제외했습니다.";
    other_tool(place: &str) =
        "The document at `{place}` is skipped, because it is not a Kubernetes object.",
        "`{place}`의 문서는 쿠버네티스 오브젝트가 아니어서 건너뛰었습니다.";
    flux_release(objects: &str) =
        "{objects}: Orrery does not download its chart. Test the chart with `helm template CHART -f VALUES | orrery check -`.",
        "{objects}: Orrery는 차트를 내려받지 않습니다. `helm template CHART -f VALUES | orrery check -` 명령으로 차트를 테스트하세요.";
    assumed_program(object: &str, container: &str) =
        "{object}: Orrery cannot simulate all that the container `{container}` runs, and assumes that its command and probes succeed.",
        "{object}: `{container}` 컨테이너가 실행하는 내용을 모두 시뮬레이션할 수는 없어 명령과 프로브가 성공한다고 가정했습니다.";
    assumed_host(object: &str, container: &str, host: &str) =
        "{object}: the container `{container}` needs `{host}`, which the input does not run. The test assumes that both work.",
        "{object}: `{container}` 컨테이너에 필요한 `{host}`{은} 입력 밖에서 실행됩니다. 둘 다 정상 동작한다고 가정했습니다.";
    assumed_hook(object: &str, container: &str, hook: &str) =
        "{object}: Orrery cannot simulate the `{hook}` hook of `{container}`, and assumes that it succeeds and takes as long as its sleeps.",
        "{object}: `{container}`의 `{hook}` 훅은 시뮬레이션할 수 없어, 훅에 적힌 sleep 시간만큼 걸린 뒤 성공한다고 가정했습니다.";
    IF_PROGRAM_FAILS =
        "If the real one fails, say so with `orrery.sim/exit-code`.",
        "실제로도 실패한다면 `orrery.sim/exit-code`로 지정하세요.";
    IF_HOOK_FAILS =
        "If the image may lack a program of the hook, list its `tools` in an image profile.",
        "훅이 실행하는 프로그램이 이미지에 없을 수 있다면 이미지 프로필에 `tools`를 나열하세요.";
    too_large(object: &str) =
        "A pod of {object} requests more than a worker has. If your nodes are larger, set `--cpu` and `--memory`.",
        "{object}의 파드가 워커 한 대보다 많은 리소스를 요청합니다. 실제 노드가 더 크다면 `--cpu`와 `--memory`를 지정하세요.";
    no_template(name: &str) =
        "The Argo Rollout `{name}` is not tested, because the input lacks its pod template. Add the workload that its `workloadRef` names.",
        "Argo Rollout `{name}`{은} 입력에 파드 템플릿이 없어 테스트하지 않았습니다. `workloadRef`가 가리키는 워크로드를 함께 넣으세요.";
    only_namesake(object: &str, image: &str, fact: &str) =
        "{object}: `{image}` has the name of a well-known program, but Orrery does not know its publisher and takes it for another. If it is that program, set `{fact}: true` in its image profile.",
        "{object}: `{image}` 이미지는 잘 알려진 프로그램과 이름이 같지만 게시자를 알 수 없어 다른 프로그램으로 간주했습니다. 같은 프로그램이라면 이미지 프로필에 `{fact}: true`를 지정하세요.";
    sidecar_is_stopped(job: &str, container: &str) =
        "{job}: `{container}` does not exit by itself, and the pod seems to stop it, so the Job is assumed to end. To be sure, make that container a native sidecar.",
        "{job}: `{container}` 컨테이너는 스스로 종료하지 않지만 파드가 종료시키는 것으로 보여 잡이 끝난다고 가정했습니다. 확실히 하려면 네이티브 사이드카로 바꾸세요.";
    ARGO_RELEASES = "Argo's release steps are not simulated", "Argo의 릴리스 단계는 시뮬레이션하지 않음";
}

// What is wrong with the input.
crate::texts! {
    BARE_RETURNS = "Lines of this file end in a carriage return alone, so kubectl does not read all of its documents. Save it with LF or CRLF line ends.",
        "줄 끝이 CR뿐이어서 kubectl이 이 파일의 문서를 모두 읽지 못합니다. 줄 끝을 LF나 CRLF로 바꿔 저장하세요.";
    UNREADABLE_SECRET = "This document is not valid YAML. Its text is not shown, because it may hold a password. Quote any value that has special characters.",
        "이 문서는 올바른 YAML이 아닙니다. 비밀번호가 있을 수 있어 내용은 표시하지 않습니다. 특수 문자가 있는 값은 따옴표로 감싸세요.";
}
