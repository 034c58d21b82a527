//! The Corefile parser: CoreDNS server blocks and their plugins.
//!
//! Models coredns/caddy caddyfile (lexer and parser) and each plugin's argument parsing.

use orrery_api::Str;

use super::message::fqdn;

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

/// The plugins compiled into CoreDNS, in chain order.
const PLUGINS: [&str; 55] = [
    "root",
    "metadata",
    "geoip",
    "cancel",
    "tls",
    "proxyproto",
    "quic",
    "grpc_server",
    "https",
    "https3",
    "timeouts",
    "multisocket",
    "reload",
    "nsid",
    "bufsize",
    "bind",
    "debug",
    "trace",
    "ready",
    "health",
    "pprof",
    "prometheus",
    "errors",
    "log",
    "dnstap",
    "local",
    "dns64",
    "acl",
    "any",
    "chaos",
    "loadbalance",
    "tsig",
    "cache",
    "rewrite",
    "header",
    "dnssec",
    "autopath",
    "minimal",
    "template",
    "transfer",
    "hosts",
    "route53",
    "azure",
    "clouddns",
    "k8s_external",
    "kubernetes",
    "file",
    "auto",
    "secondary",
    "etcd",
    "loop",
    "forward",
    "grpc",
    "erratic",
    "whoami",
];

/// A parsed and validated Corefile.
#[derive(Clone, PartialEq, Debug)]
pub struct Corefile {
    pub(super) servers: Vec<Block>,
}

/// A server block.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Block {
    /// The zones that the block serves.
    pub zones: Vec<Str>,
    pub port: u16,
    plugins: Vec<Plugin>,
}

/// A plugin directive: its arguments and the lines of its option block.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Plugin {
    pub name: Str,
    pub args: Vec<Str>,
    pub options: Vec<Vec<Str>>,
}

impl Block {
    /// Returns the block's directives for the plugin `name`.
    pub fn plugins(&self, name: &'static str) -> impl Iterator<Item = &Plugin> {
        self.plugins.iter().filter(move |plugin| plugin.name == name)
    }
}

impl Plugin {
    /// Returns the arguments of an option, if it is set.
    pub fn option(&self, name: &str) -> Option<&[Str]> {
        let option = self.options.iter().find(|option| option[0] == name);
        option.map(|option| &option[1..])
    }
}

/// A token with its line number.
type Token = (usize, Str);

impl Corefile {
    /// Parses a Corefile. The error is the message that CoreDNS prints before it exits.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut tokens = tokens(text).into_iter().peekable();
        let mut servers = Vec::new();
        while let Some((line, first)) = tokens.next() {
            let mut names = vec![first];
            loop {
                match tokens.next() {
                    Some((_, token)) if token == "{" => break,
                    Some((_, token)) => names.push(token),
                    None => return Err(parse_error(line, "Unexpected EOF")),
                }
            }
            let mut block = block(&names);
            loop {
                let Some((line, name)) = tokens.next() else {
                    return Err(parse_error(text.lines().count(), "Unexpected EOF"));
                };
                if name == "}" {
                    break;
                }
                if !PLUGINS.contains(&name.as_str()) {
                    return Err(parse_error(line, &format!("Unknown directive '{name}'")));
                }
                block.plugins.push(plugin(name, line, &mut tokens)?);
            }
            validate(&block)?;
            servers.push(block);
        }
        Ok(Self { servers })
    }
}

fn parse_error(line: usize, message: &str) -> String {
    format!("/etc/coredns/Corefile:{line} - Error during parsing: {message}")
}

/// Creates an empty server block from its keys, such as `.:53` or `example.org`.
fn block(names: &[Str]) -> Block {
    let mut block = Block { port: 53, ..Block::default() };
    for name in names.iter().flat_map(|names| names.split(',')).filter(|name| !name.is_empty()) {
        let name = name.strip_prefix("dns://").unwrap_or(name);
        let (zone, port) = name.rsplit_once(':').unwrap_or((name, "53"));
        block.zones.push(fqdn(if zone == "." { "" } else { zone }));
        block.port = port.parse().unwrap_or(53);
    }
    block
}

/// Parses a plugin directive up to the end of its line or of its option block.
fn plugin(
    name: Str,
    line: usize,
    tokens: &mut std::iter::Peekable<std::vec::IntoIter<Token>>,
) -> Result<Plugin, String> {
    let mut plugin = Plugin { name, ..Plugin::default() };
    while let Some((_, token)) = tokens.next_if(|(at, token)| *at == line && token != "}") {
        if token != "{" {
            plugin.args.push(token);
            continue;
        }
        let mut last = 0;
        loop {
            match tokens.next() {
                None => return Err(parse_error(line, "Unexpected EOF")),
                Some((_, token)) if token == "}" => return Ok(plugin),
                Some((at, token)) if at == last => {
                    plugin.options.last_mut().expect("a line has begun").push(token);
                }
                Some((at, token)) => {
                    last = at;
                    plugin.options.push(vec![token]);
                }
            }
        }
    }
    Ok(plugin)
}

/// Validates the options of the `kubernetes` plugin, as its setup does at startup.
fn validate(block: &Block) -> Result<(), String> {
    const KUBERNETES_OPTIONS: [&str; 17] = [
        "endpoint_pod_names",
        "pods",
        "namespaces",
        "endpoint",
        "tls",
        "labels",
        "namespace_labels",
        "fallthrough",
        "ttl",
        "noendpoints",
        "zonal",
        "ignore",
        "kubeconfig",
        "multicluster",
        "startup_timeout",
        "apiserver_qps",
        "apiserver_burst",
    ];
    for plugin in block.plugins("kubernetes") {
        let fail = |message: String| Err(format!("plugin/kubernetes: {message}"));
        let unknown =
            plugin.options.iter().find(|option| !KUBERNETES_OPTIONS.contains(&option[0].as_str()));
        if let Some(option) = unknown {
            return fail(format!("unknown property '{}'", option[0]));
        }
        if let Some([mode]) = plugin.option("pods")
            && !["disabled", "insecure", "verified"].contains(&mode.as_str())
        {
            return fail(format!(
                "wrong value for pods: {mode},  must be one of: disabled, verified, insecure"
            ));
        }
    }
    Ok(())
}

/// Splits text into tokens with 1-based line numbers, skipping `#` comments.
fn tokens(text: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    for (at, line) in text.lines().enumerate() {
        for token in line.split_whitespace().take_while(|token| !token.starts_with('#')) {
            tokens.push((at + 1, token.trim_matches('"').into()));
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
        assert_eq!((server.zones.as_slice(), server.port), (&[".".into()][..], 53));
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
    }
}
