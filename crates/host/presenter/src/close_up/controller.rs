//! What a controller compares, and the latest round in which it acted.

use std::collections::BTreeMap;
use std::time::Duration;

use orrery_api::labels::Selector;
use orrery_api::types::{EndpointSlice, Pod, Service};
use orrery_api::{Object, Resource, Str, Value};
use orrery_cluster::{Cluster, Component, Writer};
use orrery_view::close_up::CONTROLLERS;
use orrery_view::close_up::{ControlLoop, Count, Inside, KeyChange, Round};
use orrery_view::masters::PodMark;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::ObjectId;
use smol_str::SmolStr;

use super::writes::{self, Write, controller_of, object_at, objects_at, owner_of_kind};
use super::{Contents, Source};
use crate::lookup::all_served;
use crate::names::{id_of, resource_of};

const ITEMS_MAX: usize = 12;
/// Writes of one controller that are closer together than this belong to one round.
const ROUND_GAP: Duration = Duration::from_millis(200);
/// For this long, a round stays the subject although the counts still differ.
const ROUND_FRESH: Duration = Duration::from_secs(2);

/// A write in which a controller added or removed something for its object.
struct Act<'a> {
    write: Write<'a>,
    owner: ObjectId,
    added: i32,
}

pub(super) fn inside(source: Source<'_>, wanted: &ObjectId) -> Contents {
    let cluster = source.cluster();
    let kind = wanted.kind.as_str();
    let acts = || writes::latest(source.cx.session).filter_map(|it| act(cluster, it, kind));
    let named = Some(wanted.clone()).filter(|it| !it.name.is_empty());
    let about = || owner_of_kind(cluster, source.about?, kind);
    // After a rollout, the old and empty ReplicaSet is the last one to change.
    let is_alive = |id: &ObjectId| {
        let object = object_at(cluster, id, 0);
        object.is_some_and(|it| it.body_value().at("spec").at("replicas").as_int() != Some(0))
    };
    let latest = || acts().map(|it| it.owner).find(is_alive);
    let any = || {
        let kept = all_served(cluster, resource_of(kind)?).filter(|it| is_kept(it));
        kept.map(id_of).find(|it| !it.is_system())
    };
    let owner = named.or_else(about).or_else(latest).or_else(any)?;
    let now = count(source, &owner, 0)?;
    let own = last_round(&mut acts().filter(|it| it.owner == owner));
    let is_fresh = own.last().is_some_and(|it| cluster.now().since(it.write.time) < ROUND_FRESH);
    let round = round(source, &own)
        .filter(|it| now.wanted == now.present || is_fresh && it.before.wanted == now.wanted);
    let is_short = now.present < now.wanted && !source.cx.hides_causes;
    let refusal = if is_short { refusal(source, &owner) } else { SmolStr::default() };
    let record = own.last().filter(|_| round.is_some()).map(|it| it.write.record);
    let view = ControlLoop { owner, now, round, refusal };
    Some((record.unwrap_or_default(), Inside::Controller(view)))
}

fn act<'a>(cluster: &Cluster, write: Write<'a>, kind: &str) -> Option<Act<'a>> {
    let is_own = match write.origin.writer? {
        Writer::Controller(name) => CONTROLLERS.contains(&(name.as_str(), kind)),
        // A later request of one sync names only the process. No other controller creates these.
        Writer::At(address) => {
            let component = cluster.topology().component(address);
            write.change == KeyChange::Created
                && matches!(component, Some(Component::ControllerManager(_)))
        }
    };
    is_own.then_some(())?;
    matches!(write.id.kind.as_str(), "Pod" | "Job" | "EndpointSlice").then_some(())?;
    let [before, after] = write.objects(cluster)?;
    let owner = controller_of(after.or(before)?).filter(|it| it.kind == kind)?;
    let weight = |object: Option<&Object>| match object {
        Some(slice) if kind == "Service" => ready_endpoints(slice).count() as i32,
        // A CronJob also deletes the Jobs of its history, which counts for nothing.
        Some(_) if kind == "CronJob" => i32::from(before.is_none()),
        _ => i32::from(object.is_some_and(is_active)),
    };
    let added = weight(after) - weight(before);
    (added != 0).then_some(Act { write, owner, added })
}

/// Returns the acts of the latest round, newest first.
fn last_round<'a>(acts: &mut dyn Iterator<Item = Act<'a>>) -> Vec<Act<'a>> {
    let mut round: Vec<Act<'a>> = Vec::new();
    for act in acts {
        let continues = round.last().is_none_or(|later| {
            later.added.signum() == act.added.signum()
                && later.write.time.since(act.write.time) <= ROUND_GAP
        });
        if !continues {
            break;
        }
        round.push(act);
    }
    round
}

