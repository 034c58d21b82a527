//! The sizes of the App view's cards and labels, and the choice of the form that fits a box. The
//! heights here are those of `style/app-diagram.css`.
//!
//! Invariant: a [`Plan`] reads no pod and no rate, so a change of state moves no card.

use smol_str::SmolStr;

use super::geometry::{Geometry, MARGIN};
use super::{AppView, CardKind, CardView, ChipKind, EdgeKind, EdgeView};
use crate::app_layout::{self, Card, Direction, Edge};
use crate::focus::Focus;

/// The width below which a diagram runs from top to bottom.
const PHONE_WIDTH: i32 = 480;
/// The most cards for which the larger forms are tried.
const TRIED_CARDS_MAX: usize = 16;
/// The height of one row of cards above the nodes, and the least that further rows must leave.
const ROW_HEIGHT_MAX: i32 = 90;
const NODES_HEIGHT_MIN: i32 = 290;
/// The letters for which the users' way in has room. Its name changes with a load balancer's state.
const WAY_LETTERS: i32 = "NodePort 30000".len() as i32;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    /// Flat cards without pods, above the nodes.
    Nodes,
    Full,
    /// Narrow cards, and calls without their sources.
    Narrow,
    /// Also without chips, but for an autoscaler's.
    Compact,
    /// From top to bottom.
    Phone,
}

impl Form {
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Nodes => "nodes",
            Self::Full => "full",
            Self::Narrow => "narrow",
            Self::Compact => "compact",
            Self::Phone => "phone",
        }
    }

    /// Returns the indexes of the chips that a card shows, and the number of those behind its
    /// button. The table has all.
    pub fn chips(self, kinds: &[ChipKind]) -> (Vec<usize>, usize) {
        let all = 0..kinds.len();
        let room = match self {
            Self::Compact => {
                return (all.filter(|at| kinds[*at] == ChipKind::Autoscaler).take(1).collect(), 0);
            }
            Self::Nodes => 2,
            Self::Narrow => 3,
            Self::Full | Self::Phone => 5,
        };
        let shown = if kinds.len() > room { room - 1 } else { kinds.len() };
        (all.take(shown).collect(), kinds.len() - shown)
    }
}

/// One way to draw a plan.
#[derive(Clone, Copy)]
struct Attempt {
    form: Form,
    direction: Direction,
    /// The width of the box, without its margins.
    room: i32,
    /// The spare width that each card and each label gets.
    growth: i32,
    is_folded: bool,
}

fn letters(text: &str) -> i32 {
    text.chars().count().min(64) as i32
}

/// What decides the size of a card. Its texts are counted in letters.
#[derive(Clone, PartialEq, Debug)]
struct CardPlan {
    key: SmolStr,
    kind: CardKind,
    group: Option<usize>,
    name: i32,
    object_kind: i32,
    subtitle: i32,
    parts: i32,
    chips: Vec<ChipKind>,
    can_fold: bool,
}

impl CardPlan {
    fn size(&self, attempt: Attempt) -> (i32, i32) {
        let (shown, more) = attempt.form.chips(&self.chips);
        let chips: Vec<ChipKind> = shown.iter().map(|at| self.chips[*at]).collect();
        match attempt.form {
            _ if self.kind.is_users() && attempt.direction == Direction::Down => (200, 40),
            _ if self.kind.is_users() => (48, 60),
            Form::Nodes => self.flat_size(&chips, more > 0, attempt),
            form => {
                let has_tiles = matches!(self.kind, CardKind::Entry | CardKind::Workload);
                let rows = chips.iter().map(|chip| if chip.is_warning() { 40 } else { 24 });
                let rows = rows.sum::<i32>() + if more > 0 { 24 } else { 0 };
                (self.width(form) + attempt.growth, rows + if has_tiles { 94 } else { 52 })
            }
        }
    }

    fn width(&self, form: Form) -> i32 {
        match (form, self.kind) {
            (Form::Phone, _) => 256,
            (_, CardKind::Entry) if self.chips.is_empty() => (self.name * 8 + 30).clamp(92, 200),
            (Form::Full, _) => (self.name * 8 + 64).max(self.subtitle * 6 + 24).clamp(170, 320),
            _ => (self.name * 8 + 56).clamp(144, 240),
        }
    }

