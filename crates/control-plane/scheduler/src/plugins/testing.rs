//! Plugin test helpers: run one plugin for one pod on a few nodes.

use crate::cache::Cache;
use crate::framework::{Plugin, PreFiltered, Status};
use crate::node_info::NodeInfo;
use crate::testing::{cache, plain_node, pod, with_ctx};
use orrery_api::Typed;
use orrery_api::types::{Node, Pod};

/// The expected raw and normalized scores; `None` if the plugin is skipped.
pub(crate) type ExpectedScores<'a> = Option<(&'a [i64], &'a [i64])>;

/// Builds a pod assigned to `node`, with extra `spec` fields.
pub(crate) fn bound(name: &str, node: &str, spec: &str) -> Typed<Pod> {
    pod(&format!("{{metadata: {{name: {name}}}, spec: {{nodeName: {node}, {spec}}}}}"))
}

/// Checks the filter result on one node `n`. `pod` and `node` are spec fields.
pub(crate) fn filter(plugin: &dyn Plugin, pod: &str, node: &str, expected: Option<&str>) {
    let cache = cache(&[spec_node("n", node)], &[]);
    check_filter(plugin, &pending(pod), &cache, &[expected]);
}

/// Checks the filter results on plain nodes that run `pods`. `pod` is spec fields.
pub(crate) fn filter_among(
    plugin: &dyn Plugin,
    pod: &str,
    nodes: &[&str],
    pods: &[Typed<Pod>],
    expected: &[Option<&str>],
) -> Vec<Option<Status>> {
    let nodes: Vec<_> = nodes.iter().map(|name| plain_node(name, "")).collect();
    check_filter(plugin, &pending(pod), &cache(&nodes, pods), expected)
}

/// Checks the filter results for `pod` on the nodes of `cache`, in order.
pub(crate) fn check_filter(
    plugin: &dyn Plugin,
    pod: &Typed<Pod>,
    cache: &Cache,
    expected: &[Option<&str>],
) -> Vec<Option<Status>> {
    let statuses: Vec<Option<Status>> = with_ctx(pod, cache, |ctx| {
        let filter = match plugin.as_pre_filter().expect("a PreFilter plugin").pre_filter(ctx) {
            PreFiltered::Skip => return vec![None; cache.len()],
            PreFiltered::Refused(status) => return vec![Some(status); cache.len()],
            PreFiltered::Filter(filter) | PreFiltered::Only(filter, _) => filter,
        };
        cache.iter().map(|node| filter.filter(node).err()).collect()
    });
    let messages: Vec<_> = statuses.iter().map(|s| s.as_ref().map(Status::message)).collect();
    let messages: Vec<_> = messages.iter().map(|message| message.as_deref()).collect();
    assert_eq!(messages, expected, "{:?}", pod.spec);
    statuses
}

/// Checks the scores on nodes `n0`, `n1` and so on. `pod` and `nodes` are spec fields.
pub(crate) fn score(plugin: &dyn Plugin, pod: &str, nodes: &[&str], expected: ExpectedScores<'_>) {
    let named = nodes.iter().enumerate();
    let nodes: Vec<_> = named.map(|(at, node)| spec_node(&format!("n{at}"), node)).collect();
    check_score(plugin, &pending(pod), &cache(&nodes, &[]), expected);
}

/// Checks the scores on plain nodes that run `pods`. `pod` is spec fields.
pub(crate) fn score_among(
    plugin: &dyn Plugin,
    pod: &str,
    nodes: &[&str],
    pods: &[Typed<Pod>],
    expected: ExpectedScores<'_>,
) {
    let nodes: Vec<_> = nodes.iter().map(|name| plain_node(name, "")).collect();
    check_score(plugin, &pending(pod), &cache(&nodes, pods), expected);
}

/// Checks the scores for `pod` on the nodes of `cache`, in order.
pub(crate) fn check_score(
    plugin: &dyn Plugin,
    pod: &Typed<Pod>,
    cache: &Cache,
    expected: ExpectedScores<'_>,
) {
    let nodes: Vec<&NodeInfo> = cache.iter().collect();
    let scores = with_ctx(pod, cache, |ctx| {
        let score = plugin.as_pre_score().expect("a PreScore plugin").pre_score(ctx, &nodes)?;
        let raw: Vec<_> = nodes.iter().map(|node| score.score(node)).collect();
        let mut normalized = raw.clone();
        score.normalize(&nodes, &mut normalized);
        Some((raw, normalized))
    });
    let scores = scores.as_ref().map(|(raw, normalized)| (raw.as_slice(), normalized.as_slice()));
    assert_eq!(scores, expected, "{:?}", pod.spec);
}

fn pending(spec: &str) -> Typed<Pod> {
    pod(&format!("{{metadata: {{name: p}}, spec: {{{spec}}}}}"))
}

/// Builds a node with the given spec fields.
fn spec_node(name: &str, spec: &str) -> Typed<Node> {
    let node = crate::testing::node(&format!("{{spec: {{{spec}}}}}"));
    node.with_meta(|meta| meta.name = name.into())
}
