//! Groups the parts of a repository into the units that are deployed.
//!
//! A chart or a kustomization is a unit. The plain files below a folder are one, unless they define
//! an object twice, belong to several environments or are too many for a test. Then each subfolder
//! with workloads is grouped by itself, and borrows the shared files that concern it. So is a
//! folder that is declared as a unit.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::files::name;
use super::part::Part;
use crate::Declared;
use orrery_finding_texts::stress::since as texts;
use orrery_load::environment::ENVIRONMENTS;
use orrery_load::{Duplicate, GapKind, Unit, WORKLOADS_MAX};
use orrery_sim::SharedSort;

/// The longest chain of shared files, as from a Gateway over a route and a Service to a workload.
const LINKS_MAX: usize = 3;

/// Returns the units, and the names of the parts that belong to none.
pub(super) fn group(mut parts: Vec<Part>) -> (Vec<Unit>, Vec<String>) {
    set_environments(&mut parts);
    let (settings, rest): (Vec<&Part>, Vec<&Part>) = parts.iter().partition(|it| it.is_setting());
    let (broken, rest): (Vec<&Part>, Vec<&Part>) = rest.into_iter().partition(|it| it.is_broken);
    let (rendered, plain): (Vec<&Part>, Vec<&Part>) = rest.iter().partition(|it| it.is_rendered);
    let mut groups = Vec::new();
    // Files that are named beside one chart or kustomization are deployed with it.
    let is_joint = rendered.len() <= 1
        && rendered.iter().all(|it| it.is_named)
        && plain.iter().all(|part| {
            part.is_named
                || part.declared.is_none()
                    && rendered.iter().all(|it| !part.path.starts_with(&it.path))
        });
    match Group::of(&rest).filter(|it| is_joint && it.workloads() <= WORKLOADS_MAX) {
        Some(group) => groups.push(group),
        None => {
            split_declared(&plain, &mut groups);
            let spare = unused(&plain, &groups);
            for part in rendered {
                let is_above =
                    |it: &Part| it.path.parent().is_some_and(|it| part.path.starts_with(it));
                let offered: Vec<&Part> = spare
                    .iter()
                    .copied()
                    .filter(|it| it.is_named || is_above(it) && fits_namespace(it, part))
                    .collect();
                cover(&[part], &offered, &mut groups);
            }
        }
    }
    groups.extend(broken.iter().filter_map(|it| Group::of(&[*it])));
    groups.retain(|it| !it.parts.is_empty());
    if groups.is_empty() && !settings.is_empty() {
        groups.push(Group { name: settings[0].name.clone(), ..Group::default() });
    }
    // A changed file is judged even if it concerns no workload.
    let (changed, unrelated): (Vec<&Part>, Vec<&Part>) =
        unused(&plain, &groups).into_iter().partition(|it| it.is_changed);
    for part in changed {
        groups.extend(Group::of(&[part]).map(|it| Group { name: part.name.clone(), ..it }));
    }
    let members = groups.iter().map(|it| it.parts.values().copied().collect());
    let neighbors: Vec<Vec<&Part>> = members.chain(unrelated.iter().map(|it| vec![*it])).collect();
    let mut unrelated: Vec<String> = unrelated.iter().map(|it| it.name.clone()).collect();
    let mut units: Vec<Unit> = Vec::new();
    for mut group in groups {
        let candidates = broken.iter().filter(|_| group.parts.values().all(|it| !it.is_broken));
        let refused =
            candidates.filter(|it| !it.is_rendered && (it.is_named || group.is_near(it, &parts)));
        let refused = refused.flat_map(|it| it.sources.clone()).collect();
        for setting in &settings {
            // Of two lists of the same Nodes, a unit takes the first.
            group.try_add(setting);
        }
        while units.iter().any(|it| it.name == group.name) {
            group.name.push('+');
        }
        // The order of the command line decides between image profiles.
        let own: Vec<&Part> = parts.iter().filter(|it| group.has(it)).collect();
        let unit = unit_of(&own, &neighbors);
        units.push(Unit {
            name: group.name,
            companions: group.companions,
            duplicate: group.duplicate,
            refused,
            ..unit
        });
    }
    for source in rest.iter().flat_map(|it| &it.sources) {
        if Unit::share_argo_apps(&mut units, source) {
            unrelated.retain(|it| *it != source.name);
        }
    }
    (units, unrelated)
}

