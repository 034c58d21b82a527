//! Follows a field through a kustomization and its bases, to the last file that decides it.
//!
//! A missing field belongs to the file that defines its parent, unless a patch removes it.

use super::{depth_in, shown_path};
use crate::KUSTOMIZATIONS;
use orrery_api::labels::Selector;
use orrery_api::{Codec, Step, StrMap, Value};
use orrery_edit::{has, value_at};
use orrery_manifest::{Document, read};
use orrery_report::Source;

/// The most kustomizations that are read, and how deep they may nest.
const VISITS_MAX: usize = 1000;
const DEPTH_MAX: usize = 32;

/// A file and a line.
type Line<'a> = (&'a str, u32);

/// An object of the wanted kind, on its way up through the layers.
struct Traced<'a> {
    /// Every name that it has had, the present one last.
    names: Vec<String>,
    namespace: String,
    line: Line<'a>,
    /// The number of the field's steps that `line` has.
    depth: usize,
}

struct Tracer<'a, 'b> {
    files: &'a [Source],
    /// The rendered object, and the path of its field.
    object: &'b Value,
    path: &'b [Step],
    visits: usize,
}

pub(super) fn find<'a>(source: &'a Source, object: &Value, path: &[Step]) -> Option<Line<'a>> {
    let mut tracer = Tracer { files: &source.origins, object, path, visits: 0 };
    let mut all = Vec::new();
    match tracer.file(&source.name) {
        Some(index) => _ = tracer.build(index, &mut all, 0),
        None => all.extend(source.origins.iter().flat_map(|it| tracer.resources(it))),
    }
    let meta = object.at("metadata");
    // A transformer that is not followed here may have added a prefix or set the namespace.
    let ranked = all.iter().filter_map(|it| {
        let name = it.names.last().filter(|name| meta.at("name").text().contains(*name))?;
        Some(((name.len(), it.namespace == meta.at("namespace").text()), it.line))
    });
    ranked.max_by_key(|it| it.0).map(|it| it.1)
}

/// Returns the parts of a path, without `.` and with `..` resolved.
fn parts(path: &str) -> Vec<&str> {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split(['/', '\\']).filter(|it| !matches!(*it, "" | ".")) {
        match parts.last() {
            Some(last) if part == ".." && *last != ".." => _ = parts.pop(),
            _ => parts.push(part),
        }
    }
    parts
}

fn line_of(document: &Document, field: &str) -> u32 {
    document.key_span(&orrery_api::Path::parse(field)).from.line
}

/// Returns whether a name matches a target's, of whose patterns `|` and `.*` are read.
fn is_named(name: &str, pattern: &str) -> bool {
    pattern.trim_matches(['(', ')', '^', '$']).split('|').any(|it| {
        match it.split_once(".*").zip(it.rsplit_once(".*")) {
            Some(((start, _), (_, end))) => {
                name.starts_with(start)
                    && name.ends_with(end)
                    && it.split(".*").all(|part| name.contains(part))
            }
            None => it.is_empty() || it == name,
        }
    })
}

