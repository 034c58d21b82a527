//! The kube-proxy add-on: its DaemonSet puts it on every node, and the process runs as long as its
//! container does.
//!
//! Models cmd/kubeadm/app/phases/addons/proxy, and the configuration that cmd/kube-proxy reads at
//! startup.

use super::super::topology::Component;
use super::super::{AnySink, Cluster};
use orrery_api::types::Uid;
use orrery_api::{Key, Object, Resource, parse_duration};
use orrery_images::Reference;
use orrery_images::proxies::mode_in;
use orrery_proxy::Mode;
use orrery_sim::{Duration, HostId, RecordId};

/// The ConfigMap name and key of the kube-proxy configuration.
const CONFIG: (&str, &str) = ("kube-proxy", "config.conf");

/// Returns whether an image is kube-proxy, from any registry.
pub(super) fn is_proxy(image: &str) -> bool {
    Reference::name_and_tag(image).0 == "kube-proxy"
}

impl Cluster {
    /// Starts kube-proxy after its container has started in `pod`.
    pub(super) fn on_proxy_started(
        &mut self,
        host: HostId,
        pod: Uid,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.hosts[host].proxy_pod = Some(pod);
        self.start(Component::Proxy(host), record, sink);
        let mode = if self.proxy_mode() == Mode::Nftables { "nftables" } else { "iptables" };
        self.hosts
            .last_kubelet_mut(host)
            .into_iter()
            .for_each(|kubelet| kubelet.set_proxy_mode(mode));
    }

    /// Stops kube-proxy if the container that exited belongs to its pod.
    pub(super) fn on_proxy_exited(
        &mut self,
        host: HostId,
        pod: Uid,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        if self.hosts[host].proxy_pod == Some(pod) {
            self.hosts[host].proxy_pod = None;
            self.stop(Component::Proxy(host), record, sink);
        }
    }

    /// Returns whether kube-proxy's container runs on a host, even if its process was stopped.
    #[doc(hidden)]
    pub fn has_proxy_container(&self, host: HostId) -> bool {
        let pod = || self.last_kubelet(host)?.runtime().pod(self.hosts[host].proxy_pod?);
        pod().is_some_and(|pod| pod.any_running())
    }

    /// Returns the configuration file of a kube-proxy that starts now.
    fn proxy_config(&self) -> String {
        let (name, file) = CONFIG;
        let all = self.collection(Resource::CONFIGMAPS);
        let config = all.and_then(|all| all.get(&Key::new("kube-system", name)));
        config.map(Object::to_value).unwrap_or_default().at_path(&["data", file]).text().to_owned()
    }

    /// Returns the `minSyncPeriod` of a kube-proxy that starts now; zero if it is not set.
    pub(crate) fn min_sync_period(&self, mode: Mode) -> Duration {
        let section = if mode == Mode::Nftables { "nftables:" } else { "iptables:" };
        let config = self.proxy_config();
        let lines = config.lines().skip_while(|line| line.trim_end() != section).skip(1);
        let mut lines = lines.take_while(|line| line.starts_with(' '));
        let value = lines.find_map(|line| line.trim().strip_prefix("minSyncPeriod:"));
        let value = value.unwrap_or_default().trim().trim_matches(['"', '\'']);
        parse_duration(value).unwrap_or_default()
    }

    /// Returns the proxy mode for a kube-proxy that starts now.
    pub(crate) fn proxy_mode(&self) -> Mode {
        match mode_in(&self.proxy_config()) {
            "nftables" => Mode::Nftables,
            _ => Mode::Iptables,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kube_proxy_is_recognized_by_image() {
        assert!(is_proxy("registry.k8s.io/kube-proxy:v1.36.2") && is_proxy("kube-proxy"));
        assert!(!is_proxy("team/kube-proxy-debug:1") && !is_proxy(""));
    }
}
