//! Prints the table in the format of `nft list table ip kube-proxy`.

use std::fmt::{self, Display, Formatter};

use super::{Entry, Head, Table};

const PORTAL: &str = "ipv4_addr . inet_proto . inet_service";

impl Display for Table {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("table ip kube-proxy {\n\tcomment \"rules for kube-proxy\"\n")?;
        self.sets(f)?;
        self.maps(f)?;
        for (name, seconds) in &self.clients {
            let kept = lifetime(*seconds);
            write!(f, "\tset {name} {{\n\t\ttype ipv4_addr\n\t\tsize 65535\n")?;
            write!(f, "\t\tflags dynamic,timeout\n\t\ttimeout {kept}\n\t}}\n\n")?;
        }
        for (name, head, rules) in &self.base {
            let rules = rules.iter().map(|rule| format!("\t\t{rule}\n"));
            let head = match head {
                Head::None => String::new(),
                Head::Hook(hook) => format!("\t\t{hook}; policy accept;\n"),
                Head::Comment(comment) => format!("\t\tcomment \"{comment}\"\n"),
            };
            write!(f, "\tchain {name} {{\n{head}{}\t}}\n\n", rules.collect::<String>())?;
        }
        for (at, (name, rules)) in self.chains.iter().enumerate() {
            let separator = if at == 0 { "" } else { "\n" };
            let rules = rules.iter().map(|rule| format!("\t\t{rule}\n"));
            write!(f, "{separator}\tchain {name} {{\n{}\t}}\n", rules.collect::<String>())?;
        }
        f.write_str("}\n")
    }
}

impl Table {
    fn sets(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let hairpins = self.hairpins.keys();
        let hairpins =
            hairpins.map(|(ip, protocol, port)| format!("{ip} . {ip} . {protocol} . {port}"));
        let address = "ipv4_addr";
        let kind = "ipv4_addr . ipv4_addr . inet_proto . inet_service";
        let own = "service hairpin connections";
        container(f, "set hairpin-connections", kind, own, (hairpins.collect(), 1))?;
        let all = |ips: &[std::net::Ipv4Addr]| (ips.iter().map(ToString::to_string).collect(), 2);
        container(f, "set cluster-ips", address, "Active ClusterIPs", all(&self.cluster_ips))?;
        let own = "IPs that accept NodePort traffic";
        container(f, "set nodeport-ips", address, own, all(&self.node_ips))
    }

    fn maps(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let portals = |map: &super::Portals| {
            let entry = |((ip, protocol, port), entry): (&_, &Entry)| {
                element(format!("{ip} . {protocol} . {port}"), entry)
            };
            (map.iter().map(entry).collect::<Vec<_>>(), 1)
        };
        let ports = |map: &orrery_sim::VecMap<_, Entry>| {
            let entry = |((protocol, port), entry): (&(orrery_network::Protocol, u16), &Entry)| {
                element(format!("{protocol} . {port}"), entry)
            };
            (map.iter().map(entry).collect::<Vec<_>>(), 1)
        };
        let (portal, port) = (format!("{PORTAL} : verdict"), "inet_proto . inet_service : verdict");
        let own = "vmap to drop or reject packets to services with no endpoints";
        container(f, "map no-endpoint-services", &portal, own, portals(&self.deserted))?;
        let own = "vmap to drop or reject packets to service nodeports with no endpoints";
        let found = ports(&self.deserted_node_ports);
        container(f, "map no-endpoint-nodeports", port, own, found)?;
        let own = "destinations that are subject to LoadBalancerSourceRanges";
        container(f, "map firewall-ips", &portal, own, portals(&self.guarded))?;
        let own = "ClusterIP, ExternalIP and LoadBalancer IP traffic";
        container(f, "map service-ips", &portal, own, portals(&self.services))?;
        container(f, "map service-nodeports", port, "NodePort traffic", ports(&self.node_ports))
    }
}

fn element(key: String, entry: &Entry) -> String {
    match entry.comment.as_str() {
        "" => format!("{key} : {}", entry.verdict),
        comment => format!("{key} comment \"{comment}\" : {}", entry.verdict),
    }
}

/// Writes a set or map, with `per_line` elements on each line.
fn container(
    f: &mut Formatter<'_>,
    name: &str,
    kind: &str,
    comment: &str,
    (elements, a_line): (Vec<String>, usize),
) -> fmt::Result {
    write!(f, "\t{name} {{\n\t\ttype {kind}\n\t\tcomment \"{comment}\"\n")?;
    if !elements.is_empty() {
        let lines: Vec<String> = elements.chunks(a_line).map(|line| line.join(", ")).collect();
        writeln!(f, "\t\telements = {{ {} }}", lines.join(",\n\t\t\t     "))?;
    }
    f.write_str("\t}\n\n")
}

/// Formats a timeout such as `1d2h3m4s`, omitting zero units.
fn lifetime(seconds: u32) -> String {
    let units = [(86_400, u32::MAX, 'd'), (3600, 24, 'h'), (60, 60, 'm'), (1, 60, 's')];
    let parts = units.map(|(size, most, unit)| (seconds / size % most, unit));
    let parts = parts.iter().filter(|(count, _)| *count > 0);
    parts.map(|(count, unit)| format!("{count}{unit}")).collect()
}

#[cfg(test)]
mod tests {
    use super::lifetime;

    #[test]
    fn lifetimes_have_no_empty_parts() {
        let all = [10_800, 600, 90, 86_400, 93_784].map(lifetime);
        assert_eq!(all, ["3h", "10m", "1m30s", "1d", "1d2h3m4s"]);
    }
}
