//! `kubectl auth whoami`. Models kubectl/pkg/cmd/auth/whoami.go.

use super::subject;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::output::{self, Format};
use crate::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use crate::task::Task;
use orrery_api::rpc::{Call, Review};
use orrery_api::{Reason, Str, Timestamp, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;

pub const COMMAND: Subcommand = Subcommand {
    path: "auth whoami",
    usage: "",
    about: "Show the user that you are authenticated as",
    flags: &[output::FLAGS],
    required: &[],
    start,
};

/// The message for a Forbidden response. Models notEnabledErr.
const NOT_ENABLED_MESSAGE: &str = "the selfsubjectreviews API is not enabled in the cluster or you do not \
                           have permission to call it";

#[derive(Clone, Debug)]
pub struct WhoAmI {
    format: Format,
}

/// Starts the command. Extra arguments are ignored.
fn start(invocation: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    let format = Format::of(&invocation.flags, output::OPERATION_FORMATS)?;
    Ok(Task::from(WhoAmI { format }))
}

impl WhoAmI {
    /// Sends a SelfSubjectReview and prints the user info.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let call = Call::Review(Review::Who(subject(ctx.env())));
        let response = ctx.request(call, RequestOptions::default())?;
        let response = response.map_err(|error| match error {
            Error::Api(status) if status.reason == Reason::Forbidden => {
                Error::plain(NOT_ENABLED_MESSAGE)
            }
            other => other,
        });
        let info = response.and_then(|response| step::response_value(&response))?;
        if !self.format.is_human() {
            let now = Timestamp::at(ctx.now()).to_string();
            let review = Value::map([
                ("apiVersion", "authentication.k8s.io/v1".into()),
                ("kind", "SelfSubjectReview".into()),
                ("metadata", Value::map([("creationTimestamp", now.into())])),
                ("status", Value::map([("userInfo", info)])),
            ]);
            ctx.print(self.format.print_typed(&review)?);
            return Ok(Next::Exit(0));
        }
        let groups: Vec<&str> = info.at("groups").items().iter().map(Value::text).collect();
        let rows = [
            ("ATTRIBUTE", Str::new_static("VALUE")),
            ("Username", info.at("username").text().into()),
            ("UID", info.at("uid").text().into()),
            ("Groups", format!("[{}]", groups.join(" ")).into()),
        ];
        let mut writer = TabWriter::table();
        let extra = info.at("extra").as_map().into_iter().flat_map(|all| all.iter());
        let extra = extra.map(|(key, values)| {
            let values: Vec<&str> = values.items().iter().map(Value::text).collect();
            (format!("Extra: {key}"), format!("[{}]", values.join(" ")).into())
        });
        let rows: Vec<(String, Str)> =
            rows.into_iter().map(|(name, value)| (name.to_owned(), value)).chain(extra).collect();
        for (name, value) in rows.iter().filter(|(_, value)| !value.is_empty() && value != "[]") {
            writer.line(vec![Text::from(name.as_str()), Text::from(value)]);
        }
        ctx.print(writer.take());
        Ok(Next::Exit(0))
    }
}
