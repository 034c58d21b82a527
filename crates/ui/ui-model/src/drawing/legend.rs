//! The shapes of what travels, at rest: in a legend, or before the words of a message.

use orrery_i18n::{Lang, Texts, close_up as texts};
use orrery_view::geometry::Point;
use orrery_view::masters::layout::disc;

use super::shapes::{HEART, at};
use super::svg::{Svg, width_of};

/// Paths in a square of 24 units.
const SHEET: &str = "M6 2h8l6 6v12q0 2-2 2H6q-2 0-2-2V4q0-2 2-2";
const DIAMOND: &str = "M12 1l11 11-11 11L1 12z";
/// The distance from a shape's center to its words.
const INDENT: f64 = 12.0;

#[derive(Clone, Copy)]
pub(crate) enum Traveller {
    Write,
    WatchEvent,
    Heartbeat,
    Request,
    Reply,
}

impl Traveller {
    const fn tone(self) -> &'static str {
        match self {
            Self::Write | Self::Request => "now",
            Self::WatchEvent => "vote",
            Self::Heartbeat | Self::Reply => "ok",
        }
    }

    const fn name(self) -> Texts {
        match self {
            Self::Write => texts::A_WRITE,
            Self::WatchEvent => texts::A_WATCH_EVENT,
            Self::Heartbeat => texts::A_HEARTBEAT,
            Self::Request => texts::A_REQUEST,
            Self::Reply => texts::A_REPLY,
        }
    }

    pub(crate) fn draw(self, svg: &mut Svg, center: Point) {
        let look = format!("solid {}", self.tone());
        match self {
            Self::Write => svg.shape(&look, SHEET, center, 14.0),
            Self::WatchEvent => svg.shape(&look, DIAMOND, center, 14.0),
            Self::Heartbeat => svg.shape(&look, HEART, center, 14.0),
            Self::Request | Self::Reply => svg.oval(&look, disc(center, 5.0)),
        }
    }

    /// Draws the shape with what it carries, centered on a point.
    pub(crate) fn say(self, svg: &mut Svg, center: Point, words: &str) {
        let x = center.x - width_of(words) / 2.0 - 3.0;
        self.draw(svg, at(x, center.y));
        svg.left(&format!("bold {}", self.tone()), x + INDENT, center.y, words);
    }

    /// Draws the shape with its name. Returns the width that they take.
    pub(crate) fn explain(self, svg: &mut Svg, start: Point, lang: Lang) -> f64 {
        let name = self.name()[lang];
        self.draw(svg, start);
        svg.left("soft", start.x + INDENT, start.y, name);
        width_of(name) + 2.0 * INDENT
    }
}

/// Draws a legend from left to right.
pub(crate) fn row(svg: &mut Svg, travellers: &[Traveller], mut start: Point, lang: Lang) {
    for traveller in travellers {
        start.x += traveller.explain(svg, start, lang);
    }
}

/// Draws a legend from the top down.
pub(crate) fn column(svg: &mut Svg, travellers: &[Traveller], mut start: Point, lang: Lang) {
    for traveller in travellers {
        traveller.explain(svg, start, lang);
        start.y += 18.0;
    }
}
