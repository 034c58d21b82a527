//! `kubectl run` with `--attach` or `-i`: streams the pod's output, exits with its exit code and,
//! with `--rm`, deletes it.
//!
//! Models kubectl/pkg/cmd/run/run.go, from the creation of the pod onward. Invariant: with `--rm`,
//! once all objects are created they are deleted, whatever fails afterward.

use crate::create::generator;
use crate::error::Error;
use crate::exec::{self, StreamEvent};
use crate::flags::Flags;
use crate::manifests::create_body;
use crate::output;
use crate::step::{CommandEnv, Ctx, Flow, Next, RequestOptions, Stop};
use crate::{attach, delete, until};
use orrery_api::rpc::{Call, DeleteOptions};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Str, Value, quote};
use orrery_sim::Duration;

/// The state of an attached `kubectl run`.
#[derive(Clone, Debug)]
pub struct AttachedRun {
    /// The objects to create: the pod, then the Service if `--expose` is set.
    objects: Vec<(Resource, Value)>,
    pod: Key,
    restart_policy: Str,
    pod_running_timeout: Duration,
    attach_options: attach::AttachOptions,
    /// If true, kubectl exits after detaching without waiting for the pod to terminate.
    leave_stdin_open: bool,
    remove_on_exit: bool,
    stage: RunStage,
}

#[derive(Clone, Debug)]
enum RunStage {
    Create,
    Attach,
    /// Streaming output. The flag is true once anything has been printed.
    Stream(attach::AttachSession, bool),
    WaitForExit,
    /// Cleaning up. Holds the final stderr message and the exit code.
    Remove(Result<(String, i32), Error>),
}

/// The last stage of a successful run.
const SUCCESS: RunStage = RunStage::Remove(Ok((String::new(), 0)));

impl AttachedRun {
    /// Returns a task that creates `objects` and attaches to the first, which is the pod.
    pub fn new(flags: &Flags, env: &CommandEnv, objects: Vec<(Resource, Value)>) -> Self {
        let pod = &objects[0].1;
        let name = pod.at_path(&["metadata", "name"]).text();
        Self {
            pod: Key::new(env.globals.namespace.as_str(), name),
            restart_policy: pod.at_path(&["spec", "restartPolicy"]).text().into(),
            pod_running_timeout: flags.duration("pod-running-timeout"),
            attach_options: attach::AttachOptions::of(flags),
            leave_stdin_open: flags.is_on("leave-stdin-open"),
            remove_on_exit: flags.is_on("rm"),
            objects,
            stage: RunStage::Create,
        }
    }

