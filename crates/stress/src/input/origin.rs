//! Finds a field of rendered output in the files that the user wrote.

use super::{Input, Item};
use orrery_api::{Path, Step};
use orrery_manifest::edit::value_at;
use orrery_manifest::read;
use orrery_view::stress::Source;

impl Input {
    /// Returns the file and the line of an object's field, and whether that line is only one of
    /// rendered output.
    pub(crate) fn written_at(&self, item: &Item, field: &str) -> Option<(String, u32, bool)> {
        let place = item.place.as_ref()?;
        let (source, line) = (&self.sources[place.source], self.line(place, field));
        let found = match &source.origins[..] {
            [template] if template.name == source.name => in_template(template, &source.text, line),
            files => in_manifests(files, item, &Path::parse(field).0),
        };
        let (file, line) = found.unwrap_or((&source.name, line));
        Some((file.to_owned(), line, source.is_rendered && found.is_none()))
    }
}

/// Returns the line of a template that has the key of a rendered line at the same depth, if it is
/// the only such line in both.
fn in_template<'a>(template: &'a Source, rendered: &str, line: u32) -> Option<(&'a str, u32)> {
    let key = rendered.lines().nth((line as usize).checked_sub(1)?)?.split_inclusive(':').next()?;
    let only = |text: &str| {
        let mut lines = text.lines().zip(1..).filter(|(text, _)| text.starts_with(key));
        lines.next().filter(|_| lines.next().is_none()).map(|(_, line)| line)
    };
    only(rendered).and(only(&template.text)).map(|line| (template.name.as_str(), line))
}

/// Returns the line of a field in the base or the patch that has most of its path.
fn in_manifests<'a>(files: &'a [Source], item: &Item, path: &[Step]) -> Option<(&'a str, u32)> {
    let documents =
        files.iter().flat_map(|file| read(&file.text).0.into_iter().map(move |it| (file, it)));
    let candidates = documents.filter_map(|(file, document)| {
        let (value, spans) = (&document.value, &document.spot);
        // kustomize may add a prefix and a suffix to a name.
        let name =
            value.at("metadata").at("name").as_str().filter(|it| item.name().contains(it))?;
        let depth = (0..=path.len()).rfind(|it| !value_at(value, &path[..*it]).is_null());
        // A patch decides a field that it has. A missing one belongs into the base.
        let is_patch = value.at("spec").at("selector").is_null();
        let rank = (name.len(), depth, is_patch == (depth == Some(path.len())));
        let found = (file.name.as_str(), spans.key_span(path).from.line);
        (value.at("kind").text() == item.kind()).then_some((rank, found))
    });
    candidates.max().map(|(_, found)| found)
}
