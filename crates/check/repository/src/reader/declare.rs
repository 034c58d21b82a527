//! Applies the units of the settings, of Argo CD and of Flux to what a walk has found.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::{Kustomization, Reader, Skip};
use crate::declared::{self, Declared};
use crate::files::{self, absolute, name};
use crate::walk::{self, Found, Kind, Walk};
use crate::{chart, gitops};
use orrery_api::Value;
use orrery_load::input::DEFAULT_CLASS;
use orrery_load::words::push_new;
use orrery_report::{Recipe, Source};

/// The key of Argo CD's ConfigMap that has the flags of kustomize.
const BUILD_OPTIONS: &str = "kustomize.buildOptions";

/// What an old version takes from the new one, so that a chart is not renamed only because its
/// Application comes or goes.
pub(crate) struct NewVersion {
    /// The units of Argo CD and Flux, with the paths of the old version.
    pub deployed: Vec<Declared>,
    /// The old paths of the charts and kustomizations that nothing declares.
    pub undeclared: Vec<PathBuf>,
}

impl Reader<'_> {
    /// Returns whether a path is below those of the test, and is not excluded.
    pub(crate) fn is_in_scope(&self, path: &Path) -> bool {
        let path = absolute(path);
        self.paths.iter().any(|root| {
            let is_excluded =
                |it: &Path| self.patterns.iter().any(|own| walk::excludes(own, root, it));
            [absolute(root), files::identity(root)].iter().any(|top| {
                let mut folders = path.ancestors().take_while(|it| it.starts_with(top));
                path.starts_with(top) && !folders.any(is_excluded)
            })
        })
    }

    pub(crate) fn as_new_version(
        &self,
        old_path: &mut dyn FnMut(&Path) -> Option<PathBuf>,
    ) -> NewVersion {
        let rendered = self.found.iter().filter(|it| it.kind != Kind::File);
        let undeclared =
            rendered.filter(|it| self.deployed.iter().all(|unit| !unit.is_at(&it.path)));
        NewVersion {
            deployed: self.deployed.iter().filter_map(|it| it.moved(old_path)).collect(),
            undeclared: undeclared.filter_map(|it| old_path(&it.path)).collect(),
        }
    }

    /// Gives each chart, kustomization and file its declaration.
    pub(crate) fn declare(
        &mut self,
        configured: &[Declared],
        new: Option<NewVersion>,
    ) -> Result<(), String> {
        self.walk_hidden(configured)?;
        self.read_cluster_objects();
        let mut deployed = self.deployed.clone();
        if let Some(new) = new {
            deployed
                .retain(|unit| unit.is_pruned || new.undeclared.iter().all(|it| !unit.is_at(it)));
            deployed = declared::with_fallback(deployed, new.deployed);
        }
        self.walk_hidden(&deployed)?;
        let mut units = declared::merge(configured, deployed);
        let is_excluded = |it: &PathBuf| self.skipped[&Skip::Excluded].contains(&name(it));
        let is_kept = |it: &Declared| it.path.exists() && !it.values.iter().any(is_excluded);
        units.retain(is_kept);
        name_apart(&mut units);
        self.assign(&units);
        Ok(())
    }

    /// Walks the units that lie in a hidden or an ignored folder.
    fn walk_hidden(&mut self, units: &[Declared]) -> Result<(), String> {
        for unit in units {
            let path = absolute(&unit.path);
            let mut ignored = self.skipped[&Skip::Ignored].iter();
            if !self.is_in_scope(&path) {
                continue;
            }
            if !path.exists() {
                self.skip(Skip::Absent, &unit.path);
            } else if ignored.any(|it| path.starts_with(absolute(it.as_ref()))) {
                let walk = Walk::new(std::slice::from_ref(&unit.path), self.patterns)?;
                let known: BTreeSet<PathBuf> =
                    self.found.iter().map(|it| absolute(&it.path)).collect();
                for found in
                    walk.found.into_iter().filter(|it| !known.contains(&absolute(&it.path)))
                {
                    let found = Found { is_named: false, ..found };
                    if found.kind == Kind::Kustomization {
                        self.kustomizations.push(Kustomization::new(&found));
                    }
                    self.found.push(found);
                }
                self.unread.extend(walk.unread);
                self.skipped
                    .entry(Skip::Ignored)
                    .or_default()
                    .retain(|it| !unit.is_at(it.as_ref()));
            }
        }
        Ok(())
    }

    /// Finds the objects that concern other units: StorageClasses, and those of Argo CD and Flux.
    fn read_cluster_objects(&mut self) {
        let is_wanted = |it: &Source| {
            gitops::is_mentioned(&it.text)
                || it.text.contains("StorageClass")
                || it.text.contains(BUILD_OPTIONS)
        };
        let mut sources = Vec::new();
        for Found { path, kind, .. } in &self.found {
            match kind {
                // A pipe can be read only once.
                Kind::File if path.is_file() => {
                    let source = files::text(path).ok().map(|it| Source::new(name(path), it));
                    sources.extend(source.filter(is_wanted));
                }
                Kind::Chart
                    if chart::templates(path).iter().any(|it| gitops::is_mentioned(&it.text)) =>
                {
                    match chart::render(path, self.helm) {
                        Ok(rendered) => sources.extend(rendered.sources),
                        Err(_) => self.unreadable_deployers += 1,
                    }
                }
                Kind::Kustomization => {
                    let texts = crate::kustomization::indexes(path).flat_map(|it| files::text(&it));
                    let errors = texts.filter_map(|it| orrery_manifest::read(&it).1);
                    self.unreadable_deployers += errors.count();
                }
                _ => {}
            }
        }
        let lifts_restrictions = |it: &Source| {
            it.text.contains(BUILD_OPTIONS) && it.text.contains("LoadRestrictionsNone")
        };
        self.is_unrestricted = sources.iter().any(lifts_restrictions);
        for source in self.with_overlays(sources) {
            let (documents, error) = orrery_manifest::read(&source.text);
            self.unreadable_deployers += usize::from(error.is_some());
            for document in documents {
                let units = gitops::units(&document.value, source.name.as_ref());
                units.into_iter().for_each(|it| push_new(&mut self.deployed, it));
                self.source_paths
                    .extend(gitops::source_paths(&document.value, source.name.as_ref()));
                self.add_storage_class(&document.value);
            }
        }
    }

    /// Replaces the files of Argo CD and Flux by the output of the kustomizations that patch them.
    fn with_overlays(&self, mut sources: Vec<Source>) -> Vec<Source> {
        let declares = |source: &&Source| {
            let documents = orrery_manifest::read(&source.text).0;
            documents.iter().any(|it| !gitops::units(&it.value, source.name.as_ref()).is_empty())
        };
        let id = |source: &Source| files::identity(source.name.as_ref());
        let declaring: BTreeSet<PathBuf> = sources.iter().filter(declares).map(id).collect();
        let mut outputs = Vec::new();
        for found in self.found.iter().filter(|it| it.kind == Kind::Kustomization) {
            let identity = files::identity(&found.path);
            if let Some(own) = self.kustomizations.iter().find(|it| it.identity == identity)
                && !own.included.is_disjoint(&declaring)
                && !self.is_included(found)
                && let Ok(rendered) = crate::kustomization::render(&found.path, Recipe::default())
            {
                sources.retain(|it| !own.included.contains(&id(it)));
                outputs.extend(rendered.sources);
            }
        }
        sources.extend(outputs);
        sources
    }

    fn add_storage_class(&mut self, object: &Value) {
        if object.at("kind").text() != "StorageClass" {
            return;
        }
        let meta = object.at("metadata");
        let is_default = meta.at("annotations").at(DEFAULT_CLASS).text() == "true";
        for name in [meta.at("name").text()].into_iter().chain(is_default.then_some("")) {
            self.storage_classes.push([name, object.at("provisioner").text()].map(str::to_owned));
        }
    }

    fn assign(&mut self, units: &[Declared]) {
        let is_plain = |it: &&Declared| {
            !chart::is_chart(&it.path) && crate::kustomization::indexes(&it.path).next().is_none()
        };
        let plain: Vec<&Declared> = units.iter().filter(is_plain).collect();
        // A command decides what is deployed of its folder.
        for unit in plain.iter().filter(|it| it.renderer.is_some()) {
            if self.is_in_scope(&unit.path) {
                self.found.retain(|it| {
                    !unit.holds(&it.path) || units.iter().any(|own| own.is_at(&it.path))
                });
                if self.found.iter().all(|it| !unit.is_at(&it.path)) {
                    self.found.push(Found::new(&unit.path, Kind::File, false));
                }
            }
        }
        let paths: Vec<PathBuf> = units.iter().map(|it| absolute(&it.path)).collect();
        for found in std::mem::take(&mut self.found) {
            let path = absolute(&found.path);
            let around = units.iter().zip(&paths).filter(|(_, it)| path.starts_with(it));
            let own = around.clone().filter(|(_, it)| **it == path);
            let mut own: Vec<&Declared> = own.map(|it| it.0).collect();
            if own.is_empty() && found.kind == Kind::File {
                let folders = around.filter(|(it, _)| {
                    plain.contains(it) && it.renderer.is_none() && it.holds(&path)
                });
                own.extend(folders.rev().max_by_key(|it| it.1).map(|it| it.0));
            }
            if own.is_empty() {
                self.found.push(found);
                continue;
            }
            // `-f` replaces the values in which the units of a chart differ.
            if found.kind == Kind::Chart && !self.helm.values.is_empty() {
                own.truncate(1);
            }
            for (variant, unit) in own.into_iter().enumerate() {
                self.found.push(Found { declared: Some(unit.clone()), variant, ..found.clone() });
            }
        }
    }
}

/// Names the units that would share a label after their paths, and their releases or namespaces.
fn name_apart(units: &mut [Declared]) {
    let labels: Vec<String> = units.iter().map(Declared::label).collect();
    let mut taken: BTreeSet<String> = labels.iter().cloned().collect();
    for (unit, label) in units.iter_mut().zip(&labels) {
        if labels.iter().filter(|it| *it == label).count() > 1 {
            let detail = unit.release.as_ref().or(unit.namespace.as_ref());
            let mut own = format!("{}+{}", name(&unit.path), detail.map_or("", |it| it));
            while !taken.insert(own.clone()) {
                own.push('+');
            }
            unit.name = Some(own);
        }
    }
}
