//! Watches: keeps the watch cache in sync with etcd and sends events to watching clients.

use std::sync::Arc;

use super::authorization::AuthzCache;
use super::custom::{Converter, is_version_of};
use super::http::ResponseFormat;
use super::inflight::{JobState, RequestJob};
use super::plan::PlanError;
use super::responses::encode_response;
use super::storage::{PREFIX, Stored};
use super::watchers::{Watch, WatchId};
use super::webhooks::Resume;
use super::{Apiserver, CachePhase, LOAD, Message, Out, Outage, Record, Timer, WATCH, WatchCache};
use orrery_api::rpc::{Call, Response, ResponseBody, Selection, ToClient, WatchEvent};
use orrery_api::{Change, List, Object, Resource, Status, Value};
use orrery_etcd::mvcc::KeyRange;
use orrery_etcd::rpc as etcd;
use orrery_sim::Duration;

/// The interval between bookmarks, for watchers that request them. Models cacher.go
/// bookmarkFrequency.
pub(crate) const BOOKMARK_INTERVAL: Duration = Duration::from_secs(60);
/// How long before a watch times out the final bookmark is sent. Models cache_watcher.go
/// nextBookmarkTime.
const LAST_BOOKMARK_LEAD: Duration = Duration::from_secs(2);
/// The minimum default watch timeout; the actual one is random, up to twice this. Models
/// --min-request-timeout.
const MIN_WATCH_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// The resources that change most often. None of them configures the apiserver.
const ROUTINE: [Resource; 3] = [Resource::LEASES, Resource::PODS, Resource::EVENTS];

impl Apiserver {
    /// Lists all objects from etcd to fill the cache.
    pub(super) fn load_cache(&mut self, out: &mut Out) {
        self.phase = CachePhase::Loading;
        self.store.asked_at = Some(out.now());
        let range = KeyRange::prefix(PREFIX);
        let request = etcd::Request::Range { range, revision: 0, limit: 0, serializable: false };
        self.send_to_etcd(LOAD, request, Duration::ZERO, out);
    }

    pub(super) fn on_loaded(&mut self, response: etcd::Response<Stored>, out: &mut Out) {
        self.store.asked_at = None;
        let Ok(etcd::Reply::Ranged(found)) = response.result else {
            return self.set_outage(Some(Outage::Unresponsive), out);
        };
        self.store.cluster = Some(response.cluster);
        self.cache = WatchCache::load(&found.kvs, response.revision);
        self.cache.options = self.settings.options.clone();
        self.cache.undecryptable =
            crate::encryption::undecryptable(&found.kvs, &self.cache.options);
        self.authz_cache = AuthzCache::default();
        self.last_pod = None;
        out.record(Record::CacheReady { revision: response.revision });
        self.reset_flow_control(out);
        self.watch_etcd(out);
        self.end_outage(out);
        self.sync_all_crds(out);
    }

    pub(super) fn on_events(
        &mut self,
        events: Result<etcd::Events<Stored>, etcd::Cancelled>,
        out: &mut Out,
    ) {
        let Ok(events) = events else {
            // The missed revisions were compacted, so the cache and all watchers must relist.
            self.close_watches(out);
            return self.load_cache(out);
        };
        let changes = self.cache.apply_events(&events.events, events.revision);
        self.dispatch_changes(&changes, out);
        if !changes.iter().all(|change| ROUTINE.contains(&change.object().resource())) {
            self.authz_cache.invalidate(&changes);
            self.last_pod = None;
            self.dispatch_to_other_versions(&changes, out);
            self.sync_crds(&changes, out);
            self.sync_api_services(&changes, out);
            self.sync_flow_schemas(&changes, out);
            self.handle_flow_control_changes(&changes, out);
        }
        self.resume_revision_waiters(out);
    }

