//! The workloads whose required calls lead from users to a port.
//!
//! Each has runs of its own, so here one pod stands in for it. That pod has its labels, is behind
//! its Service and under its NetworkPolicies, and makes only the call to the next workload.

use super::{master, wait_for_pods};
use crate::census::node_of;
use crate::tested::TestedWorkload;
use crate::tested::ports::{self, Demand, Port};
use crate::tested::start::MARGIN;
use orrery_api::{Key, Resource, Value};
use orrery_app::Call;
use orrery_diagnosis::shell::word;
use orrery_images::conventions::DNS_PEERS;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item};

/// The most workloads that a request passes before the tested one.
const CALLERS_MAX: usize = 3;
/// A pod that takes no time of its own, and that every Pod Security level admits.
pub(crate) const STAND_IN: &str = "\
metadata:
  annotations: {orrery.sim/startup: 1ms, orrery.sim/request-time: 1ms, orrery.sim/request-cpu: 1us}
spec:
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: caller
    image: stress-test/caller:1
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
";

#[derive(Clone)]
pub(super) struct Caller {
    pub label: String,
    /// The port at which it gets its own requests.
    pub port: Port,
    pod: Item,
}

/// Returns the callers that lead to a port, starting with the one that is nearest to users.
pub(super) fn of(tested: &TestedWorkload, port: &Port) -> Vec<Caller> {
    let input = &tested.input;
    let mut callers: Vec<Caller> = Vec::new();
    let mut called = port.clone();
    while called.demand == Demand::Called && callers.len() < CALLERS_MAX {
        let required: Vec<&Call> = called.calls(input).filter(|it| it.is_required).collect();
        let workloads = input.items.iter().filter(|it| {
            it.is_workload()
                && input.calls_of(it).iter().any(|call| required.contains(&call))
                && !would_disturb(tested, it)
        });
        let served =
            workloads.filter_map(|it| Some((it, ports::of(input, it).into_iter().next()?)));
        let usable = served.filter(|(_, port)| {
            port.demand < Demand::Internal
                && port.target.is_some()
                && callers.iter().all(|it| it.port.service != port.service)
        });
        let Some((workload, port)) = usable.min_by_key(|(_, port)| port.demand) else { break };
        let pod = stand_in(input, workload, &port, &called);
        called = port.clone();
        callers.insert(0, Caller { label: workload.label(), port, pod });
    }
    callers
}

/// Returns whether a stand-in would change the runs: by joining the real pods, by using a quota, or
/// by moving a name server that is under test.
fn would_disturb(tested: &TestedWorkload, caller: &Item) -> bool {
    tested.members().any(|it| {
        it.id() == caller.id()
            || it.resource == Resource::RESOURCEQUOTAS && it.namespace() == caller.namespace()
            || it.namespace() == "kube-system" && DNS_PEERS.is_in(it.name())
    })
}

fn stand_in(input: &Input, workload: &Item, port: &Port, called: &Port) -> Item {
    let mut pod = orrery_manifest::read(STAND_IN).0.remove(0).value;
    // The written address may come from a Secret.
    let service = &input.items[called.service];
    let address = match service.namespace() == workload.namespace() {
        true => format!("{}:{}", service.name(), called.number()),
        false => format!("{}.{}:{}", service.name(), service.namespace(), called.number()),
    };
    let meta = pod.entry("metadata");
    *meta.entry_path(&["annotations", "orrery.sim/calls"]) = address.into();
    *meta.entry("labels") = workload.template().at("metadata").at("labels").clone();
    let target = ports::target_of(&port.value);
    let plain = Value::map([("containerPort", target.clone())]);
    let mut declared = ports::declaration(workload, target).cloned().unwrap_or(plain);
    declared.make_map().retain(|key, _| !key.starts_with("host"));
    *pod.entry_path(&["spec", "containers"]).make_list()[0].entry("ports") = vec![declared].into();
    let key = Key::new(workload.namespace(), &format!("{}-stand-in", workload.name()));
    Item::new(Resource::PODS, &key, pod)
}

/// Creates the pods of callers, with their Services, namespaces and NetworkPolicies.
pub(super) fn install(
    tested: &TestedWorkload,
    driver: &mut Driver,
    callers: &[Caller],
) -> Result<(), String> {
    if callers.is_empty() {
        return Ok(());
    }
    let input = &tested.input;
    let is_needed = |item: &Item, caller: &Caller| match item.resource {
        Resource::NAMESPACES => item.name() == caller.pod.namespace(),
        Resource::NETWORKPOLICIES => item.namespace() == caller.pod.namespace(),
        Resource::SERVICES => {
            item.key() == caller.port.written || item.id() == input.items[caller.port.service].id()
        }
        _ => false,
    };
    let needed = input.items.iter().filter(|item| {
        callers.iter().any(|it| is_needed(item, it))
            && tested.members().all(|it| it.id() != item.id())
    });
    let setup: Vec<Value> = needed.map(Item::applied).collect();
    driver.apply("stress-callers-setup.yaml", &setup, input.apply_flags())?;
    // A new namespace gets its ServiceAccount.
    driver.wait(MARGIN);
    let mut pods: Vec<Value> = callers.iter().map(|it| it.pod.value.clone()).collect();
    for pod in &mut pods {
        *pod.entry_path(&["spec", "nodeName"]) = master(driver).into();
    }
    driver.apply("stress-callers.yaml", &pods, "")?;
    move_name_servers(driver)?;
    callers.iter().for_each(|it| wait_for_pods(driver, it.pod.namespace(), it.pod.name()));
    Ok(())
}

/// Moves CoreDNS to the master, because the callers look up names.
fn move_name_servers(driver: &mut Driver) -> Result<(), String> {
    let master = master(driver);
    let is_exposed = driver
        .list(Resource::PODS, "kube-system")
        .any(|it| it.name().starts_with("coredns") && master != node_of(it));
    if is_exposed {
        let mut patch = Value::Null;
        *patch.entry_path(&["spec", "template", "spec", "nodeName"]) = master.into();
        let patch = word(&patch.to_json());
        driver.run(format!("kubectl patch deployment coredns -n kube-system -p {patch}"))?;
        wait_for_pods(driver, "kube-system", "coredns");
    }
    Ok(())
}
