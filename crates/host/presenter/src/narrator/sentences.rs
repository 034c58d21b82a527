//! Joins phrases into the sentences of a step, and into the headline of a story.

use smol_str::SmolStr;

use orrery_i18n::narrator::{self as texts, brief, labels};
use orrery_i18n::{Lang, Message, Texts, in_each, map, stored as kinds, story};
use orrery_ui_model::caption::emphasized;
use orrery_view::Bilingual;
use orrery_view::beat::BeatKind;
use orrery_view::story::{ActivityEvent, Actor, Census, Deciding, Sentence, StoryStep, TextSpan};
use orrery_view::subject::{Location, Part};

use super::act::{Act, Action, Observation};
use super::failover::words as failover;
use super::outline::{Outline, Scene};
use super::phrases;
use super::thread::{Root, Thread};

/// Returns the texts of a scene's step.
pub(super) fn step(scene: &Scene, is_replayed: bool) -> StoryStep {
    let act = &scene.act;
    let others = scene.objects.iter().filter(|it| **it != act.object);
    let objects = std::iter::once(&act.object).chain(others).map(|it| it.id.clone());
    let is_about_object = !matches!(act.action, Action::Failover(_) | Action::Happened(_));
    StoryStep {
        label: in_each(|lang| match act.failover() {
            Some(it) => failover::label(it, lang),
            None => label(act, lang).into(),
        }),
        revision: act.revision,
        text: in_each(|lang| caption(scene, is_replayed, lang)),
        heading: in_each(|lang| heading(scene, is_replayed, lang)),
        note: in_each(|lang| emphasized(&note(scene, is_replayed, lang))),
        objects: objects.filter(|_| is_about_object).collect(),
        is_failure: act.is_failure(),
        chosen_node: if let Action::Scheduled(node) = &act.action {
            Some(node.clone())
        } else {
            None
        },
        controller: phrases::controller(act),
        census: act.census.clone(),
        ..StoryStep::default()
    }
}

/// Returns the first step of a thread whose command wrote nothing.
pub(super) fn prologue(thread: &Thread) -> StoryStep {
    let (label, event) = match &thread.root {
        Root::Command(event @ ActivityEvent::Fault(_)) => (labels::FAULT, event.clone()),
        Root::Command(event) => (labels::COMMAND, event.clone()),
        _ if thread.query.is_some() => (labels::READ, ActivityEvent::Ran(thread.line.clone())),
        _ => (labels::COMMAND, ActivityEvent::Ran(thread.line.clone())),
    };
    let refusal = thread.query.as_ref().and_then(|it| match &it.trips.last()?.action {
        Action::Refused { reason, .. } => Some(phrases::quoted(reason)),
        _ => None,
    });
    let note = in_each(|lang| match (&thread.root, &refusal) {
        (Root::Line(program), Some(reason)) => texts::read_refused(program, reason).brief(lang),
        (Root::Line(program), None) if thread.query.is_some() => texts::read(program).brief(lang),
        (Root::Command(_), _) => thread.losses[lang].clone(),
        _ => String::new(),
    });
    let heading = in_each(|lang| story::event(&event, lang));
    StoryStep {
        label: label.map(SmolStr::new_static),
        text: in_each(|lang| joined([ended(heading[lang].clone()), emphasized(&note[lang])])),
        note: note.map(|it| emphasized(&it)),
        heading,
        is_failure: refusal.is_some(),
        ..StoryStep::default()
    }
}

