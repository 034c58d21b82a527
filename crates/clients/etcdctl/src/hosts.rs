//! Name resolution: maps host names, IP addresses and URLs to simulated hosts.
//!
//! Models /etc/hosts and the routing table. Invariant: a name resolves to at most one host.

use std::sync::Arc;

use orrery_api::Str;
use orrery_sim::{Address, HostId};

/// The hosts that can be reached by name.
#[derive(Clone, Debug, Default)]
pub struct Hosts {
    /// The user's workstation.
    pub own: HostId,
    /// Every host's name, IP address and ID.
    pub all: Arc<[(Str, Str, HostId)]>,
    /// The IP addresses of the hosts that run etcd.
    pub members: Arc<[Str]>,
}

impl Hosts {
    /// Returns the host with this name or IP address.
    pub fn find(&self, name: &str) -> Option<HostId> {
        self.all.iter().find(|(known, ip, _)| known == name || ip == name).map(|(.., host)| *host)
    }

    /// Returns all members' endpoints in the format of `ETCDCTL_ENDPOINTS`.
    pub fn endpoints(&self) -> Str {
        let urls: Vec<String> =
            self.members.iter().map(|ip| format!("https://{ip}:2379")).collect();
        urls.join(",").into()
    }

    /// Resolves a URL or `HOST:PORT`, with `here` as localhost.
    pub fn resolve(&self, url: &str, here: Option<HostId>) -> Option<Address> {
        let bare = ["https://", "http://"].iter().find_map(|scheme| url.strip_prefix(scheme));
        let (name, port) = bare.unwrap_or(url).trim_end_matches('/').rsplit_once(':')?;
        // Go takes any host in brackets, and many courses write `[127.0.0.1]`.
        let name = name.trim_matches(['[', ']']);
        let host = match name {
            "localhost" | "127.0.0.1" | "::1" | "" => here?,
            _ => self.find(name)?,
        };
        Some(Address::new(host, port.parse().ok()?))
    }
}
