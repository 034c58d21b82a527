//! The marks with which an author overrides the rules for one block.

use std::time::Duration;

use orrery_terminal::SHELLS_MAX;
use orrery_userland::shell::parse_duration;

use crate::prose::WAIT_MAX;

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
    /// The time that passes before the block, in a run without a reader.
    pub wait: Option<Duration>,
    /// The machine on which the block runs.
    pub host: Option<String>,
    /// The endless loops of earlier blocks end before this one.
    pub stop: bool,
    /// Every line of the block is typed.
    pub exec: bool,
    /// Ctrl+C precedes the block.
    pub interrupt: bool,
    /// The number of the shell in which the block runs.
    pub terminal: Option<u8>,
    /// The block runs only when the reader presses its own button.
    pub optional: bool,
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
                "stop" => marks.stop = true,
                "exec" => marks.exec = true,
                "interrupt" => marks.interrupt = true,
                "optional" => marks.optional = true,
                _ if marks.set(word).is_some() => {}
                _ => marks.unknown.push(word.to_owned()),
            }
        }
        marks
    }

    /// Takes a mark that has a value, if it is valid.
    fn set(&mut self, word: &str) -> Option<()> {
        let (name, value) = word.split_once('=')?;
        let value = Some(value.trim_matches(['"', '\''])).filter(|it| !it.is_empty())?;
        match name {
            "file" => self.file = Some(value.to_owned()),
            "on" => self.host = Some(value.to_owned()),
            "terminal" => {
                self.terminal = Some(value.parse().ok().filter(|it| (1..=SHELLS_MAX).contains(it))?)
            }
            "wait" => self.wait = Some(parse_duration(value).filter(|it| *it <= WAIT_MAX)?),
            _ => return None,
        }
        Some(())
    }
}
