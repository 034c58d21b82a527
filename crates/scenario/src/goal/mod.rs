//! What a beat comes to: a state of the cluster, whoever brings it about.
//!
//! ```text
//! goal pod/default/web                                       it is there
//! goal no pod/default/web                                    it is not
//! goal 3 pod/default status.phase is Running                 so many are so
//! goal node/node-2 status.conditions[type=Ready].status is Unknown
//! goal etcd/master-2 role is leader                          a member of etcd
//! ```
//!
//! `objects` are those of Kubernetes, `members` those of etcd. Invariant: whether a goal is met
//! depends on the cluster alone, and never on what was typed.

mod members;
mod objects;

use super::Problem;
use super::words::Words;
use members::Members;
use objects::Objects;
use orrery_cluster::{Cluster, Places};

pub use objects::resource;

/// A state of the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal {
    /// How many there must be; at least one where nothing is said.
    count: Option<usize>,
    of: Of,
}

/// What is counted.
#[derive(Clone, PartialEq, Eq, Debug)]
enum Of {
    Objects(Objects),
    Members(Members),
}

impl Goal {
    /// Reads a goal of a cluster with these hosts, of which the word `goal` is taken.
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

    /// Whether it has come about.
    pub fn is_met(&self, cluster: &Cluster) -> bool {
        let found = match &self.of {
            Of::Objects(objects) => objects.count(cluster),
            Of::Members(members) => Some(members.count(cluster)),
        };
        found.is_some_and(|found| self.count.map_or(found > 0, |count| found == count))
    }

    /// Whether it is about members of etcd. These are quickly looked at, and what is to be seen of
    /// them may be over with the next message.
    pub fn is_of_members(&self) -> bool {
        matches!(self.of, Of::Members(_))
    }
}

/// Takes the word `is` behind a field.
fn take_is(words: &mut Words<'_>) -> Result<(), Problem> {
    let is = words.need("is")?;
    match is.text {
        "is" => Ok(()),
        _ => Err(is.problem("a field is followed by `is` and what must be in it")),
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
        check("pood/default/web", "1:1: \"pood/default/web\": there is no such kind");
        check("pod/a/b status.phase = Running", "followed by `is`");
        check("3", "is missing here");
        check("etcd/master-9", "1:1: \"etcd/master-9\": there is no such master");
        check("etcd/node-1", "there is no such master");
        check("etcd roll is leader", "1:6: \"roll\": a member of etcd has role,");
        check("2 etcd role is boss", "1:16: \"boss\": a role is leader,");
        check("etcd leader is x", "1:16: \"x\": there is no such master");
        check("etcd log[key=a].stored is yes", "1:27: \"yes\": this is true or false");
        check("etcd log[name=a].stored is true", "an entry is found by key=,");
        check("etcd log[key=a].gone is true", "of an entry there is stored,");
        check("etcd term is x", "not a number");
        check("etcd sends is MsgSnapp", "members send MsgPreVote,");
    }
}
