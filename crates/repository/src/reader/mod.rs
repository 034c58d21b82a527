//! Reads what is deployed below the paths of `orrery check`, and lists the rest.

mod unchanged;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::Request;
use super::files::{self, absolute, identity, name};
use super::part::{Part, names_a_kind};
use super::walk::{Found, Kind, Walk};
use super::{Values, chart, kustomization, units};
use orrery_i18n::{Message, stress as texts};
use orrery_load::{Repository, split_large};
use orrery_manifest::BYTES_MAX;
use orrery_scenario::user_file;
use orrery_view::stress::{Recipe, Source};
use unchanged::Fingerprint;

/// The most paths that a note names.
pub(super) const PATHS_MAX: usize = 20;
/// The most bytes of all manifests, and of the files that they were rendered from.
const TOTAL_BYTES_MAX: usize = 256 << 20;

/// Why a path is only listed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Skip {
    Excluded,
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
    found: Vec<Found>,
    kustomizations: Vec<Kustomization>,
    excluded_paths: Vec<String>,
    /// These three go by [`Self::key`].
    fingerprints: BTreeMap<PathBuf, Fingerprint>,
    /// What has the same files in both versions, and whether it must be read nonetheless.
    same: BTreeMap<PathBuf, bool>,
    /// What is outside the context of the named files.
    others: BTreeSet<PathBuf>,
    /// The number of charts and kustomizations that were left out because they are the same.
    unchanged: u32,
    parts: Vec<Part>,
    unread: Vec<Message>,
    skipped: BTreeMap<Skip, Vec<String>>,
    bytes: usize,
}

