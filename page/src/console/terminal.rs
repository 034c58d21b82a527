//! One shell of the terminal: output lines above an input line.
//!
//! The input is a native `<input>`, so Korean IMEs and screen readers work as usual. Object names
//! in the output are links.

use std::ops::Range;
use std::time::Duration;

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::ConsoleContext;
use super::input_line::{edit, on_paste, set_input, submit};
use super::shells::intent;
use crate::context::context;
use crate::dom;
use crate::icons::Icon;
use crate::store::Shell;
use crate::text::t;
use orrery_i18n::{chrome, layout, panels, shells as texts, shorten, timebar};
use orrery_ui_model::console::{Completion, History, Line, LineKind, Piece};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_ui_model::shells::ShellInput;
use orrery_view::citation;
use orrery_view::object::app_namespace;
use orrery_view::subject::{ObjectId, Subject};

/// The `id` of the focused shell's input element.
pub const INPUT: &str = "terminal-input";

/// Maximum number of new lines read aloud; for more, only the count is announced.
const READ_ALOUD_MAX: usize = 4;

/// A command of more characters than this is folded.
const UNFOLDED_MAX: usize = 160;
/// The number of characters that a folded command shows.
const FOLDED_LENGTH: usize = 60;

/// The longest time between the clicks of a double click.
const DOUBLE_CLICK: Duration = Duration::from_millis(300);

#[component]
pub fn Terminal(shell: Shell, history: StoredValue<History>) -> impl IntoView {
    let cx: ConsoleContext = context();
    let lines = shell.lines;
    let output: NodeRef<html::Div> = NodeRef::new();
    let input: NodeRef<html::Input> = NodeRef::new();
    // CSS keeps the last line in view. A user who has scrolled up stays there until the next
    // command. `scrollTop` is 0 at the bottom and negative above it.
    let scrolled_up = StoredValue::new(false);
    let on_scroll = move |_| {
        let above = output.get_untracked().is_some_and(|output| output.scroll_top() < 0);
        scrolled_up.set_value(above);
    };
    Effect::new(move |before: Option<Option<u64>>| {
        let typed =
            |(number, line): &(u64, Line)| (line.kind == LineKind::Prompt).then_some(*number);
        let last = lines.with(|lines| lines.iter().rev().find_map(typed));
        if let Some(output) = output.get_untracked()
            && scrolled_up.get_value()
            && before.is_some_and(|before| before != last)
        {
            output.set_scroll_top(0);
        }
        last
    });
    let focus_input = move |_| {
        // Focusing the input would clear a text selection that this click just made.
        if let Some(input) = input.get_untracked().filter(|_| no_selection()) {
            let _ = input.focus();
        }
    };
    view! {
        <div class="terminal" on:click=focus_input>
            <div
                class="terminal__output"
                node_ref=output
                role="log"
                aria-live="off"
                aria-label=t(&panels::TERMINAL_OUTPUT)
                tabindex="0"
                on:scroll=dom::while_mounted(on_scroll)
            >
                <div class="terminal__lines">
                    <For
                        each=move || shown_lines(cx, shell)
                        key=|(number, _)| *number
                        children=|(_, line)| view! { <OutputLine line=line/> }
                    />
                    <Queued/>
                </div>
            </div>
            <Prompt shell=shell history=history node=input/>
            <OutputAnnouncer shell=shell/>
        </div>
    }
}

/// Returns the terminal's lines, with each hint in the page's language.
fn shown_lines(cx: ConsoleContext, shell: Shell) -> Vec<(u64, Line)> {
    let mut lines = shell.lines.get();
    let lang = cx.lang.get();
    lines.retain(|(_, line)| line.kind.is_shown_in(lang));
    lines
}

/// The commands queued while the engine downloads and the cluster boots.
#[component]
fn Queued() -> impl IntoView {
    let queued = context::<ConsoleContext>().engine.queued;
    let line = |line: String| view! { <div class="terminal__queued">{line}</div> };
    move || {
        let lines = queued.get();
        (!lines.is_empty()).then(|| {
            view! {
                {lines.into_iter().map(line).collect_view()}
                <div class="terminal__note" role="status">{t(&timebar::COMMANDS_QUEUED)}</div>
            }
        })
    }
}

