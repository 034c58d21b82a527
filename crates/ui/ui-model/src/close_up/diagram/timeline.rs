//! A bar for each pod, container or node, along a time axis.

use std::time::Duration;

use orrery_i18n::close_up::diagram as texts;
use orrery_i18n::{Lang, Message};
use orrery_view::close_up::timeline::{Incident, Life, LifeKind, Requests, Span, Timeline};
use orrery_view::format;
use orrery_view::geometry::{Point, Rect};
use orrery_view::masters::PodMark;
use orrery_view::masters::layout::disc;
use orrery_view::order::sort_by_key;
use orrery_view::pod::PodDisplayState;

use super::scale::Scale;
use super::{note_hidden, patch};
use crate::drawing::film::Canvas;
use crate::drawing::shapes::{CROSS, Icon, at, cube, lane, program, sign};
use crate::drawing::svg::{Svg, fitted, width_of};

/// Paths in a square of 24 units.
const AGAIN: &str = "M20 12a8 8 0 1 1-3-6.200M18 1v6h-6";
const POWER: &str = "M12 2v10M6 6a9 9 0 1 0 12 0";
/// The widths that show how things stood before the first command, and how they stand now.
const LEAD: f64 = 30.0;
const TAIL: f64 = 44.0;
/// The least and the greatest height of a row, and the least that has room for words.
const ROW: (f64, f64) = (8.0, 34.0);
const ROW_WITH_WORDS: f64 = 14.0;
const AXIS: f64 = 24.0;

pub(in crate::close_up) fn sentence(it: &Timeline) -> Message {
    let counts = it.ready.iter().map(|(_, count)| *count);
    match counts.clone().min().zip(counts.clone().next_back()) {
        Some((fewest, now)) if fewest < now => texts::of_ready(fewest, now),
        _ => texts::OF_LIVES.into(),
    }
}

struct Chart {
    scale: Scale,
    /// Where the bars begin that are older than the diagram, and where all end.
    left: f64,
    right: f64,
    lang: Lang,
}

impl Chart {
    fn x(&self, time: Option<u64>) -> f64 {
        time.map_or(self.left, |it| self.scale.x(it))
    }
}

pub(in crate::close_up) fn draw(canvas: &mut Canvas<'_>, it: &Timeline) {
    let Canvas { w, h, is_narrow, lang, .. } = *canvas;
    let name_width = |it: &Life| width_of(&it.name) + width_of(&it.note) + 54.0;
    let widest = it.lives.iter().map(name_width).fold(104.0, f64::max);
    let left = widest.min(if is_narrow { 104.0 } else { 230.0 });
    let right = w - 10.0;
    let scale = Scale::new(&instants(it), it.length, [left + LEAD, right - TAIL]);
    let chart = Chart { scale, left, right, lang };
    let commands = if it.commands.is_empty() { 4.0 } else { 26.0 };
    let counts = if it.ready.len() > 1 { 48.0 } else { 0.0 };
    let requests = if it.requests.is_empty() { 0.0 } else { 24.0 };
    let has_legend =
        has(it, Incident::Restart) || has(it, Incident::ProbeFailed) || has_endpoints(it);
    let room = h - commands - counts - requests - AXIS - if has_legend { 18.0 } else { 0.0 };
    canvas.content = Some((700.0, h - room + 26.0 * it.lives.len() as f64));
    let count = it.lives.len().min((room / ROW.0) as usize);
    let row = (room / count as f64).min(ROW.1);
    let top = (room - row * count as f64) / 2.0;
    let rows_top = top + commands + counts;
    let bottom = rows_top + row * count as f64 + requests;
    axis(&mut canvas.back, &chart, [top + commands, bottom]);
    flags(&mut canvas.back, it, &chart, [top + 2.0, bottom]);
    let svg = &mut canvas.front;
    if counts > 0.0 {
        ready_curve(svg, it, &chart, rows_top - 6.0);
    }
    for (index, life) in it.lives.iter().take(count).enumerate() {
        let bounds = Rect::new(0.0, rows_top + row * index as f64, left, row);
        label(svg, life, bounds);
        // Containers are told apart by their names, and a warm color would read as a fault.
        let slot = if life.kind == LifeKind::Pod { life.slot } else { 0 };
        svg.tinted(slot, &mut |svg| bars(svg, life, &chart, bounds));
    }
    if requests > 0.0 {
        request_strip(svg, it, &chart, bottom - 11.0);
    }
    legend(svg, it, at(left, bottom + AXIS + 8.0), lang);
    note_hidden(canvas, it.hidden + it.lives.len() - count);
}

