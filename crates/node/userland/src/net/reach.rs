//! `ping`, `nc` and `telnet`: reachability checks.
//!
//! Models the BusyBox versions.
//!
//! Departure: `nc` sends all its input at once, and only HTTP servers and agnhost answer it.

use super::ping::Ping;
use super::{NetResult, ProgramOutput, parse_flags};
use crate::Stream;
use orrery_api::Str;
use orrery_sim::{Duration, Printout, declined};

/// A parsed `ping`, `nc` or `telnet` invocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reach {
    program: Str,
    pub host: Str,
    /// The target port; `None` for `ping`.
    pub port: Option<u16>,
    /// The source port, if the client chooses it.
    pub source_port: Option<u16>,
    /// The client's timeout, or `None` for the system default.
    pub timeout: Option<Duration>,
    pub(super) ping: Option<Ping>,
    is_quiet: bool,
    pub(super) is_udp: bool,
    /// Whether `nc` sends its stdin, as it does without `-z`.
    pub(super) sends_stdin: bool,
    /// The data to send.
    pub(super) data: Str,
}

impl Reach {
    /// Parses the arguments, or returns an error message.
    pub fn parse(program: &str, args: &[&str]) -> Result<Self, Printout> {
        let args = parse_flags(program, program, args).map_err(|_| "invalid option")?;
        let number = |names: &str| args.value(names).map(|text| text.parse::<u32>().unwrap_or(0));
        let mut reach = Self {
            program: program.into(),
            host: args.operands.first().copied().ok_or("whom?")?.into(),
            port: None,
            source_port: args.value('p').map(str::parse).transpose().map_err(|_| "bad port")?,
            timeout: number("w").map(|seconds| Duration::from_secs(seconds.into())),
            ping: None,
            is_quiet: program == "nc" && !args.has('v'),
            is_udp: args.has('u'),
            sends_stdin: program == "nc" && !args.has('z'),
            data: Str::default(),
        };
        if program == "ping" {
            let ping = Ping::parse(reach.host.clone(), &args)?;
            reach.timeout = Some(ping.timeout());
            reach.ping = Some(ping);
            return Ok(reach);
        }
        let port =
            args.operands.get(1).copied().unwrap_or(if program == "telnet" { "23" } else { "" });
        if args.operands.len() > 2 || port.contains('-') {
            return Err(declined!("more than one port is not simulated"));
        }
        reach.port = Some(port.parse().map_err(|_| "bad port")?);
        Ok(reach)
    }

    /// Returns how long `nc` keeps waiting after a datagram has come back, since UDP has no end.
    pub(super) fn linger(&self, result: &NetResult) -> Option<Duration> {
        self.timeout.filter(|_| self.is_udp && matches!(result, NetResult::Response(..)))
    }

    /// Returns the output and exit code of `nc` or `telnet` for `result`.
    pub fn render(&self, result: &NetResult) -> (ProgramOutput, i32) {
        let Self { program, host, .. } = self;
        if *result == NetResult::UnknownHost {
            return (vec![(Stream::Err, format!("{program}: bad address '{host}'\n").into())], 1);
        }
        let port = self.port.unwrap_or_default();
        match (result, program.as_str()) {
            (NetResult::Reached(_) | NetResult::Response(..), "telnet") => {
                (vec![(Stream::Out, format!("Connected to {host}\n").into())], 0)
            }
            (NetResult::Reached(_) | NetResult::Response(..), _) if self.is_quiet => (vec![], 0),
            // Nothing tells the sender of a datagram that it was dropped.
            (NetResult::TimedOut(..), _) if self.is_udp => (vec![], 0),
            (NetResult::Reached(ip) | NetResult::Response(ip, _), _) => {
                (vec![(Stream::Err, format!("{host} ({ip}:{port}) open\n").into())], 0)
            }
            (NetResult::Closed(_) | NetResult::NoResponse(..), _) => (vec![], 0),
            (NetResult::Refused(ip) | NetResult::NoRoute(ip, _), _) => {
                let is_refused = matches!(result, NetResult::Refused(_));
                let reason = if is_refused { "Connection refused" } else { "No route to host" };
                let message = match program.as_str() {
                    "telnet" => format!("telnet: can't connect to remote host ({ip}): {reason}\n"),
                    _ => format!("nc: {host} ({ip}:{port}): {reason}\n"),
                };
                (vec![(Stream::Err, message.into())], 1)
            }
            _ => (vec![(Stream::Err, format!("{program}: timed out\n").into())], 1),
        }
    }
}
