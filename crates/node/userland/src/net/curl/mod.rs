//! `curl`: its flags and its output.
//!
//! Models curl 7.88, without its progress meter and the details of a TLS handshake.

mod tls;

use std::net::Ipv4Addr;

use self::tls::{authorities_file, check_tls_files, tls_failure};
use super::cookies::Jar;
use super::fetch::{Fetch, FetchArgs, REDIRECTS_MAX, basic_authorization};
use super::headers::{joined, request_lines, response_lines};
use super::url::{self, percent_encoded};
use super::write_out::write_out;
use super::{
    CertificateError, ClientEnv, NetRequest, NetResult, Next, ProgramOutput, TLS_HEADER, failed,
};
use crate::files::Files;
use crate::{BYTES_MAX, ProgramState, Stream};
use orrery_api::{HttpResponse, Str};
use orrery_sim::budget::Exceeded;
use orrery_sim::{Duration, Printout, Time, declined, wrap};

const DATA_FLAGS: &str = "d|data|data-ascii|data-binary|data-raw|data-urlencode|json";
const TRY_HELP: &str = "curl: try 'curl --help' or 'curl --manual' for more information\n";
/// The text that follows every certificate error.
const CERTIFICATE_HELP: &str = "More details here: https://curl.se/docs/sslcerts.html\n\ncurl \
    failed to verify the legitimacy of the server and therefore could not\nestablish a secure \
    connection to it. To learn more about this situation and\nhow to fix it, please visit the web \
    page mentioned above.\n";

/// An exit code with its message.
type Failure = (i32, Printout);

/// Derives the request from the flags, and reads the files that they name.
pub(super) fn configure(
    command: &mut FetchArgs,
    env: Option<ClientEnv<'_>>,
) -> Result<(), ProgramState> {
    if command.has("V|version") {
        let text = "curl 7.88.1 (x86_64-pc-linux-gnu) libcurl/7.88.1\nProtocols: http https\n";
        return Err(ProgramState::Exited { output: vec![(Stream::Out, text.into())], code: 0 });
    }
    check_values(command)?;
    let is_default = |name: &str| name == "eth0" || env.is_none_or(|env| env.address == name);
    if !command.value("interface").is_none_or(is_default) {
        return Err(failed(declined!("curl: a source other than eth0 is not simulated\n"), 2));
    }
    if let Some(env) = env {
        read_files(command, env)?;
    }
    let data = Str::from(read_data(command, env)?);
    let has_body = command.has(DATA_FLAGS) && !command.has("G|get");
    let method = match () {
        () if command.has("I|head") => "HEAD",
        () if has_body => "POST",
        () => "GET",
    };
    command.method = command.value("X|request").unwrap_or(method).into();
    *(if has_body { &mut command.body } else { &mut command.query }) = data;
    let value = |names| command.value(names).map(str::to_owned);
    let bearer = value("oauth2-bearer").map(|token| format!("Bearer {token}"));
    let login = bearer.or(command.value("u|user").map(basic_authorization)).unwrap_or_default();
    let agent = value("A|user-agent").unwrap_or("curl/7.88.1".to_owned());
    let referer = value("e|referer").unwrap_or_default();
    let cookies = command.flags("b").into_iter().map(|(_, it)| it).filter(|it| it.contains('='));
    let cookie = cookies.collect::<Vec<_>>().join("; ");
    let (accept, media_type) = match command.has("json") {
        true => ("application/json", "application/json"),
        false => ("*/*", if has_body { "application/x-www-form-urlencoded" } else { "" }),
    };
    let length =
        if has_body { orrery_api::bytes::len(&command.body).to_string() } else { String::new() };
    let defaults = [
        ("authorization", login.as_str()),
        ("user-agent", &agent),
        ("accept", accept),
        ("accept-encoding", if command.has("compressed") { "deflate, gzip, br, zstd" } else { "" }),
        ("referer", &referer),
        ("cookie", &cookie),
        ("content-length", &length),
        ("content-type", media_type),
    ];
    command.set_headers(&defaults, "H|header");
    command.timeout = command.shortest_timeout("m|max-time|connect-timeout");
    command.response_timeout = command.shortest_timeout("m|max-time");
    command.is_insecure = command.has("k|insecure");
    if let Some(env) = env {
        command.tls_files.authorities = env.read(&authorities_file(command, env));
        command.tls_files.certificate = command.value("E|cert").and_then(|name| env.read(name));
        if command.urls.iter().any(|url| url.starts_with("https://")) {
            check_tls_files(command, env)
                .map_err(|failure| failed(error_text(command, &failure), failure.0))?;
        }
    }
    Ok(())
}

