//! kubectl in a container: what it reads there when it starts, and what it leaves there.
//!
//! The cluster runs the command itself, and reports its output in parts.

use std::sync::Arc;

use super::{ClientEnv, NetRequest, Next, ProgramOutput, failed};
use crate::files::{FileKind, Files, absolute_path, parent_dir, walk};
use crate::{BYTES_MAX, ProgramState, Stream};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Printout, wrap};

/// The directory in which the kubelet mounts the service account's credentials.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// The arguments with which kubectl reads stdin.
const STDIN_ARGS: [&str; 6] = ["-", "-f-", "-i", "-it", "-ti", "--stdin"];

/// A kubectl command line, with the files and variables that it needs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct KubectlCommand {
    /// The arguments after `kubectl`.
    pub args: Vec<String>,
    pub stdin: Option<Str>,
    pub cwd: Str,
    /// The text files in and below the paths that the arguments name, by absolute path.
    pub files: Vec<(String, Str)>,
    /// The absolute path of the kubeconfig, which may not exist.
    pub kubeconfig: String,
    /// The URL in the `KUBERNETES_SERVICE_` variables, and the service account's token. `None` if
    /// either is missing.
    pub in_cluster: Option<(Str, Str)>,
    /// The pod's namespace; empty if the container cannot know it.
    pub namespace: Str,
}

/// A port on which `kubectl proxy` listens in its pod.
#[derive(Clone, PartialEq, Debug)]
pub struct LocalPort {
    pub port: u16,
    /// The host and port of the apiserver.
    pub server: (Str, u16),
    /// The `Authorization` header.
    pub authorization: Str,
}

/// What kubectl has done since its last report.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct KubectlOutput {
    pub printed: ProgramOutput,
    /// The exit code; `None` while it runs.
    pub exit: Option<i32>,
    /// The path and text of the kubeconfig, if it has changed.
    pub kubeconfig: Option<(String, Str)>,
    pub listener: Option<Arc<LocalPort>>,
    /// The ports on which `kubectl port-forward` listens.
    pub forwarded_ports: Vec<u16>,
    /// The command that takes over after it has exited, as in `kubectl cp`; empty if none.
    pub exec: Vec<String>,
}

impl KubectlCommand {
    /// Collects the inputs of a command. `Err` holds the state of a program that cannot start yet.
    pub(super) fn new(args: &[&str], env: ClientEnv<'_>) -> Result<Self, ProgramState> {
        let own = args.split(|arg| *arg == "--").next().unwrap_or_default();
        let reads_stdin = own.iter().any(|arg| {
            STDIN_ARGS.contains(arg) || arg.ends_with("=-") || arg.ends_with("/dev/stdin")
        });
        let stdin = match env.stdin {
            None if reads_stdin => return Err(ProgramState::NeedsStdin),
            stdin => stdin.map(Str::from),
        };
        let variable = |name| Some(env.shell.get(name)).filter(|value| !value.is_empty());
        let default = || format!("{}/.kube/config", env.shell.get("HOME"));
        let kubeconfig =
            absolute_path(&env.shell.cwd, &variable("KUBECONFIG").unwrap_or_else(default));
        let mounted = |name| env.read(&format!("{SERVICE_ACCOUNT}/{name}"));
        let address = variable("KUBERNETES_SERVICE_HOST").zip(variable("KUBERNETES_SERVICE_PORT"));
        let url = address.map(|(host, port)| format!("https://{host}:{port}").into());
        let namespace = variable("POD_NAMESPACE").map(Str::from).or_else(|| mounted("namespace"));
        let mut files = named_files(own, env)?;
        files.extend(env.read(&kubeconfig).map(|text| (kubeconfig.clone(), text)));
        files.extend(env.shell.all_fd_files().map(|(path, text)| (path, text.clone())));
        files.extend(stdin.clone().map(|text| ("/dev/stdin".to_owned(), text)));
        Ok(Self {
            args: args.iter().map(|arg| (*arg).to_owned()).collect(),
            stdin,
            cwd: env.shell.cwd.clone(),
            files,
            kubeconfig,
            in_cluster: url.zip(mounted("token")),
            namespace: namespace.unwrap_or_default(),
        })
    }
}

/// Reads the files that the arguments may name. A kustomization may also use those beside it.
fn named_files(args: &[&str], env: ClientEnv<'_>) -> Result<Vec<(String, Str)>, ProgramState> {
    let is_kustomized = args.iter().any(|arg| arg.starts_with("-k") || arg.contains("kustomize"));
    let values =
        args.iter().flat_map(|arg| arg.strip_prefix("-f").unwrap_or(arg).split(['=', ',']));
    let names = values.filter(|name| !name.is_empty()).chain(is_kustomized.then_some("."));
    let mut found = Vec::new();
    let mut roots = Vec::new();
    let mut bytes = 0;
    for name in names {
        let path = absolute_path(&env.shell.cwd, name);
        let Ok(entry) = env.files.stat(&path) else { continue };
        let root = if is_kustomized { parent_dir(&path).to_owned() } else { path };
        if roots.contains(&root) {
            continue;
        }
        let below =
            if entry.is_dir() || is_kustomized { walk(env.files, &root) } else { Vec::new() };
        // The directories of a ConfigMap volume's versions repeat its files.
        let below =
            below.iter().filter(|(path, _)| !path.split('/').any(|it| it.starts_with("..")));
        for path in below.map(|(path, _)| absolute_path(&root, path)).chain([root.clone()]) {
            let Some(text) = env.read(&path) else { continue };
            bytes += text.len();
            found.push((path, text));
        }
        if bytes > BYTES_MAX {
            return Err(failed(Printout::from("kubectl: ") + Exceeded::Bytes + "\n", 1));
        }
        roots.push(root);
    }
    Ok(found)
}

impl KubectlOutput {
    /// Writes the kubeconfig, and returns the output and what the process does next.
    pub(super) fn apply(&self, files: &mut dyn Files) -> (ProgramOutput, Next) {
        if let Some((path, text)) = &self.kubeconfig {
            _ = files.create_dir(parent_dir(path));
            if let Err(error) = files.write(path, FileKind::Text(text.clone())) {
                let text = wrap!(error, "error: open {path}: {}\n", error.to_lowercase());
                return (vec![(Stream::Err, text)], Next::Exit(1));
            }
        }
        let next = self.exit.map_or(Next::Request(NetRequest::Kubectl(None)), Next::Exit);
        (self.printed.clone(), next)
    }
}
