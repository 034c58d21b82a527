//! The CoreDNS `rewrite` plugin, for the name and the type of a query. Models plugin/rewrite.

use super::corefile::Block;
use super::message::{Data, DnsResponse, Kind, Question, fqdn};
use super::setup::SUPPORT;
use orrery_api::Str;
use orrery_sim::support::{Support, Table};
use regex_lite::Regex;

/// The longest domain name, in bytes.
pub(crate) const NAME_MAX: usize = 255;

/// A rule: `[continue|stop] FIELD [MATCH] FROM TO [answer …]`.
struct Rule<'a> {
    goes_on: bool,
    field: &'a str,
    match_type: &'a str,
    from: &'a str,
    to: &'a str,
    /// The words of its rules for the response.
    answer: &'a [Str],
}

impl<'a> Rule<'a> {
    fn parse(args: &'a [Str]) -> Option<Self> {
        let mode = args.first().filter(|mode| *mode == "continue" || *mode == "stop");
        let goes_on = mode.is_some_and(|mode| mode == "continue");
        let (field, match_type, from, to, answer) = match &args[usize::from(mode.is_some())..] {
            [field, from, to] => (field, "exact", from, to, &[][..]),
            [field, match_type, from, to, rest @ ..] => {
                (field, match_type.as_str(), from, to, rest)
            }
            _ => return None,
        };
        Some(Self { goes_on, field, match_type, from, to, answer })
    }

    /// Returns the rewritten question, if the rule matches.
    fn apply(&self, question: &Question) -> Option<Question> {
        let name = &question.name;
        let from = fqdn(self.from);
        let to = fqdn(self.to);
        let name = match (self.field, self.match_type) {
            ("type", _) if Kind::parse(self.from) == Some(question.kind) => {
                return Some(Question { name: name.clone(), kind: Kind::parse(self.to)? });
            }
            ("name", "exact") if *name == from => to.to_string(),
            ("name", "prefix") => format!("{to}{}", name.strip_prefix(from.as_str())?),
            ("name", "suffix") => format!("{}{to}", name.strip_suffix(from.as_str())?),
            ("name", "substring") if name.contains(from.as_str()) => name.replace(&*from, &to),
            ("name", "regex") => substitute(self.from, &to, name)?,
            _ => return None,
        };
        Some(Question::new(&name, question.kind))
    }
}

/// Returns `to` with each `{N}` replaced by that group, if `pattern` matches `name`.
fn substitute(pattern: &str, to: &str, name: &str) -> Option<String> {
    let groups = Regex::new(pattern).ok()?.captures(name)?;
    let mut text = to.to_owned();
    for (index, group) in groups.iter().enumerate() {
        if text.len() <= NAME_MAX {
            text = text.replace(&format!("{{{index}}}"), group.map_or("", |it| it.as_str()));
        }
    }
    Some(text)
}

/// Checks the arguments of a directive.
pub(crate) fn check(args: &[Str], warn: &mut dyn FnMut(&str)) -> Result<(), String> {
    let field = args.iter().find(|word| *word != "continue" && *word != "stop");
    let field = field.ok_or("no rule type specified for rewrite")?;
    match Table::of(SUPPORT, "Corefile rewrite").support(field) {
        None => return Err(format!("invalid rule type \"{field}\"")),
        Some(Support::NotSimulated) => {
            warn(field);
            return Ok(());
        }
        Some(_) => {}
    }
    let rule = Rule::parse(args).ok_or(format!("too few arguments for a {field} rule"))?;
    match rule.match_type {
        _ if rule.answer.first().is_some_and(|word| word != "answer") => Err(format!(
            "exceeded the number of arguments for a non-answer rule argument for {} rule",
            rule.match_type
        )),
        "regex" if Regex::new(rule.from).is_err() => {
            Err(format!("invalid regex matching pattern: {}", rule.from))
        }
        "exact" | "prefix" | "suffix" | "substring" | "regex" => Ok(()),
        other => Err(format!(
            "name rule supports only exact, prefix, suffix, substring, and regex name matching, \
             received: {other}"
        )),
    }
}

/// Rewrites a question by the block's rules, passes it to `next`, and rewrites the response.
pub(crate) fn respond(
    block: &Block,
    original: &Question,
    next: &mut dyn FnMut(&Question) -> DnsResponse,
) -> DnsResponse {
    let mut question = original.clone();
    let mut applied = Vec::new();
    for rule in block.plugins("rewrite").filter_map(|plugin| Rule::parse(&plugin.args)) {
        let Some(rewritten) = rule.apply(&question) else { continue };
        let before = std::mem::replace(&mut question, rewritten);
        let goes_on = rule.goes_on;
        applied.push((rule, before.name, question.name.clone()));
        if !goes_on || question.name.len() > NAME_MAX {
            break;
        }
    }
    let mut response = next(&question);
    for (rule, before, after) in applied.iter().rev() {
        let is_automatic = rule.match_type == "exact" || rule.answer.iter().any(|it| it == "auto");
        let revert = |field: &str, name: &mut Str| {
            let mut rules = rule.answer.windows(3).filter(|words| words[0] == field);
            if is_automatic && name == after {
                *name = before.clone();
            } else if let Some(text) = rules.find_map(|it| substitute(&it[1], &it[2], name)) {
                *name = fqdn(&text);
            }
        };
        for record in response.answer.iter_mut().chain(&mut response.additional) {
            revert("name", &mut record.name);
            if let Data::Cname(target) | Data::Ptr(target) | Data::Srv { target, .. } =
                &mut record.data
            {
                revert("value", target);
            }
        }
    }
    response
}
