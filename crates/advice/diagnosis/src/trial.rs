//! Tries a remedy on a copy of the cluster, in slices.
//!
//! Invariant: a remedy works if its fault is gone and stays away, and it has broken no workload
//! that was ready. To uncover a fault of a workload that was not ready is not to cause it.

use orrery_api::Object;
use orrery_cluster::steady::Failure;
use orrery_cluster::{Cluster, Command};
use orrery_finding_texts::application as texts;
use orrery_lang::{Lang, Message};
use orrery_sim::{Duration, Time};
use orrery_terminal::{RunState, ShellAction};

use super::application::problems;
use super::applied::Manifests;
use super::{Context, Diagnosis, ObjectRef, callees, workload};

/// The most events that one slice handles.
const SLICE: u32 = 128;
/// The number of events after which a cluster is too busy to be tried.
const EVENTS_MAX: u32 = 300_000;
/// The time between two examinations of the copy.
const INTERVAL: Duration = Duration::from_secs(10);
/// The number of examinations in a row without the fault. A crash needs time to come back.
const CLEAN_MIN: u32 = 3;
/// The time that a remedy gets. It outlasts the kubelet's longest pause between two mounts.
const TIME_MAX: Duration = Duration::from_secs(200);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    Works,
    Fails,
    /// The cluster has too many events to simulate that far.
    Unknown,
}

impl Verdict {
    /// Returns what the user is told about a remedy with this verdict.
    pub fn caveat(self, label: &str) -> Option<Message> {
        match self {
            Self::Works => None,
            Self::Fails => Some(texts::did_not_help(label)),
            Self::Unknown => Some(texts::not_tried(label)),
        }
    }
}

/// The fault that a remedy must remove.
#[derive(Clone)]
pub enum Target {
    /// A fault as a panel shows it, of an object or else of the whole application.
    Diagnosis { subject: Option<ObjectRef>, cause: String, needs: Vec<String>, lang: Lang },
    /// The requests that fail as this one did.
    Request(Box<Failure>),
}

pub struct Trial {
    target: Target,
    is_system: fn(&str, &str) -> bool,
    before: Cluster,
    copy: Cluster,
    /// The number of the terminal's run of the remedy.
    run: u64,
    next_examination: Time,
    clean: u32,
    events: u32,
    /// The workloads that were ready and now have a fault. While there are any, `before` runs on
    /// without the remedy, to tell whether they would have failed anyway.
    broken: Vec<ObjectRef>,
}

impl Trial {
    /// Starts a trial of a command line, which reads `files`.
    pub fn start(
        before: Cluster,
        target: Target,
        files: Vec<Command>,
        line: String,
        is_system: fn(&str, &str) -> bool,
    ) -> Self {
        let mut copy = before.clone();
        let mut commands = files;
        if !copy.terminal().is_ready(copy.now()) {
            commands.push(Command::Shell(ShellAction::Free));
        }
        commands.push(Command::Type { line });
        let run = copy.terminal().runs().end();
        for command in commands {
            copy.execute(&command.into(), &mut ());
        }
        let next_examination = copy.now() + INTERVAL;
        let broken = Vec::new();
        Self { target, is_system, before, copy, run, next_examination, clean: 0, events: 0, broken }
    }

    /// Runs one slice. Returns the verdict once there is one.
    pub fn go_on(&mut self) -> Option<Verdict> {
        let is_control = !self.broken.is_empty();
        let cluster = if is_control { &mut self.before } else { &mut self.copy };
        let handled =
            (0..SLICE).take_while(|_| cluster.step(self.next_examination, &mut ())).count();
        self.events += handled as u32;
        if handled == SLICE as usize {
            return (self.events > EVENTS_MAX).then_some(Verdict::Unknown);
        }
        if is_control {
            let ctx = self.context(&self.before);
            let is_caused = self.broken.iter().any(|it| fault_of(ctx, it).is_none());
            return Some(if is_caused { Verdict::Fails } else { Verdict::Works });
        }
        self.examine()
    }

    fn context<'a>(&self, cluster: &'a Cluster) -> Context<'a> {
        let lang = match self.target {
            Target::Diagnosis { lang, .. } => lang,
            Target::Request(_) => Lang::En,
        };
        Context { cluster, session: None, lang, is_brief: true }
    }

    fn examine(&mut self) -> Option<Verdict> {
        let run = self.copy.terminal().runs().get(self.run);
        let has_ended = run.is_some_and(|it| matches!(it.state, RunState::Exited(_)));
        self.clean = if has_ended && !self.has_fault() { self.clean + 1 } else { 0 };
        if self.clean == CLEAN_MIN {
            self.broken = self.find_broken();
            return self.broken.is_empty().then_some(Verdict::Works);
        }
        let is_over = self.next_examination.since(self.before.now()) >= TIME_MAX;
        self.next_examination += INTERVAL;
        (is_over && self.clean == 0).then_some(Verdict::Fails)
    }

    fn has_fault(&self) -> bool {
        let ctx = self.context(&self.copy);
        let (subject, cause, needs) = match &self.target {
            Target::Diagnosis { subject, cause, needs, .. } => (subject, cause, needs),
            Target::Request(failure) => return self.has_recurred(failure),
        };
        // Two lists of needs have the same headline if they are of the same length.
        let is_it = |found: &Diagnosis| {
            let listed = &found.placeholders;
            found.cause == *cause
                && (listed.is_empty() || listed.iter().any(|it| needs.contains(it)))
        };
        match subject {
            Some(subject) => fault_of(ctx, subject).as_ref().is_some_and(is_it),
            None => problems(ctx, &mut Manifests::default(), self.is_system)
                .iter()
                .any(|it| is_it(&it.diagnosis)),
        }
    }

    /// Returns whether a request has failed in the same way since the last examination.
    fn has_recurred(&self, failure: &Failure) -> bool {
        let traffic = self.copy.steady_traffic();
        let degraded = traffic.streams.iter().filter_map(|it| it.latest_degraded());
        traffic.history.failures.iter().chain(degraded).any(|it| {
            it.ended + INTERVAL > self.next_examination
                && it.cause == failure.cause
                && it.root_span().service == failure.root_span().service
        })
    }

    fn find_broken(&self) -> Vec<ObjectRef> {
        let before = self.context(&self.before);
        let is_ready = |it: &&Object| {
            let (ready, desired) = workload::pod_counts(it);
            desired > 0 && ready >= desired && it.meta().controller().is_none()
        };
        let all = workload::KINDS.iter().flat_map(|kind| before.list(*kind, ""));
        let ready = all.filter(is_ready).map(ObjectRef::of);
        let after = self.context(&self.copy);
        ready.filter(|it| fault_of(after, it).is_some() && fault_of(before, it).is_none()).collect()
    }
}

fn fault_of(ctx: Context<'_>, id: &ObjectRef) -> Option<Diagnosis> {
    let object = ctx.stored(id)?;
    let found = workload::scaled_to_zero(ctx, object).or_else(|| super::diagnose(ctx, object));
    let found = found.or_else(|| callees::diagnose(ctx, object));
    found.or_else(|| super::spread::diagnose(ctx, object)).filter(Diagnosis::is_fault)
}
