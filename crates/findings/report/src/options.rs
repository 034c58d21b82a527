//! The input of a stress test: files, disruptions, the cluster's size and the assumptions.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Recipe;

/// A file of manifests.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Source {
    /// The path that findings name.
    pub name: String,
    /// The YAML or JSON.
    pub text: String,
    /// Whether Helm or kustomize produced the text, so that its lines are not those of the file.
    pub is_rendered: bool,
    /// The manifests that it was rendered from. A finding names its object's place in them.
    pub origins: Vec<Source>,
    /// How it was rendered. The templates of a chart share one recipe.
    #[doc(hidden)]
    #[serde(skip)]
    pub recipe: Option<Arc<Recipe>>,
}

impl Source {
    /// Creates a file as the user wrote it.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            text: text.into(),
            is_rendered: false,
            origins: Vec::new(),
            recipe: None,
        }
    }
}

/// Something that happens to a running workload.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Disruption {
    /// Every pod is replaced by one that works.
    #[default]
    RollingUpdate,
    /// The new version answers 500, to probes too.
    BrokenRelease,
    /// Each node that has one of its pods is drained in turn.
    Drain,
    /// A node that has one of its pods loses power.
    NodeLoss,
    /// A zone that has one of its pods loses power.
    ZoneLoss,
    /// The containers of one pod exit, once.
    Crash,
    /// Ten times the requests arrive for a minute.
    Spike,
    /// The old version is replaced by the new one.
    Change,
    /// The pods are replaced once more after that change.
    Restart,
    /// The old version is applied again after that change.
    Rollback,
}

impl Disruption {
    /// Every disruption of a single version, in the order of a report.
    pub const ALL: [Self; 7] = [
        Self::RollingUpdate,
        Self::BrokenRelease,
        Self::Drain,
        Self::NodeLoss,
        Self::ZoneLoss,
        Self::Crash,
        Self::Spike,
    ];
    /// The disruptions that need two versions, in the order of a report.
    pub const OF_CHANGE: [Self; 3] = [Self::Change, Self::Restart, Self::Rollback];

    /// Returns whether it needs two versions.
    pub const fn is_of_change(self) -> bool {
        matches!(self, Self::Change | Self::Restart | Self::Rollback)
    }

    /// Returns its name in flags and in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::RollingUpdate => "rolling-update",
            Self::BrokenRelease => "broken-release",
            Self::Drain => "drain",
            Self::NodeLoss => "node-loss",
            Self::ZoneLoss => "zone-loss",
            Self::Crash => "crash",
            Self::Spike => "spike",
            Self::Change => "change",
            Self::Restart => "restart",
            Self::Rollback => "rollback",
        }
    }
}

/// What an application does at SIGTERM.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Sigterm {
    /// It exits at once, which cuts its requests.
    Exit,
    /// It closes its port and finishes its requests.
    Close,
    /// It keeps serving until it is killed.
    Serve,
}

impl Sigterm {
    /// Every behavior.
    pub const ALL: [Self; 3] = [Self::Exit, Self::Close, Self::Serve];

    /// Returns its name in flags and in JSON.
    pub const fn name(self) -> &'static str {
        ["exit", "close", "serve"][self as usize]
    }
}

/// The durations from which each seed draws one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Range {
    /// The shortest duration.
    pub min: Duration,
    /// The longest duration.
    pub max: Duration,
}

impl Range {
    /// Creates a range that has both of its ends.
    pub const fn new(min: Duration, max: Duration) -> Self {
        Self { min, max }
    }

    const fn millis(min: u64, max: u64) -> Self {
        Self { min: Duration::from_millis(min), max: Duration::from_millis(max) }
    }
}

/// A finding that does not count, with the reason.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Acceptance {
    /// `CAUSE` or `CAUSE:WORKLOAD`, in which `*` matches any text.
    pub finding: String,
    /// Why it does not count.
    pub reason: String,
    /// Where it is written, such as `orrery.yaml:12`.
    pub place: String,
}

