//! The Kustomization schema: validates field names and types.
//!
//! Models how encoding/json unmarshals the structs of kustomize/api/types, including its error
//! messages: field names are case-insensitive, and an unknown field is an error.
//!
//! Invariant: the result has only known fields, in their canonical spelling, and none is `null`.

use orrery_api::{Fields, Str, Value, quote};

/// Each struct's name, then `name:type` for each of its fields.
///
/// A dotted prefix names the embedded structs that a field comes from. The types are `s` string,
/// `b` boolean, `i` integer, `a` any, `[x]` list, `{s}` string map, or a struct name.
const STRUCTS: &[(&str, &str)] = &[
    (
        "Kustomization",
        "TypeMeta.apiVersion:s TypeMeta.kind:s metadata:a openapi:{s} namePrefix:s nameSuffix:s \
         namespace:s commonLabels:{s} labels:[Label] commonAnnotations:{s} \
         patchesStrategicMerge:[s] patchesJson6902:[Patch] patches:[Patch] images:[Image] \
         imageTags:[Image] replacements:[ReplacementField] replicas:[Replica] vars:[Var] \
         sortOptions:SortOptions resources:[s] components:[s] crds:[s] bases:[s] \
         configMapGenerator:[ConfigMapArgs] secretGenerator:[SecretArgs] helmGlobals:a \
         helmCharts:a helmChartInflationGenerator:a generatorOptions:GeneratorOptions \
         configurations:[s] generators:[s] transformers:[s] validators:[s] buildMetadata:[s]",
    ),
    ("Label", "pairs:{s} includeSelectors:b includeTemplates:b fields:[FieldSpec]"),
    ("FieldSpec", "Gvk.group:s Gvk.version:s Gvk.kind:s path:s create:b"),
    ("Patch", "path:s patch:s target:Selector options:PatchArgs"),
    ("PatchArgs", "allowNameChange:b allowKindChange:b"),
    (
        "Selector",
        "ResId.Gvk.group:s ResId.Gvk.version:s ResId.Gvk.kind:s ResId.name:s ResId.namespace:s \
         annotationSelector:s labelSelector:s",
    ),
    ("Image", "name:s newName:s tagSuffix:s newTag:s digest:s"),
    (
        "ReplacementField",
        "Replacement.source:SourceSelector Replacement.targets:[TargetSelector] \
         Replacement.sourceValue:s path:s",
    ),
    (
        "SourceSelector",
        "ResId.Gvk.group:s ResId.Gvk.version:s ResId.Gvk.kind:s ResId.name:s ResId.namespace:s \
         fieldPath:s options:FieldOptions",
    ),
    ("TargetSelector", "select:Selector reject:[Selector] fieldPaths:[s] options:FieldOptions"),
    ("FieldOptions", "delimiter:s index:i encoding:s create:b"),
    ("Replica", "name:s count:i"),
    ("Var", "name:s objref:Target fieldref:FieldSelector"),
    ("Target", "apiVersion:s Gvk.group:s Gvk.version:s Gvk.kind:s name:s namespace:s"),
    ("FieldSelector", "fieldPath:s"),
    ("SortOptions", "order:s legacySortOptions:LegacySortOptions"),
    ("LegacySortOptions", "orderFirst:[s] orderLast:[s]"),
    ("ConfigMapArgs", GENERATOR_ARGS),
    ("SecretArgs", GENERATOR_ARGS),
    ("GeneratorOptions", "labels:{s} annotations:{s} disableNameSuffixHash:b immutable:b"),
    (
        "TransformerConfig",
        "namePrefix:[FieldSpec] nameSuffix:[FieldSpec] namespace:[FieldSpec] \
         commonLabels:[FieldSpec] labels:[FieldSpec] templateLabels:[FieldSpec] \
         commonAnnotations:[FieldSpec] nameReference:[NameBackReferences] \
         varReference:[FieldSpec] images:[FieldSpec] replicas:[FieldSpec]",
    ),
    ("NameBackReferences", "Gvk.group:s Gvk.version:s Gvk.kind:s fieldSpecs:[FieldSpec]"),
];

/// The fields of `ConfigMapArgs` and `SecretArgs`. `type` is valid only in the latter.
const GENERATOR_ARGS: &str = "GeneratorArgs.namespace:s GeneratorArgs.name:s GeneratorArgs.behavior:s \
                         GeneratorArgs.KvPairSources.literals:[s] \
                         GeneratorArgs.KvPairSources.files:[s] \
                         GeneratorArgs.KvPairSources.envs:[s] \
                         GeneratorArgs.KvPairSources.env:s GeneratorArgs.options:GeneratorOptions \
                         type:s";

/// Unmarshals `value` as the struct `name`.
pub(super) fn read(name: &str, value: &Value) -> Result<Value, String> {
    if !matches!(value, Value::Map(_) | Value::Null) {
        let kind = value.go_kind();
        return Err(format!("json: cannot unmarshal {kind} into Go value of type types.{name}"));
    }
    read_struct(name, value, "")
}

