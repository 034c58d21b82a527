//! The hops of a request as a waterfall: one bar for each call, on one clock.

use leptos::prelude::*;

use orrery_i18n::{Lang, traffic as texts};
use orrery_view::format::span;
use orrery_view::traffic::failure::{HopState, HopView};

pub fn waterfall(hops: &[HopView], lang: Lang) -> Option<AnyView> {
    let total = hops.iter().map(|hop| hop.to).max()?.as_secs_f64().max(f64::MIN_POSITIVE);
    let row = |hop: &HopView| {
        let length = hop.to.saturating_sub(hop.from);
        let left = hop.from.as_secs_f64() / total * 100.0;
        let width = length.as_secs_f64() / total * 100.0;
        let class = match hop.state {
            HopState::Answered => "hop",
            HopState::Failed => "hop hop--failed",
            HopState::RootCause => "hop hop--root",
        };
        let style = format!("--depth:{};--left:{left:.1}%;--width:{width:.1}%", hop.depth);
        view! {
            <li class=class style=style>
                <b class="hop__name">{hop.name.clone()}</b>" "
                <span class="hop__track">
                    <span>{span(length)}</span>" "
                    <span class="hop__result">{lang.pick(&hop.result).clone()}</span>
                </span>
            </li>
        }
    };
    let rows = hops.iter().map(row).collect_view();
    Some(view! { <ol class="hops" aria-label={*lang.pick(&texts::HOPS)}>{rows}</ol> }.into_any())
}
