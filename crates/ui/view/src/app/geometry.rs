//! The places of the App view's cards and edges, and of the cluster's edge.

use smol_str::SmolStr;

use super::plan::Form;
use crate::app_layout::{self, Layout, Route};
use crate::geometry::roving::Direction as Arrow;
use crate::geometry::{Point, Rect};

/// The free room around the diagram.
pub(super) const MARGIN: i32 = 8;
/// The width of the outside if no user stands there.
const OUTSIDE_WIDTH: i32 = 72;
/// The distance from the users to the cluster's edge.
const DOOR_GAP: f64 = 6.0;
/// How far the outside reaches beyond the diagram, so that it ends out of sight.
const BEYOND: f64 = 4000.0;

#[derive(Clone, PartialEq, Debug)]
pub struct Geometry {
    pub(super) layout: Layout,
    pub form: Form,
    pub is_vertical: bool,
    /// Whether users come in from outside.
    pub(super) has_door: bool,
    /// The area outside the cluster, if it is drawn.
    pub outside: Option<Rect>,
    /// The number of cards that fold for lack of room.
    pub foldable: usize,
    pub card_keys: Vec<SmolStr>,
    pub edge_keys: Vec<SmolStr>,
}

pub fn bounds(rect: &app_layout::Rect) -> Rect {
    Rect::new(rect.x.into(), rect.y.into(), rect.width.into(), rect.height.into())
}

/// Returns where a line heads at its label: `right`, `left` or `down`.
pub fn heading(Route { points, label }: &Route) -> &'static str {
    let x = label.x + label.width / 2;
    let y = label.y + label.height / 2;
    for ends in points.windows(2).filter(|ends| ends[0][1] == y && ends[1][1] == y) {
        if (ends[0][0]..=ends[1][0]).contains(&x) {
            return "right";
        }
        if (ends[1][0]..=ends[0][0]).contains(&x) {
            return "left";
        }
    }
    "down"
}

impl Geometry {
    fn rect(&self, key: &str) -> Option<&app_layout::Rect> {
        self.layout.cards.get(self.card_keys.iter().position(|it| it == key)?)
    }

    pub(super) const fn fits(&self, width: i32, height: i32) -> bool {
        self.layout.width <= width && self.layout.height <= height
    }

    /// Returns the width that the outside needs beside the cards.
    pub(super) const fn outside_width(&self) -> i32 {
        if self.has_door { 0 } else { OUTSIDE_WIDTH }
    }

    /// Moves the diagram to its place in a box, and adds the outside.
    pub(super) fn framed(mut self, (width, height): (f64, f64)) -> Self {
        let spare_width = (width as i32 - 2 * MARGIN - self.layout.width).max(0);
        let spare_height = (height as i32 - 2 * MARGIN - self.layout.height).max(0);
        let has_outside = self.has_door || !self.is_vertical && spare_width >= OUTSIDE_WIDTH;
        let inset = if has_outside { self.outside_width() } else { 0 };
        let (left, top) = match self.form {
            _ if self.is_vertical => (spare_width / 2, 0),
            Form::Nodes => (inset, 0),
            _ => (inset + (spare_width - inset) / 2, spare_height / 2),
        };
        self.layout.shift(MARGIN + left, MARGIN + top);
        self.layout.width += 2 * MARGIN + left;
        self.layout.height += 2 * MARGIN + top;
        let users = self.layout.cards.first().map(bounds).filter(|_| has_outside);
        self.outside = users.map(|users| self.outside_beside(users, left.into()));
        self
    }

    /// Returns the outside: a strip, which ends where something else stands in the users' column.
    fn outside_beside(&self, users: Rect, left: f64) -> Rect {
        if self.is_vertical {
            return Rect::new(-BEYOND, -BEYOND, 2.0 * BEYOND, BEYOND + users.bottom() + DOOR_GAP);
        }
        let right = if self.has_door { users.right() + DOOR_GAP } else { left - DOOR_GAP };
        let mut top = -BEYOND;
        let mut bottom = self.size().1 + if self.form == Form::Nodes { 0.0 } else { BEYOND };
        for other in self.layout.occupied().iter().map(bounds).filter(|it| it.x < right) {
            if other.bottom() <= users.y {
                top = users.y - DOOR_GAP;
            } else if other.y >= users.bottom() {
                bottom = users.bottom() + DOOR_GAP;
            }
        }
        Rect::new(-BEYOND, top, BEYOND + right, bottom - top)
    }

