//! What a person can point at: an object, a component, a message, and where components live.
//!
//! Names are the identity here, as they are for `kubectl`: nothing in this file knows how the
//! engine numbers its hosts or its objects.

use std::fmt;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

/// An object of the API, named the way `kubectl` names it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct ObjectId {
    /// The kind, as in a manifest: `Deployment`.
    pub kind: SmolStr,
    /// The namespace; empty for kinds that have none.
    pub namespace: SmolStr,
    /// The name.
    pub name: SmolStr,
}

impl ObjectId {
    /// The object `kind` called `name` in `namespace` (empty for kinds without one).
    pub fn new(kind: &str, namespace: &str, name: &str) -> Self {
        Self { kind: kind.into(), namespace: namespace.into(), name: name.into() }
    }

    /// A node; nodes live in no namespace.
    pub fn node(name: &str) -> Self {
        Self::new("Node", "", name)
    }

    /// A pod.
    pub fn pod(namespace: &str, name: &str) -> Self {
        Self::new("Pod", namespace, name)
    }

    /// `deployment/web`: how a command line names it.
    pub fn slash(&self) -> String {
        format!("{}/{}", self.kind.to_ascii_lowercase(), self.name)
    }

    /// ` -n NAMESPACE` where a command line needs it, otherwise nothing.
    pub fn namespace_flag(&self) -> String {
        match self.namespace.as_str() {
            "" | "default" => String::new(),
            other => format!(" -n {other}"),
        }
    }
}

impl fmt::Display for ObjectId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.slash())
    }
}

/// A component of a host.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Part {
    /// The etcd member.
    Etcd,
    /// kube-apiserver.
    Apiserver,
    /// kube-scheduler.
    Scheduler,
    /// kube-controller-manager.
    Controllers,
    /// The kubelet; on a worker it stands for the whole node.
    Kubelet,
}

impl Part {
    /// The parts of a master that the stage draws, in the order in which it draws them.
    pub const MASTER: [Self; 4] = [Self::Etcd, Self::Apiserver, Self::Scheduler, Self::Controllers];

    /// The name of the program, as `ps` would print it.
    pub const fn program(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Apiserver => "kube-apiserver",
            Self::Scheduler => "kube-scheduler",
            Self::Controllers => "kube-controller-manager",
            Self::Kubelet => "kubelet",
        }
    }

    /// The name on the stage, where there is little room.
    pub const fn short(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Apiserver => "apiserver",
            Self::Scheduler => "scheduler",
            Self::Controllers => "controllers",
            Self::Kubelet => "kubelet",
        }
    }
}

/// Where a message starts or ends.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Place {
    /// A component of a host.
    Part(SmolStr, Part),
    /// The load balancer before the apiservers.
    Balancer,
    /// The person's terminal: where `kubectl` runs.
    Terminal,
}

impl Place {
    /// The component `part` of `host`.
    pub fn part(host: &str, part: Part) -> Self {
        Self::Part(host.into(), part)
    }

    /// `master-2/etcd`, `node-1`: short enough for a column of a list.
    pub fn label(&self) -> String {
        match self {
            Self::Part(host, Part::Kubelet) => host.to_string(),
            Self::Part(host, part) => format!("{host}/{}", part.short()),
            Self::Balancer => "balancer".to_string(),
            Self::Terminal => "kubectl".to_string(),
        }
    }
}

/// Which message is meant. What is under way is counted otherwise than what arrived, so that a bare
/// number would mean two messages.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum MessageId {
    /// One under way, by its number in the queue.
    UnderWay(u64),
    /// One that arrived or was lost, by the number of its record.
    Arrived(u64),
}

/// Anything a person can select.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Subject {
    /// An object of the API; nodes are objects too.
    Object(ObjectId),
    /// A component or another end of a wire.
    Place(Place),
    /// A message.
    Message(MessageId),
    /// A command and what came of it, by its number among all that were given.
    Command(u32),
    /// What a program asked of another, by the number of the record with which that begins.
    Request(u64),
    /// What the script of the session tells.
    Script,
}

impl Subject {
    /// The subject a person selects who clicks the host `name`.
    pub fn node(name: &str) -> Self {
        Self::Object(ObjectId::node(name))
    }

    /// `deployment/web`, `master-2/etcd`: short enough for a column of a list.
    pub fn label(&self) -> String {
        match self {
            Self::Object(id) => id.slash(),
            Self::Place(place) => place.label(),
            other => other.words(),
        }
    }

