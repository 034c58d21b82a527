//! The picture of an etcd that holds nothing of the user's: the outline of an app to come.

use super::figure::{GAP, LINE, ROW, band, hexagon};
use super::text::{fitting, plain, strong};
use super::{Context, Figure, Phrase, Role};
use crate::geometry::{Point, Rect};

/// Draws the inside of the namespace `default`.
pub(super) fn draw(cx: Context, area: Rect) -> Figure {
    let mut figure = Figure { state: "ghost", ..Figure::new(Role::Drawing, "empty", area) };
    let short = plain(cx.say(Phrase::NoAppYet));
    figure.label = short.text.clone();
    if !cx.outlines_app || area.h < 2.0 * ROW + LINE {
        figure.write(area, "center", vec![short]);
        return figure;
    }
    let w = area.w.min(460.0) - 2.0 * GAP;
    let all = band(Rect { x: (area.middle() - w / 2.0).floor(), w, ..area }, 96.0);
    let shapes = Rect { h: (all.h - ROW).min(58.0), ..all };
    let mut sentences = vec![vec![short.clone()]];
    if w < 290.0 {
        pods(&mut figure, shapes);
    } else {
        let [first, second, third] = shapes.split([1.0, 1.0, 0.9], (w * 0.07).round());
        let sheets = [
            ("Deployment", Phrase::YourApp, first, second),
            ("ReplicaSet", Phrase::KeepsCopies, second, third),
        ];
        for (kind, role, sheet, next) in sheets {
            figure.paper(sheet);
            let lines = vec![vec![strong(cx.say(Phrase::Kind(kind)))], vec![plain(cx.say(role))]];
            figure.write_all(sheet, "center", lines);
            let y = sheet.centre().y;
            figure.arrow(Point::new(sheet.right() + GAP, y), Point::new(next.x - GAP, y));
        }
        pods(&mut figure, Rect { h: third.h - LINE, ..third });
        let below = Rect { y: third.bottom() - LINE, h: LINE, ..third };
        figure.write(below, "center", vec![strong(cx.say(Phrase::Pods))]);
        sentences.insert(0, vec![short, plain(" "), plain(cx.say(Phrase::HowAppsAreStored))]);
    }
    let foot = Rect { y: all.bottom() - ROW, h: ROW, ..area };
    figure.write(foot, "center", fitting(sentences, area.w));
    figure
}

fn pods(figure: &mut Figure, area: Rect) {
    let pitch = (area.w / 3.0).min(area.h).min(36.0);
    for offset in [-pitch, 0.0, pitch] {
        let centre = Point::new(area.middle() + offset, area.centre().y);
        figure.outline("unscheduled", None, hexagon(centre, pitch * 0.47));
    }
}
