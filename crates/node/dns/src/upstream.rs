//! The upstream resolver: a fixed table of the internet names that learners commonly look up.
//!
//! Models the responses of a public recursive resolver. Departure: every other name below a common
//! top-level domain has the address of one placeholder site.
//!
//! Invariant: it has no cluster names.

use std::net::Ipv4Addr;

use super::message::{Code, Data, DnsResponse, Kind, Question, Record, is_within};
use super::wildcard;
use orrery_api::Str;

/// The known zones, with their SOA data and hosts.
const ZONES: [Zone; 5] = [
    Zone {
        name: "example.com.",
        soa_names: ["ns.icann.org.", "noc.dns.icann.org."],
        soa_numbers: [2_026_010_100, 7200, 3600, 1_209_600, 3600],
        hosts: &[("", [93, 184, 215, 14]), ("www.", [93, 184, 215, 14]), ("db.", [192, 0, 2, 15])],
    },
    Zone {
        name: "google.com.",
        soa_names: ["ns1.google.com.", "dns-admin.google.com."],
        soa_numbers: [824_100_100, 900, 900, 1800, 60],
        hosts: &[("", [142, 250, 206, 238]), ("www.", [142, 250, 206, 228])],
    },
    Zone {
        name: "kubernetes.io.",
        soa_names: ["ns-cloud-c1.googledomains.com.", "cloud-dns-hostmaster.google.com."],
        soa_numbers: [1, 21_600, 3600, 259_200, 300],
        hosts: &[("", [15, 197, 167, 90]), ("www.", [15, 197, 167, 90])],
    },
    Zone {
        name: "github.com.",
        soa_names: ["dns1.p08.nsone.net.", "hostmaster.nsone.net."],
        soa_numbers: [1_656_468_023, 43_200, 7200, 1_209_600, 3600],
        hosts: &[("", [20, 200, 245, 247])],
    },
    // The root zone covers all other names.
    Zone {
        name: ".",
        soa_names: ["a.root-servers.net.", "nstld.verisign-grs.com."],
        soa_numbers: [2_026_122_300, 1800, 900, 604_800, 86_400],
        hosts: &[],
    },
];

/// Common top-level domains. Those that are also common namespace names (`app`, `dev`, `shop`) are
/// left out, so that a mistyped `SERVICE.NAMESPACE` still fails.
const PUBLIC_DOMAINS: &str = "ch cn com de edu eu fr gov io jp kr me net org sh uk";
/// The address of the placeholder site, from a range for documentation.
const PLACEHOLDER: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 80);

/// The nodes' resolver, and those of Google, Cloudflare, Quad9, OpenDNS, KT, SK and LG.
const RESOLVERS: &str = "192.168.1.1 8.8.8.8 8.8.4.4 1.1.1.1 1.0.0.1 9.9.9.9 149.112.112.112 \
    208.67.222.222 208.67.220.220 168.126.63.1 168.126.63.2 210.220.163.82 219.250.36.130 \
    164.124.101.2 203.248.252.2";

/// Returns whether a resolver outside the cluster responds at this address.
pub fn is_outside_resolver(ip: Ipv4Addr) -> bool {
    RESOLVERS.split(' ').any(|known| known.parse() == Ok(ip))
}

/// Returns whether a fully qualified name stands for a site on the internet.
fn is_public(name: &str) -> bool {
    let mut labels = name.rsplit('.').skip(1);
    labels.next().is_some_and(|top| PUBLIC_DOMAINS.split(' ').any(|known| known == top))
        && labels.next().is_some_and(|domain| domain != "example")
}

struct Zone {
    name: &'static str,
    soa_names: [&'static str; 2],
    soa_numbers: [u32; 5],
    hosts: &'static [(&'static str, [u8; 4])],
}

/// Resolves a query against the table of external names.
pub fn outside(question: &Question) -> DnsResponse {
    let name = &question.name;
    let zone = ZONES.iter().find(|zone| is_within(name, zone.name)).unwrap_or(&ZONES[4]);
    let hosts = zone
        .hosts
        .iter()
        .filter(|(host, _)| name.strip_suffix(zone.name).is_some_and(|label| label == *host));
    let record = |data| Record { name: name.clone(), ttl: 3600, data };
    let mut records: Vec<Record> =
        hosts.map(|(_, ip)| record(Data::A(Ipv4Addr::from(*ip)))).collect();
    if wildcard::subdomain(name).is_some() {
        records.extend(wildcard::wildcard_address(name).map(|ip| record(Data::A(ip))));
    } else if records.is_empty() && is_public(name) {
        records.push(record(Data::A(PLACEHOLDER)));
    }
    let exists = !records.is_empty() || *name == zone.name;
    let [server, mail] = zone.soa_names.map(Str::new_static);
    let [serial, refresh, retry, expire, least] = zone.soa_numbers;
    let soa = Data::Soa { server, mail, serial, refresh, retry, expire, least };
    if *name == zone.name {
        records.extend([record(soa.clone()), record(Data::Ns(Str::new_static(zone.soa_names[0])))]);
    }
    records.retain(|record| question.kind == Kind::Any || record.data.kind() == question.kind);
    let code = if exists { Code::NoError } else { Code::NxDomain };
    if !records.is_empty() {
        return DnsResponse { code, answer: records, ..DnsResponse::default() };
    }
    let soa = Record { name: Str::new_static(zone.name), ttl: 3600, data: soa };
    DnsResponse { code, authority: vec![soa], ..DnsResponse::default() }
}
