//! Tests of [`Map`] against the standard `BTreeMap`.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use super::*;
use crate::Rng;

fn height<K, V>(map: &Map<K, V>) -> usize {
    match map.root.as_deref() {
        Some(Node::Branch { children, .. }) => 1 + children.iter().map(height).max().unwrap(),
        _ => 1,
    }
}

fn assert_reads_match(map: &Map<u64, u64>, model: &BTreeMap<u64, u64>, from: u64, to: u64) {
    assert!(map.iter().eq(model));
    assert!(map.iter().rev().eq(model.iter().rev()));
    assert_eq!((map.first(), map.last()), (model.first_key_value(), model.last_key_value()));
    assert!(map.range(from..=to).eq(model.range(from..=to)));
    assert_eq!(map.range(to + 1..from).next(), None);
    let position = model.get(&from).map(|value| (model.range(..from).count(), value));
    assert_eq!(map.position(&from), position);
    let at = position.map_or(map.len(), |(at, _)| at);
    assert_eq!(map.clone().nth_mut(at).copied(), model.get(&from).copied());
    let bounds = (Bound::Excluded(from), Bound::Excluded(to + 1));
    let mut ours = map.range(bounds);
    let mut theirs = model.range(bounds);
    while ours.len() > 0 {
        assert_eq!((ours.next(), ours.next_back()), (theirs.next(), theirs.next_back()));
    }
    assert_eq!((ours.next(), theirs.next()), (None, None));
}

#[test]
fn behaves_like_a_btree_map_while_it_grows_and_empties() {
    for keys in [10, 300, 6000] {
        let mut rng = Rng::new(keys);
        let mut map = Map::new();
        let mut model = BTreeMap::new();
        let mut earlier = (map.clone(), model.clone());
        for step in 0..120_000 {
            let key = rng.below(keys);
            let is_growing = step % 60_000 < 10_000;
            match rng.below(100) {
                0..10 => assert_eq!(map.get(&key), model.get(&key)),
                10..20 => assert_eq!(
                    map.get_mut(&key).map(|it| std::mem::replace(it, step)),
                    model.get_mut(&key).map(|it| std::mem::replace(it, step))
                ),
                20..40 if is_growing => {
                    *map.entry_or(key, || 7) += 1;
                    *model.entry(key).or_insert(7) += 1;
                }
                draw if draw == 40 || is_growing && draw < 90 => {
                    assert_eq!(map.insert(key, step % 3), model.insert(key, step % 3));
                }
                _ => assert_eq!(map.remove(&key), model.remove(&key)),
            }
            assert_eq!(map.len(), model.len());
            if step % 499 == 0 {
                assert_reads_match(&map, &model, key, key + rng.below(keys));
                assert!(earlier.0.iter().eq(&earlier.1), "a later change leaked into a clone");
                let all: BTreeSet<&u64> = model.keys().chain(earlier.1.keys()).collect();
                let changes = all.into_iter().map(|key| (key, earlier.1.get(key), model.get(key)));
                assert!(map.changes_since(&earlier.0).eq(changes.filter(|it| it.1 != it.2)));
                earlier = (map.clone(), model.clone());
            }
        }
    }
}

#[test]
fn a_queue_stays_shallow() {
    let mut queue: Set<u64> = (0..1000).map(|key| (key, ())).collect();
    for key in 1000..200_000 {
        queue.add(key);
        queue.remove(&(key - 1000));
    }
    assert!(height(&queue) <= 4, "{}", height(&queue));
    (199_000..200_000).for_each(|key| _ = queue.remove(&key));
    assert!(queue.same(&Set::new()));
}

#[test]
fn a_missing_key_copies_nothing() {
    let original: Map<u64, u64> = (0..100).map(|key| (2 * key, key)).collect();
    let mut map = original.clone();
    assert_eq!((map.remove(&7), map.get_mut(&7)), (None, None));
    assert!(map.same(&original));
}

#[test]
fn a_diff_skips_shared_subtrees() {
    #[derive(Clone)]
    struct Counted<'a>(&'a Cell<usize>);
    impl PartialEq for Counted<'_> {
        fn eq(&self, _: &Self) -> bool {
            self.0.update(|count| count + 1);
            true
        }
    }
    let compared = Cell::new(0);
    let old: Map<u64, Counted> = (0..50_000).map(|key| (2 * key, Counted(&compared))).collect();
    let mut new = old.clone();
    (0..20).for_each(|key| _ = new.insert(30_001 + 2 * key, Counted(&compared)));
    (0..40).for_each(|key| _ = new.remove(&(70_000 + 2 * key)));
    assert_eq!(new.changes_since(&old).count(), 60);
    assert!(compared.get() < 200, "{}", compared.get());
}
