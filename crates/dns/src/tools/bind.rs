//! BIND's `nslookup`, `host` and `dig`, as shipped in network debugging images.

use super::{Ask, Call, Printed, plain, unreachable};
use crate::message::{Answer, Code, Data, Kind, Question, reverse};

/// Queries the search list candidates until one returns NOERROR. Returns the last name and response
/// (`None` on timeout), and the number of responses.
fn search(call: Call, name: &str, kind: Kind, ask: Ask) -> (Option<(String, Answer)>, usize) {
    let (mut last, mut asked) = (None, 0);
    for candidate in call.resolver.candidates(name) {
        let Some(answer) = ask(&Question::new(&candidate, kind)) else { return (None, asked) };
        asked += 1;
        let is_found = answer.code == Code::NoError;
        last = Some((candidate, answer));
        if is_found {
            break;
        }
    }
    (last, asked)
}

/// Runs `nslookup`.
pub fn nslookup(call: Call, ask: Ask) -> Printed {
    let mut names = call.plain();
    let Some(name) = names.next() else { return (String::new(), 0) };
    let server = call.server(names.next());
    // BIND prints this warning because CoreDNS does not set the recursion-available flag.
    let warning = format!(";; Got recursion not available from {server}\n");
    if let Ok(ip) = name.parse() {
        let reversed = reverse(ip);
        let Some(answer) = ask(&Question::new(&reversed, Kind::Ptr)) else {
            return (unreachable(&server), 1);
        };
        if answer.code != Code::NoError {
            let text = format!("{warning}** server can't find {reversed}: {}\n\n", answer.code);
            return (text, 1);
        }
        let names =
            answer.answer.iter().map(|record| format!("{reversed}\tname = {}\n", record.data));
        return (format!("{warning}{}\n", names.collect::<String>()), 0);
    }
    let (found, asked) = search(call, name, Kind::A, ask);
    let Some((found, answer)) = found else { return (unreachable(&server), 1) };
    let head = format!("Server:\t\t{server}\nAddress:\t{server}#53\n\n");
    let mut text = format!("{}{head}", warning.repeat(asked));
    if answer.code != Code::NoError {
        text.push_str(&format!("** server can't find {name}: {}\n\n", answer.code));
        return (text, 1);
    }
    for record in &answer.answer {
        let name = plain(&record.name);
        text.push_str(&match &record.data {
            Data::Cname(to) => format!("{name}\tcanonical name = {to}\n"),
            data => format!("Name:\t{name}\nAddress: {data}\n"),
        });
    }
    let more = ask(&Question::new(&found, Kind::Aaaa)).map_or("", |_| warning.as_str());
    (format!("{text}{more}\n"), 0)
}

/// Runs `host`.
pub fn host(call: Call, ask: Ask) -> Printed {
    let Some(name) = call.plain().next() else { return (String::new(), 1) };
    if let Ok(ip) = name.parse() {
        let reversed = reverse(ip);
        let answer = ask(&Question::new(&reversed, Kind::Ptr)).unwrap_or_default();
        let names = answer.answer.iter();
        let text = names.map(|record| format!("{reversed} domain name pointer {}\n", record.data));
        let text: String = text.collect();
        return match text.is_empty() {
            true => (format!("Host {reversed}. not found: 3(NXDOMAIN)\n"), 1),
            false => (text, 0),
        };
    }
    match search(call, name, Kind::A, ask).0 {
        None => (unreachable(&call.server(None)), 1),
        Some((_, answer)) if answer.code == Code::NoError => {
            let line = |record: &crate::Record| {
                let name = plain(&record.name);
                match &record.data {
                    Data::Cname(to) => format!("{name} is an alias for {to}\n"),
                    data => format!("{name} has address {data}\n"),
                }
            };
            (answer.answer.iter().map(line).collect(), 0)
        }
        Some((_, answer)) => {
            let code = if answer.code == Code::NxDomain { 3 } else { 2 };
            (format!("Host {name} not found: {code}({})\n", answer.code), 1)
        }
    }
}

/// Runs `dig`: `[@SERVER] NAME [TYPE] [+search] [+short]`, or `-x ADDRESS`.
pub fn dig(call: Call, ask: Ask) -> Printed {
    let has = |flag: &str| call.args.contains(&flag);
    let mut words = call.plain().filter(|word| !word.starts_with('@'));
    let name = words.next().unwrap_or(".");
    let kind = words.next().and_then(Kind::parse).unwrap_or(Kind::A);
    let (name, kind) = match name.parse() {
        Ok(ip) if has("-x") => (reverse(ip), Kind::Ptr),
        _ => (name.to_owned(), kind),
    };
    let found = match has("+search") {
        true => search(call, &name, kind, ask).0,
        false => ask(&Question::new(&name, kind)).map(|answer| (name, answer)),
    };
    let named = call.args.iter().find_map(|arg| arg.strip_prefix('@'));
    let server = call.server(named);
    let Some((name, answer)) = found else { return (unreachable(&server), 9) };
    if has("+short") {
        return (answer.answer.iter().map(|record| format!("{}\n", record.data)).collect(), 0);
    }
    (shown(&Question::new(&name, kind), &answer), 0)
}

/// Formats a response as `dig` prints it.
pub fn shown(question: &Question, answer: &Answer) -> String {
    let Answer { code, answer, authority, additional } = answer;
    let counts = [answer.len(), authority.len(), additional.len()];
    let [answers, authorities, additionals] = counts;
    let mut text = format!(
        ";; ->>HEADER<<- opcode: QUERY, status: {code}, id: 1\n;; flags: qr aa rd; QUERY: 1, \
         ANSWER: {answers}, AUTHORITY: {authorities}, ADDITIONAL: {additionals}\n\
         ;; QUESTION SECTION:\n;{}\tIN\t{}\n",
        question.name, question.kind
    );
    let sections = [("ANSWER", answer), ("AUTHORITY", authority), ("ADDITIONAL", additional)];
    for (name, records) in sections.iter().filter(|(_, records)| !records.is_empty()) {
        text.push_str(&format!(";; {name} SECTION:\n"));
        records.iter().for_each(|record| text.push_str(&format!("{record}\n")));
    }
    text
}
