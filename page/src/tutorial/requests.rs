//! The `tutorial` requests of the host page, which are untrusted data.

use std::time::Duration;

use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

use super::{LAYOUTS, Tutorial, blocks};
use crate::close_up::end_zoom;
use crate::dom::get;
use crate::embed::api::{number, text};
use crate::page::Dialog;
use orrery_ui_model::intent::Intent;
use orrery_view::focus::Part;
use orrery_view::tutorial::{
    BLOCKS_MAX, Block, Folder, LISTED_MAX, LISTING, LabAction, Source, TutorialAction, TutorialPage,
};

/// How long a hidden frame runs after an action, so that the engine can report its block.
const REPORT_TIMEOUT: Duration = Duration::from_secs(2);

impl Tutorial {
    /// Executes a request. Its results follow as events.
    pub fn handle(self, request: &JsValue) -> Result<(), String> {
        let block = index(request, "block");
        let action = match field(request, "action")?.as_str() {
            "page" => TutorialAction::Page(read_page(request)?),
            "run" => TutorialAction::Run { block: block?, text: optional(request, "text")? },
            "save" | "apply" => {
                let applies = field(request, "action")? == "apply";
                TutorialAction::Save { block: block?, text: optional(request, "text")?, applies }
            }
            "lab" => TutorialAction::Lab(LabAction::Open {
                folder: field(request, "folder")?,
                source: read_source(&get(request, "source"))?,
            }),
            "part" => TutorialAction::Lab(LabAction::Show(index(request, "part")?)),
            "check" => TutorialAction::Lab(LabAction::Check),
            "skip" => TutorialAction::Lab(LabAction::Skip),
            "file" => {
                let cx = self.cx();
                cx.editor.files.open(field(request, "name")?.into(), field(request, "text")?);
                cx.layout.wants_editor.set(true);
                return Ok(());
            }
            "handIn" => {
                self.cx().dialog.set(Some(Dialog::HandIn));
                return Ok(());
            }
            "name" => {
                let part = Part::named(&field(request, "part")?);
                self.cx().store.tutorial.named.set(part);
                return Ok(());
            }
            "all" => TutorialAction::RunAll,
            "place" => TutorialAction::Place { block: block?, host: field(request, "host")? },
            "fill" => TutorialAction::Fill {
                blank: field(request, "blank")?,
                value: field(request, "value")?,
            },
            "supply" => {
                // A file that is too large counts as unreadable, so that its command goes on.
                let path = field(request, "path")?;
                let text = match path == LISTING {
                    true => get(request, "text").as_string(),
                    false => optional(request, "text").unwrap_or_default(),
                };
                TutorialAction::Supply { path, text }
            }
            "visit" => TutorialAction::Visit { block: block?, url: field(request, "url")? },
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
        let cx = self.cx();
        crate::story::interrupt(cx.to());
        cx.layout.close_details();
        if let TutorialAction::Page(_) | TutorialAction::Lab(_) | TutorialAction::Reset = action {
            cx.store.tutorial.error.set(None);
        }
        if let TutorialAction::Lab(LabAction::Open { source, .. }) = &action {
            cx.store.tutorial.source.set(Some(source.clone()));
        }
        if let TutorialAction::Page(TutorialPage { source: source @ Some(_), .. }) = &action {
            cx.store.tutorial.source.set(source.clone());
        }
        let requests = cx.engine.open_requests;
        requests.update_value(|count| *count += 1);
        set_timeout(move || requests.update_value(|count| *count -= 1), REPORT_TIMEOUT);
        cx.send(Intent::Tutorial(action));
    }

    /// Starts over, and has the host page forget the session.
    pub(super) fn reset(self) {
        let cx = self.cx();
        end_zoom(cx.to());
        cx.layout.fit_terminal(None);
        self.act(TutorialAction::Reset);
        self.count_at_reset.set_value(cx.workspace.change_count.get_untracked());
        self.emit("state", "".into());
    }
}

fn read_page(request: &JsValue) -> Result<TutorialPage, String> {
    let list: Array = get(request, "blocks").dyn_into().map_err(|_| "blocks: expected an array")?;
    let block = |it: JsValue| {
        Ok::<_, String>(Block {
            language: field(&it, "language")?,
            title: field(&it, "title")?,
            lead: field(&it, "lead")?,
            marks: field(&it, "marks")?,
            text: field(&it, "text")?,
        })
    };
    let listing = get(request, "listing").dyn_into::<Array>().ok();
    let listing =
        listing.map(|it| it.iter().take(LISTED_MAX).filter_map(|path| path.as_string()).collect());
    let may_list = get(request, "mayList").is_truthy();
    let source = get(request, "source");
    let page = TutorialPage {
        id: field(request, "id")?,
        setup: field(request, "setup")?,
        blocks: list.iter().take(BLOCKS_MAX + 1).map(block).collect::<Result<_, _>>()?,
        files: optional(request, "folder")?.map(|path| Folder { path, listing, may_list }),
        source: source.is_object().then(|| read_source(&source)).transpose()?,
    };
    match page.excess() {
        Some(limit) => Err(limit),
        None => Ok(page),
    }
}

fn read_source(source: &JsValue) -> Result<Source, String> {
    Ok(Source {
        title: field(source, "title")?,
        address: field(source, "address")?,
        text: field(source, "text")?,
    })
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
