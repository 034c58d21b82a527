//! `curl` and BusyBox `wget`: builds the HTTP request and prints the result.

use std::net::Ipv4Addr;

use super::{NetResult, ProgramOutput};
use crate::Stream;
use crate::files::{FileKind, Files, absolute_path};
use crate::getopt::{Arg, Parser, Style};
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_sim::Duration;

/// A parsed `curl` or `wget` invocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fetch {
    is_curl: bool,
    /// The host in the URL.
    pub host: Str,
    pub port: u16,
    /// `--resolve` entries, as `HOST:PORT:ADDRESS`.
    resolve_entries: Vec<Str>,
    /// The client's timeout, or `None` for the system default.
    pub timeout: Option<Duration>,
    pub request: HttpRequest,
    /// Whether the request uses TLS, and whether any server certificate is accepted.
    pub tls: (bool, bool),
    is_quiet: bool,
    /// Whether errors are printed even in quiet mode.
    shows_errors: bool,
    /// Whether to print the response headers, and whether to print the body.
    prints: (bool, bool),
    /// Whether a status of 400 or above is a failure.
    fails_on_http_error: bool,
    /// The `--write-out` format, printed last with `%{http_code}` substituted.
    write_out: Option<Str>,
    /// The output file; `-` is stdout.
    file: Option<Str>,
}

/// The error that `curl` prints for a certificate from an unknown CA.
const UNTRUSTED: &str = "curl: (60) SSL certificate problem: unable to get local issuer certificate\n\
     More details here: https://curl.se/docs/sslcerts.html\n\ncurl failed to verify the legitimacy of \
     the server and therefore could not\nestablish a secure connection to it. To learn more about this \
     situation and\nhow to fix it, please visit the webpage mentioned above.\n";

/// Returns the reason phrase of an HTTP status code.
pub fn reason_phrase(code: u16) -> &'static str {
    match code {
        200 => "OK",
        201 => "Created",
        204 => "No Content",
        301 => "Moved Permanently",
        302 => "Moved Temporarily",
        308 => "Permanent Redirect",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        500 => "Internal Server Error",
        502 => "Bad Gateway",
        503 => "Service Temporarily Unavailable",
        504 => "Gateway Time-out",
        _ => "",
    }
}

impl Fetch {
    /// Parses the arguments. An error holds the program's message and exit code.
    pub fn parse(program: &str, args: &[&str]) -> Result<Self, (&'static str, i32)> {
        let is_curl = program == "curl";
        let mut fetch = Self {
            is_curl,
            host: Str::default(),
            port: 80,
            resolve_entries: Vec::new(),
            timeout: None,
            request: HttpRequest::get("/"),
            tls: (false, !is_curl),
            is_quiet: false,
            shows_errors: !is_curl,
            prints: (false, true),
            fails_on_http_error: !is_curl,
            write_out: None,
            file: None,
        };
        let (mut url, mut parser) = (None, Parser::new(args, Style::Gnu));
        while let Some(arg) = parser.next() {
            match arg {
                Arg::Long(name) => fetch.long_flag(name, &mut parser),
                Arg::Short(letter) => fetch.short_flag(letter, &mut parser),
                Arg::Operand(operand) => url = Some(operand),
            }
        }
        match url.and_then(|url| fetch.set_url(url)) {
            Some(()) => Ok(fetch),
            None if is_curl => Err((
                "curl: (2) no URL specified\ncurl: try 'curl --help' or 'curl --manual' for more \
                 information\n",
                2,
            )),
            None => Err(("wget: missing URL\n", 1)),
        }
    }

    /// Builds the request that a proxy forwards to a backend.
    pub fn proxied(ip: Ipv4Addr, port: u16, request: HttpRequest) -> Self {
        Self {
            is_curl: false,
            host: ip.to_string().into(),
            port,
            resolve_entries: Vec::new(),
            timeout: None,
            request,
            tls: (false, true),
            is_quiet: true,
            shows_errors: false,
            prints: (false, true),
            fails_on_http_error: false,
            write_out: None,
            file: None,
        }
    }

