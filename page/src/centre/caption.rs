//! The caption: the one sentence above the picture, and the button that goes with it.

use std::time::Duration;

use leptos::prelude::*;

use crate::close_up::zoom_component;
use crate::derived::{distinct, memo};
use crate::page::{Centre, Page, page};
use crate::panel::{blocks, panel_memo};
use crate::text::RichText;
use crate::widgets::Button;
use crate::{story, url};
use orrery_i18n::{caption as texts, pod_card, story as story_texts, timebar};
use orrery_ui_model::caption::{emphasized, pods_state};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::SeekTo;
use orrery_view::close_up::Component;
use orrery_view::format::columns;
use orrery_view::stored::CommandEffects;
use orrery_view::story::{ActivityEvent, Sentence, plain};
use orrery_view::subject::ObjectId;
use orrery_view::timebar::{Marker, MarkerKind};
use orrery_view::walkthrough::{Step, StepContent};

/// The simulated time for which the caption says what the user has just done.
const RECENT: Duration = Duration::from_secs(5);

/// What the sentence is chosen by, as signals that rarely change.
#[derive(Clone, Copy)]
struct Situation {
    /// The current step of a story or a trace. The player shows those of a lesson.
    step: Memo<Option<Step>>,
    /// Whether the user has stepped to one event.
    is_stepping: Memo<bool>,
    is_booting: ReadSignal<bool>,
    requests_fail: ReadSignal<bool>,
    /// The command or the fault of the last seconds.
    recent: ReadSignal<Option<Marker>>,
}

impl Situation {
    fn new(page: Page, current: Memo<Option<usize>>) -> Self {
        let store = page.store;
        let now = move || store.clock.with(|clock| clock.time);
        Self {
            step: memo(move || {
                let at = current.get()?;
                let step = story::with_steps(page, |steps| steps.get(at).cloned());
                step.filter(|it| !matches!(it.content, StepContent::Lesson(_)))
            }),
            is_stepping: memo(move || {
                store.step.with(|it| !it.parts.is_empty()) && store.last_event.with(Option::is_some)
            }),
            is_booting: distinct(move || store.clock.with(|clock| clock.booting)),
            requests_fail: distinct(move || {
                store.traffic.is_on.get()
                    && store.traffic.last_failure.get() > 0
                    && store.lanes.with(|it| it.requests.has_recent_failure(now()))
            }),
            recent: distinct(move || {
                // A lesson explains its own commands, and hides those that set it up.
                if store.has_lesson() {
                    return None;
                }
                let now = now();
                let lanes = store.lanes.get();
                let mut recent = lanes.markers.iter().rev().take_while(|it| now < it.at + RECENT);
                recent.find(|it| it.at <= now && it.kind <= MarkerKind::Fault).cloned()
            }),
        }
    }
}

#[component]
pub fn Caption() -> impl IntoView {
    let page = page();
    let current = story::current(page);
    let situation = Situation::new(page, current);
    let Situation { step, is_stepping, .. } = situation;
    let outlook = panel_memo(page, move || {
        let is_guided = page.store.is_guided() || page.store.has_trace() || is_stepping.get();
        (page.centre.get() != Centre::Raft && !is_guided).then_some(Topic::Outlook)
    });
    let has_outlook = memo(move || outlook.with(|panel| !panel.blocks.is_empty()));
    let sentence = memo(move || sentence(page, situation));
    let text = memo(move || sentence.with(|it| plain(it)));
    let number = move || {
        let is_failure = step.with(|it| it.as_ref().map(Step::is_failure))?;
        let total = story::with_steps(page, |steps| steps.len());
        let text = texts::step_of(current.get()? + 1, total).text(page.lang.get());
        Some(
            view! { <span class="caption__step" class:caption__step--failed=is_failure>{text}</span> },
        )
    };
    let content = move || {
        match has_outlook.get() {
        true => (move || blocks::all(page, outlook.get().blocks)).into_any(),
        false => view! {
            <p class="caption__sentence" title=text style=move || format!("--columns:{}", columns(&text.get()))>
                {move || view! { <RichText sentence=sentence.get()/> }}
            </p>
        }
        .into_any(),
    }
    };
    let is_announced = memo(move || page.store.has_trace() || is_stepping.get());
    view! {
        <div class="caption">
            {number}
            <div class="caption__text" aria-live=move || if is_announced.get() { "polite" } else { "off" }>
                {content}
            </div>
            {move || step.get().and_then(|step| step_button(page, &step))}
            <Rewound/>
        </div>
    }
}

fn sentence(page: Page, situation: Situation) -> Sentence {
    let lang = page.lang.get();
    let store = page.store;
    if let Some(step) = situation.step.get() {
        return step.story().map_or_else(
            || story_texts::step(&step.content, lang),
            |it| emphasized(&it.text[lang]),
        );
    }
    if situation.is_booting.get() {
        let invitation = invitation(page).filter(|_| page.engine.queued.with(Vec::is_empty));
        return invitation.unwrap_or_else(|| emphasized(timebar::STATE_BOOTING[lang]));
    }
    if situation.is_stepping.get() || page.centre.get() == Centre::Raft || store.has_trace() {
        return store.last_event.get().map(|event| of_event(page, &event)).unwrap_or_default();
    }
    if page.centre.get() == Centre::App {
        let text = store.app.with(|it| it.caption[lang].clone());
        if !text.is_empty() {
            return emphasized(&text);
        }
    }
    let state = of_state(page, situation);
    match situation.requests_fail.get() {
        true => [emphasized(&format!("{} ", texts::REQUESTS_FAIL[lang])), state].concat(),
        false => state,
    }
}

