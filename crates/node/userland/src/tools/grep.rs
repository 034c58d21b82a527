//! `grep`: prints matching lines.
//!
//! Models GNU grep and BusyBox.

use std::cell::Cell;
use std::ops::Range;

use super::{Args, Call, ToolResult, lines};
use crate::files::{FileKind, walk};
use crate::glob;
use crate::regex::{Regex, Syntax};
use orrery_sim::budget::{Exceeded, STEPS_MAX};
use orrery_sim::{Printout, wrap};

/// Implements `grep [OPTION]... PATTERNS [FILE]...`.
pub(super) fn grep(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut operands = args.operands.clone();
    let matcher = match Matcher::new(call, &mut operands) {
        Ok(matcher) => matcher,
        Err(reason) => return call.fail(2, &reason),
    };
    let mut counts = [None; 4];
    for (count, letter) in counts.iter_mut().zip(['C', 'B', 'A', 'm']) {
        let Some(text) = args.value(letter) else { continue };
        *count = text.parse::<usize>().ok();
        if count.is_none() {
            return call.fail(2, format!("{text}: invalid context length argument"));
        }
    }
    let context = [counts[1], counts[2]].map(|count| count.or(counts[0]).unwrap_or(0));
    let hits_max = counts[3].unwrap_or(usize::MAX);
    let found_files = files(call, &operands);
    let names: Vec<&str> = found_files.iter().map(String::as_str).collect();
    if names.is_empty() && (args.has("r|R") || !operands.is_empty()) {
        return Ok(1);
    }
    let (texts, all_read) = call.file_contents(&names, !args.has("c|l|L"))?;
    if args.has('s') {
        call.output.clear();
    }
    let has_names = (names.len() > 1 || names != operands || args.has('H')) && !args.has('h');
    let mut found_any = false;
    let is_inverted = args.has('v');
    for (name, text) in &texts {
        let name = if name.is_empty() { "(standard input)" } else { name };
        let label = if has_names { name } else { "" };
        let lines: Vec<&str> = lines(text).collect();
        let hits = (0..lines.len()).filter(|at| matcher.is_match(lines[*at]) != is_inverted);
        let hits: Vec<usize> = hits.take(hits_max).collect();
        let has_context = context != [0, 0];
        let output = match () {
            () if args.has('q') => String::new(),
            () if args.has("l|L") && hits.is_empty() == args.has('L') => format!("{name}\n"),
            () if args.has("l|L") => String::new(),
            () if args.has('c') => {
                format!("{label}{}{}\n", if has_names { ":" } else { "" }, hits.len())
            }
            () => {
                call.print(if has_context && found_any && !hits.is_empty() { "--\n" } else { "" });
                format_matches(args, &matcher, label, &lines, &hits, context)
            }
        };
        if matcher.steps.get() > STEPS_MAX {
            return call.fail(2, Exceeded::Steps);
        }
        call.print(output);
        let has_enough = hits.len() >= hits_max
            && hits.last().is_none_or(|last| last.saturating_add(context[1]) < lines.len());
        found_any |= !hits.is_empty();
        call.is_done_reading |= has_enough || found_any && args.has('q');
    }
    Ok(if all_read || args.has('q') && found_any { i32::from(!found_any) } else { 2 })
}

/// Formats the matching lines with their context.
fn format_matches(
    args: &Args<'_>,
    matcher: &Matcher,
    label: &str,
    lines: &[&str],
    hits: &[usize],
    [before, after]: [usize; 2],
) -> String {
    let mut out = String::new();
    let mut last = None;
    let mut next = 0;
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
        if !args.has('o') {
            out.extend([&start, *line, "\n"]);
            continue;
        }
        for range in matcher.matches(line).filter(|range| !range.is_empty()) {
            out.extend([&start, &line[range], "\n"]);
        }
    }
    out
}

