//! The records that caused the latest Raft entries.

use std::collections::VecDeque;

use orrery_sim::RecordId;

/// Maximum number of causes kept; more than a follower can lag before it needs a snapshot.
const CAUSES_MAX: usize = 1024;

/// The cause of each entry, sorted by the entry's (term, index).
#[derive(Clone, Debug, Default)]
pub(super) struct EntryCauses(VecDeque<((u64, u64), RecordId)>);

impl EntryCauses {
    pub(super) fn get(&self, id: (u64, u64)) -> Option<RecordId> {
        self.search(id).ok().map(|at| self.0[at].1)
    }

    /// Sets the cause of an entry, and forgets the oldest entry if there are too many.
    pub(super) fn insert(&mut self, id: (u64, u64), cause: RecordId) {
        match self.search(id) {
            Ok(at) => self.0[at].1 = cause,
            Err(0) if self.0.len() == CAUSES_MAX => {}
            Err(mut at) => {
                if self.0.len() == CAUSES_MAX {
                    self.0.pop_front();
                    at -= 1;
                }
                self.0.insert(at, (id, cause));
            }
        }
    }

    /// Searches from the end, where the entries in flight are.
    fn search(&self, id: (u64, u64)) -> Result<usize, usize> {
        let Some(&(last, _)) = self.0.back().filter(|(last, _)| *last >= id) else {
            return Err(self.0.len());
        };
        let behind = usize::try_from(last.1.wrapping_sub(id.1)).ok();
        match behind.and_then(|behind| (self.0.len() - 1).checked_sub(behind)) {
            Some(at) if self.0[at].0 == id => Ok(at),
            _ => self.0.binary_search_by_key(&id, |(other, _)| *other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn behaves_like_a_map_that_drops_its_first_key() {
        let mut causes = EntryCauses::default();
        let mut model = BTreeMap::new();
        let mut rng = orrery_sim::Rng::new(1);
        for n in 0..6000 {
            let mut pick =
                || (n / 2000 + rng.below(2), (n + 3).saturating_sub(rng.below(9).pow(4)));
            let written = pick();
            let read = pick();
            causes.insert(written, RecordId(n));
            model.insert(written, RecordId(n));
            if model.len() > CAUSES_MAX {
                model.pop_first();
            }
            assert_eq!(causes.get(read), model.get(&read).copied());
        }
        assert_eq!(Vec::from(causes.0), Vec::from_iter(model));
    }
}
