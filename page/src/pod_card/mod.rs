//! A pod at every size, from a cube to its card, and the kubelet's probe below a node's cards.

pub mod render;

use leptos::prelude::*;
use web_sys::{MouseEvent, PointerEvent};

use crate::actions::open_context_menu;
use crate::close_up::{zoom, zoom_button, zoom_by_key};
use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::dom;
use crate::map::more::MoreButton;
use crate::map::scene::{changed, is_selected, tab_stop};
use crate::text::StateIcon;
use orrery_i18n::{cluster, pod_card as texts, traffic};
use orrery_ui_model::pod_card::{Context, card, probe};
use orrery_view::geometry::roving::MapKey;
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::pod_card::{CardSize, Needs, PodTraffic};
use orrery_view::rollout::{self, Revision};
use render::{picture, ticks};

feature_context! {
    PodCardContext {
        map: crate::map::MapState,
    }
}

/// Renders a cube, whose color and state the stylesheet takes from `--owner` and `data-state`.
pub fn cube() -> AnyView {
    view! {
        <svg class="cube" viewBox="-16 -16 32 32" aria-hidden="true">
            <path d="M0-15l13 7.5v15L0 15l-13-7.5v-15z"></path>
            <path d="M-13-7.5L0 0l13-7.5L0-15"></path>
            <path d="M0 15V0l13-7.5v15"></path>
            <path d="M-13-7.5L0 0l13-7.5M0 0v15"></path>
        </svg>
    }
    .into_any()
}

/// What the pieces of a card read.
#[derive(Clone, Copy)]
struct Card {
    cx: PodCardContext,
    pod: Signal<PodView>,
    size: Signal<CardSize>,
    traffic: Signal<Option<PodTraffic>>,
    has_traffic: Memo<bool>,
    revision: Memo<Option<Revision>>,
}

/// A pod's card, with its selection, menu and zoom. It fills a box of a definite size.
#[component]
pub fn PodCard(
    #[prop(into)] pod: Signal<PodView>,
    #[prop(into)] size: Signal<CardSize>,
    #[prop(optional, into)] traffic: Signal<Option<PodTraffic>>,
    /// Whether Tab always stops here, in a place without arrow keys.
    #[prop(optional)]
    is_tab_stop: bool,
) -> impl IntoView {
    let cx: PodCardContext = context();
    let id = pod.with_untracked(|pod| pod.id.clone());
    let key = MapKey::Pod(id.clone());
    let object = move || pod.with_untracked(PodView::object);
    // A deleted pod keeps its revision for as long as it is drawn.
    let revision = Memo::new(move |last: Option<&Option<Revision>>| {
        cx.store.rollouts.with(|it| it.revision(&id)).or(last.copied().flatten())
    });
    let has_traffic = memo(move || traffic.with(Option::is_some));
    let card = Card { cx, pod, size, traffic, has_traffic, revision };
    let selected = is_selected(cx.to(), object().into());
    let class = card.class(selected);
    let label = memo(move || card.label());
    let is_tile = memo(move || size.get() == CardSize::Tile);
    let has_details = memo(move || size.get().needs_details());

    // There are many cards, and few are ever hovered.
    let is_hovered = RwSignal::new(false);
    let hover = move |event: PointerEvent| {
        if event.pointer_type() != "touch" && !is_hovered.get_untracked() {
            is_hovered.set(true);
        }
    };
    let more_id = format!("more-{}", key.dom_id());
    let more = move || {
        let subject = object().into();
        let name = object().name.to_string();
        view! { <MoreButton subject=subject name=name id=more_id.clone()/> }.into_any()
    };
    let open_menu = move |event: MouseEvent| {
        open_context_menu(*cx, &event, &object().into(), &object().name);
    };
    let focused = key.clone();
    let roving = tab_stop(cx.to(), key.clone());
    view! {
        <div
            class=move || class.get()
            style=move || card.style()
            data-pod=object().name.to_string()
            data-state=move || pod.with(|pod| pod.look.slug())
            on:pointerenter=hover
        >
            <button
                type="button"
                id=key.dom_id()
                class="pod__face"
                tabindex=move || if is_tab_stop { "0" } else { roving() }
                aria-pressed=move || selected.get().to_string()
                data-tip=label
                on:focus=move |_| cx.map.focus.set(Some(focused.clone()))
                on:click=move |_| cx.select(object().into())
                on:contextmenu=open_menu
                on:dblclick=move |_| zoom(cx.to(), object())
                on:keydown=move |event| zoom_by_key(cx.to(), &event, &object().into())
            >
                {cube()}
                {move || if is_tile.get() { card.badge() } else { card.head() }}
                {move || (!is_tile.get()).then(|| card.service())}
                {move || has_details.get().then(|| card.containers())}
                <span class="unseen">" "{label}</span>
            </button>
            {move || (!is_tile.get()).then(|| zoom_button(cx.to(), object().into()))}
            {move || is_hovered.get().then(&more)}
        </div>
    }
    .into_any()
}

