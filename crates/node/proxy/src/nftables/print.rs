//! Prints the table in the format of `nft list table ip kube-proxy`.

use std::fmt::{self, Display, Formatter};

use super::{ChainHeader, Entry, Table};

const PORTAL: &str = "ipv4_addr . inet_proto . inet_service";

impl Display for Table {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("table ip kube-proxy {\n\tcomment \"rules for kube-proxy\"\n")?;
        self.sets(f)?;
        self.maps(f)?;
        for (name, seconds) in &self.affinity_sets {
            let timeout = format_timeout(*seconds);
            write!(f, "\tset {name} {{\n\t\ttype ipv4_addr\n\t\tsize 65535\n")?;
            write!(f, "\t\tflags dynamic,timeout\n\t\ttimeout {timeout}\n\t}}\n\n")?;
        }
        for (name, head, rules) in &self.base {
            let rules = rules.iter().map(|rule| format!("\t\t{rule}\n"));
            let head = match head {
                ChainHeader::None => String::new(),
                ChainHeader::Hook(hook) => format!("\t\t{hook}; policy accept;\n"),
                ChainHeader::Comment(comment) => format!("\t\tcomment \"{comment}\"\n"),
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
        let comment = "service hairpin connections";
        write_set_or_map(f, "set hairpin-connections", kind, comment, (hairpins.collect(), 1))?;
        let all = |ips: &[std::net::Ipv4Addr]| (ips.iter().map(ToString::to_string).collect(), 2);
        write_set_or_map(
            f,
            "set cluster-ips",
            address,
            "Active ClusterIPs",
            all(&self.cluster_ips),
        )?;
        let comment = "IPs that accept NodePort traffic";
        write_set_or_map(f, "set nodeport-ips", address, comment, all(&self.node_ips))
    }

    fn maps(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let portals = |map: &super::VerdictMap| {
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
        let portal = format!("{PORTAL} : verdict");
        let port = "inet_proto . inet_service : verdict";
        let comment = "vmap to drop or reject packets to services with no endpoints";
        write_set_or_map(
            f,
            "map no-endpoint-services",
            &portal,
            comment,
            portals(&self.no_endpoint_services),
        )?;
        let comment = "vmap to drop or reject packets to service nodeports with no endpoints";
        let found = ports(&self.no_endpoint_node_ports);
        write_set_or_map(f, "map no-endpoint-nodeports", port, comment, found)?;
        let comment = "destinations that are subject to LoadBalancerSourceRanges";
        write_set_or_map(f, "map firewall-ips", &portal, comment, portals(&self.firewall_ips))?;
        let comment = "ClusterIP, ExternalIP and LoadBalancer IP traffic";
        write_set_or_map(f, "map service-ips", &portal, comment, portals(&self.services))?;
        write_set_or_map(
            f,
            "map service-nodeports",
            port,
            "NodePort traffic",
            ports(&self.node_ports),
        )
    }
}

fn element(key: String, entry: &Entry) -> String {
    match entry.comment.as_str() {
        "" => format!("{key} : {}", entry.verdict),
        comment => format!("{key} comment \"{comment}\" : {}", entry.verdict),
    }
}

/// Writes a set or map, with `per_line` elements on each line.
fn write_set_or_map(
    f: &mut Formatter<'_>,
    name: &str,
    kind: &str,
    comment: &str,
    (elements, per_line): (Vec<String>, usize),
) -> fmt::Result {
    write!(f, "\t{name} {{\n\t\ttype {kind}\n\t\tcomment \"{comment}\"\n")?;
    if !elements.is_empty() {
        let lines: Vec<String> = elements.chunks(per_line).map(|line| line.join(", ")).collect();
        writeln!(f, "\t\telements = {{ {} }}", lines.join(",\n\t\t\t     "))?;
    }
    f.write_str("\t}\n\n")
}

/// Formats a timeout such as `1d2h3m4s`, omitting zero units.
fn format_timeout(seconds: u32) -> String {
    let units = [(86_400, u32::MAX, 'd'), (3600, 24, 'h'), (60, 60, 'm'), (1, 60, 's')];
    let parts = units.map(|(size, modulus, unit)| (seconds / size % modulus, unit));
    let parts = parts.iter().filter(|(count, _)| *count > 0);
    parts.map(|(count, unit)| format!("{count}{unit}")).collect()
}

#[cfg(test)]
mod tests {
    use super::format_timeout;

    #[test]
    fn timeouts_omit_zero_units() {
        let all = [10_800, 600, 90, 86_400, 93_784].map(format_timeout);
        assert_eq!(all, ["3h", "10m", "1m30s", "1d", "1d2h3m4s"]);
    }
}
