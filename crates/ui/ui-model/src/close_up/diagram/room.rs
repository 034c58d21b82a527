//! One machine: its services above, its static pods and files below them, and pods on the floor.

use orrery_i18n::Lang;
use orrery_i18n::close_up::diagram as texts;
use orrery_view::close_up::Presence;
use orrery_view::close_up::machines::{LocalPod, Machine};
use orrery_view::geometry::{Point, Rect};
use orrery_view::masters::PodMark;
use orrery_view::masters::layout::disc;
use orrery_view::pod::PodDisplayState;

use super::tone;
use crate::drawing::film::Canvas;
use crate::drawing::shapes::{
    CHASSIS, Icon, at, chassis, cube, lane, pill, pill_box, program, room, sheet, verdict,
};
use crate::drawing::svg::{Svg, fitted, width_of};

/// The least and the greatest width of a pod's cell, and its height.
const CELL: (f64, f64) = (62.0, 104.0);
const CELL_HEIGHT: f64 = 54.0;
const SERVICES_HEIGHT: f64 = 70.0;

/// Returns how many cells a machine would like side by side.
pub(super) fn cells_across(machine: &Machine) -> usize {
    let statics = machine.pods.iter().filter(|it| it.has_manifest.is_some()).count();
    let others = machine.pods.len() - statics + machine.containers.len();
    statics.max(others).clamp(2, 4)
}

/// Returns the height that is enough for a machine whose cells stand as it would like.
pub(super) fn height(machine: &Machine) -> f64 {
    let statics = machine.pods.iter().filter(|it| it.has_manifest.is_some()).count();
    let others = machine.pods.len() - statics + machine.containers.len();
    let rows = |count: usize| CELL_HEIGHT * count.div_ceil(cells_across(machine)) as f64;
    let frame = if statics > 0 { 28.0 } else { 0.0 };
    let settings = 25.0 * machine.settings.len().div_ceil(2) as f64;
    let files = machine.directory.as_ref().map_or(0.0, |it| 48.0 + 18.0 * it.1.len() as f64);
    let bridge = if machine.network.is_some() { 30.0 } else { 0.0 };
    SERVICES_HEIGHT
        + frame
        + rows(statics)
        + settings
        + files
        + rows(others)
        + bridge
        + CHASSIS
        + 6.0
}

pub(super) fn kubelet(bounds: Rect) -> Point {
    at(bounds.x + 46.0, bounds.y + 24.0)
}

/// Returns the bar that stands for a machine's part of the pod network.
pub(super) fn bridge(bounds: Rect) -> Rect {
    Rect::new(bounds.x + 10.0, bounds.bottom() - CHASSIS - 24.0, bounds.w - 20.0, 18.0)
}

pub(super) fn draw(canvas: &mut Canvas<'_>, machine: &Machine, bounds: Rect) {
    let lang = canvas.lang;
    let svg = &mut canvas.back;
    if machine.presence == Presence::Gone {
        svg.rect("ghost off", bounds, 12.0);
        svg.centered("bold soft", bounds.centre().x, bounds.centre().y, texts::DELETED[lang]);
        return foot(svg, machine, bounds, lang);
    }
    match machine.is_on {
        true => room(svg, bounds),
        false => svg.rect("room off", bounds, 12.0),
    }
    foot(svg, machine, bounds, lang);
    services(svg, machine, bounds, lang);
    let floor = match &machine.network {
        Some(_) => bridge(bounds).y - 8.0,
        None => bounds.bottom() - CHASSIS - 4.0,
    };
    let mut free = Rect::new(bounds.x + 6.0, bounds.y + SERVICES_HEIGHT, bounds.w - 12.0, 0.0);
    free.h = floor - free.y;
    let others: Vec<&LocalPod> =
        machine.pods.iter().filter(|it| it.has_manifest.is_none()).collect();
    let has_floor = !others.is_empty() || !machine.containers.is_empty();
    let kept = if has_floor { CELL_HEIGHT } else { 0.0 };
    let mut add = |section: &mut dyn FnMut(Rect) -> f64| {
        let taken = section(Rect { h: free.h - kept, ..free });
        free = Rect { y: free.y + taken, h: free.h - taken, ..free };
    };
    add(&mut |free| static_pods(svg, machine, free, kubelet(bounds)));
    add(&mut |free| settings(svg, machine, free));
    add(&mut |free| directory(svg, machine, free, lang));
    floor_items(svg, machine, &others, free, lang);
    if let Some(network) = &machine.network {
        let bar = bridge(bounds);
        let (tone, plugin) = match network.plugin.is_empty() {
            true => ("bad dashed", texts::NO_PLUGIN[lang]),
            false => ("ok tinted", network.plugin.as_str()),
        };
        svg.rect(&format!("tag {tone}"), bar, 9.0);
        let words = fitted(&format!("{} {plugin}", network.range), bar.w - 8.0);
        svg.centered(&format!("bold {tone}"), bar.centre().x, bar.centre().y, &words);
    }
}

