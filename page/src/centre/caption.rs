//! The caption above the stage: a countdown, a rollout or the latest event, and the playback state.

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::page::{Centre, Page, page};
use crate::panel::{blocks, panel_memo};
use crate::text::{RichText, t};
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::SeekTo;
use orrery_view::pod::PodDisplayState;
use orrery_view::rollout::Rollout;
use orrery_view::story::TextSpan;
use orrery_view::subject::Subject;

#[component]
pub fn Caption() -> impl IntoView {
    let page = page();
    let rollout = distinct(move || {
        let first = page.store.rollouts.with(|it| it.in_progress.first().cloned());
        first.filter(|_| page.centre.get() == Centre::Cluster)
    });
    // Someone who steps wants the step's event instead.
    let is_watched = memo(move || page.store.playing.get() || page.store.traffic.is_on.get());
    let is_unguided = move || page.centre.get() != Centre::Raft && !page.store.is_guided();
    let outlook = panel_memo(page, move || is_unguided().then_some(Topic::Outlook));
    let has_outlook = memo(move || outlook.with(|panel| !panel.blocks.is_empty()));
    let is_stepping = memo(move || page.store.step.with(|step| !step.parts.is_empty()));
    let ready = memo(move || {
        let (ready, all) = is_unguided().then(|| ready_pods(page))??;
        Some(page.lang.get().ready_pods(ready, all))
    });
    let of_app = memo(move || {
        let is_shown = page.centre.get() == Centre::App && (is_watched.get() || !is_stepping.get());
        let text = page.store.app.with(|it| page.lang.get().pick(&it.caption).clone());
        (is_shown && !text.is_empty()).then(|| with_names(&text))
    });
    let sentence = move || {
        let lang = page.lang.get();
        // During a walkthrough the map shows nothing else, so its title is the caption. The Raft
        // view can also be stepped through event by event.
        let by_events = page.centre.get() == Centre::Raft && !page.store.by_steps.get();
        let walkthrough_title = page.store.inspector.with(|view| {
            let view = view.as_ref().filter(|_| !by_events)?;
            let title = view.walkthrough.as_ref()?.title[lang].clone();
            // The player has a lesson's title.
            Some(Vec::from_iter((view.subject != Subject::Script).then_some(TextSpan::Mono(title))))
        });
        let progress = || {
            let Rollout { workload, ready, wanted } = rollout.get()?;
            Some(vec![TextSpan::Text(lang.rollout_progress(&workload.name, ready, wanted).into())])
        };
        walkthrough_title
            .or_else(|| of_app.get())
            .or_else(|| progress().filter(|_| is_watched.get()))
            .or_else(|| {
                page.store.last_event.with(|event| event.as_ref().map(|event| lang.event(event)))
            })
            .or_else(progress)
            .or_else(|| Some(vec![TextSpan::Text(ready.get()?.into())]))
    };
    view! {
        <div class="caption">
            <PlaybackState/>
            <div class="caption__text">
                <Show when=move || !has_outlook.get() || is_stepping.get()>
                    {move || sentence().map(|sentence| view! { <RichText sentence=sentence/> })}
                </Show>
                {move || (!is_stepping.get()).then(|| blocks::all(page, outlook.get().blocks))}
            </div>
        </div>
    }
}

/// Splits a text in which backticks enclose names.
pub fn with_names(text: &str) -> Vec<TextSpan> {
    let span = |(at, part): (usize, &str)| match at % 2 {
        0 => TextSpan::Text(part.into()),
        _ => TextSpan::Mono(part.into()),
    };
    text.split('`').enumerate().map(span).collect()
}

/// Counts the user's ready pods and all of them, if there are any and the map shows them all.
pub fn ready_pods(page: Page) -> Option<(u32, u32)> {
    page.store.revision.track();
    let [mut ready, mut all] = [0, 0];
    page.store.picture.with_value(|picture| {
        for pod in picture.pods.values().filter(|pod| !pod.is_system()) {
            ready += u32::from(pod.look == PodDisplayState::Ready);
            all += u32::from(!matches!(
                pod.look,
                PodDisplayState::Succeeded | PodDisplayState::Terminating
            ));
        }
    });
    (all > 0 && !page.store.is_large.get()).then_some((ready, all))
}

/// The playback state (booting, seeking, playing or paused) as a label and a shape.
#[component]
fn PlaybackState() -> impl IntoView {
    let page = page();
    let clock = page.store.clock;
    let state = distinct(move || {
        clock.with(|clock| (clock.playing, clock.is_rewound(), clock.seeking_percent))
    });
    let booting = distinct(move || clock.with(|clock| clock.booting));
    let class = move || match state.get() {
        (_, _, Some(_)) => "caption__state caption__state--seeking",
        (true, _, _) => "caption__state caption__state--playing",
        (false, true, _) => "caption__state caption__state--rewound",
        (false, false, _) => "caption__state",
    };
    let label = move || {
        let lang = page.lang.get();
        match state.get() {
            _ if booting.get() => lang.state_booting().to_string(),
            (_, _, Some(percent)) => lang.seeking(percent),
            (true, _, _) => lang.state_playing().to_string(),
            (false, _, _) => lang.state_paused().to_string(),
        }
    };
    view! { <span class=class>{label}</span> }
}

/// The button that jumps to the present, shown while paused in the past.
#[component]
pub fn Rewound() -> impl IntoView {
    let page = page();
    let clock = page.store.clock;
    let behind = distinct(move || {
        clock.with(|clock| {
            let rewound = clock.is_rewound() && !clock.playing;
            rewound.then(|| clock.position_end - clock.position)
        })
    });
    let tip = move || {
        let lang = page.lang.get();
        let events = behind.get().unwrap_or(0);
        format!("{}. {}", lang.rewound_by(events), lang.rewound_hint())
    };
    view! {
        <Show when=move || behind.get().is_some()>
            <span class="rewound" data-tip=tip>
                <Button
                    kind=ButtonKind::Quiet
                    icon="return"
                    on_click=move |_| page.send(Intent::Seek(SeekTo::Now))
                >
                    {t(Lang::back_to_now)}
                </Button>
            </span>
        </Show>
    }
}
