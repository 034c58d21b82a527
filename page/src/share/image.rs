//! Image export: the map as SVG, PNG or an animated SVG of a time range.

use std::time::Duration;

use js_sys::Promise;
use js_sys::futures::JsFuture;
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

use crate::dom;
use crate::page::Page;
use orrery_view::clock::SeekTo;
use orrery_widgets::drawing::{DrawStyle, Frame, animate, large_map, still};
use orrery_widgets::intent::Intent;

/// PNG pixels per SVG pixel, for high-density screens.
const PNG_SCALE: f64 = 2.0;
/// Maximum number of frame intervals in an animation.
const FRAMES_MAX: u32 = 48;
/// Minimum simulated time between frames.
const FRAME_INTERVAL_MIN: Duration = Duration::from_millis(100);

/// Calls `draw` with the page's current colors and symbols.
fn with_ink<T>(page: Page, draw: impl FnOnce(&DrawStyle<'_>) -> T) -> T {
    let style = dom::root().and_then(|root| window().get_computed_style(&root).ok().flatten());
    let colour = |name: &str| {
        let value = style.as_ref().and_then(|style| style.get_property_value(name).ok());
        value.unwrap_or_default()
    };
    let symbol = |name: &str| {
        document().get_element_by_id(name).map_or_else(String::new, |symbol| symbol.inner_html())
    };
    draw(&DrawStyle { color: &colour, symbol: &symbol, lang: page.lang.get_untracked() })
}

/// Renders the current map as SVG.
pub fn svg(page: Page) -> String {
    with_ink(page, |ink| match page.store.overview.get_untracked() {
        Some(overview) => large_map(&overview, ink),
        None => page.store.picture.with_value(|picture| still(picture, ink)),
    })
}

/// Encodes an SVG as a `data_url:` URL.
pub fn data_url(svg: &str) -> String {
    format!("data:image/svg+xml;charset=utf-8,{}", js_sys::encode_uri_component(svg))
}

/// Rasterizes an SVG to a PNG `data_url:` URL. Returns `None` if the browser fails to.
pub async fn png(svg: String) -> Option<String> {
    let image = document().create_element("img").ok()?;
    image.set_attribute("src", &data_url(&svg)).ok()?;
    let decoded: Promise = dom::call(&image, "decode", &[])?.dyn_into().ok()?;
    JsFuture::from(decoded).await.ok()?;
    let canvas = document().create_element("canvas").ok()?;
    for side in ["width", "height"] {
        let pixels = dom::get(&image, side).as_f64()? * PNG_SCALE;
        canvas.set_attribute(side, &pixels.to_string()).ok()?;
    }
    let context = dom::call(&canvas, "getContext", &[&"2d".into()])?;
    dom::call(&context, "scale", &[&PNG_SCALE.into(), &PNG_SCALE.into()])?;
    dom::call(&context, "drawImage", &[&image, &JsValue::from(0), &JsValue::from(0)])?;
    dom::call(&canvas, "toDataURL", &[&"image/png".into()])?.as_string()
}

/// Renders a time range as an animated SVG. Seeks through the range, then restores the position.
pub async fn animation(page: Page, from: Duration, to: Duration) -> String {
    let (position, playing) = page.store.clock.with_untracked(|now| (now.position, now.playing));
    page.send(Intent::Pause);
    let span = to.saturating_sub(from);
    let interval = (span / FRAMES_MAX).max(FRAME_INTERVAL_MIN);
    let mut frames: Vec<Frame> = Vec::new();
    let mut at = from;
    loop {
        seek(page, SeekTo::Time(at)).await;
        let picture = page.store.picture.with_value(Clone::clone);
        frames.push(Frame { at, picture });
        if at >= to {
            break;
        }
        at = (at + interval).min(to);
    }
    seek(page, SeekTo::Position(position)).await;
    if playing {
        page.send(Intent::Play);
    }
    with_ink(page, |ink| animate(&frames, ink))
}

/// Seeks and waits until the seek has completed.
async fn seek(page: Page, to: SeekTo) {
    const POLL_INTERVAL: Duration = Duration::from_millis(4);
    page.send(Intent::Seek(to));
    while page.waits_for_worker()
        || page.store.clock.with_untracked(|clock| clock.seeking_percent.is_some())
    {
        gloo_timers::future::sleep(POLL_INTERVAL).await;
    }
}
