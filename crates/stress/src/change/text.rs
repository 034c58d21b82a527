//! Makes changes in the text of manifests, alone or together.

use super::{Change, Edit, id};
use crate::input::Place;
use orrery_api::{Path, Step, Value};
use orrery_manifest::read;
use orrery_view::stress::Source;

/// Makes each change that is for a plain manifest and does not conflict with an earlier one.
/// Returns the indexes of those.
pub(crate) fn apply_together(sources: &mut [Source], changes: &[&Change]) -> Vec<usize> {
    let mut applied: Vec<usize> = Vec::new();
    // A budget can turn its file into a List, which moves the places of the other changes.
    let (budgets, others): (Vec<usize>, Vec<usize>) =
        (0..changes.len()).partition(|at| changes[*at].adds_budget());
    for at in others.into_iter().chain(budgets) {
        let change = changes[at];
        let Some(place) = &change.place else { continue };
        let source = &mut sources[place.source];
        if source.is_rendered || applied.iter().any(|it| changes[*it].conflicts_with(change)) {
            continue;
        }
        if let Some(text) = change.made_in(&source.text, place) {
            source.text = text;
            applied.push(at);
        }
    }
    applied
}

impl Change {
    /// Returns the index of the source that has the object.
    pub(crate) fn source(&self) -> Option<usize> {
        self.place.as_ref().map(|it| it.source)
    }

    pub(crate) fn adds_budget(&self) -> bool {
        self.budget.is_some()
    }

    fn conflicts_with(&self, other: &Self) -> bool {
        if let Some((own, its)) = self.budget.as_ref().zip(other.budget.as_ref()) {
            return id(own) == id(its)
                || id(own)[1] == id(its)[1] && own.at("spec") == its.at("spec");
        }
        let overlap =
            |a: &Edit, b: &Edit| a != b && a.path.iter().zip(&b.path).all(|(a, b)| a == b);
        self.place == other.place
            && self.edits.iter().any(|own| other.edits.iter().any(|its| overlap(own, its)))
    }

    /// Returns a text with the change, or `None` if that place of it cannot be edited.
    pub(super) fn made_in(&self, text: &str, place: &Place) -> Option<String> {
        if text.contains('\r') && !text.contains('\n') {
            let edited = self.made_in(&text.replace('\r', "\n"), place)?;
            return Some(edited.replace('\n', "\r")).filter(|it| values(it) == values(&edited));
        }
        let mut text = text.to_owned();
        for Edit { path, value } in &self.edits {
            let path = [&place.prefix[..], path].concat();
            let (documents, _) = read(&text);
            text = match value {
                _ if orrery_edit::value_at(&documents.get(place.document)?.value, &path)
                    == value =>
                {
                    text
                }
                Value::Null => without_field(&text, place.document, &path)?,
                _ => orrery_edit::set(&text, place.document, &path, value)?,
            };
        }
        match &self.budget {
            Some(budget) => with_object(&text, place.document, budget),
            None => Some(text),
        }
    }
}

/// Returns the documents of a valid text.
fn values(text: &str) -> Option<Vec<Value>> {
    let (documents, None) = read(text) else { return None };
    Some(documents.into_iter().map(|it| it.value).collect())
}

fn newline(text: &str) -> &'static str {
    if text.contains("\r\n") { "\r\n" } else { "\n" }
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
}

/// Removes a field, and leaves the comments of its lines in its place.
fn without_field(text: &str, document: usize, path: &[Step]) -> Option<String> {
    let edited = orrery_edit::remove(text, document, path)?;
    let old: Vec<&str> = text.lines().collect();
    let new: Vec<&str> = edited.lines().collect();
    let first = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
    let comment = |line: &&str| {
        let mut signs = line.match_indices('#').map(|(at, _)| at);
        let start = signs.find(|at| *at == 0 || line[..*at].ends_with([' ', '\t']))?;
        let comment = &line[start..];
        let is_lost = edited.matches(comment).count() < text.matches(comment).count();
        is_lost.then(|| [indentation(line), comment, newline(text)].concat())
    };
    let removed = old.iter().skip(first).take(old.len().saturating_sub(new.len()));
    let comments: String = removed.filter_map(comment).collect();
    if comments.is_empty() {
        return Some(edited);
    }
    let (head, tail) =
        edited.split_at(edited.split_inclusive('\n').take(first).map(str::len).sum());
    let gap = if head.ends_with('\n') { "" } else { newline(text) };
    Some([head, gap, &comments, tail].concat()).filter(|it| values(it) == values(&edited))
}

/// Adds an object to the List that a document is, or else to the file. One JSON document stays one.
fn with_object(text: &str, document: usize, object: &Value) -> Option<String> {
    let documents = values(text)?;
    let owner = documents.get(document)?;
    let is_json = documents.len() == 1 && orrery_manifest::parse_json(text).is_ok();
    if owner.at("kind").text() == "List" {
        let path = Path::parse(&format!("items[{}]", owner.at("items").items().len())).0;
        let edited = orrery_edit::set(text, document, &path, object)?;
        let spread = is_json.then(|| with_item_on_lines(text, &edited, object)).flatten();
        Some(spread.filter(|it| values(it) == values(&edited)).unwrap_or(edited))
    } else if is_json && owner.at("items").is_null() {
        with_object(&as_json_list(text), document, object)
    } else {
        orrery_edit::append(text, object)
    }
}

/// Returns one level of a JSON text's indentation.
fn json_indent(text: &str) -> &str {
    text.trim().lines().nth(1).map_or("", indentation)
}

/// Lays out the item that `edited` has before a closing bracket, if that bracket starts a line.
fn with_item_on_lines(text: &str, edited: &str, item: &Value) -> Option<String> {
    let bracket = text.bytes().zip(edited.bytes()).position(|(old, new)| old != new)?;
    let head = text.get(..bracket)?.trim_end();
    let (_, margin) = text[head.len()..bracket].rsplit_once('\n')?;
    let pretty = item.to_json_pretty();
    let width = json_indent(&pretty).len().max(1);
    let mut all = format!("{head},");
    for line in pretty.lines() {
        let indent = json_indent(text).repeat(indentation(line).len() / width + 1);
        all.extend([newline(text), margin, &indent, line.trim_start()]);
    }
    Some(all + &text[head.len()..])
}

/// Returns a List whose only item is the object of a JSON text.
fn as_json_list(text: &str) -> String {
    let object = text.trim();
    let end = if object.contains('\n') { newline(text) } else { "" };
    let indent = json_indent(text);
    let item: String = object.split_inclusive('\n').flat_map(|it| [indent, indent, it]).collect();
    let next = [end, indent].concat();
    let head = format!(r#"{{{next}"apiVersion": "v1",{next}"kind": "List",{next}"items": ["#);
    format!("{head}{end}{item}{next}]{end}}}{}", &text[text.trim_end().len()..])
}
