//! Pod DNS configuration: generates a pod's `/etc/resolv.conf`.
//!
//! Models pkg/kubelet/network/dns/dns.go GetPodDNS.

use crate::Options;
use crate::node_context::NodeContext;
use crate::worker::PodWorker;
use orrery_api::types::Pod;
use orrery_api::{Typed, Value};

/// The `/etc/resolv.conf` of a freshly installed machine.
pub const NODE_RESOLV_CONF: &str = "search lan\nnameserver 192.168.1.1\noptions edns0 trust-ad\n";
/// Kubernetes' limits on nameservers and search domains.
const SERVERS_MAX: usize = 3;
const DOMAINS_MAX: usize = 32;

impl PodWorker {
    /// Returns the contents of the pod's resolv.conf.
    pub(crate) fn resolv_conf(&self, host: &NodeContext) -> String {
        let of_node = host.runtime.pod(self.uid()).and_then(|pod| pod.node_resolv_conf.as_deref());
        resolv_conf(&self.pod, of_node.unwrap_or(NODE_RESOLV_CONF), &host.config.options)
    }
}

/// Returns the search list, nameservers and options of a file. Models parseResolvConf.
fn parse(text: &str) -> [Vec<String>; 3] {
    let [mut search, mut servers, mut options] = Default::default();
    for line in text.lines() {
        let mut words = line.split_whitespace().map(str::to_owned);
        match words.next().as_deref() {
            Some("search") => search = words.filter(|domain| domain != ".").collect(),
            Some("nameserver") => Vec::extend(&mut servers, words.next()),
            Some("options") => Vec::extend(&mut options, words),
            _ => {}
        }
    }
    [search, servers, options]
}

fn resolv_conf(pod: &Typed<Pod>, of_node: &str, kubelet: &Options) -> String {
    let namespace = pod.meta().namespace.as_str();
    let other = |name| pod.spec.other(name).unwrap_or(Value::null());
    let policy = match other("dnsPolicy").text() {
        "" | "ClusterFirst" if pod.spec.host_network => "Default",
        "" | "ClusterFirst" | "ClusterFirstWithHostNet" if kubelet.cluster_dns.is_empty() => {
            "Default"
        }
        policy => policy,
    };
    let [mut search, mut servers, mut options] = parse(of_node);
    match policy {
        "Default" => {}
        "None" => [&mut search, &mut servers, &mut options].into_iter().for_each(Vec::clear),
        _ => {
            let prefixes = [&format!("{namespace}.svc."), "svc.", ""];
            let domain = &kubelet.cluster_domain;
            if !domain.is_empty() {
                search.splice(0..0, prefixes.map(|zone| format!("{zone}{domain}")));
            }
            servers = kubelet.cluster_dns.split(',').map(str::to_owned).collect();
            options = vec!["ndots:5".to_owned()];
        }
    }
    let config = other("dnsConfig");
    let configured = |name| config.at(name).items().iter().map(|it: &Value| it.text().to_owned());
    search.extend(configured("searches"));
    servers.extend(configured("nameservers"));
    for option in config.at("options").items() {
        let name = option.at("name").text();
        let value = option.at("value").text();
        options.retain(|known| known.split(':').next() != Some(name));
        options.push(if value.is_empty() { name.into() } else { format!("{name}:{value}") });
    }
    for (list, max) in [(&mut search, DOMAINS_MAX), (&mut servers, SERVERS_MAX)] {
        let mut seen = Vec::new();
        list.retain(|entry| {
            !seen.contains(entry) && seen.len() < max && {
                seen.push(entry.clone());
                true
            }
        });
    }
    let line = |name: &str, items: &[String]| match items {
        [] => String::new(),
        items => format!("{name} {}\n", items.join(" ")),
    };
    let servers: String = servers.iter().map(|server| format!("nameserver {server}\n")).collect();
    line("search", &search) + &servers + &line("options", &options)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Object, Resource};
    use orrery_testkit::document;

    /// Compares with the files recorded on a real node for the same pod settings.
    #[test]
    fn files_are_as_recorded() {
        let check = |spec: &str, expected: &str| {
            let text = format!("metadata: {{name: a, namespace: default}}\nspec: {{{spec}}}\n");
            let pod = Object::load(Resource::PODS, &document(&text));
            let pod = pod.typed().expect("a pod");
            assert_eq!(
                resolv_conf(&pod, NODE_RESOLV_CONF, &Options::default()),
                expected,
                "{spec}"
            );
        };
        let cluster = "search default.svc.cluster.local svc.cluster.local cluster.local lan";
        let node = "search lan\nnameserver 192.168.1.1\noptions edns0 trust-ad\n";
        let first = format!("{cluster}\nnameserver 10.96.0.10\noptions ndots:5\n");
        check("dnsPolicy: ClusterFirst", &first);
        check("dnsPolicy: Default", node);
        check("dnsPolicy: ClusterFirst, hostNetwork: true", node);
        check("dnsPolicy: ClusterFirstWithHostNet, hostNetwork: true", &first);
        check(
            "dnsPolicy: ClusterFirst, dnsConfig: {nameservers: [1.1.1.1], \
             options: [{name: ndots, value: '2'}], searches: [corp.example.com]}",
            &format!(
                "{cluster} corp.example.com\nnameserver 10.96.0.10\nnameserver 1.1.1.1\n\
                 options ndots:2\n"
            ),
        );
        check(
            "dnsPolicy: None, dnsConfig: {nameservers: [1.1.1.1, 8.8.8.8], \
             options: [{name: ndots, value: '2'}, {name: edns0}], searches: [corp.example.com]}",
            "search corp.example.com\nnameserver 1.1.1.1\nnameserver 8.8.8.8\n\
             options ndots:2 edns0\n",
        );
    }
}
