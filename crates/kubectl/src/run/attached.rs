//! `kubectl run` with `--attach` or `-i`: streams the pod's output, exits with its exit code and,
//! with `--rm`, deletes it.
//!
//! Models kubectl/pkg/cmd/run/run.go, from the creation of the pod onward. Invariant: with `--rm`,
//! once all objects are created they are deleted, whatever fails afterward.

use crate::create::generator;
use crate::error::Error;
use crate::exec::{self, Told};
use crate::flags::Flags;
use crate::manifests::unborn;
use crate::output;
use crate::script::{Ctx, Env, Flow, How, Next, Stop};
use crate::{attach, delete, until};
use orrery_api::rpc::{Call, DeleteOptions};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Str, Value, quote};
use orrery_sim::Duration;

/// The state of an attached `kubectl run`.
#[derive(Clone, Debug)]
pub struct Attached {
    /// The objects to create: the pod, then the Service if `--expose` is set.
    objects: Vec<(Resource, Value)>,
    pod: Key,
    restart_policy: Str,
    patience: Duration,
    how: attach::How,
    /// If true, kubectl exits after detaching without waiting for the pod to terminate.
    leaves: bool,
    removes: bool,
    stage: Stage,
}

#[derive(Clone, Debug)]
enum Stage {
    Create,
    Attach,
    /// Streaming output. The flag is true once anything has been printed.
    Follow(attach::Attached, bool),
    End,
    /// Cleaning up. Holds the final stderr message and the exit code.
    Remove(Result<(String, i32), Error>),
}

/// The last stage of a successful run.
const WELL: Stage = Stage::Remove(Ok((String::new(), 0)));

impl Attached {
    /// Returns a task that creates `objects` and attaches to the first, which is the pod.
    pub fn new(flags: &Flags, env: &Env, objects: Vec<(Resource, Value)>) -> Self {
        let pod = &objects[0].1;
        let name = pod.at_path(&["metadata", "name"]).text();
        Self {
            pod: Key::new(env.globals.namespace.as_str(), name),
            restart_policy: pod.at_path(&["spec", "restartPolicy"]).text().into(),
            patience: flags.duration("pod-running-timeout"),
            how: attach::How::of(flags),
            leaves: flags.is_on("leave-stdin-open"),
            removes: flags.is_on("rm"),
            objects,
            stage: Stage::Create,
        }
    }

