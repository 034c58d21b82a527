//! `ping`: sends a packet in each interval, until its count or deadline is reached.
//!
//! Models BusyBox's ping. Departure: every reply reports the same round-trip time.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{NetRequest, NetResult, Next, ProgramOutput, Reach};
use crate::Stream;
use crate::getopt::Args;
use orrery_api::Str;
use orrery_sim::{Duration, Printout, declined};

const INTERVAL_DEFAULT: Duration = Duration::from_secs(1);
/// The shortest interval between packets.
const INTERVAL_MIN: Duration = Duration::from_millis(10);
/// The wait for the last reply, unless `-W` sets it.
const LAST_WAIT_DEFAULT: Duration = Duration::from_secs(10);

/// The state of a running `ping`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Ping {
    /// The host as it was given.
    name: Str,
    count: Option<u64>,
    interval: Duration,
    last_wait: Duration,
    /// The time left until the deadline of `-w`.
    remaining: Option<Duration>,
    is_quiet: bool,
    sent: u64,
    received: u64,
}

impl Ping {
    pub(super) fn parse(name: Str, args: &Args<'_>) -> Result<Self, Printout> {
        const INVALID: &str = "invalid number";
        let seconds = |flag: char| {
            let Some(text) = args.value(flag) else { return Ok(None) };
            let valid = text.parse::<f64>().ok().filter(|it| (0.0..1e9).contains(it));
            valid.map(|it| Some(Duration::from_secs_f64(it))).ok_or(INVALID)
        };
        let interval = seconds('i')?.unwrap_or(INTERVAL_DEFAULT);
        if interval < INTERVAL_MIN {
            return Err(declined!("an interval below 0.01 s is not simulated"));
        }
        let count = args.value('c').map(str::parse::<u64>).transpose().map_err(|_| INVALID)?;
        Ok(Self {
            name,
            count: count.filter(|count| *count > 0),
            interval,
            last_wait: seconds('W')?.unwrap_or(LAST_WAIT_DEFAULT),
            remaining: seconds('w')?.filter(|it| *it > Duration::ZERO),
            is_quiet: args.has('q'),
            sent: 0,
            received: 0,
        })
    }

    /// Returns how long it waits for the reply to its next packet.
    pub(super) fn timeout(&self) -> Duration {
        let wait = if self.count == Some(self.sent + 1) { self.last_wait } else { self.interval };
        self.remaining.map_or(wait, |remaining| remaining.min(wait))
    }

    /// Handles the result of the packet that `reach` has sent.
    pub(super) fn advance(mut self, reach: &Reach, result: &NetResult) -> (ProgramOutput, Next) {
        let (ip, waited) = match *result {
            NetResult::Reached(ip) | NetResult::Refused(ip) => (ip, Duration::ZERO),
            NetResult::TimedOut(ip, waited) | NetResult::NoRoute(ip, waited) => (ip, waited),
            _ => {
                let error = format!("ping: bad address '{}'\n", self.name);
                return (vec![(Stream::Err, error.into())], Next::Exit(1));
            }
        };
        let mut text = self.count_packet(ip, matches!(result, NetResult::Reached(_)));
        if self.count == Some(self.sent) || self.remaining.is_some_and(|it| it <= self.interval) {
            text += &self.statistics();
            let needed = self.remaining.and(self.count).unwrap_or(1);
            return (
                vec![(Stream::Out, text.into())],
                Next::Exit(i32::from(self.received < needed)),
            );
        }
        self.remaining = self.remaining.map(|it| it - self.interval);
        let pause = self.interval - waited.min(self.interval);
        let mut next = reach.clone();
        // The name is resolved only once.
        next.host = ip.to_string().into();
        next.timeout = Some(self.timeout());
        next.ping = Some(self);
        let then = Arc::new((Vec::new(), NetRequest::Reach(next.into())));
        (vec![(Stream::Out, text.into())], Next::Request(NetRequest::Pause(pause, then)))
    }

    /// Counts a packet, and returns what is printed for it.
    fn count_packet(&mut self, ip: Ipv4Addr, has_reply: bool) -> String {
        let mut text = String::new();
        if self.sent == 0 {
            text = format!("PING {} ({ip}): 56 data bytes\n", self.name);
        }
        if has_reply && !self.is_quiet {
            let ttl = if ip.is_loopback() { 64 } else { 62 };
            text += &format!("64 bytes from {ip}: seq={} ttl={ttl} time=0.100 ms\n", self.sent);
        }
        self.sent += 1;
        self.received += u64::from(has_reply);
        text
    }

    pub(super) fn statistics(&self) -> String {
        let Self { name, sent, received, .. } = self;
        let lost = (sent - received) * 100 / self.sent.max(1);
        let times =
            if *received > 0 { "round-trip min/avg/max = 0.100/0.100/0.100 ms\n" } else { "" };
        format!(
            "\n--- {name} ping statistics ---\n{sent} packets transmitted, {received} packets \
             received, {lost}% packet loss\n{times}"
        )
    }
}
