//! Keyboard navigation for a tree of expandable rows.
//!
//! Models the ARIA treegrid pattern: Right expands or moves to the first child, Left collapses or
//! moves to the parent, and Up and Down move through the visible rows.

/// A visible row.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Row<K> {
    pub key: K,
    /// The depth, from 1.
    pub level: usize,
    /// Whether the row is expanded; `None` if it has no children.
    pub open: Option<bool>,
    /// The row's position among its siblings, from 1, and their count (`aria-posinset` and
    /// `aria-setsize`).
    pub place: (usize, usize),
}

/// The effect of a key press.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Motion {
    /// Focuses the row at this index.
    To(usize),
    /// Expands or collapses the focused row.
    Toggle,
    /// Selects the focused row.
    Select,
}

/// Returns the effect of `key` on row `at`, or `None` if it has none.
pub fn on_key<K>(rows: &[Row<K>], at: usize, key: &str) -> Option<Motion> {
    let row = rows.get(at)?;
    match key {
        "ArrowDown" => (at + 1 < rows.len()).then_some(Motion::To(at + 1)),
        "ArrowUp" => at.checked_sub(1).map(Motion::To),
        "Home" => Some(Motion::To(0)),
        "End" => Some(Motion::To(rows.len() - 1)),
        "ArrowRight" => match row.open {
            Some(true) => Some(Motion::To(at + 1)),
            Some(false) => Some(Motion::Toggle),
            None => None,
        },
        "ArrowLeft" if row.open == Some(true) => Some(Motion::Toggle),
        "ArrowLeft" => {
            let parent = rows[..at].iter().rposition(|other| other.level < row.level);
            parent.map(Motion::To)
        }
        "Enter" | " " => Some(Motion::Select),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_move_expand_and_collapse() {
        let row = |level, open| Row { key: (), level, open, place: (1, 1) };
        let rows = [row(1, Some(true)), row(2, Some(false)), row(2, None)];
        let check = |at, key, expected| assert_eq!(on_key(&rows, at, key), expected, "{at} {key}");
        check(0, "ArrowDown", Some(Motion::To(1)));
        check(2, "ArrowDown", None);
        check(0, "ArrowRight", Some(Motion::To(1)));
        check(1, "ArrowRight", Some(Motion::Toggle));
        check(2, "ArrowRight", None);
        check(2, "ArrowLeft", Some(Motion::To(0)));
        check(0, "ArrowLeft", Some(Motion::Toggle));
        check(0, "ArrowUp", None);
        check(1, "Enter", Some(Motion::Select));
        check(1, "x", None);
    }
}
