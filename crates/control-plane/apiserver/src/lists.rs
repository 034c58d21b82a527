//! List requests: resourceVersion semantics, pagination and continue tokens.
//!
//! Models storage/cacher/cacher.go GetList and storage/etcd3/store.go GetList, and the continue
//! tokens of apiserver/pkg/storage/continue.go. Invariant: all pages of a list are at one revision,
//! or the client gets an error stating that they cannot be.

use std::borrow::Cow;

use super::custom::Converter;
use super::inflight::{JobState, RequestJob, read_one};
use super::storage::{Stored, key_of, object_at, range_of};
use super::webhooks::Resume;
use super::{Apiserver, Out, Timer};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Call, ListMeta, ResponseBody, Selection, Table, Version};
use orrery_api::{Cause, Collection, Key, Object, Resource, Status, Str, Value, base64};
use orrery_etcd::mvcc::{KeyRange, RangeError};
use orrery_etcd::rpc as etcd;
use orrery_manifest as manifest;
use orrery_sim::{Duration, Time};

/// How long a list waits for a future revision. Models cacher/watch_cache.go blockTimeout.
const BLOCK_TIMEOUT: Duration = Duration::from_secs(3);

/// The message for a list whose revision has been compacted. Models etcd3/errors.go.
const EXPIRED: &str = "The resourceVersion for the provided list is too old.";
const CONTINUE_EXPIRED: &str = "The provided continue parameter is too old to display a consistent \
    list result. You can start a new list without the continue parameter, or use the continue \
    token in this response to retrieve the remainder of the results. Continuing with the provided \
    token results in an inconsistent list - objects that were created, modified, or deleted \
    between the time the first chunk was returned and now may show up in the list.";

/// A decoded continue token.
#[derive(Clone, PartialEq, Debug)]
struct ContinueToken {
    /// The revision of the previous pages; `None` to continue at the latest revision.
    revision: Option<u64>,
    /// The first key of the next page, relative to the namespace for a namespaced list.
    start: Str,
}

impl Apiserver {
    /// Starts a list, or a request that begins with one: a DeleteCollection or a watch.
    pub(super) fn begin_list(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        let (Call::List(selection)
        | Call::DeleteCollection { selection, .. }
        | Call::Watch { selection, .. }) = &job.call
        else {
            return;
        };
        let version = match version_of(selection) {
            Ok(version) => version,
            Err(status) => return self.finish(job, Err(status), out),
        };
        let cached = self.cache.revision();
        match version {
            Version::Any => self.serve_from_cache(job, out),
            Version::Exact(revision) if revision == cached => self.list_from_cache(job, out),
            // A consistent list reads the current revision from etcd, then waits for the cache to
            // reach it.
            Version::Newest => {
                let range = KeyRange::one(key_of(selection.resource, &Key::default()));
                job.state = JobState::Revision;
                self.send_for_job(job, read_one(range), self.settings.costs.read, out);
            }
            Version::Exact(revision) if revision < cached => {
                let range = range_of(selection.resource, &selection.namespace);
                job.state = JobState::ListAtRevision(revision);
                let request =
                    etcd::Request::Range { range, revision, limit: 0, serializable: false };
                self.send_for_job(job, request, self.settings.costs.read, out);
            }
            Version::Exact(revision) | Version::NotOlderThan(revision) => {
                let id = self.wait_for_revision(revision, job, out);
                id.into_iter().for_each(|id| out.timer(BLOCK_TIMEOUT, Timer::TooLarge(id)));
            }
        }
    }

