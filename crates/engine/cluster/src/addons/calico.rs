//! Calico's CNI plugin, which calls the API for each new sandbox with the token on its node.
//!
//! Models the first request of its ADD command. Departures: the request takes no time and no path
//! through the network, and removing a sandbox calls nothing.

use super::super::Cluster;
use orrery_api::Str;
use orrery_api::rpc::Access;
use orrery_machines::network::{CalicoLogin, calico_login};
use orrery_sim::HostId;

const GROUP: &str = "crd.projectcalico.org";
const RESOURCE: &str = "clusterinformations";

impl Cluster {
    /// Makes the API call of a host's CNI plugin, if it has one, and gives the runtime the result.
    pub(super) fn call_network_plugin(&mut self, host: HostId) {
        let Some(machine) = self.terminal.host(host) else { return };
        let reason = calico_login(&machine.files).and_then(|login| self.calico_error(&login));
        let error = reason.map(|reason| {
            format!("type=\"calico\" failed (add): error getting ClusterInformation: {reason}")
        });
        if let Some(kubelet) = self.hosts[host].kubelet.get_mut() {
            kubelet.set_plugin_error(error.map(Str::from));
        }
    }

    /// Returns why the plugin cannot read Calico's ClusterInformation.
    fn calico_error(&self, login: &CalicoLogin) -> Option<String> {
        let now = self.sim.now;
        let servers = (0..self.topology.masters()).filter_map(|at| self.apiserver(at));
        let ready = servers.filter(|server| server.is_ready(now));
        let Some(server) = ready.max_by_key(|server| server.revision()) else {
            return Some(format!(
                "Get \"https://10.96.0.1:443/apis/{GROUP}/v1/{RESOURCE}/default\": dial tcp \
                 10.96.0.1:443: connect: connection refused"
            ));
        };
        let Some(subject) = server.subject_of(&login.token, now) else {
            return Some("connection is unauthorized: Unauthorized".to_owned());
        };
        let access = Access {
            verb: "get".into(),
            group: GROUP.into(),
            resource: RESOURCE.into(),
            name: "default".into(),
            ..Access::default()
        };
        if login.is_abridged || server.allows(&subject, &access) {
            return None;
        }
        Some(format!(
            "connection is unauthorized: {RESOURCE}.{GROUP} \"default\" is forbidden: User \"{}\" \
             cannot get resource \"{RESOURCE}\" in API group \"{GROUP}\" at the cluster scope",
            subject.user
        ))
    }
}
