//! Image profiles: YAML files that describe images by name and tag.
//! See `docs/reference/profiles.md`.
//!
//! Invariant: a loaded file has no errors, so each of its settings can be applied.
//!
//! A profile applies whatever the container's command. The exceptions are init containers (other
//! than sidecars) and ephemeral containers that set `command` or `args`: they get only `tools`,
//! `shell` and `exists`.

mod catalog;
mod files;
mod parse;
mod responses;
pub(crate) mod settings;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use self::settings::Setting;
use super::behavior::Origin;
use super::{Image, Reference};
use orrery_api::{Str, Value};
use orrery_manifest::{Diagnostic, Severity};
use orrery_sim::{Fingerprint, SharedSort};

const API_VERSION: &str = "orrery.sim/v1";
const KIND: &str = "ImageProfile";
/// The most files that a cluster holds.
const FILES_MAX: usize = 32;

/// The loaded profile files. A clone is cheap.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Profiles {
    files: Arc<[Arc<File>]>,
    version: u64,
}

#[derive(PartialEq, Eq, Debug)]
struct File {
    name: Str,
    text: Str,
    entries: Vec<Entry>,
}

/// One item of `images`.
#[derive(PartialEq, Eq, Debug)]
struct Entry {
    patterns: Vec<Pattern>,
    settings: Vec<Setting>,
}

/// A name in `image`.
#[derive(PartialEq, Eq, Debug)]
struct Pattern {
    /// The registry, if the name has one.
    domain: Option<Str>,
    path: Str,
    /// A tag, or a prefix and `*`.
    tag: Str,
    digest: Option<Str>,
}

/// The settings that one file has for an image, weakest first.
pub(crate) struct Layer<'a> {
    /// The file's name; `None` for the catalog.
    pub file: Option<&'a Str>,
    pub settings: Vec<&'a Setting>,
}

/// Returns whether a text is meant as a profile, even if it has errors.
pub fn is_profile(text: &str) -> bool {
    let text = text.trim_start_matches('\u{feff}');
    if !text.contains(KIND) && !text.contains(API_VERSION) {
        return false;
    }
    let is_header = |version: &str, kind: &str| {
        version.starts_with("orrery.sim/") || kind == KIND && !version.contains('.')
    };
    let (documents, error) = orrery_manifest::read(text);
    let field = |name: &str| {
        let value =
            text.lines().find_map(|line| line.strip_prefix(name)?.split_whitespace().next());
        value.unwrap_or_default().trim_matches(['"', '\''])
    };
    error.is_some() && is_header(field("apiVersion:"), field("kind:"))
        || documents
            .iter()
            .any(|it| is_header(it.value.at("apiVersion").text(), it.value.at("kind").text()))
}

/// Returns the problems of a profile in source order. Only errors keep it from loading.
pub fn diagnose(text: &str) -> Vec<Diagnostic> {
    parse::parse(text).1
}

/// Writes a profile that gives these images the behavior of annotations, whose keys lack their
/// prefix. Empty values are left out.
pub fn from_annotations(images: &[&str], values: &[(&str, &str)]) -> String {
    let mut text = format!("apiVersion: {API_VERSION}\nkind: {KIND}\nimages:\n");
    for image in images {
        let mut indent = "- ";
        for (key, value) in [("image", *image)].iter().chain(values).filter(|it| !it.1.is_empty()) {
            for line in orrery_manifest::to_yaml(&Value::map([(*key, Value::from(*value))])).lines()
            {
                text.extend([indent, line, "\n"]);
                indent = "  ";
            }
        }
    }
    text
}

/// Returns how closely a pattern, which may end in `*`, matches a text. Higher is closer.
fn closeness(pattern: &str, text: &str) -> Option<usize> {
    match pattern.strip_suffix('*') {
        Some(prefix) => text.starts_with(prefix).then_some(prefix.len()),
        None => (pattern == text).then_some(usize::MAX),
    }
}

/// Returns the part of a repository's path that its mirrors share.
fn short_path(reference: &Reference) -> &str {
    let path = reference.path.as_str();
    let mirrored = || Some(path.rsplit_once("/library/")?.1);
    path.strip_prefix("library/").or_else(mirrored).unwrap_or(path)
}

impl Pattern {
    fn parse(text: &str) -> Option<Self> {
        let name = text.split('@').next()?;
        let tag = name.rsplit('/').next()?.split_once(':').map(|(_, tag)| tag);
        let example = match text.strip_suffix('*').filter(|_| tag.is_some()) {
            Some(prefix) => [prefix, "x"].concat(),
            None => text.to_owned(),
        };
        let reference = Reference::parse(&example).ok()?;
        Some(Self {
            path: short_path(&reference).into(),
            tag: tag.unwrap_or("*").into(),
            domain: Some(reference.domain).filter(|domain| text.starts_with(domain.as_str())),
            digest: reference.digest,
        })
    }

