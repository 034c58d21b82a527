//! What was copied along with the manifests, or changed on the way.

pub(crate) mod characters;
pub(crate) mod gutter;
pub(crate) mod wrapper;
