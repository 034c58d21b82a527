//! Objects, with what they own, select and name.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::Presence;
use crate::masters::PodMark;
use crate::subject::ObjectId;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ObjectGraph {
    pub vertices: Vec<Vertex>,
    pub edges: Vec<Edge>,
    /// The number of objects that are left out.
    pub hidden: usize,
}

/// An object, or the pods of one owner that are alike.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Vertex {
    pub id: ObjectId,
    pub presence: Presence,
    /// Whether it is only named by another.
    pub is_missing: bool,
    pub facts: Vec<Fact>,
    pub pods: Vec<PodMark>,
}

/// Maximum number of facts of one vertex.
pub const FACTS_MAX: usize = 4;
/// The value of a fact about a direction in which a NetworkPolicy has no rule.
pub const NO_RULE: &str = "[]";

/// A field that matters to the object's kind.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Fact {
    /// Empty if the value explains itself.
    pub name: SmolStr,
    pub value: SmolStr,
    /// The earlier value, if that was another. It is empty for a new field.
    pub before: Option<SmolStr>,
    pub is_bad: bool,
    /// Whether the cluster reports it, and nobody has set it.
    pub is_status: bool,
    /// How much of a limit is used, in percent.
    pub share: Option<u8>,
}

/// A relation between two vertices, by their indices. `from` is drawn before `to`.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    pub relation: Relation,
    /// The selector, the path, the field, the kind of an owner in between, or a refusal's reason.
    pub label: SmolStr,
    pub presence: Presence,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Relation {
    Owns,
    Selects,
    Names,
    /// `to` names `from`.
    IsNamedBy,
    /// `to` names `from`, whose controller has refused it.
    Refuses,
}
