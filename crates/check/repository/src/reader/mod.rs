//! Reads what is deployed below the paths of `orrery check`, and lists the rest.
//!
//! It first has to `declare` the units that the settings, Argo CD and Flux name. It does not
//! `render` the `unchanged` ones, nor those that a change has `dropped`. `coverage` names the
//! changed files that nothing has read.

mod coverage;
mod declare;
mod dropped;
mod render;
mod unchanged;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::Request;
use super::files::{self, absolute, identity, name};
use super::part::{Part, names_a_kind};
use super::walk::{Found, Kind, Walk};
use super::{Declared, Values, chart, kustomization, units};
use crate::failure::{self, Failure};
use crate::gitops::{self, SourcePath};
use dropped::Deployer;
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_load::{Repository, split_large};
use orrery_manifest::BYTES_MAX;
use orrery_report::{Recipe, Source};
use orrery_scenario::user_file;
use unchanged::Fingerprint;

/// The most paths that a note names.
pub(super) const PATHS_MAX: usize = 20;
/// The most bytes of all manifests, and of the files that they were rendered from.
const TOTAL_BYTES_MAX: usize = 256 << 20;

/// Why a path is only listed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Skip {
    Excluded,
    Absent,
    Release,
    Base,
    NotDeployable,
    NotIncluded,
    Values,
    Defaults,
    Unrelated,
    Template,
    NoManifest,
    Ignored,
}

impl Skip {
    fn note(self, paths: &[String]) -> Message {
        let word = match self {
            Self::Excluded => texts::excluded,
            Self::Absent => texts::absent_units,
            Self::Release => texts::helm_releases,
            Self::Base => texts::included_bases,
            Self::NotDeployable => texts::not_deployable,
            Self::NotIncluded => texts::not_included,
            Self::Values => texts::unused_values,
            Self::Defaults => texts::only_environments,
            Self::Unrelated => texts::unrelated_files,
            Self::Template => texts::other_formats,
            Self::NoManifest => texts::no_manifests,
            Self::Ignored => texts::ignored_paths,
        };
        word(&texts::some_of(&paths.iter().map(String::as_str).collect::<Vec<_>>(), PATHS_MAX))
    }
}

/// Gives the profiles of the settings and of `--profile` to each unit of both versions.
pub(super) fn add_profiles(repository: &mut Repository, request: &Request) -> Result<(), String> {
    let read =
        |path: &PathBuf| profile(path).map_err(|error| format!("{}: {error}", path.display()));
    let profiles = request.profiles.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let old = repository.old.iter_mut().flat_map(|it| &mut it.units);
    for unit in old.chain(&mut repository.units) {
        request.settings.add_profile(unit);
        unit.sources.extend(profiles.clone());
    }
    Ok(())
}

fn profile(path: &Path) -> Result<Source, String> {
    let parts = user_file::split(&files::text(path)?);
    let parts = parts.ok_or("--profile needs a file with kind: ImageProfile")?;
    Ok(Source::new(path.display().to_string(), parts.profile))
}

struct Kustomization {
    folder: PathBuf,
    identity: PathBuf,
    is_named: bool,
    included: BTreeSet<PathBuf>,
}

impl Kustomization {
    fn new(found: &Found) -> Self {
        Self {
            folder: absolute(&found.path),
            identity: identity(&found.path),
            is_named: found.is_named,
            included: kustomization::included(&found.path),
        }
    }
}

/// Reads one version.
pub(super) struct Reader<'a> {
    pub request: &'a Request,
    pub paths: &'a [PathBuf],
    /// The values and the flags for each chart.
    pub helm: &'a Recipe,
    /// The values of `orrery.yaml`, which count unless `helm` has any.
    pub values: Values,
    /// What the report lists besides the skipped paths.
    pub notes: Vec<Message>,
    /// The units that Argo CD and Flux deploy.
    pub deployed: Vec<Declared>,
    /// The charts and kustomizations that it has tried to render, as the settings would list them.
    pub rendered: Vec<Declared>,
    /// The identity of each file and folder that a unit is made from.
    pub inputs: BTreeSet<PathBuf>,
    patterns: &'a [String],
    storage_classes: Vec<[String; 2]>,
    /// Whether Argo CD lets kustomize read files above a kustomization.
    is_unrestricted: bool,
    /// Whether the units that a change does not reach are rendered too.
    pub reads_unchanged: bool,
    /// The number of files and charts of Argo CD and Flux, and of kustomizations, that have errors.
    unreadable_deployers: usize,
    source_paths: Vec<SourcePath>,
    old_source_paths: Vec<SourcePath>,
    failures: Vec<Failure>,
    found: Vec<Found>,
    kustomizations: Vec<Kustomization>,
    excluded_paths: Vec<String>,
    /// These five go by [`Self::key`].
    deployers: BTreeMap<PathBuf, Deployer>,
    /// What the old version deploys, and this one only has the files of.
    dropped: BTreeSet<PathBuf>,
    fingerprints: BTreeMap<PathBuf, Fingerprint>,
    /// What has the same files in both versions, and whether it must be read nonetheless.
    same: BTreeMap<PathBuf, bool>,
    /// What is outside the context of the named files.
    others: BTreeSet<PathBuf>,
    /// The number of charts and kustomizations that were left out because they are the same.
    unchanged: u32,
    parts: Vec<Part>,
    pub unread: Vec<Message>,
    skipped: BTreeMap<Skip, Vec<String>>,
    bytes: usize,
}

