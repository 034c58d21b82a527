//! `ss`: a machine's listening sockets.
//!
//! Models iproute2 6.1.

use super::{MachineContext, ToolResult, processes};
use crate::components::parse_flags;
use crate::etcd::endpoints;
use crate::kubelet::HEALTHZ_PORT;
use orrery_sim::SharedSort;
use orrery_userland::getopt::Style;
use orrery_userland::split_args;

pub(super) const SUPPORT: &str = include_str!("network.support");

/// The sockets that no simulated setting moves: program, address and port.
const LISTENERS: [(&str, &str, u16); 9] = [
    ("containerd", "127.0.0.1", 34_379),
    ("kube-apiserver", "*", 6443),
    ("kube-controller-manager", "127.0.0.1", 10_257),
    ("kube-proxy", "*", 10_256),
    ("kube-proxy", "127.0.0.1", 10_249),
    ("kube-scheduler", "127.0.0.1", 10_259),
    ("kubelet", "*", 10_250),
    ("sshd", "0.0.0.0", 22),
    ("sshd", "[::]", 22),
];

/// Returns the listening sockets of the running programs: program, PID, address and port.
fn listeners(ctx: &MachineContext<'_>) -> Vec<(&'static str, u32, String, u16)> {
    let mut all: Vec<(&str, String, u16)> = LISTENERS
        .iter()
        .map(|(program, address, port)| (*program, (*address).into(), *port))
        .collect();
    let healthz = ctx.kubelet_settings.map_or(HEALTHZ_PORT, |it| it.healthz_port);
    all.extend((healthz > 0).then(|| ("kubelet", "127.0.0.1".into(), healthz)));
    let processes = processes::all(ctx);
    let find = |name| processes.iter().find(|it| processes::program_name(&it.command) == name);
    let flags = find("etcd").map(|it| parse_flags(&split_args(&it.command))).unwrap_or_default();
    for flag in flags.iter().filter(|flag| flag.name.starts_with("listen-")) {
        all.extend(endpoints(&flag.value).map(|(_, host, port)| ("etcd", host.into(), port)));
    }
    all.shared_sort_by_key(|(name, host, port)| (*name, host == "127.0.0.1", *port));
    let running =
        all.into_iter().filter_map(|(name, host, port)| Some((name, find(name)?.pid, host, port)));
    running.collect()
}

/// Runs `ss`.
pub(super) fn ss(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let args = super::parse_flags(SUPPORT, "ss", Style::Gnu, args)?;
    if !args.operands.is_empty() {
        return Err(ToolResult::not_simulated("ss: a filter"));
    } else if !args.has("l|a") {
        return Err(ToolResult::not_simulated("ss: the list of connections"));
    }
    let (netid_title, netid) =
        if args.has("t") == args.has("u") { ("Netid ", "tcp   ") } else { ("", "") };
    let mut out = match args.has("H") {
        true => String::new(),
        false => format!(
            "{netid_title}State  Recv-Q Send-Q Local Address:Port  Peer Address:PortProcess\n"
        ),
    };
    for (program, pid, address, port) in listeners(ctx) {
        let is_ipv6 = matches!(address.as_str(), "*" | "[::]");
        if args.has("u") && !args.has("t") || args.has("4") && is_ipv6 {
            continue;
        }
        let peer = if is_ipv6 { address.as_str() } else { "0.0.0.0" };
        let user = match args.has("p") {
            true => format!("users:((\"{program}\",pid={pid},fd=9))"),
            false => String::new(),
        };
        let line =
            format!("{netid}LISTEN 0      4096   {address:>13}:{port:<5} {peer:>12}:*    {user}");
        out += line.trim_end();
        out.push('\n');
    }
    Ok(ToolResult::stdout(out))
}
