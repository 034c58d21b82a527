//! Placeholders in the texts of profiles and of the catalog: `{host}` and `$(VAR:-default)`.
//!
//! Invariant: a value that has been filled in is never searched for placeholders.

use std::fmt::Write;

use super::container::ContainerInstance;
use super::servers::option;
use orrery_api::{HttpRequest, Str, Timestamp};
use orrery_sim::{SharedSort, Time};
use orrery_userland::net::capitalized;

/// The names that may stand in braces.
pub(crate) const NAMES: [&str; 14] = [
    "pod", "host", "ip", "image", "tag", "version", "time", "uptime", "client", "method", "path",
    "headers", "count", "status",
];
/// The most bytes of a text that has been filled in.
const OUTPUT_MAX: usize = 64 << 10;

/// The source of the placeholders' values.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub container: &'a ContainerInstance,
    pub now: Time,
    pub request: Option<&'a HttpRequest>,
    pub client: &'a str,
    pub status: Option<u16>,
}

/// Returns the value of a variable.
pub(crate) fn lookup<'a>(env: &'a [(Str, Str)], name: &str) -> Option<&'a str> {
    env.iter().rfind(|(known, _)| known == name).map(|(_, value)| value.as_str())
}

/// Copies a text in one pass. At each sign that may begin a placeholder, `replace` gets the rest of
/// the text. It writes the value and returns the placeholder's length, if there is one.
fn substitute(text: &str, replace: &dyn Fn(&str, &mut String) -> Option<usize>) -> String {
    let mut out = String::with_capacity(2 * text.len());
    let mut rest = text;
    while out.len() < OUTPUT_MAX
        && let Some(at) = rest.bytes().position(|byte| matches!(byte, b'{' | b'$' | b'\\'))
    {
        out += &rest[..at];
        rest = &rest[at..];
        let length = replace(rest, &mut out);
        if length.is_none() {
            out += &rest[..1];
        }
        rest = &rest[length.unwrap_or(1)..];
    }
    out += rest;
    out.truncate(out.floor_char_boundary(OUTPUT_MAX));
    out
}

/// Returns what stands between the brackets that begin a text, unless they are nested.
fn enclosed(text: &str, open: u8, close: u8) -> Option<&str> {
    let inner = text.strip_prefix(char::from(open))?;
    let end = inner.bytes().position(|byte| byte == open || byte == close)?;
    (inner.as_bytes()[end] == close).then(|| &inner[..end])
}

/// Writes the value of the variable that begins a text, and returns the length of the reference.
fn write_variable<'a>(
    text: &str,
    value_of: &dyn Fn(&str) -> Option<&'a str>,
    out: &mut String,
) -> Option<usize> {
    let inner = enclosed(text.strip_prefix('$')?, b'(', b')')?;
    let (name, default) = inner.split_once(":-").unwrap_or((inner, ""));
    if name.is_empty() || !name.bytes().all(|it| it.is_ascii_alphanumeric() || b"_-.".contains(&it))
    {
        return None;
    }
    *out += value_of(name).filter(|value| !value.is_empty()).unwrap_or(default);
    Some(inner.len() + "$()".len())
}

/// Fills in only the variables of a text.
pub(crate) fn fill_variables<'a>(text: &str, value_of: &dyn Fn(&str) -> Option<&'a str>) -> String {
    substitute(text, &|rest, out| write_variable(rest, value_of, out))
}

/// Returns a text that ends in exactly one newline.
pub(crate) fn as_lines(text: &str) -> String {
    [text.trim_end_matches('\n'), "\n"].concat()
}

/// Writes a request's headers as Go's net/http does: capitalized, and sorted but for the first few.
fn write_go_headers(request: &HttpRequest, out: &mut String) {
    const FIRST: [&str; 3] = ["host", "user-agent", "content-length"];
    let rank = |name: &str| FIRST.iter().position(|it| *it == name).unwrap_or(FIRST.len());
    let mut headers = request.headers.clone();
    headers.shared_sort_by(|(a, _), (b, _)| rank(a).cmp(&rank(b)).then(a.cmp(b)));
    for (name, value) in headers.iter().filter(|it| !it.0.starts_with("x-orrery-")) {
        _ = writeln!(out, "{}: {value}", capitalized(name));
    }
}

impl<'a> Context<'a> {
    /// Returns the context of a text that belongs to no request.
    pub(crate) fn new(container: &'a ContainerInstance, now: Time) -> Self {
        Self { container, now, request: None, client: "", status: None }
    }

    pub(crate) fn with_request(self, request: &'a HttpRequest, client: &'a str) -> Self {
        Self { request: Some(request), client, ..self }
    }

    /// Fills in a text of a profile.
    pub(crate) fn fill(&self, text: &str) -> String {
        let value_of = |name: &str| lookup(&self.container.config.env, name);
        substitute(text, &|rest, out| {
            self.write_placeholder(rest, out).or_else(|| write_variable(rest, &value_of, out))
        })
    }

    /// Fills in a text of `catalog.txt`, which escapes its newlines and tabs.
    pub(crate) fn fill_escaped(&self, text: &str) -> String {
        substitute(text, &|rest, out| {
            match rest.as_bytes() {
                [b'\\', b'n', ..] => out.push('\n'),
                [b'\\', b't', ..] => out.push('\t'),
                _ => return self.write_placeholder(rest, out),
            }
            Some(2)
        })
    }

    /// Writes the value of the placeholder that begins a text, and returns the latter's length.
    fn write_placeholder(&self, text: &str, out: &mut String) -> Option<usize> {
        let name = enclosed(text, b'{', b'}')?;
        let config = &self.container.config;
        match name {
            "pod" => *out += &config.pod_name,
            "host" => *out += &config.place.hostname,
            "ip" => *out += &config.place.address,
            "image" => *out += &config.image,
            "tag" => *out += &config.image.tag,
            "version" => *out += &config.image.tag.trim_start_matches('v').replace("latest", "1.0"),
            "time" => _ = write!(out, "{}", Timestamp::at(self.now)),
            "uptime" => _ = write!(out, "{}", self.now.since(config.started).as_secs()),
            "client" => *out += self.client,
            "method" => *out += &self.request?.method,
            "path" => *out += &self.request?.path,
            "headers" => {
                let headers = self.request?.headers.iter();
                for (name, value) in headers.filter(|it| !it.0.starts_with("x-orrery-")) {
                    _ = writeln!(out, "{name}: {value}");
                }
            }
            "go-headers" => write_go_headers(self.request?, out),
            "count" => _ = write!(out, "{}", self.container.request_count),
            "status" if self.status.is_none() => out.push('-'),
            "status" => _ = write!(out, "{}", self.status?),
            _ if name.contains("|=") => *out += name.split('|').find_map(|it| self.setting(it))?,
            _ => return None,
        }
        Some(name.len() + "{}".len())
    }

    /// Returns the value of one alternative in `{--flag|VAR|=default}`.
    fn setting<'b>(&'b self, source: &'b str) -> Option<&'b str> {
        match source.split_at_checked(1)? {
            ("=", default) => Some(default),
            ("-", _) => option(&self.container.server_args, source),
            _ => lookup(&self.container.config.env, source),
        }
    }
}
