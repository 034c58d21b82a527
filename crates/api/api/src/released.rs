//! Deprecated methods that only released programs call.

use crate::Value;
use crate::bootstrap::{Terms, Token};
use crate::clock::Clock;
use crate::decode::{DecodeError, Decoded};
use crate::managed::Versions;
use crate::schema::Type;
use crate::{Cause, Reason, Status, Str, Uid, Version, quote};

#[doc(hidden)]
impl Token {
    #[deprecated(note = "renamed to `from_secret`")]
    pub fn kept(secret: &Value) -> Option<Self> {
        Self::from_secret(secret)
    }
}

#[doc(hidden)]
impl Terms {
    #[deprecated(note = "renamed to `from_secret`")]
    pub fn kept(secret: &Value) -> Self {
        Self::from_secret(secret)
    }
}

#[doc(hidden)]
impl Clock {
    #[deprecated(note = "renamed to `convert_to_simulated`")]
    pub fn hear(&self, ty: &Type, value: &mut Value, stored: &Value) {
        self.convert_to_simulated(ty, value, stored)
    }
}

#[doc(hidden)]
impl Decoded {
    #[deprecated(note = "renamed to `error`")]
    pub fn mistake(&self) -> Option<&DecodeError> {
        self.error()
    }
}

#[doc(hidden)]
impl<'a> Versions<'a> {
    #[deprecated(note = "renamed to `requested`")]
    pub fn asked(self) -> Str {
        self.requested()
    }

    #[deprecated(note = "renamed to `convert`")]
    pub fn shown(self, object: Value, version: &str) -> Value {
        self.convert(object, version)
    }
}

impl Uid {
    /// Parses a UUID such as `0f8fad5b-d9cb-469f-a165-70867728950e`.
    #[deprecated(note = "use `Uid::of`, which accepts any text")]
    pub fn parse(text: &str) -> Option<Self> {
        let groups: Vec<&str> = text.split('-').collect();
        let is_uuid = groups.iter().map(|group| group.len()).eq([8, 4, 4, 4, 12])
            && groups.concat().bytes().all(|byte| byte.is_ascii_hexdigit());
        is_uuid.then(|| u128::from_str_radix(&groups.concat(), 16).ok())?.map(Self)
    }
}

impl Version {
    /// Parses `resourceVersion` and `resourceVersionMatch` for a list of at most `limit` objects
    /// (0 for all) with the continue token `continuation`.
    ///
    /// # Errors
    ///
    /// Returns the apiserver's error for options that are malformed or contradict each other.
    #[deprecated(note = "the apiserver parses list options; build a `Version` directly")]
    pub fn parse(
        (version, matching): (&str, &str),
        limit: u64,
        continuation: &str,
    ) -> Result<Self, Status> {
        let causes = validate_version_match((version, matching), continuation);
        if !causes.is_empty() {
            let texts: Vec<String> = causes.iter().map(Cause::to_string).collect();
            let all = match &texts[..] {
                [one] => one.clone(),
                many => format!("[{}]", many.join(", ")),
            };
            let text = format!("ListOptions.meta.k8s.io \"\" is invalid: {all}");
            let status = Status::new(422, Reason::Invalid, text);
            return Err(Status { kind: "ListOptions".into(), causes: causes.into(), ..status });
        }
        let number: Option<u64> = version.parse().ok();
        match (number, version) {
            (_, "") => Ok(Self::Newest),
            (Some(0), _) => Ok(Self::Any),
            _ if !continuation.is_empty() => Err(Status::bad_request(
                "specifying resource version is not allowed when using continue",
            )),
            (None, _) => {
                let quoted = quote(version);
                Err(Status::bad_request(format!(
                    "invalid resource version: resourceVersion: Invalid value: {quoted}: \
                     strconv.ParseUint: parsing {quoted}: invalid syntax"
                )))
            }
            (Some(number), _) => Ok(match matching {
                "Exact" => Self::Exact(number),
                // This is the legacy behavior from before `resourceVersionMatch` existed.
                "" if limit > 0 => Self::Exact(number),
                _ => Self::NotOlderThan(number),
            }),
        }
    }
}

fn validate_version_match((version, matching): (&str, &str), continuation: &str) -> Vec<Cause> {
    if matching.is_empty() {
        return Vec::new();
    }
    let cause = |reason: &str, message: &str| Cause {
        reason: reason.into(),
        message: message.into(),
        field: Str::new_static("resourceVersionMatch"),
    };
    let forbidden = |detail: &str| cause("FieldValueForbidden", &format!("Forbidden: {detail}"));
    let mut causes = Vec::new();
    if version.is_empty() {
        const DETAIL: &str = "resourceVersionMatch is forbidden unless resourceVersion is provided";
        causes.push(forbidden(DETAIL));
    }
    if !continuation.is_empty() {
        causes.push(forbidden("resourceVersionMatch is forbidden when continue is provided"));
    }
    if !matches!(matching, "Exact" | "NotOlderThan") {
        let detail = format!(
            "Unsupported value: {}: supported values: \"\", \"Exact\", \"NotOlderThan\"",
            quote(matching)
        );
        causes.push(cause("FieldValueNotSupported", &detail));
    }
    if matching == "Exact" && version == "0" {
        const DETAIL: &str =
            "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"";
        causes.push(forbidden(DETAIL));
    }
    causes
}
