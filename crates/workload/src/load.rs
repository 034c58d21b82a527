//! `ab`, Apache's load generator: sends concurrent requests and reports their latency.
//!
//! Based on ApacheBench 2.3. This module does no networking: it consumes results and returns how
//! many requests to send next.

use std::fmt::Write;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::known::failed;
use orrery_programs::net::{Fetch, Heard, Said, phrase};
use orrery_programs::{Start, Stream};
use orrery_sim::{Duration, Log, SharedSort, Time, VecMap};

/// Maximum number of requests, and (below) maximum concurrency.
const REQUESTS_MAX: u32 = 1_000_000;
const AT_ONCE_MAX: u32 = 20_000;
/// The number of requests that `-t` implies.
const REQUESTS_TIMED: u32 = 50_000;
/// Response timeout in seconds.
const PATIENCE: &str = "30";

const GREETING: &str = "This is ApacheBench, Version 2.3 <$Revision: 1923142 $>\n\
     Copyright 1996 Adam Twiss, Zeus Technology Ltd, http://www.zeustech.net/\n\
     Licensed to The Apache Software Foundation, http://www.apache.org/\n\n";

/// The options and progress of one `ab` run.
#[derive(Clone, Debug)]
pub struct Load {
    /// The request to repeat.
    pub fetch: Arc<Fetch>,
    /// The server's address, once resolved.
    pub ip: Option<Ipv4Addr>,
    requests: u32,
    at_once: u32,
    /// The `-t` time limit; `None` runs until all requests are done.
    lasts: Option<Duration>,
    is_quiet: bool,
    begun: Time,
    /// Send times of the requests in flight, by call number.
    sent: VecMap<u64, Time>,
    made: u32,
    /// Latency of each response in microseconds.
    took: Log<u32>,
    /// Body length of the first response. Responses of another length count as failed.
    length: Option<usize>,
    differing: u32,
    refusing: u32,
    bytes: (usize, usize),
}

/// The next step of `ab` after a result.
pub enum Next {
    /// Print this output and send this many more requests.
    Asks(Said, u32),
    /// Print this output and exit with this code.
    Ends(Said, i32),
}

impl Load {
    /// Parses the arguments. The error is the program's immediate exit.
    pub fn read(args: &[&str], now: Time) -> Result<Self, Start> {
        let wrong = |why: &str| {
            let usage = "Usage: ab [options] [http[s]://]hostname[:port]/path\n";
            failed(22, format!("ab: {why}\n{usage}"))
        };
        let (mut url, mut is_quiet, mut args) = (None, false, args.iter());
        let (mut requests, mut at_once, mut lasts) = (1, 1, None);
        while let Some(arg) = args.next() {
            let Some(flag) = arg.strip_prefix('-') else {
                url = Some(*arg);
                continue;
            };
            let (name, value) = flag.split_at(flag.len().min(1));
            let is_switch =
                matches!(name, "q" | "k" | "d" | "S" | "l" | "r" | "i" | "V" | "h" | "w");
            let value = match value {
                "" if !is_switch => args.next().copied().unwrap_or_default(),
                value => value,
            };
            let number = value.parse::<u32>().ok().filter(|number| *number > 0);
            match (name, number) {
                ("q", _) => is_quiet = true,
                ("n", Some(number)) => requests = number,
                ("n", None) => return Err(wrong("Invalid number of requests")),
                ("c", Some(number)) => at_once = number,
                ("c", None) => return Err(wrong("Invalid concurrency")),
                ("t", Some(seconds)) => {
                    lasts = Some(Duration::from_secs(seconds.into()));
                    requests = REQUESTS_TIMED;
                }
                ("V", _) => {
                    return Err(Start::Done {
                        said: vec![(Stream::Out, GREETING.into())],
                        code: 0,
                    });
                }
                _ if is_switch || matches!(name, "s" | "H" | "m" | "p" | "T" | "C" | "v") => {}
                _ => return Err(wrong(&format!("invalid option -- '{name}'"))),
            }
        }
        let fetch = url.and_then(|url| Fetch::read("wget", &["-T", PATIENCE, url]).ok());
        let Some(fetch) = fetch else { return Err(wrong("wrong number of arguments")) };
        if requests > REQUESTS_MAX {
            return Err(failed(22, format!("ab: at most {REQUESTS_MAX} requests are simulated\n")));
        }
        if at_once > AT_ONCE_MAX {
            return Err(wrong(&format!("Invalid Concurrency [Range 0..{AT_ONCE_MAX}]")));
        }
        if at_once > requests {
            return Err(wrong(
                "Cannot use concurrency level greater than total number of requests",
            ));
        }
        Ok(Self {
            fetch: fetch.into(),
            ip: None,
            requests,
            at_once,
            lasts,
            is_quiet,
            begun: now,
            sent: VecMap::new(),
            made: 0,
            took: Log::default(),
            length: None,
            differing: 0,
            refusing: 0,
            bytes: (0, 0),
        })
    }

