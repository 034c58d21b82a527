//! The command lines of `dig`, `host` and `nslookup`, checked against their support tables.

use super::Printed;
use crate::Resolver;
use crate::message::{Kind, reverse_name};
use orrery_sim::support::{Arity, Entry, Support, Table};
use orrery_sim::{Printout, declined};

const SUPPORT: &str = include_str!("tools.support");
/// The options of `dig` that `+all` and `+noall` set, which select the parts of the output.
const PARTS: [&str; 7] =
    ["cmd", "comments", "question", "answer", "authority", "additional", "stats"];
/// The record types that no zone has here.
const OTHER_KINDS: &str = "AXFR CAA DNAME DNSKEY DS HINFO HTTPS IXFR NAPTR RRSIG SPF SVCB TLSA";

/// The output and exit code of a tool that exits at once.
type Exit = (Printout, i32);

/// A parsed command line.
#[derive(Default)]
pub struct Options<'a> {
    /// The server to query in place of the resolver's.
    pub server: Option<&'a str>,
    pub port: u16,
    pub is_tcp: bool,
    /// Each name, with the type that follows it.
    pub(super) queries: Vec<(String, Option<Kind>)>,
    /// The type that precedes the first name.
    pub(super) kind: Option<Kind>,
    /// The options that are turned off.
    disabled: Vec<&'a str>,
    ndots: Option<usize>,
    domain: Option<&'a str>,
    pub(super) tries: usize,
}

