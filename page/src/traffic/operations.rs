//! Update, Scale and Restart in the Users bar. With several workloads, each asks for one.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::derived::distinct;
use crate::icons::Icon;
use crate::page::Page;
use crate::text::{Message, t};
use crate::widgets::menu::Group;
use orrery_i18n::{Lang, traffic as texts};
use orrery_ui_model::actions::{MenuGroup, MenuItem};
use orrery_ui_model::operations;
use orrery_view::subject::ObjectId;

#[derive(Clone, Copy)]
struct Operation {
    id: &'static str,
    title: [&'static str; 2],
    /// Its label among the operations of a workload.
    label: Message,
}

const OPERATIONS: [Operation; 3] = [
    Operation { id: "users-update", title: texts::UPDATE, label: Lang::action_set_image },
    Operation { id: "users-scale", title: texts::SCALE, label: Lang::action_scale },
    Operation { id: "users-restart", title: texts::RESTART, label: Lang::action_rollout_restart },
];

impl Operation {
    /// Returns an item for each workload that has this operation.
    fn items(self, page: Page) -> Vec<MenuItem> {
        let lang = page.lang.get_untracked();
        let item = |id: ObjectId| {
            let label = id.slash();
            let all = page.store.picture.with_value(|it| operations::of(it, &id.into(), lang));
            let found = all.into_iter().find(|it| it.label == (self.label)(lang))?;
            Some(MenuItem { label, ..found })
        };
        page.store.workloads().into_iter().filter(|it| !it.is_system()).filter_map(item).collect()
    }

    fn menu(self, page: Page) -> Vec<Group> {
        let title = self.title[page.lang.get_untracked()].trim_end_matches('…').to_owned();
        page.menu_groups(vec![MenuGroup { title, hands: untrack(|| self.items(page)) }])
    }
}

pub fn buttons(page: Page) -> AnyView {
    let open = move |event: &MouseEvent, groups: Vec<Group>| {
        let label = texts::OPERATIONS[page.lang.get_untracked()];
        page.open_menu_below(event, label.to_owned(), groups);
    };
    let button = move |operation: Operation| {
        let is_useless = distinct(move || operation.items(page).is_empty());
        let press = move |event: MouseEvent| match &untrack(|| operation.items(page))[..] {
            [only] => page.act(only.act.clone()),
            _ => open(&event, operation.menu(page)),
        };
        view! {
            <button type="button" id=operation.id class="button" disabled=is_useless on:click=press>
                {move || operation.title[page.lang.get()]}
            </button>
        }
    };
    let open_all = move |event: MouseEvent| {
        open(&event, OPERATIONS.iter().flat_map(|it| it.menu(page)).collect());
    };
    view! {
        <div class="users__operations">
            {OPERATIONS.map(button)}
            <button
                type="button"
                id="users-operations"
                class="icon-button"
                aria-haspopup="menu"
                aria-label=t(|lang| texts::OPERATIONS[lang])
                on:click=open_all
            >
                <Icon name="more"/>
            </button>
        </div>
    }
    .into_any()
}
