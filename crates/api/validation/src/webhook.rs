//! Validation of webhook client configs. Models apiserver/pkg/util/webhook/validation.go, and
//! enough of Go's net/url Parse to detect invalid URLs.

use super::{Errors, Field};
use orrery_api::formats as text;
use orrery_api::{Value, quote};
use orrery_sim::VecSet;

const VERSIONS: [&str; 2] = ["v1", "v1beta1"];
const FORMAT_HINT: &str = "; desired format: https://host[/path]";

/// Validates a `clientConfig`, which must have exactly one of `url` and `service`.
pub(crate) fn client(client: &Field, errors: &mut Errors) {
    let url = client.at("url");
    let service = client.at("service");
    match (url.is_set(), service.is_set()) {
        (true, false) => self::url(&url, errors),
        (false, true) => self::service(&service, errors),
        _ => errors.required(client, "exactly one of url or service is required"),
    }
}

/// Validates a webhook's review versions, of which the apiserver must support at least one. Models
/// validateAdmissionReviewVersions and validateConversionReviewVersions.
pub(crate) fn versions(versions: &Field, detail: &str, errors: &mut Errors) {
    if versions.is_empty() {
        return errors.required(versions, detail);
    }
    let mut seen = VecSet::new();
    for version in versions.items() {
        match seen.insert(version.text().to_owned()) {
            true => errors.each(&version, text::dns1035_label(version.text())),
            false => errors.invalid(&version, version.text(), "duplicate version"),
        }
    }
    let is_supported = |version: &Value| VERSIONS.contains(&version.text());
    if !versions.value.items().iter().any(is_supported) {
        errors.invalid(versions, versions, "must include at least one of v1, v1beta1");
    }
}

/// Models ValidateWebhookService.
fn service(service: &Field, errors: &mut Errors) {
    // Upstream swaps `name` and `namespace` in these errors.
    for (reported, checked) in [("name", "namespace"), ("namespace", "name")] {
        if service.at(checked).is_empty() {
            errors.required(&service.at(reported), "");
        }
    }
    let port = service.at("port");
    let path = service.at("path");
    for message in port.int().map(text::port_number).unwrap_or_default() {
        errors.invalid(&port, &port, format!("port is not valid: {message}"));
    }
    let full_path = path.text();
    if matches!(full_path, "" | "/") {
        return;
    }
    if !full_path.starts_with('/') {
        errors.invalid(&path, full_path, "must start with a '/'");
    }
    let rest = full_path.get(1..).unwrap_or_default();
    for (at, segment) in rest.strip_suffix('/').unwrap_or(rest).split('/').enumerate() {
        if segment.is_empty() {
            errors.invalid(&path, full_path, format!("segment[{at}] may not be empty"));
            continue;
        }
        for message in text::dns1123_subdomain(segment) {
            errors.invalid(&path, full_path, format!("segment[{at}]: {message}"));
        }
    }
}

/// Models ValidateWebhookURL.
fn url(field: &Field, errors: &mut Errors) {
    let url = match Url::parse(field.text()) {
        Ok(url) => url,
        Err(error) => {
            let text = quote(field.text());
            let detail = format!("url must be a valid URL: parse {text}: {error}{FORMAT_HINT}");
            return errors.required(field, &detail);
        }
    };
    if url.scheme != "https" {
        let detail = format!("'https' is the only allowed URL scheme{FORMAT_HINT}");
        errors.invalid(field, &url.scheme, detail);
    }
    if url.host.is_empty() {
        errors.invalid(field, "", format!("host must be specified{FORMAT_HINT}"));
    }
    let forbidden = [
        (url.user, "user information is not permitted in the URL"),
        (url.fragment, "fragments are not permitted in the URL"),
        (url.query, "query parameters are not permitted in the URL"),
    ];
    for (part, detail) in forbidden.into_iter().filter(|(part, _)| !part.is_empty()) {
        errors.invalid(field, part, detail);
    }
}

#[derive(Default)]
struct Url<'a> {
    scheme: String,
    user: &'a str,
    host: &'a str,
    query: &'a str,
    fragment: &'a str,
}

impl<'a> Url<'a> {
    /// Parses `text`, or returns Go's error message.
    fn parse(text: &'a str) -> Result<Self, String> {
        if text.bytes().any(|b| b.is_ascii_control()) {
            return Err("net/url: invalid control character in URL".into());
        }
        let (text, fragment) = text.split_once('#').unwrap_or((text, ""));
        let (scheme, rest) = scheme(text)?;
        let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
        let url = Self { scheme: scheme.to_lowercase(), query, fragment, ..Self::default() };
        let Some(rest) = rest.strip_prefix("//") else {
            if scheme.is_empty()
                && rest.split('/').next().is_some_and(|segment| segment.contains(':'))
            {
                return Err("first path segment in URL cannot contain colon".into());
            }
            return check_escapes(rest).map(|()| url);
        };
        let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
        check_host(host)?;
        check_escapes(path)?;
        Ok(Self { user, host, ..url })
    }
}

/// Splits `text` into its scheme, empty if there is none, and the remainder.
fn scheme(text: &str) -> Result<(&str, &str), String> {
    let is_scheme_char = |b: u8| b.is_ascii_alphanumeric() || b"+-.".contains(&b);
    match text.split_once(':') {
        Some(("", _)) => Err("missing protocol scheme".into()),
        Some((scheme, rest))
            if scheme.bytes().all(is_scheme_char)
                && scheme.starts_with(|c: char| c.is_alphabetic()) =>
        {
            Ok((scheme, rest))
        }
        _ => Ok(("", text)),
    }
}

/// Requires two hex digits after every `%`.
fn check_escapes(text: &str) -> Result<(), String> {
    for (at, _) in text.match_indices('%') {
        let digits = text.as_bytes().iter().skip(at + 1).take(2);
        if digits.filter(|b| b.is_ascii_hexdigit()).count() < 2 {
            let escape: String = text[at..].chars().take(3).collect();
            return Err(format!("invalid URL escape {}", quote(&escape)));
        }
    }
    Ok(())
}

fn check_host(host: &str) -> Result<(), String> {
    let from = host.rfind(']').unwrap_or(0);
    if let Some(at) = host[from..].find(':').map(|at| from + at)
        && !host[at + 1..].bytes().all(|b| b.is_ascii_digit())
    {
        return Err(format!("invalid port {} after host", quote(&host[at..])));
    }
    check_escapes(host)?;
    let is_allowed =
        |c: char| !c.is_ascii() || c.is_alphanumeric() || "-_.~!$&'()*+,;=:[]<>\"%".contains(c);
    match host.chars().find(|c| !is_allowed(*c)) {
        Some(invalid) => {
            Err(format!("invalid character {} in host name", quote(&invalid.to_string())))
        }
        None => Ok(()),
    }
}
