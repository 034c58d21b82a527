//! What Details shows with nothing selected: the application's state, the result of a replay, all
//! problems, and the next things to try.

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_cluster::steady::Cause;
use orrery_diagnosis::application::{Survey, survey};
use orrery_diagnosis::applied::Manifests;
use orrery_diagnosis::{
    Context, Diagnosis, ObjectRef, State, is_drill_unsolved, local_image, with_placeholders,
};
use orrery_i18n::{Lang, Texts, application as texts, diagnosis};
use orrery_protocol::host::Change;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, FieldEdit, Headline, Panel, Topic};
use orrery_view::editor::FileView;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{ObjectId, Subject, is_system};

use super::remedies::Remedies;
use super::suggestions::Suggester;
use super::why;
use crate::lookup::all_served;
use crate::names::{addon_name, id_of_ref, resource_of};
use crate::traffic::ReplayResult;

/// Maximum number of workloads that are listed.
const WORKLOADS_MAX: usize = 40;
/// Maximum number of listed problems whose remedies are tried. More remedies than [`Remedies`]
/// remembers would push each other out, and be tried without end.
const REMEDIED_MAX: usize = 6;
/// The time for which a failed request is a problem.
const RECENT: Duration = Duration::from_secs(5);
/// The age up to which an add-on's pod counts as starting.
const STARTING: Duration = Duration::from_secs(90);

/// Adds to the panel of the application or a workload what does not follow from the cluster alone.
pub(crate) fn complete(
    panel: &mut Panel,
    topic: &Topic,
    suggester: Suggester<'_>,
    replays: &[ReplayResult],
) {
    let Suggester { session, lang, is_in_lesson, .. } = suggester;
    let workload = match topic {
        Topic::Workload(id) => {
            panel.blocks.retain(|it| !is_in_lesson || !matches!(it, Block::Problem(..)));
            Some(id)
        }
        Topic::Application if !panel.blocks.is_empty() && !is_drill_unsolved(session.cluster()) => {
            let result = replays.iter().find(|it| it.is_current(session));
            panel.blocks.splice(1..1, result.map(|it| replay(it, lang)));
            None
        }
        _ => return,
    };
    let has_problems = suggester.has_needs || panel.problems().next().is_some();
    panel.blocks.extend(suggester.block(workload, has_problems));
}

/// Returns the edits that give an image the pull policy `IfNotPresent` in the editor's files.
pub(crate) fn set_pull_policy(image: &str, drafts: Vec<FileView>) -> Vec<Change> {
    let edit = |FileView { name, text }| {
        Some(Change::Edited(FileView { name, text: local_image::with_pull_policy(&text, image)? }))
    };
    drafts.into_iter().filter_map(edit).collect()
}

/// Returns the edits that set fields in the editor's files, one edit for each file that changes.
pub(crate) fn set_fields(edits: &[FieldEdit], drafts: Vec<FileView>) -> Vec<Change> {
    let edited = |draft: FileView| {
        let mut text = draft.text.clone();
        for FieldEdit { kind, name, path, value } in edits.iter().cloned() {
            let edit = orrery_diagnosis::FieldEdit { kind, name, path, value };
            text = edit.apply(&text).unwrap_or(text);
        }
        (text != draft.text).then_some(Change::Edited(FileView { text, ..draft }))
    };
    drafts.into_iter().filter_map(edited).collect()
}

pub(super) fn is_list_of_needs(block: &Block) -> bool {
    matches!(block, Block::Problem(_, needs) if !needs.is_empty())
}

/// Returns the present fault of a workload.
pub(super) fn problem_of(
    ctx: Context<'_>,
    id: &ObjectId,
    remedies: &mut Remedies,
) -> Option<Block> {
    let object = ctx.get(resource_of(&id.kind)?, &id.namespace, &id.name)?;
    let found = orrery_diagnosis::diagnose_with_spread(ctx, object);
    let found = found.filter(|it| it.is_fault() && !is_drill_unsolved(ctx.cluster))?;
    let mut found = with_placeholders(ctx, object, found);
    remedies.vet(ctx, Some(ObjectRef::of(object)), &mut found);
    Some(problem(ctx, found, Some(id.clone())))
}