/// What a stress test runs, on which cluster, and what it assumes of the application.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Options {
    /// The disruptions to run.
    pub disruptions: Vec<Disruption>,
    /// The workloads to test, each as `NAME` or as a report names it; empty for all.
    pub workloads: Vec<String>,
    /// The workloads to leave out, named in the same way.
    #[serde(default)]
    pub excluded: Vec<String>,
    /// The findings that do not count, each as `CAUSE` or `CAUSE:WORKLOAD`.
    pub accepted: Vec<String>,
    /// Further such findings, with reasons. These may name a workload that the input lacks.
    #[serde(default)]
    pub acceptances: Vec<Acceptance>,
    /// Whether changes are proposed, which takes a further test for each.
    pub proposes: bool,
    /// The namespace of objects that name none.
    pub namespace: String,
    /// The number of runs of each disruption.
    pub seeds: u32,
    /// The number of workers; `None` for the Nodes of the input, or else six.
    pub workers: Option<u32>,
    /// The number of zones of those workers.
    pub zones: u32,
    /// The CPU of each of those workers, such as `4`.
    pub cpu: String,
    /// The memory of each of those workers, such as `8Gi`.
    pub memory: String,
    /// Whether the workers keep that size even if a pod needs more.
    #[serde(default)]
    pub has_fixed_size: bool,
    /// The requests per second to each workload.
    pub rate: u32,
    /// Whether clients keep their connections open between requests.
    #[serde(default)]
    pub keep_alive: bool,
    /// The time from a container's start until it listens.
    pub startup: Range,
    /// The time that a request takes besides its CPU time.
    pub request: Range,
    /// The CPU time of a request.
    pub request_cpu: Duration,
    /// The behaviors at SIGTERM, which the seeds take in turn.
    pub sigterm: Vec<Sigterm>,
    /// The time that the nodes' rules take to follow the endpoints, beyond kube-proxy's own.
    pub delay: Range,
    /// Whether a change deletes the objects that only the old version has. Helm always does.
    #[serde(default = "prunes_by_default")]
    pub prunes: bool,
    /// Whether the findings that only name a missing field get no proposal.
    #[doc(hidden)]
    #[serde(skip)]
    pub skips_fragile_proposals: bool,
    #[doc(hidden)]
    #[serde(skip)]
    pub surroundings: Surroundings,
}

/// What a repository tells of the cluster that one of its units goes into.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Surroundings {
    /// The kind, namespace and name of each object that another unit deploys there.
    pub objects: Vec<[String; 3]>,
    /// The name and the provisioner of each StorageClass. The default one also has an empty name.
    pub storage_classes: Vec<[String; 2]>,
    /// Whether objects that Orrery cannot see are deployed with the unit.
    pub has_unknown_objects: bool,
    /// Whether something that Orrery does not follow edits the unit's objects.
    pub has_unknown_edits: bool,
    /// Whether Argo CD or Flux applies every file of the unit.
    pub is_synced: bool,
    /// Whether the unit is applied without strict field validation.
    pub ignores_unknown_fields: bool,
    /// Whether Flux substitutes the unit's variables.
    pub has_substitutions: bool,
    /// Whether the test fills in the unit's variables.
    pub fills_variables: bool,
    /// The fingerprint of each object that the API server refuses, which the test leaves out.
    pub refused: Vec<u64>,
}

impl Surroundings {
    /// Returns whether another unit deploys an object.
    pub fn has(&self, kind: &str, namespace: &str, name: &str) -> bool {
        self.objects.iter().any(|it| *it == [kind, namespace, name])
    }
}

const fn prunes_by_default() -> bool {
    true
}

impl Options {
    /// The number of workers, unless the options or the input give another.
    pub const WORKERS: u32 = 6;
}

impl Default for Options {
    fn default() -> Self {
        Self {
            disruptions: Disruption::ALL.to_vec(),
            workloads: Vec::new(),
            excluded: Vec::new(),
            accepted: Vec::new(),
            acceptances: Vec::new(),
            proposes: true,
            namespace: "default".to_owned(),
            seeds: 20,
            workers: None,
            zones: 3,
            cpu: "4".to_owned(),
            memory: "8Gi".to_owned(),
            has_fixed_size: false,
            rate: 10,
            keep_alive: false,
            startup: Range::millis(2_000, 20_000),
            request: Range::millis(20, 800),
            request_cpu: Duration::from_millis(1),
            sigterm: Sigterm::ALL.to_vec(),
            delay: Range::millis(100, 2_000),
            prunes: prunes_by_default(),
            skips_fragile_proposals: false,
            surroundings: Surroundings::default(),
        }
    }
}
