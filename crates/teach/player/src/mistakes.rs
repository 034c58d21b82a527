//! Chooses the sentence below a check that fails, by what the learner has done.
//!
//! The author's `### Fails N if …` comes first. Then come a failed command, an object in the wrong
//! place or with the wrong value, and the diagnosis of what the learner wrote.
//!
//! Invariant: in a challenge, a sentence names no value that the task needs, and no fault but one
//! about something that the learner typed.

use orrery_api::{Object, Resource};
use orrery_cli_runtime::results::{Effect, Write};
use orrery_cluster::{Cluster, IssuedCommand, Session};
use orrery_diagnosis::{Context, Diagnosis, diagnose};
use orrery_i18n::{Lang, Message, in_each, player as texts, shorten};
use orrery_scenario::{
    Action, ChangedField, Check, Condition, Reading, WantedObject, changed_fields,
};
use orrery_sim::Duration;
use orrery_terminal::{Run, RunState};
use orrery_view::Bilingual;
use orrery_view::player::is_reading;

use super::Player;

/// Maximum number of characters of a quoted error, and of a quoted value.
const ERROR_MAX: usize = 200;
const VALUE_MAX: usize = 60;
/// Maximum number of the learner's latest objects that are examined.
const OBJECTS_MAX: usize = 6;
/// The time after a command for which an unfinished rollout is the reason why a check fails.
const ROLLOUT_PATIENCE: Duration = Duration::from_secs(12);
/// The kinds whose every new fault is worth telling.
const MUST_WORK: [Resource; 7] = [
    Resource::PODS,
    Resource::DEPLOYMENTS,
    Resource::REPLICASETS,
    Resource::STATEFULSETS,
    Resource::DAEMONSETS,
    Resource::JOBS,
    Resource::SERVICES,
];

/// What has gone wrong in an attempt, as of its last evaluation.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Mistakes {
    /// For each check, the index of the author's sentence whose condition holds.
    pub foreseen: Vec<Option<usize>>,
    /// The reason that the cluster gives for the first check that fails.
    pub found: Option<Bilingual>,
    /// What the learner changed last, for a check that has no other sentence.
    pub last_change: Option<Bilingual>,
}

/// An object that the learner has written.
struct Written<'a> {
    now: &'a Object,
    /// Its version at the start of the task.
    before: Option<&'a Object>,
    fields: Vec<ChangedField>,
}

/// The learner's attempt at a task.
struct Attempt<'a> {
    cluster: &'a Cluster,
    start: &'a Cluster,
    /// The latest first.
    written: Vec<Written<'a>>,
    is_challenge: bool,
}

impl Player {
    pub(super) fn find_mistakes(&mut self, session: &Session) -> Mistakes {
        let fails = |at: usize| matches!(self.results.get(at), Some(Some(it)) if !it.holds);
        let checks = self.step().task.as_ref().map_or(0, |task| task.checks.len());
        let Some(first) = (0..checks).find(|at| fails(*at)).filter(|_| self.has_tried) else {
            return Mistakes::default();
        };
        // Waiting for a rollout repairs nothing that had to be kept.
        let all = self.step().task.iter().flat_map(|it| &it.checks);
        let has_broken = all.enumerate().any(|(at, it)| it.is_kept && fails(at));
        let start = self.start_cluster(session);
        let since = self.record().start.moment.time;
        let runs = session.cluster().terminal().runs().newest_first();
        let runs: Vec<&Run> =
            runs.take_while(|it| it.start.is_none_or(|it| it.time >= since)).collect();
        let earlier = start.terminal().runs().newest_first().next().map(|it| it.entered);
        let runs: Vec<&Run> =
            runs.into_iter().take_while(|it| Some(it.entered) != earlier).collect();
        let last = runs.iter().copied().find(|it| !is_reading(&it.line));
        let commands = session.done().get(self.record().start.commands..).unwrap_or_default();
        let attempt = Attempt {
            cluster: session.cluster(),
            start: &start,
            written: written(&runs, session.cluster(), &start, commands),
            is_challenge: self.origin.is_challenge,
        };
        let failed = last.filter(|run| !self.is_asked_for(run)).and_then(failure);
        // Only what has just begun is sure not to be stalled.
        let began = last.and_then(|run| run.start).map(|it| it.time);
        let is_recent = began.is_some_and(|it| session.cluster().now() < it + ROLLOUT_PATIENCE);
        Mistakes {
            foreseen: self.foreseen(session.cluster(), last),
            found: failed
                .or_else(|| attempt.of_check(&self.step().task.as_ref()?.checks, first))
                .or_else(|| attempt.fault())
                .or_else(|| attempt.rollout().filter(|_| is_recent && !has_broken)),
            last_change: attempt.last_change(),
        }
    }

