//! Command-line flags: each command declares static flag tables, which drive both parsing and help.
//!
//! Models github.com/spf13/pflag, including its errors: `--name value`, `--name=value`, `-n value`,
//! `-nvalue`, `-n=value`, `-abc`, and `--`, which ends flag parsing.

use orrery_api::{parse_bool, parse_duration, quote};
use orrery_sim::{Duration, VecMap};

/// A flag definition.
#[derive(Clone, Copy, Debug)]
pub struct Flag {
    /// The long name, without `--`.
    pub name: &'static str,
    /// The shorthand letter.
    pub short: Option<char>,
    /// The value type.
    pub kind: FlagKind,
    /// The default value.
    pub default: &'static str,
    /// One-sentence help text.
    pub about: &'static str,
    /// The deprecation message, printed when the flag is used. Deprecated flags are hidden from
    /// help.
    pub deprecated: Option<&'static str>,
}

/// The type of a flag's value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FlagKind {
    /// A boolean: no value, `=true` or `=false`.
    Bool,
    /// A string.
    Text,
    /// A string that must follow `=`. The payload is the value of the bare flag (pflag's
    /// `NoOptDefVal`).
    Optional(&'static str),
    /// An integer.
    Int,
    /// A duration such as `1m30s`; empty means zero.
    Duration,
    /// Comma-separated strings; repeating the flag appends.
    List,
    /// One string per use; repeating the flag appends.
    Repeated,
}

/// The flag tables of one command.
pub type FlagTables = &'static [&'static [Flag]];

/// Parsed flag values.
#[derive(Clone, Debug)]
pub struct Flags {
    tables: FlagTables,
    /// The flags shared by all commands of the program.
    globals: &'static [Flag],
    given: VecMap<&'static str, Vec<String>>,
    /// The flags in command-line order, each as ` --name=value`.
    typed: String,
    /// Warnings for the deprecated flags that were used.
    deprecations: Vec<String>,
}

/// A parsed command line.
#[derive(Clone, Debug)]
pub struct ParsedArgs {
    pub flags: Flags,
    /// Positional arguments.
    pub args: Vec<String>,
    /// The number of positional arguments before `--`; `None` without `--`.
    pub args_before_dash: Option<usize>,
}

impl Flag {
    /// Defines a boolean flag that defaults to false.
    pub const fn switch(name: &'static str, about: &'static str) -> Self {
        Self { name, short: None, kind: FlagKind::Bool, default: "false", about, deprecated: None }
    }

    /// Defines a string flag that defaults to empty.
    pub const fn text(name: &'static str, about: &'static str) -> Self {
        Self { name, short: None, kind: FlagKind::Text, default: "", about, deprecated: None }
    }

    /// Defines an integer flag.
    pub const fn int(name: &'static str, default: &'static str, about: &'static str) -> Self {
        Self { name, short: None, kind: FlagKind::Int, default, about, deprecated: None }
    }

    /// Sets the shorthand letter.
    #[must_use]
    pub const fn short(self, letter: char) -> Self {
        Self { short: Some(letter), ..self }
    }

    /// Sets the value type.
    #[must_use]
    pub const fn kind(self, kind: FlagKind) -> Self {
        Self { kind, ..self }
    }

    /// Sets the default value.
    #[must_use]
    pub const fn default(self, default: &'static str) -> Self {
        Self { default, ..self }
    }

    /// Marks the flag as deprecated.
    #[must_use]
    pub const fn deprecated(self, reason: &'static str) -> Self {
        Self { deprecated: Some(reason), ..self }
    }

    /// Returns the value of the bare flag, or `None` if it requires a value.
    pub fn without_value(&self) -> Option<&'static str> {
        match self.kind {
            FlagKind::Bool => Some("true"),
            FlagKind::Optional(value) => Some(value),
            _ => None,
        }
    }

    /// Returns the flag's name as it appears in error messages.
    fn display_name(&self) -> String {
        match self.short {
            Some(letter) => format!("-{letter}, --{}", self.name),
            None => format!("--{}", self.name),
        }
    }

    /// Checks that `value` parses as this flag's type.
    fn check(&self, value: &str) -> Result<(), String> {
        match self.kind {
            FlagKind::Bool => parse_bool(value).map(drop),
            FlagKind::Int => parse_int(value).map(drop),
            FlagKind::Duration => parse_duration(value).map(drop),
            FlagKind::Text | FlagKind::Optional(_) | FlagKind::List | FlagKind::Repeated => Ok(()),
        }
        .map_err(|reason| {
            format!(
                "invalid argument {} for \"{}\" flag: {reason}",
                quote(value),
                self.display_name()
            )
        })
    }
}

