//! Draws a lesson's cluster as SVG, from the numbers of its poster in `embed/posters.js`.
//!
//! It shows what `embed/poster.js` shows. The page's stylesheet supplies the colors.

use std::f64::consts::TAU;

const WIDTH: usize = 360;
const HEIGHT: usize = 216;
/// The margin of the picture and the space between machines.
const GAP: usize = 8;
/// The distance between the centers of two pods.
const POD: usize = 16;
/// The most machines in a row, and the width that one needs for its long labels.
const ROW_MAX: usize = 9;
const LABEL_WIDTH: usize = 76;

/// The scheduler and the controllers around the API server, and etcd's drum.
const CONTROL_PLANE: &str = r#"<rect class="plane" x="8" y="8" width="344" height="116" rx="12"/>
<path class="wire" d="M60 32h74v52M220 32h-74v52M140 124V84h134"/>
<circle class="program" cx="60" cy="32" r="14"/><text x="60" y="61">scheduler</text>
<circle class="program" cx="220" cy="32" r="14"/><text x="220" y="61">controllers</text>
<g class="hub"><circle cx="140" cy="84" r="33"/><text x="140" y="88">apiserver</text></g>
<path class="program" d="M274 27v78a36 12 0 0 0 72 0V27"/>
<ellipse class="program lid" cx="310" cy="27" rx="36" ry="12"/><text x="310" y="31">etcd</text>"#;

/// A lesson's cluster.
pub struct Picture {
    pub masters: usize,
    /// The number of the master whose etcd member leads, from 1; 0 if none does.
    leader: usize,
    unscheduled: usize,
    /// The number of pods on each worker.
    pub workers: Vec<usize>,
    /// Whether the picture shows the etcd members instead of the machines.
    pub is_ring: bool,
}

impl Picture {
    /// Returns the cluster of the lesson `name`, or `None` until its poster has been recorded.
    pub fn of(name: &str, posters: &str) -> Option<Self> {
        let (_, poster) = posters.split_once(&format!("\n    \"{name}\": {{"))?;
        let field =
            |key: &str| poster.split_once(&format!("\n      {key}: \""))?.1.split('"').next();
        let numbers = field("map")?.split('-').next()?.split('.').map(|number| number.parse().ok());
        let numbers: Vec<usize> = numbers.collect::<Option<_>>()?;
        let [masters, leader, unscheduled, ref workers @ ..] = numbers[..] else { return None };
        let is_ring = field("view")?.starts_with("raft") || workers.is_empty();
        Some(Self { masters, leader, unscheduled, workers: workers.to_vec(), is_ring })
    }

    /// Returns the `<svg>` element, with further `attributes`.
    pub fn svg(&self, attributes: &str) -> String {
        let shapes = if self.is_ring { self.ring() } else { self.machines() };
        format!(
            "<svg class=\"picture\" viewBox=\"0 0 {WIDTH} {HEIGHT}\" {attributes}>{shapes}</svg>"
        )
    }

    fn ring(&self) -> String {
        let x = WIDTH / 2;
        let y = HEIGHT / 2;
        let radius = HEIGHT / 2 - 32;
        let mut svg = circle("lane", x, y, radius);
        for member in 1..=self.masters {
            let (sin, cos) = (TAU * (member - 1) as f64 / self.masters as f64).sin_cos();
            let x = x as f64 + radius as f64 * sin;
            let y = y as f64 - radius as f64 * cos;
            let x = x.round() as usize;
            let y = y.round() as usize;
            let class = if member == self.leader { "member leader" } else { "member" };
            let disc = circle("host", x, y, 22);
            let name = label(x, y + 4, &format!("m{member}"));
            svg += &format!("<g class=\"{class}\">{disc}{name}</g>");
        }
        svg
    }

    fn machines(&self) -> String {
        let mut svg = CONTROL_PLANE.to_owned();
        for master in 1..=self.masters.min(ROW_MAX) {
            let class = if master == self.leader { "master leader" } else { "master" };
            svg += &rect(class, 6 + master * 11, 100, 9, 16);
        }
        svg += &pods("pod waiting", self.unscheduled, (272, 44), (76, 64));
        for ((worker, x, width), count) in row(self.workers.len()).zip(&self.workers) {
            let middle = x + width / 2;
            let name = format!("{}{worker}", if width >= LABEL_WIDTH { "node-" } else { "n" });
            svg += &format!("<path class=\"wire\" d=\"M140 124v7H{middle}v7\"/>");
            svg += &rect("room", x, 138, width, 70);
            svg += &pods("pod", *count, (x, 150), (width, 2 * POD));
            let case = rect("case", x, 188, width, 20) + &label(middle, 202, &name);
            svg += &format!("<g class=\"worker\">{case}</g>");
        }
        svg
    }
}

/// Returns the number, left edge and width of each machine in a row.
fn row(count: usize) -> impl Iterator<Item = (usize, usize, usize)> {
    let pitch = (WIDTH - GAP) / count.clamp(1, ROW_MAX);
    (0..count.min(ROW_MAX)).map(move |at| (at + 1, GAP + at * pitch, pitch - GAP))
}

/// Draws as many of `count` pods as fit into a box.
fn pods(class: &str, count: usize, (x, y): (usize, usize), size: (usize, usize)) -> String {
    let columns = (size.0 - 12) / POD;
    let rows = size.1 / POD;
    let pod = |at: usize| {
        let middle = x + 14 + at % columns * POD;
        let top = y + at / columns * POD;
        format!("<path class=\"{class}\" d=\"M{middle} {top}l7 4v8l-7 4-7-4v-8z\"/>")
    };
    (0..count.min(columns * rows)).map(pod).collect()
}

fn rect(class: &str, x: usize, y: usize, width: usize, height: usize) -> String {
    let size = format!("width=\"{width}\" height=\"{height}\"");
    format!("<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" {size} rx=\"4\"/>")
}

fn circle(class: &str, x: usize, y: usize, radius: usize) -> String {
    format!("<circle class=\"{class}\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>")
}

fn label(x: usize, y: usize, text: &str) -> String {
    format!("<text x=\"{x}\" y=\"{y}\">{text}</text>")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn draw(view: &str, map: &str) -> String {
        let posters = format!("\n    \"a\": {{\n      view: \"{view}\",\n      map: \"{map}\",\n");
        assert!(Picture::of("b", &posters).is_none());
        Picture::of("a", &posters).unwrap().svg("")
    }

    #[test]
    fn the_picture_has_the_machines_and_pods_of_the_poster() {
        let svg = draw("placement", "3.2.1.4.0");
        let count = |part: &str| svg.matches(part).count();
        assert_eq!(
            ["\"master", ">node-", "leader", "waiting", "\"pod\""].map(count),
            [3, 2, 1, 1, 4]
        );
    }

    #[test]
    fn a_raft_lesson_shows_its_members() {
        assert_eq!(draw("raft", "5.0.0.1").matches("\"member\"").count(), 5);
    }

    #[test]
    fn a_large_cluster_stays_a_small_picture() {
        assert!(draw("", &format!("5.1.999{}", ".999".repeat(500))).len() < 10_000);
    }
}
