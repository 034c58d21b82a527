//! Custom resources: serving, decoding and validating them according to their CRDs.
//!
//! Models apiextensions-apiserver, which is part of kube-apiserver. A CRD is read from the watch
//! cache on every use; no derived state is kept. Invariant: a custom resource is served exactly
//! while its CRD is established.

mod columns;
mod conversion;
mod costs;
mod formats;
pub(crate) mod lifecycle;
pub(crate) mod rules;
mod scale;
mod schema;
mod validate;
mod watch;

pub(crate) use conversion::{Converter, is_version_of};
pub(crate) use scale::ScalePaths;

use super::cache::WatchCache;
use orrery_api::decode::{self, Decoded};
use orrery_api::rpc::{Call, Part};
use orrery_api::{Cause, Fields, Key, List, Object, Resource, Served, Status, Str, Value};
use orrery_sim::SharedSort;
use orrery_validation::{Errors, semantically_equal};

/// The error types that prevent CEL rules from running. Models hasBlockingErr.
const BLOCKING: [&str; 5] = [
    "FieldValueNotSupported",
    "FieldValueRequired",
    "FieldValueTooLong",
    "FieldValueTooMany",
    "FieldValueTypeInvalid",
];
const UNCHECKED: &str = "some validation rules were not checked because the object was invalid; \
                         correct the existing errors to complete validation";

const DEFINITIONS: Resource = Resource::CUSTOMRESOURCEDEFINITIONS;

/// A CustomResourceDefinition, viewed at one served version.
#[derive(Clone, Debug)]
pub(crate) struct Definition {
    /// The whole CRD.
    value: Value,
    /// The requested entry of `spec.versions`.
    version: Value,
}

/// Returns all served custom resources, in discovery order.
pub(crate) fn served(cache: &WatchCache) -> List<Served> {
    let all = cache.collection(DEFINITIONS).into_iter().flat_map(|all| all.iter());
    let established = all.map(Object::to_value).filter(is_established);
    let mut served: Vec<Served> = established.flat_map(|value| versions(&value)).collect();
    served.shared_sort_by_key(|served| {
        let info = served.resource.info();
        (info.group, info.version, info.plural)
    });
    served.into()
}

/// Returns every served custom resource with its schema.
pub(crate) fn schemas(cache: &WatchCache) -> Vec<(Served, Value)> {
    let schema = |served: &Served| {
        let definition = Definition::of(cache, served.resource)?;
        Some((served.clone(), definition.schema().clone()))
    };
    served(cache).iter().filter_map(schema).collect()
}

/// Returns the error for a call to an unserved custom resource or subresource, or for a create
/// while the CRD is terminating. Returns `None` otherwise.
pub(crate) fn check_served(cache: &WatchCache, call: &Call) -> Option<Status> {
    let resource = call.resource();
    if !resource.is_custom() {
        return None;
    }
    let Some(definition) = Definition::of(cache, resource) else {
        return Some(super::read::resource_not_found());
    };
    let part = match call {
        Call::Get { part, .. } | Call::Update { part, .. } | Call::Patch { part, .. } => *part,
        _ => Part::Main,
    };
    let is_served = match part {
        Part::Main => true,
        Part::Status => definition.has_status(),
        Part::Scale => definition.scale().is_some(),
        _ => false,
    };
    if !is_served {
        return Some(super::read::resource_not_found());
    }
    let creates = matches!(call, Call::Create { .. });
    if creates && is_condition_true(&definition.value, "Terminating") {
        const TEXT: &str = "create not allowed while custom resource definition is terminating";
        let status = Status::new(405, orrery_api::Reason::MethodNotAllowed, TEXT);
        return Some(status.about(resource, call.name()));
    }
    None
}

/// Prefixes the field path of an error with `status`.
fn in_status(cause: Cause) -> Cause {
    let field = match cause.field.as_str() {
        "" | "<nil>" => Str::new_static("status"),
        path => format!("status.{path}").into(),
    };
    Cause { field, ..cause }
}

