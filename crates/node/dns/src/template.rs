//! The CoreDNS `template` plugin. Models plugin/template, with only the fields `.Name` and
//! `.Group.NAME` of its Go templates.

use super::corefile::Plugin;
use super::message::{Code, Data, DnsResponse, Kind, Question, Record, fqdn};
use regex_lite::{Captures, Regex};

const CODES: [Code; 4] = [Code::NoError, Code::NxDomain, Code::ServFail, Code::Refused];

/// Returns the arguments of all occurrences of an option.
fn values<'a>(plugin: &'a Plugin, name: &'static str) -> impl Iterator<Item = &'a str> {
    let options = plugin.options.iter().filter(move |option| option[0] == name);
    options.flat_map(|option| &option[1..]).map(|value| value.as_str())
}

/// Expands a template; `None` if it has an action that is not simulated.
fn expand(template: &str, name: &str, groups: Option<&Captures>) -> Option<String> {
    let mut parts = template.split("{{");
    let mut text = parts.next()?.to_owned();
    for part in parts {
        let (action, rest) = part.split_once("}}")?;
        text += match action.trim() {
            ".Name" => name,
            action => {
                let group = action.strip_prefix(".Group.").filter(|it| !it.contains(' '))?;
                groups.and_then(|groups| groups.name(group)).map_or("0", |it| it.as_str())
            }
        };
        text += rest;
    }
    Some(text)
}

/// Parses `NAME [TTL] [IN] TYPE DATA`.
fn parse_record(text: &str) -> Option<Record> {
    let mut words = text.split_whitespace().filter(|word| *word != "IN").peekable();
    let name = fqdn(words.next()?);
    let ttl = words.next_if(|word| word.parse::<u32>().is_ok()).unwrap_or("3600").parse().ok()?;
    let kind = Kind::parse(words.next()?)?;
    let value = words.collect::<Vec<_>>().join(" ");
    let data = match kind {
        Kind::A => Data::A(value.parse().ok()?),
        Kind::Aaaa => Data::Aaaa(value.parse().ok()?),
        Kind::Cname => Data::Cname(fqdn(&value)),
        Kind::Txt => Data::Txt(value.trim_matches('"').into()),
        _ => return None,
    };
    Some(Record { name, ttl, data })
}

fn rcode(plugin: &Plugin) -> Option<Code> {
    let name = values(plugin, "rcode").last().unwrap_or("NOERROR");
    CODES.into_iter().find(|code| code.to_string() == name)
}

/// Checks the options of a directive.
pub(crate) fn check(plugin: &Plugin, warn: &mut dyn FnMut(&str)) -> Result<(), String> {
    if let Some(pattern) = values(plugin, "match").find(|it| Regex::new(it).is_err()) {
        return Err(format!("could not parse regex: {pattern}"));
    }
    for answer in values(plugin, "answer") {
        if expand(answer, "a.", None).and_then(|text| parse_record(&text)).is_none() {
            warn(&format!("answer \"{answer}\""));
        }
    }
    if rcode(plugin).is_none() {
        warn("this rcode");
    }
    Ok(())
}

/// Responds from the template; `None` passes the query on. `upstream` resolves CNAME targets.
pub(crate) fn respond(
    plugin: &Plugin,
    question: &Question,
    upstream: &mut dyn FnMut(&Question) -> Vec<Record>,
) -> Option<DnsResponse> {
    let Question { name, kind } = question;
    let wanted = Kind::parse(&plugin.args[1])?;
    plugin.zone(name).filter(|_| wanted == *kind || wanted == Kind::Any || *kind == Kind::Any)?;
    let groups = values(plugin, "match").find_map(|it| Regex::new(it).ok()?.captures(name));
    let failure = DnsResponse::empty(Code::ServFail);
    if groups.is_none() && plugin.option("match").is_some() {
        return (!plugin.falls_through(name)).then_some(failure);
    }
    let mut response = DnsResponse::empty(rcode(plugin).unwrap_or(Code::ServFail));
    for answer in values(plugin, "answer") {
        let record = expand(answer, name, groups.as_ref()).and_then(|text| parse_record(&text));
        let Some(record) = record else { return Some(failure) };
        response.answer.push(record.clone());
        if let (Data::Cname(target), Kind::A | Kind::Aaaa) = (&record.data, kind) {
            response.answer.extend(upstream(&Question::new(target, *kind)));
        }
    }
    Some(response)
}
