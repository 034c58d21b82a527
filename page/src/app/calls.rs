//! The popover of a workload's calls: where each was read, whether it matters, and adding one.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::AppContext;
use super::card::name_id;
use super::{card_memo, localized};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::page::{Centre, LayoutPanel};
use crate::panel::blocks::prose;
use crate::store::set_if_changed;
use crate::text::label;
use crate::traffic::quoted_line;
use crate::widgets::IconButton;
use orrery_i18n::{Texts, app as texts, chrome};
use orrery_ui_model::intent::Intent;
use orrery_view::app::geometry::popover_style;
use orrery_view::app::{AppQuery, CallChoice, CallNeed, CallView, CardView, Words};
use orrery_view::editor::FileView;
use orrery_view::geometry::Rect;
use orrery_view::subject::{ObjectId, Subject};

const POPOVER: &str = "app-popover";
const NEW_CALL: &str = "app-new-call";
const NEEDS: [(CallNeed, Texts); 3] = [
    (CallNeed::Required, texts::REQUIRED),
    (CallNeed::Optional, texts::OPTIONAL),
    (CallNeed::NoCall, texts::NO_CALL),
];

#[derive(Clone, PartialEq, Eq, Hash)]
struct Opened {
    /// The key of a card.
    caller: SmolStr,
    /// The card at the end of the chosen edge; `None` for all calls.
    callee: Option<SmolStr>,
    /// The `id` of the element beside which it stands, and to which the focus returns.
    opener: String,
}

#[derive(Clone, Copy)]
pub(super) struct PopoverState(RwSignal<Option<Opened>>);

impl PopoverState {
    pub(super) fn new(cx: AppContext) -> Self {
        let state = Self(RwSignal::new(None));
        Effect::new(move || {
            let calls_of = state.0.get().map(|it| it.caller);
            untrack(|| cx.send(Intent::App(AppQuery { is_open: true, calls_of })));
        });
        Effect::new(move || {
            if let Some(caller) = cx.app.wanted_calls.get() {
                state.open_wanted(cx, &caller);
            }
        });
        state
    }

    /// Opens the calls that another panel has asked for, once the view has arrived.
    fn open_wanted(self, cx: AppContext, caller: &ObjectId) {
        let app = cx.store.app.get();
        if app.cards.is_empty() {
            return;
        }
        cx.app.wanted_calls.set(None);
        match app.cards.iter().find(|card| card.object.as_ref() == Some(caller)) {
            Some(card) => self.open(&card.key, None, &name_id(&card.key)),
            None => untrack(|| cx.select(Subject::Object(caller.clone()))),
        }
    }

    pub(super) fn open(self, caller: &str, callee: Option<SmolStr>, opener: &str) {
        self.0.set(Some(Opened { caller: caller.into(), callee, opener: opener.to_owned() }));
        dom::focus_soon(POPOVER);
    }

    pub(super) fn dismiss(self) {
        set_if_changed(self.0, None);
    }

    /// Closes the popover and returns the focus: to the caller, if the opener's edge is gone.
    fn close(self) {
        if let Some(opened) = self.0.get_untracked() {
            dom::focus(&name_id(&opened.caller));
            dom::focus(&opened.opener);
        }
        self.dismiss();
    }
}

#[component]
pub(super) fn Popover(popover: PopoverState) -> impl IntoView {
    let cx: AppContext = context();
    let opened = memo(move || {
        popover.0.get().filter(|it| cx.store.app.with(|app| app.card(&it.caller).is_some()))
    });
    view! {
        <For
            each=move || opened.get()
            key=|opened| opened.clone()
            children=move |opened| dialog(cx, popover, opened)
        />
    }
}

fn dialog(
    cx: AppContext,
    popover: PopoverState,
    Opened { caller, callee, opener }: Opened,
) -> AnyView {
    let card = card_memo(cx, caller.clone());
    let bounds = document().query_selector(".app").ok().flatten().map(|it| dom::rect(&it));
    let anchor = document().get_element_by_id(&opener).map(|it| dom::rect(&it));
    let cards: Vec<Rect> = callee.iter().chain([&caller]).filter_map(|it| card_rect(it)).collect();
    let style = popover_style(anchor.unwrap_or_default(), &cards, bounds.unwrap_or_default());
    let adder = callee.is_none().then(|| adder(cx, caller, card));
    let calls = move || {
        let card = card.get();
        let mut calls: Vec<&CallView> =
            card.calls.iter().filter(|it| callee.is_none() || it.callee == callee).collect();
        // A choice changes a call's place in the engine's order.
        orrery_view::order::sort_by(&mut calls, |one, other| one.label.cmp(&other.label));
        calls.into_iter().map(|it| call(cx, &card, it)).collect_view()
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            popover.close();
        }
    };
    view! {
        <div
            class="app-calls"
            id=POPOVER
            style=style
            role="dialog"
            tabindex="-1"
            aria-label=move || card.with(|it| texts::calls_of(&it.name).text(cx.lang.get()))
            aria-busy=move || is_replaying(cx).to_string()
            on:keydown=on_key
        >
            {calls}
            {adder}
            <p class="app-calls__note">
                {move || prose(localized(cx, texts::CHOICE_IS_SAVED)())}
            </p>
            <IconButton
                icon="close"
                class="icon-button--small app-calls__close"
                label=label(&chrome::CLOSE)
                on_click=move |_| popover.close()
            />
        </div>
    }
    .into_any()
}

