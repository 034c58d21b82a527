//! Decides from its results whether a command met the edge of the simulation.
//!
//! A program that the workstation or a node lacks counts as not simulated. In a container, it
//! counts as a failure.

use orrery_diagnosis::hints::meant_command;
use orrery_terminal::results::{Cause, MissingProgram, Results};

use crate::text::is_listed;

/// Well-known projects, as their API groups name them. A course's own definition may be missing on
/// purpose.
const PROJECTS: &str = "argoproj cert-manager cilium coreos fluxcd gatekeeper istio karpenter keda \
    knative kyverno linkerd projectcalico tekton traefik velero";
/// Well-known plugins of kubectl.
const PLUGINS: &str = "argo ctx krew neat ns tree";
/// The tools that a simulated node can have, and otherwise lacks just as a real one does.
const NODE_PACKAGES: &str = "crictl ctr kubeadm kubelet";

/// Something that a real machine would have done, and the simulation has not.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// No file came from this address.
    Download(String),
    /// This message says what is not simulated.
    NotSimulated(String),
}

impl Refusal {
    pub(super) fn of(results: &Results) -> Option<Self> {
        let download = results.failed_downloads().first().map(|it| Self::Download(it.to_string()));
        download.or_else(|| limits(results).next().map(Self::NotSimulated))
    }
}

/// Returns a message for each thing that a program declined, or that is another project's part.
pub(super) fn limits(results: &Results) -> impl Iterator<Item = String> {
    let declined = results.declined().iter().map(ToString::to_string);
    let programs = results.missing_programs().iter().filter(|it| is_authors_program(it));
    let parts = results.failures().iter().filter(|failure| match &failure.cause {
        Cause::UnknownKind { api_version, .. } => {
            api_version.split(['.', '/']).any(|label| is_listed(PROJECTS, label))
        }
        Cause::UnknownCommand(name) => is_listed(PLUGINS, name),
        _ => false,
    });
    declined
        .chain(programs.map(|it| format!("{}: command not found", it.name)))
        .chain(parts.filter_map(|it| it.text.lines().next().map(str::to_owned)))
}

/// Returns whether a missing program is one that the author's machine may have.
fn is_authors_program(program: &MissingProgram) -> bool {
    let in_folder = |folder: &str| program.name.strip_prefix(folder);
    let name = in_folder("/usr/bin/").or_else(|| in_folder("/bin/")).unwrap_or(&program.name);
    name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "-._".contains(c))
        && !is_listed(NODE_PACKAGES, name)
        && meant_command(program).is_none()
}
