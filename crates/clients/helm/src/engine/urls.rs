//! Sprig's `urlParse` and `urlJoin`. Models net/url.

use super::data;
use super::functions::Found;
use orrery_api::bytes::{from_text, to_text};
use orrery_api::{Value, quote};
use orrery_cli_runtime::printers::go_template::{Runtime, TemplateValue};
use orrery_userland::net::percent_encoded;

pub(super) fn call(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    Ok(Some(match name {
        "urlParse" => {
            let url = args[0].text();
            run.budget.allocate(url.len())?;
            let invalid = |reason| format!("unable to parse url: parse {}: {reason}", quote(url));
            run.thaw(&parse(url).map_err(invalid)?)?
        }
        "urlJoin" => data(join(&run.freeze(&args[0])?)),
        _ => return Ok(None),
    }))
}

fn parse(url: &str) -> Result<Value, &'static str> {
    let (rest, fragment) = url.split_once('#').unwrap_or((url, ""));
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let is_scheme = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_alphabetic())
            && text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c))
    };
    let (scheme, rest) = match rest.split_once(':').filter(|it| !it.0.contains('/')) {
        Some((scheme, _)) if !is_scheme(scheme) => {
            return Err("first path segment in URL cannot contain colon");
        }
        parts => parts.unwrap_or(("", rest)),
    };
    let is_opaque = !scheme.is_empty() && !rest.starts_with('/');
    let (opaque, rest) = rest.split_at(if is_opaque { rest.len() } else { 0 });
    let (authority, path) = match rest.strip_prefix("//") {
        Some(rest) => rest.split_at(rest.find('/').unwrap_or(rest.len())),
        None => ("", rest),
    };
    let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    let with_port = host.rsplit_once(':').filter(|_| !host.ends_with(']'));
    let (hostname, port) = with_port.unwrap_or((host, ""));
    if !port.bytes().all(|it| it.is_ascii_digit()) {
        return Err("invalid port after host");
    }
    Ok(Value::map([
        ("scheme", scheme.to_ascii_lowercase().into()),
        ("userinfo", user.into()),
        ("host", host.into()),
        ("hostname", hostname.trim_matches(['[', ']']).into()),
        ("path", unescape(path)?.into()),
        ("query", query.into()),
        ("opaque", opaque.into()),
        ("fragment", unescape(fragment)?.into()),
    ]))
}

fn unescape(text: &str) -> Result<String, &'static str> {
    let mut parts = text.split('%');
    let mut bytes = from_text(parts.next().unwrap_or_default()).to_vec();
    for part in parts {
        let byte = part.get(..2).and_then(|it| u8::from_str_radix(it, 16).ok());
        bytes.push(byte.ok_or("invalid URL escape")?);
        bytes.extend_from_slice(&from_text(&part[2..]));
    }
    Ok(to_text(&bytes))
}

fn escape(text: &str, allowed: &str) -> String {
    let one = |it: &str| if allowed.contains(it) { it.to_owned() } else { percent_encoded(it) };
    text.matches(|_| true).map(one).collect()
}

fn join(parts: &Value) -> String {
    let text = |name: &str| parts.at(name).text();
    let optional = |before: &str, text: &str, after: &str| match text {
        "" => String::new(),
        _ => [before, text, after].concat(),
    };
    let scheme = optional("", text("scheme"), ":");
    let authority = optional("", text("userinfo"), "@") + text("host");
    let path = escape(text("path"), "$&+,/:;=@");
    let middle = match text("opaque") {
        "" if authority.is_empty() && (scheme.is_empty() || path.is_empty()) => path,
        "" if authority.is_empty() || path.starts_with('/') => format!("//{authority}{path}"),
        "" => format!("//{authority}{}", optional("/", &path, "")),
        opaque => opaque.to_owned(),
    };
    let fragment = escape(text("fragment"), "$&+,/:;=@?!()*");
    [scheme, middle, optional("?", text("query"), ""), optional("#", &fragment, "")].concat()
}
