//! Container lifecycle hooks: postStart and preStop.
//!
//! Models pkg/kubelet/lifecycle/handlers.go. The result of a hook that stays within its pod is
//! computed up front; a hook that makes network calls is awaited.

use super::container::port_named;
use super::host::{Host, Out};
use super::pass::Retry;
use super::text::seconds;
use super::worker::{PodWorker, Step, grace, nth};
use orrery_api::types::Container;
use orrery_api::{HttpRequest, Value};
use orrery_sim::{Duration, Time};
use orrery_workload::{self as workload, Foreseen, Outcome};

/// The timeout of a hook that has no other deadline.
pub(super) const LONGEST: Duration = Duration::from_secs(3600);
/// The duration of an `httpGet` hook.
const HTTP: Duration = Duration::from_millis(20);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Hooked {
    /// The hook's duration and whether it succeeds.
    Takes(Duration, bool),
    /// The hook's process, on this exec channel, is blocked on a network call.
    Asks(u32),
}

/// Returns a container's lifecycle hook by name.
pub(super) fn hook<'a>(container: &'a Container, name: &str) -> Option<&'a Value> {
    container.other("lifecycle").map(|all| all.at(name)).filter(|hook| !hook.is_null())
}

impl PodWorker {
    /// Starts a container's postStart hook, if it has one.
    pub(super) fn begin_hook(&mut self, at: usize, host: &mut Host, out: &mut Out) {
        let spec = self.pod.spec.clone();
        let Some(hook) = hook(nth(&spec, at), "postStart") else { return };
        let hooked = self.run_hook((at, hook), LONGEST, host, out.now());
        let takes = if let Hooked::Takes(takes, _) = hooked { takes } else { LONGEST };
        self.take(Step::Hook(at, hooked), takes, out);
    }

    /// Runs a `sleep`, `httpGet` or `exec` hook.
    pub(super) fn run_hook(
        &mut self,
        (at, hook): (usize, &Value),
        limit: Duration,
        host: &mut Host,
        now: Time,
    ) -> Hooked {
        let exec = hook.at_path(&["exec", "command"]);
        if let Some(secs) = hook.at_path(&["sleep", "seconds"]).as_int() {
            return Hooked::Takes(seconds(secs), true);
        }
        self.enter(host);
        if exec.is_null() {
            return Hooked::Takes(HTTP, self.visit_own((at, hook.at("httpGet")), host, now));
        }
        let (name, words) = (&self.about.containers[at], workload::listed(exec));
        match host.runtime.exec(self.uid(), name, &words, (now, limit)) {
            Ok((Foreseen::Ends(Outcome { takes, code, .. }), _)) => Hooked::Takes(takes, code == 0),
            Ok((Foreseen::Late, _)) => Hooked::Takes(limit, false),
            Ok((Foreseen::Asks, channel)) => Hooked::Asks(channel),
            Err(_) => Hooked::Takes(Duration::ZERO, false),
        }
    }

    /// Runs an `httpGet` hook against the pod; any response is a success. A hook with an explicit
    /// `host` is assumed to succeed.
    fn visit_own(&self, (at, get): (usize, &Value), host: &mut Host, now: Time) -> bool {
        let port = port_named(get.at("port"), nth(&self.pod.spec, at));
        let Some(port) = port.filter(|_| get.at("host").text().is_empty()) else {
            return !get.at("host").text().is_empty();
        };
        let request = HttpRequest::get(match get.at("path").text() {
            "" => "/",
            path => path,
        });
        let answer = host.runtime.within(self.uid(), now, |inside, disks| {
            workload::visit(&mut inside.look(disks)?, port, &request, "")
        });
        answer.flatten().is_some()
    }

    /// Handles the end of a postStart hook, killing the container if it failed.
    pub(super) fn on_hook(&mut self, at: usize, hooked: Hooked, host: &mut Host, out: &mut Out) {
        let is_good = match hooked {
            Hooked::Takes(_, is_good) => is_good,
            Hooked::Asks(channel) => self.hook_end(channel, true, host, out) == Some(0),
        };
        if is_good {
            return;
        }
        let (object, message) = (self.container_reference(at), "PostStartHook failed");
        host.warning(out, &object, "FailedPostStartHook", message);
        self.note_waiting(at, "PostStartHookError", message.into(), Retry::Later, out);
        let grace = grace(self.pod.spec.termination_grace_period_seconds);
        if self.kill(at, grace, "FailedPostStartHook", host, out) {
            self.step = Some(Step::Kill(at));
        }
    }

    /// Checks whether hooks that were blocked on a network call have finished.
    pub(super) fn look_at_hooks(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        if let Some(Step::Hook(at, Hooked::Asks(channel))) = self.step
            && let Some(code) = self.hook_end(channel, false, host, out)
        {
            self.step = Some(Step::Hook(at, Hooked::Takes(Duration::ZERO, code == 0)));
            self.step_due = Some(now);
        }
        for at in 0..self.memory.len() {
            let Some(channel) = self.memory[at].pre_stop else { continue };
            let Some(code) = self.hook_end(channel, false, host, out) else { continue };
            self.memory[at].pre_stop = None;
            if code != 0 {
                let object = self.container_reference(at);
                host.warning(out, &object, "FailedPreStopHook", "PreStopHook failed");
            }
            if let Some(kill_at) = self.memory[at].kill_at {
                self.memory[at].term_at = Some(now);
                let name = self.about.containers[at].clone();
                host.runtime.stop(self.uid(), &name, now, kill_at);
            }
        }
    }

    /// Returns the exit code of a hook's process, or `None` while it runs. `timed_out` kills a
    /// process that is still running.
    fn hook_end(&self, channel: u32, is_late: bool, host: &mut Host, out: &Out) -> Option<i32> {
        let ended =
            host.runtime.within(self.uid(), out.now(), |inside, _| inside.ended(channel, is_late));
        ended.flatten().map(|(code, _)| code)
    }
}
