//! HTTP requests and responses as plain data, without a connection.
//!
//! Requests from real clients and from `kubectl get --raw` use this form. Models net/http as far as
//! apiserver/pkg/endpoints uses it. Bodies are strings, because the server accepts no binary media
//! type.

use serde::{Deserialize, Serialize};

use super::{Clock, List, Str};

/// An HTTP request.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct HttpRequest {
    /// The method, such as `GET`.
    pub method: Str,
    /// The path, with a leading slash.
    pub path: Str,
    /// The query string without the `?`; may be empty.
    pub query: Str,
    /// The headers, with lowercase names.
    pub headers: Vec<(Str, Str)>,
    pub body: Str,
    /// The client's clock, used to convert timestamps.
    #[serde(default, skip_serializing_if = "Clock::is_same")]
    pub clock: Clock,
}

/// An HTTP response.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HttpResponse {
    /// The status code.
    pub code: u16,
    /// The `Content-Type`, such as `application/json`.
    pub media_type: &'static str,
    /// The `Warning` headers.
    pub warnings: List<Str>,
    /// The `Retry-After` header in seconds; 0 if absent.
    pub retry_after_secs: u32,
    /// The `Location` header; empty unless this is a redirect.
    pub location: Str,
    /// The `Server` header; empty if absent.
    pub server: Str,
    /// All other headers, with their names as they are sent.
    pub headers: Vec<(Str, Str)>,
    /// True if the body continues in further frames.
    pub streams: bool,
    /// The body, or its first part if it streams.
    pub body: Str,
    /// True if it stands in for a response that is not simulated. No header shows this.
    pub is_declined: bool,
}

impl HttpRequest {
    /// Creates a GET request for `target`, a path with an optional query.
    pub fn get(target: &str) -> Self {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        Self {
            method: Str::new_static("GET"),
            path: path.into(),
            query: query.into(),
            ..Self::default()
        }
    }

    /// Creates a POST request that sends `body` to `target`.
    pub fn post(target: &str, body: impl Into<Str>) -> Self {
        Self { method: Str::new_static("POST"), body: body.into(), ..Self::get(target) }
    }

    /// Returns the first value of the header `name`, or an empty string if it is absent.
    pub fn header(&self, name: &str) -> &str {
        self.headers_named(name).next().unwrap_or_default()
    }

    /// Returns all values of the header `name`.
    pub fn headers_named(&self, name: &str) -> impl Iterator<Item = &str> {
        let named = self.headers.iter().filter(move |(key, _)| key == name);
        named.map(|(_, value)| value.as_str())
    }

    /// Returns the decoded query parameters, in order.
    pub fn parameters(&self) -> Vec<(String, String)> {
        let pairs = self.query.split('&').filter(|pair| !pair.is_empty());
        let split = pairs.map(|pair| pair.split_once('=').unwrap_or((pair, "")));
        split
            .map(|(name, value)| (percent_decode(name, true), percent_decode(value, true)))
            .collect()
    }

    /// Returns the decoded path segments.
    pub fn segments(&self) -> Vec<String> {
        let segments = self.path.split('/').filter(|segment| !segment.is_empty());
        segments.map(|segment| percent_decode(segment, false)).collect()
    }
}

impl HttpResponse {
    /// Creates a non-streaming response.
    pub fn new(code: u16, media_type: &'static str, body: impl Into<Str>) -> Self {
        Self {
            code,
            media_type,
            warnings: List::default(),
            retry_after_secs: 0,
            location: Str::default(),
            server: Str::default(),
            headers: Vec::new(),
            streams: false,
            body: body.into(),
            is_declined: false,
        }
    }

    /// Marks the response as standing in for one that is not simulated.
    #[must_use]
    pub fn declined(self) -> Self {
        Self { is_declined: true, ..self }
    }
}

/// Percent-decodes `text`, leaving malformed escapes as they are.
fn percent_decode(text: &str, plus_is_space: bool) -> String {
    let bytes = text.as_bytes();
    if !bytes.iter().any(|byte| matches!(byte, b'%' | b'+')) {
        return text.to_owned();
    }
    let mut out = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while at < bytes.len() {
        let pair = text.get(at + 1..at + 3).filter(|_| bytes[at] == b'%');
        let byte = pair.filter(|pair| pair.bytes().all(|b| b.is_ascii_hexdigit()));
        match byte.and_then(|pair| u8::from_str_radix(pair, 16).ok()) {
            Some(byte) => {
                out.push(byte);
                at += 3;
            }
            None => {
                out.push(if bytes[at] == b'+' && plus_is_space { b' ' } else { bytes[at] });
                at += 1;
            }
        }
    }
    String::from_utf8_lossy(&out).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percent_escapes_are_decoded() {
        let check = |text: &str, expected: &str| {
            let request = HttpRequest::get(&format!("/x?a={text}"));
            assert_eq!(request.parameters(), [("a".to_owned(), expected.to_owned())], "{text}");
        };
        check("app%3Dweb%2Ctier+in+%28x%29", "app=web,tier in (x)");
        check("%ED%95%9C", "한");
        check("%", "%");
        check("%zz%4", "%zz%4");
        check("%+1", "% 1");
        check("%é", "%é");
        check("%ff", "\u{fffd}");
        let request = HttpRequest::get("//api/v1/a%2Fb/+");
        assert_eq!(request.segments(), ["api", "v1", "a/b", "+"]);
        assert!(HttpRequest::get("/?&&").parameters().is_empty());
    }
}
