//! Roving focus on the map. Left and Right move through a host and on to the next; Up and Down move
//! through its rows of pods and then between hosts.

pub use orrery_view::geometry::roving::*;

/// The map's focusable elements in reading order, one row per host.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Roving {
    /// No row is empty.
    pub rows: Vec<Vec<MapKey>>,
    /// The number of pod tiles per line on a host.
    pub columns: usize,
}

impl Roving {
    /// Returns `preferred` if it is on the map, otherwise the first element.
    pub fn settle(&self, preferred: Option<&MapKey>) -> Option<&MapKey> {
        match preferred.and_then(|key| self.find(key)) {
            Some((row, column)) => self.rows[row].get(column),
            None => self.rows.first()?.first(),
        }
    }

    /// Returns the element next to `from` in `direction`, or `None` at the edge.
    pub fn moved(&self, from: &MapKey, direction: Direction) -> Option<&MapKey> {
        let (row, column) = self.find(from)?;
        if let Some(key) = self.among_pods(row, column, direction) {
            return Some(key);
        }
        // Components have the same order on every host; any other row is entered at its start.
        let to_row = |index: usize| {
            let row = self.rows.get(index)?;
            row.get(column).filter(|key| matches!(key, MapKey::Part(..))).or_else(|| row.first())
        };
        match direction {
            Direction::Up => to_row(row.checked_sub(1)?),
            Direction::Down => to_row(row + 1),
            Direction::Left if column > 0 => self.rows[row].get(column - 1),
            Direction::Left => self.rows.get(row.checked_sub(1)?)?.last(),
            Direction::Right if column + 1 < self.rows[row].len() => self.rows[row].get(column + 1),
            Direction::Right => self.rows.get(row + 1)?.first(),
        }
    }

    /// Returns the element above or below on the same host, whose pods form lines under its header.
    fn among_pods(&self, row: usize, column: usize, direction: Direction) -> Option<&MapKey> {
        let keys = &self.rows[row];
        let first = keys.iter().position(|key| matches!(key, MapKey::Pod(_) | MapKey::Count(..)));
        let first = first.filter(|_| matches!(keys[0], MapKey::Host(_)))?;
        let columns = self.columns.max(1);
        let last = keys.len() - 1;
        let line = |column: usize| (column - first) / columns;
        match direction {
            Direction::Down if column < first => keys.get(first),
            Direction::Down if line(column) < line(last) => keys.get((column + columns).min(last)),
            Direction::Up if column >= first + columns => keys.get(column - columns),
            Direction::Up if column >= first => keys.first(),
            _ => None,
        }
    }

    fn find(&self, key: &MapKey) -> Option<(usize, usize)> {
        self.rows.iter().enumerate().find_map(|(row, keys)| {
            let column = keys.iter().position(|other| other == key)?;
            Some((row, column))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::pod::PodId;
    use orrery_view::subject::Part;

    fn host(name: &str) -> MapKey {
        MapKey::Host(name.into())
    }

    fn pod(uid: &str) -> MapKey {
        MapKey::Pod(PodId(uid.into()))
    }

    #[test]
    fn arrows_follow_hosts_and_pods() {
        use Direction::{Down, Left, Right, Up};
        let kubelet = MapKey::Part("c".into(), Part::Kubelet);
        let map = Roving {
            columns: 2,
            rows: vec![
                vec![MapKey::Host("m".into()), MapKey::Part("m".into(), Part::Etcd)],
                vec![pod("waits"), pod("too")],
                vec![host("a"), pod("1"), pod("2"), pod("3"), pod("4"), pod("5")],
                vec![host("b")],
                vec![host("c"), kubelet.clone(), pod("6")],
            ],
        };
        let check = |from: MapKey, direction, to: Option<MapKey>| {
            assert_eq!(map.moved(&from, direction), to.as_ref(), "{from:?} {direction:?}");
        };
        check(host("a"), Right, Some(pod("1")));
        check(pod("5"), Right, Some(host("b")));
        check(host("b"), Left, Some(pod("5")));
        check(pod("6"), Right, None);
        // Down moves through a host's lines of pods, then to the next host; Up goes back.
        check(host("a"), Down, Some(pod("1")));
        check(pod("2"), Down, Some(pod("4")));
        check(pod("4"), Down, Some(pod("5")));
        check(pod("5"), Down, Some(host("b")));
        check(host("b"), Down, Some(host("c")));
        check(host("c"), Down, Some(pod("6")));
        check(pod("6"), Down, None);
        check(host("c"), Right, Some(kubelet.clone()));
        check(kubelet, Down, Some(pod("6")));
        check(pod("6"), Up, Some(host("c")));
        check(pod("4"), Up, Some(pod("2")));
        check(pod("2"), Up, Some(host("a")));
        // A row that is not a host with pods is left in one move.
        check(MapKey::Part("m".into(), Part::Etcd), Down, Some(pod("waits")));
        check(pod("too"), Down, Some(host("a")));
        check(host("m"), Up, None);
        assert_eq!(map.settle(Some(&pod("gone"))), Some(&host("m")));
        assert_eq!(map.settle(Some(&pod("6"))), Some(&pod("6")));
    }
}
