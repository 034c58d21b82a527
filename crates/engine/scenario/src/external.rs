//! Script syntax for input from real clients outside the simulation.
//!
//! These directives are not written by hand: they are recorded by a cluster that serves real
//! clients.
//!
//! In `clock=SINCE*SPEED`, SINCE is when the client's clock agreed with the cluster's, in Unix
//! microseconds, and SPEED is the simulation's speed in thousandths.

use std::sync::Arc;

use super::ScriptError;
use super::tokens::{Token, Tokens};
use orrery_api::{Clock, HttpRequest, Str};
use orrery_bundle::escape;
use orrery_cluster::Command;

/// Parses the arguments of `http LINE NUMBER USER METHOD TARGET`. The heredoc that follows holds
/// the headers, an empty line and the body.
pub(crate) fn request(tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
    let (line, number) = numbers(tokens)?;
    let user = escape::unescape(tokens.require("the name of the user")?.text);
    let method = escape::unescape(tokens.require("a method such as GET")?.text).into();
    let target = tokens.require("a path")?.text;
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let [path, query] = [path, query].map(|part| Str::from(escape::unescape(part)));
    let mut ahead = tokens.clone();
    let mut clock = Clock::default();
    if let Some(parts) = ahead.next().and_then(|token| token.strip_prefix("clock=")) {
        let (since, thousandths) = parts.text.split_once('*').unwrap_or((parts.text, "0"));
        let part = |text| Token { text, ..parts };
        clock = Clock::of((part(since).number()?, part(thousandths).number()?));
        *tokens = ahead;
    }
    let request = HttpRequest { method, path, query, clock, ..HttpRequest::default() };
    Ok(Command::Http { line, number, user, request: Arc::new(request) })
}

/// Adds the headers and body from the heredoc `text` to a request.
pub(crate) fn with_text(command: Command, text: &str) -> Command {
    let Command::Http { line, number, user, request } = command else { return command };
    let mut request = HttpRequest::clone(&request);
    let mut rest = text;
    while let Some((header, others)) = rest.split_once('\n') {
        rest = others;
        let Some((name, value)) = header.split_once(':') else { break };
        let plain = |text: &str| Str::from(escape::unescape(text.trim()));
        request.headers.push((plain(name), plain(value)));
    }
    request.body = rest.into();
    Command::Http { line, number, user, request: Arc::new(request) }
}

/// Parses the arguments of `send LINE NUMBER TEXT`.
pub(crate) fn input(tokens: &mut Tokens<'_>) -> Result<Command, ScriptError> {
    let (line, number) = numbers(tokens)?;
    Ok(Command::Input { line, number, text: escape::unescape(tokens.take_rest()) })
}

/// Serializes a request as an `http` directive with its heredoc.
pub(crate) fn serialize((line, number): (u16, u32), user: &str, request: &HttpRequest) -> String {
    let HttpRequest { method, path, query, headers, body, clock } = request;
    let user = escape::escape_token(user);
    let method = escape::escape_token(method);
    let mut target = escape::escape_token(path).replace('?', "%3F");
    if !query.is_empty() {
        target += &format!("?{}", escape::escape_token(query));
    }
    let clock = match clock.parts() {
        (0, 0) => String::new(),
        (since, thousandths) => format!(" clock={since}*{thousandths}"),
    };
    let mut text = String::new();
    for (name, value) in headers {
        let name = escape::line(name).replace(':', "%3A");
        text += &format!("{name}: {}\n", escape::line(value));
    }
    text.extend(["\n", body.as_str()]);
    format!("http {line} {number} {user} {method} {target}{clock} {}", escape::text(&text))
}

fn numbers(tokens: &mut Tokens<'_>) -> Result<(u16, u32), ScriptError> {
    let line = tokens.require("a connection number")?.number()?;
    Ok((line, tokens.require("the number of a request")?.number()?))
}
