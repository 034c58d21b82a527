//! HTTP requests to the servers in a pod.

use std::fmt::Write;

use super::container::ContainerInstance;
use super::listeners::{Handler, Listener, Protocol};
use super::nginx::AccessLog;
use super::template::Context;
use super::view::View;
use super::{agnhost, databases, nginx, test_servers};
use orrery_api::{HttpRequest, HttpResponse, Str, Timestamp};
use orrery_userland::Stream;
use orrery_userland::files::{FileKind, Files, absolute_path};
use orrery_userland::net::{DATAGRAM, STREAM, reason_phrase};

/// The response body of a server whose responses are not known.
const DEFAULT_BODY: &str = "Simulated response from {host} to {method} {path} ({image})\\n";

/// The ID of a reply that never arrives.
pub const NO_REPLY: u32 = 0;

/// A server's reply to a request.
#[derive(Clone, PartialEq, Debug)]
pub enum Reply {
    Ready(HttpResponse),
    /// The server has forwarded the request. [`crate::PodProcesses::take_reply`] returns the
    /// response for this ID once it has arrived.
    Pending(u32),
}

/// Serves a request whose sender does not wait for a forwarded response; see [`serve`].
pub fn visit(
    view: &mut View<'_>,
    port: u16,
    request: &HttpRequest,
    client: &str,
) -> Option<HttpResponse> {
    Some(match serve(view, port, request, client)? {
        Reply::Ready(response) => response,
        Reply::Pending(_) => error_page(504, "nginx"),
    })
}

/// Serves an HTTP request on a port of the pod, or returns `None` if nothing listens for this
/// client. Web servers write an access log line unless `client` is empty. It takes no time, unlike
/// [`View::accept`].
pub fn serve(view: &mut View<'_>, port: u16, request: &HttpRequest, client: &str) -> Option<Reply> {
    let found = match request.method == DATAGRAM {
        true => view.udp_socket(port),
        false => view.listener_for(port, client),
    };
    let (at, listener) = found.map(|(at, it)| (at, it.clone()))?;
    Some(serve_at(view, at, listener, request, client))
}

/// Serves a request that a listener of the container with the index `at` has accepted.
pub(crate) fn serve_at(
    view: &mut View<'_>,
    at: usize,
    listener: Listener,
    request: &HttpRequest,
    client: &str,
) -> Reply {
    if request.method == STREAM
        && let Some(response) = refuse_stream(&listener)
    {
        return Reply::Ready(response);
    }
    let attachment = view.attachment;
    view.attachment.env_id = at as u16;
    let now = view.now;
    let container = view.container_mut();
    container.request_count += 1;
    container.last_request_at = now;
    let listener = own_listener(container, &listener).unwrap_or(listener);
    let is_noticed = client.is_empty() && container.notices_probes();
    let kubelet = is_noticed.then(|| container.config.probe_client());
    let stated = view.stated_response(listener.protocol, request, client);
    let client = kubelet.as_deref().unwrap_or(client);
    let mut reply = stated.map_or_else(|| respond(view, &listener, request, client), Reply::Ready);
    let status = if let Reply::Ready(response) = &reply { Some(response.code) } else { None };
    view.log_request(request, client, status);
    // nginx names itself and logs as it is configured to.
    if let Reply::Ready(response) = &mut reply
        && response.server.is_empty()
    {
        response.server = server_header(view, &listener.handler);
        let is_nginx = matches!(listener.handler, Handler::Nginx(_));
        if is_nginx || matches!(listener.handler, Handler::StaticFiles(_, "httpd")) {
            log_access(view, request, response, (client, is_nginx), &AccessLog::Stdout);
        } else if matches!(listener.handler, Handler::StaticFiles(_, "python")) {
            log_python_access(view, request, response.code, client);
        }
    }
    view.attachment = attachment;
    reply
}

/// Logs a request as Python's `http.server` does.
fn log_python_access(view: &mut View<'_>, request: &HttpRequest, code: u16, client: &str) {
    if client.is_empty() {
        return;
    }
    let now = view.now;
    let time = Timestamp::at(now).common_log().to_string();
    let time = time.trim_end_matches(" +0000").replacen(':', " ", 1);
    let HttpRequest { method, path, query, .. } = request;
    let mark = if query.is_empty() { "" } else { "?" };
    let line =
        format!("{client} - - [{time}] \"{method} {path}{mark}{query} HTTP/1.1\" {code} -\n");
    view.container_mut().log(now, Stream::Err, &line);
}

