//! The places of the pods on a node.
//!
//! Invariant: a pod keeps its seat until the number of seats changes. That number follows the
//! wanted pods, with room for a rollout, so it does not change while pods come and go.

use crate::pod::PodId;

/// The numbers of seats to choose from. There are few, so that most scaling keeps the pods' size.
const COUNTS: [usize; 9] = [3, 4, 6, 12, 20, 32, 48, 72, 112];

/// What the number of seats on every node depends on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Demand {
    /// The pods that all workloads want.
    pub wanted: usize,
    /// The pods that the largest workload wants. A rollout can double them.
    pub largest: usize,
    pub nodes: usize,
    /// The pods on the fullest node.
    pub fullest: usize,
    pub is_rolling: bool,
    /// Whether the pods are cards, which need the room of any spare seat.
    pub has_cards: bool,
}

impl Demand {
    /// Returns the number of seats, given the number so far.
    pub fn seats(self, before: usize) -> usize {
        let share = |pods: usize| pods.div_ceil(self.nodes.max(1));
        let planned = match self.has_cards {
            true => share(self.wanted).clamp(1, 4),
            false => round_up(share(self.wanted) + share(self.largest)),
        };
        if self.fullest <= planned && !self.is_rolling {
            planned
        } else if self.fullest <= before.max(planned) {
            before.max(planned)
        } else if self.has_cards && self.fullest <= 4 {
            self.fullest
        } else {
            round_up(self.fullest.max(share(self.wanted))).max(self.fullest)
        }
    }
}

fn round_up(seats: usize) -> usize {
    COUNTS.into_iter().find(|count| *count >= seats).unwrap_or(COUNTS[COUNTS.len() - 1])
}

/// Returns `count` seats with `pods` on them. A new pod takes the first free one.
pub fn assign(before: &[Option<PodId>], pods: &[PodId], count: usize) -> Vec<Option<PodId>> {
    let count = count.max(pods.len());
    let staying = before.iter().map(|seat| seat.clone().filter(|pod| pods.contains(pod)));
    let mut seats: Vec<Option<PodId>> = staying.collect();
    if seats.len() != count {
        seats.retain(Option::is_some);
        seats.resize(count, None);
    }
    let new = pods.iter().filter(|pod| !before.iter().flatten().any(|it| it == *pod));
    for (seat, pod) in seats.iter_mut().filter(|seat| seat.is_none()).zip(new) {
        *seat = Some(pod.clone());
    }
    seats
}

#[cfg(test)]
mod tests {
    use super::*;

    fn demand(wanted: usize, fullest: usize) -> Demand {
        Demand { wanted, largest: wanted, nodes: 3, fullest, ..Demand::default() }
    }

    fn pods(names: &str) -> Vec<PodId> {
        names.split(' ').map(|name| PodId(name.into())).collect()
    }

    #[test]
    fn the_seats_are_chosen_once_and_hold_every_old_and_new_pod() {
        for wanted in 1..=150 {
            let seats = demand(wanted, 0).seats(3);
            for fullest in 0..=2 * wanted.div_ceil(3) {
                assert_eq!(demand(wanted, fullest).seats(seats), seats, "{fullest} of {wanted}");
            }
        }
    }

    #[test]
    fn scaling_down_changes_the_size_once() {
        assert_eq!([34, 20, 4, 3].map(|fullest| demand(3, fullest).seats(72)), [72, 72, 72, 3]);
    }

    #[test]
    fn a_crowded_node_gets_a_seat_for_every_pod() {
        assert_eq!(demand(30, 30).seats(20), 32);
        assert_eq!(demand(1_000_000, 250).seats(112), 250);
    }

    #[test]
    fn a_pod_keeps_its_seat_when_others_come_and_go() {
        let first = assign(&[], &pods("m n o"), 4);
        let second = assign(&first, &pods("a b m o"), 4);
        assert_eq!(second.into_iter().flatten().collect::<Vec<_>>(), pods("m a o b"));
    }
}
