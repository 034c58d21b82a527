//! Describes each block as of the moment shown.

use orrery_cluster::Session;
use orrery_i18n::{Message, Texts, blocks as texts, in_both, lab, shorten};
use orrery_terminal::{Run, RunState};
use orrery_view::Bilingual;
use orrery_view::tutorial::{BlockState, BlockView};

use super::entry::{Entry, OUTPUT_MAX, Outcome, cut};
use super::steps::Place;
use super::turns::Question;
use super::{Refusal, Remedy, Runner, lines};
use crate::kind::API_VERSION;
use crate::{Comparison, Plan, placeholder};

/// Maximum number of characters in a block's summary.
const SUMMARY_MAX: usize = 80;
/// Maximum number of machines among which a reader chooses.
const HOSTS_MAX: usize = 20;
/// Maximum number of characters that a note quotes of the lines that did not run.
const QUOTE_MAX: usize = 300;

fn command_summary(command: &str) -> String {
    let line = command.lines().next().unwrap_or_default();
    shorten(line.trim_start_matches("kubectl ").trim_end_matches(['\\', ' ']), SUMMARY_MAX)
}

fn summary(plan: &Plan) -> String {
    match plan {
        Plan::File { name, applies: true, .. } => format!("apply -f {name}"),
        Plan::File { name, .. } => name.clone(),
        Plan::Shell { commands, .. } => {
            commands.first().map(|it| command_summary(&it.text)).unwrap_or_default()
        }
        Plan::None | Plan::Setup => String::new(),
    }
}

/// A block has the outcome of its first command with the lowest rank.
fn rank(outcome: &Option<Outcome>) -> u8 {
    match outcome {
        None => 0,
        Some(Outcome::NotSimulated) => 1,
        Some(
            Outcome::Failed(_) | Outcome::NoShell | Outcome::Incomplete | Outcome::Contradicted,
        ) => 2,
        Some(Outcome::Stopped | Outcome::TimedOut | Outcome::NotRun) => 3,
        Some(Outcome::Done | Outcome::NotSaved) => 4,
    }
}

fn state_and_status(outcome: Option<Outcome>, done: Texts) -> (BlockState, Bilingual) {
    let (state, status) = match outcome {
        None => (BlockState::Running, texts::RUNNING),
        Some(Outcome::Failed(code)) => {
            return (BlockState::Failed, in_both(texts::exit_code(code)));
        }
        Some(Outcome::NoShell | Outcome::Incomplete) => (BlockState::Failed, texts::FAILED),
        Some(Outcome::NotSimulated) => (BlockState::NotSimulated, texts::NOT_SIMULATED),
        Some(Outcome::Stopped | Outcome::TimedOut | Outcome::NotRun) => {
            (BlockState::Stopped, texts::STOPPED)
        }
        Some(Outcome::NotSaved) => (BlockState::Stopped, texts::NOT_SAVED),
        Some(Outcome::Contradicted) => (BlockState::Failed, texts::CONTRADICTS),
        Some(Outcome::Done) => (BlockState::Done, done),
    };
    (state, in_both(status))
}

fn note(entry: &Entry, outcome: Option<Outcome>, session: &Session) -> Option<Message> {
    let line = entry.text.lines().next().unwrap_or_default();
    match entry.past_review(session).map(|it| &it.comparison) {
        Some(Comparison::ShownError) => return Some(texts::SHOWN_ERROR.into()),
        Some(Comparison::Contradicts { shown, own }) => {
            return Some(texts::contradicts(shown, own));
        }
        _ => {}
    }
    match outcome {
        Some(Outcome::Done) if line.is_empty() && entry.is_adapted => Some(texts::MERGED.into()),
        Some(Outcome::NotRun) if line.is_empty() => Some(texts::NOT_MERGED.into()),
        Some(Outcome::NotRun) => Some(texts::needs_reader(line)),
        Some(Outcome::NoShell) => Some(texts::no_shell(line)),
        Some(Outcome::Incomplete) => {
            Some(placeholder(line).map_or_else(|| texts::incomplete(line), texts::placeholder))
        }
        Some(Outcome::Failed(_)) if !entry.is_adapted => placeholder(line).map(texts::placeholder),
        None if entry.shell(session).is_some_and(|it| it.is_editing()) => {
            Some(texts::EDITING.into())
        }
        _ => (entry.is_adapted && entry.remedies.is_empty()).then(|| texts::ran_as(&entry.text)),
    }
}

