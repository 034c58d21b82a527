//! etcd watches: delivers key events to watchers.
//!
//! Models etcd's server/storage/mvcc/watchable_store.go. Events are delivered in order, in whole
//! revisions, exactly once. Invariant: a watcher is either synced or canceled; a lagging watcher
//! catches up in one pass.

use super::mvcc::{Event, EventList, KeyRange, RangeError, Store, StoredValue};
use super::rpc::{Cancelled, Error, Events, WatchOptions};
use orrery_sim::{Address, Duration, Time};

/// The watchers of one member.
#[derive(Clone, Debug, Default)]
pub(crate) struct WatchHub {
    watchers: Vec<Watcher>,
}

#[derive(Clone, Debug)]
struct Watcher {
    client: Address,
    id: u32,
    range: KeyRange,
    options: WatchOptions,
    /// The first revision not yet delivered.
    next: u64,
    /// The time of the last notification.
    last_notified: Time,
}

/// A pending message to one watcher.
#[derive(Clone, Debug)]
pub(crate) struct WatchNotification<V: StoredValue> {
    pub client: Address,
    /// The watch ID.
    pub id: u32,
    /// The events; an error cancels the watch.
    pub events: Result<Events<V>, Cancelled>,
}

impl WatchHub {
    /// Adds a watcher starting at revision `from` (0: the next one) and returns any past events.
    pub(crate) fn add<V: StoredValue>(
        &mut self,
        (client, id): (Address, u32),
        (range, options): (KeyRange, WatchOptions),
        from: u64,
        (now, store): (Time, &Store<V>),
    ) -> Option<WatchNotification<V>> {
        let next = if from == 0 { store.revision() + 1 } else { from };
        let mut watcher = Watcher { client, id, range, options, next, last_notified: now };
        let notification = watcher.catch_up(now, store);
        let failed = notification.as_ref().is_some_and(|notification| notification.events.is_err());
        if !failed {
            self.watchers.push(watcher);
        }
        notification
    }

    /// Cancels one watch.
    pub(crate) fn remove(&mut self, client: Address, id: u32) {
        self.watchers.retain(|watcher| (watcher.client, watcher.id) != (client, id));
    }

    /// Cancels all watches of a client.
    pub(crate) fn disconnected(&mut self, client: Address) {
        self.watchers.retain(|watcher| watcher.client != client);
    }

    /// Syncs all watchers to the store's current revision and passes on their notifications.
    pub(crate) fn sync<V: StoredValue>(
        &mut self,
        now: Time,
        store: &Store<V>,
        mut notify: impl FnMut(WatchNotification<V>),
    ) {
        self.watchers.retain_mut(|watcher| {
            let Some(notification) = watcher.catch_up(now, store) else { return true };
            let is_open = notification.events.is_ok();
            notify(notification);
            is_open
        });
    }

    /// Returns progress notifications for watchers that opted in and were idle for `interval`.
    pub(crate) fn progress<V: StoredValue>(
        &mut self,
        now: Time,
        interval: Duration,
        revision: u64,
    ) -> Vec<WatchNotification<V>> {
        let is_due = |w: &&mut Watcher| {
            w.options.progress_notify
                && now.since(w.last_notified) >= interval
                && w.next == revision + 1
        };
        self.watchers.iter_mut().filter(is_due).map(|watcher| watcher.bookmark(now)).collect()
    }

    /// Cancels the watches that require a leader.
    pub(crate) fn cancel_requiring_leader<V: StoredValue>(
        &mut self,
        compacted: u64,
    ) -> Vec<WatchNotification<V>> {
        let (canceled, kept) = std::mem::take(&mut self.watchers)
            .into_iter()
            .partition(|watcher| watcher.options.requires_leader);
        self.watchers = kept;
        let ended = |Watcher { client, id, .. }| WatchNotification {
            client,
            id,
            events: Err(Cancelled { error: Error::NoLeader, compacted }),
        };
        Vec::into_iter(canceled).map(ended).collect()
    }

    /// Returns a progress notification for one watcher, if it is synced.
    pub(crate) fn progress_of<V: StoredValue>(
        &mut self,
        now: Time,
        client: Address,
        id: u32,
        revision: u64,
    ) -> Option<WatchNotification<V>> {
        let mut watchers = self.watchers.iter_mut();
        let watcher = watchers.find(|watcher| (watcher.client, watcher.id) == (client, id))?;
        (watcher.next == revision + 1).then(|| watcher.bookmark(now))
    }
}

impl Watcher {
    fn catch_up<V: StoredValue>(
        &mut self,
        now: Time,
        store: &Store<V>,
    ) -> Option<WatchNotification<V>> {
        if self.next > store.revision() {
            return None;
        }
        let collected = self.collect(store).transpose();
        let next = store.revision() + 1;
        let events = match collected {
            Some(Ok(events)) => Ok(Events { events, revision: next - 1 }),
            Some(Err(error)) => {
                let error = Error::Range(error);
                let compacted = store.compacted();
                Err(Cancelled { error, compacted })
            }
            None => {
                self.next = next;
                return None;
            }
        };
        (self.next, self.last_notified) = (next, now);
        Some(WatchNotification { client: self.client, id: self.id, events })
    }

