//! `find`: searches directory trees.
//!
//! Models findutils and BusyBox.

use std::cmp::Ordering;

use super::{Call, ToolResult, options};
use crate::files::{Entry, FileKind, walk};
use crate::{glob, replace_bounded};
use orrery_api::Str;
use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::support::{Arity, Support};
use orrery_sim::{Printout, declined, wrap};

/// Implements `find [PATH]... [EXPRESSION]`.
pub(super) fn find(call: &mut Call<'_>) -> ToolResult {
    let args: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let end = args.iter().position(|arg| arg.starts_with(['-', '!', '('])).unwrap_or(args.len());
    let (starts, rest) = args.split_at(end);
    let mut search = Search { rest, depths: [0, usize::MAX], ..Search::default() };
    let expression = match search.alternatives() {
        Ok(_) if !search.rest.is_empty() => return call.fail(1, "you have too many ')'"),
        Ok(expression) if search.has_action => expression,
        Ok(expression) => Expression::All(vec![expression, Expression::Test("print", "")]),
        Err(reason) => return call.fail(1, &reason),
    };
    for start in if starts.is_empty() { &["."] } else { starts } {
        let path = call.path(start);
        let entry = match call.world.entry(&path) {
            Ok(entry) => entry,
            Err(error) => {
                let name = if call.is_busybox() { start.to_string() } else { format!("'{start}'") };
                call.print_fs_error(&name, error);
                search.code = 1;
                continue;
            }
        };
        let slash = if start.ends_with('/') { "" } else { "/" };
        let descendants = walk(&*call.world, &path).into_iter().map(|(path, entry)| {
            (format!("{start}{slash}{path}"), entry, path.matches('/').count() + 1)
        });
        let mut all: Vec<_> =
            [(start.to_string(), entry, 0)].into_iter().chain(descendants).collect();
        all.retain(|(.., depth)| (search.depths[0]..=search.depths[1]).contains(depth));
        // `-delete` visits the content of a directory first.
        if args.contains(&"-delete") {
            all.reverse();
        }
        for (path, entry, _) in all {
            if let Err(limit) = search.evaluate(&expression, &path, &entry, call) {
                return call.fail(1, limit.printout());
            }
        }
    }
    for (command, paths) in search.batches.iter().filter(|(_, paths)| !paths.is_empty()) {
        call.run_after(
            &command.iter().copied().chain(paths.iter().map(Str::as_str)).collect::<Vec<_>>(),
        );
    }
    Ok(search.code)
}

enum Expression<'a> {
    /// A test or an action, with its argument.
    Test(&'a str, &'a str),
    /// `-size`, `-mmin` or `-mtime`: the required order, the number and its unit.
    Compare(&'a str, Ordering, u64, u64),
    /// `-exec … ;`.
    Exec(&'a [&'a str]),
    /// `-exec … {} +`, with the index of its batch.
    Batch(usize),
    Not(Box<Self>),
    All(Vec<Self>),
    Any(Vec<Self>),
}

#[derive(Default)]
struct Search<'a> {
    /// The arguments that have not been parsed yet.
    rest: &'a [&'a str],
    depths: [usize; 2],
    has_action: bool,
    batches: Vec<(&'a [&'a str], Vec<Str>)>,
    budget: Budget,
    code: i32,
}

impl<'a> Search<'a> {
    fn eat(&mut self, words: &[&str]) -> bool {
        self.rest.first().is_some_and(|next| words.contains(next)) && self.take().is_some()
    }

