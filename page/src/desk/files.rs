//! Files that are saved, chosen and dropped.
//!
//! A script is opened as the cluster it tells of, with the words that lie beside it, every other
//! text in the editor. The browser is asked by name for what it does with files, since what is
//! imported is loaded with the first part of the page.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use js_sys::Array;
use js_sys::futures::JsFuture;
use leptos::prelude::*;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};

use super::Desk;
use crate::dom::{self, call, get};
use crate::page::Panel;
use orrery_view::library;

/// How the names of scripts end.
const SCRIPT: &str = ".orrery";
/// How a script begins that the page has written.
const SCRIPT_HEAD: &str = "# Orrery ";
/// The longest file that is opened.
const BYTES_MAX: f64 = 5e6;
/// So many files are opened at once.
const FILES_MAX: usize = 100;

/// A file, and where it was in the folder that was dropped.
type Found = (String, JsValue);

/// Saves everything there is as a script.
pub fn save(desk: Desk) {
    save_script(&desk.document().script);
}

/// Saves what was done as a script that explains it, for somebody to put words into.
pub fn save_told(desk: Desk) {
    dom::save_text(&format!("lesson{SCRIPT}"), &desk.page.with_host(|host| host.told()));
}

/// Saves a script that is there already.
pub fn save_script(script: &str) {
    dom::save_text(&format!("cluster{SCRIPT}"), script);
}

/// Lets the person choose files to open.
pub fn choose(desk: Desk) {
    let Ok(input) = document().create_element("input") else {
        return;
    };
    let _ = input.set_attribute("type", "file");
    let _ = input.set_attribute("multiple", "");
    let chosen = input.clone();
    let open = Closure::once_into_js(move |_: JsValue| {
        let files = list(&get(&chosen, "files"));
        let files = files.into_iter().map(|file| (text(&file, "name"), file)).collect();
        leptos::task::spawn_local(open(desk, files));
    });
    call(&input, "addEventListener", &[&"change".into(), &open]);
    call(&input, "click", &[]);
}

/// Opens what is dropped onto the page, before the editor takes it for text.
pub fn take_dropped(desk: Desk) {
    for event in ["dragover", "drop"] {
        let take = move |event: web_sys::Event| {
            let carried = get(&event, "dataTransfer");
            if !list(&get(&carried, "types")).contains(&"Files".into()) {
                return;
            }
            event.prevent_default();
            if text(&event, "type") == "drop" {
                event.stop_propagation();
                // They can be asked for only now. What another program made has no entry.
                let (mut files, mut entries) = (Vec::new(), Vec::new());
                for item in list(&get(&carried, "items")) {
                    let entry = call(&item, "webkitGetAsEntry", &[]).filter(JsValue::is_object);
                    let file = call(&item, "getAsFile", &[]).filter(JsValue::is_object);
                    match (entry, file) {
                        (Some(entry), _) => entries.push(entry),
                        (None, Some(file)) => files.push((text(&file, "name"), file)),
                        (None, None) => {}
                    }
                }
                leptos::task::spawn_local(async move {
                    files.extend(unfold(entries).await);
                    open(desk, files).await;
                });
            }
        };
        let take: Closure<dyn FnMut(web_sys::Event)> = Closure::new(take);
        call(&window(), "addEventListener", &[&event.into(), &take.into_js_value(), &true.into()]);
    }
}

/// The files among entries and in folders among them, but for hidden ones.
async fn unfold(mut entries: Vec<JsValue>) -> Vec<Found> {
    let mut found = Vec::new();
    while let Some(entry) = entries.pop().filter(|_| found.len() <= FILES_MAX) {
        if text(&entry, "name").starts_with('.') {
            continue;
        }
        if get(&entry, "isFile").is_truthy() {
            let path = text(&entry, "fullPath").trim_start_matches('/').to_string();
            found.extend(answer(&entry, "file").await.map(|file| (path, file)));
        } else if let Some(reader) = call(&entry, "createReader", &[]) {
            // A folder is told in parts, and none at its end.
            while let Some(part) = answer(&reader, "readEntries").await.map(|part| list(&part))
                && !part.is_empty()
            {
                entries.extend(part);
            }
        }
    }
    orrery_view::order::sort_by(&mut found, |(a, _), (b, _)| a.cmp(b));
    found
}

/// Opens files; what is no text or too long is told in one sentence.
async fn open(desk: Desk, files: Vec<Found>) {
    let page = desk.page;
    let (mut refused, mut texts) = (Vec::new(), BTreeMap::new());
    for (at, (name, file)) in files.into_iter().enumerate() {
        let bytes = get(&file, "size").as_f64().unwrap_or_default();
        let read = if at < FILES_MAX && bytes <= BYTES_MAX { read(&file).await } else { None };
        match read {
            None => refused.push(name),
            Some(text) => drop(texts.insert(name, text)),
        }
    }
    // The words of a script may have come in files beside it.
    let words = RefCell::new(BTreeSet::new());
    for (name, text) in texts.iter().filter(|(name, text)| is_script(name, text)) {
        let beside = |name: &str| {
            let text = texts.get(name)?;
            words.borrow_mut().insert(name.to_string());
            Some(text.clone())
        };
        desk.open_script(library::with_words(name, text, beside));
    }
    let words = words.into_inner();
    for (name, text) in texts.into_iter().filter(|(name, text)| !is_script(name, text)) {
        if !words.contains(&name) {
            // Names are words of a script and of the terminal.
            page.files.open(name.replace(char::is_whitespace, "-").into(), text);
            page.panel.set(Panel::Editor);
        }
    }
    if !refused.is_empty() {
        page.offer(&page.lang.get_untracked().files_refused(&refused), None);
    }
}

fn is_script(name: &str, text: &str) -> bool {
    [SCRIPT, library::SCRIPT].iter().any(|end| name.ends_with(end)) || text.starts_with(SCRIPT_HEAD)
}

/// What is in a file, if that is text.
async fn read(file: &JsValue) -> Option<String> {
    let text = wait(call(file, "text", &[])?).await?.as_string()?;
    // The browser puts the second where bytes are no text.
    (!text.contains(['\0', char::REPLACEMENT_CHARACTER])).then_some(text)
}

/// What a method answers that calls back.
async fn answer(object: &JsValue, method: &str) -> Option<JsValue> {
    let later = call(&get(&window(), "Promise"), "withResolvers", &[])?;
    call(object, method, &[&get(&later, "resolve"), &get(&later, "reject")])?;
    wait(get(&later, "promise")).await
}

async fn wait(promise: JsValue) -> Option<JsValue> {
    JsFuture::from(promise.dyn_into::<js_sys::Promise>().ok()?).await.ok()
}

fn list(values: &JsValue) -> Vec<JsValue> {
    if values.is_object() { Array::from(values).to_vec() } else { Vec::new() }
}

fn text(object: &JsValue, name: &str) -> String {
    get(object, name).as_string().unwrap_or_default()
}
