//! `ab`, Apache's load generator: sends concurrent requests and reports their latency.
//!
//! Based on ApacheBench 2.3.

use std::fmt::Write;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::launch::failed;
use super::load::NextAction;
use orrery_api::HttpResponse;
use orrery_sim::{Duration, Log, Printout, SharedSort, Time, VecMap, declined};
use orrery_userland::net::{ConnectionId, Fetch, NetRequest, NetResult, reason_phrase};
use orrery_userland::{ProgramState, Stream};

/// Maximum number of requests, and (below) maximum concurrency.
const REQUESTS_MAX: u32 = 1_000_000;
const CONCURRENCY_MAX: u32 = 20_000;
/// The number of requests that `-t` implies.
const REQUESTS_TIMED: u32 = 50_000;
/// Response timeout in seconds.
const TIMEOUT_SECS: &str = "30";

const BANNER: &str = "This is ApacheBench, Version 2.3 <$Revision: 1923142 $>\n\
     Copyright 1996 Adam Twiss, Zeus Technology Ltd, http://www.zeustech.net/\n\
     Licensed to The Apache Software Foundation, http://www.apache.org/\n\n";

/// The options and progress of one `ab` run.
#[derive(Clone, Debug)]
pub struct ApacheBench {
    /// The request to repeat.
    pub fetch: Arc<Fetch>,
    /// The server's address, once resolved.
    pub ip: Option<Ipv4Addr>,
    requests: u32,
    concurrency: u32,
    /// The `-t` time limit; `None` runs until all requests are done.
    time_limit: Option<Duration>,
    is_quiet: bool,
    started: Time,
    /// True with `-k`.
    keeps_alive: bool,
    /// True with `-r`, which counts socket errors instead of exiting.
    survives_errors: bool,
    socket_errors: u32,
    /// The send time and the connection of each request in flight, by call number.
    inflight: VecMap<u64, (Time, u32)>,
    /// The connections without a request.
    idle: Vec<u32>,
    sent_count: u32,
    /// Latency of each response in microseconds.
    latencies: Log<u32>,
    /// Body length of the first response. Responses of another length count as failed.
    length: Option<usize>,
    length_mismatches: u32,
    non_2xx: u32,
    bytes: (usize, usize),
}

fn usage_error(reason: &str) -> ProgramState {
    let usage = "Usage: ab [options] [http[s]://]hostname[:port]/path\n";
    failed(22, format!("ab: {reason}\n{usage}"))
}

/// Checks the numbers of `-n` and `-c`.
fn check_counts(requests: u32, concurrency: u32) -> Result<(), ProgramState> {
    if requests > REQUESTS_MAX {
        return Err(failed(22, declined!("ab: at most {REQUESTS_MAX} requests are simulated\n")));
    }
    if concurrency > CONCURRENCY_MAX {
        return Err(usage_error(&format!("Invalid Concurrency [Range 0..{CONCURRENCY_MAX}]")));
    }
    if concurrency > requests {
        let reason = "Cannot use concurrency level greater than total number of requests";
        return Err(usage_error(reason));
    }
    Ok(())
}

