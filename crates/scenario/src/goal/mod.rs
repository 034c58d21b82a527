//! Lesson goals: conditions on the cluster state that complete a lesson step.
//!
//! ```text
//! goal pod/default/web                                       the pod exists
//! goal no pod/default/web                                    the pod does not exist
//! goal 3 pod/default status.phase is Running                 exactly three match
//! goal node/node-2 status.conditions[type=Ready].status is Unknown
//! goal etcd/master-2 role is leader                          an etcd member
//! ```
//!
//! `objects` handles Kubernetes objects and `members` etcd members. Invariant: whether a goal is
//! met depends only on the cluster state, never on the commands typed.

mod members;
mod objects;

use super::Problem;
use super::words::Words;
use members::Members;
use objects::Objects;
use orrery_cluster::{Cluster, Places};

pub use objects::resource;

/// A condition on the cluster state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal {
    /// The exact number of matches required; `None` means at least one.
    count: Option<usize>,
    of: Of,
}

/// The objects or members that a goal counts.
#[derive(Clone, PartialEq, Eq, Debug)]
enum Of {
    Objects(Objects),
    Members(Members),
}

impl Goal {
    /// Parses the arguments of `goal` for a cluster with this topology.
    pub fn read(words: &mut Words<'_>, places: &Places) -> Result<Self, Problem> {
        const OBJECT: &str = "an object, such as pod/default/web,";
        let mut word = words.need(OBJECT)?;
        let mut count = None;
        if word.text == "no" {
            count = Some(0);
        } else if word.text.starts_with(|c: char| c.is_ascii_digit()) {
            count = Some(word.number()?);
        }
        if count.is_some() {
            word = words.need(OBJECT)?;
        }
        let of = match word.text == "etcd" || word.text.starts_with("etcd/") {
            true => Of::Members(Members::read(word, words, places)?),
            false => Of::Objects(Objects::read(word, words)?),
        };
        Ok(Self { count, of })
    }

    pub fn is_met(&self, cluster: &Cluster) -> bool {
        let found = match &self.of {
            Of::Objects(objects) => objects.count(cluster),
            Of::Members(members) => Some(members.count(cluster)),
        };
        found.is_some_and(|found| self.count.map_or(found > 0, |count| found == count))
    }

    /// Returns whether the goal is about etcd members. Such goals are cheap to check and may hold
    /// only until the next message.
    pub fn is_of_members(&self) -> bool {
        matches!(self.of, Of::Members(_))
    }
}

/// Consumes the keyword `is` after a field.
fn take_is(words: &mut Words<'_>) -> Result<(), Problem> {
    let is = words.need("is")?;
    match is.text {
        "is" => Ok(()),
        _ => Err(is.problem("a field must be followed by `is` and a value")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::Config;

    #[test]
    fn mistakes_are_told_at_their_place() {
        let places = Places::new(&Config::teaching(1));
        let check = |text, expected| {
            let problem = Goal::read(&mut Words::of(1, text), &places).unwrap_err().to_string();
            assert!(problem.contains(expected), "{text}: {problem}");
        };
        check("", "1:1: an object");
        check("pood/default/web", "1:1: \"pood/default/web\": unknown kind");
        check("pod/a/b status.phase = Running", "followed by `is`");
        check("3", "is missing here");
        check("etcd/master-9", "1:1: \"etcd/master-9\": there is no such master");
        check("etcd/node-1", "there is no such master");
        check("etcd roll is leader", "1:6: \"roll\": a member of etcd has role,");
        check("2 etcd role is boss", "1:16: \"boss\": a role is leader,");
        check("etcd leader is x", "1:16: \"x\": there is no such master");
        check("etcd log[key=a].stored is yes", "1:27: \"yes\": expected true or false");
        check("etcd log[name=a].stored is true", "select an entry by key=,");
        check("etcd log[key=a].gone is true", "expected stored,");
        check("etcd term is x", "not a number");
        check("etcd sends is MsgSnapp", "members send MsgPreVote,");
    }
}
