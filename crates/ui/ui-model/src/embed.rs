//! Where the panes of an embed stand in the page's layout.
//!
//! Invariant: each listed pane is in view, or one tab away.

use orrery_i18n::{Texts, chrome, embed as texts, layout, raft, share};
use orrery_view::embed::Pane;

/// The width from which the editor or Details stands beside the picture.
pub const COLUMNS_WIDTH_MIN: f64 = 860.0;

/// The places of the panes. The time bar is always a row, and so is a terminal below a view.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Arrangement {
    /// The pane in the left column.
    pub left: Option<Pane>,
    /// The panes that take turns in the picture's place.
    pub tabs: Vec<Pane>,
}

impl Arrangement {
    /// Places the `listed` panes. Those that are only `needed` at present become tabs, so that the
    /// picture keeps its width.
    pub fn new(listed: &[Pane], needed: &[Pane], has_column: bool) -> Self {
        let has_view = listed.iter().any(|pane| pane.is_view());
        let is_row = |pane: &Pane| match pane {
            Pane::Terminal | Pane::Activity => has_view,
            pane => *pane == Pane::Time,
        };
        let mut tabs: Vec<Pane> = listed.iter().copied().filter(|pane| !is_row(pane)).collect();
        let text = [Pane::Yaml, Pane::Inspector].into_iter().find(|pane| tabs.contains(pane));
        let left = text.filter(|_| has_column && tabs.len() > 1);
        tabs.retain(|pane| Some(*pane) != left);
        tabs.extend(needed.iter().filter(|pane| !listed.contains(pane) && !is_row(pane)));
        Self { left, tabs }
    }

    pub fn has(&self, pane: Pane) -> bool {
        self.left == Some(pane) || self.tabs.contains(&pane)
    }

    pub fn has_view(&self) -> bool {
        self.tabs.iter().any(|pane| pane.is_view())
    }

    /// Returns whether Details has a place of its own. Otherwise it slides over the others.
    pub fn pins_details(&self) -> bool {
        self.left == Some(Pane::Inspector) || self.has(Pane::Inspector) && !self.has_view()
    }

    /// Returns whether `pane` can be in the picture's place. A view leads to the other views.
    pub fn can_be_in_front(&self, pane: Pane) -> bool {
        match pane {
            _ if pane.is_view() => self.has_view(),
            Pane::Inspector if self.has_view() => false,
            _ => self.tabs.contains(&pane),
        }
    }
}

/// Returns a pane's name, for its tab and for Share.
pub fn title(pane: Pane) -> &'static Texts {
    match pane {
        Pane::App => &orrery_i18n::app::APP,
        Pane::Map => &chrome::PANEL_MAP,
        Pane::Network => &texts::SERVICE,
        Pane::Raft => &raft::VIEW_RAFT,
        Pane::Objects => &chrome::VIEW_OBJECTS,
        Pane::Yaml => &layout::EDITOR,
        Pane::Terminal => &chrome::PANEL_TERMINAL,
        Pane::Activity => &chrome::PANEL_RECORD,
        Pane::Inspector => &layout::DETAILS,
        Pane::Time => &share::TIME,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_of_panes_places_each_and_has_one_in_front() {
        for choice in 0..1 << Pane::ALL.len() {
            let chosen = Pane::ALL.into_iter().filter(|pane| choice & (1 << *pane as u32) != 0);
            let listed = Pane::parse(&chosen.map(Pane::slug).collect::<Vec<_>>().join(","));
            for has_column in [false, true] {
                let places = Arrangement::new(&listed, &[], has_column);
                assert!(places.tabs.iter().any(|it| places.can_be_in_front(*it)), "{listed:?}");
                for pane in listed.iter().filter(|pane| **pane != Pane::Time) {
                    let is_console = matches!(pane, Pane::Terminal | Pane::Activity);
                    assert_ne!(places.has(*pane), is_console && places.has_view(), "{listed:?}");
                }
            }
        }
    }

    #[test]
    fn only_a_listed_editor_takes_the_left_column() {
        let places = |view| Arrangement::new(&Pane::parse(view), &[Pane::Yaml], true);
        assert_eq!(places("cluster,yaml").left, Some(Pane::Yaml));
        assert_eq!(places("cluster,yaml").tabs, [Pane::Map]);
        assert_eq!(places("placement").tabs, [Pane::Map, Pane::Yaml]);
    }
}
