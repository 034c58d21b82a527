//! The CoreDNS `hosts` plugin. Models plugin/hosts.

use std::net::IpAddr;

use super::corefile::Plugin;
use super::message::{Code, Data, DnsResponse, Kind, Question, Record, fqdn, parse_reverse_name};

/// Responds from the plugin's entries; `None` passes the query to the next plugin.
pub(crate) fn respond(plugin: &Plugin, question: &Question) -> Option<DnsResponse> {
    let Question { name, kind } = question;
    let reversed = parse_reverse_name(name).filter(|_| plugin.option("no_reverse").is_none());
    let mut found = Vec::new();
    for entry in &plugin.options {
        let Ok(ip) = entry[0].parse::<IpAddr>() else { continue };
        for host in entry[1..].iter().map(|host| fqdn(host)) {
            match ip {
                _ if plugin.zone(&host).is_none() => {}
                IpAddr::V4(ip) if reversed == Some(ip) => found.push(Data::Ptr(host)),
                IpAddr::V4(ip) if host == *name => found.push(Data::A(ip)),
                IpAddr::V6(ip) if host == *name => found.push(Data::Aaaa(ip)),
                _ => {}
            }
        }
    }
    if found.is_empty() {
        let passes =
            *kind == Kind::Ptr || plugin.zone(name).is_none() || plugin.falls_through(name);
        return (!passes).then(|| DnsResponse::empty(Code::ServFail));
    }
    let ttl = plugin.number("ttl", 0).unwrap_or(3600);
    found.retain(|data| data.kind() == *kind);
    let answer = found.into_iter().map(|data| Record { name: name.clone(), ttl, data }).collect();
    Some(DnsResponse { answer, ..DnsResponse::default() })
}