impl<'a> Options<'a> {
    /// Parses the arguments. `Err` holds the output of a tool that exits at once.
    pub fn parse(program: &str, args: &[&'a str]) -> Result<Self, Printed> {
        Self::read(program, args).map_err(|(text, code)| (text.into_string(), code))
    }

    pub(super) fn read(program: &str, args: &[&'a str]) -> Result<Self, Exit> {
        let mut options = Self { port: 53, tries: 3, disabled: vec!["short"], ..Self::default() };
        options.disabled.extend((program == "dig").then_some("search"));
        let mut args = args.iter().copied();
        while let Some(arg) = args.next() {
            match (program, arg.split_at_checked(1).unwrap_or_default()) {
                ("getent", _) => {}
                ("nslookup", ("-", option)) => {
                    let option = option.trim_start_matches('-');
                    let (name, value) = option.split_once('=').unwrap_or((option, ""));
                    let entry = Table::of(SUPPORT, program).get(&name.to_ascii_lowercase());
                    options.set(program, checked(program, entry, arg)?.name(), value)?;
                }
                (_, ("-", letters)) => options.set_flags(program, letters, &mut args)?,
                ("dig", ("+", option)) => {
                    let (name, value) = option.split_once('=').unwrap_or((option, ""));
                    let table = Table::of(SUPPORT, "dig +");
                    let stem = name.trim_start_matches("no");
                    let abbreviates = |it: &Entry| stem.len() > 1 && it.name().starts_with(stem);
                    let entry = table.get(stem).or_else(|| table.entries().find(abbreviates));
                    match checked(program, entry, arg)?.name() {
                        known if stem == name => options.set(program, known, value)?,
                        "all" => options.disabled.extend(PARTS),
                        "tcp" => options.is_tcp = false,
                        known => options.disabled.push(known),
                    }
                }
                ("dig", ("@", server)) => options.server = Some(server),
                ("dig", _) if arg.eq_ignore_ascii_case("IN") => {}
                ("dig", _) if is_kind(arg) => options.set(program, "type", arg)?,
                _ if program == "dig" || options.queries.is_empty() => {
                    options.queries.push((arg.to_owned(), None));
                }
                _ => options.server = Some(arg),
            }
        }
        Ok(options)
    }

    /// Applies a group of one-letter flags.
    fn set_flags(
        &mut self,
        program: &str,
        letters: &'a str,
        args: &mut dyn Iterator<Item = &'a str>,
    ) -> Result<(), Exit> {
        for (at, letter) in letters.char_indices() {
            let (name, rest) = letters[at..].split_at(letter.len_utf8());
            let entry = Table::of(SUPPORT, program).get(name);
            let has_value = checked(program, entry, &format!("-{name}"))?.arity == Arity::Value;
            let value = if has_value && rest.is_empty() { args.next() } else { Some(rest) };
            self.set(program, name, value.unwrap_or_default())?;
            if has_value {
                break;
            }
        }
        Ok(())
    }

    /// Turns an option on.
    fn set(&mut self, program: &str, name: &str, value: &'a str) -> Result<(), Exit> {
        let invalid = || (format!("{program}: invalid {name} '{value}'\n").into(), 1);
        let number = || value.parse::<u16>().map_err(|_| invalid());
        match name {
            "t" | "type" => {
                let kind = Kind::parse(value).ok_or_else(|| match is_kind(value) {
                    true => not_simulated(program, &format!("type {value}")),
                    false => (format!("{program}: invalid type: {value}\n").into(), 1),
                })?;
                *self.queries.last_mut().map_or(&mut self.kind, |(_, own)| own) = Some(kind);
            }
            "x" => {
                let name = value.parse().map_or(format!("{value}.in-addr.arpa"), reverse_name);
                self.queries.push((name + ".", Some(Kind::Ptr)));
            }
            "q" => self.queries.push((value.to_owned(), None)),
            "c" if !value.eq_ignore_ascii_case("IN") => {
                return Err(not_simulated(program, &format!("class {value}")));
            }
            "v" => return Err((format!("DiG {}\n", super::dig::VERSION).into(), 0)),
            "p" | "port" => self.port = number()?,
            "T" | "tcp" | "vc" | "novc" => self.is_tcp = name != "novc",
            "N" | "ndots" => self.ndots = Some(number()?.into()),
            "tries" | "retry" => self.tries = usize::from(number()?) + usize::from(name == "retry"),
            "domain" => self.domain = Some(value),
            "nosearch" => self.disabled.push("search"),
            "all" => self.disabled.retain(|it| !PARTS.contains(it)),
            _ => self.disabled.retain(|it| *it != name),
        }
        Ok(())
    }

    pub(super) fn is_on(&self, option: &str) -> bool {
        !self.disabled.contains(&option)
    }

    /// Returns the name and type that `host` or `nslookup` looks up.
    pub(super) fn first(&self) -> Option<(&str, Option<Kind>)> {
        self.queries.first().map(|(name, kind)| (name.as_str(), kind.or(self.kind)))
    }

    /// Returns the caller's resolver with the options applied.
    pub(super) fn resolver(&self, own: &Resolver) -> Resolver {
        let search = match self.domain {
            Some(domain) => vec![domain.into()],
            None if self.is_on("search") => own.search.clone(),
            None => Vec::new(),
        };
        Resolver { servers: own.servers.clone(), search, ndots: self.ndots.unwrap_or(own.ndots) }
    }
}

fn is_kind(word: &str) -> bool {
    Kind::parse(word).is_some() || OTHER_KINDS.split(' ').any(|it| it.eq_ignore_ascii_case(word))
}

fn not_simulated(program: &str, what: &str) -> Exit {
    (declined!("{program}: {what} is not simulated\n"), 1)
}

/// Returns the entry of an option that may be used.
fn checked(program: &str, entry: Option<Entry>, typed: &str) -> Result<Entry, Exit> {
    match entry {
        Some(entry) if entry.support != Support::NotSimulated => Ok(entry),
        Some(_) => Err(not_simulated(program, &format!("option {typed}"))),
        None => Err(match program {
            "nslookup" => (format!("*** Invalid option: {}\n", &typed[1..]).into(), 1),
            "host" => (format!("host: illegal option -- {}\n", &typed[1..]).into(), 1),
            _ => (format!("Invalid option: {typed}\n").into(), 1),
        }),
    }
}
