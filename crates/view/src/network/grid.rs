//! The Network grid: column assignment and arrow key navigation.

use smol_str::SmolStr;

use super::NetworkView;

pub use crate::stage::roving::Direction;

/// Maximum number of columns. With more nodes, the last column holds the overflow.
const COLUMNS_MAX: usize = 5;

/// A pod's position: its row (0 for the clients), its column and its index in the cell.
pub type GridPosition = (usize, usize, usize);

/// Returns the nodes that get their own column, in order: all of them if they fit, otherwise
/// preferring those in `preferred`.
pub fn columns(nodes: &[SmolStr], preferred: &[SmolStr]) -> Vec<SmolStr> {
    if nodes.len() <= COLUMNS_MAX {
        return nodes.to_vec();
    }
    let (prioritized, others): (Vec<&SmolStr>, Vec<&SmolStr>) =
        nodes.iter().partition(|node| preferred.contains(node));
    let chosen: Vec<&SmolStr> =
        prioritized.into_iter().chain(others).take(COLUMNS_MAX - 1).collect();
    nodes.iter().filter(|node| chosen.contains(node)).cloned().collect()
}

/// Returns the pod that Tab focuses: the last focused one if it still exists, otherwise the first.
pub fn tab_stop(view: &NetworkView, last: GridPosition) -> GridPosition {
    let all = positions(view);
    if all.contains(&last) { last } else { all.first().copied().unwrap_or_default() }
}

/// Returns the adjacent pod in `direction`, or the same pod at the edge.
pub fn adjacent(view: &NetworkView, from: GridPosition, direction: Direction) -> GridPosition {
    let all = positions(view);
    let (row, column, index) = from;
    let next = match direction {
        Direction::Left => all.iter().rfind(|it| it.0 == row && it.1 < column),
        Direction::Right => all.iter().find(|it| it.0 == row && it.1 > column),
        Direction::Up => all.iter().rfind(|it| it.1 == column && (it.0, it.2) < (row, index)),
        Direction::Down => all.iter().find(|it| it.1 == column && (it.0, it.2) > (row, index)),
    };
    next.copied().unwrap_or_else(|| tab_stop(view, from))
}

/// Returns the positions of all pods, row by row.
fn positions(view: &NetworkView) -> Vec<GridPosition> {
    let rows =
        [&view.clients].into_iter().chain(view.services.iter().map(|service| &service.cells));
    let cells = rows.enumerate().flat_map(|(row, cells)| {
        cells.iter().enumerate().map(move |(column, cell)| (row, column, cell.pods.len()))
    });
    cells.flat_map(|(row, column, pods)| (0..pods).map(move |at| (row, column, at))).collect()
}

#[cfg(test)]
mod tests {
    use super::super::{Cell, GridPod};
    use super::*;
    use crate::pod::PodDisplayState;
    use crate::subject::ObjectId;

    #[test]
    fn preferred_nodes_get_columns_when_not_all_fit() {
        let nodes: Vec<SmolStr> = (1..=7).map(|n| format!("node-{n}").into()).collect();
        assert_eq!(columns(&nodes[..5], &[]), nodes[..5]);
        assert_eq!(columns(&nodes, &[]), nodes[..4]);
        let shown = columns(&nodes, &["node-7".into(), "node-5".into()]);
        assert_eq!(shown, ["node-1", "node-2", "node-5", "node-7"]);
    }

    #[test]
    fn arrows_move_by_row_and_column_and_stop_at_the_edge() {
        let pod = GridPod {
            pod: ObjectId::pod("default", "web"),
            short_name: SmolStr::default(),
            node: SmolStr::default(),
            ip: SmolStr::default(),
            state: PodDisplayState::Ready,
            slot: 0,
            received: 0,
            blocked_client: None,
        };
        let cell = |pods| Cell { pods: vec![pod.clone(); pods], more: 0 };
        let mut view =
            NetworkView { clients: vec![cell(2), cell(0), cell(1)], ..Default::default() };
        view.clients[1].more = 3;
        let check = |from, direction, to| assert_eq!(adjacent(&view, from, direction), to);
        check((0, 0, 0), Direction::Right, (0, 2, 0));
        check((0, 0, 0), Direction::Down, (0, 0, 1));
        check((0, 2, 0), Direction::Left, (0, 0, 1));
        check((0, 2, 0), Direction::Down, (0, 2, 0));
        check((4, 1, 9), Direction::Up, (0, 0, 0));
        assert_eq!(tab_stop(&view, (0, 2, 0)), (0, 2, 0));
        assert_eq!(tab_stop(&view, (0, 1, 0)), (0, 0, 0), "there is no pod");
    }
}
