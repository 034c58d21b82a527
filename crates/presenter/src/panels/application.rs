//! What Details shows with nothing selected: the application's state, the result of a replay, all
//! problems, and the next things to try.

use orrery_cluster::steady::Cause;
use orrery_diagnosis::application::{Problem, Survey, survey};
use orrery_diagnosis::applied::Manifests;
use orrery_diagnosis::{Context, Severity, is_drill_unsolved, local_image};
use orrery_i18n::{Lang, Texts, application as texts, diagnosis};
use orrery_protocol::host::Change;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Headline, Panel, Topic};
use orrery_view::editor::FileView;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{Subject, is_system_namespace};

use super::why;
use crate::presenter::Presenter;
use crate::traffic::ReplayResult;

/// Maximum number of workloads that are named.
const NAMES_MAX: usize = 6;
/// The time for which a failed request is a problem.
const RECENT: Duration = Duration::from_secs(5);

impl Presenter {
    /// Returns the whole panel. A lesson leads by itself, and its tasks must not be given away.
    pub(crate) fn application_panel(&mut self, lang: Lang, running: Option<u64>) -> Panel {
        if self.derived.player.is_some() {
            return Panel::default();
        }
        let mut panel = self.panels.get(&self.session, &Topic::Application, lang, running);
        if panel.blocks.is_empty() || is_drill_unsolved(self.session.cluster()) {
            return panel;
        }
        let result = self.derived.replays.iter().find(|it| it.is_current(&self.session));
        panel.blocks.splice(1..1, result.map(|it| replay(it, lang)));
        let suggestions = self.suggestions(lang, panel.problems().next().is_some());
        if !suggestions.is_empty() {
            panel.blocks.push(Block::title(texts::NEXT[lang], ""));
            panel.blocks.extend(suggestions);
        }
        panel
    }

    pub(crate) fn set_pull_policy(&mut self, image: &str, drafts: Vec<FileView>) {
        for FileView { name, text } in drafts {
            let edited = local_image::with_pull_policy(&text, image);
            self.out.extend(edited.map(|text| Change::Edited(FileView { name, text })));
        }
    }
}

/// Returns the state, the problems and the notes; nothing while there is no application.
pub(super) fn blocks(ctx: Context<'_>, manifests: &mut Manifests) -> Vec<Block> {
    let Some(survey) = survey(ctx, manifests, is_system_namespace) else { return Vec::new() };
    let requests = failing_requests(ctx);
    let mut blocks = vec![Block::Headline(state(ctx, &survey, requests.is_some()))];
    let severe = survey.problems.partition_point(|it| it.diagnosis.state != Severity::NotReady);
    let mut problems: Vec<Block> = survey.problems.into_iter().map(|it| problem(ctx, it)).collect();
    problems.splice(severe..severe, requests);
    if !problems.is_empty() {
        blocks.push(Block::title(&texts::count(problems.len(), ctx.lang), ""));
    }
    blocks.extend(problems);
    blocks.extend(survey.notes.into_iter().map(Block::Note));
    blocks
}

fn state(ctx: Context<'_>, survey: &Survey, has_failures: bool) -> Headline {
    let Survey { ready, desired, .. } = *survey;
    let named = survey.workloads.iter().take(NAMES_MAX);
    let mut names: Vec<String> = named.map(|it| format!("`{}`", it.key.name())).collect();
    names.extend((survey.workloads.len() > NAMES_MAX).then(|| "…".to_owned()));
    let names = names.join(", ");
    let counts = match survey.is_last_reported {
        true => texts::last_reported(ready, desired),
        false => diagnosis::ready_pods(ready, desired),
    };
    let text = match desired {
        _ if names.is_empty() => ctx.format(texts::NO_WORKLOAD),
        0 => names,
        _ => format!("{names} · {}", ctx.format(counts)),
    };
    let state = match survey.problems.first() {
        _ if has_failures => Some(PodDisplayState::Failed),
        Some(worst) => Some(why::icon(worst.diagnosis.state)),
        None if desired == 0 || is_drill_unsolved(ctx.cluster) => None,
        None if ready < desired => Some(PodDisplayState::Waiting),
        None => Some(PodDisplayState::Ready),
    };
    Headline { state, title: ctx.format(texts::TITLE), text, ..Headline::default() }
}

