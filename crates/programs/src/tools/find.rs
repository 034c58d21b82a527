//! `find`: searches directory trees.
//!
//! Models findutils and BusyBox, with the commonly used tests.

use super::{Call, ToolResult};
use crate::files::{Entry, FileKind, walk};
use crate::glob;
use orrery_api::Str;

/// Implements `find [DIR]... [-name PATTERN] [-iname PATTERN] [-path PATTERN] [-type f|d|l]
/// [-maxdepth N] [-mindepth N] [-empty] [-print]`. `!` or `-not` negates the next test.
pub fn find(call: &mut Call<'_>) -> ToolResult {
    let end =
        call.args.iter().position(|arg| arg.starts_with(['-', '!'])).unwrap_or(call.args.len());
    let (starts, tests) = call.args.split_at(end);
    let tests = match parse_tests(tests) {
        Ok(tests) => tests,
        Err(reason) => return call.fail(1, &reason),
    };
    let cwd = [Str::new_static(".")];
    let starts = if starts.is_empty() { &cwd[..] } else { starts };
    let mut code = 0;
    for start in starts {
        let path = call.path(start);
        let entry = match call.world.entry(&path) {
            Ok(entry) => entry,
            Err(error) => {
                let name = if call.is_busybox() { start.to_string() } else { format!("'{start}'") };
                call.print_error(&format!("{name}: {}", error.message()));
                code = 1;
                continue;
            }
        };
        let slash = if start.ends_with('/') { "" } else { "/" };
        let descendants = walk(&*call.world, &path).into_iter();
        let descendants = descendants.map(|(path, entry)| {
            let depth = path.matches('/').count() + 1;
            (format!("{start}{slash}{path}"), entry, depth)
        });
        let all = std::iter::once((start.to_string(), entry, 0)).chain(descendants);
        let is_match = |(path, entry, depth): &(String, Entry, usize)| {
            tests.iter().all(|test| test.matches(path, entry, *depth, &*call.world))
        };
        let lines: String = all.filter(is_match).map(|(path, ..)| path + "\n").collect();
        call.print(lines);
    }
    Ok(code)
}

enum Test {
    Name(String, bool),
    Path(String),
    Type(char),
    MaxDepth(usize),
    MinDepth(usize),
    Empty,
    Not(Box<Test>),
}

fn parse_tests(args: &[Str]) -> Result<Vec<Test>, String> {
    let (mut tests, mut rest, mut is_negated) = (Vec::new(), args.iter(), false);
    while let Some(flag) = rest.next() {
        let mut value = || {
            rest.next().map(Str::to_string).ok_or_else(|| format!("missing argument to `{flag}'"))
        };
        let number = |text: String| {
            text.parse()
                .map_err(|_| format!("Expected a positive decimal integer argument to {flag}"))
        };
        let test = match flag.as_str() {
            "-name" => Test::Name(value()?, false),
            "-iname" => Test::Name(value()?.to_lowercase(), true),
            "-path" => Test::Path(value()?),
            "-type" => Test::Type(value()?.chars().next().unwrap_or('f')),
            "-maxdepth" => Test::MaxDepth(number(value()?)?),
            "-mindepth" => Test::MinDepth(number(value()?)?),
            "-empty" => Test::Empty,
            "-print" => continue,
            "!" | "-not" => {
                is_negated = !is_negated;
                continue;
            }
            _ => return Err(format!("unknown predicate `{flag}'")),
        };
        let was_negated = std::mem::take(&mut is_negated);
        tests.push(if was_negated { Test::Not(test.into()) } else { test });
    }
    Ok(tests)
}

impl Test {
    fn matches(&self, path: &str, entry: &Entry, depth: usize, world: &dyn crate::World) -> bool {
        let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or(path);
        match self {
            Self::Name(pattern, true) => glob::matches(pattern, &name.to_lowercase()),
            Self::Name(pattern, false) => glob::matches(pattern, name),
            Self::Path(pattern) => glob::matches_text(pattern, path),
            Self::Type(kind) => match entry.kind {
                FileKind::Dir => *kind == 'd',
                FileKind::Link(_) => *kind == 'l',
                _ => *kind == 'f',
            },
            Self::MaxDepth(max) => depth <= *max,
            Self::MinDepth(min) => depth >= *min,
            Self::Empty if entry.is_dir() => {
                world.list(path).is_ok_and(|children| children.is_empty())
            }
            Self::Empty => entry.size() == 0,
            Self::Not(test) => !test.matches(path, entry, depth, world),
        }
    }
}