/// Says what the user has just done, or else how the pods are.
fn of_state(page: Page, situation: Situation) -> Sentence {
    let lang = page.lang.get();
    let store = page.store;
    let recent = situation.recent.get();
    if let Some(fault) = recent.as_ref().filter(|it| matches!(it.deed, ActivityEvent::Fault(_))) {
        return story_texts::event(&fault.deed, lang);
    }
    if let Some(text) = crate::network::caption(page).filter(|_| recent.is_none()) {
        return emphasized(&text);
    }
    // The API server knows nothing of a failure in kubectl itself.
    if let Some(Marker { deed: event @ ActivityEvent::Did(_), .. }) = &recent
        && !store.clock.with(|clock| clock.is_rewound())
        && store.stored.command.with(|it| it.as_ref().is_none_or(|it| !it.is_refused()))
    {
        return story_texts::event(event, lang);
    }
    if let Some(overview) = store.overview.get() {
        return emphasized(&orrery_i18n::overview::sentence(&overview, lang));
    }
    store.revision.track();
    let rollouts = store.rollouts.get();
    let pods = store.picture.with_value(|picture| pods_state(picture, &rollouts, lang));
    let command = store.stored.command.get().filter(|command| match &pods {
        _ if store.has_lesson() => false,
        // The count of pods says more than the write that changed it.
        Some(_) => recent.is_some() && !changes_pods(command),
        // A tutorial's reader takes longer than a few seconds.
        None => recent.is_some() || command.wrote() || page.embed || store.tutorial.is_reading(),
    });
    let command = command.map(|it| orrery_i18n::stored::sentence(&it, lang));
    command
        .or(pods)
        .map(|text| emphasized(&text))
        .or_else(|| invitation(page))
        .unwrap_or_else(|| emphasized(texts::NO_PODS[lang]))
}

fn changes_pods(command: &CommandEffects) -> bool {
    let runs_pods = |id: &ObjectId| id.keeps_pods() || matches!(&*id.kind, "Pod" | "Job");
    !command.is_refused()
        && command.objects.iter().any(|(id, effect)| effect.is_write() && runs_pods(id))
}

fn of_event(page: Page, event: &ActivityEvent) -> Sentence {
    let lang = page.lang.get();
    let mut sentence = story_texts::event(event, lang);
    let pod = page.store.step.with(|step| step.changed.first()?.object().cloned());
    if let Some(pod) = pod.filter(|_| event.omits_its_pod()) {
        sentence.extend(emphasized(&texts::of_pod(&pod.name).brief(lang)));
    }
    sentence
}

/// Invites the first Apply, where that button is.
fn invitation(page: Page) -> Option<Sentence> {
    let is_new = page.store.applied.with(Vec::is_empty) && !page.store.has_lesson();
    (url::shows_editor(page) && is_new && page.centre.get() != Centre::Raft)
        .then(|| emphasized(texts::INVITATION[page.lang.get()]))
}

/// Renders the button that says more about a step, if there is more.
fn step_button(page: Page, step: &Step) -> Option<AnyView> {
    let lang = page.lang.get();
    let Some(content) = step.story() else {
        return Some(button(texts::ALL_STEPS[lang], Box::new(move || story::show_all_steps(page))));
    };
    let object = content.object.clone();
    if content.is_failure {
        return Some(button(texts::WHY[lang], Box::new(move || story::explain(page, &object))));
    }
    let label = content.chosen_node.as_ref().map(|node| texts::why_node(node).brief(lang));
    look_inside(page, step, label.as_deref().unwrap_or(pod_card::ZOOM[lang]))
}

/// Renders the button that opens the component of a step, unless it is open.
pub fn look_inside(page: Page, step: &Step, label: &str) -> Option<AnyView> {
    let all = || step.locations.iter().filter_map(Component::at);
    // Every other component talks to the API server too.
    let actor = all().find(|it| !matches!(it, Component::Apiserver | Component::Etcd));
    let component = actor.or_else(|| all().next())?;
    let is_open = page.store.component.with(Option::is_some);
    let open = move || zoom_component(page, component.clone());
    (!is_open).then(|| button(label, Box::new(open)))
}

fn button(label: &str, on_click: Box<dyn Fn() + Send + Sync>) -> AnyView {
    let label = label.to_owned();
    view! {
        <Button icon="zoom-in" on_click=move |_| on_click()>
            <span class="caption__label">{label}</span>
        </Button>
    }
    .into_any()
}

/// The button that jumps to the present, shown while paused in the past.
#[component]
fn Rewound() -> impl IntoView {
    let page = page();
    let store = page.store;
    let is_shown = distinct(move || {
        store.clock.with(|it| it.is_rewound() && !it.playing)
            && !store.has_trace()
            && !store.has_lesson()
    });
    view! {
        <Show when=move || is_shown.get()>
            <span class="rewound" data-tip=move || timebar::REWOUND_HINT[page.lang.get()]>
                <Button icon="return" on_click=move |_| page.send(Intent::Seek(SeekTo::Now))>
                    <span class="caption__label">{crate::text::t(&timebar::BACK_TO_NOW)}</span>
                </Button>
            </span>
        </Show>
    }
}
