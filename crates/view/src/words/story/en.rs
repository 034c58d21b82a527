//! English sentences for events and explanations.

use crate::story::{Actor, Answer, Deciding, Deed, Errand, Fault};
use crate::subject::Place;
use crate::words::Lang;

use super::Line;

// long: one match arm per event.
pub(super) fn deed(deed: &Deed) -> Line {
    let line = Line::default();
    let by = |actor: &Actor, verb: &str| Line::default().text(&Lang::En.actor(actor)).text(verb);
    match deed {
        Deed::Applied(file) => line.text("You applied ").mono(file),
        Deed::Wrote(file) => line.text("You saved ").mono(file),
        Deed::Ran(command) => line.text("You ran ").mono(command),
        Deed::Fault(fault) => fault_line(fault),
        Deed::Created(actor, id, wanted) => {
            let line = by(actor, " created ").text(&id.kind).text(" ").link(id);
            match wanted {
                Some(1) => line.text(" with 1 replica"),
                Some(wanted) => line.text(&format!(" with {wanted} replicas")),
                None => line,
            }
        }
        Deed::Updated(actor, id) => by(actor, " updated ").text(&id.kind).text(" ").link(id),
        Deed::Deleted(actor, id) => by(actor, " deleted ").text(&id.kind).text(" ").link(id),
        Deed::Scaled(actor, id, from, to) => {
            by(actor, " scaled ").link(id).text(&format!(" from {from} to {to}"))
        }
        Deed::Committed(index, term) => {
            line.text(&format!("etcd committed entry {index} of term {term}"))
        }
        Deed::Scheduled(compared, node) => {
            let nodes = if *compared == 1 { "node" } else { "nodes" };
            let compared = format!("The scheduler compared {compared} {nodes} and chose ");
            line.text(&compared).node(node)
        }
        Deed::NotScheduled(message) => {
            line.text("The scheduler found no feasible node: ").text(message)
        }
        Deed::Pulling(node, image) => {
            by(&Actor::Kubelet(node.clone()), " started pulling ").mono(image)
        }
        Deed::Started(node, container) => {
            by(&Actor::Kubelet(node.clone()), " started container ").mono(container)
        }
        Deed::BecameReady(id) => line.link(id).text(" became ready"),
        Deed::Sent(from, to, label) => line.message(Lang::En, from, to, label).text(", in flight"),
        Deed::Arrived(from, to, label) => line.message(Lang::En, from, to, label),
        Deed::Lost(from, to, label) => line.message(Lang::En, from, to, label).text(", lost"),
        Deed::Woke(Place::Part(host, _), errand @ Errand::WriteRules) => {
            line.text("kube-proxy on ").node(host).text(" ").text(Lang::En.errand(*errand))
        }
        // One process stands in for all kubelets of a bare cluster.
        Deed::Woke(_, Errand::SeeToNodes) => {
            line.text("The kubelets ").text(Lang::En.errand(Errand::SeeToNodes))
        }
        Deed::Woke(place, errand) => line.place(place).text(" ").text(Lang::En.errand(*errand)),
        Deed::AskedFirst(host, term) => {
            line.node(host).text(" started a PreVote in term ").count(*term)
        }
        Deed::Campaigned(host, term) => {
            line.node(host).text(" requested votes for term ").count(*term)
        }
        Deed::BecameLeader(host, term) => {
            line.node(host).text(" became leader in term ").count(*term)
        }
        Deed::Follows(host, Some(leader), term) => {
            line.node(host).text(" follows ").node(leader).text(" in term ").count(*term)
        }
        Deed::Follows(host, None, term) => {
            line.node(host).text(" has no leader in term ").count(*term)
        }
        Deed::Broke(end, peer) => line.place(end).text(" lost its connection to ").place(peer),
        Deed::Began(place) => line.place(place).text(" started"),
        Deed::Ended(place) => line.place(place).text(" stopped"),
        Deed::Powered(host, true) => line.node(host).text(" powered on"),
        Deed::Powered(host, false) => line.node(host).text(" powered off"),
        Deed::Said(actor, text) => by(actor, ": ").text(text),
    }
}

