//! Network tools in a pod: `ip`, `ifconfig`, `route`, `netstat` and `ss`.
//!
//! Models the BusyBox versions, and iproute2's `ss`, on an interface created by flannel.
//! Departures: no IPv6, no counters, and only listening sockets.

use std::net::Ipv4Addr;

use super::capabilities::NET_ADMIN;
use super::launch::{done, failed, not_simulated};
use super::listeners::Protocol;
use super::view::View;
use orrery_userland::pgrep::program_of;
use orrery_userland::{ProgramState, World};

const LOOPBACK: &str = "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue qlen 1000\n    \
                        link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00\n";
const FOREVER: &str = "       valid_lft forever preferred_lft forever\n";

/// The interface `eth0`.
struct Interface {
    ip: Ipv4Addr,
    /// The first three octets of the address.
    net: String,
    mac: String,
    mtu: u16,
    /// The network address of the cluster's pod CIDR, or `None` with `hostNetwork`.
    pod_network: Option<String>,
}

impl Interface {
    fn of(view: &View<'_>) -> Self {
        let ip = view.process_env().address.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let [a, b, c, d] = ip.octets();
        let pod_network =
            (view.container().config.pods == [a, b, c]).then(|| format!("{a}.{b}.0.0"));
        // VXLAN takes 50 bytes of each packet.
        let mtu = if pod_network.is_some() { 1450 } else { 1500 };
        let mac = format!("0a:58:{a:02x}:{b:02x}:{c:02x}:{d:02x}");
        Self { ip, net: format!("{a}.{b}.{c}"), mac, mtu, pod_network }
    }
}

/// Returns whether any short flag contains this letter.
fn has_flag(args: &[&str], letter: char) -> bool {
    args.iter().any(|arg| arg.starts_with('-') && arg.contains(letter))
}

/// Runs `ip (address|link|route) [show] [DEVICE]`.
pub(crate) fn ip(view: &View<'_>, args: &[&str]) -> ProgramState {
    let Interface { ip, net, mac, mtu, pod_network } = Interface::of(view);
    let operands: Vec<&str> = args.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    let Some((object, rest)) = operands.split_first() else {
        return failed(1, "Usage: ip [OPTIONS] address|route|link [ARGS]\n");
    };
    let is_read_only = |arg: &&str| ["s", "sh", "show", "list", "dev", "eth0", "lo"].contains(arg);
    if !rest.iter().all(is_read_only) {
        return match view.container().config.is_capable(NET_ADMIN) {
            true => not_simulated("ip: changing the network"),
            false => failed(2, "ip: RTNETLINK answers: Operation not permitted\n"),
        };
    }
    let mut lo = LOOPBACK.to_owned();
    let mut eth0 = format!(
        "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu {mtu} qdisc noqueue qlen 1000\n    \
         link/ether {mac} brd ff:ff:ff:ff:ff:ff\n"
    );
    if "address".starts_with(object) {
        lo += &format!("    inet 127.0.0.1/8 scope host lo\n{FOREVER}");
        eth0 += &format!("    inet {ip}/24 brd {net}.255 scope global eth0\n{FOREVER}");
    } else if "route".starts_with(object) {
        let pod_network =
            pod_network.map(|all| format!("{all}/16 via {net}.1 dev eth0 \n")).unwrap_or_default();
        let link_route = format!("{net}.0/24 dev eth0 scope link  src {ip} \n");
        return done(0, format!("default via {net}.1 dev eth0 \n{pod_network}{link_route}"));
    } else if !"link".starts_with(object) {
        return not_simulated(&format!("ip {object}"));
    }
    done(0, select_devices(rest, [("lo", lo), ("eth0", eth0)]))
}

/// Returns the output for the device named in `args`, or for both if none is named.
fn select_devices(args: &[&str], both: [(&str, String); 2]) -> String {
    let is_named = both.iter().any(|(name, _)| args.contains(name));
    let selected = both.into_iter().filter(|(name, _)| !is_named || args.contains(name));
    selected.map(|(_, text)| text).collect()
}

