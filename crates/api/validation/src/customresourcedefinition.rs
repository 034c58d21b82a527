//! Validation of CustomResourceDefinitions; their OpenAPI schemas are validated in `schema`. Models
//! apiextensions-apiserver/pkg/apis/apiextensions/validation/validation.go.

use super::admissionpolicy::kind_name;
use super::common::{distinct, one_of, require_fields, require_immutable};
use super::errors::Json;
use super::{Errors, Field, Rules, go, meta, schema, semantically_equal, webhook};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::VecSet;

pub(super) const RULES: Rules = Rules { create, update, status };

const APPROVAL_ANNOTATION: &str = "api-approved.kubernetes.io";
/// Per-version fields, each with the top-level field of the internal spec that holds its value when
/// all versions agree.
const PER_VERSION_FIELDS: [(&str, &str); 4] = [
    ("schema", "validation"),
    ("subresources", "subresources"),
    ("additionalPrinterColumns", "additionalPrinterColumns"),
    ("selectableFields", "selectableFields"),
];
const DEPRECATION_WARNING_MAX: usize = 256;

fn create(definition: &Field, errors: &mut Errors) {
    let metadata = definition.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let name = metadata.at("name");
    let spec = definition.value.at("spec");
    let required =
        format!("{}.{}", spec.at_path(&["names", "plural"]).text(), spec.at("group").text());
    if !name.is_empty() && name.text() != required {
        errors.invalid(&name, name.text(), "must be spec.names.plural+\".\"+spec.group");
    }
    self::spec(&definition.called("spec", &to_internal(spec)), errors);
    remaining_fields(definition, errors);
}

/// Models ValidateCustomResourceDefinitionUpdate.
fn update(definition: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&definition.at("metadata"), &old.at("metadata"), errors);
    let spec = definition.at("spec");
    let before = old.at("spec");
    self::spec(&definition.called("spec", &to_internal(spec.value)), errors);
    let names = spec.at("names");
    let names_before = before.at("names");
    let conditions = old.value.at_path(&["status", "conditions"]).items();
    let is_established = conditions.iter().any(|condition| {
        condition.at("type").text() == "Established" && condition.at("status").text() == "True"
    });
    if is_established {
        require_immutable(&spec, &before, &["scope"], errors);
        require_immutable(&names, &names_before, &["kind"], errors);
    }
    require_immutable(&spec, &before, &["group"], errors);
    require_immutable(&names, &names_before, &["plural"], errors);
    remaining_fields(definition, errors);
}

/// Validates accepted names, stored versions, API approval and `preserveUnknownFields`, which
/// create and update both check after the spec.
fn remaining_fields(definition: &Field, errors: &mut Errors) {
    names(&definition.at("status").at("acceptedNames"), errors);
    stored_versions(definition, errors);
    approval(definition, errors);
    let spec = definition.at("spec");
    let unknown = spec.at("preserveUnknownFields");
    if unknown.is_true() {
        let detail = "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in \
                      spec.versions[*].schema instead";
        errors.invalid(&unknown, true, detail);
    }
}

fn status(definition: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&definition.at("metadata"), &old.at("metadata"), errors);
    names(&definition.at("status").at("acceptedNames"), errors);
}

/// Converts a v1 spec to the internal form, on which upstream's validation runs. Models
/// apiextensions/v1/conversion.go Convert_v1_CustomResourceDefinitionSpec_To_apiextensions.
fn to_internal(spec: &Value) -> Value {
    let mut spec = spec.clone();
    let versions = spec.at("versions").items().to_vec();
    let Some(first) = versions.first() else { return spec };
    for (per_version, top_level) in PER_VERSION_FIELDS {
        let value = first.at(per_version);
        if value.is_null()
            || !versions.iter().all(|it| semantically_equal(it.at(per_version), value))
        {
            continue;
        }
        *spec.entry(top_level) = value.clone();
        for version in spec.entry("versions").make_list() {
            version.make_map().remove(per_version);
        }
    }
    *spec.entry("version") = first.at("name").clone();
    spec
}

/// Models validateCustomResourceDefinitionSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    group(&spec.at("group"), errors);
    let scope = spec.at("scope");
    match scope.is_empty() {
        true => errors.required(&scope, ""),
        false => one_of(&scope, &["Cluster", "Namespaced"], errors),
    }
    let versions = spec.at("versions");
    if spec.value.at_path(&["validation", "openAPIV3Schema"]).is_null() {
        for version in versions.items() {
            let schema = version.at("schema");
            require_schema(&schema.at("openAPIV3Schema"), errors);
        }
    }
    for version in versions.items() {
        check_joined(&version.at("name"), text::dns1035_label, errors);
        deprecation(&version, errors);
        let has_status = [&version, spec].iter().any(|it| has_status(it.value));
        per_version_fields(&version, "schema", has_status, errors);
    }
    version_list(&versions, errors);
    if !spec.at("version").is_empty() {
        check_joined(&spec.at("version"), text::dns1035_label, errors);
    }
    let names = spec.at("names");
    require_fields(&names, &["plural", "singular", "kind", "listKind"], errors);
    self::names(&names, errors);
    let has_status = has_status(spec.value) || versions.value.items().iter().any(self::has_status);
    per_version_fields(spec, "validation", has_status, errors);
    conversion(&spec.at("conversion"), errors);
}

fn require_schema(schema: &Field, errors: &mut Errors) {
    if !schema.is_set() {
        errors.required(schema, "");
    }
}

fn has_status(parent: &Value) -> bool {
    !parent.at_path(&["subresources", "status"]).is_null()
}

/// Validates the schema, subresources, printer columns and selectable fields of `parent`, which is
/// one version or, for values shared by all versions, the spec.
fn per_version_fields(parent: &Field, schema: &str, has_status: bool, errors: &mut Errors) {
    let schema = parent.at(schema);
    let schema = schema.at("openAPIV3Schema");
    if schema.is_set() {
        schema::check(&schema, has_status, errors);
    }
    let parts = parent.at("subresources");
    if parts.at("scale").is_set() {
        scale(&parts, errors);
    }
    parent.at("additionalPrinterColumns").items().for_each(|it| column(&it, errors));
    selectable_fields(&parent.at("selectableFields"), schema.value, errors);
}

/// Models ValidateCustomResourceSelectableFields.
fn selectable_fields(fields: &Field, schema: &Value, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for field in fields.items() {
        let path = field.at("jsonPath");
        let text = path.text();
        match property_type(schema, text) {
            _ if text.is_empty() => {
                errors.required(&path, "");
                continue;
            }
            Err(error) => errors.invalid(&path, text, format!("is an invalid path: {error}")),
            Ok("string" | "boolean" | "integer") => {}
            Ok(_) => {
                let detail = "must point to a field of type string, boolean or integer. Enum \
                              string fields and strings with formats are allowed.";
                errors.invalid(&path, text, detail);
            }
        }
        distinct(&path, &mut seen, errors);
    }
}

/// Returns the type of the property at `path`, or why the path is invalid. Models schema/cel
/// ValidFieldPath.
pub(crate) fn property_type<'a>(schema: &'a Value, path: &str) -> Result<&'a str, String> {
    let Some(segments) = path.strip_prefix('.') else {
        let start = path.split(['.', '[']).next().unwrap_or_default();
        return Err(format!("expected [ or . but got: {start}"));
    };
    let mut schema = schema;
    for segment in segments.split('.') {
        let (name, rest) = segment.split_at(segment.find('[').unwrap_or(segment.len()));
        let additional = schema.at("additionalProperties");
        schema = match schema.at_path(&["properties", name]) {
            Value::Null if additional.as_map().is_some() => additional,
            Value::Null => return Err("does not refer to a valid field".into()),
            found => found,
        };
        if !rest.is_empty() {
            return Err("array notation is not allowed".into());
        }
    }
    Ok(schema.at("type").text())
}

fn group(group: &Field, errors: &mut Errors) {
    let messages = text::dns1123_subdomain(group.text());
    if group.is_empty() {
        errors.required(group, "");
    } else if !messages.is_empty() {
        errors.invalid(group, group.text(), messages.join(","));
    } else if !group.text().contains('.') {
        errors.invalid(group, group.text(), "should be a domain with at least one dot");
    }
}

/// Runs `check` on the field, if set, and reports all its messages as one comma-separated error.
fn check_joined(field: &Field, check: fn(&str) -> text::Messages, errors: &mut Errors) {
    let messages = check(field.text());
    if field.is_set() && !messages.is_empty() {
        errors.invalid(field, field.text(), messages.join(","));
    }
}

