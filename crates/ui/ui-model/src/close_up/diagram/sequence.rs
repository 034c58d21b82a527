//! A sequence diagram: a lifeline for each party, and an arrow for each request.

use orrery_i18n::close_up::diagram as texts;
use orrery_i18n::story::{controller_name, kind_name};
use orrery_i18n::{Lang, Message, close_up, map};
use orrery_view::close_up::sequence::{Exchange, Outcome, Party, Sequence};
use orrery_view::geometry::{Point, Rect};
use orrery_view::order::sort_by_key;

use super::patch;
use crate::drawing::film::Canvas;
use crate::drawing::legend::Traveller;
use crate::drawing::shapes::{Icon, at, cube, drum, hub, lane, laptop, pill, program, verdict};
use crate::drawing::svg::{Svg, fitted, width_of, wrapped};

/// The height of the parties, and the least and the greatest height of a request.
const HEAD: f64 = 62.0;
const ROW: (f64, f64) = (21.0, 38.0);
/// The share of a row that a watch event takes.
const EVENT: f64 = 0.6;
/// The least and the greatest distance between two lifelines.
const LANE: (f64, f64) = (62.0, 400.0);

pub(in crate::close_up) fn sentence(it: &Sequence) -> Message {
    match it.exchanges.last().map(|it| (&it.outcome, &it.message)) {
        Some((Outcome::Refused(status), message)) if !message.is_empty() => {
            texts::refusal(status, &message.replace('`', "'"))
        }
        _ if it.is_of_api => texts::OF_MESSAGES.into(),
        _ => texts::OF_CALLS.into(),
    }
}

fn height(exchange: &Exchange) -> f64 {
    if exchange.is_reaction { 1.0 + EVENT } else { 1.0 }
}

/// Returns the exchanges that have room, and the place at which others are left out. The first
/// ones tell the cause, and the last ones the result.
fn chosen(all: &[Exchange], rows: f64, lanes: usize) -> (Vec<&Exchange>, usize) {
    let mut kept: Vec<&Exchange> = all.iter().collect();
    let mut cut = 0;
    let needs = |kept: &[&Exchange]| {
        kept.iter().map(|it| height(it)).sum::<f64>() + f64::from(u8::from(kept.len() < all.len()))
    };
    while kept.len() > 1 && (needs(&kept) > rows || parties(&kept).len() > lanes) {
        cut = (kept.len() - 1) / 2;
        kept.remove(cut);
    }
    (kept, cut)
}

/// Returns the parties from left to right: people and callers, those in between, and the others.
fn parties<'a>(exchanges: &[&'a Exchange]) -> Vec<&'a Party> {
    let mut all: Vec<&Party> = Vec::new();
    for party in exchanges.iter().flat_map(|it| [&it.from, &it.to]) {
        if !all.contains(&party) {
            all.push(party);
        }
    }
    sort_by_key(&mut all, |party| match party {
        Party::You | Party::User(_) => 0,
        Party::Pod(..) | Party::Host(_) if exchanges.iter().any(|it| it.from == **party) => 0,
        Party::Apiserver | Party::Dns => 1,
        _ => 2_u8,
    });
    all
}

