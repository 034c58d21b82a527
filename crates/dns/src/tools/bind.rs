//! BIND's `nslookup` and `host`, as shipped in network debugging images.

use super::{Call, Printed, QueryFn, strip_dot, timeout_message};
use crate::message::{Code, Data, DnsResponse, Kind, Question, reverse_name};

/// Queries the search list candidates until one returns NOERROR. Returns the last name and response
/// (`None` on timeout), and the number of responses.
pub(super) fn search(
    call: Call,
    name: &str,
    kind: Kind,
    query: QueryFn,
) -> (Option<(String, DnsResponse)>, usize) {
    let (mut last, mut response_count) = (None, 0);
    for candidate in call.resolver.candidates(name) {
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

/// Runs `nslookup`.
pub fn nslookup(call: Call, query: QueryFn) -> Printed {
    let mut names = call.positional();
    let Some(name) = names.next() else { return (String::new(), 0) };
    let server = call.server(names.next());
    // BIND prints this warning because CoreDNS does not set the recursion-available flag.
    let warning = format!(";; Got recursion not available from {server}\n");
    if let Ok(ip) = name.parse() {
        let reversed = reverse_name(ip);
        let Some(response) = query(&Question::new(&reversed, Kind::Ptr)) else {
            return (timeout_message(&server), 1);
        };
        if response.code != Code::NoError {
            let text = format!("{warning}** server can't find {reversed}: {}\n\n", response.code);
            return (text, 1);
        }
        let names =
            response.answer.iter().map(|record| format!("{reversed}\tname = {}\n", record.data));
        return (format!("{warning}{}\n", names.collect::<String>()), 0);
    }
    let (found, response_count) = search(call, name, Kind::A, query);
    let Some((found, response)) = found else { return (timeout_message(&server), 1) };
    let head = format!("Server:\t\t{server}\nAddress:\t{server}#53\n\n");
    let mut text = format!("{}{head}", warning.repeat(response_count));
    if response.code != Code::NoError {
        text.push_str(&format!("** server can't find {name}: {}\n\n", response.code));
        return (text, 1);
    }
    for record in &response.answer {
        let name = strip_dot(&record.name);
        text.push_str(&match &record.data {
            Data::Cname(to) => format!("{name}\tcanonical name = {to}\n"),
            data => format!("Name:\t{name}\nAddress: {data}\n"),
        });
    }
    let aaaa_warning = query(&Question::new(&found, Kind::Aaaa)).map_or("", |_| warning.as_str());
    (format!("{text}{aaaa_warning}\n"), 0)
}

/// Runs `host`.
pub fn host(call: Call, query: QueryFn) -> Printed {
    let Some(name) = call.positional().next() else { return (String::new(), 1) };
    if let Ok(ip) = name.parse() {
        let reversed = reverse_name(ip);
        let response = query(&Question::new(&reversed, Kind::Ptr)).unwrap_or_default();
        let names = response.answer.iter();
        let text = names.map(|record| format!("{reversed} domain name pointer {}\n", record.data));
        let text: String = text.collect();
        return match text.is_empty() {
            true => (format!("Host {reversed}. not found: 3(NXDOMAIN)\n"), 1),
            false => (text, 0),
        };
    }
    match search(call, name, Kind::A, query).0 {
        None => (timeout_message(&call.server(None)), 1),
        Some((_, response)) if response.code == Code::NoError => {
            let line = |record: &crate::Record| {
                let name = strip_dot(&record.name);
                match &record.data {
                    Data::Cname(to) => format!("{name} is an alias for {to}\n"),
                    data => format!("{name} has address {data}\n"),
                }
            };
            (response.answer.iter().map(line).collect(), 0)
        }
        Some((_, response)) => {
            let code = if response.code == Code::NxDomain { 3 } else { 2 };
            (format!("Host {name} not found: {code}({})\n", response.code), 1)
        }
    }
}
