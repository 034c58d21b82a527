//! The cluster that the options of *New cluster* describe.

use smol_str::{SmolStr, format_smolstr};

use orrery_cluster::Config;
use orrery_scenario::{Script, escape_token};
use orrery_view::document::{NewCluster, Provisioning};
use orrery_view::overview::CARDS_MAX;

/// Number of machines that a cloud cluster can provision beyond its initial ones.
const SPARE_MACHINES: u16 = 5;
/// The script that installs a cloud cluster's default add-ons.
const CLOUD_ADDONS: &str = "wait 1s\naddon metrics-server\naddon csi-disk\nwait 60s\n$ clear\n";

/// Returns the script of a cluster that is slow to start. Loading it shows the progress, and keeps
/// the old cluster if it is canceled.
pub(crate) fn script(options: &NewCluster, mut config: Config) -> Option<String> {
    if options.machines == Provisioning::Cloud {
        for spare in 1..=SPARE_MACHINES {
            config.keep_spare(format_smolstr!("node-{}", options.workers + spare));
        }
        return Some(orrery_scenario::cluster(&config) + CLOUD_ADDONS);
    }
    (config.workers.len() > CARDS_MAX).then(|| orrery_scenario::cluster(&config) + "wait 1s\n")
}

/// Builds the config for `options`, or returns why they are invalid.
pub(crate) fn config(options: &NewCluster, seed: u64) -> Result<Config, SmolStr> {
    let NewCluster { masters, workers, cpu, memory, zones, has_network, machines, runtime, .. } =
        options;
    let has_stand_ins = *workers > NewCluster::KUBELETS_MAX;
    if has_stand_ins && (*machines != Provisioning::Kubeadm || !has_network) {
        let most = NewCluster::KUBELETS_MAX;
        return Err(format_smolstr!("above {most} workers, the machines must be ready to use"));
    }
    if has_stand_ins && *runtime != NewCluster::RUNTIMES[0] {
        let most = NewCluster::KUBELETS_MAX;
        return Err(format_smolstr!("above {most} workers, container runtimes are not simulated"));
    }
    let kind = match machines {
        Provisioning::Kubeadm if has_stand_ins => "bare qps=1000",
        Provisioning::Kubeadm => "kubeadm",
        Provisioning::Cloud => "kubeadm cloud=yes",
        Provisioning::Empty if *has_network => "empty cni=yes",
        Provisioning::Empty => "empty",
        Provisioning::Manual => "hard-way",
    };
    let network = if *has_network { "" } else { " cni=no" };
    if !(1..=NewCluster::WORKERS_MAX).contains(workers) {
        return Err(format_smolstr!("it must have 1 to {} workers", NewCluster::WORKERS_MAX));
    }
    let zones = if *zones > 1 { format!(" zones={zones}") } else { String::new() };
    let script = format!(
        "cluster {kind}{network}\nmasters {masters}\nnodes {workers} cpu={} memory={}{zones} \
         runtime={runtime}\nseed {seed}\n",
        escape_token(cpu),
        escape_token(memory)
    );
    let (script, errors) = Script::parse(&script);
    match errors.into_iter().next() {
        Some(error) => Err(error.message.into()),
        None => Ok(script.config),
    }
}
