//! What holds for every layout, on seeded graphs, and the shape of some typical ones.

use super::depth::Depths;
use super::*;

const DIRECTIONS: [Direction; 2] = [Direction::Right, Direction::Down];

struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % limit
    }
}

fn cards(count: usize, width: i32) -> Vec<Card> {
    (0..count).map(|it| Card { width, height: 120, group: Some(0), is_start: it == 0 }).collect()
}

fn edge(from: usize, to: usize, weight: u32) -> Edge {
    Edge { from, to, weight, label_width: 64, label_height: 44 }
}

fn segments(points: &[[i32; 2]]) -> Vec<Rect> {
    points.windows(2).map(|ends| Rect::between(ends[0], ends[1])).collect()
}

fn is_on_border(point: [i32; 2], card: Rect) -> bool {
    let point = Rect::between(point, point);
    card.grown(1).overlaps(&point) && !card.overlaps(&point)
}

fn check_boxes(layout: &Layout, case: &str) {
    let mut boxes = layout.cards.clone();
    boxes.extend(layout.routes.iter().map(|route| route.label));
    for (index, rect) in boxes.iter().enumerate() {
        assert!(!boxes[..index].iter().any(|other| other.overlaps(rect)), "{case}: {rect:?}");
    }
    for rect in layout.occupied() {
        assert!(rect.x >= 0 && rect.right() <= layout.width, "{case}");
        assert!(rect.y >= 0 && rect.bottom() <= layout.height, "{case}");
    }
    for (index, route) in layout.routes.iter().enumerate() {
        let own = layout.cards.len() + index;
        for line in [segments(&route.points), segments(&route.return_points())].concat() {
            let hit = (0..boxes.len()).find(|&it| it != own && boxes[it].overlaps(&line));
            assert_eq!(hit, None, "{case}: edge {index} crosses a card or a label");
        }
    }
}

fn check_routes(layout: &Layout, edges: &[Edge], case: &str) {
    let lines: Vec<Vec<Rect>> = layout.routes.iter().map(|it| segments(&it.points)).collect();
    for (index, edge) in edges.iter().enumerate() {
        let Route { points, label } = &layout.routes[index];
        assert!(is_on_border(points[0], layout.cards[edge.from]), "{case}");
        assert!(is_on_border(*points.last().unwrap(), layout.cards[edge.to]), "{case}");
        assert!(lines[index].iter().all(|it| (it.width == 0) != (it.height == 0)), "{case}");
        let center = [label.x + label.width / 2, label.middle()];
        assert!(lines[index].iter().any(|line| is_on_border(center, *line)), "{case}");
        for other in 0..index {
            assert_ne!(points.last(), layout.routes[other].points.last(), "{case}");
            if edges[other].from == edge.from {
                continue;
            }
            // A crowded border may bring the last stretches closer.
            let crowded = usize::from(edges[other].to == edge.to);
            for a in &lines[index][..lines[index].len() - crowded] {
                let is_parallel = |b: &&Rect| (a.width == 0) == (b.width == 0);
                let room = a.grown(2 * RETURN_OFFSET + 1);
                let near = lines[other].iter().filter(is_parallel).find(|b| b.overlaps(&room));
                assert_eq!(near, None, "{case}: edges {index} and {other} run together at {a:?}");
            }
        }
    }
}

fn check_seed(seed: u64, card_count: usize, edge_count: usize) {
    let mut dice = Dice(seed);
    let groups = 1 + dice.below(3);
    let mut cards = cards(card_count, 0);
    for card in &mut cards {
        card.width = 90 + dice.below(200) as i32;
        card.height = 44 + dice.below(160) as i32;
        card.group = (!card.is_start).then(|| dice.below(groups));
    }
    let random_edge = |_| Edge {
        from: dice.below(card_count),
        to: dice.below(card_count),
        weight: dice.below(4) as u32,
        label_width: dice.below(140) as i32,
        label_height: dice.below(70) as i32,
    };
    let edges: Vec<Edge> = (0..edge_count).map(random_edge).collect();
    for direction in DIRECTIONS {
        let case = format!("seed {seed}, {direction:?}");
        let layout = layout(&cards, &edges, direction, 1100);
        check_boxes(&layout, &case);
        check_routes(&layout, &edges, &case);
        for edge in Depths::of(&cards, &edges).spine {
            assert_eq!(layout.routes[edge].points.len(), 2, "{case}: the users' path bends");
        }
    }
}

