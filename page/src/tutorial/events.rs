//! The events for the host page: its blocks, the session to store, and when to unfold the dock.

use std::cell::Cell;
use std::sync::Arc;

use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::JsValue;
use web_sys::MessagePort;

use super::Tutorial;
use crate::derived::{distinct, memo};
use crate::dom::{self, object};
use crate::embed::api::emit;
use orrery_i18n::Lang;
use orrery_view::Bilingual;
use orrery_view::tutorial::{Blank, BlockState, BlockView, ChangedLine};

/// The interval at which a session is saved while it plays.
const SAVE_INTERVAL_MS: u64 = 3000;

impl Tutorial {
    /// Starts sending the events about blocks to `port`.
    pub(super) fn connect_blocks(self, port: MessagePort) {
        self.port.set_value(Some(port));
        self.emit_blocks();
        let cx = self.cx();
        Effect::new(move || {
            if let Some(error) = cx.store.tutorial.error.get() {
                self.emit("error", cx.lang.get().pick(&error).into());
            }
        });
        Effect::new(move || {
            if let Some(json) = cx.store.tutorial.lab.get() {
                self.emit("lab", json.into());
            }
        });
        let wanted = cx.store.tutorial.wanted;
        Effect::new(move || {
            wanted.track();
            for path in std::mem::take(&mut *wanted.write_untracked()) {
                self.emit("wanted", path.into());
            }
        });
    }

    /// Starts sending a dock's events to `port`.
    pub fn connect(self, port: MessagePort) {
        self.connect_blocks(port);
        self.emit_state();
        let cx = self.cx();
        let needs_reader = memo(move || {
            cx.store.download.get().is_some_and(|download| !download.is_confirmed)
                || cx.store.editing.with(Option::is_some)
        });
        Effect::new(move || {
            if needs_reader.get() {
                self.emit("fold", false.into());
            }
        });
    }

    pub(super) fn emit(self, kind: &str, value: JsValue) {
        if let Some(port) = self.port.get_value() {
            emit(&port, kind, value);
        }
    }

    /// Emits each view that the engine has sent, even an equal one: it answers a request.
    fn emit_blocks(self) {
        let language = Cell::new(self.cx().lang.get_untracked());
        Effect::new(move |sent: Option<Vec<Arc<BlockView>>>| {
            let cx = self.cx();
            let sent = sent.unwrap_or_default();
            let blocks = cx.store.tutorial.blocks.get();
            let lang = cx.lang.get();
            let is_translated = language.replace(lang) != lang;
            for (at, block) in blocks.iter().enumerate() {
                if is_translated || !sent.get(at).is_some_and(|old| Arc::ptr_eq(old, block)) {
                    self.emit("block", block_event(block, lang));
                }
            }
            blocks
        });
    }

    /// Emits the session after each action, when a block starts or ends, and at intervals.
    fn emit_state(self) {
        let cx = self.cx();
        let clock = cx.store.clock;
        let blocks = cx.store.tutorial.blocks;
        let progress = distinct(move || {
            blocks.get().iter().map(|block| (block.state, block.time)).collect::<Vec<_>>()
        });
        let interval = distinct(move || clock.with(|_| dom::now_ms() as u64 / SAVE_INTERVAL_MS));
        let is_seeking = distinct(move || clock.with(|clock| clock.seeking_percent.is_some()));
        Effect::new(move || {
            progress.track();
            interval.track();
            if cx.workspace.change_count.get() > self.count_at_reset.get_value()
                && !self.is_opening.get()
                && !is_seeking.get()
                && cx.store.story.with(Option::is_none)
                && let Some(saved) = untrack(|| self.workspace.get_value().saveable_document())
            {
                self.emit("state", saved.hash.into());
            }
        });
    }
}

fn block_event(block: &BlockView, lang: Lang) -> JsValue {
    let translated = |texts: &[Bilingual]| -> Array {
        texts.iter().map(|text| JsValue::from(lang.pick(text))).collect()
    };
    let list =
        |texts: &[String]| -> JsValue { texts.iter().map(JsValue::from).collect::<Array>().into() };
    let blank = |it: &Blank| {
        object(&[
            ("name", it.name.as_str().into()),
            ("value", it.value.as_str().into()),
            ("candidates", list(&it.candidates)),
        ])
    };
    let change = |it: &ChangedLine| {
        object(&[
            ("number", it.number.into()),
            ("old", it.old.as_str().into()),
            ("new", it.new.as_str().into()),
            ("reason", lang.pick(&it.reason).into()),
        ])
    };
    object(&[
        ("changes", block.changes.iter().map(change).collect::<Array>().into()),
        ("place", lang.pick(&block.place).into()),
        ("hosts", list(&block.hosts)),
        ("host", block.host.as_deref().into()),
        ("passes", block.passes.into()),
        ("applies", block.applies.into()),
        ("blanks", block.blanks.iter().map(blank).collect::<Array>().into()),
        ("block", block.block.into()),
        ("number", block.number.into()),
        ("state", state_name(block.state).into()),
        ("label", block.label.as_str().into()),
        ("status", lang.pick(&block.status).into()),
        ("output", block.output.as_str().into()),
        ("notes", translated(&block.notes).into()),
        ("choices", translated(&block.choices).into()),
        ("prompt", block.prompt.as_str().into()),
        ("hasTrace", (!block.commands.is_empty()).into()),
        ("pods", list(&block.pods)),
    ])
}

/// Returns the name of a state in events.
const fn state_name(state: BlockState) -> &'static str {
    match state {
        BlockState::Idle => "idle",
        BlockState::Asking => "asking",
        BlockState::Waiting => "waiting",
        BlockState::Running => "running",
        BlockState::Done => "done",
        BlockState::Failed => "failed",
        BlockState::NotSimulated => "not-simulated",
        BlockState::Stopped => "stopped",
    }
}
