//! `kubectl apply set-last-applied`: sets the last-applied annotation from a manifest without
//! applying it.
//!
//! Models kubectl/pkg/cmd/apply/apply_set_last_applied.go. Invariant: nothing is patched until
//! every manifest has been validated.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::last_applied::{self, LAST_APPLIED};
use crate::manifests::Manifest;
use crate::options::{self, DryRun};
use crate::output::{self, Format};
use crate::resources::{self, FindOptions, Target};
use crate::step::{self, CommandEnv, Ctx, Flow, Next};
use crate::task::Task;
use crate::walk::Walk;
use orrery_api::Value;
use orrery_api::rpc::{Call, Part, Patch};

pub const COMMAND: Subcommand = Subcommand {
    path: "apply set-last-applied",
    usage: "-f FILENAME",
    about: "Set the last-applied annotation of objects from manifests",
    flags: &[
        &[options::FILES[0]],
        options::DRY_RUN,
        output::FLAGS,
        &[Flag::switch("create-annotation", "Create the annotation if it is missing.")],
    ],
    required: &[],
    start,
};

#[derive(Clone, Debug)]
pub struct SetLastApplied {
    walk: Walk,
    create_annotation: bool,
    dry_run: DryRun,
    format: Format,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    Ok(Task::from(SetLastApplied {
        walk: Walk::of(resources::find(invocation, env, FindOptions::default())?),
        create_annotation: flags.is_on("create-annotation"),
        dry_run: DryRun::of(flags)?,
        format: Format::of(flags, output::OPERATION_FORMATS)?,
    }))
}

impl SetLastApplied {
    /// Validates all objects, then patches those whose annotation differs.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let mut changes: Vec<(Manifest, Value)> = Vec::new();
        while let Some(target) = self.walk.next_target() {
            let Target::File(manifest) = target? else { continue };
            let current = ctx.get(manifest.resource, &manifest.key)??;
            let name = manifest.key.name();
            let last = current.meta().annotation(LAST_APPLIED);
            if last.is_none() && !self.create_annotation {
                let text = format!(
                    "no last-applied-configuration annotation found on resource: {name}, to \
                     create the annotation, run the command with --create-annotation"
                );
                return Err(Error::plain(text).into());
            }
            let annotated = last_applied::annotated(&manifest.value);
            let desired = annotated.at_path(&["metadata", "annotations", LAST_APPLIED]).clone();
            if last.is_some_and(|last| last.trim_end() == desired.text().trim_end()) {
                ctx.println(format!("set-last-applied {name}: no changes required."));
            } else {
                changes.push((manifest, desired));
            }
        }
        for (manifest, desired) in &changes {
            self.patch_annotation(ctx, manifest, desired)?;
        }
        Ok(Next::Exit(0))
    }

    fn patch_annotation(
        &self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        desired: &Value,
    ) -> Flow<()> {
        let mut diff = Value::default();
        *diff.entry_path(&["metadata", "annotations", LAST_APPLIED]) = desired.clone();
        let resource = manifest.resource;
        let key = manifest.key.clone();
        let object = if self.dry_run == DryRun::Client {
            manifest.value.clone()
        } else {
            let patch = Patch::Merge(diff);
            let call = Call::Patch { resource, key: key.clone(), part: Part::Main, patch };
            let response = ctx.request(call, self.dry_run.request_options())?;
            response.and_then(|response| step::response_value(&response))?
        };
        if self.format.is_human() {
            let named = output::name_link(resource, &key);
            ctx.println(named.with(format!(" configured{}", self.dry_run.suffix())));
        } else {
            ctx.print(self.format.print(&[object])?);
        }
        Ok(())
    }
}
