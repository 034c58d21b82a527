//! Offers a returning visitor their last work.

use leptos::prelude::*;

use super::WorkspaceContext;
use crate::derived::memo;
use crate::widgets::Button;
use orrery_i18n::sessions as texts;

/// Renders the button that opens the session saved last, if this one is new and there is another.
pub fn button(cx: WorkspaceContext) -> AnyView {
    let last = memo(move || {
        let own = cx.workspace.get().map(|it| it.entry.get());
        let is_new = own.as_ref().is_none_or(|it| it.saved_at == 0);
        let entries = cx.sessions.entries.get().into_iter();
        let others =
            entries.filter(|it| !it.is_exam && own.as_ref().is_none_or(|own| own.id != it.id));
        others
            .max_by_key(|it| it.saved_at)
            .filter(|_| is_new && !cx.mode.is_embed() && !cx.mode.has_lesson())
    });
    // The workspace starts with the engine, which may still be downloading.
    let wanted = RwSignal::new(None::<String>);
    Effect::new(move || {
        if let Some((workspace, id)) = cx.workspace.get().zip(wanted.get()) {
            wanted.set(None);
            workspace.open_stored(id);
        }
    });
    let button = move || {
        let entry = last.get()?;
        let tip = super::recent::title(cx, &entry);
        Some(view! {
            <span data-tip=tip>
                <Button id="last-work" icon="return" on_click=move |_| wanted.set(Some(entry.id.clone()))>
                    <span class="caption__label">{texts::CONTINUE_LAST[cx.lang.get()]}</span>
                </Button>
            </span>
        })
    };
    button.into_any()
}
