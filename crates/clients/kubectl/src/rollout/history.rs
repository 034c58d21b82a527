//! `kubectl rollout history`: lists the revisions of a workload.
//!
//! Models kubectl/pkg/cmd/rollout/rollout_history.go and polymorphichelpers/history.go.

use super::{has_kind_visitor, quoted_group_kind, walk};
use crate::command::{Invocation, Subcommand};
use crate::describe::prefix_writer::PrefixWriter;
use crate::describe::template;
use crate::error::Error;
use crate::flags::Flag;
use crate::output::{self, Format};
use crate::step::{CommandEnv, Ctx, Flow, Next, Stop};
use crate::task::Task;
use crate::walk::Walk;
use crate::{options, revisions};
use orrery_api::{Key, Object, Resource, quote};
use orrery_cli_runtime::text::Text;
use orrery_sim::SharedSort;

/// The annotation that records the reason for a revision.
pub const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

pub const COMMAND: Subcommand = Subcommand {
    path: "rollout history",
    usage: "(TYPE NAME | TYPE/NAME) [flags]",
    about: "Show the revisions of a workload",
    flags: &[
        options::FILES,
        options::SELECTOR,
        output::FLAGS,
        &[Flag::int("revision", "0", "Show the template of this revision.")],
    ],
    required: &[],
    start,
};

/// The state of a running `rollout history`.
#[derive(Clone, Debug)]
pub struct RolloutHistory {
    walk: Walk,
    revision: i64,
    format: Format,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let revision = invocation.flags.int("revision");
    if revision < 0 {
        return Err(Error::plain(
            "revision must be a positive integer: ".to_owned() + &revision.to_string(),
        ));
    }
    let format = Format::of(&invocation.flags, output::OPERATION_FORMATS)?;
    Ok(Task::from(RolloutHistory { walk: walk(invocation, env)?, revision, format }))
}

impl RolloutHistory {
    /// Prints the revisions of the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        let result =
            object.map_err(Stop::Failed).and_then(|(resource, key)| self.show(ctx, resource, &key));
        self.walk.continue_on_error(result)?;
        Ok(Next::Again)
    }

    fn show(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        let object = ctx.get(resource, key)??;
        if !revisions::has_history(resource) {
            let kind = resource.info().kind;
            return Err(Error::plain(match has_kind_visitor(resource) {
                true => {
                    format!(
                        "no history viewer has been implemented for {}",
                        quoted_group_kind(resource)
                    )
                }
                false => format!(
                    "error retrieving history for {}, no visitor method exists for {{{} {kind}}}",
                    quote(kind),
                    resource.info().group
                ),
            })
            .into());
        }
        let mut sets = revisions::of(ctx, &object)?.map_err(|error| match resource {
            Resource::DEPLOYMENTS => error.with_prefix(&format!(
                "failed to retrieve replica sets from deployment {}: ",
                key.name()
            )),
            _ => error,
        })?;
        sets.shared_sort_by_key(revisions::number);
        if !self.format.is_human() {
            let to_print = match self.revision {
                0 => &sets[..],
                _ => std::slice::from_ref(self.find_revision(&sets)?),
            };
            for set in to_print {
                ctx.print(self.format.print_typed(&set.to_value())?);
            }
            return Ok(());
        }
        let revision_suffix = match self.revision {
            0 => String::new(),
            revision => format!("with revision #{revision}"),
        };
        let to_print = match self.revision {
            _ if sets.is_empty() => "No rollout history found.".into(),
            0 => table(&sets),
            // Only for Deployments is the change cause copied into the printed template.
            _ => describe_template(self.find_revision(&sets)?, resource == Resource::DEPLOYMENTS),
        };
        // A table or template already ends in a newline, so this adds a blank line.
        ctx.print(
            output::name_link(resource, key)
                .with(format!(" {revision_suffix}\n"))
                .with(to_print)
                .with("\n"),
        );
        Ok(())
    }

    fn find_revision<'a>(&self, sets: &'a [Object]) -> Result<&'a Object, Error> {
        let found = sets.iter().find(|set| revisions::number(set) == self.revision);
        found.ok_or_else(|| Error::plain("unable to find the specified revision"))
    }
}

/// Formats the table of revisions and their change causes.
fn table(sets: &[Object]) -> Text {
    let mut writer = orrery_cli_runtime::printers::tabwriter::TabWriter::description();
    writer.line(vec!["REVISION".into(), "CHANGE-CAUSE".into()]);
    for set in sets.iter().filter(|set| revisions::number(set) > 0) {
        let cause = set.meta().annotation(CHANGE_CAUSE).unwrap_or("<none>");
        writer.line(vec![revisions::number(set).to_string().into(), cause.into()]);
    }
    writer.take()
}

/// Describes a revision's pod template, adding its change-cause annotation if `with_cause`.
pub fn describe_template(set: &Object, with_cause: bool) -> Text {
    let mut value = revisions::template_with_hash(set);
    if let Some(cause) = set.meta().annotation(CHANGE_CAUSE).filter(|_| with_cause) {
        *value.entry_path(&["metadata", "annotations", CHANGE_CAUSE]) = cause.into();
    }
    let mut writer = PrefixWriter::unaligned();
    template::describe(&value, &mut writer);
    writer.take()
}