fn unit_of(parts: &[&Part], neighbors: &[Vec<&Part>]) -> Unit {
    let mut unit = Unit {
        sources: parts.iter().flat_map(|it| it.sources.clone()).collect(),
        namespace: parts.iter().find_map(|it| it.namespace().cloned()),
        gaps: parts.iter().flat_map(|it| it.gaps.clone()).collect(),
        ..Unit::default()
    };
    for gap in parts.iter().flat_map(|it| &it.declared).flat_map(|it| &it.gaps) {
        orrery_load::words::push_new(&mut unit.gaps, gap.clone());
    }
    unit.surroundings.objects = crate::surroundings::objects(parts, neighbors);
    unit.surroundings.is_synced = parts.iter().flat_map(|it| &it.declared).any(|it| it.is_synced);
    unit.surroundings.has_substitutions =
        parts.iter().flat_map(|it| &it.declared).any(|it| it.has_substitutions);
    unit.surroundings.has_unknown_objects = unit.gaps.iter().any(|it| !it.is_supplied())
        || parts.iter().flat_map(|it| &it.declared).any(|it| it.has_other_sources);
    unit.surroundings.has_unknown_edits = unit.gaps.iter().any(|it| it.kind == GapKind::Edits);
    unit
}

/// Returns whether a shared file can go into the namespace of another part.
fn fits_namespace(shared: &Part, own: &Part) -> bool {
    shared.namespace().is_none() || shared.namespace() == own.namespace()
}

/// Groups the files of each declared folder, and then the others.
fn split_declared<'a>(plain: &[&'a Part], groups: &mut Vec<Group<'a>>) {
    let mut folders: BTreeMap<Option<String>, Vec<&Part>> = BTreeMap::new();
    for part in plain {
        folders.entry(part.declared.as_ref().map(Declared::label)).or_default().push(part);
    }
    let workloads: Vec<&Part> = plain.iter().copied().filter(|it| it.workloads > 0).collect();
    for (label, own) in &folders {
        // A file belongs to the workloads in the smallest folder around it that has any.
        let is_shared = |part: &&Part| {
            let has_any = |folder: &&Path| workloads.iter().any(|it| it.path.starts_with(folder));
            let home = || part.path.ancestors().find(has_any);
            part.declared != own[0].declared
                && fits_namespace(part, own[0])
                && home().is_some_and(|it| own[0].path.starts_with(it))
        };
        let shared: Vec<&Part> = plain.iter().copied().filter(is_shared).collect();
        let count = groups.len();
        split(own, &shared, 0, groups);
        if let (Some(label), [only]) = (label, &mut groups[count..]) {
            only.name.clone_from(label);
        }
    }
}

/// Parts that can be deployed together.
#[derive(Default)]
struct Group<'a> {
    name: String,
    parts: BTreeMap<&'a str, &'a Part>,
    objects: BTreeMap<&'a [String; 3], u64>,
    environment: Option<&'static str>,
    companions: Vec<String>,
    duplicate: Option<Duplicate>,
}

impl<'a> Group<'a> {
    /// Returns the group of all these parts, if they fit together.
    fn of(parts: &[&'a Part]) -> Option<Self> {
        let mut group = Self { name: common_name(parts), ..Self::default() };
        parts.iter().all(|it| group.try_add(it)).then_some(group)
    }

    fn has(&self, part: &Part) -> bool {
        self.parts.contains_key(part.name.as_str())
    }

    /// Returns whether it has a plain workload in the smallest folder around a file that has any.
    fn is_near(&self, file: &Part, all: &[Part]) -> bool {
        let is_in = |it: &Part, folder: &Path| {
            it.workloads > 0 && !it.is_rendered && !it.is_broken && it.path.starts_with(folder)
        };
        let mut folders = file.path.ancestors();
        let folder = folders.find(|folder| all.iter().any(|it| is_in(it, folder)));
        self.parts.values().all(|it| !are_rivals(it, file))
            && folder.is_some_and(|folder| self.parts.values().any(|it| is_in(it, folder)))
    }

    fn workloads(&self) -> usize {
        self.parts.values().map(|it| it.workloads).sum()
    }

    fn try_add(&mut self, part: &'a Part) -> bool {
        let fits = self.environment.zip(part.environment).is_none_or(|(own, its)| own == its)
            && part
                .objects
                .iter()
                .all(|(id, hash)| self.objects.get(id).is_none_or(|it| it == hash));
        if fits {
            self.parts.insert(&part.name, part);
            self.objects.extend(part.objects.iter().map(|(id, hash)| (id, *hash)));
            self.environment = self.environment.or(part.environment);
        }
        fits
    }
}

fn unused<'a>(parts: &[&'a Part], groups: &[Group<'_>]) -> Vec<&'a Part> {
    parts.iter().copied().filter(|part| !groups.iter().any(|it| it.has(part))).collect()
}

/// Returns the name of a rendered or broken part, or else of the folder that has all the parts.
fn common_name(parts: &[&Part]) -> String {
    let is_own = |it: &Part| it.is_rendered || it.is_broken || it.is_named && parts.len() == 1;
    if let Some(part) = parts.iter().find(|it| is_own(it)) {
        return part.name.clone();
    }
    let mut folders = parts.iter().take(1).flat_map(|it| Path::new(&it.name).ancestors().skip(1));
    let has_all = |folder: &&Path| parts.iter().all(|it| Path::new(&it.name).starts_with(folder));
    name(folders.find(has_all).unwrap_or(Path::new(".")))
}

/// Groups the files below one folder, whose path has `depth` components.
fn split<'a>(own: &[&'a Part], shared: &[&'a Part], depth: usize, groups: &mut Vec<Group<'a>>) {
    let has_workloads = |parts: &[&Part]| parts.iter().any(|it| it.workloads > 0);
    if !has_workloads(own) {
        return;
    }
    if Group::of(own).is_some_and(|it| it.workloads() <= WORKLOADS_MAX) {
        return cover(own, shared, groups);
    }
    let mut folders: BTreeMap<_, Vec<&Part>> = BTreeMap::new();
    for part in own {
        let folder = part.path.parent().and_then(|it| it.components().nth(depth));
        folders.entry(folder).or_default().push(part);
    }
    let direct = folders.remove(&None).unwrap_or_default();
    let (apart, common): (Vec<_>, Vec<_>) = folders.into_values().partition(|it| has_workloads(it));
    let shared = [shared, &common.concat()].concat();
    if has_workloads(&direct) {
        cover(&direct, &shared, groups);
    }
    for folder in apart {
        let mut shared = shared.clone();
        // A folder that defines a workload again is an alternative to the files beside it.
        let mut workloads = direct.iter().filter(|it| it.workloads > 0);
        if workloads.all(|workload| folder.iter().all(|it| !are_rivals(it, workload))) {
            shared.extend(direct.iter().filter(|it| it.workloads == 0));
        }
        split(&folder, &shared, depth + 1, groups);
    }
}