    /// Returns where the users' wire crosses the cluster's edge.
    pub fn door(&self) -> Option<Point> {
        let users = self.cards().next().filter(|_| self.has_door)?;
        Some(match self.is_vertical {
            true => Point::new(users.middle(), users.bottom() + DOOR_GAP),
            false => Point::new(users.right() + DOOR_GAP, users.centre().y),
        })
    }

    /// Returns the width and the height, with the margins.
    pub fn size(&self) -> (f64, f64) {
        (self.layout.width.into(), self.layout.height.into())
    }

    pub fn cards(&self) -> impl Iterator<Item = Rect> {
        self.layout.cards.iter().map(bounds)
    }

    pub fn card(&self, key: &str) -> Option<Rect> {
        self.rect(key).map(bounds)
    }

    pub fn route(&self, key: &str) -> Option<&Route> {
        self.layout.routes.get(self.edge_keys.iter().position(|it| it == key)?)
    }

    /// Returns the first points of the wires from a card down to the nodes, around other cards.
    pub fn way_down(&self, key: &str) -> Option<Vec<Point>> {
        let card = self.card(key)?;
        let is_free = |x: &f64| {
            let shaft = Rect::new(x - 6.0, card.bottom() + 1.0, 12.0, BEYOND);
            !self.cards().any(|other| other.overlaps(&shaft))
        };
        if let Some(x) = [card.middle(), card.right() - 20.0].into_iter().find(is_free) {
            return Some(vec![Point::new(x, card.bottom())]);
        }
        let beside = self.cards().map(|other| other.right() + 7.0).filter(|x| *x > card.right());
        let x = beside.filter(is_free).fold(self.size().0, f64::min);
        let y = card.bottom() - 10.0;
        Some(vec![Point::new(card.right(), y), Point::new(x, y)])
    }

    /// Returns the scale at which the whole diagram fits a box.
    pub fn whole_scale(&self, (width, height): (f64, f64)) -> f64 {
        (width / self.size().0).min(height / self.size().1).clamp(0.1, 1.0)
    }

    /// Returns the key of the nearest card in the direction of an arrow key.
    pub fn neighbor(&self, key: &str, arrow: Arrow) -> Option<&SmolStr> {
        let from = self.rect(key)?;
        let distance = |to: &app_layout::Rect| {
            let right = (to.x + to.width / 2) - (from.x + from.width / 2);
            let down = (to.y + to.height / 2) - (from.y + from.height / 2);
            let (gap, aside) = match arrow {
                Arrow::Right => (to.x - from.x - from.width, down),
                Arrow::Left => (from.x - to.x - to.width, down),
                Arrow::Down => (to.y - from.y - from.height, right),
                Arrow::Up => (from.y - to.y - to.height, right),
            };
            (gap >= 0).then_some(gap + 2 * aside.abs())
        };
        let cards = self.layout.cards.iter().zip(&self.card_keys);
        cards.filter_map(|(rect, key)| Some((distance(rect)?, key))).min().map(|it| it.1)
    }
}

/// Returns the CSS variables that put a popover above or below its anchor and the `cards` that it
/// is about, on the roomier side. The stylesheet keeps it within `bounds`.
pub fn popover_style(anchor: Rect, cards: &[Rect], bounds: Rect) -> String {
    let x = anchor.middle() - bounds.x;
    let top = cards.iter().map(|card| card.y).fold(anchor.y, f64::min) - bounds.y;
    let bottom = cards.iter().map(Rect::bottom).fold(anchor.bottom(), f64::max) - bounds.y;
    match top > bounds.h - bottom {
        true => format!("--x:{x:.0}px;--gap:{:.0}px;--top:auto", bounds.h - top),
        false => format!("--x:{x:.0}px;--gap:{bottom:.0}px;--bottom:auto"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_popover_clears_its_cards() {
        let label = Rect::new(300.0, 350.0, 60.0, 80.0);
        let cards = [Rect::new(100.0, 300.0, 200.0, 180.0)];
        let style = |height| popover_style(label, &cards, Rect::new(0.0, 50.0, 900.0, height));
        assert_eq!(style(800.0), "--x:330px;--gap:430px;--bottom:auto");
        assert_eq!(style(500.0), "--x:330px;--gap:250px;--top:auto");
    }
}
