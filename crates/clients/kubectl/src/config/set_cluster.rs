//! `kubectl config set-cluster NAME`: creates or updates a cluster entry. Models
//! kubectl/pkg/cmd/config/set_cluster.go.

use super::{KubeConfig, get_or_insert, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::{Value, base64, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "config set-cluster",
    usage: "NAME [--server=server] [--certificate-authority=path/to/certificate/authority] \
            [--insecure-skip-tls-verify=true] [--tls-server-name=example.com]",
    about: "Set a cluster entry in kubeconfig",
    flags: &[&[
        Flag::text("server", "The URL of its server."),
        Flag::text("tls-server-name", "The name its certificate must have."),
        Flag::switch("insecure-skip-tls-verify", "Do not check its certificate."),
        Flag::text("certificate-authority", "The CA certificate file."),
        Flag::switch("embed-certs", "Embed the certificate data in the kubeconfig."),
        Flag::text("proxy-url", "The proxy to connect through."),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    let flags = &invocation.flags;
    let authority = flags.text("certificate-authority");
    if !authority.is_empty() && flags.is_on("insecure-skip-tls-verify") {
        let text = "you cannot specify a certificate authority and insecure mode at the same time";
        return Err(Error::plain(text));
    }
    if flags.is_on("embed-certs") && authority.is_empty() {
        return Err(Error::plain("you must specify a --certificate-authority to embed"));
    }
    let mut config: KubeConfig = (*env.config).clone();
    let fields = &mut get_or_insert(&mut config.clusters, name).0.fields;
    for flag in ["server", "tls-server-name", "proxy-url"] {
        if flags.is_given(flag) {
            fields.insert(flag, flags.text(flag).into());
        }
    }
    if flags.is_given("insecure-skip-tls-verify") {
        let is_on = flags.is_on("insecure-skip-tls-verify");
        fields.insert("insecure-skip-tls-verify", Value::Bool(is_on));
        if is_on {
            fields.remove("certificate-authority");
            fields.remove("certificate-authority-data");
        }
    }
    if !authority.is_empty() {
        fields.remove("insecure-skip-tls-verify");
        let (field, value) =
            certificate_field(env, flags.is_on("embed-certs"), "certificate-authority", authority)?;
        fields.insert(field, value);
    }
    Ok(Local::save_config(format!("Cluster {} set.", quote(name)), config))
}

/// Returns the kubeconfig field and value for a certificate or key file: its path, or with `embed`
/// its base64 contents.
pub fn certificate_field(
    env: &CommandEnv,
    embed: bool,
    flag: &str,
    path: &str,
) -> Result<(String, Value), Error> {
    if !embed {
        return Ok((flag.to_owned(), env.files.path(path).into()));
    }
    let text = env.files.get(path).ok_or_else(|| {
        Error::plain(format!(
            "could not stat {flag} file {path}: stat {path}: no such file or directory"
        ))
    })?;
    Ok((format!("{flag}-data"), base64::encode_text(text).into()))
}
