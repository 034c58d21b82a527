//! Decides whether the NetworkPolicies that refused the test's client admit the real ones.
//!
//! The input does not have those clients, so a rule counts if it may describe them.

use super::ports::{self, Demand, Port};
use super::{Fault, TestedWorkload};
use crate::cause::Cause;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Value};
use orrery_finding_texts::stress::at_rest as texts;
use orrery_images::conventions::{Convention, INGRESS_PEERS, MONITORING_PEERS};
use orrery_load::input::{Item, Route};
use orrery_load::words::in_each;
use orrery_report::Severity;
use orrery_rules::references::{has_field, has_text};

/// Returns whether a label that a peer selects has one of the words, in its key or its value.
fn names(peer: &Value, words: Convention) -> bool {
    has_field(peer, &|key, _| words.is_in(key)) || has_text(peer, &|text| words.is_in(text))
}

fn rules(policy: &Item) -> &[Value] {
    policy.spec().at("ingress").items()
}

impl TestedWorkload {
    /// Adds a fault if the policies that isolate the pods shut out whoever calls a port.
    pub(super) fn check_policies(&mut self, port: &Port, isolating: &[Key]) {
        let input = self.input.clone();
        let policies: Vec<&Item> =
            isolating.iter().filter_map(|it| input.item(Resource::NETWORKPOLICIES, it)).collect();
        let Some(blamed) = policies.iter().max_by_key(|it| rules(it).len()) else { return };
        let all = || policies.iter().flat_map(|it| rules(it));
        let is_open = |port: &Port| all().any(|it| self.covers(it, port) && self.admits(it, port));
        let mistaken = policies.iter().find_map(|it| Some((it, self.mistaken_port(it, port)?)));
        let is_needed = match port.demand {
            Demand::Routed => true,
            // Its callers are tested themselves.
            Demand::Called => false,
            _ if port.is_headless => false,
            _ if mistaken.is_some() => true,
            // A port beside an equally important one may be closed on purpose.
            _ => self
                .ports
                .iter()
                .all(|it| it.demand > port.demand || it.demand == port.demand && !is_open(it)),
        };
        let label = port.label();
        if is_open(port) && port.demand != Demand::Called {
            return self.add_gap(texts::clients_assumed(&label));
        }
        if !is_needed {
            return;
        }
        let target = port.target.unwrap_or(0);
        if let Some((policy, field)) = mistaken {
            let evidence = texts::policy_port(policy.name(), &label, target);
            let fault = Fault::new(Cause::PolicyBlocks, &policy.place, &field, evidence);
            return self.add_fault(Fault { correction: Some(i64::from(target).into()), ..fault });
        }
        let name = blamed.name();
        let evidence = match port.routes(&input).next() {
            _ if !all().any(|it| self.covers(it, port)) => {
                texts::policy_closed(name, &label, target)
            }
            Some(route) => texts::policy_no_controller(name, &label, &route.label()),
            None => texts::policy_no_users(name, &label),
        };
        let mut fault = Fault::new(Cause::PolicyBlocks, &blamed.place, "spec.ingress", evidence);
        let is_default =
            |it: &&Item| rules(it).is_empty() || it.spec().at("podSelector").is_empty();
        // Without a default deny, the policies may only add to those of a platform's team.
        if !policies.iter().any(is_default) {
            fault.severity = Severity::Warning;
            fault.evidence = in_each(|lang| {
                format!("{} {}", fault.evidence[lang], texts::POLICIES_ADD_UP[lang])
            });
        }
        self.add_fault(fault);
    }

    /// Returns the field in which a policy names the Service's port, which the pods do not have.
    fn mistaken_port(&self, policy: &Item, port: &Port) -> Option<String> {
        let number = port.value.at("port");
        if port.target == Some(port.number()) || ports::has_port(self.workload(), number) {
            return None;
        }
        let mut closed = rules(policy).iter().enumerate().filter(|it| !self.covers(it.1, port));
        closed.find_map(|(at, rule)| {
            let index = rule.at("ports").items().iter().position(|it| it.at("port") == number)?;
            Some(format!("spec.ingress[{at}].ports[{index}].port"))
        })
    }

    /// Returns whether a rule applies to the pod's port behind a Service's.
    fn covers(&self, rule: &Value, port: &Port) -> bool {
        let target = i64::from(port.target.unwrap_or(0));
        let includes = |it: &Value| match ports::number_in(self.workload(), it.at("port")) {
            _ if it.at("port").is_null() => true,
            Some(first) => (first..=it.at("endPort").as_int().unwrap_or(first)).contains(&target),
            None => false,
        };
        let allowed = rule.at("ports").items();
        allowed.is_empty() || allowed.iter().any(|it| ports::is_tcp(it) && includes(it))
    }

    /// Returns whether a rule may describe whoever calls a port.
    fn admits(&self, rule: &Value, port: &Port) -> bool {
        let peers = rule.at("from").items();
        let may_call = |peer: &Value| match port.routes(&self.input).next() {
            _ if !peer.at("ipBlock").is_null() => true,
            Some(route) => self.may_be_controller(peer, route),
            None => port.demand != Demand::Exposed,
        };
        peers.is_empty() || peers.iter().any(may_call)
    }

    fn may_be_controller(&self, peer: &Value, route: &Route) -> bool {
        let own = self.workload().namespace();
        let namespaces = peer.at("namespaceSelector");
        if !namespaces.is_null()
            && namespaces.at("matchLabels").at("kubernetes.io/metadata.name").text() != own
        {
            return names(peer, INGRESS_PEERS) || !names(peer, MONITORING_PEERS);
        }
        // The peer is in the workload's namespace, as the proxies of a Gateway there can be.
        let is_beside =
            |it: &Value| it.at("namespace").as_str().unwrap_or(route.key.namespace()) == own;
        let pods = Selector::from(&LabelSelector::load(peer.at("podSelector")));
        let is_controller = |it: &Item| {
            it.namespace() == own
                && pods.matches(&it.pod_labels())
                && it.containers().iter().any(|it| INGRESS_PEERS.is_in(it.at("image").text()))
        };
        own == "kube-system"
            || INGRESS_PEERS.is_in(own)
            || route.parents().iter().any(is_beside)
            || self.input.items.iter().any(is_controller)
    }
}
