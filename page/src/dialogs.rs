//! The dialog host, the keyboard help dialog and the scale dialog. Other dialogs have their own
//! modules.

use leptos::prelude::*;

use crate::desk::Begin;
use crate::dom;
use crate::page::{Dialog, page};
use crate::portable::Portable;
use crate::share::Share;
use crate::text::t;
use crate::url;
use crate::widgets::{Button, ButtonKind, Modal, Number};
use orrery_view::hands::scale_command;
use orrery_view::intent::Intent;
use orrery_view::subject::ObjectId;
use orrery_view::words::Lang;

/// Maximum number of replicas in the scale dialog.
const REPLICAS_MAX: u32 = 1000;

/// The value of the `text` query parameter and of `data-text` that enables large text, for
/// projectors.
const LARGE: &str = "large";

/// Renders the open dialog, if any.
#[component]
pub fn Dialogs() -> impl IntoView {
    let page = page();
    move || {
        Some(match page.dialog.get()? {
            Dialog::Help => view! { <KeySheet/> }.into_any(),
            Dialog::Scale(id, now) => view! { <Scale id=id now=now/> }.into_any(),
            // These need the engine, so they open once it has loaded.
            Dialog::Begin => page.desk.get().map(|desk| view! { <Begin desk=desk/> })?.into_any(),
            Dialog::Portable => page.desk.get().map(|_| view! { <Portable/> })?.into_any(),
            Dialog::Share => page.desk.get().map(|desk| view! { <Share desk=desk/> })?.into_any(),
        })
    }
}

/// A row of the keyboard help: the keys and their description.
type Line = (&'static [&'static str], fn(Lang) -> &'static str);

const LINES: [Line; 14] = [
    (&["Space", "K"], Lang::key_play),
    (&[",", "."], Lang::key_step),
    (&["←", "→"], Lang::key_seek),
    (&["J", "L", "<", ">"], Lang::key_slower),
    (&["Home", "End"], Lang::key_ends),
    (&["0", "…", "9"], Lang::key_tenths),
    (&["[", "]"], Lang::key_marker),
    (&["W", "A", "S", "D"], Lang::key_zoom),
    (&["←", "→", "↑", "↓"], Lang::key_map),
    (&["Enter"], Lang::key_details),
    (&["Shift", "F10"], Lang::key_menu),
    (&["?"], Lang::key_help),
    (&["Esc", "Tab"], Lang::key_leave),
    (&["Esc"], Lang::close),
];

#[component]
fn KeySheet() -> impl IntoView {
    let page = page();
    let title = t(Lang::keys_title);
    let large = RwSignal::new(dom::root_is("data-text", LARGE));
    Effect::new(move || {
        let text = large.get().then_some(LARGE);
        dom::set_root("data-text", text.unwrap_or_default());
        url::write(&[("text", text)], false);
    });
    let line = |(keys, word): &'static Line| {
        let keys = keys.iter().map(|key| view! { <kbd>{*key}</kbd> });
        view! {
            <dt class="keys__keys">{keys.collect_view()}</dt>
            <dd>{t(*word)}</dd>
        }
    };
    view! {
        <Modal
            title=Signal::derive(move || title().to_string())
            on_close=move |()| page.dialog.set(None)
        >
            <p class="keys__note">{t(Lang::keys_scope)}</p>
            <dl class="keys">{LINES.iter().map(line).collect_view()}</dl>
            <Switch id="single-keys" word=Lang::keys_switch state=page.single_keys/>
            <Switch id="large-text" word=Lang::large_text state=large/>
            <p class="keys__note">{t(Lang::about)}</p>
        </Modal>
    }
}

/// A labeled on/off switch.
#[component]
fn Switch(
    /// The `id` of the label element.
    id: &'static str,
    word: fn(Lang) -> &'static str,
    state: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <div class="keys__switch">
            <span id=id>{t(word)}</span>
            <button
                type="button"
                role="switch"
                class="switch"
                aria-labelledby=id
                aria-checked=move || state.get().to_string()
                on:click=move |_| state.update(|on| *on = !*on)
            ></button>
        </div>
    }
}

#[component]
fn Scale(
    /// The object to scale.
    id: ObjectId,
    /// The current desired replica count.
    now: u32,
) -> impl IntoView {
    let page = page();
    let wanted = RwSignal::new(now);
    let title = {
        let name = id.slash();
        Signal::derive(move || format!("{} {name}", page.lang.get().scale_title()))
    };
    let command = Signal::derive(move || scale_command(&id, wanted.get()));
    let replicas = t(Lang::scale_replicas);
    let close = move || page.dialog.set(None);
    let apply = move || {
        let line = command.get_untracked();
        close();
        page.act(orrery_view::hands::Act::Send(Intent::Run(line)));
    };
    view! {
        <Modal title=title on_close=move |()| close()>
            <Number
                id="replicas"
                label=Signal::derive(move || replicas().to_string())
                value=wanted
                most=REPLICAS_MAX
                autofocus=true
                on_enter=move |()| apply()
            />
            <div>
                <p class="keys__note">{t(Lang::runs_in_terminal)}</p>
                <p class="dialog__command">{command}</p>
            </div>
            <div class="dialog__foot">
                <Button on_click=move |_| close()>{t(Lang::cancel)}</Button>
                <Button kind=ButtonKind::Primary on_click=move |_| apply()>
                    {t(Lang::scale_apply)}
                </Button>
            </div>
        </Modal>
    }
}
