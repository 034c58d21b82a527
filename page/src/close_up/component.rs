//! The close-up of a component.

use std::sync::Arc;

use leptos::prelude::*;

use super::frame::{Header, back_button, header, sentence};
use super::zoom::zoom_component;
use super::{BACK, CloseUpContext, back_label, film, leave_zoom};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::page::Centre;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::story::kind_name;
use orrery_i18n::{Lang, Texts, close_up as texts};
use orrery_ui_model::close_up;
use orrery_view::close_up::{CONTROLLERS, Component, ComponentView, Diagram, DiagramKind};

#[component]
pub fn ComponentCloseUp() -> impl IntoView {
    let cx: CloseUpContext = context();
    let shown = cx.store.component;
    let open = memo(move || shown.get().map(|it| it.component.clone()));
    let title =
        memo(move || shown.get().map(|it| close_up::title(&it, cx.lang.get())).unwrap_or_default());
    let words = memo(move || {
        shown.get().map(|it| close_up::sentence(&it, cx.lang.get())).unwrap_or_default()
    });
    let views = with_earlier(shown);
    let draw = move |screen: orrery_ui_model::drawing::film::Screen<'_>| {
        let [view, before] = views.get();
        view.map(|it| close_up::film(&it, before.as_deref(), screen)).unwrap_or_default()
    };
    let source = film::Source {
        event: memo(move || shown.get().map_or(0, |it| it.record)),
        stages: memo(move || cx.store.focus.with(|it| it.stages.clone())),
        draw: Box::new(draw),
        on_rules: Callback::new(|_| ()),
    };
    let head = Header {
        symbol: Signal::derive(move || open.get().as_ref().map_or("apiserver", close_up::symbol)),
        title: title.into(),
        tools: (move || related(cx, open.get().filter(|_| !cx.mode.has_lesson())?)).into_any(),
        back: back_button(
            BACK,
            Signal::derive(move || back_label(cx)),
            Callback::new(move |_| leave_zoom(cx)),
        ),
    };
    let is_down = move || shown.get().is_some_and(|it| !it.is_working);
    view! {
        <section
            class="inside"
            class:inside--down=is_down
            aria-label=title
            on:keydown=dom::on_escape(move || leave_zoom(cx))
        >
            {header(cx, head)}
            {film::screen(cx, source)}
            {sentence(words)}
        </section>
    }
}

type Shown = Option<Arc<ComponentView>>;

/// Returns the view, and the last one that had another record.
fn with_earlier(shown: RwSignal<Shown>) -> Memo<[Shown; 2]> {
    Memo::new(move |last: Option<&[Shown; 2]>| {
        let view = shown.get();
        let record = |it: &Shown| it.as_ref().map(|it| it.record);
        let before = last.and_then(|[last, earlier]| match record(last) == record(&view) {
            true => earlier.clone(),
            false => last.clone(),
        });
        [view, before]
    })
}

/// Renders the way to the close-ups and views that belong to this one.
fn related(cx: CloseUpContext, open: Component) -> Option<AnyView> {
    let button = move |text: &'static str, target: Option<Component>| {
        let go = move |_| match target.clone() {
            Some(target) => zoom_component(cx, target),
            None => cx.show_view(Centre::Raft),
        };
        Some(view! { <Button on_click=go>{text}</Button> }.into_any())
    };
    match open {
        Component::Controller(_) | Component::NodeController => Some(controllers(cx, &open)),
        Component::Kubelet(_) => {
            button(texts::TELEMETRY[cx.lang.get()], Some(Component::Telemetry))
        }
        Component::Etcd if !cx.mode.is_embed() => button("Raft", None),
        Component::Apiserver => {
            let messages = Component::Diagram(Diagram::plain(DiagramKind::Messages));
            button(texts::diagram::DIAGRAMS[cx.lang.get()], Some(messages))
        }
        Component::Diagram(open) => Some(diagrams(cx, open.kind)),
        _ => None,
    }
}

/// Renders the list of the controller manager's controllers.
fn controllers(cx: CloseUpContext, open: &Component) -> AnyView {
    let of_kinds = CONTROLLERS.iter().map(|(_, kind)| Component::controller(kind));
    let lang: Lang = cx.lang.get();
    let option = |it: Component| {
        let (text, is_open) = match (&it, open) {
            (Component::Controller(id), _) => {
                let is_open = matches!(open, Component::Controller(own) if own.kind == id.kind);
                (kind_name(&id.kind, lang).to_owned(), is_open)
            }
            _ => (kind_name("Node", lang).to_owned(), it == *open),
        };
        (it, text, is_open)
    };
    let all = of_kinds.chain([Component::NodeController]);
    choice(cx, &texts::RELATED, all.map(option).collect())
}

fn diagrams(cx: CloseUpContext, open: DiagramKind) -> AnyView {
    let option = |kind: DiagramKind| {
        let text = close_up::diagram::title(kind)[cx.lang.get()].to_owned();
        (Component::Diagram(Diagram::plain(kind)), text, kind == open)
    };
    choice(cx, &texts::diagram::DIAGRAMS, DiagramKind::ALL.map(option).into())
}

/// Renders a list of close-ups, each with its name and whether it is open.
fn choice(
    cx: CloseUpContext,
    label: &'static Texts,
    all: Vec<(Component, String, bool)>,
) -> AnyView {
    let option = |(it, text, is_open): (Component, String, bool)| {
        view! { <option value=it.name() selected=is_open>{text}</option> }
    };
    let choose = move |event: web_sys::Event| {
        Component::named(&event_target_value(&event))
            .into_iter()
            .for_each(|it| zoom_component(cx, it));
    };
    view! {
        <select aria-label=t(label) on:change=dom::while_mounted(choose)>
            {all.into_iter().map(option).collect_view()}
        </select>
    }
    .into_any()
}
