//! `kubectl certificate approve` and `deny`. Models kubectl/pkg/cmd/certificates/certificates.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::output::{self, Format};
use super::resources::{self, FindOptions};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::{Key, Resource, Timestamp, Value, quote};

pub const APPROVE: Subcommand = Subcommand {
    path: "certificate approve",
    usage: "(-f FILENAME | NAME)",
    about: "Approve a certificate signing request",
    flags: &[
        options::FILES,
        output::FLAGS,
        &[Flag::switch("force", "Update the CSR even if it has this condition.")],
    ],
    required: &[],
    start: |invocation, env| start(invocation, env, "Approved"),
};

pub const DENY: Subcommand = Subcommand {
    path: "certificate deny",
    about: "Deny a certificate signing request",
    start: |invocation, env| start(invocation, env, "Denied"),
    ..APPROVE
};

/// The state of a running `kubectl certificate approve` or `deny`.
#[derive(Clone, Debug)]
pub struct Certificate {
    walk: Walk,
    /// The condition type to add to each CSR: `Approved` or `Denied`.
    condition: &'static str,
    force: bool,
    format: Format,
}

fn start(
    invocation: &Invocation,
    env: &CommandEnv,
    condition: &'static str,
) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let has_files = options::has_file_input(flags);
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    if invocation.args.is_empty() && !has_files {
        return Err(Error::plain("one or more CSRs must be specified as <name> or -f <filename>"));
    }
    let mut invocation = invocation.clone();
    if !has_files {
        invocation.args.insert(0, "certificatesigningrequests".to_owned());
    }
    let walk = Walk::of(resources::find(&invocation, env, FindOptions::default())?);
    Ok(Task::from(Certificate { walk, condition, force: flags.is_on("force"), format }))
}

impl Certificate {
    /// Approves or denies the next CSR.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        let result = match object {
            Ok((resource, key)) => self.update_approval(ctx, resource, &key)?,
            Err(error) => Err(error),
        };
        self.walk.collect_error(result);
        Ok(Next::Again)
    }

    fn update_approval(
        &self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
    ) -> Flow<Result<(), Error>> {
        let mut object = match ctx.get(resource, key)? {
            Ok(object) => object.to_value(),
            Err(error) => return Ok(Err(error)),
        };
        let (done, opposite) = match self.condition {
            "Approved" => ("approved", "Denied"),
            _ => ("denied", "Approved"),
        };
        let conditions = object.entry_path(&["status", "conditions"]).make_list();
        let has = |kind: &str, all: &[Value]| all.iter().any(|c| c.at("type").text() == kind);
        if has(opposite, conditions) {
            let name = quote(key.name());
            let text = format!("certificate signing request {name} is already {opposite}");
            return Ok(Err(Error::plain(text)));
        }
        let is_new = !has(self.condition, conditions);
        if is_new || self.force {
            conditions.retain(|condition| condition.at("type").text() != self.condition);
            let verb = if done == "approved" { "approve" } else { "deny" };
            let reason = if done == "approved" { "KubectlApprove" } else { "KubectlDeny" };
            let message = format!("This CSR was {done} by kubectl certificate {verb}.");
            conditions.push(Value::map([
                ("lastUpdateTime", Timestamp::at(ctx.now()).to_string().into()),
                ("message", message.into()),
                ("reason", reason.into()),
                ("status", "True".into()),
                ("type", self.condition.into()),
            ]));
            let body = Payload::Text(object);
            let call = Call::Update { resource, key: key.clone(), part: Part::Approval, body };
            let response = ctx.request(call, RequestOptions::default())?;
            object = match response.and_then(|response| step::response_value(&response)) {
                Ok(object) => object,
                Err(error) => return Ok(Err(error)),
            };
        }
        match self.format.is_human() {
            true => ctx.println(output::name_link(resource, key).with(format!(" {done}"))),
            false => ctx.print(self.format.print(&[object])?),
        }
        Ok(Ok(()))
    }
}
