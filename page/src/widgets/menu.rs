//! Popup menus for pointer and keyboard. At most one is open at a time.

use std::sync::Arc;

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent};

use crate::context::{Context, context};
use crate::dom;
use crate::icons::Icon;
use crate::text::{Message, t};
use orrery_i18n::{chrome, overview};
use orrery_view::float::{Side, position};
use orrery_view::geometry::Rect;

/// The number of items above which a menu has a search field.
const UNSEARCHED_MAX: usize = 24;
const SEARCH: &str = "menu-search";

/// Not a `Callback`, which would be disposed with what opened the menu, such as a deleted pod.
pub type OnChoose = Arc<dyn Fn() + Send + Sync>;

/// A menu item.
#[derive(Clone)]
pub struct Item {
    pub label: String,
    /// A second line in monospace; may be empty.
    pub detail: String,
    /// Whether the action is destructive.
    pub harmful: bool,
    /// Whether this is the selected item of its group.
    pub checked: bool,
    pub on_choose: OnChoose,
}

impl Item {
    /// Creates a plain item.
    pub fn new(label: &str, choose: impl Fn() + Send + Sync + 'static) -> Self {
        Self::erased(label, Arc::new(choose))
    }

    fn erased(label: &str, on_choose: OnChoose) -> Self {
        Self {
            label: label.into(),
            detail: String::new(),
            harmful: false,
            checked: false,
            on_choose,
        }
    }

    /// Creates an item that opens another menu below the element with the `id` `opener`.
    pub fn submenu(
        cx: Context,
        title: &str,
        opener: &'static str,
        groups: impl Fn() -> Vec<Group> + Clone + Send + Sync + 'static,
    ) -> Self {
        let label = title.to_owned();
        Self::new(&format!("{title}…"), move || {
            let label = label.clone();
            let groups = groups.clone();
            // The first menu closes before the second opens.
            request_animation_frame(move || cx.menu.open_at(opener, label, groups()));
        })
    }
}

/// A group of items under a title, which may be empty.
#[derive(Clone)]
pub struct Group {
    pub title: String,
    pub items: Vec<Item>,
}

impl Group {
    pub fn new(title: &str, items: Vec<Item>) -> Self {
        Self { title: title.to_owned(), items }
    }
}

/// The state of the open menu.
#[derive(Clone)]
pub struct OpenMenu {
    /// The viewport rectangle that the menu is attached to.
    pub anchor: Rect,
    pub groups: Vec<Group>,
    /// The accessible name.
    pub label: String,
    /// The `id` of the element to refocus on close.
    pub opener: String,
}

/// The open menu, if any.
#[derive(Clone, Copy, Default)]
pub struct MenuState(RwSignal<Option<OpenMenu>>);

impl MenuState {
    /// Opens a menu below the event's current target.
    pub fn open_below(self, event: &MouseEvent, label: String, groups: Vec<Group>) {
        if let Some(element) = dom::current_target(event) {
            self.open(dom::rect(&element), element.id(), label, groups);
        }
    }

    /// Opens a menu below the element with this `id`.
    pub fn open_at(self, id: &str, label: String, groups: Vec<Group>) {
        if let Some(element) = document().get_element_by_id(id) {
            self.open(dom::rect(&element), element.id(), label, groups);
        }
    }

    /// Opens a menu next to `anchor`, unless it has no items. The element `opener` is refocused on
    /// close.
    pub fn open(self, anchor: Rect, opener: String, label: String, groups: Vec<Group>) {
        let groups: Vec<Group> = groups.into_iter().filter(|g| !g.items.is_empty()).collect();
        if !groups.is_empty() {
            self.0.set(Some(OpenMenu { anchor, groups, label, opener }));
        }
    }

    pub fn close(self) {
        self.0.set(None);
    }
}

