//! nginx configuration: parses the files into server blocks, or reports why nginx cannot start.
//!
//! Models the grammar of nginx.conf and the directives commonly found in ConfigMaps.

use orrery_api::Str;
use orrery_programs::files::{FileKind, Files};
use orrery_programs::glob;
use orrery_sim::SharedSort;

/// A `server` block, for one of its ports.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ServerBlock {
    pub port: u16,
    /// The document root.
    pub root: Str,
    /// The `location` blocks, in file order.
    pub locations: Vec<Location>,
}

/// A `location` block.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Location {
    /// The path prefix, or the whole path if `is_exact`.
    pub path: Str,
    pub is_exact: bool,
    /// The status code and body of a `return` directive.
    pub fixed_response: Option<(u16, Str)>,
    /// The document root, if it overrides the server's.
    pub root: Option<Str>,
}

/// A directive: its name and arguments, the line on which it ends, and its block.
struct Directive {
    args: Vec<String>,
    line: usize,
    inner: Option<Vec<Directive>>,
}

/// The accepted directives. Most of them have no effect here.
const KNOWN_DIRECTIVES: [&str; 68] = [
    "absolute_redirect",
    "accept_mutex",
    "access_log",
    "add_header",
    "alias",
    "allow",
    "auth_basic",
    "auth_basic_user_file",
    "autoindex",
    "charset",
    "client_body_buffer_size",
    "client_body_temp_path",
    "client_max_body_size",
    "default_type",
    "deny",
    "error_log",
    "error_page",
    "events",
    "expires",
    "fastcgi_index",
    "fastcgi_param",
    "fastcgi_pass",
    "gzip",
    "gzip_types",
    "http",
    "if",
    "include",
    "index",
    "internal",
    "keepalive",
    "keepalive_timeout",
    "limit_req",
    "limit_req_zone",
    "listen",
    "location",
    "log_format",
    "map",
    "pid",
    "proxy_buffering",
    "proxy_connect_timeout",
    "proxy_http_version",
    "proxy_pass",
    "proxy_read_timeout",
    "proxy_redirect",
    "proxy_set_header",
    "resolver",
    "return",
    "rewrite",
    "root",
    "sendfile",
    "server",
    "server_name",
    "server_tokens",
    "set",
    "ssl_certificate",
    "ssl_certificate_key",
    "ssl_protocols",
    "stream",
    "stub_status",
    "tcp_nopush",
    "try_files",
    "types",
    "upstream",
    "user",
    "worker_connections",
    "worker_processes",
    "worker_rlimit_nofile",
    "zone",
];

/// Loads the server blocks from `nginx.conf` and its includes. Fails with nginx's error message.
pub fn servers(files: &dyn Files) -> Result<Vec<ServerBlock>, String> {
    const MAIN: &str = "/etc/nginx/nginx.conf";
    let mut servers = Vec::new();
    collect(&read(files, MAIN)?, MAIN, files, &mut servers, 0)?;
    Ok(servers)
}

fn read(files: &dyn Files, path: &str) -> Result<Vec<Directive>, String> {
    let text = match files.entry(path).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text,
        _ => return Err(format!("open() \"{path}\" failed (2: No such file or directory)")),
    };
    let tokens = tokens(&text);
    let mut at = 0;
    directives(&tokens, &mut at, path, 0)
}

/// Splits a file into words, `;`, `{` and `}`, each with its line and whether it is a word.
fn tokens(text: &str) -> Vec<(String, usize, bool)> {
    let (mut all, mut word, mut quote, mut line) = (Vec::new(), String::new(), None, 1);
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        line += usize::from(c == '\n');
        match (quote, c) {
            (Some(mark), c) if c == mark => {
                all.push((std::mem::take(&mut word), line, true));
                quote = None;
            }
            (Some(_), c) => word.push(c),
            (None, '#') if word.is_empty() => while chars.next_if(|c| *c != '\n').is_some() {},
            (None, '\'' | '"') if word.is_empty() => quote = Some(c),
            (None, c) if c.is_whitespace() || matches!(c, ';' | '{' | '}') => {
                if !word.is_empty() {
                    all.push((std::mem::take(&mut word), line - usize::from(c == '\n'), true));
                }
                if !c.is_whitespace() {
                    all.push((c.to_string(), line, false));
                }
            }
            (None, c) => word.push(c),
        }
    }
    all
}

fn directives(
    tokens: &[(String, usize, bool)],
    at: &mut usize,
    file: &str,
    depth: u32,
) -> Result<Vec<Directive>, String> {
    const DEPTH_MAX: u32 = 20;
    let (mut all, mut args) = (Vec::new(), Vec::new());
    while let Some((text, line, is_word)) = tokens.get(*at) {
        *at += 1;
        let position = format!("in {file}:{line}");
        match text.as_str() {
            _ if *is_word => args.push(text.clone()),
            ";" if args.is_empty() => return Err(format!("unexpected \";\" {position}")),
            ";" => {
                let args = std::mem::take(&mut args);
                all.push(Directive { args, line: *line, inner: None });
            }
            "{" if depth < DEPTH_MAX && !args.is_empty() => {
                let inner = directives(tokens, at, file, depth + 1)?;
                let args = std::mem::take(&mut args);
                all.push(Directive { args, line: *line, inner: Some(inner) });
            }
            "}" if depth > 0 && args.is_empty() => return Ok(all),
            text => return Err(format!("unexpected \"{text}\" {position}")),
        }
    }
    let line = tokens.last().map_or(1, |(_, line, _)| *line);
    match (depth, args.is_empty()) {
        (0, true) => Ok(all),
        (0, false) => {
            Err(format!("unexpected end of file, expecting \";\" or \"}}\" in {file}:{line}"))
        }
        _ => Err(format!("unexpected end of file, expecting \"}}\" in {file}:{line}")),
    }
}