impl<'a> Tracer<'a, '_> {
    fn file(&self, name: &str) -> Option<&'a Source> {
        let wanted = parts(name);
        self.files.iter().find(|it| parts(&it.name) == wanted)
    }

    fn beside(&self, index: &Source, name: &str) -> Option<&'a Source> {
        self.file(&format!("{}/../{name}", index.name))
    }

    fn index_in(&self, index: &Source, folder: &str) -> Option<&'a Source> {
        KUSTOMIZATIONS.iter().find_map(|it| self.beside(index, &format!("{folder}/{it}")))
    }

    /// Adds the objects of a kustomization to `all`, and transforms them in kustomize's order.
    fn build(&mut self, index: &'a Source, all: &mut Vec<Traced<'a>>, depth: usize) -> Option<()> {
        self.visits += 1;
        if self.visits > VISITS_MAX || depth > DEPTH_MAX {
            return None;
        }
        let document = read(&index.text).0.into_iter().next()?;
        let field = |key: &str| document.value.at(key);
        for name in ["resources", "bases"].into_iter().flat_map(|it| field(it).items()) {
            if let Some(file) = self.beside(index, name.text()) {
                all.extend(self.resources(file));
            } else if let Some(base) = self.index_in(index, name.text()) {
                let mut own = Vec::new();
                self.build(base, &mut own, depth + 1);
                all.extend(own);
            }
        }
        for name in field("components").items() {
            if let Some(component) = self.index_in(index, name.text()) {
                self.build(component, all, depth + 1);
            }
        }
        self.patch(index, &document, "patchesStrategicMerge", all);
        self.patch(index, &document, "patches", all);
        for traced in all.iter_mut() {
            let name = traced.names.last()?;
            traced
                .names
                .push([field("namePrefix").text(), name, field("nameSuffix").text()].concat());
            if let Some(namespace) = field("namespace").as_str() {
                namespace.clone_into(&mut traced.namespace);
            }
        }
        self.patch(index, &document, "patchesJson6902", all);
        self.overwrite(index, &document, all);
        Some(())
    }

    fn resources(&self, file: &'a Source) -> Vec<Traced<'a>> {
        let kind = self.object.at("kind");
        if !file.text.contains(kind.text()) {
            return Vec::new();
        }
        let traced = |document: Document| {
            let meta = document.value.at("metadata");
            let path = self.path_in(&document.value);
            let line = document.spot.key_span(&shown_path(&document.value, &path)).from.line;
            Traced {
                names: vec![meta.at("name").text().to_owned()],
                namespace: meta.at("namespace").text().to_owned(),
                line: (&file.name, line),
                depth: depth_in(&document.value, &path),
            }
        };
        let documents = read(&file.text).0.into_iter();
        documents.filter(|it| it.value.at("kind") == kind).map(traced).collect()
    }

    /// Returns the field's path in a layer, whose named items can be in another order.
    fn path_in(&self, layer: &Value) -> Vec<Step> {
        let mut path = Vec::new();
        for (depth, step) in self.path.iter().enumerate() {
            let name = value_at(self.object, &self.path[..=depth]).at("name");
            let items = value_at(layer, &path).items();
            let own = items.iter().position(|it| it.at("name") == name).unwrap_or(items.len());
            let is_named = matches!(step, Step::Index(_)) && !name.is_null();
            path.push(if is_named { Step::Index(own) } else { step.clone() });
        }
        path
    }

    fn selects(&self, target: &Value, traced: &Traced<'_>) -> bool {
        let matches = |selector: &str, key: &str| {
            let pairs = StrMap::load(self.object.at("metadata").at(key));
            Selector::parse(target.at(selector).text()).is_ok_and(|it| it.matches(&pairs))
        };
        is_named(self.object.at("kind").text(), target.at("kind").text())
            && traced.names.iter().any(|it| is_named(it, target.at("name").text()))
            && (traced.namespace.is_empty()
                || is_named(&traced.namespace, target.at("namespace").text()))
            && matches("labelSelector", "labels")
            && matches("annotationSelector", "annotations")
    }

    /// Gives a line that has `depth` steps of the field to the targets for which it decides it.
    fn assign(&self, target: &Value, line: Line<'a>, depth: usize, all: &mut [Traced<'a>]) {
        for traced in all.iter_mut().filter(|it| depth > 0 && self.selects(target, it)) {
            if depth > traced.depth || depth == self.path.len() {
                traced.line = line;
                traced.depth = depth;
            }
        }
    }

    /// Follows the patches in one list of a kustomization.
    fn patch(&self, index: &'a Source, document: &Document, list: &str, all: &mut [Traced<'a>]) {
        for (at, entry) in document.value.at(list).items().iter().enumerate() {
            let file = self.beside(index, entry.as_str().unwrap_or(entry.at("path").text()));
            let inline = entry.as_str().unwrap_or(entry.at("patch").text());
            let start = line_of(document, &format!("{list}[{at}].patch"));
            let header = index.text.lines().nth((start as usize).saturating_sub(1));
            let place = |line: u32| match file {
                Some(file) => (file.name.as_str(), line),
                None if header.is_some_and(|it| it.contains(" |")) => (&*index.name, start + line),
                None => (&*index.name, start),
            };
            for patch in read(file.map_or(inline, |it| &it.text)).0 {
                let mut target = entry.at("target").clone();
                if target.is_null() {
                    target = patch.value.at("metadata").clone();
                    *target.entry("kind") = patch.value.at("kind").clone();
                }
                if let Some((line, depth)) = self.in_patch(&patch) {
                    self.assign(&target, place(line), depth, all);
                }
            }
        }
    }

    /// Returns the line of the field in a patch of either kind, and the steps that it decides.
    fn in_patch(&self, patch: &Document) -> Option<(u32, usize)> {
        if let Value::List(operations) = &patch.value {
            let at = operations.iter().rposition(|it| {
                let keys = it.at("path").text().split('/').skip(1);
                it.at("op").text() != "test" && self.overlaps(keys)
            })?;
            return Some((line_of(patch, &format!("[{at}].path")), self.path.len()));
        }
        // Every such patch has the name, and none sets it.
        if self.overlaps(["metadata", "name"].into_iter()) {
            return None;
        }
        let path = self.path_in(&patch.value);
        let depth = depth_in(&patch.value, &path);
        let is_removed =
            matches!(path.get(depth), Some(Step::Key(_))) && has(&patch.value, &path[..=depth]);
        let shown = if is_removed { path.clone() } else { shown_path(&patch.value, &path) };
        Some((patch.spot.key_span(&shown).from.line, if is_removed { path.len() } else { depth }))
    }

    /// Returns whether the keys lead to the field, to a parent of it or into it.
    fn overlaps<'k>(&self, keys: impl Iterator<Item = &'k str>) -> bool {
        keys.zip(self.path).enumerate().all(|(depth, (key, step))| match step {
            Step::Key(own) => key.replace("~1", "/") == own.as_str(),
            Step::Index(index) => {
                let name = value_at(self.object, &self.path[..=depth]).at("name").text();
                key == "*" || key.parse() == Ok(*index) || key == format!("[name={name}]")
            }
        })
    }

    /// Follows `replicas` and `replacements`, which override the patches.
    fn overwrite(&self, index: &'a Source, document: &Document, all: &mut [Traced<'a>]) {
        let entries = |list: &str| document.value.at(list).items().iter().enumerate();
        let place = |field: String| (index.name.as_str(), line_of(document, &field));
        if self.path.len() == 2 && self.overlaps(["spec", "replicas"].into_iter()) {
            for (at, entry) in entries("replicas") {
                self.assign(entry, place(format!("replicas[{at}].count")), self.path.len(), all);
            }
        }
        for (at, entry) in entries("replacements") {
            let file = entry.at("path").as_str().and_then(|it| self.beside(index, it));
            let listed = file.and_then(|it| read(&it.text).0.pop()).map(|it| it.value);
            let listed = listed.as_ref().unwrap_or(entry);
            let replacements = listed.items().iter().chain([listed]);
            for target in replacements.flat_map(|it| it.at("targets").items()) {
                let mut fields = target.at("fieldPaths").items().iter();
                if fields.any(|it| self.overlaps(it.text().split('.'))) {
                    let line = place(format!("replacements[{at}]"));
                    self.assign(target.at("select"), line, self.path.len(), all);
                }
            }
        }
    }
}
