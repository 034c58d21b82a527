//! The requests that the API server has answered: the user's, and the writes that followed.

use orrery_api::rpc::Part;
use orrery_api::{Object, Resource};
use orrery_apiserver::{self as apiserver, CompletedRequest};
use orrery_cluster::{PayloadSummary, Record, Session, led_to};
use orrery_sim::RecordId;
use orrery_view::close_up::sequence::{Exchange, Outcome, Party};
use orrery_view::close_up::{Diagram, is_named};
use orrery_view::subject::ObjectId;
use smol_str::{SmolStr, format_smolstr};

use super::changes;
use super::history::Change;
use super::timeline::short_name;
use crate::close_up::Source;
use crate::stored::exchange::{is_relayed, target};

/// Maximum number of answers that are read.
const ANSWERS_MAX: usize = 2000;
/// The kinds that components write for every workload or namespace. They appear only if named.
const PLUMBING: [&str; 4] = ["Endpoints", "EndpointSlice", "ControllerRevision", "CSINode"];

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    let Record::Apiserver(_, apiserver::Record::Answered(request)) = record else { return false };
    let is_routine = matches!(request.what.resource.info().kind, "Lease" | "Event");
    !is_routine && !is_relayed(request.what.part)
}

/// An exchange, with what decides whether it is drawn.
struct Found {
    exchange: Exchange,
    is_read: bool,
    /// The verb, the kind and the change, without the object's name.
    gist: SmolStr,
}

pub(super) fn of(
    source: Source<'_>,
    diagram: &Diagram,
    answers: &[RecordId],
    writes: &[Change<'_>],
) -> Vec<Exchange> {
    let mut unclaimed: Vec<&Change<'_>> = writes.iter().collect();
    let mut all: Vec<Found> = Vec::new();
    for id in &answers[answers.len().saturating_sub(ANSWERS_MAX)..] {
        let entry = source.cx.session.timeline().get(*id).map(|it| &it.payload);
        let Some(Record::Apiserver(_, apiserver::Record::Answered(request))) = entry else {
            continue;
        };
        let write = claim(&mut unclaimed, *id, request);
        all.extend(found(source, diagram, (*id, request), write));
    }
    // kubectl reads before and after it writes.
    let has_write = all.iter().any(|it| is_person(&it.exchange.from) && !it.is_read);
    let is_denied =
        |it: &Found| it.exchange.outcome != refusal(404) && !it.exchange.outcome.is_good();
    all.retain(|it| !it.is_read || is_denied(it) || !has_write || diagram.has("reads"));
    merged(all)
}

/// Takes the write that a request has made out of those that are left.
fn claim<'a>(
    unclaimed: &mut Vec<&'a Change<'a>>,
    answer: RecordId,
    request: &CompletedRequest,
) -> Option<&'a Change<'a>> {
    let id = target(&request.what).filter(|_| !is_read(request) && request.code < 400)?;
    let is_own = |it: &&Change<'_>| match id.name.is_empty() {
        true => it.before.is_none() && it.write.id.kind == id.kind,
        false => it.write.id == id,
    };
    let earlier = unclaimed.partition_point(|it| it.write.record < answer);
    Some(unclaimed.remove(unclaimed[..earlier].iter().rposition(is_own)?))
}

fn is_read(request: &CompletedRequest) -> bool {
    matches!(request.what.verb, "get" | "list" | "watch")
}

fn is_person(party: &Party) -> bool {
    matches!(party, Party::You | Party::User(_))
}

fn party(request: &CompletedRequest) -> Party {
    let user = request.user.as_str();
    let account = user.strip_prefix("system:serviceaccount:").and_then(|it| it.split_once(':'));
    match (user, account) {
        _ if request.code == 401 => Party::User(SmolStr::default()),
        ("kubernetes-admin", _) => Party::You,
        ("system:kube-scheduler", _) => Party::Scheduler,
        ("system:kube-controller-manager", _) => Party::Account("kube-controller-manager".into()),
        ("system:apiserver", _) => Party::Apiserver,
        _ if user.starts_with("system:node:") => Party::Kubelet,
        (_, Some(("kube-system", name))) if name.ends_with("-controller") => {
            Party::Controller(name.trim_end_matches("-controller").into())
        }
        (_, Some((_, name))) => Party::Account(name.into()),
        _ => Party::User(user.into()),
    }
}