    /// Builds a progress notification: no events, only the delivered revision.
    fn bookmark<V: StoredValue>(&mut self, now: Time) -> WatchNotification<V> {
        self.last_notified = now;
        let events = Ok(Events { events: EventList::default(), revision: self.next - 1 });
        WatchNotification { client: self.client, id: self.id, events }
    }

    fn matches<V: StoredValue>(&self, event: &Event<V>) -> bool {
        let filtered = match event.now {
            Some(_) => self.options.no_put,
            None => self.options.no_delete,
        };
        !filtered && self.range.contains(event.key())
    }

    /// Returns the undelivered events that match the watcher, or `None` if there are none.
    fn collect<V: StoredValue>(
        &self,
        store: &Store<V>,
    ) -> Result<Option<EventList<V>>, RangeError> {
        // A watch may start at the compacted revision, whose surviving writes are replayed.
        let begins_at_compacted = self.next != 0 && self.next == store.compacted();
        let from = if begins_at_compacted { self.next } else { self.next - 1 };
        let mut revisions = store.since(from)?;
        // Fast path: a single new revision whose events all match reuses its event list.
        if !begins_at_compacted
            && let (Some(only), None) = (revisions.next(), revisions.next())
            && only.iter().all(|event| self.matches(event))
        {
            return Ok(Some(only.clone()));
        }
        let survivors = if begins_at_compacted {
            store.compacted_revision_events(&self.range)
        } else {
            Vec::new()
        };
        let all = store.since(from)?.flat_map(|events| events.iter().cloned());
        let events: Vec<_> = survivors.into_iter().chain(all).filter(|e| self.matches(e)).collect();
        Ok((!events.is_empty()).then(|| events.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mvcc::{Op, Txn};
    use orrery_sim::HostId;

    const CLIENT: Address = Address::new(HostId(1), 1);

    /// Builds a store with `a/1` … `a/n` put at revisions 2 … n+1, then `a/1` deleted.
    fn store(n: u64) -> Store<String> {
        let mut store = Store::new();
        let put = |n| Op::Put { key: format!("a/{n}").into(), value: "x".to_owned(), lease: 0 };
        let delete = Op::Delete { range: KeyRange::one("a/1") };
        for op in (1..=n).map(put).chain([delete]) {
            store.apply(&Txn::of(vec![op])).unwrap();
        }
        store
    }

    fn watch(
        store: &Store<String>,
        from: u64,
        options: WatchOptions,
    ) -> Option<Result<Vec<u64>, Cancelled>> {
        let spec = (KeyRange::prefix("a/"), options);
        let notification =
            WatchHub::default().add((CLIENT, 1), spec, from, (Time::from_secs(1), store))?;
        Some(notification.events.map(|events| events.events.iter().map(|e| e.revision).collect()))
    }

    #[test]
    fn watch_honors_start_revision_and_filters() {
        let mut store = store(4);
        let all = WatchOptions::default();
        assert_eq!(watch(&store, 0, all), None);
        assert_eq!(watch(&store, 4, all), Some(Ok(vec![4, 5, 6])));
        assert_eq!(watch(&store, 9, all), None, "a future revision has no events yet");
        assert_eq!(watch(&store, 4, WatchOptions { no_put: true, ..all }), Some(Ok(vec![6])));
        assert_eq!(watch(&store, 4, WatchOptions { no_delete: true, ..all }), Some(Ok(vec![4, 5])));
        store.compact(4).unwrap();
        let error = Error::Range(RangeError::Compacted);
        assert_eq!(watch(&store, 3, all), Some(Err(Cancelled { error, compacted: 4 })));
        assert_eq!(watch(&store, 4, all), Some(Ok(vec![4, 5, 6])), "replays the compacted one");
    }

    #[test]
    fn watcher_catches_up_on_ten_thousand_keys_in_one_pass() {
        let revisions = watch(&store(10_000), 1, WatchOptions::default()).unwrap().unwrap();
        assert_eq!(revisions.len(), 10_001);
        assert!(revisions.is_sorted_by(|a, b| a < b));
    }

    #[test]
    fn idle_watchers_get_progress_notifications() {
        let mut hub = WatchHub::default();
        let store = store(1);
        let now = Time::from_secs(1);
        let notify = WatchOptions { progress_notify: true, ..WatchOptions::default() };
        for (id, options) in [(1, notify), (2, WatchOptions::default())] {
            hub.add((CLIENT, id), (KeyRange::prefix("b"), options), 0, (now, &store));
        }
        let interval = Duration::from_secs(600);
        let mut due = |at| hub.progress::<String>(at, interval, 3).len();
        assert_eq!([due(now), due(now + interval), due(now + interval)], [0, 1, 0]);
        let notification = hub.progress_of::<String>(now, CLIENT, 2, 3).unwrap();
        assert_eq!(notification.events.unwrap().revision, 3);
    }
}
