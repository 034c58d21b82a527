//! System pods, such as CoreDNS and the CNI plugin, which the map shows on request.

use leptos::prelude::*;

use super::MapContext;
use crate::context::context;
use crate::derived::distinct;
use crate::text::t;
use orrery_i18n::{cluster, map as texts};
use orrery_view::subject::{ObjectId, Subject};

/// Whether system pods are shown: the user asked for them, or a lesson's step is about one.
#[derive(Clone, Copy)]
pub struct SystemPods(pub ReadSignal<bool>);

/// Provides the `SystemPods` context and keeps the lists of pods in line with it.
pub fn provide(cx: MapContext) {
    let store = cx.store;
    let is_system = |subject: &Subject| subject.object().is_some_and(ObjectId::is_system);
    let shown = distinct(move || {
        store.wants_system_pods.get()
            || store.mode.is_guided() && store.step.with(|step| step.changed.iter().any(is_system))
    });
    Effect::new(move || store.list_system_pods(shown.get()));
    provide_context(SystemPods(shown));
}

#[component]
pub fn SystemPodsToggle() -> impl IntoView {
    let SystemPods(shown) = expect_context();
    let wanted = context::<MapContext>().store.wants_system_pods;
    let lang = context::<MapContext>().lang;
    let state = move || if shown.get() { texts::SYSTEM_SHOWN } else { texts::SYSTEM_HIDDEN };
    view! {
        <button
            type="button"
            id="system-pods"
            class="system-toggle"
            data-tip=t(&cluster::SYSTEM_PODS_HINT)
            on:click=move |_| wanted.set(!shown.get_untracked())
        >
            {move || state()[lang.get()]}
        </button>
    }
}
