//! CodeMirror bindings. The `editor.js` bundle is loaded on demand.
//!
//! The bundle exports `create`, `setDoc`, `setDiagnostics`, `setCompletions`, `reveal`,
//! `takeSelection`, `setLanguage`, `setYaml` and `destroy`, which are the whole interface between
//! it and the page.

use std::any::Any;

use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::Closure;
use web_sys::{HtmlElement, HtmlTextAreaElement};

use crate::dom::{call, object};
use orrery_i18n::{EDITOR_PHRASES, Lang, panels};
use orrery_view::editor::{Caret, Diagnostic, Suggestion, Suggestions};

/// A mounted CodeMirror instance.
pub struct CodeMirror {
    module: JsValue,
    handle: JsValue,
    /// The closures, which must live as long as the editor that calls them.
    _callbacks: Box<dyn Any>,
}

impl CodeMirror {
    /// Creates an editor inside `parent`.
    pub fn create(
        module: &JsValue,
        parent: &HtmlElement,
        text: &str,
        lang: Lang,
        changed: Callback<String>,
        applied: Callback<()>,
        suggest: impl Fn(&str, Caret) -> Option<Suggestions> + 'static,
    ) -> Option<Self> {
        // An editor that is being destroyed can still report a change.
        let changed = Closure::<dyn Fn(String)>::new(move |text| _ = changed.try_run(text));
        let applied = Closure::<dyn Fn()>::new(move || applied.run(()));
        let options = object(&[
            ("doc", text.into()),
            ("label", panels::EDITOR_LABEL[lang].into()),
            ("phrases", phrases(lang)),
            ("onChange", changed.as_ref().clone()),
            ("onApply", applied.as_ref().clone()),
        ]);
        let handle = call(module, "create", &[parent, &options])?;
        if let Ok(Some(content)) = parent.query_selector(".cm-content") {
            // Editable content is already focusable, but accessibility checkers require `tabindex`.
            let _ = content.set_attribute("tabindex", "0");
        }
        let completed =
            Closure::<dyn Fn(String, u32, u32) -> JsValue>::new(move |text: String, line, col| {
                completions(suggest(&text, Caret { line, col }))
            });
        let _ = call(module, "setCompletions", &[&handle, completed.as_ref()]);
        let callbacks = Box::new((changed, applied, completed));
        Some(Self { module: module.clone(), handle, _callbacks: callbacks })
    }

    /// Replaces the text. Setting the same text preserves the cursor and the undo history.
    pub fn set_doc(&self, text: &str) {
        self.call("setDoc", &[&text.into()]);
    }

    /// Takes the focus and the selection from a text area that has the same text.
    pub fn take_selection(&self, area: &HtmlTextAreaElement) {
        self.call("takeSelection", &[area]);
    }

    /// Highlights the text as YAML unless the file is a lesson or a shell script.
    pub fn set_file_name(&self, name: &str) {
        let is_yaml = ![".md", ".case", ".sh"].iter().any(|suffix| name.ends_with(suffix));
        self.call("setYaml", &[&is_yaml.into()]);
    }

    pub fn set_diagnostics(&self, diagnostics: &[Diagnostic], lang: Lang) {
        let list: Array = (diagnostics.iter())
            .map(|diagnostic| {
                object(&[
                    ("line", diagnostic.from.line.into()),
                    ("column", diagnostic.from.col.into()),
                    ("endLine", diagnostic.to.line.into()),
                    ("endColumn", diagnostic.to.col.into()),
                    ("severity", diagnostic.severity.slug().into()),
                    ("message", diagnostic.message[lang].replace('`', "").into()),
                ])
            })
            .collect();
        self.call("setDiagnostics", &[&list]);
    }

    /// Switches the editor's UI language.
    pub fn set_language(&self, lang: Lang) {
        self.call("setLanguage", &[&panels::EDITOR_LABEL[lang].into(), &phrases(lang)]);
    }

    /// Moves the cursor to `at`.
    pub fn reveal(&self, at: Caret) {
        self.call("reveal", &[&at.line.into(), &at.col.into()]);
    }

    /// Scrolls a line to the middle of the editor.
    pub fn scroll_to(&self, line: u32) {
        self.call("scrollToLine", &[&line.into()]);
    }

    /// Highlights the field that starts at a line, or none.
    pub fn mark_field(&self, line: Option<u32>) {
        self.call("markField", &[&line.unwrap_or(0).into()]);
    }

    fn call(&self, name: &str, arguments: &[&JsValue]) {
        let all: Vec<&JsValue> =
            std::iter::once(&self.handle).chain(arguments.iter().copied()).collect();
        call(&self.module, name, &all);
    }
}

impl Drop for CodeMirror {
    fn drop(&mut self) {
        self.call("destroy", &[]);
    }
}

/// Converts suggestions to the bundle's format; `None` becomes `null`.
fn completions(found: Option<Suggestions>) -> JsValue {
    let Some(found) = found else {
        return JsValue::NULL;
    };
    let option = |item: &Suggestion| {
        object(&[
            ("label", item.label.as_str().into()),
            ("apply", item.text.as_str().into()),
            ("detail", item.detail.as_str().into()),
        ])
    };
    let options: Array = found.items.iter().map(option).collect();
    object(&[("column", found.column.into()), ("options", options.into())])
}

/// Returns the translations of CodeMirror's built-in phrases.
fn phrases(lang: Lang) -> JsValue {
    object(&EDITOR_PHRASES.map(|texts| (texts[Lang::En], texts[lang].into())))
}
