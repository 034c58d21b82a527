//! Indexed Job completion indexes, stored as intervals and formatted as `0,2-4`.
//!
//! Models pkg/controller/job/indexed_job_utils.go orderedIntervals.

use std::fmt::{self, Display};

/// A set of indexes as sorted, non-adjacent, inclusive ranges.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Indexes(Vec<(i64, i64)>);

impl Indexes {
    /// Parses the indexes below `end`, stopping at the first malformed entry.
    pub(super) fn parse(text: &str, end: i64) -> Self {
        let mut all = Self::default();
        for part in text.split(',').filter(|part| !part.is_empty()) {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (Ok(first), Ok(last)) = (first.parse(), last.parse::<i64>()) else { break };
            if first < end {
                all.push((first, last.min(end - 1)));
            }
        }
        all
    }

    /// Appends a range, merging it with the last one if they touch.
    fn push(&mut self, (first, last): (i64, i64)) {
        match self.0.last_mut() {
            Some((_, end)) if *end + 1 >= first => *end = last.max(*end),
            _ => self.0.push((first, last)),
        }
    }

    pub(super) fn insert(&mut self, index: i64) {
        if self.contains(index) {
            return;
        }
        let at = self.0.partition_point(|(first, _)| *first < index);
        let mut all = std::mem::take(&mut self.0);
        all.insert(at, (index, index));
        all.into_iter().for_each(|range| self.push(range));
    }

    pub(super) fn contains(&self, index: i64) -> bool {
        let at = self.0.partition_point(|(first, _)| *first <= index);
        at > 0 && index <= self.0[at - 1].1
    }

    /// Returns the number of indexes.
    pub(super) fn total(&self) -> i64 {
        self.0.iter().map(|(first, last)| last - first + 1).sum()
    }

    /// Returns the size of the intersection with `other`.
    pub(super) fn intersection_len(&self, other: &Self) -> i64 {
        let overlap = |(a, b): &(i64, i64), (c, d): &(i64, i64)| (b.min(d) - a.max(c) + 1).max(0);
        self.0.iter().map(|one| other.0.iter().map(|two| overlap(one, two)).sum::<i64>()).sum()
    }
}

impl Display for Indexes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, (first, last)) in self.0.iter().enumerate() {
            let comma = if at > 0 { "," } else { "" };
            match last - first {
                0 => write!(f, "{comma}{first}")?,
                // Two consecutive indexes are printed as a list, not a range.
                1 => write!(f, "{comma}{first},{last}")?,
                _ => write!(f, "{comma}{first}-{last}")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Indexes;

    #[test]
    fn adjacent_indexes_merge_and_print_as_ranges() {
        let mut indexes = Indexes::parse("0,2-3,9-20", 10);
        assert_eq!((indexes.to_string().as_str(), indexes.total()), ("0,2,3,9", 4));
        for index in [1, 5, 1] {
            indexes.insert(index);
        }
        assert_eq!(indexes.to_string(), "0-3,5,9");
        assert_eq!(indexes.intersection_len(&Indexes::parse("3-5", 10)), 2);
        assert!(indexes.contains(5) && !indexes.contains(4) && !indexes.contains(10));
    }
}
