//! The embed's `postMessage` API: requests from the host page and events to it. The scripts of
//! `web/embed` are the clients. The engine answers what the npm package offers too.
//!
//! Invariant: incoming messages are untrusted data. A message that is not a request is ignored; a
//! request that fails gets an error message in response.

use std::collections::BTreeMap;
use std::time::Duration;

use js_sys::{Array, JSON};
use leptos::prelude::*;
use smol_str::SmolStr;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, MessageChannel, MessagePort};

use super::EmbedContext;
use crate::derived::distinct;
use crate::dom::{get, object};
use crate::tutorial::Tutorial;
use crate::workspace::{Driver, Workspace};
use orrery_ui_model::console::Line;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::js_api::{Method, Reply, Request};
use orrery_view::clock::{SeekTo, Speed};
use orrery_view::embed::Pane;
use orrery_view::player::Outcome;
use orrery_view::pod::PodId;

/// The editor file that `apply` requests write to.
const FILE: &str = "page.yaml";
/// Maximum length of a string argument, in bytes.
const TEXT_MAX: usize = 1 << 20;
/// Maximum number of steps per request.
const STEPS_MAX: f64 = 1000.0;
/// The interval for checking whether a command has finished.
const POLL_INTERVAL: Duration = Duration::from_millis(30);

/// Sends the host page a `ready` message with the port for all further messages.
pub fn start(workspace: Workspace, tutorial: Option<Tutorial>) {
    let cx: EmbedContext = workspace.cx.to();
    let (Ok(channel), Ok(Some(parent))) = (MessageChannel::new(), window().parent()) else {
        return;
    };
    let port = channel.port1();
    let reply_port = port.clone();
    let listener = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        on_message(workspace, tutorial, &reply_port, &event)
    });
    // The listener lives as long as the page. Setting it starts the port.
    port.set_onmessage(Some(listener.into_js_value().unchecked_ref()));
    let key_port = port.clone();
    super::page_keys::listen(move |key| emit(&key_port, "key", key.into()));
    pass_replies(cx.to(), port.clone());
    if let Some(tutorial) = tutorial {
        tutorial.connect(port);
    } else {
        emit_ticks(cx.to(), port.clone());
        emit_progress(cx.to(), port.clone());
        emit_pod_changes(cx.to(), port);
    }
    let hello = object(&[("orrery", 1.into()), ("type", "ready".into())]);
    // Any origin may embed the page, and this message holds nothing secret.
    let _ = parent.post_message_with_transfer(&hello, "*", &Array::of1(&channel.port2()));
}

/// Sends an event to the host page.
pub fn emit(port: &MessagePort, kind: &str, value: JsValue) {
    post(port, &[("type", kind.into()), ("value", value)]);
}

fn post(port: &MessagePort, message: &[(&str, JsValue)]) {
    // A failure means the receiver is gone, so it is ignored.
    let _ = port.post_message(&object(message));
}

fn on_message(workspace: Workspace, tutorial: Option<Tutorial>, port: &MessagePort, event: &Event) {
    let message = get(event, "data");
    let (Some(id), Some(kind)) = (get(&message, "id").as_f64(), get(&message, "type").as_string())
    else {
        return;
    };
    let value = get(&message, "value");
    if matches!(kind.as_str(), "exec" | "run" | "advance" | "apply" | "seek" | "step") {
        workspace.note_driver(Driver::Host);
    }
    let result = match (kind.as_str(), tutorial) {
        ("exec", _) => match text(&value) {
            Ok(line) => return exec(workspace.cx.to(), port.clone(), id, line),
            Err(error) => Err(error),
        },
        ("run" | "advance" | "list" | "watch" | "unwatch", _) => match request(id, &kind, &value) {
            Some(request) => return ask_engine(workspace.cx.to(), request),
            None => Err("the arguments are not JSON".to_owned()),
        },
        ("getState" | "getShareUrl", _) if workspace.recorded_step().is_some() => {
            return respond_live(workspace, port.clone(), id, kind);
        }
        ("tutorial", Some(tutorial)) => tutorial.handle(&value).map(|()| JsValue::UNDEFINED),
        _ => handle_request(workspace, &kind, &value),
    };
    respond(port, id, result);
}