/// Names the lines of the page that a command's output lacks.
fn difference(entry: &Entry, session: &Session) -> Option<Message> {
    let Comparison::Differs { lines, .. } = &entry.past_review(session)?.comparison else {
        return None;
    };
    let joined = lines.join(" · ");
    let words: Vec<&str> = joined.split_whitespace().collect();
    Some(texts::lacks_lines(&shorten(&words.join(" "), QUOTE_MAX)))
}

/// Names the lines that may be commands, unless the reader has made them run.
fn doubt(plan: &Plan, entries: &[&Entry]) -> Option<Message> {
    let lines = plan.doubtful().iter().take(QUOTE_MAX).map(|it| it.text.as_str());
    let lines: Vec<&str> = lines.filter(|line| entries.iter().all(|it| it.text != *line)).collect();
    (!lines.is_empty()).then(|| texts::taken_for_output(&shorten(&lines.join(" · "), QUOTE_MAX)))
}

impl Runner {
    /// Describes the blocks that have a button, without their pods and hints.
    pub fn views(&self, session: &Session) -> Vec<BlockView> {
        let mut views = Vec::new();
        let lacks_setup = self.lab.as_ref().is_some_and(|it| it.lacks_setup(session));
        let mut cause = lacks_setup.then(|| in_both(lab::MAY_FOLLOW_FROM_SETUP));
        for block in self.runnable() {
            let plan = &self.plans[block];
            let mut view = BlockView {
                block,
                number: views.len() + 1,
                label: if let Plan::File { name, .. } = plan {
                    name.clone()
                } else {
                    String::new()
                },
                summary: summary(plan),
                ..BlockView::default()
            };
            self.describe_controls(&mut view, session);
            let job = self.job_of(block);
            if job.is_none_or(|at| self.jobs[at].started > 0 || self.jobs[at].is_addition) {
                self.describe_run(&mut view, session);
            }
            if let Some(at) = job {
                self.describe_job(&mut view, at, session);
            }
            if self.was_refused(&view, session) {
                cause = cause.or_else(|| Some(in_both(texts::may_follow_from(view.number))));
            } else if view.state == BlockState::Failed && !view.passes {
                view.notes.extend(cause.clone());
            }
            views.push(view);
        }
        if let Some(last) = views.iter_mut().rfind(|it| it.time.is_some()) {
            last.notes.extend(self.files.limit_note().map(in_both));
        }
        views
    }

    /// Returns whether a block has failed for something that the simulation lacks.
    fn was_refused(&self, view: &BlockView, session: &Session) -> bool {
        let has_failed = |run: &&Run| matches!(run.state, RunState::Exited(1..));
        matches!(view.state, BlockState::Failed | BlockState::NotSimulated)
            && (self.runs_of(view.block, session).into_iter().filter(has_failed))
                .any(|run| Refusal::of(&run.results).is_some())
    }

    /// Returns an object that a manifest would change, unless the block itself has applied it.
    pub(super) fn foreign_object(&self, block: usize, session: &Session) -> Option<String> {
        let mut own = self.entries.iter().filter(|it| it.key == self.keys[block]);
        let has_applied = own
            .any(|it| it.run.is_some() && it.role != super::Role::Helper && it.at.is_past(session));
        self.outlines[block].foreign_object(session.cluster()).filter(|_| !has_applied)
    }

    /// Adds where a block would run, its blanks, and whether it would apply its file.
    fn describe_controls(&self, view: &mut BlockView, session: &Session) {
        let cluster = session.cluster();
        let block = view.block;
        let outline = &self.outlines[block];
        if let Plan::File { text, applies, .. } = &self.plans[block] {
            let foreign = self.foreign_object(block, session);
            view.applies = API_VERSION.is_match(text).then_some(*applies && foreign.is_none());
            let has_run = !self.entries_of(block, session).is_empty();
            view.notes
                .extend(foreign.filter(|_| has_run).map(|it| in_both(texts::only_saved(&it))));
            return;
        }
        let shell = cluster.terminal().selected();
        view.host = self.host_of(block).cloned();
        let is_inside = outline.place == Place::Container
            || outline.place == Place::Current && shell.is_in_container();
        view.place = match view.host.as_deref().or(shell.login()).or(self.home.as_deref()) {
            _ if is_inside && view.host.is_none() => in_both(texts::CONTAINER),
            None | Some("") => in_both(texts::WORKSTATION),
            Some(host) => [host.to_owned(), host.to_owned()],
        };
        let topology = cluster.topology();
        let nodes = topology.hosts().filter(|it| topology.is_master(*it)).chain(topology.workers());
        view.hosts = nodes.take(HOSTS_MAX).map(|it| topology.name(it).to_string()).collect();
        for (command, names) in self.plans[block].commands().iter().zip(&outline.blanks) {
            for blank in self.describe_blanks(&command.text, names, block, cluster).1 {
                if view.blanks.iter().all(|other| other.name != blank.name) {
                    view.blanks.push(blank);
                }
            }
        }
    }

