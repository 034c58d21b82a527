//! An iptables table: named chains of rules.
//!
//! As in the kernel, a jump is resolved when its rule is added, so a packet looks up no names.

use super::{Rule, Target};
use orrery_api::Str;
use orrery_sim::VecMap;

/// An iptables table.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    pub name: &'static str,
    /// The names of the built-in chains, which come first in `chains`.
    built_in: &'static [&'static str],
    chains: Vec<Chain>,
    /// The position of each chain in `chains`.
    positions: VecMap<Str, usize>,
}

#[derive(Clone, Default, PartialEq, Debug)]
struct Chain {
    rules: Vec<Rule>,
    /// For each rule, the position of the chain that it jumps to.
    jumps: Vec<Option<usize>>,
}

impl Table {
    pub(super) fn new(
        name: &'static str,
        built_in: &'static [&'static str],
        user_chains: &[&'static str],
    ) -> Self {
        let mut table = Self { name, built_in, chains: Vec::new(), positions: VecMap::new() };
        for chain in built_in.iter().chain(user_chains) {
            table.ensure_chain(chain);
        }
        table
    }

    /// Creates a chain unless it exists, and returns its position.
    pub(super) fn ensure_chain(&mut self, name: &str) -> usize {
        *self.positions.entry(name.into()).or_insert_with(|| {
            self.chains.push(Chain::default());
            self.chains.len() - 1
        })
    }

    /// Appends a rule to a chain.
    pub(super) fn add(&mut self, chain: &str, rule: Rule) {
        let jump = match &rule.target {
            Target::Chain(next) => Some(self.ensure_chain(next)),
            _ => None,
        };
        let at = self.ensure_chain(chain);
        self.chains[at].rules.push(rule);
        self.chains[at].jumps.push(jump);
    }

    /// Removes the rules of a chain, and returns them.
    pub(super) fn flush(&mut self, chain: &str) -> Vec<Rule> {
        let at = self.ensure_chain(chain);
        std::mem::take(&mut self.chains[at]).rules
    }

    /// Returns all chains in output order: built-in chains first, then the others by name.
    pub fn chains(&self) -> impl Iterator<Item = (&str, &[Rule])> {
        let user_chains = self.positions.iter().map(|(name, at)| (name.as_str(), *at));
        let user_chains = user_chains.filter(|(_, at)| *at >= self.built_in.len());
        let all = self.built_in.iter().copied().zip(0..).chain(user_chains);
        all.map(|(name, at)| (name, self.chains[at].rules.as_slice()))
    }

    /// Returns the rules of a chain.
    pub fn rules(&self, chain: &str) -> &[Rule] {
        self.positions.get(chain).map_or(&[], |at| &self.chains[*at].rules)
    }

    pub(super) fn is_built_in(&self, chain: &str) -> bool {
        self.built_in.contains(&chain)
    }

    /// Returns the position of the built-in chain of a hook.
    pub(super) fn hook(&self, name: &str) -> Option<usize> {
        self.built_in.iter().position(|it| *it == name)
    }

    /// Returns the rules of the chain at a position, each with the position that it jumps to.
    pub(super) fn rules_at(
        &self,
        at: Option<usize>,
    ) -> impl Iterator<Item = (&Rule, Option<usize>)> {
        let chain = at.map(|at| &self.chains[at]);
        let (rules, jumps) = chain.map_or((&[][..], &[][..]), |it| (&it.rules, &it.jumps));
        rules.iter().zip(jumps.iter().copied())
    }
}