/// Draws the diagram. The exchanges after the record `since` play.
pub(in crate::close_up) fn draw(canvas: &mut Canvas<'_>, it: &Sequence, since: Option<u64>) {
    let Canvas { w, h, is_narrow, lang, .. } = *canvas;
    let room = h - HEAD - 6.0;
    let (exchanges, cut) = chosen(&it.exchanges, room / ROW.0, (w / LANE.0) as usize);
    let hidden = it.earlier + it.exchanges.len() - exchanges.len();
    let rows = exchanges.iter().map(|it| height(it)).sum::<f64>() + hidden.min(1) as f64;
    let row = (room / rows).min(ROW.1);
    let parties = parties(&exchanges);
    // A result stands beyond the lifeline at which its request arrives.
    let margin = |party: Option<&&Party>| {
        let arrivals = exchanges.iter().filter(|it| Some(&&it.to) == party);
        let event =
            |it: &Exchange| if it.is_reaction { width_of(texts::WATCH_EVENT[lang]) } else { 0.0 };
        let widths = arrivals.map(|it| result_width(it, lang, is_narrow).max(event(it)) + 14.0);
        widths.fold(if is_narrow { 34.0 } else { 64.0 }, f64::max)
    };
    let [left, right] = [parties.first(), parties.last()].map(margin);
    let gaps = (parties.len() - 1).max(1) as f64;
    let longest = exchanges.iter().map(|it| width_of(&it.request)).fold(0.0, f64::max);
    canvas.content =
        Some((left + right + gaps * (longest * 0.8).max(130.0), HEAD + 8.0 + rows * 27.0));
    let gap = ((w - left - right) / gaps).min(LANE.1);
    let start = left + (w - left - right - gap * gaps) / 2.0;
    let x = |party: &Party| {
        start + gap * parties.iter().position(|it| *it == party).unwrap_or(0) as f64
    };
    for party in &parties {
        let life = lane(&[(x(party), HEAD), (x(party), h - 2.0)]);
        canvas.back.path("wire faint", &life.path());
        head(
            &mut canvas.back,
            party,
            x(party),
            (gap - 4.0).min(2.0 * x(party).min(w - x(party))),
            lang,
        );
    }
    let mut y = HEAD;
    for (index, exchange) in exchanges.iter().enumerate() {
        if hidden > 0 && index == cut {
            let words = format!("⋯ {} ⋯", texts::more(hidden).plain(lang));
            patch(&mut canvas.front, "", at(w / 2.0, y + row / 2.0 + 2.0), &words);
            y += row;
        }
        canvas.play_if(since.is_none_or(|it| exchange.record > it));
        let ends = [x(&exchange.from), x(&exchange.to)];
        if exchange.is_reaction {
            y += row * EVENT;
            watch_event(canvas, ends, y - 4.0);
        }
        y += row;
        request(canvas, exchange, ends, y - 5.0);
    }
}

fn head(svg: &mut Svg, party: &Party, x: f64, room: f64, lang: Lang) {
    let center = at(x, 19.0);
    let mut icon = |name: &'static str| program(svg, Icon::Program(name), center, 15.0, false);
    let name: String = match party {
        Party::You => {
            laptop(svg, at(x, 17.0));
            texts::YOU[lang].into()
        }
        Party::Apiserver => {
            hub(svg, at(x, 26.0), 24.0, map::API_SERVER[lang]);
            return svg.centered("bold ink", x, 56.0, &fitted(map::API_SERVER[lang], room));
        }
        Party::Pod(mark, namespace) => {
            cube(svg, mark, center, 30.0);
            svg.centered("", x, 56.0, &fitted(namespace, room));
            return svg.centered("bold ink", x, 43.0, &fitted(&mark.name, room));
        }
        Party::User(name) => {
            icon("user");
            if name.is_empty() { texts::UNKNOWN_USER[lang].into() } else { name.to_string() }
        }
        Party::Account(name) => {
            icon("controllers");
            name.to_string()
        }
        Party::Scheduler => {
            icon("scheduler");
            map::SCHEDULER[lang].into()
        }
        Party::Controller(name) => {
            icon("controllers");
            close_up::controller_of(controller_name(name, lang)).plain(lang)
        }
        Party::Kubelet => {
            icon("kubelet");
            "kubelet".into()
        }
        Party::Dns => {
            icon("book");
            "CoreDNS".into()
        }
        Party::Service(name) => {
            icon("kube-proxy");
            format!("{} {name}", kind_name("Service", lang))
        }
        Party::Host(name) => {
            icon("runtime");
            name.to_string()
        }
    };
    for (line, words) in wrapped(&name, room, 2).iter().enumerate() {
        svg.centered("bold ink", x, 43.0 + 13.0 * line as f64, words);
    }
}

