//! Works out the steps of a story: the narrator reads a copy of the session to the story's end.

use orrery_api::Object;
use orrery_cluster::{Limit, Session, Stepped};
use orrery_diagnosis::{Context, Diagnosis};
use orrery_i18n::{Lang, in_each};
use orrery_sim::{Duration, RecordId, SharedSort, Time};
use orrery_view::story::ActivityEvent;
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::walkthrough::{Step, StepContent};

use super::{handle_event, hops, replication, source_lines};
use crate::command_events::command_event;
use crate::names::{id_of, instant};
use crate::narrator::{self, Action, Narrator, Outline, Root, SETTLING, STEPS_MAX, Thread};
use crate::records;

/// Maximum number of events in one slice, and in all.
const SLICE: u64 = 256;
const EVENTS_MAX: u64 = 250_000;
/// The number of events after which the narrator reads. Pods come and go between its readings.
const STRIDE: u64 = 4;
/// How long a story waits for its next act: after a failure, for anything that is under way, and
/// for the pods of a tainted node to be evicted, or a kubelet to leave a broken API server.
const RECOVERY_WAIT: Duration = Duration::from_secs(20);
const PROGRESS_WAIT: Duration = Duration::from_secs(70);
const EVICTION_WAIT: Duration = Duration::from_secs(310);
/// The time before a story from which the narrator reads, so that it counts failed probes and knows
/// what earlier commands have under way. It reads no more than so many events of that.
const RUN_UP: Duration = Duration::from_secs(45);
const RUN_UP_EVENTS_MAX: u64 = 20_000;
/// The time by which an incident may be later than its subject says, in another version.
const INCIDENT_SLACK: Duration = Duration::from_secs(5);
/// The time in which a failure reaches the status that a diagnosis reads.
const REPORT_WAIT: Duration = Duration::from_millis(1500);

pub(super) struct Lookahead {
    session: Session,
    subject: Subject,
    /// The time at which the story begins.
    begin: Time,
    /// `None` while the copy is on its way there.
    narrator: Option<Narrator>,
    last_position: u64,
    hides_causes: bool,
}

impl Lookahead {
    pub(super) fn new(session: &Session, subject: &Subject, hides_causes: bool) -> Option<Self> {
        let mut copy = session.clone();
        let start = session.cluster().config().start;
        let begin = match subject {
            Subject::Command(number) => {
                let at = session.commands().get(*number as usize)?.at;
                let mut moments = session.commands().iter().map(|it| it.at);
                let first = moments.find(|it| {
                    at.time < it.time + RUN_UP && at.position < it.position + RUN_UP_EVENTS_MAX
                });
                // The event before it, so that the command is yet to come even at the head.
                copy.seek_event(first.unwrap_or(at).position.saturating_sub(1));
                at.time
            }
            Subject::Incident(millis) => {
                let since_start = Duration::from_millis(*millis);
                if since_start > session.head().time.since(start) {
                    return None;
                }
                copy.seek(start + since_start.saturating_sub(RUN_UP));
                start + since_start
            }
            _ => return None,
        };
        let subject = subject.clone();
        Some(Self { session: copy, subject, begin, narrator: None, last_position: 0, hides_causes })
    }

    pub(super) fn first_record(&self) -> RecordId {
        self.thread().map_or(RecordId::NONE, |thread| thread.begin.record)
    }

    /// Runs one slice. Returns whether the story is over.
    pub(super) fn run_slice(&mut self) -> bool {
        if !self.session.seek_on(SLICE) {
            return false;
        }
        let narrator = self.narrator.get_or_insert_with(|| {
            self.last_position = self.session.cluster().moment().position + EVENTS_MAX;
            Narrator::new(&self.session, self.session.cluster().next_record())
        });
        for _ in 0..SLICE / STRIDE {
            if !(0..STRIDE).all(|_| handle_event(&mut self.session)) {
                return true;
            }
            narrator.read(&self.session, u64::MAX);
        }
        let cluster = self.session.cluster();
        let deadline = match self.thread() {
            Some(thread) => (thread.progress_at + self.patience(thread)).max(proven_at(thread)),
            None => self.begin + INCIDENT_SLACK,
        };
        cluster.now() > deadline || cluster.moment().position >= self.last_position
    }

    fn thread(&self) -> Option<&Thread> {
        let mut threads = self.narrator.as_ref()?.threads();
        match self.subject {
            Subject::Incident(_) => {
                threads.find(|it| it.root == Root::Incident && it.begin.time >= self.begin)
            }
            _ => threads.find(|it| it.subject == self.subject),
        }
    }

    /// Returns how long after its last progress a story may still go on.
    fn patience(&self, thread: &Thread) -> Duration {
        let has = |is_wanted: fn(&Action) -> bool| {
            thread.groups.iter().any(|it| is_wanted(&it.first.action))
        };
        let is_tainted = has(|it| matches!(it, Action::Tainted(it) if it.ends_with("NoExecute")));
        let run = self.session.cluster().terminal().runs().entered_by(thread.begin.record);
        let is_running = run.is_some_and(|it| it.ended_by.is_none());
        let has_stranded =
            self.narrator.as_ref().is_some_and(|it| it.has_stranded(thread.begin.record));
        match thread.latest() {
            _ if has_stranded || is_tainted && !has(|it| *it == Action::Evicted) => EVICTION_WAIT,
            Some(act) if act.is_failure() && act.is_by_kubelet() && !is_tainted => RECOVERY_WAIT,
            _ if is_running || thread.has_pods_in_transit() || !thread.hosts.is_empty() => {
                PROGRESS_WAIT
            }
            _ => SETTLING,
        }
    }