/// Returns whether the CRD's condition `kind` is true.
fn is_condition_true(definition: &Value, kind: &str) -> bool {
    let conditions = definition.at_path(&["status", "conditions"]).items();
    conditions.iter().any(|c| c.at("type").text() == kind && c.at("status").text() == "True")
}

fn is_established(definition: &Value) -> bool {
    is_condition_true(definition, "Established")
}

/// Returns the resources for all served versions of a CRD.
fn versions(definition: &Value) -> Vec<Served> {
    let names = definition.at_path(&["status", "acceptedNames"]);
    let strings = |list: &str| -> List<Str> {
        names.at(list).items().iter().map(|item| Str::from(item.text())).collect()
    };
    let versions = definition.at_path(&["spec", "versions"]).items().iter();
    let is_served = |version: &&Value| version.at("served").as_bool() == Some(true);
    let to_served = |version: &Value| Served {
        resource: Resource::defined(definition, version.at("name").text()),
        singular: names.at("singular").text().into(),
        short_names: strings("shortNames"),
        categories: strings("categories"),
        subresources: ["status", "scale"]
            .iter()
            .filter(|part| !version.at("subresources").at(part).is_null())
            .map(|part| Str::new_static(part))
            .collect(),
        list_kind: names.at("listKind").text().into(),
    };
    versions.filter(is_served).map(to_served).collect()
}

impl Definition {
    /// Returns the CRD of `resource`, if it is established and serves that version.
    pub(crate) fn of(cache: &WatchCache, resource: Resource) -> Option<Self> {
        if !resource.is_custom() {
            return None;
        }
        let value = cache.get(DEFINITIONS, &Key::new("", &resource.qualified()))?.to_value();
        let versions = value.at_path(&["spec", "versions"]).items();
        let is_requested = |version: &&Value| {
            version.at("name").text() == resource.info().version
                && version.at("served").as_bool() == Some(true)
        };
        let version = versions.iter().find(is_requested)?.clone();
        let is_same_resource = Resource::defined(&value, resource.info().version) == resource;
        (is_same_resource && is_established(&value)).then_some(Self { value, version })
    }

    /// Returns the whole CRD.
    pub(crate) fn value(&self) -> &Value {
        &self.value
    }

    fn schema(&self) -> &Value {
        self.version.at_path(&["schema", "openAPIV3Schema"])
    }

    fn preserves_unknown_fields(&self) -> bool {
        self.value.at_path(&["spec", "preserveUnknownFields"]).as_bool() == Some(true)
    }

    /// Returns whether `path` is one of the `selectableFields`.
    pub(crate) fn is_selectable(&self, path: &str) -> bool {
        let fields = self.version.at("selectableFields").items().iter();
        fields
            .map(|field| field.at("jsonPath").text())
            .any(|json_path| json_path.strip_prefix('.') == Some(path))
    }

    /// Returns whether the `status` subresource is enabled.
    pub(crate) fn has_status(&self) -> bool {
        !self.version.at_path(&["subresources", "status"]).is_null()
    }

    /// Returns the field paths of the `scale` subresource, if it is enabled.
    pub(crate) fn scale(&self) -> Option<ScalePaths> {
        let scale = self.version.at_path(&["subresources", "scale"]);
        let path = |key: &str| -> Vec<Str> {
            let path = scale.at(key).text().trim_start_matches('.');
            path.split('.').filter(|segment| !segment.is_empty()).map(Str::from).collect()
        };
        (!scale.is_null()).then(|| ScalePaths {
            spec_replicas: path("specReplicasPath"),
            status_replicas: path("statusReplicasPath"),
            selector: path("labelSelectorPath"),
        })
    }

