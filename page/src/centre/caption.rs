//! The caption above the stage: a rollout or the latest event, and the playback state.

use leptos::prelude::*;

use crate::derived::distinct;
use crate::page::{Centre, page};
use crate::text::{RichText, t};
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::Lang;
use orrery_view::clock::SeekTo;
use orrery_view::rollout::Rollout;
use orrery_view::story::TextSpan;
use orrery_view::subject::Subject;
use orrery_widgets::intent::Intent;

#[component]
pub fn Caption() -> impl IntoView {
    let page = page();
    // Someone who steps wants the step's event instead.
    let rollout = distinct(move || {
        let is_watched = page.store.playing.get() || page.store.traffic.is_on.get();
        let first = page.store.rollouts.with(|it| it.in_progress.first().cloned());
        first.filter(|_| is_watched && page.centre.get() == Centre::Placement)
    });
    let sentence = move || {
        let lang = page.lang.get();
        // During a walkthrough the map shows nothing else, so its title is the caption. The Raft
        // view can also be stepped through event by event.
        let by_events = page.centre.get() == Centre::Raft && !page.store.by_steps.get();
        let walkthrough_title = page.store.inspector.with(|view| {
            let view = view.as_ref().filter(|_| !by_events)?;
            let title = view.walkthrough.as_ref()?.title[lang as usize].clone();
            let is_prose = view.subject == Subject::Script;
            Some(vec![if is_prose { TextSpan::Strong(title) } else { TextSpan::Mono(title) }])
        });
        let progress = || {
            let Rollout { workload, ready, wanted } = rollout.get()?;
            Some(vec![TextSpan::Text(lang.rollout_progress(&workload.name, ready, wanted).into())])
        };
        walkthrough_title.or_else(progress).or_else(|| {
            page.store.last_event.with(|event| event.as_ref().map(|event| lang.event(event)))
        })
    };
    view! {
        <div class="caption">
            <PlaybackState/>
            <span class="caption__text">
                {move || sentence().map(|sentence| view! { <RichText sentence=sentence/> })}
            </span>
        </div>
    }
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
