//! A running command: a queue of operations, of which each step does one.
//!
//! kubectl's runtime repeats a step for every reply, so a chart is rendered in one step and its
//! objects are written in later ones. Models the control flow of helm/pkg/action. Invariant: a
//! failure replaces the queue with the operations that record it, and ends in an error.
//!
//! Departures: objects are applied one after another, `--wait` reads them once a second instead of
//! watching, and most `level=…` log lines are left out.

mod hooks;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::command::Invocation;
use crate::kube::{Server, Target};
use crate::ready::{self, Goal};
use crate::release::Release;
use crate::{Flow, Halt, context, deploy, inspect, lint, local, repo, revert, template};
use orrery_api::rpc::Propagation;
use orrery_api::{Str, quote};
use orrery_cli_runtime::text::Text;
use orrery_kubectl::guest::Guest;
use orrery_kubectl::step::{self, Ctx, Next, Stop};
use orrery_sim::{Duration, Printout, Time, wrap};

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
    /// Creates or updates an object of the release. A failure is reported by [`Op::CheckWrites`],
    /// unless a creation fails in an update.
    Write(Target),
    CheckWrites,
    /// Ends the writes, after which a rollback fails differently.
    Written,
    /// Makes a failure skip to the next [`Op::Resume`], and count for [`Op::ReportSkipped`].
    Attempt,
    Resume,
    ReportSkipped,
    /// Deletes the objects of a release that is being uninstalled, the last one first.
    Remove(Vec<Target>, Propagation),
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
    Fail(Printout),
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
    /// A rollback whose objects have been written.
    RollbackWait,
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
    /// Whether the release has objects already, so that Helm updates rather than creates.
    pub is_update: bool,
    is_attempting: bool,
    /// The errors of the attempts that failed.
    skipped: Vec<String>,
    deadline: Option<Time>,
    is_cancelled: bool,
    exit_code: i32,
}

impl Guest for Plan {
    fn step(&mut self, ctx: &mut Ctx<'_>) -> step::Flow<Next> {
        let Some(op) = self.ops.pop_front() else { return Ok(Next::Exit(self.exit_code)) };
        match self.run(ctx, &op) {
            Err(Halt::Waiting) => return Err(Stop::Waiting),
            Err(Halt::Failed(error)) => self.fail(wrap!(error, "{}{error}", self.phase.0)),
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
    pub(crate) fn new(invocation: Result<Invocation, Printout>) -> Self {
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
            ctx.eprint(Text::from(invocation.deprecations()).into_notice());
        }
        let mut words = invocation.path.split(' ').skip(1);
        let verb = words.next().unwrap_or_default();
        let noun = words.next().unwrap_or_default();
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
                let owner = (self.release.name(), self.release.text("namespace"));
                let owner = (!self.invocation.is_on("take-ownership")).then_some(owner);
                self.is_update |= target.check_ownership(ctx, owner)?;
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
            Op::Write(_) | Op::CheckWrites | Op::Written | Op::Prune(_) | Op::Remove(..) => {
                self.write(ctx, op)?
            }
            Op::Attempt | Op::Resume => self.is_attempting = matches!(op, Op::Attempt),
            Op::ReportSkipped if !self.skipped.is_empty() => {
                let count = self.skipped.len();
                let all = self.skipped.join("; ");
                return Err(format!("uninstallation completed with {count} error(s): {all}").into());
            }
            Op::Apply(target) => {
                match target.apply(ctx, self.invocation.is_on("force-conflicts")) {
                    Err(Halt::Failed(error)) => self.errors.push(error.into_string()),
                    applied => drop(applied?),
                }
            }
            Op::Delete(target, propagation) => target.delete(ctx, *propagation)?,
            Op::Check(separator) if !self.errors.is_empty() => {
                return Err(self.errors.join(separator).into());
            }
            Op::ReportSkipped | Op::Check(_) => {}
            Op::Wait(targets, goal) => self.wait(ctx, targets, *goal)?,
            Op::Hooks(event, prefix) => self.queue_hooks(event, prefix),
            Op::Hook(at, event) => self.run_hook(ctx, *at, event)?,
            Op::HookPhase(at, phase) => self.note_hook(ctx, *at, phase),
            Op::Print(text) => ctx.print(text.as_str()),
            Op::PrintStatus => inspect::print_status(ctx, &self.invocation, &self.release)?,
            Op::Fail(error) => {
                ctx.eprintln(wrap!(error, "Error: {error}"));
                self.exit_code = 1;
                self.ops.clear();
            }
        }
        Ok(())
    }

