//! The words of sheets: machines, drills, tables, use, logs and the cloud.

use super::josa::Josa;
use super::{Lang, phrases, words};
use crate::sheet::Ailment;

words! {
    sheet_tree = "Tree", "트리";
    sheet_tables = "Tables", "목록";
    sheet_usage = "Usage", "사용량";
    sheet_cloud = "Cloud", "클라우드";
    sheet_choose = "What to show", "표시할 내용";
    sheet_search = "Filter by words", "검색어 입력";
    sheet_nothing = "Nothing matches.", "조건에 맞는 항목이 없습니다.";
    sheet_no_api = "No API server answers.", "응답하는 API 서버가 없습니다.";
    sheet_kind = "Kind", "종류";
    sheet_namespace = "Namespace", "네임스페이스";
    sheet_all_namespaces = "All namespaces", "모든 네임스페이스";
    sheet_edit = "Edit", "편집";
    sheet_actions = "Actions", "작업";
    save_on_machine = "Save", "저장";

    drill_menu = "Practise troubleshooting", "장애 대응 연습";
    drill_begin = "Break a machine, and don't say how", "원인을 숨긴 채 머신 고장 내기";
    drill_title = "One machine is broken", "머신 한 대가 고장 났습니다";
    drill_hint = "Find it with kubectl, log in with ssh, and mend it. Signs can take a minute.",
        "kubectl로 찾고 ssh로 접속해 고쳐 보세요. 증상이 나타나기까지 1분쯤 걸릴 수 있습니다.";
    drill_reveal = "Show the answer", "정답 보기";
    drill_undo = "Undo the fault", "원래대로 복구";
    drill_again = "Another one", "다음 문제";
    drill_recovers = "The cause is gone", "원인을 제거했습니다";
    drill_recovers_hint = "Let time run. A program reads its files only when it starts.",
        "시간을 흘려 복구를 기다리세요. 프로그램은 시작할 때만 설정 파일을 읽습니다.";

    machine = "Machine", "머신";
    machine_log_out = "Log out", "로그아웃";
    machine_fold = "Show or hide the details", "자세한 내용 펼치기/접기";
    machine_containers = "Containers", "컨테이너";
    machine_services = "Services", "서비스";
    machine_runtime = "Who starts a container", "컨테이너 실행 경로";
    machine_runtime_idle = "The kubelet asks nothing now. Step through the start of a pod to see it.",
        "지금은 CRI 호출이 없습니다. 파드가 시작되는 과정을 한 단계씩 진행해 보세요.";
    machine_docker = "Docker does not speak the CRI, so cri-dockerd translates.",
        "도커는 CRI를 지원하지 않아 cri-dockerd가 중간에서 변환합니다.";
    machines = "Machines", "머신";
    machines_ready = "kubeadm", "kubeadm";
    machines_cloud = "Cloud", "클라우드";
    machines_empty = "Empty", "빈 머신";
    machines_by_hand = "By hand", "수동 설치";
    container_runtime = "Runtime", "런타임";

    usage_memory = "Memory", "메모리";
    usage_requested = "requested", "요청";
    usage_limit = "limit", "제한";
    usage_used = "used", "사용";
    usage_hint = "The scheduler counts what pods request, not what they use.",
        "스케줄러는 실제 사용량이 아니라 파드가 요청한 양을 기준으로 배치합니다.";

    logs_source = "Source", "출처";
    logs_all = "Everything", "전체";
    logs_components = "Components", "컴포넌트";
    logs_period = "Period", "기간";
    logs_ever = "Any time", "전체 기간";
    logs_uncollected = "Nobody collects logs: they are read from the nodes, and go with their pods.",
        "로그 수집기가 없습니다. 노드에서 직접 읽으므로 파드가 삭제되면 로그도 사라집니다.";
    logs_install = "Install a collector", "수집기 설치";

    cloud_none = "This cluster stands on machines of its own", "자체 머신에서 실행 중인 클러스터입니다";
    cloud_none_hint = "In a cloud, nodes, load balancers and disks are rented by the hour.",
        "클라우드에서는 노드, 로드 밸런서, 디스크를 시간 단위로 빌려 씁니다.";
    cloud_begin = "New cluster in a cloud", "클라우드에 새 클러스터 만들기";
    cloud_instances = "Instances", "인스턴스";
    cloud_balancers = "Load balancers", "로드 밸런서";
    cloud_no_balancers = "A Service of type LoadBalancer gets one.",
        "LoadBalancer 타입의 서비스를 만들면 생성됩니다.";
    cloud_disks = "Disks", "디스크";
    cloud_no_disks = "A PersistentVolumeClaim gets one when its pod is scheduled.",
        "퍼시스턴트볼륨클레임을 쓰는 파드가 배치되면 생성됩니다.";
    cloud_programs = "Run by the provider", "클라우드가 운영하는 컴포넌트";
    cloud_calls = "The cloud's API", "클라우드 API";
    cloud_add = "Rent a machine", "머신 추가";
    cloud_start = "Start", "시작";
    cloud_stop = "Stop", "중지";
    cloud_unroute = "Delete route", "라우트 삭제";
    cloud_fail = "Make it fail", "장애 발생";
    cloud_mend = "Mend all", "모두 복구";

    advice_title = "What to do", "해결 방법";
    advice_sold_out =
        "The cloud refused a new machine. The autoscaler tries again in five minutes; until then, make room on the nodes you have.",
        "클라우드가 새 머신을 내주지 않았습니다. 오토스케일러가 5분 뒤에 다시 시도합니다. 그동안은 기존 노드의 리소스를 비워 보세요.";
    advice_no_machines =
        "The quota of machines is used up. Lower the requests, or run fewer pods.",
        "머신 쿼터를 모두 사용했습니다. 리소스 요청량이나 파드 수를 줄이세요.";
    advice_other_zone =
        "The pod can run only where its disk is. Free or add a node in that zone. A class with WaitForFirstConsumer makes disks where their pods go.",
        "파드는 디스크가 있는 영역에서만 실행됩니다. 그 영역의 노드를 비우거나 추가하세요. WaitForFirstConsumer 클래스를 쓰면 파드가 배치될 영역에 디스크가 만들어집니다.";
    advice_unbound =
        "A claim of this pod has no volume yet. Select the claim to see why.",
        "이 파드의 PVC에 아직 볼륨이 바인딩되지 않았습니다. PVC를 선택해 원인을 확인하세요.";
    advice_attached =
        "The disk is attached to another node. End the pod that uses it there; a lost node keeps it for six minutes more.",
        "디스크가 다른 노드에 연결되어 있습니다. 그 노드에서 디스크를 쓰는 파드를 종료하세요. 응답 없는 노드라면 6분 더 지나야 분리됩니다.";
    advice_full_disk =
        "The pod ran out of disk. Have it write less, give it a volume, or free space on the node.",
        "디스크 공간이 부족했습니다. 쓰는 양을 줄이거나, 볼륨을 붙이거나, 노드의 공간을 확보하세요.";
    advice_no_class =
        "Name a StorageClass that exists (kubectl get sc), or create a PersistentVolume that fits.",
        "존재하는 StorageClass를 지정하거나(kubectl get sc), 조건에 맞는 PersistentVolume을 만드세요.";
    advice_no_disk =
        "The driver could not make the disk, and keeps trying. Ask for less, or delete claims you do not need.",
        "드라이버가 디스크를 만들지 못해 재시도하고 있습니다. 요청 용량을 줄이거나 쓰지 않는 PVC를 삭제하세요.";
    advice_no_provisioner =
        "No provisioner has made the volume yet. Check its name in the class, and install its driver from the library.",
        "볼륨을 만든 프로비저너가 아직 없습니다. 클래스에 적힌 프로비저너 이름을 확인하고, 예제 목록에서 드라이버를 설치하세요.";
    advice_no_balancer =
        "The cloud refused the balancer, and the controller keeps trying. Delete balancers you do not need, or use a NodePort.",
        "클라우드가 로드 밸런서 생성을 거부해 컨트롤러가 재시도하고 있습니다. 쓰지 않는 로드 밸런서를 삭제하거나 NodePort를 사용하세요.";
}

