//! Finds a field in the user's files: in a `template`, or in a kustomization's `layers`.

mod layers;
mod template;

use super::{Input, Place};
use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_report::Source;

/// A line of one of the user's files.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    pub file: String,
    pub number: u32,
    /// Whether only the file's rendered output has it.
    pub is_rendered: bool,
}

impl Line {
    pub fn written(file: &str, number: u32) -> Self {
        Self { file: file.to_owned(), number, is_rendered: false }
    }
}

impl Input {
    /// Returns an object as its source has it.
    pub fn written(&self, place: &Place) -> &Value {
        value_at(&self.documents[place.source][place.document].value, &place.prefix)
    }

    /// Returns the line of an object's field.
    pub fn written_at(&self, place: &Place, field: &str) -> Line {
        self.written_at_path(place, &Path::parse(field).0)
    }

    pub fn written_at_path(&self, place: &Place, path: &[Step]) -> Line {
        let source = &self.sources[place.source];
        let object = self.written(place);
        let found = match template_of(source) {
            Some(file) => template::find(&file.text, object, path).map(|it| (&*file.name, it)),
            None => layers::find(source, object, path).or_else(|| dependency_of(source)),
        };
        let own = [&place.prefix[..], &shown_path(object, path)].concat();
        let line = self.documents[place.source][place.document].spot.key_span(&own).from.line;
        match found {
            Some((file, line)) => Line::written(file, line),
            None => Line { is_rendered: source.is_rendered, ..Line::written(&source.name, line) },
        }
    }

    /// Returns the lines of a template that decide an object's field; empty if there are none.
    pub fn template_lines(&self, place: &Place, path: &[Step]) -> String {
        let file = template_of(&self.sources[place.source]);
        file.and_then(|it| template::around(&it.text, self.written(place), path))
            .unwrap_or_default()
    }
}

fn template_of(source: &Source) -> Option<&Source> {
    source.origins.first().filter(|it| source.origins.len() == 1 && it.name == source.name)
}

/// Returns the line of `Chart.yaml` that brings in a packed subchart, whose templates are no files.
fn dependency_of(source: &Source) -> Option<(&str, u32)> {
    let (parent, archive) = source.name.split_once(".tgz/")?.0.rsplit_once("charts/")?;
    let name = format!("{parent}Chart.yaml");
    let file = source.recipe.as_ref()?.files.iter().find(|it| it.name == name)?;
    let chart = orrery_manifest::read(&file.text).0.pop()?;
    let names = chart.value.at("dependencies").items().iter().map(|it| it.at("name").text());
    let matches = names.enumerate().filter(|(_, name)| archive.starts_with(&format!("{name}-")));
    let (at, _) = matches.max_by_key(|(_, name)| name.len())?;
    Some((&file.name, chart.key_span(&Path::parse(&format!("dependencies[{at}].name"))).from.line))
}

/// Returns the number of a path's steps that an object has.
fn depth_in(object: &Value, path: &[Step]) -> usize {
    (0..=path.len()).rfind(|it| !value_at(object, &path[..*it]).is_null()).unwrap_or_default()
}

/// Returns as much of a path as an object has. A container's image stands for its missing fields.
fn shown_path(object: &Value, path: &[Step]) -> Vec<Step> {
    let mut shown = path[..depth_in(object, path)].to_vec();
    if shown.len() < path.len() && !value_at(object, &shown).at("image").is_null() {
        shown.push(Step::Key("image".into()));
    }
    shown
}
