//! English sentences for events and explanations.

use crate::{Lang, counted};
use orrery_view::story::{
    ActivityEvent, Actor, Deciding, Explanation, Fault, StateChange, WakeReason,
};
use orrery_view::subject::Location;

use super::SentenceBuilder;

// long: one match arm per event.
pub(super) fn event(event: &ActivityEvent) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    let by = |actor: &Actor, verb: &str| {
        SentenceBuilder::default().text(&Lang::En.actor(actor)).text(verb)
    };
    match event {
        ActivityEvent::Applied(file) => line.text("You applied ").mono(file),
        ActivityEvent::Wrote(file) => line.text("You saved ").mono(file),
        ActivityEvent::Ran(command) => line.text("You ran ").mono(command),
        ActivityEvent::Fault(fault) => fault_line(fault),
        ActivityEvent::Created(actor, id, desired) => {
            let line = by(actor, " created ").text(&id.kind).text(" ").link(id);
            match desired {
                Some(1) => line.text(" with 1 replica"),
                Some(desired) => line.text(&format!(" with {desired} replicas")),
                None => line,
            }
        }
        ActivityEvent::Updated(actor, id) => {
            by(actor, " updated ").text(&id.kind).text(" ").link(id)
        }
        ActivityEvent::Changed(actor, id, change) => {
            let did = |verb: &str| by(actor, verb).text(&id.kind).text(" ").link(id);
            match change {
                StateChange::NotReady if id.kind == "Node" => did(" marked ").text(" NotReady"),
                StateChange::NotReady => did(" marked ").text(" as not ready"),
                StateChange::Tainted(taint) => did(" tainted ").text(" with ").mono(taint),
                StateChange::Untainted(taint) => {
                    by(actor, " removed the taint ").mono(taint).text(" from Node ").link(id)
                }
                StateChange::Cordoned => did(" cordoned "),
                StateChange::Uncordoned => did(" uncordoned "),
                StateChange::Evicted => did(" evicted "),
                StateChange::Terminating => did(" requested the deletion of "),
            }
        }
        ActivityEvent::Deleted(actor, id) => {
            by(actor, " deleted ").text(&id.kind).text(" ").link(id)
        }
        ActivityEvent::Scaled(actor, id, from, to) => by(actor, " scaled ")
            .text(&id.kind)
            .text(" ")
            .link(id)
            .text(&format!(" from {from} to {to}")),
        ActivityEvent::Committed(index, term) => {
            line.text(&format!("etcd committed entry {index} of term {term}"))
        }
        ActivityEvent::Scheduled(compared, node) => {
            let nodes = if *compared == 1 { "node" } else { "nodes" };
            let compared = format!("The scheduler compared {compared} {nodes} and chose ");
            line.text(&compared).node(node)
        }
        ActivityEvent::NotScheduled(message) => {
            line.text("The scheduler found no feasible node: ").text(message)
        }
        ActivityEvent::Pulling(node, image) => {
            by(&Actor::Kubelet(node.clone()), " started pulling ").mono(image)
        }
        ActivityEvent::Started(node, container) => {
            by(&Actor::Kubelet(node.clone()), " started container ").mono(container)
        }
        ActivityEvent::BecameReady(id) => line.link(id).text(" became ready"),
        ActivityEvent::Sent(from, to, label) => {
            line.message(Lang::En, from, to, label).text(", in flight")
        }
        ActivityEvent::Arrived(from, to, label) => line.message(Lang::En, from, to, label),
        ActivityEvent::Lost(from, to, label) => {
            line.message(Lang::En, from, to, label).text(", lost")
        }
        ActivityEvent::Woke(Location::Part(host, _), reason @ WakeReason::SyncProxyRules) => {
            line.text("kube-proxy on ").node(host).text(" ").text(Lang::En.wake_reason(*reason))
        }
        // One process stands in for all kubelets of a bare cluster.
        ActivityEvent::Woke(_, WakeReason::SeeToNodes) => {
            line.text("The kubelets ").text(Lang::En.wake_reason(WakeReason::SeeToNodes))
        }
        ActivityEvent::Woke(location, reason) => {
            line.location(location).text(" ").text(Lang::En.wake_reason(*reason))
        }
        ActivityEvent::AskedFirst(host, term) => {
            line.node(host).text(" started a PreVote in term ").count(*term)
        }
        ActivityEvent::Campaigned(host, term) => {
            line.node(host).text(" requested votes for term ").count(*term)
        }
        ActivityEvent::BecameLeader(host, term) => {
            line.node(host).text(" became leader in term ").count(*term)
        }
        ActivityEvent::Follows(host, Some(leader), term) => {
            line.node(host).text(" follows ").node(leader).text(" in term ").count(*term)
        }
        ActivityEvent::Follows(host, None, term) => {
            line.node(host).text(" has no leader in term ").count(*term)
        }
        ActivityEvent::Broke(end, peer) => {
            line.location(end).text(" lost its connection to ").location(peer)
        }
        ActivityEvent::Began(location) => line.location(location).text(" started"),
        ActivityEvent::Ended(location) => line.location(location).text(" stopped"),
        ActivityEvent::Powered(host, true) => line.node(host).text(" powered on"),
        ActivityEvent::Powered(host, false) => line.node(host).text(" powered off"),
        ActivityEvent::Did([text, _]) => line.text(text),
        ActivityEvent::Explained(stage, [text, _]) => line.explained(Lang::En, *stage, text),
        ActivityEvent::Said(actor, text) => by(actor, ": ").text(text),
    }
}

