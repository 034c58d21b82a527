//! Switches between the user's cluster and the Raft sandbox's standalone etcd, and creates new
//! clusters.
//!
//! A standalone etcd cluster stashes the user's cluster, which returns unchanged when the user
//! leaves the sandbox.
//!
//! Invariant: entering the sandbox never loses the user's cluster.

use smol_str::{SmolStr, format_smolstr};

use orrery_cluster::{Config, Session, Style};
use orrery_scenario::{Script, word};
use orrery_view::document::{Machines, Make, Opened, Trouble};
use orrery_view::host::Change;
use orrery_view::raft::Troupe;

use super::drive::Work;
use super::history::History;
use super::host::EngineHost;
use super::open::Aside;

/// The seed of standalone etcd clusters, chosen so that the first election succeeds immediately.
const SEED: u64 = 1;

impl EngineHost {
    /// Handles the Raft view opening or closing.
    pub(super) fn open_bench(&mut self, open: bool) {
        self.bench.open = open;
        // A lesson keeps its cluster across views.
        if !open && !self.inspector.tells() {
            self.call(Troupe::Cluster);
        }
    }

    /// Switches the sandbox to the user's cluster or to standalone members.
    pub(super) fn call(&mut self, troupe: Troupe) {
        match troupe {
            Troupe::Cluster => {
                if let Some(Aside::Document(document)) = &self.aside {
                    let document = document.clone();
                    self.open(&document);
                } else if let Some(Aside::Session(session)) = self.aside.take() {
                    self.session = *session;
                    self.work = self.first_work();
                    self.forget();
                } else if self.session.cluster().config().style == Style::Etcd {
                    // The user opened a standalone etcd document and has no cluster yet.
                    self.begin(&Make::default());
                }
            }
            Troupe::Alone(members) => {
                let members = members.clamp(1, Troupe::MEMBERS_MAX);
                self.put_on(members, Troupe::MEMBERS_MAX - members);
            }
        }
    }

    /// Replaces the session with a new cluster.
    pub(super) fn begin(&mut self, make: &Make) {
        let seed = make.seed.unwrap_or(self.session.cluster().config().seed);
        match config(make, seed) {
            Ok(mut config) if make.machines == Machines::Cloud => {
                (1..=SPARE_MACHINES)
                    .for_each(|n| config.keep_spare(format_smolstr!("node-{}", make.workers + n)));
                self.open(&(orrery_scenario::cluster(&config) + CLOUD_ADDONS));
            }
            Ok(config) => {
                self.out.push(Change::Seed(seed));
                self.session = Session::new(config);
                self.opening = None;
                self.aside = None;
                self.work = Work::Boot;
                self.forget();
            }
            Err(wrong) => {
                let trouble = Some(Trouble::NoSuchCluster(wrong));
                self.out.push(Change::Opened(Opened { trouble, ..Opened::default() }));
            }
        }
    }

    /// Starts a standalone etcd cluster, stashing the user's cluster.
    fn put_on(&mut self, founders: u8, spares: u8) {
        if let Some(opening) = &mut self.opening {
            opening.goes_aside = true;
        }
        let own = Session::new(Config::etcd(SEED, founders, spares));
        let before = std::mem::replace(&mut self.session, own);
        if before.cluster().config().style != Style::Etcd {
            self.aside = Some(Aside::Session(Box::new(before)));
        }
        self.work = Work::Boot;
        self.forget();
    }

    /// Resets all state derived from the previous session.
    pub(super) fn forget(&mut self) {
        self.history = History::default();
        self.stream.forget();
        self.console.forget();
        self.inspector.forget();
        self.select(None);
        self.compare_with(None);
        self.bench.forget();
        self.branches = 0;
        self.step_from = None;
        self.moved = true;
    }
}

/// Number of machines that a cloud cluster can provision beyond its initial ones.
const SPARE_MACHINES: u16 = 5;
/// The script that installs a cloud cluster's default add-ons.
const CLOUD_ADDONS: &str = "wait 1s\naddon metrics-server\naddon csi-disk\nwait 60s\n$ clear\n";

/// Builds the config for `options`, or returns why they are invalid.
fn config(make: &Make, seed: u64) -> Result<Config, SmolStr> {
    let Make { masters, workers, cpu, memory, zones, has_network, machines, runtime, .. } = make;
    let kind = match machines {
        Machines::Kubeadm => "kubeadm",
        Machines::Cloud => "kubeadm cloud=yes",
        Machines::Empty if *has_network => "empty cni=yes",
        Machines::Empty => "empty",
        Machines::ByHand => "hard-way",
    };
    let network = if *has_network { "" } else { " cni=no" };
    if !(1..=Make::WORKERS_MAX).contains(workers) {
        return Err(format_smolstr!("it must have 1 to {} workers", Make::WORKERS_MAX));
    }
    let zones = if *zones > 1 { format!(" zones={zones}") } else { String::new() };
    let script = format!(
        "cluster {kind}{network}\nmasters {masters}\nnodes {workers} cpu={} memory={}{zones} \
         runtime={runtime}\nseed {seed}\n",
        word(cpu),
        word(memory)
    );
    let (script, problems) = Script::parse(&script);
    match problems.into_iter().next() {
        Some(problem) => Err(problem.message.into()),
        None => Ok(script.config),
    }
}
