//! What one command line asked of the API server, and what came of it.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::subject::ObjectId;

/// What a command did to an object, from the least to the most notable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Effect {
    Read,
    /// A write was accepted, and was equal to what etcd held.
    Unchanged,
    DryRun,
    NotFound,
    Refused,
    Changed,
    Deleted,
    Created,
}

impl Effect {
    pub const fn is_write(self) -> bool {
        matches!(self, Self::Changed | Self::Deleted | Self::Created)
    }

    pub const fn is_refusal(self) -> bool {
        matches!(self, Self::NotFound | Self::Refused)
    }
}

/// The check of the API server at which a request ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Gate {
    Authentication,
    Authorization,
    Admission,
    Validation,
    NotFound,
    Conflict,
    /// Any other error, such as a timeout of etcd.
    Other,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Refusal {
    /// The HTTP status.
    pub code: u16,
    pub gate: Gate,
    /// What was asked for, if it is a resource. A list has no name.
    pub target: Option<ObjectId>,
}

/// A request whose answer is no stored object.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Query {
    /// A read that found nothing. A list has no name.
    Nothing(ObjectId),
    /// A subresource, such as `log`, that the API server fetched from a node.
    Relayed(ObjectId, SmolStr),
    /// A token for a ServiceAccount.
    Token(ObjectId),
    /// A question about a user's identity or permissions.
    Review,
    /// The list of the kinds that are served.
    Discovery,
    /// A path such as `/version`.
    Path(SmolStr),
}

/// The effects of a command line that has reached the API server, up to the moment shown.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct CommandEffects {
    /// The command's index in the session.
    pub number: u32,
    /// Sorted by object. What a command reads only in order to write is not among them.
    pub objects: Vec<(ObjectId, Effect)>,
    pub refusal: Option<Refusal>,
    pub query: Option<Query>,
    /// Whether the line made more requests than are followed.
    pub is_partial: bool,
}

impl CommandEffects {
    /// Returns whether etcd committed a write of the command.
    pub fn wrote(&self) -> bool {
        self.objects.iter().any(|(_, effect)| effect.is_write())
    }

    /// Returns whether the API server refused one of its requests.
    pub fn is_refused(&self) -> bool {
        self.refusal.is_some()
    }

    pub fn touches(&self, id: &ObjectId) -> bool {
        self.effect_on(id).is_some()
    }

    pub fn effect_on(&self, id: &ObjectId) -> Option<Effect> {
        let at = self.objects.binary_search_by(|(other, _)| other.cmp(id)).ok()?;
        Some(self.objects[at].1)
    }

    /// Returns the objects on which it had one of these effects.
    pub fn with(&self, effects: &[Effect]) -> Vec<&ObjectId> {
        let matching = self.objects.iter().filter(|(_, effect)| effects.contains(effect));
        matching.map(|(id, _)| id).collect()
    }
}