impl<'a> Reader<'a> {
    /// Walks the paths.
    pub(super) fn new(
        request: &'a Request,
        paths: &'a [PathBuf],
        excluded: &'a [String],
        helm: &'a Recipe,
    ) -> Result<Self, String> {
        let walk = Walk::new(paths, excluded)?;
        let kustomizations = walk.found.iter().filter(|it| it.kind == Kind::Kustomization);
        // What the settings exclude may lie outside the paths of this run.
        let is_path = |it: &&String| {
            request.settings.excluded.contains(it)
                || walk.used_patterns.contains(*it)
                || Path::new(it).exists()
        };
        Ok(Self {
            request,
            paths,
            helm,
            values: request.settings.values.clone(),
            notes: Vec::new(),
            deployed: Vec::new(),
            rendered: Vec::new(),
            inputs: BTreeSet::new(),
            patterns: excluded,
            storage_classes: Vec::new(),
            is_unrestricted: false,
            reads_unchanged: false,
            unreadable_deployers: 0,
            source_paths: Vec::new(),
            old_source_paths: Vec::new(),
            failures: Vec::new(),
            kustomizations: kustomizations.map(Kustomization::new).collect(),
            excluded_paths: excluded.iter().filter(is_path).cloned().collect(),
            found: walk.found,
            deployers: BTreeMap::new(),
            dropped: BTreeSet::new(),
            fingerprints: BTreeMap::new(),
            same: BTreeMap::new(),
            others: BTreeSet::new(),
            unchanged: 0,
            parts: Vec::new(),
            unread: walk.unread,
            skipped: [
                (Skip::Excluded, walk.excluded),
                (Skip::Template, walk.templates),
                (Skip::Ignored, walk.ignored),
            ]
            .into(),
            bytes: 0,
        })
    }

