//! `test`, `[` and `expr`: conditional and arithmetic expressions.
//!
//! Models POSIX test(1) and expr(1), plus pattern matching from bash's `[[`.

use super::{Call, ToolResult};
use crate::files::read_link;
use crate::glob;
use crate::regex::Regex;
use orrery_api::Str;

/// Implements `test EXPRESSION`, `[ EXPRESSION ]` and `[[ EXPRESSION ]]`.
pub(super) fn test(call: &mut Call<'_>) -> ToolResult {
    let args: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let closing = match call.name {
        "[" => Some("]"),
        "[[" => Some("]]"),
        _ => None,
    };
    let args = match (closing, args.split_last()) {
        (None, _) => &args[..],
        (Some(mark), Some((last, rest))) if *last == mark => rest,
        (Some(mark), _) => return call.fail(2, format!("missing `{mark}'")),
    };
    // The shell has already split `[[` into single tests.
    let is_double = call.name == "[[";
    match if is_double {
        eval_primary(call, args)
    } else {
        eval_expression(call, args, &["-o", "-a"])
    } {
        Ok(holds) => Ok(i32::from(!holds)),
        Err(reason) => call.fail(2, &reason),
    }
}

/// Evaluates operands joined by `connectives`, which are ordered from the lowest precedence.
fn eval_expression(
    call: &Call<'_>,
    mut args: &[&str],
    connectives: &[&str],
) -> Result<bool, String> {
    let Some((operator, tighter)) = connectives.split_first() else {
        let negations = args.iter().take_while(|arg| **arg == "!").count();
        let negations = if negations == args.len() { 0 } else { negations };
        return Ok(eval_primary(call, &args[negations..])? == negations.is_multiple_of(2));
    };
    let is_or = *operator == "-o";
    // Three arguments are always one binary expression.
    while args.len() > 3
        && let Some(at @ 1..) = args.iter().position(|arg| arg == operator)
    {
        if eval_expression(call, &args[..at], tighter)? == is_or {
            return Ok(is_or);
        }
        args = &args[at + 1..];
    }
    eval_expression(call, args, tighter)
}

fn eval_primary(call: &Call<'_>, args: &[&str]) -> Result<bool, String> {
    match args {
        [] => Ok(false),
        [text] => Ok(!text.is_empty()),
        [flag, operand] if flag.starts_with('-') && flag.len() == 2 => {
            eval_unary(call, flag, operand)
        }
        [left, operator, right] => eval_binary(call, left, operator, right),
        [left, ..] => Err(format!("{left}: unexpected operator")),
    }
}

fn eval_unary(call: &Call<'_>, flag: &str, operand: &str) -> Result<bool, String> {
    let entry = || call.entry(operand, true).ok();
    let env = call.world.process_env();
    let may = |bit: u16| {
        entry().is_some_and(|entry| {
            // Even root cannot execute a file that has no execute bit.
            let lacks_execute_bit = bit == 1 && entry.mode & 0o111 == 0;
            !lacks_execute_bit && entry.allows((env.uid, env.gid), &env.groups, bit)
        })
    };
    Ok(match flag {
        "-n" => !operand.is_empty(),
        "-z" => operand.is_empty(),
        "-e" | "-a" => entry().is_some() || operand == "/dev/null",
        "-f" => entry().is_some_and(|entry| !entry.is_dir()),
        "-d" => entry().is_some_and(|entry| entry.is_dir()),
        "-s" => entry().is_some_and(|entry| entry.size() > 0),
        "-L" | "-h" => read_link(&*call.world, &call.path(operand)).is_some(),
        "-r" => may(4),
        "-w" => may(2),
        "-x" => may(1),
        "-t" => env.has_terminal,
        "-p" | "-S" | "-b" | "-c" => false,
        "-v" => call.shell.is_set(operand),
        flag => return Err(format!("{flag}: unary operator expected")),
    })
}

fn eval_binary(call: &Call<'_>, left: &str, operator: &str, right: &str) -> Result<bool, String> {
    let is_double = call.name == "[[";
    let number = |text: &str| {
        let read = text.trim().parse::<i64>();
        read.map_err(|_| match call.is_busybox() {
            true => format!("{text}: bad number"),
            false => format!("{text}: integer expression expected"),
        })
    };
    let numbers = || Ok::<_, String>((number(left)?, number(right)?));
    let mtime = |name: &str| call.world.entry(&call.path(name)).map(|entry| entry.modified).ok();
    Ok(match operator {
        "=" | "==" if is_double => glob::matches_text(right, left),
        "!=" if is_double => !glob::matches_text(right, left),
        "=" | "==" => left == right,
        "!=" => left != right,
        "-a" => !left.is_empty() && !right.is_empty(),
        "-o" => !left.is_empty() || !right.is_empty(),
        "<" => left < right,
        ">" => left > right,
        "-nt" => mtime(left) > mtime(right),
        "-ot" => mtime(left) < mtime(right),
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
pub(super) fn expr(call: &mut Call<'_>) -> ToolResult {
    let args: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let value = match &args[..] {
        ["length", text] => text.chars().count().to_string(),
        ["substr", text, from, len] => {
            let from = from.parse().unwrap_or(1_usize);
            let len = len.parse().unwrap_or(0);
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
            let mut vars = NoVariables;
            match crate::shell::arithmetic::evaluate(&text, &mut vars) {
                Ok(value) => value.to_string(),
                Err(_) if args.len() == 1 => args[0].to_owned(),
                Err(reason) => {
                    return call
                        .fail(2, reason.map(|it| it.trim_start_matches("arithmetic ").into()));
                }
            }
        }
    };
    let code = i32::from(value.is_empty() || value == "0");
    call.print(value + "\n");
    Ok(code)
}

/// An empty variable scope for evaluating `expr` arithmetic.
struct NoVariables;

impl crate::shell::arithmetic::Variables for NoVariables {
    fn get(&self, _: &str) -> String {
        String::new()
    }

    fn put(&mut self, _: &str, _: i64) {}
}