    fn long_flag(&mut self, name: &str, parser: &mut Parser<'_>) {
        let mut take_value = || parser.value().unwrap_or_default();
        match name {
            "connect-timeout" | "max-time" | "timeout" => self.set_timeout(take_value()),
            "header" => self.add_header(take_value()),
            "data" | "post-data" => self.post(take_value()),
            "request" => self.request.method = take_value().into(),
            "output" | "output-document" => self.file = Some(take_value().into()),
            "write-out" => self.write_out = Some(take_value().into()),
            "cacert" => {
                take_value();
                self.tls.1 = true;
            }
            "insecure" => self.tls.1 = true,
            "resolve" => self.resolve_entries.push(take_value().into()),
            "retry" | "user" | "cert" | "key" | "user-agent" => {
                take_value();
            }
            "silent" | "quiet" => self.is_quiet = true,
            "show-error" => self.shows_errors = true,
            "fail" => self.fails_on_http_error = true,
            "include" => self.prints.0 = true,
            "head" => self.boolean_flag('I'),
            "spider" => self.prints = (false, false),
            _ => {}
        }
    }

    fn short_flag(&mut self, letter: &str, parser: &mut Parser<'_>) {
        let valued = if self.is_curl { "mHdXowAub" } else { "OTUPYt" };
        if !valued.contains(letter) {
            return letter.chars().for_each(|letter| self.boolean_flag(letter));
        }
        let value = parser.value().unwrap_or_default();
        match letter {
            "m" | "T" => self.set_timeout(value),
            "H" => self.add_header(value),
            "d" => self.post(value),
            "X" => self.request.method = value.into(),
            "o" | "O" => self.file = Some(value.into()),
            "w" => self.write_out = Some(value.into()),
            _ => {}
        }
    }

    fn boolean_flag(&mut self, flag: char) {
        match (flag, self.is_curl) {
            ('s', true) | ('q', false) => self.is_quiet = true,
            ('S', true) => self.shows_errors = true,
            ('f', true) => self.fails_on_http_error = true,
            ('i', true) => self.prints.0 = true,
            ('k', true) => self.tls.1 = true,
            ('I', true) => {
                (self.prints, self.request.method) = ((true, false), Str::new_static("HEAD"));
            }
            _ => {}
        }
    }

    fn set_timeout(&mut self, seconds: &str) {
        let seconds = seconds.parse::<f64>().ok().filter(|it| (0.0..86_400.0).contains(it));
        self.timeout = seconds.map(Duration::from_secs_f64);
    }

    fn add_header(&mut self, header: &str) {
        if let Some((name, value)) = header.split_once(':') {
            let header = (name.trim().to_ascii_lowercase().into(), value.trim().into());
            self.request.headers.push(header);
        }
    }

    fn post(&mut self, data: &str) {
        if self.request.method == "GET" {
            self.request.method = Str::new_static("POST");
        }
        self.request.body = data.into();
    }

    /// Parses the URL into the request. The scheme is optional.
    fn set_url(&mut self, url: &str) -> Option<()> {
        let rest = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"));
        let is_secure = url.starts_with("https://");
        let rest = rest.unwrap_or(url);
        self.tls.0 = is_secure;
        let at = rest.find(['/', '?']).unwrap_or(rest.len());
        let (host, target) = rest.split_at(at);
        let (host, port) = match host.rsplit_once(':') {
            Some((host, port)) => (host, port.parse().ok()?),
            None => (host, if is_secure { 443 } else { 80 }),
        };
        (self.host, self.port) = (host.into(), port);
        let target = if target.starts_with('/') { target.into() } else { format!("/{target}") };
        let HttpRequest { path, query, .. } = HttpRequest::get(&target);
        (self.request.path, self.request.query) = (path, query);
        if self.request.header("host").is_empty() {
            let default_port = if is_secure { 443 } else { 80 };
            let port = if port == default_port { String::new() } else { format!(":{port}") };
            self.request.headers.push((Str::new_static("host"), format!("{host}{port}").into()));
        }
        let agent = if self.is_curl { "curl/7.88.1" } else { "Wget" };
        self.request.headers.push((Str::new_static("user-agent"), agent.into()));
        (!host.is_empty()).then_some(())
    }

    /// Returns the name or address to connect to: the matching `--resolve` entry, or the URL's
    /// host.
    pub fn connect_host(&self) -> &str {
        let found = self.resolve_entries.iter().find_map(|rule| {
            let mut parts = rule.trim_start_matches('+').splitn(3, ':');
            let (host, port, ip) = (parts.next()?, parts.next()?, parts.next()?);
            let is_match = host == "*" || host.eq_ignore_ascii_case(&self.host);
            (is_match && port.parse() == Ok(self.port)).then_some(ip)
        });
        found.unwrap_or(&self.host)
    }

