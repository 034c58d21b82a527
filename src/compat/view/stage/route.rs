//! Routing of messages across the stage.
//!
//! Raft messages travel above the masters, all others below them, and traffic within a host stays
//! inside its card. Wires to workers pass under the lane of unscheduled pods, so messages never
//! cover its text.

use orrery_view::subject::Part;

use super::layout::{MasterForm, StageLayout, WorkerForm, card_gap};
use super::path::Path;
use super::{Point, Rect};

/// The start or end of a route on the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RouteEnd {
    /// A component of the master at this index.
    Master(usize, Part),
    /// The worker at this index.
    Worker(usize),
    Balancer,
    Terminal,
}

/// Returns the path between two ends, or `None` if they are the same or no wire joins them.
pub fn route(layout: &StageLayout, from: RouteEnd, to: RouteEnd) -> Option<Path> {
    use RouteEnd::{Balancer, Master, Terminal, Worker};
    match (from, to) {
        (Master(a, part), Master(b, other)) if a == b => local(layout, a, part, other),
        (Master(a, Part::Etcd), Master(b, Part::Etcd)) => Some(raft(layout, a, b)),
        (Balancer, Balancer) | (Terminal, Terminal) => None,
        (Worker(a), Worker(b)) if a == b => None,
        (Worker(a), Worker(b)) => {
            Some(worker_wire(layout, a).reversed().then(&worker_wire(layout, b)))
        }
        (from, to) => Some(to_balancer(layout, from).then(&to_balancer(layout, to).reversed())),
    }
}

/// Returns the path from `end` to the load balancer, through which traffic between hosts is drawn.
fn to_balancer(layout: &StageLayout, end: RouteEnd) -> Path {
    match end {
        RouteEnd::Master(index, _) => master_wire(layout, index),
        RouteEnd::Worker(index) => worker_wire(layout, index).reversed(),
        RouteEnd::Terminal => {
            let y = layout.terminal.centre().y;
            Path::through(&[
                Point::new(layout.terminal.right(), y),
                Point::new(layout.balancer.x, y),
            ])
        }
        RouteEnd::Balancer => Path::default(),
    }
}

/// Returns the wire from the bottom of a master to the load balancer.
pub fn master_wire(layout: &StageLayout, index: usize) -> Path {
    let card = card(layout, index);
    let balancer = layout.balancer;
    Path::through(&[
        Point::new(card.middle(), card.bottom()),
        Point::new(card.middle(), layout.upper_bus_y),
        Point::new(balancer.middle(), layout.upper_bus_y),
        Point::new(balancer.middle(), balancer.y),
    ])
}

/// Returns the wire from the load balancer to the top of a worker, with a gap under the lane.
pub fn worker_wire(layout: &StageLayout, index: usize) -> Path {
    let start = layout.balancer.middle();
    let bus = layout.lower_bus_y;
    let lane = layout.lane.rect;
    let (x, mut below) = match layout.worker_form {
        WorkerForm::Card => card_entry(layout, index),
        WorkerForm::Cell | WorkerForm::Square => {
            (start, vec![Point::new(start, layout.workers_title.y.max(lane.bottom()))])
        }
    };
    let mut path = Path::through(&[
        Point::new(start, layout.balancer.bottom()),
        Point::new(start, bus),
        Point::new(x, bus),
        Point::new(x, lane.y),
    ]);
    below.insert(0, Point::new(x, lane.bottom()));
    path.leg(&below);
    path
}

/// Returns the x at which a card's wire leaves the bus, and its points from the lane to the card.
/// Wires to later rows run between the columns of earlier rows.
fn card_entry(layout: &StageLayout, index: usize) -> (f64, Vec<Point>) {
    let Some(card) = layout.workers.get(index) else {
        return (layout.balancer.middle(), Vec::new());
    };
    let top = Point::new(card.middle(), card.y);
    if index < layout.columns {
        return (card.middle(), vec![top]);
    }
    let half_gap = card_gap(layout.content.1 - layout.content.0) / 2.0;
    // The wire uses an inner gutter, so that none runs along the edge of the stage.
    let gutter = if index.is_multiple_of(layout.columns) && layout.columns > 1 {
        card.right() + half_gap
    } else {
        card.x - half_gap
    };
    let turn = card.y - 7.0;
    let points = vec![Point::new(gutter, turn), Point::new(card.middle(), turn), top];
    (gutter, points)
}

/// Returns the wire from the top of one master to the top of another.
pub fn raft(layout: &StageLayout, from: usize, to: usize) -> Path {
    let a = card(layout, from);
    let b = card(layout, to);
    let y = layout.track_y(from, to);
    // Each end is offset toward the other member, so that messages from the left and from the right
    // do not meet at one point.
    let offset = (a.w / 4.0).min(28.0) * if to > from { 1.0 } else { -1.0 };
    Path::through(&[
        Point::new(a.middle() + offset, a.y),
        Point::new(a.middle() + offset, y),
        Point::new(b.middle() - offset, y),
        Point::new(b.middle() - offset, b.y),
    ])
}

