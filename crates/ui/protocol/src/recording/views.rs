//! What a page shows after a series of changes, and the changes from one such state to another.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::sync::Arc;

use crate::host::Change;
use orrery_ui_model::console::{ConsoleChange, Line};
use orrery_ui_model::shells::FIRST_SHELL;
use orrery_view::picture::{self, Picture};
use orrery_view::pod::PodId;
use orrery_view::pod_card::PodCardView;

/// The sum of an engine's changes.
#[derive(Clone, Debug, Default)]
pub struct Views {
    picture: Picture,
    pod_cards: BTreeMap<PodId, Arc<PodCardView>>,
    /// The lines of each shell.
    screens: BTreeMap<u8, Vec<Line>>,
    /// The latest change of each view that is sent whole, unless that view is blank.
    whole: Vec<Change>,
}

impl Views {
    /// Applies the changes, and returns those that are events and no view, such as a notice.
    pub fn apply_all(&mut self, changes: Vec<Change>) -> Vec<Change> {
        changes.into_iter().filter_map(|change| self.apply(change)).collect()
    }

    /// Applies one change. Returns it if it is an event.
    pub fn apply(&mut self, change: Change) -> Option<Change> {
        match change {
            Change::Picture(change) => self.picture.apply(change),
            Change::PodCard(id, Some(detail)) => _ = self.pod_cards.insert(id, detail),
            Change::PodCard(id, None) => _ = self.pod_cards.remove(&id),
            Change::Console(ref console) => match unwrapped(console) {
                (shell, ConsoleChange::Clear) => _ = self.screens.remove(&shell),
                (shell, ConsoleChange::Lines(lines)) => {
                    self.screens.entry(shell).or_default().extend_from_slice(lines);
                }
                (_, ConsoleChange::Completion(_) | ConsoleChange::Executed(..)) => {
                    return Some(change);
                }
                _ => self.replace(change),
            },
            Change::Clock(_) | Change::Seed(_) => self.replace(change),
            _ if blank(&change).is_some() => self.replace(change),
            event => return Some(event),
        }
        None
    }

    fn replace(&mut self, change: Change) {
        self.whole.retain(|old| !is_same_view(old, &change));
        if blank(&change).as_ref() != Some(&change) {
            self.whole.push(change);
        }
    }

    /// Returns the views that are sent whole.
    pub fn whole(&self) -> &[Change] {
        &self.whole
    }

    /// Returns the changes that make a page with these views show `new`.
    pub fn changes_to(&self, new: &Self) -> Vec<Change> {
        let picture = picture::diff(&self.picture, &new.picture);
        let mut changes: Vec<Change> = picture.into_iter().map(Change::Picture).collect();
        for id in self.pod_cards.keys().filter(|id| !new.pod_cards.contains_key(*id)) {
            changes.push(Change::PodCard(id.clone(), None));
        }
        for (id, detail) in &new.pod_cards {
            if self.pod_cards.get(id) != Some(detail) {
                changes.push(Change::PodCard(id.clone(), Some(detail.clone())));
            }
        }
        changes.extend(self.screen_changes_to(new));
        let is_gone = |old: &&Change| !new.whole.iter().any(|it| is_same_view(old, it));
        changes.extend(self.whole.iter().filter(is_gone).filter_map(blank));
        changes.extend(new.whole.iter().filter(|it| !self.whole.contains(it)).cloned());
        changes
    }

    fn screen_changes_to(&self, new: &Self) -> Vec<Change> {
        let mut changes = Vec::new();
        let continues = |shell: &u8, old: &[Line]| {
            new.screens.get(shell).is_some_and(|lines| lines.starts_with(old))
        };
        for (shell, _) in self.screens.iter().filter(|(shell, old)| !continues(shell, old)) {
            changes.push(wrapped(*shell, ConsoleChange::Clear));
        }
        for (shell, lines) in &new.screens {
            let kept = self.screens.get(shell).filter(|old| continues(shell, old));
            let added = &lines[kept.map_or(0, Vec::len)..];
            if !added.is_empty() {
                changes.push(wrapped(*shell, ConsoleChange::Lines(added.to_vec())));
            }
        }
        changes
    }
}

/// Returns the number of the shell that a change concerns, and the change to that shell.
fn unwrapped(change: &ConsoleChange) -> (u8, &ConsoleChange) {
    match change {
        ConsoleChange::InShell(shell, change) => (*shell, change),
        _ => (FIRST_SHELL, change),
    }
}

fn wrapped(shell: u8, change: ConsoleChange) -> Change {
    Change::Console(match shell {
        FIRST_SHELL => change,
        _ => ConsoleChange::InShell(shell, change.into()),
    })
}

