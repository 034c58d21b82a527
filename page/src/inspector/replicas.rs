//! The Replicas slider, which runs `kubectl scale` and otherwise follows the cluster.

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;
use web_sys::{Event, HtmlInputElement, KeyboardEvent};

use super::InspectorContext;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::text::t;
use orrery_i18n::{cluster, inspector as texts, operations};
use orrery_ui_model::actions::scale_command;
use orrery_ui_model::intent::Intent;
use orrery_view::format::parse_grouped;
use orrery_view::subject::ObjectId;

/// The element ID of the slider.
pub const ID: &str = "replicas";
/// The slider ends at the first multiple of this that holds the count.
const RANGE: u32 = 100;
/// Maximum number that can be typed, unless the workload has more.
const REPLICAS_MAX: u32 = 1000;
/// The pause that ends a burst of keys. A held key repeats sooner.
pub const KEY_PAUSE: Duration = Duration::from_millis(600);
/// The time after which a number that the cluster has not taken is dropped.
const PATIENCE: Duration = Duration::from_secs(2);

/// A number that the user has chosen, and that the cluster does not have yet.
#[derive(Clone, Copy, Default)]
struct Draft {
    count: RwSignal<Option<u32>>,
    timer: StoredValue<Option<TimeoutHandle>>,
}

impl Draft {
    fn set(self, count: u32) {
        if let Some(timer) = self.timer.get_value() {
            timer.clear();
        }
        self.count.set(Some(count));
    }

    /// Scales after a delay, unless another number is chosen first. Details may be closed by then.
    fn commit(self, cx: InspectorContext, id: &ObjectId, count: u32, delay: Duration) {
        // The field of a deleted workload fires `change` as it is removed.
        if cx.store.objects.cell(id).is_none() {
            return;
        }
        self.set(count);
        let line = scale_command(id, count);
        self.after(delay, move || {
            cx.run_command(Intent::Run(line));
            self.after(PATIENCE, move || _ = self.count.try_set(None));
        });
    }

    fn after(self, delay: Duration, then: impl FnOnce() + 'static) {
        self.timer.try_set_value(set_timeout_with_handle(then, delay).ok());
    }
}

#[component]
pub fn Replicas(id: ObjectId) -> impl IntoView {
    let cx: InspectorContext = context();
    let id = StoredValue::new(id);
    let wanted = memo(move || {
        cx.store.objects.track_keys();
        let object = cx.store.objects.cell(&id.get_value());
        object.and_then(|it| it.with(|it| it.ready)).map_or(0, |(_, wanted)| wanted)
    });
    let draft = Draft::default();
    let count = memo(move || draft.count.get().unwrap_or(wanted.get()));
    // The range never shrinks, which would move the thumb away from the pointer.
    let end = Memo::new(move |before: Option<&u32>| {
        count.get().next_multiple_of(RANGE).max(before.copied().unwrap_or(RANGE))
    });
    let slider: NodeRef<html::Input> = NodeRef::new();
    Effect::new(move || {
        // The browser clamps the value, so the end is set first.
        if let Some(slider) = slider.get() {
            let count = count.get();
            slider.set_max(&end.get().to_string());
            slider.set_value(&count.to_string());
        }
    });
    let delay = StoredValue::new(KEY_PAUSE);
    let slid = |event: &Event| event_target_value(event).parse::<u32>().unwrap_or(0);
    let on_change =
        move |event: Event| draft.commit(cx, &id.get_value(), slid(&event), delay.get_value());
    // A drag that ends where it began fires no change.
    let on_release = move |_| {
        if count.get_untracked() == wanted.get_untracked() {
            draft.count.set(None);
        }
    };
    let restore =
        move |field: HtmlInputElement| field.set_value(&count.get_untracked().to_string());
    // Escape goes on to close Details, or to leave an embed, which would commit the number.
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            restore(event_target(&event));
        }
    };
    let on_typed = move |event: Event| {
        let field: HtmlInputElement = event_target(&event);
        let max = REPLICAS_MAX.max(wanted.get_untracked());
        match parse_grouped(&field.value()).filter(|it| *it <= max) {
            Some(typed) => draft.commit(cx, &id.get_value(), typed, Duration::ZERO),
            None => {
                restore(field);
                cx.toasts
                    .offer(&operations::whole_number(0, max).text(cx.lang.get_untracked()), None);
            }
        }
    };
    let fill = move || format!("--part:{}", f64::from(count.get()) / f64::from(end.get()));
    view! {
        <section class="inspector__section replicas">
            <header>
                <label for=ID>{t(&cluster::SCALE_REPLICAS)}</label>
                <input
                    class="replicas__number"
                    inputmode="numeric"
                    autocomplete="off"
                    aria-label=t(&texts::REPLICAS_FIELD)
                    prop:value=move || count.get().to_string()
                    on:focus=dom::select_text
                    on:keydown=on_key
                    on:change=dom::while_mounted(on_typed)
                />
            </header>
            <input
                type="range"
                id=ID
                class="replicas__slider"
                node_ref=slider
                style=fill
                aria-describedby="replicas-note"
                on:pointerdown=move |_| delay.set_value(Duration::ZERO)
                on:pointerup=on_release
                on:keydown=move |_| delay.set_value(KEY_PAUSE)
                on:input=move |event: Event| draft.set(slid(&event))
                on:change=dom::while_mounted(on_change)
            />
            <div class="replicas__scale" aria-hidden="true">
                <span>"0"</span>
                <span>{move || end.get() / 2}</span>
                <span>{end}</span>
            </div>
            <code>{move || words(&scale_command(&id.get_value(), count.get()))}</code>
            <p class="replicas__note" id="replicas-note">
                {move || overrider(cx, &id.get_value(), count.get())}
            </p>
        </section>
    }
}

/// Renders a command so that it breaks between words, and not after the hyphens of a flag.
fn words(command: &str) -> Vec<AnyView> {
    let word = |word: &str| view! { <span>{word.to_owned()}</span>" " }.into_any();
    command.split(' ').map(word).collect()
}

/// Names the Deployment or the autoscaler that overrides a count.
fn overrider(cx: InspectorContext, id: &ObjectId, count: u32) -> Option<String> {
    let objects = cx.store.objects;
    let lang = cx.lang.get();
    objects.track_keys();
    let owner = objects.cell(id)?.with(|it| it.owner.clone());
    if let Some(owner) = owner.filter(|it| it.kind == "Deployment") {
        return Some(texts::scaled_by(&owner.name).text(lang));
    }
    let autoscaler = objects.with_keys(|ids| {
        let all = ids.iter().filter(|it| it.kind == "HorizontalPodAutoscaler");
        all.filter_map(|it| Some(objects.cell(it)?.get())).find(|it| it.targets.contains(id))
    })?;
    // An autoscaler leaves a workload without replicas alone.
    (count > 0)
        .then(|| operations::scale_autoscaled(&autoscaler.id.name, &autoscaler.note).plain(lang))
}
