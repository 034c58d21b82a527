//! Follows the last command line through the records, and sums up its requests.

use std::sync::Arc;

use orrery_cluster::{BranchId, Command, Component, PayloadSummary, Record, Session};
use orrery_sim::{RecordId, VecMap};
use orrery_terminal::{Run, RunState};
use orrery_tutorial::runner::own_purpose;
use orrery_view::stored::{CommandEffects, Effect, Gate, Query, Refusal};
use orrery_view::subject::ObjectId;

use super::exchange::{Exchange, Outcome, Packets};
use crate::console::Console;

/// Maximum number of requests of one line that are followed.
const REQUESTS_MAX: usize = 1000;
/// Maximum number of objects in the answers to them, after which no more are followed.
const ANSWERED_MAX: usize = 5000;

/// The requests of one line, as far as the records have been read.
pub(super) struct CommandReader {
    command: Arc<Command>,
    branch: BranchId,
    /// The first unread record.
    next: RecordId,
    exchanges: Vec<Exchange>,
    is_partial: bool,
    /// The state of the line for which `effects` holds; `None` if that is out of date.
    state: Option<RunState>,
    effects: Option<Arc<CommandEffects>>,
}

/// Returns the last line that has started and its index among the commands, unless a fault or
/// another such command has followed it.
fn last_line(session: &Session) -> Option<(&Run, usize)> {
    let mut runs = session.cluster().terminal().runs().newest_first();
    let run = runs.find(|run| run.start.is_some() && own_purpose(&run.line).is_none())?;
    let Record::Command(line) = &session.timeline().get(run.entered)?.payload else { return None };
    let number = session.done().iter().rposition(|issued| Arc::ptr_eq(&issued.command, line))?;
    let is_current = session.done()[number..].iter().all(|issued| {
        matches!(
            *issued.command,
            Command::Type { .. }
                | Command::Shell(_)
                | Command::Interrupt
                | Command::Write { .. }
                | Command::Finish { .. }
                | Command::Download { .. }
        )
    });
    is_current.then_some((run, number))
}

/// Returns the effects of the last line at the moment shown. `reader` keeps what has been read.
pub(super) fn effects(
    reader: &mut Option<CommandReader>,
    session: &Session,
    console: &Console,
) -> Option<Arc<CommandEffects>> {
    let (run, number) = last_line(session)?;
    let start = run.start.filter(|start| !console.hides(*start))?;
    let command = &session.done()[number].command;
    reader.take_if(|it| {
        !Arc::ptr_eq(&it.command, command)
            || it.branch != session.active()
            || it.next > session.cluster().next_record()
    });
    let reader = reader.get_or_insert_with(|| CommandReader {
        command: command.clone(),
        branch: session.active(),
        next: start.trigger,
        exchanges: Vec::new(),
        is_partial: false,
        state: None,
        effects: None,
    });
    reader.read(run, start.shell, session);
    if reader.state.replace(run.state) != Some(run.state) {
        reader.effects = (!reader.exchanges.is_empty()).then(|| {
            let sum = sum_up(&reader.exchanges, run.state);
            Arc::new(CommandEffects { number: number as u32, is_partial: reader.is_partial, ..sum })
        });
    }
    reader.effects.clone()
}

impl CommandReader {
    fn read(&mut self, run: &Run, shell: u8, session: &Session) {
        let cluster = session.cluster();
        // A line that went to the background or to another program has no end of its own.
        let last = run.ended_by.filter(|_| run.state != RunState::HandedOn);
        let end = last.map_or(cluster.next_record(), |last| RecordId(last.0 + 1));
        let is_own = |id| cluster.terminal().runs().shell_of(id).is_none_or(|it| it == shell);
        let is_terminal = |at| cluster.topology().component(at) == Some(Component::Terminal);
        let mut packets = Packets::new(session);
        for (id, record) in session.timeline().from(self.next).take_while(|(id, _)| *id < end) {
            // A gap means that the timeline has evicted records.
            if id != self.next && !self.is_partial {
                self.is_partial = true;
                self.state = None;
            }
            if self.is_partial {
                break;
            }
            self.next = RecordId(id.0 + 1);
            let Record::Message(message) = &record.payload else { continue };
            match &message.said {
                PayloadSummary::Request(request)
                    if is_terminal(message.from) && is_own(record.causes.trigger) =>
                {
                    let answered: usize = self.exchanges.iter().map(Exchange::object_count).sum();
                    self.is_partial =
                        self.exchanges.len() == REQUESTS_MAX || answered >= ANSWERED_MAX;
                    self.exchanges.push(Exchange::new(id, request.clone()));
                }
                PayloadSummary::Response(code) if is_terminal(message.to) && is_own(id) => {
                    super::exchange::answer(&mut self.exchanges, id, *code, &mut packets);
                }
                _ => continue,
            }
            self.state = None;
        }
    }
}

