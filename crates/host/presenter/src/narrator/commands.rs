//! Reads the user's commands, and the answers that the API server gives to requests.

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_apiserver::{self as apiserver, CompletedRequest};
use orrery_cluster::{Command, Component, PayloadSummary, Record, Summary, Writer};
use orrery_i18n::shorten;
use orrery_terminal::{self as terminal, Run, RunState};
use orrery_tutorial::runner::CODE_QUERY;
use orrery_view::beat::BeatKind;
use orrery_view::player::is_reading;
use orrery_view::story::{ActivityEvent, Actor, Fault};
use orrery_view::subject::Subject;

use super::act::{Act, Action, Named};
use super::census::{named, stored, workload_of};
use super::thread::{Query, Root, Thread};
use super::{Narrator, Reading, ThreadKey};
use crate::command_events::{brief_line, command_event};
use crate::events::writing_actor;
use crate::inspector::shells::shell_behind;
use crate::names::{address_location, object_id};
use crate::records;

/// Maximum number of records between a request and its response.
const EXCHANGE_MAX: usize = 20_000;
/// Maximum number of recent lines among which the one behind a record is sought.
const LINES_MAX: usize = 64;

impl Narrator {
    pub(super) fn read_command(&mut self, it: Reading<'_>, command: &Arc<Command>) {
        let mut issued = it.session.commands().iter();
        let Some(number) = issued.rposition(|it| Arc::ptr_eq(&it.command, command)) else { return };
        let root = match &**command {
            Command::Write { .. }
            | Command::Download { .. }
            | Command::Interrupt
            | Command::Profile { .. }
            | Command::Shell(_) => return,
            Command::Type { line } if line == CODE_QUERY => return,
            Command::Type { line } => Root::Line(program_of(line)),
            _ => Root::Command(command_event(command, it.topology())),
        };
        let hosts = super::machines::hosts_of(command, it.session.cluster());
        // One button may send several commands at once.
        if let (Root::Command(event), Some(last)) = (&root, self.threads.values_mut().next_back())
            && let Root::Command(first) = &mut last.root
            && last.begin.position == it.place().position
            && let Some(joined) = joined(first, event)
        {
            *first = joined;
            last.hosts.extend(hosts);
            let key = last.begin.record;
            return self.follow_masters(it, key);
        }
        let mut thread = Thread::new(Subject::Command(number as u32), root, it.place());
        thread.hosts = hosts;
        if let Command::Type { line } = &**command {
            thread.line = brief_line(line).into();
            thread.invocation = invocation(line);
        }
        let key = self.begin_thread(thread);
        self.follow_masters(it, key);
    }

    /// Returns the thread of the line that was running at a record of the terminal.
    pub(super) fn line_behind(&self, it: Reading<'_>) -> Option<ThreadKey> {
        let shell = shell_behind(it.id, it.session);
        let has_started = |run: &&Run| {
            run.start.is_some_and(|at| at.trigger <= it.id && shell.is_none_or(|it| it == at.shell))
        };
        let started = || it.session.runs().newest_first().take(LINES_MAX).filter(has_started);
        let is_running = |run: &&Run| run.ended_by.is_none_or(|end| end >= it.id);
        // A background job goes on after its line.
        let is_handed_on = |run: &&Run| run.state == RunState::HandedOn || run.line.contains('&');
        let run = started().find(is_running).or_else(|| started().find(is_handed_on))?;
        Some(run.entered)
    }

    pub(super) fn read_line(&mut self, it: Reading<'_>, record: &terminal::Record) {
        // A line ends with the record that triggers this one.
        let has_ended = matches!(record, terminal::Record::Ended { .. });
        let during = it.trigger().filter(|_| has_ended).unwrap_or(it);
        let Some(key) = self.line_behind(during) else { return };
        let Some(thread) = self.threads.get_mut(&key) else { return };
        match record {
            terminal::Record::Started { words }
                if thread.groups.is_empty() && thread.fault_at.is_none() =>
            {
                thread.root = Root::Line(program_of(words));
            }
            terminal::Record::Ended { code: 1.. } => {
                thread
                    .doubtful
                    .take()
                    .into_iter()
                    .for_each(|act| _ = self.tell(it, Some(key), act));
            }
            _ => {}
        }
    }

