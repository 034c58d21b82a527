//! The marks with which an author overrides the rules for one block.

/// The marks of a block.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Marks {
    /// The block does not run.
    pub skip: bool,
    /// The block is meant to fail.
    pub fails: bool,
    /// The block runs in a cluster of its own.
    pub separate: bool,
    /// The block is part of the page's set-up script.
    pub setup: bool,
    /// The block is the file of this name.
    pub file: Option<String>,
    /// The words that are not marks.
    pub unknown: Vec<String>,
}

impl Marks {
    /// Parses marks that spaces or commas separate, such as `fails file=pod.yaml`.
    pub fn parse(text: &str) -> Self {
        let mut marks = Self::default();
        for word in text.split(|c: char| c.is_whitespace() || c == ',') {
            match word {
                "" => {}
                "skip" => marks.skip = true,
                "fails" => marks.fails = true,
                "separate" => marks.separate = true,
                "setup" => marks.setup = true,
                _ => match word.strip_prefix("file=").map(|name| name.trim_matches(['"', '\''])) {
                    Some(name) if !name.is_empty() => marks.file = Some(name.to_owned()),
                    _ => marks.unknown.push(word.to_owned()),
                },
            }
        }
        marks
    }
}
