//! The sizes of the App view's cards and labels, their places, and the scale of the diagram. The
//! heights here are those of `style/app-diagram.css`.
//!
//! Invariant: a [`Plan`] reads no pod and no rate, so a change of state moves no card.

use smol_str::SmolStr;

use super::{AppView, CardKind, CardView, Chip, EdgeKind, EdgeView};
use crate::app_layout::{self, Card, Direction, Edge, Layout, Rect, Route};
use crate::stage;
use crate::stage::roving::Direction as Arrow;

/// The most chips on a card. The table has all.
const CHIPS_MAX: usize = 5;
/// The free room around the diagram.
const MARGIN: f64 = 14.0;
/// The scale below which small print is hard to read.
const READABLE_SCALE: f64 = 0.7;
/// The smallest scale at which a diagram opens whole. A larger diagram scrolls.
const OVERVIEW_SCALE: f64 = 0.4;
/// The letters for which the users' way in has room. Its name changes with a load balancer's state.
const WAY_LETTERS: usize = "NodePort 30000".len();
const SCALE_MIN: f64 = 0.1;
const SCALE_MAX: f64 = 2.0;
const ZOOM_STEP: f64 = 1.25;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    Full,
    /// Names, tiles and rates.
    Compact,
    /// From top to bottom.
    Phone,
}

impl Form {
    pub fn choose(stage_width: f64, is_embed: bool) -> Self {
        match stage_width {
            ..480.0 => Self::Phone,
            860.0.. if !is_embed => Self::Full,
            _ => Self::Compact,
        }
    }

    pub const fn slug(self) -> &'static str {
        match self {
            Self::Full => "full",
            Self::Compact => "compact",
            Self::Phone => "phone",
        }
    }

    /// Returns the chips that a card shows, and the number of those behind its last row.
    pub fn chips(self, card: &CardView) -> (&[Chip], usize) {
        match card.chips.len() {
            _ if self == Self::Compact => (&[], 0),
            ..=CHIPS_MAX => (&card.chips, 0),
            all => (&card.chips[..CHIPS_MAX - 1], all + 1 - CHIPS_MAX),
        }
    }

    fn card_width(self, card: &CardView) -> i32 {
        let letters = card.name.chars().count().min(32) as i32;
        let subtitle = card.subtitle.chars().count().min(64) as i32 * 11 / 2 + 28;
        match (self, card.kind) {
            (Self::Full, CardKind::Users) => 76,
            (Self::Full, CardKind::Entry) if card.chips.is_empty() => {
                (letters * 9 + 48).max(subtitle).clamp(116, 200)
            }
            (Self::Full, _) => (letters * 9 + 72).max(subtitle).clamp(184, 360),
            (Self::Compact, CardKind::Users) => 54,
            (Self::Compact, _) => (letters * 8 + 44).clamp(88, 220),
            (Self::Phone, _) => 256,
        }
    }

    fn card_height(self, card: &CardView) -> i32 {
        let frame = match (self, card.kind) {
            (Self::Full, CardKind::Users) => 84,
            (Self::Compact, CardKind::Users) => 68,
            (Self::Phone, CardKind::Users) => 40,
            (Self::Full, _) if card.has_tiles() => 108,
            (Self::Phone, _) if card.has_tiles() => 98,
            (Self::Compact, _) if card.has_tiles() => 74,
            _ => 60,
        };
        let (chips, more) = self.chips(card);
        let rows = chips.iter().map(|chip| if chip.kind.is_warning() { 40 } else { 24 });
        frame + rows.sum::<i32>() + if more > 0 { 24 } else { 0 }
    }

    fn label_size(self, edge: &EdgeView) -> (i32, i32) {
        let is_way_in = edge.from == 0 && !edge.names.is_empty();
        let letters = if is_way_in { WAY_LETTERS } else { edge.names.join(", ").chars().count() };
        let text = letters.min(32) as i32 * 27 / 4;
        match self {
            _ if edge.kind == EdgeKind::Selector => (0, 0),
            Self::Full => ((text + 22).clamp(62, 116), 84),
            Self::Compact if edge.kind == EdgeKind::Call => (60, 62),
            Self::Compact => ((text + 6).clamp(50, 100), 84),
            Self::Phone if is_way_in => (2 * (text + 14), 44),
            Self::Phone => (184, 44),
        }
    }
}