    /// Handles etcd's response to a list at a past revision.
    pub(super) fn on_past_list(
        &mut self,
        job: Box<RequestJob>,
        revision: u64,
        result: Result<etcd::Reply<Stored>, etcd::Error>,
        out: &mut Out,
    ) {
        let (Call::List(selection) | Call::DeleteCollection { selection, .. }) = &job.call else {
            return;
        };
        let found = match result {
            Ok(etcd::Reply::Ranged(found)) => found,
            Ok(_) => return,
            Err(etcd::Error::Range(RangeError::Compacted)) => {
                let status = expired(selection);
                return self.finish(job, Err(status), out);
            }
            Err(error) => return self.finish(job, Err(super::responses::store_error(error)), out),
        };
        let objects: Vec<Object> = found.kvs.iter().filter_map(|kv| object_at(kv)).collect();
        let list = page(objects.iter(), &before_conversion(selection), revision);
        self.finish_list(job, list, out);
    }

    /// Resumes `job` once the cache has reached `revision`. Returns its ID if it has to wait.
    pub(super) fn wait_for_revision(
        &mut self,
        revision: u64,
        mut job: Box<RequestJob>,
        out: &mut Out,
    ) -> Option<u32> {
        job.state = JobState::WaitForCache;
        if self.cache.revision() >= revision {
            self.serve_from_cache(job, out);
            return None;
        }
        let id = self.park(job);
        self.revision_waiters.push((revision, id));
        Some(id)
    }

    /// Resumes the requests whose revision the cache has reached.
    pub(super) fn resume_revision_waiters(&mut self, out: &mut Out) {
        let revision = self.cache.revision();
        let ready: Vec<u32> = self
            .revision_waiters
            .iter()
            .filter(|(at, _)| *at <= revision)
            .map(|(_, id)| *id)
            .collect();
        if ready.is_empty() {
            return;
        }
        self.revision_waiters.retain(|(at, _)| *at > revision);
        for job in ready.into_iter().filter_map(|id| self.unpark(id)).collect::<Vec<_>>() {
            self.serve_from_cache(job, out);
        }
    }

    /// Fails a request that timed out waiting for a future revision.
    pub(super) fn on_revision_timeout(&mut self, id: u32, out: &mut Out) {
        let Some(at) = self.revision_waiters.iter().position(|(_, waiter)| *waiter == id) else {
            return;
        };
        let (revision, _) = self.revision_waiters.remove(at);
        if let Some(job) = self.unpark(id) {
            let status = too_large(revision, self.cache.revision());
            self.finish(job, Err(status), out);
        }
    }

    /// Continues a request for which the cache is now fresh enough.
    fn serve_from_cache(&mut self, job: Box<RequestJob>, out: &mut Out) {
        match &job.call {
            Call::List(selection) | Call::DeleteCollection { selection, .. } => {
                match selection.version {
                    Version::Exact(_) => self.begin_list(job, out),
                    _ => self.list_from_cache(job, out),
                }
            }
            _ => self.open_watch(&job, out),
        }
    }

    fn list_from_cache(&mut self, job: Box<RequestJob>, out: &mut Out) {
        let (Call::List(selection) | Call::DeleteCollection { selection, .. }) = &job.call else {
            return;
        };
        let revision = self.cache.revision();
        let all = self.cache.in_all_versions(selection.resource);
        let selection = &*before_conversion(selection);
        let list = if is_paged(selection) {
            page(all.in_namespace(&selection.namespace), selection, revision)
        } else if selection.is_everything() {
            (all, ListMeta::complete(revision))
        } else {
            (self.select(&all, selection, &job.request.user), ListMeta::complete(revision))
        };
        self.finish_list(job, list, out);
    }

    /// Returns the selected objects of `all`. Every kubelet lists its Node and its pods, so these
    /// are looked up. Other users scan the pods, since the index by node costs memory once built.
    fn select(&self, all: &Collection, selection: &Selection, user: &str) -> Collection {
        let required = |path| selection.fields.required(path).filter(|value| !value.is_empty());
        let candidates: Vec<&Object> = if selection.resource == Resource::NODES
            && let Some(name) = required("metadata.name")
        {
            all.get(&Key::new("", name)).into_iter().collect()
        } else if selection.resource == Resource::PODS
            && user.starts_with("system:node:")
            && let Some(node) = required("spec.nodeName")
        {
            self.cache.pods_on(node).collect()
        } else {
            return all.filtered(&selection.namespace, |object| selection.matches(object));
        };
        candidates.into_iter().filter(|object| selection.matches(object)).cloned().collect()
    }

