//! `hey` and `fortio load`: workers that each send one request after another, at a fixed pace if
//! they are given a rate.

use std::fmt::Write;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::launch::failed;
use super::load::NextAction;
use orrery_api::{parse_duration, quote};
use orrery_sim::support::Table;
use orrery_sim::{Duration, Log, Printout, SharedSort, Time, VecMap, declined, wrap};
use orrery_userland::getopt::{Args, Flags, Style};
use orrery_userland::net::{ConnectionId, Fetch, NetRequest, NetResult};
use orrery_userland::{ProgramState, Stream};

/// The most requests of one run.
const REQUESTS_MAX: u32 = 1_000_000;
/// The most workers of one run.
const WORKERS_MAX: u32 = 1_000;

/// The options and the progress of one run.
#[derive(Clone, Debug)]
pub(crate) struct LoadTest {
    options: Options,
    fetch: Arc<Fetch>,
    /// The server's address, once resolved.
    pub ip: Option<Ipv4Addr>,
    started: Time,
    /// The workers without a call.
    idle: Vec<Worker>,
    /// The workers that wait, by call number, each with the send time if the call is a request.
    busy: VecMap<u64, (Worker, Option<Time>)>,
    /// The number of requests that were sent or are waiting for their time.
    planned: u32,
    /// The latency of each request in microseconds.
    latencies: Log<u32>,
    /// The number of requests by status code, or by error.
    outcomes: VecMap<Result<u16, &'static str>, u32>,
}

#[derive(Clone, Copy, Debug)]
struct Options {
    is_fortio: bool,
    workers: u32,
    requests: u32,
    time_limit: Option<Duration>,
    /// The time between two requests of one worker; zero for no wait.
    interval: Duration,
    keeps_alive: bool,
    stops_at_first_error: bool,
}

#[derive(Clone, Copy, Debug)]
struct Worker {
    index: u32,
    /// The time of its next request.
    due: Time,
}