fn read_struct(name: &str, value: &Value, path: &str) -> Result<Value, String> {
    let declared =
        STRUCTS.iter().find(|(declared, _)| *declared == name).map_or("", |(_, fields)| fields);
    let mut result = Fields::new();
    for (key, value) in value.as_map().into_iter().flat_map(Fields::iter) {
        let field = declared.split_whitespace().filter_map(|field| field.split_once(':'));
        let matches_key = |qualified: &str| {
            qualified.rsplit('.').next().is_some_and(|n| n.eq_ignore_ascii_case(key))
        };
        let found = field.filter(|(qualified, _)| matches_key(qualified)).find(|(qualified, _)| {
            // Only `SecretArgs` has a `type` field.
            (name, *qualified) != ("ConfigMapArgs", "type")
        });
        let Some((qualified, ty)) = found else {
            return Err(format!("json: unknown field {}", quote(key)));
        };
        if !value.is_null() {
            let field = qualified.rsplit('.').next().unwrap_or(qualified);
            let path =
                if path.is_empty() { qualified.to_owned() } else { format!("{path}.{qualified}") };
            result.insert(Str::from(field), read_typed(ty, value, (name, &path))?);
        }
    }
    Ok(result.into())
}

/// Unmarshals `value` as type `ty`. `location` is the struct name and field path, for errors.
fn read_typed(ty: &str, value: &Value, location: (&str, &str)) -> Result<Value, String> {
    let inner = &ty[1..ty.len().max(2) - 1];
    match (ty, value) {
        ("a", _) | ("s", Value::Str(_)) | ("b", Value::Bool(_)) | ("i", Value::Int(_)) => {
            Ok(value.clone())
        }
        (_, Value::List(items)) if ty.starts_with('[') => {
            items.iter().map(|item| read_typed(inner, item, location)).collect()
        }
        (_, Value::Map(fields)) if ty.starts_with('{') => {
            let entries = fields.iter().map(|(key, value)| {
                let value = if value.is_null() { "".into() } else { value.clone() };
                Ok((key.clone(), read_typed(inner, &value, location)?))
            });
            entries.collect::<Result<Fields, String>>().map(Value::from)
        }
        (_, Value::Map(_)) if ty.len() > 1 && !ty.starts_with('[') => {
            read_struct(ty, value, location.1)
        }
        (_, Value::Null) => Ok(Value::Null),
        _ => {
            let kind = match value {
                Value::Float(number) if ty == "i" => format!("number {number}"),
                value => value.go_kind().to_owned(),
            };
            let (name, path) = location;
            let ty = go_type(ty);
            Err(format!(
                "json: cannot unmarshal {kind} into Go struct field {name}.{path} of type {ty}"
            ))
        }
    }
}

/// Returns the Go name of a type in `STRUCTS`.
fn go_type(ty: &str) -> String {
    match ty {
        "s" => "string".into(),
        "b" => "bool".into(),
        "i" => "int64".into(),
        "{s}" => "map[string]string".into(),
        _ => match ty.strip_prefix('[') {
            Some(item) => format!("[]{}", go_type(item.trim_end_matches(']'))),
            None => format!("types.{ty}"),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest as manifest;

    #[track_caller]
    fn check(text: &str, expected: &str) {
        let (documents, _) = manifest::read(text);
        let found = read("Kustomization", &documents[0].value);
        assert_eq!(found.map_or_else(|error| error, |value| value.to_json()), expected, "{text}");
    }

    #[test]
    fn accepts_only_known_fields() {
        check(
            "{Resources: [a], images: [{name: a, newtag: b}], vars: }",
            r#"{"images":[{"name":"a","newTag":"b"}],"resources":["a"]}"#,
        );
        check("foo: 1", r#"json: unknown field "foo""#);
        check("configMapGenerator: [{type: x}]", r#"json: unknown field "type""#);
        check("[]", "json: cannot unmarshal array into Go value of type types.Kustomization");
    }

    #[test]
    fn rejects_values_of_the_wrong_type() {
        let check = |text: &str, kind: &str, location: &str| {
            let expected = format!("json: cannot unmarshal {kind} into Go struct field {location}");
            check(text, &expected);
        };
        check("resources: x", "string", "Kustomization.resources of type []string");
        check("resources: [{}]", "object", "Kustomization.resources of type string");
        check("labels: {}", "object", "Kustomization.labels of type []types.Label");
        check("commonLabels: {a: 1}", "number", "Kustomization.commonLabels of type string");
        check("images: [{newTag: 1.25}]", "number", "Image.images.newTag of type string");
        check("replicas: [{count: 1.5}]", "number 1.5", "Replica.replicas.count of type int64");
        check(
            "patches: [{target: {kind: []}}]",
            "array",
            "Selector.patches.target.ResId.Gvk.kind of type string",
        );
        check(
            "secretGenerator: [{options: {immutable: 'x'}}]",
            "string",
            "GeneratorOptions.secretGenerator.GeneratorArgs.options.immutable of type bool",
        );
    }
}
