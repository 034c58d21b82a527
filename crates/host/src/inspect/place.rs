//! The inspector view of a component: its role, status and recent transitions.

use smol_str::SmolStr;

use crate::deeds::{Records, tell};
use crate::names::{component_at, instant};
use orrery_cluster::{Component, Record};
use orrery_sim::RecordId;
use orrery_view::inspector::{InspectorView, Section};
use orrery_view::node::{Duty, MasterView, RaftRole};
use orrery_view::pod::PodLook;
use orrery_view::story::Answer;
use orrery_view::subject::{ObjectId, Part, Place};
use orrery_view::telling::Step;

use super::{Source, bare, doing, field, object, summary, text};

pub fn view(source: Source<'_>, place: &Place) -> InspectorView {
    match place {
        Place::Part(host, part) => part_view(source, place, host, *part),
        Place::Balancer => balancer(source),
        Place::Terminal => bare(place.clone().into(), "kubectl", "Terminal", ""),
    }
}

fn part_view(source: Source<'_>, place: &Place, host: &SmolStr, part: Part) -> InspectorView {
    let cluster = source.session.cluster();
    let component = component_at(place, cluster.places());
    let runs = component.is_some_and(|component| cluster.is_running(component));
    let title = format!("{}-{host}", part.program());
    let look = if runs { PodLook::Ready } else { PodLook::Unknown };
    let word = if runs { "Running" } else { "Stopped" };
    let master = source.pictures.shown().masters.get(host);
    let pod = mirror(host, part);
    let stored = source.pictures.stored(&pod);
    InspectorView {
        state: Some((look, word.into())),
        answer: master.and_then(|master| answer(source, master, part)),
        causes: component.map(|component| past(source, component)).unwrap_or_default(),
        doing: doing::of(source, host, part),
        summary: vec![fields(source, host, component)],
        yaml: stored.map(|(_, pod)| object::yaml(&pod)).unwrap_or_default(),
        events: object::events(source, &pod),
        ..bare(place.clone().into(), &title, part.program(), "")
    }
}

/// Returns the id of a control plane component's mirror pod.
pub fn mirror(host: &str, part: Part) -> ObjectId {
    ObjectId::new("Pod", "kube-system", &format!("{}-{host}", part.program()))
}

/// Returns a component's recent transitions and the commands that caused them, oldest first.
fn past(source: Source<'_>, component: Component) -> Vec<Step> {
    let (session, records) = (source.session, source.session.timeline());
    let turns = source.history.turns(session, component);
    let turns = turns.into_iter().flat_map(|turn| command(turn, records).into_iter().chain([turn]));
    let cause = |id| {
        let record = records.get(id)?;
        let deed = tell(record, records, session.cluster()).deed;
        let at = instant(session.cluster(), record.time);
        Some(Step::of(at, record.position + 1, deed))
    };
    let mut past: Vec<Step> = turns.filter_map(cause).collect();
    past.dedup();
    past
}

/// Returns the command that started or stopped a component, if any.
fn command(turn: RecordId, records: &Records) -> Option<RecordId> {
    let mut at = turn;
    loop {
        let record = records.get(at)?;
        match &record.payload {
            Record::Command(_) => return Some(at),
            Record::Started(_) | Record::Stopped(_) | Record::Power(..) => {
                at = record.causes.trigger;
            }
            _ => return None,
        }
    }
}

fn answer(source: Source<'_>, master: &MasterView, part: Part) -> Option<Answer> {
    let masters = || source.pictures.shown().masters.values();
    let holder = |duty: fn(&MasterView) -> Option<Duty>, lease: &str| match duty(master)? {
        Duty::Active => Some(Answer::HoldsLease(lease.into())),
        Duty::Standby => {
            let holder = masters().find(|other| duty(other) == Some(Duty::Active))?;
            Some(Answer::WaitsForLease(holder.name.clone()))
        }
    };
    match part {
        Part::Etcd => {
            let etcd = master.etcd.as_ref()?;
            let all = masters().count() as u8;
            if etcd.role == RaftRole::Leader {
                return Some(Answer::Leads(etcd.term, votes(source, master).max(all / 2 + 1), all));
            }
            let leader = masters().find(|other| other.leads())?;
            Some(Answer::Follows(leader.name.clone(), etcd.term))
        }
        Part::Scheduler => holder(|master| master.scheduler, "kube-scheduler"),
        Part::Controllers => holder(|master| master.controllers, "kube-controller-manager"),
        Part::Apiserver | Part::Kubelet => None,
    }
}

/// Returns the number of votes that the etcd member on `master` was granted.
fn votes(source: Source<'_>, master: &MasterView) -> u8 {
    let cluster = source.session.cluster();
    let at = cluster.places().host(&master.name).and_then(|host| u8::try_from(host.0).ok());
    let member = at.and_then(|at| cluster.etcd(at));
    member.map_or(0, |member| member.node().votes().filter(|(_, granted)| *granted).count() as u8)
}

fn fields(source: Source<'_>, host: &str, component: Option<Component>) -> Section {
    let cluster = source.session.cluster();
    let mut fields = vec![summary::host_line(host)];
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

fn balancer(source: Source<'_>) -> InspectorView {
    let backends = &source.pictures.shown().balancer.backends;
    let line = |(name, up): &(SmolStr, bool)| field(name, text(if *up { "UP" } else { "DOWN" }));
    InspectorView {
        causes: past(source, Component::LoadBalancer),
        summary: vec![summary::section("Backends", backends.iter().map(line).collect())],
        ..bare(Place::Balancer.into(), "load-balancer", "Load balancer", "")
    }
}
