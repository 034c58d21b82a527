//! Container processes: drives the interpreter of a pod's programs and collects their exits and
//! termination messages.
//!
//! Models the processes behind containerd's tasks. Pods that mount shared disks are advanced
//! together.

use std::sync::Arc;

use super::{Ending, NOT_STARTED, Note, PodRuntime, Run, Runtime};
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_images::{Call, ContainerConfig, Disks, Foreseen, PodProcesses, Program, Serves};
use orrery_sim::{Duration, Time};
use orrery_userland::Input;

impl Runtime {
    /// Returns the pods whose programs are interpreted, and can therefore use memory and fill
    /// disks.
    pub fn entered(&self) -> impl Iterator<Item = Uid> {
        self.pods.iter().filter(|(_, pod)| pod.inside().is_some()).map(|(uid, _)| *uid)
    }
    /// Sets the termination reason and message of a container's latest instance.
    pub fn set_note(&mut self, pod: Uid, name: &str, note: Note) {
        if let Some(container) = self.pod_mut(pod).latest_mut(name) {
            container.note = note;
        }
    }

    /// Starts a container whose program is interpreted. Fails with the runtime's message if the
    /// program cannot be executed.
    pub fn start_inside(
        &mut self,
        pod: Uid,
        process_env: ContainerConfig,
        args: &[Str],
        input: &Input,
    ) -> Result<(), String> {
        let Self { pods, disks, .. } = self;
        let pod_runtime = Arc::make_mut(pods.entry_or(pod, Arc::default));
        let name = process_env.name.clone();
        let started = process_env.started;
        pod_runtime.has_shared_disks |=
            process_env.mounts.iter().any(|mount| Disks::is_shared(&mount.disk));
        pod_runtime.has_nfs_disks |=
            process_env.mounts.iter().any(|mount| disks.nfs_access(&mount.disk).is_some());
        let attempt = pod_runtime.latest(&name).map_or(0, |container| container.attempt);
        let inside = Arc::make_mut(pod_runtime.inside.get_or_insert_with(Arc::default));
        let launch = inside.begin(attempt, process_env, args, input, disks);
        let container = pod_runtime.latest_mut(&name);
        let Some(container) = container.filter(|container| container.exited().is_none()) else {
            return Ok(());
        };
        let inside = Program::inside().into();
        match (&launch, &mut container.run) {
            // A container that was already running switches to being interpreted.
            (Ok(()), Run::Running { program, .. }) => *program = inside,
            (Ok(()), run) => *run = Run::Running { started, program: inside, ending: None },
            (Err(error), _) => _ = self.fail_start(pod, &name, error, started),
        }
        self.with_interpreter(pod, started, |_, _| ());
        launch.map_err(|error| start_error(&error).to_string())
    }

    /// Records that runc could not start a container, and returns the runtime's message.
    pub(crate) fn fail_start(&mut self, pod: Uid, name: &str, error: &str, now: Time) -> String {
        let message = start_error(error);
        if let Some(container) = self.pod_mut(pod).latest_mut(name) {
            let ending = Ending { at: now, code: NOT_STARTED };
            container.run = Run::Exited { started: Time::default(), ending };
            container.note = Note { reason: "StartError", message: message.clone() };
        }
        message.to_string()
    }

    /// Advances a pod's interpreter to `now` and calls `act` on it. Returns `None` if the pod is
    /// not interpreted.
    pub fn with_interpreter<T>(
        &mut self,
        pod: Uid,
        now: Time,
        act: impl FnOnce(&mut PodProcesses, &mut Disks) -> T,
    ) -> Option<T> {
        let shares = self.pods.get(&pod)?.has_shared_disks && self.advance_sharing(pod, now);
        let Self { pods, disks, calls, .. } = self;
        let runtime = Arc::make_mut(pods.get_mut(&pod)?);
        let result = runtime.with_interpreter(now, shares, disks, act);
        calls.add(pod, runtime.take_calls());
        if runtime.inside.as_mut().is_some_and(|inside| Arc::make_mut(inside).take_new_demand()) {
            self.cpu_shares_expire = Time::default();
        }
        result
    }

    /// Advances the pods with shared disks other than `pod`, and returns whether there are any.
    fn advance_sharing(&mut self, pod: Uid, now: Time) -> bool {
        let others: Vec<Uid> = self.sharing().into_iter().filter(|uid| *uid != pod).collect();
        // One write notifies all of these pods, and each of them would advance all others again.
        let state = (now, self.disks.shared_version(), others.len());
        if self.sharing_advanced.replace(state) != Some(state) {
            for other in &others {
                let Some(runtime) = self.pods.get_mut(other).map(Arc::make_mut) else { continue };
                runtime.with_interpreter(now, true, &mut self.disks, |_, _| ());
                self.calls.add(*other, runtime.take_calls());
            }
        }
        !others.is_empty()
    }

