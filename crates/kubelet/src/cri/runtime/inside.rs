//! What goes on in the containers of a pod, as far as its kubelet has to know: when they end, and
//! what they leave behind.
//!
//! Models the processes behind containerd's tasks. Pods that see the same disks are gone through
//! together.

use std::sync::Arc;

use super::{Ending, NOT_STARTED, Note, PodRuntime, Run, Runtime};
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_programs::Input;
use orrery_sim::{Duration, Time};
use orrery_workload::{Call, Disks, Foreseen, Inside, Program, Scene};

impl Runtime {
    /// The pods in which programs really run, and so can take memory and fill disks.
    pub fn entered(&self) -> impl Iterator<Item = Uid> {
        self.pods.iter().filter(|(_, pod)| pod.inside().is_some()).map(|(uid, _)| *uid)
    }
    /// The run of a container leaves this behind.
    pub fn leave(&mut self, pod: Uid, name: &str, note: Note) {
        if let Some(container) = self.pod_mut(pod).latest_mut(name) {
            container.note = note;
        }
    }

    /// Starts a container of which is found out what it does by running it. An error is why
    /// it cannot run.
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
            // Somebody has begun to look into it.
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

    /// Does something in the containers of a pod, after all that has happened there by `now`;
    /// nothing if nobody has had to look into them yet.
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

    /// Runs a program beside the first of a container: what will come of it, and its channel. One
    /// that takes longer than `limit` is killed; one that asks something of others runs on. An
    /// error is why it cannot run.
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

    /// The pods that may see what others write.
    pub fn sharing(&self) -> Vec<Uid> {
        self.pods.iter().filter(|(_, pod)| pod.shares).map(|(uid, _)| *uid).collect()
    }

    /// When what a pod's containers do may change a file or an answer next.
    pub fn next_change(&self, pod: Uid) -> Option<Time> {
        self.pod(pod)?.inside.as_ref()?.foresee(&self.disks, true)
    }
}

impl PodRuntime {
    /// What goes on in its containers, if anybody has had to know.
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

    /// Nothing goes on in a container any longer.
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

/// What the status says of a container that could not be started.
fn not_started(why: &str) -> Str {
    format!(
        "failed to create containerd task: failed to create shim task: OCI runtime create failed: \
         runc create failed: unable to start container process: {why}"
    )
    .into()
}