    /// Decodes a client's object: prunes and reports unknown fields, and applies defaults.
    ///
    /// # Errors
    ///
    /// Fails if the kind or version does not match, or if metadata fields have the wrong types.
    pub(crate) fn decode(&self, resource: Resource, value: &Value) -> Result<Decoded, Status> {
        let actual = value.at("apiVersion").text();
        let expected = resource.api_version();
        if actual != expected {
            return Err(Status::bad_request(format!(
                "the API version in the data ({actual}) does not match the expected API version \
                 ({expected})"
            )));
        }
        let mut decoded = decode::examine(resource.ty(), value);
        if let Some(error) = decoded.error() {
            return Err(Status::bad_request(decode::cannot_be_handled(resource, &error.text)));
        }
        if !self.preserves_unknown_fields() {
            decoded.unknown.extend(schema::prune(self.schema(), &mut decoded.value));
        }
        schema::default(self.schema(), &mut decoded.value);
        schema::drop_nulls(self.schema(), &mut decoded.value);
        Ok(decoded)
    }

    /// Validates `part` of an object, against `old` for an update. CEL rules run only if there are
    /// no blocking errors. Models Validate, ValidateUpdate and ValidateStatusUpdate of
    /// registry/customresource/strategy.go.
    pub(crate) fn validate(
        &self,
        object: &Value,
        old: Option<&Value>,
        part: Part,
        warnings: &mut Vec<Str>,
    ) -> Vec<Cause> {
        let schema = self.schema();
        let mut causes = match part {
            Part::Status if object.at("status").is_null() => Vec::new(),
            Part::Status => {
                let schema = schema.at_path(&["properties", "status"]);
                let before = old.map(|old| old.at("status")).filter(|old| !old.is_null());
                let found = validate::validate(schema, object.at("status"), before);
                found.into_iter().map(in_status).collect()
            }
            _ => validate::validate(schema, object, old),
        };
        if let Some(paths) = self.scale() {
            causes.extend(scale::validate(&paths, object, part));
        }
        causes.extend(validate::validate_embedded_and_lists(schema, object, old));
        if !rules::has_rules(schema, 0) {
            return causes;
        }
        if causes.iter().any(|cause| BLOCKING.contains(&cause.reason.as_str())) {
            let mut errors = Errors::default();
            errors.invalid_without_path(&Value::Null, UNCHECKED);
            causes.extend(errors.into_causes());
        } else {
            causes.extend(rules::evaluate_rules(schema, object, old, warnings));
        }
        causes
    }

    /// Prepares an object for creation. Models customResourceStrategy PrepareForCreate.
    pub(crate) fn prepare_create(&self, object: &mut Value) {
        *object.entry_path(&["metadata", "generation"]) = 1.into();
        if self.has_status() {
            object.make_map().remove("status");
            // Upstream applies defaults whenever it reads an object from etcd.
            schema::default(self.schema(), object);
        }
    }

    /// Prepares an object for an update of `old`. Models PrepareForUpdate.
    pub(crate) fn prepare_update(&self, object: &mut Value, old: &Value) {
        let counted = |value: &Value| -> Value {
            let fields = value.as_map().into_iter().flat_map(Fields::iter);
            let is_counted =
                |key: &str| key != "metadata" && (key != "status" || !self.has_status());
            let counted = fields.filter(|(key, _)| is_counted(key));
            counted.map(|(key, value)| (key.clone(), value.clone())).collect::<Fields>().into()
        };
        if self.has_status() {
            match old.at("status") {
                Value::Null => _ = object.make_map().remove("status"),
                status => *object.entry("status") = status.clone(),
            }
        }
        let generation = old.at_path(&["metadata", "generation"]).as_int().unwrap_or(0);
        let is_changed = !semantically_equal(&counted(object), &counted(old));
        *object.entry_path(&["metadata", "generation"]) =
            (generation + i64::from(is_changed)).into();
    }

    /// Prepares an object for a status update of `old`. Models statusStrategy.
    pub(crate) fn prepare_status_update(object: &mut Value, old: &Value) {
        let status = object.at("status").clone();
        *object = old.clone();
        match status {
            Value::Null => _ = object.make_map().remove("status"),
            status => *object.entry("status") = status,
        }
    }
}
