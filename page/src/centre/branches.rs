//! The branch menu, which switches between and compares timeline branches.

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::derived::distinct;
use crate::icons::Icon;
use crate::page::{Centre, page};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::BranchView;
use orrery_view::format::instant;

/// Returns the display name of a branch.
pub fn name_of(branch: &BranchView, lang: Lang) -> String {
    match (lang.pick(&branch.change).as_str(), branch.id.0) {
        ("", 0) => lang.branch_main().to_string(),
        ("", number) => lang.branch_number(number),
        (change, number) => format!("{number}: {change}"),
    }
}

/// The branch menu; hidden while there is only one branch.
#[component]
pub fn Branches() -> impl IntoView {
    let page = page();
    let branches = page.store.branches;
    let current = distinct(move || page.store.clock.with(|clock| clock.branch));
    let shown = move || {
        let lang = page.lang.get();
        branches.with(|all| all.iter().find(|b| b.id == current.get()).map(|b| name_of(b, lang)))
    };
    let open = move |event: MouseEvent| {
        let lang = page.lang.get_untracked();
        let now = current.get_untracked();
        let item = |branch: &BranchView| {
            let id = branch.id;
            Item {
                label: name_of(branch, lang),
                detail: match id.0 {
                    0 => String::new(),
                    _ => format!("{} {:.80}", instant(branch.from), branch.name),
                },
                harmful: false,
                checked: id == now,
                on_choose: Callback::new(move |()| page.send(Intent::Branch(id))),
            }
        };
        let items = branches.with_untracked(|all| all.iter().map(item).collect());
        let others = branches.with_untracked(|all| {
            let others = all.iter().filter(|branch| branch.id != now);
            let item = |branch: &BranchView| {
                let id = branch.id;
                let compare = move |()| {
                    page.show_view(Centre::Cluster);
                    page.send(Intent::Compare(Some(id)));
                };
                Item { checked: false, on_choose: Callback::new(compare), ..item(branch) }
            };
            others.map(item).collect()
        });
        let all = Group { title: String::new(), items };
        let compare = Group { title: lang.compare_with().to_string(), items: others };
        // Standalone etcd members have no map to compare.
        let has_map = page.store.workers.len() > 0;
        let groups = [Some(all), has_map.then_some(compare)].into_iter().flatten().collect();
        page.open_menu_below(&event, lang.branch().to_string(), groups);
    };
    view! {
        <Show when=move || branches.with(|all| { all.len() > 1 })>
            <button
                type="button"
                id="branch-menu"
                class="button button--quiet branches"
                aria-haspopup="menu"
                on:click=open
            >
                <Icon name="branch"/>
                <span class="branches__name">{shown}</span>
                <Icon name="chevron-down"/>
            </button>
        </Show>
    }
}
