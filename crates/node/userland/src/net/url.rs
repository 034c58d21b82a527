//! URLs: percent-encoding, and the ranges and sets that curl expands.

use std::fmt::Write;

use orrery_api::Str;
use orrery_sim::{Printout, declined};

/// Maximum number of URLs of one command.
const URLS_MAX: usize = 10_000;

/// Escapes every byte that is not unreserved in a URL.
pub fn percent_encoded(text: &str) -> String {
    let mut out = String::new();
    for &byte in orrery_api::bytes::from_text(text).iter() {
        match byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) {
            true => out.push(byte.into()),
            false => _ = write!(out, "%{byte:02X}"),
        }
    }
    out
}

/// Returns the choices of a range such as `01-20`, without its brackets.
fn range(text: &str) -> Option<Vec<String>> {
    let (first, last) = text.split_once('-')?;
    let width = first.len();
    let numbers = first.parse::<u32>().ok()?..=last.parse().ok()?;
    let all = numbers.take(URLS_MAX + 1).map(|number| format!("{number:00$}", width.min(10)));
    Some(all.collect()).filter(|all: &Vec<_>| !all.is_empty())
}

/// Expands each `{a,b}` and `[1-3]` of the URLs. An error is curl's message.
pub(super) fn expand(urls: &[Str]) -> Result<Vec<Str>, Printout> {
    let mut all = Vec::new();
    for url in urls {
        all.extend(expand_one(url, URLS_MAX - all.len())?);
    }
    Ok(all)
}

fn expand_one(url: &str, limit: usize) -> Result<Vec<Str>, Printout> {
    let mut all = vec![String::new()];
    let mut rest = url;
    while !rest.is_empty() {
        let (choices, after) = match rest.find(['[', '{']).unwrap_or(rest.len()) {
            0 if rest.starts_with('{') => {
                let (set, after) = rest[1..].split_once('}').ok_or("unmatched brace in URL")?;
                (set.split(',').map(str::to_owned).collect(), after)
            }
            0 => match rest[1..].split_once(']').ok_or("bad range in URL")? {
                (text, after) if text.is_empty() || text.contains("::") => {
                    (vec![format!("[{text}]")], after)
                }
                (text, after) => (range(text).ok_or("bad range in URL")?, after),
            },
            at => (vec![rest[..at].to_owned()], &rest[at..]),
        };
        let count = all.len() * choices.len();
        if count > limit || count.saturating_mul(url.len()) > crate::BYTES_MAX {
            return Err(declined!("simulation limit exceeded: more than {URLS_MAX} URLs"));
        }
        match &choices[..] {
            [only] => all.iter_mut().for_each(|start| *start += only),
            _ => {
                all = all
                    .iter()
                    .flat_map(|it| choices.iter().map(move |end| it.clone() + end))
                    .collect()
            }
        }
        rest = after;
    }
    Ok(all.into_iter().map(Str::from).collect())
}