    /// Builds the response body: a list, or a table if one was requested.
    fn list_body(
        &self,
        job: &RequestJob,
        resource: Resource,
        (objects, meta): (Collection, ListMeta),
        now: Time,
    ) -> ResponseBody {
        if !job.request.as_table {
            return ResponseBody::List(resource, objects, meta);
        }
        let table = self.table(resource, objects.iter(), now, job.clock());
        ResponseBody::Table(Table { meta, ..table }.into())
    }

    /// Responds with the list, or starts deleting its items for a DeleteCollection.
    pub(super) fn finish_list(
        &mut self,
        mut job: Box<RequestJob>,
        mut list: (Collection, ListMeta),
        out: &mut Out,
    ) {
        if let Call::List(selection) | Call::DeleteCollection { selection, .. } = &job.call
            && let Some(converter) =
                Converter::of(selection.resource, &self.cache, &job.webhook_results)
        {
            match converter.convert_all(&list.0, selection.resource) {
                Ok(all) => list.0 = all.filtered("", |object| selection.fields.matches(object)),
                Err(error) => return self.suspend_or_fail(job, error, Resume::List(list), out),
            }
        }
        match &job.call {
            Call::List(selection) => {
                let body = self.list_body(&job, selection.resource, list, out.now());
                self.finish(job, Ok(body), out);
            }
            _ => {
                job.remaining = list.0.iter().rev().map(Object::key).collect();
                job.listed = Some(list);
                self.delete_next(job, out);
            }
        }
    }
}

/// Returns the part of a selection that applies to stored objects. The fields of a custom resource
/// are selected in the requested version, so a page may be shorter than its limit.
fn before_conversion(selection: &Selection) -> Cow<'_, Selection> {
    let is_metadata = |path: &str| path.starts_with("metadata.");
    match selection.resource.is_custom() && !selection.fields.paths().all(is_metadata) {
        true => Cow::Owned(Selection { fields: FieldSelector::default(), ..selection.clone() }),
        false => Cow::Borrowed(selection),
    }
}

/// Returns whether the list is paginated. A list at any version (`resourceVersion=0`) ignores the
/// limit. Models shouldDelegateList.
fn is_paged(selection: &Selection) -> bool {
    !selection.continuation.is_empty() || selection.limit > 0 && selection.version != Version::Any
}

/// Returns the version to list at, taking the continue token into account.
fn version_of(selection: &Selection) -> Result<Version, Status> {
    if selection.continuation.is_empty() {
        return Ok(selection.version);
    }
    let invalid = |reason: &str| Status::bad_request(format!("invalid continue token: {reason}"));
    let token = ContinueToken::parse(&selection.continuation).map_err(|reason| invalid(&reason))?;
    Ok(token.revision.map_or(Version::Newest, Version::Exact))
}

/// Returns the requested page of `objects`, which must be sorted and at `revision`.
fn page<'a>(
    objects: impl Iterator<Item = &'a Object>,
    selection: &Selection,
    revision: u64,
) -> (Collection, ListMeta) {
    let selected = |object: &&Object| selection.matches(object);
    if !is_paged(selection) {
        return (objects.filter(selected).cloned().collect(), ListMeta::complete(revision));
    }
    let token = ContinueToken::parse(&selection.continuation).ok();
    let first = token.map(|token| token.start).unwrap_or_default();
    let name = |object: &Object| continue_key(selection, object);
    let mut rest = objects.filter(|object| name(object) >= first).filter(selected);
    let limit = if selection.limit == 0 { u64::MAX } else { selection.limit };
    let mut items = Collection::default();
    let mut last = Str::default();
    while (items.len() as u64) < limit {
        let Some(object) = rest.next() else { break };
        last = name(object);
        items.insert(object.clone());
    }
    let remaining = rest.count() as u64;
    let mut meta = ListMeta::complete(revision);
    if remaining > 0 {
        let start = format!("{last}\0").into();
        meta.continuation = ContinueToken { revision: Some(revision), start }.to_string().into();
        // `remainingItemCount` is not set when selectors are used.
        let is_unfiltered = selection.labels.is_everything() && selection.fields.is_everything();
        meta.remaining = is_unfiltered.then_some(remaining);
    }
    (items, meta)
}

