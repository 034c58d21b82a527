//! The changed line that a finding names. `rank` chooses among the differences, and `rendered`
//! follows one to a chart's values or an overlay.
//!
//! Invariant: the line is one of the new version, unless that has nothing left to point at.

mod rank;
mod rendered;

use super::diff::{self, FieldDiff, Object, ObjectDiff, id};
use super::{Change, Versions, references};
use crate::cause::Cause;
use orrery_api::{Path, Value};
use orrery_edit::value_at;
use orrery_finding_texts::stress::steps as texts;
use orrery_lang::{Message, shorten};
use orrery_load::input::{Input, Line, Place};
use rank::Clues;

/// The most characters of a value that a sentence quotes.
const VALUE_MAX: usize = 80;

pub(crate) struct Blame {
    pub line: Line,
    /// What the change does there.
    pub sentence: Message,
    /// Whether the line is a value of a chart or a generator that may be a password.
    pub is_private: bool,
}

impl Change {
    /// Returns the difference that fits a finding of the workload best; `None` if none fits.
    pub(crate) fn blame(&self, cause: Cause, about: &crate::observer::About) -> Option<Blame> {
        let clues = Clues {
            cause,
            tested: &self.old,
            successor: self.last().workload(),
            members: self.revisions.iter().flat_map(|it| &it.objects).collect(),
            about,
        };
        let Versions { old, new } = &self.versions;
        let diff = diff::of(old, new);
        let (object, field) = clues.best(&diff, [old, new])?;
        match (object, field) {
            (ObjectDiff { old: Some(from), new: Some(to), .. }, Some(field)) => {
                Some(of_field([old, new], [*from, *to], field))
            }
            (ObjectDiff { new: Some(added), .. }, _) => Some(Blame {
                line: new.written_at(added.place, "metadata.name"),
                sentence: texts::object_added(&label(new.written(added.place))),
                is_private: false,
            }),
            _ => Some(of_removal([old, new], &diff, object.old?, &clues)),
        }
    }
}

fn label(object: &Value) -> String {
    let [_, kind, _, name] = id(object);
    format!("{kind} {name}")
}

/// Points at the new name of an object, or else at what still needs it.
fn of_removal(
    [old, new]: [&Input; 2],
    diff: &[ObjectDiff<'_>],
    removed: Object<'_>,
    clues: &Clues<'_>,
) -> Blame {
    let item = old.items.iter().find(|it| id(&it.value) == id(removed.value));
    let successor = match item {
        Some(item) if item.id() == clues.tested.workload().id() => clues.successor,
        _ => item.and_then(|it| references::successor(old, new, it)),
    };
    let mut added = diff.iter().filter(|it| it.old.is_none()).filter_map(|it| it.new);
    if let Some(added) = added.find(|it| successor.is_some_and(|to| id(&to.value) == id(it.value)))
    {
        let fields = diff::fields(removed.value, added.value);
        let is_name = |it: &&FieldDiff<'_>| {
            matches!(&*it.new_path.to_string(), "kind" | "metadata.name" | "metadata.namespace")
        };
        if let Some(field) = fields.iter().find(is_name) {
            return of_field([old, new], [removed, added], field);
        }
    }
    let reference = references::to(new, removed.value).into_iter().next();
    let file = &old.sources[removed.place.source].name;
    let neighbor =
        diff::objects(new).map(|it| it.place).find(|it| new.sources[it.source].name == *file);
    let beside = clues.successor.and_then(|it| it.place.as_ref()).or(neighbor);
    let line = match (reference, beside) {
        (Some(reference), _) => new.written_at_path(reference.place, &reference.path.0),
        (_, Some(place)) => new.written_at(place, "metadata.name"),
        _ => old.written_at(removed.place, "metadata.name"),
    };
    let place = old.locate(removed.place, "metadata.name");
    let sentence = texts::object_removed(&label(old.written(removed.place)), &place);
    Blame { line, sentence, is_private: false }
}

fn of_field([old, new]: [&Input; 2], [from, to]: [Object<'_>; 2], field: &FieldDiff<'_>) -> Blame {
    let object = label(old.written(from.place));
    let name = field.new_path.to_string();
    let quoted = |value: &Value| quoted(&field.new_path, value);
    let sentence = match quoted(field.old).zip(quoted(field.new)) {
        Some((old, new)) => texts::field_moves(&name, &object, &old, &new),
        None if field.new.is_null() => texts::field_removed(&field.old_path.to_string(), &object),
        None if field.old.is_null() => texts::field_added(&name, &object),
        None => texts::field_changes(&name, &object),
    };
    let mut line = new.written_at_path(to.place, &field.new_path.0);
    let before = value_at(old.written(from.place), &field.old_path.0);
    line.number +=
        offset_in_text(new, to.place, &field.new_path, before.text(), &line).unwrap_or(0);
    let recipes = old.sources[from.place.source].recipe.as_ref();
    if let Some((before, after)) = recipes.zip(new.sources[to.place.source].recipe.as_ref()) {
        let edited = rendered::edited_lines(before, after);
        let is_edited = !field.new.is_null()
            && edited.iter().any(|it| !it.is_removed && line == Line::written(it.file, it.line));
        let near = new.template_lines(to.place, &field.new_path.0);
        if let Some(found) = rendered::behind(&edited, field, &near).filter(|_| !is_edited) {
            let line = Line::written(found.file, found.line);
            let is_private = found.is_removed || quoted(field.new).is_none();
            return Blame { line, sentence, is_private };
        }
    }
    Blame { line, sentence, is_private: false }
}

/// Returns a value for a sentence, if its field cannot hold a password.
fn quoted(path: &Path, value: &Value) -> Option<String> {
    const ENDINGS: [&str; 8] =
        ["port", "name", "namespace", "kind", "image", "replicas", "seconds", "type"];
    const PARENTS: [&str; 3] = ["selector.", "labels.", ".resources."];
    let keys = references::keys(path).to_lowercase();
    let is_public =
        ENDINGS.iter().any(|it| keys.ends_with(it)) || PARENTS.iter().any(|it| keys.contains(it));
    let is_data = [".data.", ".stringdata.", ".binarydata.", ".annotations."]
        .iter()
        .any(|it| keys.contains(it));
    let text = value.as_str().map(str::to_owned).or(value.as_int().map(|it| it.to_string()))?;
    (is_public && !is_data && !text.contains(['\n', '`'])).then(|| shorten(&text, VALUE_MAX))
}

/// Returns how far below its key the first changed line of a block of text is.
fn offset_in_text(new: &Input, place: &Place, path: &Path, old: &str, key: &Line) -> Option<u32> {
    let mut old_lines = old.lines();
    let mut lines = value_at(new.written(place), &path.0).text().lines().zip(1..);
    let (changed, offset) = lines.find(|(line, _)| old_lines.next() != Some(line))?;
    let source = &new.sources[place.source];
    let file = source.origins.iter().chain([source]).find(|it| it.name == key.file)?;
    let written = file.text.lines().nth((key.number + offset - 1) as usize)?;
    (!key.is_rendered && written.trim() == changed.trim()).then_some(offset)
}
