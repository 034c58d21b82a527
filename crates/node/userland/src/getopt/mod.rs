//! Command-line flag parsing for every simulated program except kubectl and etcdctl.
//!
//! Models getopt_long(3), spf13/pflag and OpenSSL's option syntax. [`Parser`] yields one argument
//! at a time; [`Args`] collects them, and [`Flags`] checks them against a support table. kubectl
//! and etcdctl declare typed flags in `cli-runtime`.

mod checked;

pub use checked::{FlagError, Flags};

/// How a program spells its flags.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Style {
    /// `-ab`, `-n5`, `-n 5`, `--name=x`, `--name x`.
    Gnu,
    /// Like [`Style::Gnu`], and also `-o=json`.
    Pflag,
    /// Every flag is long, with one dash or two: `-name x`, `--name=x`.
    LongOnly,
}

/// One command-line argument. Flag names come without their dashes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arg<'a> {
    Short(&'a str),
    Long(&'a str),
    Operand(&'a str),
}

/// An iterator over flags and operands. After a flag, the caller takes its value if it has one.
pub struct Parser<'a> {
    args: Vec<&'a str>,
    /// Index of the next unread element of `args`.
    next: usize,
    style: Style,
    /// The unread letters of a group such as `-xeu`.
    letters: &'a str,
    /// The text after `=` in the current long flag.
    inline: Option<&'a str>,
    /// Set by `--`: everything that follows is an operand.
    operands_only: bool,
}

impl<'a> Parser<'a> {
    pub fn new<S: AsRef<str>>(args: &'a [S], style: Style) -> Self {
        Self::from_vec(args.iter().map(S::as_ref).collect(), style)
    }

    /// Creates a parser whose results outlive the list of arguments.
    pub fn from_vec(args: Vec<&'a str>, style: Style) -> Self {
        Self { args, next: 0, style, letters: "", inline: None, operands_only: false }
    }

    /// Takes the value that is in the same argument as the current flag.
    pub fn attached_value(&mut self) -> Option<&'a str> {
        match std::mem::take(&mut self.letters) {
            "" => self.inline.take(),
            rest if self.style == Style::Pflag => Some(rest.strip_prefix('=').unwrap_or(rest)),
            rest => Some(rest),
        }
    }

    /// Takes the value of the current flag: the attached one, or else the next argument.
    pub fn value(&mut self) -> Option<&'a str> {
        self.attached_value().or_else(|| {
            let value = self.remaining().first().copied()?;
            self.next += 1;
            Some(value)
        })
    }

    /// Returns whether the next argument is a flag. A negative number is not.
    fn is_flag_next(&self) -> bool {
        let name = self.remaining().first().and_then(|next| next.strip_prefix('-'));
        name.is_some_and(|name| name.starts_with(char::is_alphabetic))
    }

    /// Returns the arguments that have not been read yet.
    pub fn remaining(&self) -> &[&'a str] {
        &self.args[self.next..]
    }
}

impl<'a> Iterator for Parser<'a> {
    type Item = Arg<'a>;

    fn next(&mut self) -> Option<Arg<'a>> {
        self.inline = None;
        while self.letters.is_empty() {
            let arg = self.value()?;
            let flag = arg.strip_prefix('-').filter(|flag| !flag.is_empty() && !self.operands_only);
            let Some(flag) = flag else { return Some(Arg::Operand(arg)) };
            match flag.strip_prefix('-').or((self.style == Style::LongOnly).then_some(flag)) {
                Some("") => self.operands_only = true,
                Some(long) => {
                    let pair = long.split_once('=');
                    self.inline = pair.map(|(_, value)| value);
                    return Some(Arg::Long(pair.map_or(long, |(name, _)| name)));
                }
                None => self.letters = flag,
            }
        }
        let (letter, rest) = self.letters.split_at(self.letters.chars().next()?.len_utf8());
        self.letters = rest;
        Some(Arg::Short(letter))
    }
}

/// The flags of a program that take a value. Lists of names are separated by `|`.
#[derive(Clone, Copy, Debug)]
pub struct Syntax<'s> {
    pub style: Style,
    /// Flags with a value, attached or in the next argument. `*` stands for every flag that
    /// is not followed by another flag.
    pub valued: &'s str,
    /// The exceptions to `*`.
    pub switches: &'s str,
    /// Short flags whose value can only be attached, such as mysql's `-pSECRET`.
    pub attached: &'s str,
    /// Whether the first operand ends the flags, as in `docker run IMAGE ARGS`.
    pub stops_at_operand: bool,
}

