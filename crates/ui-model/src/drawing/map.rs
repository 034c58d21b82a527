//! SVG rendering of the cluster map: masters, wires, unscheduled pods, and workers with their pods.
//! Uses the same layout as the page's stage.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use smol_str::SmolStr;

use crate::component_status::{PartStatus, Tone, notable_part};
use orrery_view::compare::{Comparison, DiffMark};
use orrery_view::node::{Bar, MasterView, NodeCondition, Power, Segment, WorkerView};
use orrery_view::order::{natural, sort_by};
use orrery_view::picture::Picture;
use orrery_view::pod::PodView;
use orrery_view::stage::Rect;
use orrery_view::stage::density::{Density, STACKED_H};
use orrery_view::stage::label::{LETTER_PX, host_name, pod_name};
use orrery_view::stage::layout::{
    LANE_TILE, MasterBox, MasterForm, StageInput, StageLayout, WorkerForm,
};
use orrery_view::stage::route;
use orrery_view::stage::tiles::TileSize;
use orrery_view::stage::workers::BAR_H;
use orrery_view::subject::{Location, Part, Subject};

use super::{DrawStyle, SIZE, escape, finish};

/// The corner radius of wires.
const RADIUS: f64 = 7.0;

/// The context for drawing one map.
pub(super) struct Canvas<'a> {
    pub layout: StageLayout,
    pub style: &'a DrawStyle<'a>,
    /// The difference markers to draw.
    pub marks: BTreeMap<&'a Subject, DiffMark>,
}

/// Renders one picture as a static SVG.
pub fn still(picture: &Picture, style: &DrawStyle<'_>) -> String {
    let layout = layout([picture].into_iter(), SIZE);
    draw(picture, &Canvas { layout, style, marks: BTreeMap::new() })
}

/// Renders both branches of a comparison at `size`, with one shared layout and their differences
/// marked.
pub fn pair(compared: &Comparison, size: (f64, f64), style: &DrawStyle<'_>) -> Option<[String; 2]> {
    let pictures = compared.pictures.as_ref()?;
    let layout = layout(pictures.iter(), size);
    Some([0, 1].map(|side| {
        let marks = compared.marks(side);
        draw(&pictures[side], &Canvas { layout: layout.clone(), style, marks })
    }))
}

fn draw(picture: &Picture, canvas: &Canvas<'_>) -> String {
    let (masters, workers) = (picture.masters.len(), picture.workers.len());
    let title = canvas.style.lang.map_title(masters, workers, picture.pods.len());
    finish(
        (canvas.layout.width, canvas.layout.height),
        &title,
        &shapes(picture, canvas).concat(),
        canvas.style,
    )
}

/// Computes a layout of this size that fits each of `pictures`.
pub(super) fn layout<'a>(
    pictures: impl Iterator<Item = &'a Picture>,
    (width, height): (f64, f64),
) -> StageLayout {
    let mut input = StageInput { width, height, ..StageInput::default() };
    for picture in pictures {
        let pod_count = |name: &SmolStr| pods_on(picture, Some(name)).len();
        input.masters = input.masters.max(picture.masters.len());
        input.workers = input.workers.max(picture.workers.len());
        for worker in picture.workers.values() {
            input.name_letters = input.name_letters.max(worker.name.len());
            input.has_components |= worker.components.is_some();
        }
        input.unscheduled = input.unscheduled.max(pods_on(picture, None).len());
        input.pods_most =
            input.pods_most.max(picture.workers.keys().map(pod_count).max().unwrap_or(0));
    }
    input.owners_most = 4;
    StageLayout::new(&input)
}

