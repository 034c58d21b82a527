//! kubeadm's preflight checks.
//!
//! Models cmd/kubeadm/app/preflight/checks.go: the checks that can fail in the simulation, in
//! upstream's order.

use super::{KubeadmArgs, MachineContext, kubeadm_version, used_ports};
use crate::packages::{self, parse_version};
use crate::tools::Unit;
use crate::{kernel, runtime, systemd};

/// Returns kubeadm's error if the container runtime is unavailable at `--cri-socket`.
pub(super) fn runtime_error(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Option<String> {
    let own = format!("/var{}", ctx.info.runtime.socket());
    let socket = parsed.value("cri-socket").map_or(&*own, |it| it.trim_start_matches("unix://"));
    let is_own = socket.trim_start_matches("/var") == ctx.info.runtime.socket();
    let reason = if is_own { ctx.cri_error(socket)? } else { runtime::dial_error(socket) };
    Some(format!("failed to create new CRI runtime service: {reason}"))
}

/// The names of the checks whose failure is never fatal.
const SERVICE: &str = "Service-kubelet";
const SWAP: &str = "Swap";
const SWAP_WARNING: &str = "swap is supported for cgroup v2 only. The kubelet must be properly \
    configured to use swap. Please refer to \
    https://kubernetes.io/docs/concepts/architecture/nodes/#swap-memory, or disable swap on the node";
const ADVICE: &str = "[preflight] If you know what you are doing, you can make a check non-fatal with \
                      `--ignore-preflight-errors=...`\n";

/// The final error when a check has failed.
pub(super) const FAILED: &str = "error execution phase preflight: preflight checks failed";

/// A failed check: its name and message.
pub(super) type CheckFailure = (String, String);

/// A preflight check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Check {
    /// The file must not exist.
    FileAvailable(&'static str),
    /// The directory must be empty or absent.
    DirAvailable(&'static str),
    /// The port must not be in use.
    PortOpen(&'static str),
    /// The container runtime must serve the CRI.
    Runtime,
    /// Swap should be off.
    Swap,
    /// The kubelet must be installed, and not of a newer minor version than the control plane.
    KubeletVersion,
    /// The kubelet should start at boot.
    KubeletEnabled,
    /// The kernel must forward IPv4 packets.
    Forwarding,
}

/// The checks of `kubeadm join`.
pub(super) const JOIN: [Check; 9] = [
    Check::FileAvailable("/etc/kubernetes/kubelet.conf"),
    Check::FileAvailable("/etc/kubernetes/bootstrap-kubelet.conf"),
    Check::Runtime,
    Check::Swap,
    Check::KubeletVersion,
    Check::KubeletEnabled,
    Check::PortOpen("10250"),
    Check::FileAvailable("/etc/kubernetes/pki/ca.crt"),
    Check::Forwarding,
];

/// Returns the lines that a phase prints before it pulls images.
pub(super) fn pulling_images_notice(phase: &str) -> String {
    format!(
        "[{phase}] Pulling images required for setting up a Kubernetes cluster\n[{phase}] This might \
         take a minute or two, depending on the speed of your internet connection\n[{phase}] You can \
         also perform this action beforehand using 'kubeadm config images pull'\n"
    )
}

fn check_name(kind: &str, path: &str) -> String {
    format!("{kind}-{}", path.replace('/', "-"))
}

impl Check {
    fn failure(self, parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Option<CheckFailure> {
        match self {
            Self::FileAvailable(path) => ctx
                .files
                .entry(path)
                .is_ok()
                .then(|| (check_name("FileAvailable", path), format!("{path} already exists"))),
            Self::DirAvailable(path) => ctx
                .files
                .list(path)
                .is_ok_and(|all| !all.is_empty())
                .then(|| (check_name("DirAvailable", path), format!("{path} is not empty"))),
            Self::PortOpen(port) => used_ports(ctx)
                .contains(&port)
                .then(|| (format!("Port-{port}"), format!("Port {port} is in use"))),
            Self::Runtime => {
                let reason = format!(
                    "could not connect to the container runtime: {}",
                    runtime_error(parsed, ctx)?
                );
                Some(("CRI".to_owned(), reason))
            }
            Self::Swap => {
                kernel::has_swap(ctx.files).then(|| (SWAP.to_owned(), SWAP_WARNING.to_owned()))
            }
            Self::KubeletVersion => {
                Some(("KubeletVersion".to_owned(), kubelet_error(parsed, ctx)?))
            }
            Self::KubeletEnabled => {
                let text =
                    "kubelet service is not enabled, please run 'systemctl enable kubelet.service'";
                (systemd::unit_file_state("kubelet", ctx.files) != "enabled")
                    .then(|| (SERVICE.to_owned(), text.to_owned()))
            }
            Self::Forwarding => {
                const KEY: &str = "net.ipv4.ip_forward";
                let path = kernel::parameter_path(KEY);
                (kernel::parameter(KEY, ctx.files).as_deref() != Some("1")).then(|| {
                    (check_name("FileContent", &path), format!("{path} contents are not set to 1"))
                })
            }
        }
    }
}

fn kubelet_error(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Option<String> {
    if !packages::has_service(Unit::Kubelet, ctx.files) {
        let reason = "couldn't get kubelet version: cannot execute 'kubelet --version': executable \
                      file not found in $PATH";
        return Some(reason.to_owned());
    }
    let kubelet = packages::version("kubelet", ctx.files);
    let local = kubeadm_version(ctx);
    let wanted = parsed.value("kubernetes-version").map(|it| it.trim_start_matches('v'));
    let cluster = wanted.filter(|it| it.starts_with("1.")).unwrap_or(&local);
    (parsed.words.first() == Some(&"init") && parse_version(&kubelet).1 > parse_version(cluster).1).then(|| {
        format!(
            "the kubelet version is higher than the control plane version. This is not a supported \
             version skew and may lead to a malfunctional cluster. Kubelet version: \"{kubelet}\" \
             Control plane version: \"{cluster}\""
        )
    })
}

/// Runs the checks and returns the warnings for ignored failures.
///
/// # Errors
///
/// Returns the full report if a check that is not ignored fails.
pub(super) fn run(
    checks: &[Check],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<String, String> {
    let ignored = [parsed.values("ignore-preflight-errors"), vec![SERVICE, SWAP]].concat();
    report(checks.iter().filter_map(|check| check.failure(parsed, ctx)), &ignored)
}

/// Formats failures, and returns the warnings for those that are ignored.
///
/// # Errors
///
/// Returns the full report if a failure is not ignored.
pub(super) fn report(
    failures: impl Iterator<Item = CheckFailure>,
    ignored: &[&str],
) -> Result<String, String> {
    let is_ignored = |name: &str| {
        ignored.iter().any(|it| it.eq_ignore_ascii_case("all") || it.eq_ignore_ascii_case(name))
    };
    let (tolerated, fatal): (Vec<CheckFailure>, Vec<CheckFailure>) =
        failures.partition(|it| is_ignored(&it.0));
    let lines = |kind: &str, all: &[CheckFailure]| {
        let line = |(name, reason): &CheckFailure| format!("\t[{kind} {name}]: {reason}\n");
        all.iter().map(line).collect::<String>()
    };
    let warnings = lines("WARNING", &tolerated);
    if fatal.is_empty() {
        return Ok(warnings);
    }
    let fatal = lines("ERROR", &fatal);
    Err(format!("{warnings}[preflight] Some fatal errors occurred:\n{fatal}{ADVICE}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ignored_failures_become_warnings() {
        let failures = || {
            let all = [
                ("Port-10250", "it is in use"),
                (&check_name("FileAvailable", "/a/b"), "it is there"),
            ];
            all.map(|(name, reason)| (name.to_owned(), reason.to_owned())).into_iter()
        };
        let output = report(failures(), &["port-10250"]);
        let expected = format!(
            "\t[WARNING Port-10250]: it is in use\n[preflight] Some fatal errors occurred:\n\t[ERROR \
             FileAvailable--a-b]: it is there\n{ADVICE}"
        );
        assert_eq!(output, Err(expected));
        assert!(report(failures(), &["all"]).is_ok_and(|output| output.lines().count() == 2));
        assert_eq!(report(std::iter::empty(), &[]), Ok(String::new()));
    }
}