fn request(id: f64, kind: &str, value: &JsValue) -> Option<Request> {
    // `undefined` has no JSON text.
    let value = JSON::stringify(value).ok()?.as_string().unwrap_or_else(|| "null".to_owned());
    Some(Request { id: id as u32, method: Method::named(kind)?, value })
}

fn ask_engine(cx: EmbedContext, request: Request) {
    cx.engine.open_requests.update_value(|count| *count += 1);
    cx.send(Intent::JsApi(request));
}

/// Sends the host page what the engine replies.
fn pass_replies(cx: EmbedContext, port: MessagePort) {
    let replies = cx.store.js_api_replies;
    Effect::new(move || {
        replies.track();
        for reply in replies.try_update_untracked(std::mem::take).unwrap_or_default() {
            if matches!(reply, Reply::Response(_)) {
                cx.engine.open_requests.update_value(|count| *count -= 1);
            }
            let message = JSON::parse(reply.json()).expect("the engine writes JSON");
            // A failure means the receiver is gone, so it is ignored.
            let _ = port.post_message(&message);
        }
    });
}

/// Responds to a request once the engine has replaced a recording, which has no session to save.
fn respond_live(workspace: Workspace, port: MessagePort, id: f64, kind: String) {
    let cx: EmbedContext = workspace.cx.to();
    cx.engine.open_requests.update_value(|count| *count += 1);
    cx.after_engine(Box::new(move || {
        cx.engine.open_requests.update_value(|count| *count -= 1);
        respond(&port, id, handle_request(workspace, &kind, &JsValue::UNDEFINED));
    }));
}

fn respond(port: &MessagePort, id: f64, result: Result<JsValue, String>) {
    match result {
        Ok(value) => post(port, &[("id", id.into()), ("value", value)]),
        Err(error) => post(port, &[("id", id.into()), ("error", error.into())]),
    }
}

/// Executes a request and returns its result.
fn handle_request(workspace: Workspace, kind: &str, value: &JsValue) -> Result<JsValue, String> {
    let cx: EmbedContext = workspace.cx.to();
    match kind {
        "apply" => {
            let text = text(value)?;
            cx.editor.files.put(FILE.into(), text.clone());
            cx.send(Intent::Apply { file: FILE.into(), text });
        }
        "seek" => {
            let seconds = number(value)?;
            let time = Duration::try_from_secs_f64(seconds).map_err(|error| error.to_string())?;
            cx.send(Intent::Seek(SeekTo::Time(time)));
        }
        "step" => {
            let count = number(value)?;
            if count.abs() > STEPS_MAX {
                return Err(format!("at most {STEPS_MAX} steps at once"));
            }
            let step_size = cx.store.clock.with_untracked(|clock| clock.grain);
            for _ in 0..count.abs() as u32 {
                cx.send(Intent::Step { grain: step_size, back: count < 0.0 });
            }
        }
        "play" => {
            if !value.is_undefined() {
                let thousandths = (number(value)? * 1000.0).clamp(1.0, 1e6) as u32;
                cx.send(Intent::SetSpeed(Speed::STOPS[Speed { thousandths }.stop()]));
            }
            // A host that waits for an election counts on the speed that it chose.
            cx.raft.is_real_time.set(true);
            cx.send(Intent::Play);
        }
        "pause" => cx.send(Intent::Pause),
        "show" => {
            let name = text(value)?;
            let pane = Pane::named(&name);
            super::panes::show(cx.to(), pane.ok_or_else(|| format!("unknown view {name:?}"))?);
        }
        "theme" => cx.dark.set(text(value)? == "dark"),
        "getState" => return Ok(workspace.document().hash.into()),
        "getShareUrl" => return Ok(crate::share::link(workspace).into()),
        _ => return Err(format!("unknown request {kind:?}")),
    }
    Ok(JsValue::UNDEFINED)
}

pub fn text(value: &JsValue) -> Result<String, String> {
    let text = value.as_string().ok_or("expected a string")?;
    if text.len() > TEXT_MAX { Err(format!("at most {TEXT_MAX} bytes of text")) } else { Ok(text) }
}

