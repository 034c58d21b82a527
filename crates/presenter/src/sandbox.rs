//! Switches between the user's cluster and the Raft sandbox's standalone etcd, and creates new
//! clusters.
//!
//! A standalone etcd cluster stashes the user's cluster, which returns unchanged when the user
//! leaves the sandbox.
//!
//! Invariant: entering the sandbox never loses the user's cluster.

use smol_str::{SmolStr, format_smolstr};

use orrery_cluster::{Config, Session, Style};
use orrery_protocol::host::Change;
use orrery_scenario::{Script, escape_token};
use orrery_view::document::{NewCluster, OpenError, OpenResult, Provisioning};
use orrery_view::overview::CARDS_MAX;
use orrery_view::raft::SandboxMembers;

use super::open::StashedCluster;
use super::presenter::Presenter;
use super::work::Work;

/// The seed of standalone etcd clusters, chosen so that the first election succeeds immediately.
const SEED: u64 = 1;

impl Presenter {
    /// Handles the Raft view opening or closing.
    pub(super) fn set_sandbox_open(&mut self, open: bool) {
        self.sandbox.open = open;
        // A lesson keeps its cluster across views.
        if !open && !self.derived.inspector.is_in_lesson() && self.derived.player.is_none() {
            self.set_sandbox_members(SandboxMembers::Cluster);
        }
    }

    /// Switches the sandbox to the user's cluster or to standalone members.
    pub(super) fn set_sandbox_members(&mut self, selection: SandboxMembers) {
        match selection {
            SandboxMembers::Cluster => {
                if let Some(StashedCluster::Document(document)) = &self.stashed {
                    let document = document.clone();
                    self.open(&document);
                } else if let Some(StashedCluster::Session(session)) = self.stashed.take() {
                    self.session = *session;
                    self.work = self.initial_work();
                    self.reset_views();
                } else if self.session.cluster().config().style == Style::Etcd {
                    // The user opened a standalone etcd document and has no cluster yet.
                    self.new_cluster(&NewCluster::default());
                }
            }
            SandboxMembers::Alone(members) => {
                let members = members.clamp(1, SandboxMembers::MEMBERS_MAX);
                self.start_standalone_etcd(members, SandboxMembers::MEMBERS_MAX - members);
            }
        }
    }

    /// Replaces the session with a new cluster.
    pub(super) fn new_cluster(&mut self, options: &NewCluster) {
        let seed = options.seed.unwrap_or(self.session.cluster().config().seed);
        match config(options, seed) {
            Ok(mut config) if options.machines == Provisioning::Cloud => {
                (1..=SPARE_MACHINES).for_each(|n| {
                    config.keep_spare(format_smolstr!("node-{}", options.workers + n))
                });
                self.open(&(orrery_scenario::cluster(&config) + CLOUD_ADDONS));
            }
            // Loading shows its progress, and keeps the old cluster if it is canceled.
            Ok(config) if config.workers.len() > CARDS_MAX => {
                self.open(&(orrery_scenario::cluster(&config) + "wait 1s\n"));
            }
            Ok(config) => {
                self.out.push(Change::Seed(seed));
                self.session = Session::new(config);
                self.loader = None;
                self.stashed = None;
                self.work = Work::Boot;
                self.reset_views();
            }
            Err(reason) => {
                let error = Some(OpenError::InvalidCluster(reason));
                self.out.push(Change::Opened(OpenResult { error, ..OpenResult::default() }));
            }
        }
    }

    /// Starts a standalone etcd cluster, stashing the user's cluster.
    fn start_standalone_etcd(&mut self, initial_members: u8, spares: u8) {
        if let Some(loader) = &mut self.loader {
            loader.stash_result = true;
        }
        let standalone = Session::new(Config::etcd(SEED, initial_members, spares));
        let before = std::mem::replace(&mut self.session, standalone);
        if before.cluster().config().style != Style::Etcd {
            self.stashed = Some(StashedCluster::Session(Box::new(before)));
        }
        self.work = Work::Boot;
        self.reset_views();
    }
}

/// Number of machines that a cloud cluster can provision beyond its initial ones.
const SPARE_MACHINES: u16 = 5;
/// The script that installs a cloud cluster's default add-ons.
const CLOUD_ADDONS: &str = "wait 1s\naddon metrics-server\naddon csi-disk\nwait 60s\n$ clear\n";

/// Builds the config for `options`, or returns why they are invalid.
fn config(options: &NewCluster, seed: u64) -> Result<Config, SmolStr> {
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
