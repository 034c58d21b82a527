//! The servers in a node's pods, as the cluster network reaches them.
//!
//! Models no part of the kubelet, which pod traffic bypasses. The code is here because this crate
//! runs the containers' programs, which answer also while the kubelet is stopped.

use std::sync::Arc;

use super::Kubelet;
use orrery_api::types::Uid;
use orrery_api::{Collection, HttpRequest, HttpResponse};
use orrery_images::{
    self as images, Accepted, Completion, ContainerConfig, Handling, HeldRequest, Refusal, Reply,
    ServerId,
};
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
        to: (Uid, u16),
        sent: (&HttpRequest, &str),
        now: Time,
    ) -> Result<Accepted, Refusal> {
        self.accept_with(to, sent, &Handling::PLAIN, now)
    }

    /// Does what [`Self::accept`] does, and holds the request if the server makes calls for it.
    #[doc(hidden)]
    pub fn accept_with(
        &mut self,
        (pod, port): (Uid, u16),
        (request, client): (&HttpRequest, &str),
        handling: &Handling<'_>,
        now: Time,
    ) -> Result<Accepted, Refusal> {
        let attempt = |kubelet: &mut Self| {
            let worker = kubelet.workers.get(&pod).filter(|worker| !worker.has_injected_failure)?;
            worker.start_interpreting(&mut kubelet.host);
            let context = worker.assumed_ports.context(port).copied();
            kubelet.share_cpu(now);
            kubelet.host.runtime.with_interpreter(pod, now, |inside, disks| {
                let mut view = inside.any_view(disks)?;
                if let Some(context) = context {
                    view.assume_protocol(port, context.protocol);
                }
                Some(view.accept_with(port, (request, client), handling))
            })?
        };
        let accepted = match attempt(self) {
            Some(result @ (Ok(_) | Err(Refusal::Backlog))) => result?,
            // An unknown program opens the port of its Service at the first connection.
            _ if self.listens(pod, (port, client), now) => {
                attempt(self).ok_or(Refusal::NoListener)??
            }
            _ => return Err(self.refusal(pod, port, now)),
        };
        if accepted.delays_probes
            && let Some(worker) = self.workers.get_mut(&pod)
        {
            let caches = Arc::make_mut(worker).caches.iter_mut();
            caches.filter_map(|cache| cache.prober.as_mut()).for_each(|prober| prober.wake(now));
        }
        Ok(accepted)
    }

    /// Ends a request that a pod's server has held for its calls, and returns the reply.
    #[doc(hidden)]
    pub fn complete_request(
        &mut self,
        pod: Uid,
        held: &HeldRequest,
        sent: (&HttpRequest, &str),
        completion: Completion<'_>,
        now: Time,
    ) -> Option<Reply> {
        self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            inside.any_view(disks)?.complete(held, sent, completion)
        })?
    }

    /// Hands a request to the cluster network, if its server may make calls for it.
    pub(crate) fn send_over_network(
        &mut self,
        (pod, port): (Uid, u16),
        (request, client): (&HttpRequest, &str),
        now: Time,
    ) -> Option<Reply> {
        if !self.listens(pod, (port, client), now) {
            return None;
        }
        self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            let mut view = inside.any_view(disks)?;
            view.may_make_calls(port).then(|| view.send_to_own_port(port, request))
        })?
    }

    /// Returns the configurations with which a pod's containers have started.
    #[doc(hidden)]
    pub fn container_configs(&mut self, pod: Uid, now: Time) -> Vec<Arc<ContainerConfig>> {
        if let Some(worker) = self.workers.get(&pod) {
            worker.start_interpreting(&mut self.host);
        }
        let configs = self.host.runtime.with_interpreter(pod, now, |inside, disks| {
            Some(inside.any_view(disks)?.container_configs())
        });
        configs.flatten().unwrap_or_default()
    }

    /// Tests a connection from the address `client` to a port of a pod. It takes the cluster's
    /// Services, because this kubelet may not have listed them yet.
    #[doc(hidden)]
    pub fn would_accept(
        &self,
        (pod, port): (Uid, u16),
        client: &str,
        services: &Collection,
        now: Time,
    ) -> Result<(), Refusal> {
        // Asking a pod's programs runs them up to the present.
        let mut copy = self.clone();
        if let Some(worker) = copy.workers.get_mut(&pod).map(Arc::make_mut) {
            let all = services.in_namespace(worker.pod.namespace()).filter_map(|it| it.get());
            for service in all.filter(|it| images::assumed::selects(it, worker.pod.meta())) {
                worker.assumed_ports.keep_open(service);
            }
        }
        match copy.listens(pod, (port, client), now) {
            true => Ok(()),
            false => Err(copy.refusal(pod, port, now)),
        }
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
