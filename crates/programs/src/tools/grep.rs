//! `grep`: prints matching lines.
//!
//! Models GNU grep and BusyBox, with the commonly used flags.

use super::{Args, Call, ToolResult};
use crate::files::walk;
use crate::regex::Regex;

/// Implements `grep [-ivcnowxqlLrsE] [-e PATTERN] [-m N] [-A N] [-B N] PATTERN [FILE]...`.
pub fn grep(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "eABCmf");
    let mut operands = args.operands.clone();
    let regex = match pattern(call.name, &args, &mut operands) {
        Ok(regex) => regex,
        Err(reason) => return call.fail(2, reason),
    };
    let found_files =
        if args.has('r') || args.has('R') { expand_dirs(call, &operands) } else { Vec::new() };
    let names: Vec<&str> = match found_files.is_empty() {
        true => operands,
        false => found_files.iter().map(String::as_str).collect(),
    };
    let needs_eof = args.has('c') || args.has('l') || args.has('L');
    let (texts, all_read) = call.file_contents(&names, !needs_eof)?;
    let number = |letter: char| args.value(letter).and_then(|n| n.parse::<usize>().ok());
    let around = number('C').unwrap_or(0);
    let context = (number('B').unwrap_or(around), number('A').unwrap_or(around));
    let hits_max = number('m').unwrap_or(usize::MAX);
    let has_names = (names.len() > 1 || args.has('H')) && !args.has('h');
    let mut found_any = false;
    for (name, text) in &texts {
        let label = if has_names { name.as_str() } else { "" };
        let lines: Vec<&str> = text.lines().collect();
        let is_selected = |line: &&str| {
            let found = match args.has('w') {
                true => matches_whole_word(&regex, line),
                false => regex.is_match(line),
            };
            found != args.has('v')
        };
        let hits = (0..lines.len()).filter(|at| is_selected(&lines[*at]));
        let hits: Vec<usize> = hits.take(hits_max).collect();
        found_any |= !hits.is_empty();
        call.is_done_reading |= !hits.is_empty() && (args.has('q') || hits.len() >= hits_max);
        match () {
            () if args.has('q') => {}
            () if args.has('l') || args.has('L') => {
                if hits.is_empty() == args.has('L') {
                    let name = if name.is_empty() { "(standard input)" } else { name };
                    call.print(format!("{name}\n"));
                }
            }
            () if args.has('c') => {
                let separator = if label.is_empty() { "" } else { ":" };
                call.print(format!("{label}{separator}{}\n", hits.len()));
            }
            () => call.print(format_matches(&args, &regex, label, &lines, &hits, context)),
        }
    }
    Ok(if all_read || args.has('q') && found_any { i32::from(!found_any) } else { 2 })
}

/// Formats the matching lines with their context.
fn format_matches(
    args: &Args<'_>,
    regex: &Regex,
    label: &str,
    lines: &[&str],
    hits: &[usize],
    (before, after): (usize, usize),
) -> String {
    let mut out = String::new();
    let (mut last, mut next) = (None, 0);
    for (at, line) in lines.iter().enumerate() {
        while hits.get(next).is_some_and(|hit| hit.saturating_add(after) < at) {
            next += 1;
        }
        if hits.get(next).is_none_or(|hit| *hit > at.saturating_add(before)) {
            continue;
        }
        // `--` separates groups of lines that are not adjacent.
        if before.max(after) > 0 && last.replace(at).is_some_and(|last| last + 1 < at) {
            out.push_str("--\n");
        }
        let mark = if hits.binary_search(&at).is_ok() { ':' } else { '-' };
        let mut start = String::new();
        if !label.is_empty() {
            start = format!("{label}{mark}");
        }
        if args.has('n') {
            start += &format!("{}{mark}", at + 1);
        }
        match args.has('o') {
            true => {
                matches(regex, line).iter().for_each(|it| out.push_str(&format!("{start}{it}\n")))
            }
            false => out.push_str(&format!("{start}{line}\n")),
        }
    }
    out
}

/// Replaces each directory in `names` with the files under it, recursively.
fn expand_dirs(call: &Call<'_>, names: &[&str]) -> Vec<String> {
    let names = if names.is_empty() { &["."][..] } else { names };
    let mut all = Vec::new();
    for name in names {
        let path = call.path(name);
        if call.world.entry(&path).is_ok_and(|entry| entry.is_dir()) {
            let files = walk(&*call.world, &path).into_iter().filter(|(_, entry)| !entry.is_dir());
            all.extend(files.map(|(path, _)| format!("{}/{path}", name.trim_end_matches('/'))));
        } else {
            all.push((*name).to_owned());
        }
    }
    all
}

/// Compiles the patterns given by `-e`, or else removes and compiles the first operand.
fn pattern(
    program: &str,
    args: &Args<'_>,
    operands: &mut Vec<&str>,
) -> Result<Regex, &'static str> {
    let given: Vec<&str> = args.values('e');
    let patterns = match given.is_empty() {
        false => given,
        true if operands.is_empty() => {
            return Err("usage: grep [OPTION]... PATTERNS [FILE]...\nTry 'grep --help' for more \
                        information.");
        }
        true => operands.remove(0).split('\n').collect(),
    };
    let is_fixed = args.has('F') || program == "fgrep";
    let extended = args.has('E') || args.has('P') || is_fixed || program == "egrep";
    let one = |pattern: &&str| match is_fixed {
        true => regex_lite::escape(pattern),
        false => (*pattern).to_owned(),
    };
    let separator = if extended { "|" } else { "\\|" };
    let source = patterns.iter().map(one).collect::<Vec<String>>().join(separator);
    let source = match (args.has('x'), extended) {
        (true, true) => format!("^({source})$"),
        (true, false) => format!("^\\({source}\\)$"),
        _ => source,
    };
    Regex::new(&source, extended, args.has('i')).ok_or("Invalid regular expression")
}

/// Returns all non-empty matches in a line.
fn matches<'a>(regex: &Regex, line: &'a str) -> Vec<&'a str> {
    let (mut parts, mut from) = (Vec::new(), 0);
    while let Some(range) = regex.find(line, from).and_then(|groups| groups[0].clone()) {
        from = range.end.max(from + 1);
        if !range.is_empty() {
            parts.push(&line[range]);
        }
        while from < line.len() && !line.is_char_boundary(from) {
            from += 1;
        }
        if from > line.len() {
            break;
        }
    }
    parts
}

fn matches_whole_word(regex: &Regex, line: &str) -> bool {
    let is_word_char = |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() || c == '_');
    let Some(range) = regex.find(line, 0).and_then(|groups| groups[0].clone()) else {
        return false;
    };
    !is_word_char(line[..range.start].chars().next_back())
        && !is_word_char(line[range.end..].chars().next())
}
