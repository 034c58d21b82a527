//! The button that opens a map item's action menu. Keyboard users have a shortcut instead.

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::MapContext;
use crate::actions::open_context_menu;
use crate::context::context;
use crate::icons::Icon;
use orrery_i18n::chrome;
use orrery_view::subject::Subject;

/// A three-dot menu button.
#[component]
pub fn MoreButton(
    subject: Subject,
    /// The subject's name, for the accessible label.
    name: String,
    /// The element's `id`, used to restore the focus.
    id: String,
) -> impl IntoView {
    let cx: MapContext = context();
    let label = {
        let name = name.clone();
        move || chrome::actions_of(&name).plain(cx.lang.get())
    };
    let open = move |event: MouseEvent| open_context_menu(*cx, &event, &subject, &name);
    view! {
        <button type="button" class="pod__more" id=id tabindex="-1" aria-label=label on:click=open>
            <Icon name="more"/>
        </button>
    }
}
