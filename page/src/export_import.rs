//! The export and import dialog, which moves objects to and from a real cluster.

use leptos::prelude::*;

use crate::context::{context, feature_context};
use crate::dom;
use crate::text::{label, t};
use crate::widgets::{Button, ButtonKind, Modal};
use orrery_i18n::chrome;

feature_context! {
    ExportImportContext {
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The name of the downloaded script.
const FILE: &str = "orrery.sh";

/// The cluster as a shell script, and a field for pasting `kubectl get` output.
#[component]
pub fn ExportImportDialog() -> impl IntoView {
    let cx: ExportImportContext = context();
    let title = label(&chrome::PORTABLE_TITLE);
    let script = RwSignal::new(None);
    cx.fetch(|host| host.export(), Box::new(move |text| _ = script.try_set(Some(text))));
    view! {
        <Modal title=title>
            {move || script.get().map(|script| view! { <ExportSection script=script/> })}
            <ImportSection/>
        </Modal>
    }
}

/// The export script, with copy and download buttons.
#[component]
fn ExportSection(script: String) -> impl IntoView {
    let cx: ExportImportContext = context();
    let script = StoredValue::new(script);
    // A toast would be behind the dialog.
    let result = RwSignal::new("");
    let copy = move |_| {
        let lang = cx.lang.get_untracked();
        dom::copy(&script.get_value(), move |is_copied| {
            result.try_set(if is_copied {
                chrome::COPIED[lang]
            } else {
                chrome::COPY_DENIED[lang]
            });
        });
    };
    let url = script.with_value(|script| {
        format!("data:text/plain;charset=utf-8,{}", js_sys::encode_uri_component(script))
    });
    view! {
        <section class="portable">
            <h3 class="portable__title" id="portable-out">{t(&chrome::PORTABLE_OUT)}</h3>
            <p class="keys__note">{t(&chrome::PORTABLE_OUT_NOTE)}</p>
            <pre class="portable__text" tabindex="0" role="region" aria-labelledby="portable-out">
                {script.get_value()}
            </pre>
            <div class="dialog__foot">
                <p class="dialog__label" role="status">{result}</p>
                <a class="button" href=url download=FILE>{t(&chrome::DOWNLOAD)}</a>
                <Button kind=ButtonKind::Primary on_click=copy>{t(&chrome::COPY)}</Button>
            </div>
        </section>
    }
}

/// A text area for importing objects from a real cluster.
#[component]
fn ImportSection() -> impl IntoView {
    let cx: ExportImportContext = context();
    let text = RwSignal::new(String::new());
    let import = move |_| {
        cx.dialog.set(None);
        if let Some(workspace) = cx.workspace.get_untracked() {
            workspace.import(text.get_untracked());
        }
    };
    view! {
        <section class="portable">
            <h3 class="portable__title">
                <label for="portable-in">{t(&chrome::PORTABLE_IN)}</label>
            </h3>
            <p class="keys__note" id="portable-in-note">{t(&chrome::PORTABLE_IN_NOTE)}</p>
            <p class="dialog__command">
                "kubectl get nodes,ns,all,controllerrevisions,cm,sa,pvc,sc,pc,pdb,netpol,ing,quota,"
                "limits -A -o yaml"
            </p>
            <textarea
                id="portable-in"
                class="portable__input"
                {..crate::dom::no_autocorrect()}
                rows="4"
                aria-describedby="portable-in-note"
                prop:value=text
                on:input=move |event| text.set(event_target_value(&event))
            ></textarea>
            <div class="dialog__foot">
                <Button on_click=import>{t(&chrome::PORTABLE_IMPORT)}</Button>
            </div>
        </section>
    }
}
