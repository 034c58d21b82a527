//! Container lifecycle hooks: postStart and preStop.
//!
//! Models pkg/kubelet/lifecycle/handlers.go. The result of a hook that stays within its pod is
//! computed up front; a hook that makes network calls is awaited.

use super::container::resolve_port;
use super::go_format::seconds;
use super::node_context::{NodeContext, Out};
use super::probe::http_request;
use super::resync::Retry;
use super::worker::{PodWorker, WorkerStep, container_at, grace};
use orrery_api::Value;
use orrery_api::types::Container;
use orrery_images::{self as images, Foreseen, Outcome};
use orrery_sim::{Duration, Time};

/// The timeout of a hook that has no other deadline.
pub(super) const HOOK_TIMEOUT: Duration = Duration::from_secs(3600);
/// The duration of an `httpGet` hook.
const HTTP_HOOK_DURATION: Duration = Duration::from_millis(20);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum HookResult {
    /// The hook's duration and whether it succeeds.
    Completes(Duration, bool),
    /// The hook's process, on this exec channel, is blocked on a network call.
    Pending(u32),
}

/// Returns a container's lifecycle hook by name.
pub(super) fn hook<'a>(container: &'a Container, name: &str) -> Option<&'a Value> {
    container.other("lifecycle").map(|all| all.at(name)).filter(|hook| !hook.is_null())
}

impl PodWorker {
    /// Starts a container's postStart hook, if it has one.
    pub(super) fn begin_post_start(&mut self, at: usize, host: &mut NodeContext, out: &mut Out) {
        let spec = self.pod.spec.clone();
        let Some(hook) = hook(container_at(&spec, at), "postStart") else { return };
        let result = self.run_hook((at, hook), HOOK_TIMEOUT, host, out.now());
        let duration =
            if let HookResult::Completes(duration, _) = result { duration } else { HOOK_TIMEOUT };
        self.begin_step(WorkerStep::Hook(at, result), duration, out);
    }

    /// Runs a `sleep`, `httpGet` or `exec` hook.
    pub(super) fn run_hook(
        &mut self,
        (at, hook): (usize, &Value),
        limit: Duration,
        host: &mut NodeContext,
        now: Time,
    ) -> HookResult {
        let exec = hook.at_path(&["exec", "command"]);
        if let Some(secs) = hook.at_path(&["sleep", "seconds"]).as_int() {
            return HookResult::Completes(seconds(secs), true);
        }
        self.start_interpreting(host);
        if exec.is_null() {
            return HookResult::Completes(
                HTTP_HOOK_DURATION,
                self.run_http_hook((at, hook.at("httpGet")), host, now),
            );
        }
        let name = &self.about.containers[at];
        let args = images::listed(exec);
        match host.runtime.exec(self.uid(), name, &args, (now, limit)) {
            Ok((Foreseen::Ends(Outcome { takes: duration, code, .. }), _)) => {
                HookResult::Completes(duration, code == 0)
            }
            Ok((Foreseen::Late, _)) => HookResult::Completes(limit, false),
            Ok((Foreseen::Asks, channel)) => HookResult::Pending(channel),
            Err(_) => HookResult::Completes(Duration::ZERO, false),
        }
    }

    /// Runs an `httpGet` hook against the pod; any response is a success. A hook with an explicit
    /// `host` is assumed to succeed.
    fn run_http_hook(&self, (at, get): (usize, &Value), host: &mut NodeContext, now: Time) -> bool {
        let port = resolve_port(get.at("port"), container_at(&self.pod.spec, at));
        let Some(port) = port.filter(|_| get.at("host").text().is_empty()) else {
            return !get.at("host").text().is_empty();
        };
        let request = http_request(get);
        let response = host.runtime.with_interpreter(self.uid(), now, |inside, disks| {
            images::visit(&mut inside.any_view(disks)?, port, &request, "")
        });
        response.flatten().is_some()
    }

    /// Handles the end of a postStart hook, killing the container if it failed.
    pub(super) fn on_post_start_done(
        &mut self,
        at: usize,
        result: HookResult,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let succeeded = match result {
            HookResult::Completes(_, succeeded) => succeeded,
            HookResult::Pending(channel) => {
                self.hook_exit_code(channel, true, host, out) == Some(0)
            }
        };
        if succeeded {
            return;
        }
        let object = self.container_reference(at);
        let message = "PostStartHook failed";
        host.warning(out, &object, "FailedPostStartHook", message);
        self.set_waiting(at, "PostStartHookError", message.into(), Retry::Later, out);
        let grace = grace(self.pod.spec.termination_grace_period_seconds);
        if self.kill_container(at, grace, "FailedPostStartHook", host, out) {
            self.step = Some(WorkerStep::Kill(at));
        }
    }

    /// Checks whether hooks that were blocked on a network call have finished.
    pub(super) fn poll_hooks(&mut self, host: &mut NodeContext, out: &mut Out) {
        let now = out.now();
        if let Some(WorkerStep::Hook(at, HookResult::Pending(channel))) = self.step
            && let Some(code) = self.hook_exit_code(channel, false, host, out)
        {
            self.step =
                Some(WorkerStep::Hook(at, HookResult::Completes(Duration::ZERO, code == 0)));
            self.step_due = Some(now);
        }
        for at in 0..self.caches.len() {
            let Some(channel) = self.caches[at].pre_stop else { continue };
            let Some(code) = self.hook_exit_code(channel, false, host, out) else { continue };
            self.caches[at].pre_stop = None;
            if code != 0 {
                let object = self.container_reference(at);
                host.warning(out, &object, "FailedPreStopHook", "PreStopHook failed");
            }
            if let Some(kill_at) = self.caches[at].kill_at {
                self.caches[at].term_at = Some(now);
                let name = self.about.containers[at].clone();
                host.runtime.stop(self.uid(), &name, now, kill_at);
            }
        }
    }

    /// Returns the exit code of a hook's process, or `None` while it runs. `timed_out` kills a
    /// process that is still running.
    fn hook_exit_code(
        &self,
        channel: u32,
        timed_out: bool,
        host: &mut NodeContext,
        out: &Out,
    ) -> Option<i32> {
        let ended = host
            .runtime
            .with_interpreter(self.uid(), out.now(), |inside, _| inside.ended(channel, timed_out));
        ended.flatten().map(|(code, _)| code)
    }
}