/// Returns the wire between two components inside a card. Every wire starts or ends at the
/// apiserver, and a folded card has none.
pub fn local(layout: &StageLayout, index: usize, from: Part, to: Part) -> Option<Path> {
    let master = layout.masters.get(index)?;
    if matches!(layout.master_form, MasterForm::Row | MasterForm::Bare) {
        return None;
    }
    let [etcd, api, scheduler, controllers] = master.parts;
    let below = |part: Rect| {
        Path::through(&[Point::new(part.middle(), api.bottom()), Point::new(part.middle(), part.y)])
    };
    let wire = |part: Part| match (part, layout.master_form) {
        (Part::Etcd, _) => Some(Path::through(&[
            Point::new(api.middle(), api.y),
            Point::new(api.middle(), etcd.bottom()),
        ])),
        (Part::Scheduler, _) => Some(below(scheduler)),
        (Part::Controllers, MasterForm::Wide) => Some(below(controllers)),
        (Part::Controllers, _) => {
            // The wire goes around the scheduler, along the edge of the card.
            let x = api.x - 3.0;
            let top = api.centre().y;
            let bottom = controllers.centre().y;
            Some(Path::through(&[
                Point::new(api.x, top),
                Point::new(x, top),
                Point::new(x, bottom),
                Point::new(controllers.x, bottom),
            ]))
        }
        _ => None,
    };
    match (from, to) {
        (Part::Apiserver, other) => wire(other),
        (other, Part::Apiserver) => wire(other).map(Path::reversed),
        _ => None,
    }
}

/// Returns the wire from a master's apiserver to the bottom of its card, between the scheduler and
/// the controllers; `None` if something is in its way.
pub fn master_stem(layout: &StageLayout, index: usize) -> Option<Path> {
    if layout.master_form != MasterForm::Wide {
        return None;
    }
    let master = layout.masters.get(index).filter(|master| master.pods.h == 0.0)?;
    let x = master.card.middle();
    Some(Path::through(&[
        Point::new(x, master.parts[1].bottom()),
        Point::new(x, master.card.bottom()),
    ]))
}

fn card(layout: &StageLayout, index: usize) -> Rect {
    layout.masters.get(index).map_or(layout.balancer, |m| m.card)
}

#[deprecated(note = "renamed to `RouteEnd`")]
pub use self::RouteEnd as Spot;

#[cfg(test)]
mod tests {
    use super::super::layout::StageInput;
    use super::*;

    fn layout(width: f64, workers: usize) -> StageLayout {
        StageLayout::new(&StageInput {
            width,
            height: 680.0,
            masters: 3,
            workers,
            pods_most: 4,
            owners_most: 2,
            unscheduled: 1,
            ..StageInput::default()
        })
    }

    #[test]
    fn routes_start_and_end_at_their_cards() {
        let layout = layout(712.0, 3);
        let api = RouteEnd::Master(2, Part::Apiserver);
        let path = route(&layout, api, RouteEnd::Worker(0)).expect("a route");
        let start = path.at(0.0);
        let end = path.at(1.0);
        assert_eq!(start.y, layout.masters[2].card.bottom());
        assert_eq!(end, Point::new(layout.workers[0].middle(), layout.workers[0].y));
        let back = route(&layout, RouteEnd::Worker(0), api).expect("a route");
        assert_eq!((back.at(0.0), back.at(1.0)), (end, start));
        assert_eq!(route(&layout, RouteEnd::Balancer, RouteEnd::Balancer), None);
    }

    #[test]
    fn nothing_travels_over_the_lane() {
        for (width, workers) in [(712.0, 3), (712.0, 10), (366.0, 4), (712.0, 40)] {
            let layout = layout(width, workers);
            let lane = layout.lane.rect;
            for index in 0..workers {
                let path =
                    route(&layout, RouteEnd::Balancer, RouteEnd::Worker(index)).expect("a route");
                for step in 0..=100 {
                    let y = path.at(f64::from(step) / 100.0).y;
                    assert!(y <= lane.y || y >= lane.bottom());
                }
            }
        }
    }

    #[test]
    fn raft_runs_above_the_masters() {
        let layout = layout(712.0, 3);
        let etcd = |index| RouteEnd::Master(index, Part::Etcd);
        for (a, b) in [(0, 1), (1, 0), (0, 2), (2, 1)] {
            let path = route(&layout, etcd(a), etcd(b)).expect("a route");
            for step in 0..=20 {
                assert!(path.at(f64::from(step) / 20.0).y <= layout.masters[0].card.y);
            }
        }
    }

    #[test]
    fn on_one_host_only_the_apiserver_has_wires() {
        for width in [366.0, 712.0] {
            let layout = layout(width, 3);
            for part in [Part::Etcd, Part::Scheduler, Part::Controllers] {
                assert!(local(&layout, 1, Part::Apiserver, part).is_some());
                assert!(local(&layout, 1, part, Part::Apiserver).is_some());
            }
            assert_eq!(local(&layout, 1, Part::Scheduler, Part::Etcd), None);
        }
    }
}
