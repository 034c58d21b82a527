//! The user's latest request on its way through the API server's gates.
//!
//! Invariant: a gate refuses only if the server's trace or the status names it.

use orrery_apiserver::{self as apiserver, CompletedRequest, RequestInfo, Stage};
use orrery_cluster::{Command, Component, PayloadSummary, Record, Session, Writer};
use orrery_sim::RecordId;
use orrery_view::close_up::{Effect, Inside, Progress, Request};
use smol_str::{SmolStr, format_smolstr};

use super::{Contents, Source, newest_first};
use crate::stored::exchange::{is_relayed, target};

/// Maximum number of responses and commands that are searched for a request.
const SEARCHED_MAX: usize = 500;

/// A request, with the record of its response and the indexed one before that.
#[derive(Clone, Copy)]
struct Answered<'a> {
    after: RecordId,
    response: RecordId,
    request: &'a CompletedRequest,
}

pub(super) fn needs(record: &Record, session: &Session) -> bool {
    match record {
        Record::Command(command) => matches!(**command, Command::Type { .. }),
        Record::Message(message) => {
            let topology = session.cluster().topology();
            let is_terminal = |at| topology.component(at) == Some(Component::Terminal);
            match &message.said {
                PayloadSummary::Response(_) => is_terminal(message.to),
                PayloadSummary::Request(what) => is_terminal(message.from) && is_write(what),
                _ => false,
            }
        }
        _ => false,
    }
}

pub(super) fn inside(source: Source<'_>, ids: &[RecordId]) -> Contents {
    let session = source.cx.session;
    let answered = latest_requests(session, ids);
    let (record, request) = unanswered(session, ids, answered.first())
        .or_else(|| subject(&answered).map(|it| (it.response, describe(it, session))))?;
    Some((record, Inside::Apiserver(request)))
}

fn is_write(what: &RequestInfo) -> bool {
    let verbs = ["create", "update", "patch", "delete", "deletecollection"];
    verbs.contains(&what.verb) && target(what).is_some() && !is_relayed(what.part)
}

/// Describes the latest request, if it is a write that has no response yet. A request's record
/// names no user, so that is the one of the command's request before it.
fn unanswered(
    session: &Session,
    ids: &[RecordId],
    before: Option<&Answered<'_>>,
) -> Option<(RecordId, Request)> {
    let mut records = newest_first(session, ids);
    let (sent, record) = records.next()?;
    let Record::Message(message) = &record.payload else { return None };
    let PayloadSummary::Request(what) = &message.said else { return None };
    let mut own = records.take_while(|(_, it)| !matches!(it.payload, Record::Command(_)));
    let before = before.filter(|it| own.any(|(id, _)| id == it.response));
    let revision = revision_between(sent, session.cluster().next_record(), session);
    let progress = if revision.is_some() { Progress::Passed } else { Progress::Running };
    let mut gates = [progress; 5];
    if what.verb.starts_with("delete") {
        gates[3] = Progress::Skipped;
    }
    let request = Request {
        user: before.map_or("kubectl".into(), |it| it.request.user.clone()),
        verb: what.verb.into(),
        object: object(what),
        gates,
        changed_by: Vec::new(),
        effect: revision.map_or(Effect::UnderWay, Effect::Stored),
        code: None,
        message: SmolStr::default(),
    };
    Some((sent, request))
}

fn is_read(request: &CompletedRequest) -> bool {
    matches!(request.what.verb, "get" | "list")
}

fn is_denied(request: &CompletedRequest) -> bool {
    matches!(request.code, 401 | 403)
}

/// Returns the requests for objects of the latest command that made any, newest first.
fn latest_requests<'a>(session: &'a Session, ids: &'a [RecordId]) -> Vec<Answered<'a>> {
    let mut all = Vec::new();
    for (response, record) in newest_first(session, ids).take(SEARCHED_MAX) {
        if matches!(record.payload, Record::Command(_)) && !all.is_empty() {
            break;
        }
        let cause = session.timeline().get(record.causes.trigger).map(|it| &it.payload);
        let Some(Record::Apiserver(_, apiserver::Record::Answered(request))) = cause else {
            continue;
        };
        let what = &request.what;
        if is_denied(request)
            || target(what).is_some() && !is_relayed(what.part) && what.verb != "watch"
        {
            let earlier = &ids[..ids.partition_point(|id| *id < response)];
            all.push(Answered {
                after: earlier.last().copied().unwrap_or_default(),
                response,
                request,
            });
        }
    }
    all
}

