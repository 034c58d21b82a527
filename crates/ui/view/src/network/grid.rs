//! The layout of a Service's close-up: the nodes that get a column, and the wires between its rows.

use smol_str::SmolStr;

use super::{Cell, NetworkView};

/// Maximum number of columns. With more nodes, the last column holds the overflow.
const COLUMNS_MAX: usize = 5;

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

/// The wires between two rows, as SVG paths in which each column is 100 by 100.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wires {
    pub all: String,
    /// The way of the selected request; may be empty.
    pub taken: String,
}

impl Wires {
    /// Connects each client to the rules of its own node.
    pub fn from_clients(view: &NetworkView) -> Self {
        let to_rules = |at: (usize, usize)| wire(pod_x(&view.clients, at), column_x(at.0));
        let taken = view.path.as_ref().and_then(|path| path.client).map(to_rules);
        Self {
            all: positions(&view.clients).map(to_rules).collect(),
            taken: taken.unwrap_or_default(),
        }
    }

    /// Connects the rules of every node to every endpoint.
    pub fn to_endpoints(view: &NetworkView) -> Self {
        let from_rules = |column, at| wire(column_x(column), pod_x(&view.endpoints, at));
        let to_pod = |at| (0..view.columns.len()).map(move |column| from_rules(column, at));
        let taken = view.path.as_ref().and_then(|path| Some(from_rules(path.from?, path.target?)));
        Self {
            all: positions(&view.endpoints).flat_map(to_pod).collect(),
            taken: taken.unwrap_or_default(),
        }
    }
}

/// Returns the column of each pod, and its index in the cell.
fn positions(cells: &[Cell]) -> impl Iterator<Item = (usize, usize)> {
    let cells = cells.iter().enumerate();
    cells.flat_map(|(column, cell)| (0..cell.pods.len()).map(move |index| (column, index)))
}

const fn column_x(column: usize) -> usize {
    column * 100 + 50
}

/// Returns the middle of a pod's equal share of its cell, which takes nine tenths of the column.
fn pod_x(cells: &[Cell], (column, index): (usize, usize)) -> usize {
    let pods = cells.get(column).map_or(1, |cell| cell.pods.len().max(1));
    column * 100 + 5 + (index * 90 + 45) / pods
}

fn wire(from: usize, to: usize) -> String {
    format!("M{from} 0V50H{to}V100")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn preferred_nodes_get_columns_when_not_all_fit() {
        let nodes: Vec<SmolStr> = (1..=7).map(|n| format!("node-{n}").into()).collect();
        assert_eq!(columns(&nodes[..5], &[]), nodes[..5]);
        assert_eq!(columns(&nodes, &[]), nodes[..4]);
        let shown = columns(&nodes, &["node-7".into(), "node-5".into()]);
        assert_eq!(shown, ["node-1", "node-2", "node-5", "node-7"]);
    }
}