phrases! {
    /// Logs in to a machine.
    hand_log_in(name: &str) = format!("Log in to {name}"), format!("{name}에 접속");
    /// The person is on a machine.
    machine_logged_in(name: &str) = format!("You are logged in to {name}"), format!("{name}에 접속 중입니다");
    /// Nothing is wrong with it.
    machine_well(name: &str) = format!("All is well on {name}"), format!("{name}에 이상이 없습니다");
    /// Opens a file.
    machine_go_to(file: &str, line: usize) = format!("{file}, line {line}"), format!("{file} {line}행 열기");
    /// What the kubelet asks of its runtime.
    machine_calls(call: &str, pod: &str) =
        format!("The kubelet calls {call} for {pod}."),
        format!("kubelet이 {pod}의 {} 호출합니다.", Josa::Object.join(call));
    /// A drill has been solved.
    drill_mended(name: &str) = format!("Mended: {name} works again"), format!("복구 완료: {name} 정상 동작");
    /// Only so many rows are shown.
    sheet_some(shown: usize, all: usize) =
        format!("{shown} of {all} are shown. Filter to see the others."),
        format!("{all}개 중 {shown}개만 표시합니다. 나머지는 검색해서 확인하세요.");
    /// What a node has left.
    usage_left(cpu: &str, memory: &str, pods: i64) =
        format!("Left to give: {cpu} CPU, {memory} of memory, room for {pods} pods."),
        format!("남은 자원은 CPU {cpu}, 메모리 {memory}, 파드 {pods}개입니다.");
    /// Why a pod does not fit.
    usage_no_fit(pod: &str, what: &str, asked: &str, left: &str) =
        format!("{pod} does not fit: it requests {asked} ({what}), and {left} is left."),
        format!("{pod} 배치 불가: {what} 요청은 {asked}인데 {left}만 남았습니다.");
    /// The top of a chart.
    usage_peak(amount: &str) = format!("peak use {amount}"), format!("최대 사용량 {amount}");
    /// A period of logs.
    logs_last(minutes: u64) = format!("Last {minutes} min"), format!("최근 {minutes}분");
    /// What the store of logs holds.
    logs_collected(lines: &str) =
        format!("{lines} lines have been collected. They stay when their pods are gone."),
        format!("{lines}줄을 수집했습니다. 수집된 로그는 파드가 삭제되어도 남습니다.");
    /// There are more lines than are shown.
    logs_latest(shown: usize) =
        format!("These are the latest {shown} lines. Filter, or go back in time, for earlier ones."),
        format!("최근 {shown}줄입니다. 이전 로그는 검색하거나 시간을 되돌려 확인하세요.");
    /// What the cloud costs now.
    cloud_price(price: &str) = format!("{price} an hour"), format!("시간당 {price}");
    /// What it has cost.
    cloud_spent(cost: &str) =
        format!("{cost} so far. A stopped machine costs nothing, a forgotten disk does."),
        format!("누적 요금은 {cost}입니다. 중지한 머신은 무료지만 디스크에는 계속 요금이 붙습니다.");
}

