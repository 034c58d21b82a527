//! BIND's `dig`: `[@SERVER] [-t TYPE] [-x ADDRESS] [NAME] [TYPE] [CLASS] [+OPTION]…`, in any order.
//!
//! Models dig 9.18. Departure: its statistics omit the time of day and the size of the message.

use super::bind::search;
use super::options::Options;
use super::{Call, Printed, QueryFn};
use crate::message::{DnsResponse, Kind, Question, Record};

pub(super) const VERSION: &str = "9.18.25";

/// Appends a field at a column, which it reaches by tabs, or else after one space.
fn push_field(line: &mut String, used: &mut usize, column: usize, text: &str) {
    let column = column.max(*used + 1);
    let tabs = column / 8 - *used / 8;
    let spaces = if tabs > 0 { column % 8 } else { column - *used };
    *line += &format!("{}{}{text}", "\t".repeat(tabs), " ".repeat(spaces));
    *used = column + text.len();
}

impl Options<'_> {
    /// Formats a line of a section. A question has no TTL and no data.
    fn line(&self, name: &str, kind: Kind, record: Option<&Record>) -> String {
        let mut line = name.to_owned();
        let mut used = name.len();
        let mut column = 24;
        for (option, text) in [
            ("ttlid", record.map(|it| it.ttl.to_string())),
            ("class", Some("IN".to_owned())),
            ("type", Some(kind.to_string())),
            ("data", record.map(|it| it.data.to_string())),
        ] {
            if self.is_on(option) {
                if let Some(text) = text {
                    push_field(&mut line, &mut used, column, &text);
                }
                column += 8;
            }
        }
        line + "\n"
    }

    fn shows(&self, part: &str) -> bool {
        !self.is_on("short") && self.is_on(part)
    }

    /// Formats the parts of a response that are turned on.
    fn format(&self, question: &Question, response: &DnsResponse, server: &str) -> String {
        let DnsResponse { code, answer, authority, additional } = response;
        if self.is_on("short") {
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
        let line = |it: &Record| self.line(&it.name, it.data.kind(), Some(it));
        let lines = |records: &[Record]| records.iter().map(line).collect::<String>();
        for (part, lines) in [
            ("question", format!(";{}", self.line(&question.name, question.kind, None))),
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
            let port = self.port;
            let name = self.server.unwrap_or(server);
            let protocol = if self.is_tcp { "TCP" } else { "UDP" };
            text += &format!(
                ";; Query time: 0 msec\n;; SERVER: {server}#{port}({name}) ({protocol})\n\n"
            );
        }
        text
    }
}

/// Runs `dig`.
pub fn dig(call: Call, query: QueryFn) -> Printed {
    let mut options = match Options::parse("dig", call.args) {
        Ok(options) => options,
        Err(printed) => return printed,
    };
    if options.queries.is_empty() {
        options.queries.push((".".to_owned(), options.kind.or(Some(Kind::Ns))));
    }
    let server = call.server(None);
    let mut text = String::new();
    if options.shows("cmd") {
        text = format!(
            "\n; <<>> DiG {VERSION} <<>> {}\n;; global options: +cmd\n",
            call.args.join(" ")
        );
    }
    for (name, kind) in &options.queries {
        let kind = kind.or(options.kind).unwrap_or(Kind::A);
        let Some((name, response)) = search(&options.resolver(call.resolver), name, kind, query).0
        else {
            let error =
                format!(";; communications error to {server}#{}: timed out\n", options.port);
            text += &error.repeat(options.tries.max(1));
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
