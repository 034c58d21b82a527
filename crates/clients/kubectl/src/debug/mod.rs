//! `kubectl debug`: adds an ephemeral container to a running pod, creates a modified copy of a pod,
//! or creates a debug pod on a node.
//!
//! Models kubectl/pkg/cmd/debug/debug.go. `profile` sets the container's privileges. Invariant: the
//! only change to a running pod is an added container.

mod profile;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::exec::{self, StreamEvent};
use super::flags::{Flag, FlagKind};
use super::resources::{self, FindOptions};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::walk::Walk;
use super::{attach, until};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Payload};
use orrery_api::{Connect, Key, LogOptions, Object, Resource, Str, Value, names, patch, quote};
use orrery_sim::{Duration, Fingerprint, Rng, declined};
use profile::{DebugStyle, Profile};

pub const COMMAND: Subcommand = Subcommand {
    path: "debug",
    usage: "(POD | TYPE[[.VERSION].GROUP]/NAME) [ -- COMMAND [args...] ]",
    about: "Run a debugging container in a pod or on a node",
    flags: &[&[
        Flag::switch("arguments-only", "Pass what follows `--` as args, not as the command."),
        Flag::switch("attach", "Wait for the container and attach."),
        Flag::text("container", "The name of the new container.").short('c'),
        Flag::text("copy-to", "The name of a copy of the pod, which is changed instead."),
        Flag::text("custom", "A file with more fields of the container."),
        Flag::text("env", "Variables of the container.").kind(FlagKind::Repeated),
        Flag::text("filename", "The file that names the object.").short('f').kind(FlagKind::List),
        Flag::text("image", "The image of the container."),
        Flag::text("image-pull-policy", "When to pull the image."),
        Flag::switch("keep-annotations", "Keep the annotations in the copy."),
        Flag::switch("keep-init-containers", "Keep the init containers in the copy.")
            .default("true"),
        Flag::switch("keep-labels", "Keep the labels in the copy."),
        Flag::switch("keep-liveness", "Keep the liveness probes in the copy."),
        Flag::switch("keep-readiness", "Keep the readiness probes in the copy."),
        Flag::switch("keep-startup", "Keep the startup probes in the copy."),
        Flag::text("profile", "The debugging profile, which sets privileges.").default("general"),
        Flag::switch("quiet", "Suppress informational messages.").short('q'),
        Flag::switch("replace", "Delete the pod when it has been copied."),
        Flag::switch("same-node", "Put the copy onto the same node."),
        Flag::text("set-image", "Images of the copy, as container=image.").kind(FlagKind::List),
        Flag::switch("share-processes", "Share the process namespace in the copy.").default("true"),
        Flag::switch("stdin", "Pass stdin to the container.").short('i'),
        Flag::text("target", "The container whose process namespace to join."),
        Flag::switch("tty", "Stdin is a terminal.").short('t'),
    ]],
    required: &[],
    start,
};

/// The state of a running `kubectl debug`.
#[derive(Clone, Debug)]
pub struct Debug {
    walk: Walk,
    invocation: Box<Invocation>,
    profile: Profile,
    /// The arguments after `--`.
    command: Vec<String>,
    should_attach: bool,
    /// The pod and container to attach to next.
    pending_attach: Option<(Key, Str)>,
    /// The current attach session.
    session: Option<attach::AttachSession>,
    /// The pod and container of that session, until it has shown some output.
    silent_container: Option<(Key, Str)>,
}

/// Maximum time to wait for the container to start. Upstream waits indefinitely.
const START_TIMEOUT: Duration = Duration::from_secs(24 * 60 * 60);

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let profile = Profile::from_name(flags.text("profile"))?;
    if flags.is_given("custom") {
        let text = declined!("--custom is not part of this simulation; --profile is");
        return Err(Error::plain(text));
    }
    let before = invocation.args_before_dash.unwrap_or(invocation.args.len());
    let (names, command) = invocation.args.split_at(before);
    validate(invocation, names, command)?;
    let mut target_invocation = invocation.clone();
    let qualify = |name: &String| match name.contains('/') {
        true => name.clone(),
        false => format!("pods/{name}"),
    };
    target_invocation.args = names.iter().map(qualify).collect();
    let walk = Walk::of(resources::find(&target_invocation, env, FindOptions::default())?);
    let should_attach = match flags.is_given("attach") {
        true => flags.is_on("attach"),
        false => flags.is_on("stdin"),
    };
    Ok(Task::from(Debug {
        walk,
        invocation: Box::new(invocation.clone()),
        profile,
        command: command.to_vec(),
        should_attach,
        pending_attach: None,
        session: None,
        silent_container: None,
    }))
}