/// Checks the values of the flags, and expands the patterns in the URLs.
fn check_values(command: &mut FetchArgs) -> Result<(), ProgramState> {
    const NUMBERS: &str = "m|connect-timeout|max-redirs|retry|retry-delay|retry-max-time";
    let fail = |code, text: &str| failed(error_text(command, &(code, text.into())), code);
    if let Some((name, _)) = command.flags(NUMBERS).iter().find(|it| it.1.parse::<f64>().is_err()) {
        let dashes = &"--"[..name.len().min(2)];
        let problem = "expected a proper numerical parameter";
        return Err(failed(format!("curl: option {dashes}{name}: {problem}\n{TRY_HELP}"), 2));
    }
    if command.value("u").is_some_and(|login| !login.contains(':')) {
        let text = declined!("curl: the password prompt is not simulated; use -u USER:PASSWORD\n");
        return Err(failed(text.to_owned(), 2));
    }
    for (_, rule) in command.flags("resolve") {
        let address = rule.splitn(3, ':').nth(2).and_then(|ips| ips.split(',').next());
        if !address.is_some_and(|ip| ip.parse::<Ipv4Addr>().is_ok() || ip.contains(':')) {
            return Err(fail(49, &format!("Couldn't parse CURLOPT_RESOLVE entry '{rule}'")));
        }
    }
    let is_https_only =
        command.value("proto").is_some_and(|it| matches!(it, "=https" | "-all,https"));
    if is_https_only && command.urls.iter().any(|url| !url.starts_with("https://")) {
        return Err(fail(1, "Protocol \"http\" not supported or disabled in libcurl"));
    }
    if !command.has("g") {
        let urls = url::expand(&command.urls)
            .map_err(|problem| failed(error_text(command, &(3, problem)), 3))?;
        (command.is_one_pattern, command.urls) = (command.urls.len() == 1, urls);
    }
    Ok(())
}

/// Reads the cookie files, and replaces `-H @FILE` and `-w @FILE` with the files' contents.
fn read_files(command: &mut FetchArgs, env: ClientEnv<'_>) -> Result<(), ProgramState> {
    let host =
        command.urls.first().and_then(|url| url.rsplit("://").next()?.split([':', '/']).next());
    let mut bytes = 0;
    for (flag, value) in std::mem::take(&mut command.flags) {
        match (flag.as_str(), value.strip_prefix('@')) {
            ("H" | "w", Some(name)) => {
                let text = read_file(name, env, &mut bytes)?;
                let values = if flag == "H" {
                    text.lines().collect()
                } else {
                    vec![text.trim_end_matches('\n')]
                };
                command.flags.extend(values.into_iter().map(|it| (flag.clone(), it.into())));
                continue;
            }
            ("b", _) if !value.contains('=') => {
                let text = env.read(&value).unwrap_or_default();
                let jar = command.jar.get_or_insert_with(Jar::default);
                jar.load(&text, host.unwrap_or_default(), env.now.as_secs());
            }
            ("c", _) => _ = command.jar.get_or_insert_with(Jar::default),
            _ => {}
        }
        command.flags.push((flag, value));
    }
    Ok(())
}

/// Reads a file, or stdin for `-`. `bytes` counts all that have been read.
fn read_file(name: &str, env: ClientEnv<'_>, bytes: &mut usize) -> Result<Str, ProgramState> {
    let text = match name {
        "-" => env.stdin.ok_or(ProgramState::NeedsStdin)?.into(),
        _ => env.read(name).ok_or_else(|| failed(format!("curl: Failed to open {name}\n"), 26))?,
    };
    *bytes += text.len();
    if *bytes > BYTES_MAX {
        Err(failed(Printout::from("curl: ") + Exceeded::Bytes + "\n", 2))
    } else {
        Ok(text)
    }
}

