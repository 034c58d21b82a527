//! Chooses the nodes that get a column, and folds those that were refused alike.

use orrery_i18n::Lang;
use orrery_i18n::close_up::scheduler as texts;
use orrery_view::close_up::{Candidate, Obstacle, Placement};
use orrery_view::order::{natural, sort_by};

/// The most kinds of objection that a sentence names.
const REASONS_MAX: usize = 3;

/// A node, and the number of nodes that it stands for.
pub(super) struct Column<'a> {
    pub node: &'a Candidate,
    count: usize,
    has_worker: bool,
}

impl Column<'_> {
    pub(super) fn name(&self, lang: Lang) -> String {
        match self.count {
            1 => self.node.name.to_string(),
            count if self.has_worker => texts::node_count(count).plain(lang),
            count => texts::master_count(count).plain(lang),
        }
    }
}

/// Puts refused nodes with one objection together, if `folds` allows it for them.
fn grouped<'a>(nodes: &'a [Candidate], folds: fn(&Candidate) -> bool) -> Vec<Column<'a>> {
    let mut columns: Vec<Column<'a>> = Vec::new();
    for node in nodes {
        let is_alike = |it: &&mut Column<'a>| {
            node.verdict.is_err()
                && it.node.verdict == node.verdict
                && folds(node)
                && folds(it.node)
        };
        match columns.iter_mut().find(is_alike) {
            Some(column) => {
                column.count += 1;
                column.has_worker |= !node.is_master;
            }
            None => columns.push(Column { node, count: 1, has_worker: !node.is_master }),
        }
    }
    columns
}

/// Returns at most `room` columns, masters first, and the number of nodes that have none.
pub(super) fn fold(placement: &Placement, room: usize) -> (Vec<Column<'_>>, usize) {
    let mut columns = grouped(&placement.nodes, |it| it.is_master);
    // That the masters refuse a pod is the same for nearly every pod, so they give way first.
    if columns.len() == room + 1 {
        columns.retain(|it| it.has_worker || it.node.verdict != Err(Obstacle::Taint));
    }
    if columns.len() > room {
        columns = grouped(&placement.nodes, |_| true);
    }
    // The nodes come best first. The winner and its rival stay, and then the objections.
    while columns.len() > room {
        let last_fitting = columns.iter().rposition(|it| it.node.verdict.is_ok());
        columns.remove(last_fitting.filter(|at| *at > 1).unwrap_or(columns.len() - 1));
    }
    sort_by(&mut columns, |one, other| {
        one.has_worker
            .cmp(&other.has_worker)
            .then_with(|| natural(&one.node.name, &other.node.name))
    });
    let drawn: usize = columns.iter().map(|it| it.count).sum();
    (columns, (placement.evaluated as usize).saturating_sub(drawn))
}

/// Says what the `left_out` nodes without a column are.
pub(super) fn note(
    placement: &Placement,
    columns: &[Column<'_>],
    left_out: usize,
    lang: Lang,
) -> String {
    let is_tainted_master = |it: &Candidate| it.is_master && it.verdict == Err(Obstacle::Taint);
    let masters = placement.nodes.iter().filter(|it| is_tainted_master(it)).count();
    let has_column = columns.iter().any(|it| it.node.verdict == Err(Obstacle::Taint));
    match left_out {
        0 => String::new(),
        count if count == masters && !has_column => texts::tainted_masters(count).plain(lang),
        count => texts::more_nodes(count).plain(lang),
    }
}

/// Lists the objections to a pod.
pub(super) fn reasons(placement: &Placement, lang: Lang) -> String {
    let groups = grouped(&placement.nodes, |_| true);
    let obstacles = groups.iter().filter_map(|it| it.node.verdict.as_ref().err());
    let words: Vec<String> =
        obstacles.take(REASONS_MAX).map(|it| texts::obstacle(it).plain(lang)).collect();
    words.join(" · ")
}
