//! HTTP responses of web servers, and the files their images ship.
//!
//! Paths follow the official images; the file contents are our own.

use std::fmt::Write;

use super::databases;
use super::images::ResolvedImage;
use super::launch::Handler;
use super::view::View;
use super::{Reference, short_name};
use orrery_api::{HttpRequest, HttpResponse, Timestamp};
use orrery_programs::files::{FileKind, Files};
use orrery_programs::net::reason_phrase;
use orrery_programs::{ProcessEnv, Stream};

/// nginx's document root.
const NGINX_ROOT: &str = "/usr/share/nginx/html";
/// httpd's document root.
const HTTPD_ROOT: &str = "/usr/local/apache2/htdocs";

const NGINX: &[(&str, &str)] = &[
    (
        "/etc/nginx/nginx.conf",
        "user  nginx;\nworker_processes  auto;\n\nevents {\n    worker_connections  1024;\n}\n\n\
         http {\n    include  mime.types;\n    include  conf.d/*.conf;\n}\n",
    ),
    ("/etc/nginx/mime.types", "types {\n    text/html  html;\n    text/css   css;\n}\n"),
    (
        "/etc/nginx/conf.d/default.conf",
        "server {\n    listen       80;\n    server_name  localhost;\n\n    location / {\n        \
         root   /usr/share/nginx/html;\n        index  index.html;\n    }\n}\n",
    ),
    (
        "/usr/share/nginx/html/index.html",
        "<!DOCTYPE html>\n<html>\n<head>\n<title>Welcome to nginx!</title>\n</head>\n<body>\n\
         <h1>Welcome to nginx!</h1>\n<p>It serves, and waits for pages of yours.</p>\n\
         </body>\n</html>\n",
    ),
    (
        "/usr/share/nginx/html/50x.html",
        "<!DOCTYPE html>\n<html>\n<head><title>Error</title></head>\n<body>\n<h1>An error occurred.</h1>\n\
         </body>\n</html>\n",
    ),
];

const HTTPD: &[(&str, &str)] = &[
    (
        "/usr/local/apache2/conf/httpd.conf",
        "ServerRoot \"/usr/local/apache2\"\nListen 80\nDocumentRoot \"/usr/local/apache2/htdocs\"\n",
    ),
    ("/usr/local/apache2/htdocs/index.html", "<html><body><h1>It works!</h1></body></html>\n"),
];

/// Returns an image's commonly inspected files, by absolute path.
pub fn files(image: &str) -> &'static [(&'static str, &'static str)] {
    match Reference::parse(image).as_ref().map(short_name) {
        Ok("nginx") => NGINX,
        Ok("httpd") => HTTPD,
        Ok("flannel-cni-plugin") => &[("/flannel", "\u{7f}ELF")],
        _ => &[],
    }
}

/// Returns an image's directories other than the parents of its files.
pub fn dirs(image: &str) -> &'static [&'static str] {
    match Reference::parse(image).as_ref().map(short_name) {
        Ok("nginx") => &["/var/cache/nginx"],
        _ => &[],
    }
}

/// The last patch release of each nginx minor version.
const NGINX_RELEASES: [&str; 16] = [
    "1.14.2", "1.15.12", "1.16.1", "1.17.10", "1.18.0", "1.19.10", "1.20.2", "1.21.6", "1.22.1",
    "1.23.4", "1.24.0", "1.25.5", "1.26.3", "1.27.5", "1.28.0", "1.29.3",
];

/// Returns the nginx version in an image.
pub fn version(image: &ResolvedImage) -> String {
    let version = image.tag.split('-').next().unwrap_or_default();
    let is_match = |release: &&&str| {
        release.strip_prefix(version).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let known = NGINX_RELEASES.iter().rev().find(is_match).filter(|_| !version.is_empty());
    match known {
        Some(release) => (*release).to_owned(),
        None if version.starts_with(|c: char| c.is_ascii_digit()) => version.to_owned(),
        None => "1.29.3".to_owned(),
    }
}

/// Returns a server's default document root.
pub fn root(server: &str) -> &'static str {
    if server == "httpd" { HTTPD_ROOT } else { NGINX_ROOT }
}

/// Serves an HTTP request on a port of the pod, or returns `None` if nothing listens. Web servers
/// write an access log line unless `client` is empty.
pub fn visit(
    view: &mut View<'_>,
    port: u16,
    request: &HttpRequest,
    client: &str,
) -> Option<HttpResponse> {
    let (at, handler) = view.listener(port).map(|(at, listener)| (at, listener.handler.clone()))?;
    let attachment = view.attachment;
    view.attachment.env_id = at as u16;
    let reply =
        matches!(handler, Handler::Other(_)).then(|| databases::serve(view, request, Some(client)));
    let response = reply.flatten().unwrap_or_else(|| respond(view, &handler, request));
    let is_logged =
        matches!(handler, Handler::Nginx(_) | Handler::StaticFiles(_, "httpd" | "nginx"));
    if is_logged && !client.is_empty() {
        let line =
            log_line(request, &response, client, matches!(handler, Handler::Nginx(_)), view.now);
        let now = view.now;
        view.container_mut().log(now, Stream::Out, &line);
    }
    let cpu_time = view.container().config.image.request;
    view.container_mut().meter.serve(cpu_time);
    view.attachment = attachment;
    Some(response)
}