/// Returns the files to search: with `-r`, each directory stands for the files below it.
fn files(call: &Call<'_>, operands: &[&str]) -> Vec<String> {
    let args = call.options;
    let is_named = |flag: &str, name: &str| {
        args.values(flag).iter().any(|pattern| glob::matches_text(pattern, name))
    };
    let mut all = Vec::new();
    for name in if operands.is_empty() && args.has("r|R") { &[""] } else { operands } {
        let path = call.path(name);
        if !args.has("r|R") || !call.world.entry(&path).is_ok_and(|entry| entry.is_dir()) {
            all.push((*name).to_owned());
            continue;
        }
        let slash = if name.is_empty() || name.ends_with('/') { "" } else { "/" };
        for (inner, entry) in walk(&*call.world, &path) {
            let is_file = match entry.kind {
                FileKind::Link(_) if args.has('R') => {
                    call.world.entry(&format!("{path}/{inner}")).is_ok_and(|it| !it.is_dir())
                }
                FileKind::Link(_) | FileKind::Dir => false,
                _ => true,
            };
            if is_file && !inner.rsplit('/').skip(1).any(|dir| is_named("exclude-dir", dir)) {
                all.push(format!("{name}{slash}{inner}"));
            }
        }
    }
    all.retain(|path| {
        let name = path.rsplit('/').next().unwrap_or_default();
        (!args.has("include") || is_named("include", name)) && !is_named("exclude", name)
    });
    all
}

struct Matcher {
    /// `None` if there are no patterns, so that nothing matches.
    regex: Option<Regex>,
    matches_words: bool,
    /// The steps spent on searching lines for further matches.
    steps: Cell<u64>,
}

impl Matcher {
    /// Compiles the patterns of `-e` and `-f`, or else removes and compiles the first operand.
    fn new(call: &Call<'_>, operands: &mut Vec<&str>) -> Result<Self, Printout> {
        let args = call.options;
        let mut text: String = args.values('e').iter().map(|it| format!("{it}\n")).collect();
        for name in args.values('f') {
            let file = call.read(name).map_err(|error| wrap!(error, "{name}: {error}"))?;
            text.extend(lines(&file).flat_map(|line| [line, "\n"]));
        }
        if !args.has("e|f") {
            if operands.is_empty() {
                return Err("usage: grep [OPTION]... PATTERNS [FILE]...\nTry 'grep --help' for \
                            more information."
                    .into());
            }
            text = format!("{}\n", operands.remove(0));
        }
        let is_fixed = args.has('F') || call.name == "fgrep";
        let (syntax, [open, or, close]) = match () {
            () if args.has('P') || is_fixed => (Syntax::Perl, ["^(?:", "|", ")$"]),
            () if args.has('E') || call.name == "egrep" => (Syntax::Extended, ["^(", "|", ")$"]),
            () => (Syntax::Basic, [r"^\(", r"\|", r"\)$"]),
        };
        let one = |it: &str| if is_fixed { regex_lite::escape(it) } else { it.to_owned() };
        let source = lines(&text).map(one).collect::<Vec<_>>().join(or);
        let source = if args.has('x') { format!("{open}{source}{close}") } else { source };
        let regex = Regex::compile(&source, syntax, args.has('i'))?;
        Ok(Self {
            regex: (!text.is_empty()).then_some(regex),
            matches_words: args.has('w'),
            steps: Cell::new(0),
        })
    }

    fn matches<'a>(&'a self, line: &'a str) -> impl Iterator<Item = Range<usize>> {
        let is_word = |c: char| c.is_alphanumeric() || c == '_';
        let all = self.regex.iter().flat_map(move |regex| {
            regex.find_all_with_steps(line).map_while(move |(_, range, more)| {
                self.steps.update(|steps| steps + more);
                (self.steps.get() <= STEPS_MAX).then_some(range)
            })
        });
        all.filter(move |range| {
            !self.matches_words
                || !line[..range.start].ends_with(is_word)
                    && !line[range.end..].starts_with(is_word)
        })
    }

    fn is_match(&self, line: &str) -> bool {
        self.regex.as_ref().is_some_and(|regex| regex.is_match(line))
            && (!self.matches_words || self.matches(line).next().is_some())
    }
}