impl ApacheBench {
    /// Parses the arguments. The error is the program's immediate exit.
    pub fn parse(args: &[&str], now: Time) -> Result<Self, ProgramState> {
        let mut url = None;
        let mut switches = String::new();
        let mut args = args.iter();
        let mut options = vec!["-T", TIMEOUT_SECS];
        let mut requests = 1;
        let mut concurrency = 1;
        let mut time_limit = None;
        while let Some(arg) = args.next() {
            let Some(flag) = arg.strip_prefix('-') else {
                url = Some(*arg);
                continue;
            };
            let (name, value) = flag.split_at(flag.ceil_char_boundary(1));
            let is_switch =
                matches!(name, "q" | "k" | "d" | "S" | "l" | "r" | "i" | "V" | "h" | "w");
            let value = match value {
                "" if !is_switch => args.next().copied().unwrap_or_default(),
                value => value,
            };
            let number = value.parse::<u32>().ok().filter(|number| *number > 0);
            match (name, number) {
                ("q" | "k" | "r", _) => switches += name,
                ("s", Some(_)) => options[1] = value,
                ("H", _) => options.extend(["--header", value]),
                ("m" | "p" | "T" | "C" | "i" | "w", _) => {
                    return Err(failed(22, declined!("ab: -{name} is not simulated\n")));
                }
                ("n", Some(number)) => requests = number,
                ("n", None) => return Err(usage_error("Invalid number of requests")),
                ("c", Some(number)) => concurrency = number,
                ("c", None) => return Err(usage_error("Invalid concurrency")),
                ("t", Some(seconds)) => {
                    time_limit = Some(Duration::from_secs(seconds.into()));
                    requests = REQUESTS_TIMED;
                }
                ("V", _) => {
                    return Err(ProgramState::Exited {
                        output: vec![(Stream::Out, BANNER.into())],
                        code: 0,
                    });
                }
                _ if is_switch || matches!(name, "s" | "v") => {}
                _ => return Err(usage_error(&format!("invalid option -- '{name}'"))),
            }
        }
        let fetch = url.and_then(|url| Fetch::parse("wget", &[&options[..], &[url]].concat()).ok());
        let Some(fetch) = fetch else { return Err(usage_error("wrong number of arguments")) };
        check_counts(requests, concurrency)?;
        Ok(Self {
            fetch: fetch.into(),
            ip: None,
            requests,
            concurrency,
            time_limit,
            is_quiet: switches.contains('q'),
            keeps_alive: switches.contains('k'),
            survives_errors: switches.contains('r'),
            socket_errors: 0,
            idle: (0..concurrency).collect(),
            started: now,
            inflight: VecMap::new(),
            sent_count: 0,
            latencies: Log::default(),
            length: None,
            length_mismatches: 0,
            non_2xx: 0,
            bytes: (0, 0),
        })
    }

    /// Returns the next request, on the connection that has been idle for the shortest time.
    pub(crate) fn next_request(&self) -> NetRequest {
        let Some(index) = self.idle.last().copied().filter(|_| self.keeps_alive) else {
            return NetRequest::Http(self.fetch.clone());
        };
        let mut fetch = Fetch::clone(&self.fetch);
        fetch.connection = Some(ConnectionId { program_started: self.started, index });
        NetRequest::Http(fetch.into())
    }

    /// Records that the request with this call number was sent.
    pub fn record_sent(&mut self, number: u64, now: Time) {
        self.sent_count += 1;
        self.inflight.insert(number, (now, self.idle.pop().unwrap_or(0)));
    }

    /// Handles the result of a request.
    pub fn handle_result(&mut self, number: u64, result: &NetResult, now: Time) -> NextAction {
        let mut output: Vec<(Stream, Printout)> = Vec::new();
        if self.latencies.is_empty() {
            let end = if self.requests > 150 { "\n" } else { "..." };
            let host = &self.fetch.host;
            output.push((
                Stream::Out,
                format!("{BANNER}Benchmarking {host} (be patient){end}").into(),
            ));
        }
        let Some((sent_at, connection)) = self.inflight.remove(&number) else {
            return NextAction::Send(Vec::new(), 0);
        };
        self.idle.push(connection);
        match result {
            NetResult::Response(ip, response) => {
                self.ip = Some(*ip);
                self.count_response(response);
            }
            // An empty response is one of the wrong length.
            NetResult::Closed(_) => self.length_mismatches += 1,
            NetResult::Refused(_) | NetResult::NoRoute(..)
                if self.survives_errors && self.ip.is_some() =>
            {
                self.socket_errors += 1
            }
            other => {
                let (reason, code) = self.failure_message(other);
                output.push((Stream::Err, reason.into()));
                return NextAction::Exit(output, code);
            }
        }
        self.latencies.push(u32::try_from(now.since(sent_at).as_micros()).unwrap_or(u32::MAX));
        let done = self.latencies.len() as u32;
        let shows_progress = self.requests > 150 && !self.is_quiet;
        if shows_progress && done.is_multiple_of((self.requests / 10).max(100)) {
            output.push((Stream::Err, format!("Completed {done} requests\n").into()));
        }
        let is_over =
            self.time_limit.is_some_and(|time_limit| now.since(self.started) >= time_limit);
        if done == self.requests || is_over {
            let end = format!("Finished {done} requests\n");
            output.push(match (shows_progress, self.requests > 150) {
                (true, _) => (Stream::Err, end.into()),
                (false, true) => (Stream::Out, String::new().into()),
                (false, false) => (Stream::Out, "..done\n".into()),
            });
            output.push((Stream::Out, self.report(now).into()));
            return NextAction::Exit(output, 0);
        }
        // The first response resolves the address; after that `ab` runs at full concurrency.
        let outstanding = self.inflight.len() as u32;
        let more = (self.concurrency - outstanding.min(self.concurrency))
            .min(self.requests - self.sent_count);
        NextAction::Send(output, more)
    }

