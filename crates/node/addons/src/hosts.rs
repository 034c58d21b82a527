//! Virtual host matching: indexes objects by the hosts in their rules, in which the empty name
//! stands for any host.

use orrery_api::{Key, Str};
use orrery_sim::{Map, Set};

/// Object keys indexed by the hosts in their rules.
#[derive(Clone, Default, Debug)]
pub(crate) struct HostIndex(Map<Str, Set<Key>>);

impl HostIndex {
    /// Adds an object under `hosts`, or removes it if `is_present` is false.
    pub(crate) fn update(&mut self, key: &Key, hosts: Vec<Str>, is_present: bool) {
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

    /// Returns the indexed hosts that match a name, most specific first: the name itself, wildcards
    /// for at most `labels_max` labels, and the empty name.
    pub(crate) fn matching(&self, name: &str, labels_max: usize) -> Vec<Str> {
        let dots = name.match_indices('.').take(labels_max);
        let wildcards = dots.map(|(at, _)| format!("*{}", &name[at..]).into());
        let mut all: Vec<Str> = [name.into()].into_iter().chain(wildcards).collect();
        all.extend((!name.is_empty()).then(Str::default));
        all.retain(|host| self.0.contains_key(host));
        all
    }

    /// Returns the objects that have rules for a host.
    pub(crate) fn keys(&self, host: &str) -> impl Iterator<Item = &Key> {
        self.0.get(host).into_iter().flat_map(Set::keys)
    }
}

/// Returns the lowercase host name of a `Host` header, without the port.
pub(crate) fn host_name(header: &str) -> String {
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
        assert_eq!(hosts.matching("a.shop.org", 9), ["a.shop.org", "*.shop.org", "*.org", ""]);
        assert_eq!(hosts.matching("b.shop.org", 1), ["*.shop.org", ""]);
        assert_eq!(hosts.matching("b.c.shop.org", 1), [""]);
        assert_eq!(hosts.matching("", 1), [""]);
        hosts.update(&key, vec!["*.org".into()], false);
        assert_eq!(hosts.matching("shop.org", 9), [""]);
    }
}
