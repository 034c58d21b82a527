//! `curl`: its flags and its output.
//!
//! Models curl 7.88, without its progress meter and the details of a TLS handshake.

use std::net::Ipv4Addr;

use super::fetch::{Command, Fetch, REDIRECTS_MAX, basic_authorization};
use super::headers::{joined, request_lines, response_lines};
use super::{CertificateError, ClientEnv, NetRequest, NetResult, Next, ProgramOutput, failed};
use crate::files::Files;
use crate::{BYTES_MAX, ProgramState, Stream};
use orrery_api::certificate::Certificate;
use orrery_api::{HttpResponse, Str};
use orrery_sim::budget::Exceeded;
use orrery_sim::{Duration, Time};

/// The flags with a value and those without. The last line of each has no effect here.
pub const FLAGS: [&str; 2] = [
    "A|user-agent|b|cookie|d|data|data-ascii|data-binary|data-raw|json|D|dump-header|e|referer|E|\
     cert|key|cacert|H|header|m|max-time|connect-timeout|o|output|u|user|w|write-out|X|request|\
     resolve|retry|retry-delay|max-redirs|url|oauth2-bearer|\
     noproxy|limit-rate|retry-max-time|keepalive-time|proto",
    "f|fail|fail-with-body|G|get|i|include|I|head|k|insecure|L|location|O|remote-name|s|silent|S|\
     show-error|v|verbose|V|version|retry-connrefused|retry-all-errors|\
     4|ipv4|#|progress-bar|no-progress-meter|N|no-buffer|g|globoff|q|compressed|tlsv1.2|tlsv1.3|\
     no-keepalive|http1.1|http2",
];
const DATA_FLAGS: &str = "d|data|data-ascii|data-binary|data-raw|json";
const TRY_HELP: &str = "curl: try 'curl --help' or 'curl --manual' for more information\n";
/// The text that follows every certificate error.
const CERTIFICATE_HELP: &str = "More details here: https://curl.se/docs/sslcerts.html\n\ncurl \
    failed to verify the legitimacy of the server and therefore could not\nestablish a secure \
    connection to it. To learn more about this situation and\nhow to fix it, please visit the web \
    page mentioned above.\n";

/// An exit code with its message.
type Failure = (i32, String);