    /// Returns the cluster as the present task found it.
    fn start_cluster(&mut self, session: &Session) -> Cluster {
        let start = self.record().start;
        let known = self.task_start.take().filter(|(at, _)| *at == start);
        let cluster = known.map(|(_, cluster)| cluster).unwrap_or_else(|| {
            let mut copy = session.clone();
            start.seek(&mut copy);
            copy.cluster().clone()
        });
        self.task_start = Some((start, cluster.clone()));
        cluster
    }

    /// Returns whether a line is one that an action asks for, which may be meant to fail.
    fn is_asked_for(&self, run: &Run) -> bool {
        let mut actions = self.actions_of(self.current).filter(|_| self.is_action());
        actions.any(|it| matches!(it, Action::Run { line, .. } if line == run.line.trim()))
    }

    fn foreseen(&self, cluster: &Cluster, last: Option<&Run>) -> Vec<Option<usize>> {
        let start = last.and_then(|run| run.start);
        let output = start
            .and_then(|it| Some(cluster.terminal().shell(it.shell)?.screen().output(it.command)));
        let output = output.unwrap_or_default();
        let mistakes = &self.step().words[0].exercise.mistakes;
        let seen = |check: usize, reading: &Reading| {
            mistakes
                .iter()
                .position(|it| it.check == check && it.sign.is_seen(cluster, reading, &output))
        };
        let results = self.results.iter().enumerate();
        results
            .map(|(at, result)| seen(at, &result.as_ref().filter(|it| !it.holds)?.reading))
            .collect()
    }
}

fn context(cluster: &Cluster, lang: Lang) -> Context<'_> {
    Context { cluster, session: None, lang, is_brief: true }
}

fn worded(message: &Message) -> Bilingual {
    in_each(|lang| message.text(lang))
}

/// Returns a text of the cluster's as it can stand between backticks. A long one keeps both ends,
/// because an error often ends with its reason.
pub(super) fn quoted(text: &str, max: usize) -> String {
    let line = text.split_whitespace().collect::<Vec<&str>>().join(" ").replace('`', "'");
    match line.char_indices().nth_back(max / 2).filter(|_| line.chars().count() > max) {
        Some((end, _)) => shorten(&line, max / 2) + &line[end..],
        None => line,
    }
}

/// Returns the objects that these runs have created or changed, and that still exist.
fn written<'a>(
    runs: &[&Run],
    cluster: &'a Cluster,
    start: &'a Cluster,
    commands: &[IssuedCommand],
) -> Vec<Written<'a>> {
    let get = |cluster: &'a Cluster, it: &Write| {
        context(cluster, Lang::En).get(it.resource, it.key.namespace(), it.key.name())
    };
    let writes = runs.iter().flat_map(|run| run.results.writes().iter().rev());
    // Helm, whose writes have no command, keeps its releases in Secrets.
    let writes = writes.filter(|it| it.resource != Resource::SECRETS || !it.command.is_empty());
    let mut found: Vec<Written<'a>> = Vec::new();
    for write in writes.filter(|it| matches!(it.effect, Effect::Created | Effect::Changed)) {
        let now = get(cluster, write);
        let is_new = |now: &&Object| found.iter().all(|it| !std::ptr::eq(it.now, *now));
        if let Some(now) = now.filter(is_new).filter(|_| found.len() < OBJECTS_MAX) {
            let before = get(start, write);
            found.push(Written { now, before, fields: changed_fields(before, now, commands) });
        }
    }
    found
}

/// Returns the sentence for a line that kubectl, Helm or the shell has refused.
fn failure(run: &Run) -> Option<Bilingual> {
    if !matches!(run.state, RunState::Exited(code) if code != 0) {
        return None;
    }
    let results = &run.results;
    let error =
        results.failures().first().map(|it| texts::command_failed(&quoted(&it.text, ERROR_MAX)));
    let missing = || {
        Some(texts::no_such_program(&quoted(&results.missing_programs().first()?.name, VALUE_MAX)))
    };
    Some(worded(&error.or_else(missing)?))
}

impl Written<'_> {
    fn kind(&self) -> &'static str {
        self.now.resource().info().kind
    }

    fn is(&self, wanted: &WantedObject<'_>) -> bool {
        let own = (self.now.resource(), self.now.namespace(), self.now.name());
        own == (wanted.resource, wanted.namespace, wanted.name)
    }

    /// Returns whether the values may be shown. Those of a Secret are encoded.
    fn is_readable(&self) -> bool {
        self.now.resource() != Resource::SECRETS
    }
}

