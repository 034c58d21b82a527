//! The grammar of nginx.conf: parses a file and its includes into a tree of directives, or reports
//! why nginx cannot start.

use orrery_sim::support::{Support, Table};
use orrery_sim::{Printout, declined};
use orrery_userland::files::{FileKind, Files};
use orrery_userland::glob;

/// A directive: its name and arguments, and its block.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Directive {
    pub args: Vec<String>,
    /// Where it ends, as `in FILE:LINE`.
    pub position: String,
    pub inner: Option<Vec<Directive>>,
}

/// The maximum nesting of blocks and includes.
const DEPTH_MAX: u32 = 20;
/// The maximum number of directives, counting each inclusion of a file.
const DIRECTIVES_MAX: u32 = 20_000;

/// Returns what the simulation does with a directive; `None` if nginx does not know it.
pub(super) fn support(name: &str) -> Option<Support> {
    Table::of(include_str!("nginx.support"), "nginx").support(name)
}

/// Returns whether a list of names contains `name`.
pub(super) fn lists(names: &str, name: &str) -> bool {
    names.split(' ').any(|known| known == name)
}

impl Directive {
    pub(super) fn name(&self) -> &str {
        self.arg(0)
    }

    /// Returns an argument, counting the name as the first; empty if there is none.
    pub(super) fn arg(&self, at: usize) -> &str {
        self.args.get(at).map_or("", String::as_str)
    }

    /// Returns the directives of its block.
    pub(super) fn block(&self) -> &[Self] {
        self.inner.as_deref().unwrap_or_default()
    }

    /// Returns the directives of its block that have this name.
    pub(super) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Self> {
        self.block().iter().filter(move |directive| directive.name() == name)
    }

    /// Returns all directives below it, in file order.
    pub(super) fn descendants(&self) -> Vec<&Self> {
        self.block().iter().flat_map(|it| [it].into_iter().chain(it.descendants())).collect()
    }
}

/// Loads a configuration as the block of a directive without a name. Fails with nginx's message.
pub(super) fn load(files: &dyn Files, path: &str) -> Result<Directive, Printout> {
    let inner = expand(read(files, path)?, "", files, (0, &mut { DIRECTIVES_MAX }))?;
    let main = Directive { args: Vec::new(), position: String::new(), inner: Some(inner) };
    let has_events = main.all("events").next().is_some();
    has_events.then_some(main).ok_or_else(|| "no \"events\" section in configuration".into())
}

/// Checks the directives of a block named `parent`, and replaces each `include` with its files.
fn expand(
    all: Vec<Directive>,
    parent: &str,
    files: &dyn Files,
    (depth, left): (u32, &mut u32),
) -> Result<Vec<Directive>, Printout> {
    let mut expanded = Vec::new();
    for mut directive in all {
        let name = directive.name().to_owned();
        let position = &directive.position;
        let Some(fewer) = left.checked_sub(1).filter(|_| depth < DEPTH_MAX) else {
            return Err(declined!("simulation limit exceeded: too many directives {position}"));
        };
        *left = fewer;
        if support(&name).is_none() {
            return Err(format!("unknown directive \"{name}\" {position}").into());
        }
        let parents: &[&str] = match name.as_str() {
            "http" | "events" | "user" | "worker_processes" | "pid" | "daemon" => &[""],
            "server" => &["http", "upstream"],
            "upstream" => &["http"],
            "listen" | "server_name" => &["server"],
            "location" => &["server", "location"],
            "proxy_pass" => &["location"],
            _ => &[parent],
        };
        if !parents.contains(&parent) {
            return Err(format!("\"{name}\" directive is not allowed here {position}").into());
        }
        if name == "location" && directive.args.len() == 2 {
            // A modifier needs no space after it.
            let path = directive.args.swap_remove(1);
            let modifier = ["=", "^~", "~*", "~"].into_iter().find(|it| path.starts_with(it));
            let (modifier, path) = path.split_at(modifier.map_or(0, str::len));
            directive.args.extend(
                [modifier, path].into_iter().filter(|it| !it.is_empty()).map(str::to_owned),
            );
        }
        if name == "include" {
            for path in &included(files, directive.arg(1)) {
                if files.stat(path).is_err() {
                    return Err(format!("{} {position}", cannot_open(path)).into());
                }
                // Media types and the parameters of other protocols are not read.
                if path.ends_with("mime.types") || path.ends_with("_params") {
                    continue;
                }
                // Reading a file counts as one directive per 100 bytes.
                let size = files.stat(path).map_or(0, |entry| entry.size() / 100);
                *left = left.saturating_sub(u32::try_from(size).unwrap_or(u32::MAX));
                expanded.extend(expand(read(files, path)?, parent, files, (depth + 1, left))?);
            }
            // The shipped media types apply where they are included.
            expanded.extend(directive.arg(1).ends_with("mime.types").then_some(directive));
            continue;
        }
        // The other blocks hold data, or are not simulated.
        let inner = directive.inner.take();
        if let Some(inner) = inner.filter(|_| lists("events http location server upstream", &name))
        {
            directive.inner = Some(expand(inner, &name, files, (depth + 1, left))?);
        }
        expanded.push(directive);
    }
    Ok(expanded)
}

