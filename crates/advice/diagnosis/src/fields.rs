//! The fields of pods, Services and workloads that are not simulated.
//!
//! Invariant: the tables in `fields.support` name every field that the API has for these kinds.

use orrery_api::{Object, Value};
use orrery_sim::support::{Support, Table};

const SUPPORT: &str = include_str!("fields.support");
/// The fields that another table describes, with the name of that table.
const NESTED: [(&str, &str); 5] = [
    ("containers", "Container"),
    ("ephemeralContainers", "Container"),
    ("initContainers", "Container"),
    ("jobTemplate.spec", "Job"),
    ("template.spec", "Pod"),
];

/// Returns the paths of the fields that an object uses and that are not simulated.
pub(crate) fn unsimulated(object: &Object) -> Vec<String> {
    let kind = object.resource().info().kind;
    let table = Table::find(SUPPORT, kind).filter(|_| !object.resource().is_custom());
    let mut found = Vec::new();
    if let Some(table) = table {
        collect(table, ("spec", ""), object.to_value().at("spec"), &mut found);
    }
    found
}

/// Appends the unsimulated fields of `value`, which is at `path` of a table that starts at `root`.
fn collect(table: Table, (root, path): (&str, &str), value: &Value, found: &mut Vec<String>) {
    let full = || format!("{root}.{path}");
    if let Some((_, nested)) = NESTED.iter().find(|(field, _)| *field == path) {
        return collect(Table::of(SUPPORT, nested), (&full(), ""), value, found);
    }
    let leads_on = || NESTED.iter().any(|(it, _)| it.strip_suffix(".spec") == Some(path));
    match (table.support(path).filter(|_| !leads_on()), value) {
        (Some(Support::NotSimulated), _) if is_used(path, value) && !found.contains(&full()) => {
            found.push(full())
        }
        (None, Value::List(items)) => {
            items.iter().for_each(|item| collect(table, (root, path), item, found))
        }
        (None, Value::Map(fields)) => {
            for (name, value) in fields.iter() {
                let path = format!("{path}.{name}");
                collect(table, (root, path.trim_start_matches('.')), value, found);
            }
        }
        _ => {}
    }
}

/// Returns whether a value differs from leaving the field out.
fn is_used(path: &str, value: &Value) -> bool {
    match (path.rsplit('.').next().unwrap_or_default(), value.text()) {
        ("hostUsers", _) => value.as_bool() == Some(false),
        ("procMount", "Default") | ("recursiveReadOnly", "Disabled") | ("scheme", "HTTP") => false,
        _ => !value.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;
    use orrery_api::schema::{self, Ty, Type};

    /// Appends the paths below a type that the table must list, down to those that it does list.
    fn required(table: Table, prefix: &str, ty: &Type, paths: &mut Vec<String>) {
        for field in &ty.fields {
            let path = format!("{prefix}{}", field.name);
            match field.ty {
                _ if NESTED.iter().any(|(nested, _)| *nested == path) => {}
                Ty::Object(id) | Ty::List(&Ty::Object(id)) if table.get(&path).is_none() => {
                    required(table, &format!("{path}."), id.get(), paths)
                }
                _ => paths.push(path),
            }
        }
    }

    #[test]
    fn the_tables_list_exactly_the_fields_of_the_api() {
        for table in Table::all(SUPPORT) {
            let key = match table.name {
                "Container" => "EphemeralContainer".to_owned(),
                kind => format!("{kind}Spec"),
            };
            let mut paths = Vec::new();
            required(table, "", schema::named(&key).unwrap(), &mut paths);
            let mut listed: Vec<&str> = table.entries().map(|entry| entry.names).collect();
            listed.retain(|name| paths.iter().all(|path| path != name));
            paths.retain(|path| table.get(path).is_none());
            assert_eq!((paths, listed), (vec![], vec![]), "{}: missing, unknown", table.name);
        }
    }

    #[test]
    fn a_field_is_reported_with_its_path_when_it_is_used() {
        let text = "{spec: {jobTemplate: {spec: {template: {spec: {hostIPC: true, hostPID: false, \
            hostUsers: true, containers: [{securityContext: {procMount: Default}}, \
            {volumeDevices: [{name: a}]}]}}}}}}";
        let value = &orrery_manifest::read(text).0[0].value;
        let pod = "spec.jobTemplate.spec.template.spec";
        assert_eq!(
            unsimulated(&Object::load(Resource::CRONJOBS, value)),
            [format!("{pod}.containers.volumeDevices"), format!("{pod}.hostIPC")]
        );
    }
}
