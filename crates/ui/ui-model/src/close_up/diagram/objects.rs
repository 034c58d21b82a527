//! Objects as figures, with an arrow for each relation.

use orrery_i18n::close_up::diagram as texts;
use orrery_i18n::story::kind_name;
use orrery_i18n::{Lang, Message};
use orrery_view::close_up::Presence;
use orrery_view::close_up::objects::{
    Edge, FACTS_MAX, Fact, NO_RULE, ObjectGraph, Relation, Vertex,
};
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;
use orrery_view::masters::PodMark;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::Subject;

use super::layers::{Slot, layers};
use super::{note_hidden, patch, tone};
use crate::drawing::film::{Canvas, Spot, Target};
use crate::drawing::shapes::{Icon, at, cube, drum, pill, pill_box, program, sheet, verdict};
use crate::drawing::svg::{Svg, fitted, width_of};

/// The heights of a figure without facts, of a fact, and of the room that a passing edge takes.
const HEAD: f64 = 42.0;
const FACT: f64 = 16.0;
const PASSAGE: f64 = 8.0;
/// The least distance between the figures of a layer, and their least and greatest width.
const SPACE: f64 = 12.0;
const WIDTH: (f64, f64) = (84.0, 230.0);
/// The symbols, each with the kinds that have it.
const SYMBOLS: [(&str, &str); 12] = [
    ("layers", "Deployment ReplicaSet StatefulSet DaemonSet Job"),
    ("timeline", "CronJob"),
    ("kube-proxy", "Service EndpointSlice"),
    ("balancer", "Ingress HTTPRoute"),
    ("apiserver", "Gateway"),
    ("key", "Secret Role ClusterRole"),
    ("link", "RoleBinding ClusterRoleBinding"),
    ("user", "User Group ServiceAccount"),
    ("shield", "NetworkPolicy PodDisruptionBudget"),
    ("gauge", "ResourceQuota LimitRange HorizontalPodAutoscaler PriorityClass"),
    ("etcd", "PersistentVolumeClaim StorageClass"),
    ("runtime", "Node"),
];

pub(in crate::close_up) fn sentence(it: &ObjectGraph, lang: Lang) -> Message {
    let name = |at: usize| {
        let id = &it.vertices[at].id;
        // An object of that name may well exist in another namespace.
        let is_placed = it.vertices[at].is_missing && !id.namespace.is_empty();
        let namespace = if is_placed { format!("{}/", id.namespace) } else { String::new() };
        format!("{} {namespace}{}", kind_name(&id.kind, lang), id.name)
    };
    for edge in it.edges.iter().filter(|it| it.presence != Presence::Gone) {
        let [from, to] =
            if is_reversed(edge) { [edge.to, edge.from] } else { [edge.from, edge.to] };
        if it.vertices[to].is_missing
            || it.vertices[to].presence == Presence::Gone && edge.relation == Relation::Names
        {
            return texts::names_missing(&name(from), &name(to));
        }
        if edge.relation == Relation::Refuses {
            return texts::is_refused(&name(from), &name(to), &edge.label);
        }
    }
    let has_changed = |it: &Vertex| {
        it.presence != Presence::Kept || it.facts.iter().any(|it| it.before.is_some())
    };
    match it.vertices.iter().any(has_changed) {
        _ if it.edges.is_empty() => texts::OF_LONE_OBJECTS.into(),
        true => texts::OF_CHANGED_OBJECTS.into(),
        false => texts::OF_OBJECTS.into(),
    }
}

const fn is_reversed(edge: &Edge) -> bool {
    matches!(edge.relation, Relation::IsNamedBy | Relation::Refuses)
}

/// The boxes of the slots that have room, layer by layer.
struct Layout {
    boxes: Vec<(Slot, Rect)>,
    /// Whether the layers are rows.
    is_down: bool,
}

impl Layout {
    fn new(it: &ObjectGraph, canvas: &mut Canvas<'_>) -> Self {
        let is_down = canvas.is_narrow;
        let all = layers(it.vertices.len(), &it.edges, 3);
        let mut layout = Self { boxes: Vec::new(), is_down };
        let count = all.len() as f64;
        let height = |layer: &Vec<Slot>| {
            layer.iter().map(|slot| slot_height(it, *slot, FACTS_MAX) + SPACE).sum()
        };
        canvas.content =
            Some((count * 290.0 - 70.0, all.iter().map(height).fold(0.0, f64::max) + 20.0));
        let bounds = Rect::new(6.0, 10.0, canvas.w - 12.0, canvas.h - 16.0);
        for (rank, layer) in all.iter().enumerate() {
            let rank = rank as f64;
            if is_down {
                let pitch = bounds.h / count;
                let row = Rect { y: bounds.y + pitch * rank, h: pitch, ..bounds };
                layout.add_row(it, layer, row);
            } else {
                let least_gap = if count > 4.0 { 34.0 } else { 70.0 };
                let width = ((bounds.w - least_gap * (count - 1.0)) / count).min(WIDTH.1);
                let gap = ((bounds.w - width * count) / (count - 1.0).max(1.0)).min(150.0);
                let left = bounds.x + (bounds.w - width * count - gap * (count - 1.0)) / 2.0;
                layout.add_column(
                    it,
                    layer,
                    Rect { x: left + (width + gap) * rank, w: width, ..bounds },
                );
            }
        }
        layout
    }

