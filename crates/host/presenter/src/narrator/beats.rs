//! Turns the messages of a scene into beats, each with its few words.

use smol_str::{SmolStr, format_smolstr};

use orrery_i18n::narrator::labels;
use orrery_i18n::{Lang, Message, in_each, stored as kinds};
use orrery_sim::{Duration, SharedSort};
use orrery_view::Bilingual;
use orrery_view::beat::{Beat, BeatKind};
use orrery_view::geometry::label::short_name;
use orrery_view::subject::Location;
use orrery_view::walkthrough::Step;

use super::act::{Act, Action, Observation, Trip};
use super::outline::{Outline, Scene};
use super::phrases::kind_word;

/// The most characters of a name in a label.
const NAME_MAX: usize = 9;
/// The time between two steps from which it is shown as passing.
const WAIT_MIN: Duration = Duration::from_secs(8);
/// Maximum number of beats that repeat earlier ones at a story's end.
const REPEATS_MAX: usize = 3;

pub(super) fn of_trip(trip: &Trip, program: &Location) -> Beat {
    let has_row = matches!(trip.kind, BeatKind::Write | BeatKind::Watch | BeatKind::Missed);
    Beat {
        kind: trip.kind,
        program: program.clone(),
        peers: Vec::from_iter(trip.server.clone()),
        row: has_row.then(|| trip.object.id.clone()),
        label: in_each(|lang| label(trip, lang)),
        count: 1,
        record: trip.record.0,
        position: trip.position,
        is_repeat: false,
    }
}

/// Returns the beats of a scene that comes `wait` after the one before it.
pub(super) fn of_scene(scene: &Scene, wait: Duration) -> Vec<Beat> {
    let act = &scene.act;
    if let Some(failover) = act.failover() {
        return failover.beats.clone();
    }
    let mut beats: Vec<Beat> = act.trips.iter().map(|it| of_trip(it, &act.program)).collect();
    if let Some(write) = beats.last_mut().filter(|it| it.kind == BeatKind::Write && scene.count > 1)
    {
        write.count = scene.count;
        write.label = in_each(|lang| label_of_run(scene, lang));
    }
    // A program concludes after its watch event or a call that failed, and before its next message.
    let has_tried = matches!(act.action, Action::PullFailed(_));
    let is_input =
        |it: &&Beat| it.kind == BeatKind::Watch || has_tried && it.kind == BeatKind::Call;
    let at = beats.iter().take_while(is_input).count();
    let (record, position) = match beats.get(at) {
        Some(next) => (next.record, next.position),
        None => (act.place.record.0, act.place.position),
    };
    let in_place = |kind: BeatKind, label: Bilingual<SmolStr>| Beat {
        kind,
        program: act.program.clone(),
        peers: Vec::new(),
        row: None,
        label,
        count: 1,
        record,
        position,
        is_repeat: false,
    };
    let concluded = conclusion(act).map(|it| in_place(BeatKind::Conclusion, it.brief_in_both()));
    beats.splice(at..at, concluded);
    if wait >= WAIT_MIN && at == 0 && !act.is_by_user() {
        let time = format!("{}:{:02}", wait.as_secs() / 60, wait.as_secs() % 60);
        let waited = in_place(BeatKind::Wait, labels::later(&time).brief_in_both());
        beats.insert(0, Beat { position: 0, ..waited });
    }
    beats
}

/// Returns the last writes that only repeat a step, from the position `since` on.
pub(super) fn repeats(outline: &Outline<'_>, since: u64) -> Vec<Beat> {
    let is_told = |act: &&Act| outline.scenes.iter().any(|it| it.act.likeness() == act.likeness());
    let repeated = outline.thread.groups.iter().filter(|it| it.total > it.run);
    let mut beats = Vec::new();
    for act in repeated.map(|it| &it.last).filter(is_told) {
        let writes = act.trips.iter().filter(|it| it.kind == BeatKind::Write);
        let late = writes.filter(|it| it.position >= since);
        beats.extend(late.map(|it| Beat { is_repeat: true, ..of_trip(it, &act.program) }));
    }
    beats.shared_sort_by_key(|beat| beat.record);
    beats.split_off(beats.len().saturating_sub(REPEATS_MAX))
}

/// Returns one beat for each lane that a story has used, without its words.
pub(super) fn recap(steps: &[Step]) -> Vec<Beat> {
    let mut lanes: Vec<Beat> = Vec::new();
    for beat in steps.iter().flat_map(|step| &step.beats) {
        let is_new = lanes.iter().all(|it| (it.kind, &it.program) != (beat.kind, &beat.program));
        if is_new && matches!(beat.kind, BeatKind::Write | BeatKind::Watch) {
            lanes.push(Beat { row: None, label: Bilingual::default(), ..beat.clone() });
        }
    }
    lanes
}

