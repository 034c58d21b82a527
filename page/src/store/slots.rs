//! The signals of the messages in flight.

use leptos::prelude::*;

use super::set_if_changed;
use orrery_view::flight::Flight;

/// A pool of slots for in-flight messages. A message holds a slot until it arrives, then the slot
/// is reused, so that DOM elements are not created for every message.
#[derive(Clone, Copy)]
pub struct Slots {
    all: RwSignal<Vec<Slot>>,
}

/// A slot for one in-flight message.
#[derive(Clone)]
pub struct Slot {
    /// The current or most recent message, with its `fraction` zeroed.
    pub flight: ArcRwSignal<Flight>,
    /// The message's progress. Kept separate because it changes every frame and has few readers.
    fraction: ArcRwSignal<f64>,
    /// Whether the message is still in flight.
    pub in_use: ArcRwSignal<bool>,
}

impl Slots {
    pub(super) fn new() -> Self {
        Self { all: RwSignal::new(Vec::new()) }
    }

    /// Returns all slots, including free ones. Tracks only growth of the pool.
    pub fn all(self) -> Vec<Slot> {
        self.all.get()
    }

    /// Returns the in-flight messages, tracking each of them.
    pub fn flights(self) -> Vec<Flight> {
        let in_use = self.all().into_iter().filter(|slot| slot.in_use.get());
        in_use.map(|slot| Flight { fraction: slot.fraction.get(), ..slot.flight.get() }).collect()
    }

    pub(super) fn assign(self, mut flights: Vec<Flight>) {
        let mut free = Vec::new();
        for slot in self.all.get_untracked() {
            let id = slot.flight.with_untracked(|flight| flight.id);
            match flights.iter().position(|flight| flight.id == id) {
                Some(at) => slot.put(flights.swap_remove(at)),
                None => free.push(slot),
            }
        }
        let mut free = free.into_iter();
        for flight in flights {
            match free.next() {
                Some(slot) => slot.put(flight),
                None => self.all.update(|all| all.push(Slot::new(flight))),
            }
        }
        free.for_each(|slot| set_if_changed(slot.in_use, false));
    }
}

impl Slot {
    fn new(mut flight: Flight) -> Self {
        let fraction = ArcRwSignal::new(std::mem::take(&mut flight.fraction));
        Self { flight: ArcRwSignal::new(flight), fraction, in_use: ArcRwSignal::new(true) }
    }

    fn put(&self, mut flight: Flight) {
        set_if_changed(self.fraction.clone(), std::mem::take(&mut flight.fraction));
        set_if_changed(self.flight.clone(), flight);
        set_if_changed(self.in_use.clone(), true);
    }
}
