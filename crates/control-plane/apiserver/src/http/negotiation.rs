//! Content negotiation: the `Accept` and `Content-Type` headers.
//!
//! Models apiserver/pkg/endpoints/handlers/negotiation. Protobuf and CBOR are not supported; a
//! client that also accepts JSON gets JSON.

use orrery_api::{Reason, Status};
use orrery_sim::SharedSort;

/// A supported serialization.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum MediaType {
    #[default]
    Json,
    Yaml,
}

/// The representation requested with the `as=` media type parameter.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Representation {
    /// The full object.
    #[default]
    Full,
    /// A `Table`.
    Table,
    /// `PartialObjectMetadata`.
    Metadata,
    /// Aggregated discovery: all groups in one document.
    Discovery,
}

const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

/// The media types accepted for request bodies.
const BODY_TYPES: [(&str, MediaType); 4] = [
    ("application/json", MediaType::Json),
    ("application/yaml", MediaType::Yaml),
    ("text/yaml", MediaType::Yaml),
    ("application/x-yaml", MediaType::Yaml),
];

/// Picks the best supported match for an `Accept` header. Watches support only JSON.
pub(super) fn negotiate(
    accept: &str,
    is_list: bool,
    is_watch: bool,
) -> Result<(MediaType, Representation), Status> {
    if accept.trim().is_empty() {
        return Ok((MediaType::Json, Representation::Full));
    }
    let mut clauses: Vec<(u32, AcceptClause<'_>)> =
        accept.split(',').map(AcceptClause::parse).collect();
    // The sort is stable, so equal weights keep the client's order.
    clauses.shared_sort_by_key(|(weight, _)| std::cmp::Reverse(*weight));
    let accepted = || clauses.iter().filter(|(weight, _)| *weight > 0).map(|(_, clause)| clause);
    let mut found = accepted().filter_map(AcceptClause::resolve);
    if let Some(found) = found.find(|(media, _)| !is_watch || *media == MediaType::Json) {
        return Ok(found);
    }
    const ALL: &str = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
    const STREAMS: &str =
        "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
    let text = if accepted().all(|clause| !clause.is_known()) {
        // Upstream's router returns this message before the API handler runs.
        let streams = if is_list { format!(", {STREAMS}") } else { String::new() };
        format!("406: Not Acceptable\n\nAvailable representations: {ALL}{streams}")
    } else if is_watch {
        format!("only the following media types are accepted: {STREAMS}")
    } else {
        format!("only the following media types are accepted: {ALL}")
    };
    Err(Status::new(406, Reason::NotAcceptable, text))
}

/// Returns a body's serialization from its `Content-Type` header.
pub(super) fn from_content_type(content_type: &str) -> Result<MediaType, Status> {
    let name = content_type.split(';').next().unwrap_or_default().trim();
    if name.is_empty() {
        return Ok(MediaType::Json);
    }
    let known = BODY_TYPES.iter().find(|(known, _)| name.eq_ignore_ascii_case(known));
    known.map(|(_, media)| *media).ok_or_else(|| match name {
        // Protobuf is unsupported, so it is not suggested to a client that just sent it.
        PROTOBUF => unsupported("application/json, application/yaml"),
        _ => unsupported(&format!("application/json, application/yaml, {PROTOBUF}")),
    })
}

/// Returns the 415 status for a body whose type is not in `accepted`.
pub(super) fn unsupported(accepted: &str) -> Status {
    let text = format!(
        "the body of the request was in an unknown format - accepted media types include: {accepted}"
    );
    Status::new(415, Reason::UnsupportedMediaType, text)
}

/// One media range of an `Accept` header.
struct AcceptClause<'a> {
    name: &'a str,
    parameters: Vec<(&'a str, &'a str)>,
}

impl<'a> AcceptClause<'a> {
    /// Parses a clause, returning it with its weight in thousandths.
    fn parse(text: &'a str) -> (u32, Self) {
        let mut parts = text.split(';').map(str::trim);
        let name = parts.next().unwrap_or_default();
        let parameters: Vec<_> = parts.filter_map(|part| part.split_once('=')).collect();
        let weight = parameters.iter().find(|(name, _)| *name == "q");
        (weight.map_or(1000, |(_, weight)| thousandths(weight)), Self { name, parameters })
    }

    fn parameter(&self, name: &str) -> &'a str {
        self.parameters.iter().find(|(known, _)| *known == name).map_or("", |(_, value)| value)
    }

    /// Returns whether a real server offers this media type, in any representation.
    fn is_known(&self) -> bool {
        self.name == PROTOBUF || self.name.contains('*') || from_content_type(self.name).is_ok()
    }

    fn resolve(&self) -> Option<(MediaType, Representation)> {
        let media = match self.name {
            "*/*" | "application/*" | "application/json" => MediaType::Json,
            "application/yaml" => MediaType::Yaml,
            _ => return None,
        };
        let representation = match (self.parameter("as"), self.parameter("g"), self.parameter("v"))
        {
            ("", _, _) => Representation::Full,
            ("Table", "meta.k8s.io", "v1" | "v1beta1") => Representation::Table,
            ("PartialObjectMetadata" | "PartialObjectMetadataList", "meta.k8s.io", "v1") => {
                Representation::Metadata
            }
            ("APIGroupDiscoveryList", "apidiscovery.k8s.io", "v2") => Representation::Discovery,
            _ => return None,
        };
        Some((media, representation))
    }
}

/// Parses a weight such as `0.8` into thousandths. An invalid weight counts as 1.
fn thousandths(text: &str) -> u32 {
    let (integer, fraction) = text.split_once('.').unwrap_or((text, ""));
    let fraction: String = fraction.chars().chain("000".chars()).take(3).collect();
    match (integer.parse::<u32>(), fraction.parse::<u32>()) {
        (Ok(0), Ok(fraction)) => fraction,
        _ => 1000,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accept_header_is_negotiated() {
        let check = |accept: &str, expected: Option<(MediaType, Representation)>| {
            assert_eq!(negotiate(accept, false, false).ok(), expected, "{accept}");
        };
        let check_rejected = |accept: &str, is_list, is_watch, expected: &str| {
            let status = negotiate(accept, is_list, is_watch).unwrap_err();
            assert_eq!((status.code, status.message.as_str()), (406, expected));
        };
        let json = |representation| Some((MediaType::Json, representation));
        check("", json(Representation::Full));
        check("*/*", json(Representation::Full));
        check("application/yaml", Some((MediaType::Yaml, Representation::Full)));
        check("application/vnd.kubernetes.protobuf,application/json", json(Representation::Full));
        check(
            "application/json;as=Table;v=v1;g=meta.k8s.io,application/json",
            json(Representation::Table),
        );
        check(
            "application/json;as=Table;v=v9;g=meta.k8s.io,application/json",
            json(Representation::Full),
        );
        check("application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", {
            json(Representation::Metadata)
        });
        check("application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", {
            json(Representation::Discovery)
        });
        check(
            "application/json;q=0.5, application/yaml",
            Some((MediaType::Yaml, Representation::Full)),
        );
        check("application/json;q=0", None);
        check("application/vnd.kubernetes.protobuf", None);
        const STREAMS: &str =
            "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
        let head = "406: Not Acceptable\n\nAvailable representations: application/json, \
                    application/yaml, application/vnd.kubernetes.protobuf";
        check_rejected("text/html", false, false, head);
        check_rejected("text/html", true, false, &format!("{head}, {STREAMS}"));
        let head = "only the following media types are accepted: ";
        check_rejected("application/yaml", true, true, &format!("{head}{STREAMS}"));
    }
}
