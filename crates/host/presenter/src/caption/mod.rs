//! Chooses the sentence above the picture, from one ranked list with the gravest fact first.
//!
//! A `step` that the user has gone to comes before all else. The gravest fault, from `faults` or
//! from the diagnosis, opens any other caption, and the news or the state of the pods follows.
//!
//! Invariant: a caption is calm only if no fault is known, or a challenge hides it.

mod faults;
mod step;

use orrery_api::Resource;
use orrery_api::types::Pod;
use orrery_diagnosis::outlook::{Shortcut, outlook};
use orrery_i18n::{Bilingual, Lang, Message, app, caption as texts, in_each, story, timebar};
use orrery_sim::Duration;
use orrery_ui_model::caption::{PodsState, emphasized, pods_state};
use orrery_view::app::AppView;
use orrery_view::caption::{Caption, CaptionButton, CaptionKind};
use orrery_view::flight::StepView;
use orrery_view::format::columns;
use orrery_view::network::{NetworkView, RulesSync};
use orrery_view::overview::Overview;
use orrery_view::rollout::Rollouts;
use orrery_view::stored::{CommandEffects, Effect};
use orrery_view::story::{ActivityEvent, Sentence, plain};
use orrery_view::timebar::{Marker, MarkerKind};
use orrery_view::walkthrough::StepContent;

use crate::context::Context;
use crate::names::{id_of, instant};
use crate::narrator::{ended, joined};
use crate::panel::WorstProblem;
use crate::story::live::Latest;
use crate::walkthrough::ShownStep;
use crate::work::Work;

/// The simulated time for which the caption says what the user's last command returned, or that a
/// request has failed.
const RECENT: Duration = Duration::from_secs(5);
/// The most columns of a caption of several sentences. A Korean letter takes two.
const COLUMNS_MAX: usize = 190;

type Text = Bilingual<Sentence>;

/// What the caption is chosen from.
#[derive(Clone, Copy)]
pub(crate) struct Situation<'a> {
    pub cx: Context<'a>,
    pub step: Option<&'a ShownStep>,
    /// The last event, and the components that it involved if the user has stepped to it.
    pub event: &'a StepView,
    pub is_in_raft: bool,
    pub has_lesson: bool,
    /// Whether a drill or a lesson's task asks for what a fault's sentence would give away.
    pub hides_faults: bool,
    /// The views that are open.
    pub app: Option<&'a AppView>,
    pub network: Option<&'a NetworkView>,
    pub overview: Option<&'a Overview>,
    pub rollouts: &'a Rollouts,
    pub markers: &'a [Marker],
    pub command: Option<&'a CommandEffects>,
    pub latest: Option<&'a Latest>,
    /// Whether that story has already played unasked.
    pub has_played: bool,
}

/// A fault's sentence, and the way not to wait for what it announces.
struct Fault {
    text: Text,
    button: Option<CaptionButton>,
    /// Whether the count of the ready pods may follow it.
    allows_count: bool,
}