    /// Runs the current stage.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let outcome = match self.stage.clone() {
            RunStage::Create => return self.create(ctx),
            RunStage::Attach => self.attach(ctx),
            RunStage::Stream(session, has_printed) => {
                self.stream_pod_output(ctx, session, has_printed)
            }
            RunStage::WaitForExit => self.wait_for_exit(ctx),
            RunStage::Remove(result) => return self.remove(ctx, result),
        };
        self.stage = match outcome {
            Err(Stop::Failed(error)) => RunStage::Remove(Err(error)),
            outcome => outcome?,
        };
        Ok(Next::Again)
    }

    fn create(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        for (resource, value) in &self.objects {
            let mut value = generator::with_type_meta(*resource, value.clone());
            *value.entry_path(&["metadata", "namespace"]) = self.pod.namespace().into();
            let resource = *resource;
            let namespace = self.pod.namespace().into();
            ctx.request(
                Call::Create { resource, namespace, body: create_body(value) },
                RequestOptions::default(),
            )??;
            if resource != Resource::PODS {
                ctx.println(output::name_link(resource, &self.pod).with(" created"));
            }
        }
        self.stage = RunStage::Attach;
        Ok(Next::Again)
    }

    /// Waits until the pod is ready or has terminated, then attaches or falls back to its logs.
    /// Models handleAttachPod.
    fn attach(&self, ctx: &mut Ctx<'_>) -> Flow<RunStage> {
        let is_running = |pod: &Pod| pod.status.phase == "Running" && pod.is_ready();
        let object = self.wait_for_pod(ctx, &|pod| pod.is_terminal() || is_running(pod))?;
        let container: Str = self.pod.name().into();
        if !object.get().is_none_or(Pod::is_terminal) {
            match self.attach_options.attach(ctx, &object, container.clone())? {
                Ok(session) => return Ok(RunStage::Stream(session, false)),
                Err(error) => ctx.eprintln(format!(
                    "warning: couldn't attach to pod/{container}, falling back to streaming logs: \
                     {}",
                    error.message().as_str()
                )),
            }
        }
        attach::print_logs(ctx, &self.pod, container)?;
        Ok(RunStage::WaitForExit)
    }

    /// Streams the pod's output.
    ///
    /// A pod that exits right after the attach may have printed everything before it. Real kubectl
    /// then shows either the logs or nothing, depending on a race of milliseconds; the simulation
    /// always shows the logs.
    fn stream_pod_output(
        &self,
        ctx: &mut Ctx<'_>,
        session: attach::AttachSession,
        has_printed: bool,
    ) -> Flow<RunStage> {
        match exec::read_stream(ctx)? {
            StreamEvent::Output => return Ok(RunStage::Stream(session, true)),
            StreamEvent::Idle => return Ok(RunStage::Stream(session, has_printed)),
            StreamEvent::Exited(_) if has_printed => session.end(ctx),
            StreamEvent::Exited(_) => attach::print_logs(ctx, &self.pod, self.pod.name().into())?,
        }
        Ok(RunStage::WaitForExit)
    }

    /// Waits for the pod to terminate, unless it always restarts or stdin is left open, and
    /// determines the exit code.
    fn wait_for_exit(&self, ctx: &mut Ctx<'_>) -> Flow<RunStage> {
        if self.leave_stdin_open || self.restart_policy == "Always" {
            return Ok(SUCCESS);
        }
        // With `OnFailure`, a failed pod restarts, so only success is final.
        let condition = |pod: &Pod| match pod.status.phase.as_str() {
            "Succeeded" => true,
            "Failed" => self.restart_policy == "Never",
            _ => false,
        };
        let object = self.wait_for_pod(ctx, &condition)?;
        let Some(pod) = object.get::<Pod>() else { return Ok(SUCCESS) };
        if pod.status.phase == "Succeeded" {
            return Ok(SUCCESS);
        }
        let name = format!("{}/{}", self.pod.namespace(), self.pod.name());
        let container = pod.status.container_statuses.first();
        let terminated = container.and_then(|container| container.state.terminated.as_ref());
        let Some(terminated) = terminated.filter(|terminated| terminated.exit_code != 0) else {
            return Err(Error::plain(format!("pod {name} failed with unknown exit code")).into());
        };
        let text = format!("pod {name} terminated ({})\n{}", terminated.reason, terminated.message);
        Ok(RunStage::Remove(Ok((text.trim_end().to_owned(), terminated.exit_code))))
    }

    fn wait_for_pod(&self, ctx: &mut Ctx<'_>, condition: &dyn Fn(&Pod) -> bool) -> Flow<Object> {
        let deadline = ctx.now() + self.pod_running_timeout;
        let condition = |object: Option<&Object>| match object.and_then(Object::get) {
            Some(pod) => Ok(condition(pod)),
            None => Err(Error::plain("pods \"\" not found")),
        };
        let found = until::wait(ctx, Resource::PODS, &self.pod, deadline, &condition)??.flatten();
        found.ok_or_else(|| Error::plain("timed out waiting for the condition").into())
    }

    /// Deletes the created objects if `--rm` is set, then exits. Models removeCreatedObjects.
    fn remove(&self, ctx: &mut Ctx<'_>, result: Result<(String, i32), Error>) -> Flow<Next> {
        for (resource, _) in self.objects.iter().filter(|_| self.remove_on_exit) {
            let resource = *resource;
            let key = self.pod.clone();
            let call = Call::Delete { resource, key, options: DeleteOptions::default() };
            match ctx.request(call, RequestOptions::default())? {
                Err(error) if error.is_not_found() => {}
                Err(error) => return Err(error.into()),
                Ok(_) if self.attach_options.quiet => {}
                Ok(_) => {
                    let kind = resource.info().singular;
                    let name = quote(self.pod.name());
                    ctx.println(format!(
                        "{kind} {name} deleted{}",
                        delete::namespace_suffix(&self.pod)
                    ));
                }
            }
        }
        let (text, code) = result?;
        if !text.is_empty() {
            ctx.eprintln(text);
        }
        Ok(Next::Exit(code))
    }
}