#[test]
fn nothing_collides_in_small_graphs_with_cycles_and_parallel_edges() {
    for seed in 0..150 {
        check_seed(seed as u64, 1 + seed % 13, seed % 19);
    }
}

#[test]
fn nothing_collides_among_60_workloads() {
    for (seed, edges) in (0..).zip([30, 70, 200, 200]) {
        check_seed(seed, 60, edges);
    }
}

fn shop() -> Vec<Edge> {
    let side = [[1, 5], [3, 6], [7, 8], [8, 6]].map(|[from, to]| edge(from, to, 1));
    side.into_iter().chain((0..4).map(|card| edge(card, card + 1, 9))).collect()
}

#[test]
fn the_heaviest_chain_is_one_line_in_call_order() {
    let wide = layout(&cards(9, 140), &shop(), Direction::Right, 1100);
    assert!(wide.cards[..5].windows(2).all(|it| it[0].y == it[1].y && it[0].x < it[1].x));
    assert!(wide.width <= 1100 && wide.height <= 450, "{wide:?}");
    let phone = layout(&cards(9, 300), &shop(), Direction::Down, 390);
    assert!(phone.cards[..5].windows(2).all(|it| it[0].x == it[1].x && it[0].y < it[1].y));
    assert!(phone.width <= 374, "{phone:?}");
}

#[test]
fn unconnected_cards_fill_the_width_of_the_frame() {
    for (width, rows) in [(900, 3), (450, 6)] {
        let layout = layout(&cards(12, 200), &[], Direction::Right, width);
        assert!(layout.width <= width);
        assert_eq!(layout.height, rows * (120 + GAP) - GAP);
    }
}

#[test]
fn namespaces_stay_together() {
    let mut cards = cards(7, 200);
    for (index, card) in cards.iter_mut().enumerate() {
        card.group = (index > 0).then_some(index % 2);
    }
    let shared_users = [edge(0, 1, 2), edge(0, 2, 1), edge(1, 3, 1), edge(2, 4, 1)];
    for edges in [&shared_users[..], &shared_users[..1]] {
        for direction in DIRECTIONS {
            let layout = layout(&cards, edges, direction, 1100);
            let mut order: Vec<usize> = (1..7).collect();
            sort(&mut order, &|card| layout.cards[card].y.into());
            let changes = order.windows(2).filter(|it| it[0] % 2 != it[1] % 2).count();
            assert_eq!(changes, 1, "{direction:?}: {order:?}");
        }
    }
}

#[test]
fn an_empty_graph_takes_no_room() {
    for direction in DIRECTIONS {
        assert_eq!(layout(&[], &[], direction, 0), Layout::default());
    }
}

#[test]
fn failures_come_back_beside_the_line() {
    let route = Route { points: vec![[0, 0], [50, 0], [50, 60]], label: Rect::default() };
    assert_eq!(route.return_points(), [[41, 60], [41, 9], [0, 9]]);
}

#[test]
fn an_edge_around_a_card_has_no_jog() {
    let mut cards = cards(4, 184);
    cards[3].height = 168;
    let ends = [[0, 1], [1, 2], [2, 3], [1, 3]];
    let edges = ends.map(|[from, to]| Edge { label_height: 84, ..edge(from, to, 3) });
    let layout = layout(&cards, &edges, Direction::Right, 1020);
    assert_eq!(layout.routes[3].points.len(), 5, "{layout:?}");
}

#[test]
fn a_caller_moves_into_line_with_a_shared_callee() {
    let ends = [[0, 3], [0, 4], [3, 1], [4, 2], [5, 1], [5, 2]];
    let edges = ends.map(|[from, to]| Edge { label_height: 84, ..edge(from, to, 3) });
    let layout = layout(&cards(6, 184), &edges, Direction::Right, 1020);
    assert_eq!(layout.routes[3].points.len(), 2, "{layout:?}");
}