// long: one match arm per explanation.
pub(super) fn answer(answer: &Answer) -> Line {
    let line = Line::default();
    match answer {
        Answer::Placed(node, of, why) => {
            let reason = match why {
                Deciding::Emptiest => "had the most free resources",
                Deciding::Spread => "ran the fewest pods of this workload",
                Deciding::Balance => "had the most balanced CPU and memory requests",
                Deciding::Image => "already had the image",
                Deciding::OnlyOne => "was the only feasible node",
                Deciding::Drawn => "tied for the top score and was picked at random",
            };
            let line = line.text("Scheduled on ").strong(node);
            match why {
                Deciding::OnlyOne => line.text(&format!(": it {reason}.")),
                _ => line.text(&format!(": of {of} feasible nodes, it {reason}.")),
            }
        }
        Answer::Unplaced(nodes) => {
            line.strong("Unschedulable").text(&format!(": 0/{nodes} nodes are available."))
        }
        Answer::Lacking(resource, needs, node, free) => line
            .strong("Unschedulable")
            .text(&format!(": it requests {needs} {}, but ", super::resource_name(resource)))
            .node(node)
            .text(&format!(" has only {free} free.")),
        Answer::Named(node) => line.text("On ").strong(node).text(" because nodeName was set."),
        Answer::Because(deed) => Line(
            [Line::default().text("Cause: ").0, self::deed(deed).0, Line::default().text(".").0]
                .concat(),
        ),
        Answer::Progress(_, 0) => line.strong("It needs no pods."),
        Answer::Progress(1.., 1) => line.strong("Its pod is ready."),
        Answer::Progress(ready, wanted) if ready >= wanted => {
            line.strong(&format!("All {wanted} pods are ready."))
        }
        Answer::Progress(ready, wanted) => line
            .strong(&format!("{ready} of {wanted}"))
            .text(" pods are ready; controllers are working on the rest."),
        Answer::Leads(term, votes, members) => line
            .text("It is the ")
            .strong("leader")
            .text(&format!(" of term {term}: {votes} of {members} members voted for it.")),
        Answer::Follows(leader, term) => line
            .text("It ")
            .strong("follows")
            .text(" ")
            .node(leader)
            .text(&format!(", the leader of term {term}.")),
        Answer::HoldsLease(lease) => line
            .text("It is ")
            .strong("active")
            .text(" because it holds the lease ")
            .mono(lease)
            .text("."),
        Answer::WaitsForLease(holder) => line
            .text("It is on ")
            .strong("standby")
            .text(": ")
            .mono(holder)
            .text(" holds the lease."),
        Answer::Serving(pods) => {
            line.text("It runs ").strong(&Lang::En.pods_count(*pods as usize)).text(".")
        }
        Answer::StoppedByYou => line.text("It is ").strong("off").text(" because you stopped it."),
    }
}

fn fault_line(fault: &Fault) -> Line {
    let line = Line::default();
    match fault {
        Fault::StopHost(host) => line.text("You stopped ").node(host),
        Fault::StartHost(host) => line.text("You started ").node(host),
        Fault::RestartHost(host) => line.text("You restarted ").node(host),
        Fault::StopPart(place) => line.text("You stopped ").place(place),
        Fault::StartPart(place) => line.text("You started ").place(place),
        Fault::Isolate(host) => line.text("You isolated ").node(host),
        Fault::CutLink(a, b) => link_en(line.text("You cut "), a, b),
        Fault::HealLink(a, b) => link_en(line.text("You reconnected "), a, b),
        Fault::HealAll => line.text("You cleared all faults"),
    }
}

fn link_en(line: Line, a: &str, b: &str) -> Line {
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
