//! The dialog host and the help dialog. Other dialogs have their own modules.

use leptos::prelude::*;

use crate::context::{context, feature_context};
use crate::derived::distinct;
use crate::dom;
use crate::download::DownloadDialog;
use crate::export_import::ExportImportDialog;
use crate::operations::SetImageDialog;
use crate::page::Dialog;
use crate::share::ShareDialog;
use crate::stress::StressDialog;
use crate::teaching::{check_dialog, goals_dialog, grades_dialog, hand_in_dialog, scorm_dialog};
use crate::text::{label, t};
use crate::url;
use crate::widgets::{Button, Modal};
use crate::workspace::{NewClusterDialog, recent_dialog};
use orrery_i18n::{Texts, chrome};

feature_context! {
    DialogsContext {
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The value of the `text` query parameter and of `data-text` that enables large text, for
/// projectors.
const LARGE: &str = "large";

/// Renders the open dialog, if any.
#[component]
pub fn Dialogs() -> impl IntoView {
    let cx: DialogsContext = context();
    // A link that was taken earlier would open the cluster that is being replaced.
    let can_share = distinct(move || cx.workspace.get().is_some_and(|it| !it.is_in_transition()));
    move || {
        if let Some(request) = cx.store.download.get() {
            return Some(view! { <DownloadDialog request=request/> }.into_any());
        }
        // The dialogs that need the engine open once it has loaded.
        let workspace = || cx.workspace.get();
        Some(match cx.dialog.get()? {
            Dialog::Help => view! { <HelpDialog/> }.into_any(),
            Dialog::SetImage(id, current) => view! { <SetImageDialog id current/> }.into_any(),
            _ if workspace().is_none() => return None,
            Dialog::Share | Dialog::HandIn if !can_share.get() => return None,
            Dialog::NewCluster => view! { <NewClusterDialog workspace=workspace()?/> }.into_any(),
            Dialog::ExportImport => view! { <ExportImportDialog/> }.into_any(),
            Dialog::Stress => view! { <StressDialog/> }.into_any(),
            Dialog::Goals => untrack(|| goals_dialog(cx.to()))?,
            Dialog::CheckLesson => check_dialog(cx.to())?,
            Dialog::HandIn => hand_in_dialog(workspace()?),
            Dialog::Recent => recent_dialog(workspace()?),
            Dialog::Grades => grades_dialog(workspace()?),
            Dialog::Scorm => scorm_dialog(cx.to()),
            Dialog::Share => view! { <ShareDialog workspace=workspace()?/> }.into_any(),
        })
    }
}

/// A row of the keyboard help: the keys and their description.
type Shortcut = (&'static [&'static str], &'static Texts);

const SHORTCUTS: [Shortcut; 17] = [
    (&["Ctrl", "Enter"], &chrome::KEY_APPLY),
    (&["Space", "K"], &chrome::KEY_PLAY),
    (&[",", "."], &chrome::KEY_STEP),
    (&["←", "→"], &chrome::KEY_SEEK),
    (&["J", "L", "<", ">"], &chrome::KEY_SLOWER),
    (&["Home", "End"], &chrome::KEY_ENDS),
    (&["0", "…", "9"], &chrome::KEY_TENTHS),
    (&["[", "]"], &chrome::KEY_MARKER),
    (&["W", "A", "S", "D"], &chrome::KEY_ZOOM),
    (&["←", "→", "↑", "↓"], &chrome::KEY_MAP),
    (&["Enter"], &chrome::KEY_DETAILS),
    (&["Z"], &orrery_i18n::pod_card::ZOOM),
    (&["Shift", "F10"], &chrome::KEY_MENU),
    (&["?"], &chrome::KEY_HELP),
    (&["Ctrl", "`"], &chrome::KEY_TERMINAL),
    (&["Esc", "Tab"], &chrome::KEY_LEAVE),
    (&["Esc"], &chrome::CLOSE),
];

#[component]
fn HelpDialog() -> impl IntoView {
    let cx: DialogsContext = context();
    let title = label(&chrome::KEYS_TITLE);
    let large = RwSignal::new(dom::root_is("data-text", LARGE));
    Effect::new(move || {
        let text = large.get().then_some(LARGE);
        dom::set_root("data-text", text.unwrap_or_default());
        url::write(&[("text", text)], false);
    });
    let line = |(keys, description): &'static Shortcut| {
        let keys = keys.iter().map(|key| view! { <kbd>{*key}</kbd> });
        view! {
            <dt class="keys__keys">{keys.collect_view()}</dt>
            <dd>{t(description)}</dd>
        }
    };
    view! {
        <Modal title=title>
            <Button on_click=move |_| crate::manual::open(*cx)>
                {t(&orrery_i18n::manual::OPEN)}
            </Button>
            <Switch id="large-text" label=&chrome::LARGE_TEXT state=large/>
            <p class="keys__note">{t(&chrome::KEYS_SCOPE)}</p>
            <dl class="keys">{SHORTCUTS.iter().map(line).collect_view()}</dl>
            <Switch id="single-keys" label=&chrome::KEYS_SWITCH state=cx.single_keys/>
            <p class="keys__note">{t(&chrome::ABOUT)}</p>
        </Modal>
    }
}

/// A labeled on/off switch.
#[component]
fn Switch(
    /// The `id` of the label element.
    id: &'static str,
    label: &'static Texts,
    state: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <label class="keys__switch">
            <span id=id>{t(label)}</span>
            <button
                type="button"
                role="switch"
                class="switch"
                aria-labelledby=id
                aria-checked=move || state.get().to_string()
                on:click=move |_| state.update(|on| *on = !*on)
            ></button>
        </label>
    }
}