// long: one match arm per explanation.
pub(super) fn explanation(explanation: &Explanation) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    match explanation {
        Explanation::Placed(node, of, factor) => {
            let reason = match factor {
                Deciding::Emptiest => "had the most free resources",
                Deciding::Spread => "ran the fewest pods of this workload",
                Deciding::Balance => "had the most balanced CPU and memory requests",
                Deciding::Image => "already had the image",
                Deciding::OnlyOne => "was the only feasible node",
                Deciding::Drawn => "tied for the top score and was picked at random",
            };
            let line = line.text("Scheduled on ").strong(node);
            match factor {
                Deciding::OnlyOne => line.text(&format!(": it {reason}.")),
                _ => line.text(&format!(": of {of} feasible nodes, it {reason}.")),
            }
        }
        Explanation::Unplaced(nodes) => {
            line.strong("Unschedulable").text(&format!(": 0/{nodes} nodes are available."))
        }
        Explanation::Lacking(resource, needs, node, free) => line
            .strong("Unschedulable")
            .text(&format!(": it requests {needs} {}, but ", super::resource_name(resource)))
            .node(node)
            .text(&format!(" has only {free} free.")),
        Explanation::Named(node) => {
            line.text("On ").strong(node).text(" because nodeName was set.")
        }
        Explanation::Because(event) => SentenceBuilder(
            [
                SentenceBuilder::default().text("Cause: ").0,
                self::event(event).0,
                SentenceBuilder::default().text(".").0,
            ]
            .concat(),
        ),
        Explanation::Progress(_, 0) => line.strong("It needs no pods."),
        Explanation::Progress(1.., 1) => line.strong("Its pod is ready."),
        Explanation::Progress(0, 1) => line.strong("Its pod is not ready yet."),
        Explanation::Progress(ready, desired) if ready >= desired => {
            line.strong(&format!("All {desired} pods are ready."))
        }
        Explanation::Progress(ready, desired) => line
            .strong(&format!("{ready} of {desired}"))
            .text(" pods are ready; controllers are working on the rest."),
        Explanation::RollingOut(updated, desired, ready) => {
            line.strong("Its rollout is not finished").text(&format!(
                ". Updated pods: {updated} of {desired}. Ready pods, old and new: {ready}."
            ))
        }
        Explanation::Leads(term, quorum, members) => line
            .text("It is the ")
            .strong("leader")
            .text(&format!(" of term {term}. An election or a commit needs {quorum} of "))
            .text(&counted((*members).into(), "member"))
            .text("."),
        Explanation::Follows(leader, term) => line
            .text("It ")
            .strong("follows")
            .text(" ")
            .node(leader)
            .text(&format!(", the leader of term {term}.")),
        Explanation::HoldsLease(lease) => line
            .text("It is ")
            .strong("active")
            .text(" because it holds the lease ")
            .mono(lease)
            .text("."),
        Explanation::WaitsForLease(holder) => line
            .text("It is on ")
            .strong("standby")
            .text(": ")
            .mono(holder)
            .text(" holds the lease."),
        Explanation::Serving(pods) => {
            line.text("It runs ").strong(&Lang::En.pods_count(*pods as usize)).text(".")
        }
        Explanation::ServingWithSystem(own, system) => line
            .text("It has ")
            .strong(&counted((*own).into(), "pod"))
            .text(&format!(" of yours and {}.", counted((*system).into(), "system pod"))),
        Explanation::StoppedByYou => {
            line.text("It is ").strong("off").text(" because you stopped it.")
        }
    }
}

fn fault_line(fault: &Fault) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    match fault {
        Fault::StopHost(host) => line.text("You stopped ").node(host),
        Fault::StartHost(host) => line.text("You started ").node(host),
        Fault::RestartHost(host) => line.text("You restarted ").node(host),
        Fault::StopPart(location) => line.text("You stopped ").location(location),
        Fault::StartPart(location) => line.text("You started ").location(location),
        Fault::Isolate(host) => line.text("You isolated ").node(host),
        Fault::CutLink(a, b) => link_en(line.text("You cut "), a, b),
        Fault::HealLink(a, b) => link_en(line.text("You reconnected "), a, b),
        Fault::HealAll => line.text("You cleared all faults"),
    }
}

fn link_en(line: SentenceBuilder, a: &str, b: &str) -> SentenceBuilder {
    line.text("the link ").node(a).text(" – ").node(b)
}

pub(super) fn controller(name: &str) -> &str {
    match name {
        "deployment" => "Deployment",
        "replicaset" => "ReplicaSet",
        "replicationcontroller" => "ReplicationController",
        "endpointslice" => "EndpointSlice",
        "endpoints" => "Endpoints",
        "node-lifecycle" => "node lifecycle",
        "taint-eviction" => "taint eviction",
        "garbage-collector" | "generic-garbage-collector" => "garbage collection",
        other => other,
    }
}
