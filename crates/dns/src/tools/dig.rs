//! BIND's `dig`: `[@SERVER] [-t TYPE] [-x ADDRESS] [NAME] [TYPE] [CLASS] [+OPTION]…`, in any order.
//!
//! Models dig 9.18. Departure: its statistics omit the time of day and the size of the message.

use super::bind::search;
use super::{Call, Printed, QueryFn};
use crate::message::{DnsResponse, Kind, Question, Record, reverse_name};

/// The options that `+all` and `+noall` set, which select the parts of the output.
const PARTS: [&str; 7] =
    ["cmd", "comments", "question", "answer", "authority", "additional", "stats"];
/// The options that have no effect here.
const IGNORED: [&str; 13] = [
    "bufsize",
    "cookie",
    "dnssec",
    "edns",
    "multiline",
    "ndots",
    "recurse",
    "retry",
    "tcp",
    "time",
    "timeout",
    "tries",
    "vc",
];

/// A parsed command line.
#[derive(Default)]
struct Options<'a> {
    /// Each name, with the type that follows it.
    queries: Vec<(String, Option<Kind>)>,
    /// The type that precedes the first name.
    kind: Option<Kind>,
    /// The parts of the output that are turned off.
    hidden: Vec<&'a str>,
    is_short: bool,
    searches: bool,
}

