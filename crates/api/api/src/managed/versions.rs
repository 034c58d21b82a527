//! API version conversion and reset fields for field management.
//!
//! Models the converter of apimachinery/pkg/util/managedfields and the strategies' GetResetFields.
//!
//! Invariant: ownership is recorded in the API version in which the fields were written.

use super::set::FieldSet;
use super::shape::Shape;
use crate::{Fields, Resource, Str, Value, convert};

/// The served versions of a kind, and the version that a request uses.
#[derive(Clone, Copy, Debug)]
pub struct Versions<'a> {
    /// The requested resource; `None` for the `scale` subresource.
    requested: Option<Resource>,
    definition: Option<&'a Value>,
}

/// The resources whose metadata cannot be changed through the `status` subresource.
const FIXED_METADATA: [Resource; 7] = [
    Resource::APISERVICES,
    Resource::FLOWSCHEMAS,
    Resource::PRIORITYLEVELCONFIGURATIONS,
    Resource::RESOURCECLAIMS,
    Resource::SERVICECIDRS,
    Resource::VALIDATINGADMISSIONPOLICIES,
    Resource::VOLUMEATTACHMENTS,
];

impl<'a> Versions<'a> {
    /// Creates the versions for a request to `requested`. `definition` is the CRD of a custom
    /// resource.
    pub fn new(requested: Resource, definition: Option<&'a Value>) -> Self {
        Self { requested: Some(requested), definition }
    }

    /// Returns the single version of the `scale` subresource.
    pub fn scale() -> Self {
        Self { requested: None, definition: None }
    }

    pub fn kind(self) -> &'static str {
        self.requested.map_or("Scale", |requested| requested.info().kind)
    }

    /// Returns the `apiVersion` of the request.
    pub fn requested(self) -> Str {
        self.requested
            .map_or(Str::new_static("autoscaling/v1"), |requested| requested.api_version().into())
    }

    fn custom_version(self, version: &str) -> Option<&'a Value> {
        let spec = self.definition?.at("spec");
        let name = version.strip_prefix(spec.at("group").text())?.strip_prefix('/')?;
        spec.at("versions").items().iter().find(|version| version.at("name").text() == name)
    }

    /// Returns the merge schema for `version`, or `None` if that version does not exist.
    pub fn shape(self, version: &str) -> Option<Shape<'a>> {
        let Some(definition) = self.definition else {
            return match self.requested {
                Some(_) => self.resource(version).map(|resource| Shape::object(resource.ty())),
                None => Some(Shape::scale()),
            };
        };
        let schema = self.custom_version(version)?.at_path(&["schema", "openAPIV3Schema"]);
        let preserves_unknown = definition.at_path(&["spec", "preserveUnknownFields"]).as_bool();
        Some(Shape::custom(schema, preserves_unknown == Some(true)))
    }

    fn resource(self, version: &str) -> Option<Resource> {
        let requested = self.requested?;
        if requested.api_version() == version {
            return Some(requested);
        }
        let other = Resource::of_kind(version, requested.info().kind)?;
        (other.stored() == requested.stored()).then_some(other)
    }

    /// Converts `object` to `version`.
    pub fn convert(self, object: Value, version: &str) -> Value {
        let from = object.at("apiVersion").text();
        if from == version {
            return object;
        }
        if self.definition.is_some() {
            let mut object = object;
            *object.entry("apiVersion") = version.into();
            return object;
        }
        match (self.resource(from), self.resource(version)) {
            (Some(from), Some(to)) => convert::from_stored(to, convert::to_stored(from, object)),
            _ => object,
        }
    }

    /// Removes from `set` the fields that a write to `subresource` cannot change.
    pub fn reset(self, set: &mut FieldSet, subresource: &str) {
        let Some(resource) = self.requested.map(Resource::stored) else { return };
        match subresource {
            "" => {
                if resource == Resource::CERTIFICATESIGNINGREQUESTS {
                    set.forget(&["spec"]);
                }
                if self.has_status_subresource() {
                    set.forget(&["status"]);
                }
            }
            "status" => {
                set.forget(&["spec"]);
                match resource {
                    Resource::DEPLOYMENTS => set.forget(&["metadata", "labels"]),
                    Resource::PODS => {
                        set.forget(&["metadata", "deletionTimestamp"]);
                        set.forget(&["metadata", "ownerReferences"]);
                    }
                    Resource::CERTIFICATESIGNINGREQUESTS => set.forget(&["status", "conditions"]),
                    _ if self.definition.is_some() || FIXED_METADATA.contains(&resource) => {
                        set.forget(&["metadata"]);
                    }
                    _ => {}
                }
            }
            "approval" => {
                set.forget(&["spec"]);
                set.forget(&["status", "certificate"]);
            }
            "finalize" => set.forget(&["status"]),
            "ephemeralcontainers" => set.keep_only(&[&["spec", "ephemeralContainers"]]),
            "resize" => set.keep_only(&[
                &["spec", "containers", "*", "resources"],
                &["spec", "containers", "*", "resizePolicy"],
                &["spec", "initContainers", "*", "resources"],
                &["spec", "initContainers", "*", "resizePolicy"],
            ]),
            _ => {}
        }
    }

    /// Returns whether the resource has a `status` subresource.
    fn has_status_subresource(self) -> bool {
        let custom = self.custom_version(&self.requested());
        let subresources = custom.map(|version| version.at("subresources"));
        subresources.map_or_else(
            || {
                self.requested
                    .is_some_and(|requested| requested.info().subresources.contains(&"status"))
            },
            |subresources| {
                subresources
                    .as_map()
                    .is_some_and(|subresources| Fields::contains_key(subresources, "status"))
            },
        )
    }
}
