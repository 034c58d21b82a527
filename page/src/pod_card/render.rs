//! Renders the elements of a pod's picture. A new tree updates the DOM of the old one in place.
//!
//! Leptos would remove and set every attribute of the tree again, so that one new number would
//! cost the styles, the icons and the layout of a whole card.

use std::mem::discriminant;
use std::time::Duration;

use leptos::prelude::*;

use super::PodCardContext;
use crate::derived::{distinct, memo};
use orrery_ui_model::pod_card::{Content, Context, Element};

/// The simulated time between two drawings of a countdown during playback.
const TICK_MS: u64 = 250;

const SVG: Option<&str> = Some("http://www.w3.org/2000/svg");

/// Draws a piece of a picture, as a group of elements.
pub type Draw = Box<dyn Fn(Context) -> Option<Element> + Send + Sync>;

/// Renders what `draw` returns, and again when the language, the focus or what it reads changes.
/// A picture that shows the time also tracks [`ticks`].
pub fn picture(cx: PodCardContext, draw: Draw) -> AnyView {
    let drawn = memo(move || {
        let lang = cx.lang.get();
        let now = cx.store.clock.with_untracked(|clock| clock.time);
        cx.store.focus.with(|focus| draw(Context { lang, focus, now }))
    });
    let is_drawn = memo(move || drawn.with(Option::is_some));
    let mount = move || {
        let root = NodeRef::<leptos::html::Span>::new();
        Effect::new(move |old: Option<Option<Element>>| {
            let old = old.flatten();
            let Some((node, new)) = root.get().zip(drawn.get()) else { return old };
            update(&node, old.as_ref(), &new);
            Some(new)
        });
        view! { <span node_ref=root></span> }
    };
    (move || is_drawn.get().then(mount)).into_any()
}

/// Returns a signal that changes as time passes, but not in every frame.
pub fn ticks(cx: PodCardContext, is_needed: Signal<bool>) -> ReadSignal<Option<Duration>> {
    distinct(move || {
        is_needed.get().then(|| {
            cx.store.clock.with(|clock| match clock.playing {
                true => Duration::from_millis(clock.time.as_millis() as u64 / TICK_MS * TICK_MS),
                false => clock.time,
            })
        })
    })
}

fn create(element: &Element) -> Option<web_sys::Element> {
    let svg = |shape: &str| {
        let svg = document().create_element_ns(SVG, "svg").ok()?;
        let shape = document().create_element_ns(SVG, shape).ok()?;
        svg.set_attribute("aria-hidden", "true").ok()?;
        svg.append_child(&shape).ok()?;
        Some(svg)
    };
    let node = match element.content {
        Content::Children(_) | Content::Text(_) => document().create_element("span").ok()?,
        Content::Symbol { .. } => svg("use")?,
        Content::Path(_) => svg("path")?,
    };
    update(&node, None, element)?;
    Some(node)
}

/// Changes a node that shows `old`, or nothing yet, to show `new`, whose content is of that kind.
fn update(node: &web_sys::Element, old: Option<&Element>, new: &Element) -> Option<()> {
    if old.map_or("", |it| it.class.as_str()) != new.class {
        node.set_attribute("class", &new.class).ok()?;
    }
    if old.map_or("", |it| it.style.as_str()) != new.style {
        node.set_attribute("style", &new.style).ok()?;
    }
    match (old.map(|it| &it.content), &new.content) {
        (Some(old), new) if old == new => {}
        (Some(Content::Children(old)), Content::Children(new)) => update_children(node, old, new)?,
        (_, Content::Children(new)) => update_children(node, &[], new)?,
        (_, Content::Text(text)) => match node.first_child() {
            Some(child) => child.set_node_value(Some(text)),
            None => node.set_text_content(Some(text)),
        },
        (_, Content::Symbol { href, view_box }) => {
            node.set_attribute("viewBox", view_box).ok()?;
            node.first_element_child()?.set_attribute("href", href).ok()?;
        }
        (_, Content::Path(path)) => {
            node.set_attribute("viewBox", "0 0 100 100").ok()?;
            node.set_attribute("preserveAspectRatio", "none").ok()?;
            node.first_element_child()?.set_attribute("d", path).ok()?;
        }
    }
    Some(())
}

fn update_children(parent: &web_sys::Element, old: &[Element], new: &[Element]) -> Option<()> {
    let mut next = parent.first_element_child();
    for (at, old) in old.iter().enumerate() {
        let node = next?;
        next = node.next_element_sibling();
        match new.get(at) {
            Some(new) if discriminant(&old.content) == discriminant(&new.content) => {
                update(&node, Some(old), new)?;
            }
            Some(new) => node.replace_with_with_node_1(&*create(new)?).ok()?,
            None => node.remove(),
        }
    }
    for added in new.iter().skip(old.len()) {
        parent.append_child(&*create(added)?).ok()?;
    }
    Some(())
}
