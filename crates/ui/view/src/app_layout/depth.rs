//! The call depth of each card, and the heaviest chain of calls.

use super::{Card, Edge, sort};

pub(super) struct Depths {
    /// By card. Only an edge that closes a cycle does not lead deeper.
    pub(super) of_card: Vec<usize>,
    /// The cards, with callers before their callees.
    pub(super) order: Vec<usize>,
    /// The edges of the heaviest chain, which begins at the start if there is one.
    pub(super) spine: Vec<usize>,
}

impl Depths {
    pub(super) fn of(cards: &[Card], edges: &[Edge]) -> Self {
        let mut calls = vec![Vec::new(); cards.len()];
        for (index, edge) in edges.iter().enumerate() {
            calls[edge.from].push(index);
        }
        for calls in &mut calls {
            sort(calls, &|edge| -i64::from(edges[edge].weight));
        }
        let order = break_cycles(cards, edges, &mut calls);
        let mut of_card = vec![0; cards.len()];
        let mut is_reached: Vec<bool> = cards.iter().map(|card| card.is_start).collect();
        for &card in &order {
            for &edge in &calls[card] {
                let callee = edges[edge].to;
                of_card[callee] = of_card[callee].max(of_card[card] + 1);
                is_reached[callee] |= is_reached[card];
            }
        }
        // What users do not reach moves up to its callees.
        for &card in order.iter().rev().filter(|&&card| !is_reached[card]) {
            if let Some(nearest) = calls[card].iter().map(|&edge| of_card[edges[edge].to]).min() {
                of_card[card] = nearest - 1;
            }
        }
        let spine = heaviest_chain(cards, edges, &calls, &order);
        Self { of_card, order, spine }
    }
}

/// Removes from `calls` the edges that close a cycle, and returns the cards with callers first.
fn break_cycles(cards: &[Card], edges: &[Edge], calls: &mut [Vec<usize>]) -> Vec<usize> {
    let mut roots: Vec<usize> = (0..cards.len()).collect();
    sort(&mut roots, &|card| {
        if cards[card].is_start { -1 } else { edges.iter().any(|edge| edge.to == card).into() }
    });
    let mut is_open = vec![false; cards.len()];
    let mut is_done = vec![false; cards.len()];
    let mut followed = vec![0; cards.len()];
    let mut order = Vec::new();
    let mut stack = roots;
    stack.reverse();
    while let Some(&card) = stack.last() {
        is_open[card] = true;
        match calls[card].get(followed[card]).map(|&edge| edges[edge].to) {
            Some(callee) if is_open[callee] => {
                calls[card].remove(followed[card]);
            }
            Some(callee) => {
                followed[card] += 1;
                stack.push(callee);
            }
            None => {
                stack.pop();
                is_open[card] = false;
                if !is_done[card] {
                    is_done[card] = true;
                    order.push(card);
                }
            }
        }
    }
    order.reverse();
    order
}

fn heaviest_chain(
    cards: &[Card],
    edges: &[Edge],
    calls: &[Vec<usize>],
    order: &[usize],
) -> Vec<usize> {
    let mut weights = vec![0; cards.len()];
    let mut next = vec![None; cards.len()];
    for &card in order.iter().rev() {
        for &index in &calls[card] {
            let edge = &edges[index];
            // Of two equally heavy chains, the longer one wins.
            let weight = weights[edge.to] + u64::from(edge.weight) * 1024 + 1;
            if weight > weights[card] {
                weights[card] = weight;
                next[card] = Some(index);
            }
        }
    }
    let first = (0..cards.len()).rev().max_by_key(|&card| (cards[card].is_start, weights[card]));
    std::iter::successors(first.and_then(|card| next[card]), |&edge| next[edges[edge].to]).collect()
}
