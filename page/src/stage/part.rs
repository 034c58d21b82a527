//! A control plane component on a master's card, with its status and activity.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::page::page;
use crate::steady::memo;
use orrery_view::node::{Duty, EtcdView, MasterView};
use orrery_view::stage::label::keep_end;
use orrery_view::stage::layout::MasterForm;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Part, Place, Subject};
use orrery_view::words::Lang;

use super::disc::Disc;
use super::scene::{acts, changed, is_selected, scene, tab_stop};

/// The status shown next to a component's name.
#[derive(Clone, PartialEq)]
struct Told {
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
    let place = Place::part(&host, part);
    let subject: Subject = place.clone().into();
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
    let letters = memo(move || scene.layout.with(|l| l.part_letters(part.short().len())));
    let told = memo(move || {
        let lang = page.lang.get();
        let room = if narrow.get() { Room::Little } else { Room::Enough };
        cell.with(|view| tell(view, part, lang, room, letters.get()))
    });
    let duty = matches!(part, Part::Scheduler | Part::Controllers);
    let stacked = move || number > 1 && !narrow.get();
    let disc = place.clone();
    let acting = acts(page, place);
    let selected = is_selected(page, subject.clone());
    let ringed = changed(page, subject.clone());
    let context = {
        let subject = subject.clone();
        move |event: web_sys::MouseEvent| page.open_context(&event, &subject, &host)
    };
    view! {
        <button
            type="button"
            id=key.dom_id()
            class="part"
            class:part--acting=acting
            class:part--selected=selected
            class:part--changed=ringed
            class:part--down=move || told.with(|told| told.down)
            class:part--active=move || told.with(|told| told.active)
            class:part--stacked=stacked
            class:part--duty=duty
            style=move || rect.get().style()
            tabindex=tab_stop(page, key)
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
            on:contextmenu=context
        >
            <span class="part__name">{part.short()}</span>
            <span class="part__value">{move || told.with(|told| told.text.clone())}</span>
            <span class="part__duty"></span>
            <Disc places=vec![disc]/>
        </button>
    }
}

/// The space available for a component's status.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Room {
    Enough,
    Little,
}

/// Returns a component's status in at most `max_chars` characters. A number that does not fit keeps
/// its last digits.
fn tell(view: &MasterView, part: Part, lang: Lang, room: Room, letters: usize) -> Told {
    let duty = |duty: Option<Duty>| {
        duty.map(|duty| match duty {
            Duty::Active => (lang.duty_active().to_string(), true),
            Duty::Standby => (lang.duty_standby().to_string(), false),
        })
    };
    let fitting = |long: String, short: String| {
        let fits = room == Room::Enough && long.chars().count() <= letters;
        let text = match letters {
            _ if fits => long,
            // An ellipsis alone would carry no information.
            0..3 if short.chars().count() > letters => String::new(),
            letters => keep_end(&short, letters),
        };
        (text, false)
    };
    let known = match part {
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
    match known {
        Some((text, active)) => Told { text, down: false, active },
        None => Told { text: lang.part_down().to_string(), down: true, active: false },
    }
}
