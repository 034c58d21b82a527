//! The map. `picture` builds it from `pods`, `nodes` and `objects`, `throttle` paces its changes,
//! and `rollouts` adds the pods' revisions. For a large cluster, `node_loads` counts the pods and
//! `overview` builds the cells.

pub(crate) mod node_loads;
pub(crate) mod nodes;
pub(crate) mod objects;
pub(crate) mod overview;
pub(crate) mod picture;
pub(crate) mod pods;
pub(crate) mod rollouts;
pub(crate) mod throttle;
