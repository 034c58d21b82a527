//! Node ports that a Service gives up when another asks for them.
//!
//! Models nothing of Kubernetes. A real ingress controller gets random node ports; the add-on has
//! fixed ones that course material can name, and must still not be in a manifest's way.

use super::{Allocations, claim_port, node_ports};
use crate::plan::{TxnExtras, WriteContext};
use crate::storage::{key_of, put};
use orrery_api::{Object, Resource};

/// The annotation of a Service that yields its node ports.
pub(super) const ANNOTATION: &str = "orrery.sim/yield-node-ports";

impl Allocations {
    /// Returns the other Services that yield.
    fn yielding(&self) -> impl Iterator<Item = &Object> {
        let yields = |it: &&Object| it.meta().annotation(ANNOTATION).is_some();
        self.services.iter().filter(yields).filter(|it| it.key() != self.owner)
    }

    /// Returns whether the Service that has a port would give it up.
    pub(super) fn is_yielded(&self, port: i64) -> bool {
        let has_port = |service: &Object| {
            let value = service.to_value();
            let mut ports = value.at_path(&["spec", "ports"]).items().iter();
            ports.any(|it| it.at("nodePort").as_int() == Some(port))
        };
        self.yielding().any(has_port)
    }

    /// Moves the yielding Services off `wanted`, and returns the ports that they gave up.
    pub(super) fn displace_yielding(
        &self,
        wanted: &[i64],
        ctx: &mut WriteContext<'_>,
        extra: &mut TxnExtras,
    ) -> Vec<i64> {
        let mut given_up = Vec::new();
        let mut pending = wanted.to_vec();
        for service in self.yielding() {
            let mut value = service.to_value();
            let own = node_ports(value.at("spec"));
            pending.extend(&own);
            let before = given_up.len();
            for old in own.into_iter().filter(|port| wanted.contains(port)) {
                let Some(new) = self.free_port(&pending, ctx) else { continue };
                let ports = value.entry_path(&["spec", "ports"]).make_list().iter_mut();
                let ports = ports.filter(|port| port.at("nodePort").as_int() == Some(old));
                ports.for_each(|port| *port.entry("nodePort") = new.into());
                claim_port(extra, &new.to_string(), &service.key().as_str().into());
                pending.push(new);
                given_up.push(old);
            }
            if given_up.len() > before {
                let key = key_of(Resource::SERVICES, &service.key());
                extra.guards.push((key.clone(), service.revision));
                extra.ops.push(put(key, &Object::load(Resource::SERVICES, &value), 0));
            }
        }
        given_up
    }
}
