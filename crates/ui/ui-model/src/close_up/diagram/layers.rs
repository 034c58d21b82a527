//! Puts the vertices of a graph into layers, so that its edges lead one way and rarely cross.

use orrery_view::close_up::objects::Edge;
use orrery_view::order::sort_by_key;

/// The most layers. Later vertices share the last one.
const LAYERS_MAX: usize = 6;

/// A place in a layer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Slot {
    Vertex(usize),
    /// The edge with this index passes through.
    Passage(usize),
}

/// Returns the slots of each layer. Vertices without edges fill up at least `spread` layers.
pub(super) fn layers(count: usize, edges: &[Edge], spread: usize) -> Vec<Vec<Slot>> {
    let ranks = ranks(count, edges);
    let is_joined = |vertex: &usize| edges.iter().any(|it| it.from == *vertex || it.to == *vertex);
    let (joined, alone): (Vec<usize>, Vec<usize>) = (0..count).partition(is_joined);
    let mut all: Vec<Vec<Slot>> = vec![Vec::new(); LAYERS_MAX];
    joined.iter().for_each(|vertex| all[ranks[*vertex]].push(Slot::Vertex(*vertex)));
    for (index, edge) in edges.iter().enumerate() {
        (ranks[edge.from] + 1..ranks[edge.to])
            .for_each(|rank| all[rank].push(Slot::Passage(index)));
    }
    all.retain(|it| !it.is_empty());
    let forward = (1..all.len()).map(|at| (at, at - 1));
    let backward = (1..all.len()).rev().map(|at| (at - 1, at));
    for (moved, fixed) in forward.clone().chain(backward).chain(forward) {
        let fixed = all[fixed].clone();
        follow(&mut all[moved], &fixed, edges);
    }
    for vertex in alone {
        if all.len() < spread {
            all.push(Vec::new());
        }
        let emptiest = all.iter_mut().min_by_key(|it| it.len());
        emptiest.into_iter().for_each(|it| it.push(Slot::Vertex(vertex)));
    }
    all
}

/// Returns each vertex's layer: after those that lead to it, and close to those that it leads to.
fn ranks(count: usize, edges: &[Edge]) -> Vec<usize> {
    let mut ranks = vec![0; count];
    for _ in 0..LAYERS_MAX {
        for edge in edges {
            ranks[edge.to] = ranks[edge.to].max(ranks[edge.from] + 1).min(LAYERS_MAX - 1);
        }
    }
    for _ in 0..LAYERS_MAX {
        for vertex in 0..count {
            let next = edges.iter().filter(|it| it.from == vertex).map(|it| ranks[it.to]).min();
            ranks[vertex] = ranks[vertex].max(next.unwrap_or(0).saturating_sub(1));
        }
    }
    ranks
}

/// Orders a layer by the mean place of each slot's neighbors in the layer beside it.
fn follow(layer: &mut Vec<Slot>, fixed: &[Slot], edges: &[Edge]) {
    let is_on = |slot: Slot, index: usize| match slot {
        Slot::Vertex(vertex) => edges[index].from == vertex || edges[index].to == vertex,
        Slot::Passage(own) => own == index,
    };
    let before = layer.clone();
    sort_by_key(layer, |slot| {
        let is_neighbor =
            |at: &usize| (0..edges.len()).any(|it| is_on(*slot, it) && is_on(fixed[*at], it));
        let places: Vec<usize> = (0..fixed.len()).filter(is_neighbor).collect();
        let own = before.iter().position(|it| it == slot).unwrap_or(0);
        // Places count in thousandths of a layer, from the middle of each slot.
        let mean = (places.iter().sum::<usize>() * 1000).checked_div(places.len());
        mean.map_or((own * 1000 + 500) / before.len(), |it| (it + 500) / fixed.len())
    });
}

#[cfg(test)]
mod tests {
    use orrery_view::close_up::Presence;
    use orrery_view::close_up::objects::Relation;

    use super::Slot::{Passage, Vertex};
    use super::*;

    fn edges(all: &[(usize, usize)]) -> Vec<Edge> {
        let relation = Relation::Names;
        let presence = Presence::Kept;
        let edge = |&(from, to)| Edge { from, to, relation, label: "".into(), presence };
        all.iter().map(edge).collect()
    }

    #[test]
    fn edges_do_not_cross_and_a_long_one_gets_a_passage() {
        let crossed = layers(4, &edges(&[(0, 3), (1, 2)]), 1);
        assert_eq!(crossed, [[Vertex(0), Vertex(1)], [Vertex(3), Vertex(2)]]);
        let long = layers(3, &edges(&[(0, 1), (1, 2), (0, 2)]), 1);
        assert_eq!(long[1], [Vertex(1), Passage(2)]);
    }

    #[test]
    fn objects_that_own_each_other_are_all_placed() {
        assert_eq!(layers(3, &edges(&[(0, 1), (1, 0)]), 1).concat().len(), 3);
    }
}
