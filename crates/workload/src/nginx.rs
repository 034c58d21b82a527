//! nginx configuration: parses the files into server blocks, or reports why nginx cannot start.
//!
//! Models the grammar of nginx.conf and the directives commonly found in ConfigMaps.

use orrery_api::Str;
use orrery_programs::files::{Files, Kind};
use orrery_programs::glob;
use orrery_sim::SharedSort;

/// A `server` block, for one of its ports.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Site {
    pub port: u16,
    /// The document root.
    pub root: Str,
    /// The `location` blocks, in file order.
    pub places: Vec<Place>,
}

/// A `location` block.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Place {
    /// The path prefix, or the whole path if `is_exact`.
    pub path: Str,
    pub is_exact: bool,
    /// The status code and body of a `return` directive.
    pub answer: Option<(u16, Str)>,
    /// The document root, if it overrides the server's.
    pub root: Option<Str>,
}

/// A directive: its name and arguments, the line on which it ends, and its block.
struct Directive {
    words: Vec<String>,
    line: usize,
    inner: Option<Vec<Directive>>,
}

/// The accepted directives. Most of them have no effect here.
const KNOWN: [&str; 68] = [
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
pub fn sites(files: &dyn Files) -> Result<Vec<Site>, String> {
    const MAIN: &str = "/etc/nginx/nginx.conf";
    let mut sites = Vec::new();
    collect(&read(files, MAIN)?, MAIN, files, &mut sites, 0)?;
    Ok(sites)
}

fn read(files: &dyn Files, path: &str) -> Result<Vec<Directive>, String> {
    let text = match files.entry(path).map(|entry| entry.kind) {
        Ok(Kind::Text(text)) => text,
        _ => return Err(format!("open() \"{path}\" failed (2: No such file or directory)")),
    };
    let tokens = tokens(&text);
    let mut at = 0;
    directives(&tokens, &mut at, path, 0)
}

/// Splits a file into words, `;`, `{` and `}`, each with its line and whether it is a word.
fn tokens(text: &str) -> Vec<(String, usize, bool)> {
    let (mut all, mut word, mut quote, mut line) = (Vec::new(), String::new(), None, 1);
    let mut letters = text.chars().peekable();
    while let Some(c) = letters.next() {
        line += usize::from(c == '\n');
        match (quote, c) {
            (Some(mark), c) if c == mark => {
                all.push((std::mem::take(&mut word), line, true));
                quote = None;
            }
            (Some(_), c) => word.push(c),
            (None, '#') if word.is_empty() => while letters.next_if(|c| *c != '\n').is_some() {},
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
    let (mut all, mut words) = (Vec::new(), Vec::new());
    while let Some((text, line, is_word)) = tokens.get(*at) {
        *at += 1;
        let place = format!("in {file}:{line}");
        match text.as_str() {
            _ if *is_word => words.push(text.clone()),
            ";" if words.is_empty() => return Err(format!("unexpected \";\" {place}")),
            ";" => {
                let words = std::mem::take(&mut words);
                all.push(Directive { words, line: *line, inner: None });
            }
            "{" if depth < DEPTH_MAX && !words.is_empty() => {
                let inner = directives(tokens, at, file, depth + 1)?;
                let words = std::mem::take(&mut words);
                all.push(Directive { words, line: *line, inner: Some(inner) });
            }
            "}" if depth > 0 && words.is_empty() => return Ok(all),
            text => return Err(format!("unexpected \"{text}\" {place}")),
        }
    }
    let line = tokens.last().map_or(1, |(_, line, _)| *line);
    match (depth, words.is_empty()) {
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
    sites: &mut Vec<Site>,
    depth: u32,
) -> Result<(), String> {
    for directive in all {
        let name = directive.words[0].as_str();
        let place = format!("in {file}:{}", directive.line);
        if !KNOWN.contains(&name) {
            return Err(format!("unknown directive \"{name}\" {place}"));
        }
        let word = directive.words.get(1).map_or("", String::as_str);
        match (name, &directive.inner) {
            ("include", _) if depth < 5 => {
                for path in included(files, word) {
                    if !path.ends_with("mime.types") {
                        collect(&read(files, &path)?, &path, files, sites, depth + 1)?;
                    }
                }
            }
            ("http", Some(inner)) => collect(inner, file, files, sites, depth)?,
            ("server", Some(inner)) => sites.extend(site(inner, file)?),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the files that an `include` matches.
fn included(files: &dyn Files, name: &str) -> Vec<String> {
    let path = if name.starts_with('/') { name.to_owned() } else { format!("/etc/nginx/{name}") };
    let Some((folder, pattern)) = path.rsplit_once('/').filter(|_| glob::is_pattern(&path)) else {
        return vec![path];
    };
    let inside = files.list(folder).unwrap_or_default().into_iter();
    let fitting = inside.filter(|(name, _)| !name.starts_with('.') && glob::matches(pattern, name));
    fitting.map(|(name, _)| format!("{folder}/{name}")).collect()
}

fn site(inner: &[Directive], file: &str) -> Result<Vec<Site>, String> {
    let mut site = Site { port: 80, root: "/etc/nginx/html".into(), places: Vec::new() };
    let mut ports = Vec::new();
    for directive in inner {
        let words: Vec<&str> = directive.words.iter().map(String::as_str).collect();
        let place = format!("in {file}:{}", directive.line);
        match (&words[..], &directive.inner) {
            (["listen", address, more @ ..], _) => {
                const OPTIONS: [&str; 6] =
                    ["default_server", "http2", "ipv6only=off", "ipv6only=on", "reuseport", "ssl"];
                if let Some(wrong) = more.iter().find(|word| !OPTIONS.contains(word)) {
                    return Err(format!("invalid parameter \"{wrong}\" {place}"));
                }
                let port = address.rsplit(':').next().unwrap_or_default();
                let port: u16 = port.parse().map_err(|_| {
                    format!("host not found in \"{address}\" of the \"listen\" directive {place}")
                })?;
                ports.push(port);
            }
            (["root", path], _) => site.root = (*path).into(),
            (["location", path @ ..], Some(inner)) => {
                site.places.push(location(path, inner, file)?)
            }
            (["return", ..], _) => site.places.push(Place { path: "/".into(), ..answer(&words) }),
            ([name, ..], _) if !KNOWN.contains(name) => {
                return Err(format!("unknown directive \"{name}\" {place}"));
            }
            _ => {}
        }
    }
    ports.shared_sort();
    ports.dedup();
    let ports = if ports.is_empty() { vec![80] } else { ports };
    Ok(ports.into_iter().map(|port| Site { port, ..site.clone() }).collect())
}

fn location(path: &[&str], inner: &[Directive], file: &str) -> Result<Place, String> {
    let is_exact = path.first() == Some(&"=");
    let mut place = Place::default();
    for directive in inner {
        let words: Vec<&str> = directive.words.iter().map(String::as_str).collect();
        match &words[..] {
            ["return", ..] => place = answer(&words),
            ["root", root] => place.root = Some((*root).into()),
            [name, ..] if !KNOWN.contains(name) => {
                return Err(format!("unknown directive \"{name}\" in {file}:{}", directive.line));
            }
            _ => {}
        }
    }
    Ok(Place { path: path.last().copied().unwrap_or("/").into(), is_exact, ..place })
}

/// Parses `return CODE [TEXT]`.
fn answer(words: &[&str]) -> Place {
    let (code, text) = match words {
        [_, code, text, ..] => (code.parse().unwrap_or(200), *text),
        [_, code] => (code.parse().unwrap_or(302), ""),
        _ => (200, ""),
    };
    let text = text.replace("\\n", "\n");
    Place { answer: Some((code, text.into())), ..Place::default() }
}

impl Site {
    /// Returns the exact `location` match for a path, or else the longest prefix match.
    pub fn place(&self, path: &str) -> Option<&Place> {
        let exact = self.places.iter().find(|place| place.is_exact && *place.path == *path);
        let fitting = self
            .places
            .iter()
            .filter(|place| !place.is_exact && path.starts_with(place.path.as_str()));
        exact.or(fitting.max_by_key(|place| place.path.len()))
    }
}