fn is_same_view(one: &Change, other: &Change) -> bool {
    let view = |change: &ConsoleChange| {
        let (shell, change) = unwrapped(change);
        (shell, discriminant(change))
    };
    match (one, other) {
        (Change::Console(one), Change::Console(other)) => view(one) == view(other),
        _ => discriminant(one) == discriminant(other),
    }
}

/// Returns the view of a change as a new page has it; `None` unless the change is a whole view
/// that can be blank.
fn blank(change: &Change) -> Option<Change> {
    Some(match change {
        Change::Flights(_) => Change::Flights(Vec::new()),
        Change::Step(_) => Change::Step(Default::default()),
        Change::Story(_) => Change::Story(None),
        Change::Narration(_) => Change::Narration(None),
        Change::Motion(_) => Change::Motion(Arc::default()),
        Change::Caption(_) => Change::Caption(Arc::default()),
        Change::Masters(_) => Change::Masters(None),
        Change::Duties(_) => Change::Duties(Arc::default()),
        Change::Lanes(_) => Change::Lanes(Arc::default()),
        Change::Branches(_) => Change::Branches(Vec::new()),
        Change::Comparison(_) => Change::Comparison(None),
        Change::Inspector(_) => Change::Inspector(None),
        Change::Summary(_) => Change::Summary(Vec::new()),
        Change::Raft(_) => Change::Raft(Arc::default()),
        Change::Network(_) => Change::Network(Arc::default()),
        Change::Stream(_) => Change::Stream(Default::default()),
        Change::Player(_) => Change::Player(None),
        Change::Overview(_) => Change::Overview(None),
        Change::Rollouts(_) => Change::Rollouts(Arc::default()),
        Change::CloseUp(_) => Change::CloseUp(None),
        Change::Component(_) => Change::Component(None),
        Change::Traffic(_) => Change::Traffic(Arc::default()),
        Change::Requests(_) => Change::Requests(Default::default()),
        Change::Failure(_) => Change::Failure(None),
        Change::Applied(_) => Change::Applied(Vec::new()),
        Change::App(_) => Change::App(Arc::default()),
        Change::Stored(_) => Change::Stored(Arc::default()),
        Change::CommandEffects(_) => Change::CommandEffects(None),
        Change::Console(change) => {
            let (shell, change) = unwrapped(change);
            wrapped(shell, blank_console(change)?)
        }
        Change::Picture(_)
        | Change::PodCard(..)
        | Change::Clock(_)
        | Change::Seed(_)
        | Change::Review(_)
        | Change::Diagnostics(..)
        | Change::FixPreview(_)
        | Change::Download(_)
        | Change::Examples(_)
        | Change::Open(_)
        | Change::Opened(_)
        | Change::Edited(_)
        | Change::Draft(_)
        | Change::Notice(_)
        | Change::JsApi(_)
        | Change::Loading(_)
        | Change::Tutorial(_) => return None,
    })
}

fn blank_console(change: &ConsoleChange) -> Option<ConsoleChange> {
    Some(match change {
        ConsoleChange::Busy(_) => ConsoleChange::Busy(false),
        ConsoleChange::InContainer(_) => ConsoleChange::InContainer(None),
        ConsoleChange::LoggedIn(_) => ConsoleChange::LoggedIn(None),
        ConsoleChange::Continued(_) => ConsoleChange::Continued(false),
        ConsoleChange::Editing(_) => ConsoleChange::Editing(None),
        ConsoleChange::Shells(_) => ConsoleChange::Shells(Default::default()),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use orrery_ui_model::console::LineKind;

    use super::*;
    use crate::host::Notice;

    fn printed(shell: u8, texts: &[&str]) -> Change {
        let lines = texts.iter().map(|text| Line::plain(LineKind::Output, text));
        wrapped(shell, ConsoleChange::Lines(lines.collect()))
    }

    #[test]
    fn going_back_clears_what_the_earlier_state_lacks() {
        let mut early = Views::default();
        let notice = Change::Notice(Notice::NothingAhead);
        let events = early.apply_all(vec![printed(1, &["a"]), Change::Seed(1), notice.clone()]);
        assert_eq!(events, [notice]);
        let mut late = early.clone();
        let added =
            vec![printed(1, &["b"]), printed(2, &["c"]), wrapped(2, ConsoleChange::Busy(true))];
        late.apply_all(added.clone());
        assert_eq!(early.changes_to(&late), added);
        let removed = [
            wrapped(1, ConsoleChange::Clear),
            wrapped(2, ConsoleChange::Clear),
            printed(1, &["a"]),
            wrapped(2, ConsoleChange::Busy(false)),
        ];
        assert_eq!(late.changes_to(&early), removed);
        assert_eq!(late.changes_to(&late), []);
    }
}