    /// Leaves out figures and facts until the column has room.
    fn add_column(&mut self, it: &ObjectGraph, slots: &[Slot], bounds: Rect) {
        let height = |slot: &Slot, facts: usize| slot_height(it, *slot, facts);
        let spare = |slots: &[Slot], facts: usize| {
            bounds.h + SPACE - slots.iter().map(|it| height(it, facts) + SPACE).sum::<f64>()
        };
        let mut slots = slots.to_vec();
        while spare(&slots, 0) < 0.0 {
            slots.remove(least_needed(it, &slots));
        }
        let slots = &slots;
        let facts = (0..=FACTS_MAX).rfind(|facts| spare(slots, *facts) >= 0.0).unwrap_or(0);
        let margin = spare(slots, facts) / (slots.len() + 1) as f64;
        let mut y = bounds.y + margin;
        for slot in slots {
            self.boxes.push((*slot, Rect { y, h: height(slot, facts), ..bounds }));
            y += height(slot, facts) + SPACE + margin;
        }
    }

    fn add_row(&mut self, it: &ObjectGraph, slots: &[Slot], bounds: Rect) {
        let mut slots = slots.to_vec();
        while slots.len() > (bounds.w / WIDTH.0) as usize {
            slots.remove(least_needed(it, &slots));
        }
        let slots = &slots;
        let passages = slots.iter().filter(|it| matches!(it, Slot::Passage(_))).count() as f64;
        let figures = (slots.len() as f64 - passages).max(1.0);
        let width = ((bounds.w - 2.0 * PASSAGE * passages) / figures - PASSAGE).min(WIDTH.1);
        let facts = ((bounds.h - HEAD - 26.0).max(0.0) / FACT) as usize;
        let mut x =
            bounds.centre().x - ((width + PASSAGE) * figures + 2.0 * PASSAGE * passages) / 2.0;
        for slot in slots {
            let (w, h) = match slot {
                Slot::Vertex(at) => (width, figure_height(&it.vertices[*at], facts)),
                Slot::Passage(_) => (PASSAGE, HEAD),
            };
            self.boxes
                .push((*slot, Rect::new(x + PASSAGE / 2.0, bounds.centre().y - h / 2.0, w, h)));
            x += w + PASSAGE;
        }
    }

    fn of(&self, vertex: usize) -> Option<Rect> {
        self.boxes.iter().find(|(slot, _)| *slot == Slot::Vertex(vertex)).map(|(_, bounds)| *bounds)
    }

    /// Returns the points at which edges enter and leave a box, at this distance from it.
    fn ports(&self, bounds: Rect, gap: f64) -> [Point; 2] {
        let Point { x, y } = bounds.centre();
        match self.is_down {
            true => [at(x, bounds.y - gap), at(x, bounds.bottom() + gap)],
            false => [at(bounds.x - gap, y), at(bounds.right() + gap, y)],
        }
    }

    fn way(&self, index: usize, edge: &Edge) -> Option<Lane> {
        let [before, after] = if is_reversed(edge) { [7.0, 0.0] } else { [0.0, 7.0] };
        let passages = self.boxes.iter().filter(|(slot, _)| *slot == Slot::Passage(index));
        let mut points = vec![self.ports(self.of(edge.from)?, before)[1]];
        points.extend(passages.flat_map(|(_, bounds)| self.ports(*bounds, 0.0)));
        points.push(self.ports(self.of(edge.to)?, after)[0]);
        Some(Lane(points))
    }
}

/// Returns the place of the slot to leave out first: that of what is gone, or else the last.
fn least_needed(it: &ObjectGraph, slots: &[Slot]) -> usize {
    let is_gone = |slot: &Slot| match slot {
        Slot::Vertex(at) => it.vertices[*at].presence == Presence::Gone,
        Slot::Passage(at) => it.edges[*at].presence == Presence::Gone,
    };
    slots.iter().rposition(is_gone).unwrap_or(slots.len() - 1)
}

fn slot_height(it: &ObjectGraph, slot: Slot, facts: usize) -> f64 {
    match slot {
        Slot::Vertex(at) => figure_height(&it.vertices[at], facts),
        Slot::Passage(_) => PASSAGE,
    }
}

