//! Duplicate fields in request bodies, which `fieldValidation` rejects or warns about.
//!
//! Models the strict decoders of sigs.k8s.io/json and sigs.k8s.io/yaml.

use orrery_api::rpc::FieldValidation;
use orrery_api::{Fields, HttpRequest, Path, Resource, Status, Step, Str, Value, decode, quote};
use orrery_manifest::{self as manifest, Document, Duplicate};

/// The maximum number of duplicates reported.
const DUPLICATES_MAX: usize = 100;

/// Returns the warnings for the duplicate fields in a body, or rejects them if it is strict.
pub(super) fn check(
    resource: Resource,
    http: &HttpRequest,
    validation: FieldValidation,
) -> Result<Vec<Str>, Status> {
    if validation == FieldValidation::Ignore {
        return Ok(Vec::new());
    }
    let (documents, _) = manifest::read(&http.body);
    let Some(document) = documents.first().filter(|it| !it.duplicates.is_empty()) else {
        return Ok(Vec::new());
    };
    let is_yaml = http.header("content-type").contains("yaml");
    let describe = |duplicate: &Duplicate| match is_yaml {
        true => {
            let line = duplicate.span.from.line;
            let key = quote(&duplicate.key);
            format!("line {line}: key {key} already set in map")
        }
        false => format!("duplicate field {}", quote(&path_of(duplicate, document).to_string())),
    };
    let mut found: Vec<String> =
        document.duplicates.iter().take(DUPLICATES_MAX).map(describe).collect();
    if validation == FieldValidation::Warn {
        return Ok(found.into_iter().map(Str::from).collect());
    }
    if is_yaml {
        found = vec![format!("yaml: unmarshal errors:\n  {}", found.join("\n  "))];
    } else if !resource.is_custom() {
        found.splice(..0, decode::examine(resource.ty(), &document.value).warnings());
    }
    let found = found.join(", ");
    Err(Status::bad_request(match (http.method.as_str(), is_yaml) {
        ("PATCH", true) => {
            format!("error strict decoding YAML: error converting YAML to JSON: {found}").into()
        }
        _ => decode::cannot_be_handled(resource, &format!("strict decoding error: {found}")),
    }))
}

/// Returns the path of a repeated key, by descending into the values that surround it.
fn path_of(duplicate: &Duplicate, document: &Document) -> Path {
    let mut path = Vec::new();
    let mut value = &document.value;
    loop {
        let fields = value.as_map().into_iter().flat_map(Fields::iter);
        let fields = fields.map(|(key, child)| (Step::Key(key.clone()), child));
        let items = value.items().iter().enumerate().map(|(at, item)| (Step::Index(at), item));
        let surrounds = |(step, _): &(Step, &Value)| {
            let span = document.spot.value_span(&[&path[..], std::slice::from_ref(step)].concat());
            (span.from..span.to).contains(&duplicate.span.from)
        };
        let Some((step, child)) = fields.chain(items).find(surrounds) else {
            return Path(path).key(duplicate.key.clone());
        };
        path.push(step);
        value = child;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duplicates_are_named_by_path_or_line() {
        let json =
            HttpRequest::post("/", r#"{"x":1,"spec":{"containers":[{"name":"a","name":"b"}]}}"#);
        let duplicate = r#"duplicate field "spec.containers[0].name""#;
        assert_eq!(check(Resource::PODS, &json, FieldValidation::Warn).unwrap(), [duplicate]);
        assert!(check(Resource::PODS, &json, FieldValidation::Ignore).unwrap().is_empty());
        let error = check(Resource::PODS, &json, FieldValidation::Strict).unwrap_err();
        assert!(error.message.ends_with(&format!(r#"error: unknown field "x", {duplicate}"#)));
        let headers = vec![("content-type".into(), "application/yaml".into())];
        let yaml = HttpRequest { headers, ..HttpRequest::post("/", "a: 1\na: 2\n") };
        let warnings = check(Resource::PODS, &yaml, FieldValidation::Warn).unwrap();
        assert_eq!(warnings, [r#"line 2: key "a" already set in map"#]);
    }
}