/// Joins the values of `--data` and its variants, reading those that name a file.
fn read_data(command: &FetchArgs, env: Option<ClientEnv<'_>>) -> Result<String, ProgramState> {
    let mut parts = Vec::new();
    let mut len = 0;
    for (flag, value) in command.flags(DATA_FLAGS) {
        if flag == "data-urlencode" {
            let at = value.find('=').or_else(|| value.find('@'));
            let (name, content) = at.map_or(("", value), |at| (&value[..at], &value[at + 1..]));
            let content = match env.filter(|_| at.is_some() && !value.contains('=')) {
                Some(env) => read_file(content, env, &mut len)?,
                None => content.into(),
            };
            let content = percent_encoded(&content).replace("%20", "+");
            parts.push(if name.is_empty() { content } else { format!("{name}={content}") });
            continue;
        }
        let (Some(name), Some(env)) = (value.strip_prefix('@').filter(|_| flag != "data-raw"), env)
        else {
            parts.push(value.to_owned());
            continue;
        };
        let text = read_file(name, env, &mut len)?;
        let keeps_newlines = matches!(flag, "data-binary" | "json");
        parts.push(if keeps_newlines { text.to_string() } else { text.replace(['\r', '\n'], "") });
    }
    Ok(parts.join("&"))
}

/// Returns the text that curl prints for a failure.
fn error_text(command: &FetchArgs, (code, message): &Failure) -> Printout {
    if command.has("s|silent") && !command.has("S|show-error") {
        return Printout::default();
    }
    wrap!(message, "curl: ({code}) {message}\n{}", if *code == 60 { CERTIFICATE_HELP } else { "" })
}

/// Returns the message and exit code for a URL that is missing or invalid.
pub(super) fn url_error(url: Option<&Str>) -> (Printout, i32) {
    match url.map(|url| url.split_once("://")) {
        None => (format!("curl: (2) no URL specified\n{TRY_HELP}").into(), 2),
        Some(Some((scheme, _))) if !matches!(scheme, "http" | "https") => {
            (declined!("curl: (1) Protocol \"{scheme}\" is not simulated\n"), 1)
        }
        Some(_) => ("curl: (3) URL using bad/illegal format or missing URL\n".into(), 3),
    }
}

/// Returns what a server has said about the handshake, if anything.
fn handshake(response: &HttpResponse) -> Option<&str> {
    response.headers.iter().find(|(name, _)| name == TLS_HEADER).map(|(_, it)| it.as_str())
}

/// The output of one request.
struct Report<'a> {
    fetch: &'a Fetch,
    command: &'a FetchArgs,
    now: Time,
    output: &'a mut ProgramOutput,
}

/// Prints the result of a request, and returns what curl does next.
pub(super) fn report(
    fetch: &Fetch,
    result: &NetResult,
    now: Time,
    files: &mut dyn Files,
    output: &mut ProgramOutput,
) -> Next {
    let command = &*fetch.command;
    let mut report = Report { fetch, command, now, output };
    let received = report.connect(result);
    let outcome = match &received {
        Ok((_, response)) => report.receive(response, files),
        Err(failure) => Err(failure.clone()),
    };
    let response = received.ok();
    let (code, message) = match outcome {
        Ok(Some(next)) => return Next::Request(NetRequest::Http(next.into())),
        Ok(None) => (0, Printout::default()),
        Err((code, message)) => {
            report.trace(&format!("* {}\n* Closing connection 0\n", message.as_str()));
            report.error(error_text(command, &(code, message.clone())));
            (code, message)
        }
    };
    if let Some(delay) = report.retry_delay(code, response.map_or(0, |(_, it)| it.code)) {
        return fetch.retry(now, delay);
    }
    write_out(fetch, (response, code, message.as_str()), now, report.output);
    if let Some((name, jar)) = command.value("c").zip(fetch.jar.as_ref())
        && report.write(name, &jar.to_file(), files).is_err()
    {
        report.trace(&format!("* WARNING: failed to save cookies in {name}\n"));
    }
    Next::Exit(code)
}

