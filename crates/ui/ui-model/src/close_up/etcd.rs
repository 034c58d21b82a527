//! The user's keys in etcd: a write marks its row, and the watch events leave it.

use orrery_i18n::close_up::etcd as texts;
use orrery_i18n::{Lang, Message, map};
use orrery_view::beat::BeatKind;
use orrery_view::close_up::{Database, KeyRow, KeyValue, Transfer, TransferKind};
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;
use orrery_view::masters::PodMark;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{Location, Part};

use crate::drawing::film::{Canvas, Cue};
use crate::drawing::legend::{self, Traveller};
use crate::drawing::shapes::{
    Icon, at, drum, hub, lane, laptop, pill, program, record, sheet, watch_lane,
};
use crate::drawing::svg::{Svg, fitted, width_of};

/// The most messages that one film plays.
const TRANSFERS_MAX: usize = 7;
/// The database gets a gauge once it takes one such part of its quota.
const GAUGE_FROM: u64 = 20;

pub(super) fn sentence(it: &Database, lang: Lang) -> Message {
    let latest = it.transfers.iter().rfind(|it| is_write(it));
    let Some(write) = latest.filter(|_| it.alarms.is_empty()) else {
        return match it.alarms.as_slice() {
            [] => texts::holds(it.keys, it.revision),
            alarms => texts::has_alarm(&alarms.join(", ")),
        };
    };
    let key = &it.rows[write.row].key;
    let events = it.transfers.iter().filter(|it| !is_write(it) && it.revision == write.revision);
    let names: Vec<&str> = events.filter_map(|it| name(part(it)?, lang)).collect();
    match names.as_slice() {
        [] => texts::wrote(key, write.revision),
        names => texts::told(key, write.revision, &names.join(", ")),
    }
}

const fn is_write(transfer: &Transfer) -> bool {
    matches!(transfer.kind, TransferKind::Write(_))
}

fn part(transfer: &Transfer) -> Option<Part> {
    match transfer.program.as_ref()? {
        Location::Part(_, part) => Some(*part),
        _ => None,
    }
}

fn name(part: Part, lang: Lang) -> Option<&'static str> {
    match part {
        Part::Controllers => Some(map::CONTROLLERS_SHORT[lang]),
        Part::Scheduler => Some(map::SCHEDULER[lang]),
        Part::Kubelet => Some("kubelet"),
        Part::Proxy => Some("kube-proxy"),
        _ => None,
    }
}

fn worded(value: &KeyValue, lang: Lang) -> String {
    let message = match value {
        KeyValue::Replicas { wanted, ready } => texts::replicas(*wanted, *ready),
        KeyValue::Pod(_, PodDisplayState::Terminating) => return "Terminating".to_owned(),
        KeyValue::Pod(node, _) if node.is_empty() => texts::NO_NODE.into(),
        KeyValue::Pod(node, PodDisplayState::Ready) => texts::ready_on(node),
        KeyValue::Pod(node, _) => texts::on_node(node),
        KeyValue::Text(text) => return text.to_string(),
        KeyValue::Version(version) => texts::version(*version),
        KeyValue::Deleted => texts::DELETED.into(),
        KeyValue::Compacted => texts::COMPACTED.into(),
    };
    message.plain(lang)
}

struct Layout {
    drum: Rect,
    hub: Point,
    radius: f64,
    kubectl: Point,
    /// The three watchers that are drawn.
    watchers: [(Part, Point); 3],
    size: f64,
    /// Whether etcd is below the API server, and not beside it.
    is_stacked: bool,
}

