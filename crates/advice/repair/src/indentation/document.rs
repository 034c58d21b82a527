//! The readings of one document that has lost its indentation.

use std::collections::BTreeSet;

use orrery_api::decode::examine;
use orrery_api::{Resource, Value};

use super::INDENT;
use super::line::Line;
use super::nesting::{Nesting, Place};
use orrery_rules::near_miss::is_slip;

/// The most readings that are compared. Each open question doubles their number.
const READINGS_MAX: usize = 128;

/// The most lines of a document that is indented.
const LINES_MAX: usize = 1000;

/// The place of each line in each reading, or the number of the line at which reading failed.
pub(super) type Readings = Result<Vec<Vec<Place>>, u32>;

/// Returns the readings of a document, or `None` if it has its indentation. Each line of each
/// reading costs one of `steps`.
///
/// If only the end is flat, as after the answer to an earlier question, the start stays as it is.
pub(super) fn readings(lines: &[Line<'_>], steps: &mut usize) -> Option<Readings> {
    let kept = indented_start(lines);
    if kept == lines.len() {
        return None;
    }
    let resource = resource(lines);
    if kept > 0 {
        let resource = resource.filter(|it| !is_well_formed(*it, lines))?;
        let mut found = search(resource, lines, kept, steps);
        if found.is_err() && is_mostly_flat(lines) {
            found = search(resource, lines, 0, steps);
        }
        return found.ok().map(Ok);
    }
    let lost = lines.windows(2).find(|pair| is_flattened(&pair[0], &pair[1]))?;
    match resource {
        Some(resource) if is_well_formed(resource, lines) => None,
        Some(resource) => Some(search(resource, lines, 0, steps)),
        None => (lost[0].code() == "metadata:").then_some(Err(lost[1].number())),
    }
}

/// Returns the readings of a document that looks intact, in a file in which another is not.
/// If it is shallow, it has suffered the same loss.
pub(super) fn readings_beside_loss(lines: &[Line<'_>], steps: &mut usize) -> Option<Readings> {
    let opener = lines.iter().find(|line| line.code().ends_with(':'))?;
    if indented_start(lines) > 0 {
        return None;
    }
    Some(resource(lines).ok_or(opener.number()).and_then(|it| search(it, lines, 0, steps)))
}

/// Returns the number of lines up to the last that is indented. One space does not count, because
/// some sites collapse each run of spaces to one.
fn indented_start(lines: &[Line<'_>]) -> usize {
    let margin = lines.iter().map(|line| line.indent).min().unwrap_or_default();
    lines.iter().rposition(|line| line.indent > margin + 1).map_or(0, |at| at + 1)
}

/// Returns whether only stray lines have kept their indentation.
fn is_mostly_flat(lines: &[Line<'_>]) -> bool {
    let margin = lines.iter().map(|line| line.indent).min().unwrap_or_default();
    let indented = lines.iter().filter(|line| line.indent > margin + 1);
    let flattened = lines.windows(2).filter(|pair| is_flattened(&pair[0], &pair[1]));
    indented.count() < flattened.count()
}

/// Returns whether a key without a value has another key straight below it.
fn is_flattened(line: &Line<'_>, next: &Line<'_>) -> bool {
    line.code().ends_with(':') && next.indent == line.indent && !next.text.starts_with('-')
}

/// Returns the document's resource, also under an old `apiVersion` or a misspelled `kind`.
fn resource(lines: &[Line<'_>]) -> Option<Resource> {
    let value_of = |key: &str| {
        let line = lines.iter().find(|line| line.text.starts_with(key))?;
        Some(line.content()?.value)
    };
    let kind = value_of("kind:")?;
    let version = value_of("apiVersion:").unwrap_or_default();
    Resource::of_kind(version.text(), kind.text())
        .or_else(|| Resource::served().find(|it| it.info().kind == kind.text()))
        .or_else(|| Resource::served().find(|it| is_slip(kind.text(), it.info().kind)))
}

/// Parses the lines with these indents.
fn parse(lines: &[Line<'_>], indents: &[usize]) -> Option<Value> {
    let mut text = String::new();
    for (line, indent) in lines.iter().zip(indents) {
        text += &format!("{}{}\n", " ".repeat(*indent), line.normalized());
    }
    let document = orrery_manifest::read(&text).0.pop()?;
    Some(document.value)
}

/// Returns whether the lines, as they stand, have only known fields.
fn is_well_formed(resource: Resource, lines: &[Line<'_>]) -> bool {
    let indents: Vec<usize> = lines.iter().map(|line| line.indent).collect();
    parse(lines, &indents).is_some_and(|value| examine(resource.ty(), &value).unknown.is_empty())
}

fn search(resource: Resource, lines: &[Line<'_>], kept: usize, steps: &mut usize) -> Readings {
    let mut ways = vec![Nesting::new(resource.ty())];
    for (at, line) in lines.iter().enumerate() {
        *steps = steps.checked_sub(ways.len()).ok_or(line.number())?;
        let content = line.content().ok_or(line.number())?;
        // That reading cannot be followed, and the others must not win for lack of it.
        if ways.iter().any(|way| way.may_open_untyped_block(&content)) {
            return Err(line.number());
        }
        let mut next: Vec<Nesting> = ways.iter().flat_map(|way| way.with_line(&content)).collect();
        if next.is_empty() {
            next = ways.iter().flat_map(|way| way.with_misspelled_line(&content)).collect();
        }
        ways = next;
        if at < kept {
            ways.retain(|way| way.places[at].depth * INDENT == line.indent);
        }
        if ways.is_empty() || ways.len() > READINGS_MAX || at == LINES_MAX {
            return Err(line.number());
        }
    }
    if ways.len() > 1 {
        *steps = steps.checked_sub(ways.len() * lines.len()).ok_or(lines[0].number())?;
        ways = without_needless_errors(resource, lines, ways);
    }
    Ok(ways.into_iter().map(|way| way.places).collect())
}

/// Drops each reading that has all the errors of another, and more.
fn without_needless_errors(
    resource: Resource,
    lines: &[Line<'_>],
    ways: Vec<Nesting>,
) -> Vec<Nesting> {
    let errors: Vec<_> = ways.iter().map(|way| invalid_fields(resource, lines, way)).collect();
    let is_worse = |own: &BTreeSet<String>| {
        errors.iter().any(|other| other.len() < own.len() && other.is_subset(own))
    };
    ways.into_iter().zip(&errors).filter(|(_, own)| !is_worse(own)).map(|(way, _)| way).collect()
}

/// Returns the apiserver's refusals that speak against a reading: a field is missing or forbidden,
/// or a map has a wrong entry. A wrong value in a known field, such as `type: Loadbalancer`, may be
/// the author's own mistake.
fn invalid_fields(resource: Resource, lines: &[Line<'_>], way: &Nesting) -> BTreeSet<String> {
    let indents: Vec<usize> = way.places.iter().map(|place| place.depth * INDENT).collect();
    let value = parse(lines, &indents).unwrap_or_default();
    let missing = ["apiVersion", "kind"].into_iter().filter(|key| value.at(key).is_null());
    let mut fields: BTreeSet<String> = missing.map(str::to_owned).collect();
    let decoded = examine(resource.ty(), &value);
    fields.extend(decoded.mistakes.iter().map(|it| it.path.to_string()).filter(|it| is_in_map(it)));
    let mut object = decoded.value;
    // The request supplies a namespace, so one that is absent decides nothing.
    *object.entry_path(&["metadata", "namespace"]) = "default".into();
    orrery_validation::defaults::apply(resource, &mut object);
    let causes = orrery_validation::validate_create(resource, &object);
    for cause in causes {
        let is_structural = matches!(&*cause.reason, "FieldValueRequired" | "FieldValueForbidden");
        if is_structural || is_in_map(&cause.field) {
            fields.insert(format!("{} {}", cause.field, cause.reason));
        }
    }
    fields
}

fn is_in_map(path: &str) -> bool {
    const MAPS: [&str; 6] = ["labels", "selector", "nodeSelector", "data", "limits", "requests"];
    path.split(['.', '[']).any(|step| MAPS.contains(&step))
}