/// Returns an object's key as it appears in a continue token.
fn continue_key(selection: &Selection, object: &Object) -> Str {
    match selection.namespace.as_str() {
        "" => object.key().as_str().into(),
        _ => object.meta().name.clone(),
    }
}

/// Builds the 410 status for a compacted revision. Models interpretListError.
fn expired(selection: &Selection) -> Status {
    match ContinueToken::parse(&selection.continuation) {
        Ok(token) => {
            let continuation = ContinueToken { revision: None, ..token }.to_string().into();
            Status { continuation, ..Status::expired(CONTINUE_EXPIRED) }
        }
        Err(_) => Status::expired(EXPIRED),
    }
}

/// Builds the error for a future revision. Models NewTooLargeResourceVersionError.
fn too_large(requested: u64, current: u64) -> Status {
    let text = format!("Timeout: Too large resource version: {requested}, current: {current}");
    let cause = Cause {
        reason: "ResourceVersionTooLarge".into(),
        message: "Too large resource version".into(),
        field: Str::default(),
    };
    Status { retry_after_secs: 1, causes: [cause].into(), ..Status::timeout(text) }
}

impl ContinueToken {
    /// Parses the output of [`ContinueToken::to_string`]. Models DecodeContinue.
    fn parse(text: &str) -> Result<Self, String> {
        const INVALID: &str = "continue key is not valid";
        const VERSION: &str = "(version meta.k8s.io/v1)";
        let bytes = base64::decode_url(text)
            .map_err(|error| format!("{INVALID}: illegal base64 data at input byte {}", error.0))?;
        let text = String::from_utf8_lossy(&bytes);
        let value = manifest::parse_json(&text).map_err(|error| format!("{INVALID}: {error}"))?;
        if value.at("v").text() != "meta.k8s.io/v1" {
            let version = value.at("v").text();
            return Err(format!(
                "{INVALID}: server does not recognize this encoded version {version}"
            ));
        }
        let revision = value.at("rv").as_int().unwrap_or(0);
        let start = value.at("start").text();
        if revision == 0 {
            return Err(format!("{INVALID}: incorrect encoded start resourceVersion {VERSION}"));
        }
        if start.is_empty() {
            return Err(format!("{INVALID}: encoded start key empty {VERSION}"));
        }
        if start.split('/').any(|part| matches!(part, "." | "..")) {
            return Err(format!("{INVALID}: {start}"));
        }
        Ok(Self { revision: u64::try_from(revision).ok(), start: start.into() })
    }
}

