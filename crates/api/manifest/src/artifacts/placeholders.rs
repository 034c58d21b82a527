//! Template placeholders in one scalar: Helm's `{{ }}` and envsubst's `${NAME}`.

use std::ops::Range;

use super::Artifact;
use super::scan::Content;

/// Maximum length of a variable placeholder, in bytes.
const VARIABLE_MAX: usize = 80;
/// The objects that only Helm templates refer to.
const HELM_OBJECTS: [&str; 4] = [".Values.", ".Release.", ".Chart.", "include \""];

/// Returns the first placeholder in `text` that cannot be meant literally in such content.
pub(super) fn find(text: &str, content: Content) -> Option<(Range<usize>, Artifact)> {
    let is_helm = || HELM_OBJECTS.iter().any(|object| text.contains(object));
    if let Some(start) = text.find("{{")
        && let Some(length) = text[start..].find("}}")
        && (content == Content::Name || is_helm())
    {
        return Some((start..start + length + 2, Artifact::Template));
    }
    let start = text.find('$')?;
    let variable = variable(&text[start..])?;
    let is_placeholder = match content {
        Content::Name => true,
        // A program may expand a variable within a longer text, or one with a default.
        Content::Setting => variable == text && text.ends_with('}') && !text.contains(':'),
        Content::Command | Content::Prose => false,
    };
    is_placeholder.then(|| (start..start + variable.len(), Artifact::Variable(variable.into())))
}

/// Returns the `${NAME}` or `$NAME` that `text` starts with.
fn variable(text: &str) -> Option<&str> {
    let rest = text.strip_prefix('$')?;
    let length = match rest.strip_prefix('{') {
        Some(name) if name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '{') => {
            rest.find('}')? + 1
        }
        None if rest.starts_with(|c: char| c.is_ascii_uppercase()) => {
            rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len())
        }
        _ => return None,
    };
    (length < VARIABLE_MAX).then(|| &text[..=length])
}
