//! Keeps the managers of an object few. Models apimachinery/pkg/util/managedfields capmanagers.go.

use super::{Entry, Managers};
use crate::Str;
use orrery_sim::{SharedSort, VecMap};

/// How many managers may have updated an object, those who apply to it not counted.
const UPDATERS_MAX: usize = 10;

/// Who stands for those who updated an object long ago.
const ANCIENT: &str = "ancient-changes";

impl Managers {
    /// Gives what the oldest updaters have to one manager a version, until few enough are left.
    pub(super) fn cap(&mut self) {
        let updaters = self.0.iter().filter(|entry| !entry.applies);
        let mut updaters: Vec<(Option<Str>, String)> =
            updaters.map(|entry| (entry.time.clone(), entry.identity())).collect();
        let mut count = updaters.len();
        if count <= UPDATERS_MAX {
            return;
        }
        updaters.shared_sort();
        let mut first: VecMap<Str, String> = VecMap::new();
        for (time, identity) in updaters {
            let Some(at) = self.position(&identity).filter(|_| count > UPDATERS_MAX) else {
                continue;
            };
            let version = self.0[at].api_version.clone();
            let Some(oldest) = first.get(&version) else {
                first.insert(version, identity);
                continue;
            };
            let bucket = Entry {
                manager: ANCIENT.into(),
                subresource: Str::default(),
                time,
                ..self.0[at].clone()
            };
            let name = bucket.identity();
            let known = self.position(&name).or_else(|| self.position(oldest));
            let fields = known.map(|known| self.0[known].fields.union(&bucket.fields));
            let gone = [identity, oldest.clone(), name];
            self.0.retain(|entry| !gone.contains(&entry.identity()));
            let fields = fields.unwrap_or_default();
            self.0.push(Entry { fields, ..bucket });
            count -= 1;
        }
    }

    fn position(&self, identity: &str) -> Option<usize> {
        self.0.iter().position(|entry| entry.identity() == identity)
    }
}
