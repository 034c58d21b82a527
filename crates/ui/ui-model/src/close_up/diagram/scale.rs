//! A time axis on which a long wait takes less room than its share.

/// A wait is shortened if it is longer than this, and than three times all the shorter ones.
const LONG_MILLIS: f64 = 45_000.0;
/// The least time with which a wait is compared.
const BASE_MILLIS: f64 = 10_000.0;

pub(super) struct Scale {
    /// Each instant at which something happens, with its place.
    pub points: Vec<(u64, f64)>,
    /// The shortened waits: the place of the middle, and the length.
    pub breaks: Vec<(f64, u64)>,
}

impl Scale {
    /// Lays out the time from 0 to `length` between two places. `instants` must be sorted.
    pub(super) fn new(instants: &[u64], length: u64, [left, right]: [f64; 2]) -> Self {
        let mut times: Vec<u64> = [0].iter().chain(instants).chain(&[length]).copied().collect();
        times.dedup();
        let gaps: Vec<f64> =
            times.windows(2).map(|it| it[1].saturating_sub(it[0]) as f64).collect();
        let inner = &gaps[..gaps.len().saturating_sub(1)];
        let below = |limit: f64| inner.iter().filter(|it| **it < limit).sum::<f64>();
        let is_long = |gap: &f64| *gap > LONG_MILLIS && *gap > 3.0 * below(*gap);
        let shortest_long = inner.iter().copied().filter(is_long).fold(f64::MAX, f64::min);
        let base = below(shortest_long).max(BASE_MILLIS);
        let weigh = |gap: &f64| if *gap < shortest_long { *gap } else { (gap * base).sqrt() };
        let mut weights: Vec<f64> = inner.iter().map(weigh).collect();
        // Time runs on after the last event, which must not push the events together.
        let most = (weights.iter().sum::<f64>() * 0.4).max(BASE_MILLIS / 2.0);
        weights.extend(gaps.last().map(|it| it.min(most)));
        let unit = (right - left) / weights.iter().sum::<f64>().max(1.0);
        let mut scale = Self { points: vec![(0, left)], breaks: Vec::new() };
        let mut x = left;
        for ((time, gap), weight) in times[1..].iter().zip(gaps).zip(weights) {
            if weight < gap * 0.8 {
                scale.breaks.push((x + weight * unit / 2.0, gap as u64));
            }
            x += weight * unit;
            scale.points.push((*time, x));
        }
        scale
    }

    pub(super) fn x(&self, time: u64) -> f64 {
        let next = self.points.partition_point(|it| it.0 <= time);
        let (from, left) = self.points[next.saturating_sub(1)];
        let Some((to, right)) = self.points.get(next) else { return left };
        left + (right - left) * (time - from) as f64 / (to - from) as f64
    }
}

#[cfg(test)]
mod tests {
    use super::Scale;

    #[test]
    fn a_back_off_keeps_its_proportions_and_only_a_long_wait_is_cut() {
        let back_off = Scale::new(&[10_000, 30_000, 70_000], 80_000, [0.0, 800.0]);
        assert_eq!([10_000, 30_000, 70_000].map(|it| back_off.x(it)), [100.0, 300.0, 700.0]);
        assert_eq!(back_off.breaks, []);
        let eviction = Scale::new(&[2_000, 302_000, 304_000], 3_600_000, [0.0, 800.0]);
        let lengths: Vec<u64> = eviction.breaks.iter().map(|it| it.1).collect();
        assert_eq!(lengths, [300_000, 3_296_000]);
        assert!(eviction.x(2_000) > 15.0, "{}", eviction.x(2_000));
    }
}
