//! The download dialog, and the page's only request to another site.
//!
//! Invariant: the request goes to the confirmed host and to no other, without credentials or a
//! referrer. A browser hides the target of a redirect, so none is followed.

use std::time::Duration;

use js_sys::{Array, Function, Reflect, Uint8Array};
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

use crate::context::{Context, context};
use crate::dom::{self, call, get, invoke};
use crate::text::t;
use crate::widgets::{Button, ButtonKind, Modal};
use orrery_i18n::{chrome, manifests};
use orrery_ui_model::intent::Intent;
use orrery_view::download::{DownloadFailure, DownloadRequest};

/// The time after which a download is given up.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Asks the user to confirm the host, then fetches the file. Closing the dialog cancels.
#[component]
pub fn DownloadDialog(request: DownloadRequest) -> impl IntoView {
    let cx: Context = context();
    let DownloadRequest { url, source, host, is_confirmed, is_for_script, bytes_max } = request;
    let constructor: Function = get(&window(), "AbortController").unchecked_into();
    let controller = Reflect::construct(&constructor, &Array::new()).unwrap_or_default();
    let state = StoredValue::new_local((url, source.clone(), controller));
    let abort = move || state.try_with_value(|(.., controller)| call(controller, "abort", &[]));
    on_cleanup(move || drop(abort()));
    // The state is gone once the dialog has closed, and a late result is then dropped.
    let finish = move |result| {
        if let Some(url) = state.try_with_value(|(url, ..)| url.clone()) {
            cx.send(Intent::Downloaded { url, result });
        }
    };
    let is_running = RwSignal::new(false);
    let start = move || {
        is_running.set(true);
        set_timeout(move || drop(abort()), TIMEOUT);
        let (_, source, controller) = state.get_value();
        leptos::task::spawn_local(async move {
            finish(fetch(&source, &get(&controller, "signal"), bytes_max).await);
        });
    };
    if is_confirmed {
        start();
    }
    let cancel = move || finish(Err(DownloadFailure::Declined));
    let title = move || match is_running.get() {
        true => manifests::DOWNLOADING[cx.lang.get()].to_owned(),
        false => manifests::DOWNLOAD_TITLE[cx.lang.get()].to_owned(),
    };
    view! {
        <Modal title=Signal::derive(title) on_close=move |()| cancel()>
            <div class="download">
                <p hidden=!is_for_script>{t(&manifests::DOWNLOAD_FOR_SCRIPT)}</p>
                <p>{t(&manifests::DOWNLOAD_FROM)}</p>
                <p class="download__host">{host}</p>
                <p class="dialog__command">{source}</p>
                <p class="keys__note">{t(&manifests::DOWNLOAD_NOTE)}</p>
            </div>
            <div class="dialog__foot">
                <Button on_click=move |_| cancel()>{t(&chrome::CANCEL)}</Button>
                <Button kind=ButtonKind::Primary disabled=is_running on_click=move |_| start()>
                    {t(&manifests::DOWNLOAD_CONFIRM)}
                </Button>
            </div>
        </Modal>
    }
}

/// Fetches a text file, and stops reading as soon as it exceeds `bytes_max`.
async fn fetch(url: &str, signal: &JsValue, bytes_max: usize) -> Result<String, DownloadFailure> {
    let options = dom::object(&[
        ("credentials", "omit".into()),
        ("referrerPolicy", "no-referrer".into()),
        ("redirect", "manual".into()),
        ("cache", "no-store".into()),
        ("signal", signal.clone()),
    ]);
    let lost = |_: JsValue| DownloadFailure::Unreachable;
    let response = invoke(&window(), "fetch", &[&url.into(), &options]).await.map_err(lost)?;
    if get(&response, "type") == "opaqueredirect" {
        return Err(DownloadFailure::Redirected);
    }
    let status = get(&response, "status").as_f64().unwrap_or_default() as u16;
    if status != 200 {
        return Err(DownloadFailure::Status(status));
    }
    let reader = call(&get(&response, "body"), "getReader", &[]).unwrap_or_default();
    let mut bytes = Vec::new();
    while let Ok(chunk) =
        get(&invoke(&reader, "read", &[]).await.map_err(lost)?, "value").dyn_into()
    {
        if bytes.len() + Uint8Array::length(&chunk) as usize > bytes_max {
            return Err(DownloadFailure::TooLarge);
        }
        bytes.extend(chunk.to_vec());
    }
    dom::decode(&bytes).ok_or(DownloadFailure::NotText)
}
