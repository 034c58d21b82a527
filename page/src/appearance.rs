//! The language, the theme and the view, kept in step with the browser and the URL.

use leptos::prelude::*;

use crate::context::Context;
use crate::{dom, url};
use orrery_i18n::Lang;

const DARK_SCHEME: &str = "(prefers-color-scheme: dark)";

/// Follows the color scheme of the system or the host page, until the URL names a theme.
pub fn follow_color_scheme(dark: RwSignal<bool>) {
    dom::on_media_change(DARK_SCHEME, move || {
        if !matches!(url::param("theme").as_str(), "light" | "dark") {
            dark.try_set(dom::media(DARK_SCHEME));
        }
    });
}

/// Keeps the root element's attributes and the URL in sync with the page state.
pub fn sync_url(cx: Context) {
    Effect::new(move |before: Option<Lang>| {
        let lang = cx.lang.get();
        dom::set_root("lang", lang.tag());
        if before.is_some_and(|before| before != lang) {
            url::write(&[("lang", Some(lang.tag()))], false);
        }
        lang
    });
    Effect::new(move |before: Option<bool>| {
        let dark = cx.dark.get();
        let theme = if dark { "dark" } else { "light" };
        dom::set_root("data-theme", theme);
        let is_chosen = dark != dom::media(DARK_SCHEME) || !url::param("theme").is_empty();
        if is_chosen && before.is_some_and(|before| before != dark) {
            url::write(&[("theme", Some(theme))], false);
        }
        dark
    });
    Effect::new(move |before: Option<()>| {
        cx.centre.track();
        let table = cx.layout.as_table.get();
        // In an embed, `view` lists the available panes, not the visible one.
        if before.is_some() && !cx.mode.is_embed() {
            url::write(&[("view", url::view_name(cx)), ("as", table.then_some("table"))], false);
        }
    });
}