fn cannot_open(path: &str) -> String {
    format!("open() \"{path}\" failed (2: No such file or directory)")
}

fn read(files: &dyn Files, path: &str) -> Result<Vec<Directive>, Printout> {
    let text = match files.entry(path).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text,
        _ => return Err(cannot_open(path).into()),
    };
    let tokens = tokens(&text);
    let mut at = 0;
    directives(&tokens, &mut at, path, 0)
}

/// Splits a file into words, `;`, `{` and `}`, each with its line and whether it is a word.
fn tokens(text: &str) -> Vec<(String, usize, bool)> {
    let mut all = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    let mut line = 1;
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        line += usize::from(c == '\n');
        match (quote, c) {
            (Some(mark), c) if c == mark => {
                all.push((std::mem::take(&mut word), line, true));
                quote = None;
            }
            (Some(_), '\\') if chars.peek().is_some_and(|c| "\"'n".contains(*c)) => {
                word.extend(chars.next().map(|c| if c == 'n' { '\n' } else { c }));
            }
            (Some(_), c) => word.push(c),
            (None, '{') if word.ends_with('$') => {
                word.extend(chars.by_ref().take_while(|c| *c != '}'));
            }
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
) -> Result<Vec<Directive>, Printout> {
    let mut all = Vec::new();
    let mut args = Vec::new();
    while let Some((text, line, is_word)) = tokens.get(*at) {
        *at += 1;
        let position = format!("in {file}:{line}");
        match text.as_str() {
            _ if *is_word => args.push(text.clone()),
            ";" if args.is_empty() => return Err(format!("unexpected \";\" {position}").into()),
            ";" => {
                let args = std::mem::take(&mut args);
                all.push(Directive { args, position, inner: None });
            }
            "{" if depth < DEPTH_MAX && !args.is_empty() => {
                let inner = directives(tokens, at, file, depth + 1)?;
                let args = std::mem::take(&mut args);
                all.push(Directive { args, position, inner: Some(inner) });
            }
            "}" if depth > 0 && args.is_empty() => return Ok(all),
            text => return Err(format!("unexpected \"{text}\" {position}").into()),
        }
    }
    let line = tokens.last().map_or(1, |(_, line, _)| *line);
    match (depth, args.is_empty()) {
        (0, true) => Ok(all),
        (0, false) => {
            Err(format!("unexpected end of file, expecting \";\" or \"}}\" in {file}:{line}")
                .into())
        }
        _ => Err(format!("unexpected end of file, expecting \"}}\" in {file}:{line}").into()),
    }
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
