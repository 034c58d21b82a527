//! What a step shows beside its text: the view, the editor and the terminal.
//!
//! Invariant: the terminal's height is decided when a step begins, so that the picture keeps its
//! size while the learner acts.

use std::sync::Arc;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::PlayerContext;
use crate::derived::memo;
use crate::dom;
use crate::embed::spares_terminal;
use crate::page::{Centre, LayoutPanel};
use orrery_i18n::player as texts;
use orrery_ui_model::console::LineKind;
use orrery_view::editor::FileView;
use orrery_view::layout::terminal_height;
use orrery_view::player::is_reading;
use orrery_view::player::{Phase, PlayerStep};

/// Arranges the page for a step that begins.
pub fn begin(cx: PlayerContext, step: &PlayerStep) {
    let centre = Centre::ALL.into_iter().find(|it| it.slug() == Some(step.view()));
    let centre = centre.unwrap_or_default();
    cx.centre.set(crate::traffic::view_for(cx.to(), centre, &step.focus));
    // The large map needs its room more than a step that only plays needs its output.
    let has_room = !cx.store.is_large.get_untracked()
        || step.phase == Phase::Working
        || !step.focus.output.is_empty();
    let lesson = cx.store.lesson.get_untracked().filter(|_| has_room && !spares_terminal(cx.to()));
    cx.layout.fit_terminal(lesson.and_then(|it| terminal_height(&it, centre == Centre::Raft)));
    cx.layout.close_details();
    show_workplace(cx, step);
}

/// Follows a step from one phase to the next.
pub fn change_phase(cx: PlayerContext, step: &PlayerStep, before: Phase) {
    if step.phase == Phase::Working {
        show_workplace(cx, step);
    } else if before == Phase::Working {
        cx.layout.close_details();
        cx.layout.wants_editor.set(false);
        if cx.layout.shows_one_panel() && !(step.is_action && has_asked_for_output(cx)) {
            cx.layout.panel.set(LayoutPanel::Centre);
            if spares_terminal(cx.to()) {
                cx.layout.fit_terminal(None);
            }
        }
    } else if step.has_commands && !cx.store.is_large.get_untracked() && !spares_terminal(cx.to()) {
        cx.layout.open_terminal();
    }
}

/// Returns whether the terminal is in view with the answer to a command that only reads.
fn has_asked_for_output(cx: PlayerContext) -> bool {
    cx.layout.panel.get_untracked() == LayoutPanel::Terminal
        && cx.store.lines.with_untracked(|lines| {
            let command = lines.iter().rfind(|it| it.1.kind == LineKind::Prompt);
            command.is_some_and(|it| is_reading(&it.1.text()))
        })
}

/// Shows the place to work in a task, and else the cluster. An action's command can be clicked, and
/// its effect is on the map.
fn show_workplace(cx: PlayerContext, step: &PlayerStep) {
    let is_working = step.phase == Phase::Working;
    let is_solved = !is_working && step.outcome.is_some();
    let has_file = step.shows.iter().any(|name| name == "files") && !is_solved;
    cx.layout.wants_editor.set(has_file);
    // A hidden editor cannot scroll.
    let line = step.line_to_edit;
    request_animation_frame(move || _ = cx.editor.scroll_to.try_set(line));
    // An embed's author has chosen the panes of a narrated lesson.
    if !cx.mode.is_embed() || cx.mode.is_interactive() {
        cx.layout.panel.set(match has_file {
            true if is_working || !step.has_commands => LayoutPanel::Editor,
            false if is_working && !step.is_action => LayoutPanel::Terminal,
            _ => LayoutPanel::Centre,
        });
    }
}

/// Offers the learner's own text of a file that the lesson is about to replace.
pub fn offer_replaced_file(cx: PlayerContext, file: &FileView) {
    let own = cx.editor.files.own_text(&file.name).filter(|_| cx.mode.is_interactive());
    let Some(own) = own.filter(|own| own.trim() != file.text.trim()) else { return };
    let name = file.name.clone();
    let open = move || {
        cx.editor.files.open(name.clone(), own.clone());
        cx.show_panel(LayoutPanel::Editor);
    };
    let text = texts::replaced_file(&file.name).brief(cx.lang.get_untracked());
    cx.toasts.offer(&text, Some((&texts::OPEN_MINE, Arc::new(open))));
}

/// Scrolls the terminal to the output that a step cites, once the step has played.
pub fn reveal_cited_output(cx: PlayerContext) {
    let cited = memo(move || {
        let lesson = cx.store.lesson.get().filter(|it| it.step.phase == Phase::Done)?;
        // A hidden terminal cannot scroll.
        let tab = cx.layout.shows_one_panel().then(|| cx.layout.panel.get());
        Some((lesson.step.focus.output.clone(), lesson.current, tab))
    });
    Effect::new(move || {
        if let Some((texts, ..)) = cited.get() {
            request_animation_frame(move || {
                texts.iter().filter_map(|text| last_mark(text)).for_each(|it| scroll_up_to(&it));
            });
        }
    });
}

fn last_mark(text: &str) -> Option<Element> {
    let marks = document().query_selector_all(".terminal__output .cited").ok()?;
    let mut marks = (0..marks.length()).rev().filter_map(|at| marks.item(at));
    marks.find(|mark| mark.text_content().as_deref() == Some(text))?.dyn_into().ok()
}

/// Scrolls back until a mark and the line above it are in view.
fn scroll_up_to(mark: &Element) {
    const MARGIN: f64 = 18.0;
    if let Ok(Some(output)) = mark.closest(".terminal__output") {
        let offset = dom::rect(mark).y - dom::rect(&output).y - MARGIN;
        output.set_scroll_top(output.scroll_top() + offset.min(0.0) as i32);
    }
}