impl<'a> Reader<'a> {
    /// Walks the paths.
    pub(super) fn new(
        request: &'a Request,
        paths: &'a [PathBuf],
        excluded: &[String],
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
            kustomizations: kustomizations.map(Kustomization::new).collect(),
            excluded_paths: excluded.iter().filter(is_path).cloned().collect(),
            found: walk.found,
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
    pub(super) fn finish(mut self) -> Result<Repository, String> {
        let mut unread_paths = Vec::new();
        let mut changed_unrelated = Vec::new();
        for found in std::mem::take(&mut self.found) {
            let key = self.key(&found);
            if self.others.contains(&key) {
                continue;
            }
            let before = self.unread.len();
            if let Err(reason) = self.add(&found) {
                self.unread.push(reason);
            }
            if self.same.contains_key(&key) {
                self.unchanged += self.unread.drain(before..).count() as u32;
            } else if self.unread.len() > before {
                unread_paths.push(name(&found.path));
            } else {
                changed_unrelated.push(name(&found.path));
            }
        }
        if let Some(error) = self.request.error_with_nodes
            && self.parts.iter().any(|it| it.kinds.contains("Node"))
        {
            return Err(error.to_owned());
        }
        let (units, unrelated) = units::group(self.parts);
        changed_unrelated.retain(|it| unrelated.contains(it));
        self.skipped.insert(Skip::Unrelated, unrelated);
        self.skipped.retain(|_, paths| !paths.is_empty());
        self.notes.extend(self.skipped.iter().map(|(why, paths)| why.note(paths)));
        Ok(Repository {
            root: if let [root] = self.paths { name(root) } else { String::new() },
            units,
            unread: self.unread,
            unread_paths,
            changed_unrelated,
            skipped: self.notes,
            excluded_paths: self.excluded_paths,
            unchanged: self.unchanged,
            is_partial: self.unchanged > 0 || self.paths != self.request.paths,
            old: None,
        })
    }

    fn add(&mut self, found: &Found) -> Result<(), Message> {
        let path = &found.path;
        match found.kind {
            Kind::File if self.is_included(found) => {}
            Kind::File => self.add_file(found)?,
            _ if self.is_included(found) && self.is_left_out(found) => {}
            _ if self.is_included(found) => self.skip(Skip::Base, path),
            _ if self.is_left_out(found) => self.skip(Skip::NotIncluded, path),
            Kind::Chart if chart::is_library(path) => self.skip(Skip::NotDeployable, path),
            _ if self.same.get(&self.key(found)) == Some(&false) => self.unchanged += 1,
            Kind::Chart => self.add_chart(found)?,
            _ if !self.is_alone(found) && kustomization::is_component(path) => {
                self.skip(Skip::NotDeployable, path);
            }
            Kind::Kustomization => {
                let sources = kustomization::render(path)?;
                self.push(found, Part::new(path, sources, &self.request.namespace))?;
            }
        }
        Ok(())
    }

    /// Returns the files of values that the settings give to a chart.
    fn configured_values(&self, found: &Found) -> Option<&[PathBuf]> {
        let is_wanted = found.kind == Kind::Chart && self.helm.values.is_empty();
        self.values.of(&found.path).filter(|_| is_wanted)
    }

    /// Adds a chart with the values of each environment. One that is named gets only those of `-f`.
    fn add_chart(&mut self, found: &Found) -> Result<(), Message> {
        let path = &found.path;
        if let Some(values) = self.configured_values(found).map(<[_]>::to_vec) {
            return self.add_with_values(found, path, &values);
        }
        let mut environments = Vec::new();
        for values in found.values.iter().filter(|_| self.helm.values.is_empty()) {
            let Some(environment) = chart::environment(path, values).filter(|_| !found.is_named)
            else {
                self.skip(Skip::Values, values);
                continue;
            };
            environments.push(environment);
            if let Err(reason) = self.add_with_values(found, values, std::slice::from_ref(values)) {
                self.unread.push(reason);
            }
        }
        // Unless production has a file of its own, it may run with the defaults.
        if environments.contains(&units::PRODUCTION) {
            self.skip(Skip::Defaults, path);
            return Ok(());
        }
        match chart::render(path, self.helm) {
            Err(_) if !environments.is_empty() => self.skip(Skip::Defaults, path),
            sources => self.push(found, Part::new(path, sources?, &self.request.namespace))?,
        }
        Ok(())
    }

    /// Adds a chart with files of values, as the part that `unit` names.
    fn add_with_values(
        &mut self,
        found: &Found,
        unit: &Path,
        values: &[PathBuf],
    ) -> Result<(), Message> {
        let values: Result<_, _> = values.iter().map(|it| files::raw(it)).collect();
        let values = values.map_err(|it| texts::unreadable_part(&name(unit), &it))?;
        let sources = chart::render(&found.path, &Recipe { values, ..self.helm.clone() })?;
        self.push(found, Part::new(unit, sources, &self.request.namespace))
    }

    fn add_file(&mut self, found: &Found) -> Result<(), Message> {
        let path = if files::is_stdin(&found.path) { Path::new("stdin") } else { &found.path };
        let is_foreign = |bytes: Vec<u8>| !names_a_kind(&String::from_utf8_lossy(&bytes));
        let text = match files::text(&found.path) {
            Ok(text) => self.request.settings.strip(path, text),
            Err(_) if !found.is_named && files::head(path, BYTES_MAX).is_ok_and(is_foreign) => {
                String::new()
            }
            Err(_) if chart::is_archive(path) => {
                let reason = "not a packed Helm chart, or too large; name its unpacked folder";
                return Err(texts::unreadable_part(&name(path), reason));
            }
            Err(reason) => return Err(texts::unreadable_part(&name(path), &reason)),
        };
        let sources = split_large(Source::new(path.display().to_string(), text));
        let part = Part::new(path, sources, &self.request.namespace);
        if !(part.is_manifest || self.is_alone(found) || found.is_named && part.is_broken) {
            self.skip(Skip::NoManifest, path);
        } else if self.is_left_out(found) && !part.is_setting() {
            self.skip(Skip::NotIncluded, path);
        } else {
            self.push(found, part)?;
        }
        Ok(())
    }

    fn push(&mut self, found: &Found, mut part: Part) -> Result<(), Message> {
        let recipe = part.sources.first().and_then(|it| it.recipe.as_ref());
        let kept = recipe.into_iter().flat_map(|it| &it.files).chain(&part.sources);
        let bytes = self.bytes + kept.map(|it| it.text.len()).sum::<usize>();
        if bytes > TOTAL_BYTES_MAX {
            let max = TOTAL_BYTES_MAX >> 20;
            let reason = format!("all units together may have {max} MiB; check this one alone");
            return Err(texts::unreadable_part(&part.name, &reason));
        }
        self.bytes = bytes;
        if ["HelmRelease", "Application", "ApplicationSet"]
            .iter()
            .any(|it| part.kinds.contains(*it))
        {
            self.skip(Skip::Release, Path::new(&part.name));
        }
        part.is_named = found.is_named;
        part.is_rendered = found.kind != Kind::File;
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
        let mut users = self.kustomizations.iter().filter(|it| it.included.contains(&id));
        !found.is_named
            && users.any(|it| own.is_none_or(|own| !own.included.contains(&it.identity)))
    }

    /// Returns whether it lies in a kustomization that decides what is deployed of its folder.
    fn is_left_out(&self, found: &Found) -> bool {
        let path = absolute(&found.path);
        let mut around = self.kustomizations.iter().filter(|it| path.starts_with(&it.folder));
        !found.is_named && around.any(|it| it.is_named || found.kind == Kind::File)
    }
}
