//! The ServiceCIDR controller: marks ServiceCIDRs ready and blocks their deletion while an
//! IPAddress depends on them.
//!
//! Models pkg/controller/servicecidrs.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::ownership::metadata_patch;
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::{Key, Object, Resource, Str, Timestamp, Value};
use orrery_cidr::Prefix;
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time};

const SERVICE_CIDRS: Resource = Resource::SERVICECIDRS;
const IP_ADDRESSES: Resource = Resource::IPADDRESSES;
const FINALIZER: &str = "networking.k8s.io/service-cidr-finalizer";

/// Time for apiservers to observe a ServiceCIDR's deletion before its finalizer is removed. Models
/// deletionGracePeriod.
const DELETION_GRACE_PERIOD: Duration = Duration::from_secs(10);

/// The ServiceCIDR controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct ServiceCidrs;

/// A ServiceCIDR write is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WritingServiceCidr;

impl Controller for ServiceCidrs {
    type Key = Key;
    type Progress = WritingServiceCidr;

    const PROFILE: Profile = Profile::named("service-cidr-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![SERVICE_CIDRS, IP_ADDRESSES]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == SERVICE_CIDRS {
            queue.add(object.key());
        }
        // A new ServiceCIDR or a deleted IPAddress may unblock a terminating ServiceCIDR.
        let all = caches.of(SERVICE_CIDRS).objects().iter();
        all.filter(|cidr| cidr.meta().is_deleting()).for_each(|n| queue.add(n.key()));
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(WritingServiceCidr, Replies)>,
    ) -> Next<WritingServiceCidr> {
        if let Some((WritingServiceCidr, replies)) = resume {
            return match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            };
        }
        let Some(cidr) = ctx.caches.of(SERVICE_CIDRS).get(key) else { return Next::Done };
        let has_finalizer = cidr.meta().finalizers.iter().any(|finalizer| finalizer == FINALIZER);
        let write = |call| Next::Call(vec![call], WritingServiceCidr);
        match cidr.meta().deletion_timestamp {
            Some(_) if !has_finalizer => Next::Done,
            Some(_) if is_needed(ctx.caches, cidr) => {
                let message = "There are still IPAddresses referencing the ServiceCIDR, please remove \
                           them or create a new ServiceCIDR";
                let call = update_ready(cidr, ("False", "Terminating", message), ctx.now);
                call.map_or(Next::Done, write)
            }
            Some(since) if ctx.now.since(since.time()) < DELETION_GRACE_PERIOD => {
                Next::Requeue(DELETION_GRACE_PERIOD - ctx.now.since(since.time()))
            }
            Some(_) => write(metadata_patch(cidr, |meta| {
                let others = meta.finalizers.iter().filter(|finalizer| *finalizer != FINALIZER);
                meta.finalizers = others.cloned().collect();
            })),
            None if !has_finalizer => write(metadata_patch(cidr, |meta| {
                let all = meta.finalizers.iter().cloned().chain([Str::new_static(FINALIZER)]);
                meta.finalizers = all.collect();
            })),
            None => {
                let ready = ("True", "", "Kubernetes Service CIDR is ready");
                update_ready(cidr, ready, ctx.now).map_or(Next::Done, write)
            }
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(SERVICE_CIDRS, key.clone())
    }
}

/// Returns the request that sets the `Ready` condition; `None` if its status is unchanged.
fn update_ready(
    cidr: &Object,
    (status, reason, message): (&str, &str, &str),
    now: Time,
) -> Option<Call> {
    let conditions = cidr.part("status").at("conditions").items();
    let existing = conditions.iter().find(|condition| condition.at("type").text() == "Ready");
    if existing.is_some_and(|existing| existing.at("status").text() == status) {
        return None;
    }
    let condition = Value::map([
        ("lastTransitionTime", Value::from(Timestamp::at(now).to_string())),
        ("message", message.into()),
        ("reason", reason.into()),
        ("status", status.into()),
        ("type", "Ready".into()),
    ]);
    let mut value = cidr.to_value();
    *value.entry("status") = Value::map([("conditions", vec![condition].into())]);
    let resource = SERVICE_CIDRS;
    let key = cidr.key();
    let part = Part::Status;
    let body = Payload::Object(Object::load(SERVICE_CIDRS, &value));
    Some(Call::Update { resource, key, part, body })
}

/// Returns whether some IPAddress is covered only by this ServiceCIDR. Models canDeleteCIDR.
fn is_needed(caches: &Caches, cidr: &Object) -> bool {
    let others =
        caches.of(SERVICE_CIDRS).objects().iter().filter(|other| other.key() != cidr.key());
    let others: Vec<Prefix> = others.flat_map(ranges).collect();
    let own_ranges = ranges(cidr);
    let is_within = |ranges: &[Prefix], address| ranges.iter().any(|it| it.contains(address));
    let addresses = caches.of(IP_ADDRESSES).objects().iter();
    let mut addresses = addresses.filter_map(|address| address.name().parse().ok());
    addresses.any(|address| is_within(&own_ranges, address) && !is_within(&others, address))
}

fn ranges(cidr: &Object) -> Vec<Prefix> {
    let ranges = cidr.part("spec").at("cidrs").items().iter();
    ranges.filter_map(|range| Prefix::parse(range.text())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::rpc::DeleteOptions;
    use orrery_testkit::json;

    #[test]
    fn deletion_is_blocked_while_an_address_needs_the_cidr() {
        let mut world = World::new();
        world.run(4000);
        let cidr = |name: &str| {
            let text = format!(
                r#"{{"metadata":{{"name":"{name}"}},"spec":{{"cidrs":["10.96.0.0/12"]}}}}"#
            );
            Object::load(SERVICE_CIDRS, &json(&text))
        };
        world.create(cidr("one"));
        world.create(Object::load(IP_ADDRESSES, &json(r#"{"metadata":{"name":"10.96.0.1"}}"#)));
        world.run(2000);
        let key = Key::new("", "one");
        let ready = |world: &World| {
            let cidr = world.stored(SERVICE_CIDRS, &key)?;
            let conditions = cidr.part("status").at("conditions").clone();
            Some(conditions.items().first()?.at("status").text().to_owned())
        };
        assert_eq!(ready(&world).as_deref(), Some("True"));
        _ = world.remove(SERVICE_CIDRS, &key, &DeleteOptions::default());
        world.run(20_000);
        assert_eq!(ready(&world).as_deref(), Some("False"));
        world.create(cidr("two"));
        world.run(20_000);
        assert!(world.stored(SERVICE_CIDRS, &key).is_none());
    }
}