    /// Returns the program's output and exit code for `result`.
    pub fn render(
        &self,
        result: &NetResult,
        cwd: &str,
        files: &mut dyn Files,
    ) -> (ProgramOutput, i32) {
        match result {
            NetResult::UnknownHost => self.unknown_host(),
            NetResult::Refused(ip) => self.refused(*ip),
            NetResult::TimedOut(ip, waited) => self.timed_out(*ip, *waited),
            NetResult::Response(ip, response) => self.render_response(response, *ip, (cwd, files)),
            NetResult::UntrustedCert => self.error_output(UNTRUSTED.to_owned(), 60),
            NetResult::Reached(_) | NetResult::Text(..) => (Vec::new(), 0),
        }
    }

    fn unknown_host(&self) -> (ProgramOutput, i32) {
        let host = &self.host;
        match self.is_curl {
            true => self.error_output(format!("curl: (6) Could not resolve host: {host}\n"), 6),
            false if self.port == 80 => {
                self.error_output(format!("wget: bad address '{host}'\n"), 1)
            }
            false => self.error_output(format!("wget: bad address '{host}:{}'\n", self.port), 1),
        }
    }

    fn refused(&self, ip: Ipv4Addr) -> (ProgramOutput, i32) {
        let Self { host, port, .. } = self;
        match self.is_curl {
            true => self.error_output(
                format!(
                    "curl: (7) Failed to connect to {host} port {port} after 0 ms: Couldn't \
                     connect to server\n"
                ),
                7,
            ),
            false => self.failed(ip, "Connection refused"),
        }
    }

    fn timed_out(&self, ip: Ipv4Addr, waited: Duration) -> (ProgramOutput, i32) {
        let Self { host, port, .. } = self;
        let millis = waited.as_millis() + 1;
        match (self.is_curl, self.timeout) {
            (true, Some(_)) => self.error_output(
                format!("curl: (28) Connection timed out after {millis} milliseconds\n"),
                28,
            ),
            (true, None) => self.error_output(
                format!(
                    "curl: (28) Failed to connect to {host} port {port} after {millis} ms: Couldn't \
                     connect to server\n"
                ),
                28,
            ),
            (false, Some(_)) => self.error_output(self.connecting_line(ip) + "wget: download timed out\n", 1),
            (false, None) => self.failed(ip, "Connection timed out"),
        }
    }

    fn failed(&self, ip: Ipv4Addr, reason: &str) -> (ProgramOutput, i32) {
        let connecting_line = self.connecting_line(ip);
        self.error_output(
            format!("{connecting_line}wget: can't connect to remote host ({ip}): {reason}\n"),
            1,
        )
    }

    /// Returns the "Connecting to" line that `wget` prints first.
    fn connecting_line(&self, ip: Ipv4Addr) -> String {
        match self.is_quiet || self.is_curl {
            true => String::new(),
            false => format!("Connecting to {} ({ip}:{})\n", self.host, self.port),
        }
    }

    fn error_output(&self, text: String, code: i32) -> (ProgramOutput, i32) {
        let is_silent = self.is_quiet && !self.shows_errors;
        let mut output = if is_silent { Vec::new() } else { vec![(Stream::Err, text)] };
        output.extend(self.render_write_out(0));
        (output, code)
    }

