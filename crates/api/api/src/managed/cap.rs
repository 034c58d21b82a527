//! Caps the number of `managedFields` entries. Models apimachinery/pkg/util/managedfields
//! capmanagers.go.

use super::{Entry, Managers};
use crate::Str;
use orrery_sim::{SharedSort, VecMap};

/// The maximum number of Update entries. Apply entries are not limited.
const UPDATERS_MAX: usize = 10;

/// The name of the manager into which the oldest updaters are merged.
const ANCIENT: &str = "ancient-changes";

impl Managers {
    /// Merges the oldest updaters into one entry per API version, until the limit is met.
    pub(super) fn cap(&mut self) {
        let updaters = self.0.iter().filter(|entry| !entry.applies);
        let mut updaters: Vec<(Option<Str>, String)> =
            updaters.map(|entry| (entry.time.clone(), entry.identifier())).collect();
        let mut count = updaters.len();
        if count <= UPDATERS_MAX {
            return;
        }
        updaters.shared_sort();
        let mut first: VecMap<Str, String> = VecMap::new();
        for (time, identifier) in updaters {
            let Some(at) = self.position(&identifier).filter(|_| count > UPDATERS_MAX) else {
                continue;
            };
            let version = self.0[at].api_version.clone();
            let Some(oldest) = first.get(&version) else {
                first.insert(version, identifier);
                continue;
            };
            let bucket = Entry {
                manager: ANCIENT.into(),
                subresource: Str::default(),
                time,
                ..self.0[at].clone()
            };
            let name = bucket.identifier();
            let existing = self.position(&name).or_else(|| self.position(oldest));
            let fields = existing.map(|existing| self.0[existing].fields.union(&bucket.fields));
            let merged = [identifier, oldest.clone(), name];
            self.0.retain(|entry| !merged.contains(&entry.identifier()));
            let fields = fields.unwrap_or_default();
            self.0.push(Entry { fields, ..bucket });
            count -= 1;
        }
    }

    fn position(&self, identifier: &str) -> Option<usize> {
        self.0.iter().position(|entry| entry.identifier() == identifier)
    }
}
