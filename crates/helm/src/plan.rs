//! A running command: a queue of operations, of which each step does one.
//!
//! kubectl's runtime repeats a step for every reply, so a chart is rendered in one step and its
//! objects are written in later ones. Models the control flow of helm/pkg/action. Invariant: a
//! failure replaces the queue with the operations that record it, and ends in an error.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::command::Invocation;
use crate::kube::{self, Server, Target};
use crate::ready::{self, Goal};
use crate::release::Release;
use crate::{Flow, Halt, context, deploy, inspect, lint, local, manifests, repo, revert, template};
use orrery_api::rpc::Propagation;
use orrery_api::{Key, Str, Timestamp, quote};
use orrery_kubectl::guest::Guest;
use orrery_kubectl::step::{self, Ctx, Next, Stop};
use orrery_sim::{Duration, SharedSort, Time};

/// How often a wait reads an object that is not ready.
const POLL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug)]
pub(crate) enum Op {
    /// Runs the command line, which may queue more. An installation runs again after its CRDs.
    Command {
        has_crds: bool,
    },
    Uninstall(String),
    /// Rolls the release back to this revision; 0 is the previous one.
    Rollback(String, i64),
    /// Sets what the errors of the following operations start with, and what undoes them.
    Phase(String, Vec<Op>),
    /// Sets how a failure is recorded.
    Record(Action),
    CheckOwnership(Target),
    /// Stores the release as a new revision.
    Create,
    /// Stores the release with this status and, unless it is empty, this description.
    Save(&'static str, String),
    /// Stores an earlier revision as superseded.
    Supersede(Release),
    /// Notes an object that is about to be applied, if it does not exist.
    NoteCreated(Target),
    /// Keeps the created objects, whatever fails later.
    KeepCreated,
    /// Applies an object. A failure is reported by the next [`Op::Check`].
    Apply(Target),
    Delete(Target, Propagation),
    /// Deletes an object that left the chart, unless it asks to be kept.
    Prune(Target),
    /// Fails with the errors so far, joined by this separator.
    Check(&'static str),
    /// Waits for these objects, the last one first.
    Wait(Vec<Target>, Goal),
    /// Runs the hooks of an event. Their errors start with the second text.
    Hooks(&'static str, &'static str),
    /// Runs the hook with this index.
    Hook(usize, &'static str),
    /// Notes the phase of the hook with this index.
    HookPhase(usize, &'static str),
    Print(String),
    PrintStatus,
    Fail(String),
}

/// The change that a failure would have to record.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Action {
    #[default]
    None,
    Install,
    /// An upgrade, with the last revision that succeeded.
    Upgrade(Option<i64>),
    Rollback,
    Test,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Plan {
    pub invocation: Arc<Invocation>,
    ops: VecDeque<Arc<Op>>,
    pub server: Arc<Server>,
    /// The revision that is being changed.
    pub release: Release,
    /// The objects that `--cleanup-on-fail` deletes: those that this command has created.
    created: Vec<Arc<Target>>,
    /// What the final error starts with, such as `UPGRADE FAILED: `.
    pub headline: String,
    /// The files to write when the process exits.
    pub written: Vec<(String, Str)>,
    phase: (String, Vec<Op>),
    action: Action,
    errors: Vec<String>,
    deadline: Option<Time>,
    is_cancelled: bool,
    exit_code: i32,
}

impl Guest for Plan {
    fn step(&mut self, ctx: &mut Ctx<'_>) -> step::Flow<Next> {
        let Some(op) = self.ops.pop_front() else { return Ok(Next::Exit(self.exit_code)) };
        match self.run(ctx, &op) {
            Err(Halt::Waiting) => return Err(Stop::Waiting),
            Err(Halt::Failed(error)) => self.fail(format!("{}{error}", self.phase.0)),
            // Ctrl+C is noticed after the last reply of a step, so that its reruns agree.
            Ok(()) if std::mem::take(&mut self.is_cancelled) && self.action != Action::None => {
                ctx.println(format!("Release {} has been cancelled.", self.release.name()));
                self.fail("context canceled".into());
            }
            Ok(()) => {}
        }
        Ok(Next::Again)
    }

    fn interrupt(&mut self) -> bool {
        matches!(self.action, Action::Install | Action::Upgrade(_))
            && !std::mem::replace(&mut self.is_cancelled, true)
    }

    fn written(&self) -> &[(String, Str)] {
        &self.written
    }

    fn duplicate(&self) -> Box<dyn Guest> {
        Box::new(self.clone())
    }
}

impl Plan {
    pub(crate) fn new(invocation: Result<Invocation, String>) -> Self {
        let (first, invocation) = match invocation {
            Ok(invocation) => (Op::Command { has_crds: false }, invocation),
            Err(error) => (Op::Fail(error), Invocation::default()),
        };
        Self { invocation: invocation.into(), ops: [first.into()].into(), ..Self::default() }
    }

    /// Queues operations before the waiting ones.
    pub(crate) fn then(&mut self, ops: Vec<Op>) {
        ops.into_iter().rev().for_each(|op| self.ops.push_front(op.into()));
    }

    fn command(&mut self, ctx: &mut Ctx<'_>, has_crds: bool) -> Flow<()> {
        let invocation = self.invocation.clone();
        if !has_crds && !invocation.deprecations().is_empty() {
            ctx.eprint(invocation.deprecations());
        }
        let mut words = invocation.path.split(' ').skip(1);
        let (verb, noun) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let text = match verb {
            _ if invocation.wants_help() => invocation.help(),
            "install" | "upgrade" => return deploy::start(ctx, self, has_crds),
            "rollback" | "uninstall" | "test" => return revert::start(ctx, self, verb),
            "template" => template::run(ctx, self)?,
            "lint" => lint::run(ctx, &invocation)?,
            "list" | "history" | "status" | "get" => inspect::run(ctx, &invocation, verb, noun)?,
            "repo" | "search" | "pull" => repo::run(ctx, self, verb, noun)?,
            _ => local::run(ctx, self, verb, noun)?,
        };
        ctx.print(text);
        Ok(())
    }

    fn run(&mut self, ctx: &mut Ctx<'_>, op: &Op) -> Flow<()> {
        match op {
            Op::Command { has_crds } => self.command(ctx, *has_crds)?,
            Op::Uninstall(name) => revert::uninstall(ctx, self, name)?,
            Op::Rollback(name, revision) => revert::rollback(ctx, self, name, *revision)?,
            Op::Phase(prefix, undo) => self.phase = (prefix.clone(), undo.clone()),
            Op::Record(action) => self.action = *action,
            Op::CheckOwnership(target) => {
                target.check_ownership(ctx, self.release.name(), self.release.text("namespace"))?;
            }
            Op::Create => self.release.store(ctx, true)?,
            Op::Save(status, description) => {
                for (field, text) in [("status", *status), ("description", description)] {
                    if !text.is_empty() {
                        self.release.set_info(field, text);
                    }
                }
                // A failure to record a failure must not hide the first one.
                match self.release.store(ctx, false) {
                    Err(Halt::Failed(error)) if *status == "failed" => ctx.eprintln(error),
                    stored => stored?,
                }
            }
            Op::Supersede(release) => {
                let mut release = release.clone();
                release.set_info("status", "superseded");
                release.store(ctx, false)?;
            }
            Op::NoteCreated(target) => {
                let is_absent = target.get(ctx)?.is_none();
                self.created.extend(is_absent.then(|| target.clone().into()));
            }
            Op::KeepCreated => self.created.clear(),
            Op::Apply(target) => {
                match target.apply(ctx, self.invocation.is_on("force-conflicts")) {
                    Err(Halt::Failed(error)) => self.errors.push(error),
                    applied => drop(applied?),
                }
            }
            Op::Delete(target, propagation) => target.delete(ctx, *propagation)?,
            Op::Prune(target) if target.get(ctx)?.is_some_and(|live| !kube::is_kept(&live)) => {
                target.delete(ctx, Propagation::Background)?;
            }
            Op::Check(separator) if !self.errors.is_empty() => {
                return Err(self.errors.join(separator).into());
            }
            Op::Prune(_) | Op::Check(_) => {}
            Op::Wait(targets, goal) => self.wait(ctx, targets, *goal)?,
            Op::Hooks(event, prefix) => self.queue_hooks(event, prefix),
            Op::Hook(at, event) => self.run_hook(ctx, *at, event)?,
            Op::HookPhase(at, phase) => self.note_hook(ctx, *at, phase),
            Op::Print(text) => ctx.print(text.as_str()),
            Op::PrintStatus => inspect::print_status(ctx, &self.invocation, &self.release)?,
            Op::Fail(error) => {
                ctx.eprintln(format!("Error: {error}"));
                self.exit_code = 1;
                self.ops.clear();
            }
        }
        Ok(())
    }

    /// Replaces the queue with the operations that record `error` and report it.
    fn fail(&mut self, mut error: String) {
        let (mut ops, name) = (std::mem::take(&mut self.phase).1, self.release.name().to_owned());
        let action = std::mem::take(&mut self.action);
        let failed =
            |verb: &str| Op::Save("failed", format!("{verb} {} failed: {error}", quote(&name)));
        match action {
            Action::None => {}
            Action::Install => ops.push(failed("Release")),
            Action::Upgrade(_) => ops.push(failed("Upgrade")),
            Action::Rollback => ops.push(failed("Rollback")),
            Action::Test => ops.extend([Op::Save("", String::new()), Op::PrintStatus]),
        }
        // The rollback of a failed upgrade does not inherit the flag.
        let is_own = matches!(action, Action::Upgrade(_))
            || action == Action::Rollback && self.invocation.path == "helm rollback";
        let created = std::mem::take(&mut self.created).into_iter().filter(|_| is_own);
        ops.extend(created.map(|it| Op::Delete(Arc::unwrap_or_clone(it), Propagation::Background)));
        let headline = self.headline.clone();
        let undo = match action {
            _ if !self.invocation.rolls_back_on_failure() => None,
            Action::Install => Some((Op::Uninstall(name.clone()), "uninstalled")),
            Action::Upgrade(Some(revision)) => {
                Some((Op::Rollback(name.clone(), revision), "rolled back"))
            }
            Action::Upgrade(None) => {
                error.insert_str(0, "unable to find a previously successful release when attempting to rollback. original upgrade error: ");
                None
            }
            _ => None,
        };
        if let Some((op, undone)) = undo {
            ops.push(op);
            self.headline += &format!(
                "an error occurred while the release was {undone}. original error: {error}: "
            );
            error = format!(
                "release {name} failed, and has been {undone} due to rollback-on-failure being set: {error}"
            );
        }
        ops.push(Op::Fail(headline + &error));
        (self.ops, self.errors, self.deadline) = (VecDeque::new(), Vec::new(), None);
        self.then(ops);
    }

    /// Checks the last of `targets`, and queues the wait for what remains.
    fn wait(&mut self, ctx: &mut Ctx<'_>, targets: &[Target], goal: Goal) -> Flow<()> {
        let deadline = *self
            .deadline
            .get_or_insert(ctx.now() + self.invocation.timeout().min(Duration::from_secs(1 << 32)));
        let Some((target, mut rest)) = targets.split_last() else {
            self.deadline = None;
            if !self.errors.is_empty() && ctx.now() >= deadline {
                self.errors.push("context deadline exceeded".into());
            }
            return self.run(ctx, &Op::Check("\n"));
        };
        let live = match target.get(ctx) {
            // A watch would reconnect, so an API server that restarts does not end the wait.
            Err(Halt::Failed(_)) if ctx.now() < deadline => Err(()),
            live => Ok(live?),
        };
        match live.map(|live| ready::pending(live.as_ref(), goal)) {
            Ok(None) => {}
            Ok(Some((status, message))) if status == ready::FAILED || ctx.now() >= deadline => {
                let problem = if goal == Goal::Deleted { "still exists" } else { "not ready" };
                let (kind, namespace, name) =
                    (target.kind(), target.key.namespace(), target.key.name());
                self.errors.push(format!("resource {kind}/{namespace}/{name} {problem}. status: {status}, message: {message}"));
            }
            _ => {
                ctx.pause(POLL)?;
                rest = targets;
            }
        }
        self.then(vec![Op::Wait(rest.to_vec(), goal)]);
        Ok(())
    }

    /// Returns the operations that delete a hook's objects if it has the delete policy `policy`.
    fn delete_hook(&self, at: usize, policy: &str) -> Vec<Op> {
        let hook = &self.release.hooks()[at];
        let is_default = policy == "before-hook-creation" && hook.at("delete_policies").is_empty();
        if !is_default && !manifests::has(hook, "delete_policies", policy)
            || hook.at("kind").text() == "CustomResourceDefinition"
        {
            return Vec::new();
        }
        let targets = self.server.build(hook.at("manifest").text(), self.release.text("namespace"));
        let targets = targets.unwrap_or_default();
        let mut ops: Vec<Op> =
            targets.iter().map(|it| Op::Delete(it.clone(), Propagation::Background)).collect();
        ops.extend(self.invocation.waits().then_some(Op::Wait(targets, Goal::Deleted)));
        ops
    }

    fn queue_hooks(&mut self, event: &'static str, prefix: &str) {
        let hooks = self.release.hooks();
        let is_due = |at: &usize| {
            manifests::has(&hooks[*at], "events", event)
                && revert::is_selected(&self.invocation, &hooks[*at])
        };
        let mut due: Vec<usize> = (0..hooks.len()).filter(is_due).collect();
        due.shared_sort_by_key(|at| {
            (hooks[*at].at("weight").as_int().unwrap_or(0), hooks[*at].at("name").text())
        });
        let (mut ops, mut cleanup) = (Vec::new(), Vec::new());
        for at in due.into_iter().filter(|_| !self.invocation.is_on("no-hooks")) {
            let failed = vec![Op::HookPhase(at, "Failed")];
            ops.push(Op::Phase(
                prefix.into(),
                [failed, self.delete_hook(at, "hook-failed"), cleanup.clone()].concat(),
            ));
            ops.extend(self.delete_hook(at, "before-hook-creation"));
            ops.extend([
                Op::HookPhase(at, "Running"),
                Op::Save("", String::new()),
                Op::Hook(at, event),
                Op::HookPhase(at, "Succeeded"),
            ]);
            cleanup.extend(self.delete_hook(at, "hook-succeeded"));
        }
        ops.push(Op::Phase(String::new(), Vec::new()));
        // A test's pods are deleted after their logs have been printed.
        match event {
            "test" => self.ops.extend(cleanup.into_iter().map(Arc::new)),
            _ => ops.extend(cleanup),
        }
        self.then(ops);
    }

    fn run_hook(&mut self, ctx: &mut Ctx<'_>, at: usize, event: &str) -> Flow<()> {
        let hook = &self.release.hooks()[at];
        let path = hook.at("path").text();
        if !hook.at("output_log_policies").is_empty() {
            ctx.warn("helm.sh/hook-output-log-policy is not simulated");
        }
        let targets = self.server.build(hook.at("manifest").text(), self.release.text("namespace"));
        let mut targets = context(
            targets,
            &format!("unable to build kubernetes object for {event} hook {path}"),
        )?;
        for target in &mut targets {
            let key: Key =
                context(target.apply(ctx, false), &format!("warning: Hook {event} {path} failed"))?;
            target.key = key;
        }
        self.then(vec![Op::Wait(targets, Goal::HookDone)]);
        Ok(())
    }

    fn note_hook(&mut self, ctx: &Ctx<'_>, at: usize, phase: &str) {
        let run = self.release.value.entry("hooks").make_list()[at].entry("last_run");
        let field = if phase == "Running" { "started_at" } else { "completed_at" };
        *run.entry(field) = Timestamp::at(ctx.now()).to_string().into();
        *run.entry("phase") = phase.into();
    }
}