impl Layout {
    fn new(canvas: &Canvas<'_>, it: &Database) -> Self {
        let Canvas { w, h, is_narrow, is_tall, .. } = *canvas;
        let mut parts = it.transfers.iter().rev().filter_map(part);
        let of_node = parts.find(|it| matches!(it, Part::Kubelet | Part::Proxy));
        let watchers = |[controllers, scheduler, node]: [Point; 3]| {
            let of_node = of_node.unwrap_or(Part::Kubelet);
            [(Part::Controllers, controllers), (Part::Scheduler, scheduler), (of_node, node)]
        };
        if is_tall {
            return Self {
                drum: Rect::new(8.0, 192.0, w - 16.0, h - 196.0),
                hub: at(w / 2.0, 106.0),
                radius: 44.0,
                kubectl: at(58.0, 22.0),
                watchers: watchers([at(58.0, 106.0), at(w - 68.0, 106.0), at(w - 68.0, 22.0)]),
                size: 17.0,
                is_stacked: true,
            };
        }
        let width = if is_narrow { w - 158.0 } else { w - 390.0 };
        let drum = Rect::new(w - width - 8.0, 4.0, width, h - 8.0);
        let (radius, size, x) = if is_narrow { (24.0, 15.0, 36.0) } else { (48.0, 20.0, 160.0) };
        let hub = at(drum.x - radius - if is_narrow { 18.0 } else { 50.0 }, h / 2.0 + 4.0);
        let gap = h / 2.0 - 62.0;
        Self {
            drum,
            hub,
            radius,
            kubectl: at(hub.x + radius * 0.45, 22.0),
            watchers: watchers([-gap, 0.0, gap].map(|dy| at(x, hub.y + dy))),
            size,
            is_stacked: false,
        }
    }

    /// Returns the lane from a program to the API server. `side` moves it aside.
    fn lane_of(&self, Point { x, y }: Point, side: f64) -> Lane {
        let across = (self.hub.x - x).signum();
        let start = (x + across * (self.size + 5.0), y + side);
        if y == self.hub.y {
            return lane(&[start, (self.hub.x - across * (self.radius + 5.0), y + side)]);
        }
        let down = (self.hub.y - y).signum();
        let turn = self.hub.x - across * (self.radius * 0.4 + side * down);
        lane(&[start, (turn, y + side), (turn, self.hub.y - down * (self.radius + 2.0))])
    }

    fn of_kubectl(&self) -> Lane {
        match self.is_stacked {
            true => self.lane_of(self.kubectl, 0.0),
            false => lane(&[(self.kubectl.x, 44.0), (self.kubectl.x, self.hub.y - self.radius)]),
        }
    }

    /// Returns the lane from the API server to etcd.
    fn to_drum(&self, side: f64) -> Lane {
        let Point { x, y } = self.hub;
        match self.is_stacked {
            true => lane(&[(x + side, y + self.radius + 3.0), (x + side, self.drum.y - 5.0)]),
            false => lane(&[(x + self.radius + 3.0, y + side), (self.drum.x - 5.0, y + side)]),
        }
    }

    /// Returns the way from the terminal to etcd, past the API server.
    fn bypass(&self) -> Lane {
        let Point { x, y } = self.kubectl;
        match self.is_stacked {
            true => lane(&[(x - 22.0, y), (14.0, y), (14.0, self.drum.y + 10.0)]),
            false => lane(&[(x + 22.0, y), (self.drum.x - 2.0, y)]),
        }
    }

    fn row(&self, index: usize) -> Rect {
        let pitch = ((self.drum.h - 100.0) / 4.0).min(56.0);
        let y = self.drum.y + 70.0 + index as f64 * pitch;
        Rect::new(self.drum.x + 12.0, y, self.drum.w - 22.0, pitch - 5.0)
    }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, it: &Database, since: Option<u64>) {
    let layout = Layout::new(canvas, it);
    drum(&mut canvas.back, "", layout.drum, 48.0);
    canvas.back.arrow("faint", &layout.of_kubectl());
    for (_, center) in layout.watchers {
        canvas.back.arrow("faint", &layout.lane_of(center, 5.0));
        watch_lane(&mut canvas.back, &layout.lane_of(center, -5.0));
    }
    canvas.back.arrow("faint", &layout.to_drum(7.0));
    watch_lane(&mut canvas.back, &layout.to_drum(-7.0));
    let last_write = it.transfers.iter().rposition(is_write).unwrap_or(0);
    let first =
        since.map_or(last_write, |since| it.transfers.partition_point(|it| it.record <= since));
    let first = first.max(it.transfers.len().saturating_sub(TRANSFERS_MAX));
    let mut timed: Vec<(&Transfer, Cue)> = Vec::new();
    for (index, transfer) in it.transfers.iter().enumerate() {
        canvas.play_if(index >= first && !(canvas.is_step && is_bookkeeping(it, transfer)));
        timed.push((transfer, play(canvas, &layout, transfer)));
    }
    let writes = timed.iter().filter(|it| is_write(it.0)).map(|(write, cue)| (*write, cue.end()));
    let writes: Vec<(&Transfer, Cue)> = writes.collect();
    for (index, key) in it.rows.iter().enumerate() {
        let own: Vec<(&Transfer, Cue)> =
            writes.iter().filter(|it| it.0.row == index).copied().collect();
        row(canvas, layout.row(index), key, &own);
    }
    timed.retain(|it| it.1 != Cue::Past);
    for (event, cue) in timed.iter().filter(|it| !is_write(it.0)) {
        let bounds = layout.row(event.row);
        let source = at(bounds.x - 1.0, bounds.centre().y);
        canvas.front.from(*cue, &mut |svg| Traveller::WatchEvent.draw(svg, source));
    }
    lid(canvas, &layout, it, &writes);
    programs(canvas, &layout, &timed);
    key_to_lanes(canvas, &layout);
}