/// Models validateDeprecationWarning.
fn deprecation(version: &Field, errors: &mut Errors) {
    let warning = version.at("deprecationWarning");
    if !warning.is_set() {
        return;
    }
    let text = warning.text();
    if !version.at("deprecated").is_true() {
        let detail = "can only be set for deprecated versions";
        return errors.invalid(&warning, text, detail);
    }
    if text.len() > DEPRECATION_WARNING_MAX {
        errors.invalid(
            &warning,
            text,
            format!("must be <= {DEPRECATION_WARNING_MAX} characters long"),
        );
    }
    if text.is_empty() {
        errors.invalid(&warning, text, "must not be an empty string");
    }
    if let Some(at) = text.find(|c: char| c.is_control()) {
        let detail = format!(
            "must only contain printable UTF-8 characters; non-printable character found at index \
             {at}"
        );
        errors.invalid(&warning, text, detail);
    }
}

/// Requires unique version names and exactly one storage version.
fn version_list(versions: &Field, errors: &mut Errors) {
    let all = versions.value.items();
    let bad_value = || match versions.is_set() {
        true => Json(go::list(&go::RESOURCE_VERSION, versions.value)),
        false => Json("null".into()),
    };
    let names: VecSet<&str> = all.iter().map(|version| version.at("name").text()).collect();
    if names.len() < all.len() {
        errors.invalid(versions, bad_value(), "must contain unique version names");
    }
    if all.iter().filter(|version| is_storage_version(version)).count() != 1 {
        let detail = "must have exactly one version marked as storage version";
        errors.invalid(versions, bad_value(), detail);
    }
}

fn is_storage_version(version: &Value) -> bool {
    version.at("storage").as_bool() == Some(true)
}

/// Models ValidateCustomResourceDefinitionNames.
fn names(names: &Field, errors: &mut Errors) {
    let labels = |list: &str, errors: &mut Errors| {
        names.at(list).items().for_each(|name| check_joined(&name, text::dns1035_label, errors));
    };
    for name in ["plural", "singular"].map(|name| names.at(name)) {
        if !name.is_empty() {
            check_joined(&name, text::dns1035_label, errors);
        }
    }
    let kind = names.at("kind");
    let list = names.at("listKind");
    for name in [&kind, &list].into_iter().filter(|name| !name.is_empty()) {
        kind_name(name, errors);
    }
    labels("shortNames", errors);
    if !kind.is_empty() && kind.text() == list.text() {
        errors.invalid(&list, list.text(), "kind and listKind may not be the same");
    }
    labels("categories", errors);
}

/// Models ValidateCustomResourceColumnDefinition.
fn column(column: &Field, errors: &mut Errors) {
    const TYPES: [&str; 5] = ["boolean", "date", "integer", "number", "string"];
    const FORMATS: [&str; 8] =
        ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];
    require_fields(column, &["name"], errors);
    let kind = column.at("type");
    let format = column.at("format");
    let detail = format!("must be one of {}", TYPES.join(","));
    if kind.is_empty() {
        errors.required(&kind, &detail);
    } else if !TYPES.contains(&kind.text()) {
        errors.invalid(&kind, kind.text(), detail);
    }
    if !format.is_empty() && !FORMATS.contains(&format.text()) {
        let detail = format!("must be one of {}", FORMATS.join(","));
        errors.invalid(&format, format.text(), detail);
    }
    // Upstream's error path uses the Go field name.
    let path = column.called("JSONPath", column.value.at("jsonPath"));
    match path.is_empty() {
        true => errors.required(&path, ""),
        false => drop(simple_path(&path, errors)),
    }
}

/// Validates the paths of the `scale` subresource. Models
/// ValidateCustomResourceDefinitionSubresources.
fn scale(subresources: &Field, errors: &mut Errors) {
    let scale = subresources.value.at("scale");
    let paths: [(&str, &str, &[&str], &str); 3] = [
        ("scale.specReplicasPath", "specReplicasPath", &[".spec."], ".spec"),
        ("scale.statusReplicasPath", "statusReplicasPath", &[".status."], ".status"),
        (
            "scale.labelSelectorPath",
            "labelSelectorPath",
            &[".spec.", ".status."],
            "either .spec or .status",
        ),
    ];
    for (error_path, name, prefixes, location) in paths {
        let path = subresources.called(error_path, scale.at(name));
        if path.is_empty() {
            if name != "labelSelectorPath" {
                errors.required(&path, "");
            }
        } else if simple_path(&path, errors)
            && !prefixes.iter().any(|prefix| path.text().starts_with(prefix))
        {
            let detail = format!("should be a json path under {location}");
            errors.invalid(&path, path.text(), detail);
        }
    }
}

