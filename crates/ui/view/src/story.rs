//! Events and explanations as language-neutral data, and the story of a command.
//!
//! Kubernetes' own messages are carried verbatim. Orrery's own sentences are variants here, which
//! `i18n` renders in every language.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::pod::PodDisplayState;
use super::source_line::SourceLine;
use super::subject::{Location, ObjectId, Subject};
use super::walkthrough::Step;
use crate::Bilingual;

/// A request about a story.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StoryAction {
    /// Plays the story of the Apply that was just sent, if that is one of the first.
    PlayFirst,
    /// Opens the story of a command or an incident, at its first step.
    Open(Subject),
    /// Shows a step while this beat runs, or else its last frame, and does not go on from there.
    Show { step: usize, beat: Option<usize> },
    /// Returns to the present, or from a write to the story that it belongs to.
    End,
    /// Ends the story at the moment shown, for the Raft view to go on from there.
    HandToRaft,
}

/// The steps that the time bar goes through.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct StoryView {
    /// A command, an incident, a request, or the script of a narrated lesson.
    pub subject: Subject,
    /// Empty until they are known.
    pub steps: Vec<Step>,
}

/// What has just happened, while time runs on.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Narration {
    /// The command or the incident with which it began.
    pub subject: Subject,
    pub steps: Vec<Step>,
    /// The index of the step that says most, which the caption tells.
    pub key: Option<usize>,
    /// The time of the latest thing that belongs to it.
    pub at: Duration,
}

/// A step that the narrator has made from the records. Its texts are in English and Korean.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StoryStep {
    /// A word or two, for the time bar.
    pub label: Bilingual<SmolStr>,
    /// The caption.
    pub text: Bilingual<Sentence>,
    /// The two lines of the list in Details.
    pub heading: Bilingual<Sentence>,
    pub note: Bilingual<Sentence>,
    /// The objects that the step has changed, the one that it names first.
    pub objects: Vec<ObjectId>,
    pub is_failure: bool,
    /// The short name of the controller that acts in this step.
    pub controller: Option<Bilingual<SmolStr>>,
    /// The node that the scheduler chose in this step.
    pub chosen_node: Option<SmolStr>,
    /// The field of the manifest that matters to the step.
    pub line: Option<SourceLine>,
    /// The workload's pods after the step.
    pub census: Option<Census>,
    /// The revision of the write that the step shows.
    pub revision: Option<u64>,
    /// Whether it needs the masters drawn as machines.
    pub is_of_masters: bool,
    /// The trails of earlier steps that the last frame shows again.
    pub recap: Vec<crate::beat::Beat>,
}

/// The pods of one workload at one moment.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Census {
    pub workload: ObjectId,
    /// The states of a few pods. Those that are not ready come last, and are not left out.
    pub pods: Vec<PodDisplayState>,
    pub ready: u32,
    pub wanted: u32,
}

/// The user or component that performed an action.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Actor {
    /// The user.
    Person,
    /// An etcd member, by its host.
    Etcd(SmolStr),
    /// An apiserver, by its host.
    Apiserver(SmolStr),
    /// The scheduler that holds the lease.
    Scheduler,
    /// A controller by its name in kube-controller-manager: `deployment`, `replicaset`.
    Controller(SmolStr),
    /// A kubelet, by its node; empty for a stand-in.
    Kubelet(SmolStr),
    Balancer,
    /// A client process such as `kubectl`.
    Client(SmolStr),
}

