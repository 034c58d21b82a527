//! Draws the diagrams. Each module has one; `scale` is the timeline's axis, `layers` places the
//! objects, and `room` fills a machine.

mod layers;
pub(super) mod machines;
pub(super) mod objects;
mod room;
mod scale;
pub(super) mod sequence;
pub(super) mod timeline;

use orrery_i18n::Texts;
use orrery_i18n::close_up::diagram as texts;
use orrery_view::close_up::{DiagramKind, Presence};
use orrery_view::geometry::{Point, Rect};

use crate::drawing::film::Canvas;
use crate::drawing::svg::{Svg, width_of};

pub const fn title(kind: DiagramKind) -> Texts {
    match kind {
        DiagramKind::Timeline => texts::TIMELINE,
        DiagramKind::Messages => texts::MESSAGES,
        DiagramKind::Calls => texts::CALLS,
        DiagramKind::Objects => texts::OBJECTS,
        DiagramKind::Machines => texts::MACHINES,
    }
}

pub(super) const fn symbol(kind: DiagramKind) -> &'static str {
    match kind {
        DiagramKind::Timeline => "timeline",
        DiagramKind::Messages => "apiserver",
        DiagramKind::Calls => "kube-proxy",
        DiagramKind::Objects => "link",
        DiagramKind::Machines => "runtime",
    }
}

pub(super) const fn invitation(kind: DiagramKind) -> Texts {
    match kind {
        DiagramKind::Timeline => texts::NO_POD,
        DiagramKind::Messages => texts::NO_REQUEST,
        DiagramKind::Calls => texts::NO_CALL,
        DiagramKind::Objects => texts::NO_OBJECT,
        DiagramKind::Machines => texts::NO_MACHINE,
    }
}

/// Returns the modifiers of a shape that is new, gone or neither.
const fn tone(presence: Presence) -> &'static str {
    match presence {
        Presence::Kept => "cable",
        Presence::New => "now tinted",
        Presence::Gone => "off dashed",
    }
}

/// Writes a text on a patch of the background, so that it can cross lines.
fn patch(svg: &mut Svg, modifiers: &str, center: Point, text: &str) {
    let width = width_of(text) + 4.0;
    svg.rect("bin", Rect::new(center.x - width / 2.0, center.y - 7.0, width, 14.0), 3.0);
    svg.centered(modifiers, center.x, center.y, text);
}

/// Counts what has no room, in the lower left corner.
fn note_hidden(canvas: &mut Canvas<'_>, count: usize) {
    if count > 0 {
        let text = texts::more(count).plain(canvas.lang);
        patch(
            &mut canvas.front,
            "",
            Point::new(8.0 + width_of(&text) / 2.0, canvas.h - 8.0),
            &text,
        );
    }
}
