//! `ss` and `ip`: a machine's listening sockets, addresses and routes.
//!
//! Models iproute2 6.1 on a node with a bridge for its pods.

use super::{MachineContext, ToolResult, processes};

/// Listening sockets: program, address (empty for the node's IP) and port.
const LISTENERS: [(&str, &str, u16); 14] = [
    ("containerd", "127.0.0.1", 34_379),
    ("etcd", "", 2379),
    ("etcd", "", 2380),
    ("etcd", "127.0.0.1", 2379),
    ("etcd", "127.0.0.1", 2381),
    ("kube-apiserver", "*", 6443),
    ("kube-controller-manager", "127.0.0.1", 10_257),
    ("kube-proxy", "*", 10_256),
    ("kube-proxy", "127.0.0.1", 10_249),
    ("kube-scheduler", "127.0.0.1", 10_259),
    ("kubelet", "*", 10_250),
    ("kubelet", "127.0.0.1", 10_248),
    ("sshd", "0.0.0.0", 22),
    ("sshd", "[::]", 22),
];

/// Runs `ss -lntp`, which lists the listening sockets of running programs.
pub fn ss(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let has = |letter| args.iter().any(|arg| arg.starts_with('-') && arg.contains(letter));
    let mut out = "State  Recv-Q Send-Q Local Address:Port  Peer Address:PortProcess\n".to_owned();
    let all = processes::all(ctx);
    for (program, address, port) in LISTENERS.into_iter().filter(|_| has('l')) {
        let found = all.iter().find(|process| processes::program_name(&process.command) == program);
        let Some(pid) = found.map(|process| process.pid) else { continue };
        let address = if address.is_empty() { ctx.ip.as_str() } else { address };
        let peer = if matches!(address, "*" | "[::]") { address } else { "0.0.0.0" };
        let user = if has('p') {
            format!("users:((\"{program}\",pid={pid},fd=9))")
        } else {
            String::new()
        };
        let line = format!("LISTEN 0      4096   {address:>13}:{port:<5} {peer:>12}:*    {user}");
        out += line.trim_end();
        out.push('\n');
    }
    ToolResult::stdout(out)
}

/// Runs `ip [-br] (addr|link|route)`.
pub fn ip(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let is_brief = args.iter().any(|arg| ["-br", "-brief"].contains(arg));
    let positional: Vec<&str> = args.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    let [a, b, c] = ctx.pod_prefix;
    let (ip, gateway) = (ctx.ip, format!("{a}.{b}.{c}.1"));
    // The bridge exists only while a pod sandbox has an address on it.
    let has_pods = ctx.kubelet.is_some_and(|kubelet| {
        kubelet.seen().any(|record| record.sandbox().is_some_and(|sandbox| sandbox.octet.is_some()))
    });
    match positional.first().copied().unwrap_or_default() {
        "a" | "addr" | "address" if is_brief => {
            let bridge = format!("cni0             UP             {gateway}/24 \n");
            ToolResult::stdout(format!(
                "lo               UNKNOWN        127.0.0.1/8 ::1/128 \neth0             UP             \
                 {ip}/24 \n{}",
                if has_pods { &bridge } else { "" }
            ))
        }
        "a" | "addr" | "address" => {
            let interface = |number: u8, name: &str, flags: &str, address: &str| {
                format!(
                    "{number}: {name}: <{flags}> mtu 1500 qdisc noqueue state UP group default qlen \
                     1000\n    inet {address} scope global {name}\n       valid_lft forever \
                     preferred_lft forever\n"
                )
            };
            let flags = "BROADCAST,MULTICAST,UP,LOWER_UP";
            let bridge = interface(3, "cni0", flags, &format!("{gateway}/24"));
            ToolResult::stdout(format!(
                "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN group default \
                 qlen 1000\n    inet 127.0.0.1/8 scope host lo\n       valid_lft forever \
                 preferred_lft forever\n{}{}",
                interface(2, "eth0", flags, &format!("{ip}/24")),
                if has_pods { &bridge } else { "" }
            ))
        }
        "r" | "route" => {
            let pods =
                format!("{a}.{b}.{c}.0/24 dev cni0 proto kernel scope link src {gateway} \n");
            ToolResult::stdout(format!(
                "default via 192.168.1.1 dev eth0 \n{}192.168.1.0/24 dev eth0 proto kernel scope \
                 link src {ip} \n",
                if has_pods { &pods } else { "" }
            ))
        }
        "l" | "link" => ToolResult::stdout(format!(
            "lo               UNKNOWN        00:00:00:00:00:00 <LOOPBACK,UP,LOWER_UP> \n{}eth0             \
             UP             52:54:00:00:00:{:02x} <BROADCAST,MULTICAST,UP,LOWER_UP> \n",
            if has_pods {
                "cni0             UP             12:1a:5e:f3:34:54 <BROADCAST,MULTICAST,UP,LOWER_UP> \n"
            } else {
                ""
            },
            ctx.pod_prefix[2]
        )),
        "" => ToolResult::failed(255, "Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }\n"),
        other => ToolResult::failed(1, format!("ip {other}: this is not simulated\n")),
    }
}
