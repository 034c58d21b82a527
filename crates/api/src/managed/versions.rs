//! The versions in which the objects of a kind are served, with what is managed in each.
//!
//! Models the converter of apimachinery/pkg/util/managedfields and the strategies' GetResetFields.
//! Invariant: who manages what is noted in the version in which it was written.

use super::set::FieldSet;
use super::shape::Shape;
use crate::{Fields, Resource, Str, Value, convert};

/// A kind as a request speaks of it.
#[derive(Clone, Copy, Debug)]
pub struct Versions<'a> {
    /// The resource that is asked for; `None` for the `scale` of any.
    asked: Option<Resource>,
    definition: Option<&'a Value>,
}

/// Kinds whose metadata cannot be written along with their status.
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
    /// The versions of a resource that is asked for; for a custom one its definition says which
    /// there are.
    pub fn new(asked: Resource, definition: Option<&'a Value>) -> Self {
        Self { asked: Some(asked), definition }
    }

    /// The one version of the `scale` that many kinds have.
    pub fn scale() -> Self {
        Self { asked: None, definition: None }
    }

    /// The kind of the objects.
    pub fn kind(self) -> &'static str {
        self.asked.map_or("Scale", |asked| asked.info().kind)
    }

    /// The version that is asked for.
    pub fn asked(self) -> Str {
        self.asked.map_or(Str::new_static("autoscaling/v1"), |asked| asked.api_version().into())
    }

    fn custom_version(self, version: &str) -> Option<&'a Value> {
        let spec = self.definition?.at("spec");
        let name = version.strip_prefix(spec.at("group").text())?.strip_prefix('/')?;
        spec.at("versions").items().iter().find(|version| version.at("name").text() == name)
    }

    /// How objects are managed in a version; `None` if there is none like it.
    pub fn shape(self, version: &str) -> Option<Shape<'a>> {
        let Some(definition) = self.definition else {
            return match self.asked {
                Some(_) => self.resource(version).map(|resource| Shape::object(resource.ty())),
                None => Some(Shape::scale()),
            };
        };
        let schema = self.custom_version(version)?.at_path(&["schema", "openAPIV3Schema"]);
        let keeps_unknown = definition.at_path(&["spec", "preserveUnknownFields"]).as_bool();
        Some(Shape::custom(schema, keeps_unknown == Some(true)))
    }

    fn resource(self, version: &str) -> Option<Resource> {
        let asked = self.asked?;
        if asked.api_version() == version {
            return Some(asked);
        }
        let other = Resource::of_kind(version, asked.info().kind)?;
        (other.stored() == asked.stored()).then_some(other)
    }

    /// An object in another of its versions.
    pub fn shown(self, object: Value, version: &str) -> Value {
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

    /// Takes out of a set what a write to this part of an object never changes.
    pub fn reset(self, set: &mut FieldSet, part: &str) {
        let Some(resource) = self.asked.map(Resource::stored) else { return };
        match part {
            "" => {
                if resource == Resource::CERTIFICATESIGNINGREQUESTS {
                    set.forget(&["spec"]);
                }
                if self.has_status() {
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

    /// Whether the status is written by itself.
    fn has_status(self) -> bool {
        let custom = self.custom_version(&self.asked());
        let parts = custom.map(|version| version.at("subresources"));
        parts.map_or_else(
            || self.asked.is_some_and(|asked| asked.info().subresources.contains(&"status")),
            |parts| parts.as_map().is_some_and(|parts| Fields::contains_key(parts, "status")),
        )
    }
}
