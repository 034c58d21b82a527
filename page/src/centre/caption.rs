//! The caption: the one sentence above the picture, and its buttons. The engine chooses both.

use leptos::prelude::*;

use super::CentreContext;
use crate::close_up::zoom_component;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::icons::Icon;
use crate::page::Centre;
use crate::text::RichText;
use crate::widgets::{Button, ButtonKind};
use crate::{story, url, workspace};
use orrery_i18n::{caption as texts, diagnosis, narrator, pod_card, timebar};
use orrery_ui_model::caption::emphasized;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::caption::{CaptionButton, CaptionKind};
use orrery_view::clock::SeekTo;
use orrery_view::close_up::Component;
use orrery_view::format::columns;
use orrery_view::story::{Sentence, StoryAction, plain};
use orrery_view::subject::Subject;

#[component]
pub fn Caption() -> impl IntoView {
    let cx: CentreContext = context();
    let caption = cx.store.caption;
    let kind = memo(move || caption.with(|it| it.kind));
    let sentence = memo(move || {
        let own = (kind.get() == CaptionKind::Empty).then(|| before_first_command(cx)).flatten();
        own.unwrap_or_else(|| caption.with(|it| cx.lang.get().pick(&it.text).clone()))
    });
    let text = memo(move || sentence.with(|it| plain(it)));
    let number = memo(move || caption.with(|it| it.number));
    let number = move || {
        let (number, total) = number.get()?;
        let text = texts::step_of(number, total).text(cx.lang.get());
        let is_failure = kind.get() == CaptionKind::FailedStep;
        Some(
            view! { <span class="caption__step" class:caption__step--failed=is_failure>{text}</span> },
        )
    };
    let warning = move || {
        let is_fault = kind.get() == CaptionKind::Fault;
        is_fault.then(|| view! { <span class="caption__fault"><Icon name="warning"/></span> })
    };
    let is_announced = move || matches!(kind.get(), CaptionKind::Step | CaptionKind::FailedStep);
    // A button keeps the focus while only its argument changes.
    let buttons = move || {
        caption.with(|it| it.buttons.iter().map(std::mem::discriminant).collect::<Vec<_>>())
    };
    let of_kind = move |kind| {
        let is_its = move |it: &&CaptionButton| std::mem::discriminant(*it) == kind;
        button(cx, memo(move || caption.with(|it| it.buttons.iter().find(is_its).cloned())))
    };
    let last_work = move || workspace::last_work::button(cx.to());
    view! {
        <div class="caption">
            {number}
            {warning}
            <div class="caption__text" aria-live=move || if is_announced() { "polite" } else { "off" }>
                <p class="caption__sentence" title=text style=move || format!("--columns:{}", columns(&text.get()))>
                    {move || view! { <RichText sentence=sentence.get()/> }}
                </p>
            </div>
            <For each=buttons key=|kind| *kind children=of_kind/>
            {move || (kind.get() == CaptionKind::Empty).then(last_work)}
            <Rewound/>
            {crate::player::detour::way_back(cx.to())}
        </div>
    }
}

/// Returns what only the page knows: that it has an Apply button, or that its engine is not up.
fn before_first_command(cx: CentreContext) -> Option<Sentence> {
    let store = cx.store;
    let lang = cx.lang.get();
    let is_new = store.applied.with(Vec::is_empty) && cx.engine.queued.with(Vec::is_empty);
    let has_apply = url::shows_editor(*cx)
        && cx.centre.get() != Centre::Raft
        && !cx.mode.has_lesson()
        && !store.tutorial.is_reading();
    match is_new && has_apply {
        true => Some(emphasized(texts::INVITATION[lang])),
        false => store
            .caption
            .with(|it| it.text[0].is_empty())
            .then(|| emphasized(timebar::STATE_BOOTING[lang])),
    }
}