fn foot(svg: &mut Svg, machine: &Machine, bounds: Rect, lang: Lang) {
    let status =
        machine.status.as_deref().map(|it| it.replace(",SchedulingDisabled", ", cordoned"));
    let (tone, status) = match status.as_deref() {
        None => ("", ""),
        Some("") => ("off", texts::NO_NODE[lang]),
        Some(status) if status.starts_with("Ready") => ("", status),
        Some(status) => ("bad", status),
    };
    let full = format!("{} {status}", machine.address);
    let has_room = width_of(&machine.name) + width_of(&full) + 32.0 <= bounds.w;
    let note = if has_room { &full } else { status };
    chassis(svg, tone, bounds, &machine.name, if tone == "off" { "" } else { note });
    if tone == "off" && width_of(&machine.name) + width_of(status) + 32.0 <= bounds.w {
        svg.right("soft", bounds.right() - 8.0, bounds.bottom() - CHASSIS / 2.0, status);
    }
}

fn services(svg: &mut Svg, machine: &Machine, bounds: Rect, lang: Lang) {
    let first = kubelet(bounds);
    let gaps = (machine.services.len().max(2) - 1) as f64;
    // They move together to make room for systemd's frame, as far as their names allow.
    let pitch = ((bounds.w - 162.0) / gaps).clamp(78.0, 120.0).min((bounds.w - 86.0) / gaps);
    let end = first.x + pitch * (machine.services.len().max(1) - 1) as f64 + 46.0;
    if end + 70.0 <= bounds.right() && machine.services.iter().all(|it| it.is_unit) {
        svg.rect(
            "ghost faint",
            Rect::new(bounds.x + 14.0, bounds.y + 3.0, end + 50.0 - bounds.x, 66.0),
            8.0,
        );
        svg.right("", end + 58.0, bounds.y + 14.0, "systemd");
    }
    for (index, service) in machine.services.iter().enumerate() {
        let Point { x, y } = at(first.x + pitch * index as f64, first.y);
        if index > 0 {
            let is_live = service.is_running && machine.services[index - 1].is_running;
            let look = if is_live { "cable" } else { "bad broken" };
            svg.arrow(look, &lane(&[(x - pitch + 17.0, y), (x - 22.0, y)]));
            svg.centered("", x - pitch / 2.0 - 2.0, y - 9.0, if index == 1 { "CRI" } else { "" });
        }
        if service.is_changed {
            svg.oval("glow now", disc(at(x, y), 21.0));
        }
        program(
            svg,
            Icon::Program(if index == 0 { "kubelet" } else { "runtime" }),
            at(x, y),
            15.0,
            false,
        );
        svg.centered("bold ink", x, y + 24.0, &fitted(&service.name, pitch));
        if service.is_running {
            let look = if service.is_changed { "bold now" } else { "bold soft" };
            svg.centered(look, x, y + 37.0, &service.version);
        } else {
            verdict(svg, false, at(x + 12.0, y + 9.0));
            svg.centered("bad", x, y + 37.0, &fitted(texts::STOPPED[lang], pitch.min(78.0)));
        }
    }
}

