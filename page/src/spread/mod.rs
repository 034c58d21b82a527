//! *Why this spread?* in a workload's details: its pods as stacks, the scheduler's reasons, and
//! `reruns` with other seeds.

mod reruns;

use leptos::prelude::*;

use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::dom;
use crate::panel::application::broken_spread;
use crate::panel::panel_memo;
use crate::text::t;
use orrery_i18n::{Texts, spread as texts};
use orrery_ui_model::panel::{Block, Topic};
use orrery_ui_model::spread::{HEIGHT, WIDTH, draw};
use orrery_view::spread::{Reason, Spread};
use orrery_view::subject::ObjectId;

pub use reruns::SpreadState;

feature_context! {
    SpreadContext {
        spread: SpreadState,
    }
}

/// Renders the section, which opens by itself when a constraint breaks.
pub fn section(id: ObjectId) -> AnyView {
    let cx: SpreadContext = context();
    let own = id.clone();
    let broken = broken_spread();
    let is_broken = memo(move || broken.get().is_some_and(|it| it.workload == own));
    let is_open = RwSignal::new(false);
    Effect::new(move || is_open.update(|it| *it |= is_broken.get()));
    let panel = panel_memo(cx.to(), move || is_open.get().then(|| Topic::Spread(id.clone())));
    let spread = memo(move || match panel.get().blocks.pop()? {
        Block::Spread(spread) => Some(*spread),
        _ => None,
    });
    let explanation = move || spread.get().map(|it| explanation(cx, it));
    let toggle = move |event: web_sys::Event| {
        is_open.set(event_target::<web_sys::Element>(&event).has_attribute("open"));
    };
    view! {
        <details class="spread inspector__section" open=is_open on:toggle=dom::while_mounted(toggle)>
            <summary id="why-spread">{t(&texts::TITLE)}</summary>
            {explanation}
            {reruns::strips(cx, spread)}
        </details>
    }
    .into_any()
}

fn explanation(cx: SpreadContext, mut spread: Spread) -> AnyView {
    let lang = cx.lang.get();
    let contents = cx.store.stored.contents.get();
    let stored = contents.objects.iter().find(|it| it.id == spread.workload);
    if let Some(workload) = stored {
        let mut sets = workload.children.iter().rev().map(|it| it.color);
        let present = sets.next().unwrap_or(workload.color);
        spread.colors = [present, sets.next().unwrap_or(present)];
    }
    let label: Vec<String> =
        spread.domains.iter().map(|it| format!("{}: {}", it.name, it.pods)).collect();
    // Without the earlier picture, the lines below the names stay empty.
    let height = if spread.before.is_some() { HEIGHT } else { HEIGHT - 14.0 };
    let (filters, scores): (Vec<&Reason>, Vec<&Reason>) =
        spread.reasons.iter().partition(|it| it.is_filter);
    let all: u32 = scores.iter().map(|it| it.pods).sum();
    let reason = |Reason { pods, text, .. }: &Reason| {
        view! { <dd><b>{texts::pods(*pods, all).text(lang)}</b>{text.clone()}</dd> }
    };
    let group = |(title, reasons): (Texts, Vec<&Reason>)| {
        let title = (!reasons.is_empty()).then(|| view! { <dt>{title[lang]}</dt> });
        (title, reasons.into_iter().map(reason).collect_view())
    };
    let groups = [(texts::FILTERS, filters), (texts::SCORES, scores)];
    view! {
        <div class="drawing spread__stacks" role="img" aria-label=label.join(", ")>
            <svg viewBox=format!("0 0 {WIDTH} {height}") inner_html=draw(&spread, lang)></svg>
        </div>
        <dl class="spread__reasons">{groups.into_iter().map(group).collect_view()}</dl>
    }
    .into_any()
}
