//! The large map as a table, for screen readers and for exact numbers.

use smol_str::SmolStr;

use orrery_i18n::{Lang, cluster, dashboards, overview};
use orrery_view::format::grouped;
use orrery_view::overview::{Cell, Overview, PodCounts, PodState, Zone};

/// The number of nodes on a page.
const PAGE: usize = 50;

/// The zones of a cluster, or a page of one zone's nodes.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Table {
    pub headers: Vec<&'static str>,
    pub rows: Vec<TableRow>,
    /// Which rows these are; empty if they are all.
    pub range: String,
    /// The first row of the previous page.
    pub previous: Option<usize>,
    /// The first row of the next page.
    pub next: Option<usize>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TableRow {
    /// The name of the zone or node.
    pub key: SmolStr,
    pub name: String,
    pub cells: Vec<String>,
}

impl Table {
    /// Lists the nodes of `zone`, or of the only zone, from row `first`; otherwise the zones.
    pub fn new(overview: &Overview, zone: Option<&str>, first: usize, lang: Lang) -> Self {
        let totals = overview.totals();
        let has_old = totals.count(PodState::Old) > 0;
        let is_shown = |state: &PodState| *state == PodState::Ready || totals.count(*state) > 0;
        let states: Vec<PodState> = PodState::ALL.into_iter().filter(is_shown).collect();
        let row = |key: &SmolStr, mut cells: Vec<String>, fullness: u32, pods: PodCounts| {
            cells.push(format!("{fullness}%"));
            cells.extend(states.iter().map(|state| grouped(pods[*state as usize])));
            TableRow { key: key.clone(), name: overview::zone_name(key, lang).to_owned(), cells }
        };
        let only = overview.zones.first().filter(|_| overview.zones.len() == 1);
        let mut table = Self::default();
        if let Some(zone) = zone.and_then(|name| overview.zone(name)).or(only) {
            let cells = zone.cells_by_urgency();
            let first = if first < cells.len() { first } else { 0 };
            let end = cells.len().min(first + PAGE);
            let node = |cell: &&Cell| {
                let off = if cell.is_off {
                    format!(", {}", cluster::POWER_OFF[lang])
                } else {
                    String::new()
                };
                row(&cell.name, vec![cell.status() + &off], cell.fullness.into(), cell.pods)
            };
            table.headers = vec![dashboards::COLUMN_NODE[lang], cluster::COLUMN_STATUS[lang]];
            table.rows = cells[first..end].iter().map(node).collect();
            (table.previous, table.next) =
                (first.checked_sub(PAGE), (end < cells.len()).then_some(end));
            if cells.len() > PAGE {
                table.range =
                    overview::rows_shown(first as u32 + 1, end as u32, cells.len() as u32)
                        .text(lang);
            }
        } else {
            let zone = |zone: &Zone| {
                let totals = zone.totals();
                let cells = vec![grouped(totals.nodes), overview::zone_flag(&totals, lang).1];
                row(&zone.name, cells, totals.fullness, totals.pods)
            };
            table.headers = vec![
                overview::COLUMN_ZONE[lang],
                overview::COLUMN_NODES[lang],
                cluster::COLUMN_STATUS[lang],
            ];
            table.rows = overview.zones.iter().map(zone).collect();
        }
        table.headers.push(overview::FULLNESS[lang]);
        table.headers.extend(states.iter().map(|state| overview::pod_state(*state, has_old)[lang]));
        table
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::node::NodeCondition;
    use orrery_view::sample::zone;

    #[test]
    fn zones_lead_to_pages_of_nodes_with_lost_ones_first() {
        let mut overview =
            Overview { zones: vec![zone("a", 1200), zone("b", 60)], ..Default::default() };
        overview.zones[1].cells[59].condition = NodeCondition::Unreachable;
        let zones = Table::new(&overview, None, 0, Lang::En);
        assert_eq!(zones.rows[0].cells, ["1,200", "Ready", "50%", "2,400"]);
        assert_eq!((zones.rows[1].cells[1].as_str(), zones.headers.len()), ("1 NotReady", 5));
        let nodes = Table::new(&overview, Some("b"), 0, Lang::En);
        assert_eq!(
            (nodes.rows[0].name.as_str(), nodes.previous, nodes.next),
            ("b-59", None, Some(50))
        );
        let last = Table::new(&overview, Some("b"), 50, Lang::En);
        assert_eq!((last.range.as_str(), last.previous, last.next), ("51–60 of 60", Some(0), None));
    }
}
