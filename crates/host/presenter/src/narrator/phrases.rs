//! The parts of the narrator's sentences: objects, what was seen, and what was done.
//!
//! A phrase is a text in which backticks enclose what is emphasized. A name or a message from the
//! cluster loses its own backticks as it goes into one.

use smol_str::SmolStr;

use orrery_i18n::narrator::{self as texts, did, seen};
use orrery_i18n::{Bilingual, Lang, Message, in_each, shorten, stored as kinds, story};
use orrery_view::format::columns;
use orrery_view::story::Actor;
use orrery_view::subject::{Location, Part};

use super::act::{Act, Action, Named, Observation};
use super::outline::Scene;

/// The most characters of a name, and of a message from the cluster.
const NAME_MAX: usize = 48;
const REASON_MAX: usize = 130;

/// Returns a text from the cluster as a part of a phrase.
pub(super) fn quoted(text: &str) -> String {
    let first = text.lines().next().unwrap_or_default();
    shorten(first.trim_end_matches(['.', ' ']), REASON_MAX).replace('`', "'")
}

/// Returns a kind as it is written in a sentence.
pub(crate) fn kind_word(kind: &str, lang: Lang) -> &str {
    match (kind, lang) {
        ("Pod", Lang::En) => "pod",
        ("Node", Lang::En) => "node",
        _ => story::kind_name(kind, lang),
    }
}

/// Returns the kind that some objects share, or else the word for any object.
pub(super) fn common_kind(objects: &[Named], lang: Lang) -> &str {
    match objects {
        [first, others @ ..] if others.iter().all(|it| it.id.kind == first.id.kind) => {
            kind_word(&first.id.kind, lang)
        }
        _ => kinds::OBJECT[lang],
    }
}

pub(super) fn object(object: &Named, lang: Lang) -> String {
    let kind = kind_word(&object.id.kind, lang);
    match object.name.as_str() {
        // The API server had yet to generate a name.
        "" => texts::unnamed(kind).brief(lang),
        name if object.id.kind == "Node" => texts::several(&shorten(name, NAME_MAX)).brief(lang),
        name => texts::one(kind, &shorten(name, NAME_MAX)).brief(lang),
    }
}

/// Returns an object's name without its kind.
pub(super) fn short(object: &Named) -> String {
    shorten(&object.name, NAME_MAX)
}

/// Returns whether the objects of an action are counted in its phrase.
pub(super) const fn is_counted(action: &Action) -> bool {
    matches!(action, Action::Created | Action::Deleted | Action::Evicted | Action::Scheduled(_))
}

/// Returns the objects of a scene: all that it has in the thread, or those at its own moment.
fn objects(scene: &Scene, is_replayed: bool, lang: Lang) -> String {
    let one = object(&scene.act.object, lang);
    // What follows from a line that changes several workloads is counted for all of them.
    let changes_several =
        scene.is_mixed && !is_replayed && scene.act.action == Action::NewTemplate(None);
    let is_counted = is_counted(&scene.act.action) || changes_several;
    let count = if is_counted && !is_replayed { scene.total } else { scene.count };
    let kind = common_kind(&scene.objects, lang);
    // A line may write other kinds after its step.
    let may_be_mixed = scene.act.is_by_user() && count > scene.objects.len() as u32;
    let shown = match count {
        1 => one,
        _ if may_be_mixed || kind == kinds::OBJECT[lang] => texts::among(count, &one).plain(lang),
        _ => texts::several(&kinds::count_of(count as usize, kind, lang)).brief(lang),
    };
    // The later pods may get other nodes.
    let is_placement = matches!(scene.act.action, Action::Scheduled(_));
    match is_counted && count < scene.total && !is_placement {
        // To the user, a line is one act, however many of its objects are stored so far.
        true if scene.act.is_by_user() => {
            texts::one_of(&object(&scene.act.object, lang), scene.total).plain(lang)
        }
        true => texts::first_of(&shown, scene.total - count).plain(lang),
        false => shown,
    }
}

