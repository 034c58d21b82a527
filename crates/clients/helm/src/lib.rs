//! Helm, the package manager of Kubernetes, as a simulated process.
//!
//! A command line is checked against `helm.support` (`command`). The `engine` renders a `chart`
//! with its `values`. A command that changes a `release` becomes a `plan` of requests, which runs
//! on kubectl's client. Models helm.sh/helm v4.2.
//!
//! Invariant: Helm learns about the cluster, and changes it, only through the API server.

mod addons;
mod chart;
mod chart_files;
mod command;
mod deploy;
mod engine;
mod imports;
mod inspect;
mod kube;
mod lint;
mod local;
mod manifests;
mod output;
mod plan;
mod ready;
mod regexp;
mod release;
mod repo;
mod revert;
mod schema;
mod semver;
mod strvals;
mod template;
mod values;

use command::Invocation;
use orrery_api::Str;
use orrery_cli_runtime::Out;
use orrery_kubectl::error::Error;
use orrery_kubectl::process::{Process, ProcessSpec};
use orrery_kubectl::step::Stop;
use orrery_sim::{Printout, Time, wrap};
use orrery_userland::shell::Shell;

/// The reason why a command did not get to its end.
#[derive(Debug)]
enum Halt {
    /// The step is suspended until the server replies.
    Waiting,
    Failed(Printout),
}

type Flow<T> = Result<T, Halt>;

impl From<String> for Halt {
    fn from(message: String) -> Self {
        Self::Failed(message.into())
    }
}

impl From<Printout> for Halt {
    fn from(message: Printout) -> Self {
        Self::Failed(message)
    }
}

impl From<&str> for Halt {
    fn from(message: &str) -> Self {
        Self::Failed(message.into())
    }
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        match stop {
            Stop::Waiting => Self::Waiting,
            Stop::Failed(error) => error.into(),
        }
    }
}

impl From<Error> for Halt {
    fn from(error: Error) -> Self {
        Self::Failed(error.message())
    }
}

/// Puts `prefix` before the message of a failure.
fn context<T>(result: Result<T, impl Into<Halt>>, prefix: &str) -> Flow<T> {
    result.map_err(|halt| match halt.into() {
        Halt::Failed(message) => Halt::Failed(wrap!(message, "{prefix}: {message}")),
        Halt::Waiting => Halt::Waiting,
    })
}

/// Starts Helm with the arguments of `spec` and the variables that `shell` exports.
pub fn start(mut spec: ProcessSpec, shell: &Shell, now: Time, out: &mut Out) -> Process {
    let variables = shell.exported().map(|(name, value)| (name.clone(), value.clone()));
    let invocation = Invocation::parse(&spec.args, variables.collect());
    spec.args = invocation.as_ref().map(Invocation::client_flags).unwrap_or_default();
    Process::start_guest(spec, Box::new(plan::Plan::new(invocation)), now, out)
}

/// Returns whether Helm reads stdin with these arguments.
pub fn reads_stdin(args: &[Str]) -> bool {
    args.iter()
        .any(|arg| arg == "-" || arg == "-f-" || arg.ends_with("=-") || arg.ends_with("/dev/stdin"))
}
