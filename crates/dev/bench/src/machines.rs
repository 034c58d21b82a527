//! Machine benchmarks: a kubeadm install on three empty machines, and a million-line log search.

use super::Meter;
use orrery_cluster::{LogStore, Search, Time};
use orrery_scenario::{self as scenario, Script};

const SCRIPT: &str = "cluster empty
$ ssh master kubeadm init --pod-network-cidr=10.244.0.0/16
$ ssh master 'mkdir .kube; cp /etc/kubernetes/admin.conf .kube/config'
$ for n in 1 2; do ssh node-$n $(ssh master kubeadm token create --print-join-command); done
addon flannel
$ kubectl wait --for=condition=Available -n kube-system deployment/coredns --timeout=5m
| deployment.apps/coredns condition met
";

/// Returns the wall-clock seconds for `kubeadm init`, two joins and a pod network.
pub(crate) fn install_seconds(meter: Meter) -> f64 {
    let (transcript, seconds) = meter.time(|| scenario::run(&Script::parse(SCRIPT).0));
    assert_eq!(transcript.differences().count(), 0, "the cluster does not come up");
    seconds
}

/// Returns the milliseconds needed to find the oldest of a million log lines.
pub(crate) fn search_ms(meter: Meter) -> f64 {
    let mut store = LogStore::default();
    for n in 0..1_000_000 {
        let text =
            format!("10.244.1.{} - - \"GET /items/{n:07} HTTP/1.1\" 200 615 \"Wget\"", n % 250);
        store.push(Time::from_secs(n), "default/web-0", &text);
    }
    let (found, seconds) = meter.time(|| store.search(&mut Search::new("items/0000000"), 100));
    assert_eq!(found.len(), 1);
    seconds * 1000.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_installed_cluster_comes_up() {
        let transcript = scenario::run(&Script::parse(SCRIPT).0);
        assert_eq!(transcript.differences().count(), 0);
    }
}
