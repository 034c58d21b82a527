//! Sandbox creation: resolves a pod's RuntimeClass and asks the runtime for a sandbox.
//!
//! Models pkg/kubelet/kuberuntime/kuberuntime_sandbox.go and containerd's RunPodSandbox.

use super::Kubelet;
use super::cgroups;
use super::container_env::Hostname;
use super::cri::{ContainerId, start_error};
use super::node_context::{NodeContext, Out};
use super::record::PodRecord;
use super::resync::Retry;
use super::start::CACHE_POLL_INTERVAL;
use super::sync::RETRY_TRANSIENT;
use super::worker::{PodWorker, WorkerStep};
use orrery_api::{Key, Resource, Str, Value, quote};

impl Kubelet {
    /// Returns whether the runtime has called the CNI plugin for a new sandbox since the last call.
    #[doc(hidden)]
    pub fn take_plugin_call(&mut self) -> bool {
        std::mem::take(&mut self.host.runtime.calls_plugin)
    }

    /// Sets the result of the CNI plugin's call to the API. An error fails the sandbox.
    #[doc(hidden)]
    pub fn set_plugin_error(&mut self, error: Option<Str>) {
        self.host.runtime.plugin_error = error;
    }
}

impl PodWorker {
    pub(super) fn on_sandbox(&mut self, host: &mut NodeContext, out: &mut Out) {
        // An address from any other range could be that of a pod on another node.
        let awaits_range = host.runtime.awaits_pod_cidr_until.is_some_and(|end| out.now() < end);
        if awaits_range && !self.pod.spec.host_network {
            self.tasks.clear();
            return self.record_failure(Retry::At(out.now() + RETRY_TRANSIENT));
        }
        let Some(handler) = self.runtime_handler(host, out) else {
            return self.begin_step(WorkerStep::Sandbox, CACHE_POLL_INTERVAL, out);
        };
        match handler.and_then(|handler| self.run_sandbox(&handler, host, out)) {
            Ok(()) => {
                self.set_volume_ownership(host);
                self.resolver = Default::default();
                self.trace(out, PodRecord::SandboxCreated);
                self.on_runtime_change(host, out.now());
            }
            Err(detail) => {
                self.trace(out, PodRecord::SandboxFailed(detail.as_str().into()));
                let message = format!("Failed to create pod sandbox: {detail}");
                host.warning(out, &self.reference(), "FailedCreatePodSandBox", message);
                self.tasks.clear();
                self.record_failure(Retry::Later);
            }
        }
    }

    /// Returns the handler of the pod's RuntimeClass, which is empty if the pod has none, or `None`
    /// while the class is being read.
    fn runtime_handler(
        &self,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> Option<Result<Str, String>> {
        let class = self.pod.spec.other("runtimeClassName").map_or("", Value::text);
        if class.is_empty() {
            return Some(Ok(Str::default()));
        }
        let class = (Resource::RUNTIMECLASSES, Key::new("", class));
        let found = host.lookup(class, self.sync_state.began, out)?;
        Some(found.map(|it| it.part("handler").text().into()).map_err(|it| it.message.to_string()))
    }

    fn run_sandbox(
        &self,
        handler: &str,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> Result<(), String> {
        const UNKNOWN: &str = "rpc error: code = Unknown desc =";
        let spec = &self.pod.spec;
        if spec.other("setHostnameAsFQDN").is_some() {
            Hostname::of(&self.pod, &host.config).error().map_or(Ok(()), Err)?;
        }
        let id = || ContainerId::new(self.uid(), "", 0);
        if !handler.is_empty() && handler != host.runtime.engine.default_handler() {
            if host.runtime.handlers.iter().all(|known| known != handler) {
                return Err(format!(
                    "{UNKNOWN} unable to get OCI runtime for sandbox \"{}\": no runtime for {} is \
                     configured",
                    id(),
                    quote(handler)
                ));
            }
            let message = format!("The isolation of runtime handler {handler} is not simulated");
            host.warning(out, &self.reference(), "NotSimulated", message);
        }
        if cgroups::pod_memory_limit(spec).is_some_and(|limit| limit < cgroups::RUNC_MEMORY) {
            let error = start_error(cgroups::INIT_KILLED);
            return Err(format!("{UNKNOWN} failed to start sandbox \"{}\": {error}", id()));
        }
        host.runtime.run_sandbox(self.uid(), spec.host_network).map(drop)
    }
}