/// Returns whether a transfer is of a program's write that changed nothing of what its row says,
/// such as a condition. A lesson's step leaves it out, since its caption cannot explain it.
fn is_bookkeeping(it: &Database, transfer: &Transfer) -> bool {
    let mut before = it.rows[transfer.row].first.as_ref().map(|it| &it.0);
    for write in it.transfers.iter().filter(|it| it.row == transfer.row) {
        let TransferKind::Write(value) = &write.kind else { continue };
        if write.revision == transfer.revision {
            return before == Some(value) && write.program != Some(Location::Terminal);
        }
        before = Some(value);
    }
    false
}

fn play(canvas: &mut Canvas<'_>, layout: &Layout, transfer: &Transfer) -> Cue {
    let watcher = layout.watchers.iter().find(|it| Some(it.0) == part(transfer)).map(|it| it.1);
    match (&transfer.kind, watcher) {
        (TransferKind::WatchEvent, Some(center)) => {
            let from_drum = layout.to_drum(-7.0).reversed();
            canvas.trip(BeatKind::Watch, &[&from_drum, &layout.lane_of(center, -5.0).reversed()])
        }
        (TransferKind::WatchEvent, None) => Cue::Past,
        (TransferKind::Write(_), _) if transfer.is_direct => {
            canvas.trip(BeatKind::Write, &[&layout.bypass()])
        }
        (TransferKind::Write(_), _) => {
            let by_user =
                (transfer.program == Some(Location::Terminal)).then(|| layout.of_kubectl());
            let first = watcher.map(|it| layout.lane_of(it, 5.0)).or(by_user);
            let to_drum = layout.to_drum(7.0);
            canvas.trip(BeatKind::Write, &first.iter().chain([&to_drum]).collect::<Vec<_>>())
        }
    }
}

/// Words what a write has replaced. Of two counts, only the one that changed is named.
fn replaced(old: &KeyValue, new: &KeyValue, lang: Lang) -> String {
    match (old, new) {
        _ if old == new => String::new(),
        (KeyValue::Replicas { wanted, ready }, KeyValue::Replicas { ready: now, .. })
            if ready == now =>
        {
            texts::wanted(*wanted).plain(lang)
        }
        _ => worded(old, lang),
    }
}

