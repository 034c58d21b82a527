//! kube-controller-manager records: syncs, log lines, events and leadership changes.

use std::fmt;
use std::sync::Arc;

use super::Name;
use orrery_api::types::ObjectReference;
use orrery_api::{Key, Object, Resource, Str};
use orrery_client::EventSpec;
use orrery_sim::Fingerprint;

/// A record emitted by kube-controller-manager.
#[derive(Clone, PartialEq, Debug)]
pub enum Record {
    /// A worker ran a reconcile step that had an effect.
    Synced {
        /// The controller that ran the step.
        controller: Name,
        /// The resource of the reconciled object.
        resource: Resource,
        /// The key of the reconciled object.
        key: Key,
    },
    /// A controller logged a decision.
    Line(Arc<Line>),
    /// A controller emitted an event.
    Event(Arc<EventSpec>),
    /// A reconcile failed; the key is retried or dropped.
    Failed(Arc<Failure>),
    /// This process became the leader.
    Leading,
    /// This process failed to renew its leader lease and exits.
    LeadershipLost,
    /// A controller's caches synced and its workers started.
    Started(Name),
}

// Millions of records are retained, so they must stay small.
const _: () = assert!(size_of::<Record>() <= 40);

/// The resource and key of the object that a record refers to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Subject(pub Resource, pub Key);

/// The message of the line about a zone's new state. Its key is the zone, and its one value has the
/// state's name and the number of unready nodes.
pub(crate) const ZONE_STATE_LINE: &str = "Controller detected that zone is now in new state";

/// A log line.
#[derive(Clone, PartialEq, Debug)]
pub struct Line {
    /// The object that the line refers to.
    pub about: Subject,
    pub message: &'static str,
    /// Named numeric values.
    pub numbers: Arc<[(&'static str, i64)]>,
}

/// A failed reconcile.
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    /// The controller that failed.
    pub controller: Name,
    /// The object being reconciled.
    pub about: Subject,
    pub error: Str,
    /// True if the key ran out of retries and is dropped until its next change.
    pub dropped: bool,
}

impl Record {
    /// Adds this record to the record hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Synced { controller, resource, key } => {
                hash.str(controller.as_str());
                hash.str(resource.info().plural);
                hash.str(key.as_str());
            }
            Self::Line(line) => {
                line.about.hash_into(hash);
                hash.str(line.message);
                line.numbers.iter().for_each(|(_, number)| hash.u64(number.cast_unsigned()));
            }
            Self::Event(event) => {
                hash.str(&event.object.name);
                hash.str(event.reason);
                hash.str(&event.message);
            }
            Self::Failed(failure) => {
                failure.about.hash_into(hash);
                hash.str(&failure.error);
            }
            Self::Leading => hash.str("leading"),
            Self::LeadershipLost => hash.str("lost"),
            Self::Started(name) => hash.str(name.as_str()),
        }
    }

    /// Returns whether this record is a stop when stepping by controller action.
    pub fn is_action(&self) -> bool {
        match self {
            // A sync without an object is a periodic pass that runs every few seconds.
            Self::Synced { key, .. } => !key.name().is_empty(),
            Self::Leading | Self::LeadershipLost => true,
            _ => false,
        }
    }

    /// Returns the object that this record refers to, if any.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        match self {
            Self::Synced { key, .. } if key.name().is_empty() => None,
            Self::Synced { resource, key, .. } => Some((*resource, key.clone())),
            Self::Line(line) => Some((line.about.0, line.about.1.clone())),
            Self::Event(event) => {
                let object = &event.object;
                let resource = Resource::of_kind(&object.api_version, &object.kind)?;
                Some((resource, Key::new(&object.namespace, &object.name)))
            }
            Self::Failed(failure) => Some((failure.about.0, failure.about.1.clone())),
            Self::Leading | Self::LeadershipLost | Self::Started(_) => None,
        }
    }
}

/// Formats the record as a kube-controller-manager log line.
impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Synced { controller, key, .. } if key.name().is_empty() => {
                write!(f, "{}: looking around", controller.as_str())
            }
            Self::Synced { controller, resource, key } => {
                let kind = resource.info().singular;
                write!(f, "{}: syncing {kind} \"{key}\"", controller.as_str())
            }
            Self::Line(line) => {
                write!(f, "{} {}", line.message, line.about)?;
                line.numbers.iter().try_for_each(|(name, number)| write!(f, " {name}={number}"))
            }
            Self::Event(event) => {
                let EventSpec { object, reason, message, .. } = &**event;
                let kind = if event.is_warning { "Warning" } else { "Normal" };
                let ObjectReference { kind: object_kind, name, .. } = object;
                write!(f, "Event occurred: {object_kind} {name}: {kind} {reason}: {message}")
            }
            Self::Failed(failure) => {
                let verb =
                    if failure.dropped { "Dropping out of the queue" } else { "Error syncing" };
                write!(f, "{verb} {}: {}", failure.about, failure.error)
            }
            Self::Leading => {
                f.write_str("successfully acquired lease kube-system/kube-controller-manager")
            }
            Self::LeadershipLost => f.write_str("leaderelection lost"),
            Self::Started(name) => write!(f, "Started controller {}", name.as_str()),
        }
    }
}

impl Subject {
    fn hash_into(&self, hash: &mut Fingerprint) {
        hash.str(self.0.info().plural);
        hash.str(self.1.as_str());
    }
}

impl From<&Object> for Subject {
    fn from(object: &Object) -> Self {
        Self(object.resource(), object.key())
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} \"{}\"", self.0.info().singular, self.1)
    }
}

impl Line {
    /// Returns the zone and its new state, if the line tells of one.
    #[doc(hidden)]
    pub fn zone_state(&self) -> Option<(&str, &'static str)> {
        let (state, _) = self.numbers.first().filter(|_| self.message == ZONE_STATE_LINE)?;
        Some((self.about.1.name(), state))
    }
}