    /// Runs a command in a container, and returns its predicted outcome and exec channel. A command
    /// that exceeds `limit` is killed; one that blocks on a network call keeps running. Fails if
    /// the command cannot be executed.
    pub fn exec(
        &mut self,
        pod: Uid,
        name: &str,
        args: &[Str],
        (now, limit): (Time, Duration),
    ) -> Result<(Foreseen, u32), String> {
        let run = self.with_interpreter(pod, now, |inside, disks| {
            let channel = inside.exec(name, args, (&Input::Null, false), disks)?;
            let outcome = inside.outcome(channel, limit, disks);
            match outcome {
                Foreseen::Ends(_) => inside.forget(channel),
                Foreseen::Late => inside.leave(channel),
                Foreseen::Asks => {}
            }
            Ok((outcome, channel))
        });
        run.unwrap_or_else(|| Err("container not found".to_owned()))
    }

    /// Returns the ports on which the pods of the host's network listen, except for one pod.
    pub fn host_ports(&self, except: Uid) -> Vec<u16> {
        let is_on_host =
            |pod: &PodRuntime| pod.sandbox.as_ref().is_some_and(|it| it.octet.is_none());
        let others = self.pods.iter().filter(|(uid, pod)| **uid != except && is_on_host(pod));
        others.flat_map(|(_, pod)| pod.ports()).collect()
    }

    /// Returns the pods that mount shared disks.
    pub fn sharing(&self) -> Vec<Uid> {
        self.pods.iter().filter(|(_, pod)| pod.has_shared_disks).map(|(uid, _)| *uid).collect()
    }

    /// Returns the next time at which a pod's programs may change a file or a response.
    pub fn next_change(&self, pod: Uid) -> Option<Time> {
        self.pod(pod)?.inside.as_ref()?.foresee(&self.disks, true)
    }
}

impl PodRuntime {
    /// Returns the interpreter of the pod's programs, if it has one.
    pub fn inside(&self) -> Option<&PodProcesses> {
        self.inside.as_deref()
    }

    /// Returns the ports on which the pod's programs listen, except for predicted unknown programs.
    pub fn ports(&self) -> Vec<u16> {
        let programs = self.containers.iter().filter_map(|container| container.program());
        let predicted = programs.flat_map(|program| match program.serves {
            Serves::Pages(ports) | Serves::Ports(ports) => ports,
            Serves::Nothing | Serves::Anything => &[],
        });
        predicted.copied().chain(self.inside.iter().flat_map(|inside| inside.ports())).collect()
    }

    fn with_interpreter<T>(
        &mut self,
        now: Time,
        shares: bool,
        disks: &mut Disks,
        act: impl FnOnce(&mut PodProcesses, &mut Disks) -> T,
    ) -> Option<T> {
        let inside = Arc::make_mut(self.inside.as_mut()?);
        inside.advance(now, disks);
        let result = act(inside, disks);
        let ended = inside.take_ended();
        self.next_event = inside.foresee(disks, shares || self.has_nfs_disks);
        for ended in ended {
            let Some(container) = self.latest_mut(&ended.name) else { continue };
            if let Run::Running { ending, .. } = &mut container.run {
                *ending = Some(Ending { at: ended.at, code: ended.end.code });
                let reason = if ended.end.is_oom_killed { "OOMKilled" } else { "" };
                container.note = Note { reason, message: ended.message };
            }
        }
        Some(result)
    }

    fn take_calls(&mut self) -> Vec<Call> {
        let has_some = |inside: &&mut Arc<PodProcesses>| inside.has_calls();
        let inside = self.inside.as_mut().filter(has_some);
        inside.map(|inside| Arc::make_mut(inside).take_calls()).unwrap_or_default()
    }

    /// Kills all interpreted processes of a container.
    pub(super) fn kill_processes(&mut self, name: &str) {
        if let Some(inside) = &mut self.inside {
            Arc::make_mut(inside).kill_container(name);
        }
    }

    pub(super) fn kill_all_processes(&mut self) {
        let names: Vec<Str> = self.containers.iter().map(|it| it.name.clone()).collect();
        for name in names {
            self.kill_processes(&name);
        }
        self.next_event = None;
    }
}

/// Formats the status message of a container that could not be started.
pub(crate) fn start_error(error: &str) -> Str {
    format!(
        "failed to create containerd task: failed to create shim task: OCI runtime create failed: \
         runc create failed: unable to start container process: {error}"
    )
    .into()
}