/// Derives the request from the flags, and reads the files that they name.
pub fn configure(command: &mut Command, env: Option<ClientEnv<'_>>) -> Result<(), ProgramState> {
    if command.has("V|version") {
        let text = "curl 7.88.1 (x86_64-pc-linux-gnu) libcurl/7.88.1\nProtocols: http https\n";
        return Err(ProgramState::Exited { output: vec![(Stream::Out, text.into())], code: 0 });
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
    let [referer, cookie] = ["e|referer", "b|cookie"].map(|names| value(names).unwrap_or_default());
    let (accept, media_type) = match command.has("json") {
        true => ("application/json", "application/json"),
        false => ("*/*", if has_body { "application/x-www-form-urlencoded" } else { "" }),
    };
    let length = if has_body { command.body.len().to_string() } else { String::new() };
    let defaults = [
        ("authorization", login.as_str()),
        ("user-agent", &agent),
        ("accept", accept),
        ("referer", &referer),
        ("cookie", &cookie),
        ("content-length", &length),
        ("content-type", media_type),
    ];
    command.set_headers(&defaults, "H|header");
    command.set_timeout("m|max-time|connect-timeout");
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

/// Joins the values of `--data` and its variants, reading those that name a file.
fn read_data(command: &Command, env: Option<ClientEnv<'_>>) -> Result<String, ProgramState> {
    let (mut parts, mut len) = (Vec::new(), 0);
    for (flag, value) in command.flags(DATA_FLAGS) {
        let (Some(name), Some(env)) = (value.strip_prefix('@').filter(|_| flag != "data-raw"), env)
        else {
            parts.push(value.to_owned());
            continue;
        };
        let text = match name {
            "-" => env.stdin.ok_or(ProgramState::NeedsStdin)?.into(),
            _ => env
                .read(name)
                .ok_or_else(|| failed(format!("curl: Failed to open {name}\n"), 26))?,
        };
        len += text.len();
        if len > BYTES_MAX {
            return Err(failed(format!("curl: {}\n", Exceeded::Bytes), 2));
        }
        let keeps_newlines = matches!(flag, "data-binary" | "json");
        parts.push(if keeps_newlines { text.to_string() } else { text.replace(['\r', '\n'], "") });
    }
    Ok(parts.join("&"))
}

/// Returns the name of the file with the CAs to trust; empty for the system's.
fn authorities_file(command: &Command, env: ClientEnv<'_>) -> String {
    command.value("cacert").map_or_else(|| env.shell.get("CURL_CA_BUNDLE"), str::to_owned)
}

/// Checks that the files for TLS hold what their flags say.
fn check_tls_files(command: &Command, env: ClientEnv<'_>) -> Result<(), Failure> {
    let is_certificate = |text: &Option<Str>| text.as_deref().and_then(Certificate::read).is_some();
    if let Some(name) = command.value("E|cert") {
        if !is_certificate(&command.tls_files.certificate) {
            return Err((58, format!("could not load PEM client certificate from {name}")));
        }
        let key = command.value("key").unwrap_or(name);
        if !env.read(key).is_some_and(|text| text.contains("PRIVATE KEY-----")) {
            return Err((58, format!("unable to set private key file: '{key}' type PEM")));
        }
    }
    let name = authorities_file(command, env);
    match name.is_empty() || command.is_insecure || is_certificate(&command.tls_files.authorities) {
        true => Ok(()),
        false => Err((77, format!("error setting certificate file: {name}"))),
    }
}

/// Returns the text that curl prints for a failure.
fn error_text(command: &Command, (code, message): &Failure) -> String {
    if command.has("s|silent") && !command.has("S|show-error") {
        return String::new();
    }
    format!("curl: ({code}) {message}\n{}", if *code == 60 { CERTIFICATE_HELP } else { "" })
}

/// Returns the message and exit code for a URL that is missing or invalid.
pub fn url_error(url: Option<&Str>) -> (String, i32) {
    match url.map(|url| url.split_once("://")) {
        None => (format!("curl: (2) no URL specified\n{TRY_HELP}"), 2),
        Some(Some((scheme, _))) if !matches!(scheme, "http" | "https") => {
            (format!("curl: (1) Protocol \"{scheme}\" is not simulated\n"), 1)
        }
        Some(_) => ("curl: (3) URL using bad/illegal format or missing URL\n".to_owned(), 3),
    }
}

/// The output of one request.
struct Report<'a> {
    fetch: &'a Fetch,
    command: &'a Command,
    now: Time,
    output: &'a mut ProgramOutput,
}

/// Prints the result of a request, and returns what curl does next.
pub fn report(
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
    let code = match outcome {
        Ok(Some(next)) => return Next::Request(NetRequest::Http(next.into())),
        Ok(None) => 0,
        Err((code, message)) => {
            report.trace(&format!("* {message}\n* Closing connection 0\n"));
            report.error(error_text(command, &(code, message)));
            code
        }
    };
    if let Some(delay) = report.retry_delay(code, response.map_or(0, |(_, it)| it.code)) {
        return fetch.retry(now, delay);
    }
    report.write_out(response, code);
    Next::Exit(code)
}

impl Report<'_> {
    fn error(&mut self, text: String) {
        self.output.push((Stream::Err, text));
    }

    /// Prints `text` with `--verbose`.
    fn trace(&mut self, text: &str) {
        if self.command.has("v|verbose") {
            self.error(text.to_owned());
        }
    }

    fn is_http2(&self) -> bool {
        self.fetch.tls.0 && !self.command.has("http1.1")
    }

    /// Traces the connection and the request, and returns the server's address and response.
    fn connect<'r>(
        &mut self,
        result: &'r NetResult,
    ) -> Result<(Ipv4Addr, &'r HttpResponse), Failure> {
        let Fetch { host, port, request, target, tls, timeout, .. } = self.fetch;
        let (NetResult::Refused(ip)
        | NetResult::TimedOut(ip, _)
        | NetResult::BadCertificate(ip, _)
        | NetResult::Response(ip, _)) = result
        else {
            return Err((6, format!("Could not resolve host: {host}")));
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
            return Err((28, timed_out.unwrap_or_else(|| cannot_connect(millis))));
        }
        if let NetResult::Refused(_) = result {
            self.trace(&format!("* connect to {ip} port {port} failed: Connection refused\n"));
            return Err((7, cannot_connect(0)));
        }
        self.trace(&format!("* Connected to {host} ({ip}) port {port} (#0)\n"));
        let problem = |reason| (60, format!("SSL certificate problem: {reason}"));
        let response = match result {
            NetResult::Response(_, response) => response,
            NetResult::BadCertificate(_, CertificateError::Expired) => {
                return Err(problem("certificate has expired"));
            }
            NetResult::BadCertificate(_, CertificateError::NoTls) => {
                return Err((35, "error:0A00010B:SSL routines::wrong version number".to_owned()));
            }
            NetResult::BadCertificate(_, CertificateError::WrongName) => {
                let reason = "no alternative certificate subject name matches target host name";
                return Err((60, format!("SSL: {reason} '{host}'")));
            }
            _ => return Err(problem("unable to get local issuer certificate")),
        };
        if tls.0 {
            self.trace("* SSL connection using TLSv1.3 / TLS_AES_128_GCM_SHA256\n");
            self.trace(if tls.1 { "" } else { "*  SSL certificate verify ok.\n" });
        }
        let lines = request_lines(request, target, self.is_http2());
        self.trace(&(joined("> ", &lines, "\r\n") + "> \r\n"));
        Ok((*ip, response))
    }

    /// Prints or saves a response. Returns the request that follows its redirect, if any.
    fn receive(
        &mut self,
        response: &HttpResponse,
        files: &mut dyn Files,
    ) -> Result<Option<Fetch>, Failure> {
        let (fetch, command) = (self.fetch, self.command);
        let lines = response_lines(response, self.now, (self.is_http2(), true));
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
        let name = match command.flags("o|output|O|remote-name").get(fetch.url_index) {
            Some(("o" | "output", name)) => name,
            Some(_) => {
                fetch.remote_name().ok_or((23, "Remote file name has no length".to_owned()))?
            }
            None => "-",
        };
        if has_body || !text.is_empty() {
            self.write(name, &text, files)?;
        }
        let limit = command.number("max-redirs").unwrap_or(REDIRECTS_MAX).min(REDIRECTS_MAX);
        match redirect {
            _ if is_error && command.has("f|fail|fail-with-body") => {
                Err((22, format!("The requested URL returned error: {}", response.code)))
            }
            _ if response.streams => {
                self.error("curl: the rest of a streaming response is not simulated\n".to_owned());
                Err((18, "transfer closed with outstanding read data remaining".to_owned()))
            }
            Some(_) if fetch.redirects >= limit => {
                Err((47, format!("Maximum ({limit}) redirects followed")))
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
            "-" | "/dev/stdout" => self.output.push((Stream::Out, text.to_owned())),
            "/dev/stderr" => self.error(text.to_owned()),
            _ => self.command.save(name, text, files).map_err(|error| {
                (23, format!("Failed to open the file {name}: {}", error.message()))
            })?,
        }
        Ok(())
    }

    /// Announces a retry after this exit code and HTTP status, and returns its delay. Returns
    /// `None` if curl does not retry.
    fn retry_delay(&mut self, code: i32, status: u16) -> Option<Duration> {
        let (command, retries) = (self.command, self.fetch.retries);
        let left = command.number("retry")?.checked_sub(retries).filter(|left| *left > 0)?;
        let problem = match code {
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
            ));
        }
        Some(Duration::from_secs(seconds.into()))
    }

    /// Prints the `--write-out` format.
    fn write_out(&mut self, received: Option<(Ipv4Addr, &HttpResponse)>, code: i32) {
        let Some(format) = self.command.value("w|write-out") else { return };
        let format = format.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "\r");
        let mut parts = format.split("%{");
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (name, rest) = part.split_once('}').unwrap_or((part, ""));
            match self.variable(name, received, code) {
                _ if text.len() > BYTES_MAX => {
                    return self.error(format!("curl: {}\n", Exceeded::Bytes));
                }
                Some(value) => text += &value,
                None => {
                    self.error(format!("curl: --write-out variable '{name}' is not simulated\n"))
                }
            }
            text += rest;
        }
        self.output.push((Stream::Out, text));
    }

    /// Returns the value of a `--write-out` variable.
    fn variable(
        &self,
        name: &str,
        received: Option<(Ipv4Addr, &HttpResponse)>,
        code: i32,
    ) -> Option<String> {
        let (fetch, response) = (self.fetch, received.map(|(_, response)| response));
        let micros = self.now.since(fetch.started).as_micros();
        Some(match name {
            "http_code" | "response_code" => format!("{:03}", response.map_or(0, |it| it.code)),
            "content_type" => response.map_or("", |it| it.media_type).to_owned(),
            "exitcode" => code.to_string(),
            "method" => fetch.request.method.to_string(),
            "num_redirects" => fetch.redirects.to_string(),
            "redirect_url" => {
                let next = response.and_then(|it| fetch.redirected(it));
                next.map(|next| next.url()).unwrap_or_default()
            }
            "remote_ip" => received.map(|(ip, _)| ip.to_string()).unwrap_or_default(),
            "remote_port" => fetch.port.to_string(),
            "size_download" => {
                let response = response.filter(|_| fetch.request.method != "HEAD");
                response.map_or(0, |it| it.body.len()).to_string()
            }
            "time_total" | "time_starttransfer" => {
                format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000)
            }
            "url" | "url_effective" => fetch.url(),
            _ => return None,
        })
    }
}
