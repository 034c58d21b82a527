//! `kubectl scale`: sets the desired number of replicas.
//!
//! Models kubectl/pkg/cmd/scale/scale.go and kubectl/pkg/scale. Uses the `scale` subresource, which
//! all scalable kinds share. Invariant: with `--current-replicas`, an object changes only if its
//! replica count matches; the command stops at the first object that fails to scale.

use std::collections::VecDeque;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::last_applied::record_change_cause;
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::resources::{self, FindOptions};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, Part, Patch, Payload};
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_sim::Duration;

pub const COMMAND: Subcommand = Subcommand {
    path: "scale",
    usage: "[--resource-version=version] [--current-replicas=count] --replicas=COUNT (-f FILENAME \
            | TYPE NAME)",
    about: "Set the number of replicas",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::DRY_RUN,
        output::FLAGS,
        &[
            Flag::switch("all", "All objects of the type."),
            Flag::int("current-replicas", "-1", "Only scale if the current count matches."),
            Flag::int("replicas", "0", "The desired number of replicas."),
            Flag::text("resource-version", "Only scale if the resource version matches."),
            Flag::text("timeout", "How long to wait for the replicas; 0 does not wait.")
                .kind(FlagKind::Duration)
                .default("0s"),
            options::RECORD[0],
        ],
    ],
    required: &["replicas"],
    start,
};

/// The interval between checks of the replica count. Models scale.NewRetryParams.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The state of a running `kubectl scale`.
#[derive(Clone, Debug)]
pub struct Scale {
    walk: Walk,
    /// The objects left to scale; `None` until all have been fetched.
    pending: Option<VecDeque<(Resource, Object)>>,
    format: Format,
    dry_run: DryRun,
    replicas: i64,
    current: Option<i64>,
    version: String,
    timeout: Duration,
    /// The change cause for `--record`.
    cause: Option<Str>,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let replicas = flags.int("replicas");
    if replicas < 0 {
        let text = "The --replicas=COUNT flag is required, and COUNT must be greater than or \
                    equal to 0";
        return Err(Error::plain(text));
    }
    let current = flags.int("current-replicas");
    if current < -1 {
        let text = "The --current-replicas must specify an integer of -1 or greater";
        return Err(Error::plain(text));
    }
    let find_options = FindOptions { all: flags.is_on("all"), ..FindOptions::default() };
    let scale = Scale {
        walk: Walk::of(resources::find(invocation, env, find_options)?),
        pending: None,
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(flags)?,
        replicas,
        current: (current >= 0).then_some(current),
        version: flags.text("resource-version").to_owned(),
        timeout: flags.duration("timeout"),
        cause: invocation.change_cause(),
    };
    Ok(Task::from(scale))
}

