//! The grid of nodes that gives the pods their largest cards. `style/tutorial.css` has the same
//! spacing.

use orrery_view::pod_card::{CardSize, Needs};

const NODE_GAP: f64 = 8.0;
const NODE_WIDTH_MIN: f64 = 104.0;
/// The width and the height that a node takes in addition to its pods.
const NODE_SIDES: f64 = 16.0;
const NODE_HEAD: f64 = 38.0;
const POD_GAP: f64 = 6.0;
/// The least width of a card with enlarged text.
const WIDE_CARD: f64 = 180.0;
/// The least width of a card that shows its pod's whole name.
const NAMED_CARD: f64 = 96.0;

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Grid {
    pub node_columns: usize,
    pub pod_columns: usize,
    pub pod_height: f64,
    pub size: CardSize,
}

impl Grid {
    /// Lays out nodes with these numbers of `pods`. If nothing fits, the densest grid scrolls.
    pub fn new(width: f64, height: f64, pods: &[usize], containers: usize) -> Self {
        let needs = Needs { containers, has_traffic: false };
        let cards = [
            (CardSize::Summary, WIDE_CARD, 1.4),
            (CardSize::Summary, WIDE_CARD, 1.2),
            (CardSize::Summary, WIDE_CARD, 1.0),
            (CardSize::Name, CardSize::Summary.min_width(), 1.25),
            (CardSize::Name, NAMED_CARD, 1.2),
            (CardSize::Name, NAMED_CARD, 1.0),
            (CardSize::Name, CardSize::Name.min_width(), 1.0),
            (CardSize::Tile, CardSize::Name.min_width(), 1.0),
            (CardSize::Tile, 18.0, 1.0),
        ];
        let most = columns(width, NODE_WIDTH_MIN, NODE_GAP).min(pods.len()).max(1);
        let mut grid = Self::default();
        for (size, pod_width, growth) in cards {
            let pod_height = (size.height(needs) * growth).floor();
            for node_columns in
                (1..=most).filter(|it| pods.len().is_multiple_of(*it) || *it == most)
            {
                let inside = (width + NODE_GAP) / node_columns as f64 - NODE_GAP - NODE_SIDES;
                let pod_columns = columns(inside, pod_width, POD_GAP).max(1);
                grid = Self { node_columns, pod_columns, pod_height, size };
                if inside >= pod_width && grid.height(pods) <= height {
                    return grid;
                }
            }
        }
        grid
    }

    fn height(self, pods: &[usize]) -> f64 {
        let row = |nodes: &[usize]| {
            let rows = nodes.iter().copied().fold(1, usize::max).div_ceil(self.pod_columns);
            NODE_HEAD + rows as f64 * (self.pod_height + POD_GAP) - POD_GAP + NODE_GAP
        };
        pods.chunks(self.node_columns).map(row).sum::<f64>() - NODE_GAP
    }

    /// Returns the custom properties that the stylesheet reads.
    pub fn style(self) -> String {
        let Self { node_columns, pod_columns, pod_height, .. } = self;
        format!("--nodes:{node_columns};--pods:{pod_columns};--pod-height:{pod_height:.0}px")
    }
}

fn columns(room: f64, width: f64, gap: f64) -> usize {
    ((room + gap) / (width + gap)) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shape(width: f64, height: f64, pods: &[usize]) -> (CardSize, usize, usize) {
        let grid = Grid::new(width, height, pods, 1);
        (grid.size, grid.node_columns, grid.pod_columns)
    }

    #[test]
    fn nodes_are_rows_beside_the_text_and_columns_in_a_sheet() {
        assert_eq!(shape(468.0, 540.0, &[1, 2, 2]), (CardSize::Summary, 1, 2));
        assert_eq!(shape(366.0, 135.0, &[1, 2, 2]), (CardSize::Name, 3, 1));
    }

    #[test]
    fn cards_shrink_until_every_pod_is_in_view() {
        assert_eq!(shape(468.0, 540.0, &[30]), (CardSize::Name, 1, 4));
        assert_eq!(shape(366.0, 135.0, &[10, 10, 10]), (CardSize::Tile, 3, 4));
        assert_eq!(shape(0.0, 0.0, &[]), (CardSize::Tile, 1, 1));
    }
}
