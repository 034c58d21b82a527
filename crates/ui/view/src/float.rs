//! Positioning of menus and tooltips: next to their anchor and inside the window.

use super::geometry::{Point, Rect};

/// The preferred side of the anchor.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    /// Below, left-aligned.
    Below,
    /// Below, right-aligned.
    BelowEnd,
    /// Above, centered.
    Above,
}

/// Minimum distance from the window's edge, in pixels.
const MARGIN: f64 = 8.0;
/// Distance from the anchor, in pixels.
const GAP: f64 = 4.0;

/// Returns the top left corner for a `w` by `h` popup at `anchor`. The popup flips to the other
/// side if it only fits there, and is clamped to the window.
pub fn position(anchor: Rect, w: f64, h: f64, window: (f64, f64), side: Side) -> Point {
    let above = anchor.y - GAP - h;
    let below = anchor.bottom() + GAP;
    let fits_below = below + h <= window.1 - MARGIN;
    let fits_above = above >= MARGIN;
    let y = match side {
        Side::Above if fits_above || !fits_below => above,
        Side::Above => below,
        _ if fits_below || !fits_above => below,
        _ => above,
    };
    let x = match side {
        Side::Below => anchor.x,
        Side::BelowEnd => anchor.right() - w,
        Side::Above => anchor.middle() - w / 2.0,
    };
    let clamp = |at: f64, size: f64, available: f64| at.min(available - MARGIN - size).max(MARGIN);
    Point::new(clamp(x, w, window.0), clamp(y, h, window.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn popup_flips_and_stays_inside_the_window() {
        let window = (400.0, 300.0);
        let check = |x, y, side, expected| {
            let anchor = Rect::new(x, y, 30.0, 20.0);
            let at = position(anchor, 100.0, 80.0, window, side);
            assert_eq!((at.x, at.y), expected);
        };
        check(50.0, 50.0, Side::Below, (50.0, 74.0));
        check(50.0, 250.0, Side::Below, (50.0, 166.0));
        check(380.0, 50.0, Side::Below, (292.0, 74.0));
        check(200.0, 50.0, Side::BelowEnd, (130.0, 74.0));
        check(200.0, 10.0, Side::Above, (165.0, 34.0));
        check(0.0, 200.0, Side::Above, (8.0, 116.0));
    }
}
