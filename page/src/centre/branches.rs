//! The branch menu, which switches between and compares timeline branches.

use std::sync::Arc;

use leptos::prelude::*;

use super::CentreContext;
use crate::context::context;
use crate::derived::distinct;
use crate::icons::Icon;
use crate::page::Centre;
use crate::widgets::menu::{Group, Item, MenuButton};
use orrery_i18n::{Lang, compare, timebar};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::BranchView;
use orrery_view::format::instant;

/// Returns the display name of a branch.
pub fn name_of(branch: &BranchView, lang: Lang) -> String {
    match (lang.pick(&branch.change).as_str(), branch.id.0) {
        ("", 0) => timebar::BRANCH_MAIN[lang].to_string(),
        ("", number) => timebar::branch_number(number).text(lang),
        (change, number) => format!("{number}: {change}"),
    }
}

/// The branch menu; hidden while there is only one branch.
#[component]
pub fn Branches() -> impl IntoView {
    let cx: CentreContext = context();
    let branches = cx.store.branches;
    let current = distinct(move || cx.store.clock.with(|clock| clock.branch));
    let shown = move || {
        let lang = cx.lang.get();
        branches.with(|all| all.iter().find(|b| b.id == current.get()).map(|b| name_of(b, lang)))
    };
    view! {
        <Show when=move || branches.with(|all| { all.len() > 1 })>
            <MenuButton id="branch-menu" title=&timebar::BRANCH groups=|cx| menu(cx.to())>
                <Icon name="branch"/>
                <span class="branches__name">{shown}</span>
                <Icon name="chevron-down"/>
            </MenuButton>
        </Show>
    }
}

/// Returns the branches to switch to, and those to compare with; none while there is only one.
pub fn menu(cx: CentreContext) -> Vec<Group> {
    let lang = cx.lang.get_untracked();
    let current = cx.store.clock.with_untracked(|clock| clock.branch);
    let branches = cx.store.branches.get_untracked();
    if branches.len() < 2 {
        return Vec::new();
    }
    let switch = |branch: &BranchView| {
        let id = branch.id;
        Item {
            detail: match id.0 {
                0 => String::new(),
                _ => format!("{} {:.80}", instant(branch.from), branch.name),
            },
            checked: id == current,
            ..Item::new(&name_of(branch, lang), move || cx.send(Intent::Branch(id)))
        }
    };
    let compare = |branch: &BranchView| {
        let id = branch.id;
        let on_choose = Arc::new(move || {
            cx.show_view(Centre::Map);
            cx.send(Intent::Compare(Some(id)));
        });
        Item { on_choose, ..switch(branch) }
    };
    // Standalone etcd members have no map to compare.
    let others = branches.iter().filter(|it| it.id != current && cx.store.workers.len() > 0);
    vec![
        Group::new(timebar::BRANCH[lang], branches.iter().map(switch).collect()),
        Group::new(compare::WITH[lang], others.map(compare).collect()),
    ]
}
