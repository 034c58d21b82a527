//! Parses and validates the query options of list, create, update and patch requests. The `delete`
//! module parses those of DELETE requests.
//!
//! Models the decoding of ListOptions, CreateOptions, UpdateOptions and PatchOptions of
//! apimachinery/pkg/apis/meta, and their validation in meta/v1/validation and
//! meta/internalversion/validation.

use super::parameters::{self, Parameters, is_present, is_true, text};
use orrery_api::rpc::{FieldValidation, Version};
use orrery_api::{Reason, Status, Value, parse_duration, quote};
use orrery_validation::{Errors, Field};

/// Maximum length of a field manager name, in bytes.
const MANAGER_MAX: usize = 128;
/// The values of `resourceVersionMatch`.
const EXACT: &str = "Exact";
const NOT_OLDER_THAN: &str = "NotOlderThan";

/// The starting point of a watch.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WatchStart {
    /// Initial events for all objects that exist at this version.
    InitialEvents(Version),
    /// Only changes after this revision; `None` means the latest.
    After(Option<u64>),
}

/// The options common to all writes.
pub(super) struct WriteOptions {
    pub dry_run: bool,
    /// The handling of unknown fields.
    pub field_validation: FieldValidation,
}

/// Rejects a `timeout` parameter that is not a duration. Models WithRequestDeadline.
pub(super) fn validate_timeout(parameters: &Parameters) -> Result<(), Status> {
    let timeout = text(parameters, "timeout");
    if timeout.is_empty() || parse_duration(timeout).is_ok() {
        return Ok(());
    }
    let reason = format!("time: invalid duration {}", quote(timeout));
    Err(Status::bad_request(format!("invalid timeout specified in the request URL - {reason}")))
}

/// Returns the version at which to serve a list of at most `limit` objects (0 for no limit).
pub(super) fn list(parameters: &Parameters, limit: u64) -> Result<Version, Status> {
    let [version, matching, continuation] =
        ["resourceVersion", "resourceVersionMatch", "continue"].map(|name| text(parameters, name));
    check_list(parameters)?;
    let number = parse_resource_version(version)
        .map_err(|reason| Status::bad_request(format!("invalid resource version: {reason}")))?;
    match number {
        _ if version.is_empty() => Ok(Version::Newest),
        0 => Ok(Version::Any),
        _ if !continuation.is_empty() => Err(Status::bad_request(
            "specifying resource version is not allowed when using continue",
        )),
        _ if matching == EXACT => Ok(Version::Exact(number)),
        // This is the legacy behavior from before `resourceVersionMatch`.
        _ if matching.is_empty() && limit > 0 => Ok(Version::Exact(number)),
        _ => Ok(Version::NotOlderThan(number)),
    }
}

/// Validates the watch options and returns the starting point.
pub(super) fn watch(parameters: &Parameters) -> Result<WatchStart, Status> {
    check_watch(parameters)?;
    let version = text(parameters, "resourceVersion");
    // Upstream does not wrap this error in a `Status`, so clients see a plain 500.
    let number = parse_resource_version(version)
        .map_err(|reason| Status::new(500, Reason::Unknown, reason))?;
    let as_of = match number {
        _ if version.is_empty() => Version::Newest,
        0 => Version::Any,
        _ => Version::NotOlderThan(number),
    };
    Ok(match is_present(parameters, "sendInitialEvents") {
        true if is_true(parameters, "sendInitialEvents") => WatchStart::InitialEvents(as_of),
        // This is the legacy behavior from before `sendInitialEvents`.
        false if number == 0 => WatchStart::InitialEvents(as_of),
        _ => WatchStart::After((number > 0).then_some(number)),
    })
}

/// Parses and validates write options. Errors name `kind`, such as `CreateOptions`.
pub(super) fn write(parameters: &Parameters, kind: &str) -> Result<WriteOptions, Status> {
    let mut errors = Errors::default();
    let parsed = check_write(parameters, &mut errors);
    reject_invalid(kind, errors).map(|()| parsed)
}

/// Parses and validates PatchOptions. `is_apply` comes from the patch's media type.
pub(super) fn patch(parameters: &Parameters, is_apply: bool) -> Result<WriteOptions, Status> {
    let mut errors = Errors::default();
    let options = Field::root(&Value::Null);
    if is_apply && text(parameters, "fieldManager").is_empty() {
        errors.required(&options.at("fieldManager"), "is required for apply patch");
    }
    if !is_apply && is_present(parameters, "force") {
        errors.forbidden(&options.at("force"), "may not be specified for non-apply patch");
    }
    let parsed = check_write(parameters, &mut errors);
    reject_invalid("PatchOptions", errors).map(|()| parsed)
}

