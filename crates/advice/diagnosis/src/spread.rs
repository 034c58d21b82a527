//! How a workload's pods are spread, and when a `DoNotSchedule` constraint stopped holding.
//!
//! The scheduler checks a constraint only for the pod that it places. Invariant: pods are counted
//! as it counts them, and a workload is judged only at rest.

use orrery_api::labels::Selector;
use orrery_api::types::{Pod, TopologySpreadConstraint};
use orrery_api::{Key, Object, Resource, Str, Timestamp, Value};
use orrery_app::Template;
use orrery_scheduler::{node_info::HOSTNAME, plugins::matches_node_affinity};
use orrery_sim::{SharedSort, Time};

use super::{Context, Diagnosis, FileEdit, Remedy, scheduling, shell, texts};

const TEMPLATE_HASH: &str = "pod-template-hash";
/// The number of nodes beyond which the spread is not measured.
const NODES_MAX: usize = 200;

/// The nodes that share a value of the topology key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Domain {
    pub name: Str,
    pub nodes: Vec<Str>,
    pub pods: u32,
}

pub struct Spread<'a> {
    pub domains: Vec<Domain>,
    /// The constraint that is measured, with its index. Without one, each node is a domain.
    pub constraint: Option<(usize, TopologySpreadConstraint)>,
    /// The workload's pods that have a node and are not ending.
    pub pods: Vec<&'a Object>,
    /// Whether all wanted pods are there, from the present template, and no others.
    pub is_at_rest: bool,
    selector: Selector,
}

/// How a constraint came to be broken.
pub struct Breach {
    /// When the pod left whose going broke it.
    pub at: Time,
    /// Whether that pod was one of an earlier template.
    pub was_old: bool,
    /// Each domain's present and earlier pods, just after the last pod was placed.
    pub at_last_placement: Option<Vec<[u32; 2]>>,
}

fn counted(object: &Object) -> Option<&Pod> {
    let pod = object.get::<Pod>()?;
    (pod.is_assigned() && !pod.is_terminal() && !object.meta().is_deleting()).then_some(pod)
}

/// Says that a workload's constraints are not checked, if the cluster is too large for that.
pub(crate) fn unmeasured(ctx: Context<'_>, workload: &Object) -> Option<String> {
    let has_constraints = !Template::of(workload)?.spec.topology_spread_constraints.is_empty();
    let is_large = ctx.cluster.topology().workers().count() > NODES_MAX;
    (has_constraints && is_large).then(|| ctx.format(texts::spread_unmeasured(NODES_MAX)))
}

/// Measures the constraint that is broken, or else the first; `None` if the workload has no pods.
pub fn measure<'a>(ctx: Context<'a>, workload: &Object) -> Option<Spread<'a>> {
    let template = Template::of(workload).filter(|_| workload.resource() != Resource::PODS)?;
    if ctx.cluster.topology().workers().count() > NODES_MAX {
        return None;
    }
    let all = ctx.list(Resource::PODS, workload.namespace());
    let own =
        all.filter(|it| !it.meta().is_deleting() && ctx.top_owner(it).uid() == workload.uid());
    let own: Vec<&Object> = own.collect();
    let pods: Vec<&Object> = own.iter().copied().filter(|it| counted(it).is_some()).collect();
    let newest = pods.iter().max_by_key(|it| it.meta().creation_timestamp)?;
    let value = workload.to_value();
    let status = value.at("status");
    let is_all = |field: &str| status.at(field).as_int().is_none_or(|it| it == pods.len() as i64);
    let is_at_rest = own.len() == pods.len()
        && status.at("observedGeneration").as_int() >= Some(workload.meta().generation)
        && template.replicas().is_none_or(|it| it == pods.len() as i64)
        && ["updatedReplicas", "readyReplicas"].into_iter().all(is_all);
    let of = |constraint: Option<(usize, TopologySpreadConstraint)>| {
        let selector =
            constraint.as_ref().map_or_else(Selector::nothing, |it| selector(&it.1, newest));
        let domains = domains(ctx, &template, constraint.as_ref().map(|it| &it.1), &pods);
        let mut spread = Spread { domains, constraint, pods: pods.clone(), is_at_rest, selector };
        for pod in ctx.list(Resource::PODS, workload.namespace()) {
            if let Some(at) = spread.domain_of(pod) {
                spread.domains[at].pods += 1;
            }
        }
        spread
    };
    let constraints = template.spec.topology_spread_constraints.iter().cloned().enumerate();
    let measured = constraints.map(|it| of(Some(it))).filter(|it| !it.domains.is_empty());
    Some(measured.min_by_key(|it| !it.is_broken()).unwrap_or_else(|| of(None)))
}