/// Validates the flags. Models Validate.
fn validate(invocation: &Invocation, names: &[String], command: &[String]) -> Result<(), Error> {
    let flags = &invocation.flags;
    let has = |name: &str| !flags.text(name).is_empty();
    let fail = |text: &str| Err(Error::plain(text));
    if flags.is_given("attach") && flags.is_on("attach") && !has("image") && !has("container") {
        return fail(
            "you must specify --container or create a new container using --image in order to \
             attach.",
        );
    }
    let has_set_image = !flags.list("set-image").is_empty();
    match has("copy-to") {
        true if !has("image") && !has_set_image && command.is_empty() => {
            return fail("you must specify --image, --set-image or command arguments.");
        }
        true if !command.is_empty() && !has("container") && !has("image") => {
            return fail(
                "you must specify an existing container or a new image when specifying args.",
            );
        }
        true => {}
        false if flags.is_on("replace") => {
            return fail("--replace may only be used with --copy-to.");
        }
        false if flags.is_on("same-node") => {
            return fail("--same-node may only be used with --copy-to.");
        }
        false if has_set_image => return fail("--set-image may only be used with --copy-to."),
        false if !has("image") => {
            return fail("you must specify --image when not using --copy-to.");
        }
        false => {}
    }
    let image = flags.text("image");
    if has("image") && !super::run::is_valid_image(image) {
        let text = format!("invalid image name {}: invalid reference format", quote(image));
        return fail(&text);
    }
    if names.is_empty() && !flags.is_given("filename") {
        return fail("NAME or filename is required for debug");
    }
    let policy = flags.text("image-pull-policy");
    if !matches!(policy, "" | "Always" | "IfNotPresent" | "Never") {
        return fail(&format!("invalid image pull policy: {policy}"));
    }
    if has("target") && has("copy-to") {
        return fail("--target is incompatible with --copy-to. Use --share-processes instead.");
    }
    if flags.is_on("tty") && !flags.is_on("stdin") {
        return fail("-i/--stdin is required for containers with -t/--tty=true");
    }
    Ok(())
}

/// Generates a name from `base`, with a suffix derived from `seed` and the current time.
fn generate_name(ctx: &Ctx<'_>, base: &str, seed: &str) -> Str {
    let mut hash = Fingerprint::new();
    hash.str(seed);
    hash.u64(ctx.now().as_micros());
    names::generate(base, &mut Rng::new(hash.finish()))
}