/// An event in the Activity log, a caption or a chain of causes.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ActivityEvent {
    /// The user applied a file.
    Applied(SmolStr),
    /// The user saved a file.
    Wrote(SmolStr),
    /// The user ran a command line.
    Ran(SmolStr),
    /// The user injected or cleared a fault.
    Fault(Fault),
    /// An object was created; for a workload, holds its desired replicas.
    Created(Actor, ObjectId, Option<u32>),
    /// An object was updated.
    Updated(Actor, ObjectId),
    /// An object was deleted.
    Deleted(Actor, ObjectId),
    /// A workload was scaled from one replica count to another.
    Scaled(Actor, ObjectId, u32, u32),
    /// etcd committed an entry that wrote no key: its index and term.
    Committed(u64, u64),
    /// The scheduler chose a node: the number of feasible nodes, and the chosen one.
    Scheduled(u32, SmolStr),
    /// The scheduler found no node; holds its message.
    NotScheduled(SmolStr),
    /// A kubelet is pulling an image: the node and the image.
    Pulling(SmolStr, SmolStr),
    /// A kubelet started a container: the node and the container.
    Started(SmolStr, SmolStr),
    /// A pod became ready.
    BecameReady(ObjectId),
    /// A message was sent: sender, receiver and label.
    Sent(Location, Location, SmolStr),
    /// A message was delivered.
    Arrived(Location, Location, SmolStr),
    /// A message was dropped in transit.
    Lost(Location, Location, SmolStr),
    /// A component's timer fired.
    Woke(Location, WakeReason),
    /// An etcd member started a pre-vote; holds its unchanged term.
    AskedFirst(SmolStr, u64),
    /// An etcd member requested votes in a term.
    Campaigned(SmolStr, u64),
    /// An etcd member became the leader of a term.
    BecameLeader(SmolStr, u64),
    /// An etcd member became a follower: its leader, if known, and the term.
    Follows(SmolStr, Option<SmolStr>, u64),
    /// The first end detected that its connection to the second broke.
    Broke(Location, Location),
    /// A process started.
    Began(Location),
    /// A process exited.
    Ended(Location),
    /// A host was powered on or off.
    Powered(SmolStr, bool),
    /// A component's own message, verbatim.
    Said(Actor, SmolStr),
    /// A user's action that the engine has worded, in English and Korean.
    Did(Bilingual<SmolStr>),
    /// What a step or a state means, in English and Korean, and the stage of a write that it is.
    Explained(Option<WriteStage>, Bilingual<SmolStr>),
    /// A node or a pod was updated in a way that has a name of its own.
    Changed(Actor, ObjectId, StateChange),
}

impl ActivityEvent {
    /// Returns whether the event is about a pod that its sentence does not name.
    pub const fn omits_its_pod(&self) -> bool {
        matches!(
            self,
            Self::Scheduled(..) | Self::NotScheduled(_) | Self::Pulling(..) | Self::Started(..)
        )
    }
}

/// What an update did to a node or a pod.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StateChange {
    /// A node's or a pod's Ready condition is no longer true.
    NotReady,
    /// A node got this taint.
    Tainted(SmolStr),
    /// A node lost this taint.
    Untainted(SmolStr),
    Cordoned,
    Uncordoned,
    /// A pod became the target of a disruption.
    Evicted,
    /// An object got its deletion timestamp.
    Terminating,
}

/// A stage of a write to etcd, in the order in which they are first reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum WriteStage {
    /// A member receives the write, and the leader adds it to its log.
    Proposal,
    /// A follower adds the entry to its log.
    Append,
    /// A member writes the entry to its disk.
    Disk,
    /// The entry reaches the disks of a majority.
    Majority,
    /// A member finds or learns that the entry is committed.
    Commit,
    /// A member applies the entry to its store.
    Apply,
    /// The client gets its response.
    Response,
}

impl WriteStage {
    pub const ALL: [Self; 7] = [
        Self::Proposal,
        Self::Append,
        Self::Disk,
        Self::Majority,
        Self::Commit,
        Self::Apply,
        Self::Response,
    ];
}

/// The purpose of a component's timer. The less obvious variants:
///
/// - etcd: `TakeLeave` shuts down a removed member.
/// - apiserver: `ReachStore` reconnects to etcd, `GiveUpRevision` times out a wait for a revision,
///   and `CheckBasics` ensures that the built-in objects exist.
/// - scheduler: `Decide` ends a scheduling cycle, and `TryPodsAgain` flushes the queues.
/// - controllers: `Elect` runs leader election, `WatchAgain` restarts an informer, and `TakeDue`
///   processes a work queue.
/// - kubelet: `OpenNetwork` marks the pod network ready, `SeeToPod` syncs a pod, and `SeeToNodes`
///   syncs all nodes of a bare cluster.
/// - `Check` is the load balancer's health check, and `GoOn` resumes a terminal command.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum WakeReason {
    Tick,
    Persist,
    Apply,
    TakeLeave,
    ReachStore,
    Retry,
    GiveUpRevision,
    QueueTimeout,
    Bookmark,
    EndWatch,
    Compact,
    WebhookTimeout,
    CheckBasics,
    Elect,
    Decide,
    TryPodsAgain,
    WatchAgain,
    Restart,
    TakeDue,
    RenewLease,
    Register,
    OpenNetwork,
    SeeToPod,
    Stream,
    DeliverResponse,
    SyncProxyRules,
    SeeToNodes,
    Check,
    GoOn,
    SendHeartbeats,
    ElectionTimer,
}