/// Returns an actor's name, as the subject of a sentence.
pub(super) fn actor(act: &Act, lang: Lang) -> String {
    match &act.program {
        Location::Part(node, Part::Proxy) => texts::proxy_on(node).plain(lang),
        Location::Part(node, Part::Host) if act.actor == Actor::Client(SmolStr::default()) => {
            texts::pod_on(node).plain(lang)
        }
        _ => story::actor(&act.actor, lang),
    }
}

/// Returns the name of the controller that acts, as it fits beneath the controller manager's.
pub(super) fn controller(act: &Act) -> Option<Bilingual<SmolStr>> {
    const COLUMNS_MAX: usize = 22;
    let Actor::Controller(name) = &act.actor else { return None };
    Some(in_each(|lang| {
        let name = story::controller_name(name, lang);
        let whole = texts::controller(name).plain(lang);
        if columns(&whole) <= COLUMNS_MAX { whole.into() } else { name.into() }
    }))
}

/// Returns what the actor of a scene saw, if that is known.
pub(super) fn seen(scene: &Scene, is_replayed: bool, lang: Lang) -> Option<String> {
    let act = &scene.act;
    let own = object(&act.object, lang);
    // The sentence counts the acts for all workloads, and the observation is of the first.
    if scene.is_mixed && !is_replayed && act.observation.is_some() && is_counted(&act.action) {
        return None;
    }
    let message = match (&act.observation, &act.action) {
        (Some(Observation::Change(object, action)), _) => change(object, action, lang),
        // The sentence counts the acts of several rounds, and the observation is of the first.
        (Some(Observation::Count { present, wanted }), _)
            if told_count(scene, is_replayed) > present.abs_diff(*wanted) =>
        {
            return None;
        }
        (Some(Observation::Count { present, wanted }), _) if present < wanted => {
            seen::too_few(*present, *wanted)
        }
        (Some(Observation::Count { present, wanted }), _) => seen::too_many(*present, *wanted),
        (Some(Observation::Exit(code)), _) => seen::exited(&own, *code),
        (Some(Observation::ProbeFailed(kind, times)), _) => {
            seen::probe_failed(&kind.name().to_ascii_lowercase(), &own, *times)
        }
        (Some(Observation::ProbePassed), _) => seen::PROBE_PASSED.into(),
        (Some(Observation::Silence(node)), _) => seen::silence(node),
        (Some(Observation::Taint(node, Some(seconds))), _) => {
            seen::toleration_ended(node, *seconds)
        }
        (Some(Observation::Taint(node, None)), _) => seen::not_tolerated(node),
        (Some(Observation::Load(Some(it))), _) => seen::load(&it.resource, it.percent, it.target),
        (Some(Observation::Load(None)), _) => seen::OTHER_COUNT.into(),
        (Some(Observation::Schedule), _) => seen::SCHEDULE.into(),
        (None, Action::Scheduled(_)) if told_count(scene, is_replayed) > 1 => {
            seen::SEVERAL_UNBOUND.into()
        }
        (None, Action::Scheduled(_)) => seen::UNBOUND.into(),
        (None, Action::Pulling(_) | Action::PullFailed(_)) => seen::assigned(&own),
        (None, Action::Started(_) | Action::StartedInit(_)) => seen::assigned(&own),
        (None, Action::Stopping | Action::Stopped) => seen::deleted(&own),
        (None, Action::Completed) if !act.is_about_pod() => seen::ENOUGH_SUCCEEDED.into(),
        (None, Action::Bound(_)) => seen::UNBOUND_CLAIM.into(),
        (None, _) => return None,
    };
    Some(message.plain(lang))
}

pub(super) const fn told_count(scene: &Scene, is_replayed: bool) -> u32 {
    if is_replayed { scene.count } else { scene.total }
}

