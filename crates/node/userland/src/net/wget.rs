//! `wget`: its flags and its output.
//!
//! Models BusyBox 1.37 and GNU Wget 1.21. Departure: GNU Wget does not retry after a timeout.

use std::net::Ipv4Addr;

use super::fetch::{Client, Fetch, FetchArgs, REDIRECTS_MAX, basic_authorization};
use super::headers::{joined, reason_phrase, response_lines};
use super::{CertificateError, ClientEnv, NetRequest, NetResult, Next, ProgramOutput, failed};
use crate::files::{Files, absolute_path};
use crate::{ProgramState, Stream};
use orrery_api::{HttpResponse, Str, Timestamp};
use orrery_sim::{Duration, Printout, Time, wrap};

/// The number of redirects that BusyBox and GNU Wget follow.
const REDIRECTS: (u32, u32) = (16, 20);

/// Derives the request from the flags, and reads the files that they name.
pub(super) fn configure(
    command: &mut FetchArgs,
    env: Option<ClientEnv<'_>>,
) -> Result<(), ProgramState> {
    let is_gnu = command.client == Client::GnuWget;
    if let Some((_, rest)) = command.flags("n").iter().find(|it| is_gnu && !"vcdHp".contains(it.1))
    {
        return Err(failed(format!("wget: illegal option -- `-n{rest}'\n"), 2));
    }
    let read = |flag| {
        let Some((name, env)) = command.value(flag).zip(env) else { return Ok(None) };
        let missing =
            || failed(format!("wget: can't open '{name}': No such file or directory\n"), 1);
        env.read(name).map(Some).ok_or_else(missing)
    };
    let data = read("post-file|body-file")?.or(command.value("post-data|body-data").map(Str::from));
    let authorities = read("ca-certificate")?;
    let certificate = read("certificate")?;
    (command.tls_files.authorities, command.tls_files.certificate) = (authorities, certificate);
    let method = match () {
        () if data.is_some() => "POST",
        () if is_gnu && command.has("spider") => "HEAD",
        () => "GET",
    };
    command.method = command.value("method").unwrap_or(method).into();
    let agent = if is_gnu { "Wget/1.21.3" } else { "Wget" };
    let agent = command.value("U|user-agent").unwrap_or(agent).to_owned();
    let password = command.value("password|http-password").unwrap_or_default();
    let login = command
        .value("user|http-user")
        .map(|user| basic_authorization(&format!("{user}:{password}")));
    let defaults = [
        ("authorization", login.as_deref().unwrap_or_default()),
        ("user-agent", &agent),
        ("content-type", if data.is_some() { "application/x-www-form-urlencoded" } else { "" }),
    ];
    command.set_headers(&defaults, "header");
    command.body = data.unwrap_or_default();
    command.timeout = command.shortest_timeout("T|timeout|connect-timeout");
    command.response_timeout =
        command.shortest_timeout("T|timeout").or(Some(Duration::from_secs(900)));
    // BusyBox does not verify certificates.
    command.is_insecure = !is_gnu || command.has("no-check-certificate");
    Ok(())
}

/// Returns the message and exit code for a URL that is missing or invalid.
pub(super) fn url_error(url: Option<&Str>) -> (Printout, i32) {
    (
        url.map_or("wget: missing URL\n".into(), |url| format!("wget: bad address '{url}'\n"))
            .into(),
        1,
    )
}

/// The output of one request.
struct Report<'a> {
    fetch: &'a Fetch,
    command: &'a FetchArgs,
    now: Time,
    output: &'a mut ProgramOutput,
}

/// Prints the result of a request, and returns what wget does next.
pub(super) fn report(
    fetch: &Fetch,
    result: &NetResult,
    now: Time,
    files: &mut dyn Files,
    output: &mut ProgramOutput,
) -> Next {
    let mut report = Report { fetch, command: &fetch.command, now, output };
    match fetch.command.client {
        Client::GnuWget => report.gnu(result, files),
        _ => report.busybox(result, files).unwrap_or_else(|message| {
            report.output.push((Stream::Err, wrap!(message, "wget: {message}\n")));
            Next::Exit(1)
        }),
    }
}

