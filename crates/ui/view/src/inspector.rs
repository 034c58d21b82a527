//! The Details panel of the selected subject: explanation, summary, YAML and events.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::order;
use super::pod::PodDisplayState;
use super::raft::MessageView;
use super::story::Explanation;
use super::subject::Subject;
use super::walkthrough::Step;
use crate::Bilingual;

/// The scheduler's result for one node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum NodeVerdict {
    /// The node passed every filter; holds its weighted scores, ordered like [`Decision::plugins`].
    Scored(Vec<i64>),
    /// A filter rejected the node; holds the plugin, and its reason with the free resources in
    /// English and Korean.
    Refused(SmolStr, Bilingual<SmolStr>),
}

/// One node in a scheduling decision.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct NodeScore {
    pub node: SmolStr,
    /// Whether the scheduler selected this node.
    pub chosen: bool,
    pub verdict: NodeVerdict,
}

impl NodeScore {
    /// Returns the sum of the scores, or `None` if the node was filtered out.
    pub fn total(&self) -> Option<i64> {
        match &self.verdict {
            NodeVerdict::Scored(scores) => Some(scores.iter().sum()),
            NodeVerdict::Refused(..) => None,
        }
    }
}

/// One scheduling cycle for one pod.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Decision {
    /// The names of the score plugins.
    pub plugins: Vec<SmolStr>,
    /// The nodes evaluated.
    pub nodes: Vec<NodeScore>,
    /// The scheduler's message if no node fit, otherwise empty.
    pub message: SmolStr,
}

impl Decision {
    /// Returns the nodes in display order: the selected one, the rest by score, the rejected ones.
    pub fn ranked(&self) -> Vec<&NodeScore> {
        let mut nodes: Vec<&NodeScore> = self.nodes.iter().collect();
        order::sort_by_key(&mut nodes, |node| {
            let total = node.total();
            (!node.chosen, total.is_none(), -total.unwrap_or(0), node.node.clone())
        });
        nodes
    }
}

/// A value in the summary.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Value {
    /// Untranslated text.
    Text(SmolStr),
    /// A name that links to its subject.
    Link(SmolStr, Subject),
    /// A status with its icon.
    State(PodDisplayState, SmolStr),
    /// A row of chips: labels, taints, ports.
    Chips(Vec<SmolStr>),
}

/// One line of the summary. The key is Kubernetes' field name, untranslated.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Field {
    /// `restartPolicy`, `QoS class`, …
    pub key: SmolStr,
    pub value: Value,
}

/// A group of fields. The title is Kubernetes' term, untranslated.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Section {
    /// `Containers`, `Conditions`, …; empty for the first.
    pub title: SmolStr,
    pub fields: Vec<Field>,
}

/// The work queues and recent activity of a scheduler or controller manager.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ComponentActivity {
    pub queues: Vec<Queue>,
    /// The latest decisions or actions, newest first.
    pub recent: Vec<Field>,
}

/// A work queue.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Queue {
    /// The queue's upstream name.
    pub name: SmolStr,
    /// The number of queued items.
    pub waiting: usize,
    /// The number of items being processed, if known.
    pub in_progress: Option<usize>,
}

/// An Event, or a series of identical ones.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct EventView {
    /// Whether the type is `Warning`.
    pub warning: bool,
    /// `FailedScheduling`, `Pulled`, …
    pub reason: SmolStr,
    pub message: SmolStr,
    /// The reporting component: `default-scheduler`, `kubelet`.
    pub from: SmolStr,
    /// The time of the last occurrence.
    pub at: Duration,
    /// The number of occurrences.
    pub count: u32,
}

/// A stage of the apiserver's request handling.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StageView {
    Authentication,
    Audit,
    Fairness,
    Authorization,
    MutatingAdmission,
    Validation,
    ValidatingAdmission,
    Storage,
}

