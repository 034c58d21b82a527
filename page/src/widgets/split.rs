//! The splitter between two panels, movable by pointer or keyboard.

use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent};

use crate::dom;

/// The direction in which a splitter moves.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Axis {
    /// Horizontally, between columns.
    Columns,
    /// Vertically, between rows.
    Rows,
}

impl Axis {
    /// Returns the pointer's coordinate along the axis.
    fn along(self, event: &PointerEvent) -> f64 {
        f64::from(match self {
            Self::Columns => event.client_x(),
            Self::Rows => event.client_y(),
        })
    }
}

/// A splitter that sets the size of the column before it, or of the row below it.
#[component]
pub fn Split(
    /// The accessible name.
    #[prop(into)]
    label: Signal<String>,
    axis: Axis,
    /// The panel's size in pixels.
    size: Signal<f64>,
    min: f64,
    /// The largest size, which is at least `min`.
    max: Signal<f64>,
    #[prop(into)] on_resize: Callback<f64>,
    /// Called on Enter or a double click.
    #[prop(into)]
    on_reset: Callback<()>,
) -> impl IntoView {
    // The pointer's position and the panel's size at the start of the drag.
    let drag_start = RwSignal::new(None::<(f64, f64)>);
    let (class, orientation, sign) = match axis {
        Axis::Columns => ("split split--columns", "vertical", 1.0),
        Axis::Rows => ("split split--rows", "horizontal", -1.0),
    };
    let resize = move |to: f64| on_resize.run(to.clamp(min, max.get_untracked()));
    let on_down = move |event: PointerEvent| {
        event.prevent_default();
        dom::begin_drag(&event);
        drag_start.set(Some((axis.along(&event), size.get_untracked())));
    };
    let on_move = move |event: PointerEvent| {
        if let Some((from, before)) = drag_start.get_untracked() {
            resize(before + sign * (axis.along(&event) - from));
        }
    };
    let on_key = move |event: KeyboardEvent| {
        let step = |pixels: f64| resize(size.get_untracked() + sign * pixels);
        match (event.key().as_str(), axis) {
            ("Enter", _) => on_reset.run(()),
            ("Home", _) => resize(min),
            ("End", _) => resize(max.get_untracked()),
            ("ArrowLeft", Axis::Columns) | ("ArrowUp", Axis::Rows) => step(-16.0),
            ("ArrowRight", Axis::Columns) | ("ArrowDown", Axis::Rows) => step(16.0),
            _ => return,
        }
        event.prevent_default();
    };
    view! {
        <div
            class=class
            class:split--dragging=move || drag_start.get().is_some()
            role="separator"
            tabindex="0"
            aria-label=label
            aria-orientation=orientation
            aria-valuemin=min
            aria-valuemax=move || max.get()
            aria-valuenow=move || size.get().round()
            on:pointerdown=on_down
            on:pointermove=on_move
            on:pointerup=move |_| drag_start.set(None)
            on:pointercancel=move |_| drag_start.set(None)
            on:dblclick=move |_| on_reset.run(())
            on:keydown=on_key
        ></div>
    }
}
