//! A container's environment variables, beside the present values of their sources.
//!
//! Invariant: no result holds a Secret's value.

use smol_str::SmolStr;

use orrery_api::types::Container;
use orrery_api::{Key, Object, Resource, Value};
use orrery_kubelet::report::ContainerReport;
use orrery_view::pod_detail::{EnvSource, EnvVar};

use super::source::{Source, stored};
use crate::names::object_id;

/// The most variables that a card has room for.
const VARIABLES_MAX: usize = 3;
/// The most characters of a value.
const VALUE_MAX: usize = 40;
/// The fields of `valueFrom` that name a key of an object.
const KEY_REFS: [(&str, Resource); 2] =
    [("configMapKeyRef", Resource::CONFIGMAPS), ("secretKeyRef", Resource::SECRETS)];

pub(super) fn variables(
    source: &Source<'_>,
    spec: &Container,
    report: Option<&ContainerReport>,
) -> Vec<EnvVar> {
    let entries = spec.other("env").map(Value::items).unwrap_or_default();
    let at_start = report.and_then(|it| it.objects_at_start.as_deref());
    // The last definition of a name wins.
    let is_last = |(at, entry): &(usize, &Value)| {
        entries[at + 1..].iter().all(|later| later.at("name") != entry.at("name"))
    };
    let shown = entries.iter().enumerate().take(VARIABLES_MAX).filter(is_last);
    shown.map(|(_, entry)| variable(source, entry, at_start)).collect()
}

fn variable(source: &Source<'_>, entry: &Value, at_start: Option<&[Object]>) -> EnvVar {
    let name = entry.at("name").text().into();
    let from = entry.at("valueFrom");
    let Some((field, resource)) = KEY_REFS.into_iter().find(|it| !from.at(it.0).is_null()) else {
        let text = entry.at("value").text();
        let is_literal = from.is_null() && !text.contains('$');
        return EnvVar { name, value: is_literal.then(|| shortened(text)), source: None };
    };
    let reference = from.at(field);
    let key = Key::new(source.pod.namespace(), reference.at("name").text());
    let read = |object: &Object| {
        object.to_value().at("data").at(reference.at("key").text()).as_str().map(SmolStr::from)
    };
    let is_named = |it: &&Object| it.resource() == resource && it.key() == key;
    let old = at_start.unwrap_or_default().iter().find(is_named).and_then(read);
    let present = stored(source.keys, resource, &key).and_then(read);
    let has_changed = old.is_some() && old != present;
    let public = |value: Option<SmolStr>| {
        value.filter(|_| resource != Resource::SECRETS).map(|it| shortened(&it))
    };
    let source =
        EnvSource { object: object_id(resource, &key), value: public(present), has_changed };
    EnvVar { name, value: public(old), source: Some(source) }
}

fn shortened(value: &str) -> SmolStr {
    orrery_i18n::shorten(value, VALUE_MAX).into()
}