#[component]
fn OutputLine(line: Line) -> impl IntoView {
    let cx: ConsoleContext = context();
    let class = match line.kind {
        LineKind::Prompt => "terminal__line terminal__line--prompt",
        LineKind::Output if line.has_columns() => "terminal__line terminal__line--columns",
        LineKind::Output => "terminal__line",
        LineKind::Error => "terminal__line terminal__line--error",
        LineKind::Hint(_) => "terminal__line terminal__line--hint",
    };
    if let Some((label, command)) = line.button() {
        let label = label.to_owned();
        let command = command.to_owned();
        let text = line.text();
        let run = move |_| cx.run_command(Intent::Run(command.clone()));
        return view! {
            <div class=class>
                {text}
                <button type="button" class="terminal__remedy" on:click=run>{label}</button>
            </div>
        }
        .into_any();
    }
    if let (LineKind::Prompt, Some(Piece { text, link: Some(subject) })) =
        (line.kind, line.pieces.first())
    {
        let text = command_text(text.to_string());
        let subject = subject.clone();
        return view! { <div class=class>{text}<TraceButton subject=subject/></div> }.into_any();
    }
    let whole = SmolStr::from(line.text());
    let mut end = 0;
    let pieces = line.pieces.into_iter().map(move |Piece { text, link }| {
        end += text.len();
        let marked = cited_text(cx, whole.clone(), end - text.len()..end);
        match link {
            None => marked,
            Some(subject) => name_link(cx, marked, subject),
        }
    });
    view! { <div class=class>{pieces.collect_view()}</div> }.into_any()
}

/// Renders a piece of a line, and marks the values that the picture highlights.
fn cited_text(cx: ConsoleContext, line: SmolStr, piece: Range<usize>) -> AnyView {
    let run = |(text, is_cited): (&str, bool)| match is_cited {
        true => view! { <mark class="cited">{text.to_owned()}</mark> }.into_any(),
        false => text.to_owned().into_any(),
    };
    let runs = move || {
        let runs = cx.store.citations.with(|cited| citation::runs(&line, piece.clone(), cited));
        runs.into_iter().map(run).collect_view()
    };
    runs.into_any()
}

/// Renders a command. A long one, as buttons generate them, is folded until the user asks for it.
fn command_text(text: String) -> AnyView {
    if text.chars().count() <= UNFOLDED_MAX {
        return text.into_any();
    }
    let is_whole = RwSignal::new(false);
    view! {
        {move || shorten(&text, if is_whole.get() { usize::MAX } else { FOLDED_LENGTH })}
        <button
            type="button"
            class="terminal__unfold"
            aria-expanded=move || is_whole.get().to_string()
            on:click=move |event| {
                event.stop_propagation();
                is_whole.set(!is_whole.get_untracked());
            }
        >
            {t(&texts::WHOLE_COMMAND)}
        </button>
    }
    .into_any()
}

/// Renders an object's name. A click inspects the object, and a double click selects the name.
///
/// The element is no `<button>`, in which browsers start no text selection.
fn name_link(cx: ConsoleContext, name: AnyView, subject: Subject) -> AnyView {
    let inspect = Callback::new(move |()| cx.select(subject.clone()));
    let on_click = move |event: web_sys::MouseEvent| {
        event.stop_propagation();
        if event.detail() > 1 {
            let selection = window().get_selection().ok().flatten();
            let target: web_sys::Element = event_target(&event);
            let link = target.closest(".terminal__link").ok().flatten().unwrap_or(target);
            _ = selection.map(|it| it.select_all_children(&link));
            return;
        }
        // Inspecting may hide the terminal, which must wait for a second click.
        let delay = if cx.layout.shows_one_panel() { DOUBLE_CLICK } else { Duration::ZERO };
        set_timeout(move || _ = no_selection().then(|| inspect.try_run(())), delay);
    };
    let on_key = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            inspect.run(());
            dom::focus_soon("details-back");
        }
    };
    view! {
        <span class="terminal__link" role="button" tabindex="0" on:click=on_click on:keydown=on_key>
            {name}
        </span>
    }
    .into_any()
}

/// The button that opens a command's trace.
#[component]
pub fn TraceButton(
    /// The command to trace.
    subject: Subject,
) -> impl IntoView {
    let cx: ConsoleContext = context();
    let label = t(&panels::TRACE_COMMAND);
    let chosen = subject.clone();
    let is_on = move || cx.selected.with(|selected| selected.as_ref() == Some(&chosen));
    view! {
        <button
            type="button"
            class="terminal__follow"
            data-tip=label
            aria-pressed=move || is_on().to_string()
            on:click=move |event| {
                event.stop_propagation();
                cx.select(subject.clone());
            }
        >
            <Icon name="steps"/>
            {t(&chrome::TRACE)}
        </button>
    }
}

