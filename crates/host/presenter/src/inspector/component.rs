//! The inspector view of a component: its role, status and recent transitions.

use smol_str::SmolStr;

use crate::events::describe;
use crate::map::nodes;
use crate::map::picture::PictureTracker;
use crate::names::component_at;
use orrery_cluster::{Component, Record, Session};
use orrery_sim::RecordId;
use orrery_view::inspector::{Field, InspectorView, Section};
use orrery_view::node::{ComponentState, Duty, MasterView, NodeComponents, RaftRole};
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::story::Explanation;
use orrery_view::subject::{Location, ObjectId, Part};
use orrery_view::walkthrough::Step;

use super::{InspectContext, empty_view, field, link, object, queues, summary, text};
use crate::records::step_after;

/// The state of a host that the views of its components depend on.
pub(super) type HostKey = (Option<MasterView>, Option<NodeComponents>);

pub(super) fn host_key(ctx: InspectContext<'_>, host: &str) -> HostKey {
    let cluster = ctx.session.cluster();
    let components = cluster.topology().host(host).and_then(|it| nodes::components(cluster, it));
    (ctx.pictures.current().masters.get(host).cloned(), components)
}

pub(super) fn view(ctx: InspectContext<'_>, location: &Location) -> InspectorView {
    match location {
        Location::Part(host, Part::Host) => InspectorView {
            subject: location.clone().into(),
            ..object::view(ctx, &ObjectId::node(host))
        },
        Location::Part(host, part) => part_view(ctx, location, host, *part),
        Location::Balancer => balancer(ctx),
        Location::Terminal => empty_view(location.clone().into(), "kubectl", "Terminal", ""),
    }
}

fn part_view(
    ctx: InspectContext<'_>,
    location: &Location,
    host: &SmolStr,
    part: Part,
) -> InspectorView {
    let cluster = ctx.session.cluster();
    let component = component_at(location, cluster.topology());
    let (master, components) = host_key(ctx, host);
    let components = components.filter(|_| Part::WORKER.contains(&part));
    let (title, state) = match components {
        Some(it) => {
            let state = it.state(part);
            (format!("{} ({host})", it.name(part)), (nodes::display_state(state), status(state)))
        }
        None => {
            let state = match component.is_some_and(|component| cluster.is_running(component)) {
                true => (PodDisplayState::Ready, "Running"),
                false => (PodDisplayState::Unknown, "Stopped"),
            };
            (format!("{}-{host}", part.program()), state)
        }
    };
    let id = object_of(ctx.pictures, host, part);
    let pod = ctx.pictures.stored(&id).filter(|_| id.kind == "Pod");
    let mut section = fields(ctx, host, component);
    section.fields.extend(node_fields(ctx, host, part));
    section.fields.extend(pod.is_some().then(|| field("Pod", link(id.clone()))));
    InspectorView {
        state: Some((state.0, state.1.into())),
        answer: master.and_then(|master| explanation(ctx, &master, part)),
        causes: component.map(|component| transition_history(ctx, component)).unwrap_or_default(),
        activity: queues::of(ctx, host, part),
        summary: vec![section],
        yaml: pod.map(|(_, pod)| object::yaml(&pod)).unwrap_or_default(),
        events: object::events(ctx, &id),
        ..empty_view(location.clone().into(), &title, part.program(), "")
    }
}

const fn status(state: ComponentState) -> &'static str {
    match state {
        ComponentState::Running | ComponentState::NoApi | ComponentState::NoCri => "Running",
        ComponentState::Starting => "Starting",
        ComponentState::Stopped | ComponentState::NoPod => "Stopped",
        ComponentState::Failed => "Failed",
        ComponentState::Hidden => "Unknown",
    }
}

/// Returns the object that has a component's Events: its pod, or the Node for a systemd service.
pub(super) fn object_of(pictures: &PictureTracker, host: &str, part: Part) -> ObjectId {
    let is_proxy = |pod: &&PodView| {
        pod.is_system() && pod.owner.id.name == "kube-proxy" && pod.node.as_deref() == Some(host)
    };
    match part {
        Part::Kubelet | Part::Runtime | Part::Host => ObjectId::node(host),
        Part::Proxy => {
            let pod = pictures.current().pods.values().find(is_proxy);
            pod.map_or_else(|| ObjectId::node(host), PodView::object)
        }
        _ => ObjectId::pod("kube-system", &format!("{}-{host}", part.program())),
    }
}