fn problem(ctx: Context<'_>, problem: Problem) -> Block {
    let found = problem.diagnosis;
    let mut head = Headline {
        state: Some(why::icon(found.state)),
        title: found.cause,
        text: format!("{} {}", found.effect, found.fix).trim().to_owned(),
        message: String::new(),
        buttons: found.remedies.into_iter().map(why::button).collect(),
    };
    match problem.subject.as_ref().map(why::id_of) {
        Some(id) => {
            head.text = format!("`{}` · {}", id.slash(), head.text);
            head.buttons.push(why::select(ctx.format(diagnosis::SHOW_WHY), id));
            // The advice refers to this line, which may also say that a program is not simulated.
            if found.evidence.starts_with(&ctx.format(diagnosis::LAST_LOG_LINE)) {
                head.message = found.evidence;
            }
        }
        // There is no Why tab that would show the evidence.
        None => head.message = found.evidence,
    }
    Block::Problem(head, found.placeholders)
}

fn failing_requests(ctx: Context<'_>) -> Option<Block> {
    let history = &ctx.cluster.steady_traffic().history;
    let latest = history.failures.back()?;
    if latest.ended + RECENT < ctx.cluster.now() || is_drill_unsolved(ctx.cluster) {
        return None;
    }
    let head = Headline {
        state: Some(PodDisplayState::Failed),
        title: ctx.format(texts::request_failed(in_words(latest.cause)[ctx.lang])),
        buttons: vec![(ctx.format(texts::SHOW_FAILURE), show_failure(history.failed))],
        ..Headline::default()
    };
    Some(Block::Problem(head, Vec::new()))
}

const fn in_words(cause: Cause) -> Texts {
    match cause {
        Cause::ClientDown => texts::CLIENT_DOWN,
        Cause::ContainerDown => texts::CONTAINER_DOWN,
        Cause::CpuStarved => texts::CPU_STARVED,
        Cause::ErrorStatus => texts::ERROR_STATUS,
        Cause::InFlightAtExit => texts::IN_FLIGHT_AT_EXIT,
        Cause::NetworkPolicy => texts::NETWORK_POLICY,
        Cause::NoEndpoints => texts::NO_ENDPOINTS,
        Cause::NoFreeConnection => texts::NO_FREE_CONNECTION,
        Cause::NoService => texts::NO_SERVICE,
        Cause::NodeLost => texts::NODE_LOST,
        Cause::NotListeningYet => texts::NOT_LISTENING_YET,
        Cause::PortClosed => texts::PORT_CLOSED,
        Cause::ServerHung => texts::SERVER_HUNG,
        Cause::SlowResponse => texts::SLOW_RESPONSE,
        Cause::StaleRule => texts::STALE_RULE,
        Cause::Tls => texts::TLS,
    }
}

pub(super) const fn show_failure(number: u64) -> ButtonAction {
    ButtonAction::Send(Intent::Select(Some(Subject::Failure(number))))
}

fn replay(result: &ReplayResult, lang: Lang) -> Block {
    let title = texts::replayed(result.fix.name, &result.fix.workload).brief(lang);
    let headings = [texts::FAILED_BEFORE, texts::FAILED_AFTER].map(|it| it[lang]);
    let mut blocks = vec![
        Block::Headline(Headline { title, ..Headline::default() }),
        Block::table(&headings, vec![vec![Cell::text(result.before), Cell::text(result.after)]]),
    ];
    if let Some(next) = &result.next {
        let start = if next.has_same_cause { texts::SAME_CAUSE } else { texts::NEXT_CAUSE };
        blocks.push(Block::Headline(Headline {
            text: format!("{} {}", lang.pick(&start), lang.pick(&next.cause)),
            buttons: vec![(texts::SHOW_NEXT[lang].into(), show_failure(next.number))],
            ..Headline::default()
        }));
    }
    Block::Card(blocks)
}