impl std::fmt::Display for ContinueToken {
    /// Models EncodeContinue.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let revision = self.revision.and_then(|revision| i64::try_from(revision).ok());
        let revision = revision.unwrap_or(-1);
        let start = Value::Str(self.start.clone());
        let start = start.to_json();
        let json = format!(r#"{{"v":"meta.k8s.io/v1","rv":{revision},"start":{start}}}"#);
        f.write_str(&base64::encode_url(json.as_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::labels::Selector;

    fn service_account(namespace: &str, name: &str) -> Object {
        let metadata = [("namespace", Value::from(namespace)), ("name", name.into())];
        let value = Value::map([("metadata", Value::map(metadata))]);
        Object::load(Resource::SERVICEACCOUNTS, &value).at_revision(3)
    }

    #[test]
    fn continue_tokens_round_trip() {
        let token = ContinueToken { revision: Some(42), start: "default/web\0".into() };
        let text = token.to_string();
        // {"v":"meta.k8s.io/v1","rv":42,"start":"default/web\u0000"}
        assert_eq!(
            text,
            "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6NDIsInN0YXJ0IjoiZGVmYXVsdC93ZWJcdTAwMDAifQ"
        );
        assert_eq!(ContinueToken::parse(&text), Ok(token));
        let newest = ContinueToken { revision: None, start: "a\0".into() };
        assert_eq!(ContinueToken::parse(&newest.to_string()), Ok(newest));
    }

    #[test]
    fn malformed_continue_tokens_are_rejected() {
        let check = |json: &str, expected: &str| {
            let text = base64::encode(json.as_bytes());
            let error = ContinueToken::parse(text.trim_end_matches('=')).unwrap_err();
            assert_eq!(error, format!("continue key is not valid: {expected}"));
        };
        check(r#"{"v":"2"}"#, "server does not recognize this encoded version 2");
        check(
            r#"{"v":"meta.k8s.io/v1","rv":0,"start":"a"}"#,
            "incorrect encoded start resourceVersion (version meta.k8s.io/v1)",
        );
        check(
            r#"{"v":"meta.k8s.io/v1","rv":1}"#,
            "encoded start key empty (version meta.k8s.io/v1)",
        );
        check(r#"{"v":"meta.k8s.io/v1","rv":1,"start":"../a"}"#, "../a");
        assert!(ContinueToken::parse("!").is_err());
    }

    #[test]
    fn pagination_continues_at_the_same_revision() {
        let objects: Vec<Object> = ["a/1", "a/2", "b/1"]
            .iter()
            .map(|key| key.split_once('/').unwrap())
            .collect::<Vec<_>>()
            .into_iter()
            .map(|(namespace, name)| service_account(namespace, name))
            .collect();
        let mut selection = Selection { limit: 2, ..Selection::all(Resource::SERVICEACCOUNTS) };
        let keys = |page: &Collection| {
            page.iter().map(|object| object.key().to_string()).collect::<Vec<_>>().join(" ")
        };
        let (first, meta) = page(objects.iter(), &selection, 9);
        assert_eq!((keys(&first).as_str(), meta.remaining, meta.revision), ("a/1 a/2", Some(1), 9));
        selection.continuation = meta.continuation;
        assert_eq!(version_of(&selection), Ok(Version::Exact(9)));
        let (second, meta) = page(objects.iter(), &selection, 9);
        assert_eq!((keys(&second).as_str(), meta), ("b/1", ListMeta::complete(9)));
        let expired = expired(&selection);
        assert_eq!((expired.code, expired.message.as_str()), (410, CONTINUE_EXPIRED));
        selection.continuation = expired.continuation;
        assert_eq!(version_of(&selection), Ok(Version::Newest));
        // With a selector, the remaining items are not counted.
        let labels = Selector::parse("!x").unwrap();
        let filtered = Selection { labels, continuation: Str::default(), ..selection };
        let (_, meta) = page(objects.iter(), &filtered, 9);
        assert!(!meta.continuation.is_empty() && meta.remaining.is_none());
        // A list at any version ignores the limit.
        let any = Selection { version: Version::Any, ..filtered };
        assert_eq!(page(objects.iter(), &any, 9).0.len(), 3);
    }

    #[test]
    fn future_revision_error_is_a_timeout() {
        let status = too_large(9, 3);
        let text = "Timeout: Too large resource version: 9, current: 3";
        assert_eq!((status.code, status.message.as_str()), (504, text));
        assert_eq!(status.causes[0].reason, "ResourceVersionTooLarge");
    }
}