/// A quiet button that opens a menu.
#[component]
pub fn MenuButton(
    id: &'static str,
    /// The menu's accessible name.
    title: Message,
    groups: fn(Context) -> Vec<Group>,
    children: Children,
) -> impl IntoView {
    let cx: Context = context();
    let is_open = move || cx.menu.0.with(|menu| menu.as_ref().is_some_and(|it| it.opener == id));
    let open = move |event: MouseEvent| {
        let label = title[cx.lang.get_untracked()].to_owned();
        cx.menu.open_below(&event, label, untrack(|| groups(cx)));
    };
    view! {
        <button
            type="button"
            id=id
            class="button button--quiet"
            aria-haspopup="menu"
            aria-expanded=move || is_open().to_string()
            on:click=open
        >
            {children()}
        </button>
    }
}

/// Renders the open menu, if any.
#[component]
pub fn MenuHost() -> impl IntoView {
    let open = context::<Context>().menu.0;
    move || open.get().map(|menu| view! { <Menu menu=menu/> })
}

#[component]
fn Menu(menu: OpenMenu) -> impl IntoView {
    let cx: Context = context();
    let node: NodeRef<html::Div> = NodeRef::new();
    let style = RwSignal::new(String::from("visibility:hidden"));
    let OpenMenu { anchor, groups, label, opener } = menu;
    let is_long = groups.iter().map(|it| it.items.len()).sum::<usize>() > UNSEARCHED_MAX;
    // The page's own menu has many short items, which fit side by side.
    let has_columns = label == orrery_i18n::layout::MENU[cx.lang.get_untracked()];
    let has_search = is_long || has_columns;
    let search = RwSignal::new(String::new());
    let side = if anchor.x > dom::window_size().0 / 2.0 { Side::BelowEnd } else { Side::Below };
    Effect::new(move || {
        if let Some(element) = node.get() {
            let size = dom::rect(&element);
            let at = position(anchor, size.w, size.h, dom::window_size(), side);
            style.set(format!("left:{}px;top:{}px", at.x, at.y));
            // On a touch screen, the keyboard would cover the items.
            request_animation_frame(move || match has_search && !dom::media("(pointer: coarse)") {
                true => dom::focus(SEARCH),
                false => focus_item(&element, |_, _| Some(0)),
            });
        }
    });
    let close = StoredValue::new(opener);
    let close = move |restore_focus: bool| {
        cx.menu.close();
        if restore_focus {
            close.with_value(|opener| dom::focus(opener));
        }
    };
    dom::listen("pointerdown", move |event: web_sys::Event| {
        if dom::closest(&event, ".menu").is_none() {
            close(false);
        }
    });
    let on_key = move |event: KeyboardEvent| {
        event.stop_propagation();
        match (event.key().as_str(), node.get_untracked()) {
            ("Escape" | "Tab", _) => close(true),
            (key, Some(element))
                if !event.is_composing() && navigate(&element, key, has_search) => {}
            _ => return,
        }
        event.prevent_default();
    };
    let choose = Callback::new(move |on_choose: OnChoose| {
        close(true);
        on_choose();
    });
    let found = move || {
        matching(&groups, &search.get())
            .map(|group| view! { <MenuGroup group=group choose=choose/> })
            .collect_view()
    };
    view! {
        <div node_ref=node class="menu" class:menu--columns=has_columns style=style on:keydown=on_key>
            {has_search.then(|| search_field(search))}
            <div class="menu__list" role="menu" aria-label=label data-empty=t(&overview::NO_MATCH)>
                {found}
            </div>
        </div>
    }
}

/// Returns the groups with only the items that have every word of `search`.
fn matching(groups: &[Group], search: &str) -> impl Iterator<Item = Group> + use<> {
    let mut groups = groups.to_vec();
    let search = search.to_ascii_lowercase();
    for Group { title, items } in &mut groups {
        items.retain(|item| {
            let text = format!("{title} {} {}", item.label, item.detail).to_ascii_lowercase();
            search.split_whitespace().all(|word| text.contains(word))
        });
    }
    groups.into_iter().filter(|group| !group.items.is_empty())
}

