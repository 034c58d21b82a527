//! Writes against a copy of the watch cache, which answer at once and store nothing.
//!
//! Unlike in a series of dry runs, each write sees the earlier ones: their namespaces, their node
//! ports and their use of a quota.

use std::sync::Arc;

use super::cache::WatchCache;
use super::custom::{self, Converter};
use super::plan::{LookupResult, PlanError, WebhookResult, WriteContext, WritePlan};
use super::{Apiserver, Creations, Stages, authentication, authorization, write};
use orrery_api::rpc::{Call, Request};
use orrery_api::types::ResourceQuota;
use orrery_api::{Key, List, Object, Resource, Served, Status, Str, Value, quota};
use orrery_etcd::mvcc::Op;
use orrery_sim::Time;

/// The revision of every object that a rehearsal writes.
const REHEARSED: u64 = u32::MAX as u64;

/// Maximum number of times that one write is planned. Each lookup and webhook takes one.
const ATTEMPTS_MAX: usize = 32;

/// An apiserver's objects, with the writes that were rehearsed so far.
pub struct Rehearsal<'a> {
    server: &'a Apiserver,
    cache: WatchCache,
    now: Time,
}

/// What a write would do.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    pub refusal: Option<Status>,
    pub warnings: Vec<Str>,
    /// The object, and those that its transaction also writes.
    pub written: Vec<Object>,
    /// Whether a webhook, an aggregated server or a quota that is not in force yet has a say.
    pub is_uncertain: bool,
}

impl Outcome {
    pub fn refused(status: Status) -> Self {
        Self { refusal: Some(status), ..Self::default() }
    }

    fn uncertain() -> Self {
        Self { is_uncertain: true, ..Self::default() }
    }
}

/// Returns whether the objects of a resource can decide the admission of others. Those that
/// controllers write all the time cannot.
pub fn affects_others(resource: Resource) -> bool {
    const BUSY: [Resource; 15] = [
        Resource::EVENTS,
        Resource::LEASES,
        Resource::NODES,
        Resource::PODS,
        Resource::ENDPOINTS,
        Resource::ENDPOINTSLICES,
        Resource::DEPLOYMENTS,
        Resource::REPLICASETS,
        Resource::REPLICATIONCONTROLLERS,
        Resource::STATEFULSETS,
        Resource::DAEMONSETS,
        Resource::JOBS,
        Resource::CRONJOBS,
        Resource::HORIZONTALPODAUTOSCALERS,
        Resource::PODDISRUPTIONBUDGETS,
    ];
    !BUSY.contains(&resource)
}

/// Returns a hash of all objects that [affect others](affects_others).
pub fn admission_version(server: &Apiserver) -> u64 {
    let resources = server.cache.resources().filter(|it| affects_others(*it));
    let collections = resources.filter_map(|it| server.cache.collection(it));
    collections.fold(0, |sum, all| sum.wrapping_add(all.version()))
}

/// Returns the resources that discovery lists besides the built-in ones.
pub fn served(server: &Apiserver) -> List<Served> {
    server.served()
}

impl<'a> Rehearsal<'a> {
    pub fn new(server: &'a Apiserver, now: Time) -> Self {
        Self { server, cache: server.cache.clone(), now }
    }

    /// Returns an object as it is stored.
    pub fn stored(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.cache.in_any_version(resource.stored(), key)
    }

    /// Lets later writes see the outcome of this one.
    pub fn commit(&mut self, outcome: &Outcome) {
        for object in &outcome.written {
            self.cache.insert(object.at_revision(REHEARSED));
        }
    }

    /// Returns what a create or a patch would do. Of a get, only the permission is checked.
    pub fn send(&self, request: Request) -> Outcome {
        let received = Arc::new(request);
        let presented = self.server.authenticate_token(received.clone(), self.now);
        let request = match authentication::impersonate(&self.cache, &presented) {
            Ok(request) => request,
            Err(status) => return Outcome::refused(status),
        };
        let call = request.call.clone().on_stored();
        let denial = authorization::authorize(&self.cache, &request);
        if let Some(status) = denial.or_else(|| self.cache.decryption_error(&call)) {
            return Outcome::refused(status);
        }
        if matches!(call, Call::Get { .. }) {
            return Outcome::default();
        }
        if self.server.is_aggregated(call.resource()) {
            return Outcome::uncertain();
        }
        match custom::check_served(&self.cache, &request.call) {
            Some(status) => Outcome::refused(status),
            None => self.write(&call, &request, &received),
        }
    }

    fn write(&self, call: &Call, request: &Request, received: &Arc<Request>) -> Outcome {
        let resource = call.resource();
        let mut current = self.stored(resource, &call.key()).cloned();
        if let Some(stored) = &current
            && let Some(converter) = Converter::of(resource, &self.cache, &[])
        {
            let Ok(converted) = converter.convert(stored, resource) else {
                return Outcome::uncertain();
            };
            current = Some(converted);
        }
        let rng = Creations::default().count(call, &self.server.rng);
        let mut lookups = Vec::new();
        let mut webhook_results: Vec<WebhookResult> = Vec::new();
        for _ in 0..ATTEMPTS_MAX {
            let mut ctx = WriteContext {
                now: self.now,
                rng: &|| rng.clone(),
                cache: &self.cache,
                received,
                lookups: &lookups,
                webhook_results: &webhook_results,
                conflicted: false,
                dry_run: false,
                warnings: Vec::new(),
                stages: Stages::default(),
            };
            let planned = write::plan(call, request, current.as_ref(), &mut ctx);
            let warnings = ctx.warnings;
            match planned {
                Err(PlanError::NeedsLookup(resource, key)) => {
                    let object = self.default_account(resource, &key);
                    lookups.push(LookupResult { resource, key, object });
                }
                Err(PlanError::NeedsWebhooks(calls)) => {
                    webhook_results.extend(calls.into_iter().map(|it| (it.id, Ok(Value::Null))));
                }
                Err(PlanError::Status(status)) => return Outcome::refused(status),
                Ok(plan) => {
                    let is_uncertain = !webhook_results.is_empty() || self.races_quota(call);
                    let written = written_by(plan);
                    return Outcome { refusal: None, warnings, written, is_uncertain };
                }
            }
        }
        Outcome::uncertain()
    }

    /// Returns the `default` service account of a new namespace, for which admission would wait.
    fn default_account(&self, resource: Resource, key: &Key) -> Option<Object> {
        let namespace = self.stored(Resource::NAMESPACES, &Key::new("", key.namespace()))?;
        let is_default = resource == Resource::SERVICEACCOUNTS && key.name() == "default";
        (is_default && namespace.revision == REHEARSED)
            .then(|| Object::load(resource, &Value::Null))
    }

    /// Returns whether a quota would count the object once its controller has seen the new limits.
    fn races_quota(&self, call: &Call) -> bool {
        let Some(all) = self.cache.collection(Resource::RESOURCEQUOTAS) else { return false };
        let quotas = all.in_namespace(call.namespace()).filter_map(|it| it.get::<ResourceQuota>());
        let mut pending = quotas.filter(|it| it.spec.hard != it.status.hard);
        pending.any(|it| it.spec.hard.iter().any(|(name, _)| quota::counts(call.resource(), name)))
    }
}

fn written_by(plan: WritePlan) -> Vec<Object> {
    let WritePlan::Store(object, extra) = plan else { return Vec::new() };
    let mut written = vec![object];
    for op in &extra.ops {
        if let Op::Put { value, .. } = op {
            written.extend(value.object().cloned());
        }
    }
    written
}
