//! Finds the old version of each unit, also if it was moved, split or merged.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::{Repository, Unit};
use orrery_manifest::read;
use orrery_sim::SharedSort;

const WORKLOADS: [&str; 4] = ["Deployment", "StatefulSet", "DaemonSet", "Rollout"];

/// What a unit is recognized by. Its paths start at the root of its version.
#[derive(Default)]
struct Outline<'a> {
    name: &'a str,
    files: BTreeSet<&'a str>,
    texts: BTreeSet<&'a str>,
    /// The kind, namespace and name of each workload, Service and claim.
    objects: BTreeSet<[String; 3]>,
    is_dump: bool,
}

impl<'a> Outline<'a> {
    fn new(unit: &'a Unit, version: &Repository, namespace: &str) -> Self {
        let mut outline = Self { name: version.below_root(&unit.name), ..Self::default() };
        let namespace = unit.namespace.as_deref().unwrap_or(namespace);
        for source in &unit.sources {
            let documents = read(&source.text).0;
            let all = documents.iter().map(|it| &it.value);
            for object in all.flat_map(|it| it.at("items").items().iter().chain([it])) {
                let kind = object.at("kind").text();
                let meta = object.at("metadata");
                if WORKLOADS.contains(&kind) {
                    outline.files.insert(version.below_root(&source.name));
                    outline.texts.insert(&source.text);
                    outline.is_dump |= orrery_load::input::is_dumped(object);
                } else if !matches!(kind, "Service" | "PersistentVolumeClaim") {
                    continue;
                }
                let namespace = meta.at("namespace").as_str().unwrap_or(namespace);
                outline
                    .objects
                    .insert([kind, namespace, meta.at("name").text()].map(str::to_owned));
            }
        }
        outline
    }

    /// Returns how well two versions match, the weightiest reason first; `None` if not at all.
    fn likeness(&self, other: &Self) -> Option<[usize; 5]> {
        let is_namesake = self.name == other.name;
        let files = self.files.intersection(&other.files).count();
        let objects = self.objects.intersection(&other.objects).count();
        (is_namesake || files + objects > 0).then(|| {
            let words = words(self.name).intersection(&words(other.name)).count();
            let texts = self.texts.intersection(&other.texts).count();
            [is_namesake.into(), files, objects, words, texts]
        })
    }

    /// Returns whether it has a workload of `whole` that `rest` lacks.
    fn is_part_of(&self, whole: &Self, rest: &Self) -> bool {
        let mut shared = self.objects.intersection(&whole.objects);
        shared.any(|it| WORKLOADS.contains(&it[0].as_str()) && !rest.objects.contains(it))
    }
}

/// Returns whether a unit defines a workload.
pub(super) fn has_workloads(unit: &Unit) -> bool {
    !Outline::new(unit, &Repository::default(), "").files.is_empty()
}

fn words(path: &str) -> BTreeSet<&str> {
    path.split(|c: char| !c.is_alphanumeric()).collect()
}

/// Returns the indexes of the old units of each new one.
pub(super) fn of(old: &Repository, new: &Repository, namespace: &str) -> Vec<Vec<usize>> {
    let is_single = |it: &Repository| it.units.len() == 1 && it.unread.is_empty();
    if is_single(old) && is_single(new) && !new.is_partial {
        return vec![vec![0]];
    }
    let [old, new] = [old, new].map(|version| {
        Vec::from_iter(version.units.iter().map(|it| Outline::new(it, version, namespace)))
    });
    let mut candidates = Vec::new();
    for (to, unit) in new.iter().enumerate() {
        let alike = old.iter().enumerate();
        candidates.extend(alike.filter_map(|(from, it)| Some((it.likeness(unit)?, from, to))));
    }
    candidates.shared_sort_by_key(|(likeness, ..)| Reverse(*likeness));
    let mut pairs = vec![Vec::new(); new.len()];
    let mut successors = vec![None; old.len()];
    for &(_, from, to) in &candidates {
        if pairs[to].is_empty() && successors[from].is_none() {
            pairs[to].push(from);
            successors[from] = Some(to);
        }
    }
    for (_, from, to) in candidates {
        let is_related = match successors[from] {
            Some(_) if !pairs[to].is_empty() => false,
            Some(rest) => old[from].is_dump || new[to].is_part_of(&old[from], &new[rest]),
            None => pairs[to].iter().all(|rest| old[from].is_part_of(&new[to], &old[*rest])),
        };
        if is_related {
            pairs[to].push(from);
            successors[from].get_or_insert(to);
        }
    }
    pairs
}
