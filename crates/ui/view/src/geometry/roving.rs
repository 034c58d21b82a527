//! Keyboard focus in a picture: the elements that take it, and the directions in which it moves.

use smol_str::SmolStr;

use crate::pod::PodId;
use crate::subject::{ObjectId, Part};

/// A focusable element of the map.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MapKey {
    Host(SmolStr),
    /// A host's component.
    Part(SmolStr, Part),
    Balancer,
    Pod(PodId),
    /// A line of pod counts, by host and workload.
    Count(SmolStr, ObjectId),
}

impl MapKey {
    /// Returns the element's DOM `id`.
    pub fn dom_id(&self) -> String {
        match self {
            Self::Host(name) => format!("map-host-{name}"),
            Self::Part(host, part) => format!("map-{}-{host}", part.short()),
            Self::Balancer => "map-balancer".to_string(),
            Self::Pod(id) => format!("map-pod-{}", id.0),
            Self::Count(host, id) => format!("map-count-{host}-{}-{}", id.namespace, id.name),
        }
    }
}

/// The direction of an arrow key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    Left,
    Right,
    Up,
    Down,
}
