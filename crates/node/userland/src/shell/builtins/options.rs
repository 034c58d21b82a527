//! The flags of the builtins and the options of the shell, checked against `builtins.support`.

use crate::getopt::{Args, Flags, Style};
use crate::shell::{Dialect, Shell};
use orrery_api::Str;
use orrery_sim::support::{Support, Table};
use orrery_sim::{Printout, declined};

const SUPPORT: &str = include_str!("builtins.support");

/// Returns the message for a flag that the shell does not know.
fn invalid(flag: &str, dialect: Dialect) -> String {
    match dialect {
        Dialect::Ash => format!("illegal option {flag}"),
        Dialect::Dash => format!("Illegal option {flag}"),
        _ => format!("{flag}: invalid option"),
    }
}

/// Parses the arguments of a builtin. One without a table gets only operands.
pub(super) fn parse<'a>(
    name: &str,
    args: &'a [Str],
    dialect: Dialect,
) -> Result<Args<'a>, Printout> {
    let operands: Vec<&str> = args.iter().map(Str::as_str).collect();
    let has_flags = name != "set" && args.first().is_some_and(|first| first.starts_with('-'));
    let Some(table) = has_flags.then(|| Table::find(SUPPORT, name)).flatten() else {
        return Ok(Args { flags: Vec::new(), operands });
    };
    let tables = [table];
    let flags = Flags { stops_at_operand: true, ..Flags::new(name, &tables, Style::Gnu) };
    let unknown = |letter: &str| format!("{name}: {}", invalid(&format!("-{letter}"), dialect));
    let parsed = flags.parse(&operands).map_err(|error| {
        let letter = error.message.as_str().split_once("invalid option -- ");
        letter
            .map_or_else(|| error.message.clone(), |(_, it)| unknown(it.trim_matches('\'')).into())
    })?;
    let is_posix = |flag: &str| dialect != Dialect::Dash || name != "read" || "pr".contains(flag);
    match parsed.flags.iter().find(|(flag, _)| !is_posix(flag)) {
        Some((flag, _)) => Err(unknown(flag).into()),
        None => Ok(parsed),
    }
}

impl Shell {
    /// Applies the leading options of `set` or of a new shell. Returns those of the letters `own`
    /// that are given, and the arguments after the options.
    pub fn set_options<'a>(
        &mut self,
        mut args: &'a [Str],
        own: &str,
    ) -> Result<(String, &'a [Str]), Printout> {
        let mut given = String::new();
        while let [arg, rest @ ..] = args
            && let Some(letters) = arg.strip_prefix(['-', '+'])
        {
            args = rest;
            match letters {
                "" | "-" => break,
                "-login" | "-norc" | "-noprofile" => continue,
                _ if letters.starts_with('-') => {
                    return Err(declined!("{arg} is not simulated"));
                }
                _ => {}
            }
            for letter in letters.matches(|_| true) {
                if own.contains(letter) {
                    given += letter;
                    continue;
                }
                let name = if letter == "o" {
                    args.split_off_first().map(Str::as_str)
                } else {
                    Some(letter)
                };
                self.set_option(
                    name.ok_or(declined!("listing the options is not simulated"))?,
                    arg.starts_with('-'),
                )?;
            }
        }
        Ok((given, args))
    }

    fn set_option(&mut self, name: &str, is_on: bool) -> Result<(), Printout> {
        let flag = format!("-{}{name}", if name.len() > 1 { "o " } else { "" });
        let entry =
            Table::of(SUPPORT, "set").get(name).ok_or_else(|| invalid(&flag, self.dialect))?;
        match entry.name() {
            "a" => self.options.allexport = is_on,
            "e" => self.options.errexit = is_on,
            "f" => self.options.noglob = is_on,
            "u" => self.options.nounset = is_on,
            "x" => self.options.xtrace = is_on,
            "pipefail" => self.options.pipefail = is_on,
            _ if is_on && entry.support == Support::NotSimulated => {
                return Err(declined!("{flag} is not simulated"));
            }
            _ => {}
        }
        Ok(())
    }

    /// Implements `shopt -s|-u OPTION...`.
    pub(super) fn shopt(&mut self, args: &Args<'_>) -> Result<(), Printout> {
        if !args.has("s|u") {
            return Err(declined!("listing the options is not simulated"));
        }
        for name in &args.operands {
            match Table::of(SUPPORT, "shopt").support(name) {
                Some(Support::Honored) => self.options.nullglob = args.has('s'),
                Some(Support::Harmless) => {}
                _ => return Err(declined!("{name} is not simulated")),
            }
        }
        Ok(())
    }
}
