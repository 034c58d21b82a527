//! A writer of SVG that remembers where its texts are.
//!
//! A shape's `look` is its element in the stylesheet's block `drawing`, followed by modifiers.

use std::fmt::Write;

use orrery_view::format::columns;
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;
use orrery_view::pod::OwnerSlot;

/// The width of a letter, and the height of a line, at the usual size.
pub(crate) const LETTER: f64 = 6.6;
const LINE: f64 = 14.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Anchor {
    Start,
    Middle,
    End,
}

#[derive(Default)]
pub(crate) struct Svg {
    pub markup: String,
    /// The estimated box of each text.
    pub texts: Vec<Rect>,
}

pub(crate) fn width_of(text: &str) -> f64 {
    columns(text) as f64 * LETTER
}

/// Cuts the middle out of a text that is wider than `room`. Names differ at both ends.
pub(crate) fn fitted(text: &str, room: f64) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    let mut width = width_of(text);
    if width <= room {
        return text.to_owned();
    }
    while width + LETTER > room && letters.len() > 1 {
        width -= width_of(letters.remove(letters.len() / 2).encode_utf8(&mut [0; 4]));
    }
    letters.insert(letters.len().div_ceil(2), '…');
    letters.into_iter().collect()
}

/// Breaks a text into at most `lines_max` lines that fit `room`.
pub(crate) fn wrapped(text: &str, room: f64, lines_max: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let is_last = lines.len() == lines_max;
        match lines.last_mut() {
            Some(line) if is_last || width_of(line) + LETTER + width_of(word) <= room => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.iter().map(|line| fitted(line, room)).collect()
}

impl Svg {
    fn begin(&mut self, tag: &str, look: &str) {
        let _ = write!(self.markup, "<{tag} class=\"");
        for (at, word) in look.split_whitespace().enumerate() {
            self.markup.push_str(if at == 0 { "drawing__" } else { " drawing--" });
            self.markup.push_str(word);
        }
        self.markup.push('"');
    }

    pub(crate) fn rect(&mut self, look: &str, Rect { x, y, w, h }: Rect, corner: f64) {
        self.begin("rect", look);
        let _ = write!(
            self.markup,
            r#" x="{x:.1}" y="{y:.1}" width="{w:.1}" height="{h:.1}" rx="{corner:.1}"/>"#
        );
    }

    /// Draws the ellipse in a box.
    pub(crate) fn oval(&mut self, look: &str, bounds: Rect) {
        let Point { x, y } = bounds.centre();
        self.begin("ellipse", look);
        let _ = write!(
            self.markup,
            r#" cx="{x:.1}" cy="{y:.1}" rx="{:.1}" ry="{:.1}"/>"#,
            bounds.w / 2.0,
            bounds.h / 2.0
        );
    }

    pub(crate) fn path(&mut self, look: &str, path: &str) {
        self.begin("path", look);
        let _ = write!(self.markup, r#" d="{path}"/>"#);
    }

    /// Draws a line with an arrowhead.
    pub(crate) fn arrow(&mut self, modifiers: &str, lane: &Lane) {
        self.path(&format!("wire {modifiers}"), &lane.path());
        self.path(&format!("head {modifiers}"), &lane.arrowhead());
    }

    /// Draws a share of a circle, clockwise from `from` to `to`. The top is 0, and a full turn 1.
    pub(crate) fn arc(&mut self, look: &str, center: Point, radius: f64, from: f64, to: f64) {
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
    pub(crate) fn shape(&mut self, look: &str, path: &str, center: Point, size: f64) {
        self.begin("path", look);
        let _ = write!(self.markup, r#" d="{path}" transform="{}"/>"#, placed(center, size));
    }

    /// Draws the symbol `#g-NAME` of the icon sprite.
    pub(crate) fn glyph(&mut self, look: &str, name: &str, center: Point, size: f64) {
        self.begin("use", look);
        let _ =
            write!(self.markup, r##" href="#g-{name}" transform="{}"/>"##, placed(center, size));
    }

    /// Wraps what `draw` draws in a group with these attributes.
    pub(crate) fn group(&mut self, attributes: &str, draw: &mut dyn FnMut(&mut Self)) {
        let _ = write!(self.markup, "<g {attributes}>");
        draw(self);
        self.markup.push_str("</g>");
    }

    /// Writes a text whose line has its middle at `at`.
    pub(crate) fn text(&mut self, modifiers: &str, anchor: Anchor, at: Point, text: &str) {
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

    pub(crate) fn centered(&mut self, modifiers: &str, x: f64, y: f64, text: &str) {
        self.text(modifiers, Anchor::Middle, Point::new(x, y), text);
    }

    pub(crate) fn left(&mut self, modifiers: &str, x: f64, y: f64, text: &str) {
        self.text(modifiers, Anchor::Start, Point::new(x, y), text);
    }

    pub(crate) fn right(&mut self, modifiers: &str, x: f64, y: f64, text: &str) {
        self.text(modifiers, Anchor::End, Point::new(x, y), text);
    }

    /// Draws with the modifier `owner` standing for the color of a workload.
    pub(crate) fn tinted(&mut self, slot: OwnerSlot, draw: &mut dyn FnMut(&mut Self)) {
        self.group(&format!(r#"style="--owner:var(--owner-{slot})""#), draw);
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
