//! Turns NetworkPolicies into goals about connections: those that the solution has opened or
//! closed, and their neighbors, which must stay as they are.

use super::{Comparison, all, in_new_pod};
use crate::task::Probe;
use crate::task::outcomes::{Change, DraftGoal, key};
use orrery_api::{Resource, Value};
use orrery_cluster::Session;

/// Maximum number of kinds of pods that are tried, and of ports of each.
const PEERS_MAX: usize = 6;
const PORTS_MAX: usize = 2;
/// Maximum number of goals about connections that the solution did not change.
const NEIGHBORS_MAX: usize = 6;
/// The labels that controllers add, which differ from one pod or cluster to the next.
const GENERATED: [&str; 8] = [
    "pod-template-hash",
    "controller-revision-hash",
    "pod-template-generation",
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
    "controller-uid",
    "batch.kubernetes.io/controller-uid",
    "batch.kubernetes.io/job-name",
];

/// The pods of a namespace that have the same labels.
#[derive(Clone, PartialEq)]
struct Peer {
    namespace: String,
    /// As a selector; empty for a pod that no policy names.
    labels: String,
}

/// A connection that was tried before and after the solution.
struct Connection<'a> {
    from: &'a Peer,
    to: &'a (Peer, i64),
    was_open: bool,
    is_open: bool,
}

pub(super) fn is_about(change: &Change) -> bool {
    change.kind() == "NetworkPolicy"
}

impl Comparison<'_> {
    pub(super) fn connections(self, changes: &[Change]) -> Vec<DraftGoal> {
        let policies: Vec<&Value> =
            changes.iter().filter(|it| is_about(it)).map(Change::object).collect();
        let Some(first) = policies.first() else { return Vec::new() };
        let (mut peers, targets) = self.peers(key(first).0);
        let open = without_changes(self.start, self.solved);
        peers.extend(strangers(&peers, key(first).0));
        let mut tried: Vec<Connection<'_>> = Vec::new();
        for from in &peers {
            let before = reached(&open, from, &targets);
            let after = reached(self.solved, from, &targets);
            let others = targets.iter().enumerate().filter(|(_, to)| to.0 != *from);
            tried.extend(others.map(|(at, to)| Connection {
                from,
                to,
                was_open: before.contains(&at),
                is_open: after.contains(&at),
            }));
        }
        let has_egress = policies.iter().any(|it| {
            it.at("spec").at("policyTypes").items().iter().any(|it| it.text() == "Egress")
        });
        let (changed, others): (Vec<&Connection<'_>>, Vec<&Connection<'_>>) =
            tried.iter().partition(|it| it.was_open != it.is_open);
        let is_neighbor = |own: &&Connection<'_>| {
            // Nothing may listen there at all.
            let is_served = tried.iter().any(|it| it.to == own.to && (it.was_open || it.is_open));
            let is_near =
                |it: &&Connection<'_>| it.to.0 == own.to.0 || has_egress && it.from == own.from;
            is_served && changed.iter().any(is_near)
        };
        let neighbors = others.into_iter().filter(is_neighbor).take(NEIGHBORS_MAX);
        let chosen: Vec<&Connection<'_>> = changed.iter().copied().chain(neighbors).collect();
        let (open, closed): (Vec<&Connection<'_>>, Vec<&Connection<'_>>) =
            chosen.into_iter().partition(|it| it.is_open);
        let mut goals: Vec<DraftGoal> = open.iter().map(|it| it.opened()).collect();
        goals.extend(
            closed.iter().map(|own| own.closed(open.iter().copied().find(|it| it.to == own.to))),
        );
        if let Some(limited) = changed.first().filter(|_| has_egress) {
            goals.extend(self.lookup(limited.from));
        }
        goals
    }

    /// Returns the user's running pods, first those of `namespace`, and the ports to try on them.
    fn peers(self, namespace: &str) -> (Vec<Peer>, Vec<(Peer, i64)>) {
        let mut pods = all(self.solved, Resource::PODS);
        pods.retain(|it| {
            !key(it).0.starts_with("kube-") && it.at("status").at("phase").text() == "Running"
        });
        let (own, others): (Vec<Value>, Vec<Value>) =
            pods.into_iter().partition(|it| key(it).0 == namespace);
        let services = all(self.solved, Resource::SERVICES);
        let mut peers: Vec<Peer> = Vec::new();
        let mut targets = Vec::new();
        for pod in own.iter().chain(&others) {
            let peer = Peer::of(pod);
            if peers.len() < PEERS_MAX && !peer.labels.is_empty() && !peers.contains(&peer) {
                targets.extend(ports(pod, &services).into_iter().map(|port| (peer.clone(), port)));
                peers.push(peer);
            }
        }
        (peers, targets)
    }

    /// Returns the goal that pods whose egress is limited still reach the cluster's DNS.
    fn lookup(self, peer: &Peer) -> Option<DraftGoal> {
        let line = peer.run("timeout 3 nslookup kubernetes.default.svc.cluster.local");
        let [en, ko] = peer.label();
        self.tried(line, [format!("A pod {en} can look names up."), format!("{ko}: DNS 조회 가능")])
    }
}

/// Returns the solved cluster with the policies of the start, so that both have the same pods.
fn without_changes(start: &Session, solved: &Session) -> Session {
    let restore = |policy: Value| {
        let manifest =
            orrery_cluster::portable::clean(Resource::NETWORKPOLICIES, &policy).to_json();
        format!("; echo {} | kubectl create -f -", super::word(&manifest))
    };
    let restored: String = all(start, Resource::NETWORKPOLICIES).into_iter().map(restore).collect();
    let mut probe =
        Probe::start(solved, &format!("kubectl delete netpol --all -A{restored}; sleep 2"));
    probe.finish();
    probe.into_session()
}

