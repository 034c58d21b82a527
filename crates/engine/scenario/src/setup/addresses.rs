//! The directives' addresses: those of the machines, and the ranges of pods and Services.

use std::net::Ipv4Addr;

use super::Setup;
use crate::ScriptError;
use crate::tokens::Token;
use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_cluster::{Config, Installer, Style, Topology};

/// Parses a range of pod or Service addresses. Each node gets 256 of the pods'.
pub(super) fn range(token: Token<'_>, config: &Config) -> Result<Cidr, ScriptError> {
    if config.style != Style::Kubeadm || config.installer != Installer::Kubeadm {
        return Err(token.error("only a cluster that kubeadm has installed has this option"));
    }
    let range = Cidr::parse(token.text).filter(|it| (12..=24).contains(&it.prefix_len()));
    range.ok_or_else(|| token.error("expected a range such as 10.244.0.0/16, from /12 to /24"))
}

impl Setup {
    /// Parses a machine's address, which no other may have.
    pub(super) fn address(&self, token: Token<'_>) -> Result<Str, ScriptError> {
        let is_usable = |ip: &Ipv4Addr| (1..224).contains(&ip.octets()[0]) && !ip.is_loopback();
        if token.text.parse().ok().filter(is_usable).is_none() {
            return Err(token.error("expected an IPv4 address, such as 192.168.1.20"));
        }
        let mut machines = self.config.master_machines.iter().chain(&self.config.workers);
        match machines.any(|it| it.ip == token.text) {
            true => Err(token.error("another node has this address")),
            false => Ok(token.text.into()),
        }
    }

    /// Returns why the addresses so far give no working cluster.
    pub(crate) fn address_conflict(&self) -> Option<String> {
        let Config { pod_range, service_range, .. } = self.config;
        let is_usual = (pod_range, service_range) == (Config::POD_RANGE, Config::SERVICE_RANGE);
        let machines = self.config.master_machines.iter().chain(&self.config.workers);
        if is_usual && machines.clone().all(|it| it.ip.is_empty()) {
            return None;
        }
        if pod_range.overlaps(service_range) {
            return Some(format!("the pods' {pod_range} overlaps the Services' {service_range}"));
        }
        let nodes = self.config.workers.len() + usize::from(self.config.masters);
        if !is_usual && nodes > 1 << (24 - pod_range.prefix_len()) {
            return Some(format!("{pod_range} has no 256 addresses for each of {nodes} nodes"));
        }
        let topology = Topology::new(&self.config);
        topology.hosts().find_map(|host| {
            let ip = topology.ip(host).parse().ok()?;
            let range = [pod_range, service_range].into_iter().find(|it| it.contains(ip))?;
            Some(format!("{} has the address {ip}, which is in {range}", topology.name(host)))
        })
    }
}