impl Card {
    fn class(self, selected: Memo<bool>) -> Memo<String> {
        let Self { cx, pod, .. } = self;
        let id = pod.with_untracked(|pod| pod.id.clone());
        let is_changed = changed(cx.to(), pod.with_untracked(PodView::subject));
        let is_out = memo(move || self.traffic.get().is_some_and(|it| !it.is_endpoint));
        memo(move || {
            let of_failure = cx.store.traffic.failure.with(|it| it.as_ref()?.pod.clone());
            let modifiers = [
                (self.size.get().slug(), true),
                ("selected", selected.get() || of_failure.as_ref() == Some(&id)),
                ("changed", is_changed.get()),
                ("old", self.revision.get().is_some_and(|it| it.is_old)),
                ("assigned", pod.with(|pod| pod.status == "Pending")),
                ("out", is_out.get()),
                ("silent", pod.with(|pod| pod.is_last_reported)),
            ];
            dom::classes("pod-card", &modifiers)
        })
    }

    fn style(self) -> String {
        let containers = self.pod.with(|pod| pod.ready.1.into());
        let needs = Needs { containers, has_traffic: self.has_traffic.get() };
        let shade = self.revision.get().map_or(0, |it| it.shade);
        let slot = rollout::color(self.pod.with(|pod| pod.owner.slot), shade);
        format!("--owner:var(--owner-{slot});--least-height:{:.0}", self.size.get().height(needs))
    }

    /// Returns the tooltip, which names the revision if that is old.
    fn label(self) -> String {
        let lang = self.cx.lang.get();
        let name = self.pod.with(|pod| {
            let status = match pod.is_last_reported && pod.look.is_from_kubelet() {
                true => format!("{} {}", lang.pick(&texts::LAST_REPORTED), pod.status),
                false => pod.status.to_string(),
            };
            let name = match pod.owner.id.kind.as_str() {
                "Pod" => cluster::bare_pod_name(&pod.name, &status),
                _ => cluster::pod_name(&pod.name, &status, &pod.owner.id.slash()),
            };
            name.plain(lang)
        });
        match self.revision.get() {
            Some(Revision { number, is_old: true, .. }) => {
                format!(
                    "{name}, {} {}",
                    traffic::REVISION_OLD[lang],
                    traffic::revision_number(number).text(lang)
                )
            }
            _ => name,
        }
    }

    /// Renders the icon of a state that the fill of a cube cannot tell.
    fn badge(self) -> AnyView {
        use PodDisplayState::{Failed, Succeeded, Unknown};
        let badge = move || {
            let state = self.pod.with(|pod| if pod.is_last_reported { Unknown } else { pod.look });
            matches!(state, Failed | Succeeded | Unknown)
                .then(|| view! { <StateIcon state=state/> })
        };
        badge.into_any()
    }

    fn head(self) -> AnyView {
        let Self { cx, pod, size, revision, .. } = self;
        let id = pod.with_untracked(|pod| pod.id.clone());
        let workload = pod.with_untracked(|pod| pod.owner.id.clone());
        let is_rolling = memo(move || {
            cx.store.rollouts.with(|all| all.in_progress.iter().any(|it| it.workload == workload))
        });
        let draw = move |look: Context| {
            let revision = revision.get().filter(|it| is_rolling.get() || it.number > 1);
            let tag = revision.map(|it| card::revision(look, it, is_rolling.get()));
            let has_highlights = !look.focus.highlighted.is_empty();
            let detail = has_highlights.then(|| cx.store.pod_cards.get(&id)).flatten();
            Some(pod.with(|pod| card::head(look, pod, detail.as_deref(), size.get(), tag)))
        };
        picture(cx, Box::new(draw))
    }

    fn service(self) -> AnyView {
        let Self { cx, pod, size, traffic, .. } = self;
        let id = pod.with_untracked(|pod| pod.id.clone());
        let draw = move |look: Context| {
            let detail = cx.store.pod_cards.get(&id);
            card::service(look, size.get(), detail.as_deref(), traffic.get())
        };
        picture(cx, Box::new(draw))
    }

    fn containers(self) -> AnyView {
        let Self { cx, pod, size, .. } = self;
        let id = pod.with_untracked(|pod| pod.id.clone());
        let detail = memo(move || cx.store.pod_cards.get(&id));
        let has_countdown = memo(move || detail.get().is_some_and(|it| card::has_countdown(&it)));
        let ticks = ticks(cx, has_countdown.into());
        let draw = move |look: Context| {
            ticks.track();
            let detail = detail.get()?;
            Some(pod.with(|pod| card::containers(look, pod, &detail, size.get())))
        };
        picture(cx, Box::new(draw))
    }
}

/// The kubelet's strip, with the probe of `pods` that is nearest to failing. It fills a box that
/// touches the last card, and is empty if there is no probe.
#[component]
pub fn KubeletProbe(#[prop(into)] pods: Signal<Vec<PodId>>) -> impl IntoView {
    let cx: PodCardContext = context();
    let with_detail = move |id: &PodId| {
        let detail = cx.store.pod_cards.get(id)?;
        Some((cx.store.pods.cell(id)?.get_untracked(), detail))
    };
    let draw = move |look: Context| {
        let pods: Vec<_> = pods.get().iter().filter_map(with_detail).collect();
        probe::kubelet_strip(look, &pods)
    };
    picture(cx, Box::new(draw))
}
