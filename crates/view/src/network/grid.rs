//! The Network grid: column assignment and arrow key navigation.

use smol_str::SmolStr;

use super::NetworkView;

pub use crate::stage::roving::Direction;

/// Maximum number of columns. With more nodes, the last column holds the overflow.
const COLUMNS_MAX: usize = 5;

/// A pod's position: its row (0 for the clients), its column and its index in the cell.
pub type Place = (usize, usize, usize);

/// Returns the nodes that get their own column, in order: all of them if they fit, otherwise
/// preferring those in `preferred`.
pub fn columns(nodes: &[SmolStr], first: &[SmolStr]) -> Vec<SmolStr> {
    if nodes.len() <= COLUMNS_MAX {
        return nodes.to_vec();
    }
    let (wanted, others): (Vec<&SmolStr>, Vec<&SmolStr>) =
        nodes.iter().partition(|node| first.contains(node));
    let own: Vec<&SmolStr> = wanted.into_iter().chain(others).take(COLUMNS_MAX - 1).collect();
    nodes.iter().filter(|node| own.contains(node)).cloned().collect()
}

/// Returns the pod that Tab focuses: the last focused one if it still exists, otherwise the first.
pub fn settled(view: &NetworkView, last: Place) -> Place {
    let all = places(view);
    if all.contains(&last) { last } else { all.first().copied().unwrap_or_default() }
}

/// Returns the adjacent pod in `direction`, or the same pod at the edge.
pub fn moved(view: &NetworkView, from: Place, direction: Direction) -> Place {
    let all = places(view);
    let (row, column, place) = from;
    let next = match direction {
        Direction::Left => all.iter().rfind(|it| it.0 == row && it.1 < column),
        Direction::Right => all.iter().find(|it| it.0 == row && it.1 > column),
        Direction::Up => all.iter().rfind(|it| it.1 == column && (it.0, it.2) < (row, place)),
        Direction::Down => all.iter().find(|it| it.1 == column && (it.0, it.2) > (row, place)),
    };
    next.copied().unwrap_or_else(|| settled(view, from))
}

/// Returns the positions of all pods, row by row.
fn places(view: &NetworkView) -> Vec<Place> {
    let rows =
        [&view.callers].into_iter().chain(view.services.iter().map(|service| &service.cells));
    let cells = rows.enumerate().flat_map(|(row, cells)| {
        cells.iter().enumerate().map(move |(column, cell)| (row, column, cell.pods.len()))
    });
    cells.flat_map(|(row, column, pods)| (0..pods).map(move |at| (row, column, at))).collect()
}

#[cfg(test)]
mod tests {
    use super::super::{Cell, Spot};
    use super::*;
    use crate::pod::PodLook;
    use crate::subject::ObjectId;

    #[test]
    fn of_many_nodes_those_of_the_way_have_columns() {
        let nodes: Vec<SmolStr> = (1..=7).map(|n| format!("node-{n}").into()).collect();
        assert_eq!(columns(&nodes[..5], &[]), nodes[..5]);
        assert_eq!(columns(&nodes, &[]), nodes[..4]);
        let shown = columns(&nodes, &["node-7".into(), "node-5".into()]);
        assert_eq!(shown, ["node-1", "node-2", "node-5", "node-7"]);
    }

    #[test]
    fn arrows_go_by_row_and_column_and_stay_at_the_edge() {
        let spot = Spot {
            pod: ObjectId::pod("default", "web"),
            short: SmolStr::default(),
            node: SmolStr::default(),
            ip: SmolStr::default(),
            look: PodLook::Ready,
            slot: 0,
            got: 0,
            refused: None,
        };
        let cell = |pods| Cell { pods: vec![spot.clone(); pods], more: 0 };
        let mut view =
            NetworkView { callers: vec![cell(2), cell(0), cell(1)], ..Default::default() };
        view.callers[1].more = 3;
        let check = |from, direction, to| assert_eq!(moved(&view, from, direction), to);
        check((0, 0, 0), Direction::Right, (0, 2, 0));
        check((0, 0, 0), Direction::Down, (0, 0, 1));
        check((0, 2, 0), Direction::Left, (0, 0, 1));
        check((0, 2, 0), Direction::Down, (0, 2, 0));
        check((4, 1, 9), Direction::Up, (0, 0, 0));
        assert_eq!(settled(&view, (0, 2, 0)), (0, 2, 0));
        assert_eq!(settled(&view, (0, 1, 0)), (0, 0, 0), "there is no pod");
    }
}