/// Validates the `dryRun` values and returns whether there are any.
pub(super) fn dry_run<'a>(values: impl Iterator<Item = &'a str>, errors: &mut Errors) -> bool {
    let values: Vec<&str> = values.collect();
    if values.iter().any(|value| *value != "All") {
        let bad_value: Value = values.iter().map(|value| Value::from(*value)).collect();
        errors.not_supported(&Field::root(&Value::Null).at("dryRun"), &bad_value, &["All"]);
    }
    !values.is_empty()
}

/// Returns an Invalid status for options of `kind` if there are any errors.
pub(super) fn reject_invalid(kind: &str, errors: Errors) -> Result<(), Status> {
    match errors.is_empty() {
        true => Ok(()),
        false => Err(Status::invalid_options(kind, errors.into_causes().into())),
    }
}

/// Parses a resource version; an empty one is 0. Models ParseResourceVersion.
fn parse_resource_version(text: &str) -> Result<u64, String> {
    if text.is_empty() {
        return Ok(0);
    }
    text.parse().map_err(|error| {
        let reason = parameters::strconv_error("ParseUint", text, &error);
        format!("resourceVersion: Invalid value: {}: {reason}", quote(text))
    })
}

fn check_list(parameters: &Parameters) -> Result<(), Status> {
    let options = Field::root(&Value::Null);
    let at = options.at("resourceVersionMatch");
    let mut errors = Errors::default();
    let version = text(parameters, "resourceVersion");
    let matching = text(parameters, "resourceVersionMatch");
    if !matching.is_empty() {
        if version.is_empty() {
            const DETAIL: &str =
                "resourceVersionMatch is forbidden unless resourceVersion is provided";
            errors.forbidden(&at, DETAIL);
        }
        check_continuation(parameters, &mut errors);
        if !matches!(matching, EXACT | NOT_OLDER_THAN) {
            errors.not_supported(&at, matching, &[EXACT, NOT_OLDER_THAN, ""]);
        }
        if matching == EXACT && version == "0" {
            const DETAIL: &str =
                "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"";
            errors.forbidden(&at, DETAIL);
        }
    }
    if is_present(parameters, "sendInitialEvents") {
        let at = options.at("sendInitialEvents");
        errors.forbidden(&at, "sendInitialEvents is forbidden for list");
    }
    reject_invalid("ListOptions", errors)
}

fn check_watch(parameters: &Parameters) -> Result<(), Status> {
    let options = Field::root(&Value::Null);
    let at = options.at("resourceVersionMatch");
    let mut errors = Errors::default();
    let matching = text(parameters, "resourceVersionMatch");
    let initial = is_present(parameters, "sendInitialEvents");
    if initial && matching != NOT_OLDER_THAN {
        const DETAIL: &str =
            "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
        errors.forbidden(&at, DETAIL);
    }
    if !matching.is_empty() {
        if !initial {
            const DETAIL: &str =
                "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
            errors.forbidden(&at, DETAIL);
        }
        if matching != NOT_OLDER_THAN {
            errors.not_supported(&at, matching, &[NOT_OLDER_THAN]);
        }
        check_continuation(parameters, &mut errors);
    }
    reject_invalid("ListOptions", errors)
}

fn check_continuation(parameters: &Parameters, errors: &mut Errors) {
    if !text(parameters, "continue").is_empty() {
        const DETAIL: &str = "resourceVersionMatch is forbidden when continue is provided";
        errors.forbidden(&Field::root(&Value::Null).at("resourceVersionMatch"), DETAIL);
    }
}

fn check_write(parameters: &Parameters, errors: &mut Errors) -> WriteOptions {
    let options = Field::root(&Value::Null);
    check_manager(text(parameters, "fieldManager"), &options.at("fieldManager"), errors);
    let dry = parameters.iter().filter(|(name, _)| name == "dryRun");
    let dry_run = dry_run(dry.map(|(_, value)| value.as_str()), errors);
    let field_validation = match parameters::text(parameters, "fieldValidation") {
        "" | "Warn" => FieldValidation::Warn,
        "Ignore" => FieldValidation::Ignore,
        "Strict" => FieldValidation::Strict,
        other => {
            let supported = ["", "Ignore", "Strict", "Warn"];
            errors.not_supported(&options.at("fieldValidation"), other, &supported);
            FieldValidation::Warn
        }
    };
    WriteOptions { dry_run, field_validation }
}

