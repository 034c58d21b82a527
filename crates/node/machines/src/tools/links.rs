//! The network devices and routes of a machine, derived from its pods and its CNI plugin.
//!
//! Models the bridge plugin with a route to each other node, flannel's VXLAN backend and Calico's
//! IP-in-IP mode. In a cloud, the routes to other nodes belong to the cloud's network.

use std::net::Ipv4Addr;

use super::MachineContext;
use orrery_api::Uid;
use orrery_sim::{Fingerprint, SharedSort};

const UP: &str = "BROADCAST,MULTICAST,UP,LOWER_UP";

/// A network device.
#[derive(Default)]
pub(super) struct Link {
    pub index: u16,
    pub name: String,
    /// The type that `ip link show type` selects.
    pub kind: &'static str,
    /// The suffix that names the other end, such as `@if2`.
    pub peer: &'static str,
    /// The bridge that it is a port of.
    pub master: &'static str,
    /// The text that names the network namespace of the other end.
    pub namespace: String,
    pub flags: &'static str,
    pub state: &'static str,
    pub mtu: u32,
    pub mac: String,
    /// The address and its prefix length.
    pub address: Option<(Ipv4Addr, u8)>,
}

impl Link {
    fn new(index: u16, name: &str, kind: &'static str, mac: String) -> Self {
        let name = name.to_owned();
        Self { index, name, kind, mac, flags: UP, state: "UP", mtu: 1500, ..Self::default() }
    }

    pub(super) fn scope(&self) -> &'static str {
        if self.name == "lo" { "host" } else { "global" }
    }
}

pub(super) struct Route {
    to: Ipv4Addr,
    /// The prefix length of the destination.
    pub length: u8,
    pub via: Option<Ipv4Addr>,
    pub device: String,
    /// The remaining attributes, each followed by a space.
    pub rest: String,
}

impl Route {
    pub(super) fn destination(&self) -> String {
        match self.length {
            0 => "default".to_owned(),
            32 => self.to.to_string(),
            length => format!("{}/{length}", self.to),
        }
    }

    pub(super) fn via_text(&self) -> String {
        self.via.map(|via| format!("via {via} ")).unwrap_or_default()
    }

    pub(super) fn contains(&self, ip: Ipv4Addr) -> bool {
        (ip.to_bits() ^ self.to.to_bits()).leading_zeros() >= self.length.into()
    }
}

/// A machine's view of the network.
#[derive(Default)]
pub(super) struct Links {
    pub devices: Vec<Link>,
    /// The routes by destination, starting with the default route.
    pub routes: Vec<Route>,
    /// The lines of `ip neighbor`.
    pub neighbors: Vec<String>,
    /// The lines of `ip netns`.
    pub namespaces: Vec<String>,
}

/// Returns the MAC address of a machine's `eth0`.
fn machine_mac(ip: Ipv4Addr) -> String {
    let [_, b, c, d] = ip.octets();
    format!("52:54:00:{b:02x}:{c:02x}:{d:02x}")
}

/// Returns the locally administered MAC address of a virtual device.
fn virtual_mac(owner: &str, device: &str) -> String {
    let [a, b, c, d, e, f, ..] = Fingerprint::of_str(&format!("{owner} {device}")).to_le_bytes();
    format!("{:02x}:{b:02x}:{c:02x}:{d:02x}:{e:02x}:{f:02x}", a & 0xfc | 2)
}

fn host([a, b, c]: [u8; 3], last: u8) -> Ipv4Addr {
    Ipv4Addr::new(a, b, c, last)
}

impl Links {
    pub(super) fn of(ctx: &MachineContext<'_>) -> Self {
        let ip: Ipv4Addr = ctx.ip.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let [a, b, c, _] = ip.octets();
        let loopback = Link {
            flags: "LOOPBACK,UP,LOWER_UP",
            state: "UNKNOWN",
            mtu: 65_536,
            address: Some((Ipv4Addr::LOCALHOST, 8)),
            ..Link::new(1, "lo", "loopback", "00:00:00:00:00:00".to_owned())
        };
        let ethernet =
            Link { address: Some((ip, 24)), ..Link::new(2, "eth0", "", machine_mac(ip)) };
        let mut links = Self { devices: vec![loopback, ethernet], ..Self::default() };
        let gateway = host([a, b, c], 1);
        links.route((Ipv4Addr::UNSPECIFIED, 0), Some(gateway), "eth0", "");
        let connected = format!("proto kernel scope link src {ip} ");
        links.route((host([a, b, c], 0), 24), None, "eth0", &connected);
        let peers = (ctx.peers)();
        for ip in [gateway].into_iter().chain(peers.iter().map(|(ip, _)| *ip)) {
            links.neighbors.push(format!("{ip} dev eth0 lladdr {} REACHABLE \n", machine_mac(ip)));
        }
        let plugin = crate::network::plugin(ctx.files).unwrap_or_default();
        let prefix = ctx.kubelet.map_or(ctx.pod_prefix, |kubelet| kubelet.runtime().prefix());
        if !plugin.is_empty() {
            links.add_other_nodes(&plugin, prefix, &peers, ctx);
        }
        links.add_pods(plugin == "calico", prefix, ctx);
        links.devices.shared_sort_by_key(|link| link.index);
        links.routes.shared_sort_by_key(|route| (route.to, route.length));
        links
    }