impl Report<'_> {
    fn error(&mut self, text: Printout) {
        self.output.push((Stream::Err, text));
    }

    /// Prints `text` with `--verbose`.
    fn trace(&mut self, text: &str) {
        if self.command.has("v|verbose") {
            self.error(text.into());
        }
    }

    fn is_http2(&self, response: &HttpResponse) -> bool {
        let is_offered = handshake(response).is_none_or(|it| it.ends_with(" h2"));
        self.fetch.tls.0 && is_offered && !self.command.has("http1.1")
    }

    /// Traces the connection and the request, and returns the server's address and response.
    fn connect<'r>(
        &mut self,
        result: &'r NetResult,
    ) -> Result<(Ipv4Addr, &'r HttpResponse), Failure> {
        let Fetch { host, port, request, target, tls, timeout, .. } = self.fetch;
        let (NetResult::Refused(ip)
        | NetResult::NoRoute(ip, _)
        | NetResult::TimedOut(ip, _)
        | NetResult::Closed(ip)
        | NetResult::NoResponse(ip, _)
        | NetResult::BadCertificate(ip, _)
        | NetResult::Response(ip, _)) = result
        else {
            return Err((6, format!("Could not resolve host: {host}").into()));
        };
        self.trace(&format!("*   Trying {ip}:{port}...\n"));
        let cannot_connect = |millis| {
            let reason = "Couldn't connect to server";
            format!("Failed to connect to {host} port {port} after {millis} ms: {reason}")
        };
        if let NetResult::TimedOut(_, waited) = result {
            let millis = waited.as_millis() + 1;
            let timed_out =
                timeout.map(|_| format!("Connection timed out after {millis} milliseconds"));
            return Err((28, timed_out.unwrap_or_else(|| cannot_connect(millis)).into()));
        }
        if let NetResult::NoRoute(_, waited) = result {
            self.trace(&format!("* connect to {ip} port {port} failed: No route to host\n"));
            return Err((7, cannot_connect(waited.as_millis()).into()));
        }
        if let NetResult::Refused(_) = result {
            self.trace(&format!("* connect to {ip} port {port} failed: Connection refused\n"));
            return Err((7, cannot_connect(0).into()));
        }
        self.trace(&format!("* Connected to {host} ({ip}) port {port} (#0)\n"));
        let response = match result {
            NetResult::Response(_, response) => response,
            NetResult::Closed(_) => return Err((52, "Empty reply from server".into())),
            NetResult::NoResponse(_, waited) => {
                let waited = format!("{} milliseconds", waited.as_millis() + 1);
                return Err((
                    28,
                    format!("Operation timed out after {waited} with 0 bytes received").into(),
                ));
            }
            NetResult::BadCertificate(_, error) => return Err(tls_failure(*error, host)),
            _ => return Err(tls_failure(CertificateError::UnknownIssuer, host)),
        };
        if tls.0 {
            let is_old = *self.fetch.tls_versions().end() < 3
                || handshake(response).is_some_and(|it| it.starts_with("TLSv1.2"));
            self.trace(match is_old {
                true => "* SSL connection using TLSv1.2 / ECDHE-RSA-AES256-GCM-SHA384\n",
                false => "* SSL connection using TLSv1.3 / TLS_AES_128_GCM_SHA256\n",
            });
            self.trace(if tls.1 { "" } else { "*  SSL certificate verify ok.\n" });
        }
        let lines = request_lines(request, target, self.is_http2(response));
        self.trace(&(joined("> ", &lines, "\r\n") + "> \r\n"));
        Ok((*ip, response))
    }

    /// Prints or saves a response. Returns the request that follows its redirect, if any.
    fn receive(
        &mut self,
        response: &HttpResponse,
        files: &mut dyn Files,
    ) -> Result<Option<Fetch>, Failure> {
        let fetch = self.fetch;
        let command = self.command;
        let lines = response_lines(response, self.now, (self.is_http2(response), true));
        self.trace(&(joined("< ", &lines, "\r\n") + "< \r\n"));
        let head = joined("", &lines, "\r\n") + "\r\n";
        if let Some(name) = command.value("D|dump-header") {
            self.write(name, &head, files)?;
        }
        let redirect = fetch.redirected(response).filter(|_| command.has("L|location"));
        let is_error = response.code >= 400;
        let has_body = fetch.request.method != "HEAD"
            && redirect.is_none()
            && !(is_error && command.has("f|fail"));
        let mut text = if command.has("i|include|I|head") { head } else { String::new() };
        if has_body {
            text += &response.body;
        }
        // Every URL of a single pattern has the same output flag.
        let index = if command.is_one_pattern { 0 } else { fetch.url_index };
        let name = match command.flags("o|output|O|remote-name").get(index) {
            Some(("o" | "output", name)) => name,
            Some(_) => fetch.remote_name().ok_or((23, "Remote file name has no length".into()))?,
            None => "-",
        };
        let dir = command.value("output-dir").filter(|_| name != "-");
        if has_body || !text.is_empty() {
            self.write(&dir.map_or(name.to_owned(), |dir| format!("{dir}/{name}")), &text, files)?;
        }
        let limit = command.number("max-redirs").unwrap_or(REDIRECTS_MAX).min(REDIRECTS_MAX);
        match redirect {
            _ if is_error && command.has("f|fail|fail-with-body") => {
                Err((22, format!("The requested URL returned error: {}", response.code).into()))
            }
            _ if response.streams => {
                self.error(declined!("curl: the rest of a streaming response is not simulated\n"));
                Err((18, "transfer closed with outstanding read data remaining".into()))
            }
            Some(_) if fetch.redirects >= limit => {
                Err((47, format!("Maximum ({limit}) redirects followed").into()))
            }
            next => {
                self.trace(&format!("* Connection #0 to host {} left intact\n", fetch.host));
                if let Some(next) = &next {
                    self.trace(&format!("* Issue another request to this URL: '{}'\n", next.url()));
                }
                Ok(next)
            }
        }
    }

    /// Writes to a file, or to stdout for `-`.
    fn write(&mut self, name: &str, text: &str, files: &mut dyn Files) -> Result<(), Failure> {
        match name {
            "-" | "/dev/stdout" => self.output.push((Stream::Out, text.into())),
            "/dev/stderr" => self.error(text.into()),
            _ => self
                .command
                .save(name, text, files)
                .map_err(|error| (23, wrap!(error, "Failed to open the file {name}: {error}")))?,
        }
        Ok(())
    }

    /// Announces a retry after this exit code and HTTP status, and returns its delay. Returns
    /// `None` if curl does not retry.
    fn retry_delay(&mut self, code: i32, status: u16) -> Option<Duration> {
        let command = self.command;
        let retries = self.fetch.retries;
        let left = command.number("retry")?.checked_sub(retries).filter(|left| *left > 0)?;
        let limit = command.number("retry-max-time").filter(|seconds| *seconds > 0);
        let is_late =
            |seconds: u32| self.now >= self.fetch.first_tried + Duration::from_secs(seconds.into());
        let problem = match code {
            _ if limit.is_some_and(is_late) => return None,
            6 | 28 => ": timeout",
            7 if command.has("retry-connrefused") => ": connection refused",
            0 | 22 if matches!(status, 408 | 429 | 500 | 502..=504) => ": HTTP error",
            1.. if command.has("retry-all-errors") => "(retrying all errors)",
            _ => return None,
        };
        let fixed = command.number("retry-delay").filter(|seconds| *seconds > 0);
        let seconds = fixed.unwrap_or((1 << retries.min(10)).min(600));
        if !command.has("s|silent") {
            self.error(format!(
                "Warning: Problem {problem}. Will retry in {seconds} seconds. {left} retries left.\n"
            ).into());
        }
        Some(Duration::from_secs(seconds.into()))
    }
}
