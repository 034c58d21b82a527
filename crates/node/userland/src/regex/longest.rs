//! POSIX's leftmost-longest rule for alternations, on an engine that prefers the first branch.
//!
//! Each later branch gets a variant of the expression in which the branches before it cannot
//! match. Departure: a match is missed if it needs a later branch of two alternations at once, each
//! behind one that matches too.

use std::sync::OnceLock;

use super::Groups;

/// The maximum number of variants of one expression.
const VARIANTS_MAX: usize = 64;
/// An expression that matches nothing.
const NEVER: &str = r"\b\B";

/// The variants of an expression, compiled on first use.
#[derive(Clone, Debug)]
pub(super) struct Alternatives {
    flags: &'static str,
    /// The expression; empty if it has no alternation.
    source: String,
    /// The variants for a match at the start of a text, and for one after a character.
    compiled: [OnceLock<Vec<regex_lite::Regex>>; 2],
}

impl Alternatives {
    pub(super) fn new(flags: &'static str, source: &str) -> Self {
        let source = if source.contains('|') { source.to_owned() } else { String::new() };
        Self { flags, source, compiled: Default::default() }
    }

    /// Returns the longest match that starts where `first` does.
    pub(super) fn longest(&self, text: &str, first: Groups) -> Groups {
        let Some(found) = first[0].clone().filter(|_| !self.source.is_empty()) else {
            return first;
        };
        // The character before the match decides `^` and `\b`.
        let from = text[..found.start].char_indices().next_back().map(|(at, _)| at);
        let variants = self.compiled[usize::from(from.is_some())]
            .get_or_init(|| self.compile(if from.is_some() { "." } else { "" }));
        let from = from.unwrap_or(0);
        let mut end = found.end;
        let mut best = first;
        for captures in variants.iter().filter_map(|it| it.captures(&text[from..])) {
            let ranges = captures.iter().map(|it| it.map(|it| from + it.start()..from + it.end()));
            let mut groups: Groups = ranges.collect();
            if let Some(whole) = groups[0].as_mut().filter(|whole| whole.end > end) {
                (whole.start, end) = (found.start, whole.end);
                best = groups;
            }
        }
        best
    }

    fn compile(&self, before: &str) -> Vec<regex_lite::Regex> {
        let variant = |skipped: &Vec<usize>| {
            let mut source = self.source.clone();
            skipped.iter().rev().for_each(|at| source.insert_str(*at, NEVER));
            regex_lite::Regex::new(&format!(r"{}\A{before}(?:{source})", self.flags)).ok()
        };
        earlier_branches(&self.source).iter().filter_map(variant).collect()
    }
}

/// Returns, for each `|`, the starts of the branches before it in its alternation.
fn earlier_branches(source: &str) -> Vec<Vec<usize>> {
    let mut all = Vec::new();
    let mut open = vec![vec![0]];
    let mut brackets = 0;
    let mut bytes = source.bytes().enumerate();
    while let Some((at, byte)) = bytes.next().filter(|_| all.len() < VARIANTS_MAX) {
        match (byte, open.last_mut()) {
            (b'\\', _) => _ = bytes.next(),
            (b'[', _) => brackets += 1,
            (b']', _) => brackets -= 1,
            _ if brackets > 0 => {}
            (b'(', _) => open.push(vec![at + if source[at..].starts_with("(?:") { 3 } else { 1 }]),
            (b')', _) => _ = open.pop(),
            (b'|', Some(starts)) => {
                all.push(starts.clone());
                starts.push(at + 1);
            }
            _ => {}
        }
    }
    all
}
