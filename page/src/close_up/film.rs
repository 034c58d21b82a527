//! Shows the film of a close-up, with buttons over the parts that can be pressed.
//!
//! Invariant: a film starts anew only when its take changes. If it is drawn again meanwhile, as for
//! another size, it goes on from where it was.

use std::sync::Arc;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::{CloseUpContext, zoom_by_key};
use crate::actions::open_context_menu;
use crate::derived::{distinct, memo};
use crate::{dom, motion};
use orrery_ui_model::drawing::film::{Film, Screen, Spot, Target};
use orrery_view::map::trails::{Drawing, Trail};

/// What a film is made of.
pub struct Source {
    /// The film starts when this changes.
    pub event: Memo<u64>,
    pub stages: Memo<Vec<SmolStr>>,
    pub draw: Box<dyn Fn(Screen<'_>) -> Film + Send + Sync>,
    /// Opens or closes a node's rules.
    pub on_rules: Callback<SmolStr>,
}

/// Renders a film that fills its parent.
pub fn screen(cx: CloseUpContext, source: Source) -> AnyView {
    let Source { event, stages, draw, on_rules } = source;
    let port = NodeRef::new();
    let size = RwSignal::new(None);
    dom::on_resize(port, move |width, height| size.set(Some((width, height))));
    let step = memo(move || cx.store.lesson.get().filter(|it| it.is_narrated).map(|it| it.current));
    // The time at which the film began also tells it from the one before.
    let take = memo(move || {
        event.track();
        step.track();
        stages.track();
        cx.close_up.replays.track();
        js_sys::Date::now()
    });
    let film = memo(move || {
        let is_step = step.get().is_some();
        let screen =
            |size| draw(Screen { size, lang: cx.lang.get(), stages: &stages.get(), is_step });
        Arc::new(size.get().map(screen).unwrap_or_default())
    });
    let markup = move |read: fn(&Film) -> &String| {
        let markup = distinct(move || read(&film.get()).clone());
        move || {
            let elapsed = js_sys::Date::now() - take.get();
            format!(
                r#"<g style="--elapsed:{elapsed}ms" data-take="{}">{}</g>"#,
                take.get(),
                markup.get()
            )
        }
    };
    let drawing = memo(move || {
        let of_take = |it: &Trail| Trail {
            key: (take.get() as u64, it.key.1, it.key.2, it.key.3),
            ..it.clone()
        };
        Drawing { trails: film.get().trails.iter().map(of_take).collect(), ..Drawing::default() }
    });
    let style = move || {
        let Film { size: (width, height), scale, .. } = *film.get();
        format!("width:{width}px;height:{height}px;--scale:{scale:.3}")
    };
    let targets =
        memo(move || film.get().spots.iter().map(|it| it.target.clone()).collect::<Vec<_>>());
    let spot_of = move |target: Target| {
        memo(move || film.get().spots.iter().find(|it| it.target == target).cloned())
    };
    view! {
        <div class="film" node_ref=port>
            <div class="drawing" style=style>
                <svg class="drawing__layer" aria-hidden="true" inner_html=markup(|it| &it.back)></svg>
                {motion::layer(drawing.into(), NodeRef::new())}
                <svg class="drawing__layer drawing__layer--front" aria-hidden="true" inner_html=markup(|it| &it.front)></svg>
                <For
                    each=move || targets.get()
                    key=Target::clone
                    children=move |target| spot(cx, spot_of(target), on_rules)
                />
            </div>
        </div>
    }
    .into_any()
}

fn spot(cx: CloseUpContext, spot: Memo<Option<Spot>>, on_rules: Callback<SmolStr>) -> AnyView {
    let Some(Spot { target, .. }) = spot.get_untracked() else { return ().into_any() };
    let (id, subject) = match &target {
        Target::Rules(node) => (Some(crate::network::rules_button(node)), None),
        Target::Subject(subject) => (None, Some(subject.clone())),
    };
    let subject = StoredValue::new(subject);
    let label = move || spot.get().map(|it| it.label);
    let press = move |_| match target.clone() {
        Target::Rules(node) => on_rules.run(node),
        Target::Subject(subject) => cx.select(subject),
    };
    let zoom = move |event| subject.get_value().iter().for_each(|it| zoom_by_key(cx, &event, it));
    let open_menu = move |event| {
        subject.get_value().iter().for_each(|it| open_context_menu(*cx, &event, it, &it.label()));
    };
    view! {
        <button
            type="button"
            id=id
            class="drawing__part"
            style=move || spot.get().map(|it| it.bounds.style())
            aria-label=label
            data-tip=label
            on:click=press
            on:contextmenu=open_menu
            on:keydown=zoom
        ></button>
    }
    .into_any()
}
