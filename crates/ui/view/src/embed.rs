//! Embed layout: the `view=` query parameter lists the panes to show, in order.
//!
//! Invariant: any URL yields at least one pane, and no pane twice.

/// A part of the page that can be embedded on its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pane {
    /// The map of nodes and pods. Released addresses and lessons spell it `placement`.
    Map,
    /// The close-up of a Service.
    Network,
    /// The etcd members.
    Raft,
    /// The objects, by owner.
    Objects,
    /// The editor.
    Yaml,
    Terminal,
    /// The Activity log.
    Activity,
    /// The details of the selection.
    Inspector,
    /// The playback controls and the timeline.
    Time,
    /// The diagram of the application.
    App,
}

impl Pane {
    /// All panes, in the order the page offers them.
    pub const ALL: [Self; 10] = [
        Self::Map,
        Self::App,
        Self::Network,
        Self::Raft,
        Self::Objects,
        Self::Yaml,
        Self::Terminal,
        Self::Activity,
        Self::Inspector,
        Self::Time,
    ];

    /// Returns the pane's name in the URL.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::App => "app",
            Self::Map => "placement",
            Self::Network => "network",
            Self::Raft => "raft",
            Self::Objects => "objects",
            Self::Yaml => "yaml",
            Self::Terminal => "terminal",
            Self::Activity => "record",
            Self::Inspector => "inspector",
            Self::Time => "time",
        }
    }

    /// Returns the pane with this name in the URL. The map also goes by the name of its view.
    pub fn named(name: &str) -> Option<Self> {
        let slug = if name == "cluster" { Self::Map.slug() } else { name };
        Self::ALL.into_iter().find(|pane| pane.slug() == slug)
    }

    /// Returns whether this is one of the views that share the center of the page.
    pub const fn is_view(self) -> bool {
        matches!(self, Self::App | Self::Map | Self::Network | Self::Raft | Self::Objects)
    }

    /// Parses the value of `view=`. A lone center pane also gets the time bar, for compatibility
    /// with links that name only a view.
    pub fn parse(view: &str) -> Vec<Self> {
        let mut panes = Vec::new();
        for name in view.split(',') {
            let pane = Self::named(name.trim());
            panes.extend(pane.filter(|pane| !panes.contains(pane)));
        }
        match panes[..] {
            [] | [Self::Time] => vec![Self::Map, Self::Time],
            [view] if view.is_view() => vec![view, Self::Time],
            _ => panes,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn view_parameter_lists_panes_in_order() {
        use Pane::{Activity, Inspector, Map, Objects, Raft, Terminal, Time, Yaml};
        let check = |view, panes: &[Pane]| assert_eq!(Pane::parse(view), panes, "{view}");
        check("", &[Map, Time]);
        check("raft", &[Raft, Time]);
        check("app", &[Pane::App, Time]);
        check("time", &[Map, Time]);
        check("terminal", &[Terminal]);
        check("time,yaml,placement", &[Time, Yaml, Map]);
        check("record, inspector ,objects", &[Activity, Inspector, Objects]);
        check("raft,raft,,nonsense", &[Raft, Time]);
        check("\u{0}=<b>,%%", &[Map, Time]);
    }
}