fn has(it: &Timeline, incident: Incident) -> bool {
    it.lives.iter().flat_map(|it| &it.incidents).any(|it| it.1 == incident)
}

fn has_endpoints(it: &Timeline) -> bool {
    it.lives.iter().any(|it| !it.served.is_empty())
}

fn probe(svg: &mut Svg, center: Point) {
    svg.oval("sign bad", disc(center, 4.5));
}

/// Names the marks that the bars have.
fn legend(svg: &mut Svg, it: &Timeline, start: Point, lang: Lang) {
    let mut next = at(14.0_f64.max(start.x - 80.0), start.y);
    let mut add = |svg: &mut Svg, words: &str, mark: &dyn Fn(&mut Svg, Point)| {
        mark(svg, next);
        svg.left("soft", next.x + 12.0, next.y, words);
        next.x += width_of(words) + 30.0;
    };
    if has(it, Incident::Restart) {
        add(svg, texts::RESTART[lang], &|svg, center| sign(svg, "vote", AGAIN, center));
    }
    if has(it, Incident::ProbeFailed) {
        add(svg, texts::PROBE_FAILED[lang], &probe);
    }
    if has_endpoints(it) {
        let bar = |center: Point| Rect::new(center.x - 8.0, center.y - 2.0, 16.0, 4.0);
        add(svg, texts::ENDPOINT[lang], &|svg, center| svg.rect("solid now", bar(center), 2.0));
    }
}

fn instants(it: &Timeline) -> Vec<u64> {
    let mut all: Vec<u64> = it.commands.iter().map(|(time, _)| *time).collect();
    for life in &it.lives {
        all.extend(life.spans.iter().filter_map(|it| it.from).chain(life.ended));
        all.extend(life.incidents.iter().map(|(time, _)| *time));
    }
    let failures = it.requests.iter().filter(|it| it.failed > 0);
    all.extend(failures.flat_map(|it| [it.from, it.to]).filter(|time| *time < it.length));
    sort_by_key(&mut all, |time| *time);
    all
}

/// Draws the axis, with the time of each event that has room, and the cuts of long waits.
fn axis(svg: &mut Svg, chart: &Chart, [top, bottom]: [f64; 2]) {
    svg.arrow("cable", &lane(&[(chart.left, bottom + 2.0), (chart.right, bottom + 2.0)]));
    let mut last: Option<(f64, u64)> = None;
    for (time, x) in &chart.scale.points {
        let seconds = (time + 500) / 1000;
        if last.is_none_or(|(left, shown)| *x >= left + 42.0 && seconds > shown) {
            last = Some((*x, seconds));
            svg.path("wire faint dotted", &lane(&[(*x, top), (*x, bottom + 6.0)]).path());
            let text = format::axis(Duration::from_secs(seconds));
            svg.centered(
                "",
                x.min(chart.right + 8.0 - width_of(&text) / 2.0),
                bottom + 15.0,
                &text,
            );
        }
    }
    for (x, _) in &chart.scale.breaks {
        let y = bottom + 2.0;
        svg.rect("bin", Rect::new(x - 3.0, y - 5.0, 6.0, 10.0), 0.0);
        svg.path("wire cable", &format!("M{:.1} {:.1}l4-12m2 12l4-12", x - 5.0, y + 6.0));
    }
}

