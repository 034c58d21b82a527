//! The page's URL: parsing it and keeping it up to date.
//!
//! The query holds presentation settings (language, theme, view). The hash holds the document,
//! which `workspace` maintains.

use leptos::prelude::*;
use wasm_bindgen::JsValue;
use web_sys::UrlSearchParams;

use super::dom::{call, get};
use super::page::Centre;
use crate::context::Context;
use orrery_i18n::Lang;
use orrery_view::course::Path;
use orrery_view::embed::Pane;

/// The settings given in the URL.
#[derive(Clone, Debug, Default)]
pub struct UrlParams {
    pub lang: Lang,
    /// Whether the theme is dark.
    pub dark: bool,
    /// The view shown in the center.
    pub centre: Centre,
    /// Whether the map is a table.
    pub table: bool,
    /// The path that the Learn view shows, if that is open.
    pub learn: Option<Path>,
    /// The cluster's random seed.
    pub seed: Option<u64>,
    /// Whether the page is embedded in another.
    pub embed: bool,
    /// The number of masters: 1, 3 or 5.
    pub masters: Option<u8>,
    /// The number of standalone etcd members in the Raft sandbox.
    pub members: Option<u8>,
}

/// Parses the current URL.
pub fn read() -> UrlParams {
    let path = window().location().pathname().unwrap_or_default();
    let query = query();
    let get = |name: &str| query.as_ref().and_then(|query| query.get(name));
    // An embed may list several views; the full page shows the first.
    let view = get("view").unwrap_or_default();
    let centre = |name| Centre::ALL.into_iter().find(|c| c.slug().unwrap_or("placement") == name);
    // The script in `index.html` chose the language and the theme before the first paint.
    let of_root = |name| super::dom::root().and_then(|root| root.get_attribute(name));
    let preferred = of_root("lang").or_else(|| window().navigator().language()).unwrap_or_default();
    UrlParams {
        lang: Lang::choose(get("lang").as_deref(), &path, &preferred),
        dark: of_root("data-theme").as_deref() == Some("dark"),
        centre: view.split(',').find_map(centre).unwrap_or_default(),
        table: get("as").as_deref() == Some("table"),
        learn: Path::ALL.into_iter().find(|path| get("learn").as_deref() == Some(path.slug())),
        seed: get("seed").and_then(|seed| seed.parse().ok()),
        embed: get("embed").as_deref() == Some("1"),
        masters: get("masters").and_then(|masters| masters.parse().ok()),
        members: get("members").and_then(|members| members.parse().ok()),
    }
}

/// Returns the parsed query string.
fn query() -> Option<UrlSearchParams> {
    UrlSearchParams::new_with_str(&window().location().search().unwrap_or_default()).ok()
}

/// Returns the query parameter `name`, or an empty string if it is absent.
pub fn param(name: &str) -> String {
    query().and_then(|query| query.get(name)).unwrap_or_default()
}

/// Returns the parameters for the present tab of one of these views, and `others`; may be empty.
pub fn view_params(panes: &[Pane], others: Vec<(&'static str, String)>) -> String {
    let picture = if panes.contains(&Pane::App) { Pane::App } else { Pane::Map };
    let wanted = [(Pane::Objects, "tab"), (picture, "as")].into_iter();
    let tabs = wanted.filter(|(pane, _)| panes.contains(pane)).map(|(_, name)| (name, param(name)));
    let set = tabs.chain(others).filter(|(_, value)| !value.is_empty());
    let pairs = set.map(|(name, value)| format!("{name}={}", js_sys::encode_uri_component(&value)));
    pairs.collect::<Vec<_>>().join("&")
}

/// Returns whether an address must name the Cluster view, because one with users opens App.
pub fn pins_cluster(cx: Context) -> bool {
    cx.centre.get_untracked() == Centre::Map && cx.store.traffic.is_on.get_untracked()
}

/// Returns the value of `view` that opens the present view.
pub fn view_name(cx: Context) -> Option<&'static str> {
    cx.centre.get_untracked().slug().or(pins_cluster(cx).then_some("cluster"))
}

/// Returns the URL of the full page with this view, and at this step of a lesson. `document`
/// replaces the hash, if there is one.
pub fn full_page_url(view: Option<&str>, step: Option<usize>, document: Option<String>) -> String {
    let location = window().location();
    let address = location.href().unwrap_or_default();
    let page = address.split(['?', '#']).next().unwrap_or_default();
    let hash = document.map_or_else(|| location.hash().unwrap_or_default(), |it| format!("#{it}"));
    let query = query().map_or_else(String::new, |query| {
        for name in ["embed", "tutorial", "play", "view", "figure", "step"] {
            query.delete(name);
        }
        step.into_iter().for_each(|step| query.set("step", &step.to_string()));
        view.into_iter().for_each(|view| query.set("view", view));
        query.to_string().into()
    });
    format!("{page}?{query}{hash}")
}

/// Sets query parameters; `None` removes one. Adds a history entry if `push` is set.
pub fn write(values: &[(&str, Option<&str>)], push: bool) {
    let location = window().location();
    let Some(query) = query() else {
        return;
    };
    if values.iter().all(|(name, value)| query.get(name).as_deref() == *value) {
        return;
    }
    for (name, value) in values {
        match value {
            Some(value) => query.set(name, value),
            None => query.delete(name),
        }
    }
    let path = location.pathname().unwrap_or_default();
    let hash = location.hash().unwrap_or_default();
    let query = String::from(query.to_string());
    let mark = if query.is_empty() { "" } else { "?" };
    set(&format!("{path}{mark}{query}{hash}"), &state(), push);
}

/// Returns the document that the URL refers to: the hash if it is one (`s1.…`, `yaml=…`,
/// `example=…`), otherwise the lesson named by the `scene` parameter.
pub fn document() -> Option<String> {
    let hash = window().location().hash().unwrap_or_default();
    let document = hash.strip_prefix('#').filter(|document| document.contains(['.', '=']));
    let lesson = || query()?.get("scene").map(|name| format!("example={name}"));
    document.map(str::to_string).or_else(lesson)
}

/// Returns `history.state`.
pub fn state() -> JsValue {
    window().history().map(|history| get(&history, "state")).unwrap_or_default()
}

/// Changes the URL without loading it, pushing or replacing a history entry that holds `state`.
pub fn set(url: &str, state: &JsValue, push: bool) {
    if let Ok(history) = window().history() {
        let method = if push { "pushState" } else { "replaceState" };
        // A sandboxed iframe may forbid this; the page works without it.
        let _ = call(&history, method, &[state, &"".into(), &url.into()]);
    }
}

/// Returns whether the page has an editor; an embed has one if its address asks for it.
pub fn shows_editor(cx: Context) -> bool {
    !cx.mode.is_embed() || Pane::parse(&param("view")).contains(&Pane::Yaml)
}