    pub(super) fn check_helm_flags(&self) -> Result<(), &'static str> {
        if self.request.has_helm_flags && self.found.iter().all(|it| it.kind != Kind::Chart) {
            return Err("-f, --set and the like are for a Helm chart, and no path is one");
        }
        Ok(())
    }

    /// Reads and renders what was found, and groups it.
    pub(super) fn finish(&mut self) -> Result<Repository, String> {
        let mut unread_paths = Vec::new();
        for found in self.found.clone() {
            let key = self.key(&found);
            if self.dropped.contains(&key) {
                self.note_inputs(&found);
                continue;
            }
            if self.others.contains(&key) {
                continue;
            }
            let before = self.failures.len();
            if let Err(failure) = self.add(&found) {
                self.failures.push(failure);
            }
            if self.same.contains_key(&key) {
                self.unchanged += self.failures.drain(before..).count() as u32;
            } else if self.failures.len() > before {
                unread_paths.push(name(&found.path));
            }
        }
        if let Some(error) = self.request.error_with_nodes
            && self.parts.iter().any(|it| it.kinds.contains("Node"))
        {
            return Err(error.to_owned());
        }
        self.unread.extend(gitops::missing_paths(&self.source_paths, &self.old_source_paths));
        let (mut units, unrelated) = units::group(std::mem::take(&mut self.parts));
        for unit in &mut units {
            unit.surroundings.storage_classes.clone_from(&self.storage_classes);
        }
        self.skipped.insert(Skip::Values, self.unused_values());
        let is_read =
            |it: &Path| it.ends_with(crate::settings::FILE) || self.inputs.contains(&identity(it));
        self.skipped.entry(Skip::NoManifest).or_default().retain(|it| !is_read(it.as_ref()));
        self.skipped.insert(Skip::Unrelated, unrelated);
        self.skipped.retain(|_, paths| !paths.is_empty());
        self.notes.extend(self.skipped.iter().map(|(why, paths)| why.note(paths)));
        Ok(Repository {
            root: if let [root] = self.paths { name(root) } else { String::new() },
            units,
            unread: [self.unread.clone(), failure::sentences(&self.failures)].concat(),
            unread_paths,
            caveats: Vec::new(),
            skipped: self.notes.clone(),
            excluded_paths: self.excluded_paths.clone(),
            unchanged: self.unchanged,
            is_partial: self.unchanged > 0 || self.paths != self.request.paths,
            old: None,
        })
    }

    fn add(&mut self, found: &Found) -> Result<(), Failure> {
        let path = &found.path;
        if let Some(renderer) = found.renderer() {
            return self.add_output(found, renderer);
        }
        match found.kind {
            Kind::File if self.is_included(found) => {}
            Kind::File => self.add_file(found)?,
            _ if self.is_included(found) && self.is_left_out(found) => {}
            _ if self.is_included(found) => self.skip(Skip::Base, path),
            _ if self.is_left_out(found) => self.skip(Skip::NotIncluded, path),
            Kind::Chart if chart::is_library(path) => self.skip(Skip::NotDeployable, path),
            _ if self.same.get(&self.key(found)) == Some(&false) => {
                self.note_inputs(found);
                self.inputs.extend(
                    found
                        .values
                        .iter()
                        .filter(|it| self.is_environment(found, it))
                        .map(|it| identity(it))
                        .collect::<Vec<_>>(),
                );
                self.unchanged += 1;
            }
            Kind::Chart => self.add_chart(found)?,
            _ if !self.is_alone(found) && kustomization::is_component(path) => {
                self.skip(Skip::NotDeployable, path);
            }
            Kind::Kustomization => self.add_kustomization(found)?,
        }
        Ok(())
    }

    fn add_file(&mut self, found: &Found) -> Result<(), Failure> {
        let path = if files::is_stdin(&found.path) { Path::new("stdin") } else { &found.path };
        let is_foreign = |bytes: Vec<u8>| !names_a_kind(&String::from_utf8_lossy(&bytes));
        let text = match files::text(&found.path) {
            Ok(text) => self.request.settings.strip(path, text),
            Err(_) if !found.is_named && files::head(path, BYTES_MAX).is_ok_and(is_foreign) => {
                String::new()
            }
            Err(_) if chart::is_archive(path) => {
                let reason = "not a packed Helm chart, or too large; name its unpacked folder";
                return Err(Failure::unreadable(&name(path), reason));
            }
            Err(reason) => return Err(Failure::unreadable(&name(path), &reason)),
        };
        let sources = split_large(Source::new(path.display().to_string(), text));
        let part = Part::new(path, sources, self.namespace_of(found));
        if !(part.is_manifest || self.is_alone(found) || found.is_named && part.is_broken) {
            self.skip(Skip::NoManifest, path);
        } else if self.is_left_out(found) && !part.is_setting() {
            self.skip(Skip::NotIncluded, path);
        } else {
            self.inputs.insert(identity(path));
            self.push(found, part)?;
        }
        Ok(())
    }

    fn namespace_of<'b>(&'b self, found: &'b Found) -> &'b str {
        let declared = found.declared.as_ref().and_then(|it| it.namespace.as_ref());
        declared.unwrap_or(&self.request.namespace)
    }

    fn push(&mut self, found: &Found, mut part: Part) -> Result<(), Failure> {
        let recipe = part.sources.first().and_then(|it| it.recipe.as_ref());
        let kept = recipe.into_iter().flat_map(|it| &it.files).chain(&part.sources);
        let bytes = self.bytes + kept.map(|it| it.text.len()).sum::<usize>();
        if bytes > TOTAL_BYTES_MAX {
            let max = TOTAL_BYTES_MAX >> 20;
            let reason = format!("all units together may have {max} MiB; check this one alone");
            return Err(Failure::unreadable(&part.name, &reason));
        }
        self.bytes = bytes;
        if ["HelmRelease", "Application", "ApplicationSet"]
            .iter()
            .any(|it| part.kinds.contains(*it))
        {
            self.skip(Skip::Release, Path::new(&part.name));
        }
        part.is_named = found.is_named;
        part.declared.clone_from(&found.declared);
        let key = self.key(found);
        part.is_changed = self.fingerprints.contains_key(&key) && !self.same.contains_key(&key);
        self.parts.push(part);
        Ok(())
    }

    fn skip(&mut self, why: Skip, path: &Path) {
        self.skipped.entry(why).or_default().push(name(path));
    }

    /// Returns whether it is the only path of the command line.
    fn is_alone(&self, found: &Found) -> bool {
        found.is_named && self.paths.len() == 1
    }

    /// Returns whether a kustomization includes it. Those of a cycle are rendered, and so reported.
    fn is_included(&self, found: &Found) -> bool {
        let id = identity(&found.path);
        let own = self.kustomizations.iter().find(|it| it.identity == id);
        let users = self.kustomizations.iter().filter(|it| it.included.contains(&id));
        // A folder that Argo CD or Flux deploys keeps the files that an overlay elsewhere takes
        // too.
        let folder = found.declared.as_ref().filter(|it| it.is_synced).map(|it| absolute(&it.path));
        let mut users = users.filter(|user| folder.iter().all(|it| user.folder.starts_with(it)));
        !found.is_explicit()
            && users.any(|it| own.is_none_or(|own| !own.included.contains(&it.identity)))
    }

    /// Returns whether it lies in a kustomization that decides what is deployed of its folder.
    fn is_left_out(&self, found: &Found) -> bool {
        let path = absolute(&found.path);
        let mut around = self.kustomizations.iter().filter(|it| path.starts_with(&it.folder));
        let is_declared_within = |folder: &Path| {
            let declared = found.declared.as_ref().map(|it| absolute(&it.path));
            declared.is_some_and(|it| it.starts_with(folder))
        };
        !found.is_explicit()
            && around.any(|it| {
                (it.is_named || found.kind == Kind::File) && !is_declared_within(&it.folder)
            })
    }
}
