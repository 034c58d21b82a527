//! Routes as paths.

use super::{RETURN_OFFSET, Route};
use crate::geometry::Point;
use crate::geometry::path::Path;

impl Route {
    /// Returns the line from the caller to the callee.
    pub fn path(&self) -> Path {
        through(&self.points)
    }

    /// Returns the parallel line on which failures come back, from the callee to the caller.
    pub fn return_path(&self) -> Path {
        through(&self.return_points())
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

fn through(points: &[[i32; 2]]) -> Path {
    Path::through(&points.iter().map(|&[x, y]| Point::new(x.into(), y.into())).collect::<Vec<_>>())
}