    fn count_response(&mut self, response: &HttpResponse) {
        let body = orrery_api::bytes::len(&response.body);
        let head =
            format!("HTTP/1.1 {} {}", response.code, reason_phrase(response.code)).len() + 200;
        self.bytes = (self.bytes.0 + head + body, self.bytes.1 + body);
        self.length_mismatches += u32::from(*self.length.get_or_insert(body) != body);
        self.non_2xx += u32::from(!(200..300).contains(&response.code));
    }

    /// Returns the error message and exit code for a request that got no response.
    fn failure_message(&self, result: &NetResult) -> (String, i32) {
        let (mut text, code) = match result {
            NetResult::UnknownHost => (
                format!(
                    "ab: apr_sockaddr_info_get() for {}: Name or service not known (670002)\n",
                    self.fetch.host
                ),
                1,
            ),
            NetResult::TimedOut(..) | NetResult::NoResponse(..) => {
                ("apr_pollset_poll: The timeout specified has expired (70007)\n".to_owned(), 1)
            }
            NetResult::NoRoute(..) => ("apr_socket_recv: No route to host (113)\n".to_owned(), 113),
            _ => ("apr_socket_recv: Connection refused (111)\n".to_owned(), 111),
        };
        if !self.latencies.is_empty() {
            text += &format!("Total of {} requests completed\n", self.latencies.len());
        }
        (text, code)
    }

