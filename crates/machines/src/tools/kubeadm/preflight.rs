//! kubeadm's preflight checks.
//!
//! Models cmd/kubeadm/app/preflight/checks.go: the checks that can fail in the simulation, in
//! upstream's order.

use super::{Look, used_ports};

/// Returns kubeadm's error if the container runtime is unavailable.
pub fn no_runtime(look: &Look<'_>) -> Option<String> {
    let why = look.outage(&format!("/var{}", look.about.runtime.socket()))?;
    Some(format!("failed to create new CRI runtime service: {why}"))
}
const ADVICE: &str = "[preflight] If you know what you are doing, you can make a check non-fatal with \
                      `--ignore-preflight-errors=...`\n";

/// The final error when a check has failed.
pub const FAILED: &str = "error execution phase preflight: preflight checks failed";

/// A failed check: its name and message.
pub type Failure = (String, String);

/// A preflight check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Check {
    /// The file must not exist.
    NoFile(&'static str),
    /// The directory must be empty or absent.
    Empty(&'static str),
    /// The port must not be in use.
    Free(&'static str),
    /// The container runtime must serve the CRI.
    Runtime,
}

/// The checks of `kubeadm join`.
pub const JOIN: [Check; 5] = [
    Check::NoFile("/etc/kubernetes/kubelet.conf"),
    Check::NoFile("/etc/kubernetes/bootstrap-kubelet.conf"),
    Check::Runtime,
    Check::Free("10250"),
    Check::NoFile("/etc/kubernetes/pki/ca.crt"),
];

/// Returns the lines that a phase prints before it pulls images.
pub fn pulling(phase: &str) -> String {
    format!(
        "[{phase}] Pulling images required for setting up a Kubernetes cluster\n[{phase}] This might \
         take a minute or two, depending on the speed of your internet connection\n[{phase}] You can \
         also perform this action beforehand using 'kubeadm config images pull'\n"
    )
}

fn named(kind: &str, path: &str) -> String {
    format!("{kind}-{}", path.replace('/', "-"))
}

impl Check {
    fn failure(self, look: &Look<'_>) -> Option<Failure> {
        match self {
            Self::NoFile(path) => look
                .files
                .entry(path)
                .is_ok()
                .then(|| (named("FileAvailable", path), format!("{path} already exists"))),
            Self::Empty(path) => look
                .files
                .list(path)
                .is_ok_and(|all| !all.is_empty())
                .then(|| (named("DirAvailable", path), format!("{path} is not empty"))),
            Self::Free(port) => used_ports(look)
                .contains(&port)
                .then(|| (format!("Port-{port}"), format!("Port {port} is in use"))),
            Self::Runtime => {
                let why =
                    format!("could not connect to the container runtime: {}", no_runtime(look)?);
                Some(("CRI".to_owned(), why))
            }
        }
    }
}

/// Runs the checks and returns the warnings for ignored failures.
///
/// # Errors
///
/// Returns the full report if a check that is not ignored fails.
pub fn run(checks: &[Check], ignored: &[&str], look: &Look<'_>) -> Result<String, String> {
    judge(checks.iter().filter_map(|check| check.failure(look)), ignored)
}

/// Formats failures, and returns the warnings for those that are ignored.
///
/// # Errors
///
/// Returns the full report if a failure is not ignored.
pub fn judge(failures: impl Iterator<Item = Failure>, ignored: &[&str]) -> Result<String, String> {
    let is_ignored =
        |name: &str| ignored.iter().any(|it| *it == "all" || it.eq_ignore_ascii_case(name));
    let (minor, fatal): (Vec<Failure>, Vec<Failure>) = failures.partition(|it| is_ignored(&it.0));
    let lines = |kind: &str, all: &[Failure]| {
        let line = |(name, why): &Failure| format!("\t[{kind} {name}]: {why}\n");
        all.iter().map(line).collect::<String>()
    };
    let warnings = lines("WARNING", &minor);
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
    fn what_is_ignored_is_only_warned_of() {
        let failures = || {
            let all =
                [("Port-10250", "it is in use"), (&named("FileAvailable", "/a/b"), "it is there")];
            all.map(|(name, why)| (name.to_owned(), why.to_owned())).into_iter()
        };
        let said = judge(failures(), &["port-10250"]);
        let expected = format!(
            "\t[WARNING Port-10250]: it is in use\n[preflight] Some fatal errors occurred:\n\t[ERROR \
             FileAvailable--a-b]: it is there\n{ADVICE}"
        );
        assert_eq!(said, Err(expected));
        assert!(judge(failures(), &["all"]).is_ok_and(|said| said.lines().count() == 2));
        assert_eq!(judge(std::iter::empty(), &[]), Ok(String::new()));
    }
}