/// All that decides where the cards stand.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    form: Form,
    cards: Vec<Card>,
    edges: Vec<Edge>,
    card_keys: Vec<SmolStr>,
    edge_keys: Vec<SmolStr>,
}

/// Returns the indexes of the cards that the compact form folds: those that no request reaches.
/// Without a known call on the users' path, that says too little, and none folds.
pub fn foldable(view: &AppView, form: Form) -> Vec<usize> {
    let reached = view.reached();
    let has_call = view.edges.iter().any(|it| it.kind == EdgeKind::Call && reached[it.from]);
    (0..reached.len()).filter(|at| form == Form::Compact && has_call && !reached[*at]).collect()
}

impl Plan {
    pub fn of(view: &AppView, form: Form, is_folded: bool) -> Self {
        let folded = if is_folded { foldable(view, form) } else { Vec::new() };
        let shown: Vec<usize> = (0..view.cards.len()).filter(|at| !folded.contains(at)).collect();
        let mut cards = Vec::new();
        let mut card_keys = Vec::new();
        for card in shown.iter().map(|at| &view.cards[*at]) {
            let is_start = card.kind == CardKind::Users;
            let group = view.cards.iter().position(|it| it.namespace == card.namespace);
            cards.push(Card {
                width: form.card_width(card),
                height: form.card_height(card),
                group: group.filter(|_| !is_start),
                is_start,
            });
            card_keys.push(card.key.clone());
        }
        let mut edges = Vec::new();
        let mut edge_keys = Vec::new();
        for edge in &view.edges {
            let Ok(from) = shown.binary_search(&edge.from) else { continue };
            let Ok(to) = shown.binary_search(&edge.to) else { continue };
            let (label_width, label_height) = form.label_size(edge);
            let weight = if edge.is_optional { 2 } else { 3 };
            edges.push(Edge { from, to, weight, label_width, label_height });
            edge_keys.push(edge.key.clone());
        }
        Self { form, cards, edges, card_keys, edge_keys }
    }

