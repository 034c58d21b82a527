//! The time bar: playback controls on the left, history lanes on the right.
//!
//! Where space is short, the stylesheet folds it into one row and shows a button that unfolds it.

mod lanes;
mod preview;
mod requests;
mod scrubber;
mod steps;
mod transport;

use leptos::prelude::*;

pub use steps::Steps;
pub use transport::Buttons;

use super::text::t;
use super::widgets::IconButton;
use orrery_i18n::Lang;

#[component]
pub fn TimeBar() -> impl IntoView {
    let is_open = RwSignal::new(false);
    let (unfold, fold) = (t(Lang::time_bar_unfold), t(Lang::time_bar_fold));
    let label = Signal::derive(move || if is_open.get() { fold() } else { unfold() }.to_string());
    view! {
        <footer class="time-bar" class:time-bar--open=is_open aria-label=t(Lang::time_bar)>
            <div class="time-bar__row">
                <transport::Transport/>
                <lanes::Lanes/>
            </div>
            <IconButton
                icon="chevron-down"
                class="time-bar__fold"
                label=label
                on_click=move |_| is_open.update(|open| *open = !*open)
            />
        </footer>
    }
}