/// Returns the program's own listener to which an overridden port leads: that of the same port, or
/// else its first. A stated protocol holds.
fn own_listener(container: &ContainerInstance, overridden: &Listener) -> Option<Listener> {
    container.overrides.0.ports.as_ref()?;
    let same = container.listeners.iter().find(|it| it.port == overridden.port);
    let mut own = same.or(container.listeners.first())?.clone();
    if overridden.protocol != Protocol::Any {
        own.protocol = overridden.protocol;
    }
    Some(own)
}

/// Accounts for `count` identical requests, in the server's CPU time and log. Returns `false` and
/// does nothing if they could have any other effect.
pub fn serve_repeats(
    view: &mut View<'_>,
    port: u16,
    (request, client): (&HttpRequest, &str),
    count: u32,
) -> bool {
    let Some((at, listener)) = view.listener_for(port, client) else { return false };
    let handler = listener.handler.clone();
    view.attachment.env_id = at as u16;
    let is_stateless = match handler {
        Handler::Nginx(site) => site.logs_probe(view, port, request),
        Handler::Text(_) | Handler::StaticFiles(..) | Handler::Other(_) => true,
        Handler::Netcat(_) | Handler::Agnhost(_) | Handler::Dns(_) => false,
    };
    // An overridden port may lead to another handler, and a profile may count requests.
    let overrides = &view.container().overrides.0;
    let is_changed = overrides.ports.is_some() || overrides.described.is_some();
    if !is_stateless || request.method != "GET" || is_changed {
        return false;
    }
    let now = view.now;
    let log_end = view.container().log.end();
    let container = view.container_mut();
    let cpu_time = container.request_cpu() * count;
    let rate = container.cpu_rate();
    container.record_usage(now);
    if container.requests.is_hung(now) || !container.meter.absorb(cpu_time, rate, now) {
        return false;
    }
    serve(view, port, request, client);
    let others = count.saturating_sub(1);
    let container = view.container_mut();
    let line = container.log.get(log_end).map(|entry| (entry.stream, entry.text.clone()));
    for (stream, text) in (0..others).filter_map(|_| line.as_ref()) {
        container.log(now, *stream, text);
    }
    true
}

/// Returns a listener's response to data that is not HTTP, unless its handler takes such data.
fn refuse_stream(listener: &Listener) -> Option<HttpResponse> {
    match (listener.protocol, &listener.handler) {
        (Protocol::Tcp, Handler::Agnhost(_)) => None,
        (Protocol::Http, _) => Some(plain(400, "400 Bad Request")),
        _ => Some(plain(501, "the protocol of this server is not simulated\n").declined()),
    }
}

/// Returns the `Server` header of a listener's responses; empty if they have none.
fn server_header(view: &View<'_>, handler: &Handler) -> Str {
    match handler {
        Handler::Nginx(_) => nginx::server_name(view).into(),
        Handler::StaticFiles(_, "httpd") => Str::new_static("Apache/2.4 (Unix)"),
        Handler::StaticFiles(_, "python") => Str::new_static("SimpleHTTP/0.6 Python/3"),
        _ => Str::default(),
    }
}

/// Returns a plain text response.
pub(crate) fn plain(code: u16, body: &str) -> HttpResponse {
    HttpResponse::new(code, "text/plain; charset=utf-8", body)
}

fn respond(view: &mut View<'_>, listener: &Listener, request: &HttpRequest, client: &str) -> Reply {
    Reply::Ready(match &listener.handler {
        Handler::Nginx(site) => {
            return nginx::respond(view, (site, listener.port), request, client);
        }
        Handler::Text(text) => plain(200, text),
        Handler::Netcat(Some(answer)) => answer.response(),
        Handler::Netcat(None) => return Reply::Pending(NO_REPLY),
        Handler::Agnhost(command) => {
            return agnhost::respond(view, (command, listener), request, client);
        }
        // CoreDNS serves only DNS on this port.
        Handler::Dns(_) => plain(400, ""),
        Handler::StaticFiles(dir, server) => serve_file(view, dir, &request.path, server),
        Handler::Other(name @ ("kubia-pet" | "kubia-pet-peers")) => {
            super::kubia_pet::respond(view, name, request)
        }
        Handler::Other("coredns") => super::coredns::respond(request),
        Handler::Other(name) => {
            let chosen = test_servers::respond(&view.container().config.image, request);
            let chosen = chosen.or_else(|| databases::serve(view, request, Some(client)));
            let is_http = !matches!(listener.protocol, Protocol::Tcp | Protocol::Grpc);
            chosen.or_else(|| refuse_stream(listener).filter(|_| !is_http)).unwrap_or_else(|| {
                let image = view.container().config.image.known().filter(|it| it.like() == *name);
                let template = image.and_then(|image| image.text("body")).unwrap_or(DEFAULT_BODY);
                let code = image.and_then(|image| image.text("status")?.parse().ok());
                let context =
                    Context::new(view.container(), view.now).with_request(request, client);
                let response = || plain(code.unwrap_or(200), &context.fill_escaped(template));
                discovery(request).filter(|_| image.is_none()).unwrap_or_else(response)
            })
        }
    })
}