impl Scale {
    /// Fetches all objects, or scales the next one.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(pending) = &mut self.pending else {
            self.pending = Some(self.fetch_all(ctx)?);
            return Ok(Next::Again);
        };
        if let Some((resource, object)) = pending.pop_front() {
            self.scale(ctx, resource, &object)?;
            return Ok(Next::Again);
        }
        self.walk.finish()?;
        match self.walk.count {
            0 => Err(Error::plain("no objects passed to scale").into()),
            _ => Ok(Next::Exit(0)),
        }
    }

    /// Fetches all objects. A missing one does not prevent the others from being scaled.
    fn fetch_all(&mut self, ctx: &mut Ctx<'_>) -> Flow<VecDeque<(Resource, Object)>> {
        let all = self.walk.found(ctx)?;
        if !self.version.is_empty() && all.len() > 1 {
            let text = "cannot use --resource-version with multiple resources";
            return Err(Error::plain(text).into());
        }
        Ok(all)
    }

    fn scale(&self, ctx: &mut Ctx<'_>, resource: Resource, object: &Object) -> Flow<()> {
        let key = &object.key();
        if self.dry_run == DryRun::Client {
            return self.report(ctx, resource, object);
        }
        match (self.current, &self.version[..]) {
            (None, "") => self.patch(ctx, resource, key)?,
            _ => self.update(ctx, resource, key)?,
        }?;
        self.record_cause(ctx, resource, key)?;
        if !self.timeout.is_zero() && !self.wait_for_replicas(ctx, resource, key)? {
            return Err(Error::plain("timed out waiting for the condition").into());
        }
        self.report(ctx, resource, object)
    }

    /// Records the change cause in a separate patch, because a Scale has no annotations.
    fn record_cause(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        if self.cause.is_none() {
            return Ok(());
        }
        let mut change = Value::default();
        record_change_cause(&mut change, self.cause.as_ref());
        let key = key.clone();
        let part = Part::Main;
        let patch = Patch::Merge(change);
        ctx.request(Call::Patch { resource, key, part, patch }, self.dry_run.request_options())??;
        Ok(())
    }

    fn patch(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<Result<(), Error>> {
        let spec = Value::map([("replicas", Value::Int(self.replicas))]);
        let call = Call::Patch {
            resource,
            key: key.clone(),
            part: Part::Scale,
            patch: Patch::Merge(Value::map([("spec", spec)])),
        };
        Ok(ctx.request(call, self.dry_run.request_options())?.map(drop))
    }

    /// Reads the Scale, checks the preconditions and updates it. Models ScaleSimple with
    /// preconditions.
    fn update(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<Result<(), Error>> {
        let call = Call::Get { resource, key: key.clone(), part: Part::Scale };
        let response = ctx.request(call, RequestOptions::default())?;
        let mut scale = match response.and_then(|response| step::response_value(&response)) {
            Ok(scale) => scale,
            Err(error) => return Ok(Err(error)),
        };
        let actual = scale.at_path(&["spec", "replicas"]).as_int().unwrap_or(0);
        if let Some(expected) = self.current.filter(|&expected| expected != actual) {
            return Ok(Err(Error::plain(format!(
                "Expected replicas to be {expected}, was {actual}"
            ))));
        }
        let version = scale.at_path(&["metadata", "resourceVersion"]).text().to_owned();
        if !self.version.is_empty() && self.version != version {
            let expected = &self.version;
            let text = format!("Expected resource version to be {expected}, was {version}");
            return Ok(Err(Error::plain(text)));
        }
        *scale.entry_path(&["spec", "replicas"]) = Value::Int(self.replicas);
        let key = key.clone();
        let body = Payload::Text(scale);
        let call = Call::Update { resource, key, part: Part::Scale, body };
        Ok(ctx.request(call, self.dry_run.request_options())?.map(drop))
    }

    /// Polls until the replica count is reached. Returns `false` on timeout.
    fn wait_for_replicas(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<bool> {
        let deadline = ctx.now() + self.timeout;
        while ctx.now() < deadline {
            let call = Call::Get { resource, key: key.clone(), part: Part::Scale };
            let response = ctx.request(call, RequestOptions::default())?;
            if let Ok(scale) = response.and_then(|response| step::response_value(&response)) {
                let observed = scale.at_path(&["status", "replicas"]).as_int().unwrap_or(0);
                let desired = scale.at_path(&["spec", "replicas"]).as_int().unwrap_or(0);
                if observed == self.replicas && desired == self.replicas {
                    return Ok(true);
                }
            }
            ctx.pause(POLL_INTERVAL)?;
        }
        Ok(false)
    }

    /// Prints the object as fetched, with the new replica count. Models updateReplicas, which sets
    /// the count only for built-in kinds.
    fn report(&self, ctx: &mut Ctx<'_>, resource: Resource, object: &Object) -> Flow<()> {
        if self.format.is_human() {
            let suffix = self.dry_run.suffix();
            ctx.println(
                output::name_link(resource, &object.key()).with(format!(" scaled{suffix}")),
            );
            return Ok(());
        }
        let mut object = object.to_value();
        if matches!(resource.info().group, "" | "apps") {
            *object.entry_path(&["spec", "replicas"]) = Value::Int(self.replicas);
        }
        ctx.print(self.format.print(&[object])?);
        Ok(())
    }
}
