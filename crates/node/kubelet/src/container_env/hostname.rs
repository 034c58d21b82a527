//! The hostname of a pod.
//!
//! Models pkg/kubelet/kubelet_pods.go GeneratePodHostNameAndDomain and
//! pkg/kubelet/util GetNodenameForKernel.

use crate::config::Config;
use orrery_api::types::Pod;
use orrery_api::{Str, Typed, Value};

/// The longest name that Linux takes.
const KERNEL_NAME_MAX: usize = 64;

/// The names of a pod.
pub(crate) struct Hostname {
    pub short: Str,
    /// The name with the pod's subdomain, if it has one.
    pub fqdn: Str,
    /// The one that `hostname` prints.
    pub kernel: Str,
}

impl Hostname {
    pub(crate) fn of(pod: &Typed<Pod>, config: &Config) -> Self {
        let spec = &pod.spec;
        let meta = pod.meta();
        let chosen = spec.other("hostnameOverride").and_then(Value::as_str);
        let short: Str = match (chosen, spec.hostname.as_str()) {
            _ if spec.host_network => config.name.clone(),
            (Some(name), _) => name.into(),
            (None, "") => {
                meta.name.get(..63).unwrap_or(&meta.name).trim_end_matches(['-', '.']).into()
            }
            (None, name) => name.into(),
        };
        let subdomain = &spec.subdomain;
        let domain = &config.options.cluster_domain;
        let fqdn = match subdomain.is_empty() || chosen.is_some() {
            true => short.clone(),
            false => format!("{short}.{subdomain}.{}.svc.{domain}", meta.namespace).into(),
        };
        let is_qualified = spec.other("setHostnameAsFQDN").and_then(Value::as_bool) == Some(true);
        let kernel = if is_qualified && !spec.host_network { &fqdn } else { &short }.clone();
        Self { short, fqdn, kernel }
    }

    /// Returns the kubelet's error if the name is too long.
    pub(crate) fn error(&self) -> Option<String> {
        let name = &self.kernel;
        let length = self.kernel.len();
        (length > KERNEL_NAME_MAX && *name != self.short).then(|| {
            format!(
                "failed to construct FQDN from pod hostname and cluster domain, FQDN {name} is too \
                 long ({KERNEL_NAME_MAX} characters is the max, {length} characters requested)"
            )
        })
    }
}