/// Returns whether a refusal is the line's result. Clients expect some: `kubectl apply` asks for an
/// object before it creates it, and repeats a write after a conflict.
fn stands(refusal: &Refusal, later: &[Exchange], state: RunState) -> bool {
    let is_repeated = refusal.target.is_some()
        && later.iter().any(|exchange| exchange.target() == refusal.target);
    let has_failed = matches!(state, RunState::Exited(code) if code != 0);
    !is_repeated && (has_failed || !matches!(refusal.gate, Gate::NotFound | Gate::Conflict))
}

fn sum_up(exchanges: &[Exchange], state: RunState) -> CommandEffects {
    let mut objects: VecMap<ObjectId, Effect> = VecMap::new();
    let mut touch = |id: &ObjectId, effect: Effect| {
        let known = objects.get(id).copied().filter(|_| effect != Effect::Deleted);
        objects.insert(id.clone(), known.map_or(effect, |known| known.max(effect)));
    };
    let mut refusals = Vec::new();
    let mut queries = Vec::new();
    for (at, exchange) in exchanges.iter().enumerate() {
        match &exchange.outcome {
            Some(Outcome::Objects(ids, effect)) => ids.iter().for_each(|id| touch(id, *effect)),
            Some(Outcome::Query(query)) => queries.push(query.clone()),
            Some(Outcome::Refused(refusal)) if stands(refusal, &exchanges[at + 1..], state) => {
                let is_missing = refusal.gate == Gate::NotFound;
                if let Some(id) = refusal.target.as_ref().filter(|id| !id.name.is_empty()) {
                    touch(id, if is_missing { Effect::NotFound } else { Effect::Refused });
                }
                refusals.push(refusal);
            }
            Some(Outcome::Refused(Refusal { gate: Gate::NotFound, target: Some(id), .. }))
                if state == RunState::Exited(0) =>
            {
                queries.push(Query::Nothing(id.clone()));
            }
            Some(Outcome::Refused(_)) | None => {}
        }
    }
    let refusal = refusals.into_iter().min_by_key(|it| it.gate == Gate::NotFound).cloned();
    let mut objects = Vec::from_iter(objects.iter().map(|(id, effect)| (id.clone(), *effect)));
    if refusal.is_some() || objects.iter().any(|(_, effect)| *effect != Effect::Read) {
        objects.retain(|(_, effect)| *effect != Effect::Read);
        return CommandEffects { objects, refusal, ..CommandEffects::default() };
    }
    sum_up_reads(objects, queries)
}

/// Chooses what a line that only read was after, among all that it asked for on the way.
fn sum_up_reads(mut objects: Vec<(ObjectId, Effect)>, queries: Vec<Query>) -> CommandEffects {
    // `kubectl describe` also lists Events.
    if objects.iter().any(|(id, _)| id.kind != "Event") {
        objects.retain(|(id, _)| id.kind != "Event");
    }
    let mut query = queries.into_iter().min_by_key(|query| match query {
        Query::Relayed(..) | Query::Token(_) | Query::Review => 0,
        Query::Nothing(_) => 1,
        Query::Path(_) => 2,
        Query::Discovery => 3,
    });
    match &query {
        Some(Query::Relayed(id, _) | Query::Token(id)) => {
            objects = vec![(id.clone(), Effect::Read)]
        }
        _ if !objects.is_empty() => query = None,
        _ => {}
    }
    CommandEffects { objects, query, ..CommandEffects::default() }
}
