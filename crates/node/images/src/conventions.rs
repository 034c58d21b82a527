//! Naming conventions of keys, ports and workloads, from `images/conventions.txt`, and the usual
//! ports of servers, from `images/servers.txt`.
//!
//! Invariant: a convention matches whole words, so `secretary` is no `secret`.

use std::sync::LazyLock;

use crate::records::{self, Record};

const WORDS: &str = include_str!("images/conventions.txt");
const SERVERS: &str = include_str!("images/servers.txt");

static LISTS: LazyLock<Vec<Vec<&'static str>>> = LazyLock::new(|| {
    let mut lists: Vec<Vec<&str>> = Vec::new();
    for line in WORDS.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        match lists.last_mut().filter(|_| line.starts_with(' ')) {
            Some(list) => list.extend(line.split_whitespace()),
            None => lists.push(line.split_whitespace().collect()),
        }
    }
    lists
});

static SERVER_RECORDS: LazyLock<Vec<Record>> = LazyLock::new(|| records::parse(SERVERS));

/// A list of `conventions.txt`, by its name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Convention(&'static str);

macro_rules! conventions {
    ($($constant:ident = $name:literal;)*) => {
        $(pub const $constant: Convention = Convention($name);)*
        #[cfg(test)]
        const NAMES: &[&str] = &[$($name),*];
    };
}

conventions! {
    HOST_KEYS = "host-keys";
    ROLE_KEYS = "role-keys";
    KEY_PREFIXES = "key-prefixes";
    SERVER_SUFFIXES = "server-suffixes";
    UNCALLED_KEYS = "uncalled-keys";
    CREDENTIAL_KEYS = "credential-keys";
    DATABASE_NAMES = "database-names";
    HOSTLESS_SCHEMES = "hostless-schemes";
    SWITCH_VALUES = "switch-values";
    NAME_FILLERS = "name-fillers";
    PUBLIC_REGISTRIES = "public-registries";
    HTTP_PORTS = "http-ports";
    COMPANION_PORTS = "companion-ports";
    SINGLE_PROGRAMS = "single-programs";
    PROXY_IMAGES = "proxy-images";
    EMBEDDED_DATABASES = "embedded-databases";
    DATA_FOLDERS = "data-folders";
    SCRATCH_FOLDERS = "scratch-folders";
    MONITORING_PORTS = "monitoring-ports";
    INTERNAL_PORTS = "internal-ports";
    CLIENT_PORTS = "client-ports";
    MONITORING_SERVICES = "monitoring-services";
    WEBHOOK_NAMES = "webhook-names";
    API_NAMES = "api-names";
    PROXY_NAMES = "proxy-names";
    CONTROLLER_NAMES = "controller-names";
    WORKER_NAMES = "worker-names";
    MONITORING_PEERS = "monitoring-peers";
    INGRESS_PEERS = "ingress-peers";
    DNS_PEERS = "dns-peers";
    UPSTREAM_KEYS = "upstream-keys";
    BROWSER_KEYS = "browser-keys";
    VAGUE_WORDS = "vague-words";
    INJECTION_KEYS = "injection-keys";
    STOP_COMMANDS = "stop-commands";
    DELAY_SETTINGS = "delay-settings";
    COMMON_TOOLS = "common-tools";
    PACKAGE_MANAGERS = "package-managers";
    CONNECTING_PROGRAMS = "connecting-programs";
    DATABASE_CLIENTS = "database-clients";
    WEB_CLIENTS = "web-clients";
    CREDENTIAL_ENDINGS = "credential-endings";
    PASSWORD_ENDINGS = "password-endings";
    FORWARDING_ENDINGS = "forwarding-endings";
    POINTER_ENDINGS = "pointer-endings";
    ROOT_FOLDERS = "root-folders";
    PASSWORD_FLAGS = "password-flags";
}

/// Splits a name into its words, at anything but letters and digits.
pub fn words(name: &str) -> impl DoubleEndedIterator<Item = &str> + Clone {
    name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty())
}

