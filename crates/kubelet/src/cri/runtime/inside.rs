//! Container processes: drives the interpreter of a pod's programs and collects their exits and
//! termination messages.
//!
//! Models the processes behind containerd's tasks. Pods that mount shared disks are advanced
//! together.

use std::sync::Arc;

use super::{Ending, NOT_STARTED, Note, PodRuntime, Run, Runtime};
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_programs::Input;
use orrery_sim::{Duration, Time};
use orrery_workload::{Call, Disks, Foreseen, Inside, Program, Scene};

impl Runtime {
    /// Returns the pods whose programs are interpreted, and can therefore use memory and fill
    /// disks.
    pub fn entered(&self) -> impl Iterator<Item = Uid> {
        self.pods.iter().filter(|(_, pod)| pod.inside().is_some()).map(|(uid, _)| *uid)
    }
    /// Sets the termination reason and message of a container's latest instance.
    pub fn leave(&mut self, pod: Uid, name: &str, note: Note) {
        if let Some(container) = self.pod_mut(pod).latest_mut(name) {
            container.note = note;
        }
    }

    /// Starts a container whose program is interpreted. Fails with the runtime's message if the
    /// program cannot be executed.
    pub fn start_inside(
        &mut self,
        pod: Uid,
        scene: Scene,
        words: &[Str],
        input: &Input,
    ) -> Result<(), String> {
        let Self { pods, disks, .. } = self;
        let pod_runtime = Arc::make_mut(pods.entry_or(pod, Arc::default));
        let (name, started) = (scene.name.clone(), scene.started);
        pod_runtime.shares |= scene.mounts.iter().any(|mount| Disks::is_shared(&mount.disk));
        let attempt = pod_runtime.latest(&name).map_or(0, |container| container.attempt);
        let inside = Arc::make_mut(pod_runtime.inside.get_or_insert_with(Arc::default));
        let begun = inside.begin(attempt, scene, words, input, disks);
        let container = pod_runtime.latest_mut(&name);
        let Some(container) = container.filter(|container| container.exited().is_none()) else {
            return Ok(());
        };
        let inside = Program::inside().into();
        match (&begun, &mut container.run) {
            // A container that was already running switches to being interpreted.
            (Ok(()), Run::Running { program, .. }) => *program = inside,
            (Ok(()), run) => *run = Run::Running { started, program: inside, ending: None },
            (Err(why), run) => {
                let ending = Ending { at: started, code: NOT_STARTED };
                *run = Run::Exited { started: Time::default(), ending };
                container.note = Note { reason: "StartError", message: not_started(why) };
            }
        }
        self.within(pod, started, |_, _| ());
        begun.map_err(|why| not_started(&why).to_string())
    }

    /// Advances a pod's interpreter to `now` and calls `act` on it. Returns `None` if the pod is
    /// not interpreted.
    pub fn within<T>(
        &mut self,
        pod: Uid,
        now: Time,
        act: impl FnOnce(&mut Inside, &mut Disks) -> T,
    ) -> Option<T> {
        let Self { pods, disks, calls, .. } = self;
        let mut shares = false;
        if pods.get(&pod)?.shares {
            let others = pods.iter().filter(|(uid, other)| **uid != pod && other.shares);
            let others: Vec<Uid> = others.map(|(uid, _)| *uid).collect();
            shares = !others.is_empty();
            for other in others {
                if let Some(runtime) = pods.get_mut(&other) {
                    let runtime = Arc::make_mut(runtime);
                    runtime.within(now, shares, disks, |_, _| ());
                    calls.add(other, runtime.take_calls());
                }
            }
        }
        let runtime = Arc::make_mut(pods.get_mut(&pod)?);
        let answer = runtime.within(now, shares, disks, act);
        calls.add(pod, runtime.take_calls());
        answer
    }

    /// Runs a command in a container, and returns its predicted outcome and exec channel. A command
    /// that exceeds `limit` is killed; one that blocks on a network call keeps running. Fails if
    /// the command cannot be executed.
    pub fn exec(
        &mut self,
        pod: Uid,
        name: &str,
        words: &[Str],
        (now, limit): (Time, Duration),
    ) -> Result<(Foreseen, u32), String> {
        let run = self.within(pod, now, |inside, disks| {
            let channel = inside.exec(name, words, (&Input::Nothing, false), disks)?;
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

    /// Returns the pods that mount shared disks.
    pub fn sharing(&self) -> Vec<Uid> {
        self.pods.iter().filter(|(_, pod)| pod.shares).map(|(uid, _)| *uid).collect()
    }

    /// Returns the next time at which a pod's programs may change a file or a response.
    pub fn next_change(&self, pod: Uid) -> Option<Time> {
        self.pod(pod)?.inside.as_ref()?.foresee(&self.disks, true)
    }
}

impl PodRuntime {
    /// Returns the interpreter of the pod's programs, if it has one.
    pub fn inside(&self) -> Option<&Inside> {
        self.inside.as_deref()
    }

    fn within<T>(
        &mut self,
        now: Time,
        shares: bool,
        disks: &mut Disks,
        act: impl FnOnce(&mut Inside, &mut Disks) -> T,
    ) -> Option<T> {
        let inside = Arc::make_mut(self.inside.as_mut()?);
        inside.advance(now, disks);
        let answer = act(inside, disks);
        let ended = inside.take_ended();
        self.foreseen = inside.foresee(disks, shares);
        for ended in ended {
            let Some(container) = self.latest_mut(&ended.name) else { continue };
            if let Run::Running { ending, .. } = &mut container.run {
                *ending = Some(Ending { at: ended.at, code: ended.end.code });
                let reason = if ended.end.is_starved { "OOMKilled" } else { "" };
                container.note = Note { reason, message: ended.message };
            }
        }
        Some(answer)
    }

    fn take_calls(&mut self) -> Vec<Call> {
        let has_some = |inside: &&mut Arc<Inside>| inside.has_calls();
        let inside = self.inside.as_mut().filter(has_some);
        inside.map(|inside| Arc::make_mut(inside).take_calls()).unwrap_or_default()
    }

    /// Kills all interpreted processes of a container.
    pub(super) fn cut(&mut self, name: &str) {
        if let Some(inside) = &mut self.inside {
            Arc::make_mut(inside).cut(name);
        }
    }

    pub(super) fn cut_all(&mut self) {
        let names: Vec<Str> = self.containers.iter().map(|it| it.name.clone()).collect();
        for name in names {
            self.cut(&name);
        }
        self.foreseen = None;
    }
}

/// Formats the status message of a container that could not be started.
fn not_started(why: &str) -> Str {
    format!(
        "failed to create containerd task: failed to create shim task: OCI runtime create failed: \
         runc create failed: unable to start container process: {why}"
    )
    .into()
}
