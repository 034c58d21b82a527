//! `kubectl create token NAME`. Models kubectl/pkg/cmd/create/create_token.go.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::output::{self, Format};
use crate::step::{CommandEnv, Ctx, Flow, Next, RequestOptions};
use crate::task::Task;
use orrery_api::rpc::{Call, ResponseBody};
use orrery_api::{Key, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create token",
    usage: "SERVICE_ACCOUNT_NAME",
    about: "Request a service account token",
    flags: &[
        &[
            Flag::text("audience", "The audiences of the token.").kind(FlagKind::List),
            Flag::text("bound-object-kind", "The kind to bind the token to: Pod, Secret or Node."),
            Flag::text("bound-object-name", "The name of that object."),
            Flag::text("bound-object-uid", "The UID of that object."),
            Flag::text("duration", "The lifetime of the token.").kind(FlagKind::Duration),
        ],
        output::FLAGS,
    ],
    required: &[],
    start,
};

/// The kinds that a token can be bound to.
const BOUND_OBJECT_KINDS: [&str; 3] = ["Node", "Pod", "Secret"];

/// The task of `kubectl create token`.
#[derive(Clone, Debug)]
pub struct Token {
    key: Key,
    token_request: Value,
    format: Format,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else {
        let text = format!("exactly one NAME is required, got {}", invocation.args.len());
        return Err(invocation.usage(&text));
    };
    let flags = &invocation.flags;
    let audiences: Value =
        flags.list("audience").iter().map(|audience| Value::from(audience.as_str())).collect();
    let mut spec = Value::map([("audiences", audiences)]);
    if flags.is_given("duration") {
        let duration = flags.duration("duration");
        *spec.entry("expirationSeconds") = (duration.as_secs() as i64).into();
    }
    let [kind, bound_name, uid] =
        ["kind", "name", "uid"].map(|part| flags.text(&format!("bound-object-{part}")));
    if kind.is_empty() && !(bound_name.is_empty() && uid.is_empty()) {
        let flag = if bound_name.is_empty() { "uid" } else { "name" };
        return Err(Error::plain(format!(
            "--bound-object-{flag} can only be set if --bound-object-kind is provided"
        )));
    }
    if !kind.is_empty() {
        if !BOUND_OBJECT_KINDS.contains(&kind) {
            let message = "supported --bound-object-kind values are Node, Pod, Secret";
            return Err(Error::plain(message));
        }
        if bound_name.is_empty() {
            let text = "--bound-object-name is required if --bound-object-kind is provided";
            return Err(Error::plain(text));
        }
        let mut reference = Value::map([
            ("apiVersion", Value::from("v1")),
            ("kind", kind.into()),
            ("name", bound_name.into()),
        ]);
        if !uid.is_empty() {
            *reference.entry("uid") = uid.into();
        }
        *spec.entry("boundObjectRef") = reference;
    }
    Ok(Task::from(Token {
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        key: Key::new(&env.globals.namespace, name),
        token_request: Value::map([("spec", spec)]),
    }))
}

impl Token {
    /// Sends the TokenRequest and prints the token.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let call = Call::Token { key: self.key.clone(), asked: self.token_request.clone() };
        let response = ctx.request(call, RequestOptions::default())?;
        let ResponseBody::Value(request) =
            response.map_err(|error| error.with_prefix("failed to create token: "))?
        else {
            return Err(Error::plain("the server returned no token").into());
        };
        match self.format.is_human() {
            true => ctx.println(request.at_path(&["status", "token"]).text()),
            false => ctx.print(self.format.print_typed(&request)?),
        }
        Ok(Next::Exit(0))
    }
}
