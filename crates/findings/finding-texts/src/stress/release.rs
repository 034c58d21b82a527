//! The sentences on a release, its hooks and its Jobs.

crate::texts! {
    JOB_STUCK = "A Job does not complete", "잡이 완료되지 않음";
    job_stuck(workload: &str) =
        "A Job that is deployed with `{workload}` fails or never ends. If the Job is a hook, Helm or Argo CD cannot finish the release.",
        "`{workload}`에 딸린 잡이 실패하거나 끝나지 않습니다. 이 잡이 훅이면 Helm이나 Argo CD가 릴리스를 끝내지 못합니다.";
    LET_JOB_END = "Make sure that the Job's pod can start while the app runs, and that each container exits with 0. If the pod has a sidecar, move it to `initContainers` with `restartPolicy: Always`.",
        "앱이 실행 중일 때도 잡의 파드가 시작될 수 있는지, 모든 컨테이너가 종료 코드 0으로 끝나는지 확인하세요. 사이드카가 있다면 `initContainers`로 옮기고 `restartPolicy: Always`를 지정하세요.";
    keeps_running(job: &str, container: &str) =
        "{job}: the container `{container}` keeps running, and nothing in the manifest stops it.",
        "{job}: `{container}` 컨테이너가 계속 실행되며, 매니페스트에 이를 종료하는 설정이 없습니다.";
    exits(job: &str, container: &str, code: i64) =
        "{job}: the container `{container}` exits with code {code}.",
        "{job}: `{container}` 컨테이너가 실패합니다(종료 코드 {code}).";
    cannot_start(job: &str, event: &str) =
        "{job} cannot start its pod: {event}",
        "{job}: 파드를 시작하지 못합니다. {event}";
    runs_once(objects: &str) =
        "{objects}: the test only runs one pod in each rolling update. If that pod is still working or waiting for a node after a minute, the test assumes that it succeeds.",
        "{objects}: 롤링 업데이트마다 파드 하나만 실행합니다. 1분 뒤에도 작업 중이거나 노드를 기다리고 있으면 성공한다고 가정합니다.";
    too_many_jobs(workload: &str, most: usize, left: &str) =
        "An update of `{workload}` runs at most {most} Jobs, so it leaves out {left}.",
        "`{workload}` 업데이트에서는 잡을 최대 {most}개만 실행합니다. 제외한 잡: {left}";
    synced_by(workload: &str, application: &str) =
        "The sync options of the Argo CD Application `{application}`, which is assumed to deploy `{workload}`.",
        "Argo CD Application `{application}`에서 `{workload}` 워크로드를 배포한다고 가정하고 해당 동기화 옵션을 적용했습니다.";
}
