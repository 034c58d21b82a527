//! `componentstatuses`: the health of the scheduler, the controller manager and etcd.
//!
//! Models pkg/registry/core/componentstatus and serversToValidate of pkg/registry/core/rest.
//! Invariant: nothing is stored; each request probes the components on this host.

use super::http::not_allowed;
use super::inflight::{RequestJob, read_one};
use super::{Apiserver, HEALTH, Message, Out};
use orrery_api::rpc::{Call, ListMeta, Part};
use orrery_api::{Collection, Object, Reason, Resource, Status, Str, Value, quote};
use orrery_etcd::mvcc::KeyRange;
use orrery_sim::{Address, Duration};

/// The component name of etcd.
const ETCD_NAME: &str = "etcd-0";

/// A request that waits for component health checks.
#[derive(Clone, Debug)]
pub(crate) struct HealthCheck {
    job: Box<RequestJob>,
    /// The components that have not responded yet.
    pending: Vec<(Str, Address)>,
    statuses: Collection,
}

impl Apiserver {
    /// Probes every component that `job` requests.
    pub(super) fn probe_components(&mut self, job: Box<RequestJob>, out: &mut Out) {
        let mut pending = self.settings.neighbours.to_vec();
        pending.push((Str::new_static(ETCD_NAME), self.settings.etcd));
        match &job.call {
            Call::List(_) => {}
            Call::Get { key, part: Part::Main, .. } => {
                pending.retain(|(name, _)| name == key.name());
                if pending.is_empty() {
                    let text = format!("Component not found: {}", key.name());
                    return self.finish(job, Err(Status::new(500, Reason::Unknown, text)), out);
                }
            }
            _ => return self.finish(job, Err(not_allowed()), out),
        }
        for (_, address) in &pending {
            if *address == self.settings.etcd {
                let health = KeyRange::one("/registry/health");
                self.send_to_etcd(HEALTH, read_one(health), Duration::ZERO, out);
            } else {
                out.send(*address, Message::Probe);
            }
        }
        self.health_checks.push(HealthCheck { job, pending, statuses: Collection::default() });
    }

    /// Records the health check result of the component at `address`, and completes the requests
    /// that have all their results.
    pub(super) fn on_health_result(
        &mut self,
        address: Address,
        error: Option<&str>,
        out: &mut Out,
    ) {
        for check in &mut self.health_checks {
            let mut pending = check.pending.iter();
            let Some(at) = pending.position(|(_, peer)| *peer == address) else { continue };
            let (name, _) = check.pending.remove(at);
            check.statuses.insert(status_of(&name, address, error));
        }
        let is_done = |check: &HealthCheck| check.pending.is_empty();
        let checks = std::mem::take(&mut self.health_checks).into_iter();
        let (done, waiting): (Vec<_>, Vec<_>) = checks.partition(is_done);
        self.health_checks = waiting;
        for HealthCheck { job, statuses, .. } in done {
            self.finish_health_check(job, &statuses, out);
        }
    }

    fn finish_health_check(&mut self, job: Box<RequestJob>, statuses: &Collection, out: &mut Out) {
        if let Call::List(selection) = &job.call {
            let selected = statuses.filtered("", |object| selection.matches(object));
            return self.finish_list(job, (selected, ListMeta::default()), out);
        }
        if let Some(object) = statuses.iter().next() {
            let response = self.object_body(&job, object, Part::Main, out.now());
            self.finish(job, response, out);
        }
    }
}

/// Builds a ComponentStatus. A failure goes into `error` for etcd, and into `message` for
/// components probed over HTTP.
fn status_of(name: &str, address: Address, error: Option<&str>) -> Object {
    let mut condition = Value::map([("type", Value::from("Healthy"))]);
    let (status, field, text) = match error {
        None => ("True", "message", "ok".to_owned()),
        Some(error) if name == ETCD_NAME => ("False", "error", error.to_owned()),
        Some(error) => {
            let host = format!("127.0.0.1:{}", address.port);
            let url = quote(&format!("https://{host}/healthz"));
            ("False", "message", format!("Get {url}: dial tcp {host}: {error}"))
        }
    };
    *condition.entry("status") = status.into();
    *condition.entry(field) = text.into();
    let metadata = Value::map([("name", Value::from(name))]);
    let status = Value::map([("metadata", metadata), ("conditions", vec![condition].into())]);
    Object::load(Resource::COMPONENTSTATUSES, &status)
}
