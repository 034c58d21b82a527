//! The dialog host and the help dialog. Other dialogs have their own modules.

use leptos::prelude::*;

use crate::derived::distinct;
use crate::dom;
use crate::download::DownloadDialog;
use crate::export_import::ExportImportDialog;
use crate::operations::SetImageDialog;
use crate::page::{Dialog, page};
use crate::share::ShareDialog;
use crate::stress::StressDialog;
use crate::teaching::{check_dialog, grades_dialog, hand_in_dialog, scorm_dialog};
use crate::text::{label, t};
use crate::url;
use crate::widgets::{Button, Modal};
use crate::workspace::{NewClusterDialog, recent_dialog};
use orrery_i18n::Lang;

/// The value of the `text` query parameter and of `data-text` that enables large text, for
/// projectors.
const LARGE: &str = "large";

/// Renders the open dialog, if any.
#[component]
pub fn Dialogs() -> impl IntoView {
    let page = page();
    // A link that was taken earlier would open the cluster that is being replaced.
    let can_share = distinct(move || page.workspace.get().is_some_and(|it| !it.is_in_transition()));
    move || {
        if let Some(request) = page.store.download.get() {
            return Some(view! { <DownloadDialog request=request/> }.into_any());
        }
        // The dialogs that need the engine open once it has loaded.
        let workspace = || page.workspace.get();
        Some(match page.dialog.get()? {
            Dialog::Help => view! { <HelpDialog/> }.into_any(),
            Dialog::SetImage(id, current) => view! { <SetImageDialog id current/> }.into_any(),
            _ if workspace().is_none() => return None,
            Dialog::Share | Dialog::HandIn if !can_share.get() => return None,
            Dialog::NewCluster => view! { <NewClusterDialog workspace=workspace()?/> }.into_any(),
            Dialog::ExportImport => view! { <ExportImportDialog/> }.into_any(),
            Dialog::Stress => view! { <StressDialog/> }.into_any(),
            Dialog::CheckLesson => check_dialog(page)?,
            Dialog::HandIn => hand_in_dialog(workspace()?),
            Dialog::Recent => recent_dialog(workspace()?),
            Dialog::Grades => grades_dialog(workspace()?),
            Dialog::Scorm => scorm_dialog(page),
            Dialog::Share => view! { <ShareDialog workspace=workspace()?/> }.into_any(),
        })
    }
}

/// A row of the keyboard help: the keys and their description.
type Shortcut = (&'static [&'static str], fn(Lang) -> &'static str);

const SHORTCUTS: [Shortcut; 17] = [
    (&["Ctrl", "Enter"], Lang::key_apply),
    (&["Space", "K"], Lang::key_play),
    (&[",", "."], Lang::key_step),
    (&["←", "→"], Lang::key_seek),
    (&["J", "L", "<", ">"], Lang::key_slower),
    (&["Home", "End"], Lang::key_ends),
    (&["0", "…", "9"], Lang::key_tenths),
    (&["[", "]"], Lang::key_marker),
    (&["W", "A", "S", "D"], Lang::key_zoom),
    (&["←", "→", "↑", "↓"], Lang::key_map),
    (&["Enter"], Lang::key_details),
    (&["Z"], |lang| orrery_i18n::pod_card::ZOOM[lang]),
    (&["Shift", "F10"], Lang::key_menu),
    (&["?"], Lang::key_help),
    (&["Ctrl", "`"], Lang::key_terminal),
    (&["Esc", "Tab"], Lang::key_leave),
    (&["Esc"], Lang::close),
];

#[component]
fn HelpDialog() -> impl IntoView {
    let page = page();
    let title = label(Lang::keys_title);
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
            <dd>{t(*description)}</dd>
        }
    };
    view! {
        <Modal title=title>
            <Button on_click=move |_| crate::manual::open(page)>
                {t(|lang| orrery_i18n::manual::OPEN[lang])}
            </Button>
            <Switch id="large-text" label=Lang::large_text state=large/>
            <p class="keys__note">{t(Lang::keys_scope)}</p>
            <dl class="keys">{SHORTCUTS.iter().map(line).collect_view()}</dl>
            <Switch id="single-keys" label=Lang::keys_switch state=page.single_keys/>
            <p class="keys__note">{t(Lang::about)}</p>
        </Modal>
    }
}

/// A labeled on/off switch.
#[component]
fn Switch(
    /// The `id` of the label element.
    id: &'static str,
    label: fn(Lang) -> &'static str,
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
