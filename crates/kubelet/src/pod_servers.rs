//! The servers in a node's pods, as the cluster network reaches them.
//!
//! Models no part of the kubelet, which pod traffic bypasses. The code is here because this crate
//! runs the containers' programs, which answer also while the kubelet is stopped.

use std::sync::Arc;

use super::Kubelet;
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_images::{self as images, Accepted, Refusal, ServerId};
use orrery_sim::{Duration, Time};

impl Kubelet {
    /// Returns whether the Services are known, which the pods' programs need before a request.
    #[doc(hidden)]
    pub fn has_services(&self) -> bool {
        self.host.objects.services().is_some()
    }

    /// Passes a request from the address `client` to the server on a port of a pod.
    #[doc(hidden)]
    pub fn accept(
        &mut self,
        (pod, port): (Uid, u16),
        (request, client): (&HttpRequest, &str),
        now: Time,
    ) -> Result<Accepted, Refusal> {
        if !self.listens(pod, (port, client), now) && request.method != images::DATAGRAM {
            return Err(self.refusal(pod, port, now));
        }
        self.share_cpu(now);
        let accepted = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            Some(inside.any_view(disks)?.accept(port, (request, client)))
        });
        let accepted = accepted.flatten().ok_or(Refusal::NoListener)??;
        if accepted.delays_probes
            && let Some(worker) = self.workers.get_mut(&pod)
        {
            let caches = Arc::make_mut(worker).caches.iter_mut();
            caches.filter_map(|cache| cache.prober.as_mut()).for_each(|prober| prober.wake(now));
        }
        Ok(accepted)
    }

    /// Returns why a pod does not accept connections on a port.
    #[doc(hidden)]
    pub fn refusal(&mut self, pod: Uid, port: u16, now: Time) -> Refusal {
        let runtime = &mut self.host.runtime;
        let known = runtime.with_interpreter(pod, now, |inside, disks| {
            Some(inside.any_view(disks)?.refusal(port))
        });
        let has_exited =
            |pod: &crate::cri::PodRuntime| !pod.any_running() && !pod.containers().is_empty();
        match known.flatten() {
            Some(refusal) => refusal,
            None if runtime.pod(pod).is_some_and(has_exited) => Refusal::Stopped,
            None => Refusal::NoListener,
        }
    }

    /// Returns the server that listens on a port of a pod.
    #[doc(hidden)]
    pub fn server_at(&mut self, pod: Uid, port: u16, now: Time) -> Option<ServerId> {
        self.host
            .runtime
            .with_interpreter(pod, now, |inside, disks| inside.any_view(disks)?.server_at(port))?
    }

    /// Returns whether a server listens on a port of a pod, and would respond within `limit`.
    #[doc(hidden)]
    pub fn responds(&mut self, (pod, port): (Uid, u16), limit: Duration, now: Time) -> bool {
        let responds = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            let view = inside.any_view(disks)?;
            Some(view.server_at(port).is_some() && !view.is_unresponsive(port, limit))
        });
        responds.flatten() == Some(true)
    }

    /// Returns whether the server on a port of a pod is known not to speak HTTP.
    #[doc(hidden)]
    pub fn speaks_other_protocol(&mut self, pod: Uid, port: u16, now: Time) -> bool {
        let is_other = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            inside.any_view(disks).is_some_and(|view| view.speaks_other_protocol(port))
        });
        is_other == Some(true)
    }

    /// Takes the response to a request that a pod's server has forwarded, once it has arrived.
    #[doc(hidden)]
    pub fn take_reply(&mut self, pod: Uid, id: u32, now: Time) -> Option<HttpResponse> {
        self.host.runtime.with_interpreter(pod, now, |inside, _| inside.take_reply(id))?
    }
}
