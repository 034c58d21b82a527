//! A unit as `orrery.yaml`, Argo CD or Flux declares it.

use std::path::{Path, PathBuf};

use crate::Renderer;
use crate::files::{self, absolute, name};
use orrery_report::{Recipe, Source};

/// Its paths start at the working directory.
#[derive(Clone, Default, PartialEq)]
pub struct Declared {
    /// Its name in a report, in place of a path.
    pub name: Option<String>,
    /// A chart, a kustomization, or a folder or a file of manifests.
    pub path: PathBuf,
    pub namespace: Option<String>,
    pub release: Option<String>,
    pub values: Vec<PathBuf>,
    /// The values within an Application or a HelmRelease.
    pub inline_values: Option<Source>,
    /// Helm's flags, such as `--set=image.tag=1`.
    pub flags: Vec<String>,
    pub renderer: Option<Renderer>,
    /// The fields that Argo CD or Flux adds to its kustomization, as YAML.
    pub overrides: String,
    /// The fields of its Application that Orrery does not follow.
    pub gaps: Vec<orrery_load::Gap>,
    /// Whether the manifests in the subfolders of a plain folder do not belong to it.
    pub is_flat: bool,
    /// Whether kustomize may read files above the kustomization, as it may in Flux.
    pub is_unrestricted: bool,
    /// Whether Argo CD or Flux deploys it.
    pub is_synced: bool,
    /// Whether its objects are deleted with its Application or Flux's object.
    pub is_pruned: bool,
    /// Whether Flux substitutes its variables.
    pub has_substitutions: bool,
    /// Whether its Application deploys further sources.
    pub has_other_sources: bool,
}

impl Declared {
    pub(crate) fn at(path: &Path) -> Self {
        Self { path: name(path).into(), ..Self::default() }
    }

    pub(crate) fn is_at(&self, path: &Path) -> bool {
        absolute(&self.path) == absolute(path)
    }

    /// Returns its name, or else the path that tells most about it.
    pub fn label(&self) -> String {
        let values = self.values.iter().rfind(|it| **it != self.path.join("values.yaml"));
        self.name.clone().unwrap_or_else(|| name(values.unwrap_or(&self.path)))
    }

    /// Returns whether a plain file belongs to it.
    pub(crate) fn holds(&self, file: &Path) -> bool {
        let file = absolute(file);
        let below = file.strip_prefix(absolute(&self.path));
        below
            .is_ok_and(|it| !self.is_flat || it.components().count() <= usize::from(!file.is_dir()))
    }

    /// Returns it with the paths of an old version; `None` if that lacks one.
    pub(crate) fn moved(&self, old_path: &mut dyn FnMut(&Path) -> Option<PathBuf>) -> Option<Self> {
        let mut moved = Self { path: old_path(&self.path)?, ..self.clone() };
        for path in moved.values.iter_mut().chain(moved.renderer.as_mut().map(|it| &mut it.folder))
        {
            *path = old_path(path)?;
        }
        Some(moved)
    }

    /// Returns Helm's input. The values and the flags of the command line, in `given`, win.
    pub(crate) fn recipe(&self, given: &Recipe) -> Result<Recipe, String> {
        let mut recipe = given.clone();
        if given.values.is_empty() {
            recipe.values =
                self.values.iter().map(|it| files::raw(it)).collect::<Result<_, _>>()?;
            recipe.values.extend(self.inline_values.clone());
        }
        if given.release.is_empty() {
            recipe.release = self.release.clone().unwrap_or_default();
        }
        recipe.flags = [&self.flags[..], &given.flags].concat();
        if let Some(namespace) = &self.namespace {
            recipe.flags.retain(|it| !it.starts_with("--namespace="));
            recipe.flags.push(format!("--namespace={namespace}"));
        }
        Ok(recipe)
    }
}

/// Returns the `own` units, and those of the `others` that have another path.
pub(crate) fn with_fallback(mut own: Vec<Declared>, mut others: Vec<Declared>) -> Vec<Declared> {
    others.retain(|other| own.iter().all(|it| !it.is_at(&other.path)));
    own.extend(others);
    own
}

/// Returns the units of an old version's settings, with what only the new settings say. To describe
/// a unit better is no change to it.
pub(crate) fn inherit(mut own: Vec<Declared>, new: Vec<Declared>) -> Vec<Declared> {
    for unit in &mut own {
        let Some(new) = new.iter().find(|it| it.is_at(&unit.path) && it.label() == unit.label())
        else {
            continue;
        };
        unit.namespace = unit.namespace.take().or_else(|| new.namespace.clone());
        unit.release = unit.release.take().or_else(|| new.release.clone());
        let is_new = |flag: &&String| {
            unit.flags.iter().all(|it| it.split('=').nth(1) != flag.split('=').nth(1))
        };
        let added: Vec<String> = new.flags.iter().filter(is_new).cloned().collect();
        unit.flags.extend(added);
    }
    with_fallback(own, new)
}

/// Joins the units of the settings with those of Argo CD and Flux. An entry adds to
/// theirs, unless it has a command or the values of another environment.
pub(crate) fn merge(configured: &[Declared], deployed: Vec<Declared>) -> Vec<Declared> {
    let mut all = Vec::new();
    for entry in configured {
        let mut same: Vec<&Declared> = deployed.iter().filter(|it| it.is_at(&entry.path)).collect();
        same.retain(|it| {
            entry.values.is_empty() || it.values.iter().all(|it| entry.values.contains(it))
        });
        if same.is_empty() || entry.renderer.is_some() {
            let around = deployed.iter().filter(|it| it.holds(&entry.path));
            let around =
                around.max_by_key(|it| (it.path.components().count(), it.values == entry.values));
            let namespace = entry.namespace.clone().or_else(|| around?.namespace.clone());
            all.push(Declared { namespace, is_synced: around.is_some(), ..entry.clone() });
            continue;
        }
        all.extend(same.into_iter().cloned().map(|it| Declared {
            name: entry.name.clone(),
            namespace: entry.namespace.clone().or(it.namespace),
            release: entry.release.clone().or(it.release),
            values: if entry.values.is_empty() { it.values } else { entry.values.clone() },
            flags: [it.flags, entry.flags.clone()].concat(),
            ..it
        }));
    }
    with_fallback(all, deployed)
}

/// Replaces the commands of `units` with those of the base commit, because a pull request can edit
/// the settings. Returns the units whose own command therefore does not run.
pub(crate) fn take_commands(units: &mut Vec<Declared>, base: &[Declared]) -> Vec<Declared> {
    let mut edited: Vec<Declared> = units.extract_if(.., |it| it.renderer.is_some()).collect();
    for trusted in base.iter().filter(|it| it.renderer.is_some()) {
        let words = |it: &Declared| it.renderer.as_ref().map(|it| it.words.clone());
        let is_same = |it: &Declared| it.is_at(&trusted.path) && words(it) == words(trusted);
        let own = edited.iter().position(is_same).map(|at| edited.remove(at));
        let own = own.unwrap_or_else(|| trusted.clone());
        units.retain(|it| it.renderer.is_some() || it.label() != trusted.label());
        units.push(Declared { renderer: trusted.renderer.clone(), ..own });
    }
    edited
}