    /// Opens a watch, once the cache is fresh enough for its initial state.
    pub(super) fn open_watch(&mut self, job: &RequestJob, out: &mut Out) {
        let Call::Watch { selection, from, bookmarks } = &job.call else { return };
        let Some(id) = job.client else { return };
        let form = job.form().cloned();
        let now = self.cache.revision();
        let resource = selection.resource;
        let sends_initial_events =
            form.as_ref().map_or(*from == 0, |form| form.sends_initial_events());
        let after = if *from == 0 { now } else { *from };
        if self.settings.is_restored && after > now {
            let text = format!("Too large resource version: {after}, current: {now}");
            return self.fail_watch(job, Status::expired(text), out);
        }
        let events =
            match self.first_events(job, selection, (!sends_initial_events).then_some(after)) {
                Ok(events) => events,
                Err(PlanError::Status(status)) => return self.fail_watch(job, status, out),
                Err(error) => {
                    return self.suspend_or_fail(job.clone().into(), error, Resume::OpenWatch, out);
                }
            };
        // Changes in other versions are sent from `after` on, so it must be past these events.
        let after = if resource.is_custom() { after.max(now) } else { after };
        self.audit(job, (200, None), out.now());
        self.reply(id, encode_response(form.as_deref(), watch_opened()), out);
        let selection = selection.clone();
        let bookmarks = *bookmarks;
        self.watchers.add(id, Watch { selection, bookmarks, after, form: form.clone() });
        self.send_events(id, events, out);
        if let Some(form) = form.as_ref().filter(|form| form.sends_initial_bookmark()) {
            let frame = self.frame(form, "BOOKMARK", &bookmark(resource, now, true), out);
            self.send_frames(id, [WatchEvent::Bookmark(now)].into(), frame, out);
        }
        let requested = form.as_ref().and_then(|form| form.watch_timeout());
        let mut rng = self.rng.nth(resource.info().plural, out.now().as_micros());
        let timeout = requested.unwrap_or_else(|| MIN_WATCH_TIMEOUT + rng.up_to(MIN_WATCH_TIMEOUT));
        out.timer(timeout, Timer::EndWatch(id));
        if bookmarks && timeout >= LAST_BOOKMARK_LEAD {
            out.timer(timeout - LAST_BOOKMARK_LEAD, Timer::LastBookmark(id));
        }
    }

    /// Returns the events that a watch starts with: the changes `after` a revision, or else the
    /// existing objects.
    fn first_events(
        &self,
        job: &RequestJob,
        selection: &Selection,
        after: Option<u64>,
    ) -> Result<Vec<WatchEvent>, PlanError> {
        let resource = selection.resource;
        let converter = Converter::of(resource, &self.cache, &job.webhook_results);
        let Some(after) = after else {
            let mut all = self.cache.in_all_versions(resource);
            if let Some(converter) = &converter {
                all = converter
                    .convert_all(&all.filtered(&selection.namespace, |_| true), resource)?;
            }
            let added = |it: &Object| Change::new(self.cache.revision(), None, Some(it.clone()));
            let selected =
                all.in_namespace(&selection.namespace).filter(|it| selection.matches(it));
            return Ok(selected.map(added).map(WatchEvent::Added).collect());
        };
        let Some(changes) = self.cache.since(after) else {
            let text = format!("too old resource version: {after} ({})", self.cache.oldest());
            return Err(Status::expired(text).into());
        };
        let mut events = Vec::new();
        for change in changes.filter(|it| is_version_of(it.object().resource(), resource)) {
            let converted = converter.as_ref().map(|it| it.convert_change(change, resource));
            let converted = converted.transpose()?;
            events.extend(WatchEvent::of(converted.as_ref().unwrap_or(change), selection));
        }
        Ok(events)
    }

    /// Fails a watch that cannot start. Over HTTP the response succeeds and the error is the only
    /// event. Models newErrWatcher.
    pub(super) fn fail_watch(&mut self, job: &RequestJob, error: Status, out: &mut Out) {
        let (Some(client), Some(form)) = (job.client, job.form()) else {
            let mut job = Box::new(job.clone());
            job.state = JobState::New;
            return self.finish(job, Err(error), out);
        };
        self.reply(client, encode_response(Some(form), watch_opened()), out);
        self.send_frames(client, List::default(), form.watch_error(&error), out);
        let closed = ToClient::WatchClosed(client.1, Some(Arc::new(error)));
        out.send_after(self.settings.costs.notify, client.0, Message::Client(closed));
    }

    pub(super) fn end_watch(&mut self, id: WatchId, out: &mut Out) {
        if self.watchers.of(id.0).iter().any(|(watch, _)| *watch == id) {
            self.watchers.remove(id);
            out.send(id.0, Message::Client(ToClient::WatchClosed(id.1, None)));
        }
    }

    pub(super) fn send_bookmarks(&mut self, out: &mut Out) {
        if self.phase == CachePhase::Watching {
            self.watchers.iter().for_each(|(id, watch)| self.send_bookmark(*id, watch, out));
        }
        out.timer(BOOKMARK_INTERVAL, Timer::Bookmarks);
    }

    /// Sends a bookmark just before a watch times out, so that the client can resume from it.
    pub(super) fn send_last_bookmark(&mut self, id: WatchId, out: &mut Out) {
        if let (CachePhase::Watching, Some(watch)) = (self.phase, self.watchers.get(id)) {
            self.send_bookmark(id, watch, out);
        }
    }

