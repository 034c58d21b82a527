//! The `Session` of `web/pictures/index.js`: how that bundle reads and moves the cluster.

use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use js_sys::Promise;
use leptos::prelude::*;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::Closure;

use super::{ShareContext, scenes};
use crate::dom;
use crate::embed::pane_of;
use crate::page::{Centre, LayoutPanel};
use crate::store::set_if_changed;
use crate::workspace::Workspace;
use orrery_ui_model::embed;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::share::DisplayOptions;
use orrery_view::clock::{ClockView, SeekTo};
use orrery_view::document::OpenAt;
use orrery_view::format::instant;
use orrery_view::player::PlayerAction;
use orrery_view::subject::{ObjectId, Subject};

/// The frames that a view takes to measure itself and draw.
const FRAMES_TO_DRAW: u32 = 2;
/// The large map spreads its zones over frames.
const FRAMES_TO_DRAW_LARGE: u32 = 8;

pub fn new(workspace: Workspace) -> JsValue {
    let cx = workspace.cx;
    let clock = cx.store.clock;
    let now = clock.with_untracked(|clock| clock.time);
    // The span starts at the latest marker, which is usually the user's last action.
    let from = cx.store.lanes.with_untracked(|lanes| {
        let before = lanes.markers.iter().rev().find(|it| it.at + Duration::from_secs(1) < now);
        before.map_or(now.saturating_sub(Duration::from_secs(10)), |marker| marker.at)
    });
    let narrated = cx.store.lesson.get_untracked().filter(|it| it.is_narrated);
    let end = move |_| clock.with_untracked(|clock| clock.time_end.as_secs_f64()).into();
    let seek = move |seconds| {
        let time = Duration::try_from_secs_f64(seconds).unwrap_or_default();
        cx.send(Intent::Seek(SeekTo::Time(time)));
        promise(Box::pin(drawn(cx.to())))
    };
    let show_step = move |step: f64| {
        cx.send(Intent::Player(PlayerAction::GoTo(step as usize)));
        promise(Box::pin(drawn(cx.to())))
    };
    dom::object(&[
        ("hasScenes", (narrated.is_some() || scenes::has_story(cx.to())).into()),
        ("scenes", function(Box::new(move |_| promise(Box::pin(scenes::list(cx.to())))))),
        ("from", from.as_secs_f64().into()),
        ("to", now.as_secs_f64().into()),
        ("steps", narrated.map_or(0, |lesson| lesson.total as u32).into()),
        ("end", function(Box::new(end))),
        ("describe", function(Box::new(move |_| describe(cx.to())))),
        ("link", function(Box::new(move |_| link(workspace).into()))),
        ("hold", function(Box::new(move |_| promise(Box::pin(hold(cx.to())))))),
        ("seek", function(Box::new(seek))),
        ("showStep", function(Box::new(show_step))),
    ])
}

/// Returns a JavaScript function of one optional number.
pub(super) fn function(body: Box<dyn Fn(f64) -> JsValue>) -> JsValue {
    let call = move |number: JsValue| untrack(|| body(number.as_f64().unwrap_or_default()));
    Closure::<dyn Fn(JsValue) -> JsValue>::new(call).into_js_value()
}

pub(super) fn promise(work: Pin<Box<dyn Future<Output = JsValue>>>) -> JsValue {
    js_sys::futures::future_to_promise(async { Ok(work.await) }).into()
}

/// Returns the picture's title and time.
fn describe(cx: ShareContext) -> JsValue {
    let lang = cx.lang.get_untracked();
    let mut title = embed::title(pane_of(cx.centre.get_untracked()))[lang].to_owned();
    if let Some(lesson) = cx.store.lesson.get_untracked() {
        let heading = lesson.headings.get(lesson.current).map_or("", |it| lang.pick(it).as_str());
        let name = lang.pick(&lesson.title);
        let steps = lesson.steps();
        let place = steps.iter().position(|it| *it == lesson.current).unwrap_or(0);
        title = format!("{name} ({}/{}) {heading}", place + 1, steps.len());
        title.retain(|char| char != '`');
    }
    let time = cx.store.clock.with_untracked(|clock| instant(clock.time));
    dom::object(&[("title", title.trim().into()), ("time", time.as_str().into())])
}

