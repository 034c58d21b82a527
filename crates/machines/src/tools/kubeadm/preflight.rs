//! What kubeadm looks at before it changes a machine.
//!
//! Models cmd/kubeadm/app/preflight/checks.go: the checks that can fail here, in their order.

use super::{Look, used_ports};

/// What kubeadm says of a runtime that does not answer, if it does not.
pub fn no_runtime(look: &Look<'_>) -> Option<String> {
    let why = look.outage(&format!("/var{}", look.about.runtime.socket()))?;
    Some(format!("failed to create new CRI runtime service: {why}"))
}
const ADVICE: &str = "[preflight] If you know what you are doing, you can make a check non-fatal with \
                      `--ignore-preflight-errors=...`\n";

/// How kubeadm ends when a check has failed.
pub const FAILED: &str = "error execution phase preflight: preflight checks failed";

/// A check that has failed: its name, and why.
pub type Failure = (String, String);

/// What is asked of a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Check {
    /// That there is no such file.
    NoFile(&'static str),
    /// That a folder is empty.
    Empty(&'static str),
    /// That nobody listens at a port.
    Free(&'static str),
    /// That containerd runs.
    Runtime,
}

/// What is asked of a machine that is to join.
pub const JOIN: [Check; 5] = [
    Check::NoFile("/etc/kubernetes/kubelet.conf"),
    Check::NoFile("/etc/kubernetes/bootstrap-kubelet.conf"),
    Check::Runtime,
    Check::Free("10250"),
    Check::NoFile("/etc/kubernetes/pki/ca.crt"),
];

/// What kubeadm says in a phase before it pulls images.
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

/// Looks at everything. What is to be ignored is only warned of.
///
/// # Errors
///
/// What is said when something else has failed.
pub fn run(checks: &[Check], ignored: &[&str], look: &Look<'_>) -> Result<String, String> {
    judge(checks.iter().filter_map(|check| check.failure(look)), ignored)
}

/// Says what has failed.
///
/// # Errors
///
/// What is said when something is not to be ignored.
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
