//! Goals on steady traffic, which read the figures of `traffic report -o json`.

use super::super::ScriptError;
use super::super::tokens::Tokens;
use orrery_cluster::Cluster;
use orrery_cluster::steady::Cause;

const FIGURES: [&str; 9] = [
    "requests",
    "answered",
    "failed",
    "degraded",
    "longestOutageMs",
    "latencyMs.p50",
    "latencyMs.p90",
    "latencyMs.p99",
    "latencyMs.max",
];

/// A condition on one figure of the report.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct TrafficFilter {
    figure: String,
    /// How the figure must compare with the number; `None` in a question.
    wanted: Option<(std::cmp::Ordering, u32)>,
}

impl TrafficFilter {
    /// Parses what follows `traffic`.
    pub(super) fn parse(tokens: &mut Tokens<'_>) -> Result<Self, ScriptError> {
        let figure = tokens.require("a figure of the traffic report, such as failed,")?;
        let cause = figure.text.strip_prefix("causes.");
        if !FIGURES.contains(&figure.text) && Cause::ALL.iter().all(|it| Some(it.1) != cause) {
            return Err(figure.error(format!("use {} or causes.NAME", FIGURES.join(", "))));
        }
        let relation = tokens.require("is, below or above")?;
        let ordering = match relation.text {
            "below" => std::cmp::Ordering::Less,
            "is" => std::cmp::Ordering::Equal,
            "above" => std::cmp::Ordering::Greater,
            _ => return Err(relation.error("a figure must be followed by is, below or above")),
        };
        let number = tokens.require("a number")?;
        let wanted = if number.text == "?" { None } else { Some((ordering, number.number()?)) };
        Ok(Self { figure: figure.text.to_owned(), wanted })
    }

    /// Returns the figure; `None` if no traffic was started, or none was answered for a latency.
    pub(super) fn value(&self, cluster: &Cluster) -> Option<f64> {
        let traffic = Some(cluster.steady_traffic()).filter(|it| !it.streams.is_empty())?;
        let report = traffic.report();
        let path = self.figure.split('.').collect::<Vec<_>>();
        let value = report.at_path(&path).to_json().parse().ok();
        value.or((path[0] == "causes").then_some(0.0))
    }

    pub(super) fn holds(&self, cluster: &Cluster) -> bool {
        let both = self.value(cluster).zip(self.wanted);
        both.is_some_and(|(value, (ordering, number))| value.total_cmp(&number.into()) == ordering)
    }
}
