//! Runs the blocks of a page on a session, for the reader and for the [`Checker`] alike.
//!
//! A press of Run queues a job of `steps`. In its `turns`, the runner waits for `settling`, offers
//! the reader's `own_values`, picks one of the `shells` and types. Each step leaves an `entry`,
//! which gets a `review` and, after a failure, `offers`. From the entries, `views` describes the
//! blocks, and `saved` stores them with the session. `supplies` brings the author's files,
//! and `lab` runs the scripts of a lab.
//!
//! Invariant: the runner acts only through commands, so its session replays without it.
//!
//! A block shows the last 32 kB of its output. The runner remembers its last 2,000 commands and
//! 1 MiB of their output.

mod blanks;
mod checker;
mod entry;
mod excerpts;
mod lab;
mod lines;
mod offers;
mod outline;
mod own_endpoints;
mod own_values;
mod pod_kubectl;
mod remedy;
mod repairs;
mod review;
mod saved;
mod settling;
mod setup;
mod shells;
mod steps;
mod supplies;
mod turns;
mod unsimulated;
mod views;

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use orrery_cluster::{Command, Session, Time};
use orrery_i18n::{Texts, blocks as texts};
use orrery_terminal::Run;
use orrery_view::tutorial::{Source, TutorialPage};

use crate::author_files::AuthorFiles;
use crate::{Plan, plan, prose};
use entry::{Entry, Role};
use lab::LabRun;
use outline::Outline;
use steps::{Place, Step};
use turns::{Job, Question};

pub use checker::{BlockReport, Checker, CommandReport, PartReport, Shortfall, Supplies};
pub use entry::{CODE_QUERY, OUTPUT_MAX, Outcome};
pub use lab::{CheckState, LabGrader, LabView, Notice, Report, lab_of};
pub use offers::Offer;
pub use remedy::Remedy;
pub use setup::{Setup, SetupError, setup_of};
pub use unsimulated::Refusal;

/// Returns what a line did, if the runner has typed it for itself and not for the reader.
pub fn own_purpose(line: &str) -> Option<Texts> {
    if line == CODE_QUERY { Some(texts::READ_EXIT_CODE) } else { lab::purpose_of(line) }
}

/// The blocks of the page shown, and what those of all pages have done.
#[derive(Default)]
pub struct Runner {
    page: TutorialPage,
    plans: Vec<Plan>,
    outlines: Vec<Outline>,
    files: AuthorFiles,
    /// Whether the shell is still in the folder of the page before.
    is_in_other_folder: bool,
    /// The value that the reader gave to each blank.
    values: BTreeMap<String, String>,
    /// The machine that the reader chose for a block, by its key.
    hosts: BTreeMap<u64, String>,
    /// The time that has passed between the repeats of this page's commands.
    repeat_time: Duration,
    /// What identifies each block, also after its author has added or removed others.
    keys: Vec<u64>,
    /// The script that built the cluster.
    setup: String,
    /// The machine on which commands are typed, unless that is the workstation.
    home: Option<String>,
    entries: Vec<Entry>,
    keeps_all_entries: bool,
    /// Whether blocks name the page's lines that their outputs lack, as they do after Run all.
    lists_differences: bool,
    jobs: VecDeque<Job>,
    next_turn: Option<Time>,
    is_hurrying: bool,
    /// The lab of which the page is a part.
    lab: Option<LabRun>,
}

impl Runner {
    /// Forgets all runs, for a new cluster that this script builds.
    pub fn start_over(&mut self, setup: &str) {
        self.setup = setup.to_owned();
        self.home = setup::argument_of("terminal", setup).filter(|host| host != "you");
        self.entries.clear();
        self.lists_differences = false;
        self.cancel();
        self.lab.iter_mut().for_each(LabRun::start_over);
        self.show_part(0);
    }

    pub fn setup(&self) -> &str {
        &self.setup
    }

    pub fn has_run(&self) -> bool {
        !self.entries.is_empty()
    }

