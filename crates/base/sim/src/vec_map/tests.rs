//! Differential tests of `VecMap` and `VecSet` against the standard collections.

use std::collections::{BTreeMap, BTreeSet};

use super::*;
use crate::Rng;

#[test]
fn random_operations_match_btree_map() {
    for keys in [3, 40, 600] {
        let mut rng = Rng::new(keys);
        let mut map = VecMap::new();
        let mut model = BTreeMap::new();
        for step in 0..6000_u64 {
            let key = rng.below(keys);
            // The map alternately grows and shrinks, so chunks are split and emptied.
            match rng.below(8) + if step / 1000 % 2 == 0 { 0 } else { 5 } {
                0..=3 => assert_eq!(map.insert(key, step), model.insert(key, step)),
                4..=5 => {
                    *map.entry(key).or_default() += step;
                    *model.entry(key).or_default() += step;
                }
                6 if step % 50 == 0 => {
                    map.retain(|other, _| other / 50 != key / 50);
                    model.retain(|other, _| other / 50 != key / 50);
                }
                6..=9 => assert_eq!(map.remove(&key), model.remove(&key)),
                _ => assert_eq!(map.pop_first(), model.pop_first()),
            }
            assert_eq!((map.len(), map.get(&key)), (model.len(), model.get(&key)));
            assert!(map.iter().eq(&model) && map.iter().rev().eq(model.iter().rev()));
            let mut bound = |key| {
                [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded]
                    [rng.below(3) as usize]
            };
            let range = (bound(key), bound(key + 1 + step % keys));
            assert!(map.range(range).eq(model.range(range)), "{range:?}");
            assert!(map.range(range).rev().eq(model.range(range).rev()), "{range:?}");
        }
        assert_eq!(format!("{map:?}"), format!("{model:?}"));
        assert!(map.into_iter().eq(model));
    }
}

#[test]
fn equality_and_order_ignore_how_a_set_was_built() {
    let up: VecSet<u32> = (0..100).collect();
    let down: VecSet<u32> = (0..100).rev().collect();
    assert_eq!((&up, up.cmp(&down)), (&down, Ordering::Equal));
    assert!(up < VecSet::from([1]));
    assert_eq!(format!("{down:?}"), format!("{:?}", (0..100).collect::<BTreeSet<_>>()));
    assert!(down.into_iter().eq(0..100));
}

#[test]
fn an_iterator_can_be_read_from_both_ends() {
    let set: VecSet<u32> = (0..100).collect();
    let mut keys = set.iter();
    for low in 0..50 {
        assert_eq!((keys.next(), keys.next_back()), (Some(&low), Some(&(99 - low))));
    }
    assert_eq!((keys.next(), keys.next_back()), (None, None));
    assert_eq!(set.range((Bound::Included(90), Bound::Included(5))).count(), 0);
}