/// Chooses the request that a command was about. kubectl reads before and after it writes.
fn subject<'a>(all: &[Answered<'a>]) -> Option<Answered<'a>> {
    all.iter().find(|it| is_denied(it.request) || !is_read(it.request)).or(all.last()).copied()
}

fn object(what: &RequestInfo) -> SmolStr {
    match target(what) {
        Some(id) if id.name.is_empty() => what.resource.qualified().to_string().into(),
        Some(id) => format_smolstr!("{} {}", id.kind.to_ascii_lowercase(), id.name),
        None => what.path.as_deref().unwrap_or_default().into(),
    }
}

fn describe(answered: Answered<'_>, session: &Session) -> Request {
    let request = answered.request;
    let changed_by = request.stages.iter().flat_map(|it| it.changed_by.iter());
    Request {
        user: if request.code == 401 { SmolStr::default() } else { request.user.clone() },
        verb: request.what.verb.into(),
        object: object(&request.what),
        gates: gates(request),
        changed_by: changed_by.map(|it| SmolStr::new_static(it)).collect(),
        effect: match request.code {
            500.. if reached(request) == Stage::Storage => Effect::Uncertain,
            400.. => Effect::Failed,
            _ if is_read(request) => Effect::Read,
            _ => revision_between(answered.after, answered.response, session)
                .map_or(Effect::Unchanged, Effect::Stored),
        },
        code: Some(request.code),
        message: request.refusal.clone().unwrap_or_default(),
    }
}

/// Returns the revision of the terminal's write between two records.
fn revision_between(after: RecordId, before: RecordId, session: &Session) -> Option<u64> {
    let topology = session.cluster().topology();
    let writes = session.timeline().writes_before(before);
    let own = writes.take_while(|it| it.record > after).find(|write| {
        let Some(Writer::At(at)) = write.origin.writer else { return false };
        topology.component(at) == Some(Component::Terminal)
    });
    own.map(|it| it.revision)
}

fn reached(request: &CompletedRequest) -> Stage {
    request.stages.as_ref().map(|it| it.reached).unwrap_or_default()
}

fn gates(request: &CompletedRequest) -> [Progress; 5] {
    use Progress::{Failed, NotReached, Passed, Skipped, Unknown};
    // The number of gates that it has passed, and what happened at the next one.
    let (passed, next) = match (request.code, reached(request)) {
        (..400, _) | (_, Stage::Storage) => (5, Passed),
        (401, _) => (0, Failed),
        // A read leaves no trace, and only authorization forbids one.
        (403, _) if is_read(request) => (1, Failed),
        (404, _) if is_read(request) => (2, Passed),
        (_, Stage::Fairness) => (1, NotReached),
        (_, Stage::Authorization) => (1, Failed),
        // The object to change is missing, or has changed. No gate says that.
        (404 | 409, Stage::Validation) => (2, Unknown),
        (409, Stage::ValidatingAdmission) => (5, Passed),
        (500.., _) | (_, Stage::Authentication | Stage::Audit) => (1, Unknown),
        (_, Stage::MutatingAdmission) => (2, Failed),
        (400 | 422, Stage::Validation) => (3, Failed),
        (_, Stage::Validation) => (2, Unknown),
        (_, Stage::ValidatingAdmission) => (4, Failed),
    };
    let is_unused = |at: usize| match at {
        0 | 1 => false,
        _ if is_read(request) => true,
        // A body that cannot be decoded fails before admission.
        2 => request.code == 400 && next == Failed,
        3 => request.what.verb.starts_with("delete"),
        _ => false,
    };
    std::array::from_fn(|at| match at {
        _ if at > passed && next == Failed => NotReached,
        _ if at == passed && next == Failed => Failed,
        _ if is_unused(at) => Skipped,
        _ if at < passed => Passed,
        _ => next,
    })
}