/// Draws each command as a flag. Those that are close together share one.
fn flags(svg: &mut Svg, it: &Timeline, chart: &Chart, [top, bottom]: [f64; 2]) {
    const WIDTH_MIN: f64 = 120.0;
    let mut all: Vec<(f64, Vec<&str>)> = Vec::new();
    for (time, line) in &it.commands {
        let x = chart.scale.x(*time);
        svg.path("wire now", &lane(&[(x, top + 18.0), (x, bottom)]).path());
        match all.last_mut() {
            Some((first, lines)) if x < *first + WIDTH_MIN => lines.push(line),
            _ => all.push((x, vec![line])),
        }
    }
    let mut right = chart.right + 8.0;
    for (x, lines) in all.into_iter().rev() {
        // A late flag flies to the left.
        let whole = lines.join("; ");
        let x = x.min(right - WIDTH_MIN.min(width_of(&whole) + 16.0));
        let room = right - x - 16.0;
        // Each command is cut by itself, so that no two seem to be one.
        let share = room / lines.len() as f64 - if lines.len() > 1 { 14.0 } else { 0.0 };
        let parts: Vec<String> = lines.iter().map(|it| fitted(it, share)).collect();
        let text = if width_of(&whole) <= room { whole } else { fitted(&parts.join("; "), room) };
        svg.rect("tag now tinted", Rect::new(x - 1.0, top, width_of(&text) + 12.0, 18.0), 3.0);
        svg.left("now", x + 5.0, top + 9.0, &text);
        right = x;
    }
}

fn ready_curve(svg: &mut Svg, it: &Timeline, chart: &Chart, floor: f64) {
    let most = it.ready.iter().map(|(_, count)| *count).max().unwrap_or(0).max(1);
    svg.left("bold soft", 6.0, floor - 12.0, &fitted(texts::READY_PODS[chart.lang], chart.left));
    let ends = it.ready.iter().skip(1).map(|(from, _)| chart.x(*from)).chain([chart.right]);
    for ((from, count), right) in it.ready.iter().zip(ends) {
        let left = chart.x(*from);
        let height = 26.0 * *count as f64 / most as f64;
        let tone = if *count == 0 { "bad" } else { "ok" };
        svg.rect("free", Rect::new(left, floor - height, right - left, height), 0.0);
        let edge = lane(&[(left, floor - height), (right, floor - height)]);
        svg.path(&format!("wire strong {tone}"), &edge.path());
        if right - left >= 10.0 {
            let look = format!("bold {tone}");
            svg.centered(&look, (left + right) / 2.0, floor - height - 8.0, &count.to_string());
        }
    }
}

fn label(svg: &mut Svg, life: &Life, bounds: Rect) {
    let y = bounds.centre().y;
    let center = at(14.0, y);
    let size = (bounds.h - 2.0).min(20.0);
    match life.kind {
        LifeKind::Node => {
            svg.rect("chassis", Rect::new(5.0, y - size / 4.0, 18.0, size / 2.0), 2.0)
        }
        LifeKind::Pod => {
            let last = life.spans.last().filter(|_| life.ended.is_none());
            let look = last.map_or(PodDisplayState::Unknown, |it| it.look);
            cube(svg, &PodMark { name: life.name.clone(), slot: life.slot, look }, center, size);
        }
        _ => program(svg, Icon::Program("runtime"), center, size / 2.0, false),
    }
    if bounds.h >= ROW_WITH_WORDS {
        let name = fitted(&life.name, bounds.w - 32.0);
        svg.left(if life.ended.is_some() { "soft" } else { "bold ink" }, 28.0, y, &name);
        let note = if life.kind == LifeKind::InitContainer { "init" } else { &life.note };
        if width_of(&name) + width_of(note) + 42.0 <= bounds.w {
            svg.right("", bounds.w - 6.0, y, note);
        }
    }
}

/// Returns the looks of a state's bar and of its words, and those words.
fn look(span: &Span, kind: LifeKind, lang: Lang) -> (&'static str, &'static str, &str) {
    use PodDisplayState as State;
    match span.look {
        State::Ready => ("solid owner", "bold inverse", "Ready"),
        State::NotReady if kind == LifeKind::Node => {
            ("tag gold tinted", "gold", texts::CORDONED[lang])
        }
        // No init container is ready before it has ended.
        State::NotReady if kind == LifeKind::InitContainer => {
            ("tag owner tinted", "ink", &span.status)
        }
        State::NotReady => ("tag gold tinted", "gold", texts::NOT_READY[lang]),
        State::Waiting => ("tag owner dashed", "soft", &span.status),
        State::Failed => ("tag bad", "bold bad", &span.status),
        State::Succeeded => ("tag ok tinted", "ok", &span.status),
        State::Terminating | State::Unknown => ("tag off", "soft", &span.status),
    }
}