    /// Records that the request with this call number was sent.
    pub fn ask(&mut self, number: u64, now: Time) {
        self.made += 1;
        self.sent.insert(number, now);
    }

    /// Handles the result of a request.
    pub fn hear(&mut self, number: u64, heard: &Heard, now: Time) -> Next {
        let mut said = Vec::new();
        if self.took.is_empty() {
            let end = if self.requests > 150 { "\n" } else { "..." };
            let host = &self.fetch.host;
            said.push((Stream::Out, format!("{GREETING}Benchmarking {host} (be patient){end}")));
        }
        let Some(sent) = self.sent.remove(&number) else { return Next::Asks(Vec::new(), 0) };
        let answer = match heard {
            Heard::Answer(ip, answer) => {
                self.ip = Some(*ip);
                answer
            }
            other => {
                let (why, code) = self.trouble(other);
                said.push((Stream::Err, why));
                return Next::Ends(said, code);
            }
        };
        self.took.push(u32::try_from(now.since(sent).as_micros()).unwrap_or(u32::MAX));
        let body = answer.body.len();
        let head = format!("HTTP/1.1 {} {}", answer.code, phrase(answer.code)).len() + 200;
        self.bytes = (self.bytes.0 + head + body, self.bytes.1 + body);
        self.differing += u32::from(*self.length.get_or_insert(body) != body);
        self.refusing += u32::from(!(200..300).contains(&answer.code));
        let done = self.took.len() as u32;
        let is_loud = self.requests > 150 && !self.is_quiet;
        if is_loud && done.is_multiple_of((self.requests / 10).max(100)) {
            said.push((Stream::Err, format!("Completed {done} requests\n")));
        }
        let is_over = self.lasts.is_some_and(|lasts| now.since(self.begun) >= lasts);
        if done == self.requests || is_over {
            let end = format!("Finished {done} requests\n");
            said.push(match (is_loud, self.requests > 150) {
                (true, _) => (Stream::Err, end),
                (false, true) => (Stream::Out, String::new()),
                (false, false) => (Stream::Out, "..done\n".to_owned()),
            });
            said.push((Stream::Out, self.report(now)));
            return Next::Ends(said, 0);
        }
        // The first response resolves the address; after that `ab` runs at full concurrency.
        let under_way = self.sent.len() as u32;
        let more = (self.at_once - under_way.min(self.at_once)).min(self.requests - self.made);
        Next::Asks(said, more)
    }

    /// Returns the error message and exit code for a request that got no response.
    fn trouble(&self, heard: &Heard) -> (String, i32) {
        let (mut text, code) = match heard {
            Heard::Unknown => (
                format!(
                    "ab: apr_sockaddr_info_get() for {}: Name or service not known (670002)\n",
                    self.fetch.host
                ),
                1,
            ),
            Heard::Silent(..) => {
                ("apr_pollset_poll: The timeout specified has expired (70007)\n".to_owned(), 1)
            }
            _ => ("apr_socket_recv: Connection refused (111)\n".to_owned(), 111),
        };
        if !self.took.is_empty() {
            text += &format!("Total of {} requests completed\n", self.took.len());
        }
        (text, code)
    }

