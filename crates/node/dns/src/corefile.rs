//! The Corefile parser: CoreDNS server blocks and their plugins.
//!
//! Models coredns/caddy caddyfile (lexer, parser, `import` and snippets).

use orrery_api::Str;

use super::message::{fqdn, is_within};
use super::setup;

/// Returns the path and the text of each file that a path or glob names.
pub type ReadFn<'a> = &'a mut dyn FnMut(&str) -> Vec<(Str, Str)>;

/// Maximum number of tokens in a Corefile with its imports.
const TOKENS_MAX: usize = 100_000;

/// The Corefile that kubeadm installs.
pub const KUBEADM: &str = "\
.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30 {
       disable success cluster.local
       disable denial cluster.local
    }
    loop
    reload
    loadbalance
}
";

/// A parsed and validated Corefile.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Corefile {
    pub(super) servers: Vec<Block>,
    /// The lines that CoreDNS logs when it loads the file.
    pub(super) warnings: String,
}

/// A server block.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Block {
    /// The zones that the block serves, each with its port.
    pub keys: Vec<(Str, u16)>,
    pub plugins: Vec<Plugin>,
}

/// A plugin directive: its arguments and the lines of its option block.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Plugin {
    pub name: Str,
    pub args: Vec<Str>,
    pub options: Vec<Vec<Str>>,
    /// The zones that the plugin serves.
    pub zones: Vec<Str>,
    /// The `FILE:LINE` of the directive, then of each option.
    pub positions: Vec<Str>,
}

impl Block {
    /// Returns the block's directives for the plugin `name`.
    pub(crate) fn plugins(&self, name: &'static str) -> impl Iterator<Item = &Plugin> {
        self.plugins.iter().filter(move |plugin| plugin.name == name)
    }

    pub(crate) fn plugin(&self, name: &'static str) -> Option<&Plugin> {
        self.plugins(name).next()
    }
}

impl Plugin {
    /// Returns the arguments of an option, if it is set.
    pub(crate) fn option(&self, name: &str) -> Option<&[Str]> {
        let option = self.options.iter().rfind(|option| option[0] == name);
        option.map(|option| &option[1..])
    }

    /// Returns the argument at `index` of an option, as a number.
    pub(crate) fn number(&self, name: &str, index: usize) -> Option<u32> {
        self.option(name)?.get(index)?.parse().ok()
    }

    /// Returns the longest of the plugin's zones that contains `name`.
    pub(crate) fn zone(&self, name: &str) -> Option<&Str> {
        self.zones.iter().filter(|zone| is_within(name, zone)).max_by_key(|zone| zone.len())
    }

    /// Returns whether a nonexistent `name` falls through to the next plugin.
    pub(crate) fn falls_through(&self, name: &str) -> bool {
        self.option("fallthrough").is_some_and(|zones| {
            zones.is_empty() || zones.iter().any(|zone| is_within(name, &zone_name(zone)))
        })
    }
}

#[derive(Clone)]
struct Token {
    text: Str,
    /// Its `FILE:LINE`.
    position: Str,
    starts_line: bool,
}

struct Parser<'a> {
    /// The unread tokens, the next one last.
    tokens: Vec<Token>,
    token_count: usize,
    /// The position of the last token that was read.
    position: Str,
    snippets: Vec<(Str, Vec<Token>)>,
    read: ReadFn<'a>,
    corefile: Corefile,
}

impl Corefile {
    /// Parses a Corefile in a pod that has the nodes' `/etc/resolv.conf` and no other files. The
    /// error is the message that CoreDNS prints before it exits.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut read = |path: &str| match path {
            "/etc/resolv.conf" => vec![(path.into(), "nameserver 192.168.1.1".into())],
            _ => Vec::new(),
        };
        Self::load("/etc/coredns/Corefile", text, 53, &mut read)
    }

    /// Parses the Corefile at `path`. `port` is that of the blocks that name none.
    pub fn load(path: &str, text: &str, port: u16, read: ReadFn) -> Result<Self, String> {
        let (tokens, snippets, corefile) = Default::default();
        let mut parser =
            Parser { tokens, token_count: 0, position: path.into(), snippets, read, corefile };
        parser.insert(tokenize(path, text))?;
        while let Some(first) = parser.next_line()? {
            parser.block(first, port)?;
        }
        Ok(parser.corefile)
    }
}

