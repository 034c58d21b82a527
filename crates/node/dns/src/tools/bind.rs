//! BIND's `nslookup` and `host`, as shipped in network debugging images.

use super::options::Options;
use super::{Call, Printed, QueryFn, TIMED_OUT, strip_dot};
use crate::Resolver;
use crate::message::{Code, Data, DnsResponse, Kind, Question, Record, reverse_name};

/// Queries the search list candidates until one returns NOERROR. Returns the last name and response
/// (`None` on timeout), and the number of responses.
pub(super) fn search(
    resolver: &Resolver,
    name: &str,
    kind: Kind,
    query: QueryFn,
) -> (Option<(String, DnsResponse)>, usize) {
    let mut last = None;
    let mut response_count = 0;
    for candidate in resolver.candidates(name) {
        let Some(response) = query(&Question::new(&candidate, kind)) else {
            return (None, response_count);
        };
        response_count += 1;
        let is_found = response.code == Code::NoError;
        last = Some((candidate, response));
        if is_found {
            break;
        }
    }
    (last, response_count)
}

/// Returns the name and type to query; an address stands for its reverse name.
pub(super) fn subject(options: &Options) -> Option<(String, Kind)> {
    let (name, kind) = options.first()?;
    Some(match name.parse() {
        Ok(ip) => (reverse_name(ip) + ".", Kind::Ptr),
        Err(_) => (name.to_owned(), kind.unwrap_or(Kind::A)),
    })
}

pub(super) const INTERACTIVE_MODE: &str = "nslookup: the interactive mode is not simulated\n";

/// Runs `nslookup`.
pub fn nslookup(call: Call, query: QueryFn) -> Printed {
    let options = match Options::parse("nslookup", call.args) {
        Ok(options) => options,
        Err(printed) => return printed,
    };
    let Some((name, kind)) = subject(&options) else {
        return (INTERACTIVE_MODE.to_owned(), 1);
    };
    let (found, response_count) = search(&options.resolver(call.resolver), &name, kind, query);
    let Some((found, response)) = found else { return (format!("{TIMED_OUT}\n"), 1) };
    let address = call.server(None);
    let port = options.port;
    // BIND prints this warning because CoreDNS does not set the recursion-available flag.
    let warning = match address.parse().is_ok_and(crate::is_outside_resolver) {
        true => String::new(),
        false => format!(";; Got recursion not available from {address}\n"),
    };
    let mut text = warning.repeat(response_count);
    let has_kind = options.first().and_then(|it| it.1);
    if kind != Kind::Ptr || has_kind.is_some() {
        let server = call.server(options.server);
        text += &format!("Server:\t\t{server}\nAddress:\t{address}#{port}\n\n");
    }
    let name = strip_dot(&name);
    if response.code != Code::NoError {
        return (format!("{text}** server can't find {name}: {}\n\n", response.code), 1);
    }
    text.extend(response.answer.iter().map(nslookup_line));
    if kind == Kind::A && has_kind.is_none() && query(&Question::new(&found, Kind::Aaaa)).is_some()
    {
        text += &warning;
    }
    if response.answer.is_empty() {
        text += &format!("*** Can't find {name}: No answer\n");
    }
    (text + "\n", 0)
}

fn nslookup_line(Record { name, data, .. }: &Record) -> String {
    let (name, label) = match data {
        Data::Cname(_) => (strip_dot(name), "canonical name"),
        Data::Ptr(_) => (strip_dot(name), "name"),
        Data::Srv { .. } => (strip_dot(name), "service"),
        Data::Txt(_) => (strip_dot(name), "text"),
        Data::Ns(_) => (strip_dot(name), "nameserver"),
        _ => return super::busybox::format_record(name, data),
    };
    format!("{name}\t{label} = {data}\n")
}

/// Runs `host`.
pub fn host(call: Call, query: QueryFn) -> Printed {
    let options = match Options::parse("host", call.args) {
        Ok(options) => options,
        Err(printed) => return printed,
    };
    let Some((name, kind)) = subject(&options) else {
        return ("Usage: host [-T] [-N ndots] [-t type] [-p port] hostname [server]\n".into(), 1);
    };
    let Some((found, response)) = search(&options.resolver(call.resolver), &name, kind, query).0
    else {
        return (TIMED_OUT.to_owned(), 1);
    };
    let address = call.server(None);
    let port = options.port;
    let mut text = options.server.map_or(String::new(), |server| {
        format!("Using domain server:\nName: {server}\nAddress: {address}#{port}\nAliases: \n\n")
    });
    let number = match response.code {
        Code::NoError => 0,
        Code::ServFail => 2,
        Code::NxDomain => 3,
        Code::Refused => 5,
    };
    if number != 0 {
        return (format!("{text}Host {name} not found: {number}({})\n", response.code), 1);
    }
    for Record { name, data, .. } in &response.answer {
        let label = match data {
            Data::A(_) => "has address",
            Data::Aaaa(_) => "has IPv6 address",
            Data::Cname(_) => "is an alias for",
            Data::Ptr(_) => "domain name pointer",
            Data::Srv { .. } => "has SRV record",
            Data::Txt(_) => "descriptive text",
            Data::Ns(_) => "name server",
            Data::Soa { .. } => "has SOA record",
        };
        text += &format!("{} {label} {data}\n", strip_dot(name));
    }
    if response.answer.is_empty() && options.first().is_some_and(|(_, kind)| kind.is_some()) {
        text += &format!("{found} has no {kind} record\n");
    }
    (text, 0)
}