/// Moves the focus for a key, and returns whether the key is used up.
fn navigate(menu: &HtmlElement, key: &str, has_search: bool) -> bool {
    let is_searching = document().active_element().is_some_and(|it| it.id() == SEARCH);
    let is_letter = key.chars().count() == 1 && key != " ";
    match key {
        "ArrowDown" => focus_item(menu, |now, n| Some(now.map_or(0, |now| (now + 1) % n))),
        "ArrowUp" => focus_item(menu, |now, n| Some((now.unwrap_or(0) + n - 1) % n)),
        "Enter" if is_searching => items(menu).iter().take(1).for_each(HtmlElement::click),
        _ if is_searching || has_search && is_letter => {
            dom::focus(SEARCH);
            return false;
        }
        "Home" => focus_item(menu, |_, _| Some(0)),
        "End" => focus_item(menu, |_, n| n.checked_sub(1)),
        _ if is_letter => focus_letter(menu, key),
        _ => return false,
    }
    true
}

#[component]
fn MenuGroup(
    group: Group,
    /// Called with the chosen item's callback.
    choose: Callback<OnChoose>,
) -> impl IntoView {
    let is_radio = group.items.iter().any(|item| item.checked);
    let items = group.items.into_iter().map(move |item| {
        let on_choose = item.on_choose;
        view! {
            <button
                type="button"
                role=if is_radio { "menuitemradio" } else { "menuitem" }
                aria-checked=is_radio.then(|| item.checked.to_string())
                tabindex="-1"
                class="menu__item"
                class:menu__item--harmful=item.harmful
                on:click=move |_| choose.run(on_choose.clone())
            >
                <span class="menu__text">
                    <span class="menu__label">{item.label}</span>
                    {(!item.detail.is_empty())
                        .then(|| view! { <span class="menu__command">{item.detail}</span> })}
                </span>
                {item.checked.then(|| view! {
                    <span class="menu__check"><Icon name="check"/></span>
                })}
            </button>
        }
    });
    let title = group.title.clone();
    view! {
        <div class="menu__group" role="group" aria-label=(!title.is_empty()).then_some(title)>
            {(!group.title.is_empty())
                .then(|| view! { <div class="menu__title" role="presentation">{group.title}</div> })}
            {items.collect_view()}
        </div>
    }
}

fn items(menu: &HtmlElement) -> Vec<HtmlElement> {
    let Ok(found) = menu.query_selector_all(".menu__item") else {
        return Vec::new();
    };
    (0..found.length()).filter_map(|index| found.item(index)?.dyn_into().ok()).collect()
}

/// Focuses the item whose index `next` computes from the focused index and the item count.
fn focus_item(menu: &HtmlElement, next: impl FnOnce(Option<usize>, usize) -> Option<usize>) {
    let items = items(menu);
    let active = document().active_element();
    let now = items.iter().position(|item| Some(item.as_ref()) == active.as_ref());
    if items.is_empty() {
        return;
    }
    if let Some(item) = next(now, items.len()).and_then(|index| items.get(index)) {
        // The item may have just been removed.
        let _ = item.focus();
    }
}

/// Focuses the next item that starts with `letter`.
fn focus_letter(menu: &HtmlElement, letter: &str) {
    let all = items(menu);
    let letter = letter.to_ascii_lowercase();
    let starts = |item: &HtmlElement| {
        let text = item.text_content().unwrap_or_default();
        text.to_ascii_lowercase().starts_with(&letter)
    };
    focus_item(menu, |now, count| {
        let first = now.map_or(0, |now| now + 1);
        (0..count).map(|step| (first + step) % count).find(|&index| starts(&all[index]))
    });
}

fn search_field(search: RwSignal<String>) -> impl IntoView {
    view! {
        <input
            id=SEARCH
            type="search"
            class="menu__search"
            autocomplete="off"
            placeholder=t(&chrome::MENU_SEARCH)
            aria-label=t(&chrome::MENU_SEARCH)
            on:input=move |event| search.set(event_target_value(&event))
        />
    }
}