    fn flat_size(&self, chips: &[ChipKind], has_more: bool, attempt: Attempt) -> (i32, i32) {
        let chip_width = |chip: &ChipKind| match chip {
            ChipKind::Autoscaler => 370,
            ChipKind::Broken | ChipKind::NearMiss => 250,
            ChipKind::Attachment | ChipKind::Outside => 136,
        };
        let row = chips.iter().map(chip_width).sum::<i32>() + if has_more { 80 } else { 0 };
        let head = self.name.min(32) * 8 + self.object_kind * 7 + 30;
        let least = match self.kind {
            CardKind::Workload => (head + 28).max(204),
            CardKind::Entry => head.max(112),
            _ => head.max(160),
        };
        // The card that the users call shares its row with them.
        let most = if self.kind == CardKind::Workload { attempt.room } else { attempt.room - 160 };
        let width = least.max(row + 16).max(self.parts * 15 / 2 + 16).min(most.max(160));
        let rows = i32::from(self.parts > 0) + i32::from(!chips.is_empty());
        (width, 48 + 20 * rows)
    }
}

#[derive(Clone, PartialEq, Debug)]
struct EdgePlan {
    key: SmolStr,
    from: usize,
    to: usize,
    kind: EdgeKind,
    is_optional: bool,
    is_way_in: bool,
    letters: i32,
}

impl EdgePlan {
    fn of(edge: &EdgeView) -> Self {
        let is_way_in = edge.from == 0 && !edge.names.is_empty();
        Self {
            key: edge.key.clone(),
            from: edge.from,
            to: edge.to,
            kind: edge.kind,
            is_optional: edge.is_optional,
            is_way_in,
            letters: if is_way_in { WAY_LETTERS } else { letters(&edge.names.join(", ")) },
        }
    }

    fn label_size(&self, attempt: Attempt) -> (i32, i32) {
        let text = self.letters * 15 / 2;
        let width = match attempt.form {
            _ if self.kind == EdgeKind::Selector => return (0, 0),
            _ if attempt.direction == Direction::Down && self.is_way_in => return (240, 48),
            _ if attempt.direction == Direction::Down => return (184, 44),
            Form::Narrow | Form::Compact if self.kind == EdgeKind::Call => 54,
            _ if self.from == 0 => text.max(66),
            _ => (text + 14).clamp(54, 120),
        };
        (width + attempt.growth, if attempt.form == Form::Nodes { 60 } else { 72 })
    }
}

/// All that decides where the cards stand.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    shows_nodes: bool,
    cards: Vec<CardPlan>,
    edges: Vec<EdgePlan>,
}

impl Plan {
    pub fn of(view: &AppView, focus: &Focus) -> Self {
        let shows_nodes = view.shows_nodes(focus);
        // Above the nodes, a Service has a wire to each of its pods instead.
        let edges = view.edges.iter().filter(|it| !shows_nodes || it.kind != EdgeKind::Selector);
        let edges: Vec<EdgePlan> = edges.map(EdgePlan::of).collect();
        let reached = view.reached();
        // Without a known call on the users' path, being unreached says too little.
        let has_call = edges.iter().any(|it| it.kind == EdgeKind::Call && reached[it.from]);
        let card = |(at, card): (usize, &CardView)| {
            let chips: Vec<ChipKind> = card.chips.iter().map(|chip| chip.kind).collect();
            let is_needed = card.kind.is_users()
                || chips.iter().any(|chip| *chip <= ChipKind::Autoscaler)
                || edges.iter().any(|edge| edge.from == at || edge.to == at);
            let group = view.cards.iter().position(|it| it.namespace == card.namespace);
            CardPlan {
                key: card.key.clone(),
                kind: card.kind,
                group: group.filter(|_| !card.kind.is_users() && !shows_nodes),
                name: letters(&card.name),
                object_kind: card.object.as_ref().map_or(0, |it| letters(&it.kind)),
                subtitle: letters(&card.subtitle[0]),
                parts: card.asked_parts(focus).iter().map(|(_, text)| letters(text) + 2).sum(),
                chips,
                can_fold: if shows_nodes { !is_needed } else { has_call && !reached[at] },
            }
        };
        let cards = view.cards.iter().enumerate().map(card).collect();
        Self { shows_nodes, cards, edges }
    }