impl Situation<'_> {
    /// Returns the caption of what the user has gone to, for which no diagnosis is needed.
    pub(crate) fn chosen(self) -> Option<Caption> {
        // The player shows the text of a lesson's step.
        let shown = self.step.filter(|it| !matches!(it.step.content, StepContent::Lesson(_)));
        if let Some(shown) = shown {
            return Some(step::of_step(shown));
        }
        if self.cx.work == Work::Boot {
            let text = timebar::STATE_BOOTING.map(emphasized);
            return Some(Caption { kind: CaptionKind::Empty, text, ..Caption::default() });
        }
        match (self.event.deed.is_some() && !self.event.parts.is_empty(), self.is_in_raft) {
            (true, _) => Some(step::of_event(self.event, CaptionKind::Step)),
            (false, true) => Some(step::of_event(self.event, CaptionKind::Calm)),
            (false, false) => None,
        }
    }

    /// Returns the caption on the cluster as it is.
    pub(crate) fn of_cluster(mut self, problem: Option<&WorstProblem>) -> Caption {
        let pods = pods_state(self.cx.pictures.current(), self.rollouts);
        let story = self.latest.filter(|_| !self.has_lesson);
        let story = story.map(|it| CaptionButton::StepThrough(it.narration.subject.clone()));
        if self.latest.is_some_and(|it| self.is_resolved(it)) {
            self.latest = None;
        }
        let Some(fault) = self.gravest(problem, pods.as_ref()) else {
            let text = self.news(true).or_else(|| self.state(pods.as_ref()));
            let kind = if text.is_some() { CaptionKind::Calm } else { CaptionKind::Empty };
            let text = text.unwrap_or_else(|| texts::NO_PODS.map(emphasized));
            return Caption { kind, text, number: None, buttons: Vec::from_iter(story) };
        };
        let state = || self.state(pods.as_ref()).filter(|_| fault.allows_count);
        let has_told = self.latest.is_some_and(|it| it.failure.as_ref() == Some(&fault.text));
        // An outage's own sentence says that nobody acts.
        let has_told =
            has_told || !fault.allows_count && self.latest.is_some_and(|it| it.is_stalled);
        // The news would be that same refusal.
        let has_told = has_told || problem.is_some_and(|it| it.is_refusal);
        let more = self.news(false).or_else(state).filter(|_| !has_told);
        let both =
            more.map(|more| in_each(|lang| joined([fault.text[lang].clone(), more[lang].clone()])));
        let text = both.filter(fits).unwrap_or(fault.text);
        let buttons = fault.button.into_iter().chain(story).collect();
        Caption { kind: CaptionKind::Fault, text, number: None, buttons }
    }

    /// Returns whether a story ends at a failed pod that has since gone, or at one that could not
    /// start and now has.
    fn is_resolved(self, latest: &Latest) -> bool {
        let Some(pod) = &latest.failed_pod else { return false };
        let Some((_, object)) = self.cx.pictures.stored(&pod.id) else { return true };
        let is_running = object.get::<Pod>().is_some_and(|it| {
            let all = &it.status.container_statuses;
            !all.is_empty() && all.iter().all(|it| it.state.running.is_some())
        });
        !pod.has_started && (object.meta().is_deleting() || is_running)
    }

    /// The ranked list of faults.
    fn gravest(self, problem: Option<&WorstProblem>, pods: Option<&PodsState>) -> Option<Fault> {
        self.outage()
            .or_else(|| self.failing_requests())
            .or_else(|| self.countdown())
            .or_else(|| Some(Fault::of_problem(problem?, pods)))
            .or_else(|| self.failure())
            .or_else(|| Some(Fault::of(worded(pods?.problem.as_ref()?))))
            .or_else(|| self.impairment())
    }

    fn outage(self) -> Option<Fault> {
        let outage = faults::outage(self.cx.session.cluster(), self.cx.pictures.current());
        let outage = outage.filter(|_| !self.hides_faults)?;
        // A lesson may ask what follows.
        let effect = if self.has_lesson { ["", ""] } else { outage.effect };
        let fault = worded(&outage.fault);
        let text = in_each(|lang| joined([fault[lang].clone(), emphasized(effect[lang])]));
        Some(Fault { allows_count: false, ..Fault::of(text) })
    }

    fn failing_requests(self) -> Option<Fault> {
        let cluster = self.cx.session.cluster();
        let traffic = cluster.steady_traffic();
        let failure = traffic.history.failures.back()?;
        if failure.ended + RECENT < cluster.now() || !traffic.streams.iter().any(|it| it.is_running)
        {
            return None;
        }
        Some(match self.app.filter(|app| app.failure.is_some()) {
            Some(app) => Fault { allows_count: false, ..Fault::of(of_texts(&app.caption)) },
            // The App view's sentence would go on to say that requests are answered.
            None => Fault {
                allows_count: self.app.is_none(),
                ..Fault::of(texts::REQUESTS_FAIL.map(emphasized))
            },
        })
    }

    /// Returns what the control plane waits for: a silent node's deadline, or a blocked drain.
    fn countdown(self) -> Option<Fault> {
        let session = (!self.has_lesson).then_some(self.cx.session)?;
        let found = |lang: Lang| {
            let cluster = session.cluster();
            outlook(orrery_diagnosis::Context {
                cluster,
                session: Some(session),
                lang,
                is_brief: true,
            })
        };
        let [english, korean] = [found(Lang::En)?, found(Lang::Ko)?];
        let button = english.shortcut.map(|shortcut| match shortcut {
            // Whole seconds keep the button the same from frame to frame.
            Shortcut::Skip(wait) => CaptionButton::Skip(Duration::from_secs(wait.as_secs() + 1)),
            Shortcut::Interrupt(shell) => CaptionButton::Interrupt(shell),
        });
        let text = [english, korean].map(|it| ended(emphasized(&it.text)));
        Some(Fault { text, button, allows_count: false })
    }

    /// Returns a failure that has just been told.
    fn failure(self) -> Option<Fault> {
        let latest = self.latest.filter(|it| it.is_fresh(self.cx.session.cluster().now()))?;
        latest.failure.clone().map(Fault::of)
    }

    fn impairment(self) -> Option<Fault> {
        let fault = faults::impairment(self.cx.session.cluster(), self.cx.pictures.current());
        Some(Fault::of(worded(&fault.filter(|_| !self.hides_faults)?)))
    }

    /// Returns what the last command returned, or else what has happened. After a fault's sentence
    /// that is news only for a while.
    fn news(self, is_alone: bool) -> Option<Text> {
        let now = self.cx.session.cluster().now();
        let latest = self.latest.filter(|it| !self.has_played && (is_alone || it.is_fresh(now)));
        if let Some(text) = self.answer(latest) {
            return Some(text);
        }
        // These views have a sentence of their own, once the news is old.
        let has_own = self.of_view().is_some();
        let latest = latest.filter(|it| !has_own || it.is_fresh(now) && self.app.is_none())?;
        let is_only_stored = latest.narration.key.is_none() && !latest.is_of_fault;
        let rolling = !self.rollouts.in_progress.is_empty();
        let state = pods_state(self.cx.pictures.current(), self.rollouts);
        // Old news of pods that were missing would hide that they are there now.
        let is_outdated = latest.began_short && !latest.is_fresh(now);
        let is_counted = is_alone && (rolling || is_outdated || !latest.addons.is_empty());
        let count = state.and_then(|it| it.count).filter(|_| is_counted).map(|it| worded(&it));
        // How an add-on's own pods came about would hide the news of the user's.
        if !latest.addons.is_empty() && (count.is_some() || !is_alone) {
            let lead = worded(&match &latest.addons[..] {
                [name] => orrery_i18n::narrator::installed(name),
                names => orrery_i18n::narrator::installed_several(&names.join(", ")),
            });
            let count = count.unwrap_or_default();
            return Some(in_each(|lang| joined([lead[lang].clone(), count[lang].clone()])));
        }
        let text = in_each(|lang| {
            let [lead, key] = latest.headline[lang].clone();
            match &count {
                _ if !is_alone && (latest.is_unprompted || is_only_stored) => lead,
                // The fault's own sentence has said how it began.
                _ if !is_alone && (latest.is_of_fault || !key.is_empty()) => key,
                Some(count) => joined([key, count[lang].clone()]),
                None => joined([lead, key]),
            }
        });
        Some(text).filter(|it| !it[0].is_empty())
    }

    /// Returns what came of a command of the last seconds that began no story.
    fn answer(self, latest: Option<&Latest>) -> Option<Text> {
        let cluster = self.cx.session.cluster();
        let now = instant(cluster, cluster.now());
        // A lesson explains its own commands, and hides those that set it up.
        let markers = self.markers.iter().rev().filter(|_| !self.has_lesson);
        let mut recent = markers.take_while(|it| now < it.at + RECENT);
        let recent = recent.find(|it| it.at <= now && it.kind <= MarkerKind::Fault)?;
        let is_told = self.latest.is_some_and(|it| it.narration.at >= recent.at)
            && (latest.is_some() || self.has_played);
        let is_refused = self.command.is_some_and(CommandEffects::is_refused);
        match &recent.deed {
            // The API server knows nothing of a failure in kubectl itself.
            event @ ActivityEvent::Did(_)
                if !is_refused && !is_told && self.cx.session.is_at_head() =>
            {
                Some(in_each(|lang| story::event(event, lang)))
            }
            event @ ActivityEvent::Fault(_) if !is_told => {
                Some(in_each(|lang| story::event(event, lang)))
            }
            _ if is_told
                || self.overview.is_some()
                || self.app.is_some() && self.of_view().is_some() =>
            {
                None
            }
            _ => self.command.filter(|it| !it.wrote()).map(of_command),
        }
    }

    /// Returns the sentence of the App view, of a Service's close-up, or of a large cluster.
    fn of_view(self) -> Option<Text> {
        let of_app =
            self.app.filter(|it| !it.caption[0].is_empty()).map(|it| of_texts(&it.caption));
        let of_overview =
            |it| in_each(|lang| emphasized(&orrery_i18n::overview::sentence(it, lang)));
        of_app.or_else(|| of_service(self.network?)).or_else(|| self.overview.map(of_overview))
    }

    fn state(self, pods: Option<&PodsState>) -> Option<Text> {
        let of_pods = || pods?.count.as_ref().map(worded);
        // A reader takes longer than a few seconds.
        let command = self.command.filter(|_| !self.has_lesson && pods.is_none());
        let of_command = || command.filter(|it| !self.is_outdated(it)).map(of_command);
        self.of_view().or_else(of_pods).or_else(of_command).or_else(|| self.expired_job())
    }

    /// Says why the Job of the last command is gone.
    fn expired_job(self) -> Option<Text> {
        let run = self.cx.session.cluster().terminal().runs().newest_first().next()?;
        let mut written = run.results.writes().iter().filter(|it| it.command != "delete");
        written.find_map(|write| {
            let job = write.object.as_ref().filter(|it| it.resource() == Resource::JOBS)?;
            let seconds = job.part("spec").at("ttlSecondsAfterFinished").as_int()?;
            let is_gone = self.cx.pictures.stored(&id_of(job)).is_none();
            is_gone.then(|| worded(&texts::job_expired(job.name(), seconds)))
        })
    }

    /// Returns whether all that a command has created is gone, as a Job is after its time to live.
    fn is_outdated(self, command: &CommandEffects) -> bool {
        let created = command.with(&[Effect::Created]);
        !created.is_empty() && created.iter().all(|id| self.cx.pictures.stored(id).is_none())
    }
}

