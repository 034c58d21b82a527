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
        download.or_else(|| limit(results).map(Self::NotSimulated))
    }
}

/// Returns the message, if a program declined something or needs another project's part.
pub(super) fn limit(results: &Results) -> Option<String> {
    let declined = results.declined().first().map(ToString::to_string);
    let program = results.missing_programs().iter().find(|it| is_authors_program(it));
    let part = results.failures().iter().find(|failure| match &failure.cause {
        Cause::UnknownKind { api_version, .. } => {
            api_version.split(['.', '/']).any(|label| is_listed(PROJECTS, label))
        }
        Cause::UnknownCommand(name) => is_listed(PLUGINS, name),
        _ => false,
    });
    declined
        .or_else(|| program.map(|it| format!("{}: command not found", it.name)))
        .or_else(|| part?.text.lines().next().map(str::to_owned))
}

/// Returns whether a missing program is one that the author's machine may have.
fn is_authors_program(program: &MissingProgram) -> bool {
    let name = &program.name;
    name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
        && !is_listed(NODE_PACKAGES, name)
        && meant_command(program).is_none()
}