fn are_rivals(a: &Part, b: &Part) -> bool {
    a.environment.zip(b.environment).is_some_and(|(a, b)| a != b)
        || a.objects.iter().any(|(id, hash)| b.objects.get(id).is_some_and(|it| it != hash))
}

/// Adds as many groups as it takes for each of the `own` parts to be in one, and each shared part
/// that concerns them.
fn cover<'a>(own: &[&'a Part], shared: &[&'a Part], groups: &mut Vec<Group<'a>>) {
    let mut all = own.to_vec();
    let mut offered = shared.to_vec();
    offered.retain(|part| own.iter().any(|it| it.workloads > 0 && !are_rivals(it, part)));
    offered.retain(|part| {
        own.iter().all(|it| part.objects.keys().all(|id| !it.objects.contains_key(id)))
    });
    for _ in 0..LINKS_MAX {
        let concerns = |part: &mut &Part| all.iter().any(|it| part.supports(it));
        let taken: Vec<&Part> = offered.extract_if(.., concerns).collect();
        all.extend(taken);
    }
    if let Some(group) = Group::of(&all) {
        return groups.push(Group { name: common_name(own), ..group });
    }
    let mut variants: Vec<&Part> =
        all.iter().copied().filter(|part| all.iter().any(|it| are_rivals(it, part))).collect();
    variants.shared_sort_by_key(|it| it.workloads == 0);
    let duplicate = find_duplicate(&variants);
    let mut covered = BTreeSet::new();
    for variant in variants {
        if covered.contains(variant.name.as_str()) {
            continue;
        }
        let own_words = words(&variant.name);
        let rank = |it: &&'a Part| {
            let likeness = words(&it.name).intersection(&own_words).count();
            ((Reverse(likeness), covered.contains(it.name.as_str()), &it.name), *it)
        };
        let nearest: BTreeMap<_, &Part> = all.iter().map(rank).collect();
        let mut group = Group { name: variant.name.clone(), ..Group::default() };
        group.try_add(variant);
        nearest.into_values().for_each(|it| _ = group.try_add(it));
        // The workloads beside the variants of another are tested once.
        if variant.workloads > 0 {
            let tested = group.parts.values().filter(|it| covered.contains(it.name.as_str()));
            group.companions =
                tested.flat_map(|it| &it.sources).map(|it| it.name.clone()).collect();
        }
        covered.extend(group.parts.keys().copied());
        group.duplicate.clone_from(&duplicate);
        groups.push(group);
    }
}

/// Finds an object that two files of one folder define, unless their names tell environments apart.
fn find_duplicate(variants: &[&Part]) -> Option<Duplicate> {
    let home = |part: &Part| {
        (name(&Path::new(&part.name).join("..")), environment_of(Path::new(&part.name)))
    };
    variants.iter().enumerate().find_map(|(at, first)| {
        variants[at + 1..].iter().filter(|it| home(it) == home(first)).find_map(|second| {
            let differs = |(id, hash): &(&[String; 3], &u64)| {
                second.objects.get(*id).is_some_and(|it| it != *hash)
            };
            let ([kind, _, object], _) = first.objects.iter().find(differs)?;
            let sentence = texts::new_duplicate(kind, object, &first.name, &second.name);
            Some(Duplicate { folder: home(first).0, sentence })
        })
    })
}

