//! Argument parsing for kubeadm commands.
//!
//! Models spf13/pflag: flags may appear anywhere, and unknown flags are rejected.

use orrery_programs::getopt::{Arg, Parser, Style};

/// Flags that every command accepts; those that take a value end in `=`.
const COMMON: [&str; 6] = ["help|h", "kubeconfig=", "rootfs=", "v=", "vmodule=", "dry-run"];

/// Parsed arguments.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct KubeadmArgs<'a> {
    pub positional: Vec<&'a str>,
    /// Long flag names with their values, in command-line order.
    flags: Vec<(&'a str, &'a str)>,
}

impl<'a> KubeadmArgs<'a> {
    /// Parses `args` against flag specs such as `token=` (takes a value) or `force|f` (boolean,
    /// with a shorthand).
    ///
    /// # Errors
    ///
    /// Returns pflag's message for an unknown flag or a missing value.
    pub fn read(args: &[&'a str], specs: &[&'static str]) -> Result<Self, String> {
        let find = |name: &str, is_short: bool| {
            COMMON.iter().chain(specs).copied().find(|flag| {
                let (long, short) =
                    flag.trim_end_matches('=').split_once('|').unwrap_or((flag, ""));
                if is_short {
                    short == name || long.trim_end_matches('=') == name
                } else {
                    long.trim_end_matches('=') == name
                }
            })
        };
        let (mut read, mut parser) =
            (Self::default(), Parser::from_vec(args.to_vec(), Style::Pflag));
        while let Some(next) = parser.next() {
            let arg = args[args.len() - parser.remaining().len() - 1];
            let (name, is_short) = match next {
                Arg::Short(name) => (name, true),
                Arg::Long(name) => (name, false),
                Arg::Operand(operand) => {
                    read.positional.push(operand);
                    continue;
                }
            };
            let Some(flag) = find(name, is_short) else {
                return Err(match is_short {
                    true => format!("unknown shorthand flag: '{name}' in {arg}"),
                    false => format!("unknown flag: --{name}"),
                });
            };
            let long = flag.trim_end_matches('=').split('|').next().unwrap_or_default();
            let value = match flag.ends_with('=') {
                true => parser.value().ok_or_else(|| format!("flag needs an argument: {arg}"))?,
                false if is_short && !arg.contains(&format!("{name}=")) => "true",
                false => parser.attached_value().unwrap_or("true"),
            };
            read.flags.push((long, value));
        }
        Ok(read)
    }

    /// Returns the last value of a flag.
    pub fn value(&self, name: &str) -> Option<&'a str> {
        self.flags.iter().rev().find(|(flag, _)| *flag == name).map(|(_, value)| *value)
    }

    /// Returns all values of a repeatable, comma-separated flag.
    pub fn values(&self, name: &str) -> Vec<&'a str> {
        let values = self.flags.iter().filter(|(flag, _)| *flag == name);
        values.flat_map(|(_, value)| value.split(',')).filter(|value| !value.is_empty()).collect()
    }

    /// Returns whether a boolean flag is set.
    pub fn has(&self, name: &str) -> bool {
        self.value(name).is_some_and(|value| value != "false")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_are_parsed_in_any_position() {
        let specs = ["token=", "hash=", "force|f"];
        let args = ["a:1", "--token", "t", "-f", "--hash=x,y", "--hash", "z", "b"];
        let parsed = KubeadmArgs::read(&args, &specs).unwrap();
        assert_eq!(parsed.positional, ["a:1", "b"]);
        assert_eq!(
            (parsed.value("token"), parsed.has("force"), parsed.has("token2")),
            (Some("t"), true, false)
        );
        assert_eq!(parsed.values("hash"), ["x", "y", "z"]);
        let check = |args: &[&str], error: &str| {
            assert_eq!(KubeadmArgs::read(args, &specs), Err(error.to_owned()));
        };
        check(&["--nope=1"], "unknown flag: --nope");
        check(&["-x"], "unknown shorthand flag: 'x' in -x");
        check(&["--token"], "flag needs an argument: --token");
    }
}