/// The input line.
#[component]
fn Prompt(
    shell: Shell,
    history: StoredValue<History>,
    /// The input element.
    node: NodeRef<html::Input>,
) -> impl IntoView {
    let cx: ConsoleContext = context();
    let number = shell.number;
    let send = move |input| cx.send(intent(cx, number, input));
    // After Escape, Tab moves the focus instead of completing.
    let tab_exits = StoredValue::new(false);
    let typed = move || node.get_untracked().map(|input| input.value()).unwrap_or_default();
    let on_key = move |event: KeyboardEvent| {
        // During IME composition, Enter belongs to the input method.
        if event.is_composing() || event.key_code() == 229 {
            return;
        }
        if handle_completion(cx, shell, &event, node, tab_exits) {
            return;
        }
        let key = latin_key(event.key(), &event.code());
        let changed = match key.as_str() {
            "Enter" => {
                submit(cx, number, history, typed());
                Some(String::new())
            }
            "ArrowUp" => history.try_update_value(|history| history.older(&typed())).flatten(),
            "ArrowDown" => history.try_update_value(History::newer).flatten(),
            "c" | "C"
                if event.ctrl_key() && no_selection() && !has_selection(&event_target(&event)) =>
            {
                send(ShellInput::Interrupt);
                Some(String::new())
            }
            // Ctrl-D is end of file: it exits a container shell or ends a program's input.
            "d" if event.ctrl_key() && typed().is_empty() => {
                send(ShellInput::Send("^D".to_string()));
                None
            }
            "l" if event.ctrl_key() => {
                send(ShellInput::Send("clear".to_string()));
                None
            }
            "r" if event.ctrl_key() => history.try_update_value(|it| it.search(&typed())).flatten(),
            _ if edit(node, &event, &key) => None,
            _ => return,
        };
        event.prevent_default();
        if let Some(text) = changed {
            set_input(node, &text, "");
        }
    };
    view! {
        <Completions shell=shell node=node/>
        <div class="terminal__prompt" class:terminal__prompt--busy=shell.busy>
            <span class="terminal__sign" aria-hidden="true">{move || prompt_text(shell)}</span>
            <input
                node_ref=node
                id=move || (cx.store.shells.layout.get().focused == number).then_some(INPUT)
                class="terminal__input"
                aria-label=t(&panels::TERMINAL_INPUT)
                placeholder=move || hint(cx, shell)
                autocomplete="off"
                {..dom::no_autocorrect()}
                enterkeyhint="send"
                on:keydown=on_key
                on:paste=move |event| on_paste(cx, number, history, node, &event)
            />
            <Show when=move || is_busy(cx, shell)>
                <button type="button" class="terminal__stop" on:click=move |_| send(ShellInput::Interrupt)>
                    {t(&texts::INTERRUPT)}
                </button>
            </Show>
        </div>
    }
}

/// Returns the prompt string.
fn prompt_text(shell: Shell) -> String {
    match shell.in_container.get().or_else(|| shell.prompt.get()) {
        Some(prompt) => prompt.trim_end().to_owned(),
        None if shell.is_continued.get() => ">".to_owned(),
        None => "$".to_owned(),
    }
}

/// Returns whether a program runs. One in a story has ended by the time that the user can type.
fn is_busy(cx: ConsoleContext, shell: Shell) -> bool {
    shell.busy.get() && !cx.mode.has_story()
}

/// Returns the input's placeholder.
fn hint(cx: ConsoleContext, shell: Shell) -> String {
    let lang = cx.lang.get();
    let text = match (is_busy(cx, shell), shell.in_container.get().as_deref()) {
        _ if shell.is_continued.get() => "",
        (true, _) if !cx.store.playing.get() => panels::TERMINAL_PAUSED[lang],
        (true, _) => panels::TERMINAL_BUSY[lang],
        (false, Some("# ")) => panels::TERMINAL_IN_CONTAINER[lang],
        (false, Some(_)) => panels::TERMINAL_READS[lang],
        (false, None) if shell.prompt.with(Option::is_some) => panels::TERMINAL_LOGGED_IN[lang],
        (false, None) if cx.store.has_only_etcd() => panels::TERMINAL_HINT_ETCD[lang],
        (false, None) if !cx.store.shells.has_lines() => layout::TRY_NODES[lang],
        (false, None) => return [panels::TERMINAL_HINT[lang], &namespace_flag(cx)].concat(),
    };
    text.to_owned()
}

