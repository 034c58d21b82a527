//! Installation by the user: applies the configuration of `kubeadm init`, the installed packages
//! and the boot settings of the kernel to the cluster.

use std::sync::Arc;

use super::config::{Config, Style};
use super::topology::port;
use super::{AnySink, Cluster, bootstrap};
use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_controllers as controllers;
use orrery_machines::tools::{ToolResult, Unit};
use orrery_machines::{Installation, kernel, packages};
use orrery_sim::{Address, HostId, RecordId};
use orrery_terminal::RemoteMachine;

impl Cluster {
    /// Makes `installation` the configuration of the cluster that starts on the first master.
    pub(super) fn install(&mut self, installation: Arc<Installation>) {
        self.awaits_installation = true;
        self.has_blank_store = false;
        let old_ca = bootstrap::root_ca(&self.config, &self.topology);
        let nodes = self.topology.hosts().filter(|host| self.has_kubelet(*host));
        let nodes: Vec<HostId> = nodes.collect();
        let members = nodes.iter().filter(|host| self.is_member(**host) && host.0 > 0);
        let members: Vec<HostId> = members.copied().collect();
        // Files that are generated later would belong to the new cluster.
        members.iter().for_each(|host| self.init_host_files(*host));
        let topology = Arc::make_mut(&mut self.topology);
        topology.pod_range = Cidr::parse(installation.pod_subnet()).unwrap_or(Config::POD_RANGE);
        topology.service_range =
            Cidr::parse(installation.service_subnet()).unwrap_or(Config::SERVICE_RANGE);
        topology.installation = Some(installation);
        let new_ca = bootstrap::root_ca(&self.config, &self.topology);
        if new_ca != old_ca {
            Arc::make_mut(&mut self.topology).former_members = members;
            Arc::make_mut(&mut self.terminal).trust(&new_ca);
        }
        for host in nodes {
            let Some(machine) = self.terminal.host(host) else { continue };
            let machine = RemoteMachine { servers: self.server_urls(host), ..machine.clone() };
            Arc::make_mut(&mut self.terminal).add_host(machine);
        }
    }

    /// Returns whether a machine has the credentials of a node.
    fn is_member(&self, host: HostId) -> bool {
        match self.terminal.host(host) {
            Some(machine) => machine.files.has(orrery_machines::kubelet::KUBECONFIG),
            None => bootstrap::has_joined(&self.config, &self.topology, host),
        }
    }

    /// Returns the URL and address of the control plane endpoint that the user chose.
    pub(super) fn chosen_endpoint(&self) -> Option<(Str, Address)> {
        let Installation { server_url, server_ip, .. } = &**self.topology.installation.as_ref()?;
        let host = self.topology.hosts().find(|host| self.topology.ip(*host) == server_ip)?;
        Some((server_url.clone(), Address::new(host, port::APISERVER)))
    }

    /// Sets the range of the nodes' pod CIDRs from the flags of a master's controller manager.
    pub(super) fn configure_node_cidrs(&self, at: u8, config: &mut controllers::Config) {
        let launch = self.launch(self.topology.master(at), "kube-controller-manager");
        let Some((launch, _)) = launch.filter(|_| self.config.style == Style::Kubeadm) else {
            return;
        };
        let flags = launch.flags();
        let flag = |name| flags.iter().rfind(|it| it.name == name).map(|it| it.value.as_str());
        let allocates = flag("allocate-node-cidrs").is_some_and(|it| it != "false");
        config.node_cidrs = flag("cluster-cidr").filter(|_| allocates).map(Str::from);
    }

    /// Returns whether a machine has installed the package of a service.
    pub(super) fn has_package(&self, host: HostId, unit: Unit) -> bool {
        self.terminal.host(host).is_none_or(|machine| packages::has_service(unit, &machine.files))
    }

    /// Resets a machine's swap, modules and kernel parameters to what its files configure.
    pub(super) fn boot_kernel(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let Some(machine) = self.terminal.host(host) else { return };
        let result = ToolResult { effects: kernel::boot(&machine.files), ..ToolResult::default() };
        self.apply_tool_effects(result, host, record, sink);
        self.sync_files_of(host, record, sink);
    }
}