/// Requires the path to start with a dot, and returns whether it does. Models
/// validateSimpleJSONPath.
fn simple_path(path: &Field, errors: &mut Errors) -> bool {
    let is_simple = path.text().starts_with('.');
    if !is_simple {
        errors.invalid(path, path.text(), "must be a simple json path starting with .");
    }
    is_simple
}

/// Models validateCustomResourceConversion.
fn conversion(conversion: &Field, errors: &mut Errors) {
    let strategy = conversion.at("strategy");
    match strategy.is_empty() {
        true => errors.required(&strategy, ""),
        false => one_of(&strategy, &["None", "Webhook"], errors),
    }
    let webhook_config = conversion.value.at("webhook");
    let client = conversion.called("webhookClientConfig", webhook_config.at("clientConfig"));
    let versions = conversion
        .called("conversionReviewVersions", webhook_config.at("conversionReviewVersions"));
    if strategy.text() == "Webhook" {
        match client.is_set() {
            true => webhook::client(&client, errors),
            false => errors.required(&client, "required when strategy is set to Webhook"),
        }
        return webhook::versions(&versions, "", errors);
    }
    for field in [client, versions].iter().filter(|field| !field.is_empty()) {
        errors.forbidden(field, "should not be set when strategy is not set to Webhook");
    }
}

/// Validates `status.storedVersions`. Models ValidateCustomResourceDefinitionStoredVersions.
fn stored_versions(definition: &Field, errors: &mut Errors) {
    let status = definition.at("status");
    let stored_versions = status.at("storedVersions");
    if stored_versions.is_empty() {
        return errors.invalid(
            &stored_versions,
            &stored_versions,
            "must have at least one stored version",
        );
    }
    let versions = definition.value.at_path(&["spec", "versions"]).items();
    // Each spec version removes one matching name; the names that remain are missing from the spec.
    let mut unmatched: Vec<&Value> = stored_versions.value.items().iter().collect();
    for version in versions {
        let name = version.at("name");
        match unmatched.iter().position(|other| *other == name) {
            Some(at) => drop(unmatched.remove(at)),
            None if is_storage_version(version) => {
                let detail = format!("must have the storage version {}", name.text());
                errors.invalid(&stored_versions, &stored_versions, detail);
            }
            None => {}
        }
    }
    for name in stored_versions.items() {
        if unmatched.contains(&name.value) {
            let version = name.text();
            let detail = format!(
                "missing from spec.versions; {version} was previously a storage version, and must \
                 remain in spec.versions until a storage migration ensures no data remains \
                 persisted in {version} and removes {version} from status.storedVersions"
            );
            errors.invalid(&name, version, detail);
        }
    }
}

/// Models validateAPIApproval.
fn approval(definition: &Field, errors: &mut Errors) {
    let group = definition.value.at_path(&["spec", "group"]).text();
    let is_protected = ["k8s.io", "kubernetes.io"].iter().any(|domain| {
        group.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
    });
    let metadata = definition.at("metadata");
    let annotations = metadata.at("annotations");
    let approval = annotations.key(APPROVAL_ANNOTATION);
    const NEED: &str =
        "protected groups must have approval annotation \"api-approved.kubernetes.io\"";
    const SEE: &str = "see https://github.com/kubernetes/enhancements/pull/1111";
    match approval.text() {
        _ if !is_protected => {}
        "" => errors.required(&approval, &format!("{NEED}, {SEE}")),
        text if text.starts_with("unapproved") || text.contains("://") => {}
        text => {
            let detail =
                format!("{NEED} with either a URL or a reason starting with \"unapproved\", {SEE}");
            errors.invalid(&approval, text, detail);
        }
    }
}

/// Calls `visit` on each schema in a CRD's `spec`. A schema shared by all versions is visited once,
/// at `spec.validation`, its path from when CRDs had a single version.
pub fn schemas(spec: &Field, visit: &mut dyn FnMut(&Field)) {
    let internal = to_internal(spec.value);
    let shared = spec.called("validation", internal.at("validation"));
    let shared = shared.at("openAPIV3Schema");
    if shared.is_set() {
        return visit(&shared);
    }
    for version in spec.called("versions", internal.at("versions")).items() {
        visit(&version.at("schema").at("openAPIV3Schema"));
    }
}

/// Formats an `x-kubernetes-validations` rule as it appears in validation errors.
pub fn shown_rule(rule: &Value) -> Json {
    Json(go::compact(&go::VALIDATION_RULE, rule))
}
