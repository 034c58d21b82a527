//! Request processing: selects the `server` and `location`, then responds or forwards.
//!
//! Models ngx_http_core_module, with `return`, `try_files`, `index` and `autoindex`.

use std::cell::Cell;
use std::sync::Arc;

use super::settings::{AccessLog, known_type};
use super::syntax::{self, Directive};
use super::{Site, last_response, listen_port, proxy};
use crate::http::{Reply, error_page, file_path, listing, log_access, plain};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::support::Support;
use orrery_userland::files::{FileKind, Files, absolute_path};
use orrery_userland::glob;
use orrery_userland::regex::Regex;

/// The maximum number of internal redirects of one request.
const REDIRECTS_MAX: u32 = 10;
/// The maximum length of a text with its variables expanded.
const TEXT_MAX: usize = 1 << 20;

/// A request, and the blocks that it has matched.
pub(super) struct Context<'a> {
    pub site: &'a Site,
    pub request: &'a HttpRequest,
    pub client: &'a str,
    port: u16,
    /// The path, which an internal redirect replaces.
    pub uri: String,
    /// The `http`, `server` and `location` blocks, outermost first.
    blocks: Vec<&'a Directive>,
    /// Whether a text with a variable has been expanded.
    has_variables: Cell<bool>,
}

/// Returns a request in the blocks that its path selects.
pub(super) fn matched<'a>(
    (site, port): (&'a Site, u16),
    request: &'a HttpRequest,
    client: &'a str,
) -> Context<'a> {
    let blocks = site.http().take(1).chain(select_server(site, port, request)).collect();
    let mut ctx = Context {
        site,
        request,
        client,
        port,
        uri: String::new(),
        blocks,
        has_variables: Cell::new(false),
    };
    ctx.enter(&request.path);
    ctx
}

/// Responds to a request on a port, and logs the response unless it is pending.
pub(crate) fn respond(
    view: &mut View<'_>,
    (site, port): (&Arc<Site>, u16),
    request: &HttpRequest,
    client: &str,
) -> Reply {
    if let Some(last) = last_response::find(view, (site, port), request) {
        log_access(view, request, &last.response, (client, true), &last.log);
        return Reply::Ready(last.response.clone());
    }
    let mut ctx = matched((site, port), request, client);
    let reply = (0..REDIRECTS_MAX).find_map(|_| ctx.handle(view).map_err(|it| ctx.enter(&it)).ok());
    let mut reply = reply.unwrap_or_else(|| Reply::Ready(page(view, 500)));
    if let Reply::Ready(response) = &mut reply {
        let log = ctx.access_log(view);
        finish(view, (request, client), response, (&ctx.server_name(view), &log));
        if site.has_tls(port) {
            site.describe_tls(port, response);
        }
        if !ctx.has_variables.get() && ctx.own("proxy_pass").is_none() {
            last_response::keep(view, (site, port), request, (response.clone(), log));
        }
    }
    reply
}

/// Puts the server's name on a response, and logs it.
pub(super) fn finish(
    view: &mut View<'_>,
    (request, client): (&HttpRequest, &str),
    response: &mut HttpResponse,
    (name, log): (&str, &AccessLog),
) {
    if response.code >= 300 && response.server.is_empty() {
        let footer = |name: &str| format!("<center>{name}</center>");
        response.body =
            response.body.replace(&footer(&super::server_name(view)), &footer(name)).into();
    }
    response.server = name.into();
    log_access(view, request, response, (client, true), log);
}

/// Returns nginx's page for a status code.
pub(super) fn page(view: &View<'_>, code: u16) -> HttpResponse {
    error_page(code, &super::server_name(view))
}

fn host(request: &HttpRequest) -> &str {
    request.header("host").split(':').next().unwrap_or_default()
}

/// Returns the server on a port whose name matches the request, or else the port's default.
pub(super) fn select_server<'a>(
    site: &'a Site,
    port: u16,
    request: &HttpRequest,
) -> Option<&'a Directive> {
    let listens = |server: &'a Directive| {
        server.all("listen").filter(move |it| listen_port(it) == Some(port))
    };
    let on_port = || {
        site.servers().filter(|it| {
            listens(it).next().is_some() || port == 80 && it.all("listen").next().is_none()
        })
    };
    let has_name = |server: &&Directive| {
        let mut names = server.all("server_name").flat_map(|it| it.args.iter().skip(1));
        names.any(|name| glob::matches(name, host(request)))
    };
    let is_default = |server: &&'a Directive| {
        listens(server).any(|it| it.args.iter().any(|arg| arg.starts_with("default")))
    };
    let is_exact = |server: &&Directive| {
        server.all("server_name").any(|it| it.args[1..].iter().any(|name| name == host(request)))
    };
    on_port()
        .find(is_exact)
        .or_else(|| on_port().find(has_name))
        .or_else(|| on_port().find(is_default))
        .or_else(|| on_port().next())
}

