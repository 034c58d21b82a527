//! Machines side by side, with their lines to the API server, their pod network and their cloud.

use orrery_i18n::Message;
use orrery_i18n::close_up::diagram as texts;
use orrery_view::close_up::machines::{CloudAccount, Machine, Machines};
use orrery_view::geometry::Rect;

use super::{note_hidden, patch, room};
use crate::drawing::film::Canvas;
use crate::drawing::shapes::{Icon, at, lane, pill, pill_box, program, verdict};
use crate::drawing::svg::{fitted, width_of};

/// The least width of a machine, and the greatest.
const WIDTH: (f64, f64) = (168.0, 520.0);
const GAP: f64 = 10.0;

pub(in crate::close_up) fn sentence(it: &Machines) -> Message {
    match it.all.iter().any(|it| it.is_changed) {
        _ if it.cloud.is_some() => texts::OF_CLOUD.into(),
        true => texts::OF_CHANGED_MACHINES.into(),
        false => texts::OF_MACHINES.into(),
    }
}

pub(in crate::close_up) fn draw(canvas: &mut Canvas<'_>, it: &Machines) {
    let Canvas { w, h, .. } = *canvas;
    let mut all: Vec<&Machine> = it.all.iter().collect();
    while all.len() > (w / WIDTH.0) as usize {
        all.remove(all.iter().rposition(|it| !it.is_changed).unwrap_or(all.len() - 1));
    }
    let top = if it.cloud.is_some() { 88.0 } else { 30.0 };
    let hidden = it.hidden + it.all.len() - all.len();
    let bottom = h - if hidden > 0 { 18.0 } else { 4.0 };
    let weight = |it: &Machine| 2.0 + room::cells_across(it) as f64;
    let height = all.iter().map(|it| room::height(it)).fold(0.0, f64::max);
    canvas.content =
        Some((all.iter().map(|it| weight(it) * 62.0).sum(), top + height + h - bottom));
    let spare = w - 8.0 - GAP * (all.len() - 1) as f64;
    let unit = spare / all.iter().map(|it| weight(it)).sum::<f64>();
    let is_even = all.iter().any(|it| weight(it) * unit < WIDTH.0);
    let width = |it: &Machine| {
        if is_even { spare / all.len() as f64 } else { (weight(it) * unit).min(WIDTH.1) }
    };
    let mut x = 4.0 + (spare - all.iter().map(|it| width(it)).sum::<f64>()) / 2.0;
    let mut rooms: Vec<(&Machine, Rect)> = Vec::new();
    for machine in all.iter().copied() {
        let bounds = Rect::new(x, top, width(machine), bottom - top);
        room::draw(canvas, machine, bounds);
        rooms.push((machine, bounds));
        x = bounds.right() + GAP;
    }
    for pair in rooms.windows(2) {
        let has_plugin = |it: &Machine| it.network.as_ref().is_some_and(|it| !it.plugin.is_empty());
        if pair.iter().all(|(machine, _)| has_plugin(machine)) {
            let [left, right] = [pair[0].1, pair[1].1].map(room::bridge);
            let tunnel =
                Rect::new(left.right(), left.y + 5.0, right.x - left.right(), left.h - 10.0);
            canvas.front.rect("solid ok", tunnel, 0.0);
        }
    }
    match &it.cloud {
        Some(cloud) => draw_cloud(canvas, cloud, &rooms),
        None => lines(canvas, &rooms, it.has_apiserver),
    }
    note_hidden(canvas, hidden);
}

/// Draws the line of each kubelet that has joined to the API server.
fn lines(canvas: &mut Canvas<'_>, rooms: &[(&Machine, Rect)], has_server: bool) {
    let is_any = rooms.iter().any(|(it, _)| it.is_connected == Some(true));
    let words = match has_server {
        _ if is_any => texts::TO_API_SERVER[canvas.lang],
        true => texts::NOT_TO_API_SERVER[canvas.lang],
        false => texts::NO_API_SERVER[canvas.lang],
    };
    let Some((_, first)) = rooms.first() else { return };
    let hub = at(room::kubelet(*first).x + 40.0 + width_of(words) / 2.0, 12.0);
    for (machine, bounds) in rooms.iter().rev() {
        let Some(is_connected) = machine.is_connected else { continue };
        let kubelet = room::kubelet(*bounds);
        let way = lane(&[(kubelet.x, kubelet.y - 15.0), (kubelet.x, hub.y), (hub.x, hub.y)]);
        let (layer, look) = match is_connected {
            true => (&mut canvas.front, "wire now"),
            false => (&mut canvas.back, "wire bad broken"),
        };
        layer.path(look, &way.path());
        if !is_connected {
            verdict(&mut canvas.front, false, at(kubelet.x, hub.y + 9.0));
        }
    }
    pill(&mut canvas.front, if is_any { "now tinted" } else { "bad" }, hub, words);
}

fn draw_cloud(canvas: &mut Canvas<'_>, cloud: &CloudAccount, rooms: &[(&Machine, Rect)]) {
    const MANAGER: &str = "cloud-controller-manager";
    let Canvas { w, lang, is_narrow, .. } = *canvas;
    let manager = at(24.0, 28.0);
    let name = if is_narrow { "manager" } else { MANAGER };
    let band = Rect::new(if is_narrow { 130.0 } else { 250.0 }, 4.0, 0.0, 48.0);
    let band = Rect { w: w - 4.0 - band.x, ..band };
    let svg = &mut canvas.front;
    program(svg, Icon::Program("controllers"), manager, 16.0, false);
    svg.left("bold ink", 46.0, 16.0, name);
    let call = lane(&[(44.0, 28.0), (band.x - 7.0, 28.0)]);
    svg.arrow(if cloud.has_manager { "now strong" } else { "bad broken" }, &call);
    if !cloud.has_manager {
        verdict(svg, false, at(manager.x + 12.0, manager.y + 12.0));
        svg.left("bold bad", 50.0, 41.0, texts::STOPPED[lang]);
    }
    svg.rect("balancer", band, 24.0);
    svg.glyph("icon part", "cloud", at(band.x + 28.0, band.y + 17.0), 26.0);
    svg.centered("bold soft", band.x + 30.0, band.y + 37.0, texts::CLOUD[lang]);
    let mut x = band.x + 66.0;
    for (service, address) in &cloud.balancers {
        let words =
            format!("{} {}", fitted(service, 80.0), address.as_deref().unwrap_or("<pending>"));
        let width = pill_box(manager, &words).w + 20.0;
        if x + width > band.right() {
            break;
        }
        let tone = if address.is_some() { "ok" } else { "bad dashed" };
        svg.glyph(&format!("icon {tone}"), "balancer", at(x + 8.0, 28.0), 16.0);
        pill(svg, tone, at(x + 10.0 + width / 2.0, 28.0), &words);
        x += width + 10.0;
    }
    for (machine, bounds) in rooms.iter().filter(|(machine, _)| !machine.route.is_empty()) {
        let x = bounds.centre().x;
        let from = x.clamp(band.x + 24.0, band.right() - 24.0);
        let way = lane(&[(from, band.bottom()), (from, 59.0), (x, 59.0), (x, bounds.y - 6.0)]);
        svg.arrow("cable", &way);
        let words = texts::route(&machine.route).plain(lang);
        patch(svg, "soft", at(x, 69.0), &fitted(&words, bounds.w));
    }
}