    pub fn source(&self) -> Option<&Source> {
        self.page.source.as_ref()
    }

    /// Takes another page, or another version of the page.
    pub fn show(&mut self, page: TutorialPage) {
        self.lab = None;
        self.show_page(page, false);
    }

    fn show_page(&mut self, mut page: TutorialPage, is_lab: bool) {
        let has_folders = page.files.as_ref().is_some_and(|it| it.listing.is_some() || it.may_list);
        self.plans = crate::plan::plan_page(&page.blocks, has_folders);
        self.outlines = Outline::of_all(&page.blocks, &self.plans, is_lab);
        self.keys = saved::keys(&page);
        self.repeat_time = Duration::ZERO;
        let setup = setup_of(&page);
        let files = AuthorFiles::new(page.files.take(), &setup::listed_files(&setup));
        self.is_in_other_folder |=
            self.has_run() && self.files.folder().is_some_and(|it| Some(it) != files.folder());
        self.files = files;
        for entry in self.entries.iter().filter(|it| self.keys.contains(&it.key)) {
            for remedy in &entry.remedies {
                if let Remedy::File { path, source } = remedy {
                    self.files.link(path, source);
                }
            }
        }
        self.page = page;
        self.jobs.retain(|job| self.keys.contains(&job.key));
    }

    /// Drops the commands that have not started, as a move in time must.
    pub fn cancel(&mut self) {
        self.jobs.clear();
        self.lab.iter_mut().for_each(LabRun::cancel);
        self.next_turn = None;
        self.is_hurrying = false;
    }

    /// Returns whether a block or a lab has commands to run, and needs no answer first.
    pub fn has_work(&self) -> bool {
        self.jobs.front().is_some_and(|job| job.question.is_none())
            || self.lab.as_ref().is_some_and(LabRun::has_work)
    }

    /// Returns the blocks that have a button.
    fn runnable(&self) -> Vec<usize> {
        let has_button = |at: &usize| !matches!(self.plans[*at], Plan::None | Plan::Setup);
        (0..self.plans.len()).filter(has_button).collect()
    }

    /// Returns the blocks that have a button, and that the reader is expected to run.
    fn expected(&self) -> Vec<usize> {
        let mut blocks = self.runnable();
        blocks.retain(|at| !self.outlines[*at].marks.optional);
        blocks
    }

    fn block_of(&self, key: u64) -> Option<usize> {
        self.keys.iter().position(|it| *it == key)
    }

    fn job_of(&self, block: usize) -> Option<usize> {
        self.jobs.iter().position(|job| Some(&job.key) == self.keys.get(block))
    }

    /// Returns the entries of a block's latest run, as of the moment shown.
    fn entries_of(&self, block: usize, session: &Session) -> Vec<&Entry> {
        let own = self.entries.iter().filter(|it| Some(&it.key) == self.keys.get(block));
        let mut past: Vec<&Entry> = own.filter(|it| it.at.is_past(session)).collect();
        past.split_off(past.iter().rposition(|it| it.is_first).unwrap_or(past.len()))
    }

    /// Like [`Self::entries_of`], without the helpers and the tries that another has followed.
    fn shown_entries(&self, block: usize, session: &Session) -> Vec<&Entry> {
        let mut all = self.entries_of(block, session);
        all.retain(|it| it.role != Role::Helper);
        let is_shown = |(at, entry): &(usize, &&Entry)| {
            entry.role == Role::Own || all[at + 1..].iter().all(|later| later.index != entry.index)
        };
        all.iter().enumerate().filter(is_shown).map(|(_, entry)| *entry).collect()
    }

