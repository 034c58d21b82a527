//! Fields, also when they are removed during an edit.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::fixture::{Fixture, find, fire, press, settle, type_into};
use crate::inspector::replicas::{KEY_PAUSE, Replicas};
use crate::widgets::{Number, Slider};
use orrery_protocol::host::Change;
use orrery_view::object::ObjectView;
use orrery_view::picture::PictureChange;
use orrery_view::subject::ObjectId;

const FIELD: &str = ".replicas__number";

fn web() -> ObjectId {
    ObjectId::new("Deployment", "default", "web")
}

/// Shows Replicas for a Deployment of three pods.
async fn replicas() -> Fixture {
    let fixture = Fixture::new(|_| view! { <Replicas id=web()/> }.into_any());
    let deployment = ObjectView {
        id: web(),
        owner: None,
        ready: Some((3, 3)),
        slot: None,
        note: "".into(),
        uncreated: None,
        containers: Vec::new(),
        targets: Vec::new(),
    };
    fixture.cx.store.apply(Change::Picture(PictureChange::Object(deployment)));
    fixture.show().await;
    fixture
}

#[wasm_bindgen_test]
async fn a_typed_count_scales_when_its_field_is_left() {
    let fixture = replicas().await;
    type_into(FIELD, "7").blur().unwrap();
    settle().await;
    assert_eq!(fixture.commands(), ["kubectl scale deployment/web --replicas=7"]);
}

#[wasm_bindgen_test]
async fn a_field_that_is_removed_during_an_edit_scales_nothing() {
    let fixture = replicas().await;
    for text in ["7", "many"] {
        type_into(FIELD, text);
        fixture.hide().await;
        fixture.show().await;
        assert_eq!(find::<HtmlInputElement>(FIELD).value(), "3");
    }
    assert!(fixture.commands().is_empty());
}

#[wasm_bindgen_test]
async fn escape_and_a_bad_count_restore_the_field() {
    let fixture = replicas().await;
    let field = type_into(FIELD, "7");
    press("Escape");
    assert_eq!(field.value(), "3");
    type_into(FIELD, "1001").blur().unwrap();
    settle().await;
    assert_eq!(field.value(), "3");
    assert!(fixture.commands().is_empty());
}

#[wasm_bindgen_test]
async fn a_burst_of_slider_keys_scales_once_although_the_panel_closes() {
    let fixture = replicas().await;
    let slider: HtmlInputElement = find("#replicas");
    for count in ["4", "5"] {
        slider.set_value(count);
        fire(&slider, "change");
    }
    fixture.hide().await;
    TimeoutFuture::new(KEY_PAUSE.as_millis() as u32).await;
    assert_eq!(fixture.commands(), ["kubectl scale deployment/web --replicas=5"]);
}

#[wasm_bindgen_test]
async fn a_number_keeps_its_last_valid_value() {
    let value = ArcRwSignal::new(3);
    let own = value.clone();
    let fixture = Fixture::new(move |_| {
        let value = RwSignal::from(own.clone());
        view! { <Number id="count" label="Count" value=value min=1 max=9 on_enter=|| {}/> }
            .into_any()
    });
    fixture.show().await;
    let field = type_into("#count", "9");
    press("ArrowUp");
    assert_eq!((value.get_untracked(), field.check_validity()), (9, true));
    type_into("#count", "10");
    assert_eq!((value.get_untracked(), field.check_validity()), (9, false));
    fixture.hide().await;
    assert_eq!(value.get_untracked(), 9);
}

#[wasm_bindgen_test]
async fn a_slider_moves_only_as_far_as_its_owner_allows() {
    let fixture = Fixture::new(|_| {
        let value = RwSignal::new(0);
        let limit = move |wanted: usize| value.set(wanted.min(2));
        view! { <Slider label="Speed" last=5 value=value text="" on_input=limit/> }.into_any()
    });
    fixture.show().await;
    let slider: HtmlInputElement = find(".slider");
    slider.set_value("5");
    fire(&slider, "input");
    settle().await;
    assert_eq!(slider.value(), "2");
}
