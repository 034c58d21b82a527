//! Export tables: reads and writes `/etc/exports`, and matches its entries to clients.
//!
//! Models exports(5) as nfs-utils 2.6 reads it.

use std::net::{IpAddr, Ipv4Addr};

use orrery_cidr::Prefix;
use orrery_images::NfsAccess;
use orrery_sim::{Printout, declined, wrap};
use orrery_userland::files::{PATH_MAX, absolute_path};
use orrery_userland::glob;

/// Maximum number of entries that are read from a table.
const EXPORTS_MAX: usize = 256;
/// The UID and GID of `nobody`.
const NOBODY: u32 = 65534;
/// The options that every entry has: the default, and its opposite.
const SWITCHES: [(&str, &str); 8] = [
    ("sync", "async"),
    ("wdelay", "no_wdelay"),
    ("hide", "nohide"),
    ("no_subtree_check", "subtree_check"),
    ("ro", "rw"),
    ("secure", "insecure"),
    ("root_squash", "no_root_squash"),
    ("no_all_squash", "all_squash"),
];
/// The options that have a value, which `fsid` also takes as a word.
const SETTINGS: [&str; 3] = ["fsid", "anonuid", "anongid"];
/// The options that change nothing on a machine with one file system and no locks.
const HARMLESS: &str = "acl auth_nlm crossmnt insecure_locks no_acl no_auth_nlm no_pnfs nocrossmnt \
    nordirplus pnfs sec=sys secure_locks security_label";
/// The names of the other options that nfs-utils knows.
const UNSIMULATED: [&str; 6] = ["mountpoint", "mp", "refer", "replicas", "sec", "xprtsec"];

/// A folder that is exported to some clients.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Export {
    pub(crate) path: String,
    /// An address, a network, or a name that may have wildcards.
    pub(crate) client: String,
    /// The options, separated by commas. A later one overrides an earlier one.
    options: String,
}

impl Export {
    /// Creates an entry, or fails with the reason why `exportfs` refuses it.
    pub(crate) fn new(path: &str, client: &str, options: &str) -> Result<Self, Printout> {
        if path.len() > PATH_MAX {
            return Err("File name too long".into());
        }
        if client.starts_with(['-', '@']) || client.starts_with("gss/") {
            return Err(declined!("{client} is not simulated"));
        }
        for option in options.split(',').filter(|it| !it.is_empty()) {
            let (name, value) = option.split_once('=').unwrap_or((option, ""));
            let is_switch = SWITCHES.iter().any(|it| it.0 == option || it.1 == option);
            match name {
                _ if is_switch || HARMLESS.split(' ').any(|it| it == option) => {}
                "fsid" if !value.is_empty() => {}
                "anonuid" | "anongid" if value.parse::<u32>().is_ok() => {}
                _ if SETTINGS.contains(&name) => {
                    return Err(format!("bad {name} \"{option}\"").into());
                }
                _ if UNSIMULATED.contains(&name) => {
                    return Err(declined!("{option} is not simulated"));
                }
                _ => return Err(format!("unknown keyword \"{option}\"").into()),
            }
        }
        let client = if client.is_empty() { "*" } else { client };
        let path = absolute_path("/", path);
        Ok(Self { path, client: client.to_owned(), options: options.to_owned() })
    }

    /// Returns whether two entries are for the same folder and clients.
    pub(crate) fn has_same_target(&self, other: &Self) -> bool {
        self.path == other.path && self.client == other.client
    }

    /// Returns the last that the entry has of two opposite options.
    fn choice(&self, (first, second): (&str, &str)) -> Option<&str> {
        self.options.rsplit(',').find(|it| *it == first || *it == second)
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.options.rsplit(',').find_map(|it| it.strip_prefix(name)?.strip_prefix('='))
    }

    /// Returns whether this is the folder that NFSv4 clients know as `/`.
    pub(super) fn is_root(&self) -> bool {
        matches!(self.value("fsid"), Some("0" | "root"))
    }

    /// Returns all options with their defaults, as `exportfs -v` prints them.
    pub(crate) fn all_options(&self) -> String {
        let switch = |pair: &(&str, &str)| self.choice(*pair).unwrap_or(pair.0).to_owned();
        let setting = |name: &&str| self.value(name).map(|value| format!("{name}={value}"));
        let mut all: Vec<String> = SWITCHES[..4].iter().map(switch).collect();
        all.extend(SETTINGS.iter().filter_map(setting));
        all.push("sec=sys".to_owned());
        all.extend(SWITCHES[4..].iter().map(switch));
        all.join(",")
    }

    pub(super) fn access(&self) -> NfsAccess {
        let has = |default: &str, other: &str| self.choice((default, other)) == Some(other);
        let id = |name: &str| self.value(name).and_then(|it| it.parse().ok()).unwrap_or(NOBODY);
        NfsAccess {
            is_read_only: !has("ro", "rw"),
            squashes_root: !has("root_squash", "no_root_squash"),
            squashes_all: has("no_all_squash", "all_squash"),
            anonymous: (id("anonuid"), id("anongid")),
        }
    }

    /// Returns the entry's precedence if it applies to a client; the lowest wins.
    pub(super) fn rank(&self, (name, ip): (&str, &str)) -> Option<u8> {
        if let Some(network) = parse_network(&self.client) {
            return network.contains(ip.parse().ok()?).then_some(1);
        }
        match self.client.as_str() {
            "*" => Some(3),
            client if client == name || client == ip => Some(0),
            // Wildcards match names, and never addresses.
            pattern => glob::matches(pattern, name).then_some(2),
        }
    }
}