    /// Lays the diagram out for the usual width of its form, so that a resize only scales it.
    pub fn place(&self) -> Geometry {
        let (direction, width) = match self.form {
            Form::Full => (Direction::Right, 1020),
            Form::Compact => (Direction::Right, 680),
            Form::Phone => (Direction::Down, 362),
        };
        Geometry {
            layout: app_layout::layout(&self.cards, &self.edges, direction, width),
            card_keys: self.card_keys.clone(),
            edge_keys: self.edge_keys.clone(),
            form: self.form,
        }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub struct Geometry {
    layout: Layout,
    form: Form,
    pub card_keys: Vec<SmolStr>,
    pub edge_keys: Vec<SmolStr>,
}

/// An edge as SVG paths and CSS.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Wire {
    pub path: String,
    pub return_path: String,
    pub label_style: String,
    /// Where the line heads at its label: `right`, `left` or `down`.
    pub heading: &'static str,
    /// The time that a dot takes along it.
    pub millis: i32,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Zoom {
    /// The whole diagram, unless it is a phone's or would be tiny.
    Readable,
    Whole,
    Scale(f64),
}

impl Zoom {
    pub fn step(scale: f64, is_closer: bool) -> Self {
        let scale = if is_closer { scale * ZOOM_STEP } else { scale / ZOOM_STEP };
        Self::Scale(scale.clamp(SCALE_MIN, SCALE_MAX))
    }
}

fn style(Rect { x, y, width, height }: &Rect) -> String {
    format!("left:{x}px;top:{y}px;width:{width}px;height:{height}px")
}

fn heading(Route { points, label }: &Route) -> &'static str {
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
    fn rect(&self, key: &str) -> Option<&Rect> {
        self.layout.cards.get(self.card_keys.iter().position(|it| it == key)?)
    }

    pub fn card_style(&self, key: &str) -> String {
        self.rect(key).map(style).unwrap_or_default()
    }

    pub fn wire(&self, key: &str) -> Option<Wire> {
        let route = self.layout.routes.get(self.edge_keys.iter().position(|it| it == key)?)?;
        let length = |it: &[[i32; 2]]| (it[0][0] - it[1][0]).abs() + (it[0][1] - it[1][1]).abs();
        Some(Wire {
            path: route.path(),
            return_path: route.return_path(),
            label_style: style(&route.label),
            heading: heading(route),
            millis: 700 + 5 * route.points.windows(2).map(length).sum::<i32>(),
        })
    }

    /// Returns the scale on a stage of this width and height.
    pub fn scale(&self, zoom: Zoom, (width, height): (f64, f64)) -> f64 {
        let across = (width - 2.0 * MARGIN) / f64::from(self.layout.width.max(1));
        let down = (height - 2.0 * MARGIN) / f64::from(self.layout.height.max(1));
        match zoom {
            Zoom::Scale(scale) => scale,
            Zoom::Whole => across.min(down).clamp(SCALE_MIN, 1.0),
            Zoom::Readable if self.form == Form::Phone => across.clamp(READABLE_SCALE, 1.0),
            Zoom::Readable if across.min(down) < OVERVIEW_SCALE => READABLE_SCALE,
            Zoom::Readable => across.min(down).min(1.0),
        }
    }

    /// Returns whether the compact form should replace this one. A stage has no height until it
    /// is measured.
    pub fn is_too_large(&self, stage: (f64, f64)) -> bool {
        self.form == Form::Full && stage.1 > 0.0 && self.scale(Zoom::Whole, stage) < READABLE_SCALE
    }

    /// Returns the CSS variables that size the diagram.
    pub fn style(&self, scale: f64) -> String {
        let Layout { width, height, .. } = self.layout;
        format!("--width:{width}px;--height:{height}px;--scale:{scale:.3}")
    }

    /// Returns the scroll offsets that bring the users' card to the middle of a stage.
    pub fn start(&self, scale: f64, (width, height): (f64, f64)) -> (i32, i32) {
        let Some(users) = self.layout.cards.first() else { return (0, 0) };
        let left = f64::from(users.x + users.width / 2) * scale - width / 2.0;
        let top = f64::from(users.y + users.height / 2) * scale - height / 2.0;
        (left as i32, top as i32)
    }

    /// Returns the key of the nearest card in the direction of an arrow key.
    pub fn neighbor(&self, key: &str, arrow: Arrow) -> Option<&SmolStr> {
        let from = self.rect(key)?;
        let distance = |to: &Rect| {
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
pub fn popover_style(anchor: stage::Rect, cards: &[stage::Rect], bounds: stage::Rect) -> String {
    let x = anchor.middle() - bounds.x;
    let top = cards.iter().map(|card| card.y).fold(anchor.y, f64::min) - bounds.y;
    let bottom = cards.iter().map(stage::Rect::bottom).fold(anchor.bottom(), f64::max) - bounds.y;
    match top > bounds.h - bottom {
        true => format!("--x:{x:.0}px;--gap:{:.0}px;--top:auto", bounds.h - top),
        false => format!("--x:{x:.0}px;--gap:{bottom:.0}px;--bottom:auto"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chain(length: usize, form: Form) -> Geometry {
        let card = CardView { kind: CardKind::Workload, ..CardView::default() };
        let edges = (1..length).map(|to| EdgeView { from: to - 1, to, ..EdgeView::default() });
        let view =
            AppView { cards: vec![card; length], edges: edges.collect(), ..AppView::default() };
        Plan::of(&view, form, false).place()
    }

    #[test]
    fn a_large_diagram_turns_compact_and_opens_whole() {
        let stage = (1040.0, 580.0);
        assert!(!chain(4, Form::Full).is_too_large(stage));
        assert!(chain(12, Form::Full).is_too_large(stage));
        let compact = chain(12, Form::Compact);
        assert!(f64::from(compact.layout.width) * compact.scale(Zoom::Readable, stage) < stage.0);
        assert!(chain(40, Form::Compact).scale(Zoom::Readable, stage) >= READABLE_SCALE);
    }

    #[test]
    fn a_popover_clears_its_cards() {
        let label = stage::Rect::new(300.0, 350.0, 60.0, 80.0);
        let cards = [stage::Rect::new(100.0, 300.0, 200.0, 180.0)];
        let style =
            |height| popover_style(label, &cards, stage::Rect::new(0.0, 50.0, 900.0, height));
        assert_eq!(style(800.0), "--x:330px;--gap:430px;--bottom:auto");
        assert_eq!(style(500.0), "--x:330px;--gap:250px;--top:auto");
    }
}