/// Returns the last step of a story in which several programs have acted, or steps are left out.
/// It counts the pods of one workload, or else `all` that are ready and present.
pub(super) fn epilogue(
    outline: &Outline<'_>,
    census: Option<Census>,
    all: Option<(u32, u32)>,
) -> Option<StoryStep> {
    let mut watchers: Vec<Part> = Vec::new();
    for act in outline.scenes.iter().map(|it| &it.act).filter(|it| is_watched(it)) {
        let Location::Part(_, part) = act.program else { continue };
        watchers.extend((!watchers.contains(&part)).then_some(part));
    }
    let has_repeats = outline.scenes.iter().any(|it| it.total > it.count);
    if watchers.len() < 2 && outline.omitted == 0 && !(has_repeats && census.is_some()) {
        return None;
    }
    let outcome = in_each(|lang| {
        let count =
            census.as_ref().map(|it| texts::outcome(&it.workload.name, it.ready, it.wanted));
        let count = count.or(all.map(|(ready, total)| texts::outcome_of_all(ready, total)));
        let omitted = (outline.omitted > 0).then(|| texts::steps_omitted(outline.omitted));
        joined(count.into_iter().chain(omitted).map(|it| emphasized(&it.brief(lang))))
    });
    let lesson = in_each(|lang| match watchers.len() {
        0 | 1 => Sentence::new(),
        _ => {
            let text = texts::only_watches(&listed(&watchers, lang)).plain(lang);
            tinted(emphasized(&text), texts::WATCHES[lang], TextSpan::Watch)
        }
    });
    let has_outcome = !outcome[0].is_empty();
    Some(StoryStep {
        label: labels::OUTCOME.map(SmolStr::new_static),
        text: in_each(|lang| joined([outcome[lang].clone(), lesson[lang].clone()])),
        heading: if has_outcome { outcome } else { lesson.clone() },
        note: if has_outcome { lesson } else { Bilingual::default() },
        census,
        ..StoryStep::default()
    })
}

/// Returns some programs as the subject of a sentence.
fn listed(programs: &[Part], lang: Lang) -> String {
    let name = |part: &Part| match part {
        Part::Controllers => map::CONTROLLERS[lang].to_lowercase(),
        Part::Scheduler => map::SCHEDULER[lang].to_lowercase(),
        other => other.program().to_owned(),
    };
    let mut names: Vec<String> = programs.iter().map(name).collect();
    let last = names.pop().unwrap_or_default();
    texts::and(&names.join(", "), &last).plain(lang)
}

/// Returns the step that says what is wrong with an object, in the words of its diagnosis.
pub(crate) fn problem(object: &orrery_api::Object, cause: Bilingual) -> StoryStep {
    let named = super::census::named(object);
    let heading =
        in_each(|lang| emphasized(&texts::has_problem(&phrases::object(&named, lang)).plain(lang)));
    let note = cause.map(|it| ended(emphasized(&it)));
    StoryStep {
        label: labels::PROBLEM.map(SmolStr::new_static),
        text: in_each(|lang| joined([heading[lang].clone(), note[lang].clone()])),
        heading,
        note,
        objects: vec![named.id],
        is_failure: true,
        ..StoryStep::default()
    }
}

/// Returns the two sentences that sum a story up: how it began, and what says most about the rest.
/// Either may be empty.
pub(crate) fn headline(outline: &Outline<'_>, lang: Lang) -> [Sentence; 2] {
    let tell = |scene: &Scene| sentence(scene, lang);
    let key = outline.key_scene().map(tell);
    match outline.lead().map(|at| &outline.scenes[at]) {
        Some(first) if key.is_none() && is_stored_by_user(&first.act) => {
            [tell(first), emphasized(stored_note(&first.act)[lang])]
        }
        Some(first) => [tell(first), key.unwrap_or_default()],
        None => [ended(prologue(outline.thread).heading[lang].clone()), key.unwrap_or_default()],
    }
}

/// Returns a scene as one sentence, with all that it has in its thread.
pub(crate) fn sentence(scene: &Scene, lang: Lang) -> Sentence {
    ended(whole(scene, false, false, lang))
}

fn is_watched(act: &Act) -> bool {
    act.trips.iter().any(|it| it.kind == BeatKind::Watch)
}

fn is_stored_by_user(act: &Act) -> bool {
    act.is_by_user() && !act.is_failure()
}