    /// Lays the diagram out in the richest form that fits a box. Text never shrinks: if no form
    /// fits, the lesser cards fold where `may_fold` allows it, and the diagram scrolls.
    pub fn place(&self, size: (f64, f64), may_fold: bool) -> Geometry {
        let room = size.0 as i32 - 2 * MARGIN;
        let height = size.1 as i32 - 2 * MARGIN;
        let form = if self.shows_nodes { Form::Nodes } else { Form::Compact };
        let plain =
            Attempt { form, direction: Direction::Right, room, growth: 0, is_folded: false };
        let down = Attempt { direction: Direction::Down, ..plain };
        if room < PHONE_WIDTH && !self.shows_nodes {
            return self.draw(Attempt { form: Form::Phone, ..down }).framed(size);
        }
        let (forms, height): (&[Form], i32) = match self.cards.len() {
            _ if self.shows_nodes => {
                (&[Form::Nodes], ROW_HEIGHT_MAX.max(height - NODES_HEIGHT_MIN))
            }
            ..=TRIED_CARDS_MAX => (&[Form::Full, Form::Narrow, Form::Compact], height),
            _ => (&[Form::Compact], height),
        };
        for &form in forms {
            let tight = self.draw(Attempt { form, ..plain });
            if tight.fits(room, height) {
                let grown = [40, 24, 10].into_iter();
                let mut grown = grown.map(|growth| self.draw(Attempt { form, growth, ..plain }));
                let roomy =
                    grown.find(|it| it.fits(room - it.outside_width(), tight.layout.height));
                return roomy.unwrap_or(tight).framed(size);
            }
        }
        let mut geometry = self.draw(Attempt { is_folded: may_fold, ..plain });
        if room < PHONE_WIDTH && geometry.layout.width > room {
            geometry = self.draw(Attempt { is_folded: may_fold, ..down });
        }
        geometry.foldable = self.cards.iter().filter(|card| card.can_fold).count();
        geometry.framed(size)
    }

    fn draw(&self, attempt: Attempt) -> Geometry {
        let is_shown = |at: &usize| !(attempt.is_folded && self.cards[*at].can_fold);
        let shown: Vec<usize> = (0..self.cards.len()).filter(is_shown).collect();
        let card = |at: &usize| {
            let (width, height) = self.cards[*at].size(attempt);
            Card { width, height, group: self.cards[*at].group, is_start: *at == 0 }
        };
        let cards: Vec<Card> = shown.iter().map(card).collect();
        let mut edges = Vec::new();
        let mut edge_keys = Vec::new();
        for edge in &self.edges {
            let Ok(from) = shown.binary_search(&edge.from) else { continue };
            let Ok(to) = shown.binary_search(&edge.to) else { continue };
            let (label_width, label_height) = edge.label_size(attempt);
            let weight = if edge.is_optional { 2 } else { 3 };
            edges.push(Edge { from, to, weight, label_width, label_height });
            edge_keys.push(edge.key.clone());
        }
        let mut layout = app_layout::layout(&cards, &edges, attempt.direction, attempt.room);
        if self.shows_nodes && layout.height <= ROW_HEIGHT_MAX {
            let is_loose = |at: usize| edges.iter().all(|edge| edge.from != at && edge.to != at);
            for (_, card) in layout.cards.iter_mut().enumerate().filter(|(at, _)| is_loose(*at)) {
                card.y = (layout.height - card.height) / 2;
            }
        }
        Geometry {
            layout,
            form: attempt.form,
            is_vertical: attempt.direction == Direction::Down,
            has_door: self.cards.first().is_some_and(|card| card.kind == CardKind::Users),
            outside: None,
            foldable: 0,
            card_keys: shown.iter().map(|at| self.cards[*at].key.clone()).collect(),
            edge_keys,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chain(workloads: usize, size: (f64, f64)) -> Geometry {
        let workload = CardView { kind: CardKind::Workload, ..CardView::default() };
        let cards = [vec![CardView::default()], vec![workload; workloads]].concat();
        let edges =
            (0..workloads).map(|from| EdgeView { from, to: from + 1, ..EdgeView::default() });
        let view = AppView { cards, edges: edges.collect(), ..AppView::default() };
        Plan::of(&view, &Focus::default()).place(size, true)
    }

    #[test]
    fn a_diagram_uses_the_width_and_then_gives_up_detail() {
        let laptop = (966.0, 344.0);
        let forms = [3, 4, 12].map(|workloads| chain(workloads, laptop).form);
        assert_eq!(forms, [Form::Full, Form::Narrow, Form::Compact]);
        assert!((850.0..=966.0).contains(&chain(3, laptop).size().0));
        assert_eq!(chain(3, (390.0, 500.0)).form, Form::Phone);
    }

    #[test]
    fn only_the_users_are_outside() {
        for size in [(966.0, 344.0), (390.0, 500.0)] {
            let geometry = chain(3, size);
            let outside = geometry.outside.unwrap();
            assert!(
                geometry.cards().map(|it| it.overlaps(&outside)).eq([true, false, false, false])
            );
        }
    }
}