fn change(named: &Named, action: &Action, lang: Lang) -> Message {
    let it = object(named, lang);
    match action {
        Action::Created => seen::new(kind_word(&named.id.kind, lang), &quoted(&named.name)),
        Action::Deleted | Action::Evicted | Action::Removed => seen::deleted(&it),
        Action::Scaled { to, .. } => seen::wants(&it, *to),
        Action::NewTemplate(_) => seen::new_template(&it),
        Action::Relabeled => seen::new_labels(&it),
        Action::Ready => seen::ready(&it),
        Action::NotReady => seen::not_ready(&it),
        Action::Completed => seen::completed(&it),
        Action::Failed(_) => seen::failed(&it),
        Action::ReadyReplicas(count) => seen::ready_count(&it, *count),
        Action::Endpoints { service, .. } => seen::new_endpoints(&quoted(service)),
        _ => seen::changed(&it),
    }
}

/// Returns what the actor of a scene did.
pub(super) fn did(scene: &Scene, is_replayed: bool, lang: Lang) -> String {
    let it = objects(scene, is_replayed, lang);
    let message = match &scene.act.action {
        Action::Created => did::created(&it),
        Action::Deleted => did::deleted(&it),
        Action::Evicted => did::evicted(&it),
        Action::Removed => did::removed(&it),
        Action::Scaled { from, to } => did::scaled(&it, *from, *to),
        Action::NewTemplate(Some(image)) => did::set_image(&it, &quoted(image)),
        Action::NewTemplate(None) => did::set_template(&it),
        Action::Relabeled => did::relabeled(&it),
        Action::Released => did::released(&it),
        Action::Adopted => did::adopted(&it),
        Action::Cordoned => did::cordoned(&it),
        Action::Uncordoned => did::uncordoned(&it),
        Action::Tainted(taint) => did::tainted(&it, short_taint(taint)),
        Action::Untainted(taint) => did::untainted(&it, short_taint(taint)),
        Action::NotReady => did::marked_not_ready(&it),
        Action::Ready => did::reported_ready(&it),
        Action::Completed => did::reported_completed(&it),
        Action::Failed(reason) => did::reported_failed(&it, &quoted(reason)),
        Action::Bound(volume) => did::bound(&it, &shorten(volume, 12)),
        Action::Endpoints { service, from, to } => did::endpoints(&quoted(service), *from, *to),
        Action::RulesSynced => did::synced_rules(&it),
        Action::Scheduled(_) if told_count(scene, is_replayed) > 1 => did::scheduled_each(&it),
        Action::Scheduled(node) => did::scheduled(node, &it),
        Action::Unschedulable(reason) => {
            // What follows is about preemption.
            did::found_no_node(&it, &quoted(reason.split(". ").next().unwrap_or_default()))
        }
        Action::Pulling(image) => did::pulls(&quoted(image)),
        Action::PullFailed(image) => did::could_not_pull(&quoted(image)),
        Action::StartedInit(container) => did::started_init(container),
        Action::Started(Some(image)) => did::pulled_and_started(&quoted(image)),
        Action::Started(None) => did::STARTED.into(),
        Action::NotStarted(reason) => did::could_not_start(&it, &quoted(reason)),
        Action::Exited => did::REPORTED_IT.into(),
        Action::Restarted => did::restarted(&it),
        Action::BackingOff => did::backs_off(&it),
        Action::Unready => did::KEEPS_NOT_READY.into(),
        Action::Killed => did::KILLED.into(),
        Action::Stopping => did::STOPPING.into(),
        Action::Stopped => did::STOPPED_AND_REMOVED.into(),
        _ => did::updated(&it),
    };
    message.plain(lang)
}

/// Returns a taint without the prefix that all of Kubernetes' own have.
fn short_taint(taint: &str) -> &str {
    taint.strip_prefix("node.kubernetes.io/").unwrap_or(taint)
}
