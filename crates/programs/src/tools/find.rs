//! `find`: searches directory trees.
//!
//! Models findutils and BusyBox, with the commonly used tests.

use super::{Call, Outcome};
use crate::files::{Entry, Kind, walk};
use crate::glob;
use orrery_api::Str;

/// Implements `find [DIR]... [-name PATTERN] [-iname PATTERN] [-path PATTERN] [-type f|d|l]
/// [-maxdepth N] [-mindepth N] [-empty] [-print]`.
pub fn find(call: &mut Call<'_>) -> Outcome {
    let end =
        call.args.iter().position(|arg| arg.starts_with(['-', '!'])).unwrap_or(call.args.len());
    let (starts, tests) = call.args.split_at(end);
    let tests = match read(tests) {
        Ok(tests) => tests,
        Err(why) => return call.fail(1, &why),
    };
    let here = [Str::new_static(".")];
    let starts = if starts.is_empty() { &here[..] } else { starts };
    let mut code = 0;
    for start in starts {
        let path = call.path(start);
        let entry = match call.world.entry(&path) {
            Ok(entry) => entry,
            Err(fault) => {
                let name = if call.is_busybox() { start.to_string() } else { format!("'{start}'") };
                call.complain(&format!("{name}: {}", fault.text()));
                code = 1;
                continue;
            }
        };
        let slash = if start.ends_with('/') { "" } else { "/" };
        let below = walk(&*call.world, &path).into_iter();
        let below = below.map(|(path, entry)| {
            let depth = path.matches('/').count() + 1;
            (format!("{start}{slash}{path}"), entry, depth)
        });
        let all = std::iter::once((start.to_string(), entry, 0)).chain(below);
        let is_meant = |(path, entry, depth): &(String, Entry, usize)| {
            tests.iter().all(|test| test.holds(path, entry, *depth, &*call.world))
        };
        let lines: String = all.filter(is_meant).map(|(path, ..)| path + "\n").collect();
        call.say(lines);
    }
    Ok(code)
}

enum Test {
    Name(String, bool),
    Path(String),
    Type(char),
    Deepest(usize),
    Highest(usize),
    Empty,
    Not(Box<Test>),
}

fn read(args: &[Str]) -> Result<Vec<Test>, String> {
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
            "-maxdepth" => Test::Deepest(number(value()?)?),
            "-mindepth" => Test::Highest(number(value()?)?),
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
    fn holds(&self, path: &str, entry: &Entry, depth: usize, world: &dyn crate::World) -> bool {
        let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or(path);
        match self {
            Self::Name(pattern, true) => glob::matches(pattern, &name.to_lowercase()),
            Self::Name(pattern, false) => glob::matches(pattern, name),
            Self::Path(pattern) => glob::matches_text(pattern, path),
            Self::Type(kind) => match entry.kind {
                Kind::Folder => *kind == 'd',
                Kind::Link(_) => *kind == 'l',
                _ => *kind == 'f',
            },
            Self::Deepest(most) => depth <= *most,
            Self::Highest(least) => depth >= *least,
            Self::Empty if entry.is_folder() => {
                world.list(path).is_ok_and(|inside| inside.is_empty())
            }
            Self::Empty => entry.size() == 0,
            Self::Not(test) => !test.holds(path, entry, depth, world),
        }
    }
}
