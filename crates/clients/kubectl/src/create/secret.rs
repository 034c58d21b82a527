//! `kubectl create secret generic|docker-registry|tls NAME`.
//!
//! Models kubectl/pkg/cmd/create/create_secret*.go. Invariant: values are base64-encoded, not
//! encrypted.

use super::{data, generator, hash};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::options;
use crate::output;
use crate::step::CommandEnv;
use crate::task::Task;
use orrery_api::bytes::from_text;
use orrery_api::{Fields, Resource, Value, base64};

pub const GENERIC: Subcommand = Subcommand {
    path: "create secret generic",
    usage: "NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1] \
            [--dry-run=server|client|none]",
    about: "Create a secret from files or literal values",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        data::FLAGS,
        &[Flag::text("type", "The type of the secret.")],
    ],
    required: &[],
    start: generic,
};

pub const DOCKER_REGISTRY: Subcommand = Subcommand {
    path: "create secret docker-registry",
    usage: "NAME --docker-username=user --docker-password=password --docker-email=email \
            [--docker-server=string] [--from-file=[key=]source] [--dry-run=server|client|none]",
    about: "Create a secret for an image registry",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            hash::FLAG,
            Flag::text("docker-email", "The email address of the user."),
            Flag::text("docker-password", "The password of the user."),
            Flag::text("docker-server", "The registry.").default("https://index.docker.io/v1/"),
            Flag::text("docker-username", "The user."),
            Flag::text("from-file", "An existing Docker config file.").kind(FlagKind::List),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
        ],
    ],
    required: &[],
    start: docker_registry,
};

pub const TLS: Subcommand = Subcommand {
    path: "create secret tls",
    usage: "NAME --cert=path/to/cert/file --key=path/to/key/file [--dry-run=server|client|none]",
    about: "Create a secret that holds a certificate and its key",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            hash::FLAG,
            Flag::text("cert", "The file with the certificate."),
            Flag::text("key", "The file with the key."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
        ],
    ],
    required: &[],
    start: tls,
};

fn generic(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let name = generator::name(invocation)?;
    let data = data::read(&invocation.flags, env, data::DataKind::Secret)?;
    create(invocation, env, name, data, invocation.flags.text("type"))
}

fn docker_registry(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let [user, password, server, email] =
        ["username", "password", "server", "email"].map(|f| flags.text(&format!("docker-{f}")));
    let text = match flags.list("from-file").first() {
        Some(source) => {
            let path = source.split_once('=').map_or(source.as_str(), |(_, path)| path);
            data::read_file(env, path)?.to_string()
        }
        None if user.is_empty() || password.is_empty() || server.is_empty() => {
            return Err(Error::plain(
                "either --from-file or the combination of --docker-username, --docker-password \
                 and --docker-server is required",
            ));
        }
        None => {
            let quoted = |text: &str| Value::from(text).to_json();
            let auth = base64::encode_text(&format!("{user}:{password}"));
            let email_field = match email {
                "" => String::new(),
                email => format!(",\"email\":{}", quoted(email)),
            };
            format!(
                "{{\"auths\":{{{}:{{\"username\":{},\"password\":{}{email_field},\"auth\":{}}}}}}}",
                quoted(server),
                quoted(user),
                quoted(password),
                quoted(&auth)
            )
        }
    };
    let mut data = Fields::new();
    data.insert(".dockerconfigjson", text.into());
    create(invocation, env, name, data, "kubernetes.io/dockerconfigjson")
}

fn tls(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let cert = flags.text("cert");
    let key = flags.text("key");
    if cert.is_empty() || key.is_empty() {
        return Err(Error::plain("key and cert must be specified"));
    }
    let read = |path: &str| {
        env.files.get(path).ok_or_else(|| {
            let text = format!("Cannot read file {path}, open {path}: no such file or directory");
            Error::plain(text)
        })
    };
    let cert = read(cert)?;
    let key = read(key)?;
    orrery_pki::key::check_pair(cert, key).map_err(Error::plain)?;
    let mut data = Fields::new();
    data.insert("tls.crt", cert.clone().into());
    data.insert("tls.key", key.clone().into());
    create(invocation, env, name, data, "kubernetes.io/tls")
}

fn create(
    invocation: &Invocation,
    env: &CommandEnv,
    name: &str,
    data: Fields,
    kind: &str,
) -> Result<Task, Error> {
    let mut value = Value::map([("metadata", Value::map([("name", name.into())]))]);
    let encoded = data
        .iter()
        .map(|(key, value)| (key.clone(), Value::from(base64::encode(&from_text(value.text())))));
    let encoded: Fields = encoded.collect();
    if !encoded.is_empty() {
        *value.entry("data") = encoded.into();
    }
    if !kind.is_empty() {
        *value.entry("type") = kind.into();
    }
    let value = hash::append_if_requested(&invocation.flags, Resource::SECRETS, value);
    generator::create(invocation, env, Resource::SECRETS, value, Some("failed to create secret "))
}
