//! Content negotiation: the `Accept` and `Content-Type` headers.
//!
//! Models apiserver/pkg/endpoints/handlers/negotiation. Protobuf and CBOR are not supported; a
//! client that also accepts JSON gets JSON.

use orrery_api::{Reason, Status};
use orrery_sim::SharedSort;

/// A supported serialization.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Media {
    #[default]
    Json,
    Yaml,
}

/// The representation requested with the `as=` media type parameter.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Shape {
    /// The full object.
    #[default]
    Whole,
    /// A `Table`.
    Table,
    /// `PartialObjectMetadata`.
    Metadata,
    /// Aggregated discovery: all groups in one document.
    Discovery,
}

const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

/// The media types accepted for request bodies.
const BODIES: [(&str, Media); 4] = [
    ("application/json", Media::Json),
    ("application/yaml", Media::Yaml),
    ("text/yaml", Media::Yaml),
    ("application/x-yaml", Media::Yaml),
];

/// Picks the best supported match for an `Accept` header. Watches support only JSON.
pub fn negotiate(accept: &str, lists: bool, watches: bool) -> Result<(Media, Shape), Status> {
    if accept.trim().is_empty() {
        return Ok((Media::Json, Shape::Whole));
    }
    let mut clauses: Vec<(u32, Clause<'_>)> = accept.split(',').map(Clause::parse).collect();
    // The sort is stable, so equal weights keep the client's order.
    clauses.shared_sort_by_key(|(weight, _)| std::cmp::Reverse(*weight));
    let taken = || clauses.iter().filter(|(weight, _)| *weight > 0).map(|(_, clause)| clause);
    let mut found = taken().filter_map(Clause::meaning);
    if let Some(found) = found.find(|(media, _)| !watches || *media == Media::Json) {
        return Ok(found);
    }
    const ALL: &str = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
    const STREAMS: &str =
        "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
    let text = if taken().all(|clause| !clause.is_known()) {
        // Upstream's router returns this message before the API handler runs.
        let streams = if lists { format!(", {STREAMS}") } else { String::new() };
        format!("406: Not Acceptable\n\nAvailable representations: {ALL}{streams}")
    } else if watches {
        format!("only the following media types are accepted: {STREAMS}")
    } else {
        format!("only the following media types are accepted: {ALL}")
    };
    Err(Status::new(406, Reason::NotAcceptable, text))
}

/// Returns a body's serialization from its `Content-Type` header.
pub fn of_body(content_type: &str) -> Result<Media, Status> {
    let name = content_type.split(';').next().unwrap_or_default().trim();
    if name.is_empty() {
        return Ok(Media::Json);
    }
    let known = BODIES.iter().find(|(known, _)| name.eq_ignore_ascii_case(known));
    known.map(|(_, media)| *media).ok_or_else(|| match name {
        // Protobuf is unsupported, so it is not suggested to a client that just sent it.
        PROTOBUF => unsupported("application/json, application/yaml"),
        _ => unsupported(&format!("application/json, application/yaml, {PROTOBUF}")),
    })
}

/// Returns the 415 status for a body whose type is not in `accepted`.
pub fn unsupported(accepted: &str) -> Status {
    let text = format!(
        "the body of the request was in an unknown format - accepted media types include: {accepted}"
    );
    Status::new(415, Reason::UnsupportedMediaType, text)
}

/// One media range of an `Accept` header.
struct Clause<'a> {
    name: &'a str,
    parameters: Vec<(&'a str, &'a str)>,
}

impl<'a> Clause<'a> {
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
        self.name == PROTOBUF || self.name.contains('*') || of_body(self.name).is_ok()
    }

    fn meaning(&self) -> Option<(Media, Shape)> {
        let media = match self.name {
            "*/*" | "application/*" | "application/json" => Media::Json,
            "application/yaml" => Media::Yaml,
            _ => return None,
        };
        let shape = match (self.parameter("as"), self.parameter("g"), self.parameter("v")) {
            ("", _, _) => Shape::Whole,
            ("Table", "meta.k8s.io", "v1" | "v1beta1") => Shape::Table,
            ("PartialObjectMetadata" | "PartialObjectMetadataList", "meta.k8s.io", "v1") => {
                Shape::Metadata
            }
            ("APIGroupDiscoveryList", "apidiscovery.k8s.io", "v2") => Shape::Discovery,
            _ => return None,
        };
        Some((media, shape))
    }
}

/// Parses a weight such as `0.8` into thousandths. An invalid weight counts as 1.
fn thousandths(text: &str) -> u32 {
    let (whole, part) = text.split_once('.').unwrap_or((text, ""));
    let part: String = part.chars().chain("000".chars()).take(3).collect();
    match (whole.parse::<u32>(), part.parse::<u32>()) {
        (Ok(0), Ok(part)) => part,
        _ => 1000,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_get_what_they_take() {
        let check = |accept: &str, expected: Option<(Media, Shape)>| {
            assert_eq!(negotiate(accept, false, false).ok(), expected, "{accept}");
        };
        let refused = |accept: &str, lists, watches, expected: &str| {
            let status = negotiate(accept, lists, watches).unwrap_err();
            assert_eq!((status.code, status.message.as_str()), (406, expected));
        };
        let json = |shape| Some((Media::Json, shape));
        check("", json(Shape::Whole));
        check("*/*", json(Shape::Whole));
        check("application/yaml", Some((Media::Yaml, Shape::Whole)));
        check("application/vnd.kubernetes.protobuf,application/json", json(Shape::Whole));
        check("application/json;as=Table;v=v1;g=meta.k8s.io,application/json", json(Shape::Table));
        check("application/json;as=Table;v=v9;g=meta.k8s.io,application/json", json(Shape::Whole));
        check("application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", {
            json(Shape::Metadata)
        });
        check("application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", {
            json(Shape::Discovery)
        });
        check("application/json;q=0.5, application/yaml", Some((Media::Yaml, Shape::Whole)));
        check("application/json;q=0", None);
        check("application/vnd.kubernetes.protobuf", None);
        const STREAMS: &str =
            "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";
        let head = "406: Not Acceptable\n\nAvailable representations: application/json, \
                    application/yaml, application/vnd.kubernetes.protobuf";
        refused("text/html", false, false, head);
        refused("text/html", true, false, &format!("{head}, {STREAMS}"));
        let head = "only the following media types are accepted: ";
        refused("application/yaml", true, true, &format!("{head}{STREAMS}"));
    }
}
