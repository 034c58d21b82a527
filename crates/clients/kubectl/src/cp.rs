//! `kubectl cp`: copies files to or from a container as a tar archive.
//!
//! Models kubectl/pkg/cmd/cp/cp.go. Both directions run an ordinary shell script, with `tar` on
//! each side and `kubectl exec` in between, so a container without `tar` fails with its runtime's
//! own error.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::exec::Exec;
use super::flags::Flag;
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;

pub const COMMAND: Subcommand = Subcommand {
    path: "cp",
    usage: "<file-spec-src> <file-spec-dest>",
    about: "Copy files to and from containers",
    flags: &[&[
        Flag::text("container", "The container name; defaults to the first one.").short('c'),
        Flag::switch("no-preserve", "Do not preserve ownership and permissions."),
        Flag::int("retries", "0", "The number of retries."),
    ]],
    required: &[],
    start,
};

/// The shell script that runs in place of `kubectl cp`.
#[derive(Clone, Debug)]
pub struct CopyTask(String);

/// A file spec: `[[NAMESPACE/]POD:]PATH`.
struct FileSpec<'a> {
    /// The shell-quoted kubectl arguments that select the pod; `None` for a local file.
    pod: Option<String>,
    path: &'a str,
}

/// Quotes a string as a single shell word.
fn shell_quote(arg: &str) -> String {
    format!("'{}'", arg.replace('\'', r"'\''"))
}

impl<'a> FileSpec<'a> {
    fn parse(text: &'a str, namespace: &str) -> Result<Self, Error> {
        let Some((pod, path)) = text.split_once(':') else {
            return Ok(Self { pod: None, path: text });
        };
        let (namespace, pod) = match pod.split('/').collect::<Vec<_>>()[..] {
            [pod] => (namespace, pod),
            [namespace, pod] if !namespace.is_empty() => (namespace, pod),
            _ => return Err(malformed()),
        };
        if pod.is_empty() {
            return Err(malformed());
        }
        Ok(Self { pod: Some(format!("-n {} {}", shell_quote(namespace), shell_quote(pod))), path })
    }
}

fn malformed() -> Error {
    Error::plain("filespec must match the canonical format: [[namespace/]pod:]file/path")
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [from, to] = &invocation.args[..] else {
        return Err(Error::plain("source and destination are required"));
    };
    let namespace = &env.globals.namespace;
    let from = FileSpec::parse(from, namespace)?;
    let to = FileSpec::parse(to, namespace)?;
    if from.path.is_empty() || to.path.is_empty() {
        return Err(Error::plain("filepath can not be empty"));
    }
    let container = match invocation.flags.text("container") {
        "" => String::new(),
        name => format!("-c {}", shell_quote(name)),
    };
    let source = shell_quote(from.path);
    let target = shell_quote(to.path);
    let script = match (from.pod, to.pod) {
        (None, None) => {
            let message = "one of src or dest must be a remote file specification";
            return Err(Error::plain(message));
        }
        (Some(_), Some(_)) => {
            let message = "one of src or dest must be a local file specification";
            return Err(Error::plain(message));
        }
        (None, Some(_)) if !env.files.has(from.path) => {
            let message = format!("{} doesn't exist in local filesystem", from.path);
            return Err(Error::plain(message));
        }
        // The source is archived under its destination name.
        (None, Some(pod)) => format!(
            "to={target}; from={source}
if kubectl exec {pod} {container} -- test -d \"$to\" 2>/dev/null; then to=\"$to/$(basename \"$from\")\"; fi
box=$(mktemp -d); name=$(basename \"$to\"); cp -r \"$from\" \"$box/$name\"
tar -cf - -C \"$box\" \"$name\" | kubectl exec -i {pod} {container} -- tar -xmf - -C \"$(dirname \"$to\")\"
code=$?; rm -r \"$box\"; exit $code"
        ),
        (Some(pod), None) => format!(
            "to={target}; from={source}
if [ -d \"$to\" ]; then to=\"$to/$(basename \"$from\")\"; fi
box=$(mktemp -d)
kubectl exec {pod} {container} -- tar cf - \"$from\" > \"$box.tar\"; code=$?
if [ $code = 0 ]; then tar -xf \"$box.tar\" -C \"$box\" && mv \"$box/$from\" \"$to\"; code=$?; fi
rm -rf \"$box\" \"$box.tar\"; exit $code"
        ),
    };
    Ok(Task::from(CopyTask(script)))
}

impl CopyTask {
    /// Hands control to the script.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let args = ["bash", "-c", &self.0].map(str::to_owned).to_vec();
        ctx.exec(Exec { host: None, args, stdin: false });
        Ok(Next::Exit(0))
    }
}