fn round(source: Source<'_>, acts: &[Act<'_>]) -> Option<Round> {
    let first = acts.last()?;
    let added: i32 = acts.iter().map(|it| it.added).sum();
    let mut before = count(source, &first.owner, first.write.revision - 1)?;
    // These two work out what they want in the round itself, and store it afterwards.
    if matches!(first.owner.kind.as_str(), "DaemonSet" | "CronJob") {
        let stored = count(source, &first.owner, 0)?.wanted;
        let reached = before.present.saturating_add_signed(added);
        before.wanted = if added > 0 { stored.max(reached) } else { stored };
    }
    let after = first.write.origin.after;
    let earlier = writes::latest(source.cx.session).find(|it| it.record <= after);
    let cause =
        earlier.filter(|it| it.record == after && first.write.time.since(it.time) < ROUND_FRESH);
    let change = |write: Write<'_>| {
        // A pod's deletion begins as an update.
        let objects = write.objects(source.cluster()).unwrap_or_default();
        let deleting = objects.map(|it| it.is_some_and(|it| it.meta().is_deleting()));
        (write.id, if deleting == [false, true] { KeyChange::Deleted } else { write.change })
    };
    Some(Round { before, cause: cause.map(change), added })
}

/// No controller keeps the endpoints of a Service that has no selector.
fn is_kept(object: &Object) -> bool {
    object.get::<Service>().is_none_or(|it| !it.spec.selector.is_empty())
}

fn is_active(object: &Object) -> bool {
    !object.meta().is_deleting() && object.get::<Pod>().is_none_or(|it| !it.is_terminal())
}

/// Returns the ready addresses of an EndpointSlice.
pub(super) fn ready_endpoints(slice: &Object) -> impl Iterator<Item = &Str> {
    let all = slice.get::<EndpointSlice>().into_iter().flat_map(|it| it.body.endpoints.iter());
    all.filter(|it| it.conditions.ready != Some(false)).filter_map(|it| it.addresses.first())
}

fn number(value: &Value) -> Option<u32> {
    value.as_int()?.try_into().ok()
}

/// Counts what an object wanted and had at a revision.
fn count(source: Source<'_>, owner: &ObjectId, revision: u64) -> Option<Count> {
    let cluster = source.cluster();
    let object = object_at(cluster, owner, revision).filter(is_kept)?;
    let pods = objects_at(cluster, Resource::PODS, &owner.namespace, revision);
    if let Some(service) = object.get::<Service>() {
        return Some(count_endpoints(source, owner, service, &pods, revision));
    }
    let is_own = |it: &&Object| it.meta().controller().is_some_and(|it| it.uid == object.uid());
    let own = || pods.iter().filter(is_own);
    let active: Vec<&Object> = own().filter(|it| is_active(it)).collect();
    let body = object.body_value();
    let spec = body.at("spec");
    let status = body.at("status");
    let wanted = match owner.kind.as_str() {
        "DaemonSet" => number(status.at("desiredNumberScheduled")).unwrap_or(0),
        "Job" => {
            let has_succeeded =
                |it: &&Object| it.get::<Pod>().is_some_and(|it| it.status.phase == "Succeeded");
            let found = own().filter(has_succeeded).count() as u32;
            let succeeded = found.max(number(status.at("succeeded")).unwrap_or(0));
            wanted_by_job(spec, status, succeeded, active.len() as u32)
        }
        "CronJob" => 0,
        _ => number(spec.at("replicas")).unwrap_or(1),
    };
    let items = active.iter().take(ITEMS_MAX).map(|it| source.mark(it)).collect();
    Some(Count { wanted, present: active.len() as u32, items })
}

/// Returns the number of pods that a Job wants to have running. Models `manageJob`.
fn wanted_by_job(spec: &Value, status: &Value, succeeded: u32, active: u32) -> u32 {
    let has_ended =
        status.at("conditions").items().iter().any(|it| it.at("status").text() == "True");
    let parallelism = number(spec.at("parallelism")).unwrap_or(1);
    match number(spec.at("completions")) {
        _ if has_ended || spec.at("suspend").as_bool() == Some(true) => 0,
        Some(completions) => completions.saturating_sub(succeeded).min(parallelism),
        None if succeeded > 0 => active,
        None => parallelism,
    }
}

fn count_endpoints(
    source: Source<'_>,
    id: &ObjectId,
    service: &Service,
    pods: &[Object],
    revision: u64,
) -> Count {
    let selector = Selector::from_map(&service.spec.selector);
    let is_wanted = |object: &&Object| {
        let is_ready = object.get::<Pod>().is_some_and(|pod| match pod.status.pod_ip.as_str() {
            "" => false,
            _ if service.spec.publish_not_ready_addresses => !pod.is_terminal(),
            _ => pod.is_ready() && is_active(object),
        });
        is_ready && selector.matches(&object.meta().labels)
    };
    let slices = objects_at(source.cluster(), Resource::ENDPOINTSLICES, &id.namespace, revision);
    let own = slices.iter().filter(|it| controller_of(it).as_ref() == Some(id));
    let mark = |address: &Str| {
        let has_it = |it: &&Object| it.get::<Pod>().is_some_and(|it| it.status.pod_ip == *address);
        let unknown = PodMark { name: address.clone(), slot: 0, look: PodDisplayState::Unknown };
        (address.clone(), pods.iter().find(has_it).map_or(unknown, |it| source.mark(it)))
    };
    let listed: BTreeMap<Str, PodMark> = own.flat_map(ready_endpoints).map(mark).collect();
    Count {
        wanted: pods.iter().filter(is_wanted).count() as u32,
        present: listed.len() as u32,
        items: listed.into_values().take(ITEMS_MAX).collect(),
    }
}

/// Returns the message of the latest Event with which the controller reports a refused creation.
fn refusal(source: Source<'_>, owner: &ObjectId) -> SmolStr {
    super::latest_warning(source, owner, "FailedCreate")
}