/// Returns the flag with which `kubectl get pods` finds the user's application.
fn namespace_flag(cx: ConsoleContext) -> String {
    cx.store.objects.track_keys();
    cx.store.pods.track_keys();
    let namespace = cx.store.picture.with_value(|picture| {
        let pods: Vec<ObjectId> = picture.pods.values().map(|pod| pod.object()).collect();
        app_namespace(&mut picture.objects.keys().chain(&pods))
    });
    ObjectId::pod(&namespace, "").namespace_flag()
}

/// Requests tab completion if the key calls for it, otherwise clears the completions. Returns
/// whether the key was consumed.
fn handle_completion(
    cx: ConsoleContext,
    shell: Shell,
    event: &KeyboardEvent,
    node: NodeRef<html::Input>,
    tab_exits: StoredValue<bool>,
) -> bool {
    let key = event.key();
    if key == "Tab" && !event.shift_key() && !tab_exits.get_value() && at_end(node) {
        event.prevent_default();
        let typed = node.get_untracked().map(|input| input.value()).unwrap_or_default();
        cx.layout.open_terminal();
        cx.send(intent(cx, shell.number, ShellInput::Complete(typed)));
        return true;
    }
    tab_exits.set_value(key == "Escape");
    shell.completion.set(Completion::default());
    false
}

/// Lists the completion candidates and writes their common part into the input.
#[component]
fn Completions(
    shell: Shell,
    /// The input element.
    node: NodeRef<html::Input>,
) -> impl IntoView {
    Effect::new(move || {
        let Completion { typed, line, .. } = shell.completion.get();
        let now = node.get_untracked().map(|input| input.value()).unwrap_or_default();
        if !typed.is_empty() && now == typed && line != typed {
            set_input(node, &line, "");
        }
    });
    let options = move || shell.completion.with(|completion| completion.options.clone());
    view! {
        <Show when=move || !options().is_empty()>
            <ul class="terminal__options" role="status" aria-label=t(&chrome::COMPLETIONS)>
                {move || {
                    options().into_iter().map(|option| view! { <li>{option}</li> }).collect_view()
                }}
            </ul>
        </Show>
    }
}

/// Returns whether the input is not blank and the caret is at its end.
fn at_end(node: NodeRef<html::Input>) -> bool {
    node.get_untracked().is_some_and(|input| {
        let text = input.value();
        let end = text.encode_utf16().count() as u32;
        !text.trim().is_empty() && input.selection_start().ok().flatten() == Some(end)
    })
}

/// Returns whether text is selected in an input, which the window's selection does not report.
fn has_selection(input: &web_sys::HtmlInputElement) -> bool {
    input.selection_start() != input.selection_end()
}

fn no_selection() -> bool {
    let selection = window().get_selection().ok().flatten();
    selection.is_none_or(|selection| selection.is_collapsed())
}

/// Announces new output to screen readers: short output verbatim, long output as a line count.
#[component]
fn OutputAnnouncer(shell: Shell) -> impl IntoView {
    let cx: ConsoleContext = context();
    let seen = StoredValue::new(shell.lines.with_untracked(|lines| last_number(lines)));
    let announcement = move || {
        let lines = shell.lines.get();
        let lang = cx.lang.get_untracked();
        let before = seen.get_value();
        seen.set_value(last_number(&lines));
        let new = lines.iter().filter(|(number, line)| {
            before.is_none_or(|before| *number > before)
                && line.kind != LineKind::Prompt
                && line.kind.is_shown_in(lang)
        });
        let new: Vec<String> = new.map(|(_, line)| line.text()).collect();
        if new.len() > READ_ALOUD_MAX {
            panels::lines_printed(new.len()).text(lang)
        } else {
            new.join("\n")
        }
    };
    view! { <div class="unseen" role="status">{announcement}</div> }
}

fn last_number(lines: &[(u64, Line)]) -> Option<u64> {
    lines.last().map(|(number, _)| *number)
}
