//! Patterns of the fields whose change can lead to a cause.
//!
//! A pattern has keys in a row, as in `Service.spec.ports`, and `|` separates its alternatives. An
//! object that only one version has is `KIND.Added` or `KIND.Removed`.

use orrery_api::{Path, Step};

/// An object that is removed although another one still names it.
pub(super) const STILL_NAMED: &str = "Removed.StillNamed";
pub(super) const ENV: &str = "env|envFrom";
pub(super) const IMAGE: &str = "image|imagePullPolicy|imagePullSecrets";
pub(super) const NODE_SELECTOR: &str = "nodeSelector|nodeSelectorTerms";
pub(super) const POD_LABELS: &str = "template.metadata.labels";
pub(super) const REPLICAS: &str = "replicas|minReplicas|maxReplicas";
pub(super) const ROUTES: &str = "HTTPRoute|GRPCRoute|TCPRoute|TLSRoute|UDPRoute";
pub(super) const STRATEGY: &str = "strategy|updateStrategy";

pub(super) const PORTS: &[&str] = &["targetPort", "Service.spec.ports", "containers.ports"];
pub(super) const SELECTORS: &[&str] = &["Service.spec.selector", POD_LABELS];
pub(super) const ADDRESSES: &[&str] = &[
    "Service.Removed",
    "Service.spec.ports",
    "Service.spec.type",
    "backend|backendRefs",
    "Ingress.Removed",
    "Ingress.spec",
    ROUTES,
];
/// What can keep a new pod from working.
pub(crate) const POD_FAULTS: &[&str] = &[
    STILL_NAMED,
    "startupProbe|readinessProbe|livenessProbe",
    "ConfigMap.data",
    "Secret.data",
    "Secret.stringData",
    "command",
    "args",
    "volumes|volumeMounts|volumeDevices|volumeClaimTemplates|volumeMode|volumeName",
    ENV,
    NODE_SELECTOR,
    "affinity",
    "resources",
    "securityContext",
    "ResourceQuota",
    "LimitRange",
    STRATEGY,
    "ports",
    IMAGE,
    "template.spec",
    "replicas",
];

/// What differs between two versions: a kind, and then the keys of a field.
pub(crate) struct ChangedField<'a>(Vec<&'a str>);

impl<'a> ChangedField<'a> {
    pub(crate) fn at(kind: &'a str, path: &'a Path) -> Self {
        let keys = path.0.iter().filter_map(|step| match step {
            Step::Key(key) => Some(key.as_str()),
            Step::Index(_) => None,
        });
        Self([kind].into_iter().chain(keys).collect())
    }

    pub(crate) fn added(kind: &'a str) -> Self {
        Self(vec![kind, "Added"])
    }

    pub(crate) fn removed(kind: &'a str, is_still_named: bool) -> Self {
        let mut keys = vec![kind, "Removed"];
        keys.extend(is_still_named.then_some("StillNamed"));
        Self(keys)
    }

    /// Returns whether it is a part of its object's own metadata.
    pub(crate) fn is_metadata(&self) -> bool {
        self.0.get(1) == Some(&"metadata")
    }

    /// Returns its key, if it is an entry of a ConfigMap or a Secret.
    pub(crate) fn entry(&self) -> Option<&'a str> {
        match self.0[..] {
            [_, "data" | "stringData", key] => Some(key),
            _ => None,
        }
    }

    pub(crate) fn matches(&self, pattern: &str) -> bool {
        pattern.split('|').any(|alternative| {
            let keys: Vec<&str> = alternative.split('.').collect();
            self.0.windows(keys.len()).any(|it| it == keys)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_whole_keys() {
        let matches = |field, pattern| ChangedField::at("A", &Path::parse(field)).matches(pattern);
        assert!(matches("spec.updateStrategy.type", STRATEGY));
        assert!(matches("spec.ports[1].port", "A.spec.ports"));
        assert!(!matches("data.cacheStrategy", STRATEGY));
        assert!(!matches("spec.template.metadata.labels.environment", ENV));
        assert!(ChangedField::removed("Secret", true).matches(STILL_NAMED));
        assert!(!ChangedField::removed("ServiceAccount", false).matches("Service.Removed"));
    }
}