/// Returns a picture's shapes, back to front. An element that is unchanged between two pictures
/// yields the same string.
pub(super) fn shapes(picture: &Picture, canvas: &Canvas<'_>) -> Vec<String> {
    let Canvas { layout, style, .. } = canvas;
    let mut out = vec![wires(layout)];
    let title = |at: Rect, content| text(at.x, at.y + 13.0, "opacity=\".75\"", content);
    if layout.density == Density::Roomy {
        out.push(title(layout.masters_title, style.lang.control_plane()));
    }
    if !layout.density.is_tight() {
        out.push(title(layout.workers_title, style.lang.workers()));
    }
    let mut masters: Vec<&MasterView> = picture.masters.values().collect();
    sort_by(&mut masters, |a, b| natural(&a.name, &b.name));
    out.extend(masters.iter().zip(&layout.masters).map(|(view, at)| master(view, at, canvas)));
    out.push(balancer(layout.balancer, style));
    lane(picture, canvas, &mut out);
    let mut workers: Vec<&WorkerView> = picture.workers.values().collect();
    sort_by(&mut workers, |a, b| natural(&a.name, &b.name));
    for (view, card) in workers.into_iter().zip(&layout.workers) {
        let pods = pods_on(picture, Some(&view.name));
        match layout.worker_form {
            WorkerForm::Card => {
                out.push(worker(view, *card, canvas));
                tiles(&pods, *card, canvas, &mut out);
            }
            form => out.push(cell(view, pods.len(), form, *card)),
        }
        out.push(canvas.mark(&Subject::node(&view.name), *card, 10.0));
    }
    out
}

impl Canvas<'_> {
    /// Returns the baseline of the name on a card.
    fn name_y(&self, card: Rect) -> f64 {
        card.y + if self.layout.density.is_tight() { 15.0 } else { 20.0 }
    }

    /// Draws the outline and badge of `subject`, if it is marked.
    fn mark(&self, subject: &Subject, at: Rect, radius: f64) -> String {
        let Some(mark) = self.marks.get(subject) else { return String::new() };
        let (x, y) = (at.right() - 15.0, at.y - 7.0);
        let ring = "fill=\"none\" stroke=\"var(--accent)\" stroke-width=\"2\"";
        frame(at, radius, ring)
            + &format!("<g transform=\"translate({x:.1} {y:.1})\">{}</g>", badge(*mark))
    }
}

/// Draws the badge of a difference marker on a 16-pixel grid.
pub fn badge(mark: DiffMark) -> String {
    let d = match mark {
        DiffMark::OnlyHere => "M8 4.5v7M4.5 8h7",
        DiffMark::Differs => "M4.8 6.5h6.4M4.8 9.5h6.4M9.8 4l-3.6 8",
    };
    format!(
        "<circle cx=\"8\" cy=\"8\" r=\"7.5\" fill=\"var(--accent)\" stroke=\"var(--surface)\"/>\
         <path d=\"{d}\" fill=\"none\" stroke=\"var(--on-accent)\" stroke-width=\"1.6\" \
         stroke-linecap=\"round\"/>"
    )
}

fn pods_on<'a>(picture: &'a Picture, node: Option<&SmolStr>) -> Vec<&'a PodView> {
    let is_here = |pod: &&PodView| pod.node.as_ref() == node && !pod.is_system();
    let mut pods: Vec<&PodView> = picture.pods.values().filter(is_here).collect();
    sort_by(&mut pods, |a, b| (&a.owner.id, &a.name).cmp(&(&b.owner.id, &b.name)));
    pods
}

fn wires(layout: &StageLayout) -> String {
    let mut d = String::new();
    for index in 0..layout.masters.len() {
        d += &route::master_wire(layout, index).svg(RADIUS);
        for part in [Part::Etcd, Part::Scheduler, Part::Controllers] {
            let inside = route::local(layout, index, part, Part::Apiserver);
            d += &inside.map(|path| path.svg(RADIUS)).unwrap_or_default();
        }
        if index > 0 {
            d += &route::raft(layout, index - 1, index).svg(RADIUS);
        }
    }
    let workers = match layout.worker_form {
        WorkerForm::Card => layout.columns.min(layout.workers.len()),
        WorkerForm::Cell | WorkerForm::Square => 1.min(layout.workers.len()),
    };
    (0..workers).for_each(|index| d += &route::worker_wire(layout, index).svg(RADIUS));
    format!("<path d=\"{d}\" fill=\"none\" stroke=\"var(--wire)\"/>")
}