    /// Runs the current stage.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let outcome = match self.stage.clone() {
            Stage::Create => return self.create(ctx),
            Stage::Attach => self.attach(ctx),
            Stage::Follow(to, has_printed) => self.follow(ctx, to, has_printed),
            Stage::End => self.end(ctx),
            Stage::Remove(end) => return self.remove(ctx, end),
        };
        self.stage = match outcome {
            Err(Stop::Failed(error)) => Stage::Remove(Err(error)),
            outcome => outcome?,
        };
        Ok(Next::Again)
    }

    fn create(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        for (resource, value) in &self.objects {
            let mut value = generator::typed(*resource, value.clone());
            *value.entry_path(&["metadata", "namespace"]) = self.pod.namespace().into();
            let (resource, namespace) = (*resource, self.pod.namespace().into());
            ctx.ask(Call::Create { resource, namespace, body: unborn(value) }, How::default())??;
            if resource != Resource::PODS {
                ctx.say(output::named(resource, &self.pod).with(" created"));
            }
        }
        self.stage = Stage::Attach;
        Ok(Next::Again)
    }

    /// Waits until the pod is ready or has terminated, then attaches or falls back to its logs.
    /// Models handleAttachPod.
    fn attach(&self, ctx: &mut Ctx<'_>) -> Flow<Stage> {
        let runs = |pod: &Pod| pod.status.phase == "Running" && pod.is_ready();
        let object = self.wait(ctx, &|pod| pod.is_terminal() || runs(pod))?;
        let container: Str = self.pod.name().into();
        if !object.get().is_none_or(Pod::is_terminal) {
            match self.how.attach(ctx, &object, container.clone())? {
                Ok(to) => return Ok(Stage::Follow(to, false)),
                Err(error) => ctx.complain(format!(
                    "warning: couldn't attach to pod/{container}, falling back to streaming logs: \
                     {}",
                    error.message()
                )),
            }
        }
        attach::recall(ctx, &self.pod, container)?;
        Ok(Stage::End)
    }

    /// Streams the pod's output.
    ///
    /// A pod that exits right after the attach may have printed everything before it. Real kubectl
    /// then shows either the logs or nothing, depending on a race of milliseconds; the simulation
    /// always shows the logs.
    fn follow(&self, ctx: &mut Ctx<'_>, to: attach::Attached, has_printed: bool) -> Flow<Stage> {
        match exec::listen(ctx)? {
            Told::Text => return Ok(Stage::Follow(to, true)),
            Told::Nothing => return Ok(Stage::Follow(to, has_printed)),
            Told::End(_) if has_printed => to.end(ctx),
            Told::End(_) => attach::recall(ctx, &self.pod, self.pod.name().into())?,
        }
        Ok(Stage::End)
    }

    /// Waits for the pod to terminate, unless it always restarts or stdin is left open, and
    /// determines the exit code.
    fn end(&self, ctx: &mut Ctx<'_>) -> Flow<Stage> {
        if self.leaves || self.restart_policy == "Always" {
            return Ok(WELL);
        }
        // With `OnFailure`, a failed pod restarts, so only success is final.
        let is_met = |pod: &Pod| match pod.status.phase.as_str() {
            "Succeeded" => true,
            "Failed" => self.restart_policy == "Never",
            _ => false,
        };
        let object = self.wait(ctx, &is_met)?;
        let Some(pod) = object.get::<Pod>() else { return Ok(WELL) };
        if pod.status.phase == "Succeeded" {
            return Ok(WELL);
        }
        let name = format!("{}/{}", self.pod.namespace(), self.pod.name());
        let container = pod.status.container_statuses.first();
        let end = container.and_then(|container| container.state.terminated.as_ref());
        let Some(end) = end.filter(|end| end.exit_code != 0) else {
            return Err(Error::plain(format!("pod {name} failed with unknown exit code")).into());
        };
        let text = format!("pod {name} terminated ({})\n{}", end.reason, end.message);
        Ok(Stage::Remove(Ok((text.trim_end().to_owned(), end.exit_code))))
    }

    fn wait(&self, ctx: &mut Ctx<'_>, is_met: &dyn Fn(&Pod) -> bool) -> Flow<Object> {
        let until = ctx.now() + self.patience;
        let is_met = |object: Option<&Object>| match object.and_then(Object::get) {
            Some(pod) => Ok(is_met(pod)),
            None => Err(Error::plain("pods \"\" not found")),
        };
        let found = until::wait(ctx, Resource::PODS, &self.pod, until, &is_met)??.flatten();
        found.ok_or_else(|| Error::plain("timed out waiting for the condition").into())
    }

    /// Deletes the created objects if `--rm` is set, then exits. Models removeCreatedObjects.
    fn remove(&self, ctx: &mut Ctx<'_>, end: Result<(String, i32), Error>) -> Flow<Next> {
        for (resource, _) in self.objects.iter().filter(|_| self.removes) {
            let (resource, key) = (*resource, self.pod.clone());
            let call = Call::Delete { resource, key, options: DeleteOptions::default() };
            match ctx.ask(call, How::default())? {
                Err(error) if error.is_not_found() => {}
                Err(error) => return Err(error.into()),
                Ok(_) if self.how.quiet => {}
                Ok(_) => {
                    let (kind, name) = (resource.info().singular, quote(self.pod.name()));
                    ctx.say(format!("{kind} {name} deleted{}", delete::place(&self.pod)));
                }
            }
        }
        let (text, code) = end?;
        if !text.is_empty() {
            ctx.complain(text);
        }
        Ok(Next::Exit(code))
    }
}
