//! The network: who serves, who asks, what became of each request, and which rules led it there.
//!
//! It is a grid: a column is a node, a row is a Service, and a pod stands where both meet. One
//! request at a time is drawn in it. It passes the rules of its sender's node, and never "through
//! the Service", for a Service is not a machine.

mod grid;
mod line;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::pod::{OwnerSlot, PodLook};
use super::subject::ObjectId;

pub use grid::{Direction, Place, columns, moved, settled};
pub use line::{SENT, sending};

/// Everything that is drawn.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct NetworkView {
    /// Nodes, in order.
    pub columns: Vec<Column>,
    /// Pods that ask others, by column.
    pub callers: Vec<Cell>,
    /// The Services that people made.
    pub services: Vec<ServiceRow>,
    /// What was asked, the latest first.
    pub requests: Vec<RequestRow>,
    /// The way of the request that is chosen.
    pub way: Option<Way>,
    /// Rules that are read: those that the chosen request met, and those of the node that was
    /// asked for.
    pub rules: Vec<NodeRules>,
}

/// A node, or those for which there is no column left.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Column {
    /// The name of the node; empty for the rest.
    pub name: SmolStr,
    /// How many nodes it stands for.
    pub nodes: usize,
    /// Whether they are ready.
    pub is_ready: bool,
    /// What the rules of the node are worth.
    pub rules: Freshness,
}

/// How old rules are, the newest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Freshness {
    /// They say what the cluster says.
    Same,
    /// They are behind by so much.
    Behind(Duration),
    /// There are none.
    Missing,
}

/// What a Service, or those who ask, have on a node.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Cell {
    /// The pods that are drawn.
    pub pods: Vec<Spot>,
    /// How many there are besides.
    pub more: usize,
}

/// A pod.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Spot {
    /// Which.
    pub pod: ObjectId,
    /// Its name where there is little room: `web-…-m8d2q`.
    pub short: SmolStr,
    /// Its node.
    pub node: SmolStr,
    /// Its address.
    pub ip: SmolStr,
    /// How it is.
    pub look: PodLook,
    /// The colour of its workload.
    pub slot: OwnerSlot,
    /// How many of the last requests to the Service came here.
    pub got: u32,
    /// Whom a policy turned away from it.
    pub refused: Option<SmolStr>,
}

/// A Service.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ServiceRow {
    /// Which.
    pub id: ObjectId,
    /// Where it is reached: `10.96.113.20:80`.
    pub address: SmolStr,
    /// The colour of its pods.
    pub slot: Option<OwnerSlot>,
    /// Its pods, by column.
    pub cells: Vec<Cell>,
    /// Why there are none.
    pub deserted: Option<Deserted>,
    /// Who may ask its pods, by the policies that guard them; everybody if there are none.
    pub guards: Vec<Guard>,
    /// How many requests were sent to it last.
    pub sent: u32,
    /// What a person would type to send it some requests.
    pub line: String,
}

/// Why a Service leads to nobody.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Deserted {
    /// No pod has these labels.
    NoPods(SmolStr),
    /// Those that have them do not run yet.
    Waits,
    /// It selects nothing.
    SelectsNothing,
}

/// A policy that guards pods.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Guard {
    /// Which.
    pub policy: ObjectId,
    /// Whom it lets in: labels, namespaces, addresses. Nobody if there is none, …
    pub lets_in: Vec<SmolStr>,
    /// … but for one that lets in everybody.
    pub is_open: bool,
}

/// Requests that a program sent to the same place, one after another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RequestRow {
    /// The one of them that is told: the last, or the last that failed.
    pub id: u64,
    /// Who asked; empty for the person's own machine.
    pub from: SmolStr,
    /// Whom.
    pub to: SmolStr,
    /// How many there are.
    pub count: usize,
    /// How many of them had no answer, or a bad one.
    pub failed: usize,
    /// What became of the one that is told.
    pub outcome: Outcome,
    /// When that began.
    pub at: Duration,
    /// Whether that is still to come at the instant shown.
    pub is_later: bool,
    /// Whether it is the one that is drawn.
    pub is_chosen: bool,
}

/// What became of a request.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Outcome {
    /// It is on its way.
    UnderWay,
    /// It was answered after so much time.
    Answered(Duration),
    /// It was answered, with this code.
    Refused(u16),
    /// It was not, for this reason, in English and in Korean.
    Failed([SmolStr; 2]),
}

/// The way of a request, by the steps in which it is told.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Way {
    /// The column of the node that sends it; none when the person's own machine does.
    pub from: Option<usize>,
    /// Who sends it: the column, and the place in its cell.
    pub caller: Option<(usize, usize)>,
    /// Where it goes to, as far as that is known.
    pub goal: Option<Goal>,
    /// The address that the rules choose.
    pub picks: SmolStr,
    /// The step in which the name is looked up, …
    pub lookup: Option<usize>,
    /// … in which the rules choose, …
    pub rules: Option<usize>,
    /// … and in which it comes to the pod.
    pub arrival: Option<usize>,
    /// The last step, if it has come to an end.
    pub end: Option<usize>,
    /// Where it was stopped, if it was.
    pub stopped: Option<Station>,
}

/// A place on the way of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Station {
    /// At who sends it.
    Caller,
    /// In the rules of that node.
    Rules,
    /// At the pod to which it goes.
    Goal,
}

/// A pod of a Service, by its places in the view.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Goal {
    /// The Service.
    pub row: usize,
    /// The node.
    pub column: usize,
    /// The pod in its cell.
    pub place: usize,
}

/// The rules of a node, as far as they are about Services that are shown.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct NodeRules {
    /// The node.
    pub node: SmolStr,
    /// Its chains, in the order in which a packet meets them.
    pub chains: Vec<Chain>,
}

/// A chain of rules.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Chain {
    /// Its name.
    pub name: SmolStr,
    /// Its rules.
    pub rules: Vec<Rule>,
}

/// A rule, in few words.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Rule {
    /// For which packets it is.
    pub when: When,
    /// Where it sends them: a Service, or the address of an endpoint.
    pub to: SmolStr,
    /// Whether the chosen request met it.
    pub is_hit: bool,
    /// As it is printed.
    pub printed: SmolStr,
}

/// For which packets a rule is.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum When {
    /// For those to this address and port.
    To(SmolStr, u16),
    /// For one of so many.
    OneIn(u32),
    /// For one of so many that are left.
    OneInOfRest(u32),
    /// For all that are left.
    Rest,
    /// For all.
    Always,
}

impl RequestRow {
    /// Whether the one that is told was answered well.
    pub const fn is_answered(&self) -> bool {
        matches!(self.outcome, Outcome::Answered(_))
    }

    /// How it is drawn.
    pub const fn look(&self) -> PodLook {
        match self.outcome {
            Outcome::UnderWay => PodLook::Waiting,
            Outcome::Answered(_) => PodLook::Ready,
            Outcome::Refused(_) | Outcome::Failed(_) => PodLook::Failed,
        }
    }
}

impl Way {
    /// Whether the pod stands right below the rules that chose it, with nothing in between.
    pub fn is_straight(&self) -> bool {
        let below = |column| Some(Goal { row: 0, column, place: 0 });
        self.from.is_some_and(|from| self.goal == below(from))
    }
}

impl NetworkView {
    /// The rules of a node, if they are read.
    pub fn rules_of(&self, node: &str) -> Option<&NodeRules> {
        self.rules.iter().find(|rules| rules.node == node)
    }
}