    /// Returns the terminal's runs of a block.
    pub fn runs_of<'a>(&self, block: usize, session: &'a Session) -> Vec<&'a Run> {
        self.shown_entries(block, session)
            .iter()
            .filter_map(|it| it.terminal_run(session))
            .collect()
    }

    fn open_entries(&self, session: &Session) -> Vec<usize> {
        let is_open = |it: &Entry| it.at.is_past(session) && it.past_end(session).is_none();
        (0..self.entries.len()).filter(|at| is_open(&self.entries[*at])).collect()
    }

    /// Returns the blocks between this one and the last one before it that has run.
    fn skipped_before(&self, block: usize, session: &Session) -> Vec<usize> {
        let mut earlier = self.expected();
        earlier.retain(|at| *at < block);
        let has_run =
            |at: &usize| self.job_of(*at).is_some() || !self.entries_of(*at, session).is_empty();
        earlier.split_off(earlier.iter().rposition(has_run).map_or(0, |at| at + 1))
    }

    /// Queues a block, with the reader's text if it is edited. `applies` overrides a file's plan.
    pub fn run(
        &mut self,
        block: usize,
        text: Option<String>,
        applies: Option<bool>,
        session: &mut Session,
    ) {
        if !self.runnable().contains(&block) {
            return;
        }
        self.jobs.retain(|job| job.question.is_none());
        // A double click runs a block once.
        if self.job_of(block).is_some() {
            return;
        }
        self.stop(block, session);
        self.prepare_lab(session);
        // The blocks of a lab are choices, such as a hint beside a solution.
        let is_in_sequence = self.lab.is_none() && !self.outlines[block].marks.optional;
        let is_ahead = is_in_sequence
            && self.entries_of(block, session).is_empty()
            && !self.skipped_before(block, session).is_empty();
        self.enqueue(block, text, applies, false);
        if let Some(at) = self.job_of(block).filter(|_| is_ahead) {
            self.jobs[at].question = Some(Question::RunEarlier);
        }
    }

    /// Queues the blocks after the last one that has run, to run without the reader.
    pub fn run_all(&mut self, session: &Session) {
        self.lists_differences = true;
        self.prepare_lab(session);
        self.jobs.retain(|job| job.question.is_none());
        for block in self.skipped_before(self.plans.len(), session) {
            self.enqueue(block, None, None, true);
        }
    }

    /// Chooses the machine of a block. An empty name is the workstation.
    pub fn place(&mut self, block: usize, host: String) {
        if let Some(&key) = self.keys.get(block) {
            self.hosts.insert(key, host);
        }
    }

    /// Returns the machine that the reader or a mark has chosen for a block.
    fn host_of(&self, block: usize) -> Option<&String> {
        self.hosts.get(&self.keys[block]).or(self.outlines[block].marks.host.as_ref())
    }

    fn enqueue(
        &mut self,
        block: usize,
        text: Option<String>,
        applies: Option<bool>,
        is_unattended: bool,
    ) {
        let is_edited = text.is_some();
        let mut changed = text.map(|text| self.plans_with_edit(block, text));
        if let Some(chosen) = applies
            && let Plan::File { applies, .. } =
                &mut changed.get_or_insert_with(|| self.plans.clone())[block]
        {
            *applies = chosen;
        }
        let plans = changed.as_ref().unwrap_or(&self.plans);
        let source = &self.page.blocks[block];
        let mut steps = steps::steps(plans, block, &source.lead);
        for step in &mut steps {
            step.index = step.index.filter(|_| !is_edited);
            if let Command::Type { line } = &mut step.command {
                let filled = self.with_values(line);
                step.is_corrected = filled != *line;
                *line = filled;
            }
        }
        if let Some(host) = self.host_of(block) {
            steps = steps::on_machine(host, steps);
        }
        if std::mem::take(&mut self.is_in_other_folder) {
            steps.insert(0, Step::helper("cd", Place::Host));
        }
        let mut job = Job::new(self.keys[block], steps);
        job.is_transcript = matches!(plans[block], Plan::Shell { is_transcript: true, .. });
        job.spares_foreign_objects = applies.is_none();
        job.is_unattended = is_unattended;
        job.settles_first = is_unattended;
        let marks = &self.outlines[block].marks;
        job.stops_load = marks.stop || is_unattended && prose::STOPS_LOAD.is_match(&source.lead);
        if is_unattended {
            job.pause = marks.wait.unwrap_or_else(|| prose::wait_before(source));
        }
        job.interrupts = marks.interrupt;
        job.terminal = marks.terminal;
        // A lab was written for this cluster's names.
        job.adapts = if self.lab.is_some() { Some(false) } else { is_unattended.then_some(true) };
        self.jobs.push_back(job);
    }

    /// An edited file keeps its name and its role, even if it is no longer a valid manifest.
    fn plans_with_edit(&self, block: usize, edited: String) -> Vec<Plan> {
        let mut plans = self.plans.clone();
        let mut blocks = self.page.blocks.clone();
        blocks[block].text.clone_from(&edited);
        if matches!(plans[block], Plan::Shell { is_transcript: false, .. }) {
            blocks[block].language = "bash".to_owned();
        }
        match (&mut plans[block], plan(&blocks).swap_remove(block)) {
            (Plan::File { text, .. }, Plan::File { text: new, .. }) => *text = new,
            (Plan::File { text, .. }, _) => *text = edited + "\n",
            (old, new) => *old = new,
        }
        plans
    }

    /// Answers a block's question, and returns whether it had one.
    pub fn answer(&mut self, block: usize, choice: usize, session: &Session) -> bool {
        let Some(at) = self.job_of(block) else { return false };
        let Some(question) = self.jobs[at].question.take_if(|_| choice < 2) else { return false };
        match question {
            Question::OwnValues(_) => self.jobs[at].adapts = Some(choice == 0),
            Question::RunEarlier if choice == 0 => {
                self.jobs[at].settles_first = true;
                let rest = self.jobs.split_off(at);
                for earlier in self.skipped_before(block, session) {
                    self.enqueue(earlier, None, None, true);
                }
                self.jobs.extend(rest);
            }
            Question::RunEarlier => {}
        }
        true
    }

    /// Queues steps that add to a block's last run.
    fn add_steps(&mut self, block: usize, steps: Vec<Step>) {
        let Some(&key) = self.keys.get(block) else { return };
        self.jobs.retain(|job| job.question.is_none());
        let mut job = Job::new(key, steps);
        job.is_addition = true;
        job.adapts = Some(false);
        self.jobs.insert(self.job_of(block).unwrap_or(self.jobs.len()), job);
    }

    /// Stops a block's commands. The blocks that wait for it do not start.
    pub fn stop(&mut self, block: usize, session: &mut Session) {
        let Some(&key) = self.keys.get(block) else { return };
        self.jobs.truncate(self.job_of(block).unwrap_or(usize::MAX));
        self.interrupt_block(key, session);
    }

    fn interrupt_block(&mut self, key: u64, session: &mut Session) {
        for at in self.open_entries(session) {
            if self.entries[at].key == key && self.entries[at].exit(session).is_none() {
                self.interrupt(at, Outcome::Stopped, session);
            }
        }
    }

    /// Starts a seek to the moment before the block that ran after this one. Returns whether the
    /// block has run on this branch.
    pub fn rewind(&mut self, block: usize, session: &mut Session) -> bool {
        let starts =
            || self.entries.iter().filter(|it| it.is_first && it.at.find(session).is_some());
        let shown = self.entries_of(block, session).first().copied();
        let own = shown.or_else(|| starts().find(|it| Some(&it.key) == self.keys.get(block)));
        let Some(own) = own else { return false };
        let next = starts().map(|it| it.at.index).find(|index| *index > own.at.index);
        match next {
            Some(index) => {
                let moment = session.commands()[index].at;
                let issued = session.branches()[session.active()].issued_by(moment);
                session.seek_exact(session.active(), moment, issued.saturating_sub(index));
            }
            None => session.seek_head(),
        }
        self.cancel();
        true
    }
}
