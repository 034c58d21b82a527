//! The part of Share for a tutorial: the link that starts it afresh, and a badge with that link.

use leptos::prelude::*;

use super::{base_url, dialog::copy};
use crate::text::t;
use crate::widgets::Button;
use crate::workspace::Workspace;
use orrery_i18n::{Texts, chrome, manual as texts};
use orrery_view::document::OpenAt;

/// Renders them if a tutorial is open.
pub(super) fn links(workspace: Workspace) -> Option<AnyView> {
    let source = workspace.cx.store.tutorial.source.get_untracked()?;
    let fragment = match source.address.is_empty() {
        true => workspace.document_at(OpenAt::Start, None).hash,
        false => format!("tutorial={}", source.address.replace('(', "%28").replace(')', "%29")),
    };
    let base = base_url();
    let link = format!("{base}#{fragment}");
    let folder = base.rsplit_once('/').map_or(&*base, |(folder, _)| folder);
    let badge = format!("[![Run in Orrery]({folder}/embed/badge.svg)]({link})");
    let link = (!source.address.is_empty()).then(|| line(workspace, &texts::TUTORIAL_LINK, link));
    Some(view! { {link} {line(workspace, &texts::BADGE, badge)} }.into_any())
}

fn line(workspace: Workspace, title: &'static Texts, text: String) -> AnyView {
    let copied = RwSignal::new(None);
    let shown = text.clone();
    let label = move || {
        let is_copied = copied.get() == Some(true);
        (if is_copied { chrome::COPIED } else { chrome::COPY })[workspace.cx.lang.get()]
    };
    view! {
        <section class="share__part">
            <div class="share__bar">
                <h3 class="share__title">{t(title)}</h3>
                <Button icon="copy" on_click=move |_| copy(&text, copied)>{label}</Button>
            </div>
            <pre class="share__line" tabindex="0">{shown}</pre>
        </section>
    }
    .into_any()
}