    /// Reads the responses to the user's reads, and the errors that anybody's writes get.
    pub(super) fn read_message(&mut self, it: Reading<'_>, message: &Summary) {
        let PayloadSummary::Response(code) = message.said else { return };
        let client = it.topology().component(message.to);
        let is_user = client == Some(Component::Terminal);
        let is_refused = code >= 400 && matches!(client, Some(Component::ControllerManager(_)));
        if !is_user && !is_refused {
            return;
        }
        let Some(Record::Apiserver(_, apiserver::Record::Answered(answer))) =
            it.trigger().map(|it| &it.record.payload)
        else {
            return;
        };
        let is_write = !matches!(answer.what.verb, "get" | "list" | "watch");
        // Clients expect to miss an object or to lose a race, and go on.
        let is_expected = matches!(answer.code, 404 | 409);
        if !is_user && (is_expected || answer.what.verb != "create") {
            return;
        }
        let Some(request) = request_of(it, message, answer) else { return };
        if !is_user {
            return self.read_refusal(it, request, answer);
        }
        let is_news = |key: &ThreadKey| answer.code < 500 || !self.has_hung(*key);
        let Some(key) = self.line_behind(it).filter(is_news) else { return };
        let Some(thread) = self.threads.get_mut(&key) else { return };
        let Root::Line(program) = thread.root.clone() else { return };
        let refusal = (is_write && answer.code >= 400)
            .then(|| refusal(it, request, answer, Actor::Client(program)));
        let object: Named = object_id(answer.what.resource, &answer.what.key).into();
        let action = match answer.code {
            code @ 400.. => Action::Refused { code, reason: reason_of(answer) },
            _ => Action::Status,
        };
        thread.query = Some(Query {
            server: address_location(message.from, it.topology()),
            trips: vec![
                request.trip(BeatKind::Request, &object, &action),
                it.trip(BeatKind::Reply, &object, &action),
            ],
            place: it.place(),
        });
        if is_write {
            thread.doubtful = refusal;
        }
        if let Some(act) = thread.doubtful.take_if(|_| !is_expected) {
            self.tell(it, Some(key), act);
        }
    }

    /// Reads the refusal of an object that a controller wanted to create.
    fn read_refusal(&mut self, it: Reading<'_>, request: Reading<'_>, answer: &CompletedRequest) {
        let Some(reconcile) = request.reconcile() else { return };
        let Record::Controllers(_, orrery_controllers::Record::Synced { controller, .. }) =
            reconcile.start.record.payload
        else {
            return;
        };
        let actor = writing_actor(Writer::Controller(controller), it.topology());
        let mut act = refusal(it, request, answer, actor);
        if act.object.id.kind == "Event" || act.object.id.kind == "Lease" {
            return;
        }
        let cluster = it.session.cluster();
        let owner = stored(cluster, &reconcile.object);
        act.workload = owner.map_or(reconcile.object.clone(), |it| workload_of(cluster, it));
        act.observation = reconcile.count();
        act.trips.splice(0..0, self.watch_behind(&reconcile).map(|(trip, _)| trip));
        let thread = self.thread_of(&reconcile.object);
        let thread = self.tell(it, thread, act);
        self.touch(&reconcile.object, thread);
    }
}

/// Returns the one event for two commands that were sent together, if there is one.
fn joined(first: &ActivityEvent, second: &ActivityEvent) -> Option<ActivityEvent> {
    use ActivityEvent::Fault as F;
    match (first, second) {
        (F(Fault::HealAll), _) => Some(first.clone()),
        (F(Fault::StopHost(host)), F(Fault::StartHost(same))) if host == same => {
            Some(F(Fault::RestartHost(host.clone())))
        }
        _ => None,
    }
}

/// Returns the request that a response answers.
fn request_of<'a>(
    it: Reading<'a>,
    response: &Summary,
    answer: &CompletedRequest,
) -> Option<Reading<'a>> {
    let is_match = |message: &Summary| match &message.said {
        // The API server decodes a raw HTTP request, and records what it has understood.
        PayloadSummary::Request(what) => {
            message.from == response.to && (**what == answer.what || what.path.is_some())
        }
        _ => false,
    };
    let earlier = records::before(it.session, it.id).take(EXCHANGE_MAX);
    let mut earlier = earlier.map(|(id, record)| Reading { id, record, ..it });
    earlier.find(|it| it.message().is_some_and(is_match))
}

fn refusal(it: Reading<'_>, request: Reading<'_>, answer: &CompletedRequest, actor: Actor) -> Act {
    let id = object_id(answer.what.resource, &answer.what.key);
    let cluster = it.session.cluster();
    let object = stored(cluster, &id);
    let client = it.message().map(|message| address_location(message.to, it.topology()));
    let program = client.unwrap_or(orrery_view::subject::Location::Terminal);
    let action = Action::Refused { code: answer.code, reason: reason_of(answer) };
    let mut act = Act::new(actor, program, action, object.map_or(id.into(), named), it.place());
    act.workload = object.map_or(act.workload, |it| workload_of(cluster, it));
    act.trips.push(request.trip(BeatKind::Refused, &act.object, &act.action));
    act
}

fn reason_of(answer: &CompletedRequest) -> SmolStr {
    answer.refusal.clone().unwrap_or_default()
}

fn invocation(line: &str) -> Option<SmolStr> {
    let parts = line.split(['|', ';', '&', '\n']).filter(|it| it.contains("kubectl"));
    let changing: Vec<&str> = parts.map(str::trim).filter(|it| !is_reading(it)).collect();
    let [part] = changing[..] else { return None };
    let verb = Some(orrery_ui_model::timebar::verb(part)).filter(|it| it != "kubectl")?;
    part.starts_with("kubectl ").then(|| format!("kubectl {}", shorten(&verb, 20)).into())
}

/// Returns the program of a line such as `kubectl get pods`.
fn program_of(line: &str) -> SmolStr {
    shorten(line.split_whitespace().next().unwrap_or_default(), 24).into()
}
