//! Finds the charts, the kustomizations and the files below the paths of `orrery check`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::files::{self, absolute, identity, name};
use super::gitignore::Rules;
use super::{Declared, Renderer, chart, kustomization};
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_load::KUSTOMIZATIONS;
use orrery_userland::glob;

/// The most files and folders that are looked at, which also ends a maze of symbolic links.
const ENTRIES_MAX: usize = 200_000;
/// Parts of the name of a file from which another tool may make manifests.
pub(crate) const TEMPLATES: [&str; 4] = [".yaml.", ".yml.", ".jsonnet", ".libsonnet"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    File,
    Chart,
    Kustomization,
}

#[derive(Clone)]
pub struct Found {
    pub path: PathBuf,
    pub kind: Kind,
    /// Whether the command line names it.
    pub is_named: bool,
    /// A chart's files of values besides its own.
    pub values: Vec<PathBuf>,
    /// The unit that it is, or that a plain file belongs to.
    pub(crate) declared: Option<Declared>,
    /// Its number among the units of the same path.
    pub(crate) variant: usize,
}

impl Found {
    pub(crate) fn new(path: &Path, kind: Kind, is_named: bool) -> Self {
        Self {
            path: path.to_owned(),
            kind,
            is_named,
            values: Vec::new(),
            declared: None,
            variant: 0,
        }
    }

    /// Returns whether the command line or a declaration names it.
    pub(crate) fn is_explicit(&self) -> bool {
        self.is_named || self.declared.as_ref().is_some_and(|it| it.is_at(&self.path))
    }

    pub(crate) fn renderer(&self) -> Option<&Renderer> {
        self.declared.as_ref()?.renderer.as_ref()
    }
}

#[derive(Default)]
pub struct Walk<'a> {
    pub found: Vec<Found>,
    pub unread: Vec<Message>,
    pub ignored: Vec<String>,
    pub templates: Vec<String>,
    pub excluded: Vec<String>,
    /// The values of `--exclude` that matched a path.
    pub used_patterns: BTreeSet<String>,
    patterns: &'a [String],
    /// The named path that is being walked.
    root: PathBuf,
    /// The identity of each folder from there to the current one.
    ancestors: Vec<PathBuf>,
    rules: Option<Rules>,
    entries: usize,
}

impl<'a> Walk<'a> {
    /// Walks the paths, without what matches a pattern. Fails if one of them does not exist.
    pub fn new(paths: &[PathBuf], patterns: &'a [String]) -> Result<Self, String> {
        let mut walk = Self { patterns, ..Self::default() };
        for path in paths {
            if !files::is_stdin(path) {
                path.metadata().map_err(|error| format!("{}: {error}", path.display()))?;
            }
            let is_index =
                KUSTOMIZATIONS.iter().chain([&chart::INDEX]).any(|it| path.ends_with(it));
            let path = if is_index { name(&path.join("..")).into() } else { path.clone() };
            walk.start(&path);
        }
        let mut seen = BTreeSet::new();
        let (named, others): (Vec<_>, Vec<_>) = walk.found.drain(..).partition(|it| it.is_named);
        walk.found = named.into_iter().chain(others).collect();
        walk.found.retain(|it| seen.insert(absolute(&it.path)));
        Ok(walk)
    }

    fn start(&mut self, root: &Path) {
        let count = |it: &Self| it.found.len() + it.excluded.len() + it.unread.len();
        let before = count(self);
        let ignored = self.ignored.len();
        let templates = self.templates.len();
        self.root = root.to_owned();
        self.rules = Some(Rules::above(root));
        self.visit(root);
        // Whoever names a folder of only generated files means those.
        if count(self) == before {
            self.ignored.truncate(ignored);
            self.templates.truncate(templates);
            self.rules = None;
            self.visit(root);
        }
    }

