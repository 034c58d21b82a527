//! The API objects as they were at a container's start.
//!
//! Models the part of the CRI's ContainerConfig that comes from the API. A predicted container gets
//! its variables and its `subPath` files only when it is inspected, which may be much later.

use std::sync::Arc;

use orrery_api::types::Pod;
use orrery_api::{Collection, Object, Str, Typed};

#[derive(Clone, Debug)]
pub(crate) struct StartInputs {
    /// The pod, if a variable or a `subPath` may use the downward API.
    pub pod: Option<Typed<Pod>>,
    /// `None` if the kubelet had not listed them yet.
    pub services: Option<Collection>,
    /// The referenced ConfigMaps and Secrets.
    pub objects: Arc<[Object]>,
    /// Their versions in the pod's volumes, which may be older.
    pub mounted: Arc<[Object]>,
    /// The variables that were read from files.
    pub from_files: Vec<(Str, Str)>,
}

impl PartialEq for StartInputs {
    fn eq(&self, other: &Self) -> bool {
        let version = |it: &Self| it.services.as_ref().map(Collection::version);
        self.pod.as_ref().map(Typed::object) == other.pod.as_ref().map(Typed::object)
            && version(self) == version(other)
            && self.objects == other.objects
            && self.mounted == other.mounted
            && self.from_files == other.from_files
    }
}