pub(super) fn words(path: &str) -> BTreeSet<&str> {
    path.split(|c: char| !c.is_alphanumeric()).collect()
}

/// Returns the environment that a path names.
pub(super) fn environment_of(path: &Path) -> Option<&'static str> {
    let folders = path.parent().into_iter().flat_map(|it| it.iter().rev());
    folders.chain(path.file_name()).find_map(|step| {
        let words = words(step.to_str()?);
        ENVIRONMENTS.into_iter().find(|all| all.split(' ').any(|it| words.contains(it)))
    })
}

/// Gives each plain file the environment that its path names, if several have a workload or a
/// version of the same object.
fn set_environments(parts: &mut [Part]) {
    let is_plain = |it: &Part| !it.is_rendered && !it.objects.is_empty();
    let plain: Vec<&Part> = parts.iter().filter(|it| is_plain(it)).collect();
    let root = common_name(&plain);
    let environment = |part: &Part| {
        let path = Path::new(&part.name);
        environment_of(path.strip_prefix(&root).unwrap_or(path))
    };
    let is_telling = |part: &Part| {
        part.workloads > 0 && !part.is_named || plain.iter().any(|it| are_rivals(it, part))
    };
    let named: BTreeSet<&str> =
        plain.iter().filter_map(|it| environment(it).filter(|_| is_telling(it))).collect();
    for part in parts.iter_mut().filter(|it| named.len() > 1 && is_plain(it)) {
        part.environment = environment(part).filter(|it| named.contains(it));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_report::Source;

    /// Groups files, each given as `PATH=KIND:NAME`. Every object differs from its namesakes.
    fn check(files: &str, expected: &[&str]) {
        let part = |file: &str| {
            let (path, object) = file.split_once('=').unwrap();
            let (kind, name) = object.split_once(':').unwrap();
            let spec = match kind {
                "Deployment" => format!("template: {{metadata: {{labels: {{app: {name}}}}}}}"),
                _ => format!("selector: {{app: {name}}}"),
            };
            let version = if kind == "Deployment" { "apps/v1" } else { "v1" };
            let text = format!(
                "apiVersion: {version}\nkind: {kind}\n\
                 metadata: {{name: {name}, uid: {path}}}\nspec:\n {spec}"
            );
            Part::new(Path::new(path), vec![Source::new(path, text)], "default")
        };
        let shown = |unit: &Unit| {
            let file = |it: &Source| match unit.companions.contains(&it.name) {
                true => format!(" ({})", it.name),
                false => format!(" {}", it.name),
            };
            format!("{}:{}", unit.name, unit.sources.iter().map(file).collect::<String>())
        };
        let (units, _) = group(files.split_whitespace().map(part).collect());
        assert_eq!(units.iter().map(shown).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn folders_by_kind_or_by_service_are_one_unit() {
        check("k/a/1=Deployment:a k/b/2=Deployment:b k/s/3=Service:a", &["k: k/a/1 k/b/2 k/s/3"]);
    }

    #[test]
    fn an_environment_borrows_shared_files_but_not_those_of_another() {
        check(
            "eu/1=Deployment:a eu/2=ConfigMap:a us/3=Deployment:a all/4=Service:a all/5=Service:b",
            &["eu: eu/1 eu/2 all/4", "us: us/3 all/4"],
        );
        check(
            "d/dev/1=Deployment:a d/prod/2=Deployment:a s/dev/3=Service:a s/prod/4=Service:a",
            &["d/dev: d/dev/1 s/dev/3", "d/prod: d/prod/2 s/prod/4"],
        );
        check("1=Deployment:a 2=Service:a old/3=Deployment:a", &[".: 1 2", "old: old/3"]);
    }

    #[test]
    fn environments_are_apart_even_if_their_names_differ() {
        check("dev/1=Deployment:a prod/2=Deployment:b", &["dev: dev/1", "prod: prod/2"]);
    }

    #[test]
    fn variants_in_one_folder_each_get_the_common_files() {
        check(
            "a-eu=Deployment:a a-us=Deployment:a b=Deployment:b c-us=Service:a d-eu=Service:a",
            &["a-eu: a-eu b d-eu", "a-us: a-us (b) c-us"],
        );
        check(
            "base/1=Deployment:a dev/2=ConfigMap:a prod/3=ConfigMap:a prod/4=Service:a",
            &["dev/2: base/1 dev/2", "prod/3: base/1 prod/3 prod/4"],
        );
    }
}
