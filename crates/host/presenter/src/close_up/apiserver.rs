//! The user's latest request on its way through the API server's gates, and the open watches.

use orrery_api::Resource;
use orrery_apiserver::{self as apiserver, CompletedRequest, RequestInfo, Stage};
use orrery_cluster::{Command, Component, PayloadSummary, Record, Session, Writer};
use orrery_sim::RecordId;
use orrery_view::close_up::{Effect, Inside, Progress, Request, Watcher};
use orrery_view::stored::Gate;
use orrery_view::subject::{Location, Part};
use smol_str::{SmolStr, format_smolstr};

use super::newest_first;
use crate::names::address_location;
use crate::stored::exchange::{gate, is_relayed, target};

/// Maximum number of responses and commands that are searched for a request.
const SEARCHED_MAX: usize = 500;
/// The clients whose watches are counted apart.
const CLIENTS: [Part; 5] =
    [Part::Scheduler, Part::Controllers, Part::Kubelet, Part::Proxy, Part::Host];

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

pub(super) fn inside(session: &Session, ids: &[RecordId]) -> (bool, Inside) {
    let cluster = session.cluster();
    let answered = latest_requests(session, ids);
    let latest = unanswered(session, ids, answered.first())
        .or_else(|| subject(&answered).map(|it| (describe(it, session), it.request.what.resource)));
    let (request, resource) = latest.unzip();
    let is_stored = request.as_ref().is_some_and(|it| matches!(it.effect, Effect::Stored(_)));
    let stored = resource.filter(|_| is_stored).map(Resource::stored);
    let is_working = (0..cluster.topology().masters()).any(|at| cluster.apiserver(at).is_some());
    (is_working, Inside::Apiserver(request, watchers(session, stored)))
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
) -> Option<(Request, Resource)> {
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
        action: action(what),
        gates,
        changed_by: Vec::new(),
        effect: revision.map_or(Effect::UnderWay, Effect::Stored),
        code: None,
        message: SmolStr::default(),
    };
    Some((request, what.resource))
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

fn action(what: &RequestInfo) -> SmolStr {
    let object = match target(what) {
        Some(id) if id.name.is_empty() => what.resource.qualified().to_string(),
        Some(id) => format!("{} {}", id.kind.to_ascii_lowercase(), id.name),
        None => what.path.as_deref().unwrap_or_default().to_owned(),
    };
    format_smolstr!("{} {object}", what.verb)
}

fn describe(answered: Answered<'_>, session: &Session) -> Request {
    let request = answered.request;
    let changed_by = request.stages.iter().flat_map(|it| it.changed_by.iter());
    Request {
        user: request.user.clone(),
        action: action(&request.what),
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
    let reached = reached(request);
    let refusal = (request.code >= 400).then(|| gate(&request.what, request.code, Some(request)));
    // The number of gates that it has passed, and whether the next one refused it.
    let (passed, is_refused) = match refusal {
        None => (5, false),
        Some(Gate::Authentication) => (0, true),
        Some(Gate::Authorization) => (1, true),
        Some(Gate::Admission) if reached < Stage::Validation => (2, true),
        Some(Gate::Admission) => (4, true),
        Some(Gate::Validation) => (3, true),
        Some(Gate::Conflict) if reached >= Stage::ValidatingAdmission => (5, false),
        Some(Gate::NotFound | Gate::Conflict) => (2, false),
        Some(Gate::Other) if reached == Stage::Storage => (5, false),
        Some(Gate::Other) => (1, false),
    };
    // Any other failure may come before or after each gate.
    let is_unknown = refusal == Some(Gate::Other) && reached != Stage::Fairness;
    let is_unused = |at: usize| match at {
        0 | 1 => false,
        _ if is_read(request) => true,
        // A body that cannot be decoded fails before admission.
        2 => refusal == Some(Gate::Validation) && reached < Stage::MutatingAdmission,
        3 => request.what.verb.starts_with("delete"),
        _ => false,
    };
    std::array::from_fn(|at| match at {
        _ if at == passed && is_refused => Progress::Failed,
        _ if is_unused(at) && !(is_refused && at > passed) => Progress::Skipped,
        _ if at < passed => Progress::Passed,
        _ if is_unknown => Progress::Unknown,
        _ => Progress::NotReached,
    })
}

fn watchers(session: &Session, stored: Option<Resource>) -> Vec<Watcher> {
    let cluster = session.cluster();
    let topology = cluster.topology();
    let mut all = Vec::from(CLIENTS.map(|part| Watcher { part, watches: 0, is_concerned: false }));
    let servers = (0..topology.masters()).filter_map(|at| cluster.apiserver(at));
    for (client, resource) in servers.flat_map(|it| it.watches()) {
        let at = match address_location(client, topology) {
            Location::Part(_, part) => CLIENTS.iter().position(|it| *it == part),
            _ => None,
        };
        let watcher = &mut all[at.unwrap_or(CLIENTS.len() - 1)];
        watcher.watches += 1;
        watcher.is_concerned |= Some(resource) == stored;
    }
    all.retain(|it| it.watches > 0);
    all
}
