//! The nodes that get a column in a Service's close-up.

use smol_str::SmolStr;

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