impl<'a> Options<'a> {
    fn parse(args: &[&'a str]) -> Result<Self, String> {
        let (mut options, mut args) = (Self::default(), args.iter().copied());
        while let Some(arg) = args.next() {
            let (flag, attached) = arg.split_at_checked(2).unwrap_or((arg, ""));
            let mut value =
                || if attached.is_empty() { args.next().unwrap_or("") } else { attached };
            match flag {
                "-t" => {
                    let name = value();
                    options.set_kind(Kind::parse(name).ok_or(format!("type {name}"))?);
                }
                "-x" => {
                    let address = value();
                    let name =
                        address.parse().map_or(format!("{address}.in-addr.arpa"), reverse_name);
                    options.queries.push((name + ".", Some(Kind::Ptr)));
                }
                "-q" => options.queries.push((value().to_owned(), None)),
                "-p" if value() == "53" => {}
                "-4" | "-r" => {}
                _ if arg.starts_with('-') => return Err(format!("option {arg}")),
                _ if arg.starts_with('+') => options.set(&arg[1..])?,
                _ if arg.starts_with('@') || arg.eq_ignore_ascii_case("IN") => {}
                _ => match Kind::parse(arg) {
                    Some(kind) => options.set_kind(kind),
                    None => options.queries.push((arg.to_owned(), None)),
                },
            }
        }
        if options.queries.is_empty() {
            options.queries.push((".".to_owned(), options.kind.or(Some(Kind::Ns))));
        }
        Ok(options)
    }

    fn set_kind(&mut self, kind: Kind) {
        *self.queries.last_mut().map_or(&mut self.kind, |(_, own)| own) = Some(kind);
    }

    /// Applies an option such as `short` or `noall`, which may be abbreviated.
    fn set(&mut self, option: &str) -> Result<(), String> {
        let name = option.split('=').next().unwrap_or_default();
        let (name, is_on) = name.strip_prefix("no").map_or((name, true), |name| (name, false));
        let mut known =
            PARTS.iter().chain(&["all", "search", "short", "showsearch"]).chain(&IGNORED);
        match known.find(|known| name.len() > 1 && known.starts_with(name)).copied() {
            Some("all") => self.hidden = if is_on { Vec::new() } else { PARTS.into() },
            Some("search" | "showsearch") => self.searches = is_on,
            Some("short") => self.is_short = is_on,
            Some(part) => {
                self.hidden.retain(|hidden| *hidden != part);
                self.hidden.extend((!is_on).then_some(part));
            }
            None => return Err(format!("option +{option}")),
        }
        Ok(())
    }

    fn shows(&self, part: &str) -> bool {
        !self.is_short && !self.hidden.contains(&part)
    }

    /// Formats the parts of a response that are turned on.
    fn format(&self, question: &Question, response: &DnsResponse, server: &str) -> String {
        let DnsResponse { code, answer, authority, additional } = response;
        if self.is_short {
            return answer.iter().map(|record| format!("{}\n", record.data)).collect();
        }
        let mut text = String::new();
        if self.shows("comments") {
            // Only the cluster's zone is served with authority, and without recursion.
            let (flags, warning) = match question.name.ends_with(".local.") {
                true => ("aa rd", ";; WARNING: recursion requested but not available\n"),
                false => ("rd ra", ""),
            };
            text = format!(
                ";; Got answer:\n;; ->>HEADER<<- opcode: QUERY, status: {code}, id: 1\n;; flags: qr \
                 {flags}; QUERY: 1, ANSWER: {}, AUTHORITY: {}, ADDITIONAL: {}\n{warning}\n\
                 ;; OPT PSEUDOSECTION:\n; EDNS: version: 0, flags:; udp: 1232\n",
                answer.len(),
                authority.len(),
                additional.len() + 1
            );
        }
        let lines =
            |records: &[Record]| records.iter().map(|it| format!("{it}\n")).collect::<String>();
        for (part, lines) in [
            ("question", format!(";{}\tIN\t{}\n", question.name, question.kind)),
            ("answer", lines(answer)),
            ("authority", lines(authority)),
            ("additional", lines(additional)),
        ] {
            match (self.shows(part) && !lines.is_empty(), self.shows("comments")) {
                (true, true) => text += &format!(";; {} SECTION:\n{lines}\n", part.to_uppercase()),
                (true, false) => text += &lines,
                (false, _) => {}
            }
        }
        if self.shows("stats") {
            text += &format!(";; Query time: 0 msec\n;; SERVER: {server}#53({server}) (UDP)\n\n");
        }
        text
    }
}

/// Runs `dig`.
pub fn dig(call: Call, query: QueryFn) -> Printed {
    let options = match Options::parse(call.args) {
        Ok(options) => options,
        Err(what) => return (format!("dig: {what} is not simulated\n"), 1),
    };
    let (server, mut text) = (call.server(None), String::new());
    if options.shows("cmd") {
        text =
            format!("\n; <<>> DiG 9.18.25 <<>> {}\n;; global options: +cmd\n", call.args.join(" "));
    }
    for (name, kind) in &options.queries {
        let kind = kind.or(options.kind).unwrap_or(Kind::A);
        let found = match options.searches {
            true => search(call, name, kind, query).0,
            false => query(&Question::new(name, kind)).map(|response| (name.clone(), response)),
        };
        let Some((name, response)) = found else {
            text += &format!(";; communications error to {server}#53: timed out\n").repeat(3);
            return (text + ";; no servers could be reached\n", 9);
        };
        text += &options.format(&Question::new(&name, kind), &response, &server);
    }
    (text, 0)
}

/// Formats the header and the sections of a response, without blank lines.
pub fn format_dig_response(question: &Question, response: &DnsResponse) -> String {
    let DnsResponse { code, answer: response, authority, additional } = response;
    let counts = [response.len(), authority.len(), additional.len()];
    let [answers, authorities, additionals] = counts;
    let mut text = format!(
        ";; ->>HEADER<<- opcode: QUERY, status: {code}, id: 1\n;; flags: qr aa rd; QUERY: 1, \
         ANSWER: {answers}, AUTHORITY: {authorities}, ADDITIONAL: {additionals}\n\
         ;; QUESTION SECTION:\n;{}\tIN\t{}\n",
        question.name, question.kind
    );
    let sections = [("ANSWER", response), ("AUTHORITY", authority), ("ADDITIONAL", additional)];
    for (name, records) in sections.iter().filter(|(_, records)| !records.is_empty()) {
        text.push_str(&format!(";; {name} SECTION:\n"));
        records.iter().for_each(|record| text.push_str(&format!("{record}\n")));
    }
    text
}
