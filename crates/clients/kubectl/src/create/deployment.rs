//! `kubectl create deployment NAME --image=IMAGE`.
//!
//! Models kubectl/pkg/cmd/create/create_deployment.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::options;
use crate::output;
use crate::step::CommandEnv;
use crate::task::Task;
use orrery_api::{Fields, Resource, Value};
use orrery_sim::Fingerprint;

pub const COMMAND: Subcommand = Subcommand {
    path: "create deployment",
    usage: "NAME --image=image -- [COMMAND] [args...]",
    about: "Create a deployment",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("image", "The images of its containers.").kind(FlagKind::List),
            Flag::int("port", "-1", "The port its container listens on."),
            Flag::int("replicas", "1", "The number of replicas.").short('r'),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
        ],
    ],
    required: &["image"],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let (args, command) = match invocation.args_before_dash {
        Some(at) => invocation.args.split_at(at),
        None => (&invocation.args[..], &[][..]),
    };
    let [name] = args else {
        let count = args.len();
        return Err(invocation.usage(format!("exactly one NAME is required, got {count}")));
    };
    let images = flags.list("image");
    if images.len() > 1 && !command.is_empty() {
        return Err(Error::plain("cannot specify multiple --image options and command"));
    }
    let replicas = flags.int("replicas");
    let container = |image: &String| {
        let mut fields = Fields::new();
        fields.insert("image", image.as_str().into());
        fields.insert("name", container_name(image).into());
        fields.insert("resources", Fields::new().into());
        if !command.is_empty() {
            fields.insert("command", command.iter().map(|arg| arg.as_str().into()).collect());
        }
        Value::from(fields)
    };
    let mut containers: Vec<Value> = images.iter().map(container).collect();
    if let Some(first) = containers.first_mut().filter(|_| flags.int("port") >= 0) {
        let port = Value::map([("containerPort", Value::Int(flags.int("port")))]);
        *first.entry("ports") = vec![port].into();
    }
    let containers = Value::from(containers);
    let labels = || Value::map([("app", name.as_str().into())]);
    let spec = Value::map([
        ("replicas", Value::Int(replicas)),
        ("selector", Value::map([("matchLabels", labels())])),
        ("strategy", Fields::new().into()),
        (
            "template",
            Value::map([
                ("metadata", Value::map([("labels", labels())])),
                ("spec", Value::map([("containers", containers)])),
            ]),
        ),
    ]);
    let metadata = Value::map([("name", name.as_str().into()), ("labels", labels())]);
    let value =
        Value::map([("metadata", metadata), ("spec", spec), ("status", Fields::new().into())]);
    let error_prefix = Some("failed to create deployment: ");
    generator::create(invocation, env, Resource::DEPLOYMENTS, value, error_prefix)
}

/// Derives a container name from an image: the last path segment without tag or digest. A name that
/// needs sanitizing gets a suffix. Models sanitizeAndUniquify, whose suffix is random; here it is a
/// hash of the image.
pub fn container_name(image: &str) -> String {
    let last = image.rsplit('/').next().unwrap_or(image);
    let name = last.split(['@', ':']).next().unwrap_or(last);
    if !name.contains(['_', '.']) {
        return name.to_lowercase();
    }
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let mut hash = Fingerprint::default();
    hash.str(image);
    let mut remaining = hash.finish();
    let mut name = name.to_lowercase().replace(['_', '.'], "-") + "-";
    for _ in 0..5 {
        name.push(char::from(LETTERS[(remaining % LETTERS.len() as u64) as usize]));
        remaining /= LETTERS.len() as u64;
    }
    name
}