    /// Formats the final report. Times are rounded to milliseconds, as `ab` does.
    fn report(&self, now: Time) -> String {
        let mut latencies: Vec<f64> =
            self.latencies.iter().map(|micros| f64::from(*micros) / 1000.0).collect();
        latencies.shared_sort_by(f64::total_cmp);
        let count = latencies.len() as f64;
        let seconds = now.since(self.started).as_secs_f64();
        let mean = latencies.iter().sum::<f64>() / count;
        let spread =
            latencies.iter().map(|it| (it - mean).powi(2)).sum::<f64>() / (count - 1.0).max(1.0);
        let at = |percent: usize| {
            latencies[(latencies.len() * percent / 100).min(latencies.len() - 1)].round()
        };
        let target = match self.fetch.request.query.is_empty() {
            true => self.fetch.request.path.to_string(),
            false => format!("{}?{}", self.fetch.request.path, self.fetch.request.query),
        };
        let per_second = |amount: f64| if seconds > 0.0 { amount / seconds } else { 0.0 };
        let mut text = format!(
            "\n\nServer Software:        \nServer Hostname:        {}\nServer Port:            {}\n\n\
             Document Path:          {target}\nDocument Length:        {} bytes\n\n\
             Concurrency Level:      {}\nTime taken for tests:   {seconds:.3} seconds\n\
             Complete requests:      {count}\nFailed requests:        {}\n",
            self.fetch.host,
            self.fetch.port,
            self.length.unwrap_or_default(),
            self.concurrency,
            self.length_mismatches + self.socket_errors,
        );
        if self.length_mismatches + self.socket_errors > 0 {
            let receive = self.socket_errors;
            let length = self.length_mismatches;
            _ = writeln!(
                text,
                "   (Connect: 0, Receive: {receive}, Length: {length}, Exceptions: 0)"
            );
        }
        if self.non_2xx > 0 {
            _ = writeln!(text, "Non-2xx responses:      {}", self.non_2xx);
        }
        _ = write!(
            text,
            "Total transferred:      {} bytes\nHTML transferred:       {} bytes\n\
             Requests per second:    {:.2} [#/sec] (mean)\n\
             Time per request:       {:.3} [ms] (mean)\n\
             Time per request:       {:.3} [ms] (mean, across all concurrent requests)\n\
             Transfer rate:          {:.2} [Kbytes/sec] received\n\n\
             Connection Times (ms)\n              min  mean[+/-sd] median   max\n",
            self.bytes.0,
            self.bytes.1,
            per_second(count),
            f64::from(self.concurrency) * seconds * 1000.0 / count,
            seconds * 1000.0 / count,
            per_second(self.bytes.0 as f64 / 1024.0),
        );
        let min = latencies[0].round();
        let max = latencies[latencies.len() - 1].round();
        let row = |name: &str, (min, mean, spread, median, max): (f64, f64, f64, f64, f64)| {
            format!("{name:<12}{min:>5} {:>4} {spread:>5.1} {median:>6} {max:>7}\n", mean.round())
        };
        let all = (min, mean, spread.sqrt(), at(50), max);
        text += &row("Connect:", (0.0, 0.0, 0.0, 0.0, 0.0));
        for name in ["Processing:", "Waiting:", "Total:"] {
            text += &row(name, all);
        }
        if latencies.len() > 1 {
            text += "\nPercentage of the requests served within a certain time (ms)\n";
            for percent in [50, 66, 75, 80, 90, 95, 98, 99] {
                _ = writeln!(text, "  {percent}%  {:>5}", at(percent));
            }
            _ = writeln!(text, " 100%  {max:>5} (longest request)");
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(line: &str) -> Result<ApacheBench, ProgramState> {
        ApacheBench::parse(&line.split(' ').collect::<Vec<_>>(), Time::default())
    }

    #[test]
    fn invalid_arguments_are_rejected() {
        let check = |line: &str, expected: &str| {
            let Err(ProgramState::Exited { output, .. }) = read(line) else {
                panic!("{line} is refused")
            };
            assert_eq!(output[0].1.as_str().lines().next(), Some(expected), "{line}");
        };
        check("-n 10", "ab: wrong number of arguments");
        check("-n 0 http://web/", "ab: Invalid number of requests");
        check(
            "-c 11 -n 10 http://web/",
            "ab: Cannot use concurrency level greater than total number of requests",
        );
        check("-n 4000000000 http://web/", "ab: at most 1000000 requests are simulated");
        check("-Y http://web/", "ab: invalid option -- 'Y'");
    }

    #[test]
    fn keeps_the_requested_concurrency() {
        let mut load = read("-n 5 -c 3 http://web/").expect("the arguments are valid");
        let response = |body: &str| {
            let response = HttpResponse::new(200, "text/html", body);
            NetResult::Response(Ipv4Addr::new(10, 96, 0, 9), response.into())
        };
        let now = |millis: u64| Time::from_micros(millis * 1000);
        load.record_sent(0, now(0));
        let NextAction::Send(_, 3) = load.handle_result(0, &response("hello"), now(2)) else {
            panic!("three more")
        };
        for number in 1..=3 {
            load.record_sent(number, now(2));
        }
        let NextAction::Send(_, 1) = load.handle_result(2, &response("hello"), now(4)) else {
            panic!("the last")
        };
        load.record_sent(4, now(4));
        for number in [1, 3] {
            let NextAction::Send(_, 0) = load.handle_result(number, &response("hello"), now(5))
            else {
                panic!("all requests are made")
            };
        }
        let NextAction::Exit(output, 0) = load.handle_result(4, &response("longer"), now(10))
        else {
            panic!("an end")
        };
        let text: String = output.into_iter().map(|(_, text)| text.into_string()).collect();
        for line in [
            "Complete requests:      5",
            "Failed requests:        1",
            "Requests per second:    500.00 [#/sec] (mean)",
            "Total:          2    3   1.6      3       6",
            " 100%      6 (longest request)",
        ] {
            assert!(text.lines().any(|found| found == line), "{line:?} is not in\n{text}");
        }
    }

    #[test]
    fn reports_connection_errors() {
        let mut load = read("http://web/").expect("the arguments are valid");
        load.record_sent(0, Time::default());
        let NextAction::Exit(output, code) =
            load.handle_result(0, &NetResult::UnknownHost, Time::default())
        else {
            panic!("it ends")
        };
        let reason = "ab: apr_sockaddr_info_get() for web: Name or service not known (670002)\n";
        assert_eq!((output.last().map(|it| it.1.as_str()), code), (Some(reason), 1));
    }
}