/// Draws a key with each value that it has had in the film.
fn row(canvas: &mut Canvas<'_>, bounds: Rect, key: &KeyRow, writes: &[(&Transfer, Cue)]) {
    let lang = canvas.lang;
    let first = key.first.as_ref().map(|(value, revision)| (value, *revision, Cue::Past));
    let written = writes.iter().filter_map(|(transfer, cue)| match &transfer.kind {
        TransferKind::Write(value) => Some((value, transfer.revision, *cue)),
        TransferKind::WatchEvent => None,
    });
    let states: Vec<(&KeyValue, u64, Cue)> = first.into_iter().chain(written).collect();
    let slot = key.slot.unwrap_or(0);
    for (index, (value, revision, cue)) in states.iter().enumerate() {
        let until = states.get(index + 1).map_or(Cue::Future, |it| it.2);
        let is_fresh = *cue != Cue::Past;
        let tone = match key.slot {
            _ if is_fresh => "now",
            Some(_) => "owner",
            None => "cable",
        };
        let text = worded(value, lang);
        let before = index.checked_sub(1).filter(|_| is_fresh);
        let old = before.map(|it| replaced(states[it].0, value, lang)).unwrap_or_default();
        let indent = if matches!(value, KeyValue::Pod(..)) { 27.0 } else { 10.0 };
        let room = bounds.w - indent - 54.0;
        let has_old =
            !old.is_empty() && old != text && width_of(&old) + width_of(&text) + 8.0 < room;
        let [upper, lower] = [0.28, 0.7].map(|it| bounds.y + bounds.h * it);
        canvas.front.between(*cue, until, &mut |svg| {
            let outline = if **value == KeyValue::Deleted { "dashed" } else { "tinted" };
            svg.tinted(slot, &mut |svg| sheet(svg, &format!("{tone} {outline}"), bounds));
            svg.left("soft", bounds.x + 10.0, upper, &fitted(&key.key, bounds.w - 18.0));
            if let KeyValue::Pod(_, look) = value {
                let mark = PodMark { name: key.key.clone(), slot, look: *look };
                record(svg, &mark, at(bounds.x + 16.0, lower), 14.0);
            }
            let mut x = bounds.x + indent;
            if has_old {
                svg.left("struck", x, lower, &old);
                x += width_of(&old) + 12.0;
            }
            svg.left(
                if is_fresh { "bold now" } else { "bold ink" },
                x,
                lower,
                &fitted(&text, room),
            );
            let number = revision.to_string();
            let center = at(bounds.right() - 12.0 - width_of(&number) / 2.0, lower - 1.0);
            pill(svg, if is_fresh { "now strong" } else { "cable" }, center, &number);
        });
    }
}

/// Draws the revision, which each write raises, and the notes around the rows.
fn lid(canvas: &mut Canvas<'_>, layout: &Layout, it: &Database, writes: &[(&Transfer, Cue)]) {
    let lang = canvas.lang;
    let drum = layout.drum;
    let x = drum.centre().x;
    let y = drum.y + 24.0;
    let svg = &mut canvas.front;
    svg.right("count", x - 42.0, y, "etcd");
    svg.right("soft", x + 20.0, y + 1.0, texts::REVISION[lang]);
    let mut from = Cue::Past;
    for (transfer, cue) in writes.iter().filter(|it| it.1 != Cue::Past) {
        let text = (transfer.revision - 1).to_string();
        svg.between(from, *cue, &mut |svg| svg.left("count", x + 26.0, y, &text));
        from = *cue;
    }
    svg.from(from, &mut |svg: &mut Svg| {
        svg.left("count now", x + 26.0, y, &it.revision.to_string())
    });
    if !it.prefix.is_empty() {
        svg.left("", drum.x + 14.0, y + 35.0, &format!("{}…", it.prefix));
    }
    svg.right("", drum.right() - 12.0, y + 35.0, texts::LATEST_WRITE[lang]);
    if it.alarms.is_empty() && it.bytes < it.quota / GAUGE_FROM {
        let count = texts::hidden(it.keys.saturating_sub(it.rows.len() as u32)).plain(lang);
        let both = format!("{count} · {}", texts::in_all(&megabytes(it.bytes)).plain(lang));
        let room = drum.w - 40.0;
        let note = if width_of(&both) <= room { both } else { count };
        return svg.centered("", x, drum.bottom() - 18.0, &fitted(&note, room));
    }
    gauge(svg, Rect::new(drum.x + 20.0, drum.bottom() - 34.0, drum.w - 40.0, 18.0), it, lang);
}

/// `etcdctl` prints sizes in these units too.
fn megabytes(bytes: u64) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}

/// Draws how much of the quota the file takes, and how much of the file is in use.
fn gauge(svg: &mut Svg, room: Rect, it: &Database, lang: Lang) {
    let size = texts::size(&megabytes(it.bytes), &megabytes(it.quota)).plain(lang);
    let words: Vec<&str> = it.alarms.iter().map(|it| it.as_str()).chain([size.as_str()]).collect();
    let note = fitted(&words.join(" · "), room.w * 0.7);
    let bar = Rect { w: room.w - width_of(&note) - 14.0, ..room };
    let width = |bytes: u64| bar.w * (bytes as f64 / it.quota.max(1) as f64).min(1.0);
    let used = Rect { w: width(it.bytes_in_use), ..bar };
    let free = Rect { x: used.right(), w: (width(it.bytes) - used.w).max(0.0), ..bar };
    let has_alarm = !it.alarms.is_empty();
    svg.rect(if has_alarm { "tag bad" } else { "bin" }, bar, 2.0);
    for (look, part, name) in [("reserved", used, texts::IN_USE), ("free", free, texts::FREE)] {
        svg.rect(look, part, 0.0);
        if width_of(name[lang]) + 6.0 < part.w {
            svg.centered("ink", part.centre().x, part.centre().y, name[lang]);
        }
    }
    svg.right(if has_alarm { "bold bad" } else { "" }, room.right(), room.centre().y, &note);
}