pub(super) fn parse_error(position: &str, message: &str) -> String {
    format!("{position} - Error during parsing: {message}")
}

/// Returns the name of a zone, which may be written as a CIDR for reverse lookups.
pub(super) fn zone_name(text: &str) -> Str {
    let cidr = text.split_once('/').and_then(|(ip, bits)| Some((ip, bits.parse::<usize>().ok()?)));
    let Some((ip, bits)) = cidr else { return fqdn(text) };
    let octets = ip.split('.').take(bits / 8);
    octets.fold("in-addr.arpa.".into(), |zone, octet| format!("{octet}.{zone}").into())
}

impl Parser<'_> {
    fn error(&self, message: &str) -> String {
        parse_error(&self.position, message)
    }

    /// Inserts tokens before the unread ones.
    fn insert(&mut self, tokens: Vec<Token>) -> Result<(), String> {
        self.token_count += tokens.len();
        if self.token_count > TOKENS_MAX {
            let limit = format!("simulation limit exceeded: more than {TOKENS_MAX} tokens");
            return Err(self.error(&limit));
        }
        self.tokens.extend(tokens.into_iter().rev());
        Ok(())
    }

    fn next(&mut self) -> Option<Str> {
        let token = self.tokens.pop()?;
        self.position = token.position;
        Some(token.text)
    }

    /// Reads the next token if it is an argument on the current line.
    fn next_arg(&mut self) -> Option<Str> {
        self.tokens.last().filter(|it| !it.starts_line && it.text != "}" && it.text != "{")?;
        self.next()
    }

    /// Reads the first token of a line, after replacing any `import` with what it names.
    fn next_line(&mut self) -> Result<Option<Str>, String> {
        loop {
            match self.next() {
                Some(first) if first == "import" => self.import()?,
                other => return Ok(other),
            }
        }
    }

    /// Reads the first token of a line in a block; `None` at the closing brace.
    fn next_in_block(&mut self) -> Result<Option<Str>, String> {
        let first = self.next_line()?.ok_or_else(|| self.error("Unexpected EOF"))?;
        Ok(Some(first).filter(|first| first != "}"))
    }

    fn import(&mut self) -> Result<(), String> {
        let missing = "Wrong argument count or unexpected line ending after 'import'";
        let name = self.next_arg().ok_or_else(|| self.error(missing))?;
        if let Some((_, tokens)) = self.snippets.iter().find(|(known, _)| *known == name) {
            return self.insert(tokens.clone());
        }
        let dir = self.position.rfind('/').filter(|_| !name.starts_with('/'));
        let pattern = format!("{}{name}", dir.map_or("", |at| &self.position[..=at]));
        let files = (self.read)(&pattern);
        match (files.is_empty(), name.contains(['*', '?', '['])) {
            (true, false) => return Err(self.error(&format!("File to import not found: {name}"))),
            (true, true) => {
                self.corefile.warnings +=
                    &format!("[WARNING] No files matching import glob pattern: {name}\n");
            }
            (false, _) => {}
        }
        files.iter().rev().try_for_each(|(path, text)| self.insert(tokenize(path, text)))
    }

    /// Reads the tokens of a snippet up to its closing brace.
    fn snippet(&mut self, name: &str) -> Result<(), String> {
        let mut tokens = Vec::new();
        let mut depth = 1;
        loop {
            let token = self.tokens.pop().ok_or_else(|| self.error("Unexpected EOF"))?;
            depth += i32::from(token.text == "{") - i32::from(token.text == "}");
            if depth == 0 {
                self.snippets.push((name.into(), tokens));
                return Ok(());
            }
            tokens.push(token);
        }
    }

    /// Parses a server block, whose keys are such as `.:53` or `example.org`.
    fn block(&mut self, mut token: Str, default_port: u16) -> Result<(), String> {
        let first = token.clone();
        let mut block = Block::default();
        while token != "{" {
            for key in token.split(',').filter(|key| !key.is_empty()) {
                let (scheme, key) = key.split_once("://").unwrap_or(("dns", key));
                let (zone, port) = match key.rsplit_once(':') {
                    Some((zone, port)) => (zone, port.parse().ok()),
                    None => (key, Some(default_port)),
                };
                let port = port.ok_or_else(|| format!("expecting a port in \"{key}\""))?;
                let key = (zone_name(zone), port);
                if scheme != "dns" {
                    self.corefile.warnings += &setup::not_simulated(&format!("{scheme}://"));
                } else if self.corefile.servers.iter().any(|other| other.keys.contains(&key)) {
                    let zone = key.0;
                    return Err(format!(
                        "cannot serve dns://{zone}:{port} - it is already defined"
                    ));
                } else {
                    block.keys.push(key);
                }
            }
            token = self.next().ok_or_else(|| self.error("Unexpected EOF"))?;
        }
        if let Some(name) = first.strip_prefix('(').and_then(|name| name.strip_suffix(')')) {
            return self.snippet(name);
        }
        while let Some(name) = self.next_in_block()? {
            let mut plugin = self.plugin(name)?;
            setup::set_up(&mut plugin, &block, self.read, &mut self.corefile.warnings)?;
            block.plugins.push(plugin);
        }
        self.corefile.servers.push(block);
        Ok(())
    }

    /// Parses a plugin directive up to the end of its line or of its option block.
    fn plugin(&mut self, name: Str) -> Result<Plugin, String> {
        let positions = vec![self.position.clone()];
        let mut plugin = Plugin { name, positions, ..Plugin::default() };
        plugin.args.extend(std::iter::from_fn(|| self.next_arg()));
        if self.tokens.pop_if(|token| token.text == "{").is_some() {
            while let Some(first) = self.next_in_block()? {
                plugin.positions.push(self.position.clone());
                let mut option = vec![first];
                option.extend(std::iter::from_fn(|| self.next_arg()));
                plugin.options.push(option);
            }
        }
        Ok(plugin)
    }
}

