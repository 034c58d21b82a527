//! The `--initial-…` flags, which define a member that has no data yet.
//!
//! Models VerifyBootstrap of etcd's server/config, and NewClusterFromURLsMap and
//! ValidateClusterAndAssignIDs of server/etcdserver/api/membership. etcd and etcdutl share them.

use sha1::{Digest, Sha1};

use super::membership::Membership;
use super::rpc::Text;
use orrery_sim::SharedSort;

/// The default of `--name`.
pub const DEFAULT_NAME: &str = "default";
/// The default of `--initial-advertise-peer-urls`.
pub const DEFAULT_PEER_URL: &str = "http://localhost:2380";
/// The default of `--initial-cluster-token`.
pub const DEFAULT_TOKEN: &str = "etcd-cluster";
/// Maximum number of URLs in `--initial-cluster`; more than any cluster has members.
const URLS_MAX: usize = 64;

/// The members of a new cluster, as one of them is told.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InitialCluster {
    /// The name of the local member.
    pub name: Text,
    /// The name and the sorted peer URLs of each member.
    pub members: Vec<(Text, Vec<Text>)>,
    pub token: Text,
}

impl InitialCluster {
    /// Parses `--initial-cluster` for the member `name`.
    ///
    /// # Errors
    ///
    /// Returns etcd's message if a URL is invalid or repeated, or if `name` is not listed.
    pub fn parse(name: &str, list: &str, token: &str) -> Result<Self, String> {
        let mut members: Vec<(Text, Vec<Text>)> = Vec::new();
        for entry in list.split(',').filter(|entry| !entry.is_empty()).take(URLS_MAX) {
            let (name, url) = entry.split_once('=').unwrap_or((entry, ""));
            url_error(url).map_or(Ok(()), Err)?;
            if members.iter().any(|(_, urls)| urls.iter().any(|known| known == url)) {
                return Err(format!("initial cluster {list} has duplicate url"));
            }
            match members.iter_mut().find(|(known, _)| known == name) {
                Some((_, urls)) => urls.push(url.into()),
                None => members.push((name.into(), vec![url.into()])),
            }
        }
        members.iter_mut().for_each(|(_, urls)| urls.shared_sort());
        if !members.iter().any(|(known, _)| known == name) {
            return Err(format!(
                "couldn't find local name {name:?} in the initial cluster configuration"
            ));
        }
        Ok(Self { name: name.into(), members, token: token.into() })
    }

    /// Returns the peer URLs of the local member.
    pub fn own_urls(&self) -> &[Text] {
        let own = self.members.iter().find(|(name, _)| *name == self.name);
        own.map_or(&[], |(_, urls)| urls)
    }

    /// Checks that `--initial-advertise-peer-urls` are the local member's URLs in the list.
    ///
    /// # Errors
    ///
    /// Returns etcd's message if they differ.
    pub fn check_advertised(&self, advertised: &str) -> Result<(), String> {
        let mut given: Vec<&str> = advertised.split(',').collect();
        given.iter().find_map(|url| url_error(url)).map_or(Ok(()), Err)?;
        given.shared_sort();
        let listed = self.own_urls();
        let name = &self.name;
        if let Some(missing) = listed.iter().find(|url| !given.contains(&url.as_str())) {
            let reason = match given.len() == listed.len() {
                true => format!("resolved urls: {:?} != {:?}", given[0], listed[0].as_str()),
                false => format!("len({given:?}) != len({listed:?})"),
            };
            return Err(format!(
                "--initial-cluster has {name}={missing} but missing from \
                 --initial-advertise-peer-urls={advertised} ({reason})"
            ));
        }
        match given.iter().find(|url| !listed.iter().any(|known| known == **url)) {
            Some(extra) => Err(format!(
                "--initial-advertise-peer-urls has {extra} but missing from \
                 --initial-cluster={name}={}",
                listed.join(",")
            )),
            None => Ok(()),
        }
    }

