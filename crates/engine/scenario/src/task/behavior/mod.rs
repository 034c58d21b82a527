//! A draft's goals about what the cluster does.
//!
//! `access` asks what a subject may do, `connections` which pods reach each other, `services` and
//! `routes` where a request ends, and `own_checks` repeats the teacher's own tests.
//!
//! Invariant: each such goal has been tried on the teacher's cluster. If none can be, the object's
//! fields are the goals.

mod access;
mod connections;
mod own_checks;
mod routes;
mod services;

use super::outcomes::{Change, DraftGoal};
use super::{CHECKS_MAX, Probe, Typed};
use orrery_api::{Object, Resource, Value};
use orrery_cluster::Session;

/// The teacher's cluster, before and after the solution.
#[derive(Clone, Copy)]
pub(super) struct Comparison<'a> {
    pub start: &'a Session,
    pub solved: &'a Session,
}

/// The goals that test one object's behavior.
#[derive(Default)]
pub(super) struct Tested {
    pub goals: Vec<DraftGoal>,
    /// The keys of the fields that need no goal besides.
    pub keys: Vec<&'static str>,
}

impl Comparison<'_> {
    /// Returns the goals for the solution's changes; more than [`CHECKS_MAX`] if there are more.
    pub(super) fn goals(self, changes: &[Change], typed: &Typed) -> Vec<DraftGoal> {
        let access = self.access(changes);
        let connections = self.connections(changes);
        let is_covered = |change: &&Change| {
            access::is_about(change) && !access.is_empty()
                || connections::is_about(change) && !connections.is_empty()
        };
        let others = changes.iter().filter(|it| !is_covered(it));
        let others = others.flat_map(|change| change.goals(self.tested(change), typed));
        let mut goals: Vec<DraftGoal> = others.take(CHECKS_MAX + 1).collect();
        goals.extend(access);
        goals.extend(connections);
        goals
    }

    fn tested(self, change: &Change) -> Tested {
        match (change.kind(), &change.new) {
            ("Service", Some(service)) => self.service(change, service),
            ("Ingress", Some(ingress)) => self.routes(ingress),
            _ => Tested::default(),
        }
    }

    /// Returns the goal that a command succeeds, if it does so after the solution.
    fn tried(self, line: String, name: [String; 2]) -> Option<DraftGoal> {
        let condition = format!("$ {line}");
        self.succeeds(&line).then_some(DraftGoal { condition, name })
    }

    fn succeeds(self, line: &str) -> bool {
        Probe::start(self.solved, line).finish().0
    }

    /// Returns the address of a node.
    fn node_address(self) -> Option<String> {
        let node = all(self.solved, Resource::NODES).pop()?;
        let addresses = node.at("status").at("addresses").items();
        let internal = addresses.iter().find(|it| it.at("type").text() == "InternalIP")?;
        Some(internal.at("address").text().to_owned())
    }
}

fn all(session: &Session, resource: Resource) -> Vec<Value> {
    let objects = session.cluster().collection(resource).into_iter().flat_map(|all| all.iter());
    objects.map(Object::to_value).collect()
}

/// Returns the command line that runs `command` in a new pod.
fn in_new_pod(namespace: &str, labels: &str, command: &str) -> String {
    let labels = if labels.is_empty() { String::new() } else { format!(" --labels={labels}") };
    format!(
        "kubectl run check -n {namespace}{labels} --image=busybox --restart=Never --rm -i --quiet \
         -- {command}"
    )
}

/// Returns a text as one word of a command line.
fn word(text: &str) -> String {
    orrery_cluster::shell_word(&text.replace('\n', " "))
}

/// Joins words as in `a, b or c`.
fn listed(words: &[&str], conjunction: &str) -> String {
    match words {
        [others @ .., last] if !others.is_empty() => {
            format!("{} {conjunction} {last}", others.join(", "))
        }
        _ => words.concat(),
    }
}