/// Describes a request, unless it is noise.
fn found(
    source: Source<'_>,
    diagram: &Diagram,
    (record, request): (RecordId, &CompletedRequest),
    write: Option<&Change<'_>>,
) -> Option<Found> {
    let from = party(request);
    let is_denied = matches!(request.code, 401 | 403);
    let id = write.map(|it| it.write.id.clone()).or_else(|| target(&request.what));
    // A request that names no object is drawn by its path.
    let path = request.what.path.as_deref().filter(|_| diagram.has("reads"));
    let path = path.or((request.code == 401).then_some(""));
    let id = id.or_else(|| Some(ObjectId::new("", "", path?)))?;
    let kinds = diagram.kinds();
    let names = |(kind, name): &(&str, &str)| {
        id.kind.eq_ignore_ascii_case(kind) && is_named(&id.name, name)
    };
    let is_named = kinds.iter().any(names);
    let is_plumbing = id.is_system() || PLUMBING.contains(&id.kind.as_str());
    let is_wanted = is_named || kinds.is_empty() && (is_person(&from) || !is_plumbing);
    let (verb, detail) = changes::words(request, write);
    // The kubelet's reports tell a pod's story. The others only repeat what was drawn.
    let is_report = request.what.part == Part::Status && !diagram.has("status");
    let is_noise = match &from {
        Party::Apiserver => true,
        Party::You | Party::User(_) => false,
        Party::Account(_) if is_read(request) => !is_denied && !diagram.has("reads"),
        _ if is_read(request) => true,
        _ if is_report => detail.is_empty() || !matches!(id.kind.as_str(), "Pod" | "Node"),
        _ if matches!(request.code, 404 | 409) => !diagram.has("status"),
        _ => request.code < 400 && write.is_none(),
    };
    if !is_wanted || is_noise {
        return None;
    }
    let object = write.and_then(|it| it.after.as_ref().or(it.before.as_ref()));
    let noun = match id.name.is_empty() && is_read(request) && !id.kind.is_empty() {
        true => request.what.resource.info().plural,
        false => &id.kind,
    };
    let words = [verb, noun, name(source, &id, object).as_str(), detail.as_str()].join(" ");
    // The API server answers both with 201, where a record has the code of the write behind them.
    let code = if matches!(verb, "evict" | "bind") && write.is_some() { 201 } else { request.code };
    let exchange = Exchange {
        record: record.0,
        is_reaction: !is_person(&from) && write.is_some_and(|it| is_reaction(source, it)),
        from,
        to: Party::Apiserver,
        request: words.split_whitespace().collect::<Vec<_>>().join(" ").into(),
        outcome: match write {
            _ if code >= 400 => refusal(code),
            Some(_) => Outcome::Stored(format_smolstr!("{code}")),
            None => Outcome::Answered(format_smolstr!("{code}")),
        },
        message: request.refusal.clone().unwrap_or_default(),
        count: 1,
    };
    Some(Found {
        exchange,
        is_read: is_read(request),
        gist: format_smolstr!("{verb} {noun} {detail}"),
    })
}

fn refusal(code: u16) -> Outcome {
    let reason = match code {
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        409 => "Conflict",
        422 => "Invalid",
        429 => "Too Many Requests",
        _ => "",
    };
    Outcome::Refused(format!("{code} {reason}").trim_end().into())
}

fn name(source: Source<'_>, id: &ObjectId, object: Option<&Object>) -> SmolStr {
    let object = object.or_else(|| crate::lookup::served(source.cluster(), id));
    let pod = object.filter(|it| it.resource() == Resource::PODS);
    pod.map_or(id.name.clone(), |it| short_name(source, it))
}

/// Returns whether an earlier write has led to this one, which only a watch can have told of.
fn is_reaction(source: Source<'_>, change: &Change<'_>) -> bool {
    let records = source.cx.session.timeline();
    let cause = records.get(change.write.origin.after).and_then(|it| match it.payload {
        Record::Scheduler(..) => records.get(led_to(it, records)),
        _ => Some(it),
    });
    cause.is_some_and(|it| match &it.payload {
        Record::Message(message) => matches!(message.said, PayloadSummary::Events(..)),
        other => matches!(other, Record::Etcd(..)),
    })
}

/// Counts a component's like requests as one until the user's next, and the user's while they
/// follow each other.
fn merged(all: Vec<Found>) -> Vec<Exchange> {
    const FEW: usize = 7;
    let has_room = all.len() <= FEW;
    let mut kept: Vec<Found> = Vec::new();
    for new in all {
        // A retry must come after the failure that it follows.
        let is_turn = |it: &Found| {
            let has_other_result = it.exchange.outcome.is_good() != new.exchange.outcome.is_good();
            is_person(&it.exchange.from)
                || it.exchange.from == new.exchange.from && has_other_result
        };
        let turn = kept.iter().rposition(is_turn).unwrap_or(0);
        let is_like = |old: &&mut Found| {
            let one = &old.exchange;
            let other = &new.exchange;
            old.gist == new.gist && one.from == other.from && one.outcome == other.outcome
        };
        let is_own = is_person(&new.exchange.from);
        let first = if is_own { kept.len().saturating_sub(1) } else { turn };
        // The user's writes stay apart, and so do their retries if there are few.
        let is_deed = is_own && (has_room || matches!(new.exchange.outcome, Outcome::Stored(_)));
        match kept[first..].iter_mut().find(is_like).filter(|_| !is_deed) {
            Some(old) => {
                old.exchange.count += 1;
                if old.exchange.request != new.exchange.request {
                    old.exchange.request = old.gist.trim_end().into();
                }
            }
            None => kept.push(new),
        }
    }
    kept.into_iter().map(|it| it.exchange).collect()
}
