//! Menus, also when they or their openers go away while they are in use.

use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use super::fixture::{Fixture, OPENER, find, fire, focused, has, press, settle, type_into};
use crate::widgets::menu::{Group, Item, MenuHost};
use orrery_ui_model::intent::Intent;

/// Returns items that each run their own label as a command.
fn items(fixture: &Fixture, count: usize) -> Vec<Group> {
    let cx = fixture.cx;
    let item = |number| {
        let label = format!("echo {number}");
        Item::new(&label.clone(), move || cx.send(Intent::Run(label.clone())))
    };
    vec![Group::new("", (1..=count).map(item).collect())]
}

async fn open(count: usize) -> Fixture {
    let fixture = Fixture::new(|_| view! { <MenuHost/> }.into_any());
    fixture.show().await;
    fixture.cx.menu.open_at(OPENER, "Actions".into(), items(&fixture, count));
    settle().await;
    fixture
}

#[wasm_bindgen_test]
async fn keys_wrap_around_and_a_choice_returns_the_focus() {
    let fixture = open(3).await;
    press("ArrowUp");
    focused().click();
    settle().await;
    assert_eq!(fixture.commands(), ["echo 3"]);
    assert!(!has(".menu"));
    assert_eq!(focused().id(), OPENER);
}

#[wasm_bindgen_test]
async fn enter_chooses_the_first_match_of_a_search() {
    let fixture = open(30).await;
    type_into(".menu__search", "27");
    settle().await;
    press("Enter");
    settle().await;
    assert_eq!(fixture.commands(), ["echo 27"]);
}

#[wasm_bindgen_test]
async fn a_menu_that_closes_during_a_search_chooses_nothing() {
    let ways: [fn(&Fixture); 3] = [
        |_| press("Escape"),
        |_| fire(&document().body().unwrap(), "pointerdown"),
        |fixture| fixture.cx.menu.close(),
    ];
    for close in ways {
        let fixture = open(30).await;
        type_into(".menu__search", "2");
        close(&fixture);
        settle().await;
        assert!(!has(".menu"));
        assert!(fixture.commands().is_empty());
    }
}

#[wasm_bindgen_test]
async fn a_menu_outlives_what_opened_it() {
    let fixture = open(1).await;
    let pod = Owner::new();
    let groups = pod.with(|| items(&fixture, 2));
    fixture.cx.menu.open_at(OPENER, "Pod".into(), groups);
    pod.cleanup();
    settle().await;
    find::<HtmlElement>(&format!("#{OPENER}")).remove();
    find::<HtmlElement>(".menu__item:last-child").click();
    settle().await;
    assert_eq!(fixture.commands(), ["echo 2"]);
}

#[wasm_bindgen_test]
async fn a_menu_can_close_before_its_first_frame() {
    let fixture = open(1).await;
    fixture.cx.menu.open_at(OPENER, "Nodes".into(), items(&fixture, 30));
    leptos::task::tick().await;
    assert!(has(".menu__search"));
    fixture.cx.menu.close();
    settle().await;
    assert!(!has(".menu"));
}