/// Returns the state, the problems and the notes; nothing while there is no application.
pub(super) fn blocks(
    ctx: Context<'_>,
    manifests: &mut Manifests,
    remedies: &mut Remedies,
) -> Vec<Block> {
    let Some(mut survey) = survey(ctx, manifests, is_system) else { return Vec::new() };
    let mut withholds_remedies = false;
    for (at, problem) in survey.problems.iter_mut().enumerate() {
        // The list of needs may come last, and is nothing without its button.
        if at < REMEDIED_MAX || !problem.diagnosis.placeholders.is_empty() {
            remedies.vet(ctx, problem.subject.clone(), &mut problem.diagnosis);
        } else {
            withholds_remedies |= !problem.diagnosis.remedies.is_empty();
            problem.diagnosis.remedies.clear();
        }
    }
    survey
        .notes
        .extend(withholds_remedies.then(|| ctx.format(texts::first_remedied(REMEDIED_MAX))));
    let requests = failing_requests(ctx);
    // A failed request names the add-on itself.
    let addon = starting_addon(ctx).filter(|_| requests.is_none());
    survey.notes.extend(addon.map(|it| ctx.format(texts::addon_starts(&it))));
    let mut blocks = vec![Block::Headline(state(ctx, &survey, requests.is_some()))];
    let severe = survey.problems.partition_point(|it| it.diagnosis.state != State::NotReady);
    let mut problems: Vec<Block> = survey
        .problems
        .into_iter()
        .map(|it| problem(ctx, it.diagnosis, it.subject.as_ref().map(id_of_ref)))
        .collect();
    problems.splice(severe..severe, requests);
    if !problems.is_empty() {
        blocks.push(Block::title(&texts::count(problems.len(), ctx.lang), ""));
    }
    blocks.extend(problems);
    blocks.extend(survey.notes.into_iter().map(Block::Note));
    let stored =
        survey.workloads.iter().take(WORKLOADS_MAX).filter(|_| !is_drill_unsolved(ctx.cluster));
    let mut stored =
        stored.filter_map(|id| ctx.get(id.resource, id.key.namespace(), id.key.name()));
    let broken = stored.find_map(|it| super::spread::broken(ctx, it));
    blocks.extend(broken.map(|it| Block::Spread(Box::new(it))));
    let listed = survey.workloads.iter().take(WORKLOADS_MAX);
    blocks.push(Block::Workloads(listed.map(id_of_ref).collect()));
    blocks
}

fn state(ctx: Context<'_>, survey: &Survey, has_failures: bool) -> Headline {
    let Survey { ready, desired, .. } = *survey;
    let counts = match survey.is_last_reported {
        true => texts::last_reported(ready, desired),
        false => diagnosis::ready_pods(ready, desired),
    };
    let text = match desired {
        _ if survey.workloads.is_empty() => ctx.format(texts::NO_WORKLOAD),
        0 => String::new(),
        _ => ctx.format(counts),
    };
    let state = match survey.problems.first() {
        _ if has_failures => Some(PodDisplayState::Failed),
        Some(worst) => Some(icon(&worst.diagnosis)),
        None if desired == 0 || is_drill_unsolved(ctx.cluster) => None,
        None if ready < desired => Some(PodDisplayState::Waiting),
        None => Some(PodDisplayState::Ready),
    };
    Headline { state, title: ctx.format(texts::TITLE), text, ..Headline::default() }
}

/// Returns the icon of a problem. What the cluster lacks is no mistake, so it only waits.
fn icon(found: &Diagnosis) -> PodDisplayState {
    if found.placeholders.is_empty() { why::icon(found.state) } else { PodDisplayState::Waiting }
}

fn problem(ctx: Context<'_>, found: Diagnosis, subject: Option<ObjectId>) -> Block {
    let mut head = Headline {
        state: Some(icon(&found)),
        title: found.cause,
        text: format!("{} {}", found.effect, found.fix).trim().to_owned(),
        message: String::new(),
        buttons: found.remedies.into_iter().map(why::button).collect(),
    };
    match subject {
        Some(id) => {
            head.text = format!("`{}` · {}", id.slash(), head.text);
            head.buttons.push((ctx.format(diagnosis::WHY), ButtonAction::Why(id)));
            // The advice refers to this line, which may also say that a program is not simulated.
            if found.quotes_log {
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
        title: ctx.format(texts::request_failed(in_words(latest)[ctx.lang])),
        text: starting_addon(ctx)
            .map(|it| ctx.format(texts::addon_starts(&it)))
            .unwrap_or_default(),
        buttons: vec![(ctx.format(diagnosis::WHY), show_failure(history.failed))],
        ..Headline::default()
    };
    Some(Block::Problem(head, Vec::new()))
}

/// Names an add-on with a new pod that is not ready yet, and has no fault.
fn starting_addon(ctx: Context<'_>) -> Option<String> {
    let is_starting = |object: &&Object| {
        let is_early = object.get::<Pod>().is_some_and(|it| !it.is_ready() && !it.is_terminal());
        let created = object.meta().creation_timestamp.unwrap_or_default().time();
        is_early
            && ctx.cluster.now() < created + STARTING
            && orrery_diagnosis::diagnose(ctx, object).is_none_or(|it| !it.is_fault())
    };
    // Those of kube-system also start when a node joins, and stand in no user's way.
    let is_addon =
        |it: &&Object| is_system(it.namespace(), it.name()) && it.namespace() != "kube-system";
    let pod = all_served(ctx.cluster, Resource::PODS).filter(is_addon).find(is_starting)?;
    Some(addon_name(&id_of_ref(&ObjectRef::of(pod))).to_owned())
}

pub(crate) const fn in_words(failure: &orrery_cluster::steady::Failure) -> Texts {
    match failure.cause {
        _ if matches!(failure.error, Some(orrery_cluster::CallError::Unannounced(..))) => {
            texts::UNANNOUNCED
        }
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

const fn show_failure(number: u64) -> ButtonAction {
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
            buttons: vec![(diagnosis::WHY[lang].into(), show_failure(next.number))],
            ..Headline::default()
        }));
    }
    Block::Card(blocks)
}