/// Draws the settings as pills. Like the next two, it returns the height that it has taken.
fn settings(svg: &mut Svg, machine: &Machine, free: Rect) -> f64 {
    const PITCH: f64 = 23.0;
    let mut next = at(free.x, free.y + 12.0);
    let mut taken = 0.0;
    for setting in &machine.settings {
        let words = fitted(&setting.text, free.w - 16.0);
        let width = pill_box(next, &words).w;
        if next.x + width > free.right() {
            next = at(free.x, next.y + PITCH);
        }
        if next.y + 10.0 > free.bottom() {
            break;
        }
        let tone = match (setting.is_obstacle, setting.is_changed) {
            (true, _) => "bad",
            (_, true) => "now tinted strong",
            _ => "cable",
        };
        pill(svg, tone, at(next.x + width / 2.0, next.y), &words);
        next.x += width + 4.0;
        taken = next.y + 13.0 - free.y;
    }
    taken
}

/// Draws a directory's frame with its name.
fn folder(svg: &mut Svg, name: &str, bounds: Rect) {
    svg.rect("tag faint", bounds, 6.0);
    svg.glyph("icon part", "folder", at(bounds.x + 12.0, bounds.y + 10.0), 14.0);
    svg.left("soft", bounds.x + 23.0, bounds.y + 10.0, &fitted(name, bounds.w - 26.0));
}

fn static_pods(svg: &mut Svg, machine: &Machine, free: Rect, kubelet: Point) -> f64 {
    let pods: Vec<&LocalPod> = machine.pods.iter().filter(|it| it.has_manifest.is_some()).collect();
    let across = ((free.w / CELL.0) as usize).clamp(1, pods.len().max(1));
    let rows = pods.len().div_ceil(across).min(((free.h - 26.0) / CELL_HEIGHT) as usize);
    if rows == 0 {
        return 0.0;
    }
    let frame = Rect { y: free.y + 4.0, h: 20.0 + CELL_HEIGHT * rows as f64, ..free };
    folder(svg, &machine.static_pod_dir, frame);
    // The kubelet reads the directory.
    let x = frame.x + 2.0;
    svg.arrow("cable", &lane(&[(x, frame.y), (x, kubelet.y), (kubelet.x - 21.0, kubelet.y)]));
    let width = (frame.w / across as f64).min(CELL.1);
    for (index, pod) in pods.iter().take(across * rows).enumerate() {
        let x = frame.x + width * (index % across) as f64;
        let y = frame.y + 19.0 + CELL_HEIGHT * (index / across) as f64;
        pod_cell(svg, pod, Rect::new(x, y, width, CELL_HEIGHT));
    }
    if pods.len() > across * rows {
        let count = format!("+{}", pods.len() - across * rows);
        svg.right("bold", frame.right() - 4.0, frame.y + 26.0, &count);
    }
    frame.h + 6.0
}

fn directory(svg: &mut Svg, machine: &Machine, free: Rect, lang: Lang) -> f64 {
    const PITCH: f64 = 18.0;
    let Some((name, entries)) = &machine.directory else { return 0.0 };
    let rows = entries.len().max(1).min(((free.h - 28.0) / PITCH) as usize);
    if rows == 0 {
        return 0.0;
    }
    let frame = Rect { y: free.y + 2.0, h: 23.0 + PITCH * rows as f64, ..free };
    folder(svg, name, frame);
    let (changed, kept): (Vec<_>, Vec<_>) = entries.iter().partition(|it| it.1 != Presence::Kept);
    for (index, (name, presence)) in changed.into_iter().chain(kept).take(rows).enumerate() {
        let y = frame.y + 29.0 + PITCH * index as f64;
        sheet(svg, tone(*presence), Rect::new(frame.x + 20.0, y - 8.0, 14.0, 16.0));
        let ink = match presence {
            Presence::Kept => "ink",
            Presence::New => "bold now",
            Presence::Gone => "struck",
        };
        svg.left(ink, frame.x + 40.0, y, &fitted(name, frame.w - 72.0));
    }
    if entries.is_empty() {
        svg.left("", frame.x + 23.0, frame.y + 29.0, texts::EMPTY[lang]);
    } else if entries.len() > rows {
        let count = format!("+{}", entries.len() - rows);
        svg.right("bold", frame.right() - 4.0, frame.bottom() - 11.0, &count);
    }
    frame.h + 4.0
}

