//! The caption above the stage: the latest event and the playback state.

use leptos::prelude::*;

use crate::page::page;
use crate::steady::steady;
use crate::text::{Words, t};
use crate::widgets::{Button, ButtonKind};
use orrery_view::intent::{Intent, SeekTo};
use orrery_view::story::Bit;
use orrery_view::subject::Subject;
use orrery_view::words::Lang;

#[component]
pub fn Caption() -> impl IntoView {
    let page = page();
    let sentence = move || {
        let lang = page.lang.get();
        // During a walkthrough the map shows nothing else, so its title is the caption.
        let followed = page.board.inspector.with(|view| {
            let view = view.as_ref()?;
            let title = view.story.as_ref()?.title[lang as usize].clone();
            let is_prose = view.subject == Subject::Script;
            Some(vec![if is_prose { Bit::Strong(title) } else { Bit::Mono(title) }])
        });
        followed.or_else(|| page.board.deed.with(|deed| deed.as_ref().map(|deed| lang.deed(deed))))
    };
    view! {
        <div class="caption">
            <State/>
            <span class="caption__text">
                {move || sentence().map(|sentence| view! { <Words sentence=sentence/> })}
            </span>
        </div>
    }
}

/// The playback state (booting, seeking, playing or paused) as a label and a shape.
#[component]
fn State() -> impl IntoView {
    let page = page();
    let clock = page.board.clock;
    let state = steady(move || {
        clock.with(|clock| (clock.playing, clock.is_rewound(), clock.seeking_percent))
    });
    let booting = steady(move || clock.with(|clock| clock.booting));
    let class = move || match state.get() {
        (_, _, Some(_)) => "caption__state caption__state--seeking",
        (true, _, _) => "caption__state caption__state--playing",
        (false, true, _) => "caption__state caption__state--rewound",
        (false, false, _) => "caption__state",
    };
    let word = move || {
        let lang = page.lang.get();
        match state.get() {
            _ if booting.get() => lang.state_booting().to_string(),
            (_, _, Some(percent)) => lang.seeking(percent),
            (true, _, _) => lang.state_playing().to_string(),
            (false, _, _) => lang.state_paused().to_string(),
        }
    };
    view! { <span class=class>{word}</span> }
}

/// The button that jumps to the present, shown while paused in the past.
#[component]
pub fn Rewound() -> impl IntoView {
    let page = page();
    let clock = page.board.clock;
    let behind = steady(move || {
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
