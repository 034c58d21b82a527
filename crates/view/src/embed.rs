//! What the page shows within another: `view=` names its panes, and their order is the layout.
//!
//! Invariant: there is always a pane to show, whatever the address says, and none twice.

/// A part of the page that can stand alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pane {
    /// Where things run.
    Placement,
    /// Who asks whom.
    Network,
    /// The members of etcd.
    Raft,
    /// Who owns what.
    Objects,
    /// The manifest.
    Yaml,
    /// The terminal.
    Terminal,
    /// The record.
    Record,
    /// What is selected.
    Inspector,
    /// The buttons of time, and the history.
    Time,
}

impl Pane {
    /// All of them, in the order in which the page offers them.
    pub const ALL: [Self; 9] = [
        Self::Placement,
        Self::Network,
        Self::Raft,
        Self::Objects,
        Self::Yaml,
        Self::Terminal,
        Self::Record,
        Self::Inspector,
        Self::Time,
    ];

    /// Its name in the address.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Placement => "placement",
            Self::Network => "network",
            Self::Raft => "raft",
            Self::Objects => "objects",
            Self::Yaml => "yaml",
            Self::Terminal => "terminal",
            Self::Record => "record",
            Self::Inspector => "inspector",
            Self::Time => "time",
        }
    }

    /// Whether it is one of the views that share the middle of the page.
    pub const fn is_view(self) -> bool {
        matches!(self, Self::Placement | Self::Network | Self::Raft | Self::Objects)
    }

    /// The panes that `view=` names. A view alone has its time below it, as it had before there
    /// were lists.
    pub fn read(view: &str) -> Vec<Self> {
        let mut panes = Vec::new();
        for name in view.split(',') {
            let pane = Self::ALL.into_iter().find(|pane| pane.slug() == name.trim());
            panes.extend(pane.filter(|pane| !panes.contains(pane)));
        }
        match panes[..] {
            [] | [Self::Time] => vec![Self::Placement, Self::Time],
            [view] if view.is_view() => vec![view, Self::Time],
            _ => panes,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_names_panes_in_their_order() {
        use Pane::{Inspector, Objects, Placement, Raft, Record, Terminal, Time, Yaml};
        let check = |view, panes: &[Pane]| assert_eq!(Pane::read(view), panes, "{view}");
        check("", &[Placement, Time]);
        check("raft", &[Raft, Time]);
        check("time", &[Placement, Time]);
        check("terminal", &[Terminal]);
        check("time,yaml,placement", &[Time, Yaml, Placement]);
        check("record, inspector ,objects", &[Record, Inspector, Objects]);
        check("raft,raft,,nonsense", &[Raft, Time]);
        check("\u{0}=<b>,%%", &[Placement, Time]);
    }
}
