//! HTTP status lines and headers, as clients print them.

use orrery_api::{HttpRequest, HttpResponse, Timestamp};
use orrery_sim::Time;

/// Returns the reason phrase of a response. Other servers than nginx use the standard ones.
fn reason_phrase_of(response: &HttpResponse) -> &'static str {
    match response.code {
        code if response.server.starts_with("nginx") || response.body.contains("<center>nginx") => {
            reason_phrase(code)
        }
        302 => "Found",
        405 => "Method Not Allowed",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        code => reason_phrase(code),
    }
}

/// Returns the reason phrase of an HTTP status code, as nginx words it.
pub fn reason_phrase(code: u16) -> &'static str {
    match code {
        200 => "OK",
        201 => "Created",
        202 => "Accepted",
        204 => "No Content",
        301 => "Moved Permanently",
        302 => "Moved Temporarily",
        303 => "See Other",
        307 => "Temporary Redirect",
        308 => "Permanent Redirect",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Not Allowed",
        409 => "Conflict",
        413 => "Request Entity Too Large",
        415 => "Unsupported Media Type",
        429 => "Too Many Requests",
        500 => "Internal Server Error",
        501 => "Not Implemented",
        502 => "Bad Gateway",
        503 => "Service Temporarily Unavailable",
        504 => "Gateway Time-out",
        _ => "",
    }
}

/// Capitalizes each word of a header name.
pub fn capitalized(name: &str) -> String {
    let before = std::iter::once('-').chain(name.chars());
    let letter = |(c, before): (char, char)| if before == '-' { c.to_ascii_uppercase() } else { c };
    name.chars().zip(before).map(letter).collect()
}

/// Returns the request line and the headers of a request for `target`.
pub(super) fn request_lines(request: &HttpRequest, target: &str, is_http2: bool) -> Vec<String> {
    let version = if is_http2 { "2" } else { "1.1" };
    let mut lines = vec![format!("{} {target} HTTP/{version}", request.method)];
    for (name, value) in &request.headers {
        let name = if is_http2 && name != "host" { name.to_string() } else { capitalized(name) };
        lines.push(format!("{name}: {value}"));
    }
    lines
}

/// Returns the status line and the headers of a response that was sent at `now`. `keeps_alive` is
/// false if the client asked to close the connection.
pub(super) fn response_lines(
    response: &HttpResponse,
    now: Time,
    (is_http2, keeps_alive): (bool, bool),
) -> Vec<String> {
    let HttpResponse { code, server, retry_after_secs, .. } = response;
    let mut lines = vec![match is_http2 {
        true => format!("HTTP/2 {code} "),
        false => format!("HTTP/1.1 {code} {}", reason_phrase_of(response)),
    }];
    let mut add = |name: &str, value: &str| {
        let name = if is_http2 { name.to_owned() } else { capitalized(name) };
        lines.extend((!value.is_empty()).then(|| format!("{name}: {value}")));
    };
    add("server", server);
    add("date", &Timestamp::at(now).rfc1123().replace("+0000", "GMT"));
    add("content-type", response.media_type);
    if !response.streams {
        add("content-length", &orrery_api::bytes::len(&response.body).to_string());
    }
    match keeps_alive {
        false => add("connection", "close"),
        true if server.starts_with("nginx") && !is_http2 => add("connection", "keep-alive"),
        true => {}
    }
    add("location", &response.location);
    if *retry_after_secs > 0 {
        add("retry-after", &retry_after_secs.to_string());
    }
    for (name, value) in response.headers.iter().filter(|(name, _)| name != super::TLS_HEADER) {
        let name = if is_http2 { name.to_ascii_lowercase() } else { name.to_string() };
        lines.push(format!("{name}: {value}"));
    }
    lines
}

/// Joins lines, each between a prefix and a line ending.
pub(super) fn joined(prefix: &str, lines: &[String], ending: &str) -> String {
    lines.iter().flat_map(|line| [prefix, line, ending]).collect()
}
