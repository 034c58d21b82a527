//! Predictions: questions that are asked before a lesson step plays, and answered by the cluster.
//!
//! ```text
//! ask ? pod/default status.phase is Running      how many match when the step ends
//! ask pod/default/web spec.nodeName is ?         a field's value then
//! ask etcd/? role is leader                      the first member that matches then
//! ask seconds                                    how long the step takes
//! ask $ kubectl get pods -o name | wc -l         a command's output then
//! ```
//!
//! Invariant: no answer is written down; each is read from the simulation.

use super::tokens::Tokens;
use super::{Goal, ScriptError};
use orrery_cluster::{Cluster, Topology};

/// The largest number that a question about an etcd member can have as its answer.
const NUMBER_MAX: u32 = 5000;
/// The words that such a question can have as its answer, beside the members' names.
const MEMBER_WORDS: [&str; 6] =
    ["leader", "follower", "candidate", "pre-candidate", "true", "false"];
/// The answer if nothing matches, or a field is not set.
pub(crate) const NONE: &str = "none";

/// What a lesson step asks the learner to predict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Question {
    /// The number of matches of a goal.
    Count(Goal),
    /// The value of a goal's field.
    Value(Goal),
    /// The word that makes this goal on etcd members hold in place of its `?`.
    Member(String),
    /// The step's duration.
    Seconds,
    /// The output of a command line.
    Output(String),
}

impl Question {
    /// Parses the arguments of `ask`.
    pub(crate) fn parse(
        tokens: &mut Tokens<'_>,
        topology: &Topology,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        if let Some(line) = tokens.take_command() {
            return Ok(Self::Output(line.to_owned()));
        }
        let mut ahead = tokens.clone();
        let first = ahead.require("seconds, `$ COMMAND` or a goal with ?")?;
        if matches!(first.text, "seconds" | "?") {
            *tokens = ahead;
            let count = |tokens| Goal::parse(tokens, topology, is_custom).map(Self::Count);
            return if first.text == "?" { count(tokens) } else { Ok(Self::Seconds) };
        }
        let text = tokens.clone().take_rest();
        if first.text.starts_with("etcd") && text.matches('?').count() == 1 {
            let mut goals = member_goals(text, topology);
            tokens.take_rest();
            let error = || first.error("no word in place of ? makes this a goal");
            return goals.next().map(|_| Self::Member(text.to_owned())).ok_or_else(error);
        }
        match text.ends_with(" is ?") {
            true => Goal::parse(tokens, topology, is_custom).map(Self::Value),
            false => Err(first.error("put ? in place of the goal's count or value")),
        }
    }

    /// Reads the answer from the cluster; `None` for a duration or an output.
    pub(crate) fn read(&self, cluster: &Cluster) -> Option<String> {
        let found = match self {
            Self::Count(goal) => goal.matches(cluster).map(|count| count.to_string()),
            Self::Value(goal) => goal.value(cluster).filter(|value| !value.is_empty()),
            Self::Member(text) => member_goals(text, cluster.topology())
                .find_map(|(word, goal)| goal.is_met(cluster).then_some(word)),
            Self::Seconds | Self::Output(_) => return None,
        };
        Some(found.unwrap_or_else(|| NONE.to_owned()))
    }

    /// Returns whether a prediction agrees with the answer. A duration may be off by a fifth.
    pub fn accepts(&self, guess: &str, answer: &str) -> bool {
        let number = |text: &str| text.trim().parse::<f64>().ok();
        match (self, number(guess), number(answer)) {
            (Self::Seconds, Some(guess), Some(answer)) => (guess - answer).abs() <= answer / 5.0,
            (_, Some(guess), Some(answer)) => guess == answer,
            _ => guess.trim().eq_ignore_ascii_case(answer),
        }
    }
}

/// Returns each word that makes `text` a valid goal in place of its `?`, with that goal.
fn member_goals<'a>(
    text: &'a str,
    topology: &'a Topology,
) -> impl Iterator<Item = (String, Goal)> + 'a {
    let masters = topology.hosts().filter(|host| topology.is_master(*host));
    let names = masters.map(|host| topology.name(host).to_string());
    let words = names.chain(MEMBER_WORDS.map(str::to_owned));
    words.chain((0..=NUMBER_MAX).map(|number| number.to_string())).filter_map(move |word| {
        let line = text.replace('?', &word);
        let mut tokens = Tokens::of(0, &line);
        let goal = Goal::read(&mut tokens, topology).ok()?;
        tokens.end().ok().map(|()| (word, goal))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_may_be_off_by_a_fifth() {
        let accepted = ["239", "240", " 300 ", "360", "361", "soon", "NaN"]
            .map(|guess| Question::Seconds.accepts(guess, "300"));
        assert_eq!(accepted, [false, true, true, true, false, false, false]);
        let output = Question::Output(String::new());
        assert!(output.accepts("true", "True") && !output.accepts("299", "300"));
    }
}
