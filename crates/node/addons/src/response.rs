//! What a proxy does to a response on its way to the client: header changes and the access log.

use std::net::Ipv4Addr;

use orrery_api::{HttpRequest, HttpResponse, Str, Timestamp};
use orrery_sim::Time;

use super::unsimulated;

/// The changes to one response, whether a backend or the proxy itself produces it.
#[derive(Clone, Default, Debug)]
pub(crate) struct ResponseFilter {
    /// Names of headers to remove before `added` are added.
    pub removed: Vec<Str>,
    pub added: Vec<(Str, Str)>,
    pub log: Option<AccessLog>,
}

/// The parts of an access log line that are known before the response.
#[derive(Clone, Debug)]
pub(crate) struct AccessLog {
    /// The container that logs it; `None` for the program's own.
    pub container: Option<Str>,
    /// The client's address and user name.
    client: (String, String),
    request_line: String,
    /// The quoted referrer and user agent.
    agent: String,
    request_bytes: usize,
    since: Time,
    /// The bracketed upstream names and the request ID of ingress-nginx's format; `None` for
    /// nginx's combined format.
    pub upstream: Option<(String, Str)>,
}

impl ResponseFilter {
    pub(crate) fn set(&mut self, name: &str, value: &str) {
        self.removed.push(name.into());
        self.added.push((name.into(), value.into()));
    }

    /// Adds a `Warning` header about options that are not simulated, if there are any.
    pub(crate) fn warn(&mut self, options: &[String]) {
        if !options.is_empty() {
            let text = format!("299 - \"{}\"", unsimulated::message(options));
            self.added.push(("Warning".into(), text.into()));
        }
    }

    pub(crate) fn apply(&self, response: &mut HttpResponse) {
        for name in &self.removed {
            match name.to_ascii_lowercase().as_str() {
                "server" => response.server = Str::default(),
                "location" => response.location = Str::default(),
                "content-type" => response.media_type = "",
                _ => response.headers.retain(|(key, _)| !key.eq_ignore_ascii_case(name)),
            }
        }
        for (name, value) in &self.added {
            match name.to_ascii_lowercase().as_str() {
                "server" => response.server = value.clone(),
                "location" => response.location = value.clone(),
                _ => response.headers.push((name.clone(), value.clone())),
            }
        }
    }
}

impl AccessLog {
    pub(crate) fn new(request: &HttpRequest, user: &str, client: Ipv4Addr, now: Time) -> Self {
        let or_dash = |text: &str| if text.is_empty() { "-" } else { text }.to_owned();
        let target = super::http::request_uri(request);
        let request_line = format!("{} {target} HTTP/1.1", request.method);
        let headers = request.headers.iter().map(|(name, value)| name.len() + value.len() + 4);
        let [referrer, agent] = ["referer", "user-agent"].map(|it| or_dash(request.header(it)));
        Self {
            container: None,
            client: (client.to_string(), or_dash(user)),
            request_bytes: request_line.len()
                + headers.sum::<usize>()
                + 4
                + orrery_api::bytes::len(&request.body),
            request_line,
            agent: format!("\"{referrer}\" \"{agent}\""),
            since: now,
            upstream: None,
        }
    }

    /// Formats the line. `backend` is the address that the request was proxied to.
    pub(crate) fn line(&self, response: &HttpResponse, backend: Option<&str>, now: Time) -> Str {
        let Self { client: (client, user), request_line, agent, request_bytes, .. } = self;
        let time = Timestamp::at(now).common_log();
        let code = response.code;
        let bytes = orrery_api::bytes::len(&response.body);
        let line = format!("{client} - {user} [{time}] \"{request_line}\" {code} {bytes} {agent}");
        let Some((names, id)) = &self.upstream else { return format!("{line}\n").into() };
        let millis = now.since(self.since).as_millis() as u64;
        let seconds = format!("{}.{:03}", millis / 1000, millis % 1000);
        let backend = backend.map(|address| format!("{address} {bytes} {seconds} {code}"));
        let backend = backend.as_deref().unwrap_or("- - - -");
        format!("{line} {request_bytes} {seconds} {names} {backend} {id}\n").into()
    }
}