pub fn number(value: &JsValue) -> Result<f64, String> {
    value.as_f64().filter(|number| number.is_finite()).ok_or_else(|| "expected a number".into())
}

/// Runs a command in the terminal and responds with its output once it has finished.
fn exec(cx: EmbedContext, port: MessagePort, id: f64, line: String) {
    let key = id.to_bits();
    cx.engine.open_requests.update_value(|count| *count += 1);
    cx.send(Intent::Exec(key, line));
    leptos::task::spawn_local(async move {
        let output = loop {
            gloo_timers::future::sleep(POLL_INTERVAL).await;
            let executed = cx.store.shells.executed;
            let found =
                executed.try_update_value(|all| all.extract_if(.., |it| it.0 == key).next());
            if let Some((_, output)) = found.flatten() {
                break output;
            }
        };
        cx.engine.open_requests.update_value(|count| *count -= 1);
        let printed = output.map(|lines| {
            let shown = lines.iter().filter(|it| it.kind.is_shown_in(cx.lang.get_untracked()));
            shown.map(Line::text).collect::<Vec<_>>().join("\n").into()
        });
        respond(&port, id, printed);
    });
}

/// Emits a `tick` event whenever the clock changes, a few times per second.
fn emit_ticks(cx: EmbedContext, port: MessagePort) {
    let clock = cx.store.clock;
    let now = distinct(move || clock.with(|clock| (clock.time, clock.position, clock.playing)));
    Effect::new(move || {
        let (time, position, playing) = now.get();
        let value = object(&[
            ("time", time.as_secs_f64().into()),
            ("position", (position as f64).into()),
            ("playing", playing.into()),
        ]);
        emit(&port, "tick", value);
    });
}

/// Emits a `lesson` event when the player's step or the lesson's outcome changes.
fn emit_progress(cx: EmbedContext, port: MessagePort) {
    let progress = distinct(move || {
        let view = cx.store.interactive.get().filter(|view| view.total > 0)?;
        Some((view.id.clone(), view.current + 1, view.total, view.outcome))
    });
    Effect::new(move || {
        let Some((id, step, steps, outcome)) = progress.get() else { return };
        let outcome = outcome.map(|it| if it == Outcome::Solved { "solved" } else { "shown" });
        let value = object(&[
            ("id", id.as_str().into()),
            ("step", step.into()),
            ("steps", steps.into()),
            ("outcome", outcome.map_or(JsValue::NULL, Into::into)),
        ]);
        emit(&port, "lesson", value);
    });
}

/// The reported fields of a pod: namespace, name, node and status.
type PodSummary = (SmolStr, SmolStr, Option<SmolStr>, SmolStr);

/// Emits a `pod` event when a pod is added, moves or changes status. A deleted pod has an empty
/// status.
fn emit_pod_changes(cx: EmbedContext, port: MessagePort) {
    Effect::new(move |before: Option<BTreeMap<PodId, PodSummary>>| {
        cx.store.revision.track();
        let mut before = before.unwrap_or_default();
        let mut now = BTreeMap::new();
        cx.store.picture.with_value(|picture| {
            for (id, pod) in &picture.pods {
                let namespace = pod.namespace.clone();
                let name = pod.name.clone();
                let summary = (namespace, name, pod.node.clone(), pod.status.clone());
                if before.remove(id).as_ref() != Some(&summary) {
                    emit_pod(&port, &summary);
                }
                now.insert(id.clone(), summary);
            }
        });
        for (namespace, name, node, _) in before.into_values() {
            emit_pod(&port, &(namespace, name, node, SmolStr::default()));
        }
        now
    });
}

fn emit_pod(port: &MessagePort, (namespace, name, node, status): &PodSummary) {
    let node = node.as_ref().map_or(JsValue::NULL, |node| node.as_str().into());
    let value = object(&[
        ("namespace", namespace.as_str().into()),
        ("name", name.as_str().into()),
        ("node", node),
        ("status", status.as_str().into()),
    ]);
    emit(port, "pod", value);
}