    fn take(&mut self) -> Option<&'a str> {
        self.rest.split_off_first().copied()
    }

    fn alternatives(&mut self) -> Result<Expression<'a>, Printout> {
        let mut any = Vec::new();
        let mut all = Vec::new();
        while self.rest.first().is_some_and(|next| *next != ")") {
            if self.eat(&["-o", "-or"]) {
                any.push(Expression::All(std::mem::take(&mut all)));
            } else if !self.eat(&["-a", "-and"]) {
                all.push(self.operand()?);
            }
        }
        any.push(Expression::All(all));
        Ok(Expression::Any(any))
    }

    fn operand(&mut self) -> Result<Expression<'a>, Printout> {
        self.budget.enter()?;
        let operand = match self.take().ok_or("expected an expression")? {
            "!" | "-not" => Expression::Not(self.operand()?.into()),
            "(" => {
                let inner = self.alternatives()?;
                self.take().map(|_| inner).ok_or("invalid expression; expected a ')'")?
            }
            flag => self.test(flag)?,
        };
        self.budget.leave();
        Ok(operand)
    }

    fn test(&mut self, flag: &str) -> Result<Expression<'a>, Printout> {
        let name =
            flag.strip_prefix('-').ok_or(format!("paths must precede expression: `{flag}'"))?;
        let entry =
            options::table("find").get(name).ok_or(format!("unknown predicate `{flag}'"))?;
        if entry.support == Support::NotSimulated {
            return Err(declined!("{flag} is not simulated"));
        }
        let name = entry.name();
        let missing = format!("missing argument to `{flag}'");
        let value = if entry.arity == Arity::Value { self.take().ok_or(&missing)? } else { "" };
        let invalid = format!("invalid argument `{value}' to `{flag}'");
        self.has_action |= matches!(name, "print" | "print0" | "delete" | "exec");
        Ok(match name {
            "mindepth" | "maxdepth" => {
                self.depths[usize::from(name == "maxdepth")] = value.parse().or(Err(invalid))?;
                Expression::All(Vec::new())
            }
            "size" | "mmin" | "mtime" => {
                let digits = value.trim_matches(|c: char| !c.is_ascii_digit());
                let unit = match (name, value.chars().last().and_then(|it| "ckMG".find(it))) {
                    ("mmin", _) => 60,
                    ("mtime", _) => 86_400,
                    (_, power) => power.map_or(512, |power| 1 << (10 * power)),
                };
                let order = value.starts_with('+').cmp(&value.starts_with('-'));
                Expression::Compare(name, order, digits.parse().or(Err(invalid))?, unit)
            }
            "exec" => {
                let rest = self.rest;
                let is_end = |at: &usize| rest[*at] == ";" || rest[*at - 1..=*at] == ["{}", "+"];
                let end = (1..rest.len()).find(is_end).ok_or(missing)?;
                self.rest = &rest[end + 1..];
                if self
                    .rest
                    .first()
                    .is_some_and(|it| matches!(*it, "-print" | "-print0" | "-delete"))
                {
                    return Err(declined!("-exec as a test is not simulated"));
                }
                if rest[end] == ";" {
                    return Ok(Expression::Exec(&rest[..end]));
                }
                self.batches.push((&rest[..end - 1], Vec::new()));
                Expression::Batch(self.batches.len() - 1)
            }
            _ => Expression::Test(name, value),
        })
    }

    fn evaluate(
        &mut self,
        expression: &Expression<'_>,
        path: &str,
        entry: &Entry,
        call: &mut Call<'_>,
    ) -> Result<bool, Exceeded> {
        self.budget.step(8)?;
        let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or(path);
        Ok(match expression {
            Expression::Not(inner) => !self.evaluate(inner, path, entry, call)?,
            Expression::All(parts) | Expression::Any(parts) => {
                let decisive = matches!(expression, Expression::Any(_));
                for part in parts {
                    if self.evaluate(part, path, entry, call)? == decisive {
                        return Ok(decisive);
                    }
                }
                !decisive
            }
            Expression::Compare(name, order, count, unit) => {
                let age = call.world.now().as_secs().saturating_sub(entry.modified.as_secs());
                let value = if *name == "size" { entry.size().div_ceil(*unit) } else { age / unit };
                // `-mmin +N` also matches within the minute that follows N.
                value.cmp(count) == *order || *name == "mmin" && order.is_gt() && value == *count
            }
            Expression::Exec(command) => {
                let argv = command.iter().map(|arg| replace_bounded(arg, "{}", path));
                let argv = argv.collect::<Option<Vec<String>>>().ok_or(Exceeded::Bytes)?;
                self.budget.allocate(argv.iter().map(String::len).sum())?;
                call.run_after(&argv.iter().map(String::as_str).collect::<Vec<_>>());
                true
            }
            Expression::Batch(at) => {
                self.batches[*at].1.push(path.into());
                true
            }
            Expression::Test("name", pattern) => glob::matches_text(pattern, name),
            Expression::Test("iname", it) => {
                glob::matches_text(&it.to_lowercase(), &name.to_lowercase())
            }
            Expression::Test("path", pattern) => glob::matches_text(pattern, path),
            Expression::Test("type", letters) => letters.contains(match entry.kind {
                FileKind::Dir => 'd',
                FileKind::Link(_) => 'l',
                _ => 'f',
            }),
            Expression::Test("empty", _) if entry.is_dir() => {
                call.world.list(&call.path(path)).is_ok_and(|children| children.is_empty())
            }
            Expression::Test("empty", _) => entry.size() == 0,
            Expression::Test("delete", _) if path != "." => {
                let removed = call.world.remove(&call.path(path));
                if let Err(error) = removed {
                    call.print_error(wrap!(error, "cannot delete '{path}': {error}"));
                    self.code = 1;
                }
                removed.is_ok()
            }
            Expression::Test(action @ ("print" | "print0"), _) => {
                call.print(format!("{path}{}", if *action == "print" { '\n' } else { '\0' }));
                true
            }
            Expression::Test(..) => true,
        })
    }
}