impl Attempt<'_> {
    /// Compares what the learner wrote with the object that the check with this index needs.
    fn of_check(&self, checks: &[Check], at: usize) -> Option<Bilingual> {
        let wanted = self.wanted(&checks[at]).filter(|_| !checks[at].is_kept)?;
        let mut alike = self.written.iter().filter(|it| it.now.resource() == wanted.resource);
        let is_stray = |own: &&Written<'_>| {
            let mut all = checks.iter().filter_map(|it| self.wanted(it));
            own.before.is_none() && !all.any(|it| own.is(&it))
        };
        let stored =
            context(self.cluster, Lang::En).get(wanted.resource, wanted.namespace, wanted.name);
        let message = match stored {
            Some(_) => self.wrong_value(alike.find(|it| it.is(&wanted))?, &wanted),
            None => self.misplaced(&alike.filter(is_stray).collect::<Vec<_>>(), &wanted),
        };
        Some(worded(&message?))
    }

    fn wanted<'c>(&self, check: &'c Check) -> Option<WantedObject<'c>> {
        let Condition::State(goal) = &check.condition else { return None };
        goal.wanted_object(self.cluster)
    }

    fn misplaced(&self, created: &[&Written<'_>], wanted: &WantedObject<'_>) -> Option<Message> {
        if let Some(own) = created.iter().find(|it| it.now.name() == wanted.name) {
            let namespace = own.now.namespace();
            return Some(texts::in_other_namespace(
                own.kind(),
                wanted.name,
                namespace,
                wanted.namespace,
            ));
        }
        let own = created.first()?;
        Some(texts::has_other_name(own.kind(), own.now.name(), wanted.name))
    }

    fn wrong_value(&self, own: &Written<'_>, wanted: &WantedObject<'_>) -> Option<Message> {
        let (field, value) =
            wanted.field.as_ref().filter(|_| !self.is_challenge && own.is_readable())?;
        let mut set = own.fields.iter().filter(|it| it.name == *field);
        // With several fields of that name, the goal may be about any.
        let only = set.next().filter(|_| set.next().is_none())?;
        let [found, value] = [&only.value, *value].map(|it| quoted(it, VALUE_MAX));
        (found != value).then(|| texts::has_other_value(field, wanted.name, &found, &value))
    }

    /// Returns the diagnosis of an object that the learner's own change has left faulty.
    fn fault(&self) -> Option<Bilingual> {
        let faulty = self.written.iter().find(|it| self.has_own_fault(it))?;
        let sentence = |lang: Lang| {
            let cause = self.diagnosis(faulty, lang).map_or_default(|it| it.cause);
            let stop = if cause.ends_with(['.', '?']) { "" } else { "." };
            texts::has_fault(faulty.kind(), faulty.now.name(), &(cause + stop)).text(lang)
        };
        Some(in_each(sentence))
    }

    fn diagnosis(&self, own: &Written<'_>, lang: Lang) -> Option<Diagnosis> {
        diagnose(context(self.cluster, lang), own.now).filter(Diagnosis::is_fault)
    }

    fn has_own_fault(&self, own: &Written<'_>) -> bool {
        let Some(found) = self.diagnosis(own, Lang::En) else { return false };
        let before = own.before.and_then(|it| diagnose(context(self.start, Lang::En), it));
        let is_typed =
            |name: &String| name != own.now.name() && own.fields.iter().any(|it| it.value == *name);
        let names_typed = found.names.iter().any(is_typed);
        let is_own = match MUST_WORK.contains(&own.now.resource()) {
            true => names_typed || !self.is_challenge,
            // A solution too may leave a node cordoned, or an Ingress without an address.
            false => names_typed && found.lack.is_some(),
        };
        is_own && before.is_none_or(|it| it.cause != found.cause)
    }

    /// Says that a Deployment of the learner's still has pods of an earlier template.
    fn rollout(&self) -> Option<Bilingual> {
        let has_old_pods = |own: &&Written<'_>| {
            let body = own.now.body_value();
            let count = |field: &str| body.at("status").at(field).as_int().unwrap_or(0);
            own.now.resource() == Resource::DEPLOYMENTS
                && count("updatedReplicas") < count("replicas")
        };
        let rolling = self.written.iter().find(has_old_pods)?;
        Some(worded(&texts::is_rolling_out(rolling.now.name())))
    }

    fn last_change(&self) -> Option<Bilingual> {
        let own = self.written.first()?;
        let name = own.now.name();
        Some(worded(&match &own.fields[..] {
            [field] if own.before.is_some() && own.is_readable() => {
                texts::set_in_vain(&field.name, own.kind(), name, &quoted(&field.value, VALUE_MAX))
            }
            _ => texts::changed_in_vain(own.kind(), name),
        }))
    }
}
