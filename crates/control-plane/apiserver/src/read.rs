//! Read helpers: selecting objects, rendering tables and building the `scale` subresource.

use super::cache::WatchCache;
use super::custom::{Definition, ScalePaths};
use super::inflight::RequestJob;
use super::{Apiserver, printers};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Part, ResponseBody, Table};
use orrery_api::types::LabelSelector;
use orrery_api::{Clock, Codec, Object, Reason, Resource, Status, Str, StrMap, Timestamp, Value};
use orrery_sim::Time;

impl Apiserver {
    /// Returns the resources that have, or have had, objects.
    pub fn resources(&self) -> impl Iterator<Item = Resource> {
        self.cache.resources()
    }

    /// Builds the response body for an object or its subresource, as a table if one was requested.
    pub(super) fn object_body(
        &self,
        job: &RequestJob,
        object: &Object,
        part: Part,
        now: Time,
    ) -> Result<ResponseBody, Status> {
        if part == Part::Scale {
            let scale = scale_of(&self.cache, object).ok_or_else(resource_not_found)?;
            return Ok(match job.request.as_table {
                true => ResponseBody::Table(printers::scale(object, &scale, now).into()),
                false => ResponseBody::Value(scale),
            });
        }
        if job.request.as_table {
            let table = self.table(object.resource(), [object], now, job.clock());
            return Ok(ResponseBody::Table(table.into()));
        }
        Ok(subresource_body(&self.cache, object, part))
    }

    /// Renders `objects` of `resource` as a table at `now`, with times in the client's `clock`.
    pub fn table<'a>(
        &self,
        resource: Resource,
        objects: impl IntoIterator<Item = &'a Object>,
        now: Time,
        clock: Clock,
    ) -> Table {
        if !clock.is_same() {
            let converted: Vec<Object> = objects.into_iter().map(|it| clock.object(it)).collect();
            return self.table(resource, &converted, clock.at(now), Clock::default());
        }
        match Definition::of(&self.cache, resource) {
            Some(definition) => definition.table(resource, objects, now),
            None => printers::table(resource, objects, now),
        }
    }
}

/// Returns the object, or its `Scale` for the `scale` subresource.
pub(crate) fn subresource_body(cache: &WatchCache, object: &Object, part: Part) -> ResponseBody {
    match part {
        Part::Scale => scale_of(cache, object).map_or(ResponseBody::Done, ResponseBody::Value),
        _ => ResponseBody::Object(object.clone()),
    }
}

/// Returns the 404 status for an unknown resource or subresource.
pub(crate) fn resource_not_found() -> Status {
    Status::new(404, Reason::NotFound, "the server could not find the requested resource")
}

/// Returns the field paths behind a resource's `scale` subresource, or `None` if it has none.
pub(crate) fn scale_paths(cache: &WatchCache, resource: Resource) -> Option<ScalePaths> {
    if resource.is_custom() {
        return Definition::of(cache, resource)?.scale();
    }
    let path =
        |parent: &'static str, name: &'static str| [parent, name].map(Str::new_static).to_vec();
    resource.info().subresources.contains(&"scale").then(|| ScalePaths {
        spec_replicas: path("spec", "replicas"),
        status_replicas: path("status", "replicas"),
        selector: path("spec", "selector"),
    })
}

fn at_path<'a>(value: &'a Value, path: &[Str]) -> &'a Value {
    path.iter().fold(value, |value, key| value.at(key))
}

/// Formats a selector for `Scale.status.selector`; empty if it selects everything.
fn selector_string(selector: &Selector) -> Str {
    if selector.is_everything() { Str::default() } else { selector.to_string().into() }
}

/// Returns the `Scale` of a workload, or `None` if it is not scalable. Models
/// pkg/registry/apps/*/storage scaleFromDeployment and its siblings.
pub(crate) fn scale_of(cache: &WatchCache, object: &Object) -> Option<Value> {
    let paths = scale_paths(cache, object.resource())?;
    let value = object.to_value();
    let number = |path: &[Str]| at_path(&value, path).as_int();
    let desired = number(&paths.spec_replicas);
    let actual = number(&paths.status_replicas).unwrap_or(0);
    let selector = at_path(&value, &paths.selector);
    let selector = match object.resource() {
        custom if custom.is_custom() => selector.text().into(),
        Resource::REPLICATIONCONTROLLERS => {
            selector_string(&Selector::from_map(&StrMap::load(selector)))
        }
        _ => selector_string(&Selector::from(&LabelSelector::load(selector))),
    };
    let meta = object.meta();
    let created = meta.creation_timestamp.unwrap_or(Timestamp(0)).to_string();
    let mut status = Value::map([("replicas", Value::from(actual))]);
    if !selector.is_empty() {
        *status.entry("selector") = selector.into();
    }
    let mut spec = Value::map::<&str, 0>([]);
    if let Some(desired) = desired.filter(|&desired| desired != 0) {
        *spec.entry("replicas") = desired.into();
    }
    Some(Value::map([
        ("apiVersion", "autoscaling/v1".into()),
        ("kind", "Scale".into()),
        (
            "metadata",
            Value::map([
                ("creationTimestamp", created.into()),
                ("name", meta.name.clone().into()),
                ("namespace", meta.namespace.clone().into()),
                ("resourceVersion", object.revision.to_string().into()),
                ("uid", meta.uid.to_string().into()),
            ]),
        ),
        ("spec", spec),
        ("status", status),
    ]))
}
