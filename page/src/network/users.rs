//! The users of steady traffic, as a client of the grid and in the request list.

use leptos::prelude::*;

use super::grid::network_memo;
use crate::page::Page;
use crate::text::StateIcon;
use orrery_i18n::traffic as texts;
use orrery_view::network::UsersRow;
use orrery_view::pod::PodDisplayState;

/// Renders the users above the client pods. They are on no node, so they span the columns.
pub fn clients(page: Page) -> AnyView {
    each(page, |page, row| {
        let lang = page.lang.get();
        view! {
            <p class="net__users">
                <b>{lang.request_endpoints(lang.users(), &row.target.slash())}</b>" "
                {lang.pick(&row.way).to_string()}
            </p>
        }
        .into_any()
    })
}

/// Renders the counts of each stream.
pub fn requests(page: Page) -> AnyView {
    each(page, |page, UsersRow { target, answered, degraded, failed, .. }| {
        let lang = page.lang.get();
        let state = match (failed, degraded) {
            (0, 0) => PodDisplayState::Ready,
            (0, _) => PodDisplayState::NotReady,
            _ => PodDisplayState::Failed,
        };
        let counts = match degraded {
            0 => texts::counts(answered, failed),
            _ => texts::counts_with_degraded(answered, degraded, failed),
        };
        view! {
            <p class="ask">
                <StateIcon state=state/>
                <strong class="ask__who">
                    {lang.request_endpoints(lang.users(), &target.name)}
                </strong>
                <span class="ask__what">{counts.text(lang)}</span>
            </p>
        }
        .into_any()
    })
}

fn each(page: Page, render: fn(Page, UsersRow) -> AnyView) -> AnyView {
    let rows = network_memo(page, |view| view.users.clone());
    (move || rows.get().into_iter().map(|row| render(page, row)).collect_view()).into_any()
}
