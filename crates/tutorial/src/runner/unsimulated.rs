//! Recognizes the output which shows that a command met the edge of the simulation.

use crate::text::{capture, is_listed, patterns};

patterns! {
    /// The words with which the simulated programs decline something.
    DECLINES = concat!(
        "not simulate|not part of th(e|is) simulation|simulation (limit exceeded|has no)",
        "|(only|at most|no more than) .* (is|are) simulated|simulated only",
    );
    /// The APIs of well-known projects. A course's own definition may be missing on purpose.
    THIRD_PARTY_API = concat!(
        r#"in version "\S*\b(istio|linkerd|cert-manager|argoproj|fluxcd|coreos|keda|knative"#,
        r"|tekton|kyverno|gatekeeper|cilium|projectcalico|traefik|karpenter|velero)\.",
    );
    PLUGIN = r#"^error: unknown command "(krew|ctx|ns|neat|tree|argo)" for "kubectl""#;
    MISSING_PROGRAM = r": ([a-z][\w.-]*): command not found$";
    MISSPELLED_KUBECTL = "^k[ubectl]{5,7}$";
}

/// Returns whether a line says that something is not simulated, or misses another project's part.
pub(super) fn is_declined(line: &str) -> bool {
    // Most lines are ruled out without a pattern, which is slow.
    (line.contains("simulat") && DECLINES.is_match(line))
        || (line.contains("no matches for kind") && THIRD_PARTY_API.is_match(line))
        || (line.contains("unknown command") && PLUGIN.is_match(line))
}

/// Returns whether a machine's shell misses a program that the author's machine has. A node lacks
/// the tools that can be installed on it just as a real one does.
pub(super) fn misses_program(line: &str) -> bool {
    line.ends_with("command not found")
        && capture(&MISSING_PROGRAM, line).is_some_and(|name| {
            !MISSPELLED_KUBECTL.is_match(name) && !is_listed("kubeadm kubelet crictl ctr", name)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_wording_of_a_limit_is_recognized() {
        for line in [
            "orrery: the log of acme/web:1 is not simulated",
            "ab: at most 10000 requests are simulated",
            "sysctl: only reading and writing single keys is simulated",
            "pow is simulated only for whole exponents",
            "unable to read URL \"http://example.org\", the simulation has no internet",
            "no matches for kind \"Gateway\" in version \"networking.istio.io/v1\"",
            "error: unknown command \"krew\" for \"kubectl\"",
        ] {
            assert!(is_declined(line), "{line}");
        }
        for line in [
            "The cluster is simulated.",
            "no matches for kind \"Deployment\" in version \"extensions/v1beta1\"",
            "no matches for kind \"CronTab\" in version \"stable.example.com/v1\"",
            "error: unknown command \"gte\" for \"kubectl\"",
        ] {
            assert!(!is_declined(line), "{line}");
        }
    }
}
