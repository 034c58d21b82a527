//! OpenAPI paths: operations, grouped by their path.
//!
//! Models kube-openapi/pkg/builder and builder3.

use super::OpenApiVersion;
use super::json::{array, object, object_of, string, strings};
use super::parameters::{Parameter, ParameterWriter};
use super::schemas::{DELETE_OPTIONS, reference};
use orrery_api::Value;
use orrery_sim::SharedSort;

/// The HTTP methods, in the order in which a path lists them.
pub(super) const METHODS: [&str; 7] = ["get", "put", "post", "delete", "options", "head", "patch"];

pub(super) const JSON: &str = "application/json";
pub(super) const YAML: &str = "application/yaml";
pub(super) const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";
/// The media types of a built-in object.
pub(super) const OBJECT_MEDIA: &[&str] = &[JSON, YAML, PROTOBUF];

/// One method of one path.
#[derive(Clone, Debug, Default)]
pub(super) struct Operation {
    pub path: String,
    /// One of [`METHODS`].
    pub method: &'static str,
    pub description: String,
    pub consumes: &'static [&'static str],
    pub produces: &'static [&'static str],
    pub tag: String,
    pub id: String,
    pub parameters: Vec<Parameter>,
    /// The definition of the request's body, if it has one.
    pub body: Option<String>,
    /// The definition of the response's body; `None` for a string.
    pub response: Option<String>,
    /// The successful statuses besides 200, each as its code and its text.
    pub statuses: &'static [(&'static str, &'static str)],
    /// The action and the group, version and kind of an operation on a resource.
    pub action: Option<(&'static str, Value)>,
}

/// Returns the `paths` of a document.
pub(super) fn write(mut operations: Vec<Operation>, parameters: &mut ParameterWriter) -> String {
    let rank = |operation: &Operation| METHODS.iter().position(|it| *it == operation.method);
    operations.shared_sort_by(|a, b| a.path.cmp(&b.path).then_with(|| rank(a).cmp(&rank(b))));
    // A CRD may claim the paths of a built-in resource.
    operations.dedup_by(|a, b| a.path == b.path && a.method == b.method);
    for operation in &mut operations {
        operation.parameters.shared_sort();
    }
    let paths = operations.chunk_by(|a, b| a.path == b.path);
    let paths = paths.map(|same| (same[0].path.as_str(), path_item(same, parameters)));
    object_of(&paths.collect::<Vec<_>>())
}

/// Returns the operations of one path, followed by the parameters that all of them have.
fn path_item(operations: &[Operation], parameters: &mut ParameterWriter) -> String {
    let mut common = operations[0].parameters.clone();
    common.retain(|parameter| operations.iter().all(|it| it.parameters.contains(parameter)));
    let mut members = Vec::new();
    for operation in operations {
        let body = operation.body.as_deref().filter(|_| parameters.spec == OpenApiVersion::V2);
        let mut own: Vec<String> = body.iter().map(|body| parameters.write_body(body)).collect();
        let others = operation.parameters.iter().filter(|it| !common.contains(it));
        own.extend(others.map(|parameter| parameters.write(parameter)));
        members.push((operation.method, operation.to_json(&own, parameters.spec)));
    }
    let common: Vec<String> = common.iter().map(|it| parameters.write(it)).collect();
    members.push(("parameters", array(&common)));
    object_of(&members)
}

impl Operation {
    fn to_json(&self, parameters: &[String], spec: OpenApiVersion) -> String {
        let mut members = vec![("description", string(&self.description))];
        if spec == OpenApiVersion::V2 {
            members.push(("consumes", strings(self.consumes)));
            members.push(("produces", strings(self.produces)));
            members.push(("schemes", strings(&["https"])));
        }
        members.push(("tags", strings(&[self.tag.as_str()])));
        members.push(("operationId", string(&self.id)));
        members.push(("parameters", array(parameters)));
        if let (Some(body), OpenApiVersion::V3) = (&self.body, spec) {
            let media = content(self.consumes, &reference(body, spec));
            let required = if body == DELETE_OPTIONS { "" } else { "true" };
            members.push(("requestBody", object(&[("content", &media), ("required", required)])));
        }
        members.push(("responses", self.responses(spec)));
        if let Some((action, kind)) = &self.action {
            members.push(("x-kubernetes-action", string(action)));
            members.push(("x-kubernetes-group-version-kind", kind.to_json()));
        }
        object_of(&members)
    }

    fn responses(&self, spec: OpenApiVersion) -> String {
        let schema = match &self.response {
            Some(definition) => reference(definition, spec),
            None => Value::map([("type", "string".into())]),
        };
        let (key, body) = match spec {
            OpenApiVersion::V2 => ("schema", schema.to_json()),
            OpenApiVersion::V3 => ("content", content(self.produces, &schema)),
        };
        let mut members = Vec::new();
        for (code, text) in [("200", "OK")].into_iter().chain(self.statuses.iter().copied()) {
            members.push((code, object(&[("description", &string(text)), (key, &body)])));
        }
        members.push(("401", r#"{"description":"Unauthorized"}"#.to_owned()));
        object_of(&members)
    }
}

/// Returns the `content` of v3, which repeats the schema for each media type.
fn content(media_types: &[&str], schema: &Value) -> String {
    let media = object(&[("schema", &schema.to_json())]);
    let members: Vec<_> = media_types.iter().map(|name| (*name, media.as_str())).collect();
    object(&members)
}

/// Returns the name of a group in tags and operation IDs, such as `rbacAuthorization`. Models
/// GetOperationIDAndTags.
pub(super) fn group_name(group: &str) -> String {
    if group.is_empty() {
        return "core".to_owned();
    }
    camel_case(group.strip_suffix(".k8s.io").unwrap_or(group))
}

/// Returns the tag of a group version, such as `apps_v1`.
pub(super) fn tag(group: &str, version: &str) -> String {
    format!("{}_{}", group_name(group), camel_case(version))
}

/// Returns words that dots or dashes separate as one word with a capital for each: `MyGroup`.
pub(super) fn pascal_case(words: &str) -> String {
    camel_case(&format!("-{words}"))
}

fn camel_case(words: &str) -> String {
    let mut out = String::new();
    let mut starts_word = false;
    for letter in words.chars() {
        if letter.is_ascii_alphanumeric() {
            out.push(if starts_word { letter.to_ascii_uppercase() } else { letter });
        }
        starts_word = !letter.is_ascii_alphanumeric();
    }
    out
}