fn regex(modifier: &str, pattern: &str) -> Option<Regex> {
    let pattern = pattern.replace("(?:", "(").replace("\\d", "[0-9]");
    Regex::new(&pattern, true, modifier == "~*").filter(|_| !pattern.contains("(?"))
}

/// Returns whether a directive has its real effect on responses.
pub(super) fn is_simulated(directive: &Directive) -> bool {
    let has_capture = |arg: &String| {
        arg.split('$').skip(1).any(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
    };
    match directive.name() {
        "location" if directive.arg(1).starts_with('~') => {
            regex(directive.arg(1), directive.arg(2)).is_some()
        }
        "default_type" => known_type(directive.arg(1)).is_some(),
        // The image's format, `main`, is the only one.
        "access_log" => matches!(directive.arg(2), "" | "main" | "combined"),
        name => {
            syntax::support(name) != Some(Support::NotSimulated)
                && !directive.args.iter().any(has_capture)
        }
    }
}

/// Returns the exact match, else the longest prefix if it has `^~`, else the first matching regular
/// expression, else the longest prefix.
fn select_location<'a>(parent: &'a Directive, uri: &str) -> Option<&'a Directive> {
    let all = || {
        parent.all("location").map(|it| (it, it.arg(1), it.args.last().map_or("", String::as_str)))
    };
    let exact =
        all().find(|(_, kind, path)| (*kind == "=" || kind.starts_with('@')) && *path == uri);
    let prefixes =
        all().filter(|(_, kind, path)| (kind == path || *kind == "^~") && uri.starts_with(path));
    let longest = prefixes.max_by_key(|(.., path)| path.len());
    let first_match = || {
        all().find(|(_, kind, pattern)| {
            kind.starts_with('~') && regex(kind, pattern).is_some_and(|it| it.is_match(uri))
        })
    };
    let found =
        exact.or(longest.filter(|(_, kind, _)| *kind == "^~")).or_else(first_match).or(longest);
    found.map(|(location, ..)| location)
}

impl<'a> Context<'a> {
    /// Selects the locations of a path, or a named location.
    fn enter(&mut self, target: &str) {
        self.blocks.retain(|block| block.name() != "location");
        if !target.starts_with('@') {
            target.clone_into(&mut self.uri);
        }
        while let Some(location) = self.blocks.last().and_then(|it| select_location(it, target)) {
            self.blocks.push(location);
        }
    }