/// Returns a scene as one sentence, without its full stop.
fn whole(scene: &Scene, is_replayed: bool, names_watch: bool, lang: Lang) -> Sentence {
    let act = &scene.act;
    if let Some(sentence) = without_actor(act, lang) {
        return sentence;
    }
    let did = phrases::did(scene, is_replayed, lang);
    if act.is_by_user() {
        return emphasized(&texts::you_did(&did).plain(lang));
    }
    let actor = phrases::actor(act, lang);
    let message = match phrases::seen(scene, is_replayed, lang) {
        Some(seen) if names_watch && is_watched(act) => texts::watched_and_did(&actor, &seen, &did),
        Some(seen) => texts::saw_and_did(&actor, &seen, &did),
        None => texts::acted(&actor, &did),
    };
    let sentence = tinted(emphasized(&message.plain(lang)), &actor, TextSpan::Actor);
    tinted(sentence, texts::WATCH_EVENT[lang], TextSpan::Watch)
}

/// Returns the sentence of an act in which its actor does nothing, or which words itself.
fn without_actor(act: &Act, lang: Lang) -> Option<Sentence> {
    let object = phrases::object(&act.object, lang);
    let message = match (&act.action, &act.program) {
        (Action::Happened(event), _) => return Some(story::event(event, lang)),
        (Action::Failover(it), _) => failover::sentence(it, lang),
        (Action::Stalled, Location::Part(_, Part::Scheduler)) => texts::no_scheduler(&object),
        (Action::Stalled, Location::Part(_, Part::Controllers)) => texts::no_controllers(&object),
        (Action::Stalled, Location::Part(node, _)) => texts::no_kubelet(node, &object),
        (Action::Refused { code, reason }, _) => {
            let requester = phrases::actor(act, lang).replacen("The ", "the ", 1);
            let text = if *code < 500 { texts::refused } else { texts::failed };
            // The sentence names the object already.
            let reason = orrery_api::Verbatim::from(reason.as_str()).without_subject().to_string();
            let text = text(&requester, &object, &phrases::quoted(&reason)).plain(lang);
            return Some(tinted(emphasized(&text), texts::API_SERVER[lang], TextSpan::Actor));
        }
        _ => return None,
    };
    Some(emphasized(&message.plain(lang)))
}

fn caption(scene: &Scene, is_replayed: bool, lang: Lang) -> Sentence {
    let act = &scene.act;
    let remark = match &act.actor {
        Actor::Client(program) if is_stored_by_user(act) => texts::sent(program).brief(lang),
        _ => remark_in(act, lang),
    };
    joined([ended(whole(scene, is_replayed, true, lang)), emphasized(&remark)])
}

fn heading(scene: &Scene, is_replayed: bool, lang: Lang) -> Sentence {
    let act = &scene.act;
    if let Some([heading, _]) = in_brief(scene, is_replayed, lang) {
        return emphasized(&heading);
    }
    let seen =
        phrases::seen(scene, is_replayed, lang).filter(|_| without_actor(act, lang).is_none());
    match seen {
        Some(seen) => emphasized(&texts::saw(&phrases::actor(act, lang), &seen).plain(lang)),
        None => whole(scene, is_replayed, false, lang),
    }
}

fn note(scene: &Scene, is_replayed: bool, lang: Lang) -> String {
    let act = &scene.act;
    let has_seen = phrases::seen(scene, is_replayed, lang).is_some();
    let note = match (without_actor(act, lang), in_brief(scene, is_replayed, lang)) {
        (_, Some([_, note])) => note,
        (None, _) if act.is_by_user() => stored_note(act)[lang].to_owned(),
        (None, _) if has_seen => texts::it_did(&phrases::did(scene, is_replayed, lang)).plain(lang),
        _ => remark_in(act, lang),
    };
    // The note of a start names an image, which the other pods need not share.
    let in_all = match act.action {
        Action::Started(_) => texts::pods_in_all(scene.total),
        // Each repetition has other numbers.
        Action::Scaled { .. } | Action::Endpoints { .. } => texts::first_step_of(scene.total),
        // The thread counts only the rewrites that it has caused alone.
        Action::RulesSynced => texts::ON_EACH_MACHINE.into(),
        _ if act.is_failure() && act.is_about_pod() => texts::in_all_pods(scene.total),
        _ => texts::in_all(scene.total),
    };
    match scene.total > 1 && !phrases::is_counted(&act.action) && act.failover().is_none() {
        true => format!("{note} {}", in_all.plain(lang)).trim().to_owned(),
        false => note,
    }
}