/// Draws a rounded rectangle with extra `attrs`.
fn frame(at: Rect, radius: f64, attrs: &str) -> String {
    let Rect { x, y, w, h } = at;
    format!(
        "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"{w:.1}\" height=\"{h:.1}\" rx=\"{radius}\" {attrs}/>"
    )
}

/// Draws a line of text with extra `attrs`.
fn text(x: f64, y: f64, attrs: &str, content: &str) -> String {
    format!(
        "<text x=\"{x:.1}\" y=\"{y:.1}\" fill=\"var(--ink)\" {attrs}>{}</text>",
        escape(content)
    )
}

const NAME: &str = "font-family=\"ui-monospace, Menlo, Consolas, monospace\" \
                    font-size=\"11\" font-weight=\"600\"";
const SECONDARY: &str = "text-anchor=\"end\" opacity=\".75\"";

/// Returns the attributes of a host's frame.
const fn host_attrs(power: Power) -> &'static str {
    match power {
        Power::Off => {
            "fill=\"var(--sunken)\" stroke=\"var(--line-strong)\" stroke-dasharray=\"4 3\""
        }
        Power::On | Power::Starting => "fill=\"var(--surface)\" stroke=\"var(--line-strong)\"",
    }
}

/// Draws a host's frame and name.
fn card(name: &str, power: Power, at: Rect, canvas: &Canvas<'_>) -> String {
    let name = host_name(name, at.w - 10.0, LETTER_PX);
    frame(at, 10.0, host_attrs(power)) + &text(at.x + 8.0, canvas.name_y(at), NAME, &name)
}

fn master(view: &MasterView, at: &MasterBox, canvas: &Canvas<'_>) -> String {
    let lang = canvas.style.lang;
    let mut out = card(&view.name, view.power, at.card, canvas);
    if view.power == Power::Off {
        let y = canvas.name_y(at.card);
        out += &text(at.card.right() - 8.0, y, SECONDARY, lang.power_off_short());
    }
    for (part, at) in Part::MASTER.into_iter().zip(at.parts) {
        if canvas.layout.master_form != MasterForm::Bare || part == notable_part(view) {
            let status = PartStatus::of_master(view, part, lang);
            out += &component(&view.name, part, &status, at, canvas);
        }
    }
    out
}

/// Draws a component with its state. The etcd leader has the crown.
fn component(host: &str, part: Part, status: &PartStatus, at: Rect, canvas: &Canvas<'_>) -> String {
    let (frame_attrs, state_attrs) = match status.tone {
        Tone::Down => ("fill=\"none\" stroke-dasharray=\"4 3\"", "font-weight=\"600\""),
        Tone::Leader | Tone::Active => ("fill=\"var(--sunken)\"", "font-weight=\"600\""),
        _ => ("fill=\"var(--sunken)\"", "opacity=\".75\""),
    };
    let (x, y) = (at.x + 5.0, at.centre().y + 4.0);
    let (name_y, state_x, state_y, anchor) = match at.h >= STACKED_H {
        true => (y - 7.0, x, y + 7.0, "start"),
        false => (y, at.right() - 5.0, y, "end"),
    };
    let mut out = frame(at, 5.0, &format!("stroke=\"var(--line-strong)\" {frame_attrs}"))
        + &text(x, name_y, "font-size=\"11\"", &status.name);
    if status.has_words(at) {
        let attrs = format!("font-size=\"11\" text-anchor=\"{anchor}\" {state_attrs}");
        out += &text(state_x, state_y, &attrs, status.state);
    }
    let dot = match status.tone {
        Tone::Running => Some("fill=\"var(--ok)\""),
        Tone::Active => Some("fill=\"var(--accent)\""),
        _ => None,
    };
    if let Some(attrs) = dot.filter(|_| !status.has_words(at)) {
        out += &frame(Rect::new(at.right() - 11.0, y - 7.0, 6.0, 6.0), 3.0, attrs);
    }
    if status.tone == Tone::Leader {
        let _ = write!(
            out,
            "<g transform=\"translate({:.1} {:.1}) scale(.85)\" fill=\"none\" \
             stroke=\"var(--accent)\" stroke-width=\"1.5\" stroke-linejoin=\"round\">{}</g>",
            x + 26.0,
            y - 11.0,
            (canvas.style.symbol)("i-crown")
        );
    }
    let title = escape(&format!("{} {}", part.program(), status.state));
    let mark = canvas.mark(&Location::part(host, part).into(), at, 5.0);
    format!("<g>{out}{mark}<title>{title}</title></g>")
}