/// Runs `ifconfig [DEVICE]`.
pub(crate) fn ifconfig(view: &View<'_>, args: &[&str]) -> ProgramState {
    let Interface { ip, net, mac, mtu, .. } = Interface::of(view);
    let eth0 = format!(
        "eth0      Link encap:Ethernet  HWaddr {}  \n          inet addr:{ip}  Bcast:{net}.255  \
         Mask:255.255.255.0\n          UP BROADCAST RUNNING MULTICAST  MTU:{mtu}  Metric:1\n\n",
        mac.to_ascii_uppercase()
    );
    let lo = "lo        Link encap:Local Loopback  \n          inet addr:127.0.0.1  \
              Mask:255.0.0.0\n          UP LOOPBACK RUNNING  MTU:65536  Metric:1\n\n";
    done(0, select_devices(args, [("eth0", eth0), ("lo", lo.to_owned())]))
}

/// Runs `route [-n]`.
pub(crate) fn route(view: &View<'_>, args: &[&str]) -> ProgramState {
    let Interface { net, pod_network, .. } = Interface::of(view);
    let (all, none) = if has_flag(args, 'n') { ("0.0.0.0", "0.0.0.0") } else { ("default", "*") };
    let gateway = format!("{net}.1");
    let link_route = format!("{net}.0");
    let mut out = "Kernel IP routing table\nDestination     Gateway         Genmask         Flags \
                   Metric Ref    Use Iface\n"
        .to_owned();
    let pod_network =
        pod_network.as_deref().map(|pod_network| [pod_network, &gateway, "255.255.0.0", "UG"]);
    let link_route = [link_route.as_str(), none, "255.255.255.0", "U"];
    for [to, via, mask, flags] in
        [Some([all, &gateway, "0.0.0.0", "UG"]), pod_network, Some(link_route)]
            .into_iter()
            .flatten()
    {
        out += &format!("{to:<16}{via:<16}{mask:<16}{flags:<6}0      0        0 eth0\n");
    }
    done(0, out)
}

/// Returns the pod's listening addresses, if the flags select them. Sockets of the caller's
/// container come with the name of its main program.
fn listening(view: &View<'_>, args: &[&str]) -> Vec<(String, Option<String>)> {
    let main = view.processes.iter().find(|it| it.id == view.container().main_pid);
    let first = main.map(|it| program_of(&it.command).to_owned());
    let is_wanted = (has_flag(args, 'l') || has_flag(args, 'a'))
        && (has_flag(args, 't') || !has_flag(args, 'u'));
    let found = view.listeners().filter(|(_, it)| is_wanted && it.protocol != Protocol::Udp);
    let host = |is_loopback| if is_loopback { super::LOOPBACK } else { "0.0.0.0" };
    let is_here = |at: usize| at == usize::from(view.attachment.env_id);
    found
        .map(|(at, it)| {
            (format!("{}:{}", host(it.is_loopback), it.port), first.clone().filter(|_| is_here(at)))
        })
        .collect()
}

/// Runs `netstat [-r] [-altunp]`.
pub(crate) fn netstat(view: &View<'_>, args: &[&str]) -> ProgramState {
    if has_flag(args, 'r') {
        return route(view, args);
    }
    let which = match (has_flag(args, 'a'), has_flag(args, 'l')) {
        (true, _) => "servers and established",
        (false, true) => "only servers",
        (false, false) => "w/o servers",
    };
    let last = |text: &str| if has_flag(args, 'p') { format!("{text}\n") } else { "\n".to_owned() };
    let mut out = format!(
        "Active Internet connections ({which})\nProto Recv-Q Send-Q Local Address           \
         Foreign Address         State       {}",
        last("PID/Program name")
    );
    for (address, program) in listening(view, args) {
        let program = last(&program.map_or("-".to_owned(), |name| format!("1/{name}")));
        out +=
            &format!("tcp        0      0 {address:<24}{:<24}LISTEN      {program}", "0.0.0.0:*");
    }
    done(0, out)
}

/// Runs `ss [-altunp]`.
pub(crate) fn ss(view: &View<'_>, args: &[&str]) -> ProgramState {
    let mut out = "State  Recv-Q Send-Q Local Address:Port  Peer Address:PortProcess\n".to_owned();
    for (address, program) in listening(view, args) {
        let program = program.filter(|_| has_flag(args, 'p'));
        let user = program.map(|name| format!("    users:((\"{name}\",pid=1,fd=3))"));
        let (ip, port) = address.split_once(':').unwrap_or_default();
        let user = user.unwrap_or_default();
        out += &format!("LISTEN 0      4096   {ip:>13}:{port:<5}      0.0.0.0:*{user}\n");
    }
    done(0, out)
}
