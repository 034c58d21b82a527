//! The panel of a worker's kubelet, container runtime or kube-proxy: its job, its state and the
//! consequences.

use orrery_cluster::Cluster;
use orrery_i18n::{Lang, Texts, cluster};
use orrery_ui_model::panel::{Block, Headline, run_button};
use orrery_view::node::ComponentState;
use orrery_view::subject::{Location, Part, Subject};

use crate::map::nodes;

/// The texts about one component.
struct Description {
    job: Texts,
    /// The consequences while it is down.
    outage: Texts,
    /// The label of a button that shows its work, and the command on the node.
    inspect: (Texts, &'static str),
}

const KUBELET: Description = Description {
    job: [
        "It watches the API server for pods that are bound to its node, has the container runtime \
         start them, and reports their status. It renews the node’s Lease as a heartbeat.",
        "API 서버에서 이 노드에 배정된 파드를 감시하고, 컨테이너 런타임에 실행을 요청한 뒤 상태를 \
         보고합니다. 하트비트로 노드의 Lease도 갱신합니다.",
    ],
    outage: [
        "Containers that were running keep running, but nothing starts, restarts or reports them. \
         Without heartbeats, the node is marked NotReady and its pods are later evicted.",
        "실행 중이던 컨테이너는 계속 실행되지만 시작, 재시작, 상태 보고는 멈춥니다. 하트비트가 \
         끊기면 노드는 NotReady가 되고, 이후 파드가 축출됩니다.",
    ],
    inspect: (["Show its log", "로그 보기"], "journalctl -u kubelet -n 20"),
};

const RUNTIME: Description = Description {
    job: [
        "It pulls images and starts and stops containers when the kubelet asks it to through the \
         CRI. It never talks to the API server.",
        "kubelet이 CRI로 요청하면 이미지를 내려받고 컨테이너를 시작하거나 중지합니다. API 서버와는 \
         통신하지 않습니다.",
    ],
    outage: [
        "Containers that were running keep running, but the kubelet cannot start or stop any, and \
         the node becomes NotReady.",
        "실행 중이던 컨테이너는 계속 실행되지만 kubelet이 컨테이너를 시작하거나 중지할 수 없고, \
         노드는 NotReady가 됩니다.",
    ],
    inspect: (["List the containers", "컨테이너 목록 보기"], "crictl ps"),
};

const PROXY: Description = Description {
    job: [
        "It watches Services and EndpointSlices, and writes the kernel rules that send a Service’s \
         traffic to its pods. Packets do not pass through kube-proxy itself.",
        "서비스와 엔드포인트슬라이스를 감시해, 서비스로 가는 트래픽을 파드로 보내는 커널 규칙을 \
         작성합니다. 패킷이 kube-proxy를 거치지는 않습니다.",
    ],
    outage: [
        "Any rules that it wrote stay in the kernel, but they no longer follow changes. Clients on \
         this node cannot reach a new Service, and may be sent to pods that are gone.",
        "이미 작성된 규칙은 커널에 남지만 더는 갱신되지 않습니다. 이 노드의 클라이언트는 새 \
         서비스에 접근하지 못하고, 이미 사라진 파드로 연결될 수 있습니다.",
    ],
    inspect: (["Show its pod", "파드 보기"], ""),
};

const NO_API: Texts = [
    "The kubelet cannot renew its Lease at the API server. Its pods keep running.",
    "kubelet이 API 서버에서 Lease를 갱신하지 못하고 있습니다. 파드는 계속 실행됩니다.",
];
const POWERED_OFF: Texts = ["The machine is powered off.", "머신의 전원이 꺼져 있습니다."];

const JOURNAL: Texts = [
    "This component is a systemd service, so it logs to the node’s journal.",
    "이 컴포넌트는 systemd 서비스이므로 노드의 저널에 로그를 남깁니다.",
];

/// Returns a pointer to the journal of a kubelet or container runtime; `None` for other subjects.
pub(super) fn journal(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Block> {
    let Subject::Place(Location::Part(name, part @ (Part::Kubelet | Part::Runtime))) = subject
    else {
        return None;
    };
    let unit = nodes::components(cluster, cluster.topology().host(name)?)?.name(*part);
    let line = format!("ssh {name} sudo journalctl -u {unit} -n 20");
    Some(Block::Headline(Headline {
        text: JOURNAL[lang].into(),
        buttons: vec![run_button(KUBELET.inspect.0[lang], line)],
        ..Headline::default()
    }))
}

/// Returns the blocks for a kubelet, container runtime or kube-proxy; `None` for other subjects.
pub(super) fn blocks(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Vec<Block>> {
    let Subject::Place(Location::Part(name, part)) = subject else { return None };
    let description = match part {
        Part::Kubelet => KUBELET,
        Part::Runtime => RUNTIME,
        Part::Proxy => PROXY,
        _ => return None,
    };
    let host = cluster.topology().host(name)?;
    let components = nodes::components(cluster, host)?;
    let is_up = cluster.network().is_up(host);
    let state = components.state(*part);
    let text = |texts: Texts| texts[lang];
    let note = match state {
        _ if !is_up => Some(POWERED_OFF),
        ComponentState::Running | ComponentState::Starting | ComponentState::Hidden => None,
        ComponentState::NoApi => Some(NO_API),
        _ => Some(description.outage),
    };
    let (label, command) = description.inspect;
    let line = match part {
        Part::Proxy => format!(
            "kubectl get pods -n kube-system -o wide -l k8s-app=kube-proxy \
             --field-selector spec.nodeName={name}"
        ),
        _ => format!("ssh {name} sudo {command}"),
    };
    let buttons = Vec::from_iter(is_up.then(|| run_button(text(label), line)));
    let mut blocks = vec![Block::Headline(Headline {
        text: text(description.job).into(),
        buttons,
        ..Headline::default()
    })];
    blocks.extend(note.map(|note| {
        let title =
            format!("{}: {}", components.name(*part), cluster::component_state(state)[lang]);
        let state = Some(nodes::display_state(state));
        let text = text(note).into();
        Block::Card(vec![Block::Headline(Headline { state, title, text, ..Headline::default() })])
    }));
    if let (Part::Runtime, ComponentState::Running, Some(kubelet)) =
        (part, state, cluster.kubelet(host))
    {
        blocks.extend(super::machine::runtime(kubelet, lang));
    }
    Some(blocks)
}