fn respond(view: &View<'_>, handler: &Handler, request: &HttpRequest) -> HttpResponse {
    let path = request.path.split('?').next().unwrap_or_default();
    let host = &view.container().config.place.hostname;
    let plain = |body: String| HttpResponse::new(200, "text/plain; charset=utf-8", body);
    match handler {
        Handler::Text(text) => plain(text.to_string()),
        Handler::Other("hello-app") => {
            plain(format!("Hello, world!\nVersion: 1.0.0\nHostname: {host}\n"))
        }
        Handler::Other(name) => plain(demo_body(view, name, path)),
        // CoreDNS serves only DNS on this port.
        Handler::Dns(_) => HttpResponse { code: 400, ..plain(String::new()) },
        Handler::StaticFiles(dir, name) => serve_file(view, dir, path, name),
        Handler::Nginx(site) => {
            let server = format!("nginx/{}", version(&view.container().config.image));
            let location = site.location(path);
            match location.and_then(|location| location.fixed_response.clone()) {
                Some((code, text)) if text.is_empty() => error_page(code, &server),
                Some((code, text)) => HttpResponse { code, ..plain(text.to_string()) },
                None => {
                    let root = location
                        .and_then(|location| location.root.clone())
                        .unwrap_or(site.root.clone());
                    serve_file(view, &root, path, &server)
                }
            }
        }
    }
}

/// Returns the response body of a well-known demo server.
fn demo_body(view: &View<'_>, name: &str, path: &str) -> String {
    let config = &view.container().config;
    let ProcessEnv { hostname: host, address, .. } = &config.place;
    match name.rsplit('/').next().unwrap_or_default() {
        "kubernetes-bootcamp" => {
            let version = config.image.tag.trim_start_matches('v');
            format!("Hello Kubernetes bootcamp! | Running on: {host} | v={version}\n")
        }
        "whoami" => format!(
            "Hostname: {host}\nIP: 127.0.0.1\nIP: ::1\nIP: {address}\nGET {path} HTTP/1.1\n"
        ),
        "echoserver" => format!("\n\nHostname: {host}\n\nRequest Information:\n\tpath={path}\n"),
        "hpa-example" => "OK!".to_owned(),
        "podinfo" => format!("{{\n  \"hostname\": \"{host}\",\n  \"message\": \"greetings\"\n}}\n"),
        "webapp-color" => {
            let color = view.env_var("APP_COLOR").map_or("red", |color| color.as_str());
            format!("<body style=\"background: {color}\">\n<h1>Hello from {host}!</h1>\n</body>\n")
        }
        "agnhost" if path == "/hostname" || path == "/hostName" => host.to_string(),
        _ => format!("{host} answers {path}\n"),
    }
}

/// Serves a static file from a document root.
fn serve_file(view: &View<'_>, dir: &str, path: &str, server: &str) -> HttpResponse {
    let path = format!("{dir}{}", path.trim_end_matches('/'));
    let kind = |path: &str| view.entry(path).map(|entry| entry.kind);
    let (found, missing) = match kind(&path) {
        Ok(FileKind::Dir) => (kind(&[&path, "/index.html"].concat()), 403),
        found => (found, 404),
    };
    match found {
        Ok(FileKind::Text(body)) => HttpResponse::new(200, "text/html", body),
        _ => error_page(missing, server),
    }
}

fn error_page(code: u16, server: &str) -> HttpResponse {
    let text = format!("{code} {}", reason_phrase(code));
    let body = format!(
        "<html>\r\n<head><title>{text}</title></head>\r\n<body>\r\n<center><h1>{text}</h1></center>\r\n\
         <hr><center>{server}</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(code, "text/html", body)
}

/// Formats an access log line.
fn log_line(
    request: &HttpRequest,
    response: &HttpResponse,
    client: &str,
    has_agent: bool,
    now: orrery_sim::Time,
) -> String {
    let time = Timestamp::at(now).common_log();
    let (method, path, agent) = (&request.method, &request.path, request.header("user-agent"));
    let agent = if agent.is_empty() { "-" } else { agent };
    let (code, len) = (response.code, response.body.len());
    let mut line = String::with_capacity(128);
    _ = write!(line, "{client} - - [{time}] \"{method} {path} HTTP/1.1\" {code} {len}");
    if has_agent {
        line.extend([" \"-\" \"", agent, "\" \"-\""]);
    }
    line + "\n"
}