/// Parses `ADDRESS/LENGTH` or `ADDRESS/NETMASK`.
fn parse_network(text: &str) -> Option<Prefix> {
    Prefix::parse(text).or_else(|| {
        let (address, mask) = text.split_once('/')?;
        let address: IpAddr = address.parse().ok()?;
        let length = mask.parse::<Ipv4Addr>().ok()?.to_bits().leading_ones() as u8;
        Some(Prefix { address, length })
    })
}

/// The entries of some tables, and what `exportfs` says about them.
#[derive(Default, Debug)]
pub(crate) struct ExportTable {
    pub exports: Vec<Export>,
    /// The warnings and errors, each on its own lines.
    pub messages: Printout,
    pub has_errors: bool,
}

impl ExportTable {
    /// Adds the entries of the file with this name and text.
    pub(crate) fn read(&mut self, file: &str, text: &str) {
        let mut count = self.exports.len();
        for (number, line) in (1..).zip(text.replace("\\\n", " ").lines()) {
            let line = line.split('#').next().unwrap_or_default().trim();
            if line.is_empty() {
                continue;
            }
            let parts = match line.strip_prefix('"') {
                Some(quoted) => quoted.split_once('"'),
                None => line.split_once(char::is_whitespace),
            };
            let (path, clients) = parts.unwrap_or((line, ""));
            let everyone = clients.is_empty().then_some("");
            for word in clients.split_whitespace().chain(everyone) {
                count += 1;
                if count > EXPORTS_MAX {
                    let limit =
                        declined!("simulation limit exceeded: more than {EXPORTS_MAX} exports");
                    return self.add_error(limit);
                }
                if let Err(reason) = self.add((file, number), path, word) {
                    self.add_error(wrap!(reason, "{file}:{number}: {reason}"));
                }
            }
        }
    }

    /// Adds the entry for one `CLIENT(OPTIONS)` of a line.
    fn add(&mut self, (file, line): (&str, u32), path: &str, word: &str) -> Result<(), Printout> {
        let (client, options) = word.split_once('(').unwrap_or((word, ")"));
        let options = options.strip_suffix(')').ok_or("syntax error: bad option list")?;
        let export = Export::new(path, client, options)?;
        if client.is_empty() && !options.is_empty() {
            self.messages += &format!(
                "exportfs: No host name given with {path} {word}, suggest *{word} to avoid \
                 warning\n"
            );
        }
        if options.is_empty() {
            self.messages += &format!(
                "exportfs: No options for {path} {client}: suggest {client}(sync) to avoid \
                 warning\n"
            );
        }
        if export.choice(("no_subtree_check", "subtree_check")).is_none() {
            self.messages += &format!(
                "exportfs: {file} [{line}]: Neither 'subtree_check' or 'no_subtree_check' \
                 specified for export \"{}:{path}\".\n  Assuming default behaviour \
                 ('no_subtree_check').\n  NOTE: this default has changed since nfs-utils version \
                 1.0.x\n\n",
                export.client
            );
        }
        // Of two entries for the same clients, the first counts.
        if !self.exports.iter().any(|it| it.has_same_target(&export)) {
            self.exports.push(export);
        }
        Ok(())
    }

    pub(crate) fn add_error(&mut self, text: impl Into<Printout>) {
        self.messages += wrap!(text, "exportfs: {text}\n");
        self.has_errors = true;
    }
}

/// Formats entries as a table that [`ExportTable::read`] reads.
pub(crate) fn format_table(exports: &[Export]) -> String {
    let line = |it: &Export| {
        let quote = if it.path.contains(' ') { "\"" } else { "" };
        format!("{quote}{}{quote}\t{}({})\n", it.path, it.client, it.all_options())
    };
    exports.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> ExportTable {
        let mut table = ExportTable::default();
        table.read("/etc/exports", text);
        table
    }

    #[test]
    fn a_blank_before_the_options_gives_them_to_everyone() {
        let table = read("# note\n/srv/a/ 10.0.0.1 (rw)\n");
        let rights = |it: &Export| (it.client.clone(), it.access().is_read_only);
        let found: Vec<_> = table.exports.iter().map(rights).collect();
        assert_eq!(found, [("10.0.0.1".to_owned(), true), ("*".to_owned(), false)]);
        assert_eq!(table.exports[0].path, "/srv/a");
        assert!(!table.has_errors);
    }

    #[test]
    fn clients_are_addresses_networks_or_names() {
        let rank = |client: &str| {
            Export::new("/a", client, "").expect("is valid").rank(("node-1", "192.168.1.21"))
        };
        assert_eq!(rank("192.168.1.21"), Some(0));
        assert_eq!(rank("192.168.1.0/24"), Some(1));
        assert_eq!(rank("192.168.0.0/255.255.0.0"), Some(1));
        assert_eq!(rank("node-*"), Some(2));
        assert_eq!(rank("*"), Some(3));
        assert_eq!(rank("10.0.0.0/8"), None);
    }

    #[test]
    fn bad_entries_are_reported_and_tables_are_bounded() {
        let table = read("/a *(rw,fast)\n");
        assert_eq!(table.messages, "exportfs: /etc/exports:1: unknown keyword \"fast\"\n".into());
        assert!(table.exports.is_empty());
        assert!(read("/a *(rw\n").has_errors);
        assert!(read(&"/a *(rw)\n".repeat(EXPORTS_MAX + 1)).has_errors);
    }
}
