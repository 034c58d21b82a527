//! Offers a remedy only once it has worked on a copy of the cluster.
//!
//! Invariant: one trial runs at a time, in slices, so that no frame waits for it.

use orrery_cluster::{Cluster, Command, Time};
use orrery_diagnosis::trial::{Target, Trial, Verdict};
use orrery_diagnosis::{Context, Diagnosis, ObjectRef, Remedy};
use orrery_sim::Duration;
use orrery_view::editor::FileView;
use orrery_view::subject::is_system;

/// The most remedies that are remembered.
const KNOWN_MAX: usize = 32;
/// The time after which a remedy that failed is tried again.
const RETRY_AFTER: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(super) struct Remedies {
    known: Vec<Known>,
    /// The trial of the first remedy that is due.
    trial: Option<Trial>,
    /// Whether a panel has lacked a remedy that has no verdict yet.
    pub is_awaited: bool,
}

/// A remedy is known by its object and its label, because its line may hold the time.
struct Known {
    subject: Option<ObjectRef>,
    label: String,
    /// The last verdict, which stands while the remedy is tried again.
    verdict: Option<Verdict>,
    /// The number of commands and the time at the start of its last trial.
    commands: usize,
    time: Time,
    due: Option<Box<Due>>,
}

struct Due {
    cluster: Cluster,
    target: Target,
    examples: Vec<&'static str>,
    line: String,
}

impl Remedies {
    /// Removes the remedies that run commands and are not known to work, and queues their trials.
    pub(super) fn vet(
        &mut self,
        ctx: Context<'_>,
        subject: Option<ObjectRef>,
        found: &mut Diagnosis,
    ) {
        let cause = found.cause.clone();
        let needs = found.placeholders.clone();
        let target = Target::Diagnosis { subject: subject.clone(), cause, needs, lang: ctx.lang };
        let provide = ctx.format(orrery_i18n::application::PROVIDE);
        let mut has_list_failed = false;
        let mut caveat = None;
        found.remedies.retain(|(label, remedy)| {
            let (examples, line) = match remedy {
                Remedy::Run(line) => (&[][..], line),
                Remedy::Install { examples, line, .. } => (&examples[..], line),
                _ => return true,
            };
            let due = || Due {
                cluster: ctx.cluster.clone(),
                target: target.clone(),
                examples: examples.to_vec(),
                line: line.clone(),
            };
            let verdict = self.verdict(ctx, &subject, label, &due);
            self.is_awaited |= verdict.is_none();
            has_list_failed |= verdict == Some(Verdict::Fails) && *label == provide;
            if let Some(message) = verdict.and_then(|it| it.caveat(label)) {
                caveat = Some(ctx.format(message));
            }
            verdict.is_some_and(|it| it != Verdict::Fails)
        });
        let Some(caveat) = caveat else { return };
        // The text of a list of needs only introduces its own button.
        if has_list_failed && !std::mem::take(&mut found.placeholders).is_empty() {
            found.fix.clear();
        }
        found.fix = format!("{} {caveat}", found.fix).trim_start().to_owned();
    }

    fn verdict(
        &mut self,
        ctx: Context<'_>,
        subject: &Option<ObjectRef>,
        label: &str,
        due: &dyn Fn() -> Due,
    ) -> Option<Verdict> {
        let commands = ctx.session.map_or(0, |it| it.done().len());
        let time = ctx.cluster.now();
        let Some(known) =
            self.known.iter_mut().find(|it| it.subject == *subject && it.label == label)
        else {
            if self.known.len() == KNOWN_MAX {
                self.trial = None;
                self.known.remove(0);
            }
            let due = Some(Box::new(due()));
            let subject = subject.clone();
            self.known.push(Known {
                subject,
                label: label.into(),
                verdict: None,
                commands,
                time,
                due,
            });
            return None;
        };
        let has_failed = known.verdict == Some(Verdict::Fails);
        let is_stale = known.commands != commands
            || has_failed && (time < known.time || time >= known.time + RETRY_AFTER);
        if is_stale && known.due.is_none() {
            known.commands = commands;
            known.time = time;
            known.due = Some(Box::new(due()));
            known.verdict.take_if(|_| has_failed);
            // The remedy may now be the first that is due.
            self.trial = None;
        }
        known.verdict
    }

    /// Runs a slice of a trial. Returns `None` if none is due, or else whether it has ended.
    pub(super) fn go_on(&mut self, example: &dyn Fn(&str) -> Option<FileView>) -> Option<bool> {
        let known = self.known.iter_mut().find(|it| it.due.is_some())?;
        let due = known.due.as_ref()?;
        let trial = self.trial.get_or_insert_with(|| {
            let write = |FileView { name, text }| Command::Write { name: name.to_string(), text };
            let files = due.examples.iter().filter_map(|it| example(it)).map(write).collect();
            let cluster = due.cluster.clone();
            Trial::start(cluster, due.target.clone(), files, due.line.clone(), is_system)
        });
        let Some(verdict) = trial.go_on() else { return Some(false) };
        known.verdict = Some(verdict);
        known.due = None;
        self.trial = None;
        Some(true)
    }
}
