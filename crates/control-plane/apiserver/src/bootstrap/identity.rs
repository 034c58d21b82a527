//! APIServerIdentity: the Lease that each apiserver renews while it runs.
//!
//! Models pkg/controlplane/instance.go and component-helpers/apimachinery/lease.

use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::types::{Lease, LeaseSpec, ObjectMeta, Uid};
use orrery_api::{Key, MicroTime, Object, Resource, Str, StrMap};
use orrery_sim::{Duration, Fingerprint, Rng, Time};

const NAMESPACE: &str = "kube-system";
/// Models IdentityLeaseDurationSeconds.
const LEASE_DURATION_SECS: i32 = 3600;
/// The annotation with the address at which the holder serves.
const ADDRESS: &str = "kubernetes.io/peer-advertise-address";
/// The time after a renewal for which the holder counts as an endpoint. Models
/// DefaultEndpointReconcilerTTL.
const ENDPOINT_TTL: Duration = Duration::from_secs(15);

/// The Lease name and holder identity of one apiserver process.
#[derive(Clone, Debug)]
pub(crate) struct ServerIdentity {
    name: Str,
    holder: Str,
}

impl ServerIdentity {
    /// Creates the identity of a new process on `host`.
    pub(crate) fn new(host: &str, rng: &Rng) -> Self {
        let mut uid_rng = rng.split("identity");
        let name = format!("apiserver-{}", base32(host));
        let uid = Uid::random(uid_rng.next_u64(), uid_rng.next_u64());
        Self { holder: format!("{name}_{uid}").into(), name: name.into() }
    }
}

/// Hashes a host name to 26 base32 characters. Upstream uses a different hash function.
fn base32(host: &str) -> String {
    const DIGITS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let halves = [Fingerprint::of_str(host), Fingerprint::of_str(&format!("{host} again"))];
    let bits = u128::from(halves[0]) << 64 | u128::from(halves[1]);
    (0..26).map(|at| char::from(DIGITS[(bits >> (at * 5)) as usize & 31])).collect()
}

impl Apiserver {
    /// Returns whether the apiserver at `ip` has renewed its Lease lately.
    pub(super) fn has_live_lease(&self, ip: &str, now: Time) -> bool {
        let leases = self.cache.collection(Resource::LEASES);
        leases.into_iter().flat_map(|all| all.in_namespace(NAMESPACE)).any(|lease| {
            let address = lease.meta().annotation(ADDRESS).and_then(|it| it.split_once(':'));
            let renewed = lease.get::<Lease>().and_then(|lease| lease.spec.renew_time);
            address.is_some_and(|(host, _)| host == ip)
                && renewed.is_some_and(|at| now.since(at.time()) <= ENDPOINT_TTL)
        })
    }

    /// Deletes this apiserver's Lease.
    pub(super) fn delete_identity(&mut self, out: &mut Out) {
        let resource = Resource::LEASES;
        let key = Key::new(NAMESPACE, &self.identity.name);
        let options = DeleteOptions::default();
        self.loopback_request(Call::Delete { resource, key, options }, out);
    }

    /// Creates or renews this apiserver's Lease.
    pub(super) fn renew_identity(&mut self, out: &mut Out) {
        let resource = Resource::LEASES;
        let key = Key::new(NAMESPACE, &self.identity.name);
        let spec = LeaseSpec {
            holder_identity: Some(self.identity.holder.clone()),
            lease_duration_seconds: Some(LEASE_DURATION_SECS),
            renew_time: Some(MicroTime::at(out.now())),
            ..LeaseSpec::default()
        };
        let lease = Lease { spec: spec.into() };
        if let Some(existing) = self.cache.get(resource, &key) {
            let body = Payload::Object(existing.with_body(lease));
            return self
                .loopback_request(Call::Update { resource, key, part: Part::Main, body }, out);
        }
        let (host, address) = &self.settings.host;
        let labels = StrMap::default()
            .with("apiserver.kubernetes.io/identity", "kube-apiserver")
            .with("kubernetes.io/hostname", host.clone());
        let at = Str::from(format!("{address}:6443"));
        let namespace = Str::new_static(NAMESPACE);
        let meta = ObjectMeta {
            name: self.identity.name.clone(),
            namespace: namespace.clone(),
            labels,
            annotations: StrMap::default().with(ADDRESS, at),
            ..ObjectMeta::default()
        };
        let body = Payload::Object(Object::new(meta, lease));
        self.loopback_request(Call::Create { resource, namespace, body }, out);
    }
}