fn balancer(at: Rect, style: &DrawStyle<'_>) -> String {
    let middle = at.centre();
    frame(at, at.h / 2.0, host_attrs(Power::On))
        + &text(middle.x, middle.y + 4.5, "text-anchor=\"middle\"", style.lang.balancer())
}

fn lane(picture: &Picture, canvas: &Canvas<'_>, out: &mut Vec<String>) {
    let (at, lang) = (canvas.layout.lane.rect, canvas.style.lang);
    if at.h == 0.0 {
        return;
    }
    let y = at.centre().y + 4.5;
    let dashed = "fill=\"var(--bg)\" stroke=\"var(--line-strong)\" stroke-dasharray=\"4 3\"";
    let title = text(at.x + 12.0, y, "opacity=\".75\"", lang.unscheduled());
    out.push(frame(at, 10.0, dashed) + &title);
    let pods = pods_on(picture, None);
    let start = at.x + 100.0;
    let fitting = ((at.right() - 40.0 - start) / LANE_TILE) as usize;
    for (index, view) in pods.iter().take(fitting).enumerate() {
        let x = start + index as f64 * LANE_TILE;
        let at = Rect::new(x, at.centre().y - 18.0, LANE_TILE - 6.0, 36.0);
        out.push(tile(view, TileSize::Full, at, canvas));
    }
    if pods.len() > fitting {
        let more = lang.pods_more(pods.len() - fitting);
        out.push(text(at.right() - 10.0, y, SECONDARY, &more));
    }
}

fn worker(view: &WorkerView, at: Rect, canvas: &Canvas<'_>) -> String {
    let (lang, contents) = (canvas.style.lang, canvas.layout.worker);
    let state = match (view.power, view.condition) {
        (Power::Off, _) => lang.power_off_short(),
        (_, NodeCondition::Ready) if view.cordoned => lang.cordoned(),
        (_, condition) => condition.label(),
    };
    let mut out = card(&view.name, view.power, at, canvas);
    out += &match contents.is_narrow {
        true => text(at.x + 8.0, canvas.name_y(at) + 15.0, "opacity=\".75\"", state),
        false => text(at.right() - 8.0, canvas.name_y(at), SECONDARY, state),
    };
    if let Some((components, rects)) = view.components.as_ref().zip(contents.parts) {
        for (part, rect) in Part::WORKER.into_iter().zip(rects) {
            let status = PartStatus::of_worker(components, part, lang);
            out += &component(&view.name, part, &status, rect.within(&at), canvas);
        }
    }
    if let Some(bars) = contents.bars.map(|bars| bars.within(&at)) {
        let [cpu, memory] = match bars.h > BAR_H {
            true => [bars.y, bars.y + BAR_H].map(|y| Rect { y, h: BAR_H, ..bars }),
            false => bars.split([1.0, 1.0], 8.0),
        };
        out += &request_bar("cpu", &view.cpu, cpu);
        out += &request_bar("mem", &view.memory, memory);
    }
    out
}

/// Draws a worker's requests as a bar, colored by workload.
fn request_bar(name: &str, bar: &Bar, at: Rect) -> String {
    let y = at.centre().y;
    let area = Rect::new(at.x + 33.0, y - 3.0, at.w - 33.0, 6.0);
    let mut out = text(at.x + 2.0, y + 4.0, "font-size=\"11\" opacity=\".75\"", name)
        + &frame(area, 3.0, "fill=\"var(--sunken)\" stroke=\"var(--line)\"");
    for Segment { slot, from_percent, width_percent } in bar.segments() {
        let piece = Rect::new(
            area.x + area.w * from_percent / 100.0,
            area.y,
            area.w * width_percent / 100.0,
            area.h,
        );
        out += &frame(piece, 1.0, &format!("fill=\"var(--owner-{slot})\""));
    }
    out
}

