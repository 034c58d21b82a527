//! Dialogs, also when they close during an edit.

use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlDialogElement, HtmlElement};

use super::fixture::{Fixture, OPENER, find, focused, has, press, settle, type_into};
use crate::dialogs::Dialogs;
use crate::page::Dialog;
use orrery_view::subject::ObjectId;

const FIELD: &str = ".dialog__body input";

fn set_image() -> Dialog {
    let web = ObjectId::new("Deployment", "default", "web");
    Dialog::SetImage(web, vec![("nginx".into(), "nginx:1.27".into())])
}

async fn open(dialog: Dialog) -> Fixture {
    let fixture = Fixture::new(|_| view! { <Dialogs/> }.into_any());
    fixture.show().await;
    fixture.cx.dialog.set(Some(dialog));
    settle().await;
    assert!(has("dialog:modal"));
    fixture
}

#[wasm_bindgen_test]
async fn enter_submits_a_dialog() {
    let fixture = open(set_image()).await;
    type_into(FIELD, "nginx:1.28");
    settle().await;
    press("Enter");
    settle().await;
    assert_eq!(fixture.commands(), ["kubectl set image deployment/web nginx=nginx:1.28"]);
    assert!(!has("dialog"));
}

#[wasm_bindgen_test]
async fn a_dialog_that_closes_during_an_edit_does_nothing_and_returns_the_focus() {
    let ways: [fn(&Fixture); 4] = [
        // Escape does this, but only a real key reaches the browser's own handler.
        |_| find::<HtmlDialogElement>("dialog").close(),
        // A click on the backdrop targets the dialog itself.
        |_| find::<HtmlElement>("dialog").click(),
        |_| find::<HtmlElement>(".dialog__head button").click(),
        |fixture| fixture.cx.dialog.set(None),
    ];
    for close in ways {
        let fixture = open(set_image()).await;
        type_into(FIELD, "nginx:1.28");
        close(&fixture);
        // The browser fires `close` a frame later.
        settle().await;
        settle().await;
        assert!(!has("dialog"));
        assert!(fixture.commands().is_empty());
        assert_eq!(focused().id(), OPENER);
    }
}

#[wasm_bindgen_test]
async fn a_closing_dialog_leaves_its_successor_open() {
    let fixture = open(set_image()).await;
    type_into(FIELD, "nginx:1.28");
    fixture.cx.dialog.set(Some(Dialog::Help));
    settle().await;
    settle().await;
    assert!(has("dialog:modal"));
    assert!(fixture.cx.dialog.get_untracked() == Some(Dialog::Help));
}
