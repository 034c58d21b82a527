//! Lesson goals: conditions on the cluster state that complete a lesson step.
//!
//! ```text
//! goal pod/default/web                                       the pod exists
//! goal no pod/default/web                                    the pod does not exist
//! goal 3 pod/default status.phase is Running                 exactly three match
//! goal node/node-2 status.conditions[type=Ready].status is Unknown
//! goal etcd/master-2 role is leader                          an etcd member
//! goal traffic failed is 0                                   a figure of steady traffic
//! ```
//!
//! `objects` handles Kubernetes objects, `members` etcd members and `traffic` requests. `path`
//! reads a field of an object, also for the `fields` that a step shows.
//!
//! Invariant: whether a goal is met depends only on the cluster state, never on the commands typed.

mod annotations;
mod fields;
mod members;
mod objects;
pub(crate) mod path;
mod traffic;

use super::tokens::Tokens;
use super::{Reading, Script, ScriptError};
use annotations::KnownAnnotations;
use members::MemberFilter;
use objects::ObjectFilter;
use orrery_api::Resource;
use orrery_cluster::{Cluster, Topology};
use traffic::TrafficFilter;

pub use annotations::simulation_annotations;
pub use fields::{ObjectFields, ShownFields};
pub(crate) use objects::{custom_resources, resource};

const OBJECT: &str = "an object, such as pod/default/web,";

/// A condition on the cluster state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal {
    /// The exact number of matches required; `None` means at least one.
    count: Option<usize>,
    target: GoalTarget,
    /// Whether it is checked after every event, as `step until` asks.
    is_exact: bool,
}

/// The one object that a goal needs.
#[doc(hidden)]
pub struct WantedObject<'a> {
    pub resource: Resource,
    pub namespace: &'a str,
    pub name: &'a str,
    /// The short name of a field that a user sets, and the value that it must have.
    pub field: Option<(String, &'a str)>,
}

/// The objects or members that a goal counts.
#[derive(Clone, PartialEq, Eq, Debug)]
enum GoalTarget {
    Objects(ObjectFilter),
    Members(MemberFilter),
    Traffic(TrafficFilter),
    /// The machine of a drill, once it has recovered or the drill has ended.
    Drill,
    /// The `orrery.sim/` annotations other than these.
    OtherAnnotations(KnownAnnotations),
}

impl Goal {
    /// Parses the arguments of `goal` for a cluster with this topology.
    pub fn read(tokens: &mut Tokens<'_>, topology: &Topology) -> Result<Self, ScriptError> {
        Self::parse(tokens, topology, &|_| false)
    }

    /// Returns the goal that no object has an `orrery.sim/` annotation which `script` lacks.
    pub(crate) fn no_other_annotations(script: &Script) -> Self {
        Self {
            count: Some(0),
            target: GoalTarget::OtherAnnotations(KnownAnnotations::of(script)),
            is_exact: false,
        }
    }

    /// Lets such a goal also allow the annotations that these texts name.
    pub(crate) fn allow_annotations(&mut self, texts: &[String]) {
        if let GoalTarget::OtherAnnotations(known) = &mut self.target {
            texts.iter().for_each(|text| known.add(text));
        }
    }

    /// Parses the arguments of `keep`: a goal whose value [`Goal::require`] sets later.
    pub(crate) fn parse_kept(
        tokens: &mut Tokens<'_>,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let mut objects = ObjectFilter::of(tokens.require(OBJECT)?, is_custom)?;
        objects.field = Some((tokens.require("a field")?.text.to_owned(), String::new()));
        Ok(Self { count: None, target: GoalTarget::Objects(objects), is_exact: false })
    }

    /// Parses a goal. `is_custom` tells whether a name is that of a custom kind.
    pub(crate) fn parse(
        tokens: &mut Tokens<'_>,
        topology: &Topology,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let mut token = tokens.require(OBJECT)?;
        let mut count = None;
        if token.text == "no" {
            count = Some(0);
        } else if token.text.starts_with(|c: char| c.is_ascii_digit()) {
            count = Some(token.number()?);
        }
        if count.is_some() {
            token = tokens.require(OBJECT)?;
        }
        let target = match token.text == "etcd" || token.text.starts_with("etcd/") {
            _ if token.text == "drill" => GoalTarget::Drill,
            _ if token.text == "traffic" => GoalTarget::Traffic(TrafficFilter::parse(tokens)?),
            true => GoalTarget::Members(MemberFilter::parse(token, tokens, topology)?),
            false => GoalTarget::Objects(ObjectFilter::parse(token, tokens, is_custom)?),
        };
        Ok(Self { count, target, is_exact: false })
    }