impl Fault {
    fn of_problem(problem: &WorstProblem, pods: Option<&PodsState>) -> Self {
        let text = problem.cause.clone().map(|it| ended(emphasized(&it)));
        // After a missing add-on, the count of pods that only start would seem to be its effect.
        let allows_count = !problem.is_need || pods.is_some_and(|it| it.problem.is_some());
        Self { allows_count, ..Self::of(text) }
    }

    const fn of(text: Text) -> Self {
        Self { text, button: None, allows_count: true }
    }
}

fn fits(text: &Text) -> bool {
    text.iter().all(|it| columns(&plain(it)) <= COLUMNS_MAX)
}

fn worded(message: &Message) -> Text {
    in_each(|lang| emphasized(&message.brief(lang)))
}

fn of_texts(texts: &Bilingual<smol_str::SmolStr>) -> Text {
    texts.each_ref().map(|it| emphasized(it))
}

fn of_command(command: &CommandEffects) -> Text {
    in_each(|lang| emphasized(&orrery_i18n::stored::sentence(command, lang)))
}

/// Returns the sentence on a Service with a cluster IP, once every node has its rules.
fn of_service(view: &NetworkView) -> Option<Text> {
    let service = view.service.as_ref()?;
    let has_cluster_ip = service.kind != "ExternalName" && service.address != "None";
    let is_synced = view.columns.iter().all(|it| it.is_ready && it.rules == RulesSync::UpToDate);
    let text =
        if service.ready == 0 { app::has_no_endpoint } else { orrery_i18n::network::forwards };
    (has_cluster_ip && is_synced).then(|| worded(&text(&service.id.name)))
}