impl Lang {
    /// What is wrong with a program on a machine, and what to know about it.
    pub fn ailment(self, ailment: Ailment, program: &str, host: &str) -> (String, &'static str) {
        let (en, ko): ([&str; 2], [&str; 2]) = match ailment {
            Ailment::NotJoined => (
                ["$H is in no cluster yet", "Run kubeadm init on the master, then kubeadm join."],
                [
                    "$H: 아직 클러스터에 속하지 않았습니다",
                    "마스터에서 kubeadm init을, 워커에서 kubeadm join을 실행하세요.",
                ],
            ),
            Ailment::Stopped => (
                ["$P on $H is stopped", "systemd does not restart what somebody has stopped."],
                [
                    "$H의 $S 중지되었습니다",
                    "직접 중지한 서비스는 systemd가 다시 시작하지 않습니다.",
                ],
            ),
            Ailment::Fails => (
                ["$P on $H does not start", "Every start ends with:"],
                ["$H의 $S 시작되지 않습니다", "시작할 때마다 다음 오류로 종료됩니다."],
            ),
            Ailment::Unreadable => (
                ["The kubelet on $H cannot read the manifest of $P", "It says:"],
                ["$H의 kubelet이 $P 매니페스트를 읽지 못합니다", "오류는 다음과 같습니다."],
            ),
            Ailment::NoManifest => (
                ["$P on $H has no manifest", "A static pod runs only while its file is there:"],
                ["$H에 $P 매니페스트가 없습니다", "스태틱 파드는 이 파일이 있어야 실행됩니다."],
            ),
            Ailment::WrongServer => (
                ["$P on $H does not find the API server", "Nobody listens at this address:"],
                ["$H의 $S API 서버를 찾지 못합니다", "이 주소에는 API 서버가 없습니다."],
            ),
            Ailment::Expired => (
                [
                    "The certificate of $P on $H has expired",
                    "kubeadm certs renew apiserver renews it.",
                ],
                ["$H의 $P 인증서가 만료되었습니다", "kubeadm certs renew apiserver로 갱신하세요."],
            ),
            Ailment::NoNetwork => (
                ["$H has no pod network", "The runtime needs a CNI configuration that works:"],
                ["$H에 파드 네트워크가 없습니다", "런타임에 올바른 CNI 설정이 필요합니다."],
            ),
            Ailment::FullDisk => (
                [
                    "The disk of $H is nearly full",
                    "Pods come back five minutes after there is room.",
                ],
                ["$H의 디스크가 거의 찼습니다", "공간을 확보하면 5분 뒤부터 파드를 다시 받습니다."],
            ),
            Ailment::NoEffect => (
                [
                    "$P on $H has a flag that is not simulated",
                    "It is accepted, and changes nothing here:",
                ],
                [
                    "$H의 $P에 시뮬레이션되지 않는 플래그가 있습니다",
                    "오류는 아니지만 여기서는 효과가 없습니다.",
                ],
            ),
        };
        let [title, text] = *self.pick(&[en, ko]);
        let title = title.replace("$H", host).replace("$P", program);
        (title.replace("$S", &Josa::Subject.join(program)), text)
    }
}