    fn render_response(
        &self,
        response: &HttpResponse,
        ip: Ipv4Addr,
        (cwd, files): (&str, &mut dyn Files),
    ) -> (ProgramOutput, i32) {
        let status = format!("HTTP/1.1 {} {}", response.code, reason_phrase(response.code));
        if self.fails_on_http_error && response.code >= 400 {
            let code = response.code;
            return match self.is_curl {
                true => self.error_output(
                    format!("curl: (22) The requested URL returned error: {code}\n"),
                    22,
                ),
                false => {
                    let connecting_line = self.connecting_line(ip);
                    self.error_output(
                        format!("{connecting_line}wget: server returned error: {status}\n"),
                        1,
                    )
                }
            };
        }
        let mut text = String::new();
        if self.prints.0 {
            let (kind, length) = (response.media_type, response.body.len());
            text = format!("{status}\r\nContent-Type: {kind}\r\nContent-Length: {length}\r\n");
            if !response.location.is_empty() {
                text.push_str(&format!("Location: {}\r\n", response.location));
            }
            text.push_str("\r\n");
        }
        if self.prints.1 {
            text.push_str(&response.body);
        }
        let mut output = vec![(Stream::Err, self.connecting_line(ip))];
        match self.output_file() {
            Some(_) if !self.prints.1 && !self.prints.0 => {}
            Some(name) => {
                let path = absolute_path(cwd, name);
                if let Err(error) = files.write(&path, FileKind::Text(text.into())) {
                    let program = if self.is_curl { "curl: (23)" } else { "wget:" };
                    let reason = format!("{program} can't open '{name}': {}\n", error.message());
                    return self.error_output(reason, if self.is_curl { 23 } else { 1 });
                }
                if !self.is_quiet && !self.is_curl {
                    output.push((Stream::Err, format!("saving to '{name}'\n'{name}' saved\n")));
                }
            }
            None => output.push((Stream::Out, text)),
        }
        output.extend(self.render_write_out(response.code));
        (output, 0)
    }

    /// Expands the `--write-out` format. A `code` of 0 means that there was no response.
    fn render_write_out(&self, code: u16) -> Option<(Stream, String)> {
        let write_out = self.write_out.as_ref()?;
        let text = write_out.replace("%{http_code}", &format!("{code:03}")).replace("\\n", "\n");
        Some((Stream::Out, text))
    }

    /// Returns the output file name, or `None` for stdout.
    fn output_file(&self) -> Option<&str> {
        let last = self.request.path.rsplit('/').next().filter(|name| !name.is_empty());
        match self.file.as_deref() {
            Some("-" | "/dev/stdout") => None,
            Some(name) => Some(name),
            None if self.is_curl => None,
            None => last.or(Some("index.html")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fetch(line: &str) -> Fetch {
        let argv: Vec<&str> = line.split(' ').collect();
        Fetch::parse(argv[0], &argv[1..]).expect(line)
    }

    #[test]
    fn urls_are_parsed() {
        let check = |line: &str, host: &str, port: u16, path: &str| {
            let found = fetch(line);
            let path_found = found.request.path.as_str();
            assert_eq!((found.host.as_str(), found.port, path_found), (host, port, path), "{line}");
        };
        check("wget -qO- http://web", "web", 80, "/");
        check("wget -T 2 -O- web:8080/a", "web", 8080, "/a");
        check("curl -s -m 3 https://web.shop/x?y=1", "web.shop", 443, "/x");
        assert!(Fetch::parse("curl", &["-s"]).is_err());
        let check = |line: &str, connect_host: &str, host: &str| {
            let found = fetch(line);
            assert_eq!(
                (found.connect_host(), found.request.header("host")),
                (connect_host, host),
                "{line}"
            );
        };
        check("curl web:8080", "web", "web:8080");
        check("curl -H Host:shop.org 192.168.1.240", "192.168.1.240", "shop.org");
        check("curl --resolve shop.org:80:1.2.3.4 http://shop.org/a", "1.2.3.4", "shop.org");
        check("curl --resolve shop.org:443:1.2.3.4 http://shop.org", "shop.org", "shop.org");
        check("curl --resolve nonsense http://shop.org", "shop.org", "shop.org");
    }

    #[test]
    fn errors_match_recorded_output() {
        let ip = Ipv4Addr::new(10, 96, 77, 1);
        let check = |line: &str,
                     render: fn(&Fetch, Ipv4Addr) -> (ProgramOutput, i32),
                     text: &str,
                     code: i32| {
            let (output, found) = render(&fetch(line), ip);
            let output: String = output.into_iter().map(|(_, text)| text).collect();
            assert_eq!((output.as_str(), found), (text, code), "{line}");
        };
        let refused = "wget: can't connect to remote host (10.96.77.1): Connection refused\n";
        check("wget -qO- http://none", Fetch::refused, refused, 1);
        let verbose = format!("Connecting to none (10.96.77.1:80)\n{refused}");
        check("wget -O- http://none", Fetch::refused, &verbose, 1);
        let unknown = |fetch: &Fetch, _| fetch.unknown_host();
        check("wget -qO- http://nosuch", unknown, "wget: bad address 'nosuch'\n", 1);
        check("curl -s http://none", Fetch::refused, "", 7);
    }
}
