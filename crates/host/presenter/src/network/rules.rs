//! Summarizes a node's kube-proxy rules: match, probability and destination.
//!
//! The summary is read from the same rules that packets traverse.
//!
//! Invariant: a rule is marked as matched only if its exact text is in the selected request's
//! trace.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_api::Key;
use orrery_proxy::iptables::{Match, Rule as Written, Table, Target};
use orrery_proxy::{Agent, Rules, nftables};
use orrery_view::network::{Chain, NodeRules, Rule, RuleMatch};
use orrery_view::subject::ObjectId;

/// The entry chain for all Service traffic.
const SERVICES: &str = "KUBE-SERVICES";

/// The rules that the selected request matched on a node.
#[derive(Clone, Copy, Default)]
pub(super) struct MatchedRules<'a> {
    /// The rules, in printed form.
    pub rules: &'a [SmolStr],
    /// The IP of the endpoint that they selected.
    pub endpoint_ip: &'a str,
}

/// Summarizes a node's rules for `services`.
pub(super) fn summarize(
    agent: &Agent,
    services: &[&ObjectId],
    matched: MatchedRules<'_>,
) -> NodeRules {
    let keys = services.iter().map(|id| Key::new(&id.namespace, &id.name));
    let mut chains = match agent.rules_of(&keys.collect::<Vec<_>>()) {
        Rules::Iptables(tables) => from_iptables(&tables.nat, matched),
        Rules::Nftables(table) => from_nftables(&table, matched),
    };
    chains.retain(|chain| !chain.rules.is_empty());
    NodeRules { node: agent.node().name.clone(), chains }
}

/// Summarizes iptables mode: `KUBE-SERVICES` and the `KUBE-SVC-*` chains that select an endpoint.
fn from_iptables(nat: &Table, matched: MatchedRules<'_>) -> Vec<Chain> {
    let rule = |chain: &str, rule: &Written, when, to: SmolStr| {
        let printed = format_smolstr!("-A {chain}{rule}");
        Rule { condition: when, to, is_matched: matched.rules.contains(&printed), text: printed }
    };
    let portals = nat.rules(SERVICES).iter().filter_map(|portal| {
        let port = portal.matches.iter().find_map(|one| match one {
            Match::Header(_, port) => *port,
            _ => None,
        });
        let when = RuleMatch::To(portal.to?.address().to_smolstr(), port?);
        Some(rule(SERVICES, portal, when, service(portal)?))
    });
    let portals = Chain { name: SERVICES.into(), rules: portals.collect() };
    let choices = nat.chains().filter(|(name, _)| name.starts_with("KUBE-SVC-"));
    let choices = choices.map(|(name, rules)| {
        let choices = rules.iter().filter_map(|choice| Some((choice, endpoint(nat, choice)?)));
        let rules = choices
            .enumerate()
            .map(|(at, (choice, to))| rule(name, choice, probability(choice, at == 0), to));
        Chain { name: name.into(), rules: rules.collect() }
    });
    [portals].into_iter().chain(choices).collect()
}

/// Returns the Service name from a rule's comment, such as `default/web:http cluster IP`.
fn service(portal: &Written) -> Option<SmolStr> {
    let comment = portal.matches.iter().find_map(|one| match one {
        Match::Comment(comment) => Some(comment),
        _ => None,
    });
    let (_, name) = comment?.split_once('/')?;
    name.split([':', ' ']).next().map(SmolStr::from)
}

/// Returns the endpoint IP that a rule jumps to, if any.
fn endpoint(nat: &Table, choice: &Written) -> Option<SmolStr> {
    let Target::Chain(next) = &choice.target else { return None };
    nat.rules(next).iter().find_map(|rule| match &rule.target {
        Target::Send(endpoint) => Some(endpoint.ip.to_smolstr()),
        _ => None,
    })
}

/// Returns a rule's match probability among the packets that reach it.
fn probability(choice: &Written, is_first: bool) -> RuleMatch {
    let chances = choice.matches.iter().find_map(|one| match one {
        Match::Chance(chances) => Some(f64::from(1_u32 << 31) / f64::from((*chances).max(1))),
        _ => None,
    });
    match (chances, is_first) {
        (Some(of), true) => RuleMatch::OneIn(of.round() as u32),
        (Some(of), false) => RuleMatch::OneInOfRest(of.round() as u32),
        (None, true) => RuleMatch::Always,
        (None, false) => RuleMatch::Rest,
    }
}

/// Summarizes nftables mode, where one rule selects among all endpoints of a Service.
fn from_nftables(table: &nftables::Table, matched: MatchedRules<'_>) -> Vec<Chain> {
    let text = table.to_string();
    let mut name = SmolStr::default();
    let mut chains = Vec::new();
    for line in text.lines().map(str::trim) {
        if let Some(chain) = line.strip_prefix("chain ") {
            name = chain.trim_end_matches([' ', '{']).into();
        }
        let Some((_, map)) = line.split_once(" map { ").filter(|_| line.contains("dnat ip to"))
        else {
            continue;
        };
        let endpoints = map.trim_end_matches([' ', '}']).split(", ");
        // An element has the form `0 : 10.244.3.8 . 80`.
        let ips = endpoints.map(|endpoint| endpoint.split(' ').nth(2).unwrap_or_default());
        let ips: Vec<&str> = ips.collect();
        let is_matched = matched.rules.iter().any(|hit| hit == line);
        let rules = ips.iter().map(|ip| Rule {
            condition: RuleMatch::OneIn(ips.len() as u32),
            to: (*ip).into(),
            is_matched: is_matched && *ip == matched.endpoint_ip,
            text: line.into(),
        });
        chains.push(Chain { name: name.clone(), rules: rules.collect() });
    }
    chains
}