/// Parses a command line against a command's `tables` and the program's `globals`.
pub fn parse_for(
    args: &[String],
    tables: FlagTables,
    globals: &'static [Flag],
) -> Result<ParsedArgs, String> {
    let mut parsed = ParsedArgs {
        flags: Flags {
            tables,
            globals,
            given: VecMap::new(),
            typed: String::new(),
            deprecations: Vec::new(),
        },
        args: Vec::new(),
        args_before_dash: None,
    };
    let mut rest = args.iter();
    while let Some(arg) = rest.next() {
        if arg == "--" {
            parsed.args_before_dash = Some(parsed.args.len());
            parsed.args.extend(rest.by_ref().cloned());
        } else if let Some(long) = arg.strip_prefix("--") {
            parsed.flags.parse_long(long, arg, &mut rest)?;
        } else if arg.len() > 1 && arg.starts_with('-') {
            parsed.flags.parse_shorthands(arg, &mut rest)?;
        } else {
            parsed.args.push(arg.clone());
        }
    }
    Ok(parsed)
}

type Rest<'a> = std::slice::Iter<'a, String>;

impl Flags {
    fn parse_long(&mut self, text: &str, arg: &str, rest: &mut Rest<'_>) -> Result<(), String> {
        if text.starts_with(['-', '=']) {
            return Err(format!("bad flag syntax: {arg}"));
        }
        let (name, value) = match text.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (text, None),
        };
        let flag = self.find(name).ok_or_else(|| format!("unknown flag: --{name}"))?;
        let value = match (value, flag.without_value()) {
            (Some(value), _) => value,
            (None, Some(value)) => value,
            (None, None) => {
                rest.next().ok_or_else(|| format!("flag needs an argument: --{name}"))?
            }
        };
        self.set_value(flag, value)
    }

    fn parse_shorthands(&mut self, arg: &str, rest: &mut Rest<'_>) -> Result<(), String> {
        let mut parse_shorthands = &arg[1..];
        while let Some(letter) = parse_shorthands.chars().next() {
            let suffix = &parse_shorthands[letter.len_utf8()..];
            let with_letter = |flag: &&Flag| flag.short == Some(letter);
            let flag = self.all().find(with_letter).ok_or_else(|| {
                format!("unknown shorthand flag: '{letter}' in -{parse_shorthands}")
            })?;
            if let Some(value) = suffix.strip_prefix('=').filter(|value| !value.is_empty()) {
                return self.set_value(flag, value);
            }
            if let Some(value) = flag.without_value() {
                self.set_value(flag, value)?;
                parse_shorthands = suffix;
                continue;
            }
            if !suffix.is_empty() {
                return self.set_value(flag, suffix);
            }
            let missing = || format!("flag needs an argument: '{letter}' in -{parse_shorthands}");
            return self.set_value(flag, rest.next().ok_or_else(missing)?);
        }
        Ok(())
    }

    fn all(&self) -> impl Iterator<Item = &'static Flag> + use<> {
        self.tables.iter().flat_map(|table| table.iter()).chain(self.globals)
    }

    fn find(&self, name: &str) -> Option<&'static Flag> {
        self.all().find(|flag| flag.name == name)
    }

    fn set_value(&mut self, flag: &'static Flag, value: &str) -> Result<(), String> {
        flag.check(value)?;
        if let Some(reason) = flag.deprecated {
            self.deprecations.push(format!("Flag --{} has been deprecated, {reason}", flag.name));
        }
        self.typed += &format!(" --{}={value}", flag.name);
        let values = self.given.entry(flag.name).or_default();
        match flag.kind {
            FlagKind::List if value.is_empty() => {}
            FlagKind::List => values.extend(value.split(',').map(str::to_owned)),
            FlagKind::Repeated => values.push(value.to_owned()),
            _ => *values = vec![value.to_owned()],
        }
        Ok(())
    }

    /// Returns the flags in command-line order, each as ` --name=value`.
    pub fn typed(&self) -> &str {
        &self.typed
    }

    /// Returns the warnings for the deprecated flags that were used.
    pub fn deprecations(&self) -> &[String] {
        &self.deprecations
    }

    /// Returns whether the flag was set on the command line.
    pub fn is_given(&self, name: &str) -> bool {
        self.given.contains_key(name)
    }

    /// Returns whether the command itself defines this flag, shadowing any global one.
    pub fn is_local(&self, name: &str) -> bool {
        self.tables.iter().flat_map(|table| table.iter()).any(|flag| flag.name == name)
    }

    /// Overrides a flag's value.
    pub fn put(&mut self, name: &'static str, value: String) {
        self.given.insert(name, vec![value]);
    }

    /// Returns the flag's last value, or its default.
    pub fn text(&self, name: &str) -> &str {
        let given = self.given.get(name).and_then(|values| values.last());
        match given {
            Some(value) => value,
            None => self.find(name).map_or("", |flag| flag.default),
        }
    }

    /// Returns a boolean flag's value; false if the command has no such flag.
    pub fn is_on(&self, name: &str) -> bool {
        parse_bool(self.text(name)).unwrap_or(false)
    }

    /// Returns an integer flag's value.
    pub fn int(&self, name: &str) -> i64 {
        parse_int(self.text(name)).unwrap_or(0)
    }

    /// Returns a duration flag's value; zero if it has neither a value nor a default.
    pub fn duration(&self, name: &str) -> Duration {
        parse_duration(self.text(name)).unwrap_or_default()
    }

    /// Returns all values passed to the flag.
    pub fn list(&self, name: &str) -> &[String] {
        self.given.get(name).map_or(&[], Vec::as_slice)
    }
}

