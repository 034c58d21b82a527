//! The Raft sandbox's standalone etcd, which takes turns with the user's cluster.
//!
//! One of the two is displayed, and the other is stashed with its history and its moment.
//!
//! Invariant: changing the view loses neither of them.
//!
//! After a reload in the sandbox, a large or long-running cluster can be exported only once the
//! user has returned to it.

use orrery_cluster::portable::Export;
use orrery_cluster::{Config, Session, Style};
use orrery_scenario::Script;
use orrery_view::raft::SandboxMembers;

use crate::document;
use crate::map::picture::is_large;
use crate::timebar::History;

/// The seed of standalone etcd clusters, chosen so that the first election succeeds immediately.
const SEED: u64 = 1;
/// The export of a saved cluster that cannot be replayed at once.
const NOT_LOADED: &str = "# Your cluster is not loaded. Leave the Raft view, and export again.\n";

/// The user's cluster or the Raft sandbox, kept while the other one is displayed.
pub(crate) enum StashedCluster {
    /// The live session and its lanes.
    Session(Box<Session>, History),
    /// A saved script, loaded when the user returns to the cluster.
    Document(String),
}

#[derive(Default)]
pub(crate) struct Sandbox {
    pub stashed: Option<StashedCluster>,
    /// True if the view showed standalone members when it was closed, and so returns to them.
    resumes: bool,
    /// True if the view showed the user's cluster when it was closed.
    prefers_cluster: bool,
    /// True if the user's cluster played when it was stashed, and so plays on afterwards.
    cluster_played: bool,
}

impl Sandbox {
    /// Stashes the displayed session, which the caller replaces.
    pub(crate) fn stash(&mut self, session: &Session, history: &mut History, is_playing: bool) {
        if !is_sandbox(session) {
            self.cluster_played = is_playing;
        }
        let history = std::mem::take(history);
        self.stashed = Some(StashedCluster::Session(Box::new(session.clone()), history));
    }

    /// Takes the script that [`Self::save`] has returned.
    pub(crate) fn restore(&mut self, script: String) {
        self.stashed = Some(StashedCluster::Document(script));
        self.resumes = true;
    }

    /// Returns the script of the stashed cluster, or an empty string.
    pub(crate) fn save(&self) -> String {
        match &self.stashed {
            Some(StashedCluster::Session(session, _)) => document::script(session),
            Some(StashedCluster::Document(document)) => document.clone(),
            None => String::new(),
        }
    }

    /// Returns the script that recreates the user's cluster, also while that is stashed.
    pub(crate) fn export(&self, displayed: &Session) -> String {
        let export = |session: &Session| Export::of(session).script();
        match self.stashed.as_ref().filter(|_| is_sandbox(displayed)) {
            Some(StashedCluster::Session(session, _)) => export(session),
            Some(StashedCluster::Document(text)) => {
                document::open::replay_briefly(text).as_ref().map_or(NOT_LOADED.into(), export)
            }
            None => export(displayed),
        }
    }

    /// Notes what the view showed when it was closed. Returns whether the cluster plays on.
    pub(crate) fn close(&mut self, displayed: &Session, was_swapping: bool) -> bool {
        self.resumes = is_sandbox(displayed) != was_swapping;
        self.prefers_cluster = !self.resumes;
        std::mem::take(&mut self.cluster_played) && is_sandbox(displayed)
    }

    /// Makes the view open on the user's cluster next.
    pub(crate) const fn prefer_cluster(&mut self) {
        self.resumes = false;
        self.prefers_cluster = true;
    }

    /// Returns whether the view returns to stashed members when it opens.
    pub(crate) fn resumes(&self, displayed: &Session) -> bool {
        self.resumes && self.stashed_members(displayed).is_some()
    }

    /// Returns whether the view should open on new members, to which only the user writes.
    pub(crate) fn is_wanted(&self, displayed: &Session) -> bool {
        // Once stashed and saved, a large cluster would reopen without a worker.
        let stays = self.prefers_cluster || is_large(displayed.cluster());
        !stays && !is_sandbox(displayed) && self.stashed.is_none()
    }

    /// Returns the size of the sandbox, if it is stashed.
    pub(crate) fn stashed_members(&self, displayed: &Session) -> Option<u8> {
        match self.stashed.as_ref().filter(|_| !is_sandbox(displayed))? {
            StashedCluster::Session(session, _) => members(session.cluster().config()),
            StashedCluster::Document(text) => members(&Script::parse(text).0.config),
        }
    }
}

pub(crate) fn new_session(members: u8) -> Session {
    Session::new(Config::etcd(SEED, members, SandboxMembers::MEMBERS_MAX - members))
}

pub(crate) fn is_sandbox(session: &Session) -> bool {
    session.cluster().config().style == Style::Etcd
}

/// Returns the initial number of members, if `config` is that of a standalone etcd cluster.
pub(crate) fn members(config: &Config) -> Option<u8> {
    (config.style == Style::Etcd).then(|| config.founders())
}