/// Returns a constraint's selector with its `matchLabelKeys`, as they apply to a pod.
fn selector(constraint: &TopologySpreadConstraint, pod: &Object) -> Selector {
    let Some(mut selector) = constraint.label_selector.clone() else { return Selector::nothing() };
    let keyed =
        pod.meta().labels.iter().filter(|(key, _)| constraint.match_label_keys.contains(key));
    let labels = selector.match_labels.iter().chain(keyed);
    selector.match_labels = labels.map(|(key, value)| (key.clone(), value.clone())).collect();
    Selector::from(Some(&selector))
}

fn domains(
    ctx: Context<'_>,
    template: &Template<'_>,
    constraint: Option<&TopologySpreadConstraint>,
    pods: &[&Object],
) -> Vec<Domain> {
    let key = constraint.map_or(HOSTNAME, |it| &it.topology_key);
    let hard = constraint.filter(|it| it.when_unsatisfiable == "DoNotSchedule");
    let honors_affinity =
        hard.is_none_or(|it| it.node_affinity_policy.as_deref() != Some("Ignore"));
    let honors_taints = hard.is_none_or(|it| it.node_taints_policy.as_deref() == Some("Honor"));
    let mut domains: Vec<Domain> = Vec::new();
    for node in ctx.list(Resource::NODES, "") {
        let Some(name) = node.meta().label(key) else { continue };
        let is_tolerated = scheduling::repelling_taint(node, &template.spec).is_none();
        let is_eligible = (is_tolerated || !honors_taints)
            && (!honors_affinity
                || matches_node_affinity(&template.spec, node.name(), &node.meta().labels));
        // Where nothing is judged, the picture shows every pod.
        let has_pod =
            || pods.iter().filter_map(|it| counted(it)).any(|it| it.spec.node_name == node.name());
        if !is_eligible && (hard.is_some() || !has_pod()) {
            continue;
        }
        match domains.iter_mut().find(|it| it.name == name) {
            Some(known) => known.nodes.push(node.name().into()),
            None => {
                domains.push(Domain { name: name.into(), nodes: vec![node.name().into()], pods: 0 })
            }
        }
    }
    domains.shared_sort_by_key(|it| (it.name.len(), it.name.clone()));
    domains
}

impl Spread<'_> {
    /// Returns the index of the domain in which a pod counts.
    fn domain_of(&self, object: &Object) -> Option<usize> {
        let is_own = || self.pods.iter().any(|it| it.uid() == object.uid());
        let is_selected = match self.constraint {
            Some(_) => self.selector.matches(&object.meta().labels),
            None => is_own(),
        };
        let node = &counted(object).filter(|_| is_selected)?.spec.node_name;
        self.domains.iter().position(|it| it.nodes.contains(node))
    }

    pub fn counts(&self) -> Vec<u32> {
        self.domains.iter().map(|it| it.pods).collect()
    }

    /// Returns the difference between two domains that the constraint allows, or else 1.
    pub fn max_skew(&self) -> u32 {
        self.constraint.as_ref().map_or(1, |it| it.1.max_skew.max(1).cast_unsigned())
    }

    /// Returns whether two of these counts differ by more than [`Self::max_skew`].
    pub fn is_uneven(&self, counts: &[u32]) -> bool {
        let range = counts.iter().max().zip(counts.iter().min());
        range.is_some_and(|(most, fewest)| most - fewest > self.max_skew())
    }

    pub fn is_broken(&self) -> bool {
        let is_hard =
            self.constraint.as_ref().is_some_and(|it| it.1.when_unsatisfiable == "DoNotSchedule");
        is_hard && self.is_at_rest && self.is_uneven(&self.counts())
    }

    /// Undoes the pods' writes until the constraint holds. Returns `None` if no pod's going broke
    /// it, or etcd has compacted that write.
    pub fn breach(&self, ctx: Context<'_>) -> Option<Breach> {
        let newest = self.pods.iter().max_by_key(|it| it.meta().creation_timestamp)?;
        let is_old =
            |pod: &Object| pod.meta().label(TEMPLATE_HASH) != newest.meta().label(TEMPLATE_HASH);
        let store = ctx.cluster.store()?;
        let prefix = orrery_apiserver::key_of(Resource::PODS, &Key::new(newest.namespace(), ""));
        let events = store.since(store.compacted()).ok()?.flat_map(|it| it.iter());
        let events: Vec<_> = events.filter(|it| it.key().starts_with(prefix.as_str())).collect();
        let mut counts: Vec<[u32; 2]> = self.domains.iter().map(|it| [it.pods, 0]).collect();
        let mut left: Option<(Time, bool)> = None;
        let mut at_last_placement: Option<Vec<[u32; 2]>> = None;
        for event in events.into_iter().rev() {
            let [before, after] = [&event.before, &event.now].map(|it| it.as_ref()?.value.object());
            let [from, to] = [before, after].map(|it| Some((self.domain_of(it?)?, is_old(it?))));
            match (from, to) {
                (None, Some((at, old))) => {
                    at_last_placement.get_or_insert_with(|| counts.clone());
                    let count = &mut counts[at][usize::from(old)];
                    *count = count.saturating_sub(1);
                }
                (Some((at, old)), None) => counts[at][usize::from(old)] += 1,
                _ => continue,
            }
            let totals: Vec<u32> = counts.iter().map(|it| it[0] + it[1]).collect();
            if left.is_none() && !self.is_uneven(&totals) {
                left = Some((leaving_time(after?)?, from?.1));
            }
            if left.is_some() && at_last_placement.is_some() {
                break;
            }
        }
        left.map(|(at, was_old)| Breach { at, was_old, at_last_placement })
    }
}

