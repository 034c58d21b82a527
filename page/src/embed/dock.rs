//! The terminal, the files and the details below a lesson, in an embed that has no panes for them.

use leptos::prelude::*;

use super::{PaneBar, panel_content, panel_of, shown_pane};
use crate::derived::memo;
use crate::page::{LayoutPanel, page};
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::embed::Pane;
use orrery_view::player::Phase;

#[component]
pub fn Dock(
    /// The embed's own panes.
    panes: Vec<Pane>,
) -> impl IntoView {
    let page = page();
    let mut lacking = vec![Pane::Terminal, Pane::Yaml, Pane::Inspector];
    lacking.retain(|pane| !panes.contains(pane));
    let never = memo(|| false);
    // The picture has the room unless the learner works in the dock.
    let is_needed = move || {
        let is_working = page
            .store
            .player
            .with(|it| it.as_ref().is_some_and(|it| it.step.phase == Phase::Working));
        is_working || page.panel.get() != LayoutPanel::Stage
    };
    let is_closed = Signal::derive(move || !is_needed());
    (!lacking.is_empty()).then(|| {
        let shown = shown_pane(page, lacking.clone(), never);
        let place = |pane: &Pane| {
            let pane = *pane;
            view! {
                <div class="embed__place" data-shown=move || (shown.get() == pane).then_some("")>
                    {panel_content(panel_of(pane), &[pane], never)}
                </div>
            }
        };
        view! {
            <section class="embed__dock" class:embed__dock--needed=is_needed aria-label=t(Lang::terminal)>
                <PaneBar panes=lacking.clone() shown=shown is_closed=is_closed can_close=true/>
                {lacking.iter().map(place).collect_view()}
            </section>
        }
    })
}
