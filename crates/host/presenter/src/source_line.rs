//! Finds the line of the user's file that sets a field of an object.
//!
//! Invariant: the text of a line never has a value of a Secret.

use std::sync::Arc;

use orrery_api::{Object, Step, Value};
use orrery_cluster::{Command, Session};
use orrery_edit::value_at;
use orrery_i18n::shorten;
use orrery_manifest::{Document, read};
use orrery_view::source_line::SourceLine;

use crate::names::id_of;

/// The most characters shown of a line.
const TEXT_MAX: usize = 120;
const MASK: &str = "••••••";

/// Returns the line that sets the field at `path` of a stored object; `None` if no applied file
/// does. It parses files, so it is not for every frame.
pub(crate) fn find(session: &Session, object: &Object, path: &[Step]) -> Option<SourceLine> {
    Some(find_with_value(session, object, path)?.0)
}

/// Like [`find`], and also returns the file's value, which a command may have changed since.
pub(crate) fn find_with_value(
    session: &Session,
    object: &Object,
    path: &[Step],
) -> Option<(SourceLine, Value)> {
    let mut later_lines: Vec<&Arc<Command>> = Vec::new();
    for issued in session.done().iter().rev() {
        match &*issued.command {
            Command::Type { .. } => later_lines.push(&issued.command),
            Command::Write { name, text }
                if text.contains(object.name())
                    && later_lines.iter().any(|line| applies(session, line, name)) =>
            {
                for document in read(text).0.iter().rev() {
                    if let Some(start) = path_of_manifest(&document.value, object) {
                        let path = path_in_file(&document.value, start, object, path)?;
                        let line = quote(name, text, document, object, &path)?;
                        return Some((line, value_at(&document.value, &path).clone()));
                    }
                }
            }
            _ => {}
        }
    }
    None
}

/// Returns whether a command has written the objects of a file to the cluster.
fn applies(session: &Session, command: &Arc<Command>, file: &str) -> bool {
    let mut files = session.run_of(command).into_iter().flat_map(|run| run.results.files());
    files.any(|it| it.name == file && it.command != "delete")
}

/// Returns where a document defines an object: at its root, or in an item of a list.
pub(crate) fn path_of_manifest(document: &Value, object: &Object) -> Option<Vec<Step>> {
    let defines = |manifest: &Value| {
        let meta = manifest.at("metadata");
        manifest.at("kind").text() == object.resource().info().kind
            && meta.at("name").text() == object.name()
            && meta.at("namespace").as_str().is_none_or(|it| it == object.namespace())
    };
    if defines(document) {
        return Some(Vec::new());
    }
    let index = document.at("items").items().iter().position(defines)?;
    Some(vec![Step::Key("items".into()), Step::Index(index)])
}

/// Extends `found`, the path of an object's manifest, to the field at `path` of the stored object.
fn path_in_file(
    document: &Value,
    mut found: Vec<Step>,
    object: &Object,
    path: &[Step],
) -> Option<Vec<Step>> {
    let stored = object.to_value();
    for (depth, step) in path.iter().enumerate() {
        let written = value_at(document, &found);
        let name = value_at(&stored, &path[..=depth]).at("name");
        found.push(match step {
            // A command may have added or moved the items of a list.
            Step::Index(_) if !name.is_null() => {
                Step::Index(written.items().iter().position(|it| it.at("name") == name)?)
            }
            Step::Key(key)
                if key == "data"
                    && !value_at(written.at("stringData"), &path[depth + 1..]).is_null() =>
            {
                Step::Key("stringData".into())
            }
            step => step.clone(),
        });
    }
    (!value_at(document, &found).is_null()).then_some(found)
}

fn quote(
    file: &str,
    text: &str,
    document: &Document,
    object: &Object,
    path: &[Step],
) -> Option<SourceLine> {
    let number = document.spot.key_span(path).from.line;
    let line = text.lines().nth((number as usize).checked_sub(1)?)?.trim();
    // In JSON, several objects can share a line.
    let has_secret = object.resource().info().kind == "Secret"
        || line.contains("Secret") && line.contains("kind");
    let text = match path.last() {
        _ if !has_secret => shorten(line, TEXT_MAX),
        Some(Step::Key(key)) => format!("{key}: {MASK}"),
        _ => MASK.to_owned(),
    };
    Some(SourceLine { file: file.into(), object: id_of(object), number, text })
}