    /// Returns the ID that a running cluster has given the local member.
    ///
    /// # Errors
    ///
    /// Returns etcd's message if the list is not exactly that cluster's membership.
    pub fn id_in(&self, cluster: u64, existing: &Membership) -> Result<u64, String> {
        let refuse = |reason: &str| {
            let members = existing.iter().map(|member| {
                format!(
                    "&{{ID:{:x} RaftAttributes:{{PeerURLs:[{}] IsLearner:{}}} \
                     Attributes:{{Name:{} ClientURLs:[{}]}}}}",
                    member.id,
                    member.peer_urls.join(" "),
                    member.is_learner,
                    member.name,
                    member.client_urls.join(" ")
                )
            });
            format!(
                "error validating peerURLs {{ClusterID:{cluster:x} Members:[{}] \
                 RemovedMemberIDs:[]}}: {reason}",
                members.collect::<Vec<_>>().join(" ")
            )
        };
        if existing.len() != self.members.len() {
            return Err(refuse("member count is unequal"));
        }
        let mut own_id = 0;
        for member in existing.iter() {
            let mut urls = member.peer_urls.clone();
            urls.shared_sort();
            let Some((name, _)) = self.members.iter().find(|(_, listed)| *listed == urls) else {
                return Err(refuse(&format!(
                    "PeerURLs: no match found for existing member ({:x}, [{}])",
                    member.id,
                    urls.join(" ")
                )));
            };
            if *name == self.name {
                own_id = member.id;
            }
        }
        Ok(own_id)
    }

    /// Returns the ID of the founding member with these sorted URLs. Models computeMemberID.
    pub fn member_id(&self, urls: &[Text]) -> u64 {
        let digest = Sha1::digest(urls.concat() + &self.token);
        digest.iter().take(8).fold(0, |id, byte| id << 8 | u64::from(*byte))
    }
}

/// Returns the reason why a URL is no peer URL. Models client/pkg/types NewURLs.
pub fn url_error(url: &str) -> Option<String> {
    let (scheme, rest) = url.split_once("://").unwrap_or_default();
    if matches!(scheme, "unix" | "unixs") {
        return None;
    }
    if !matches!(scheme, "http" | "https") {
        return Some(format!("URL scheme must be http, https, unix, or unixs: {url}"));
    }
    let host = rest.split('/').next().unwrap_or_default();
    if !host.contains(':') {
        return Some(format!("URL address does not have the form \"host:port\": {url}"));
    }
    (host != rest).then(|| format!("URL must not contain a path: {url}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIST: &str = "a=https://192.168.1.11:2380,b=https://192.168.1.12:2380";

    #[test]
    fn ids_are_those_of_the_real_etcd() {
        let cluster = InitialCluster::parse("a", LIST, DEFAULT_TOKEN).unwrap();
        assert_eq!(cluster.member_id(cluster.own_urls()), 0xaa86_9cb0_f2e7_ed31);
        assert_eq!(cluster.member_id(&[DEFAULT_PEER_URL.into()]), 0x8e9e_05c5_2164_694d);
    }

    #[test]
    fn inconsistent_flags_are_refused() {
        let check = |name, list, advertised| {
            InitialCluster::parse(name, list, DEFAULT_TOKEN)?.check_advertised(advertised)
        };
        let own = "https://192.168.1.11:2380";
        assert_eq!(check("a", LIST, own), Ok(()));
        for (name, list, advertised, expected) in [
            ("c", LIST, own, "couldn't find local name \"c\""),
            ("a", "a=http://x:1,b=http://x:1", own, "has duplicate url"),
            ("a", "a", own, "URL scheme must be"),
            ("a", LIST, "", "URL scheme must be"),
            ("b", LIST, own, "has b=https://192.168.1.12:2380 but missing from"),
            ("a", "a=http://x:1", "http://x:1,http://y:1", "has http://y:1 but missing from"),
        ] {
            let error = check(name, list, advertised).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}
