//! The form of what a test assumes. The engine checks the values when the test starts.

use std::time::Duration;

use leptos::prelude::*;

use super::StressContext;
use super::dialog::FORM;
use super::{run_again, word};
use crate::context::context;
use crate::dom;
use crate::text::t;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Texts, stress as texts, traffic};
use orrery_report::{Options, Range, Sigterm};

/// The unit of a field, in microseconds.
type Unit = (f64, &'static Texts);
const SECONDS: Unit = (1e6, &texts::page::SECONDS);
const MILLISECONDS: Unit = (1e3, &["ms"; 2]);

#[component]
pub(super) fn Assumptions() -> impl IntoView {
    let cx: StressContext = context();
    let options = cx.stress.options;
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        run_again(cx);
    };
    let count = move |label: Texts, value: u32, set: fn(&mut Options, u32)| {
        let change = move |number: f64| options.update(|it| set(it, number as u32));
        field(label, number(label, None, value.into(), "1", Callback::new(change)))
    };
    let Options { workers, zones, seeds, request_cpu, .. } = options.get_untracked();
    let workers = workers.unwrap_or(Options::WORKERS);
    let set_cpu =
        move |number: f64| options.update(|it| it.request_cpu = duration(number, MILLISECONDS));
    let cpu = number(
        texts::REQUEST_CPU,
        None,
        amount(request_cpu, MILLISECONDS),
        "any",
        Callback::new(set_cpu),
    );
    let pruning = untrack(|| cx.stress.tests_change())
        .then(|| field(labels::REMOVED_OBJECTS, checkbox(&labels::PRUNE, |it| &mut it.prunes)));
    view! {
        <details class="stress__card assumptions">
            <summary>
                <strong>{word(texts::ASSUMPTIONS)}</strong>
                " "
                <span class="stress__note">{word(texts::NOT_RUN)}</span>
            </summary>
            <form id=FORM on:submit=submit>
                {range(texts::STARTUP, SECONDS, |it| &mut it.startup)}
                {range(texts::REQUEST, MILLISECONDS, |it| &mut it.request)}
                {range(texts::DELAY, SECONDS, |it| &mut it.delay)}
                {field(texts::REQUEST_CPU, view! { {cpu} "ms" }.into_any())}
                {field(texts::AT_SIGTERM, Sigterm::ALL.map(behavior).into_any())}
                {field(texts::CLIENTS, checkbox(&traffic::KEEP_ALIVE, |it| &mut it.keep_alive))}
                {pruning}
                {count(texts::WORKER_COUNT, workers, |it, n| it.workers = Some(n))}
                {count(texts::ZONE_COUNT, zones, |it, n| it.zones = n)}
                {count(texts::SEED_COUNT, seeds, |it, n| it.seeds = n)}
            </form>
        </details>
    }
}

fn amount(length: Duration, (unit, _): Unit) -> f64 {
    length.as_micros() as f64 / unit
}

fn duration(amount: f64, (unit, _): Unit) -> Duration {
    Duration::from_micros((amount * unit).round() as u64)
}

fn field(label: Texts, controls: AnyView) -> AnyView {
    view! { <fieldset><legend>{word(label)}</legend>{controls}</fieldset> }.into_any()
}

/// A number. `end` names the end of a range that it is.
fn number(
    label: Texts,
    end: Option<&'static Texts>,
    value: f64,
    step: &'static str,
    set: Callback<f64>,
) -> AnyView {
    let lang = context::<StressContext>().lang;
    let label = word(label);
    let name =
        move || end.map_or(label().to_owned(), |end| format!("{}, {}", label(), end[lang.get()]));
    let change = move |event: web_sys::Event| {
        let number = event_target::<web_sys::HtmlInputElement>(&event).value_as_number();
        if number.is_finite() {
            set.run(number);
        }
    };
    // The browser cannot point at a field in a closed fold.
    let unfold = |event: web_sys::Event| {
        let fold = event_target::<web_sys::Element>(&event).closest("details").ok().flatten();
        _ = fold.map(|it| it.set_attribute("open", ""));
    };
    view! {
        <input type="number" min="0" step=step required aria-label=name value=value on:input=change on:invalid=unfold/>
    }
    .into_any()
}

fn range(label: Texts, unit: Unit, of: fn(&mut Options) -> &mut Range) -> AnyView {
    let options = context::<StressContext>().stress.options;
    let end = move |name: &'static Texts, end: fn(&mut Range) -> &mut Duration| {
        let value = amount(*end(of(&mut options.get_untracked())), unit);
        let set = move |number: f64| options.update(|it| *end(of(it)) = duration(number, unit));
        number(label, Some(name), value, "any", Callback::new(set))
    };
    let min = end(&texts::page::SHORTEST, |it| &mut it.min);
    let max = end(&texts::page::LONGEST, |it| &mut it.max);
    field(label, view! { {min} {t(&texts::page::TO)} {max} {t(unit.1)} }.into_any())
}

fn checkbox(label: &'static Texts, of: fn(&mut Options) -> &mut bool) -> AnyView {
    let options = context::<StressContext>().stress.options;
    let toggle = move |event| options.update(|it| *of(it) = event_target_checked(&event));
    let is_on = *of(&mut options.get_untracked());
    view! {
        <label>
            <input type="checkbox" checked=is_on on:change=dom::while_mounted(toggle)/>
            {t(label)}
        </label>
    }
    .into_any()
}

fn behavior(behavior: Sigterm) -> AnyView {
    let options = context::<StressContext>().stress.options;
    let toggle = move |_| {
        options.update(|it| {
            let is_on = |other: &Sigterm| it.sigterm.contains(other) != (*other == behavior);
            it.sigterm = Sigterm::ALL.into_iter().filter(is_on).collect();
        });
    };
    let is_on = options.with_untracked(|it| it.sigterm.contains(&behavior));
    view! {
        <label>
            <input type="checkbox" checked=is_on on:change=dom::while_mounted(toggle)/>
            {word(texts::sigterm(behavior))}
        </label>
    }
    .into_any()
}