fn label(trip: &Trip, lang: Lang) -> SmolStr {
    let is_pod = trip.object.id.kind == "Pod";
    let kind = kind_word(&trip.object.id.kind, lang);
    let kind = kinds::short_kind(kind, lang);
    let name = short_name(&trip.object.name, NAME_MAX);
    let is_write = trip.kind == BeatKind::Write;
    let message: Message = match (trip.kind, &trip.action) {
        (BeatKind::Call, Action::Pulling(_)) => labels::CALL_PULL.into(),
        (BeatKind::Call, Action::Stopping | Action::Killed) => labels::CALL_STOP.into(),
        (BeatKind::Call, _) => labels::CALL_START.into(),
        (BeatKind::Request, _) => return SmolStr::default(),
        (_, Action::Refused { code, .. }) => labels::refused(*code),
        (BeatKind::Reply, _) => labels::ANSWER.into(),
        (_, Action::Created) if is_pod && is_write => labels::new(&format!("{kind} {name}")),
        (_, Action::Created) => labels::new(kind),
        (_, Action::Deleted) if is_write => labels::delete(&name),
        (_, Action::Evicted) if is_write => labels::evict(&name),
        (_, Action::Deleted | Action::Evicted | Action::Removed) => labels::deleted(&name),
        (_, Action::Scaled { to, .. }) => labels::replicas(*to),
        (_, Action::ReadyReplicas(count)) => labels::ready_replicas(*count),
        (_, Action::NewTemplate(_)) => labels::TEMPLATE.into(),
        (_, Action::Scheduled(node)) => {
            return format_smolstr!("{name} → {}", short_name(node, NAME_MAX));
        }
        (_, Action::Ready) => labels::is_ready(&name),
        (_, Action::NotReady) => labels::not_ready(&name),
        (_, Action::Completed) => labels::completed(&name),
        (_, Action::Failed(_)) => labels::failed(&name),
        (_, Action::Endpoints { to, .. }) => labels::endpoints(*to),
        (_, Action::Bound(_)) => labels::BOUND.into(),
        (_, Action::Relabeled) => labels::NEW_LABELS.into(),
        (_, Action::Released) => labels::NO_OWNER.into(),
        (_, Action::Cordoned) => labels::CORDON.into(),
        (_, Action::Tainted(_)) => labels::TAINT.into(),
        (_, Action::Status) if is_pod => labels::STATUS.into(),
        _ => labels::changed(&name),
    };
    message.plain(lang).into()
}

/// Returns the label of a write that stands for several.
fn label_of_run(scene: &Scene, lang: Lang) -> SmolStr {
    let kind = super::phrases::common_kind(&scene.objects, lang);
    let objects = kinds::count_of(scene.count as usize, kinds::short_kind(kind, lang), lang);
    let message = match scene.act.action {
        Action::Scheduled(_) => labels::bindings(scene.count),
        Action::Deleted => labels::delete(&objects),
        Action::Evicted => labels::evict(&objects),
        _ => return objects.into(),
    };
    message.plain(lang).into()
}

/// Returns what a program concludes before it acts, if that can be said in a few words.
fn conclusion(act: &Act) -> Option<Message> {
    Some(match (&act.observation, &act.action) {
        // Its first pods may have been created since it counted.
        (_, Action::Refused { .. }) => return None,
        (_, Action::Released) => labels::NO_MATCH.into(),
        (Some(Observation::Count { present, wanted }), _) => labels::count(*wanted, *present),
        (Some(Observation::Exit(code)), _) => labels::exit_code(*code),
        (Some(Observation::ProbeFailed(_, times)), _) => labels::probe_failed(*times),
        (Some(Observation::Silence(_)), _) => labels::NO_HEARTBEAT.into(),
        (Some(Observation::Taint(_, Some(_))), _) => labels::TOLERATION_ENDED.into(),
        (Some(Observation::Taint(_, None)), _) => labels::NOT_TOLERATED.into(),
        (Some(Observation::Load(Some(load))), _) => labels::load(load.percent, load.target),
        (Some(Observation::Schedule), _) => labels::DUE.into(),
        (_, Action::Created) if act.object.id.kind == "ReplicaSet" && !act.is_by_user() => {
            labels::NO_REPLICA_SET.into()
        }
        (_, Action::Scheduled(_)) => labels::NEEDS_NODE.into(),
        (_, Action::Unschedulable(_)) => labels::NO_NODE_FITS.into(),
        (_, Action::PullFailed(_)) => labels::PULL_FAILED.into(),
        (_, Action::BackingOff) => labels::BACK_OFF.into(),
        _ => return None,
    })
}
