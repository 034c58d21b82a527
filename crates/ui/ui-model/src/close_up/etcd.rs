//! The user's keys in etcd: a write marks its row, and the watch events leave it.

use orrery_i18n::close_up::etcd as texts;
use orrery_i18n::{Lang, Message, map};
use orrery_view::beat::BeatKind;
use orrery_view::close_up::{Database, KeyRow, KeyValue, Transfer, TransferKind};
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{Location, Part};

use crate::drawing::film::{Canvas, Cue};
use crate::drawing::shapes::{Icon, at, drum, hub, lane, pill, program, sheet, watch_lane};
use crate::drawing::svg::{Svg, fitted, width_of};

/// The most messages that one film plays.
const TRANSFERS_MAX: usize = 7;

pub(super) fn sentence(it: &Database, lang: Lang) -> Message {
    let is_write = |it: &&Transfer| matches!(it.kind, TransferKind::Write(_));
    let Some(write) = it.transfers.iter().rfind(is_write).filter(|_| it.alarms.is_empty()) else {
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
}

impl Layout {
    fn new(canvas: &Canvas<'_>, it: &Database) -> Self {
        let Canvas { w, h, is_narrow, .. } = *canvas;
        let width = if is_narrow { w - 158.0 } else { w - 390.0 };
        let drum = Rect::new(w - width - 4.0, 4.0, width, h - 8.0);
        let (radius, size, x) = if is_narrow { (24.0, 15.0, 36.0) } else { (48.0, 20.0, 150.0) };
        let hub = at(drum.x - radius - if is_narrow { 18.0 } else { 50.0 }, h / 2.0 + 4.0);
        let mut parts = it.transfers.iter().rev().filter_map(part);
        let of_node = parts.find(|it| matches!(it, Part::Kubelet | Part::Proxy));
        let gap = h / 2.0 - 62.0;
        let watchers = [
            (Part::Controllers, at(x, hub.y - gap)),
            (Part::Scheduler, at(x, hub.y)),
            (of_node.unwrap_or(Part::Kubelet), at(x, hub.y + gap)),
        ];
        Self { drum, hub, radius, kubectl: at(hub.x + radius * 0.45, 22.0), watchers, size }
    }

    /// Returns the lane from a watcher to the API server. `side` moves it aside.
    fn lane_of(&self, Point { x, y }: Point, side: f64) -> Lane {
        let start = (x + self.size + 5.0, y + side);
        if y == self.hub.y {
            return lane(&[start, (self.hub.x - self.radius - 5.0, y + side)]);
        }
        let sign = (self.hub.y - y).signum();
        let turn = self.hub.x - self.radius * 0.4 - side * sign;
        lane(&[start, (turn, y + side), (turn, self.hub.y - sign * (self.radius + 2.0))])
    }

    fn of_kubectl(&self) -> Lane {
        lane(&[(self.kubectl.x, 36.0), (self.kubectl.x, self.hub.y - self.radius - 1.0)])
    }

    fn row(&self, index: usize) -> Rect {
        let pitch = ((self.drum.h - 100.0) / 4.0).min(56.0);
        Rect::new(self.drum.x + 18.0, 74.0 + index as f64 * pitch, self.drum.w - 26.0, pitch - 5.0)
    }

    /// Returns the lane from the API server to a row.
    fn to_row(&self, index: usize, side: f64) -> Lane {
        let y = self.hub.y + side;
        let x = self.drum.x + 3.0 + side / 2.0;
        let row = self.row(index);
        let goal = row.centre().y + side;
        lane(&[(self.hub.x + self.radius + 3.0, y), (x, y), (x, goal), (row.x - 3.0, goal)])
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
    let [x, wall] = [layout.hub.x + layout.radius, layout.drum.x];
    canvas
        .back
        .path("wire faint", &lane(&[(x, layout.hub.y + 5.0), (wall, layout.hub.y + 5.0)]).path());
    watch_lane(&mut canvas.back, &lane(&[(x, layout.hub.y - 5.0), (wall, layout.hub.y - 5.0)]));
    let is_write = |it: &Transfer| matches!(it.kind, TransferKind::Write(_));
    let last_write = it.transfers.iter().rposition(is_write).unwrap_or(0);
    let first =
        since.map_or(last_write, |since| it.transfers.partition_point(|it| it.record <= since));
    let first = first.max(it.transfers.len().saturating_sub(TRANSFERS_MAX));
    let mut cues: Vec<Cue> = Vec::new();
    for (index, transfer) in it.transfers.iter().enumerate() {
        canvas.play_if(index >= first);
        cues.push(play(canvas, &layout, transfer).end());
    }
    let timed: Vec<(&Transfer, Cue)> = it.transfers.iter().zip(cues).collect();
    for (index, key) in it.rows.iter().enumerate() {
        let writes = timed.iter().filter(|it| it.0.row == index && is_write(it.0));
        row(canvas, layout.row(index), key, &writes.copied().collect::<Vec<_>>());
    }
    let playing = timed.iter().filter(|it| is_write(it.0) && it.1 != Cue::Past);
    lid(canvas, &layout, it, &playing.copied().collect::<Vec<_>>());
    programs(canvas, &layout, &timed);
}

fn play(canvas: &mut Canvas<'_>, layout: &Layout, transfer: &Transfer) -> Cue {
    let watcher = layout.watchers.iter().find(|it| Some(it.0) == part(transfer)).map(|it| it.1);
    match (&transfer.kind, watcher) {
        (TransferKind::WatchEvent, Some(center)) => {
            let from_row = layout.to_row(transfer.row, -5.0).reversed();
            canvas.trip(BeatKind::Watch, &[&from_row, &layout.lane_of(center, -5.0).reversed()])
        }
        (TransferKind::WatchEvent, None) => Cue::Past,
        (TransferKind::Write(_), _) if transfer.is_direct => {
            let Point { x, y } = layout.kubectl;
            let turn = layout.to_row(transfer.row, 5.0).0.split_off(1);
            let start = [at(x + 18.0, y), at(turn[0].x, y)];
            let way = Lane(start.into_iter().chain(turn.into_iter().skip(1)).collect());
            let cue = canvas.trip(BeatKind::Write, &[&way]);
            if cue != Cue::Past {
                let center = at(layout.drum.x - 12.0, y + 28.0);
                canvas.front.from(cue, &mut |svg| pill(svg, "now", center, "etcdctl"));
            }
            cue
        }
        (TransferKind::Write(_), _) => {
            let by_user =
                (transfer.program == Some(Location::Terminal)).then(|| layout.of_kubectl());
            let first = watcher.map(|it| layout.lane_of(it, 5.0)).or(by_user);
            let to_row = layout.to_row(transfer.row, 5.0);
            canvas.trip(BeatKind::Write, &first.iter().chain([&to_row]).collect::<Vec<_>>())
        }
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
    for (index, (value, revision, cue)) in states.iter().enumerate() {
        let until = states.get(index + 1).map_or(Cue::Future, |it| it.2);
        let is_fresh = *cue != Cue::Past;
        let tone = match key.slot {
            _ if is_fresh => "now",
            Some(_) => "owner",
            None => "cable",
        };
        let text = worded(value, lang);
        let old = index.checked_sub(1).filter(|_| is_fresh).map(|it| worded(states[it].0, lang));
        let room = bounds.w - 68.0;
        let old = old.filter(|it| *it != text && width_of(it) + width_of(&text) < room);
        let [upper, lower] = [0.29, 0.71].map(|it| bounds.y + bounds.h * it);
        canvas.front.between(*cue, until, &mut |svg| {
            let outline = if **value == KeyValue::Deleted { "dashed" } else { "tinted" };
            svg.tinted(key.slot.unwrap_or(0), &mut |svg| {
                sheet(svg, &format!("{tone} {outline}"), bounds)
            });
            svg.left("soft", bounds.x + 8.0, upper, &fitted(&key.key, bounds.w - 16.0));
            let x = bounds.x + 8.0 + old.as_deref().map_or(0.0, |it| width_of(it) + 5.0);
            svg.left("struck", bounds.x + 8.0, lower, old.as_deref().unwrap_or_default());
            svg.left(
                if is_fresh { "bold now" } else { "bold ink" },
                x,
                lower,
                &fitted(&text, room),
            );
            let number = revision.to_string();
            svg.right(
                if is_fresh { "bold now large" } else { "bold" },
                bounds.right() - 8.0,
                lower,
                &number,
            );
        });
    }
}

/// Draws the revision, which each write raises, and the notes around the rows.
fn lid(canvas: &mut Canvas<'_>, layout: &Layout, it: &Database, writes: &[(&Transfer, Cue)]) {
    let lang = canvas.lang;
    let drum = layout.drum;
    let x = drum.centre().x;
    let svg = &mut canvas.front;
    svg.right("count", x - 42.0, 28.0, "etcd");
    svg.right("soft", x + 20.0, 29.0, texts::REVISION[lang]);
    let mut from = Cue::Past;
    for (transfer, cue) in writes {
        let text = (transfer.revision - 1).to_string();
        svg.between(from, *cue, &mut |svg| svg.left("count", x + 26.0, 28.0, &text));
        from = *cue;
    }
    svg.from(from, &mut |svg: &mut Svg| {
        svg.left("count now", x + 26.0, 28.0, &it.revision.to_string())
    });
    if !it.prefix.is_empty() {
        svg.left("", drum.x + 20.0, 63.0, &format!("{}…", it.prefix));
    }
    svg.right("", drum.right() - 12.0, 63.0, texts::LATEST_WRITE[lang]);
    // `etcdctl` prints sizes in these units too.
    let megabytes = |bytes: u64| format!("{:.1} MB", bytes as f64 / 1e6);
    let used = megabytes(it.bytes);
    let size = texts::size(&used, &megabytes(it.quota)).plain(lang);
    let hidden = it.keys.saturating_sub(it.rows.len() as u32);
    let (tone, note) = match it.alarms.as_slice() {
        [] => ("", texts::hidden(hidden, &used).plain(lang)),
        alarms => ("bold bad", format!("{} · {size}", alarms.join(", "))),
    };
    svg.centered(tone, x, drum.bottom() - 18.0, &fitted(&note, drum.w - 40.0));
}

fn programs(canvas: &mut Canvas<'_>, layout: &Layout, timed: &[(&Transfer, Cue)]) {
    let Canvas { lang, is_narrow, .. } = *canvas;
    let svg = &mut canvas.front;
    hub(svg, layout.hub, layout.radius, map::API_SERVER[lang]);
    program(svg, Icon::Program("kubectl"), layout.kubectl, 16.0, false);
    svg.right("bold ink", layout.kubectl.x - 22.0, 15.0, "kubectl");
    for (own, center) in layout.watchers {
        let (symbol, role) = match own {
            Part::Controllers => ("controllers", texts::WATCHES_MANY),
            Part::Scheduler => ("scheduler", texts::WATCHES_PODS),
            Part::Proxy => ("kube-proxy", texts::WATCHES_SERVICES),
            _ => ("kubelet", texts::WATCHES_OWN),
        };
        program(svg, Icon::Program(symbol), center, layout.size, false);
        let title = name(own, lang).unwrap_or_default();
        let mut note = at(center.x - layout.size - 52.0, center.y + 27.0);
        if is_narrow {
            svg.centered("bold ink", center.x, center.y + 25.0, title);
            note = at(center.x, center.y + 44.0);
        } else {
            svg.right("bold ink", center.x - layout.size - 7.0, center.y - 9.0, title);
            svg.right("", center.x - layout.size - 7.0, center.y + 7.0, role[lang]);
        }
        let is_own = |it: &&(&Transfer, Cue)| {
            it.0.kind == TransferKind::WatchEvent && part(it.0) == Some(own)
        };
        let mut events = timed.iter().filter(is_own).peekable();
        while let Some((event, cue)) = events.next() {
            let text = if is_narrow {
                event.revision.to_string()
            } else {
                texts::heard(event.revision).plain(lang)
            };
            let tone = if *cue == Cue::Past { "cable" } else { "vote" };
            svg.between(*cue, events.peek().map_or(Cue::Future, |it| it.1), &mut |svg| {
                pill(svg, tone, note, &text)
            });
        }
    }
}
