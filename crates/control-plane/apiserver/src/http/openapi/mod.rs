//! OpenAPI v2 and v3 documents, generated from the served resources, the field table and CRD
//! schemas.
//!
//! Models kube-openapi, v2 and v3, and the publishing of apiextensions-apiserver. `endpoints` and
//! `roots` list the operations, `paths` and `parameters` write them, and `schemas` and `custom`
//! define the types that they refer to. A document is generated for each request, because the page
//! may get the descriptions at any time.
//!
//! Invariant: every reference in a document resolves within it.

mod custom;
mod endpoints;
mod json;
mod parameters;
mod paths;
mod roots;
mod schemas;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use super::discovery;
use json::object;
use orrery_api::discovery::{Entry, entries};
use orrery_api::{Served, Value, schema};
use orrery_manifest::parse_json;
use orrery_sim::VecMap;
use parameters::ParameterWriter;
use paths::Operation;

/// A custom resource with its schema.
pub(super) type CustomSchema = (Served, Value);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum OpenApiVersion {
    /// Swagger 2.0.
    V2,
    /// OpenAPI 3.0.
    V3,
}

static SUPPLEMENT: LazyLock<Value> =
    LazyLock::new(|| parse_json(schema::SUPPLEMENT).expect("the supplement is generated"));

const INFO: &str = r#"{"title":"Kubernetes","version":"1.36"}"#;
const SECURITY_SCHEMES: &str = "{\"BearerToken\":{\"description\":\"Bearer Token authentication\",\
                                \"type\":\"apiKey\",\"name\":\"authorization\",\"in\":\"header\"}}";

/// Returns the v2 document, which covers all groups.
pub(super) fn v2(custom: &[CustomSchema]) -> String {
    let mut operations = roots::of_server();
    operations.extend(discovery::group_versions().iter().flat_map(|it| built_in_operations(it)));
    operations.extend(custom.iter().flat_map(|(served, _)| endpoints::of_custom(served)));
    let definitions = schemas::write(&operations, custom, OpenApiVersion::V2);
    let mut parameters = ParameterWriter::new(OpenApiVersion::V2);
    let paths = paths::write(operations, &mut parameters);
    object(&[
        ("swagger", r#""2.0""#),
        ("info", INFO),
        ("paths", &paths),
        ("definitions", &definitions),
        ("parameters", &parameters.shared()),
        ("securityDefinitions", SECURITY_SCHEMES),
        ("security", r#"[{"BearerToken":[]}]"#),
    ])
}

/// Returns the `/openapi/v3` index of documents. A hash covers what its document is generated from.
pub(super) fn index(custom: &[CustomSchema]) -> String {
    let built_in = discovery::group_versions().into_iter();
    let mut sources: VecMap<String, String> =
        built_in.map(|version| (path(&version), version)).collect();
    for (served, schema) in custom {
        let source = sources.entry(path(&served.resource.api_version())).or_default();
        let info = served.resource.info();
        source.extend([info.plural, info.kind, served.list_kind.as_str()]);
        source.extend(served.subresources.iter().map(|name| name.as_str()));
        source.push_str(if info.namespaced { "Namespaced" } else { "Cluster" });
        schema.write_json(source);
    }
    let line = |(path, source): (&String, &String)| {
        let hash = discovery::hash(source);
        format!("\"{path}\":{{\"serverRelativeURL\":\"/openapi/v3/{path}?hash={hash}\"}}")
    };
    let lines: Vec<String> = sources.iter().map(line).collect();
    format!("{{\"paths\":{{{}}}}}", lines.join(","))
}

/// Returns the v3 document of a group version by its path, such as `apis/apps/v1`.
pub(super) fn v3(requested: &str, custom: &[CustomSchema]) -> Option<String> {
    let built_in = discovery::group_versions().into_iter().find(|it| path(it) == requested);
    let mut custom = custom.to_vec();
    custom.retain(|(served, _)| path(&served.resource.api_version()) == requested);
    let mut operations = built_in.as_deref().map(built_in_operations).unwrap_or_default();
    operations.extend(custom.iter().flat_map(|(served, _)| endpoints::of_custom(served)));
    if operations.is_empty() {
        return None;
    }
    let schemas = schemas::write(&operations, &custom, OpenApiVersion::V3);
    let paths = paths::write(operations, &mut ParameterWriter::new(OpenApiVersion::V3));
    let components = object(&[("schemas", &schemas), ("securitySchemes", SECURITY_SCHEMES)]);
    Some(object(&[
        ("openapi", r#""3.0.0""#),
        ("info", INFO),
        ("paths", &paths),
        ("components", &components),
    ]))
}

/// Returns the path of a group version without its first slash: `api/v1`, `apis/apps/v1`.
fn path(group_version: &str) -> String {
    match group_version {
        "v1" => "api/v1".to_owned(),
        version => format!("apis/{version}"),
    }
}

fn built_in_operations(group_version: &str) -> Vec<Operation> {
    let served: Vec<Entry> = entries().filter(|it| it.group_version() == group_version).collect();
    let root = served.first().map(roots::of_version);
    served.iter().flat_map(endpoints::of_built_in).chain(root).collect()
}
