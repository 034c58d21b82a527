//! One HTTP request of `curl` or `wget`, and the requests that follow from it: redirects, retries
//! and further URLs.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::cookies::Jar;
use super::{
    ClientEnv, LocalPort, NetRequest, NetResult, Next, ProgramOutput, curl, failed, parse_flags,
    wget,
};
use crate::files::{FileKind, Files, FsError, absolute_path};
use crate::getopt::Names;
use crate::{Flavour, ProgramState, Stream};
use orrery_api::{HttpRequest, HttpResponse, Str, base64};
use orrery_sim::{Duration, Printout, Time};

/// Maximum number of redirects that one transfer follows, which is curl's default.
pub(super) const REDIRECTS_MAX: u32 = 50;

/// The program that makes a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Client {
    #[default]
    Curl,
    BusyboxWget,
    GnuWget,
}

/// The PEM files that a client was given.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TlsFiles {
    /// The CAs to trust instead of the system's.
    pub authorities: Option<Str>,
    /// The client certificate.
    pub certificate: Option<Str>,
}

/// Identifies a keep-alive connection among those of one process to one address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ConnectionId {
    /// The start of the program, since a shell runs one program after another in its process.
    pub program_started: Time,
    pub index: u32,
}

/// A command line, with the files that it names.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct FetchArgs {
    pub client: Client,
    pub flags: Vec<(Str, Str)>,
    pub urls: Vec<Str>,
    /// Whether all URLs come from one pattern, such as `web/[1-3]`.
    pub is_one_pattern: bool,
    pub cwd: Str,
    pub method: Str,
    /// The query that `curl -G` appends to each URL.
    pub query: Str,
    /// The headers other than `Host`, unless it is overridden.
    pub headers: Vec<(Str, Str)>,
    pub body: Str,
    pub timeout: Option<Duration>,
    pub response_timeout: Option<Duration>,
    /// The connection that the program keeps open between its requests, if it does.
    pub connection: Option<ConnectionId>,
    pub is_insecure: bool,
    pub tls_files: TlsFiles,
    /// The cookies at the start; `None` if curl's cookie engine is off.
    pub jar: Option<Jar>,
}

/// An HTTP request, with the state of the program that makes it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Fetch {
    /// The host in the URL.
    pub host: Str,
    pub port: u16,
    /// The client's timeout for the connection, or `None` for the system default.
    pub timeout: Option<Duration>,
    /// The client's timeout for the whole request, if it has one.
    pub response_timeout: Option<Duration>,
    /// The connection to reuse and keep open; `None` opens one for this request alone.
    pub connection: Option<ConnectionId>,
    pub request: HttpRequest,
    /// Whether the request uses TLS, and whether any server certificate is accepted.
    pub tls: (bool, bool),
    pub(super) command: Arc<FetchArgs>,
    /// The path and query in the URL, which a proxy's rewrite of `request` leaves unchanged.
    pub(super) target: Str,
    /// The index of the command's URL.
    pub(super) url_index: usize,
    pub(super) redirects: u32,
    pub(super) retries: u32,
    /// The start of the first try.
    pub(super) first_tried: Time,
    pub(super) jar: Option<Jar>,
    /// The start of the transfer, which includes its redirects.
    pub(super) started: Time,
    /// The request that this one relays, whose program receives the result.
    original: Option<Arc<Fetch>>,
}

impl FetchArgs {
    pub(super) fn has(&self, names: &str) -> bool {
        self.value(names).is_some()
    }

    /// Returns the value of the last occurrence of a flag.
    pub(super) fn value(&self, names: &str) -> Option<&str> {
        self.flags(names).pop().map(|(_, value)| value)
    }

    pub(super) fn number(&self, names: &str) -> Option<u32> {
        self.value(names)?.parse().ok()
    }

    /// Returns the name and value of each occurrence of the flags.
    pub(super) fn flags(&self, names: &str) -> Vec<(&str, &str)> {
        let all = self.flags.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        all.filter(|(name, _)| Names::matches(names, name)).collect()
    }

    /// Returns the shortest timeout that these flags give.
    pub(super) fn shortest_timeout(&self, names: &str) -> Option<Duration> {
        let seconds = self.flags(names).into_iter().filter_map(|(_, it)| it.parse::<f64>().ok());
        let valid = seconds.filter(|it| *it > 0.0 && *it < 86_400.0);
        valid.map(Duration::from_secs_f64).min()
    }

