//! The details of the pods on the map, with one signal for each pod.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;

use orrery_view::pod::PodId;
use orrery_view::pod_card::PodCardView;

type Cell = ArcRwSignal<Option<Arc<PodCardView>>>;

/// The details that the engine has sent.
#[derive(Clone, Copy, Default)]
pub struct PodCards {
    cells: StoredValue<BTreeMap<PodId, Cell>>,
    /// Notifies the readers that found no details.
    added: Trigger,
}

impl PodCards {
    /// Returns a pod's details, and tracks them.
    pub fn get(self, id: &PodId) -> Option<Arc<PodCardView>> {
        let Some(cell) = self.cell(id) else {
            self.added.track();
            return None;
        };
        cell.get()
    }

    pub(super) fn set(self, id: PodId, detail: Option<Arc<PodCardView>>) {
        if let Some(cell) = self.cell(&id) {
            if detail.is_none() {
                self.cells.update_value(|cells| _ = cells.remove(&id));
            }
            cell.set(detail);
        } else if detail.is_some() {
            self.cells.update_value(|cells| _ = cells.insert(id, Cell::new(detail)));
            self.added.notify();
        }
    }

    fn cell(self, id: &PodId) -> Option<Cell> {
        self.cells.with_value(|cells| cells.get(id).cloned())
    }
}
