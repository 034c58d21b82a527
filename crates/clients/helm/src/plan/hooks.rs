//! Hooks: their order, their delete policies and the record of their runs.
//!
//! Models helm/pkg/action/hooks.go.

use std::sync::Arc;

use super::{Op, Plan};
use crate::ready::Goal;
use crate::{Flow, context, manifests, revert};
use orrery_api::rpc::Propagation;
use orrery_api::{Key, Timestamp};
use orrery_kubectl::step::Ctx;
use orrery_sim::{SharedSort, declined};

impl Plan {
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

    pub(super) fn queue_hooks(&mut self, event: &'static str, prefix: &str) {
        let hooks = self.release.hooks();
        let is_due = |at: &usize| {
            manifests::has(&hooks[*at], "events", event)
                && revert::is_selected(&self.invocation, &hooks[*at])
        };
        let mut due: Vec<usize> = (0..hooks.len()).filter(is_due).collect();
        due.shared_sort_by_key(|at| {
            (hooks[*at].at("weight").as_int().unwrap_or(0), hooks[*at].at("name").text())
        });
        let mut ops = Vec::new();
        let mut cleanup = Vec::new();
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

    pub(super) fn run_hook(&mut self, ctx: &mut Ctx<'_>, at: usize, event: &str) -> Flow<()> {
        let hook = &self.release.hooks()[at];
        let path = hook.at("path").text();
        if !hook.at("output_log_policies").is_empty() {
            ctx.warn(declined!("helm.sh/hook-output-log-policy is not simulated"));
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

    pub(super) fn note_hook(&mut self, ctx: &Ctx<'_>, at: usize, phase: &str) {
        let run = self.release.value.entry("hooks").make_list()[at].entry("last_run");
        let field = if phase == "Running" { "started_at" } else { "completed_at" };
        *run.entry(field) = Timestamp::at(ctx.now()).to_string().into();
        *run.entry("phase") = phase.into();
    }
}
