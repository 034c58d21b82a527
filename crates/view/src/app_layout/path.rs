//! Routes as SVG paths.

use super::{RETURN_OFFSET, Route};

const RADIUS: i32 = 10;

impl Route {
    /// Returns the line from the caller to the callee, with rounded corners.
    pub fn path(&self) -> String {
        rounded(&self.points)
    }

    /// Returns the parallel line on which failures come back, from the callee to the caller.
    pub fn return_path(&self) -> String {
        rounded(&self.return_points())
    }

    pub(super) fn return_points(&self) -> Vec<[i32; 2]> {
        let mut points = self.points.clone();
        for (index, ends) in self.points.windows(2).enumerate() {
            for point in &mut points[index..index + 2] {
                point[0] -= (ends[1][1] - ends[0][1]).signum() * RETURN_OFFSET;
                point[1] += (ends[1][0] - ends[0][0]).signum() * RETURN_OFFSET;
            }
        }
        points.reverse();
        points
    }
}

fn rounded(points: &[[i32; 2]]) -> String {
    let [first, .., last] = points else { return String::new() };
    let mut path = format!("M{} {}", first[0], first[1]);
    for bend in points.windows(3) {
        let [x, y] = bend[1];
        let distance = |to: [i32; 2]| (to[0] - x).abs() + (to[1] - y).abs();
        let radius = RADIUS.min(distance(bend[0]) / 2).min(distance(bend[2]) / 2);
        let toward = |to: [i32; 2]| {
            format!("{} {}", x + (to[0] - x).signum() * radius, y + (to[1] - y).signum() * radius)
        };
        path += &format!("L{}Q{x} {y} {}", toward(bend[0]), toward(bend[2]));
    }
    path + &format!("L{} {}", last[0], last[1])
}