impl Debug {
    /// Debugs the next object, then attaches to its container if requested.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some(session) = self.session.clone() {
            return self.print_next_output(ctx, &session);
        }
        if let Some((pod, container)) = self.pending_attach.take() {
            return self.attach(ctx, &pod, &container);
        }
        let Some(object) = self.walk.next_object(ctx)? else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        let (resource, key) = object?;
        let target = self.invocation.flags.text("target");
        if self.walk.count == 1 && !target.is_empty() {
            let target = quote(target);
            self.print_unless_quiet(ctx, format!(
                "Targeting container {target}. If you don't see processes from this container it \
                 may be because the container runtime doesn't support this feature."
            ));
        }
        let object = ctx.get(resource, &key)??;
        let (pod, container) = match resource {
            Resource::NODES => self.debug_node(ctx, &object)?,
            Resource::PODS if self.invocation.flags.text("copy-to").is_empty() => {
                self.debug_by_ephemeral_container(ctx, &object)?
            }
            Resource::PODS => self.debug_by_copy(ctx, &object)?,
            other => {
                let info = other.info();
                let gvk = format!("{}, Kind={}", other.api_version(), info.kind);
                return Err(Error::plain(format!("{} not supported by debug", quote(&gvk))).into());
            }
        };
        if self.should_attach && !container.is_empty() {
            self.pending_attach = Some((pod, container));
        }
        Ok(Next::Again)
    }

    /// Prints the session's next output. What a container wrote before the attach is lost, as on a
    /// real cluster, unless it says that the command is not simulated.
    fn print_next_output(
        &mut self,
        ctx: &mut Ctx<'_>,
        session: &attach::AttachSession,
    ) -> Flow<Next> {
        match exec::read_stream(ctx)? {
            StreamEvent::Idle => {}
            StreamEvent::Output => self.silent_container = None,
            StreamEvent::Exited(code) => {
                if let Some((pod, container)) = self.silent_container.take() {
                    let options = LogOptions { container, ..LogOptions::default() };
                    let log = ctx.connect(&pod, Connect::Log(options))?;
                    if let Some(log) = log.ok().filter(|log| log.is_declined) {
                        ctx.print(log.body.as_str());
                    }
                }
                session.end(ctx);
                return Ok(Next::Exit(code));
            }
        }
        Ok(Next::Again)
    }

    fn print_unless_quiet(&self, ctx: &mut Ctx<'_>, line: String) {
        if !self.invocation.flags.is_on("quiet") {
            ctx.println(line);
        }
    }

    /// Adds an ephemeral container to a running pod. Models debugByEphemeralContainer.
    fn debug_by_ephemeral_container(&self, ctx: &mut Ctx<'_>, pod: &Object) -> Flow<(Key, Str)> {
        let old = pod.to_value();
        let name = self.container_name(ctx, &old);
        let mut container = self.container(&name);
        let target = self.invocation.flags.text("target");
        if !target.is_empty() {
            *container.entry("targetContainerName") = target.into();
        }
        let mut new = old.clone();
        new.entry_path(&["spec", "ephemeralContainers"]).make_list().push(container);
        self.profile.apply(&mut new, &name, DebugStyle::Ephemeral);
        let patch = patch::two_way(Resource::PODS, &old, &new);
        let patch = patch.map_err(|error| Error::plain(error.to_string()))?;
        let call = Call::Patch {
            resource: Resource::PODS,
            key: pod.key(),
            part: Part::EphemeralContainers,
            patch: Patch::Strategic(patch),
        };
        ctx.request(call, RequestOptions::default())??;
        Ok((pod.key(), name))
    }

    /// Creates a modified copy of a pod. Models debugByCopy.
    fn debug_by_copy(&self, ctx: &mut Ctx<'_>, pod: &Object) -> Flow<(Key, Str)> {
        let flags = &self.invocation.flags;
        let mut copy = profile::pod_copy(pod, flags);
        let requested_name = flags.text("container");
        let containers = copy.at_path(&["spec", "containers"]).items();
        let existing_index =
            containers.iter().position(|it| it.at("name").text() == requested_name);
        let name: Str = match existing_index {
            Some(_) => requested_name.into(),
            None if flags.text("image").is_empty() && !flags.list("set-image").is_empty() => {
                return Ok((self.create(ctx, copy, Some(pod))?, Str::default()));
            }
            None if flags.text("image").is_empty() => {
                let text = "you must specify image when creating new container";
                return Err(Error::plain(text).into());
            }
            None => self.container_name(ctx, &copy),
        };
        let debug_container = self.container(&name);
        let containers = copy.entry_path(&["spec", "containers"]).make_list();
        match existing_index {
            Some(at) => profile::overlay(&mut containers[at], &debug_container),
            None => containers.push(debug_container),
        }
        self.profile.apply(
            &mut copy,
            &name,
            DebugStyle::PodCopy(profile::KeepFlags::from_flags(flags)),
        );
        Ok((self.create(ctx, copy, Some(pod))?, name))
    }

    /// Creates a pod on a node, with access to the node's files and processes. Models visitNode.
    fn debug_node(&self, ctx: &mut Ctx<'_>, node: &Object) -> Flow<(Key, Str)> {
        let container = match self.invocation.flags.text("container") {
            "" => "debugger",
            name => name,
        };
        let name = generate_name(ctx, &format!("node-debugger-{}-", node.name()), "");
        self.print_unless_quiet(
            ctx,
            format!(
                "Creating debugging pod {name} with container {container} on node {}.",
                node.name()
            ),
        );
        let mut pod = profile::node_debug_pod(node.name(), &name, self.container(container));
        self.profile.apply(&mut pod, container, DebugStyle::Node);
        Ok((self.create(ctx, pod, None)?, container.into()))
    }

    /// Creates a pod, and deletes `original` if `--replace` is set.
    fn create(&self, ctx: &mut Ctx<'_>, pod: Value, original: Option<&Object>) -> Flow<Key> {
        let namespace: Str = match original {
            Some(original) => original.namespace().into(),
            None => ctx.env().globals.namespace.clone(),
        };
        let resource = Resource::PODS;
        let call = Call::Create { resource, namespace, body: Payload::Text(pod) };
        let created = step::response_object(ctx.request(call, RequestOptions::default())??)?;
        if let Some(original) = original.filter(|_| self.invocation.flags.is_on("replace")) {
            let options =
                DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
            let call = Call::Delete { resource, key: original.key(), options };
            ctx.request(call, RequestOptions::default())??;
        }
        Ok(created.key())
    }

    /// Builds the debug container from the flags.
    fn container(&self, name: &str) -> Value {
        let flags = &self.invocation.flags;
        let mut container = Value::map([
            ("name", Value::from(name)),
            ("terminationMessagePolicy", "File".into()),
            ("resources", Value::map::<&str, 0>([])),
        ]);
        for (flag, field) in [("image", "image"), ("image-pull-policy", "imagePullPolicy")] {
            if !flags.text(flag).is_empty() {
                *container.entry(field) = flags.text(flag).into();
            }
        }
        for field in ["stdin", "tty"] {
            if flags.is_on(field) {
                *container.entry(field) = true.into();
            }
        }
        let pairs = flags.list("env").iter().filter_map(|pair| pair.split_once('='));
        let env: Vec<Value> = pairs
            .map(|(name, value)| Value::map([("name", name.into()), ("value", value.into())]))
            .collect();
        if !env.is_empty() {
            *container.entry("env") = env.into();
        }
        if !self.command.is_empty() {
            let field = if flags.is_on("arguments-only") { "args" } else { "command" };
            *container.entry(field) = self.command.iter().map(|arg| arg.as_str().into()).collect();
        }
        container
    }

    /// Returns `--container`, or a generated name. Models computeDebugContainerName.
    fn container_name(&self, ctx: &mut Ctx<'_>, pod: &Value) -> Str {
        match self.invocation.flags.text("container") {
            "" => {
                let uid = pod.at_path(&["metadata", "uid"]).text();
                let name = generate_name(ctx, "debugger-", uid);
                self.print_unless_quiet(ctx, format!("Defaulting debug container name to {name}."));
                name
            }
            name => name.into(),
        }
    }

    /// Waits for the container and attaches to it, or prints its logs if it has terminated. Models
    /// handleAttachPod.
    fn attach(&mut self, ctx: &mut Ctx<'_>, pod: &Key, container: &Str) -> Flow<Next> {
        let state = |object: &Object| {
            let pod = object.to_value();
            let lists =
                ["initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"];
            let mut all = lists.iter().flat_map(|list| pod.at_path(&["status", list]).items());
            let status = all.find(|status| status.at("name").text() == container.as_str());
            status.map(|status| status.at("state").clone()).unwrap_or_default()
        };
        let has = |object: &Object, name: &str| !state(object).at(name).is_null();
        let is_met = |object: Option<&Object>| match object {
            Some(object) => Ok(has(object, "running") || has(object, "terminated")),
            None => Err(Error::plain("pods \"\" not found")),
        };
        let deadline = ctx.now() + START_TIMEOUT;
        let found = until::wait(ctx, Resource::PODS, pod, deadline, &is_met)??.flatten();
        let Some(found) = found else { return Ok(Next::Exit(1)) };
        if has(&found, "terminated") {
            attach::print_logs(ctx, pod, container.clone())?;
            return Ok(Next::Again);
        }
        let attach_options = attach::AttachOptions::of(&self.invocation.flags);
        self.session = Some(attach_options.attach(ctx, &found, container.clone())??);
        self.silent_container = Some((pod.clone(), container.clone()));
        Ok(Next::Again)
    }
}
