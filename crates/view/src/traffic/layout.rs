//! The geometry of the traffic picture: the Service above the nodes, and a wire to each pod. An
//! Ingress has its controller and its routes between them.
//!
//! Invariant: pods get the largest size at which all nodes fit. If none fits, the picture scrolls.

use crate::stage::path::Path;
use crate::stage::{Point, Rect};

const GAP: f64 = 8.0;
/// The space at the left of a node's card in which its wires run.
const GUTTER: f64 = 22.0;
const NODE_WIDTH_MIN: f64 = 88.0;
const NODE_WIDTH_MAX: f64 = 340.0;
const NODE_HEAD: f64 = 30.0;
pub const SERVICE_HEIGHT: f64 = 28.0;
const ROUTE_WIDTH_MIN: f64 = 112.0;
const ROUTE_WIDTH_MAX: f64 = 220.0;
const ROUTE_HEIGHT: f64 = 38.0;
/// The side of a pod at the size `Dot`, with its gap.
const DOT: f64 = 24.0;

/// The size of the pods, largest first.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PodSize {
    #[default]
    Large,
    Medium,
    Line,
    Dot,
}

/// The densities before dots, loosest first: the size, the pods in a line, and their least width.
const STEPS: [(PodSize, usize, f64); 5] = [
    (PodSize::Large, 1, 84.0),
    (PodSize::Medium, 1, 110.0),
    (PodSize::Medium, 2, 116.0),
    (PodSize::Line, 1, 60.0),
    (PodSize::Line, 2, 84.0),
];

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Layout {
    pub width: f64,
    pub height: f64,
    pub size: PodSize,
    pub service_top: f64,
    pub controller_top: f64,
    pub routes: Vec<Rect>,
    pub nodes: Vec<Rect>,
    /// The number of pods in a line of a node.
    pub pod_columns: usize,
    pod_height: f64,
}

impl PodSize {
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Large => "large",
            Self::Medium => "medium",
            Self::Line => "line",
            Self::Dot => "dot",
        }
    }

    /// Returns the least and the greatest height of a pod with its gap.
    const fn heights(self) -> (f64, f64) {
        match self {
            Self::Large => (92.0, 148.0),
            Self::Medium => (48.0, 68.0),
            Self::Line => (26.0, 30.0),
            Self::Dot => (DOT, DOT),
        }
    }
}

impl Layout {
    /// Lays out `nodes` nodes, of which the fullest has `pods` pods, below `routes` routes.
    pub fn new((width, height): (f64, f64), nodes: usize, pods: usize, routes: usize) -> Self {
        let margin = if width < 620.0 { GAP } else { 2.0 * GAP };
        let room = width - 2.0 * margin + GAP;
        let rows = nodes.div_ceil(((room / (NODE_WIDTH_MIN + GAP)) as usize).max(1)).max(1);
        let columns = nodes.div_ceil(rows).max(1);
        let node_width = (room / columns as f64 - GAP).min(NODE_WIDTH_MAX);
        let (service_top, fan) = match routes {
            _ if height < 400.0 => (10.0, 18.0),
            0 => (24.0, 56.0),
            _ => (14.0, 40.0),
        };
        let controller_top = service_top + SERVICE_HEIGHT + GAP;
        let routes = place_routes(routes, width, room, controller_top + SERVICE_HEIGHT + fan / 2.0);
        let top = routes.last().map_or(service_top + SERVICE_HEIGHT, |it| it.bottom()) + fan;
        let for_pods = (height - top) / rows as f64 - GAP - NODE_HEAD - 2.0;
        // The space for one more pod keeps the picture still during a small rollout.
        let pods = pods.max(2);
        let inner = node_width - GUTTER - 6.0;
        let fits = |&(size, columns, width_min): &(PodSize, usize, f64)| {
            size.heights().0 * pods.div_ceil(columns) as f64 <= for_pods
                && inner >= width_min * columns as f64
        };
        let dots = (PodSize::Dot, ((inner / DOT) as usize).max(1), DOT);
        let (size, pod_columns, _) = STEPS.into_iter().find(fits).unwrap_or(dots);
        let lines = pods.div_ceil(pod_columns);
        let pod_height =
            (for_pods / lines as f64).clamp(size.heights().0, size.heights().1).floor();
        let node_height = NODE_HEAD + pod_height * lines as f64 + 2.0;
        let left = (width - (node_width + GAP) * columns as f64 + GAP) / 2.0;
        let node = |at: usize| {
            let x = left + (at % columns) as f64 * (node_width + GAP);
            Rect::new(x, top + (at / columns) as f64 * (node_height + GAP), node_width, node_height)
        };
        let height = top + (node_height + GAP) * rows as f64;
        let nodes = (0..nodes).map(node).collect();
        Self {
            width,
            height,
            size,
            service_top,
            controller_top,
            routes,
            nodes,
            pod_columns,
            pod_height,
        }
    }

