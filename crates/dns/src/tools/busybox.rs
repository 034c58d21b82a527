//! BusyBox `nslookup`: the current version, which sends its own queries, and that of 1.28, which
//! uses the libc resolver.
//!
//! Models networking/nslookup.c, with and without FEATURE_NSLOOKUP_BIG.

use super::{Ask, Call, Printed, plain};
use crate::message::{Answer, Code, Data, Kind, Question, reverse};
use crate::{Found, Resolver};

/// Runs `nslookup` of BusyBox 1.29 and later. Unless the name has a dot, it queries all search
/// domains at once and prints every response.
pub fn nslookup(call: Call, ask: Ask) -> Printed {
    let kinds = call.args.iter().filter_map(|arg| {
        let arg = arg.trim_start_matches('-');
        let kind = arg.strip_prefix("type=").or_else(|| arg.strip_prefix("querytype="))?;
        Kind::parse(kind)
    });
    let kinds: Vec<Kind> = kinds.collect();
    let mut names = call.plain();
    let Some(name) = names.next() else { return (usage(), 1) };
    let named = names.next();
    let server = call.server(named);
    // An explicit server disables the search list.
    let search = if named.is_some() { &[][..] } else { &call.resolver.search[..] };
    let mut questions = Vec::new();
    match name.parse() {
        Ok(ip) if kinds.is_empty() => questions.push(Question::new(&reverse(ip), Kind::Ptr)),
        _ => {
            let own = [Kind::A, Kind::Aaaa];
            for kind in if kinds.is_empty() { &own[..] } else { &kinds[..] } {
                if name.contains('.') || search.is_empty() || *kind == Kind::Ptr {
                    questions.push(Question::new(name, *kind));
                } else {
                    let full = search.iter().map(|domain| format!("{name}.{domain}"));
                    questions.extend(full.map(|name| Question::new(&name, *kind)));
                }
            }
        }
    }
    let answers: Vec<_> = questions.iter().map(|question| (question, ask(question))).collect();
    if answers.iter().all(|(_, answer)| answer.is_none()) {
        return (";; connection timed out; no servers could be reached\n\n".to_owned(), 1);
    }
    let mut text = format!("Server:\t\t{server}\nAddress:\t{server}:53\n\n");
    let mut exit = 0;
    for (question, answer) in answers {
        let answer = answer.unwrap_or(Answer::empty(Code::ServFail));
        if answer.code == Code::NoError {
            text.extend(answer.answer.iter().map(|record| told(&record.name, &record.data)));
        } else {
            let name = plain(&question.name);
            text.push_str(&format!("** server can't find {name}: {}\n", answer.code));
            exit = 1;
        }
        text.push('\n');
    }
    (text, exit)
}

fn usage() -> String {
    "BusyBox v1.37.0 (2024-09-26 21:31:42 UTC) multi-call binary.\n\n\
     Usage: nslookup [-type=QUERY_TYPE] [-debug] HOST [DNS_SERVER]\n\nQuery DNS about HOST\n"
        .to_owned()
}

fn told(name: &str, data: &Data) -> String {
    let name = plain(name);
    match data {
        Data::A(ip) => format!("Name:\t{name}\nAddress: {ip}\n"),
        Data::Aaaa(ip) => format!("Name:\t{name}\nAddress: {ip}\n"),
        Data::Cname(to) => format!("{name}\tcanonical name = {}\n", plain(to)),
        Data::Ptr(to) => format!("{name}\tname = {}\n", plain(to)),
        Data::Ns(to) => format!("{name}\tnameserver = {}\n", plain(to)),
        Data::Txt(text) => format!("{name}\ttext = \"{text}\"\n"),
        Data::Srv { priority, weight, port, target } => {
            format!("{name}\tservice = {priority} {weight} {port} {}\n", plain(target))
        }
        Data::Soa { server, mail, serial, refresh, retry, expire, least } => format!(
            "{name}\n\torigin = {}\n\tmail addr = {}\n\tserial = {serial}\n\trefresh = {refresh}\n\
             \tretry = {retry}\n\texpire = {expire}\n\tminimum = {least}\n",
            plain(server),
            plain(mail)
        ),
    }
}

/// Runs `nslookup` of BusyBox 1.28 and earlier, which honors the search list and prints each
/// address with its PTR name.
pub fn old_nslookup(call: Call, ask: Ask) -> Printed {
    let mut names = call.plain();
    let Some(name) = names.next() else { return (usage(), 1) };
    let server = call.server(names.next());
    let named = |ip: &str, ask: Ask| {
        let Ok(address) = ip.parse() else { return ip.to_owned() };
        let answer = ask(&Question::new(&reverse(address), Kind::Ptr)).unwrap_or_default();
        let names = answer.answer.iter().filter_map(|record| match &record.data {
            Data::Ptr(name) => Some(format!("{ip} {}", plain(name))),
            _ => None,
        });
        names.min().unwrap_or_else(|| ip.to_owned())
    };
    let mut text = format!("Server:    {server}\nAddress 1: {}\n\n", named(&server, ask));
    let resolver: &Resolver = call.resolver;
    let Found::Addresses(_, addresses) = resolver.find(name, ask) else {
        text.push_str(&format!("nslookup: can't resolve '{name}'\n"));
        return (text, 1);
    };
    text.push_str(&format!("Name:      {name}\n"));
    for (at, ip) in addresses.iter().enumerate() {
        text.push_str(&format!("Address {}: {}\n", at + 1, named(&ip.to_string(), ask)));
    }
    (text, 0)
}
