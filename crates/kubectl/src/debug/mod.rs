//! `kubectl debug`: adds an ephemeral container to a running pod, creates a modified copy of a pod,
//! or creates a debug pod on a node.
//!
//! Models kubectl/pkg/cmd/debug/debug.go. `profile` sets the container's privileges. Invariant: the
//! only change to a running pod is an added container.

mod profile;

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::resources::{self, Finding};
use super::script::{self, Ctx, Env, Flow, How, Next};
use super::task::Task;
use super::walk::Walk;
use super::{attach, until};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Payload};
use orrery_api::{Key, Object, Resource, Str, Value, names, patch, quote};
use orrery_sim::{Duration, Fingerprint, Rng};
use profile::{Profile, Style};

pub const COMMAND: Command = Command {
    path: "debug",
    usage: "(POD | TYPE[[.VERSION].GROUP]/NAME) [ -- COMMAND [args...] ]",
    about: "Run a debugging container in a pod or on a node",
    flags: &[&[
        Flag::switch("arguments-only", "Pass what follows `--` as args, not as the command."),
        Flag::switch("attach", "Wait for the container and attach."),
        Flag::text("container", "The name of the new container.").short('c'),
        Flag::text("copy-to", "The name of a copy of the pod, which is changed instead."),
        Flag::text("custom", "A file with more fields of the container."),
        Flag::text("env", "Variables of the container.").kind(Kind::Repeated),
        Flag::text("filename", "The file that names the object.").short('f').kind(Kind::List),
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
        Flag::text("set-image", "Images of the copy, as container=image.").kind(Kind::List),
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
    words: Vec<String>,
    attaches: bool,
    /// The pod and container to attach to next.
    waits_for: Option<(Key, Str)>,
    /// The current attach session.
    to: Option<attach::Attached>,
}

/// Maximum time to wait for the container to start. Upstream waits indefinitely.
const PATIENCE: Duration = Duration::from_secs(24 * 60 * 60);

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let profile = Profile::named(flags.text("profile"))?;
    if flags.is_given("custom") {
        let text = "--custom is not part of this simulation; --profile is";
        return Err(Error::plain(text));
    }
    let before = invocation.args_before_dash.unwrap_or(invocation.args.len());
    let (names, words) = invocation.args.split_at(before);
    check(invocation, names, words)?;
    let mut finding = invocation.clone();
    let typed = |name: &String| match name.contains('/') {
        true => name.clone(),
        false => format!("pods/{name}"),
    };
    finding.args = names.iter().map(typed).collect();
    let walk = Walk::of(resources::find(&finding, env, Finding::default())?);
    let attaches = match flags.is_given("attach") {
        true => flags.is_on("attach"),
        false => flags.is_on("stdin"),
    };
    Ok(Task::from(Debug {
        walk,
        invocation: Box::new(invocation.clone()),
        profile,
        words: words.to_vec(),
        attaches,
        waits_for: None,
        to: None,
    }))
}

/// Validates the flags. Models Validate.
fn check(invocation: &Invocation, names: &[String], words: &[String]) -> Result<(), Error> {
    let flags = &invocation.flags;
    let has = |name: &str| !flags.text(name).is_empty();
    let refuse = |text: &str| Err(Error::plain(text));
    if flags.is_given("attach") && flags.is_on("attach") && !has("image") && !has("container") {
        return refuse(
            "you must specify --container or create a new container using --image in order to \
             attach.",
        );
    }
    let sets = !flags.list("set-image").is_empty();
    match has("copy-to") {
        true if !has("image") && !sets && words.is_empty() => {
            return refuse("you must specify --image, --set-image or command arguments.");
        }
        true if !words.is_empty() && !has("container") && !has("image") => {
            return refuse(
                "you must specify an existing container or a new image when specifying args.",
            );
        }
        true => {}
        false if flags.is_on("replace") => {
            return refuse("--replace may only be used with --copy-to.");
        }
        false if flags.is_on("same-node") => {
            return refuse("--same-node may only be used with --copy-to.");
        }
        false if sets => return refuse("--set-image may only be used with --copy-to."),
        false if !has("image") => {
            return refuse("you must specify --image when not using --copy-to.");
        }
        false => {}
    }
    let image = flags.text("image");
    if has("image") && !super::run::is_image(image) {
        let text = format!("invalid image name {}: invalid reference format", quote(image));
        return refuse(&text);
    }
    if names.is_empty() && !flags.is_given("filename") {
        return refuse("NAME or filename is required for debug");
    }
    let policy = flags.text("image-pull-policy");
    if !matches!(policy, "" | "Always" | "IfNotPresent" | "Never") {
        return refuse(&format!("invalid image pull policy: {policy}"));
    }
    if has("target") && has("copy-to") {
        return refuse("--target is incompatible with --copy-to. Use --share-processes instead.");
    }
    if flags.is_on("tty") && !flags.is_on("stdin") {
        return refuse("-i/--stdin is required for containers with -t/--tty=true");
    }
    Ok(())
}

/// Generates a name from `base`, with a suffix derived from `seed` and the current time.
fn random(ctx: &Ctx<'_>, base: &str, about: &str) -> Str {
    let mut hash = Fingerprint::new();
    hash.str(about);
    hash.u64(ctx.now().as_micros());
    names::generate(base, &mut Rng::new(hash.finish()))
}

impl Debug {
    /// Debugs the next object, then attaches to its container if requested.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some(to) = &self.to {
            return to.hear(ctx);
        }
        if let Some((pod, container)) = self.waits_for.take() {
            return self.attach(ctx, &pod, &container);
        }
        let Some(object) = self.walk.object(ctx)? else {
            self.walk.end()?;
            return Ok(Next::Exit(0));
        };
        let (resource, key) = object?;
        let target = self.invocation.flags.text("target");
        if self.walk.count == 1 && !target.is_empty() {
            let target = quote(target);
            self.tell(ctx, format!(
                "Targeting container {target}. If you don't see processes from this container it \
                 may be because the container runtime doesn't support this feature."
            ));
        }
        let object = ctx.get(resource, &key)??;
        let (pod, container) = match resource {
            Resource::NODES => self.on_node(ctx, &object)?,
            Resource::PODS if self.invocation.flags.text("copy-to").is_empty() => {
                self.in_pod(ctx, &object)?
            }
            Resource::PODS => self.in_copy(ctx, &object)?,
            other => {
                let info = other.info();
                let what = format!("{}, Kind={}", other.api_version(), info.kind);
                return Err(Error::plain(format!("{} not supported by debug", quote(&what))).into());
            }
        };
        if self.attaches && !container.is_empty() {
            self.waits_for = Some((pod, container));
        }
        Ok(Next::Again)
    }

    fn tell(&self, ctx: &mut Ctx<'_>, line: String) {
        if !self.invocation.flags.is_on("quiet") {
            ctx.say(line);
        }
    }

    /// Adds an ephemeral container to a running pod. Models debugByEphemeralContainer.
    fn in_pod(&self, ctx: &mut Ctx<'_>, pod: &Object) -> Flow<(Key, Str)> {
        let old = pod.to_value();
        let name = self.container_name(ctx, &old);
        let mut container = self.container(&name);
        let target = self.invocation.flags.text("target");
        if !target.is_empty() {
            *container.entry("targetContainerName") = target.into();
        }
        let mut new = old.clone();
        new.entry_path(&["spec", "ephemeralContainers"]).make_list().push(container);
        self.profile.apply(&mut new, &name, Style::Added);
        let patch = patch::two_way(Resource::PODS, &old, &new);
        let patch = patch.map_err(|error| Error::plain(error.to_string()))?;
        let call = Call::Patch {
            resource: Resource::PODS,
            key: pod.key(),
            part: Part::EphemeralContainers,
            patch: Patch::Strategic(patch),
        };
        ctx.ask(call, How::default())??;
        Ok((pod.key(), name))
    }

    /// Creates a modified copy of a pod. Models debugByCopy.
    fn in_copy(&self, ctx: &mut Ctx<'_>, pod: &Object) -> Flow<(Key, Str)> {
        let flags = &self.invocation.flags;
        let mut copy = profile::copy_of(pod, flags);
        let wanted = flags.text("container");
        let containers = copy.at_path(&["spec", "containers"]).items();
        let known = containers.iter().position(|it| it.at("name").text() == wanted);
        let name: Str = match known {
            Some(_) => wanted.into(),
            None if flags.text("image").is_empty() && !flags.list("set-image").is_empty() => {
                return Ok((self.create(ctx, copy, Some(pod))?, Str::default()));
            }
            None if flags.text("image").is_empty() => {
                let text = "you must specify image when creating new container";
                return Err(Error::plain(text).into());
            }
            None => self.container_name(ctx, &copy),
        };
        let own = self.container(&name);
        let containers = copy.entry_path(&["spec", "containers"]).make_list();
        match known {
            Some(at) => profile::overlay(&mut containers[at], &own),
            None => containers.push(own),
        }
        self.profile.apply(&mut copy, &name, Style::Copy(profile::Kept::of(flags)));
        Ok((self.create(ctx, copy, Some(pod))?, name))
    }

    /// Creates a pod on a node, with access to the node's files and processes. Models visitNode.
    fn on_node(&self, ctx: &mut Ctx<'_>, node: &Object) -> Flow<(Key, Str)> {
        let container = match self.invocation.flags.text("container") {
            "" => "debugger",
            name => name,
        };
        let name = random(ctx, &format!("node-debugger-{}-", node.name()), "");
        self.tell(
            ctx,
            format!(
                "Creating debugging pod {name} with container {container} on node {}.",
                node.name()
            ),
        );
        let mut pod = profile::pod_on(node.name(), &name, self.container(container));
        self.profile.apply(&mut pod, container, Style::Node);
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
        let created = script::object(ctx.ask(call, How::default())??)?;
        if let Some(original) = original.filter(|_| self.invocation.flags.is_on("replace")) {
            let options =
                DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
            let call = Call::Delete { resource, key: original.key(), options };
            ctx.ask(call, How::default())??;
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
        if !self.words.is_empty() {
            let field = if flags.is_on("arguments-only") { "args" } else { "command" };
            *container.entry(field) = self.words.iter().map(|word| word.as_str().into()).collect();
        }
        container
    }

    /// Returns `--container`, or a generated name. Models computeDebugContainerName.
    fn container_name(&self, ctx: &mut Ctx<'_>, pod: &Value) -> Str {
        match self.invocation.flags.text("container") {
            "" => {
                let uid = pod.at_path(&["metadata", "uid"]).text();
                let name = random(ctx, "debugger-", uid);
                self.tell(ctx, format!("Defaulting debug container name to {name}."));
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
        let end = ctx.now() + PATIENCE;
        let found = until::wait(ctx, Resource::PODS, pod, end, &is_met)??.flatten();
        let Some(found) = found else { return Ok(Next::Exit(1)) };
        if has(&found, "terminated") {
            attach::recall(ctx, pod, container.clone())?;
            return Ok(Next::Again);
        }
        let how = attach::How::of(&self.invocation.flags);
        self.to = Some(how.attach(ctx, &found, container.clone())??);
        Ok(Next::Again)
    }
}