fn button(cx: CentreContext, button: Memo<Option<CaptionButton>>) -> AnyView {
    let Some(first) = button.get_untracked() else { return ().into_any() };
    let label = move || {
        let lang = cx.lang.get();
        Some(match button.get()? {
            CaptionButton::StepThrough(_) => narrator::STEP_THROUGH[lang].to_owned(),
            CaptionButton::Why(_) => texts::WHY[lang].to_owned(),
            CaptionButton::WhyNode(node) => texts::why_node(&node).brief(lang),
            CaptionButton::LookInside(_) => pod_card::ZOOM[lang].to_owned(),
            CaptionButton::InsideEtcd(_) => narrator::write::INSIDE_ETCD[lang].to_owned(),
            CaptionButton::SingleMessages(_) => narrator::write::SINGLE_MESSAGES[lang].to_owned(),
            CaptionButton::OpenRaft => narrator::write::OPEN_RAFT[lang].to_owned(),
            CaptionButton::AllSteps => texts::ALL_STEPS[lang].to_owned(),
            CaptionButton::Skip(_) => texts::SKIP[lang].to_owned(),
            CaptionButton::Interrupt(_) => diagnosis::INTERRUPT[lang].to_owned(),
        })
    };
    let (id, icon) = match first {
        CaptionButton::StepThrough(_) => ("step-through", "step-forward"),
        CaptionButton::Skip(_) => ("skip-wait", "right"),
        CaptionButton::Interrupt(_) => ("interrupt-wait", "close"),
        CaptionButton::Why(_) => ("caption-why", "zoom-in"),
        CaptionButton::InsideEtcd(_) => ("inside-etcd", "disk"),
        CaptionButton::SingleMessages(_) => ("single-messages", "steps"),
        CaptionButton::OpenRaft => ("open-raft", "crown"),
        _ => ("caption-more", "zoom-in"),
    };
    let zooms = matches!(first, CaptionButton::WhyNode(_) | CaptionButton::LookInside(_));
    let is_shown = memo(move || !zooms || cx.store.component.with(Option::is_none));
    let on_click = move |_| button.get_untracked().into_iter().for_each(|it| press(cx, it));
    let is_main = matches!(first, CaptionButton::StepThrough(_));
    let kind = if is_main { ButtonKind::Primary } else { ButtonKind::Plain };
    view! {
        <Show when=move || is_shown.get()>
            <Button id=id kind=kind icon=icon on_click=on_click><span class="caption__label">{label}</span></Button>
        </Show>
    }
    .into_any()
}

fn press(cx: CentreContext, button: CaptionButton) {
    match button {
        CaptionButton::StepThrough(subject) => story::step_through(cx.to(), subject),
        CaptionButton::Why(object) => story::explain(cx.to(), &object),
        CaptionButton::WhyNode(_) => zoom_component(cx.to(), Component::Scheduler),
        CaptionButton::LookInside(component) => zoom_component(cx.to(), component),
        CaptionButton::InsideEtcd(revision) => {
            story::follow_write(cx.to(), Subject::Write(revision))
        }
        CaptionButton::SingleMessages(revision) => {
            story::follow_write(cx.to(), Subject::WriteMessages(revision))
        }
        CaptionButton::OpenRaft => {
            cx.send(Intent::Story(StoryAction::HandToRaft));
            cx.show_view(Centre::Raft);
        }
        CaptionButton::AllSteps => story::show_all_steps(cx.to()),
        CaptionButton::Skip(wait) => cx.send(Intent::SkipAhead(wait)),
        CaptionButton::Interrupt(shell) => cx.send(Intent::Shell(shell, ShellInput::Interrupt)),
    }
}

/// The button that jumps to the present, shown while paused in the past.
#[component]
fn Rewound() -> impl IntoView {
    let cx: CentreContext = context();
    let is_shown = distinct(move || {
        cx.store.clock.with(|it| it.is_rewound() && !it.playing)
            && !cx.mode.has_story()
            && !cx.mode.has_lesson()
    });
    view! {
        <Show when=move || is_shown.get()>
            <span class="rewound" data-tip=move || timebar::REWOUND_HINT[cx.lang.get()]>
                <Button icon="return" on_click=move |_| cx.send(Intent::Seek(SeekTo::Now))>
                    <span class="caption__label">{crate::text::t(&timebar::BACK_TO_NOW)}</span>
                </Button>
            </span>
        </Show>
    }
}