/// Returns the heading and the note of the commonest steps, which are shorter than their sentences.
fn in_brief(scene: &Scene, is_replayed: bool, lang: Lang) -> Option<[String; 2]> {
    let act = &scene.act;
    let actor = phrases::actor(act, lang);
    let pod = phrases::short(&act.object);
    let is_one = phrases::told_count(scene, is_replayed) == 1;
    let lines: [Message; 2] = match &act.action {
        _ if !act.is_about_pod() || act.is_by_user() => return None,
        Action::Scheduled(node) if is_one => [brief::chose(node), reason(act.deciding?).into()],
        Action::Scheduled(_) => [brief::placed(scene.total), brief::ONE_BY_ONE.into()],
        Action::Started(None) => [brief::started(&actor, &pod), brief::HAD_IMAGE.into()],
        Action::Started(Some(image)) => {
            [brief::started(&actor, &pod), brief::pulled(&phrases::quoted(image))]
        }
        Action::Stopped => [brief::stopped(&actor, &pod), brief::REMOVED.into()],
        Action::Ready if act.observation.is_some() => [brief::is_ready(&pod), brief::PROBED.into()],
        Action::Ready => [brief::is_ready(&pod), brief::REPORTED.into()],
        _ => return None,
    };
    Some(lines.map(|it| it.plain(lang)))
}

const fn reason(deciding: Deciding) -> Texts {
    match deciding {
        Deciding::Emptiest => brief::EMPTIEST,
        Deciding::Preferred => brief::PREFERRED,
        Deciding::Spread => brief::SPREAD,
        Deciding::Balance => brief::BALANCE,
        Deciding::Image => brief::IMAGE,
        Deciding::OnlyOne => brief::ONLY_ONE,
        Deciding::Drawn => brief::DRAWN,
    }
}

fn stored_note(act: &Act) -> Texts {
    if act.is_terminating { texts::MARKED } else { texts::STORED }
}

fn remark_in(act: &Act, lang: Lang) -> String {
    let of_failover = act.failover().and_then(|it| failover::remark(it, lang));
    let remark = of_failover.or_else(|| of_image(act)).or_else(|| remark(act).map(Message::from));
    remark.map_or_else(String::new, |it| it.plain(lang))
}

/// Says of an image that is pulled that it is only assumed to exist, or which one may be meant.
fn of_image(act: &Act) -> Option<Message> {
    match &act.action {
        Action::Pulling(image) | Action::Started(Some(image)) => {
            orrery_diagnosis::is_assumed_image(image).then(|| texts::IMAGE_IS_ASSUMED.into())
        }
        Action::PullFailed(image) => {
            Some(texts::image_is_typo(&orrery_diagnosis::meant_image(image)?))
        }
        _ => None,
    }
}

/// Returns what a learner should notice about an act.
fn remark(act: &Act) -> Option<Texts> {
    match (&act.action, &act.observation) {
        (Action::Created, Some(Observation::Count { present: 1.., .. })) if is_replacement(act) => {
            Some(texts::KEEPS_THE_COUNT)
        }
        (Action::Created, _) if act.is_about_pod() => Some(texts::ONLY_A_RECORD),
        (Action::Scheduled(_), _) => Some(texts::STARTS_NOTHING),
        (Action::Ready, _) if act.census.is_some() => Some(texts::COUNTS_FOLLOW),
        (Action::Ready, _) if act.is_about_pod() => Some(texts::ONLY_NOW),
        (Action::Scaled { from: 0, .. }, Some(Observation::Change(_, Action::NewTemplate(_)))) => {
            Some(texts::HAS_TEMPLATE)
        }
        (
            Action::Scaled { from, to },
            Some(Observation::Change(other, Action::ReadyReplicas(1..))),
        ) if to < from && *other != act.object => Some(texts::OLD_CAN_GO),
        (Action::Deleted, _) if is_collector(&act.actor) => Some(texts::GOES_WITH_OWNER),
        (Action::Released, _) => Some(texts::NO_LONGER_MATCHES),
        (Action::Tainted(taint), _) if taint.ends_with("NoExecute") => Some(texts::MUST_LEAVE),
        (Action::Stalled, _) => Some(texts::CHAIN_ENDS),
        _ => None,
    }
}