    /// Returns how closely it matches the tag and digest of a reference.
    fn closeness(&self, reference: &Reference) -> Option<usize> {
        match self.digest {
            Some(_) => (self.digest == reference.digest).then_some(usize::MAX),
            None => closeness(&self.tag, reference.tag.as_deref().unwrap_or_default()),
        }
    }
}

/// Returns the settings of the entries that match a reference, weakest first.
fn settings_for<'a>(
    entries: &'a [Entry],
    reference: &Reference,
    is_repository: &dyn Fn(&Pattern) -> bool,
) -> Vec<&'a Setting> {
    let mut matches = Vec::new();
    for entry in entries {
        let patterns = entry.patterns.iter().filter(|pattern| is_repository(pattern));
        let closest = patterns.filter_map(|pattern| pattern.closeness(reference)).max();
        matches.extend(closest.map(|closeness| (closeness, entry)));
    }
    matches.shared_sort_by_key(|(closeness, _)| *closeness);
    matches.iter().flat_map(|(_, entry)| &entry.settings).collect()
}

impl Layer<'_> {
    pub(crate) fn origin(&self, line: u32) -> Origin {
        self.file.map_or(Origin::Catalog, |file| Origin::Profile { file: file.clone(), line })
    }
}

impl Profiles {
    /// Loads a file whole or not at all, in place of the one with that name. An empty text removes
    /// it. The file that was loaded last wins.
    pub fn load(&mut self, name: &str, text: &str) -> Result<(), Vec<Diagnostic>> {
        let mut files: Vec<_> = self.files.iter().filter(|it| it.name != name).cloned().collect();
        if !text.trim().is_empty() {
            let (entries, mut errors) = parse::parse(text);
            errors.retain(|it| it.severity == Severity::Error);
            if files.len() >= FILES_MAX {
                errors.push(parse::file_error(format!(
                    "a cluster may have at most {FILES_MAX} profiles"
                )));
            }
            if !errors.is_empty() {
                return Err(errors);
            }
            files.push(Arc::new(File { name: name.into(), text: text.into(), entries }));
        }
        let mut hash = Fingerprint::resume(self.version);
        hash.str(name);
        hash.str(text);
        *self = Self { files: files.into(), version: hash.finish() };
        Ok(())
    }

    /// Returns a hash of all loads so far; 0 before the first.
    pub fn version(&self) -> u64 {
        self.version
    }

    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// Returns the name and text of each file, weakest first.
    pub fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files.iter().map(|file| (file.name.as_str(), file.text.as_str()))
    }

    /// Returns the names of the files that describe an image.
    pub fn files_for(&self, image: &str) -> Vec<&str> {
        self.layers(image).into_iter().filter_map(|layer| layer.file).map(Str::as_str).collect()
    }

    /// Returns whether an image can be pulled, if a profile or the catalog's profiles say so.
    pub fn exists(&self, image: &str) -> Option<bool> {
        let mut settings = self.layers(image).into_iter().flat_map(|layer| layer.settings);
        settings.rfind(|setting| setting.key == "exists").map(|setting| setting.text == "true")
    }

    /// Returns whether a profile or the catalog's profiles have an entry for an image.
    pub fn describes(&self, image: &str) -> bool {
        !self.layers(image).is_empty()
    }

    /// Returns what the catalog's profiles and each file say of an image, weakest first.
    pub(crate) fn layers(&self, image: &str) -> Vec<Layer<'_>> {
        let built_in = catalog::candidates(image);
        let mut layers = Vec::new();
        if built_in.is_empty() && self.is_empty() {
            return layers;
        }
        let Ok(reference) = Reference::parse(image) else { return layers };
        let path = short_path(&reference);
        if !built_in.is_empty() && !Image::has_namesake(&reference) {
            let known = Image::of(&reference).and_then(|it| Reference::parse(it.name).ok());
            let usual_path = known.as_ref().map_or(path, short_path);
            let is_repository = |it: &Pattern| it.path == path || it.path == usual_path;
            layers.push(Layer {
                file: None,
                settings: settings_for(built_in, &reference, &is_repository),
            });
        }
        let is_repository = |it: &Pattern| {
            it.path == path && it.domain.as_ref().is_none_or(|domain| *domain == reference.domain)
        };
        for file in self.files.iter() {
            let settings = settings_for(&file.entries, &reference, &is_repository);
            layers.push(Layer { file: Some(&file.name), settings });
        }
        layers.retain(|layer| !layer.settings.is_empty());
        layers
    }
}