fn figure_height(vertex: &Vertex, facts: usize) -> f64 {
    let count = vertex.facts.len().min(facts);
    HEAD + FACT * count as f64 + if count > 0 { 3.0 } else { 0.0 }
}

pub(in crate::close_up) fn draw(canvas: &mut Canvas<'_>, it: &ObjectGraph) {
    let layout = Layout::new(it, canvas);
    let lang = canvas.lang;
    let mut labels: Vec<Rect> = Vec::new();
    for (index, edge) in it.edges.iter().enumerate() {
        if let Some(way) = layout.way(index, edge) {
            let is_broken = [edge.from, edge.to].iter().any(|at| it.vertices[*at].is_missing);
            arrow(canvas, edge, (&way, is_broken), &mut labels);
        }
    }
    let namespaces = it.vertices.iter().map(|it| &it.id.namespace).filter(|it| !it.is_empty());
    let has_namespaces = namespaces.clone().min() != namespaces.max();
    let mut hidden = it.hidden;
    for (index, vertex) in it.vertices.iter().enumerate() {
        let Some(bounds) = layout.of(index) else {
            hidden += vertex.pods.len().max(1);
            continue;
        };
        figure(&mut canvas.back, vertex, bounds, has_namespaces, lang);
        let is_object = !matches!(vertex.id.kind.as_str(), "User" | "Group");
        if is_object && !vertex.is_missing && vertex.presence != Presence::Gone {
            let target = Target::Subject(Subject::Object(vertex.id.clone()));
            canvas.spots.push(Spot { bounds, label: vertex.id.slash(), target });
        }
    }
    note_hidden(canvas, hidden);
}

/// Draws an edge, with its label if that covers none of `labels`.
fn arrow(
    canvas: &mut Canvas<'_>,
    edge: &Edge,
    (way, is_broken): (&Lane, bool),
    labels: &mut Vec<Rect>,
) {
    let is_bad =
        edge.presence != Presence::Gone && (is_broken || edge.relation == Relation::Refuses);
    let (line, ink) = match edge.presence {
        _ if is_bad => ("bad strong", "bold bad"),
        Presence::Gone => ("faint dotted", "struck"),
        Presence::New => ("now strong", "bold now"),
        Presence::Kept => ("cable", "soft"),
    };
    let dash = if edge.relation == Relation::Selects { "broken" } else { "" };
    let pointed = if is_reversed(edge) { way.clone().reversed() } else { way.clone() };
    canvas.back.arrow(&format!("{line} {dash}"), &pointed);
    let first = Lane(way.0[..2].to_vec());
    let middle = first.at(0.5);
    if is_bad {
        verdict(&mut canvas.front, false, middle);
    }
    let words = match edge.relation {
        Relation::Owns if edge.label.is_empty() => texts::OWNS[canvas.lang].to_owned(),
        Relation::Owns => texts::through(kind_name(&edge.label, canvas.lang)).plain(canvas.lang),
        _ => edge.label.to_string(),
    };
    let room =
        if canvas.is_narrow || is_bad { 140.0 } else { (way.0[1].x - way.0[0].x).abs() + 4.0 };
    let words = fitted(&words, room);
    // The sentence has a reason that would cover the figures.
    let words = if is_bad && !canvas.is_narrow && width_of(&words) > first.length() {
        String::new()
    } else {
        words
    };
    let center = at(middle.x, middle.y - if is_bad { 17.0 } else { 0.0 });
    let bounds =
        Rect::new(center.x - width_of(&words) / 2.0, center.y - 7.0, width_of(&words), 14.0);
    let is_legible = !words.contains('…') || room > 60.0;
    let has_room = first.length() > 26.0 && !labels.iter().any(|it| it.overlaps(&bounds));
    if !words.is_empty() && is_legible && has_room {
        // A level line would hide behind its label.
        let lift = if (way.0[1].y - way.0[0].y).abs() < 20.0 && !is_bad { 10.0 } else { 0.0 };
        patch(&mut canvas.front, ink, at(center.x, center.y - lift), &words);
        labels.push(bounds);
    }
}

