//! The mistakes that a lesson's author has foreseen, each with a sentence of its own.
//!
//! ```text
//! ### Fails 1 if configmap/default/settings     a goal holds
//! ### Fails 2 if found 404                      the check has found these words
//! ### Fails 1 if output immutable               the learner's last command has printed them
//! ```

use super::Reading;
use crate::tokens::Tokens;
use crate::{Goal, ScriptError};
use orrery_bundle::picture::find_words;
use orrery_cluster::Cluster;

/// Parses the arguments of a goal for the lesson's cluster.
pub(crate) type GoalParser<'a> = &'a dyn Fn(&mut Tokens<'_>) -> Result<Goal, ScriptError>;

/// One `### Fails N if …`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mistake {
    /// The index of the check that fails.
    pub check: usize,
    pub sign: Sign,
    pub sentence: String,
}

/// That by which a mistake is recognized.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Sign {
    State(Goal),
    Found(String),
    Output(String),
}

impl Sign {
    /// Parses what follows `if`.
    pub(crate) fn parse(
        tokens: &mut Tokens<'_>,
        parse_goal: GoalParser<'_>,
    ) -> Result<Self, ScriptError> {
        let mut words = tokens.clone();
        match words.require("a condition")?.text {
            "found" => Ok(Self::Found(words.rest("a text")?.to_owned())),
            "output" => Ok(Self::Output(words.rest("a text")?.to_owned())),
            _ => {
                let goal = parse_goal(tokens)?;
                tokens.end()?;
                Ok(Self::State(goal))
            }
        }
    }

    /// Returns whether it is there, when a check has this `reading`, and the learner's last command
    /// this `output`.
    pub fn is_seen(&self, cluster: &Cluster, reading: &Reading, output: &str) -> bool {
        match (self, reading) {
            (Self::State(goal), _) => goal.is_met(cluster),
            (Self::Output(words), _) => find_words(output, words).is_some(),
            (Self::Found(words), Reading::Count(found, _)) => *words == found.to_string(),
            (Self::Found(words), Reading::Value(text) | Reading::Output(text)) => {
                find_words(text, words).is_some()
            }
            (Self::Found(_), Reading::Missing | Reading::Unavailable) => false,
        }
    }
}