/// Returns the versions and settings of a kubelet or a container runtime.
fn node_fields(ctx: InspectContext<'_>, host: &str, part: Part) -> Vec<Field> {
    let cluster = ctx.session.cluster();
    let kubelet = cluster.topology().host(host).and_then(|host| cluster.last_kubelet(host));
    let Some(kubelet) = kubelet else { return Vec::new() };
    let engine = kubelet.runtime().engine;
    let version = match part {
        Part::Kubelet => kubelet.settings().version.as_str(),
        Part::Runtime => engine.version(),
        _ => return Vec::new(),
    };
    vec![field("Version", text(version)), field("CRI socket", text(engine.socket()))]
}

/// Returns a component's recent transitions and the commands that caused them, oldest first.
fn transition_history(ctx: InspectContext<'_>, component: Component) -> Vec<Step> {
    let session = ctx.session;
    let transitions = ctx.history.transitions(session, component).iter();
    let ids = transitions.flat_map(|it| command(*it, session).into_iter().chain([*it]));
    let records = ids.filter_map(|id| session.timeline().get(id));
    let mut steps: Vec<Step> =
        records.map(|it| step_after(session, it, describe(it, session).event)).collect();
    steps.dedup();
    steps
}

/// Returns the command that started or stopped a component, if any.
fn command(transition: RecordId, session: &Session) -> Option<RecordId> {
    let mut at = transition;
    loop {
        let record = session.timeline().get(at)?;
        match &record.payload {
            Record::Command(_) => return Some(at),
            Record::Started(_) | Record::Stopped(_) | Record::Power(..) => {
                at = record.causes.trigger;
            }
            _ => return None,
        }
    }
}

fn explanation(ctx: InspectContext<'_>, master: &MasterView, part: Part) -> Option<Explanation> {
    let masters = || ctx.pictures.current().masters.values();
    let holder = |duty: fn(&MasterView) -> Option<Duty>, lease: &str| match duty(master)? {
        Duty::Active => Some(Explanation::HoldsLease(lease.into())),
        Duty::Standby => {
            let holder = masters().find(|other| duty(other) == Some(Duty::Active))?;
            Some(Explanation::WaitsForLease(holder.name.clone()))
        }
    };
    match part {
        Part::Etcd => {
            let etcd = master.etcd.as_ref()?;
            let cluster = ctx.session.cluster();
            let member = cluster.etcd(cluster.topology().host(&master.name)?.0 as u8)?;
            if etcd.role == RaftRole::Leader {
                let voters = member.state().membership.voters().count() as u8;
                return Some(Explanation::Leads(etcd.term, voters / 2 + 1, voters));
            }
            // A candidate follows no one, and a member of an older term not the present leader.
            let is_same_term =
                |it: &&MasterView| it.etcd.as_ref().is_some_and(|it| it.term == etcd.term);
            let leader = masters().filter(is_same_term).find(|other| other.leads())?;
            (member.node().leader() != 0)
                .then(|| Explanation::Follows(leader.name.clone(), etcd.term))
        }
        Part::Scheduler => holder(|master| master.scheduler, "kube-scheduler"),
        Part::Controllers => holder(|master| master.controllers, "kube-controller-manager"),
        _ => None,
    }
}

fn fields(ctx: InspectContext<'_>, host: &str, component: Option<Component>) -> Section {
    let cluster = ctx.session.cluster();
    let mut fields = vec![field("Host", link(ObjectId::node(host)))];
    let mut line = |key: &str, value: String| fields.push(field(key, text(value)));
    match component {
        Some(Component::Etcd(at)) => {
            if let Some(member) = cluster.etcd(at) {
                let node = member.node();
                line("Role", node.role().to_string());
                line("Term", node.term().to_string());
                line("Commit index", node.commit_index().to_string());
                line("Last index", node.last_index().to_string());
                line("Revision", member.state().store.revision().to_string());
            }
        }
        Some(Component::Apiserver(at)) => {
            if let Some(apiserver) = cluster.apiserver(at) {
                let (watches, requests) = apiserver.load();
                line("Revision", apiserver.revision().to_string());
                line("Watches", watches.to_string());
                line("Requests", requests.to_string());
                let ready = apiserver.is_ready(cluster.now());
                line("/readyz", if ready { "ok" } else { "not ready" }.to_string());
            }
        }
        _ => {}
    }
    summary::section("", fields)
}

fn balancer(ctx: InspectContext<'_>) -> InspectorView {
    let backends = &ctx.pictures.current().balancer.backends;
    let line = |(name, up): &(SmolStr, bool)| field(name, text(if *up { "UP" } else { "DOWN" }));
    InspectorView {
        causes: transition_history(ctx, Component::LoadBalancer),
        summary: vec![summary::section("Backends", backends.iter().map(line).collect())],
        ..empty_view(Location::Balancer.into(), "load-balancer", "Load balancer", "")
    }
}