/// Returns pods that a policy of `namespace` should not know: one without labels, and one that has
/// a known pod's labels in another namespace.
fn strangers(peers: &[Peer], namespace: &str) -> Vec<Peer> {
    let plain = Peer { namespace: namespace.to_owned(), labels: String::new() };
    let elsewhere = if namespace == "default" { "kube-public" } else { "default" };
    let own = peers.iter().filter(|it| it.namespace == namespace).take(2);
    let twins = own.map(|it| Peer { namespace: elsewhere.to_owned(), ..it.clone() });
    [plain].into_iter().chain(twins.filter(|it| !peers.contains(it))).collect()
}

/// Returns the ports that a pod declares or that its Services use, or else that of HTTP.
fn ports(pod: &Value, services: &[Value]) -> Vec<i64> {
    let containers = pod.at("spec").at("containers").items().iter();
    let declared =
        containers.flat_map(|it| it.at("ports").items()).map(|it| it.at("containerPort"));
    let selects = |service: &&Value| {
        let mut selector =
            service.at("spec").at("selector").as_map().into_iter().flat_map(|it| it.iter());
        let labels = pod.at("metadata").at("labels");
        key(service).0 == key(pod).0 && selector.any(|(name, value)| labels.at(name) == value)
    };
    let served = services.iter().filter(selects).flat_map(|it| it.at("spec").at("ports").items());
    let mut ports: Vec<i64> = Vec::new();
    for port in declared.chain(served.map(|it| it.at("targetPort"))).filter_map(Value::as_int) {
        ports.extend((ports.len() < PORTS_MAX && !ports.contains(&port)).then_some(port));
    }
    if ports.is_empty() { vec![80] } else { ports }
}

/// Returns the index of each target that a new pod like `from` reaches.
fn reached(session: &Session, from: &Peer, targets: &[(Peer, i64)]) -> Vec<usize> {
    let test = |(at, to): (usize, &(Peer, i64))| format!("{} && echo {at}; ", connect(to));
    let tests: String = targets.iter().enumerate().map(test).collect();
    let line = in_new_pod(&from.namespace, &from.labels, &format!("sh -c \"{tests}true\""));
    let (_, output) = Probe::start(session, &line).finish();
    output.lines().filter_map(|line| line.trim().parse().ok()).collect()
}

fn connect((peer, port): &(Peer, i64)) -> String {
    format!("nc -z -w 1 {} {port}", peer.address())
}

impl Peer {
    fn of(pod: &Value) -> Self {
        let labels = pod.at("metadata").at("labels").as_map().into_iter().flat_map(|it| it.iter());
        let chosen = labels.filter(|(name, _)| !GENERATED.contains(&name.as_str()));
        let labels: Vec<String> =
            chosen.map(|(name, it)| format!("{name}={}", it.text())).collect();
        Self { namespace: key(pod).0.to_owned(), labels: labels.join(",") }
    }

    /// Returns the command substitution that gives the address of one of the pods.
    fn address(&self) -> String {
        let Self { namespace, labels } = self;
        format!(
            "$(kubectl get pods -n {namespace} -l {labels} -o jsonpath={{.items[0].status.podIP}})"
        )
    }

    fn run(&self, command: &str) -> String {
        format!("{} >/dev/null 2>&1", in_new_pod(&self.namespace, &self.labels, command))
    }

    /// Returns the words that follow "a pod" in English, and the whole phrase in Korean.
    fn label(&self) -> [String; 2] {
        let Self { namespace, labels } = self;
        match labels.as_str() {
            "" => [
                format!("with other labels in `{namespace}`"),
                format!("`{namespace}`의 다른 파드"),
            ],
            _ => [
                format!("with `{labels}` in `{namespace}`"),
                format!("`{namespace}`의 `{labels}` 파드"),
            ],
        }
    }
}

impl Connection<'_> {
    fn opened(&self) -> DraftGoal {
        let condition = format!("$ {}", self.from.run(&connect(self.to)));
        DraftGoal { condition, name: self.sentence(["reaches", "연결 허용"], ["", ""]) }
    }

    /// Returns the goal that the connection fails. A target that is gone, or closed to everybody,
    /// must not meet it, so it also tries a connection that is `open`.
    fn closed(&self, open: Option<&Connection<'_>>) -> DraftGoal {
        let (proof, words) = match open {
            Some(open) => {
                (open.from.run(&connect(open.to)), [", though others do", "(다른 파드는 허용)"])
            }
            None => (format!("test -n \"{}\"", self.to.0.address()), ["", ""]),
        };
        let refusal = self.from.run(&format!("sh -c \"! {}\"", connect(self.to)));
        let name = self.sentence(["cannot reach", "연결 차단"], words);
        DraftGoal { condition: format!("$ {proof} && {refusal}"), name }
    }

    fn sentence(&self, [verb, verb_ko]: [&str; 2], [more, more_ko]: [&str; 2]) -> [String; 2] {
        let [from, from_ko] = self.from.label();
        let [to, to_ko] = self.to.0.label();
        let port = self.to.1;
        [
            format!("A pod {from} {verb} port {port} of one {to}{more}."),
            format!("{from_ko} → {to_ko}의 {port} 포트: {verb_ko}{more_ko}"),
        ]
    }
}
