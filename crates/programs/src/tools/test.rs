//! `test`, `[` and `expr`: conditional and arithmetic expressions.
//!
//! Models POSIX test(1) and expr(1), plus `=~` and pattern matching from bash's `[[`.

use super::{Call, Outcome};
use crate::files::link_at;
use crate::glob;
use crate::regex::Regex;
use orrery_api::Str;

/// Implements `test EXPRESSION`, `[ EXPRESSION ]` and `[[ EXPRESSION ]]`.
pub fn test(call: &mut Call<'_>) -> Outcome {
    let args: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let closing = match call.name {
        "[" => Some("]"),
        "[[" => Some("]]"),
        _ => None,
    };
    let args = match (closing, args.split_last()) {
        (None, _) => &args[..],
        (Some(mark), Some((last, rest))) if *last == mark => rest,
        (Some(mark), _) => return call.fail(2, &format!("missing `{mark}'")),
    };
    match either(call, args) {
        Ok(holds) => Ok(i32::from(!holds)),
        Err(why) => call.fail(2, &why),
    }
}

fn either(call: &Call<'_>, args: &[&str]) -> Result<bool, String> {
    // For `test` and `[`, `-o` and `-a` are connectives only with more than three arguments.
    let parts = |args: &[&str], marks: [&str; 2]| {
        let at = args.iter().position(|arg| marks.contains(arg)).filter(|at| *at > 0)?;
        Some((at, args.len()))
    };
    if args.len() > 3 || call.name == "[[" {
        if let Some((at, _)) = parts(args, ["-o", "||"]) {
            return Ok(either(call, &args[..at])? || either(call, &args[at + 1..])?);
        }
        if let Some((at, _)) = parts(args, ["-a", "&&"]) {
            return Ok(either(call, &args[..at])? && either(call, &args[at + 1..])?);
        }
    }
    let negations = args.iter().take_while(|arg| **arg == "!").count();
    let negations = if negations == args.len() { 0 } else { negations };
    Ok(one(call, &args[negations..])? == negations.is_multiple_of(2))
}

fn one(call: &Call<'_>, args: &[&str]) -> Result<bool, String> {
    match args {
        [] => Ok(false),
        [text] => Ok(!text.is_empty()),
        [flag, of] if flag.starts_with('-') && flag.len() == 2 => alone(call, flag, of),
        [left, operator, right] => two(call, left, operator, right),
        [left, ..] => Err(format!("{left}: unexpected operator")),
    }
}

fn alone(call: &Call<'_>, flag: &str, of: &str) -> Result<bool, String> {
    let entry = || call.world.entry(&call.path(of)).ok();
    let place = call.world.place();
    let may = |bit: u16| {
        entry().is_some_and(|entry| {
            // Even root cannot execute a file that has no execute bit.
            let is_inert = bit == 1 && entry.mode & 0o111 == 0;
            !is_inert && entry.allows((place.user, place.group), &place.groups, bit)
        })
    };
    Ok(match flag {
        "-n" => !of.is_empty(),
        "-z" => of.is_empty(),
        "-e" | "-a" => entry().is_some() || of == "/dev/null",
        "-f" => entry().is_some_and(|entry| !entry.is_folder()),
        "-d" => entry().is_some_and(|entry| entry.is_folder()),
        "-s" => entry().is_some_and(|entry| entry.size() > 0),
        "-L" | "-h" => link_at(&*call.world, &call.path(of)).is_some(),
        "-r" => may(4),
        "-w" => may(2),
        "-x" => may(1),
        "-t" => place.has_terminal,
        "-p" | "-S" | "-b" | "-c" => false,
        "-v" => call.shell.is_set(of),
        flag => return Err(format!("{flag}: unary operator expected")),
    })
}

fn two(call: &Call<'_>, left: &str, operator: &str, right: &str) -> Result<bool, String> {
    let is_double = call.name == "[[";
    let number = |text: &str| {
        let read = text.trim().parse::<i64>();
        read.map_err(|_| match call.is_busybox() {
            true => format!("{text}: bad number"),
            false => format!("{text}: integer expression expected"),
        })
    };
    let numbers = || Ok::<_, String>((number(left)?, number(right)?));
    let changed = |name: &str| call.world.entry(&call.path(name)).map(|entry| entry.changed).ok();
    Ok(match operator {
        "=" | "==" if is_double => glob::matches_text(right, left),
        "!=" if is_double => !glob::matches_text(right, left),
        "=~" if is_double => Regex::new(right, true, false).is_some_and(|regex| regex.is_in(left)),
        "=" | "==" => left == right,
        "!=" => left != right,
        "<" => left < right,
        ">" => left > right,
        "-nt" => changed(left) > changed(right),
        "-ot" => changed(left) < changed(right),
        "-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge" => {
            let (left, right) = numbers()?;
            match operator {
                "-eq" => left == right,
                "-ne" => left != right,
                "-lt" => left < right,
                "-le" => left <= right,
                "-gt" => left > right,
                _ => left >= right,
            }
        }
        operator => return Err(format!("{operator}: binary operator expected")),
    })
}

/// Implements `expr`: `length`, `substr`, `:` and arithmetic with the usual precedence.
pub fn expr(call: &mut Call<'_>) -> Outcome {
    let args: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let value = match &args[..] {
        ["length", text] => text.chars().count().to_string(),
        ["substr", text, from, len] => {
            let (from, len) = (from.parse().unwrap_or(1_usize), len.parse().unwrap_or(0));
            text.chars().skip(from.saturating_sub(1)).take(len).collect()
        }
        [text, ":", pattern] => {
            let regex = Regex::new(&format!("^{pattern}"), false, false);
            let groups = regex.and_then(|regex| regex.find(text, 0)).unwrap_or_default();
            match (groups.get(1).cloned().flatten(), groups.first().cloned().flatten()) {
                (Some(group), _) => text[group].to_owned(),
                (None, Some(whole)) => text[whole].chars().count().to_string(),
                _ => "0".to_owned(),
            }
        }
        _ => {
            let text = args.join(" ").replace("\\*", "*");
            let compares = args.contains(&"=");
            let text = if compares { text.replace(" = ", " == ") } else { text };
            let mut nothing = Shellless;
            match crate::shell::sum::evaluate(&text, &mut nothing) {
                Ok(value) => value.to_string(),
                Err(_) if args.len() == 1 => args[0].to_owned(),
                Err(_) => return call.fail(2, "syntax error"),
            }
        }
    };
    let code = i32::from(value.is_empty() || value == "0");
    call.say(value + "\n");
    Ok(code)
}

/// An empty variable scope for evaluating `expr` arithmetic.
struct Shellless;

impl crate::shell::sum::Names for Shellless {
    fn get(&self, _: &str) -> String {
        String::new()
    }

    fn put(&mut self, _: &str, _: i64) {}
}
