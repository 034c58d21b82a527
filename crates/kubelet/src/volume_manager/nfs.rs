//! NFS volumes.
//!
//! Models pkg/volume/nfs. Departure: no NFS server can be installed, so one that exports every path
//! is assumed on each control plane node and behind each Service.

use std::net::Ipv4Addr;

use super::{MountError, VolumeResolver, setup_failed};
use crate::start::CACHE_POLL_INTERVAL;
use orrery_api::{Key, Resource, Str, Value};

impl VolumeResolver<'_> {
    /// Returns the disk behind an `nfs` source.
    pub(super) fn mount_nfs(&mut self, volume: &str, nfs: &Value) -> Result<Str, MountError> {
        let server = nfs.at("server").text();
        let path = nfs.at("path").text();
        let reason = match self.resolve_host(server) {
            Some(ip) if self.serves_nfs(&ip)? => {
                return Ok(format!("pv:{ip}:{}", path.trim_end_matches('/')).into());
            }
            Some(_) => "Connection timed out".to_owned(),
            None => format!("Failed to resolve server {server}: Name or service not known"),
        };
        Err(setup_failed(
            volume,
            format!(
                "mount failed: exit status 32\nMounting command: mount\nMounting arguments: -t nfs \
                 {server}:{path}\nOutput: mount.nfs: {reason} (NFS servers are simulated only at \
                 the IP addresses of control plane nodes and Services)"
            ),
        ))
    }

    /// Resolves a name as the node does, which does not ask the cluster's DNS.
    fn resolve_host(&mut self, name: &str) -> Option<String> {
        if name.parse::<Ipv4Addr>().is_ok() {
            return Some(name.to_owned());
        }
        let hosts = self.host.runtime.disks.machine_file("/etc/hosts", self.out.now())?;
        let line = hosts.lines().find(|line| line.split_whitespace().any(|word| word == name))?;
        line.split_whitespace().next().map(str::to_owned)
    }

    fn serves_nfs(&mut self, ip: &str) -> Result<bool, MountError> {
        self.host.watch_services(self.out);
        let services = self.host.objects.services();
        let mut services = services.ok_or(MountError::Pending(CACHE_POLL_INTERVAL))?.iter();
        if services.any(|it| it.to_value().at_path(&["spec", "clusterIP"]).text() == ip) {
            return Ok(true);
        }
        drop(services);
        let apiservers = self.get((Resource::ENDPOINTS, Key::new("default", "kubernetes")))?;
        let apiservers = apiservers.map(|object| object.to_value()).unwrap_or_default();
        let subsets = apiservers.at("subsets").items().iter();
        Ok(subsets.flat_map(|it| it.at("addresses").items()).any(|it| it.at("ip").text() == ip))
    }
}
