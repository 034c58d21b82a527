//! Which objects have rules for which hosts, and which host answers for a name.
//!
//! Models the choice of a server in nginx: the name itself, then the longest one with a star, then
//! the one for everybody else, which is written as no name.

use orrery_api::{Key, Str};
use orrery_sim::{Map, Set};

/// Objects by the hosts that they have rules for.
#[derive(Clone, Default, Debug)]
pub struct Hosts(Map<Str, Set<Key>>);

impl Hosts {
    /// An object has rules for these hosts from now on, or has them no longer.
    pub fn note(&mut self, key: &Key, hosts: Vec<Str>, is_there: bool) {
        for host in hosts {
            let keys = self.0.entry_or(host.clone(), Set::new);
            match is_there {
                true => _ = keys.add(key.clone()),
                false => _ = keys.remove(key),
            }
            if keys.is_empty() {
                self.0.remove(&host);
            }
        }
    }

    /// The host that answers for a name.
    pub fn find(&self, name: &str) -> Str {
        if self.0.contains_key(name) {
            return name.into();
        }
        let mut wild = name.match_indices('.').map(|(at, _)| format!("*{}", &name[at..]));
        wild.find(|host| self.0.contains_key(host.as_str())).unwrap_or_default().into()
    }

    /// The objects that have rules for a host.
    pub fn keys(&self, host: &str) -> impl Iterator<Item = &Key> {
        self.0.get(host).into_iter().flat_map(Set::keys)
    }
}

/// The name that a request is for, without a port.
pub fn named(header: &str) -> String {
    header.split(':').next().unwrap_or_default().to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_host_answers() {
        let mut hosts = Hosts::default();
        let key = Key::new("a", "b");
        hosts.note(&key, ["a.shop.org", "*.shop.org", "*.org", ""].map(Str::from).into(), true);
        let check = |name: &str, expected: &str| assert_eq!(hosts.find(name), expected, "{name}");
        check("a.shop.org", "a.shop.org");
        check("b.shop.org", "*.shop.org");
        check("b.c.shop.org", "*.shop.org");
        check("shop.org", "*.org");
        check("org", "");
        check("", "");
        hosts.note(&key, vec!["*.org".into()], false);
        assert_eq!(hosts.find("shop.org"), "");
    }
}
