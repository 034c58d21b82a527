//! Finds the addresses to which nginx's files forward requests.
//!
//! Unlike the simulated nginx, this accepts fragments and unknown directives, because the rest of a
//! custom image's configuration is not known.

use orrery_api::Str;

use super::address::Address;
use super::inputs::Input;
use super::mentions::{MENTIONS_MAX, Mention};
use super::settings;

const PASSES: [&str; 5] = ["proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass", "scgi_pass"];

/// A directive that holds an address, or the name of one.
#[derive(Clone, Copy)]
struct Directive<'a> {
    name: &'a str,
    /// The enclosing location's path or upstream's name. For `set`, the variable.
    scope: &'a str,
    value: &'a str,
    file: &'a Input,
    line: u32,
}

pub(super) fn is_config(file: &Input) -> bool {
    file.name.starts_with("/etc/nginx/")
        || PASSES.iter().any(|it| file.text.contains(it)) && file.text.contains(';')
}

fn read<'a>(file: &'a Input, all: &mut Vec<Directive<'a>>) {
    let mut scopes = Vec::new();
    let mut words = Vec::new();
    for (line, text) in settings::lines(&file.text) {
        for piece in text.split_inclusive([';', '{', '}']) {
            let content = piece.trim_end_matches([';', '{', '}']);
            words.extend(content.split_whitespace().map(|it| it.trim_matches(['"', '\''])));
            let scope = scopes.last().copied().unwrap_or("/");
            match (&piece[content.len()..], words.as_slice()) {
                ("", _) => continue,
                // In a script, other words may precede the directive.
                ("{", &[.., name])
                    if words.iter().any(|it| ["location", "upstream"].contains(it)) =>
                {
                    scopes.push(name);
                }
                ("{", _) => scopes.push(scope),
                ("}", _) => _ = scopes.pop(),
                (_, &[name @ "set", scope, value]) => {
                    all.push(Directive { name, scope, value, file, line });
                }
                (_, &[name, value, ..]) if name == "server" || PASSES.contains(&name) => {
                    all.push(Directive { name, scope, value, file, line });
                }
                _ => {}
            }
            words.clear();
        }
    }
}

/// Returns the prefix of the paths that a location matches.
fn path_prefix(location: &str) -> Str {
    match location.as_bytes().first() {
        Some(b'^' | b'/') => crate::pattern::example(location).into(),
        // `try_files` usually ends in a named location, or in a script such as `index.php`.
        _ => "/".into(),
    }
}

/// `is_simulated` tells whether Orrery's own nginx reads the files.
pub(super) fn mentions(files: &[&Input], is_simulated: bool) -> Vec<Mention> {
    let mut all = Vec::new();
    files.iter().for_each(|file| read(file, &mut all));
    all.truncate(MENTIONS_MAX);
    let mut found = Vec::new();
    for (at, pass) in all.iter().enumerate().filter(|(_, it)| PASSES.contains(&it.name)) {
        let set = all[..at].iter().rfind(|it| it.name == "set" && pass.value.contains(it.scope));
        let url = set.map_or(pass.value.into(), |it| pass.value.replacen(it.scope, it.value, 1));
        let url = url.trim_end_matches("$request_uri").trim_end_matches("$uri");
        let Some(address) = Address::parse(url) else { continue };
        let is_server = |it: &&Directive<'_>| {
            it.name == "server" && it.scope.eq_ignore_ascii_case(&address.host)
        };
        let mut targets = Vec::new();
        for server in all.iter().filter(is_server) {
            let address = Address::parse(server.value);
            let address = address.map(|it| Address { scheme: "http".into(), ..it });
            targets.push(address.map(|it| Mention::new(it, server.file, server.line)));
        }
        if targets.is_empty() {
            let mut mention = Mention::new(address, pass.file, pass.line);
            mention.source.is_secret |= set.is_some_and(|it| it.file.hides(it.value));
            targets.push(Some(mention));
        }
        for mention in targets.into_iter().flatten().take(MENTIONS_MAX - found.len()) {
            found.push(Mention {
                is_made_by_program: is_simulated && pass.name == "proxy_pass",
                proxied_path: Some(path_prefix(pass.scope)),
                ..mention
            });
        }
    }
    found
}