impl Report<'_> {
    /// Prints `text` unless `--quiet` is given.
    fn log(&mut self, text: impl Into<Printout>) {
        if !self.command.has("q|quiet") {
            self.output.push((Stream::Err, text.into()));
        }
    }

    /// Returns whether GNU Wget was given `-nv`.
    fn is_brief(&self) -> bool {
        self.command.flags("n").contains(&("n", "v")) || self.command.has("no-verbose")
    }

    /// Prints `text` unless `--quiet` or `-nv` is given.
    fn detail(&mut self, text: String) {
        if !self.is_brief() {
            self.log(text);
        }
    }

    /// Prints the status line and the headers with `--server-response`.
    fn print_headers(&mut self, lines: &[String]) {
        if self.command.has("S|server-response") {
            self.output.push((Stream::Err, joined("  ", lines, "\n").into()));
        }
    }

    /// Returns the output file's name, or `None` for stdout.
    fn file_name(&self) -> Option<String> {
        let name = self.fetch.remote_name().unwrap_or("index.html");
        match (self.command.value("O|output-document"), self.command.value("P|directory-prefix")) {
            (Some("-" | "/dev/stdout"), _) => None,
            (Some(name), _) => Some(name.to_owned()),
            (None, Some(dir)) => Some(format!("{}/{name}", dir.trim_end_matches('/'))),
            (None, None) => Some(name.to_owned()),
        }
    }

    /// Returns whether a download would replace a file, although neither `-O` nor `-c` allows it.
    fn would_clobber(&self, name: &str, files: &dyn Files) -> bool {
        !self.command.has("O|c") && files.stat(&absolute_path(&self.command.cwd, name)).is_ok()
    }

    /// Prints a result as BusyBox does. `Err` holds its error message.
    fn busybox(&mut self, result: &NetResult, files: &mut dyn Files) -> Result<Next, Printout> {
        let fetch = self.fetch;
        let (NetResult::Refused(ip)
        | NetResult::NoRoute(ip, _)
        | NetResult::TimedOut(ip, _)
        | NetResult::Closed(ip)
        | NetResult::NoResponse(ip, _)
        | NetResult::Response(ip, _)) = result
        else {
            return Err(format!("bad address '{}'", fetch.authority()).into());
        };
        self.log(format!("Connecting to {} ({ip}:{})\n", fetch.authority(), fetch.port));
        let cannot_connect = |reason| format!("can't connect to remote host ({ip}): {reason}");
        let response = match result {
            NetResult::Response(_, response) => response,
            NetResult::Refused(_) => return Err(cannot_connect("Connection refused").into()),
            NetResult::NoRoute(..) => return Err(cannot_connect("No route to host").into()),
            NetResult::Closed(_) => return Err("error getting response".into()),
            NetResult::NoResponse(..) => return Err("download timed out".into()),
            _ if fetch.timeout.is_some() => return Err("download timed out".into()),
            _ => return Err(cannot_connect("Connection timed out").into()),
        };
        let mut lines = response_lines(response, self.now, (false, false));
        if response.code >= 400 {
            self.print_headers(&lines[..1]);
            return Err(format!("server returned error: {}", lines[0]).into());
        }
        lines.push(String::new());
        self.print_headers(&lines);
        match fetch.redirected(response) {
            Some(_) if fetch.redirects >= REDIRECTS.0 => return Err("too many redirections".into()),
            Some(next) => return Ok(Next::Request(NetRequest::Http(next.into()))),
            None => {}
        }
        match self.file_name() {
            _ if self.command.has("spider") => self.log("remote file exists\n".to_owned()),
            Some(name) if self.would_clobber(&name, files) => {
                return Err(format!("can't open '{name}': File exists").into());
            }
            Some(name) => {
                let saved = self.command.save(&name, &response.body, files);
                saved.map_err(|error| wrap!(error, "can't open '{name}': {error}"))?;
                let bar = busybox_progress(&name, orrery_api::bytes::len(&response.body));
                self.log(format!("saving to '{name}'\n{bar}'{name}' saved\n"));
            }
            None => {
                self.log("writing to stdout\n".to_owned());
                self.output.push((Stream::Out, response.body.to_string().into()));
                self.log(
                    busybox_progress("-", orrery_api::bytes::len(&response.body))
                        + "written to stdout\n",
                );
            }
        }
        Ok(Next::Exit(0))
    }

    /// Prints a result as GNU Wget does.
    fn gnu(&mut self, result: &NetResult, files: &mut dyn Files) -> Next {
        let fetch = self.fetch;
        let host = &self.fetch.host;
        let keeps = self.command.flags("n").contains(&("n", "c")) || self.command.has("no-clobber");
        if let Some(name) = self.file_name().filter(|it| keeps && self.would_clobber(it, files)) {
            self.detail(format!("File '{name}' already there; not retrieving.\n\n"));
            return Next::Exit(0);
        }
        if self.command.has("spider") {
            self.detail("Spider mode enabled. Check if remote file exists.\n".to_owned());
        }
        self.detail(format!("--{}--  {}\n", gnu_time(fetch.started), fetch.url()));
        let (NetResult::Refused(ip)
        | NetResult::NoRoute(ip, _)
        | NetResult::TimedOut(ip, _)
        | NetResult::Closed(ip)
        | NetResult::NoResponse(ip, _)
        | NetResult::BadCertificate(ip, _)
        | NetResult::Response(ip, _)) = result
        else {
            self.detail(format!(
                "Resolving {host} ({host})... failed: Name or service not known.\n"
            ));
            self.log(format!("wget: unable to resolve host address '{host}'\n"));
            return Next::Exit(4);
        };
        self.detail(match host.parse::<Ipv4Addr>() {
            Ok(_) => format!("Connecting to {ip}:{}... ", fetch.port),
            Err(_) => format!(
                "Resolving {host} ({host})... {ip}\nConnecting to {host} ({host})|{ip}|:{}... ",
                fetch.port
            ),
        });
        match result {
            NetResult::Response(_, response) => self.gnu_response(response, files),
            NetResult::BadCertificate(_, error) => {
                self.detail("connected.\n".to_owned());
                let certificate = format!("ERROR: The certificate of '{host}'");
                self.log(match error {
                    CertificateError::UnknownIssuer | CertificateError::SelfSigned => format!(
                        "{certificate} is not trusted.\n{certificate} doesn't have a known issuer.\n"
                    ),
                    CertificateError::NoTls | CertificateError::ProtocolVersion => "Unable to establish SSL connection.\n".to_owned(),
                    CertificateError::Expired => format!("{certificate} has expired.\n"),
                    CertificateError::WrongName => {
                        format!("The certificate's owner does not match hostname '{host}'\n")
                    }
                });
                Next::Exit(5)
            }
            NetResult::Closed(_) => self.gnu_unanswered("No data received."),
            NetResult::NoResponse(..) => {
                self.gnu_unanswered("Read error (Connection timed out) in headers.")
            }
            NetResult::Refused(_) => {
                self.log("failed: Connection refused.\n".to_owned());
                if self.command.has("retry-connrefused") { self.gnu_retry() } else { Next::Exit(4) }
            }
            NetResult::NoRoute(..) => {
                self.log("failed: No route to host.\n".to_owned());
                Next::Exit(4)
            }
            _ => {
                self.log("failed: Connection timed out.\nGiving up.\n\n".to_owned());
                Next::Exit(4)
            }
        }
    }

    /// Reports a request that got no response, and retries it.
    fn gnu_unanswered(&mut self, error: &str) -> Next {
        self.detail("connected.\nHTTP request sent, awaiting response... ".to_owned());
        self.log(format!("{error}\n"));
        self.gnu_retry()
    }

    /// Retries the request if tries are left.
    fn gnu_retry(&mut self) -> Next {
        let tried = self.fetch.retries + 1;
        let tries = self.command.number("t|tries").unwrap_or(20);
        if tries != 0 && tried >= tries {
            return Next::Exit(4);
        }
        self.detail("Retrying.\n\n".to_owned());
        let seconds = tried.min(self.command.number("waitretry").unwrap_or(10)).max(1);
        self.fetch.retry(self.now, Duration::from_secs(seconds.into()))
    }

    fn gnu_response(&mut self, response: &HttpResponse, files: &mut dyn Files) -> Next {
        let HttpResponse { code, media_type, body, location, .. } = response;
        let time = gnu_time(self.now);
        let phrase = reason_phrase(*code);
        let url = self.fetch.url();
        let has_headers = self.command.has("S|server-response");
        let status = if has_headers { String::new() } else { format!("{code} {phrase}") };
        self.detail(format!("connected.\nHTTP request sent, awaiting response... {status}\n"));
        self.print_headers(&response_lines(response, self.now, (false, true)));
        if let Some(next) = self.fetch.redirected(response) {
            self.detail(format!("Location: {location} [following]\n"));
            let limit =
                self.command.number("max-redirect").unwrap_or(REDIRECTS.1).min(REDIRECTS_MAX);
            if self.fetch.redirects < limit {
                return Next::Request(NetRequest::Http(next.into()));
            }
            self.log(format!("{limit} redirections exceeded.\n"));
            return Next::Exit(8);
        }
        let is_spider = self.command.has("spider");
        let len = orrery_api::bytes::len(body);
        if *code >= 400 {
            self.log(match is_spider {
                true => "Remote file does not exist -- broken link!!!\n".to_owned(),
                false => format!("{time} ERROR {code}: {phrase}.\n"),
            });
            self.detail("\n".to_owned());
            return Next::Exit(if *code == 401 { 6 } else { 8 });
        }
        let media_type = media_type.split(';').next().unwrap_or("");
        self.detail(format!("Length: {len}{} [{media_type}]\n", gnu_size(len)));
        let name = self.file_name().and_then(|name| {
            let mut names =
                std::iter::once(name.clone()).chain((1..).map(|it: u32| format!("{name}.{it}")));
            names.find(|name| !self.would_clobber(name, files))
        });
        let done = format!("\n{}\n{time} (100 MB/s)", gnu_progress(len));
        let brief = format!(
            "{time} URL:{url} [{len}/{len}] -> \"{}\" [1]\n",
            name.as_deref().unwrap_or("-")
        );
        let (brief, detailed) = match name {
            _ if is_spider => {
                (format!("{time} URL: {url} {code} {phrase}\n"), "Remote file exists.\n\n".into())
            }
            Some(name) => {
                if let Err(error) = self.command.save(&name, body, files) {
                    self.log(wrap!(error, "{name}: {error}\n"));
                    return Next::Exit(3);
                }
                (brief, format!("Saving to: '{name}'\n{done} - '{name}' saved [{len}/{len}]\n\n"))
            }
            None => {
                self.detail("Saving to: 'STDOUT'\n".to_owned());
                self.output.push((Stream::Out, body.to_string().into()));
                (brief, format!("{done} - written to stdout [{len}/{len}]\n\n"))
            }
        };
        self.log(if self.is_brief() { brief } else { detailed });
        Next::Exit(0)
    }
}