    fn visit(&mut self, path: &Path) {
        let is_named = self.ancestors.is_empty();
        let is_dir = path.is_dir();
        let own = path.file_name().unwrap_or_default().to_string_lossy();
        let is_read = is_named || is_dir || files::is_manifest(path) || chart::is_archive(path);
        let is_template = !is_read && TEMPLATES.iter().any(|it| own.contains(it));
        let is_loop =
            path.is_symlink() && self.ancestors.iter().any(|it| it.starts_with(identity(path)));
        if is_loop || !(is_read || is_template) {
            return;
        }
        if self.is_excluded(path) {
            return self.excluded.push(name(path));
        }
        let is_ignored = self.rules.as_ref().is_some_and(|it| it.ignores(path, is_dir));
        if !is_named && (is_ignored || own.starts_with('.') || own == "node_modules") {
            return self.ignored.push(name(path));
        }
        if is_template {
            return self.templates.push(name(path));
        }
        let found = |kind| Found::new(path, kind, is_named);
        if chart::is_chart(path) {
            let values = self.values_of(path);
            self.found.push(Found { values, ..found(Kind::Chart) });
        } else if is_dir {
            if kustomization::indexes(path).next().is_some() {
                self.found.push(found(Kind::Kustomization));
            }
        } else if is_named || path.is_file() || !path.exists() {
            // That leaves out a pipe, which may never end, but not a dangling link.
            self.found.push(found(Kind::File));
        }
        if is_dir && let Err(reason) = self.enter(path) {
            self.unread.push(texts::unreadable_part(&name(path), &reason));
        }
    }

    fn values_of(&mut self, chart: &Path) -> Vec<PathBuf> {
        let mut kept = Vec::new();
        self.rules.iter_mut().for_each(|it| it.enter(chart));
        for path in chart::other_values(chart) {
            if self.is_excluded(&path) {
                self.excluded.push(name(&path));
            } else if self.rules.as_ref().is_some_and(|it| it.ignores(&path, false)) {
                self.ignored.push(name(&path));
            } else {
                kept.push(path);
            }
        }
        self.rules.iter_mut().for_each(Rules::leave);
        kept
    }

    fn enter(&mut self, folder: &Path) -> Result<(), String> {
        if self.entries > ENTRIES_MAX {
            return Ok(());
        }
        let mut entries = files::list(folder)?;
        if chart::is_chart(folder) {
            let values = chart::other_values(folder);
            entries.retain(|it| {
                let own = it.file_name().unwrap_or_default().to_string_lossy();
                !values.contains(it) && !chart::is_archive(it) && !chart::reads(folder, &own)
            });
        }
        self.entries += entries.len();
        if self.entries > ENTRIES_MAX {
            return Err(format!(
                "the search stopped here, after {ENTRIES_MAX} files; name fewer folders, or use \
                 --exclude"
            ));
        }
        self.ancestors.push(identity(folder));
        self.rules.iter_mut().for_each(|it| it.enter(folder));
        entries.iter().for_each(|it| self.visit(it));
        self.rules.iter_mut().for_each(Rules::leave);
        self.ancestors.pop();
        Ok(())
    }

    fn is_excluded(&mut self, path: &Path) -> bool {
        let is_match = |pattern: &&String| excludes(pattern, &self.root, path);
        let matched: Vec<String> = self.patterns.iter().filter(is_match).cloned().collect();
        let is_excluded = !matched.is_empty();
        self.used_patterns.extend(matched);
        is_excluded
    }
}

/// Returns whether a path matches a pattern, in which `*` stays within one name.
pub(super) fn matches(pattern: &str, path: &str) -> bool {
    pattern.split('/').count() == path.split('/').count()
        && pattern
            .split('/')
            .zip(path.split('/'))
            .all(|(part, name)| glob::matches_text(part, name))
}

/// Returns whether a value of `--exclude` means a path. It starts at the working directory or at
/// the named folder, and after `**/` anywhere.
pub(super) fn excludes(pattern: &str, root: &Path, path: &Path) -> bool {
    let path = absolute(path);
    let own = pattern.trim_start_matches("**/");
    let mut starts = vec![Path::new("."), root];
    starts.extend(path.ancestors().filter(|_| own != pattern));
    let mut patterns = starts.iter().map(|start| absolute(&start.join(own)));
    patterns.any(|it| it == path || matches(&name(&it), &name(&path)))
}