    fn describe_run(&self, view: &mut BlockView, session: &Session) {
        let entries = self.shown_entries(view.block, session);
        let Some(first) = entries.first() else { return };
        if matches!(self.plans[view.block], Plan::Shell { .. }) {
            // The reader may have edited the command.
            view.summary = command_summary(&first.text);
        }
        let start = session.cluster().config().start;
        view.time = first.at.find(session).map(|it| it.at.time.since(start));
        let mut outcomes = Vec::new();
        let mut is_cut = false;
        let mut has_failed = false;
        let mut is_unfinished = false;
        for entry in &entries {
            let reading = entry.read(session);
            view.output += &reading.output;
            is_cut |= cut(&mut view.output) || reading.is_cut;
            let outcome = entry.past_review(session).map(|it| it.outcome).or(reading.outcome);
            for remedy in &entry.remedies {
                let note = in_both(remedy.message());
                view.notes.extend((!view.notes.contains(&note)).then_some(note));
                if let Remedy::Repair(repair) = remedy {
                    view.changes.extend(repair.lines());
                }
            }
            view.notes.extend(note(entry, outcome, session).map(in_both));
            if self.lists_differences {
                view.notes.extend(difference(entry, session).map(in_both));
            }
            match outcome {
                Some(Outcome::Done | Outcome::NotSaved) => {}
                Some(Outcome::Failed(_)) => has_failed = true,
                None | Some(Outcome::Stopped) if lines::may_stop(&entry.text) => {}
                _ => is_unfinished = true,
            }
            outcomes.push(outcome);
        }
        if !self.entries_of(view.block, session).iter().any(|it| it.is_last) {
            let mut own = self.entries.iter().filter(|it| it.key == first.key);
            let next = own.find(|it| it.at.find(session).is_some() && !it.at.is_past(session));
            is_unfinished = true;
            outcomes.push(next.is_none_or(|it| it.is_first).then_some(Outcome::Stopped));
        }
        let outcome = outcomes.into_iter().min_by_key(rank).flatten();
        let done = match self.plans[view.block] {
            Plan::File { .. } if entries.len() > 1 => texts::APPLIED,
            Plan::File { .. } => texts::SAVED,
            _ => texts::DONE,
        };
        (view.state, view.status) = state_and_status(outcome, done);
        view.notes.extend(doubt(&self.plans[view.block], &entries).map(in_both));
        if is_cut {
            let lines = orrery_terminal::LINES_MAX;
            view.notes.push(in_both(texts::output_cut(OUTPUT_MAX / 1000, lines)));
        }
        let should_fail = self.outlines[view.block].marks.fails;
        let shows_error = |entry: &&Entry| {
            entry.past_review(session).is_some_and(|it| it.comparison == Comparison::ShownError)
        };
        let has_error = has_failed || entries.iter().any(shows_error);
        view.passes = !is_unfinished && if should_fail { has_error } else { !has_failed };
        if view.state == BlockState::Failed && should_fail {
            view.notes.push(in_both(texts::MEANT_TO_FAIL));
        }
        view.prompt = self.prompt_of(view.block, session).map(|it| it.1).unwrap_or_default();
    }

    fn describe_job(&self, view: &mut BlockView, at: usize, session: &Session) {
        let (note, choices) = match &self.jobs[at].question {
            None => {
                view.state = if at == 0 { BlockState::Running } else { BlockState::Waiting };
                view.status = in_both(if at == 0 { texts::RUNNING } else { texts::WAITING });
                view.notes.extend(self.jobs[at].is_early.then(|| in_both(texts::WAITS_FOR_STATE)));
                return;
            }
            Some(Question::OwnValues(line)) => {
                (texts::own_values(line), [texts::RUN_OWN, texts::RUN_AS_WRITTEN])
            }
            Some(Question::RunEarlier) => {
                let last = view.number - 1;
                let note = match self.skipped_before(view.block, session).len() {
                    0 | 1 => texts::one_skipped(last),
                    count => texts::several_skipped(view.number - count, last),
                };
                (note, [texts::RUN_EARLIER, texts::RUN_ONLY_THIS])
            }
        };
        view.state = BlockState::Asking;
        view.status = Default::default();
        view.notes.push(in_both(note));
        view.choices = choices.map(in_both).into();
    }
}