    /// Returns the bounds of a pod within its node.
    pub fn pod(&self, at: usize) -> Rect {
        let columns = self.pod_columns.max(1);
        let share = (self.nodes.first().map_or(0.0, |node| node.w) - GUTTER - 2.0) / columns as f64;
        let (width, gap) = match self.size {
            PodSize::Dot => (DOT, 0.0),
            PodSize::Line => (share, 3.0),
            _ => (share, 5.0),
        };
        let x = GUTTER + (at % columns) as f64 * width;
        let y = NODE_HEAD + (at / columns) as f64 * self.pod_height;
        Rect::new(x, y, width - gap, self.pod_height - gap)
    }

    /// Returns the wire from the users to the Service, or through the controller to a route.
    pub fn entry(&self, route: usize) -> Path {
        let middle = self.width / 2.0;
        let mut points = vec![Point::new(middle, 0.0), Point::new(middle, self.service_top)];
        if let Some(card) = self.routes.get(route) {
            let from = Point::new(middle, self.controller_top + SERVICE_HEIGHT);
            points.extend(curve(from, Point::new(card.centre().x, card.y)));
        }
        Path::through(&points)
    }

    /// Returns the wire from the Service, or from a route, to a pod of a node.
    pub fn wire(&self, route: usize, node: usize, pod: usize) -> Path {
        let (Some(first), Some(card)) = (self.nodes.first(), self.nodes.get(node)) else {
            return Path::default();
        };
        let start = match self.routes.get(route) {
            Some(route) => Point::new(route.centre().x, route.bottom()),
            None => Point::new(self.width / 2.0, self.service_top + SERVICE_HEIGHT),
        };
        // The wires of neighboring routes run side by side.
        let x = card.x + [9.0, 14.0, 4.0][route % 3];
        let y = card.y + self.pod(pod).centre().y;
        let from = Point::new(start.x + (x - start.x) / 10.0, start.y);
        let mut points = curve(from, Point::new(x, first.y));
        points.extend([Point::new(x, y), Point::new(card.x + GUTTER, y)]);
        Path::through(&points)
    }
}

/// Returns the cards of the routes, in centered rows that are at most `room` wide.
fn place_routes(count: usize, width: f64, room: f64, top: f64) -> Vec<Rect> {
    let columns = ((room / (ROUTE_WIDTH_MIN + GAP)) as usize).min(count).max(1);
    let step = (room / columns as f64).min(ROUTE_WIDTH_MAX + GAP);
    let left = (width - step * columns as f64 + GAP) / 2.0;
    let card = |at: usize| {
        let x = left + (at % columns) as f64 * step;
        let y = top + (at / columns) as f64 * (ROUTE_HEIGHT + GAP);
        Rect::new(x, y, step - GAP, ROUTE_HEIGHT)
    };
    (0..count).map(card).collect()
}

/// Returns the points of a cubic curve that leaves and arrives vertically.
fn curve(from: Point, to: Point) -> Vec<Point> {
    const SEGMENTS: u32 = 12;
    let point = |step: u32| {
        let t = f64::from(step) / f64::from(SEGMENTS);
        let across = t * t * (3.0 - 2.0 * t);
        let down = t * (1.5 - 1.5 * t + t * t);
        Point::new(from.x + (to.x - from.x) * across, from.y + (to.y - from.y) * down)
    };
    (0..=SEGMENTS).map(point).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pods_shrink_in_steps_and_stay_inside_their_nodes() {
        let sizes = [2, 5, 10, 40].map(|pods| {
            let layout = Layout::new((700.0, 520.0), 3, pods, 0);
            let (node, pod) = (layout.nodes[2], layout.pod(pods - 1));
            assert!(layout.height <= 520.0 && node.right() <= 700.0, "{layout:?}");
            assert!(pod.right() <= node.w && pod.bottom() <= node.h, "{layout:?}");
            layout.size
        });
        assert_eq!(sizes, [PodSize::Large, PodSize::Medium, PodSize::Line, PodSize::Dot]);
    }

    #[test]
    fn routes_wrap_above_the_nodes_and_their_wires_join() {
        let layout = Layout::new((390.0, 600.0), 3, 2, 7);
        for (at, route) in layout.routes.iter().enumerate() {
            assert!(route.x >= 0.0 && route.right() <= 390.0 && route.bottom() < layout.nodes[0].y);
            assert!((layout.entry(at).at(1.0).y - route.y).abs() < 0.01);
            assert!((layout.wire(at, 0, 0).at(0.0).y - route.bottom()).abs() < 0.01);
        }
    }

    #[test]
    fn a_wire_ends_at_its_pod() {
        let layout = Layout::new((390.0, 600.0), 5, 2, 0);
        let (end, pod) = (layout.wire(0, 4, 1).at(1.0), layout.pod(1).within(&layout.nodes[4]));
        assert!((end.x - pod.x).abs() < 0.01 && (end.y - pod.centre().y).abs() < 0.01);
    }
}