/// Draws the event on which a component has acted, from the API server to it.
fn watch_event(canvas: &mut Canvas<'_>, [client, server]: [f64; 2], y: f64) {
    let side = (client - server).signum();
    let way = lane(&[(server, y), (client - side * 6.0, y)]);
    let words = texts::WATCH_EVENT[canvas.lang];
    let cue = canvas.beat(400.0);
    canvas.front.grow(cue, at(server, y), "0,1", &mut |svg| {
        svg.arrow("vote broken", &way);
        Traveller::WatchEvent.draw(svg, at(server, y));
        // The words stand on the other side, where no request's words are.
        svg.centered("vote", server - side * (width_of(words) / 2.0 + 10.0), y + 1.0, words);
    });
}

fn result(exchange: &Exchange, lang: Lang, is_narrow: bool) -> String {
    let words: String = match &exchange.outcome {
        Outcome::Answered(status) | Outcome::Stored(status) => status.to_string(),
        Outcome::Refused(status) if is_narrow => status.split(' ').take(1).collect(),
        Outcome::Refused(status) => status.to_string(),
        Outcome::Connected => texts::CONNECTED[lang].into(),
        Outcome::Closed => texts::CLOSED[lang].into(),
        Outcome::Unanswered => texts::UNANSWERED[lang].into(),
        Outcome::Blocked { policies, .. } if is_narrow => policies.to_string(),
        Outcome::Blocked { policies, .. } => format!("NetworkPolicy {policies}"),
    };
    // Capitals are wider than the estimate of a text's width.
    let padding = if words.ends_with(char::is_uppercase) { "\u{a0}" } else { "" };
    format!("{padding}{}{padding}", fitted(&words, if is_narrow { 96.0 } else { 190.0 }))
}

fn result_width(exchange: &Exchange, lang: Lang, is_narrow: bool) -> f64 {
    let drum = if matches!(exchange.outcome, Outcome::Stored(_)) { 22.0 } else { 0.0 };
    width_of(&result(exchange, lang, is_narrow)) + 18.0 + drum
}

fn request(canvas: &mut Canvas<'_>, exchange: &Exchange, [from, to]: [f64; 2], y: f64) {
    let Canvas { w, lang, is_narrow, .. } = *canvas;
    let side = (to - from).signum();
    let tone = if exchange.outcome.is_good() { "ok" } else { "bad" };
    // A policy stops a packet at the pod that it isolates.
    let end = match exchange.outcome {
        Outcome::Blocked { is_egress: true, .. } => from + side * 44.0,
        Outcome::Blocked { .. } => to - side * 26.0,
        _ => to,
    };
    let mut words = exchange.request.to_string();
    if exchange.count > 1 {
        words = format!("{words} ×{}", exchange.count);
    }
    let [least, most] = if side > 0.0 { [2.0, end - 12.0] } else { [end + 12.0, w - 2.0] };
    let words = fitted(&words, most - least - 4.0);
    let half = width_of(&words) / 2.0 + 2.0;
    let middle = ((from + end) / 2.0).min(most - half).max(least + half);
    let cue = canvas.beat(600.0);
    let way = lane(&[(from, y), (end - side * 14.0, y)]);
    canvas.front.from(cue, &mut |svg| patch(svg, "bold ink", at(middle, y - 9.0), &words));
    canvas.front.grow(cue, at(from, y), "0,1", &mut |svg| svg.arrow("now strong", &way));
    let result = result(exchange, lang, is_narrow);
    let width = width_of(&result) + 14.0;
    let center =
        at((end + side * (12.0 + width / 2.0)).clamp(width / 2.0, w - width / 2.0), y - 3.0);
    canvas.front.from(cue.end(), &mut |svg| {
        if matches!(exchange.outcome, Outcome::Blocked { .. }) {
            svg.rect("solid bad", Rect::new(end - 3.0, y - 14.0, 6.0, 24.0), 1.0);
        }
        verdict(svg, exchange.outcome.is_good(), at(end, y - 1.0));
        pill(svg, &format!("{tone} tinted"), center, &result);
        if matches!(exchange.outcome, Outcome::Stored(_)) {
            let Point { x, y } = at(center.x + side * (width / 2.0 + 12.0), center.y);
            drum(svg, "now", Rect::new(x - 7.0, y - 8.0, 14.0, 16.0), 5.0);
        }
    });
}