    pub fn is_met(&self, cluster: &Cluster) -> bool {
        let found = self.matches(cluster);
        found.is_some_and(|found| self.count.map_or(found > 0, |count| found == count))
    }

    /// Counts the matches; `None` for objects while no API server runs.
    pub(crate) fn matches(&self, cluster: &Cluster) -> Option<usize> {
        match &self.target {
            GoalTarget::Objects(objects) => objects.count(cluster),
            GoalTarget::Members(members) => Some(members.count(cluster)),
            GoalTarget::Traffic(traffic) => Some(traffic.holds(cluster).into()),
            GoalTarget::OtherAnnotations(known) => Some(known.others(cluster).len()),
            GoalTarget::Drill => {
                Some(cluster.exercise().is_none_or(|drill| cluster.is_well(drill.host)).into())
            }
        }
    }

    /// Returns the value of the goal's figure, or of its field in the first of its objects.
    pub(crate) fn value(&self, cluster: &Cluster) -> Option<String> {
        match &self.target {
            GoalTarget::Objects(objects) => objects.value(cluster),
            GoalTarget::Traffic(traffic) => traffic.value(cluster).map(|it| it.to_string()),
            GoalTarget::OtherAnnotations(known) => known.others(cluster).pop().map(str::to_owned),
            GoalTarget::Members(_) | GoalTarget::Drill => None,
        }
    }

    /// Sets the value that the goal's field must have.
    pub(crate) fn require(&mut self, value: String) {
        if let GoalTarget::Objects(ObjectFilter { field: Some((_, wanted)), .. }) = &mut self.target
        {
            *wanted = value;
        }
    }

    /// Returns what the goal finds now: the field of one named object, or else the matches.
    pub fn reading(&self, cluster: &Cluster) -> Reading {
        match (&self.target, self.matches(cluster)) {
            (_, None) => Reading::Unavailable,
            (GoalTarget::Traffic(_) | GoalTarget::OtherAnnotations(_), _) => {
                self.value(cluster).map_or(Reading::Missing, Reading::Value)
            }
            (GoalTarget::Drill, _) => Reading::Output(String::new()),
            (GoalTarget::Objects(objects), _) if objects.is_one_field() => {
                objects.value(cluster).map_or(Reading::Missing, Reading::Value)
            }
            (_, Some(found)) => Reading::Count(found, self.count),
        }
    }

    /// Returns the object that must exist for the goal to be met, if it names one.
    #[doc(hidden)]
    pub fn wanted_object(&self, cluster: &Cluster) -> Option<WantedObject<'_>> {
        let GoalTarget::Objects(objects) = &self.target else { return None };
        let (resource, namespace, name) =
            objects.one_object(cluster).filter(|_| self.count != Some(0))?;
        let field = objects.equality().filter(|(path, _)| !path.starts_with("status."));
        let field = field.map(|(path, value)| (path::field_name(path), value.as_str()));
        Some(WantedObject { resource, namespace, name, field })
    }

    /// Returns whether the goal asks only whether one named object exists.
    #[doc(hidden)]
    pub fn is_existence(&self) -> bool {
        matches!(&self.target, GoalTarget::Objects(objects) if objects.is_existence())
    }

    pub(crate) fn is_of_traffic(&self) -> bool {
        matches!(self.target, GoalTarget::Traffic(_))
    }

    /// Returns whether the goal is about etcd members. Such goals are cheap to check and may hold
    /// only until the next message.
    pub fn is_of_members(&self) -> bool {
        matches!(self.target, GoalTarget::Members(_))
    }

    /// Returns the goal with a check after every event.
    pub(crate) fn exact(self) -> Self {
        Self { is_exact: true, ..self }
    }

    pub(crate) fn is_checked_after_every_event(&self) -> bool {
        self.is_exact || self.is_of_members()
    }
}

/// Consumes the keyword `is` after a field.
fn take_is(tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
    let is = tokens.require("is")?;
    match is.text {
        "is" => Ok(()),
        _ => Err(is.error("a field must be followed by `is` and a value")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::Config;

    #[test]
    fn errors_have_line_and_column() {
        let topology = Topology::new(&Config::teaching(1));
        let check = |text, expected| {
            let error = Goal::read(&mut Tokens::of(1, text), &topology).unwrap_err().to_string();
            assert!(error.contains(expected), "{text}: {error}");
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
        check("traffic lost is 0", "1:9: \"lost\": use requests, answered,");
        check("traffic causes.luck is 0", "or causes.NAME");
        check("traffic failed = 0", "followed by is, below or above");
        check("traffic failed is few", "not a number");
        check("etcd term is x", "not a number");
        check("etcd sends is MsgSnapp", "members send MsgPreVote,");
    }
}
