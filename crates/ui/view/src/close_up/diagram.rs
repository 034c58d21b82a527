//! The close-ups that show no single component: which one, and with which words.

use orrery_bundle::picture::{DIAGRAM_PREFIX, DIAGRAMS, diagram};
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DiagramKind {
    /// The states of pods over time.
    Timeline,
    /// The requests to the API server, in their order.
    Messages,
    /// The lookups and connections of pods and of the terminal, in their order.
    Calls,
    /// Objects, with what they own, select and name.
    Objects,
    /// What runs on each machine, and from which files.
    Machines,
}

impl DiagramKind {
    /// All kinds, in the order of [`DIAGRAMS`].
    pub const ALL: [Self; DIAGRAMS.len()] =
        [Self::Timeline, Self::Messages, Self::Calls, Self::Objects, Self::Machines];
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Diagram {
    pub kind: DiagramKind,
    /// What it adds, or what it is limited to.
    pub words: Vec<SmolStr>,
}

impl Diagram {
    pub const fn plain(kind: DiagramKind) -> Self {
        Self { kind, words: Vec::new() }
    }

    /// Returns the diagram that a value of `zoom` names.
    pub fn named(zoom: &str) -> Option<Self> {
        let (at, words) = diagram(zoom)?;
        let words = words.into_iter().map(SmolStr::from).collect();
        Some(Self { kind: DiagramKind::ALL[at], words })
    }

    /// Returns the value of `zoom` that opens it.
    pub fn name(&self) -> String {
        let name = DIAGRAMS[self.kind as usize].0;
        let slash = if self.words.is_empty() { "" } else { "/" };
        format!("{DIAGRAM_PREFIX}{name}{slash}{}", self.words.join(","))
    }

    pub fn has(&self, word: &str) -> bool {
        self.words.iter().any(|it| it == word)
    }

    /// Returns the values of a word that ends in a colon.
    pub fn values(&self, word: &str) -> Vec<&str> {
        self.words.iter().filter_map(|it| it.strip_prefix(word)).collect()
    }

    /// Returns the kinds of object that it is limited to, in lower case, each with its name or `*`.
    pub fn kinds(&self) -> Vec<(&str, &str)> {
        let own = DIAGRAMS[self.kind as usize].1;
        let others = self.words.iter().filter(|it| !own.contains(&it.as_str()));
        others.map(|it| it.split_once(':').unwrap_or((it, "*"))).collect()
    }
}

/// How a part of a diagram compares with the moment at which the diagram begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Presence {
    Kept,
    New,
    Gone,
}

/// Returns whether a name is the pattern, or begins like one that ends in `*`.
pub fn is_named(name: &str, pattern: &str) -> bool {
    pattern.strip_suffix('*').map_or(name == pattern, |start| name.starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_opens_its_diagram_with_known_words_only() {
        for zoom in ["diagram:calls", "diagram:machines/dir:/var/log,kernel", "diagram:objects/a"] {
            assert_eq!(Diagram::named(zoom).map(|it| it.name()).as_deref(), Some(zoom));
        }
        for name in ["", "call", "calls/dnss", "machines/node:", "objects/,a", "timeline/pod"] {
            assert_eq!(Diagram::named(&format!("diagram:{name}")), None, "{name}");
        }
        let objects = Diagram::named("diagram:objects/labels,role,pod:web-*").unwrap();
        assert_eq!(objects.kinds(), [("role", "*"), ("pod", "web-*")]);
    }
}
