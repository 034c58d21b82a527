//! Dashboard panels, built on request, with one module per topic.

pub(crate) mod application;
pub(crate) mod behavior;
mod cloud;
mod facts;
mod logs;
mod machine;
mod remedies;
mod rollout;
mod spread;
pub(crate) mod suggestions;
mod tables;
#[cfg(test)]
mod tests;
mod usage;
mod why;
mod worker;

use orrery_cluster::{Session, Time};
use orrery_i18n::{Bilingual, Lang};
use orrery_ui_model::panel::{Block, Panel, Topic};
use orrery_view::editor::FileView;

use orrery_view::subject::is_system;

use orrery_diagnosis::application::problems;
use orrery_diagnosis::{Context, applied};

/// Number of frames that a panel stays cached while playing.
const CACHE_FRAMES: u64 = 45;
/// Maximum number of panels that the page shows at once.
const CACHED_MAX: usize = 16;

/// The panel cache.
#[derive(Default)]
pub(crate) struct Panels {
    cache: Vec<CachedPanel>,
    samples: usage::Samples,
    manifests: applied::Manifests,
    remedies: remedies::Remedies,
    /// The application's worst problem, with the state and the frame in which it was sought.
    worst: Option<((u64, Time), u64, Option<WorstProblem>)>,
    /// Whether the problems that the page last read list what the cluster lacks.
    pub lists_needs: bool,
}

/// The first of the application's problems.
#[derive(Clone)]
pub(crate) struct WorstProblem {
    pub cause: Bilingual,
    /// Whether it is something that the cluster lacks.
    pub is_need: bool,
    /// Whether it is that a file could not be applied.
    pub is_refusal: bool,
}

/// A panel with the state and frame that it was built in.
struct CachedPanel {
    /// The topic, the language and the number of applied commands.
    key: (Topic, Lang, usize),
    state: (u64, Time),
    frame: u64,
    panel: Panel,
}

impl Panels {
    /// Discards the panels that repeat a count or a status of the map, which has changed.
    pub(crate) fn forget_diagnoses(&mut self) {
        self.worst = None;
        self.cache.retain(|it| {
            !matches!(
                it.key.0,
                Topic::Application | Topic::Workload(_) | Topic::Diagnosis(_) | Topic::Spread(_)
            )
        });
    }

    /// Returns the first of the application's problems, which is cached as a panel is.
    pub(crate) fn worst_problem(
        &mut self,
        session: &Session,
        running: Option<u64>,
    ) -> Option<WorstProblem> {
        let cluster = session.cluster();
        let state = (cluster.record_hash(), cluster.now());
        if let Some((known, frame, worst)) = &self.worst
            && (*known == state || running.is_some_and(|it| it < frame + CACHE_FRAMES))
        {
            return worst.clone();
        }
        let mut first = |lang: Lang| {
            let ctx = Context { cluster, session: Some(session), lang, is_brief: true };
            problems(ctx, &mut self.manifests, is_system).into_iter().next()
        };
        let worst = first(Lang::En).and_then(|english| {
            Some(WorstProblem {
                is_need: !english.diagnosis.placeholders.is_empty(),
                is_refusal: english.is_refusal,
                cause: [english.diagnosis.cause, first(Lang::Ko)?.diagnosis.cause],
            })
        });
        self.worst = Some((state, running.unwrap_or(0), worst.clone()));
        worst
    }

    /// Runs a slice of a remedy's trial. Returns whether there was one.
    pub(crate) fn try_remedies(&mut self, example: &dyn Fn(&str) -> Option<FileView>) -> bool {
        let has_ended = self.remedies.go_on(example);
        if has_ended == Some(true) {
            self.forget_diagnoses();
        }
        has_ended.is_some()
    }

    /// Returns the panel for a topic. `running` is the frame number, or `None` while paused.
    pub(crate) fn get(
        &mut self,
        session: &Session,
        topic: &Topic,
        lang: Lang,
        running: Option<u64>,
    ) -> Panel {
        let cluster = session.cluster();
        let key = (topic.clone(), lang, session.done().len());
        let state = (cluster.record_hash(), cluster.now());
        self.cache.retain(|cache| {
            cache.state == state || running.is_some_and(|frame| frame < cache.frame + CACHE_FRAMES)
        });
        if let Some(cache) = self.cache.iter().find(|cache| cache.key == key) {
            return cache.panel.clone();
        }
        // The caption must not name a problem that the new list no longer has.
        if *topic == Topic::Application {
            self.worst.take_if(|(known, ..)| *known != state);
        }
        let panel = self.build(session, topic, lang);
        self.cache.truncate(CACHED_MAX);
        let frame = running.unwrap_or(0);
        self.cache.insert(0, CachedPanel { key, state, frame, panel: panel.clone() });
        panel
    }

    fn build(&mut self, session: &Session, topic: &Topic, lang: Lang) -> Panel {
        let cluster = session.cluster();
        let ctx = Context { cluster, session: Some(session), lang, is_brief: true };
        let blocks = match topic {
            Topic::Table(filter) => return tables::panel(cluster, filter, lang),
            Topic::Logs(filter) => return logs::panel(session, filter, lang),
            Topic::Drill => machine::drill(cluster, lang).unwrap_or_default(),
            Topic::Machine => machine::logged_in_host(cluster, lang).unwrap_or_default(),
            Topic::Infrastructure(subject) => {
                let parts =
                    [worker::blocks, machine::host_fault].map(|it| it(cluster, subject, lang));
                parts.into_iter().flatten().flatten().collect()
            }
            Topic::Diagnosis(subject) => why::blocks(ctx, subject, &mut self.remedies),
            Topic::NearMatches(service) => why::near_matches(ctx, service),
            Topic::Application => {
                let blocks = application::blocks(ctx, &mut self.manifests, &mut self.remedies);
                self.lists_needs = blocks.iter().any(application::is_list_of_needs);
                blocks
            }
            Topic::Workload(id) => {
                let bar = rollout::bar(cluster, id, lang).map(Block::Rollout);
                application::problem_of(ctx, id, &mut self.remedies)
                    .into_iter()
                    .chain(bar)
                    .collect()
            }
            Topic::Spread(id) => {
                Vec::from_iter(spread::explained(ctx, id).map(|it| Block::Spread(Box::new(it))))
            }
            Topic::Resources(it) => self.samples.of_subject(session, it, lang).unwrap_or_default(),
            Topic::Behavior(it) => behavior::blocks(cluster, it, lang).unwrap_or_default(),
            Topic::Usage(filter) => self.samples.of_nodes(session, filter, lang),
            Topic::NoLogs(subject) => {
                let journal = worker::journal(cluster, subject, lang);
                vec![journal.unwrap_or_else(|| logs::reason_for_none(cluster, subject, lang))]
            }
            Topic::Cloud => cloud::blocks(cluster, lang),
        };
        let is_incomplete = std::mem::take(&mut self.remedies.is_awaited);
        Panel { blocks, dropdowns: Vec::new(), is_incomplete }
    }
}