fn is_collector(actor: &Actor) -> bool {
    matches!(actor, Actor::Controller(name) if name.trim_start_matches("generic-") == "garbage-collector")
}

fn is_replacement(act: &Act) -> bool {
    let is_loss = |it: &Action| matches!(it, Action::Deleted | Action::Evicted | Action::Removed);
    act.trips.iter().any(|it| it.kind == BeatKind::Watch && is_loss(&it.action))
}

fn label(act: &Act, lang: Lang) -> &str {
    let texts = match &act.action {
        Action::Refused { .. } => labels::REFUSED,
        Action::Cordoned | Action::Uncordoned => labels::CORDON,
        Action::Released => labels::RELEASE,
        Action::Evicted => labels::EVICT,
        _ if act.is_by_user() => labels::SEND,
        Action::Created if act.is_about_pod() => labels::PODS,
        Action::Created => return kinds::short_kind(&act.object.id.kind, lang),
        Action::Deleted | Action::Removed => labels::DELETE,
        Action::Scaled { from, to } if to > from => labels::SCALE_UP,
        Action::Scaled { .. } => labels::SCALE_DOWN,
        Action::Tainted(_) | Action::Untainted(_) => labels::TAINT,
        Action::NotReady => labels::NOT_READY,
        Action::Ready => labels::READY,
        Action::Completed => labels::COMPLETE,
        Action::Bound(_) => labels::BIND,
        Action::Endpoints { .. } => labels::ENDPOINTS,
        Action::RulesSynced => labels::RULES,
        Action::Scheduled(_) | Action::Unschedulable(_) => labels::SCHEDULE,
        Action::Pulling(_) | Action::PullFailed(_) => labels::PULL,
        Action::StartedInit(_) => labels::INIT,
        Action::Started(_) | Action::NotStarted(_) => labels::START,
        Action::Happened(ActivityEvent::Began(_)) => labels::START,
        Action::Exited => labels::EXIT,
        Action::Restarted => labels::RESTART,
        Action::BackingOff => labels::BACK_OFF,
        Action::Unready | Action::Killed => labels::PROBE,
        Action::Stopping | Action::Stopped => labels::STOP,
        Action::Happened(ActivityEvent::Ended(_)) => labels::STOP,
        Action::Happened(_) => labels::FAULT,
        Action::Failed(_) | Action::Stalled => labels::PROBLEM,
        _ => labels::CHANGE,
    };
    texts[lang]
}

/// Returns a sentence with its full stop.
pub(crate) fn ended(mut sentence: Sentence) -> Sentence {
    let last = sentence.iter().rev().find_map(|span| span.text().chars().next_back());
    if last.is_some_and(|it| !matches!(it, '.' | '…' | '?')) {
        sentence.push(TextSpan::Text(".".into()));
    }
    sentence
}

/// Joins the sentences that are not empty.
pub(crate) fn joined(sentences: impl IntoIterator<Item = Sentence>) -> Sentence {
    let mut all = Sentence::new();
    for mut sentence in sentences {
        sentence.retain(|span| !span.text().is_empty());
        if !all.is_empty() && !sentence.is_empty() {
            all.push(TextSpan::Text(" ".into()));
        }
        all.append(&mut sentence);
    }
    all
}

/// Gives the first occurrence of `words` in a sentence's plain text a color.
fn tinted(mut sentence: Sentence, words: &str, tint: fn(SmolStr) -> TextSpan) -> Sentence {
    let parts = sentence.iter().enumerate().find_map(|(at, span)| {
        let TextSpan::Text(text) = span else { return None };
        let (before, after) = text.split_once(words)?;
        Some((
            at,
            [TextSpan::Text(before.into()), tint(words.into()), TextSpan::Text(after.into())],
        ))
    });
    if let Some((at, parts)) = parts {
        sentence.splice(at..=at, parts);
    }
    sentence
}
