//! `ssh` argument parsing.
//!
//! Models ssh(1) of OpenSSH. Authentication always succeeds, and keys are never checked.

use orrery_api::Str;
use orrery_programs::getopt::{Args, Style, Syntax};

const SYNTAX: Syntax<'static> = Syntax {
    stops_at_operand: true,
    ..Syntax::new(Style::Gnu, "B|b|c|D|E|e|F|I|i|J|L|l|m|O|o|P|p|Q|R|S|W|w")
};
const USAGE: &str = "usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-i identity_file] [-l login_name]\n           \
                     [-o option] [-p port] destination [command [argument ...]]\n";

/// Returns the destination host and the remote command, which is `None` for an interactive session.
///
/// # Errors
///
/// Returns the usage text if there is no destination.
pub fn parse_args(args: &[Str]) -> Result<(String, Option<Str>), String> {
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    let operands = Args::parse(&args, SYNTAX).operands;
    let [target, command @ ..] = &operands[..] else { return Err(USAGE.to_owned()) };
    let command =
        if command.first().is_some_and(|arg| *arg == "--") { &command[1..] } else { command };
    let host = target.rsplit('@').next().unwrap_or_default();
    Ok((host.to_owned(), (!command.is_empty()).then(|| command.join(" ").into())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_programs::split_args;

    #[test]
    fn flags_are_skipped() {
        let check = |line: &str, host: &str, command: Option<&str>| {
            let parsed = parse_args(&split_args(line)).ok();
            let command = command.map(Str::from);
            assert_eq!(parsed, Some((host.to_owned(), command)), "{line}");
        };
        check("node-1", "node-1", None);
        check("root@node-1 ls -l /etc", "node-1", Some("ls -l /etc"));
        check("-i key -p22 -o A=b -tt node-1 -- uptime", "node-1", Some("uptime"));
        assert!(parse_args(&[]).is_err() && parse_args(&split_args("-l root")).is_err());
    }
}
