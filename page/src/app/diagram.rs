//! The diagram of the App view: its scrolling frame, its zoom and its legend.

use leptos::html::Div;
use leptos::prelude::*;

use super::calls::PopoverState;
use super::card::Card;
use super::edge::Edge;
use super::localized;
use crate::derived::memo;
use crate::dom;
use crate::page::page;
use crate::store::set_if_changed;
use crate::text::label;
use crate::widgets::IconButton;
use orrery_i18n::app as texts;
use orrery_view::app::geometry::{Form, Geometry, Plan, Zoom, foldable};

const ARROWHEADS: &str = concat!(
    r#"<marker id="app-tip" orient="auto" overflow="visible"><path d="M-4-3L-1 0-4 3"/></marker>"#,
    r#"<marker id="app-back" orient="auto" overflow="visible"><path d="M-4-3L-1 0-4 3"/></marker>"#,
);
/// The change of the frame's height that the diagram ignores while it still fits, such as a new
/// lane of the time bar.
const HEIGHT_SLACK: f64 = 64.0;

/// What the cards and the edges share.
#[derive(Clone, Copy)]
pub(super) struct Scene {
    pub form: Memo<Form>,
    pub geometry: Memo<Geometry>,
    pub popover: PopoverState,
}

#[component]
pub(super) fn Diagram(popover: PopoverState) -> impl IntoView {
    let page = page();
    let app = page.store.app;
    let frame = NodeRef::<Div>::new();
    let port = NodeRef::<Div>::new();
    let size = measure(frame, port);
    let is_folded = RwSignal::new(true);
    let zoom = RwSignal::new(Zoom::Readable);
    let stage_form = memo(move || Form::choose(size.get().0, page.embed));
    let plan = memo(move || app.with(|it| Plan::of(it, stage_form.get(), is_folded.get())));
    let preferred = memo(move || plan.with(Plan::place));
    let is_too_large = memo(move || preferred.with(|it| it.is_too_large(size.get())));
    let compact = memo(move || app.with(|it| Plan::of(it, Form::Compact, false)));
    let form = memo(move || if is_too_large.get() { Form::Compact } else { stage_form.get() });
    let geometry =
        memo(move || if is_too_large.get() { compact.with(Plan::place) } else { preferred.get() });
    let scale = memo(move || geometry.with(|it| it.scale(zoom.get(), size.get())));
    let scene = Scene { form, geometry, popover };
    let card_keys = memo(move || geometry.with(|it| it.card_keys.clone()));
    let style = move || {
        let scale = scale.get();
        format!("{};--room:{}px", geometry.with(|it| it.style(scale)), size.get().1)
    };
    // A diagram that is larger than its frame starts at the users.
    let has_cards = memo(move || card_keys.with(|keys| !keys.is_empty()));
    Effect::new(move || {
        form.with(|_| ());
        let Some(port) = port.get().filter(|_| has_cards.get()) else { return };
        let scale = scale.get_untracked();
        let (left, top) = geometry.with_untracked(|it| it.start(scale, size.get_untracked()));
        request_animation_frame(move || {
            port.set_scroll_left(left);
            port.set_scroll_top(top);
        });
    });
    reveal_root_cause(port);
    view! {
        <div
            class="app__frame"
            node_ref=frame
            data-form=move || form.get().slug()
            data-playing=move || page.store.playing.get().then_some("")
        >
            <svg class="icon-sprite" aria-hidden="true"><defs inner_html=ARROWHEADS></defs></svg>
            <div class="app__port" node_ref=port on:pointerdown=move |_| popover.dismiss()>
                <div class="app__sheet" style=style>
                    <div class="app__canvas">
                        <For
                            each=move || card_keys.get()
                            key=|key| key.clone()
                            children=move |key| view! { <Card key=key scene=scene/> }
                        />
                        <For
                            each=move || geometry.with(|it| it.edge_keys.clone())
                            key=|key| key.clone()
                            children=move |key| view! { <Edge key=key scene=scene/> }
                        />
                    </div>
                </div>
            </div>
        </div>
        <div class="app__foot">
            <FoldButton form=stage_form is_folded=is_folded/>
            <ul class="app__legend">
                <li data-line="declared">{localized(page, texts::DECLARED)}</li>
                <li data-line="assumed">{localized(page, texts::ASSUMED)}</li>
                <li data-line="failure">{localized(page, texts::FAILURE_RETURNS)}</li>
                <li>{localized(page, texts::INCOMPLETE)}</li>
            </ul>
            <ZoomButtons zoom=zoom scale=scale/>
        </div>
    }
}