impl<'s> Syntax<'s> {
    pub const fn new(style: Style, valued: &'s str) -> Self {
        Self { style, valued, switches: "", attached: "", stops_at_operand: false }
    }
}

/// Selects flags: a letter (`'q'`), or a list of names (`"q|quiet"`).
pub trait Names: Copy {
    fn matches(self, flag: &str) -> bool;
}

impl Names for char {
    fn matches(self, flag: &str) -> bool {
        flag.strip_prefix(self) == Some("")
    }
}

impl Names for &str {
    fn matches(self, flag: &str) -> bool {
        !flag.is_empty() && self.split('|').any(|name| name == flag)
    }
}

/// A parsed command line.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Args<'a> {
    /// Names and values in the order given. A flag without a value has `""`.
    pub flags: Vec<(&'a str, &'a str)>,
    pub operands: Vec<&'a str>,
}

impl<'a> Args<'a> {
    pub fn parse(args: &[&'a str], syntax: Syntax<'_>) -> Self {
        let mut parser = Parser::from_vec(args.to_vec(), syntax.style);
        let mut parsed = Self::default();
        while let Some(arg) = parser.next() {
            let (name, is_long) = match arg {
                Arg::Short(name) => (name, false),
                Arg::Long(name) => (name, true),
                Arg::Operand(operand) => {
                    parsed.operands.push(operand);
                    parser.operands_only |= syntax.stops_at_operand;
                    continue;
                }
            };
            let is_valued = match syntax.valued {
                "*" => !Names::matches(syntax.switches, name) && !parser.is_flag_next(),
                valued => Names::matches(valued, name),
            };
            let value = match is_valued {
                true => parser.value(),
                false if is_long || Names::matches(syntax.attached, name) => {
                    parser.attached_value()
                }
                false => None,
            };
            parsed.flags.push((name, value.unwrap_or_default()));
        }
        parsed
    }

    pub fn has(&self, names: impl Names) -> bool {
        self.value(names).is_some()
    }

    /// Returns the value of the last occurrence of a flag.
    pub fn value(&self, names: impl Names) -> Option<&'a str> {
        self.values(names).pop()
    }

    /// Returns the values of all occurrences of a flag.
    pub fn values(&self, names: impl Names) -> Vec<&'a str> {
        self.flags.iter().filter(|(flag, _)| names.matches(flag)).map(|(_, value)| *value).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(line: &str, syntax: Syntax<'_>, flags: &[(&str, &str)], operands: &[&str]) {
        let args = Args::parse(&line.split(' ').collect::<Vec<_>>(), syntax);
        assert_eq!((&args.flags[..], &args.operands[..]), (flags, operands));
    }

    #[test]
    fn gnu_flags_group_and_may_follow_operands() {
        let gnu = Syntax::new(Style::Gnu, "u|d|unit");
        check("-xeu kubelet", gnu, &[("x", ""), ("e", ""), ("u", "kubelet")], &[]);
        check("a -d= - --unit b --x=1", gnu, &[("d", "="), ("unit", "b"), ("x", "1")], &["a", "-"]);
        check("-한 -- -u", gnu, &[("한", "")], &["-u"]);
        check("-u", gnu, &[("u", "")], &[]);
        let mysql = Syntax { attached: "p", ..gnu };
        check("-psecret -p db", mysql, &[("p", "secret"), ("p", "")], &["db"]);
    }

    #[test]
    fn pflag_drops_the_equals_sign_and_can_stop_at_an_operand() {
        let docker = Syntax { stops_at_operand: true, ..Syntax::new(Style::Pflag, "e") };
        check("-e=A=1 nginx ls -l", docker, &[("e", "A=1")], &["nginx", "ls", "-l"]);
    }

    #[test]
    fn openssl_flags_have_values_unless_listed() {
        let openssl = Syntax { switches: "noout", ..Syntax::new(Style::LongOnly, "*") };
        check("-in a.crt -noout b", openssl, &[("in", "a.crt"), ("noout", "")], &["b"]);
        check("-enddate -days -1", openssl, &[("enddate", ""), ("days", "-1")], &[]);
    }

    #[test]
    fn the_last_occurrence_wins() {
        let args = Args::parse(&["-n1", "--lines=2", "-q"], Syntax::new(Style::Gnu, "n|lines"));
        assert_eq!((args.value("n|lines"), args.values("n|lines")), (Some("2"), vec!["1", "2"]));
        assert!(args.has('q') && !args.has("quiet|v"));
    }
}
