//! A run of the test in place of the user's cluster, and the bar that names it.

use leptos::prelude::*;

use super::{LANGUAGES, runner, word};
use crate::page::{Centre, Dialog, Page, page};
use crate::panel::prose;
use crate::text::t;
use crate::widgets::Button;
use crate::{dom, url};
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Lang, stress as texts};
use orrery_view::embed::Pane;
use orrery_view::stress::{Disruption, RunId, Source};

/// The run that was opened last.
#[derive(Default)]
pub(super) struct Watched {
    title: [String; 2],
    disruption: Disruption,
    /// The files that are applied to the cluster that it replaced.
    applied: Vec<Source>,
}

/// Returns whether the page shows a run.
pub fn is_watching(page: Page) -> bool {
    page.workspace.get().is_some_and(|it| it.shows_run())
}

/// Returns the files as they were applied to the user's own cluster.
pub(super) fn own_applied(page: Page) -> Vec<Source> {
    if is_watching(page) {
        return page.stress.watched.with(|it| it.applied.clone());
    }
    page.store.applied.get().into_iter().map(|it| Source::new(it.name, it.text)).collect()
}

/// Asks the engine for the script of a run, which [`show`] then gets.
pub(super) fn open_run(page: Page, run: RunId) {
    let Some(results) = page.stress.results.get_untracked() else { return };
    let Some(workload) = results.reports[0].workloads.get(run.workload) else { return };
    let name = texts::disruption(run.disruption)[0];
    let title = |lang: Lang| labels::run_title(name[lang as usize], workload, run.seed).text(lang);
    page.stress.watched.set(Watched {
        title: LANGUAGES.map(title),
        disruption: run.disruption,
        applied: untrack(|| own_applied(page)),
    });
    runner::open_run(page, run);
}

/// Replaces the cluster with a run.
pub(super) fn show(page: Page, script: String) {
    let Some(workspace) = page.workspace.get_untracked() else { return };
    let disruption = page.stress.watched.with_untracked(|it| it.disruption);
    // Only the map shows which nodes are gone.
    let needs_nodes =
        matches!(disruption, Disruption::Drain | Disruption::NodeLoss | Disruption::ZoneLoss);
    let has = |pane: Pane| !page.embed || Pane::parse(&url::param("view")).contains(&pane);
    let is_map = !has(Pane::App) || needs_nodes && has(Pane::Placement);
    page.dialog.set(None);
    page.show_view(if is_map { Centre::Placement } else { Centre::App });
    workspace.open_run(script);
}

/// The title of the open run, with the ways back.
#[component]
pub fn RunBar() -> impl IntoView {
    let page = page();
    let title = move || page.stress.watched.with(|it| prose(&it.title[page.lang.get() as usize]));
    let leave = move |_| {
        page.workspace.get_untracked().into_iter().for_each(|it| it.leave_run());
        dom::focus("stage");
    };
    let report = move |_| page.dialog.set(Some(Dialog::Stress));
    view! {
        <div class="run-bar">
            <p role="status">{title}</p>
            <button type="button" id="stress-report" class="button" on:click=report>
                {word(labels::REPORT)}
            </button>
            <Button on_click=leave>{t(Lang::back_to_mine)}</Button>
        </div>
    }
}
