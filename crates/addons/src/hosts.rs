//! Virtual host matching: indexes objects by the hosts in their rules and picks the host for a
//! request.
//!
//! Models nginx's server selection: the exact name, then the longest wildcard, then the default
//! server, which is the empty name.

use orrery_api::{Key, Str};
use orrery_sim::{Map, Set};

/// Object keys indexed by the hosts in their rules.
#[derive(Clone, Default, Debug)]
pub struct HostIndex(Map<Str, Set<Key>>);

impl HostIndex {
    /// Adds an object under `hosts`, or removes it if `is_present` is false.
    pub fn update(&mut self, key: &Key, hosts: Vec<Str>, is_present: bool) {
        for host in hosts {
            let keys = self.0.entry_or(host.clone(), Set::new);
            match is_present {
                true => _ = keys.add(key.clone()),
                false => _ = keys.remove(key),
            }
            if keys.is_empty() {
                self.0.remove(&host);
            }
        }
    }

    /// Returns the host that best matches a name; empty for the default server.
    pub fn find(&self, name: &str) -> Str {
        if self.0.contains_key(name) {
            return name.into();
        }
        let mut wildcards = name.match_indices('.').map(|(at, _)| format!("*{}", &name[at..]));
        wildcards.find(|host| self.0.contains_key(host.as_str())).unwrap_or_default().into()
    }

    /// Returns the objects that have rules for a host.
    pub fn keys(&self, host: &str) -> impl Iterator<Item = &Key> {
        self.0.get(host).into_iter().flat_map(Set::keys)
    }
}

/// Returns the lowercase host name of a `Host` header, without the port.
pub fn host_name(header: &str) -> String {
    header.split(':').next().unwrap_or_default().to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_specific_host_matches() {
        let mut hosts = HostIndex::default();
        let key = Key::new("a", "b");
        hosts.update(&key, ["a.shop.org", "*.shop.org", "*.org", ""].map(Str::from).into(), true);
        let check = |name: &str, expected: &str| assert_eq!(hosts.find(name), expected, "{name}");
        check("a.shop.org", "a.shop.org");
        check("b.shop.org", "*.shop.org");
        check("b.c.shop.org", "*.shop.org");
        check("shop.org", "*.org");
        check("org", "");
        check("", "");
        hosts.update(&key, vec!["*.org".into()], false);
        assert_eq!(hosts.find("shop.org"), "");
    }
}