/// A fault that the user can inject or clear.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Fault {
    /// Powers a host off.
    StopHost(SmolStr),
    /// Starts a stopped host.
    StartHost(SmolStr),
    /// Powers a host off and on again.
    RestartHost(SmolStr),
    /// Stops one process.
    StopPart(Location),
    /// Starts a stopped process.
    StartPart(Location),
    /// Disconnects a host from all others.
    Isolate(SmolStr),
    /// Cuts the link between two hosts in both directions.
    CutLink(SmolStr, SmolStr),
    /// Restores the link between two hosts.
    HealLink(SmolStr, SmolStr),
    /// Starts every stopped host and restores every link.
    HealAll,
}

/// The deciding factor in the scheduler's choice of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Deciding {
    /// The most free resources.
    Emptiest,
    /// The fewest pods of the same workload (PodTopologySpread).
    Spread,
    /// The most balanced CPU and memory use (NodeResourcesBalancedAllocation).
    Balance,
    /// The image is already present (ImageLocality).
    Image,
    /// The only feasible node.
    OnlyOne,
    /// A random pick among tied nodes.
    Drawn,
    /// What the pod prefers: node affinity, pod affinity, or no `PreferNoSchedule` taint.
    Preferred,
}

/// The one-sentence explanation on the "Why" tab.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Explanation {
    /// A pod was scheduled: its node, the number of feasible nodes and the deciding factor.
    Placed(SmolStr, u32, Deciding),
    /// A pod is unschedulable; holds the number of nodes tried.
    Unplaced(u32),
    /// A pod is unschedulable for lack of a resource: the resource, the request, the node with the
    /// most of it free, and that free amount.
    Lacking(SmolStr, SmolStr, SmolStr, SmolStr),
    /// A pod's creator set its `nodeName`.
    Named(SmolStr),
    /// An object exists because of this user action.
    Because(Box<ActivityEvent>),
    /// A workload's ready and desired pod counts.
    Progress(u32, u32),
    /// A workload has pods of an older template: its updated, desired and ready pod counts.
    RollingOut(u32, u32, u32),
    /// An etcd member is the leader: its term, the quorum and the number of voters.
    Leads(u64, u8, u8),
    /// An etcd member is a follower: leader and term.
    Follows(SmolStr, u64),
    /// A replica is active because it holds this lease.
    HoldsLease(SmolStr),
    /// A replica is on standby; holds the lease's holder.
    WaitsForLease(SmolStr),
    /// A host is healthy; holds its pod count.
    Serving(u32),
    /// A host is healthy; holds the number of the user's pods, and that of system pods.
    ServingWithSystem(u32, u32),
    /// The user stopped the host.
    StoppedByYou,
}

/// A styled span of a sentence.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TextSpan {
    Text(SmolStr),
    /// A name or program output, in monospace.
    Mono(SmolStr),
    /// The emphasized key phrase.
    Strong(SmolStr),
    /// A name that links to its subject.
    Link(SmolStr, Subject),
    /// Who acts, in the color of a write.
    #[doc(hidden)]
    Actor(SmolStr),
    /// A watch event, in its color.
    #[doc(hidden)]
    Watch(SmolStr),
}

impl TextSpan {
    /// Returns the span's text.
    pub const fn text(&self) -> &SmolStr {
        match self {
            Self::Text(text) | Self::Mono(text) | Self::Strong(text) | Self::Link(text, _) => text,
            Self::Actor(text) | Self::Watch(text) => text,
        }
    }
}

/// A localized sentence, ready to render.
pub type Sentence = Vec<TextSpan>;

/// Returns a sentence as plain text, for tooltips and assistive technology.
pub fn plain(sentence: &[TextSpan]) -> String {
    sentence.iter().map(|span| span.text().as_str()).collect()
}
