//! The `tutorial` requests of the host page, which are untrusted data.

use std::time::Duration;

use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

use super::{LAYOUTS, Tutorial, blocks};
use crate::close_up::end_zoom;
use crate::dom::get;
use crate::embed::api::{number, text};
use orrery_ui_model::intent::Intent;
use orrery_view::tutorial::{Block, TutorialAction, TutorialPage};

/// Maximum number of code blocks on a page, and of the bytes in all of them.
const BLOCKS_MAX: u32 = 2000;
const PAGE_BYTES_MAX: usize = 8 << 20;
/// How long a hidden frame runs after an action, so that the engine can report its block.
const REPORT_TIMEOUT: Duration = Duration::from_secs(2);

impl Tutorial {
    /// Executes a request. Its results follow as events.
    pub fn handle(self, request: &JsValue) -> Result<(), String> {
        let block = index(request, "block");
        let action = match field(request, "action")?.as_str() {
            "page" => TutorialAction::Page(read_page(request)?),
            "run" => TutorialAction::Run { block: block?, text: optional(request, "text")? },
            "stop" => TutorialAction::Stop(block?),
            "rewind" => TutorialAction::Rewind(block?),
            "choose" => TutorialAction::Choose { block: block?, choice: index(request, "choice")? },
            "input" => TutorialAction::Input { block: block?, line: field(request, "line")? },
            "trace" => return block.map(|block| untrack(|| blocks::trace(self, block))),
            "layout" => {
                let name = field(request, "layout")?;
                self.layout
                    .set(LAYOUTS.into_iter().find(|it| *it == name).ok_or("unknown layout")?);
                return Ok(());
            }
            other => return Err(format!("unknown action {other:?}")),
        };
        self.act(action);
        Ok(())
    }

    pub(super) fn act(self, action: TutorialAction) {
        let page = self.page();
        crate::story::interrupt(page);
        page.layout.close_details();
        if matches!(action, TutorialAction::Page(_) | TutorialAction::Reset) {
            page.store.tutorial.error.set(None);
        }
        let requests = page.engine.open_requests;
        requests.update_value(|count| *count += 1);
        set_timeout(move || requests.update_value(|count| *count -= 1), REPORT_TIMEOUT);
        page.send(Intent::Tutorial(action));
    }

    /// Starts over, and has the host page forget the session.
    pub(super) fn reset(self) {
        let page = self.page();
        end_zoom(page);
        page.layout.fit_terminal(None);
        self.act(TutorialAction::Reset);
        self.count_at_reset.set_value(page.workspace.change_count.get_untracked());
        self.emit("state", "".into());
    }
}

fn read_page(request: &JsValue) -> Result<TutorialPage, String> {
    let list: Array = get(request, "blocks").dyn_into().map_err(|_| "blocks: expected an array")?;
    if list.length() > BLOCKS_MAX {
        return Err(format!("a page can have at most {BLOCKS_MAX} code blocks"));
    }
    let mut bytes = 0;
    let mut blocks = Vec::new();
    for block in list.iter() {
        let mut read = |name| field(&block, name).inspect(|text| bytes += text.len());
        blocks.push(Block {
            language: read("language")?,
            title: read("title")?,
            lead: read("lead")?,
            marks: read("marks")?,
            text: read("text")?,
        });
        if bytes > PAGE_BYTES_MAX {
            return Err(format!("a page can have at most {PAGE_BYTES_MAX} bytes of code"));
        }
    }
    Ok(TutorialPage { id: field(request, "id")?, setup: field(request, "setup")?, blocks })
}

fn optional(object: &JsValue, name: &str) -> Result<Option<String>, String> {
    let value = get(object, name);
    if value.is_undefined() || value.is_null() {
        return Ok(None);
    }
    text(&value).map(Some).map_err(|error| format!("{name}: {error}"))
}

/// Reads a text, which is empty if it is absent.
fn field(object: &JsValue, name: &str) -> Result<String, String> {
    optional(object, name).map(Option::unwrap_or_default)
}

fn index(object: &JsValue, name: &str) -> Result<usize, String> {
    let index = number(&get(object, name)).ok().filter(|it| *it >= 0.0 && it.fract() == 0.0);
    index.map(|it| it as usize).ok_or_else(|| format!("{name}: expected an index"))
}