/// Models ValidateFieldManager.
fn check_manager(name: &str, at: &Field<'_>, errors: &mut Errors) {
    if name.len() > MANAGER_MAX {
        errors.too_long(at, MANAGER_MAX);
    }
    for (index, c) in name.char_indices() {
        if c.is_control() || c.is_whitespace() && c != ' ' {
            let reason = format!("invalid character U+{:04X} (at position {index})", u32::from(c));
            errors.invalid(at, name, reason);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::HttpRequest;

    fn parameters(query: &str) -> Vec<(String, String)> {
        HttpRequest::get(&format!("/?{query}")).parameters()
    }

    #[test]
    fn list_resource_version_semantics() {
        let check = |query: &str, limit, expected| {
            assert_eq!(list(&parameters(query), limit), Ok(expected), "{query}");
        };
        check("", 0, Version::Newest);
        check("resourceVersion=0", 0, Version::Any);
        check("resourceVersion=0&resourceVersionMatch=NotOlderThan", 10, Version::Any);
        check("resourceVersion=7", 0, Version::NotOlderThan(7));
        check("resourceVersion=7", 10, Version::Exact(7));
        check("resourceVersion=7&resourceVersionMatch=NotOlderThan", 10, Version::NotOlderThan(7));
        check("resourceVersion=7&resourceVersionMatch=Exact", 0, Version::Exact(7));
    }

    #[test]
    fn watches_start_with_initial_events_or_after_a_revision() {
        let check = |query: &str, expected| {
            assert_eq!(watch(&parameters(query)), Ok(expected), "{query}");
        };
        check("", WatchStart::InitialEvents(Version::Newest));
        check("resourceVersion=0", WatchStart::InitialEvents(Version::Any));
        check("resourceVersion=7", WatchStart::After(Some(7)));
        const MATCH: &str = "resourceVersionMatch=NotOlderThan";
        check(&format!("{MATCH}&sendInitialEvents=1"), WatchStart::InitialEvents(Version::Newest));
        check(&format!("{MATCH}&sendInitialEvents=1&resourceVersion=7"), {
            WatchStart::InitialEvents(Version::NotOlderThan(7))
        });
        check(&format!("{MATCH}&sendInitialEvents=false"), WatchStart::After(None));
        check(
            &format!("{MATCH}&sendInitialEvents=0&resourceVersion=7"),
            WatchStart::After(Some(7)),
        );
    }

    #[test]
    fn conflicting_options_are_rejected() {
        const AT: &str = "resourceVersionMatch";
        let check = |result: Result<(), Status>, code, text: &str| {
            let status = result.expect_err(text);
            let message = status
                .message
                .replace("ListOptions.meta.k8s.io \"\" is invalid: ", "")
                .replace(AT, "RVM");
            assert_eq!((status.code, message.as_str()), (code, text));
        };
        let listed = |query: &str| list(&parameters(query), 0).map(drop);
        check(listed("resourceVersionMatch=Exact"), 422, {
            "RVM: Forbidden: RVM is forbidden unless resourceVersion is provided"
        });
        check(listed("resourceVersion=0&resourceVersionMatch=Exact"), 422, {
            "RVM: Forbidden: RVM \"exact\" is forbidden for resourceVersion \"0\""
        });
        check(listed("resourceVersion=1&resourceVersionMatch=Nope&continue=x"), 422, {
            "[RVM: Forbidden: RVM is forbidden when continue is provided, RVM: Unsupported value: \
             \"Nope\": supported values: \"Exact\", \"NotOlderThan\", \"\"]"
        });
        check(listed("sendInitialEvents=false"), 422, {
            "sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list"
        });
        check(listed("resourceVersion=7&continue=x"), 400, {
            "specifying resource version is not allowed when using continue"
        });
        const NUMBER: &str = "resourceVersion: Invalid value: \"abc\": strconv.ParseUint: \
                              parsing \"abc\": invalid syntax";
        let text = format!("invalid resource version: {NUMBER}");
        check(listed("resourceVersion=abc"), 400, &text);
        let watched = |query: &str| watch(&parameters(query)).map(drop);
        check(watched("resourceVersion=abc"), 500, NUMBER);
        check(watched("sendInitialEvents=true"), 422, {
            "RVM: Forbidden: sendInitialEvents requires setting RVM to NotOlderThan"
        });
        check(watched("resourceVersionMatch=Exact"), 422, {
            "[RVM: Forbidden: RVM is forbidden for watch unless sendInitialEvents is provided, \
             RVM: Unsupported value: \"Exact\": supported values: \"NotOlderThan\"]"
        });
    }

    #[test]
    fn field_manager_names_must_be_printable() {
        let error_for = |query: &str| write(&parameters(query), "CreateOptions").err();
        assert!(error_for("fieldManager=a%20b").is_none());
        let status = error_for("fieldManager=a%07&dryRun=None&fieldValidation=Loose").unwrap();
        assert_eq!(
            status.message,
            "CreateOptions.meta.k8s.io \"\" is invalid: [fieldManager: Invalid value: \"a\\a\": \
             invalid character U+0007 (at position 1), dryRun: Unsupported value: [\"None\"]: \
             supported values: \"All\", fieldValidation: Unsupported value: \"Loose\": supported \
             values: \"\", \"Ignore\", \"Strict\", \"Warn\"]"
        );
        let long = error_for(&format!("fieldManager={}", "a".repeat(129))).unwrap();
        assert!(long.message.ends_with("fieldManager: Too long: may not be more than 128 bytes"));
    }
}