    /// Returns the directives of this name in the innermost block that has any.
    pub(super) fn inherited(&self, name: &'a str) -> Vec<&'a Directive> {
        let mut levels = self.blocks.iter().rev().map(|block| block.all(name).collect::<Vec<_>>());
        levels.find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// Returns a directive of the innermost block.
    pub(super) fn own(&self, name: &'a str) -> Option<&'a Directive> {
        self.blocks.last()?.all(name).next()
    }

    fn scheme(&self) -> &'static str {
        if self.site.has_tls(self.port) { "https" } else { "http" }
    }

    /// Returns the prefix of the matched location.
    pub(super) fn prefix(&self) -> &str {
        self.blocks.last().and_then(|it| it.args.last()).map_or("", String::as_str)
    }

    /// Handles the request in its location. Fails with the target of an internal redirect.
    fn handle(&self, view: &mut View<'_>) -> Result<Reply, String> {
        // A server's `return` comes before the search for a location.
        let of_server = self.blocks.get(1).and_then(|server| server.all("return").next());
        if let Some(directive) = of_server.or(self.own("return")) {
            return Ok(Reply::Ready(self.fixed_response(view, directive)));
        }
        if let Some(directive) = self.own("proxy_pass") {
            return Ok(proxy::forward(view, self, directive));
        }
        if self.own("stub_status").is_some() {
            return Ok(Reply::Ready(plain(200, "Active connections: 1 \n")));
        }
        let mut uri = self.uri.clone();
        if let Some((fallback, files)) =
            self.own("try_files").and_then(|it| it.args[1..].split_last())
        {
            let exists = |uri: &String| {
                view.stat(&self.file(uri)).is_ok_and(|it| it.is_dir() == uri.ends_with('/'))
            };
            let found = files.iter().map(|file| self.expand(view, file)).find(exists);
            let code = fallback.strip_prefix('=').and_then(|code| code.parse().ok());
            uri = match (found, code) {
                (Some(found), _) => found,
                (None, Some(code)) => return Ok(Reply::Ready(page(view, code))),
                (None, None) => {
                    return Err(self.expand(view, fallback).split('?').take(1).collect());
                }
            };
        }
        Ok(Reply::Ready(self.serve_file(view, &uri)))
    }

    /// Runs `return CODE [TEXT]` or `return URL`.
    fn fixed_response(&self, view: &View<'_>, directive: &Directive) -> HttpResponse {
        let (code, text) = directive
            .arg(1)
            .parse()
            .map_or((302, directive.arg(1)), |code| (code, directive.arg(2)));
        let text = self.expand(view, text);
        match code {
            301..=303 | 307 | 308 => HttpResponse { location: text.into(), ..page(view, code) },
            300.. if text.is_empty() => page(view, code),
            _ => HttpResponse::new(code, self.media_type(&self.uri), text),
        }
    }

    /// Maps a URI to a file by `alias` or `root`.
    fn file(&self, uri: &str) -> String {
        match (self.own("alias"), self.inherited("root").first()) {
            (Some(alias), _) => {
                file_path(alias.arg(1), uri.strip_prefix(self.prefix()).unwrap_or(uri))
            }
            (None, root) => {
                file_path(&absolute_path("/etc/nginx", root.map_or("html", |it| it.arg(1))), uri)
            }
        }
    }

    fn serve_file(&self, view: &View<'_>, uri: &str) -> HttpResponse {
        let path = self.file(uri);
        let read = |path: &str| {
            let body = view.entry(path).ok().filter(|it| !it.is_dir())?.kind.read().ok()?;
            Some(HttpResponse::new(200, self.media_type(path), body))
        };
        let index = self.inherited("index");
        let mut names = index
            .iter()
            .flat_map(|it| &it.args[1..])
            .map(String::as_str)
            .chain(index.is_empty().then_some("index.html"));
        let is_dir = view.stat(&path).is_ok_and(|entry| entry.kind == FileKind::Dir);
        if is_dir && !uri.ends_with('/') {
            let location =
                format!("{}://{}{uri}/", self.scheme(), self.request.header("host")).into();
            return HttpResponse { location, ..page(view, 301) };
        }
        let found = if is_dir {
            names.find_map(|name| read(&absolute_path(&path, name)))
        } else {
            read(&path)
        };
        match found {
            Some(_) if !matches!(self.request.method.as_str(), "GET" | "HEAD") => page(view, 405),
            Some(response) => response,
            None if !is_dir => page(view, 404),
            None if self.inherited("autoindex").iter().any(|it| it.arg(1) == "on") => {
                listing(view, &path, "Index of", uri)
            }
            None => page(view, 403),
        }
    }

    /// Expands the variables in a text. Those that are not simulated stay as they are.
    pub(super) fn expand(&self, view: &View<'_>, text: &str) -> String {
        self.has_variables.set(self.has_variables.get() || text.contains('$'));
        let request = self.request;
        let place = &view.container().config.place;
        let mut pieces = text.split('$');
        let mut out = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            if out.len() > TEXT_MAX {
                break;
            }
            let end = piece.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            let (name, rest) = piece.split_at(end.unwrap_or(piece.len()));
            match name {
                "uri" => out += &self.uri,
                "args" | "query_string" => out += &request.query,
                "request_uri" if request.query.is_empty() => out += &request.path,
                "request_uri" => out += &format!("{}?{}", request.path, request.query),
                "request_method" => out += &request.method,
                "scheme" => out += self.scheme(),
                "host" => out += host(request),
                "hostname" => out += &place.hostname,
                "server_addr" => out += &place.address,
                "server_port" => out += &self.port.to_string(),
                "remote_addr" | "proxy_add_x_forwarded_for" => out += self.client,
                _ => match name.strip_prefix("http_") {
                    Some(header) => out += request.header(&header.replace('_', "-")),
                    None => out.extend(["$", name]),
                },
            }
            out += rest;
        }
        out
    }
}
