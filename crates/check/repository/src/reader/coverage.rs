//! Holds the paths that git calls changed against those that the units are made from.
//!
//! Invariant: a changed manifest below the paths of a test is read, excluded or named.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::{PATHS_MAX, Reader, Skip};
use crate::context::Context;
use crate::files::{self, identity, name};
use crate::snapshot::{Snapshot, is_index, is_template};
use crate::walk::{self, Kind};
use crate::{chart, part};
use orrery_finding_texts::stress::{since as texts, some_of};
use orrery_lang::Message;

/// Why a changed path was not judged.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Unread {
    Manifest,
    NotIncluded,
    Values,
    Submodule,
    Sparse,
}

impl Unread {
    fn sentence(self, paths: &[String]) -> Message {
        let word = match self {
            Self::Manifest => texts::unread_manifests,
            Self::NotIncluded => texts::unincluded_manifests,
            Self::Values => texts::unread_values,
            Self::Submodule => texts::unread_submodules,
            Self::Sparse => texts::unread_sparse,
        };
        word(&listed(paths))
    }
}

fn listed(paths: &[String]) -> String {
    some_of(&Vec::from_iter(paths.iter().map(String::as_str)), PATHS_MAX)
}

fn is_among(inputs: &BTreeSet<PathBuf>, path: &Path) -> bool {
    path.ancestors().chain(identity(path).ancestors()).any(|it| inputs.contains(it))
}

/// Returns the keys at the top of a file of values, which may be a template.
fn top_keys(text: &str) -> BTreeSet<&str> {
    let lines = text.lines().filter(|it| it.starts_with(char::is_alphabetic));
    lines.filter_map(|it| Some(it.split_once(':')?.0)).collect()
}

/// Returns whether a text has a built-in object or a route, or is a template of one.
fn has_known_object(path: &Path, text: &str) -> bool {
    let is_route = |it: &orrery_manifest::Document| {
        it.value.at("kind").text().ends_with("Route")
            || !orrery_app::custom_routes::backends(&it.value).is_empty()
    };
    match files::is_manifest(path) {
        true => part::names_a_kind(text) || orrery_manifest::read(text).0.iter().any(is_route),
        false => text.contains("apiVersion"),
    }
}

