//! The one-liners that run: those that only print literals, sleep and exit, and the computation of
//! pi in the documentation of Jobs.
//!
//! Invariant: code runs only if every one of its statements is understood.

use super::launch::done;
use super::view::View;
use orrery_api::Str;
use orrery_sim::{Duration, declined};
use orrery_userland::shell::quote;
use orrery_userland::{ProgramState, Stream, World};

/// The time that Perl takes for many digits of pi.
const PI_TIME: Duration = Duration::from_secs(5);
const PI_DIGITS_MAX: usize = 5000;

/// Gives the value of one of the container's variables.
type Variables<'a> = &'a dyn Fn(&str) -> Option<Str>;

/// Runs the code of an interpreter, or returns `None` if it is not understood.
pub(crate) fn run(view: &mut View<'_>, interpreter: &str, code: &str) -> Option<ProgramState> {
    if interpreter != "perl" {
        let script = to_shell(interpreter, code, &|name| view.env_var(name).cloned())?;
        return Some(ProgramState::Exec(["sh", "-c", &script].map(Into::into).into()));
    }
    let digits: usize = argument(code.trim().strip_prefix("print ")?, &["bpi"])?.parse().ok()?;
    Some(match digits {
        0..200 => done(0, pi(digits) + "\n"),
        200..=PI_DIGITS_MAX => {
            view.print(Stream::Out, &(pi(digits) + "\n"));
            ProgramState::Running { end: Some((PI_TIME, 0)), on_term: None }
        }
        _ => done(
            1,
            declined!("simulation limit exceeded: more than {PI_DIGITS_MAX} digits of pi\n"),
        ),
    })
}

/// Returns the argument of a statement that calls one of these functions.
fn argument<'a>(statement: &'a str, functions: &[&str]) -> Option<&'a str> {
    let (function, rest) = statement.split_once('(')?;
    functions.contains(&function).then_some(rest.strip_suffix(')')?.trim())
}

/// Returns the text of a string literal without escapes.
fn literal(text: &str) -> Option<&str> {
    let mark = text.chars().next().filter(|mark| matches!(mark, '"' | '\''))?;
    text[1..].strip_suffix(mark).filter(|inner| !inner.contains([mark, '\\']))
}

/// Evaluates an exit code: a number, or Python's `int` of a literal or a variable.
fn number(expression: &str, variable: Variables<'_>) -> Option<u8> {
    let Some(inner) = argument(expression, &["int"]) else { return expression.parse().ok() };
    let Some(lookup) = argument(inner, &["os.environ.get", "os.getenv"]) else {
        return literal(inner).unwrap_or(inner).parse().ok();
    };
    let (name, default) = lookup.split_once(',').unwrap_or((lookup, ""));
    match variable(literal(name.trim())?) {
        Some(value) => value.parse().ok(),
        None => literal(default.trim()).unwrap_or(default.trim()).parse().ok(),
    }
}

/// Translates code into a shell script with the same effect.
fn to_shell(interpreter: &str, code: &str, variable: Variables<'_>) -> Option<String> {
    let (print, sleep, exit): (&[&str], &[&str], &[&str]) = match interpreter {
        "python" | "python3" => (&["print"], &["time.sleep"], &["exit", "sys.exit"]),
        "node" => (&["console.log"], &[], &["process.exit"]),
        _ => return None,
    };
    let is_number = |text: &&str| {
        text.parse::<u32>().is_ok() || text.replacen('.', "", 1).parse::<u32>().is_ok()
    };
    let mut script = String::new();
    let mut imported = vec!["console", "process"];
    for statement in code.split([';', '\n']).map(str::trim).filter(|it| !it.is_empty()) {
        if let Some(modules) = statement.strip_prefix("import ").filter(|_| !sleep.is_empty()) {
            for module in modules.split(',').map(str::trim) {
                imported.push(["os", "sys", "time"].into_iter().find(|it| *it == module)?);
            }
            continue;
        }
        let module = statement.split('(').next()?.split_once('.').map(|(module, _)| module);
        if module.is_some_and(|module| !imported.contains(&module)) {
            return None;
        }
        script += &if let Some(text) = argument(statement, print) {
            let text =
                text.strip_suffix("flush=True").map_or(text, |it| it.trim_end_matches([' ', ',']));
            format!("printf '%s\\n' {}\n", quote(literal(text)?))
        } else if let Some(seconds) = argument(statement, sleep) {
            format!("sleep {}\n", Some(seconds).filter(is_number)?)
        } else {
            format!("exit {}\n", number(argument(statement, exit)?, variable)?)
        };
    }
    Some(script)
}