    /// How a document names it: `pod/default/web`, `node/node-1`, `etcd master-2`.
    pub fn words(&self) -> String {
        match self {
            Self::Object(ObjectId { kind, namespace, name }) => {
                let kind = kind.to_ascii_lowercase();
                match namespace.is_empty() {
                    true => format!("{kind}/{name}"),
                    false => format!("{kind}/{namespace}/{name}"),
                }
            }
            Self::Place(Place::Part(host, part)) => format!("{} {host}", part.program()),
            Self::Place(Place::Balancer) => "load-balancer".to_owned(),
            Self::Place(Place::Terminal) => "terminal".to_owned(),
            Self::Message(MessageId::UnderWay(number)) => format!("message {number}"),
            Self::Message(MessageId::Arrived(number)) => format!("record {number}"),
            Self::Command(number) => format!("command {number}"),
            Self::Request(number) => format!("request {number}"),
            Self::Script => "script".to_owned(),
        }
    }

    /// What [`Subject::words`] named. `kind` knows how a kind is written, whose letters are all
    /// small here.
    pub fn from_words(words: &str, kind: impl Fn(&str) -> Option<SmolStr>) -> Option<Self> {
        let (first, second) = words.split_once(' ').unwrap_or((words, ""));
        let part = Part::MASTER.into_iter().chain([Part::Kubelet]);
        if let Some(part) = part.into_iter().find(|part| part.program() == first) {
            return Some(Self::Place(Place::part(second, part)));
        }
        let mut parts = words.splitn(3, '/');
        match (first, parts.next(), parts.next(), parts.next()) {
            ("load-balancer", ..) => Some(Self::Place(Place::Balancer)),
            ("terminal", ..) => Some(Self::Place(Place::Terminal)),
            ("message", ..) => Some(Self::Message(MessageId::UnderWay(second.parse().ok()?))),
            ("record", ..) => Some(Self::Message(MessageId::Arrived(second.parse().ok()?))),
            ("script", ..) => Some(Self::Script),
            ("command", ..) => Some(Self::Command(second.parse().ok()?)),
            ("request", ..) => Some(Self::Request(second.parse().ok()?)),
            (_, Some(word), Some(name), None) => Some(ObjectId::new(&kind(word)?, "", name).into()),
            (_, Some(word), Some(namespace), Some(name)) => {
                Some(ObjectId::new(&kind(word)?, namespace, name).into())
            }
            _ => None,
        }
    }

    /// The object, when it is one.
    pub const fn object(&self) -> Option<&ObjectId> {
        match self {
            Self::Object(id) => Some(id),
            _ => None,
        }
    }
}

impl From<ObjectId> for Subject {
    fn from(id: ObjectId) -> Self {
        Self::Object(id)
    }
}

impl From<Place> for Subject {
    fn from(place: Place) -> Self {
        Self::Place(place)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objects_are_named_as_on_a_command_line() {
        let web = ObjectId::new("Deployment", "default", "web");
        assert_eq!(web.slash(), "deployment/web");
        assert_eq!(web.namespace_flag(), "");
        assert_eq!(ObjectId::pod("dev", "a").namespace_flag(), " -n dev");
        assert_eq!(ObjectId::node("node-1").namespace_flag(), "");
    }

    #[test]
    fn subjects_are_found_by_their_words() {
        let kind =
            |word: &str| ["Pod", "Node"].into_iter().find(|it| it.eq_ignore_ascii_case(word));
        let check = |subject: Subject, words: &str| {
            assert_eq!(subject.words(), words);
            let found = Subject::from_words(words, |word| kind(word).map(SmolStr::from));
            assert_eq!(found, Some(subject));
        };
        check(ObjectId::pod("default", "web-0").into(), "pod/default/web-0");
        check(Subject::node("node-1"), "node/node-1");
        check(Place::part("master-2", Part::Etcd).into(), "etcd master-2");
        check(Place::Balancer.into(), "load-balancer");
        check(Place::Terminal.into(), "terminal");
        check(Subject::Message(MessageId::Arrived(5)), "record 5");
        check(Subject::Message(MessageId::UnderWay(7)), "message 7");
        check(Subject::Command(3), "command 3");
        check(Subject::Request(914), "request 914");
        check(Subject::Script, "script");
        for odd in ["", "pod", "no/such/kind", "message x", "/"] {
            assert_eq!(
                Subject::from_words(odd, |word| kind(word).map(SmolStr::from)),
                None,
                "{odd}"
            );
        }
    }

    #[test]
    fn places_fit_a_column() {
        assert_eq!(Place::part("master-2", Part::Etcd).label(), "master-2/etcd");
        assert_eq!(Place::part("node-1", Part::Kubelet).label(), "node-1");
    }
}