fn figure(svg: &mut Svg, vertex: &Vertex, bounds: Rect, has_namespace: bool, lang: Lang) {
    let Vertex { id, presence, is_missing, pods, .. } = vertex;
    let is_gone = *presence == Presence::Gone;
    let look = if *is_missing && !is_gone { "bad dashed" } else { tone(*presence) };
    let center = at(bounds.x + 21.0, bounds.y + 21.0);
    let mut left = bounds.x + if bounds.w < 110.0 { 6.0 } else { 42.0 };
    if pods.is_empty() {
        sheet(svg, look, bounds);
    } else {
        svg.rect(&format!("tag {look}"), bounds, 14.0);
    }
    if !pods.is_empty() {
        left = cubes(svg, pods, center, bounds.w * 0.45, is_gone);
    } else if id.kind == "PersistentVolume" && bounds.w >= 110.0 {
        let look = if is_gone { "off" } else { "now" };
        drum(svg, look, Rect::new(center.x - 13.0, center.y - 15.0, 26.0, 30.0), 9.0);
    } else if bounds.w >= 110.0 {
        let own = SYMBOLS.iter().find(|(_, kinds)| kinds.split(' ').any(|it| id.kind == it));
        program(svg, Icon::Program(own.map_or("file", |it| it.0)), center, 15.0, false);
    }
    let room = (bounds.right() - left - 4.0) * 0.94;
    let name: &str = match &pods[..] {
        [] => &id.name,
        [pod] => &pod.name,
        // Pods of one owner differ only in the end of their names.
        [pod, ..] => pod.name.rsplit_once(['…', '-']).map_or(&pod.name, |it| it.0),
    };
    let several = texts::pods(pods.len()).plain(lang);
    let kind = if pods.len() > 1 { &several } else { kind_name(&id.kind, lang) };
    let place = format!("{kind} · {}", id.namespace);
    let has_place = has_namespace && !id.namespace.is_empty() && width_of(&place) <= room;
    svg.left("", left, bounds.y + 13.0, &fitted(if has_place { &place } else { kind }, room));
    svg.left(
        if is_gone { "struck" } else { "bold ink" },
        left,
        bounds.y + 29.0,
        &fitted(name, room),
    );
    facts(svg, vertex, bounds, lang);
    let (tone, words) = match presence {
        _ if *is_missing => (if is_gone { "off" } else { "bad" }, texts::MISSING),
        Presence::New => ("now", texts::NEW),
        Presence::Gone => ("off", texts::DELETED),
        Presence::Kept => return,
    };
    let width = pill_box(center, words[lang]).w;
    pill(svg, tone, at(bounds.right() - width / 2.0 - 8.0, bounds.y - 3.0), words[lang]);
}

/// Draws pods side by side, from the center of the first. Returns the place after the last.
fn cubes(svg: &mut Svg, pods: &[PodMark], first: Point, room: f64, is_gone: bool) -> f64 {
    let pods = &pods[..pods.len().min(8)];
    let pitch = ((room - 28.0).max(0.0) / (pods.len() - 1).max(1) as f64).min(27.0);
    for (index, pod) in pods.iter().enumerate() {
        let look = if is_gone { PodDisplayState::Unknown } else { pod.look };
        cube(
            svg,
            &PodMark { look, ..pod.clone() },
            at(first.x + pitch * index as f64, first.y),
            28.0,
        );
    }
    first.x + pitch * (pods.len() - 1) as f64 + 20.0
}

/// Draws the facts that have room, those that matter most first.
fn facts(svg: &mut Svg, vertex: &Vertex, bounds: Rect, lang: Lang) {
    let mut all: Vec<&Fact> = vertex.facts.iter().collect();
    while all.len() > ((bounds.h - HEAD) / FACT) as usize {
        let plain = all.iter().rposition(|it| it.before.is_none() && !it.is_bad);
        all.remove(plain.unwrap_or(all.len() - 1));
    }
    let room = (bounds.w - 14.0) * 0.94;
    for (index, fact) in all.into_iter().enumerate() {
        let y = bounds.y + HEAD + FACT * index as f64 + 6.0;
        let ink = match (fact.is_bad, &fact.before) {
            (true, _) => "bad",
            (_, Some(_)) => "now",
            _ => "ink",
        };
        let strip = Rect::new(bounds.x + 4.0, y - 7.5, bounds.w - 8.0, 15.0);
        if let Some(share) = fact.share {
            svg.rect("glow faint", strip, 3.0);
            let tone = if fact.is_bad { "glow bad" } else { "glow now" };
            svg.rect(tone, Rect { w: strip.w * f64::from(share) / 100.0, ..strip }, 3.0);
        } else if fact.before.is_some() {
            svg.rect("glow now", strip, 3.0);
        }
        let new = if fact.value == NO_RULE { texts::NO_RULE[lang] } else { &fact.value };
        let old = fact.before.as_deref().filter(|it| !["", NO_RULE].contains(it));
        let change = old.map(|old| format!("{old} → {new}"));
        let change = change.filter(|it| width_of(it) + width_of(&fact.name) + 12.0 <= room);
        let value = fitted(change.as_deref().unwrap_or(new), room);
        let spare = room - width_of(&value) - 12.0;
        let name = if spare < width_of(&fact.name).min(80.0) {
            String::new()
        } else {
            fitted(&fact.name, spare)
        };
        svg.left("", bounds.x + 8.0, y, &name);
        match name.is_empty() {
            true => svg.left(&format!("bold {ink}"), bounds.x + 8.0, y, &value),
            false => svg.right(&format!("bold {ink}"), bounds.right() - 7.0, y, &value),
        }
    }
}
