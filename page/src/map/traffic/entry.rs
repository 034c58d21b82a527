//! The users' way to the pods: how they enter, the controller's pods, and the routes.

use leptos::prelude::*;

use super::Picture;
use crate::derived::memo;
use crate::page::Page;
use crate::text::StateIcon;
use orrery_i18n::traffic as texts;
use orrery_view::focus::Part;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::{ControllerPod, RouteView};

/// The most pods of a controller that are drawn.
const CONTROLLER_PODS_MAX: usize = 3;

pub fn way(page: Page) -> AnyView {
    let stream = page.store.traffic.stream;
    let text =
        memo(move || stream.with(|it| Some(page.lang.get().pick(&it.as_ref()?.way).to_string())));
    view! { <p class="flow__way">{move || text.get()}</p> }.into_any()
}

/// Renders the Service's side of the parts that a lesson or a link asks for.
pub fn service_parts(page: Page) -> AnyView {
    let stream = page.store.traffic.stream;
    let parts = memo(move || stream.with(|it| Some(it.as_ref()?.service_parts.clone())));
    let tag = move |(part, value): (Part, String)| {
        let focus = page.store.focus.get();
        let class = if focus.highlights(part) { "flow__part cited" } else { "flow__part" };
        focus.asks_for(part).then(|| view! { <span class=class>{value}</span> }.into_any())
    };
    (move || parts.get().into_iter().flatten().filter_map(tag).collect_view()).into_any()
}

pub fn controller(page: Page, picture: Picture) -> AnyView {
    let stream = page.store.traffic.stream;
    let controller = memo(move || stream.with(|it| it.as_ref()?.controller.clone()));
    let pod = move |ControllerPod { id, node, state }: ControllerPod| {
        let name = id.name.to_string();
        let place = match node.as_str() {
            "" => "Pending".to_owned(),
            node => texts::pod_on(node).text(page.lang.get()),
        };
        let is_down = state != PodDisplayState::Ready;
        let select = move |_| page.select(id.clone().into());
        view! {
            <button
                type="button"
                class="flow__chip"
                class:flow__chip--warning=is_down
                data-tip=name
                on:click=select
            >
                <StateIcon state=state/><span>{place}</span>
            </button>
        }
    };
    let card = move || {
        let controller = controller.get()?;
        let lang = page.lang.get();
        let note = match controller.pods.len() {
            0 => Some((*lang.pick(&texts::NO_POD)).to_owned()),
            1..=CONTROLLER_PODS_MAX => None,
            count => Some(lang.more_pods(count - CONTROLLER_PODS_MAX)),
        };
        let top = picture.layout.with(|it| format!("top:{}px", it.controller_top));
        Some(view! {
            <div class="flow__controller" style=top>
                <b>{controller.name.to_string()}</b>
                {controller.pods.into_iter().take(CONTROLLER_PODS_MAX).map(pod).collect_view()}
                {note}
            </div>
        })
    };
    card.into_any()
}

pub fn routes(page: Page, picture: Picture) -> AnyView {
    let card = move |(at, route): (usize, RouteView)| {
        let lang = page.lang.get();
        let style = picture.layout.with(|it| it.routes.get(at).map(|it| it.style()));
        let paths = route.paths.join(", ");
        let tip = paths.clone();
        let endpoints =
            format!("{} · {}", route.service.name, lang.ready_endpoints(route.ready_endpoints));
        let is_failing = route.is_failing;
        let select = move |_| page.select(route.service.clone().into());
        view! {
            <button
                type="button"
                class="flow__route"
                class:flow__route--failing=is_failing
                style=style
                data-tip=tip
                on:click=select
            >
                <b>{paths}</b>" "
                <em>{is_failing.then_some(*lang.pick(&texts::FAILING))}</em>" "
                <span>{endpoints}</span>
            </button>
        }
    };
    (move || picture.routes.get().into_iter().enumerate().map(card).collect_view()).into_any()
}