/// Returns BusyBox's progress bar at the end of a download.
fn busybox_progress(name: &str, len: usize) -> String {
    let name = name.rsplit('/').next().unwrap_or_default();
    let size = if len < 100_000 { len.to_string() } else { format!("{}k", len / 1024) };
    format!("{name:<20.20} 100% |{}| {size:>5}  0:00:00 ETA\n", "*".repeat(32))
}

/// Returns GNU Wget's progress lines, which have a dot for each KiB.
fn gnu_progress(len: usize) -> String {
    let line = |start: usize| {
        let dot = |at| if (start + at + 1) * 1024 <= len { '.' } else { ' ' };
        let groups = (0..5).map(|group| (0..10).map(|at| dot(group * 10 + at)).collect::<String>());
        let dots = groups.collect::<Vec<_>>().join(" ");
        let end = (start + 50) * 1024;
        let (percent, rest) =
            if end > len { (100, '=') } else { (end / 1024 * 100 / (len / 1024), ' ') };
        format!("{start:>6}K {dots}{percent:>3}%  100M{rest}0s\n")
    };
    (0..=len / 1024).step_by(50).map(line).collect()
}

/// Returns the rounded size that GNU Wget prints after a length of at least 1 KiB.
fn gnu_size(len: usize) -> String {
    let (size, unit) = match len {
        ..1024 => return String::new(),
        1024..0x10_0000 => (len as f64 / 1024.0, 'K'),
        _ => (len as f64 / 1_048_576.0, 'M'),
    };
    format!(" ({size:.0$}{unit})", usize::from(size < 10.0))
}

/// Formats a time as `2026-11-21 23:48:43`.
fn gnu_time(time: Time) -> String {
    Timestamp::at(time).to_string().trim_end_matches('Z').replace('T', " ")
}
