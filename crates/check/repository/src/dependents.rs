//! Joins the units between which a change alters a dependency, so that one test has both ends of
//! it: an Ingress and a Service of another unit, or a ConfigMap that moves.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use crate::files::name;
use crate::units::{environment_of, words};
use orrery_load::input::{Input, Links, ObjectId};
use orrery_load::{Repository, Unit};
use orrery_report::Options;
use orrery_sim::SharedSort;

/// One unit in both versions.
#[derive(Default)]
struct Member {
    /// Its name below the root.
    name: String,
    namespace: Option<String>,
    old: Links,
    new: Links,
}

impl Member {
    fn is_relinked(&self) -> bool {
        self.old.offered != self.new.offered || self.old.needed != self.new.needed
    }

    fn offers(&self, id: &ObjectId) -> bool {
        self.old.offered.contains_key(id) || self.new.offered.contains_key(id)
    }

    fn has_pods(&self) -> bool {
        self.new.objects.values().any(Option::is_none)
    }

    /// Returns whether the change alters what it takes from another unit.
    fn depends_on(&self, other: &Self) -> bool {
        let is_altered = |id: &ObjectId| {
            self.old.needed.get(id) != self.new.needed.get(id)
                || other.old.offered.get(id) != other.new.offered.get(id)
        };
        let mut needed = self.old.needed.keys().chain(self.new.needed.keys());
        needed.any(|id| other.offers(id) && is_altered(id))
    }

    /// Returns whether both can be in one cluster, and be applied to one namespace.
    fn fits(&self, other: &Self, options: &Options) -> bool {
        let names_namespaces = |it: &Self| {
            let mut ids = it.old.objects.keys().chain(it.new.objects.keys());
            it.namespace.is_none() && ids.all(|id| id[1] != options.namespace)
        };
        let [own, its] = [self, other].map(|it| environment_of(Path::new(&it.name)));
        own.zip(its).is_none_or(|(own, its)| own == its)
            && (self.namespace == other.namespace
                || names_namespaces(self)
                || names_namespaces(other))
            && !self.old.conflicts_with(&other.old)
            && !self.new.conflicts_with(&other.new)
    }
}

/// Returns the units of which both versions are known.
fn members(old: &Repository, new: &Repository, options: &Options) -> Vec<Member> {
    let mut pairs: BTreeMap<&str, [Option<&Unit>; 2]> = BTreeMap::new();
    for (side, version) in [old, new].into_iter().enumerate() {
        for unit in &version.units {
            pairs.entry(version.below_root(&unit.name)).or_default()[side] = Some(unit);
        }
    }
    let links =
        |unit: &Unit| Some(Input::load(unit.sources.clone(), &unit.options(options)).ok()?.links());
    let member = |(name, [before, after]): (&str, [Option<&Unit>; 2])| {
        let mut member = Member { name: name.to_owned(), ..Member::default() };
        member.namespace.clone_from(&after.or(before)?.namespace);
        match after {
            Some(unit) => member.new = links(unit)?,
            None if before?.is_deleted => {}
            None => return None,
        }
        match before {
            Some(unit) if after.is_some_and(|it| it.has_texts_of(unit)) => {
                member.old = member.new.clone()
            }
            Some(unit) => member.old = links(unit)?,
            None if old.unread_paths.is_empty() => {}
            None => return None,
        }
        Some(member)
    };
    pairs.into_iter().filter_map(member).collect()
}

/// Returns whether a change can matter to the units that it does not touch.
pub(crate) fn may_exist(new: &Repository, options: &Options) -> bool {
    new.old.iter().flat_map(|old| members(old, new, options)).any(|it| it.is_relinked())
}

/// Joins the same units in both versions.
pub(crate) fn join(new: &mut Repository, options: &Options) {
    let Some(mut old) = new.old.take_if(|old| old.units.len().max(new.units.len()) > 1) else {
        return;
    };
    let members = members(&old, new, options);
    for mut group in groups(&members, options).into_iter().filter(|it| it.len() > 1) {
        // Findings are named after the unit, so one with pods gives the name.
        group.shared_sort_by_key(|it| !it.has_pods());
        join_units(&mut old, &group);
        join_units(new, &group);
    }
    new.old = Some(old);
}

fn groups<'a>(members: &'a [Member], options: &Options) -> Vec<Vec<&'a Member>> {
    let mut edges: Vec<[&Member; 2]> = Vec::new();
    for changed in members.iter().filter(|it| it.is_relinked()) {
        let tied = members.iter().filter(|it| it.depends_on(changed) || changed.depends_on(it));
        edges.extend(tied.map(|it| [changed, it]));
    }
    // Of several environments, the one with the most similar path is meant.
    edges
        .shared_sort_by_key(|[a, b]| Reverse(words(&a.name).intersection(&words(&b.name)).count()));
    let mut groups: Vec<Vec<&Member>> = members.iter().map(|it| vec![it]).collect();
    for ends in edges {
        let group_of =
            |end: &Member| groups.iter().position(|all| all.iter().any(|it| it.name == end.name));
        if let [Some(one), Some(other)] = ends.map(group_of)
            && one != other
            && groups[one].iter().all(|own| groups[other].iter().all(|it| own.fits(it, options)))
        {
            let moved = std::mem::take(&mut groups[other]);
            groups[one].extend(moved);
        }
    }
    groups
}

fn join_units(version: &mut Repository, group: &[&Member]) {
    let take = |member: &&Member| {
        let at = version.units.iter().position(|it| version.below_root(&it.name) == member.name)?;
        Some(version.units.remove(at))
    };
    let Some(mut joined) = group.iter().filter_map(take).reduce(Unit::join) else { return };
    // The versions are paired by this name, although one may lack the unit that gives it.
    if version.below_root(&joined.name) != group[0].name {
        joined.name = name(&Path::new(&version.root).join(&group[0].name));
    }
    joined.namespace = group.iter().find_map(|it| it.namespace.clone());
    joined.surroundings.objects.retain(|id| group.iter().all(|it| !it.offers(id)));
    version.units.push(joined);
}