    /// Sets the headers: the defaults that have a value, replaced by the values of these flags.
    pub(super) fn set_headers(&mut self, defaults: &[(&'static str, &str)], names: &str) {
        let given = self.flags(names).into_iter().filter_map(|(_, header)| header.split_once(':'));
        let given: Vec<(Str, Str)> = given
            .map(|(name, value)| (name.trim().to_ascii_lowercase().into(), value.trim().into()))
            .collect();
        let kept = defaults.iter().filter(|(name, _)| given.iter().all(|(it, _)| it != name));
        let kept = kept.map(|(name, value)| (Str::new_static(name), Str::from(*value)));
        self.headers = kept.collect();
        self.headers.extend(given);
        self.headers.retain(|(_, value)| !value.is_empty());
    }

    /// Writes a download to a file.
    pub(super) fn save(
        &self,
        name: &str,
        text: &str,
        files: &mut dyn Files,
    ) -> Result<(), FsError> {
        match name {
            "/dev/null" => Ok(()),
            _ => files.write(&absolute_path(&self.cwd, name), FileKind::Text(text.into())),
        }
    }
}

/// Returns the `Authorization` header for `user:password`.
pub(super) fn basic_authorization(login: &str) -> String {
    format!("Basic {}", base64::encode_text(login))
}

impl Fetch {
    /// Returns the first request of `curl` or `wget`. `Err` holds the state of a program that
    /// exits at once or needs its stdin.
    pub fn start(program: &str, args: &[&str], env: ClientEnv<'_>) -> Result<Self, ProgramState> {
        Self::parse_in(program, args, Some(env))
    }

    /// Parses the arguments of `curl` or BusyBox `wget` that name no files.
    pub fn parse(program: &str, args: &[&str]) -> Result<Self, ProgramState> {
        Self::parse_in(program, args, None)
    }

    fn parse_in(
        program: &str,
        args: &[&str],
        env: Option<ClientEnv<'_>>,
    ) -> Result<Self, ProgramState> {
        let (client, table) = match env.map(|env| env.flavour) {
            _ if program == "curl" => (Client::Curl, "curl"),
            Some(Flavour::Gnu) => (Client::GnuWget, "wget"),
            _ => (Client::BusyboxWget, "busybox wget"),
        };
        let args = parse_flags(program, table, args)?;
        let mut command = FetchArgs {
            client,
            flags: args.flags.iter().map(|(name, it)| ((*name).into(), (*it).into())).collect(),
            urls: args.values("url").into_iter().chain(args.operands).map(Str::from).collect(),
            cwd: env.map_or(Str::new_static("/"), |env| env.shell.cwd.clone()),
            ..FetchArgs::default()
        };
        match client {
            Client::Curl => curl::configure(&mut command, env)?,
            _ => wget::configure(&mut command, env)?,
        }
        let now = env.map_or(Time::default(), |env| env.now);
        let has_more = command.urls.len() > 1 || command.has("L|location");
        let closes = |(name, value): &(Str, Str)| name == "connection" && value == "close";
        if client != Client::BusyboxWget && has_more && !command.headers.iter().any(closes) {
            command.connection = Some(ConnectionId { program_started: now, index: 0 });
        }
        let jar = command.jar.take();
        Self::of_url(&command.into(), 0, jar, now).map_err(|(text, code)| failed(text, code))
    }

    /// Builds the request that a proxy forwards to a backend.
    pub fn proxied(ip: Ipv4Addr, port: u16, request: HttpRequest) -> Self {
        Self { host: ip.to_string().into(), port, request, tls: (false, true), ..Self::default() }
    }

    /// Builds the request for one of the command's URLs. An error holds the program's message and
    /// exit code.
    fn of_url(
        command: &Arc<FetchArgs>,
        url_index: usize,
        jar: Option<Jar>,
        now: Time,
    ) -> Result<Self, (Printout, i32)> {
        let FetchArgs { method, body, query, timeout, is_insecure, .. } = &**command;
        let mut fetch = Self {
            timeout: *timeout,
            response_timeout: command.response_timeout,
            connection: command.connection,
            request: HttpRequest {
                method: method.clone(),
                body: body.clone(),
                ..Default::default()
            },
            tls: (false, *is_insecure),
            command: command.clone(),
            url_index,
            started: now,
            first_tried: now,
            jar,
            ..Self::default()
        };
        let url = command.urls.get(url_index);
        let with_query = url.map(|url| match (query.is_empty(), url.contains('?')) {
            (true, _) => url.to_string(),
            (_, has_query) => format!("{url}{}{query}", if has_query { '&' } else { '?' }),
        });
        match with_query.and_then(|url| fetch.set_url(&url)) {
            Some(()) => Ok(fetch),
            None if command.client == Client::Curl => Err(curl::url_error(url)),
            None => Err(wget::url_error(url)),
        }
    }

    /// Parses a URL into the request. The scheme is optional.
    fn set_url(&mut self, url: &str) -> Option<()> {
        let url = url.split('#').next().unwrap_or_default();
        let rest = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"));
        let rest = rest.unwrap_or(url);
        let previous_host = self.host.clone();
        self.tls.0 = url.starts_with("https://");
        let (address, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let (login, address) = address.rsplit_once('@').unwrap_or(("", address));
        let (host, port) = match address.rsplit_once(':').filter(|_| !address.ends_with(']')) {
            Some((host, port)) => (host, port.parse().ok()?),
            None => (address, self.default_port()),
        };
        (self.host, self.port) = (host.into(), port);
        self.target =
            if target.starts_with('/') { target.into() } else { format!("/{target}").into() };
        let HttpRequest { path, query, .. } = HttpRequest::get(&self.target);
        (self.request.path, self.request.query) = (path, query);
        // A redirect to another host gets neither the credentials nor the `Host` that were given.
        let is_elsewhere = self.redirects > 0 && previous_host != self.host;
        let is_kept = |name: &Str| !is_elsewhere || name != "host" && name != "authorization";
        let mut headers = self.command.headers.clone();
        headers.retain(|(name, _)| is_kept(name));
        let given =
            headers.iter().position(|(name, _)| name == "host").map(|at| headers.remove(at));
        headers.insert(0, given.unwrap_or((Str::new_static("host"), self.authority().into())));
        if !login.is_empty() {
            headers.push((Str::new_static("authorization"), basic_authorization(login).into()));
        }
        if self.request.body.is_empty() && self.redirects > 0 {
            headers.retain(|(name, _)| !name.starts_with("content-"));
        }
        self.request.headers = headers;
        self.add_cookies();
        (!host.is_empty()).then_some(())
    }

    /// Returns the host and the path that cookies belong to. curl takes the host from its header.
    fn cookie_origin(&self) -> (&str, &str) {
        (self.request.header("host").split(':').next().unwrap_or_default(), &self.target)
    }

    /// Adds the jar's cookies to the request, before those of the command line.
    fn add_cookies(&mut self) {
        let Some(jar) = &self.jar else { return };
        let mut pairs = jar.pairs(self.cookie_origin(), self.tls.0);
        let headers = &mut self.request.headers;
        pairs.extend(headers.extract_if(.., |(name, _)| name == "cookie").map(|(_, value)| value));
        if !pairs.is_empty() {
            headers.push((Str::new_static("cookie"), pairs.join("; ").into()));
        }
    }

    fn default_port(&self) -> u16 {
        if self.tls.0 { 443 } else { 80 }
    }

    /// Returns the host, with the port unless that is the default.
    pub(super) fn authority(&self) -> String {
        match self.port == self.default_port() {
            true => self.host.to_string(),
            false => format!("{}:{}", self.host, self.port),
        }
    }

    /// Resolves a reference, such as a `Location` header, against the request's URL.
    pub(super) fn resolve(&self, reference: &str) -> String {
        if reference.starts_with("http://") || reference.starts_with("https://") {
            return reference.to_owned();
        }
        let path = self.target.split('?').next().unwrap_or_default();
        let dir = path.rfind('/').filter(|_| !reference.starts_with('/'));
        let scheme = if self.tls.0 { "https" } else { "http" };
        format!("{scheme}://{}{}{reference}", self.authority(), dir.map_or("", |at| &path[..=at]))
    }

    pub(super) fn url(&self) -> String {
        self.resolve(&self.target)
    }

    /// Returns the last segment of the path in the command's URL, unless it is empty.
    pub(super) fn remote_name(&self) -> Option<&str> {
        let url = self.command.urls.get(self.url_index)?.split(['?', '#']).next()?;
        let (_, name) = url.rsplit("://").next()?.rsplit_once('/')?;
        Some(name).filter(|name| !name.is_empty())
    }

    /// Returns the name of the program that sends the request.
    pub fn program(&self) -> &'static str {
        if self.command.client == Client::Curl { "curl" } else { "wget" }
    }

    /// Returns the name or address to connect to: the matching `--resolve` entry, or the URL's
    /// host.
    pub fn connect_host(&self) -> &str {
        let found = self.command.flags("resolve").into_iter().find_map(|(_, rule)| {
            let mut parts = rule.trim_start_matches('+').splitn(3, ':');
            let host = parts.next()?;
            let port = parts.next()?;
            let ip = parts.next()?;
            let is_match = host == "*" || host.eq_ignore_ascii_case(&self.host);
            (is_match && port.parse() == Ok(self.port)).then_some(ip)
        });
        found.and_then(|ips| ips.split(',').next()).unwrap_or(&self.host)
    }

    /// Returns the request that kubectl makes of the apiserver when it receives this one.
    pub fn relayed(&self, through: &LocalPort) -> Self {
        let mut request = self.request.clone();
        request
            .headers
            .insert(0, (Str::new_static("authorization"), through.authorization.clone()));
        let (host, port) = through.server.clone();
        let original = Some(self.clone().into());
        Self { host, port, request, tls: (true, true), original, ..Self::default() }
    }

    /// Returns the CAs and the certificate that the client was given.
    pub fn tls_files(&self) -> &TlsFiles {
        &self.command.tls_files
    }

    /// Handles the result of the request. Returns the program's output and what it does next.
    pub fn advance(
        &self,
        result: &NetResult,
        now: Time,
        files: &mut dyn Files,
    ) -> (ProgramOutput, Next) {
        if let Some(original) = &self.original {
            let result = match result {
                NetResult::Response(_, it) => NetResult::Response(Ipv4Addr::LOCALHOST, it.clone()),
                failure => failure.clone(),
            };
            return original.advance(&result, now, files);
        }
        let mut jar = self.jar.clone();
        if let (Some(jar), NetResult::Response(_, response)) = (&mut jar, result) {
            jar.receive(response, self.cookie_origin(), now.as_secs());
            return Self { jar: Some(jar.clone()), ..self.clone() }.report(result, now, files);
        }
        self.report(result, now, files)
    }

    fn report(
        &self,
        result: &NetResult,
        now: Time,
        files: &mut dyn Files,
    ) -> (ProgramOutput, Next) {
        let mut output = Vec::new();
        let mut next = match self.command.client {
            Client::Curl => curl::report(self, result, now, files, &mut output),
            _ => wget::report(self, result, now, files, &mut output),
        };
        if matches!(next, Next::Exit(_)) && self.url_index + 1 < self.command.urls.len() {
            // curl's exit code is that of its last transfer, and wget's that of a failed one.
            let goes_on = self.command.client == Client::Curl && !self.command.has("fail-early")
                || next == Next::Exit(0);
            match Self::of_url(&self.command, self.url_index + 1, self.jar.clone(), now) {
                _ if !goes_on => {}
                Ok(fetch) => next = Next::Request(NetRequest::Http(fetch.into())),
                Err((text, code)) => {
                    output.push((Stream::Err, text));
                    next = Next::Exit(code);
                }
            }
        }
        (output, next)
    }

    /// Returns the request that follows a redirect, or `None` if `response` is not one.
    pub(super) fn redirected(&self, response: &HttpResponse) -> Option<Self> {
        if !(300..400).contains(&response.code) || response.location.is_empty() {
            return None;
        }
        let mut next = Self { redirects: self.redirects + 1, ..self.clone() };
        if response.code < 307 && self.request.method == "POST" {
            (next.request.method, next.request.body) = (Str::new_static("GET"), Str::default());
        }
        next.set_url(&self.resolve(&response.location))?;
        Some(next)
    }

    /// Starts the transfer again, `delay` after `now`.
    pub(super) fn retry(&self, now: Time, delay: Duration) -> Next {
        let first = Self::of_url(&self.command, self.url_index, self.jar.clone(), now + delay);
        let fetch = Self {
            retries: self.retries + 1,
            first_tried: self.first_tried,
            ..first.unwrap_or_else(|_| self.clone())
        };
        let request = NetRequest::Http(fetch.into());
        Next::Request(NetRequest::Pause(delay, Arc::new((Vec::new(), request))))
    }
}
