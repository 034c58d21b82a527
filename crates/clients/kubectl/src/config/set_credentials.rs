//! `kubectl config set-credentials NAME`: creates or updates a user entry. Models
//! kubectl/pkg/cmd/config/set_credentials.go.

use super::set_cluster::certificate_field;
use super::{KubeConfig, get_or_insert, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind, Flags};
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::{Fields, Value, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "config set-credentials",
    usage: "NAME [--client-certificate=path/to/certfile] [--client-key=path/to/keyfile] \
            [--token=bearer_token] [--username=basic_user] [--password=basic_password] \
            [--auth-provider=provider_name] [--auth-provider-arg=key=value] \
            [--exec-command=exec_command] [--exec-api-version=exec_api_version] \
            [--exec-arg=arg] [--exec-env=key=value]",
    about: "Set a user entry in kubeconfig",
    flags: &[&[
        Flag::text("auth-provider", "A provider of credentials."),
        Flag::text("auth-provider-arg", "Provider arguments, as key=value.").kind(FlagKind::List),
        Flag::text("client-certificate", "The client certificate file."),
        Flag::text("client-key", "The key of the certificate."),
        Flag::switch("embed-certs", "Embed the certificate data in the kubeconfig."),
        Flag::text("exec-api-version", "The version of the plugin's interface."),
        Flag::text("exec-arg", "Arguments of the plugin.").kind(FlagKind::List),
        Flag::text("exec-command", "A plugin that fetches credentials."),
        Flag::text("exec-env", "Variables of the plugin, as key=value.").kind(FlagKind::Repeated),
        Flag::text("exec-interactive-mode", "Whether the plugin may prompt for input."),
        Flag::switch("exec-provide-cluster-info", "Pass cluster information to the plugin."),
        Flag::text("password", "The password of the user."),
        Flag::text("token", "The bearer token of the user."),
        Flag::text("username", "The name of the user."),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    let flags = &invocation.flags;
    let basic = !flags.text("username").is_empty() || !flags.text("password").is_empty();
    if !flags.text("token").is_empty() && basic {
        return Err(Error::plain(
            "you cannot specify more than one authentication method at the same time: --token, \
             --username/--password",
        ));
    }
    let mut config: KubeConfig = (*env.config).clone();
    let fields = &mut get_or_insert(&mut config.users, name).0.fields;
    for flag in ["client-certificate", "client-key"] {
        if !flags.text(flag).is_empty() {
            let embed = flags.is_on("embed-certs");
            let (field, value) = certificate_field(env, embed, flag, flags.text(flag))?;
            fields.insert(field, value);
        }
    }
    if flags.is_given("token") {
        fields.insert("token", flags.text("token").into());
        for basic in ["username", "password"] {
            fields.remove(basic);
        }
    }
    if basic {
        for flag in ["username", "password"] {
            fields.insert(flag, flags.text(flag).into());
        }
        fields.remove("token");
    }
    if !flags.text("auth-provider").is_empty() {
        let provider_args = pairs(flags.list("auth-provider-arg"));
        let config =
            if provider_args.is_empty() { Value::Null } else { Value::from(provider_args) };
        let name = Value::from(flags.text("auth-provider"));
        fields.insert("auth-provider", Value::map([("config", config), ("name", name)]));
    }
    if !flags.text("exec-command").is_empty() {
        fields.insert("exec", exec_config(flags));
    }
    Ok(Local::save_config(format!("User {} set.", quote(name)), config))
}

fn pairs(args: &[String]) -> Fields {
    let pairs = args.iter().filter_map(|arg| arg.split_once('='));
    pairs.map(|(key, value)| (key.into(), value.into())).collect()
}

/// Builds the `exec` credential plugin configuration from the flags.
fn exec_config(flags: &Flags) -> Value {
    let args: Value = flags.list("exec-arg").iter().map(|arg| Value::from(arg.as_str())).collect();
    let variables = pairs(flags.list("exec-env"));
    let variable = |(name, value): (&orrery_api::Str, &Value)| {
        Value::map([("name", name.clone().into()), ("value", value.clone())])
    };
    let variables: Value = variables.iter().map(variable).collect();
    let or_null = |list: Value| if list.items().is_empty() { Value::Null } else { list };
    let mut exec = Value::map([
        ("args", or_null(args)),
        ("command", flags.text("exec-command").into()),
        ("env", or_null(variables)),
        ("provideClusterInfo", Value::Bool(flags.is_on("exec-provide-cluster-info"))),
    ]);
    for (flag, field) in
        [("exec-api-version", "apiVersion"), ("exec-interactive-mode", "interactiveMode")]
    {
        if !flags.text(flag).is_empty() {
            *exec.entry(field) = flags.text(flag).into();
        }
    }
    exec
}