/// Draws a worker in the dense grid.
fn cell(view: &WorkerView, pods: usize, form: WorkerForm, card: Rect) -> String {
    let mut out = frame(card, 5.0, host_attrs(view.power));
    let full = card.w * (view.cpu.percent().min(100) as f64) / 100.0;
    let bar = Rect::new(card.x, card.bottom() - 4.0, full, 4.0);
    out += &frame(bar, 2.0, "fill=\"var(--owner-0)\"");
    if form == WorkerForm::Cell {
        let name = host_name(&view.name, card.w - 16.0, LETTER_PX);
        out += &text(card.x + 8.0, card.y + 20.0, NAME, &name);
        out += &text(card.x + 8.0, card.y + 38.0, "opacity=\".75\"", &pods.to_string());
    }
    out
}

fn tiles(pods: &[&PodView], card: Rect, canvas: &Canvas<'_>, out: &mut Vec<String>) {
    // Where the page would show counts, the drawing still has a dot per pod.
    let size = canvas.layout.tile.min(TileSize::SmallDot);
    let area = canvas.layout.worker.pods.within(&card);
    let (cell, columns) = (size.cell(), size.columns(area.w));
    let w = (area.w - (columns - 1) as f64 * cell.gap) / columns as f64;
    let rows = (((area.h + cell.gap) / (cell.h + cell.gap)) as usize).max(1);
    for (index, view) in pods.iter().take(rows * columns).enumerate() {
        let (column, row) = ((index % columns) as f64, (index / columns) as f64);
        let (x, y) = (area.x + column * (w + cell.gap), area.y + row * (cell.h + cell.gap));
        out.push(tile(view, size, Rect::new(x, y, w, cell.h), canvas));
    }
}

fn tile(view: &PodView, size: TileSize, at: Rect, canvas: &Canvas<'_>) -> String {
    let mut out = String::from("<g>");
    let owner = format!("fill=\"var(--owner-{})\"", view.owner.slot);
    let icon = |x: f64, y: f64| {
        let symbol = (canvas.style.symbol)(&format!("look-{}", view.look.slug()));
        format!("<g transform=\"translate({x:.1} {y:.1})\">{symbol}</g>")
    };
    let name = "font-family=\"ui-monospace, Menlo, Consolas, monospace\" font-size=\"11\"";
    if size == TileSize::SmallDot {
        out += &icon(at.x + 1.0, at.y + 1.0);
    } else if size == TileSize::Dot {
        out += &icon(at.x + 7.0, at.y + 5.0);
        out += &frame(Rect::new(at.x + 4.0, at.y + 18.0, 16.0, 3.0), 1.0, &owner);
    } else {
        out += &frame(at, 6.0, "fill=\"var(--surface)\" stroke=\"var(--line)\"");
        out += &frame(Rect::new(at.x, at.y, 3.0, at.h), 1.5, &owner);
    }
    if size == TileSize::Full {
        let short = pod_name(view, size.letters(at.w));
        out += &text(at.x + 9.0, at.y + 15.0, name, &short);
        out += &icon(at.x + 9.0, at.y + 21.0);
        out += &text(at.x + 23.0, at.y + 30.0, "font-size=\"11\"", &view.short_status());
    } else if size == TileSize::Line {
        let short = pod_name(view, size.letters(at.w));
        out += &icon(at.x + 8.0, at.y + 7.0);
        out += &text(at.x + 22.0, at.y + 16.0, name, &short);
    }
    out += &canvas.mark(&view.subject(), at, 6.0);
    let _ = write!(out, "<title>{}: {}</title></g>", escape(&view.name), escape(&view.status));
    out
}