fn bars(svg: &mut Svg, life: &Life, chart: &Chart, row: Rect) {
    let height = (row.h - if life.served.is_empty() { 3.0 } else { 5.0 }).min(20.0);
    let y = row.centre().y;
    let end = life.ended.map_or(chart.right, |it| chart.scale.x(it));
    let ends = life.spans.iter().skip(1).map(|it| chart.x(it.from)).chain([end]);
    let signs = life.incidents.iter().filter(|it| it.1 != Incident::ProbeFailed);
    let marks: Vec<f64> = signs.map(|(time, _)| chart.scale.x(*time)).collect();
    for (span, right) in life.spans.iter().zip(ends) {
        let left = chart.x(span.from);
        let (bar, ink, words) = look(span, life.kind, chart.lang);
        svg.rect(bar, Rect::new(left, y - height / 2.0, (right - left).max(1.5), height), 3.0);
        // The words stand after the last mark on their bar.
        let start = marks.iter().rfind(|x| (left - 6.0..right - 6.0).contains(x));
        let start = start.map_or(left, |x| x + 8.0);
        if row.h >= ROW_WITH_WORDS && width_of(words) + 6.0 <= right - start {
            svg.centered(ink, (start + right) / 2.0, y, words);
        }
    }
    for (from, to) in &life.served {
        let [left, right] = [chart.x(*from), to.map_or(end, |it| chart.scale.x(it))];
        svg.rect(
            "solid now",
            Rect::new(left, y + height / 2.0 - 1.0, (right - left).max(0.0), 4.0),
            2.0,
        );
    }
    for (time, incident) in &life.incidents {
        let x = chart.scale.x(*time);
        match incident {
            Incident::ProbeFailed => probe(svg, at(x, y - height / 2.0 + 1.0)),
            Incident::Restart => sign(svg, "vote", AGAIN, at(x, y)),
            Incident::PowerOff => sign(svg, "bad", POWER, at(x, y)),
            Incident::PowerOn => sign(svg, "ok", POWER, at(x, y)),
        }
    }
    if life.ended.is_some() {
        svg.shape("icon soft", CROSS, at(end + 7.0, y), height.min(14.0));
        let words = match life.disruption.as_str() {
            "PreemptionByScheduler" => texts::PREEMPTED[chart.lang],
            "EvictionByEvictionAPI" | "DeletionByTaintManager" => texts::EVICTED[chart.lang],
            _ => texts::DELETED[chart.lang],
        };
        if row.h >= ROW_WITH_WORDS && end + 18.0 + width_of(words) <= chart.right {
            svg.left("", end + 16.0, y, words);
        }
    }
}

fn request_strip(svg: &mut Svg, it: &Timeline, chart: &Chart, y: f64) {
    svg.left("bold soft", 6.0, y, &fitted(texts::REQUESTS[chart.lang], chart.left));
    for Requests { from, to, failed } in &it.requests {
        let [left, right] = [from, to].map(|it| chart.scale.x(*it));
        let (tone, height, words) = match failed {
            0 => ("ok", 4.0, texts::ANSWERED[chart.lang].to_owned()),
            _ => ("bad", 18.0, texts::failed(*failed).plain(chart.lang)),
        };
        let bounds = Rect::new(left, y - height / 2.0, (right - left).max(2.0), height);
        svg.rect(&format!("solid {tone}"), bounds, 1.0);
        if width_of(&words) + 12.0 <= bounds.w {
            patch(svg, &format!("bold {tone}"), bounds.centre(), &words);
        } else if *failed > 0 && width_of(&failed.to_string()) + 2.0 <= bounds.w {
            svg.centered("bold paper", bounds.centre().x, y, &failed.to_string());
        }
    }
}