fn pod_cell(svg: &mut Svg, pod: &LocalPod, cell: Rect) {
    let is_gone = pod.presence == Presence::Gone;
    let x = cell.centre().x;
    let y = cell.y + 14.0;
    if pod.is_changed && !is_gone {
        svg.rect("glow now", Rect { x: cell.x + 1.0, w: cell.w - 2.0, ..cell }, 8.0);
    }
    let look = if is_gone { PodDisplayState::Unknown } else { pod.mark.look };
    let mark = PodMark { look, ..pod.mark.clone() };
    match pod.has_manifest {
        Some(is_there) => {
            let file = Rect::new(x - 28.0, y - 10.0, 16.0, 20.0);
            sheet(svg, if is_there { "cable" } else { "off dashed" }, file);
            svg.arrow(
                if is_there { "cable" } else { "faint" },
                &lane(&[(x - 11.0, y), (x - 2.0, y)]),
            );
            cube(svg, &mark, at(x + 16.0, y), 24.0);
            if !is_there {
                verdict(svg, false, at(file.x + 2.0, y + 4.0));
            }
        }
        None => cube(svg, &mark, at(x, y), 26.0),
    }
    if look == PodDisplayState::Failed {
        verdict(svg, false, at(x + if pod.has_manifest.is_some() { 24.0 } else { 12.0 }, y + 5.0));
    }
    let ink = if is_gone { "struck" } else { "bold ink" };
    let room = cell.w - 6.0;
    // A long name breaks at its hyphen. If a note needs the second line, it ends there.
    let halves = mark.name.split_once(['-', '…']).filter(|_| width_of(&mark.name) > room);
    let (first, second) = halves.unwrap_or((&mark.name, ""));
    svg.centered(ink, x, y + 20.0, &fitted(first, room + 6.0));
    match pod.note.is_empty() || is_gone {
        true => svg.centered(ink, x, y + 33.0, &fitted(second, room)),
        false => svg.centered("soft", x, y + 33.0, &fitted(&pod.note, room + 6.0)),
    }
}

/// Draws the other pods, and the containers that belong to none, from the floor up.
fn floor_items(svg: &mut Svg, machine: &Machine, pods: &[&LocalPod], free: Rect, lang: Lang) {
    let count = pods.len() + machine.containers.len();
    let least = if machine.network.is_some() { 76.0 } else { CELL.0 };
    let across = ((free.w / least) as usize).clamp(1, count.max(1));
    let places = across * ((free.h / CELL_HEIGHT) as usize).max(1);
    let width = (free.w / across as f64).min(CELL.1);
    let left = free.centre().x - width * across as f64 / 2.0;
    let cell = |index: usize| {
        let y = free.bottom() - CELL_HEIGHT * (1 + index / across) as f64;
        Rect::new(left + width * (index % across) as f64, y, width, CELL_HEIGHT)
    };
    for (index, pod) in pods.iter().enumerate().take(places) {
        let cell = cell(index);
        if pod.is_bridged && machine.network.is_some() && index < across {
            let x = cell.centre().x;
            svg.path(
                "wire ok strong",
                &lane(&[(x, cell.bottom()), (x, cell.bottom() + 8.0)]).path(),
            );
        }
        pod_cell(svg, pod, cell);
    }
    for (index, (name, is_running)) in (pods.len()..places).zip(&machine.containers) {
        let cell = cell(index);
        let center = at(cell.centre().x, cell.y + 14.0);
        svg.glyph(if *is_running { "icon ink" } else { "icon bad" }, "runtime", center, 30.0);
        if !is_running {
            verdict(svg, false, at(center.x + 15.0, center.y + 4.0));
        }
        svg.centered("bold ink", center.x, center.y + 20.0, &fitted(name, cell.w));
        svg.centered("", center.x, center.y + 33.0, &fitted(texts::OUTSIDE_PODS[lang], cell.w));
    }
    if count > places {
        let y = cell(places - 1).y + 4.0;
        svg.right("bold", free.right(), y, &format!("+{}", count - places));
    }
}