/// Returns when a pod was asked to end.
fn leaving_time(pod: &Object) -> Option<Time> {
    let grace = pod.meta().deletion_grace_period_seconds.unwrap_or(0);
    Some(Timestamp(pod.meta().deletion_timestamp?.0 - grace).time())
}

/// Returns the counts as `3-2-1`, the highest first.
fn ranked(mut counts: Vec<u32>) -> String {
    counts.shared_sort_by_key(|it| std::cmp::Reverse(*it));
    counts.iter().map(u32::to_string).collect::<Vec<String>>().join("-")
}

/// Diagnoses a workload whose pods no longer meet one of its constraints.
pub fn diagnose(ctx: Context<'_>, workload: &Object) -> Option<Diagnosis> {
    Template::of(workload).filter(|it| !it.spec.topology_spread_constraints.is_empty())?;
    let spread = measure(ctx, workload).filter(Spread::is_broken)?;
    let counts = ranked(spread.counts());
    let name = workload.name();
    let breach = spread.breach(ctx);
    let mut found = ctx.diagnosis(match &breach {
        Some(Breach { was_old: true, .. }) => {
            texts::skew_of_rollout(name, &counts, spread.max_skew())
        }
        Some(_) => texts::skew_of_removal(name, &counts, spread.max_skew()),
        None => texts::skew(name, &counts, spread.max_skew()),
    });
    if let Some(breach) = breach {
        let seconds = breach.at.since(ctx.cluster.config().start).as_secs();
        found.effect =
            ctx.format(texts::broke_at(&format!("{}:{:02}", seconds / 60, seconds % 60)));
    }
    found.origin = Some(super::ObjectRef::of(workload));
    Some(found.remedy(remedy(ctx, workload, &spread)))
}

/// Returns the change that places a Deployment's pods anew, and counts only the new ones.
pub fn remedy(
    ctx: Context<'_>,
    workload: &Object,
    spread: &Spread<'_>,
) -> Option<(String, Remedy)> {
    let (index, constraint) = spread.constraint.as_ref()?;
    if workload.resource() != Resource::DEPLOYMENTS {
        return None;
    }
    let mut keys: Vec<Value> =
        constraint.match_label_keys.iter().map(|it| it.as_str().into()).collect();
    if keys.contains(&TEMPLATE_HASH.into()) {
        return ctx.run(texts::PLACE_AGAIN, shell::kubectl("rollout restart", workload, ""));
    }
    keys.push(TEMPLATE_HASH.into());
    let path = format!("spec.template.spec.topologySpreadConstraints[{index}].matchLabelKeys");
    let line = shell::patch_fields(workload, "add", vec![(path.clone(), keys.clone().into())]);
    let edit = FileEdit::set(workload, path, &keys.into());
    ctx.offer(texts::ADD_MATCH_LABEL_KEYS, edit.remedy(line))
}