fn card_rect(key: &str) -> Option<Rect> {
    let card = document().get_element_by_id(&name_id(key))?.closest(".app-card").ok()??;
    Some(dom::rect(&card))
}

fn is_replaying(cx: AppContext) -> bool {
    cx.store.clock.with(|clock| clock.seeking_percent.is_some())
}

fn choose(cx: AppContext, choice: CallChoice) {
    let drafts = cx.editor.files.all().into_iter().map(|(name, text)| FileView { name, text });
    cx.send(Intent::Select(None));
    cx.send(Intent::SetCall(choice, drafts.collect()));
}

fn call(cx: AppContext, card: &CardView, call: &CallView) -> AnyView {
    let lang = cx.lang.get();
    let question = texts::question(&card.name, &call.label).brief(lang);
    let choices = card.object.clone().zip(call.address.clone()).map(|(caller, address)| {
        let button = |(need, text): (CallNeed, Texts)| {
            let choice = CallChoice { caller: caller.clone(), address: address.clone(), need };
            view! {
                <button
                    type="button"
                    class="segmented__option"
                    aria-pressed=(need == call.need).to_string()
                    on:click=move |_| choose(cx, choice.clone())
                >
                    {text[lang]}
                </button>
            }
        };
        let meaning = match call.need {
            CallNeed::Required => texts::REQUIRED_MEANS,
            CallNeed::Optional => texts::OPTIONAL_MEANS,
            CallNeed::NoCall => texts::NO_CALL_MEANS,
        };
        view! {
            <div class="segmented">{NEEDS.into_iter().map(button).collect_view()}</div>
            <p class="app-calls__note">{meaning[lang]}</p>
        }
    });
    let note = |it: &Words| view! { <p>{prose(lang.pick(it).as_str())}</p> };
    view! {
        <div class="app-calls__call" role="group" aria-label=question.replace('`', "")>
            <p class="app-calls__question">{prose(&question)}</p>
            <p class="app-calls__note">{prose(lang.pick(&call.source).as_str())}</p>
            {call.quote.as_ref().map(|it| quoted_line(cx.to(), it))}
            {choices}
            {call.notes.iter().map(note).collect_view()}
        </div>
    }
    .into_any()
}

fn adder(cx: AppContext, key: SmolStr, card: Memo<CardView>) -> AnyView {
    let addresses = memo(move || cx.store.app.with(|it| it.new_addresses(&key)));
    let add = move |_| {
        let list = document().get_element_by_id(NEW_CALL);
        let Some(address) = list.and_then(|it| dom::get(&it, "value").as_string()) else { return };
        let Some(caller) = card.get_untracked().object else { return };
        dom::focus(POPOVER);
        choose(cx, CallChoice { caller, address, need: CallNeed::Required });
    };
    let options = move || {
        addresses.get().into_iter().map(|it| view! { <option>{it}</option> }).collect_view()
    };
    view! {
        <p class="app-calls__hint">{localized(cx, texts::INCOMPLETE)}</p>
        <div class="app-calls__add" hidden=move || addresses.with(Vec::is_empty)>
            <select id=NEW_CALL aria-label=localized(cx, texts::SERVICE_TO_CALL)>
                {options}
            </select>
            <button type="button" class="button" on:click=add>
                {localized(cx, texts::ADD_CALL)}
            </button>
        </div>
    }
    .into_any()
}

/// Shows the calls of a workload, where they can be changed. An embed that lacks the App view
/// selects the workload instead.
pub fn show_calls(cx: AppContext, caller: ObjectId) {
    if !cx.mode.is_embed() {
        cx.show_view(Centre::App);
    } else if cx.centre.get_untracked() == Centre::App {
        // The details may cover the diagram.
        cx.send(Intent::Select(None));
        cx.layout.panel.set(LayoutPanel::Centre);
    } else {
        return cx.select(caller.into());
    }
    cx.app.wanted_calls.set(Some(caller));
}
