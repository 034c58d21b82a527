//! Heredocs, and the actions that carry one: `file`, `profile`, `download` and `http`.

use super::Lines;
use crate::tokens::{Token, Tokens};
use crate::{ScriptError, external, library, user_file};
use orrery_bundle::escape;
use orrery_cluster::Command;
use orrery_images::profile::Profiles;

/// Parses the arguments of `file NAME <<EOF` and the file's contents.
pub(super) fn file(tokens: &mut Tokens<'_>, lines: &mut Lines<'_>) -> Result<Command, ScriptError> {
    let name = tokens.require("the name of the file")?;
    Ok(Command::Write { name: escape::unescape(name.text), text: text(name, tokens, lines)? })
}

/// Parses the arguments of `profile NAME [optional] <<EOF`, and checks that the profile can be
/// loaded beside `loaded`.
pub(super) fn profile(
    loaded: &mut Profiles,
    tokens: &mut Tokens<'_>,
    lines: &mut Lines<'_>,
) -> Result<Command, ScriptError> {
    let token = tokens.require("the name of the profile")?;
    let name = escape::unescape(token.text);
    let is_optional = tokens.clone().next().is_some_and(|it| it.text == "optional");
    if is_optional {
        tokens.next();
    }
    let text = text(token, tokens, lines)?;
    match user_file::load(loaded, &name, &text) {
        Some(error) if !is_optional => {
            let hint = error.hint.map(|it| format!(" ({it})")).unwrap_or_default();
            Err(ScriptError {
                file: String::new(),
                line: token.line + error.span.from.line as usize,
                column: error.span.from.column as usize,
                message: format!("profile {name}: {}{hint}", error.issue),
            })
        }
        _ => Ok(Command::Profile { name, text }),
    }
}

/// Parses the arguments of `download URL <<EOF` or `download URL failed=REASON`.
pub(super) fn download(
    tokens: &mut Tokens<'_>,
    lines: &mut Lines<'_>,
) -> Result<Command, ScriptError> {
    let url = tokens.require("an address")?;
    let outcome = match tokens.clone().next().and_then(|token| token.strip_prefix("failed=")) {
        Some(reason) => {
            tokens.next();
            Err(reason.text.parse().map_err(|error: String| reason.error(error))?)
        }
        None => Ok(text(url, tokens, lines)?),
    };
    Ok(Command::Download { url: escape::unescape(url.text), outcome })
}

/// Parses an external client's request after `http`.
pub(super) fn request(
    tokens: &mut Tokens<'_>,
    lines: &mut Lines<'_>,
) -> Result<Command, ScriptError> {
    let first = tokens.clone().require("a connection number")?;
    let request = external::request(tokens)?;
    Ok(external::with_text(request, &text(first, tokens, lines)?))
}

/// Parses `<<EOF` and the heredoc below it, which belongs to `owner`. After `<<EOF %` the text is
/// percent-encoded.
pub(super) fn text(
    owner: Token<'_>,
    tokens: &mut Tokens<'_>,
    lines: &mut Lines<'_>,
) -> Result<String, ScriptError> {
    let mark = tokens.require("<<EOF")?;
    if let Some(hash) = mark.strip_prefix("library=") {
        let error = || hash.error("unknown library manifest; a newer version may have it");
        return library::find(hash.text).map(str::to_owned).ok_or_else(error);
    }
    if mark.text != "<<EOF" {
        return Err(mark.error("<<EOF is needed"));
    }
    let is_escaped = tokens.clone().next().is_some_and(|token| token.text == "%");
    if is_escaped {
        tokens.next();
    }
    tokens.end()?;
    let mut text = String::new();
    // A blank after `EOF` is easy to miss. Saved sessions may hold such a line as text, though.
    let is_saved = lines.text.starts_with("# Orrery ");
    loop {
        match lines.next() {
            Some("EOF") => break,
            Some(line) if !is_saved && !is_escaped && line.trim_end() == "EOF" => break,
            Some(line) if is_escaped => escape::add_line(&mut text, line),
            Some(line) => text.extend([line, "\n"]),
            None => return Err(owner.error("unterminated heredoc: EOF is missing")),
        }
    }
    // Writing an empty file would delete it.
    let is_empty = text.is_empty() && !is_escaped;
    Ok(if is_empty { "\n".to_owned() } else { text })
}
