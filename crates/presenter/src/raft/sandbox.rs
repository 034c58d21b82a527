//! Switches between the user's cluster and the Raft sandbox's standalone etcd, and creates new
//! clusters.
//!
//! One of the two is displayed, and the other is stashed with its history and its moment.
//!
//! Invariant: changing the view loses neither of them.

use smol_str::{SmolStr, format_smolstr};

use orrery_cluster::{Config, Session, Style};
use orrery_protocol::host::{Change, Slice};
use orrery_scenario::{Script, escape_token};
use orrery_sim::Duration;
use orrery_view::clock::StepSize;
use orrery_view::document::{NewCluster, OpenError, OpenResult, Provisioning};
use orrery_view::overview::CARDS_MAX;
use orrery_view::raft::SandboxMembers;

use crate::open::StashedCluster;
use crate::picture::is_large;
use crate::presenter::Presenter;
use crate::raft::playback::Due;
use crate::work::Work;

/// The seed of standalone etcd clusters, chosen so that the first election succeeds immediately.
const SEED: u64 = 1;

impl Presenter {
    /// Handles the Raft view opening or closing.
    pub(crate) fn set_sandbox_open(&mut self, open: bool) {
        self.sandbox.open = open;
        let was_swapping = self.loader.take_if(|loader| loader.is_stashed).is_some();
        // A lesson keeps its cluster across views.
        if self.has_lesson() {
            return;
        }
        if !open {
            self.sandbox.resumes = self.is_in_sandbox() != was_swapping;
            self.sandbox.prefers_cluster = !self.sandbox.resumes;
            let plays_on = std::mem::take(&mut self.sandbox.cluster_played) && self.is_in_sandbox();
            self.set_sandbox_members(SandboxMembers::Cluster);
            if plays_on && self.work == Work::Idle && self.loader.is_none() {
                self.work = Work::Play;
            }
        } else if self.sandbox.resumes && self.stashed_members().is_some() {
            self.swap_with_stashed();
        }
    }

    /// Starts the sandbox in which the Raft view first opens. Only the user writes to its members.
    pub(crate) fn prefer_sandbox(&mut self) {
        let is_chosen = self.sandbox.prefers_cluster || self.has_lesson() || self.loader.is_some();
        // Once stashed and saved, a large cluster would reopen without a worker.
        let stays = is_chosen || is_large(self.session.cluster());
        if !stays && !self.is_in_sandbox() && self.stashed.is_none() {
            self.set_sandbox_members(SandboxMembers::Alone(3));
        }
    }

    /// Plays by steps instead of in real time where that applies. A lesson with tasks, a tutorial
    /// and a walkthrough keep their own pace.
    pub(crate) fn choose_raft_pace(&mut self) {
        let applies = self.sandbox.open
            && self.sandbox.plays_by_steps
            && self.step_size != StepSize::Walkthrough
            && self.derived.player.is_none()
            && self.derived.tutorial.is_none();
        self.sandbox.playback.take_over(applies, &mut self.work);
    }

    /// Plays by steps for `budget`; `None` if that is off, or other work is under way.
    pub(crate) fn play_raft_steps(&mut self, budget: Duration) -> Option<Slice> {
        self.choose_raft_pace();
        if self.work != Work::Idle {
            return None;
        }
        let position = self.session.cluster().moment().position;
        let (due, simulated) = self.sandbox.playback.advance(budget, position)?;
        match due {
            Due::Wait => {}
            Due::Step => self.step(self.step_size, false),
            Due::End => self.dirty = true,
        }
        Some(Slice { simulated, busy: self.work.is_step(), ..Slice::default() })
    }

    pub(crate) fn has_lesson(&self) -> bool {
        self.derived.inspector.is_in_lesson() || self.derived.player.is_some()
    }

    pub(crate) fn is_in_sandbox(&self) -> bool {
        sandbox_members(self.session.cluster().config()).is_some()
    }

    /// Switches to the user's cluster or to standalone members. A sandbox of that size continues.
    pub(crate) fn set_sandbox_members(&mut self, selection: SandboxMembers) {
        self.loader.take_if(|loader| loader.is_stashed);
        match selection {
            SandboxMembers::Cluster if !self.is_in_sandbox() => {}
            SandboxMembers::Cluster if self.stashed.is_some() => self.swap_with_stashed(),
            SandboxMembers::Cluster => {
                // The user opened a standalone etcd document and has no cluster yet.
                let sandbox = self.take_displayed();
                self.new_cluster(&NewCluster::default());
                self.stashed = Some(sandbox);
            }
            SandboxMembers::Alone(members) => {
                let members = members.clamp(1, SandboxMembers::MEMBERS_MAX);
                let is_displayed =
                    sandbox_members(self.session.cluster().config()) == Some(members);
                if self.stashed_members() == Some(members) {
                    self.swap_with_stashed();
                } else if !is_displayed || self.has_lesson() || self.loader.is_some() {
                    self.start_standalone_etcd(members, SandboxMembers::MEMBERS_MAX - members);
                }
            }
        }
    }

    /// Returns the size of the stashed sandbox, unless a document is about to replace it.
    fn stashed_members(&self) -> Option<u8> {
        match self.stashed.as_ref().filter(|_| !self.is_in_sandbox() && self.loader.is_none())? {
            StashedCluster::Session(session, _) => sandbox_members(session.cluster().config()),
            StashedCluster::Document(text) => sandbox_members(&Script::parse(text).0.config),
        }
    }

    /// Returns the displayed session for the stash. The caller replaces it.
    pub(crate) fn take_displayed(&mut self) -> StashedCluster {
        if !self.is_in_sandbox() {
            self.sandbox.cluster_played = self.work == Work::Play;
        }
        let history = std::mem::take(&mut self.derived.history);
        StashedCluster::Session(Box::new(self.session.clone()), history)
    }

    /// Displays the stashed session and stashes the displayed one. A document is loaded first.
    pub(crate) fn swap_with_stashed(&mut self) {
        if let Some(StashedCluster::Document(document)) = &self.stashed {
            if self.loader.is_none() {
                self.open(&document.clone());
                self.loader.iter_mut().for_each(|loader| loader.is_stashed = true);
            }
        } else if let Some(StashedCluster::Session(session, history)) = self.stashed.take() {
            self.stashed = Some(self.take_displayed());
            self.session = *session;
            self.work = self.initial_work();
            self.reset_views();
            self.derived.history = history;
            if !self.is_in_sandbox() {
                self.out.push(Change::Seed(self.session.cluster().config().seed));
            }
        }
    }

    /// Replaces the session with a new cluster.
    pub(crate) fn new_cluster(&mut self, options: &NewCluster) {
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
        if !self.is_in_sandbox() {
            self.stashed = Some(self.take_displayed());
        }
        self.session = Session::new(Config::etcd(SEED, initial_members, spares));
        self.work = Work::Boot;
        self.reset_views();
    }
}

/// Returns the initial number of members, if `config` is that of a standalone etcd cluster.
fn sandbox_members(config: &Config) -> Option<u8> {
    (config.style == Style::Etcd).then(|| config.founders())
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
