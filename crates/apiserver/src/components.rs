//! `componentstatuses`: the health of the scheduler, the controller manager and etcd.
//!
//! Models pkg/registry/core/componentstatus and serversToValidate of pkg/registry/core/rest.
//! Invariant: nothing is stored; each request probes the components on this host.

use super::http::not_allowed;
use super::jobs::{Job, read_one};
use super::{Apiserver, HEALTH, Message, Out};
use orrery_api::rpc::{Call, ListMeta, Part};
use orrery_api::{Collection, Object, Reason, Resource, Status, Str, Value, quote};
use orrery_etcd::mvcc::KeyRange;
use orrery_sim::{Address, Duration};

/// The component name of etcd.
const STORE: &str = "etcd-0";

/// A request that waits for component health checks.
#[derive(Clone, Debug)]
pub struct Checkup {
    job: Job,
    /// The components that have not responded yet.
    awaited: Vec<(Str, Address)>,
    found: Collection,
}

impl Apiserver {
    /// Probes every component that `job` requests.
    pub(super) fn check_up(&mut self, job: Job, out: &mut Out) {
        let mut awaited = self.settings.neighbours.to_vec();
        awaited.push((Str::new_static(STORE), self.settings.etcd));
        match &job.call {
            Call::List(_) => {}
            Call::Get { key, part: Part::Main, .. } => {
                awaited.retain(|(name, _)| name == key.name());
                if awaited.is_empty() {
                    let text = format!("Component not found: {}", key.name());
                    return self.finish(job, Err(Status::new(500, Reason::Unknown, text)), out);
                }
            }
            _ => return self.finish(job, Err(not_allowed()), out),
        }
        for (_, address) in &awaited {
            if *address == self.settings.etcd {
                let health = KeyRange::one("/registry/health");
                self.ask_store(HEALTH, read_one(health), Duration::ZERO, out);
            } else {
                out.send(*address, Message::Probe);
            }
        }
        self.checkups.push(Checkup { job, awaited, found: Collection::default() });
    }

    /// Records the health check result of the component at `address`, and completes the requests
    /// that have all their results.
    pub(super) fn heard_of(&mut self, address: Address, error: Option<&str>, out: &mut Out) {
        for checkup in &mut self.checkups {
            let mut awaited = checkup.awaited.iter();
            let Some(at) = awaited.position(|(_, peer)| *peer == address) else { continue };
            let (name, _) = checkup.awaited.remove(at);
            checkup.found.insert(status_of(&name, address, error));
        }
        let is_done = |checkup: &Checkup| checkup.awaited.is_empty();
        let checkups = std::mem::take(&mut self.checkups).into_iter();
        let (done, waiting): (Vec<_>, Vec<_>) = checkups.partition(is_done);
        self.checkups = waiting;
        for Checkup { job, found, .. } in done {
            self.checked_up(job, &found, out);
        }
    }

    fn checked_up(&mut self, job: Job, found: &Collection, out: &mut Out) {
        if let Call::List(selection) = &job.call {
            let kept = found.filtered("", |object| selection.matches(object));
            return self.listed(job, (kept, ListMeta::default()), out);
        }
        if let Some(object) = found.iter().next() {
            let answer = self.show(&job, object, Part::Main, out.now());
            self.finish(job, answer, out);
        }
    }
}

/// Builds a ComponentStatus. A failure goes into `error` for etcd, and into `message` for
/// components probed over HTTP.
fn status_of(name: &str, address: Address, error: Option<&str>) -> Object {
    let mut condition = Value::map([("type", Value::from("Healthy"))]);
    let (status, field, text) = match error {
        None => ("True", "message", "ok".to_owned()),
        Some(error) if name == STORE => ("False", "error", error.to_owned()),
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
