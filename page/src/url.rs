//! The address of the page: what a link asks for, and keeping it true.
//!
//! The query is presentation (language, theme, view), the hash is the document; `desk` keeps it.

use leptos::prelude::*;
use wasm_bindgen::JsValue;
use web_sys::UrlSearchParams;

use super::dom::{call, get};
use super::page::Centre;
use orrery_view::words::Lang;

/// What the address asks for.
#[derive(Clone, Debug, Default)]
pub struct Address {
    /// The language.
    pub lang: Lang,
    /// Whether the theme is dark.
    pub dark: bool,
    /// What the middle of the page shows.
    pub centre: Centre,
    /// Whether the placement is shown as a table.
    pub table: bool,
    /// Where the cluster's luck comes from.
    pub seed: Option<u64>,
    /// Whether the page stands within another: the middle and the time bar alone.
    pub embed: bool,
    /// So many masters are there: 1, 3 or 5.
    pub masters: Option<u8>,
    /// So many members of etcd alone are on the Raft bench.
    pub members: Option<u8>,
}

/// Reads the address.
pub fn read() -> Address {
    let path = window().location().pathname().unwrap_or_default();
    let query = query();
    let get = |name: &str| query.as_ref().and_then(|query| query.get(name));
    // An embed may name several; the whole page has room for the first.
    let view = get("view").unwrap_or_default();
    let centre = |name| Centre::ALL.into_iter().find(|c| c.slug().unwrap_or("placement") == name);
    let preferred = window().navigator().language().unwrap_or_default();
    let root_theme = super::dom::root().and_then(|root| root.get_attribute("data-theme"));
    Address {
        lang: Lang::choose(get("lang").as_deref(), &path, &preferred),
        // The shell has settled it before the first paint.
        dark: root_theme.as_deref() == Some("dark"),
        centre: view.split(',').find_map(centre).unwrap_or_default(),
        table: get("as").as_deref() == Some("table"),
        seed: get("seed").and_then(|seed| seed.parse().ok()),
        embed: get("embed").as_deref() == Some("1"),
        masters: get("masters").and_then(|masters| masters.parse().ok()),
        members: get("members").and_then(|members| members.parse().ok()),
    }
}

/// What stands behind the `?`.
fn query() -> Option<UrlSearchParams> {
    UrlSearchParams::new_with_str(&window().location().search().unwrap_or_default()).ok()
}

/// What the address says of `name`; nothing is the same as an empty text.
pub fn asked(name: &str) -> String {
    query().and_then(|query| query.get(name)).unwrap_or_default()
}

/// The address of the same page when it does not stand within another.
pub fn whole() -> String {
    let location = window().location();
    let path = location.pathname().unwrap_or_default();
    let hash = location.hash().unwrap_or_default();
    let query = query().map_or_else(String::new, |query| {
        query.delete("embed");
        query.to_string().into()
    });
    format!("{path}?{query}{hash}")
}

/// Writes values into the query; none removes one. `adds` says whether that is an entry of the
/// history.
pub fn write(values: &[(&str, Option<&str>)], adds: bool) {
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
    show(&format!("{path}{mark}{query}{hash}"), &state(), adds);
}

/// The document that the address asks for: its hash, where that is one (`s1.…`, `yaml=…`,
/// `example=…`), or the lesson that `scene` names in the query.
pub fn document() -> Option<String> {
    let hash = window().location().hash().unwrap_or_default();
    let document = hash.strip_prefix('#').filter(|document| document.contains(['.', '=']));
    let lesson = || query()?.get("scene").map(|name| format!("example={name}"));
    document.map(str::to_string).or_else(lesson)
}

/// What the entry of the history that is shown remembers.
pub fn state() -> JsValue {
    window().history().map(|history| get(&history, "state")).unwrap_or_default()
}

/// Shows another address and loads nothing: as an entry of the history, or in place of the one that
/// is shown. The entry remembers `state`.
pub fn show(address: &str, state: &JsValue, adds: bool) {
    if let Ok(history) = window().history() {
        let how = if adds { "pushState" } else { "replaceState" };
        // A sandboxed frame may forbid it; the page works without.
        let _ = call(&history, how, &[state, &"".into(), &address.into()]);
    }
}
