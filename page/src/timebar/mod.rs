//! The time bar: playback controls on the left, history lanes on the right.

mod lanes;
mod preview;
mod scrubber;
mod steps;
mod transport;

use leptos::prelude::*;

pub use steps::Steps;

use super::text::t;
use orrery_view::i18n::Lang;

#[component]
pub fn TimeBar() -> impl IntoView {
    view! {
        <footer class="time-bar" aria-label=t(Lang::time_bar)>
            <transport::Transport/>
            <lanes::Lanes/>
        </footer>
    }
}