/// Returns whether `name` begins with the words of `wanted`.
fn begins_with<'a>(
    mut name: impl Iterator<Item = &'a str>,
    mut wanted: impl Iterator<Item = &'a str>,
) -> bool {
    wanted.all(|word| name.next().is_some_and(|it| it.eq_ignore_ascii_case(word)))
}

impl Convention {
    pub fn list(self) -> &'static [&'static str] {
        LISTS.iter().find(|list| list[0] == self.0).map_or(&[], |list| &list[1..])
    }

    /// Returns whether a text is one of the words.
    pub fn contains(self, word: &str) -> bool {
        self.list().iter().any(|it| it.eq_ignore_ascii_case(word))
    }

    /// Returns the first of the words that a name has.
    pub fn find_in(self, name: &str) -> Option<&'static str> {
        let list = self.list();
        let mut rest = words(name);
        loop {
            if let Some(found) = list.iter().find(|it| begins_with(rest.clone(), words(it))) {
                return Some(found);
            }
            rest.next()?;
        }
    }

    /// Returns whether a name has one of the words.
    pub fn is_in(self, name: &str) -> bool {
        self.find_in(name).is_some()
    }

    /// Returns whether a name ends in one of the words.
    pub fn ends(self, name: &str) -> bool {
        self.list().iter().any(|it| begins_with(words(name).rev(), words(it).rev()))
    }
}

/// A kind of server, such as PostgreSQL.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Server(&'static Record);

impl Server {
    /// Returns the server that a word names: `postgresql`, `redis2` or `pghost`.
    pub fn named(word: &str) -> Option<Self> {
        let word = word.to_ascii_lowercase();
        let is_name = |name: &&str| {
            let rest = word.strip_prefix(name).map(|it| it.trim_end_matches(char::is_numeric));
            rest.is_some_and(|it| it.is_empty() || SERVER_SUFFIXES.contains(it))
        };
        let mut all = SERVER_RECORDS.iter();
        all.find(|it| is_name(&it.name) || it.list("also").iter().any(is_name)).map(Self)
    }

    /// Returns the server that a key or a host names, as `REDIS_HOST` does.
    pub fn named_in(name: &str) -> Option<Self> {
        words(name).rev().filter_map(Self::named).find(|it| !it.0.has("scheme"))
    }

    /// Returns the server that usually has a port.
    pub fn on_port(port: u16) -> Option<Self> {
        SERVER_RECORDS.iter().map(Self).find(|it| it.ports().any(|it| it == port))
    }

    fn ports(self) -> impl Iterator<Item = u16> {
        self.0.list("ports").iter().filter_map(|it| it.parse().ok())
    }

    pub fn name(self) -> &'static str {
        self.0.name
    }

    pub fn default_port(self) -> u16 {
        self.ports().next().unwrap_or_default()
    }

    pub fn speaks_http(self) -> bool {
        self.0.has("http")
    }

    pub fn keeps_data(self) -> bool {
        self.0.has("store")
    }

    /// Returns whether its clients cannot work without it.
    pub fn is_database(self) -> bool {
        self.0.has("database")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_list_has_a_constant() {
        assert_eq!(LISTS.iter().map(|list| list[0]).collect::<Vec<_>>(), NAMES);
        records::assert_well_formed(SERVERS);
    }

    #[test]
    fn only_whole_words_match() {
        assert!(UNCALLED_KEYS.is_in("PUBLIC_URL") && UNCALLED_KEYS.is_in("react.app.api"));
        assert!(!UNCALLED_KEYS.is_in("PUBLICATION_URL") && !UNCALLED_KEYS.is_in("REACT_HOST"));
        assert!(CREDENTIAL_KEYS.ends("DB_PASS") && !CREDENTIAL_KEYS.ends("COMPASS"));
    }

    #[test]
    fn a_server_is_named_by_a_word() {
        for (name, port) in [
            ("PGHOST", Some(5432)),
            ("cart-redis2.shop", Some(6379)),
            ("mysqldb", Some(3306)),
            ("REDISCOVER_URL", None),
            ("mongoose", None),
            ("HTTP_HOST", None),
        ] {
            assert_eq!(Server::named_in(name).map(Server::default_port), port, "{name}");
        }
    }
}
