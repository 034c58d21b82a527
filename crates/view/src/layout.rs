//! The page's layout: its mode for a window size, and the settings that survive a reload.

/// The arrangement of the page's panels.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LayoutMode {
    /// The editor and the terminal left of the map, the inspector right of it.
    Columns,
    /// The map above a dock that shows one of the other panels.
    Dock,
    /// One panel at a time.
    Single,
}

impl LayoutMode {
    /// Returns the mode for a window of this size. Only a wide window offers a choice.
    pub fn choose((width, height): (f64, f64), prefers_dock: bool) -> Self {
        match width {
            ..700.0 => Self::Single,
            ..1180.0 if height < 600.0 => Self::Single,
            ..1180.0 => Self::Dock,
            _ if prefers_dock => Self::Dock,
            _ => Self::Columns,
        }
    }

    /// Returns the value of `data-layout`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Columns => "columns",
            Self::Dock => "dock",
            Self::Single => "single",
        }
    }
}

/// Parses stored settings: `N` whole numbers between spaces. Returns `None` for any other text.
pub fn parse_settings<const N: usize>(text: &str) -> Option<[u16; N]> {
    let numbers: Option<Vec<u16>> = text.split(' ').map(|word| word.parse().ok()).collect();
    numbers?.try_into().ok()
}

/// Formats settings for [`parse_settings`].
pub fn format_settings(numbers: &[u16]) -> String {
    numbers.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_wide_window_follows_the_preference() {
        use LayoutMode::{Columns, Dock, Single};
        let modes = |size| [false, true].map(|dock| LayoutMode::choose(size, dock));
        assert_eq!(modes((1280.0, 720.0)), [Columns, Dock]);
        assert_eq!(modes((768.0, 1024.0)), [Dock, Dock]);
        assert_eq!(modes((844.0, 390.0)), [Single, Single]);
        assert_eq!(modes((390.0, 844.0)), [Single, Single]);
    }

    #[test]
    fn damaged_settings_are_ignored() {
        assert_eq!(parse_settings(&format_settings(&[392, 0, 1])), Some([392, 0, 1]));
        for text in ["", "1 2", "1 2 3 4", "1 -2 3", "1 NaN 3", "1 99999999 3"] {
            assert_eq!(parse_settings::<3>(text), None, "{text}");
        }
    }
}