    /// Runs an operation on the objects of the release. Models kube.Client.
    fn write(&mut self, ctx: &mut Ctx<'_>, op: &Op) -> Flow<()> {
        let result = match op {
            Op::Write(target) if self.is_update => {
                let forces = self.invocation.is_on("force-conflicts");
                let found =
                    context(target.get(ctx), "could not get information about the resource");
                if found?.is_none() {
                    let applied = target.apply(ctx, forces);
                    let cleans_up = self.invocation.is_on("cleanup-on-fail");
                    self.created.extend(cleans_up.then(|| target.clone().into()));
                    return context(applied, "failed to create resource").map(drop);
                }
                target.apply(ctx, forces).map(drop)
            }
            Op::Write(target) => target.apply(ctx, false).map(drop),
            Op::CheckWrites => {
                return self.run(ctx, &Op::Check(if self.is_update { " && " } else { "\n" }));
            }
            Op::Prune(target) => target.prune(ctx),
            Op::Remove(targets, propagation) => {
                let Some((last, rest)) = targets.split_last() else {
                    let error = format!("failed to delete release: {}", self.release.name());
                    return if self.errors.is_empty() { Ok(()) } else { Err(error.into()) };
                };
                let deleted = last.delete(ctx, *propagation);
                self.then(vec![Op::Remove(rest.to_vec(), *propagation)]);
                deleted
            }
            _ if self.action == Action::Rollback => {
                (self.action, self.phase, self.created) =
                    (Action::RollbackWait, Default::default(), Vec::new());
                Ok(())
            }
            _ => Ok(()),
        };
        let Err(Halt::Failed(error)) = result else { return result };
        self.errors.push(error.into_string());
        Ok(())
    }

    /// Replaces the queue with the operations that record `error` and report it.
    fn fail(&mut self, mut error: Printout) {
        if std::mem::take(&mut self.is_attempting) {
            while self.ops.pop_front().is_some_and(|op| !matches!(*op, Op::Resume)) {}
            (self.errors, self.deadline) = (Vec::new(), None);
            self.skipped.push(error.into_string());
            let undo = std::mem::take(&mut self.phase).1;
            return self.then(undo);
        }
        let mut ops = std::mem::take(&mut self.phase).1;
        let name = self.release.name().to_owned();
        let action = std::mem::take(&mut self.action);
        let failed = |verb: &str| {
            Op::Save("failed", format!("{verb} {} failed: {}", quote(&name), error.as_str()))
        };
        match action {
            Action::None => {}
            Action::Install => ops.push(failed("Release")),
            Action::Upgrade(_) => ops.push(failed("Upgrade")),
            Action::Rollback => ops.push(failed("Rollback")),
            Action::RollbackWait => {
                ops.push(failed("Release"));
                error = wrap!(error, "release {name} failed: {error}");
            }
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
                error = Printout::from(
                    "unable to find a previously successful release when attempting to rollback. original upgrade error: ",
                ) + error;
                None
            }
            _ => None,
        };
        if let Some((op, undone)) = undo {
            ops.push(op);
            let (doing, what) = match action {
                Action::Install => ("uninstalling", "install"),
                _ => ("rolling back", "upgrade"),
            };
            self.headline += &format!(
                "an error occurred while {doing} the release. original {what} error: {}: ",
                error.as_str()
            );
            error = wrap!(
                error,
                "release {name} failed, and has been {undone} due to rollback-on-failure being set: {error}"
            );
        }
        ops.push(Op::Fail(Printout::from(headline) + error));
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
                let kind = target.kind();
                let namespace = target.key.namespace();
                let name = target.key.name();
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
}