    /// Returns whether the command created a workload or a pod, and a pod came of that.
    pub(super) fn has_made_pod(&self) -> bool {
        let groups = self.thread().into_iter().flat_map(|thread| &thread.groups);
        let created = groups.filter(|it| it.first.action == Action::Created).map(|it| &it.run_end);
        let mut own = created.filter(|act| !act.object.id.is_system());
        own.clone().any(|act| act.is_by_user() && narrator::runs_pods(&act.object.id))
            && own.any(|act| act.is_about_pod())
    }

    pub(super) fn into_steps(mut self) -> Vec<Step> {
        let Some(thread) = self.thread().cloned() else { return self.bare_command() };
        let cluster = self.session.cluster();
        let outline = Outline::new(&thread, u64::MAX);
        let mut steps = outline.steps(cluster, true);
        source_lines::mark(&self.session, &outline, &mut steps);
        if matches!(thread.root, Root::Line(_)) {
            let mut more = hops::of_line(&self.session, thread.begin.record, self.hides_causes);
            more.extend(replication::of_line(&self.session, thread.begin.record));
            if outline.has_prologue() && !more.is_empty() {
                steps[0] = bare_line(&thread, &self.session);
            }
            more.retain(|it| it.position >= steps[0].position);
            more.truncate((STEPS_MAX - 1).saturating_sub(steps.len()));
            steps.extend(more);
            steps.shared_sort_by_key(|step| step.position);
        }
        let shown = steps.last().map_or(0, |step| step.position);
        let epilogue = match steps.first().and_then(Step::story) {
            Some(first) if first.is_of_masters && thread.root != Root::Incident => {
                Some(self.users_step(&thread, shown))
            }
            _ => outline.epilogue(cluster, &steps),
        };
        let problem = self.problem(&outline, shown);
        steps.extend(problem.or(epilogue));
        steps
    }

    /// Returns the last step of a failover, a second after the one at `shown`.
    fn users_step(&self, thread: &Thread, shown: u64) -> Step {
        let mut copy = self.session.clone();
        copy.seek_position(shown);
        let until = copy.cluster().now() + Duration::from_secs(1);
        while copy.cluster().now() < until && handle_event(&mut copy) {}
        let end = copy.cluster();
        let begin = records::cluster_at(&copy, thread.begin.position);
        let content = StepContent::Story(Box::new(narrator::failover_outcome(&begin, end)));
        Step::new(instant(end, end.now()), end.moment().position, content)
    }

    /// Returns the one step of a command of which the narrator has nothing to say.
    fn bare_command(&self) -> Vec<Step> {
        let Subject::Command(number) = self.subject else { return Vec::new() };
        let cluster = self.session.cluster();
        let step = self.session.commands().get(number as usize).map(|issued| {
            let event = command_event(&issued.command, cluster.topology());
            Step::from_event(instant(cluster, issued.at.time), issued.at.position + 1, event)
        });
        Vec::from_iter(step)
    }

    /// Returns the step that says what is still wrong at the end with what the story is about.
    fn problem(&mut self, outline: &Outline<'_>, shown: u64) -> Option<Step> {
        let is_stalled = outline.scenes.last().is_some_and(|it| it.act.action == Action::Stalled);
        let is_open =
            !outline.has_recovered() && outline.scenes.iter().any(|it| it.act.is_failure());
        if self.hides_causes || is_stalled || !is_open && !outline.thread.has_pods_in_transit() {
            return None;
        }
        let acts = outline.scenes.iter().rev().map(|it| &it.act);
        let candidates: Vec<&ObjectId> =
            acts.flat_map(|it| [&it.object.id, &it.workload]).collect();
        let at_end = problem_step(&self.session, &candidates)?;
        // The story ends where the problem first shows, if it is the same by then.
        self.session.seek_position(shown);
        let limit = Limit { events: EVENTS_MAX, time: REPORT_WAIT };
        while self.session.step(orrery_timeline::StepSize::Term, limit) == Stepped::Underway {}
        Some(problem_step(&self.session, &candidates).unwrap_or(at_end))
    }
}

/// Returns the time at which a pod that has come back from a failure has stayed up long enough.
fn proven_at(thread: &Thread) -> Time {
    let has_failed =
        thread.groups.iter().any(|it| it.first.is_failure() && it.first.is_by_kubelet());
    let comeback = thread.latest().filter(|act| has_failed && !act.is_failure());
    let proven_at = comeback.map_or(thread.progress_at, |act| act.place.time + SETTLING);
    proven_at.min(thread.progress_at + PROGRESS_WAIT)
}

fn bare_line(thread: &Thread, session: &Session) -> Step {
    let at = instant(session.cluster(), thread.begin.time);
    Step::from_event(at, thread.begin.position, ActivityEvent::Ran(thread.line.clone()))
}

/// Returns the step about the first of some objects that has a fault now, as *Why* words it.
fn problem_step(session: &Session, candidates: &[&ObjectId]) -> Option<Step> {
    let cluster = session.cluster();
    let diagnose = |object: &Object, lang: Lang| {
        let ctx = Context { cluster, session: Some(session), lang, is_brief: true };
        orrery_diagnosis::diagnose(ctx, object).filter(Diagnosis::is_fault)
    };
    let objects = candidates.iter().filter_map(|id| narrator::stored(cluster, id));
    let mut live = objects.filter(|it| it.meta().deletion_timestamp.is_none());
    let object =
        live.find(|it| narrator::runs_pods(&id_of(it)) && diagnose(it, Lang::En).is_some())?;
    let cause = in_each(|lang| diagnose(object, lang).map(|it| it.cause).unwrap_or_default());
    let content = StepContent::Story(Box::new(narrator::problem(object, cause)));
    Some(Step::new(instant(cluster, cluster.now()), cluster.moment().position, content))
}