impl Reader<'_> {
    /// Returns the files of values beside a chart that no unit has.
    pub(crate) fn unused_values(&self) -> Vec<String> {
        let charts = self.found.iter().filter(|it| !it.values.is_empty());
        let charts = charts.filter(|it| !self.others.contains(&self.key(it)));
        let unused = charts.flat_map(|it| &it.values).filter(|it| !is_among(&self.inputs, it));
        Vec::from_iter(unused.map(|it| name(it)).collect::<BTreeSet<_>>())
    }

    pub(crate) fn unincluded(&self) -> Vec<String> {
        let mut paths = self.skipped.get(&Skip::NotIncluded).cloned().unwrap_or_default();
        paths.retain(|it| {
            files::text(it.as_ref()).is_ok_and(|text| has_known_object(it.as_ref(), &text))
        });
        paths
    }

    /// Names the changed manifests that neither version has read.
    pub(crate) fn unread_changes(
        &self,
        snapshot: &Snapshot,
        old_inputs: &BTreeSet<PathBuf>,
        context: Option<&Context>,
    ) -> Vec<Message> {
        let mut all: BTreeMap<Unread, Vec<String>> = BTreeMap::new();
        for path in &snapshot.changed {
            let is_wanted =
                context.map_or_else(|| self.is_in_scope(path), |it| it.files.contains(path));
            let copy = snapshot.copy_of(path);
            let why = if snapshot.unknown_submodules.contains(path) {
                let is_needed = is_wanted || self.inputs.iter().any(|it| it.starts_with(path));
                let mut included = self.kustomizations.iter().flat_map(|it| &it.included);
                let is_included = included.any(|it| files::absolute(it).starts_with(path));
                (is_needed || is_included).then_some(Unread::Submodule)
            } else if !is_wanted {
                None
            } else if snapshot.sparse.contains(path) {
                files::is_manifest(path).then_some(Unread::Sparse)
            } else if is_among(&self.inputs, path) || is_among(old_inputs, &copy) {
                None
            } else {
                self.classify(path, &copy)
            };
            if let Some(why) = why {
                all.entry(why).or_default().push(name(&files::relative(path)));
            }
        }
        all.iter().map(|(why, paths)| why.sentence(paths)).collect()
    }

    /// Names the changed files that do not count: the values of remote charts, and the manifests
    /// that only the new settings exclude.
    pub(crate) fn listed_changes(
        &self,
        snapshot: &Snapshot,
        old_patterns: &[String],
    ) -> Vec<Message> {
        let patterns =
            self.request.settings.excluded.iter().filter(|it| !old_patterns.contains(it));
        let named: BTreeSet<PathBuf> =
            self.source_paths.iter().flat_map(|it| &it.found).map(|it| identity(it)).collect();
        let mut values = Vec::new();
        let mut excluded = Vec::new();
        for path in snapshot
            .changed
            .iter()
            .filter(|it| files::is_manifest(it) && !is_among(&self.inputs, it))
        {
            let excludes = |pattern: &String| {
                path.ancestors().any(|it| walk::excludes(pattern, Path::new("."), it))
            };
            if patterns.clone().any(excludes) {
                excluded.push(name(&files::relative(path)));
            } else if named.contains(path) {
                values.push(name(&files::relative(path)));
            }
        }
        let values = (!values.is_empty()).then(|| texts::remote_values(&listed(&values)));
        let excluded = (!excluded.is_empty()).then(|| texts::newly_excluded(&listed(&excluded)));
        values.into_iter().chain(excluded).collect()
    }

    /// Returns whether any file of Jsonnet makes a manifest, which each other may then be a part
    /// of.
    fn has_jsonnet_manifests(&self) -> bool {
        let templates = self.skipped.get(&Skip::Template).into_iter().flatten();
        let mut texts =
            templates.filter(|it| it.ends_with("sonnet")).flat_map(|it| files::text(it.as_ref()));
        texts.any(|it| it.contains("apiVersion"))
    }

    /// Returns `None` if a file that no unit reads is no manifest. `copy` is its old version.
    fn classify(&self, path: &Path, copy: &Path) -> Option<Unread> {
        let has_failed = self.failures.iter().any(|it| identity(it.unit.as_ref()) == path);
        if has_failed || !(files::is_manifest(path) || is_template(path) || is_index(path)) {
            return chart::is_chart(path).then_some(Unread::Manifest).filter(|_| !has_failed);
        }
        let versions = [path, copy].into_iter().filter(|it| it.is_file());
        let texts: Vec<String> = versions.flat_map(files::text).collect();
        let is_of_chart = path.ancestors().any(|it| {
            (it.ends_with("templates") || it.ends_with("values.yaml"))
                && it.parent().is_some_and(chart::is_chart)
        });
        if is_of_chart
            || is_index(path)
            || name(path).ends_with("sonnet") && self.has_jsonnet_manifests()
        {
            return Some(Unread::Manifest);
        }
        if texts.iter().any(|it| has_known_object(path, it)) {
            return match self.kustomizations.iter().any(|it| path.starts_with(&it.identity)) {
                // What was never deployed can be deleted.
                true => path.exists().then_some(Unread::NotIncluded),
                false => Some(Unread::Manifest),
            };
        }
        (path.exists() && self.are_values(path, texts.first()?)).then_some(Unread::Values)
    }

    /// Returns whether a file lies beside a chart as its values do, or has mostly that chart's
    /// keys.
    fn are_values(&self, path: &Path, text: &str) -> bool {
        // These are the inputs of chart-testing, and of a chart that is not here.
        let is_for_tests =
            path.parent().is_some_and(|it| it.ends_with("ci") && chart::is_chart(&it.join("..")));
        if is_for_tests
            || self.source_paths.iter().flat_map(|it| &it.found).any(|it| identity(it) == path)
        {
            return false;
        }
        let keys = top_keys(text);
        let is_named_so = name(&files::relative(path)).contains("values");
        self.found.iter().filter(|it| it.kind == Kind::Chart).any(|chart| {
            let defaults = files::text(&chart.path.join("values.yaml")).unwrap_or_default();
            let shared = top_keys(&defaults).intersection(&keys).count();
            let is_near = is_named_so || shared > 1 || path.starts_with(identity(&chart.path));
            is_near && 4 * shared > 3 * keys.len()
                || chart.values.iter().any(|it| identity(it) == path)
        })
    }
}
