//! Parses a command line against a program's [support table](orrery_sim::support).

use super::{Arg, Args, Parser, Style};
use orrery_sim::support::{Arity, Support, Table};
use orrery_sim::{Printout, declined};

/// The exit code of a program that was given a flag that is not simulated.
const NOT_SIMULATED: i32 = 2;

/// A refused command line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FlagError {
    /// The text for stderr, without a final newline.
    pub message: Printout,
    pub code: i32,
}

/// The flags of a program.
#[derive(Clone, Copy, Debug)]
pub struct Flags<'t> {
    /// The command as messages name it, such as `kubeadm init`.
    pub program: &'t str,
    /// The tables, most specific first: a subcommand's, then the global one.
    pub tables: &'t [Table],
    pub style: Style,
    /// Whether the first operand ends the flags, as in `xargs CMD ARGS`.
    pub stops_at_operand: bool,
}

impl<'t> Flags<'t> {
    pub const fn new(program: &'t str, tables: &'t [Table], style: Style) -> Self {
        Self { program, tables, style, stops_at_operand: false }
    }

    /// Parses `args`, and gives each flag the first of its names.
    ///
    /// Fails at a flag that is unknown, lacks its value or is not simulated.
    pub fn parse<'a>(self, args: &[&'a str]) -> Result<Args<'a>, FlagError> {
        let mut parser = Parser::from_vec(args.to_vec(), self.style);
        let mut parsed = Args::default();
        while let Some(arg) = parser.next() {
            let (name, is_long) = match arg {
                Arg::Short(name) => (name, false),
                Arg::Long(name) => (name, true),
                Arg::Operand(operand) => {
                    parsed.operands.push(operand);
                    parser.operands_only |= self.stops_at_operand;
                    continue;
                }
            };
            let entry = self.tables.iter().find_map(|table| table.get(name));
            let entry = entry.ok_or_else(|| self.unknown(name, is_long))?;
            let program = self.program;
            let typed = || self.spell(name, is_long);
            if entry.support == Support::NotSimulated {
                let message = declined!("{program}: {} is not simulated", typed());
                return Err(FlagError { message, code: NOT_SIMULATED });
            }
            let value = match entry.arity {
                Arity::Value => parser.value().ok_or_else(|| self.missing_value(name, is_long))?,
                Arity::Switch if !is_long => "",
                Arity::Switch | Arity::Attached => parser.attached_value().unwrap_or_default(),
            };
            let is_prefix = entry.name().ends_with('*');
            parsed.flags.push((if is_prefix { name } else { entry.name() }, value));
        }
        Ok(parsed)
    }

    /// Returns a flag with its dashes.
    fn spell(self, name: &str, is_long: bool) -> String {
        format!("{}{name}", if is_long && self.style != Style::LongOnly { "--" } else { "-" })
    }

    /// Returns the real program's error for an unknown flag, by default getopt's or pflag's.
    fn unknown(self, name: &str, is_long: bool) -> FlagError {
        let line = |keyword| self.tables.iter().find_map(|table| table.line(keyword));
        let line = line("unknown-short").filter(|_| !is_long).or_else(|| line("unknown"));
        let (code, text) = line.map_or(("1", ""), |it| it.split_once(' ').unwrap_or((it, "")));
        let text = match (text, self.style, is_long) {
            ("", Style::Pflag, true) => "unknown flag: %s",
            ("", Style::Pflag, false) => "unknown shorthand flag: '%n' in %s",
            ("", _, true) => "%p: unrecognized option '%s'",
            ("", _, false) => "%p: invalid option -- '%n'",
            (text, ..) => text,
        };
        let text = text.replace("\\n", "\n").replace("%p", self.program).replace("%n", name);
        let message = text.replace("%s", &self.spell(name, is_long));
        FlagError { message: message.into(), code: code.parse().unwrap_or(1) }
    }

    fn missing_value(self, name: &str, is_long: bool) -> FlagError {
        let program = self.program;
        let typed = self.spell(name, is_long);
        let message = match (self.style, is_long) {
            (Style::Pflag, _) => format!("flag needs an argument: {typed}"),
            (_, true) => format!("{program}: option '{typed}' requires an argument"),
            (_, false) => format!("{program}: option requires an argument -- '{name}'"),
        };
        FlagError { message: message.into(), ..self.unknown(name, is_long) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "[tool]\nunknown 3\nhonored n|lines= i|in-place? q\nunsimulated z|zero\n";

    fn parse(line: &str) -> Result<Args<'_>, (i32, Printout)> {
        let tables = [Table::of(FILE, "tool")];
        let args = line.split(' ').collect::<Vec<_>>();
        Flags::new("tool", &tables, Style::Gnu).parse(&args).map_err(|it| (it.code, it.message))
    }

    #[test]
    fn flags_get_their_first_name_and_their_value() {
        let args = parse("-qn2 a --lines 3 -i.bak --in-place b").unwrap();
        assert_eq!(args.flags, [("q", ""), ("n", "2"), ("n", "3"), ("i", ".bak"), ("i", "")]);
        assert_eq!(args.operands, ["a", "b"]);
    }

    #[test]
    fn no_flag_is_dropped() {
        for (line, code, message) in [
            ("--zero", 2, orrery_sim::declined!("tool: --zero is not simulated")),
            ("-qy", 3, "tool: invalid option -- 'y'".into()),
            ("--why", 3, "tool: unrecognized option '--why'".into()),
            ("-n", 3, "tool: option requires an argument -- 'n'".into()),
        ] {
            assert_eq!(parse(line), Err((code, message)));
        }
    }
}