fn collect(
    all: &[Directive],
    file: &str,
    files: &dyn Files,
    servers: &mut Vec<ServerBlock>,
    depth: u32,
) -> Result<(), String> {
    for directive in all {
        let name = directive.args[0].as_str();
        let position = format!("in {file}:{}", directive.line);
        if !KNOWN_DIRECTIVES.contains(&name) {
            return Err(format!("unknown directive \"{name}\" {position}"));
        }
        let arg = directive.args.get(1).map_or("", String::as_str);
        match (name, &directive.inner) {
            ("include", _) if depth < 5 => {
                for path in included(files, arg) {
                    if !path.ends_with("mime.types") {
                        collect(&read(files, &path)?, &path, files, servers, depth + 1)?;
                    }
                }
            }
            ("http", Some(inner)) => collect(inner, file, files, servers, depth)?,
            ("server", Some(inner)) => servers.extend(parse_server(inner, file)?),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the files that an `include` matches.
fn included(files: &dyn Files, name: &str) -> Vec<String> {
    let path = if name.starts_with('/') { name.to_owned() } else { format!("/etc/nginx/{name}") };
    let Some((dir, pattern)) = path.rsplit_once('/').filter(|_| glob::is_pattern(&path)) else {
        return vec![path];
    };
    let children = files.list(dir).unwrap_or_default().into_iter();
    let matching =
        children.filter(|(name, _)| !name.starts_with('.') && glob::matches(pattern, name));
    matching.map(|(name, _)| format!("{dir}/{name}")).collect()
}

fn parse_server(inner: &[Directive], file: &str) -> Result<Vec<ServerBlock>, String> {
    let mut server =
        ServerBlock { port: 80, root: "/etc/nginx/html".into(), locations: Vec::new() };
    let mut ports = Vec::new();
    for directive in inner {
        let args: Vec<&str> = directive.args.iter().map(String::as_str).collect();
        let position = format!("in {file}:{}", directive.line);
        match (&args[..], &directive.inner) {
            (["listen", address, more @ ..], _) => {
                const OPTIONS: [&str; 6] =
                    ["default_server", "http2", "ipv6only=off", "ipv6only=on", "reuseport", "ssl"];
                if let Some(invalid) = more.iter().find(|arg| !OPTIONS.contains(arg)) {
                    return Err(format!("invalid parameter \"{invalid}\" {position}"));
                }
                let port = address.rsplit(':').next().unwrap_or_default();
                let port: u16 = port.parse().map_err(|_| {
                    format!(
                        "host not found in \"{address}\" of the \"listen\" directive {position}"
                    )
                })?;
                ports.push(port);
            }
            (["root", path], _) => server.root = (*path).into(),
            (["location", path @ ..], Some(inner)) => {
                server.locations.push(parse_location(path, inner, file)?)
            }
            (["return", ..], _) => {
                server.locations.push(Location { path: "/".into(), ..parse_return(&args) })
            }
            ([name, ..], _) if !KNOWN_DIRECTIVES.contains(name) => {
                return Err(format!("unknown directive \"{name}\" {position}"));
            }
            _ => {}
        }
    }
    ports.shared_sort();
    ports.dedup();
    let ports = if ports.is_empty() { vec![80] } else { ports };
    Ok(ports.into_iter().map(|port| ServerBlock { port, ..server.clone() }).collect())
}

fn parse_location(path: &[&str], inner: &[Directive], file: &str) -> Result<Location, String> {
    let is_exact = path.first() == Some(&"=");
    let mut location = Location::default();
    for directive in inner {
        let args: Vec<&str> = directive.args.iter().map(String::as_str).collect();
        match &args[..] {
            ["return", ..] => location = parse_return(&args),
            ["root", root] => location.root = Some((*root).into()),
            [name, ..] if !KNOWN_DIRECTIVES.contains(name) => {
                return Err(format!("unknown directive \"{name}\" in {file}:{}", directive.line));
            }
            _ => {}
        }
    }
    Ok(Location { path: path.last().copied().unwrap_or("/").into(), is_exact, ..location })
}

/// Parses `return CODE [TEXT]`.
fn parse_return(args: &[&str]) -> Location {
    let (code, text) = match args {
        [_, code, text, ..] => (code.parse().unwrap_or(200), *text),
        [_, code] => (code.parse().unwrap_or(302), ""),
        _ => (200, ""),
    };
    let text = text.replace("\\n", "\n");
    Location { fixed_response: Some((code, text.into())), ..Location::default() }
}

impl ServerBlock {
    /// Returns the exact `location` match for a path, or else the longest prefix match.
    pub fn location(&self, path: &str) -> Option<&Location> {
        let exact = self.locations.iter().find(|it| it.is_exact && *it.path == *path);
        let matching =
            self.locations.iter().filter(|it| !it.is_exact && path.starts_with(it.path.as_str()));
        exact.or(matching.max_by_key(|it| it.path.len()))
    }
}