/// Responds to an apiserver as an aggregated API without resources, if the request is for one.
fn discovery(request: &HttpRequest) -> Option<HttpResponse> {
    let path = request.path.strip_prefix("/apis/").filter(|path| path.contains("/v"))?;
    let body = orrery_api::Value::map([
        ("kind", "APIResourceList".into()),
        ("apiVersion", "v1".into()),
        ("groupVersion", path.into()),
        ("resources", Vec::<orrery_api::Value>::new().into()),
    ]);
    Some(match path.matches('/').count() {
        1 => HttpResponse::new(200, "application/json", body.to_json()),
        _ => plain(501, "the API of this image is not simulated\n").declined(),
    })
}

/// Returns the file that a request path names below a document root. `..` cannot leave the root.
pub(crate) fn file_path(root: &str, path: &str) -> String {
    absolute_path("/", &format!("{root}{}", absolute_path("/", path)))
}

/// Serves a static file from a document root.
pub(crate) fn serve_file(view: &View<'_>, root: &str, path: &str, server: &str) -> HttpResponse {
    let file = file_path(root, path);
    let kind = |path: &str| view.entry(path).map(|entry| entry.kind);
    match (kind(&file), kind(&absolute_path(&file, "index.html"))) {
        (Ok(FileKind::Text(body)), _) | (Ok(FileKind::Dir), Ok(FileKind::Text(body))) => {
            HttpResponse::new(200, "text/html", body)
        }
        (Ok(FileKind::Dir), _) if server == "python" => {
            listing(view, &file, "Directory listing for", path)
        }
        (Ok(FileKind::Dir), _) if server == "httpd" => listing(view, &file, "Index of", path),
        (Ok(FileKind::Dir), _) if server == "go" => listing(view, &file, "Contents of", path),
        _ if server == "go" => plain(404, "404 page not found\n"),
        _ => error_page(404, server),
    }
}

/// Returns a page that lists a directory.
pub(crate) fn listing(view: &View<'_>, dir: &str, title: &str, path: &str) -> HttpResponse {
    let mut body =
        format!("<html>\n<title>{title} {path}</title>\n<h1>{title} {path}</h1>\n<ul>\n");
    for (name, entry) in view.list(dir).unwrap_or_default() {
        let slash = if entry.is_dir() { "/" } else { "" };
        _ = writeln!(body, "<li><a href=\"{name}{slash}\">{name}{slash}</a></li>");
    }
    HttpResponse::new(200, "text/html", body + "</ul>\n</html>\n")
}

/// Returns the page that a web server sends with an error or a redirect.
pub(crate) fn error_page(code: u16, server: &str) -> HttpResponse {
    let text = format!("{code} {}", reason_phrase(code));
    let body = format!(
        "<html>\r\n<head><title>{text}</title></head>\r\n<body>\r\n<center><h1>{text}</h1></center>\r\n\
         <hr><center>{server}</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(code, "text/html", body)
}

/// Writes an access log line for a request from `client`, unless that is empty. `has_agent` selects
/// the combined log format.
pub(crate) fn log_access(
    view: &mut View<'_>,
    request: &HttpRequest,
    response: &HttpResponse,
    (client, has_agent): (&str, bool),
    log: &AccessLog,
) {
    if client.is_empty() || *log == AccessLog::Off {
        return;
    }
    let now = view.now;
    let time = Timestamp::at(now).common_log();
    let method = &request.method;
    let path = &request.path;
    let agent = request.header("user-agent");
    let agent = if agent.is_empty() { "-" } else { agent };
    let code = response.code;
    let len = orrery_api::bytes::len(&response.body);
    let mut line = String::with_capacity(128);
    let mark = if request.query.is_empty() { "" } else { "?" };
    let query = &request.query;
    // This runs for every request, and `write!` is slow for each argument.
    line.push_str(client);
    _ = write!(line, " - - [{time}] \"");
    line.extend([method, " ", path, mark, query, " HTTP/1.1\" "]);
    _ = write!(line, "{code} {len}");
    if has_agent {
        line.extend([" \"-\" \"", agent, "\" \"-\""]);
    }
    line.push('\n');
    match log {
        // A server keeps running when its log cannot be written.
        AccessLog::File(path) => _ = view.append(path, &line),
        _ => view.container_mut().log(now, Stream::Out, &line),
    }
}