/// Scrolls to a new root cause in a lesson, whose text leaves a phone room for only one card.
fn reveal_root_cause(port: NodeRef<Div>) {
    let store = page().store;
    let cause = memo(move || {
        let cause = store.app.with(|it| it.cards.iter().position(|card| card.is_root_cause));
        cause.filter(|_| store.has_lesson())
    });
    Effect::new(move || {
        let Some(port) = port.get().filter(|_| cause.get().is_some()) else { return };
        request_animation_frame(move || {
            let Ok(Some(card)) = port.query_selector(".app-card--cause") else { return };
            // `scrollIntoView` would also scroll the page around an embed.
            let card = dom::rect(&card);
            let frame = dom::rect(&port);
            let offset = card.y - frame.y - (frame.h - card.h) / 2.0;
            port.set_scroll_top(port.scroll_top() + offset as i32);
        });
    });
}

/// Returns the width and the height of the frame, as they were when it was last visible.
fn measure(frame: NodeRef<Div>, port: NodeRef<Div>) -> RwSignal<(f64, f64)> {
    let size = RwSignal::new((dom::window_size().0, 0.0));
    let resize = move |width: f64, height: f64| {
        let Some((old_width, old_height)) = size.try_get_untracked() else { return };
        let is_cut = port.get_untracked().is_some_and(|it| it.scroll_height() > it.client_height());
        let slack = if is_cut { 0.0 } else { HEIGHT_SLACK };
        if width > 0.0 && (width != old_width || f64::abs(height - old_height) > slack) {
            set_if_changed(size, (width, height));
        }
    };
    Effect::new(move || {
        if let Some(frame) = frame.get() {
            resize(frame.client_width().into(), frame.client_height().into());
            dom::on_resize(&frame, resize);
        }
    });
    size
}

#[component]
fn FoldButton(form: Memo<Form>, is_folded: RwSignal<bool>) -> impl IntoView {
    let page = page();
    let count = memo(move || page.store.app.with(|it| foldable(it, form.get()).len()));
    let text = move || match is_folded.get() {
        true => texts::more(count.get()).text(page.lang.get()),
        false => page.lang.get().pick(&texts::FEWER).to_string(),
    };
    view! {
        <Show when=move || count.get() != 0>
            <button
                type="button"
                class="button"
                aria-expanded=move || (!is_folded.get()).to_string()
                on:click=move |_| is_folded.update(|it| *it = !*it)
            >
                {text}
            </button>
        </Show>
    }
}

#[component]
fn ZoomButtons(zoom: RwSignal<Zoom>, scale: Memo<f64>) -> impl IntoView {
    let step = move |is_closer| zoom.set(Zoom::step(scale.get_untracked(), is_closer));
    view! {
        <IconButton
            icon="zoom-out"
            label=label(|lang| texts::ZOOM_OUT[lang])
            on_click=move |_| step(false)
        />
        <IconButton
            icon="zoom-in"
            label=label(|lang| texts::ZOOM_IN[lang])
            on_click=move |_| step(true)
        />
        <IconButton
            icon="fit"
            label=label(|lang| texts::FIT[lang])
            on_click=move |_| zoom.set(Zoom::Whole)
        />
    }
}
