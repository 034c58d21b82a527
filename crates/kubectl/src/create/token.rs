//! `kubectl create token NAME`. Models kubectl/pkg/cmd/create/create_token.go.

use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::flags::{Flag, Kind};
use crate::output::{self, Format};
use crate::script::{Ctx, Env, Flow, How, Next};
use crate::task::Task;
use orrery_api::rpc::{Answer, Call};
use orrery_api::{Key, Value};

pub const COMMAND: Command = Command {
    path: "create token",
    usage: "SERVICE_ACCOUNT_NAME",
    about: "Request a service account token",
    flags: &[
        &[
            Flag::text("audience", "The audiences of the token.").kind(Kind::List),
            Flag::text("bound-object-kind", "The kind to bind the token to: Pod, Secret or Node."),
            Flag::text("bound-object-name", "The name of that object."),
            Flag::text("bound-object-uid", "The UID of that object."),
            Flag::text("duration", "The lifetime of the token."),
        ],
        output::FLAGS,
    ],
    required: &[],
    start,
};

/// The kinds that a token can be bound to.
const BOUND: [&str; 3] = ["Node", "Pod", "Secret"];

/// The task of `kubectl create token`.
#[derive(Clone, Debug)]
pub struct Token {
    key: Key,
    asked: Value,
    format: Format,
}

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else {
        let text = format!("exactly one NAME is required, got {}", invocation.args.len());
        return Err(invocation.usage(&text));
    };
    let flags = &invocation.flags;
    let audiences: Value =
        flags.list("audience").iter().map(|own| Value::from(own.as_str())).collect();
    let mut spec = Value::map([("audiences", audiences)]);
    if flags.is_given("duration") {
        let duration = orrery_api::parse_duration(flags.text("duration")).map_err(Error::plain)?;
        *spec.entry("expirationSeconds") = (duration.as_secs() as i64).into();
    }
    let [kind, bound, uid] =
        ["kind", "name", "uid"].map(|part| flags.text(&format!("bound-object-{part}")));
    if kind.is_empty() && !(bound.is_empty() && uid.is_empty()) {
        let flag = if bound.is_empty() { "uid" } else { "name" };
        return Err(Error::plain(format!(
            "--bound-object-{flag} can only be set if --bound-object-kind is provided"
        )));
    }
    if !kind.is_empty() {
        if !BOUND.contains(&kind) {
            let known = "supported --bound-object-kind values are Node, Pod, Secret";
            return Err(Error::plain(known));
        }
        if bound.is_empty() {
            let text = "--bound-object-name is required if --bound-object-kind is provided";
            return Err(Error::plain(text));
        }
        let mut reference = Value::map([
            ("apiVersion", Value::from("v1")),
            ("kind", kind.into()),
            ("name", bound.into()),
        ]);
        if !uid.is_empty() {
            *reference.entry("uid") = uid.into();
        }
        *spec.entry("boundObjectRef") = reference;
    }
    Ok(Task::from(Token {
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        key: Key::new(&env.globals.namespace, name),
        asked: Value::map([("spec", spec)]),
    }))
}

impl Token {
    /// Sends the TokenRequest and prints the token.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let call = Call::Token { key: self.key.clone(), asked: self.asked.clone() };
        let answer = ctx.ask(call, How::default())?;
        let Answer::Value(request) =
            answer.map_err(|error| error.because("failed to create token: "))?
        else {
            return Err(Error::plain("the server returned no token").into());
        };
        match self.format.is_human() {
            true => ctx.say(request.at_path(&["status", "token"]).text()),
            false => ctx.print(self.format.print_typed(&request)?),
        }
        Ok(Next::Exit(0))
    }
}
