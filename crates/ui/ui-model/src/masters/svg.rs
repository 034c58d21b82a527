//! A writer of SVG that remembers where its texts are.
//!
//! A shape's `look` is its element in the stylesheet's block `masters`, followed by modifiers.

use std::fmt::Write;

use orrery_view::format::columns;
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;

/// The width of a letter, and the height of a line, at the usual size.
pub(super) const LETTER: f64 = 6.6;
const LINE: f64 = 14.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Anchor {
    Start,
    Middle,
    End,
}

#[derive(Default)]
pub(super) struct Svg {
    pub markup: String,
    /// The estimated box of each text.
    pub texts: Vec<Rect>,
}

pub(super) fn width_of(text: &str) -> f64 {
    columns(text) as f64 * LETTER
}

impl Svg {
    fn begin(&mut self, tag: &str, look: &str) {
        let _ = write!(self.markup, "<{tag} class=\"");
        for (at, word) in look.split_whitespace().enumerate() {
            self.markup.push_str(if at == 0 { "masters__" } else { " masters--" });
            self.markup.push_str(word);
        }
        self.markup.push('"');
    }

    pub(super) fn rect(&mut self, look: &str, Rect { x, y, w, h }: Rect, corner: f64) {
        self.begin("rect", look);
        let _ = write!(
            self.markup,
            r#" x="{x:.1}" y="{y:.1}" width="{w:.1}" height="{h:.1}" rx="{corner:.1}"/>"#
        );
    }

    /// Draws the ellipse in a box.
    pub(super) fn oval(&mut self, look: &str, bounds: Rect) {
        let Point { x, y } = bounds.centre();
        self.begin("ellipse", look);
        let _ = write!(
            self.markup,
            r#" cx="{x:.1}" cy="{y:.1}" rx="{:.1}" ry="{:.1}"/>"#,
            bounds.w / 2.0,
            bounds.h / 2.0
        );
    }

    pub(super) fn path(&mut self, look: &str, path: &str) {
        self.begin("path", look);
        let _ = write!(self.markup, r#" d="{path}"/>"#);
    }

    /// Draws a line with an arrowhead.
    pub(super) fn arrow(&mut self, modifiers: &str, lane: &Lane) {
        self.path(&format!("wire {modifiers}"), &lane.path());
        self.path(&format!("head {modifiers}"), &lane.arrowhead());
    }

    /// Draws a share of a circle, clockwise from `from` to `to`. The top is 0, and a full turn 1.
    pub(super) fn arc(&mut self, look: &str, center: Point, radius: f64, from: f64, to: f64) {
        let Point { x, y } = center;
        self.begin("circle", look);
        let _ = write!(
            self.markup,
            r#" cx="{x:.1}" cy="{y:.1}" r="{radius:.1}" pathLength="1" stroke-dasharray="{:.3} 2" transform="rotate({:.1} {x:.1} {y:.1})"/>"#,
            to - from,
            from * 360.0 - 90.0
        );
    }

    /// Draws a path that is given in a square of 24 units around `center`.
    pub(super) fn shape(&mut self, look: &str, path: &str, center: Point, size: f64) {
        self.begin("path", look);
        let _ = write!(self.markup, r#" d="{path}" transform="{}"/>"#, placed(center, size));
    }

    /// Draws the symbol `#g-NAME` of the icon sprite.
    pub(super) fn glyph(&mut self, look: &str, name: &str, center: Point, size: f64) {
        self.begin("use", look);
        let _ =
            write!(self.markup, r##" href="#g-{name}" transform="{}"/>"##, placed(center, size));
    }

    /// Wraps what `draw` draws in a group with these attributes.
    pub(super) fn group(&mut self, attributes: &str, draw: &mut dyn FnMut(&mut Self)) {
        let _ = write!(self.markup, "<g {attributes}>");
        draw(self);
        self.markup.push_str("</g>");
    }

    /// Writes a text whose line has its middle at `at`.
    pub(super) fn text(&mut self, modifiers: &str, anchor: Anchor, at: Point, text: &str) {
        if text.is_empty() {
            return;
        }
        let (share, name) = match anchor {
            Anchor::Start => (0.0, "start"),
            Anchor::Middle => (0.5, "middle"),
            Anchor::End => (1.0, "end"),
        };
        let width = width_of(text);
        self.texts.push(Rect::new(at.x - width * share, at.y - LINE / 2.0, width, LINE));
        self.begin("text", &format!("text {modifiers}"));
        let text = text.replace('&', "&amp;").replace('<', "&lt;");
        let _ = write!(
            self.markup,
            r#" x="{:.1}" y="{:.1}" text-anchor="{name}">{text}</text>"#,
            at.x,
            at.y + 4.2
        );
    }

    pub(super) fn centered(&mut self, modifiers: &str, x: f64, y: f64, text: &str) {
        self.text(modifiers, Anchor::Middle, Point::new(x, y), text);
    }
}

fn placed(center: Point, size: f64) -> String {
    format!(
        "translate({:.1} {:.1}) scale({:.2})",
        center.x - size / 2.0,
        center.y - size / 2.0,
        size / 24.0
    )
}