/// Returns the value of a flag, or `default` if it is not given.
fn value<T>(
    args: &Args<'_>,
    name: &str,
    default: &str,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<T, Printout> {
    let text = args.value(name).unwrap_or(default);
    parse(text).ok_or_else(|| format!("invalid value {} for flag -{name}", quote(text)).into())
}

impl Options {
    fn parse(args: &Args<'_>, is_fortio: bool) -> Result<Self, Printout> {
        let [requests, workers, (rate, default_rate), (time, default_time)] = match is_fortio {
            true => [("n", "0"), ("c", "4"), ("qps", "8"), ("t", "5s")],
            false => [("n", "200"), ("c", "50"), ("q", "0"), ("z", "0")],
        };
        let count = |(name, default)| value(args, name, default, |it| it.parse::<u32>().ok());
        let requests = count(requests)?;
        let workers = count(workers)?;
        let time = value(args, time, default_time, |it| parse_duration(it).ok())?;
        let rate = value(args, rate, default_rate, |it| {
            it.parse::<f64>().ok().filter(|it| it.is_finite())
        })?;
        if !(1..=WORKERS_MAX).contains(&workers) || requests > REQUESTS_MAX {
            return Err(declined!(
                "1 to {WORKERS_MAX} workers and {REQUESTS_MAX} requests are simulated"
            ));
        }
        // fortio's count overrides its time and its rate is the total. In hey it is the reverse.
        let is_timed = if is_fortio { requests == 0 } else { !time.is_zero() };
        let rate = if is_fortio { rate / f64::from(workers) } else { rate };
        if !is_timed && !is_fortio && requests < workers {
            return Err("-n cannot be less than -c.".into());
        }
        let requests = if is_fortio { requests } else { requests - requests % workers };
        Ok(Self {
            is_fortio,
            workers,
            requests: if is_timed { REQUESTS_MAX } else { requests },
            time_limit: Some(time).filter(|time| is_timed && !time.is_zero()),
            interval: Duration::from_micros(if rate > 0.0 {
                (1e6 / rate).min(1e12) as u64
            } else {
                0
            }),
            keeps_alive: !args.has("disable-keepalive") && args.value("keepalive") != Some("false"),
            stops_at_first_error: is_fortio && !args.has("allow-initial-errors"),
        })
    }
}

impl LoadTest {
    /// Parses the arguments of `hey` or `fortio`. The error is the program's immediate exit.
    pub(crate) fn parse(program: &str, args: &[&str], now: Time) -> Result<Self, ProgramState> {
        let is_fortio = program == "fortio";
        let name = if is_fortio { "fortio load" } else { program };
        let tables = [Table::of(include_str!("load_test.support"), name)];
        let args =
            Flags::new(program, &tables, Style::LongOnly).parse(&args[usize::from(is_fortio)..]);
        let args = args.map_err(|error| failed(error.code, error.message + "\n"))?;
        let fail = |reason: Printout| failed(1, wrap!(reason, "{program}: {reason}\n"));
        let options = Options::parse(&args, is_fortio).map_err(fail)?;
        let timeout = match is_fortio {
            true => value(&args, "timeout", "3s", |it| parse_duration(it).ok()),
            false => value(&args, "t", "20", |it| {
                it.parse::<u32>().ok().map(|it| Duration::from_secs(it.into()))
            }),
        };
        let [url] = args.operands[..] else { return Err(fail("expected one URL".into())) };
        let host = args.value("host").map(|host| format!("Host: {host}"));
        let headers = args.values("H").into_iter().chain(host.as_deref());
        let mut curl = vec!["-k", "-A", program, "-X", args.value("m").unwrap_or("GET"), url];
        curl.extend(headers.flat_map(|header| ["-H", header]));
        let mut fetch = Fetch::parse("curl", &curl)?;
        fetch.timeout = Some(timeout.map_err(fail)?).filter(|timeout| !timeout.is_zero());
        fetch.response_timeout = fetch.timeout;
        Ok(Self {
            options,
            fetch: fetch.into(),
            ip: None,
            started: now,
            idle: (0..options.workers).map(|index| Worker { index, due: now }).collect(),
            busy: VecMap::new(),
            planned: 1,
            latencies: Log::default(),
            outcomes: VecMap::new(),
        })
    }

    /// Returns the next call of a worker: its request, or the wait until that is due.
    pub(crate) fn next_request(&self, now: Time) -> NetRequest {
        let Worker { index, due } =
            self.idle.last().copied().unwrap_or(Worker { index: 0, due: now });
        let mut fetch = Fetch::clone(&self.fetch);
        let connection = ConnectionId { program_started: self.started, index };
        fetch.connection = self.options.keeps_alive.then_some(connection);
        let request = NetRequest::Http(fetch.into());
        if due <= now {
            request
        } else {
            NetRequest::Pause(due.since(now), Arc::new((Vec::new(), request)))
        }
    }

    pub(crate) fn record_sent(&mut self, number: u64, now: Time) {
        if let Some(worker) = self.idle.pop() {
            self.busy.insert(number, (worker, (worker.due <= now).then_some(now)));
        }
    }

    pub(crate) fn handle_result(
        &mut self,
        number: u64,
        result: &NetResult,
        now: Time,
    ) -> NextAction {
        let Some((worker, sent)) = self.busy.remove(&number) else {
            return NextAction::Send(Vec::new(), 0);
        };
        let Some(sent) = sent else {
            self.idle.push(worker);
            return NextAction::Send(Vec::new(), 1);
        };
        let outcome = match result {
            NetResult::Response(ip, response) => {
                self.ip = Some(*ip);
                Ok(response.code)
            }
            NetResult::UnknownHost => Err("no such host"),
            NetResult::Refused(_) => Err("connect: connection refused"),
            NetResult::NoRoute(..) => Err("connect: no route to host"),
            NetResult::TimedOut(..) | NetResult::NoResponse(..) => Err("context deadline exceeded"),
            _ => Err("EOF"),
        };
        if self.latencies.is_empty()
            && self.options.stops_at_first_error
            && !matches!(outcome, Ok(200..300))
        {
            let error = outcome.map_or_else(str::to_owned, |code| format!("status {code}"));
            return NextAction::Exit(
                vec![(Stream::Err, format!("Aborting because of error: {error}\n").into())],
                1,
            );
        }
        *self.outcomes.entry(outcome).or_default() += 1;
        self.latencies.push(u32::try_from(now.since(sent).as_micros()).unwrap_or(u32::MAX));
        let due = worker.due + self.options.interval;
        let has_time =
            self.options.time_limit.is_none_or(|limit| due.max(now) < self.started + limit);
        self.idle.extend(has_time.then_some(Worker { due, ..worker }));
        // The first response resolves the address; after that all workers run.
        let count =
            (self.idle.len() as u32).min(self.options.requests.saturating_sub(self.planned));
        self.planned += count;
        match count == 0 && self.busy.is_empty() {
            true => NextAction::Exit(vec![(Stream::Out, self.report(now))], 0),
            false => NextAction::Send(Vec::new(), count),
        }
    }

    fn report(&self, now: Time) -> Printout {
        let mut sorted: Vec<u32> = self.latencies.iter().copied().collect();
        sorted.shared_sort();
        let at = |percent: usize| {
            f64::from(sorted[(sorted.len() * percent / 100).min(sorted.len() - 1)]) / 1e6
        };
        let count = sorted.len() as f64;
        let seconds = now.since(self.started).as_secs_f64();
        let mean = sorted.iter().map(|it| f64::from(*it)).sum::<f64>() / 1e6 / count;
        let rate = count / seconds;
        let mut text = String::new();
        if self.options.is_fortio {
            _ = writeln!(text, "Ended after {seconds:.6}s : {count} calls. qps={rate:.4}");
            for percent in [50, 75, 90, 99] {
                _ = writeln!(text, "# target {percent}% {}", at(percent));
            }
            let mut codes: VecMap<i32, u32> = VecMap::new();
            for (outcome, number) in self.outcomes.iter() {
                *codes.entry(outcome.map_or(-1, i32::from)).or_default() += number;
            }
            for (code, number) in codes.iter() {
                _ = writeln!(
                    text,
                    "Code {code:3} : {number} ({:.1} %)",
                    f64::from(*number) * 100.0 / count
                );
            }
            _ = writeln!(text, "All done {count} calls {:.3} ms avg, {rate:.1} qps", mean * 1e3);
        } else {
            text += "\nSummary:\n";
            for (name, value) in
                [("Total", seconds), ("Slowest", at(100)), ("Fastest", at(0)), ("Average", mean)]
            {
                _ = writeln!(text, "  {name}:\t{value:.4} secs");
            }
            _ = writeln!(text, "  Requests/sec:\t{rate:.4}\n\nLatency distribution:");
            for percent in [10, 25, 50, 75, 90, 95, 99] {
                _ = writeln!(text, "  {percent}% in {:.4} secs", at(percent));
            }
            text += "\nStatus code distribution:\n";
            let mut heading = "\nError distribution:\n";
            for (outcome, number) in self.outcomes.iter() {
                _ = match outcome {
                    Ok(code) => writeln!(text, "  [{code}]\t{number} responses"),
                    Err(error) => {
                        writeln!(text, "{}  [{number}]\t{error}", std::mem::take(&mut heading))
                    }
                };
            }
        }
        let mut text = Printout::from(text);
        if self.planned >= REQUESTS_MAX {
            text += declined!("Stopped: at most {REQUESTS_MAX} requests are simulated.\n");
        }
        text
    }
}