impl StageView {
    /// All stages, in request order.
    pub const ALL: [Self; 8] = [
        Self::Authentication,
        Self::Audit,
        Self::Fairness,
        Self::Authorization,
        Self::MutatingAdmission,
        Self::Validation,
        Self::ValidatingAdmission,
        Self::Storage,
    ];
}

/// The request that created an object.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct WriteView {
    /// The requesting user.
    pub user: SmolStr,
    /// The admission plugins that mutated the object.
    pub changed_by: Vec<SmolStr>,
    /// The etcd revision of the write.
    pub revision: u64,
}

impl WriteView {
    /// Returns a stage's note on the request; empty if the request simply passed.
    pub fn note(&self, stage: StageView) -> SmolStr {
        match stage {
            StageView::Authentication => self.user.clone(),
            StageView::MutatingAdmission => self.changed_by.join(", ").into(),
            StageView::Storage => self.revision.to_string().into(),
            _ => SmolStr::default(),
        }
    }
}

/// A walkthrough: a command trace or a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct WalkthroughView {
    /// The title in English and Korean.
    pub title: Bilingual<SmolStr>,
    pub steps: Vec<Step>,
}

/// The details of one subject.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct InspectorView {
    pub subject: Subject,
    /// The full name.
    pub title: SmolStr,
    /// The kind: `Pod`, `etcd member`.
    pub kind: SmolStr,
    /// Empty if the subject has no namespace.
    pub namespace: SmolStr,
    /// The status and its icon, if the subject has one.
    pub state: Option<(PodDisplayState, SmolStr)>,
    /// Whether the subject does not exist at the time shown.
    pub gone: bool,
    /// The one-sentence explanation on the "Why" tab, if there is one.
    pub answer: Option<Explanation>,
    /// The scheduling decision, for a pod that has one.
    pub decision: Option<Decision>,
    /// The raftpb fields, for a Raft message.
    pub message: Option<MessageView>,
    /// The queues and recent activity, for a scheduler or controller manager.
    pub activity: Option<ComponentActivity>,
    /// The chain of causes, root cause first.
    pub causes: Vec<Step>,
    /// The steps of a request.
    pub walkthrough: Option<WalkthroughView>,
    /// The request that created the object, while the history still has it.
    pub write: Option<WriteView>,
    pub summary: Vec<Section>,
    /// The output of `kubectl get -o yaml`; empty unless the subject is an API object.
    pub yaml: String,
    /// The subject's Events, newest first.
    pub events: Vec<EventView>,
}

impl InspectorView {
    /// Returns the walkthrough's steps, or else the chain of causes.
    pub fn steps(&self) -> &[Step] {
        self.walkthrough.as_ref().map_or(&self.causes, |walkthrough| &walkthrough.steps)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stages_have_notes() {
        let write = WriteView {
            user: "jane".into(),
            changed_by: vec!["ServiceAccount".into(), "Priority".into()],
            revision: 7,
        };
        let notes: Vec<SmolStr> = StageView::ALL.map(|stage| write.note(stage)).to_vec();
        assert_eq!(notes, ["jane", "", "", "", "ServiceAccount, Priority", "", "", "7"]);
    }

    #[test]
    fn selected_node_ranks_first_and_rejected_nodes_last() {
        let node = |name: &str, chosen, verdict| NodeScore { node: name.into(), chosen, verdict };
        let decision = Decision {
            plugins: vec!["NodeResourcesFit".into()],
            nodes: vec![
                node(
                    "a",
                    false,
                    NodeVerdict::Refused("NodeResourcesFit".into(), Default::default()),
                ),
                node("b", false, NodeVerdict::Scored(vec![10, 20])),
                node("c", false, NodeVerdict::Scored(vec![40])),
                node("d", true, NodeVerdict::Scored(vec![40])),
            ],
            message: SmolStr::default(),
        };
        let order: Vec<&str> = decision.ranked().iter().map(|n| n.node.as_str()).collect();
        assert_eq!(order, ["d", "c", "b", "a"]);
    }
}
