//! Details on the masters: who held each duty over time, and what to try next.

use std::time::Duration;

use leptos::prelude::*;

use super::{MastersContext, switch};
use crate::derived::memo;
use crate::dom;
use crate::widgets::Button;
use orrery_i18n::{Lang, Texts, masters as texts, narrator};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::masters::marks::{CROWN, USER};
use orrery_view::masters::duties::{Duties, Duty, Lane};
use orrery_view::node::Power;

/// The share of a lane that a holder's name needs.
const NAME_SHARE: f64 = 0.18;

pub fn lanes(cx: MastersContext) -> AnyView {
    untrack(|| cx.send(Intent::Duties(true)));
    on_cleanup(move || cx.send(Intent::Duties(false)));
    let drawn = move || {
        let duties = cx.store.duties.get();
        let lang = cx.lang.get();
        let mut parts: Vec<AnyView> =
            duties.lanes.iter().map(|it| lane(&duties, it, lang)).collect();
        parts.extend([requests(&duties, lang), axis(&duties, lang)]);
        parts
    };
    view! {
        <section class="duties">
            <h2>{move || texts::IN_CHARGE[cx.lang.get()]}</h2>
            {drawn}
            <div class="duties__next">{move || (!cx.mode.has_story()).then(|| next(cx))}</div>
        </section>
    }
    .into_any()
}

/// Returns the share of the lanes' width at which a time is.
fn share(duties: &Duties, at: Duration) -> f64 {
    at.saturating_sub(duties.from).as_secs_f64() / (duties.to - duties.from).as_secs_f64().max(1.0)
}

fn span(duties: &Duties, (from, to): (Duration, Duration), kind: &str, name: &str) -> AnyView {
    let left = share(duties, from);
    let style =
        format!("left:{:.2}%;width:{:.2}%", left * 100.0, (share(duties, to) - left) * 100.0);
    view! { <span class=dom::classes("duties__span", &[(kind, true)]) style=style>{name.to_owned()}</span> }.into_any()
}

fn row(
    kind: &str,
    icon: String,
    name: String,
    (verdict, is_gap): (String, bool),
    spans: Vec<AnyView>,
) -> AnyView {
    view! {
        <div class=dom::classes("duties__lane", &[(kind, true)])>
            <p class="duties__name">
                <svg viewBox="0 0 24 24" aria-hidden="true" inner_html=icon></svg>
                <b>{name}</b>
                <span class=dom::classes("duties__verdict", &[("gap", is_gap)])>{verdict}</span>
            </p>
            <div class="duties__track">{spans}</div>
        </div>
    }
    .into_any()
}

fn lane(duties: &Duties, lane: &Lane, lang: Lang) -> AnyView {
    let glyph = |name: &str| format!(r##"<use href="#g-{name}"/>"##);
    let (kind, icon, name) = match &lane.duty {
        Duty::EtcdLeader => {
            ("leader", format!(r#"<path d="{CROWN}"/>"#), texts::ETCD_LEADER[lang].to_owned())
        }
        Duty::ApiserverFor(node) => {
            ("server", glyph("apiserver"), texts::apiserver_for(node).plain(lang))
        }
        Duty::Scheduler => ("lease", glyph("scheduler"), texts::ACTIVE_SCHEDULER[lang].to_owned()),
        Duty::Controllers => {
            ("lease", glyph("controllers"), texts::ACTIVE_CONTROLLERS[lang].to_owned())
        }
    };
    let spans = lane.spans.iter().enumerate().map(|(at, it)| {
        // The last name may reach past its span.
        let end = if at + 1 == lane.spans.len() { duties.to } else { it.to };
        let fits = share(duties, end) - share(duties, it.from) >= NAME_SHARE;
        let name = it.holder.as_deref().filter(|_| fits).unwrap_or_default();
        span(duties, (it.from, it.to), if it.holder.is_some() { "held" } else { "gap" }, name)
    });
    let gap = lane.gap().as_secs_f64();
    let verdict = match gap {
        _ if lane.spans.iter().all(|it| it.holder.is_some()) => {
            (texts::NO_GAP[lang].to_owned(), false)
        }
        ..10.0 => (texts::without(&format!("{gap:.1}")).plain(lang), true),
        _ => (texts::without(&format!("{gap:.0}")).plain(lang), true),
    };
    row(kind, icon, name, verdict, spans.collect())
}

fn requests(duties: &Duties, lang: Lang) -> AnyView {
    let failed: u64 = duties.requests.iter().map(|it| u64::from(it.failed)).sum();
    let verdict = match failed {
        _ if duties.requests.is_empty() => (texts::NO_REQUESTS[lang].to_owned(), false),
        0 => (texts::NONE_FAILED[lang].to_owned(), false),
        _ => (texts::failed(failed).plain(lang), true),
    };
    let marks = duties.requests.iter().map(|it| {
        span(duties, (it.from, it.to), if it.failed > 0 { "failed" } else { "served" }, "")
    });
    row(
        "users",
        format!(r#"<path d="{USER}"/>"#),
        texts::REQUESTS[lang].to_owned(),
        verdict,
        marks.collect(),
    )
}

fn axis(duties: &Duties, lang: Lang) -> AnyView {
    let Some(origin) = duties.origin else { return ().into_any() };
    let tick = |quarter: u32| {
        let after = (duties.to - origin) * quarter / 4;
        let text = if quarter == 0 {
            texts::FIRST_LOSS[lang].to_owned()
        } else {
            narrator::seconds(after.as_secs()).plain(lang)
        };
        view! { <span style=format!("left:{:.1}%", share(duties, origin + after) * 100.0)>{text}</span> }
    };
    view! { <p class="duties__axis">{(0..4).map(tick).collect_view()}</p> }.into_any()
}

/// Renders the buttons that cut the leader's power, restore a master's, and start the users.
fn next(cx: MastersContext) -> AnyView {
    let plane =
        memo(move || cx.store.machines.get().map(|it| it.plane.clone()).unwrap_or_default());
    let leader = memo(move || plane.with(|it| Some(it.masters[it.leader?].name.to_string())));
    let off = memo(move || {
        plane.with(|it| Some(it.masters.iter().find(|it| it.power == Power::Off)?.name.to_string()))
    });
    let start = memo(move || {
        let is_idle = cx.store.machines.get().is_some_and(|it| it.users.is_none());
        cx.store.traffic.targets.with(|it| Some(it.first().filter(|_| is_idle)?.start.clone()))
    });
    let button = move |argument: Memo<Option<String>>,
                       text: Texts,
                       press: fn(MastersContext, String)| {
        let on_click = move |_| argument.get_untracked().into_iter().for_each(|it| press(cx, it));
        view! {
            <Show when=move || argument.with(Option::is_some)>
                <Button on_click=on_click>{move || text[cx.lang.get()]}</Button>
            </Show>
        }
        .into_any()
    };
    vec![
        button(leader, texts::LOSE_ONE, |cx, host| switch(*cx, &host, false)),
        button(off, texts::RESTORE, |cx, host| switch(*cx, &host, true)),
        button(start, texts::SEND_USERS, |cx, line| cx.run_command(Intent::Run(line))),
    ]
    .into_any()
}