/// Returns the indices of the positional arguments, as far as they can be determined before the
/// command is known. `takes_next` receives a flag and the number of positional arguments before it,
/// and returns whether the flag consumes the next argument. Models cobra's stripFlags.
pub fn positional_indices(args: &[String], takes_next: impl Fn(&str, usize) -> bool) -> Vec<usize> {
    let mut indices = Vec::new();
    let mut at = 0;
    while let Some(arg) = args.get(at).filter(|arg| *arg != "--") {
        if !arg.starts_with('-') || arg == "-" {
            indices.push(at);
        } else if takes_next(arg, indices.len()) {
            at += 1;
        }
        at += 1;
    }
    indices
}

fn parse_int(text: &str) -> Result<i64, String> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let is_number = !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit());
    let reason = if is_number { "value out of range" } else { "invalid syntax" };
    let parsed = text.parse().ok().filter(|_| is_number);
    parsed.ok_or_else(|| format!("strconv.ParseInt: parsing {}: {reason}", quote(text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLES: FlagTables = &[&[
        Flag::text("namespace", "").short('n'),
        Flag::switch("all-namespaces", "").short('A'),
        Flag::switch("watch", "").short('w'),
        Flag::text("filename", "").short('f').kind(FlagKind::List),
        Flag::text("dry-run", "").kind(FlagKind::Optional("unchanged")).default("none"),
        Flag::int("replicas", "-1", ""),
        Flag::text("timeout", "").kind(FlagKind::Duration).default("0s"),
    ]];

    fn split_args(line: &str) -> Vec<String> {
        line.split(' ').filter(|arg| !arg.is_empty()).map(str::to_owned).collect()
    }

    #[track_caller]
    fn check(line: &str, given: &[(&str, &[&str])], args: &[&str]) {
        let parsed = parse_for(&split_args(line), TABLES, &[])
            .unwrap_or_else(|error| panic!("{line}: {error}"));
        let found: Vec<_> =
            parsed.flags.given.iter().map(|(name, values)| (*name, values.clone())).collect();
        let given: Vec<_> = given
            .iter()
            .map(|(name, values)| (*name, values.iter().map(|v| v.to_string()).collect()))
            .collect();
        assert_eq!(found, given, "{line}");
        assert_eq!(parsed.args, args, "{line}");
    }

    #[track_caller]
    fn check_error(line: &str, error: &str) {
        assert_eq!(parse_for(&split_args(line), TABLES, &[]).unwrap_err(), error, "{line}");
    }

    #[test]
    fn all_flag_syntaxes_parse() {
        check("a --namespace x b", &[("namespace", &["x"])], &["a", "b"]);
        check("--namespace=x=y", &[("namespace", &["x=y"])], &[]);
        check("-n=x -nx -n x", &[("namespace", &["x"])], &[]);
        check("-Aw", &[("all-namespaces", &["true"]), ("watch", &["true"])], &[]);
        check(
            "-An kube-system",
            &[("all-namespaces", &["true"]), ("namespace", &["kube-system"])],
            &[],
        );
        check("-A=false - x", &[("all-namespaces", &["false"])], &["-", "x"]);
        check("-f a,b -f c", &[("filename", &["a", "b", "c"])], &[]);
        check("--dry-run x", &[("dry-run", &["unchanged"])], &["x"]);
        check("--dry-run=client", &[("dry-run", &["client"])], &[]);
        check("a -- -n x", &[], &["a", "-n", "x"]);
    }

    #[test]
    fn errors_match_pflag() {
        check_error("--namepsace=x", "unknown flag: --namepsace");
        check_error("-all-namespaces", "unknown shorthand flag: 'a' in -all-namespaces");
        check_error("-Ax", "unknown shorthand flag: 'x' in -x");
        check_error("--namespace", "flag needs an argument: --namespace");
        check_error("-n", "flag needs an argument: 'n' in -n");
        check_error("--=x", "bad flag syntax: --=x");
        check_error(
            "--replicas=two",
            "invalid argument \"two\" for \"--replicas\" flag: strconv.ParseInt: parsing \"two\": \
             invalid syntax",
        );
        check_error(
            "--watch=maybe",
            "invalid argument \"maybe\" for \"-w, --watch\" flag: strconv.ParseBool: parsing \
             \"maybe\": invalid syntax",
        );
        check_error(
            "--timeout=5",
            "invalid argument \"5\" for \"--timeout\" flag: time: missing unit in duration \"5\"",
        );
    }

    #[test]
    fn values_and_defaults() {
        let flags =
            parse_for(&split_args("--replicas=3 --timeout=1m1.5s -w"), TABLES, &[]).unwrap().flags;
        assert_eq!((flags.int("replicas"), flags.text("dry-run")), (3, "none"));
        assert_eq!(flags.duration("timeout"), Duration::from_millis(61_500));
        assert!(flags.is_on("watch") && !flags.is_on("all-namespaces") && !flags.is_on("other"));
        assert!(flags.is_given("watch") && !flags.is_given("dry-run"));
    }
}
