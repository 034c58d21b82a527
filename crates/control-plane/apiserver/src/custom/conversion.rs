//! Conversion of custom resources between the versions of their CRD.
//!
//! Models apiextensions-apiserver/pkg/apiserver/conversion. Invariant: an object stays in the
//! version in which it was last written, and a request sees it in the requested version.

use std::sync::Arc;

use super::{DEFINITIONS, schema};
use crate::cache::WatchCache;
use crate::plan::{PlanError, WebhookResult};
use crate::webhooks::{CallState, Client};
use orrery_api::{Change, Collection, Key, Object, Reason, Resource, Status, Value};

/// The timeout of a conversion webhook.
const TIMEOUT_SECS: u64 = 30;

/// Converts the objects of one custom resource for a request.
pub(crate) struct Converter<'a> {
    definition: Value,
    cache: &'a WatchCache,
    /// The results of the webhook calls that the request has made.
    results: &'a [WebhookResult],
}

/// Returns whether two resources are the same, or versions of one custom resource.
pub(crate) fn is_version_of(one: Resource, other: Resource) -> bool {
    one == other
        || one.is_custom() && other.is_custom() && one.info().storage == other.info().storage
}

impl<'a> Converter<'a> {
    /// Returns the converter of `resource`; `None` unless a CRD defines it.
    pub(crate) fn of(
        resource: Resource,
        cache: &'a WatchCache,
        results: &'a [WebhookResult],
    ) -> Option<Self> {
        let name = resource.is_custom().then(|| resource.qualified())?;
        let definition = cache.get(DEFINITIONS, &Key::new("", &name))?.to_value();
        Some(Self { definition, cache, results })
    }

    fn versions(&self) -> impl Iterator<Item = &Value> {
        self.definition.at_path(&["spec", "versions"]).items().iter()
    }

    /// Returns the resource at the storage version.
    pub(crate) fn storage(&self) -> Option<Resource> {
        let version = self.versions().find(|it| it.at("storage").as_bool() == Some(true))?;
        Some(Resource::defined(&self.definition, version.at("name").text()))
    }

    fn schema(&self, resource: Resource) -> &Value {
        let version = self.versions().find(|it| it.at("name").text() == resource.info().version);
        version.map_or(Value::null(), |it| it.at_path(&["schema", "openAPIV3Schema"]))
    }

    /// Applies the defaults of an object's own version, then converts it to the version `to`.
    pub(crate) fn convert(&self, object: &Object, to: Resource) -> Result<Object, PlanError> {
        let stored = object.to_value();
        let mut value = stored.clone();
        schema::default(self.schema(object.resource()), &mut value);
        if object.resource() != to {
            value = self.call_webhook(value, to)?;
            *value.entry("apiVersion") = to.api_version().into();
            if !self.schema(to).is_null() {
                schema::prune(self.schema(to), &mut value);
            }
        } else if value == stored {
            return Ok(object.clone());
        }
        Ok(Object::load(to, &value).at_revision(object.revision))
    }

    /// Converts several objects, requesting all the webhook calls at once.
    pub(crate) fn convert_all(
        &self,
        objects: &Collection,
        to: Resource,
    ) -> Result<Collection, PlanError> {
        let mut converted = Collection::default();
        let mut calls = Vec::new();
        for object in objects.iter() {
            match self.convert(object, to) {
                Ok(object) => _ = converted.insert(object),
                Err(PlanError::NeedsWebhooks(needed)) => calls.extend(needed),
                Err(error) => return Err(error),
            }
        }
        if calls.is_empty() { Ok(converted) } else { Err(PlanError::NeedsWebhooks(calls)) }
    }

    /// Converts both sides of a change.
    pub(crate) fn convert_change(
        &self,
        change: &Change,
        to: Resource,
    ) -> Result<Arc<Change>, PlanError> {
        let side = |it: &Option<Object>| it.as_ref().map(|it| self.convert(it, to)).transpose();
        Ok(Change::new(change.revision, side(&change.before)?, side(&change.after)?))
    }

    /// Returns the object as the CRD's webhook converts it, or unchanged if there is none. Of the
    /// metadata, a webhook can change only the labels and annotations.
    fn call_webhook(&self, mut value: Value, to: Resource) -> Result<Value, PlanError> {
        let config = self.definition.at_path(&["spec", "conversion", "webhook", "clientConfig"]);
        if config.is_null() {
            return Ok(value);
        }
        let request = Value::map([
            ("desiredAPIVersion", to.api_version().into()),
            ("objects", vec![value.clone()].into()),
        ]);
        let review = || {
            let version = ("apiVersion", "apiextensions.k8s.io/v1".into());
            Value::map([version, ("kind", "ConversionReview".into()), ("request", request.clone())])
        };
        // Timestamps change when a write is replanned, so they must not identify the call.
        let mut metadata = value.make_map().remove("metadata").unwrap_or_default();
        let [name, namespace, labels, annotations] =
            ["name", "namespace", "labels", "annotations"].map(|it| metadata.at(it).to_json());
        let id = [to.api_version(), name, namespace, labels, annotations, value.to_json()].concat();
        let client = Client { config, timeout_secs: TIMEOUT_SECS };
        let failure = |error: &str| {
            let version = value.at("apiVersion").text();
            let kind = value.at("kind").text();
            let text = format!("conversion webhook for {version}, Kind={kind} failed: {error}");
            PlanError::from(Status::new(500, Reason::Unknown, text))
        };
        let response = match client.call(id.into(), &review, (self.cache, self.results)) {
            CallState::Needed(call) => return Err(PlanError::NeedsWebhooks(vec![call])),
            CallState::Done(_, result) => result.map_err(|error| failure(&error))?,
        };
        if let [converted] = response.at("convertedObjects").items() {
            value = converted.clone();
            for field in ["labels", "annotations"] {
                *metadata.entry(field) = converted.at_path(&["metadata", field]).clone();
            }
            metadata.make_map().retain(|_, field| !field.is_null());
        } else if !response.is_null() {
            return Err(failure(response.at_path(&["result", "message"]).text()));
        }
        *value.entry("metadata") = metadata;
        Ok(value)
    }
}
