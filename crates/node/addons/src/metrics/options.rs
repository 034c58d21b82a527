//! The flags of metrics-server, and whether they let it connect to a kubelet.
//!
//! Models cmd/metrics-server/app/options. Invariant: a kubelet's serving certificate is self-signed
//! and names only its host, as on every node that kubeadm sets up.

use crate::flags::Flags;
use orrery_api::labels::Selector;
use orrery_api::types::Node;
use orrery_api::{Object, Str};
use orrery_sim::Duration;

const ADDRESS_TYPES: &str = "Hostname,InternalDNS,InternalIP,ExternalDNS,ExternalIP";

/// The honored flags.
#[derive(Clone, Debug)]
pub(super) struct Options {
    pub resolution: Duration,
    pub port: u16,
    /// The nodes to scrape.
    pub nodes: Selector,
    pub verifies_kubelets: bool,
    address_types: Str,
    pub error: Option<(String, i32)>,
}

impl Options {
    pub(super) fn read(mut flags: Flags) -> Self {
        let resolution = flags.duration("metric-resolution", 60);
        if resolution < Duration::from_secs(10) {
            let value = flags.text("metric-resolution", "");
            let message = format!(
                "Error: metric-resolution should be a time duration at least 10s, but value {value} provided"
            );
            flags.error.get_or_insert((message, 1));
        }
        let nodes = Selector::parse(&flags.text("node-selector", "")).unwrap_or_else(|error| {
            flags.error.get_or_insert((format!("Error: {error}"), 1));
            Selector::default()
        });
        Self {
            resolution,
            nodes,
            port: flags.number("secure-port", 443),
            verifies_kubelets: !flags.is_on("kubelet-insecure-tls", false),
            address_types: flags.text("kubelet-preferred-address-types", ADDRESS_TYPES),
            error: flags.error,
        }
    }

    /// Returns the reason why a node's kubelet cannot be scraped, if there is one.
    pub(super) fn connection_error(&self, node: &Object) -> Option<String> {
        let addresses = &node.get::<Node>()?.status.addresses;
        let types = &self.address_types;
        let found = types.split(',').find_map(|kind| addresses.iter().find(|it| it.kind == kind));
        let Some(found) = found else {
            return Some(format!("no address matched types [{}]", types.replace(',', " ")));
        };
        let host = &found.address;
        let reason = match found.kind.ends_with("IP") {
            _ if !self.verifies_kubelets => return None,
            true => format!(
                "cannot validate certificate for {host} because it doesn't contain any IP SANs"
            ),
            false => "certificate signed by unknown authority".to_owned(),
        };
        Some(format!(
            "Get \"https://{host}:10250/metrics/resource\": tls: failed to verify certificate: x509: {reason}"
        ))
    }
}