    /// Formats the final report. Times are rounded to milliseconds, as `ab` does.
    fn report(&self, now: Time) -> String {
        let mut took: Vec<f64> =
            self.took.iter().map(|micros| f64::from(*micros) / 1000.0).collect();
        took.shared_sort_by(f64::total_cmp);
        let (count, seconds) = (took.len() as f64, now.since(self.begun).as_secs_f64());
        let mean = took.iter().sum::<f64>() / count;
        let spread =
            took.iter().map(|it| (it - mean).powi(2)).sum::<f64>() / (count - 1.0).max(1.0);
        let at = |percent: usize| took[(took.len() * percent / 100).min(took.len() - 1)].round();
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
            self.at_once,
            self.differing,
        );
        if self.differing > 0 {
            let differing = self.differing;
            _ = writeln!(text, "   (Connect: 0, Receive: 0, Length: {differing}, Exceptions: 0)");
        }
        if self.refusing > 0 {
            _ = writeln!(text, "Non-2xx responses:      {}", self.refusing);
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
            f64::from(self.at_once) * seconds * 1000.0 / count,
            seconds * 1000.0 / count,
            per_second(self.bytes.0 as f64 / 1024.0),
        );
        let (min, max) = (took[0].round(), took[took.len() - 1].round());
        let row = |name: &str, (min, mean, spread, median, max): (f64, f64, f64, f64, f64)| {
            format!("{name:<12}{min:>5} {:>4} {spread:>5.1} {median:>6} {max:>7}\n", mean.round())
        };
        let all = (min, mean, spread.sqrt(), at(50), max);
        text += &row("Connect:", (0.0, 0.0, 0.0, 0.0, 0.0));
        for name in ["Processing:", "Waiting:", "Total:"] {
            text += &row(name, all);
        }
        if took.len() > 1 {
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
    use orrery_api::HttpResponse;

    fn read(line: &str) -> Result<Load, Start> {
        Load::read(&line.split(' ').collect::<Vec<_>>(), Time::default())
    }

    #[test]
    fn refuses_what_it_cannot_do() {
        let check = |line: &str, expected: &str| {
            let Err(Start::Done { said, .. }) = read(line) else { panic!("{line} is refused") };
            assert_eq!(said[0].1.lines().next(), Some(expected), "{line}");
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
    fn asks_as_often_at_once_as_it_is_told_to() {
        let mut load = read("-n 5 -c 3 http://web/").expect("the arguments are valid");
        let answer = |body: &str| {
            let answer = HttpResponse::new(200, "text/html", body);
            Heard::Answer(Ipv4Addr::new(10, 96, 0, 9), answer.into())
        };
        let now = |millis: u64| Time::from_micros(millis * 1000);
        load.ask(0, now(0));
        let Next::Asks(_, 3) = load.hear(0, &answer("hello"), now(2)) else { panic!("three more") };
        for number in 1..=3 {
            load.ask(number, now(2));
        }
        let Next::Asks(_, 1) = load.hear(2, &answer("hello"), now(4)) else { panic!("the last") };
        load.ask(4, now(4));
        for number in [1, 3] {
            let Next::Asks(_, 0) = load.hear(number, &answer("hello"), now(5)) else {
                panic!("all requests are made")
            };
        }
        let Next::Ends(said, 0) = load.hear(4, &answer("longer"), now(10)) else {
            panic!("an end")
        };
        let text: String = said.into_iter().map(|(_, text)| text).collect();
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
    fn says_why_there_is_no_answer() {
        let mut load = read("http://web/").expect("the arguments are valid");
        load.ask(0, Time::default());
        let Next::Ends(said, code) = load.hear(0, &Heard::Unknown, Time::default()) else {
            panic!("it ends")
        };
        let why = "ab: apr_sockaddr_info_get() for web: Name or service not known (670002)\n";
        assert_eq!((said.last().map(|it| it.1.as_str()), code), (Some(why), 1));
    }
}
