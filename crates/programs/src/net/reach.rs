//! `ping`, `nc` and `telnet`: reachability checks.
//!
//! Models the BusyBox versions. Departure: `ping` requires `-c`, and `nc` sends no data.

use std::net::Ipv4Addr;

use super::{Heard, Said};
use crate::Stream;
use crate::getopt::{Args, Style, Syntax};
use orrery_api::Str;
use orrery_sim::Duration;

/// A parsed `ping`, `nc` or `telnet` invocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reach {
    program: Str,
    pub host: Str,
    /// The target port; `None` for `ping`.
    pub port: Option<u16>,
    /// The client's timeout, or `None` for the system default.
    pub patience: Option<Duration>,
    /// The number of packets that `ping` sends.
    count: u32,
    is_quiet: bool,
}

impl Reach {
    /// Parses the arguments, or returns an error message.
    pub fn read(program: &str, args: &[&str]) -> Result<Self, &'static str> {
        let args = Args::parse(args, Syntax::new(Style::Gnu, "c|w|W|i|s|p"));
        let number = |names: &str| args.value(names).map(|text| text.parse::<u32>().unwrap_or(0));
        let mut reach = Self {
            program: program.into(),
            host: args.operands.first().copied().ok_or("whom?")?.into(),
            port: None,
            patience: number("w|W").map(|seconds| Duration::from_secs(seconds.into())),
            count: number("c").unwrap_or(0),
            is_quiet: args.has('q'),
        };
        if program == "ping" {
            return match reach.count {
                0 => Err("endless ping is not simulated; set a count with -c"),
                _ => Ok(reach),
            };
        }
        let port =
            args.operands.get(1).copied().unwrap_or(if program == "telnet" { "23" } else { "" });
        reach.port = Some(port.parse().map_err(|_| "bad port")?);
        Ok(reach)
    }

    /// Returns the program's output and exit code for `result`.
    pub fn outcome(&self, heard: &Heard) -> (Said, i32) {
        let Self { program, host, .. } = self;
        if *heard == Heard::Unknown {
            return (vec![(Stream::Err, format!("{program}: bad address '{host}'\n"))], 1);
        }
        let Some(port) = self.port else { return self.pinged(heard) };
        match (heard, program.as_str()) {
            (Heard::Reached(_) | Heard::Answer(..), "telnet") => {
                (vec![(Stream::Out, format!("Connected to {host}\n"))], 0)
            }
            (Heard::Reached(ip) | Heard::Answer(ip, _), _) => {
                (vec![(Stream::Err, format!("{host} ({ip}:{port}) open\n"))], 0)
            }
            (Heard::Refused(ip), "telnet") => {
                let why =
                    format!("telnet: can't connect to remote host ({ip}): Connection refused");
                (vec![(Stream::Err, why + "\n")], 1)
            }
            (Heard::Refused(ip), _) => {
                let why = format!("nc: {host} ({ip}:{port}): Connection refused\n");
                (vec![(Stream::Err, why)], 1)
            }
            _ => (vec![(Stream::Err, format!("{program}: timed out\n"))], 1),
        }
    }

    fn pinged(&self, heard: &Heard) -> (Said, i32) {
        let (host, count) = (&self.host, self.count);
        let (ip, came) = match heard {
            Heard::Reached(ip) | Heard::Answer(ip, _) => (*ip, count),
            Heard::Refused(ip) | Heard::Silent(ip, _) => (*ip, 0),
            _ => (Ipv4Addr::UNSPECIFIED, 0),
        };
        let mut text = format!("PING {host} ({ip}): 56 data bytes\n");
        if !self.is_quiet {
            let line = |at| format!("64 bytes from {ip}: seq={at} ttl=62 time=0.100 ms\n");
            text.extend((0..came.min(1000)).map(line));
        }
        let lost = if came == 0 { 100 } else { 0 };
        text += &format!(
            "\n--- {host} ping statistics ---\n{count} packets transmitted, {came} packets received, \
             {lost}% packet loss\n"
        );
        if came > 0 {
            text += "round-trip min/avg/max = 0.100/0.100/0.100 ms\n";
        }
        (vec![(Stream::Out, text)], i32::from(came == 0))
    }
}
