//! `kubectl auth can-i VERB RESOURCE`. Models kubectl/pkg/cmd/auth/cani.go.

use super::subject;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::options;
use crate::rules;
use crate::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use crate::task::Task;
use orrery_api::rpc::{Access, Call, Review};
use orrery_api::{Str, discovery};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;

pub const COMMAND: Subcommand = Subcommand {
    path: "auth can-i",
    usage: "VERB [TYPE | TYPE/NAME | NONRESOURCEURL]",
    about: "Check whether an action is allowed",
    flags: &[
        options::ALL_NAMESPACES,
        &[
            Flag::switch("list", "List all allowed actions."),
            Flag::switch("no-headers", "Do not print headers."),
            Flag::switch("quiet", "Print nothing; only set the exit code.").short('q'),
            Flag::text("subresource", "A subresource, such as log."),
        ],
    ],
    required: &[],
    start,
};

/// The known verbs for resources.
const RESOURCE_VERBS: [&str; 16] = [
    "*",
    "get",
    "list",
    "watch",
    "create",
    "update",
    "patch",
    "delete",
    "deletecollection",
    "use",
    "bind",
    "impersonate",
    "escalate",
    "approve",
    "sign",
    "attest",
];
const NON_RESOURCE_VERBS: [&str; 8] =
    ["*", "get", "put", "post", "head", "options", "delete", "patch"];

#[derive(Clone, Debug)]
pub struct CanI {
    /// The access to check; `None` for `--list`.
    access: Option<Access>,
    namespace: Str,
    warnings: Vec<String>,
    quiet: bool,
    show_headers: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let all_namespaces = flags.is_on("all-namespaces");
    let namespace = if all_namespaces { Str::default() } else { env.globals.namespace.clone() };
    let quiet = flags.is_on("quiet");
    let show_headers = !flags.is_on("no-headers");
    if flags.is_on("list") {
        if !invocation.args.is_empty() {
            return Err(Error::plain("list option must be specified with no arguments"));
        }
        let warnings = Vec::new();
        return Ok(Task::from(CanI { access: None, namespace, warnings, quiet, show_headers }));
    }
    let [verb, target] = &invocation.args[..] else {
        return Err(Error::plain(
            "you must specify two arguments: verb resource or verb resource/resourceName.\nSee \
             'kubectl auth can-i -h' for help and examples.",
        ));
    };
    let mut access = Access { verb: verb.as_str().into(), ..Access::default() };
    let mut warnings = Vec::new();
    if target.starts_with('/') {
        if !flags.text("subresource").is_empty() {
            return Err(Error::plain("--subresource can not be used with NonResourceURL"));
        }
        access.path = target.as_str().into();
    } else {
        let subresource = flags.text("subresource");
        parse_resource(env, &mut access, (target, subresource), &namespace, &mut warnings);
    }
    let known_verbs =
        if access.path.is_empty() { &RESOURCE_VERBS[..] } else { &NON_RESOURCE_VERBS[..] };
    if !known_verbs.contains(&verb.as_str()) {
        warnings.push(format!("verb '{verb}' is not a known verb"));
    }
    Ok(Task::from(CanI { access: Some(access), namespace, warnings, quiet, show_headers }))
}

/// Parses an argument such as `deployments.apps/web` into `access`.
fn parse_resource(
    env: &CommandEnv,
    access: &mut Access,
    (target, subresource): (&str, &str),
    namespace: &Str,
    warnings: &mut Vec<String>,
) {
    let (kind, name) = target.split_once('/').unwrap_or((target, ""));
    let mut is_cluster_scoped = false;
    (access.group, access.resource) = match env.resource(kind) {
        _ if kind == "*" => ("*".into(), "*".into()),
        Ok(resource) => {
            let info = resource.info();
            is_cluster_scoped = !info.namespaced;
            (info.group.into(), info.plural.into())
        }
        Err(_) => match discovery::all().into_iter().find(|entry| entry.plural == kind) {
            Some(entry) => (entry.group.into(), entry.plural.into()),
            // `users` and `groups` are not API resources, but RBAC rules can name them.
            None if matches!(kind, "users" | "groups") => (Str::default(), kind.into()),
            None => {
                warnings.push(match kind.split_once('.') {
                    Some((kind, group)) => format!(
                        "the server doesn't have a resource type '{kind}' in group '{group}'"
                    ),
                    None => format!("the server doesn't have a resource type '{kind}'"),
                });
                let (kind, group) = kind.split_once('.').unwrap_or((kind, ""));
                (group.into(), kind.into())
            }
        },
    };
    (access.name, access.subresource) = (name.into(), subresource.into());
    if is_cluster_scoped && !namespace.is_empty() {
        let group = if access.group.is_empty() {
            String::new()
        } else {
            format!(" in group '{}'", access.group)
        };
        warnings.push(format!("resource '{}' is not namespace scoped{group}", access.resource));
    }
    access.namespace = namespace.clone();
}

impl CanI {
    /// Sends the review and prints the result.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let user = subject(ctx.env());
        let Some(access) = &self.access else {
            let call = Call::Review(Review::Rules(user, self.namespace.clone()));
            let response = ctx.request(call, RequestOptions::default())?;
            let rules = response.and_then(|response| step::response_value(&response))?;
            ctx.print(self.table(rules.at("rules").items()));
            return Ok(Next::Exit(0));
        };
        for warning in &self.warnings {
            ctx.notify(format!("Warning: {warning}\n"));
        }
        let call = Call::Review(Review::Access(user, access.clone()));
        let response = ctx.request(call, RequestOptions::default())?;
        let status = response.and_then(|response| step::response_value(&response))?;
        let allowed = status.at("allowed").as_bool() == Some(true);
        if !self.quiet {
            ctx.println(match status.at("reason").text() {
                _ if allowed => "yes".to_owned(),
                "" => "no".to_owned(),
                reason => format!("no - {reason}"),
            });
        }
        Ok(Next::Exit(i32::from(!allowed)))
    }

    fn table(&self, rules: &[orrery_api::Value]) -> Text {
        let mut writer = TabWriter::table();
        if self.show_headers {
            let headers = ["Resources", "Non-Resource URLs", "Resource Names", "Verbs"];
            writer.line(headers.map(Text::from).to_vec());
        }
        for rule in rules::compacted(rules) {
            writer.line(rule.cells().map(Text::from).to_vec());
        }
        writer.take()
    }
}