/// Returns pi to `digits` significant digits, as the Job of the Kubernetes docs prints it. Models
/// Perl's `bpi`, using the spigot algorithm of Rabinowitz and Wagon.
fn pi(digits: usize) -> String {
    /// Extra digits computed, since a carry may still turn trailing nines into zeros.
    const HELD_MAX: usize = 20;
    let len = (digits + HELD_MAX) * 10 / 3 + 2;
    let mut remainders = vec![2_u64; len];
    let mut out: String = String::new();
    let mut nines: usize = 0;
    let mut held: Option<u64> = None;
    for _ in 0..digits + HELD_MAX {
        let mut carry = 0;
        for at in (1..len).rev() {
            let value = remainders[at] * 10 + carry * (at as u64 + 1);
            let divisor = 2 * at as u64 + 1;
            (remainders[at], carry) = (value % divisor, value / divisor);
        }
        let value = remainders[0] * 10 + carry;
        remainders[0] = value % 10;
        let digit = value / 10;
        let mut release = |held: Option<u64>, add: u64, fill: char, nines: usize| {
            out.extend(held.map(|held| char::from(b'0' + ((held + add) % 10) as u8)));
            out.extend(std::iter::repeat_n(fill, nines));
        };
        match digit {
            9 => nines += 1,
            10 => {
                release(held, 1, '0', nines);
                (held, nines) = (Some(0), 0);
            }
            digit => {
                release(held, 0, '9', nines);
                (held, nines) = (Some(digit), 0);
            }
        }
    }
    let out: String = out.chars().take(digits).collect();
    if out.len() < 2 { out } else { format!("{}.{}", &out[..1], &out[1..]) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tutorial_computes_pi() {
        let known = "3.141592653589793238462643383279502884197169399375105820974944592307816406286";
        assert!(pi(2000).starts_with(known));
        assert_eq!(pi(2000).len(), 2001);
        // The Feynman point has six consecutive nines.
        assert!(pi(1000).contains("134999999837"));
        assert_eq!(pi(0), "");
    }

    #[test]
    fn only_code_that_is_wholly_understood_runs() {
        let variable = |name: &str| (name == "CODE").then(|| Str::from("4"));
        let to_shell = |interpreter, code| to_shell(interpreter, code, &variable);
        let with_default = "import os; exit(int(os.environ.get('OTHER', '3')))";
        assert_eq!(to_shell("python", with_default).unwrap(), "exit 3\n");
        let from_variable = "import os; exit(int(os.getenv('CODE')))";
        assert_eq!(to_shell("python", from_variable).unwrap(), "exit 4\n");
        let script =
            to_shell("python", "import sys, time; print('a b'); time.sleep(1.5); sys.exit(3)");
        assert_eq!(script.unwrap(), "printf '%s\\n' a\\ b\nsleep 1.5\nexit 3\n");
        assert_eq!(to_shell("node", "process.exit(1)").unwrap(), "exit 1\n");
        for code in [
            "print(1 + 1)",
            "print('a' + 'b')",
            "sys.exit(1)",
            "import numpy; exit(0)",
            "import sys\nif False:\n  sys.exit(1)",
            "import sys; sys.exit(0 if ok else 1)",
        ] {
            assert_eq!(to_shell("python", code), None, "{code}");
        }
    }
}