/// Draws the programs. Those that take part in the transfers that play are lit.
fn programs(canvas: &mut Canvas<'_>, layout: &Layout, playing: &[(&Transfer, Cue)]) {
    let Canvas { lang, is_narrow, is_tall, .. } = *canvas;
    let svg = &mut canvas.front;
    hub(svg, layout.hub, layout.radius, map::API_SERVER[lang]);
    laptop(svg, layout.kubectl);
    let client = if playing.iter().any(|it| it.0.is_direct) { "etcdctl" } else { "kubectl" };
    match is_tall {
        true => svg.centered("bold ink", layout.kubectl.x, 50.0, client),
        false => svg.right("bold ink", layout.kubectl.x - 26.0, 15.0, client),
    }
    for (own, center) in layout.watchers {
        let (symbol, role) = match own {
            Part::Controllers => ("controllers", texts::WATCHES_MANY),
            Part::Scheduler => ("scheduler", texts::WATCHES_PODS),
            Part::Proxy => ("kube-proxy", texts::WATCHES_SERVICES),
            _ => ("kubelet", texts::WATCHES_OWN),
        };
        let transfers = || playing.iter().filter(|it| part(it.0) == Some(own));
        let acts = |(it, cue): &(&Transfer, Cue)| if is_write(it) { *cue } else { cue.end() };
        program(svg, Icon::Program(symbol), center, layout.size, false);
        svg.from(transfers().next().map_or(Cue::Future, acts), &mut |svg| {
            program(svg, Icon::Program(symbol), center, layout.size, true);
        });
        let host = transfers().find_map(|it| match &it.0.program {
            Some(Location::Part(host, Part::Kubelet)) => Some(host),
            _ => None,
        });
        let title = match host.filter(|_| !is_narrow || is_tall) {
            Some(host) => fitted(&texts::kubelet_of(host).plain(lang), 114.0),
            None => name(own, lang).unwrap_or_default().to_owned(),
        };
        let title = title.as_str();
        let mut events = transfers().filter(|it| !is_write(it.0)).peekable();
        let mut note = at(center.x - layout.size - 52.0, center.y + 27.0);
        if is_narrow {
            svg.centered("bold ink", center.x, center.y + layout.size + 11.0, title);
            note = at(center.x, center.y + layout.size + 30.0);
            let heard = events.peek().map_or(Cue::Future, |it| it.1.end());
            let role = if is_tall { role[lang] } else { "" };
            svg.until(heard, &mut |svg| svg.centered("", note.x, note.y - 4.0, role));
        } else {
            svg.right("bold ink", center.x - layout.size - 8.0, center.y - 9.0, title);
            svg.right("", center.x - layout.size - 8.0, center.y + 7.0, role[lang]);
        }
        while let Some((event, cue)) = events.next() {
            let text = match is_narrow && !is_tall {
                true => event.revision.to_string(),
                false => texts::heard(event.revision).plain(lang),
            };
            let until = events.peek().map_or(Cue::Future, |it| it.1.end());
            svg.between(cue.end(), until, &mut |svg| pill(svg, "vote", note, &text));
        }
    }
}

/// Says what the two kinds of lanes carry, where there is room.
fn key_to_lanes(canvas: &mut Canvas<'_>, layout: &Layout) {
    let Canvas { h, lang, is_narrow, is_tall, .. } = *canvas;
    let svg = &mut canvas.front;
    let x = layout.hub.x;
    if is_tall {
        Traveller::WatchEvent.explain(svg, at(x - 108.0, 178.0), lang);
        Traveller::Write.explain(svg, at(x + 28.0, 178.0), lang);
    } else if !is_narrow {
        legend::row(svg, &[Traveller::Write, Traveller::WatchEvent], at(x - 96.0, h - 14.0), lang);
    }
}