/// Splits text into words and quoted strings, skipping `#` comments.
fn tokenize(path: &str, text: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let position = Str::from(format!("{path}:{}", index + 1));
        let mut rest = line.trim_start();
        let mut starts_line = true;
        while !rest.is_empty() && !rest.starts_with('#') && tokens.len() <= TOKENS_MAX {
            let (text, after) = match rest.strip_prefix('"') {
                Some(quoted) => {
                    let mut quotes = quoted.match_indices('"').map(|(at, _)| at);
                    let end = quotes.find(|at| !quoted[..*at].ends_with('\\'));
                    end.map_or((quoted, ""), |at| (&quoted[..at], &quoted[at + 1..]))
                }
                None => rest.split_once(char::is_whitespace).unwrap_or((rest, "")),
            };
            let text = text.replace("\\\"", "\"").into();
            tokens.push(Token { text, position: position.clone(), starts_line });
            (rest, starts_line) = (after.trim_start(), false);
        }
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_kubeadm_corefile() {
        let corefile = Corefile::parse(KUBEADM).expect("a valid Corefile");
        let [server] = &corefile.servers[..] else { panic!("one server") };
        assert_eq!((&server.keys[..], &*corefile.warnings), (&[(".".into(), 53)][..], ""));
        let kubernetes = server.plugins("kubernetes").next().expect("the plugin");
        assert_eq!(kubernetes.args, ["cluster.local", "in-addr.arpa", "ip6.arpa"]);
        assert_eq!(kubernetes.option("ttl"), Some(&["30".into()][..]));
    }

    #[test]
    fn errors_report_the_line() {
        let check = |text: &str, expected: &str| {
            let error = Corefile::parse(text).expect_err(text);
            assert!(error.ends_with(expected), "{error}");
        };
        check(
            ".:53 {\n  errors\n  forwrd . 1.1.1.1\n}",
            ":3 - Error during parsing: Unknown directive 'forwrd'",
        );
        check(".:53 {\n  errors\n", "Unexpected EOF");
        check(".:53", "Unexpected EOF");
        check(".:53 {\n kubernetes cluster.local {\n pod x\n }\n}", "unknown property 'pod'");
        check(". {\n loop\n loop\n}", "this plugin can only be used once per Server Block");
        check(". {\n}\n.:53 {\n}", "cannot serve dns://.:53 - it is already defined");
        check(". {\n import more\n}", ":2 - Error during parsing: File to import not found: more");
        check("(a) {\n import a\n}\n. {\n import a\n}", "more than 100000 tokens");
        check(". {\n forward . /etc/resolve.conf\n}", "or file: \"/etc/resolve.conf\"");
    }
}