/// Returns the link to what is on the screen, whatever the dialog's options are.
fn link(workspace: Workspace) -> String {
    let cx = workspace.cx;
    let panes = vec![pane_of(cx.centre.get_untracked())];
    let options = DisplayOptions {
        lang: Some(cx.lang.get_untracked()),
        pins_cluster: crate::url::pins_cluster(*cx),
        tab: crate::url::view_params(&panes, crate::picture_choice::params(cx.to())),
        panes,
        ..DisplayOptions::default()
    };
    let saved = workspace.document_at(OpenAt::Current, cx.selected.get_untracked());
    options.link(&super::base_url(), &saved.hash)
}

/// Waits until the engine has done what was sent, and the view shows it.
pub(super) async fn drawn(cx: ShareContext) -> JsValue {
    let is_large = cx.store.is_large.get_untracked();
    let wanted = if is_large { FRAMES_TO_DRAW_LARGE } else { FRAMES_TO_DRAW };
    let mut idle_frames = 0;
    while idle_frames < wanted {
        let frame = Promise::new(&mut |resolve, _| _ = window().request_animation_frame(&resolve));
        dom::await_promise(frame.into()).await;
        let is_seeking = cx.store.clock.with_untracked(|clock| clock.seeking_percent.is_some());
        idle_frames = if is_seeking || cx.engine.waits_for_worker() { 0 } else { idle_frames + 1 };
    }
    JsValue::UNDEFINED
}

/// What seeking and a lesson's steps can change.
struct Bookmark {
    clock: ClockView,
    had_story: bool,
    was_playing: bool,
    was_paused_by_user: bool,
    selected: Option<Subject>,
    centre: Centre,
    panel: LayoutPanel,
    close_up: Option<ObjectId>,
}

fn zoomed_pod(cx: ShareContext) -> Option<ObjectId> {
    cx.store.close_up.get_untracked().map(|it| it.pod.object())
}

/// Pauses, and returns the function that puts the session back.
async fn hold(cx: ShareContext) -> JsValue {
    let was_playing = cx.store.playing.get_untracked();
    let was_paused_by_user = cx.playback.is_paused.get_value();
    cx.send(Intent::Pause);
    drawn(cx).await;
    let bookmark = Rc::new(Bookmark {
        clock: cx.store.clock.get_untracked(),
        had_story: untrack(|| cx.mode.is_replaying()),
        was_playing,
        was_paused_by_user,
        selected: cx.selected.get_untracked(),
        centre: cx.centre.get_untracked(),
        panel: cx.layout.panel.get_untracked(),
        close_up: zoomed_pod(cx),
    });
    function(Box::new(move |_| promise(Box::pin(restore(cx, Rc::clone(&bookmark))))))
}

async fn restore(cx: ShareContext, bookmark: Rc<Bookmark>) -> JsValue {
    let clock = &bookmark.clock;
    if cx.selected.get_untracked() != bookmark.selected {
        cx.send(Intent::Select(bookmark.selected.clone()));
    }
    if !bookmark.had_story {
        crate::story::end(cx.to());
    }
    // Steps can share a position, and a position lasts until the next event. So each target is
    // tried until one gives both the position and the time.
    let step = clock.step.map(SeekTo::Step);
    let present = (!clock.is_rewound()).then_some(SeekTo::Now);
    let position = SeekTo::OnBranch(clock.branch, clock.position);
    for target in
        [step, present, Some(position), Some(SeekTo::Time(clock.time))].into_iter().flatten()
    {
        cx.send(Intent::Seek(target));
        drawn(cx).await;
        let now = cx.store.clock.get_untracked();
        if now.branch == clock.branch && now.position == clock.position && now.time == clock.time {
            break;
        }
    }
    set_if_changed(cx.centre, bookmark.centre);
    set_if_changed(cx.layout.panel, bookmark.panel);
    if zoomed_pod(cx) != bookmark.close_up {
        cx.send(Intent::Zoom(bookmark.close_up.clone()));
    }
    drawn(cx).await;
    if bookmark.was_playing {
        cx.send(Intent::Play);
    }
    cx.playback.set_paused(bookmark.was_paused_by_user);
    JsValue::UNDEFINED
}