    fn send_bookmark(&self, id: WatchId, watch: &Watch, out: &mut Out) {
        let revision = self.cache.revision();
        if watch.bookmarks && revision > watch.after && !self.is_converting(id) {
            self.send_to(id, Some(watch), [WatchEvent::Bookmark(revision)].into(), out);
        }
    }

    pub(super) fn watch_etcd(&mut self, out: &mut Out) {
        self.phase = CachePhase::Watching;
        // Watching all keys, not only `/registry/`, lets the cache see every revision and track
        // etcd's progress.
        let from = self.cache.revision() + 1;
        let options = etcd::WatchOptions::default();
        let request = etcd::Request::Watch { range: KeyRange::prefix(""), from, options };
        self.send_to_etcd(WATCH, request, Duration::ZERO, out);
    }

    fn dispatch_changes(&self, changes: &[Arc<Change>], out: &mut Out) {
        if let [change] = changes {
            return self.watchers.dispatch(change, |id, watch, event| {
                self.send_to(id, Some(watch), [event].into(), out)
            });
        }
        let mut events: Vec<(WatchId, Vec<WatchEvent>)> = Vec::new();
        for change in changes {
            self.watchers.dispatch(change, |id, _, event| {
                match events.iter_mut().find(|(other, _)| *other == id) {
                    Some((_, events)) => events.push(event),
                    None => events.push((id, vec![event])),
                }
            });
        }
        for (id, events) in events {
            self.send_events(id, events, out);
        }
    }

    pub(super) fn send_events(&self, id: WatchId, events: Vec<WatchEvent>, out: &mut Out) {
        if !events.is_empty() {
            self.send_to(id, self.watchers.get(id).map(Arc::as_ref), events.into(), out);
        }
    }

    fn send_to(&self, id: WatchId, watch: Option<&Watch>, events: List<WatchEvent>, out: &mut Out) {
        if let Some(watch) = watch
            && let Some(form) = &watch.form
        {
            let frame = |event: &WatchEvent| {
                let as_bookmark = || bookmark(watch.selection.resource, event.revision(), false);
                let object = event.object().unwrap_or_else(as_bookmark);
                self.frame(form, event.name(), &object, out)
            };
            let frames: String = events.iter().map(frame).collect();
            return self.send_frames(id, events, frames, out);
        }
        let message = Message::Client(ToClient::Events(id.1, events));
        out.send_after(self.settings.costs.notify, id.0, message);
    }

    /// Encodes a watch event in the client's format.
    fn frame(&self, form: &ResponseFormat, name: &str, object: &Object, out: &Out) -> String {
        let now = out.now();
        let clock = form.clock;
        let table = form.is_table().then(|| self.table(object.resource(), [object], now, clock));
        form.watch_event(name, &clock.object(object), table)
    }

    fn send_frames(
        &self,
        (client, id): WatchId,
        events: List<WatchEvent>,
        frames: String,
        out: &mut Out,
    ) {
        let message = Message::Client(ToClient::Frames(id, events, frames.into()));
        out.send_after(self.settings.costs.notify, client, message);
    }

    fn close_watches(&mut self, out: &mut Out) {
        let ids: Vec<WatchId> = self.watchers.iter().map(|(id, _)| *id).collect();
        for id in ids {
            let form = self.watchers.get(id).and_then(|watch| watch.form.clone());
            self.watchers.remove(id);
            let status =
                Arc::new(Status::expired("The resourceVersion for the provided watch is too old."));
            if let Some(form) = form {
                let none = List::default();
                let frame = form.watch_error(&status);
                self.send_frames(id, none, frame, out);
            }
            out.send(id.0, Message::Client(ToClient::WatchClosed(id.1, Some(status))));
        }
    }
}

/// Returns the response that confirms an open watch.
fn watch_opened() -> Response {
    Response { result: Ok(ResponseBody::Watching), warnings: List::default() }
}

/// Builds a bookmark: an object with only a resourceVersion. `ends_initial` marks the end of the
/// initial events.
fn bookmark(resource: Resource, revision: u64, ends_initial: bool) -> Object {
    let mut metadata = Value::map::<&str, 0>([]);
    if ends_initial {
        let mark = Value::map([("k8s.io/initial-events-end", Value::from("true"))]);
        *metadata.entry("annotations") = mark;
    }
    Object::load(resource, &Value::map([("metadata", metadata)])).at_revision(revision)
}
