//! `kubectl config view`. Models kubectl/pkg/cmd/config/view.go.

use crate::command::{Invocation, Subcommand};
use crate::create::data::read_file;
use crate::error::Error;
use crate::flags::Flag;
use crate::output::{self, Format};
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};
use orrery_api::base64;

pub const COMMAND: Subcommand = Subcommand {
    path: "config view",
    usage: "[flags]",
    about: "Show the kubeconfig, with secrets redacted",
    flags: &[&[
        output::FLAGS[0].default("yaml"),
        output::FLAGS[1],
        output::FLAGS[2],
        output::FLAGS[3],
        Flag::switch("merge", "Merge the files of the configuration.").default("true"),
        Flag::switch("minify", "Show only what the current context needs."),
        Flag::switch("raw", "Show secrets as well."),
        Flag::switch("flatten", "Embed referenced files in the output."),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected_args());
    }
    let flags = &invocation.flags;
    if !flags.is_on("merge") && flags.text("kubeconfig").is_empty() {
        return Err(Error::plain("if merge==false a precise file must be specified"));
    }
    let mut config = if flags.is_on("minify") {
        let context_name = match flags.text("context") {
            "" => env.config.current_context.as_str(),
            name => name,
        };
        if env.config.context(context_name).is_none() {
            return Err(Error::plain(match context_name {
                "" => "current-context must exist in order to minify".to_owned(),
                name => format!("cannot locate context {name}"),
            }));
        }
        env.config.minified(context_name)
    } else {
        (*env.config).clone()
    };
    if flags.is_on("flatten") {
        for entry in config.clusters.iter_mut().chain(&mut config.users) {
            for field in ["certificate-authority", "client-certificate", "client-key"] {
                let Some(path) = entry.fields.remove(field) else { continue };
                let data = base64::encode_text(&read_file(env, path.text())?);
                entry.fields.insert(format!("{field}-data"), data.into());
            }
        }
    }
    let is_raw = flags.is_on("raw") || flags.is_on("flatten");
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let text = format.print_typed(&config.to_value(is_raw))?;
    Ok(Local::print(text, Next::Exit(0)))
}
