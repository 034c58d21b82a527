//! Pairs each workload of the old version with itself or its successor in the new one.

use orrery_api::{Key, Resource, Value};
use orrery_images::Reference;
use orrery_load::input::{Input, Item};

/// A workload, as its index among the items of each version that has it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Pair {
    pub old: Option<usize>,
    pub new: Option<usize>,
}

/// Returns what the first container of a workload runs: the last part of the image's name without
/// its tag, the command and the arguments.
fn program(workload: &Item) -> Option<(&str, &Value, &Value)> {
    let container = workload.containers().first()?;
    let (image, _) = Reference::name_and_tag(container.at("image").text());
    Some((image, container.at("command"), container.at("args")))
}

/// A test of whether the second workload succeeds the first.
type Sign<'a> = &'a dyn Fn(&Item, &Item) -> bool;

/// Returns the indexes of the workloads among the items.
pub(super) fn workloads(input: &Input) -> impl Iterator<Item = usize> {
    (0..input.items.len()).filter(|at| input.items[*at].is_workload())
}

pub(super) fn services_of(input: &Input, workload: &Item) -> Vec<Key> {
    input.targeting(Resource::SERVICES, workload).map(Item::key).collect()
}

/// Returns a pair for each new workload, and then one for each old workload that is gone.
pub(super) fn of(old: &Input, new: &Input) -> Vec<Pair> {
    // The surest sign comes first.
    let signs: [Sign<'_>; 5] = [
        &|from, to| from.id() == to.id(),
        &|from, to| services_of(old, from).iter().any(|it| services_of(new, to).contains(it)),
        &|from, to| from.name() == to.name(),
        &|from, to| from.claims().any(|claim| to.claims().any(|it| it == claim)),
        &|from, to| program(from) == program(to),
    ];
    let mut unpaired: Vec<usize> = workloads(old).collect();
    let mut pairs: Vec<Pair> = workloads(new).map(|at| Pair { old: None, new: Some(at) }).collect();
    for is_successor in signs {
        for pair in &mut pairs {
            if let Pair { old: None, new: Some(to) } = *pair {
                let is_predecessor = |from: &usize| is_successor(&old.items[*from], &new.items[to]);
                pair.old = unpaired.iter().position(is_predecessor).map(|at| unpaired.remove(at));
            }
        }
    }
    pairs.extend(unpaired.into_iter().map(|at| Pair { old: Some(at), new: None }));
    pairs
}

/// Returns the index in the new version of the workload that has an index in the old one.
pub(super) fn successor(old: &Input, new: &Input, index: usize) -> Option<usize> {
    of(old, new).into_iter().find(|it| it.old == Some(index))?.new
}
