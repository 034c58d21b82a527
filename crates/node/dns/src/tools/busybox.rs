//! BusyBox `nslookup`: the current version, which sends its own queries, and that of 1.28, which
//! uses the libc resolver.
//!
//! Models networking/nslookup.c, with and without FEATURE_NSLOOKUP_BIG.

use super::{Call, Options, Printed, QueryFn, TIMED_OUT, strip_dot};
use crate::message::{Code, Data, DnsResponse, Kind, Question, reverse_name};
use crate::{LookupResult, Resolver};

/// Runs `nslookup` of BusyBox 1.29 and later. Unless the name has a dot, it queries all search
/// domains at once and prints every response.
pub fn nslookup(call: Call, query: QueryFn) -> Printed {
    let options = match Options::parse("nslookup", call.args) {
        Ok(options) => options,
        Err(printed) => return printed,
    };
    let Some((name, kind)) = options.first() else { return (usage(), 1) };
    let kinds = kind.as_slice();
    let explicit = options.server;
    let server = call.server(explicit);
    let address = call.server(None);
    let port = options.port;
    // An explicit server disables the search list.
    let search = if explicit.is_some() { &[][..] } else { &call.resolver.search[..] };
    let mut questions = Vec::new();
    match name.parse() {
        Ok(ip) if kinds.is_empty() => questions.push(Question::new(&reverse_name(ip), Kind::Ptr)),
        _ => {
            let default_kinds = [Kind::A, Kind::Aaaa];
            for kind in if kinds.is_empty() { &default_kinds[..] } else { kinds } {
                if name.contains('.') || search.is_empty() || *kind == Kind::Ptr {
                    questions.push(Question::new(name, *kind));
                } else {
                    let full = search.iter().map(|domain| format!("{name}.{domain}"));
                    questions.extend(full.map(|name| Question::new(&name, *kind)));
                }
            }
        }
    }
    let responses: Vec<_> = questions.iter().map(|question| (question, query(question))).collect();
    if responses.iter().all(|(_, response)| response.is_none()) {
        return (format!("{TIMED_OUT}\n"), 1);
    }
    let mut text = format!("Server:\t\t{server}\nAddress:\t{address}:{port}\n\n");
    let mut exit_code = 0;
    for (question, response) in responses {
        let response = response.unwrap_or(DnsResponse::empty(Code::ServFail));
        if response.code == Code::NoError {
            text.extend(
                response.answer.iter().map(|record| format_record(&record.name, &record.data)),
            );
        } else {
            let name = strip_dot(&question.name);
            text.push_str(&format!("** server can't find {name}: {}\n", response.code));
            exit_code = 1;
        }
        text.push('\n');
    }
    (text, exit_code)
}

fn usage() -> String {
    "BusyBox v1.37.0 (2024-09-26 21:31:42 UTC) multi-call binary.\n\n\
     Usage: nslookup [-type=QUERY_TYPE] [-debug] HOST [DNS_SERVER]\n\nQuery DNS about HOST\n"
        .to_owned()
}

pub(super) fn format_record(name: &str, data: &Data) -> String {
    let name = strip_dot(name);
    match data {
        Data::A(ip) => format!("Name:\t{name}\nAddress: {ip}\n"),
        Data::Aaaa(ip) => format!("Name:\t{name}\nAddress: {ip}\n"),
        Data::Cname(to) => format!("{name}\tcanonical name = {}\n", strip_dot(to)),
        Data::Ptr(to) => format!("{name}\tname = {}\n", strip_dot(to)),
        Data::Ns(to) => format!("{name}\tnameserver = {}\n", strip_dot(to)),
        Data::Txt(text) => format!("{name}\ttext = \"{text}\"\n"),
        Data::Srv { priority, weight, port, target } => {
            format!("{name}\tservice = {priority} {weight} {port} {}\n", strip_dot(target))
        }
        Data::Soa { server, mail, serial, refresh, retry, expire, least } => format!(
            "{name}\n\torigin = {}\n\tmail addr = {}\n\tserial = {serial}\n\trefresh = {refresh}\n\
             \tretry = {retry}\n\texpire = {expire}\n\tminimum = {least}\n",
            strip_dot(server),
            strip_dot(mail)
        ),
    }
}

/// Runs `nslookup` of BusyBox 1.28 and earlier, which honors the search list and prints each
/// address with its PTR name.
pub fn old_nslookup(call: Call, query: QueryFn) -> Printed {
    let mut names = call.positional();
    let Some(name) = names.next() else { return (usage(), 1) };
    let server = call.server(names.next());
    let with_ptr_name = |ip: &str, query: QueryFn| {
        let Ok(address) = ip.parse() else { return ip.to_owned() };
        let response = query(&Question::new(&reverse_name(address), Kind::Ptr)).unwrap_or_default();
        let names = response.answer.iter().filter_map(|record| match &record.data {
            Data::Ptr(name) => Some(format!("{ip} {}", strip_dot(name))),
            _ => None,
        });
        names.min().unwrap_or_else(|| ip.to_owned())
    };
    let mut text = format!("Server:    {server}\nAddress 1: {}\n\n", with_ptr_name(&server, query));
    let resolver: &Resolver = call.resolver;
    let LookupResult::Addresses(_, addresses) = resolver.find(name, query) else {
        text.push_str(&format!("nslookup: can't resolve '{name}'\n"));
        return (text, 1);
    };
    text.push_str(&format!("Name:      {name}\n"));
    for (at, ip) in addresses.iter().enumerate() {
        text.push_str(&format!("Address {}: {}\n", at + 1, with_ptr_name(&ip.to_string(), query)));
    }
    (text, 0)
}