    fn route(&mut self, to: (Ipv4Addr, u8), via: Option<Ipv4Addr>, device: &str, rest: &str) {
        let device = device.to_owned();
        let rest = rest.to_owned();
        self.routes.push(Route { to: to.0, length: to.1, via, device, rest });
    }

    /// Adds the routes to the pods of the other nodes, and the tunnel that they use.
    fn add_other_nodes(
        &mut self,
        plugin: &str,
        prefix: [u8; 3],
        peers: &[(Ipv4Addr, [u8; 3])],
        ctx: &MachineContext<'_>,
    ) {
        let tunnel = Link {
            state: "UNKNOWN",
            address: Some((host(prefix, 0), 32)),
            ..Link::new(3, "flannel.1", "vxlan", virtual_mac(ctx.ip, "flannel.1"))
        };
        match plugin {
            "flannel" => self.devices.push(Link { mtu: 1450, ..tunnel }),
            "calico" => self.devices.push(Link {
                name: "tunl0".to_owned(),
                kind: "ipip",
                peer: "@NONE",
                flags: "NOARP,UP,LOWER_UP",
                mtu: 1480,
                mac: "0.0.0.0".to_owned(),
                ..tunnel
            }),
            _ => {}
        }
        for &(ip, pods) in peers {
            let to = (host(pods, 0), 24);
            match plugin {
                "flannel" => self.route(to, Some(to.0), "flannel.1", "onlink "),
                "calico" => self.route(to, Some(ip), "tunl0", "proto bird onlink "),
                _ if ctx.info.is_cloud_instance => {}
                _ => self.route(to, Some(ip), "eth0", ""),
            }
        }
    }

    /// Adds a veth for each pod with its own address, and the bridge or the routes to them.
    fn add_pods(&mut self, is_routed: bool, prefix: [u8; 3], ctx: &MachineContext<'_>) {
        let sandboxes =
            ctx.kubelet.into_iter().flat_map(|it| it.seen()).filter_map(|it| it.sandbox());
        let mut pods: Vec<_> =
            sandboxes.filter_map(|it| Some((it.octet?, it.id.to_string()))).collect();
        pods.shared_sort();
        if !is_routed && !pods.is_empty() {
            let gateway = host(prefix, 1);
            let bridge = Link::new(4, "cni0", "bridge", virtual_mac(ctx.ip, "cni0"));
            self.devices.push(Link { address: Some((gateway, 24)), ..bridge });
            let connected = format!("proto kernel scope link src {gateway} ");
            self.route((host(prefix, 0), 24), None, "cni0", &connected);
        }
        for (number, (octet, id)) in pods.iter().enumerate() {
            let (name, mac, master) = match is_routed {
                true => (format!("cali{id:.11}"), "ee:ee:ee:ee:ee:ee".to_owned(), ""),
                false => (format!("veth{id:.8}"), virtual_mac(id, "veth"), "cni0"),
            };
            let ip = host(prefix, *octet);
            let device = if is_routed { &name } else { master };
            if is_routed {
                self.route((ip, 32), None, device, "scope link ");
            }
            let pod_mac = virtual_mac(id, "eth0");
            self.neighbors.push(format!("{ip} dev {device} lladdr {pod_mac} REACHABLE \n"));
            let uid = Uid::random(Fingerprint::of_str(id), Fingerprint::of_str(&pod_mac));
            self.namespaces.push(format!("cni-{uid} (id: {number})\n"));
            let veth = Link::new(3 + u16::from(*octet), &name, "veth", mac);
            let namespace = format!(" link-netns cni-{uid}");
            self.devices.push(Link { peer: "@if2", master, namespace, ..veth });
        }
    }
}
