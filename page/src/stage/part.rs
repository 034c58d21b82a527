//! A control plane component on a master's card, with its status and activity.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::page;
use orrery_view::i18n::Lang;
use orrery_view::node::{Duty, EtcdView, MasterView};
use orrery_view::stage::label::keep_end;
use orrery_view::stage::layout::MasterForm;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Location, Part, Subject};

use super::scene::{changed, is_acting, is_selected, scene, tab_stop};
use super::step_badge::MapStepBadge;

/// The status shown next to a component's name.
#[derive(Clone, PartialEq)]
struct PartStatus {
    text: String,
    down: bool,
    active: bool,
}

/// One component of a master.
#[component]
pub fn MasterPart(
    /// The master's name.
    host: SmolStr,
    part: Part,
    cell: ArcRwSignal<MasterView>,
    /// The master's index.
    index: Memo<usize>,
) -> impl IntoView {
    let page = page();
    let scene = scene();
    let component = Location::part(&host, part);
    let subject: Subject = component.clone().into();
    let key = MapKey::Part(host.clone(), part);
    let focus = key.clone();
    let number = Part::MASTER.iter().position(|other| *other == part).unwrap_or(0);
    let rect = memo(move || {
        scene.layout.with(|layout| {
            let master = layout.masters.get(index.get());
            master.map(|master| master.parts[number].relative_to(&master.card)).unwrap_or_default()
        })
    });
    let narrow = memo(move || scene.layout.with(|l| l.master_form == MasterForm::Narrow));
    let max_chars = memo(move || scene.layout.with(|l| l.part_letters(part.short().len())));
    let status = memo(move || {
        let lang = page.lang.get();
        let space = if narrow.get() { Space::Narrow } else { Space::Wide };
        cell.with(|view| part_status(view, part, lang, space, max_chars.get()))
    });
    let duty = matches!(part, Part::Scheduler | Part::Controllers);
    let stacked = move || number > 1 && !narrow.get();
    let badge_at = component.clone();
    let acting = is_acting(page, component);
    let selected = is_selected(page, subject.clone());
    let is_changed = changed(page, subject.clone());
    let context = {
        let subject = subject.clone();
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &host)
    };
    view! {
        <button
            type="button"
            id=key.dom_id()
            class="part"
            class:part--acting=acting
            class:part--selected=selected
            class:part--changed=is_changed
            class:part--down=move || status.with(|status| status.down)
            class:part--active=move || status.with(|status| status.active)
            class:part--stacked=stacked
            class:part--duty=duty
            style=move || rect.get().style()
            tabindex=tab_stop(page, key)
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
            on:contextmenu=context
        >
            <span class="part__name">{part.short()}</span>
            <span class="part__value">{move || status.with(|status| status.text.clone())}</span>
            <span class="part__duty"></span>
            <MapStepBadge components=vec![badge_at]/>
        </button>
    }
}

/// The space available for a component's status.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Space {
    Wide,
    Narrow,
}

/// Returns a component's status in at most `max_chars` characters. A number that does not fit keeps
/// its last digits.
fn part_status(
    view: &MasterView,
    part: Part,
    lang: Lang,
    space: Space,
    max_chars: usize,
) -> PartStatus {
    let duty = |duty: Option<Duty>| {
        duty.map(|duty| match duty {
            Duty::Active => (lang.duty_active().to_string(), true),
            Duty::Standby => (lang.duty_standby().to_string(), false),
        })
    };
    let fitting = |long: String, short: String| {
        let fits = space == Space::Wide && long.chars().count() <= max_chars;
        let text = match max_chars {
            _ if fits => long,
            // An ellipsis alone would carry no information.
            0..3 if short.chars().count() > max_chars => String::new(),
            max_chars => keep_end(&short, max_chars),
        };
        (text, false)
    };
    let reported = match part {
        Part::Etcd => view.etcd.as_ref().map(|EtcdView { term, commit, .. }| {
            let long = format!("{} {term} · {} {commit}", lang.term(), lang.commit());
            fitting(long, format!("{term}·{commit}"))
        }),
        Part::Apiserver => view
            .apiserver
            .map(|revision| fitting(format!("{} {revision}", lang.rev()), revision.to_string())),
        Part::Scheduler => duty(view.scheduler),
        Part::Controllers => duty(view.controllers),
        Part::Kubelet => None,
    };
    match reported {
        Some((text, active)) => PartStatus { text, down: false, active },
        None => PartStatus { text: lang.part_down().to_string(), down: true, active: false },
    }
}
