//! Keyboard shortcuts for the map, the timeline and the Raft sandbox.
//!
//! Models the conventions of video players: comma and period step, J K L shuttle, digits jump to
//! tenths. Keys with a modifier are left to the browser.

use std::time::Duration;

use crate::intent::Intent;
use orrery_view::clock::{ClockView, SeekTo, StepSize};
use orrery_view::geometry::roving::Direction;
use orrery_view::timebar::LanesView;

/// A key press, as the browser reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Press<'a> {
    /// `KeyboardEvent.key`.
    pub key: &'a str,
    pub shift: bool,
    /// Whether Control, Alt or Meta is held.
    pub modified: bool,
}

/// The area that has the focus.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Area {
    /// The map, where arrow keys move the focus.
    Map,
    /// The timeline, where arrow keys seek.
    Timeline,
    /// The Raft sandbox.
    Bench,
}

/// The effect of a key press.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KeyAction {
    /// Sends this intent.
    Send(Intent),
    /// Moves the focus on the map.
    Move(Direction),
    /// Opens the action menu of the focused subject.
    Menu,
    /// Opens the keyboard help.
    Help,
    /// Zooms the timeline in (`true`) or out by a factor of two.
    Zoom(bool),
    /// Pans the timeline right (`true`) or left.
    Pan(bool),
    /// Clears the selection.
    Deselect,
}

/// Returns the key of a keyboard event as a Latin layout would report it. In Hangul mode, `key` is
/// a jamo or `Process`, and only `code`, such as `KeyK`, identifies the key.
pub fn latin_key(key: String, code: &str) -> String {
    if key.is_ascii() && key != "Process" {
        return key;
    }
    match code {
        "Comma" => ",".to_owned(),
        "Period" => ".".to_owned(),
        "BracketLeft" => "[".to_owned(),
        "BracketRight" => "]".to_owned(),
        _ => code
            .strip_prefix("Key")
            .or(code.strip_prefix("Digit"))
            .map_or(key, str::to_ascii_lowercase),
    }
}

/// Returns the action bound to `press` in `area`, if any. `single_keys` enables character key
/// shortcuts, which the user can turn off.
pub fn action(
    press: Press<'_>,
    area: Area,
    single_keys: bool,
    clock: &ClockView,
    lanes: &LanesView,
) -> Option<KeyAction> {
    if press.modified {
        return None;
    }
    match press.key {
        "ArrowLeft" => arrow_action(Direction::Left, press.shift, area, clock),
        "ArrowRight" => arrow_action(Direction::Right, press.shift, area, clock),
        "ArrowUp" => arrow_action(Direction::Up, press.shift, area, clock),
        "ArrowDown" => arrow_action(Direction::Down, press.shift, area, clock),
        // The sandbox relies on the browser's own context menu handling.
        "F10" if press.shift && area == Area::Map => Some(KeyAction::Menu),
        "ContextMenu" if area == Area::Map => Some(KeyAction::Menu),
        "Escape" => Some(KeyAction::Deselect),
        "Home" => seek(SeekTo::Start),
        "End" => seek(SeekTo::Now),
        key if single_keys => character_action(key, area, clock, lanes),
        _ => None,
    }
}

#[allow(clippy::unnecessary_wraps, reason = "it ends arms that are optional")]
fn seek(to: SeekTo) -> Option<KeyAction> {
    Some(KeyAction::Send(Intent::Seek(to)))
}

fn arrow_action(arrow: Direction, shift: bool, area: Area, clock: &ClockView) -> Option<KeyAction> {
    match area {
        Area::Map => return Some(KeyAction::Move(arrow)),
        Area::Bench => return None,
        Area::Timeline => {}
    }
    let by = Duration::from_secs(if shift { 10 } else { 1 });
    let step = |back| Some(KeyAction::Send(Intent::Step { grain: StepSize::Walkthrough, back }));
    match arrow {
        // During a walkthrough, arrow keys move by step instead of by time.
        Direction::Left if clock.grain == StepSize::Walkthrough => step(true),
        Direction::Right if clock.grain == StepSize::Walkthrough => step(false),
        Direction::Left => seek(SeekTo::Time(clock.time.saturating_sub(by))),
        Direction::Right => seek(SeekTo::Time((clock.time + by).min(clock.time_end))),
        Direction::Up | Direction::Down => None,
    }
}

fn character_action(
    key: &str,
    area: Area,
    clock: &ClockView,
    lanes: &LanesView,
) -> Option<KeyAction> {
    let send = |intent| Some(KeyAction::Send(intent));
    let step_size = clock.grain;
    match key {
        // Outside the timeline, Space activates the focused button as usual.
        " " if area != Area::Timeline => None,
        " " | "k" | "K" if clock.playing => send(Intent::Pause),
        " " | "k" | "K" => send(Intent::Play),
        "," => send(Intent::Step { grain: step_size, back: true }),
        "." => send(Intent::Step { grain: step_size, back: false }),
        "j" | "J" | "<" => send(Intent::SetSpeed(clock.speed.shifted(false))),
        "l" | "L" | ">" => send(Intent::SetSpeed(clock.speed.shifted(true))),
        "[" | "]" => {
            let marker = lanes.neighbour(clock.position, key == "]")?;
            seek(SeekTo::Position(marker.position))
        }
        "w" | "W" => Some(KeyAction::Zoom(true)),
        "s" | "S" => Some(KeyAction::Zoom(false)),
        "a" | "A" => Some(KeyAction::Pan(false)),
        "d" | "D" => Some(KeyAction::Pan(true)),
        "?" => Some(KeyAction::Help),
        digit => {
            let digit: u32 = digit.parse().ok().filter(|&digit| digit < 10)?;
            seek(SeekTo::Time(clock.time_end * digit / 10))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::clock::Speed;

    fn clock() -> ClockView {
        ClockView {
            position: 10,
            position_end: 20,
            time: Duration::from_secs(4),
            time_end: Duration::from_secs(8),
            ..ClockView::default()
        }
    }

    #[test]
    fn hangul_keys_are_identified_by_position() {
        let latin = |key: &str, code| latin_key(key.to_owned(), code);
        assert_eq!([latin("ㅏ", "KeyK"), latin("Process", "Period")], ["k", "."]);
        assert_eq!(latin("t", "KeyK"), "t", "another Latin layout keeps its own letters");
    }

    fn check(key: &str, area: Area, expected: Option<KeyAction>) {
        let press = Press { key, ..Press::default() };
        let actual = action(press, area, true, &clock(), &LanesView::default());
        assert_eq!(actual, expected, "{key:?}");
    }

    #[test]
    fn keys_follow_video_player_conventions() {
        let send = |intent| Some(KeyAction::Send(intent));
        let step_size = StepSize::Message;
        check(" ", Area::Timeline, send(Intent::Play));
        check(" ", Area::Map, None);
        check("k", Area::Map, send(Intent::Play));
        check(",", Area::Map, send(Intent::Step { grain: step_size, back: true }));
        check("l", Area::Timeline, send(Intent::SetSpeed(Speed { thousandths: 2000 })));
        let half = SeekTo::Time(Duration::from_secs(4));
        check("5", Area::Timeline, send(Intent::Seek(half)));
        check("[", Area::Timeline, None);
        check("q", Area::Timeline, None);
        check(" ", Area::Bench, None);
        check(".", Area::Bench, send(Intent::Step { grain: step_size, back: false }));
        check("ArrowLeft", Area::Bench, None);
        check("ContextMenu", Area::Bench, None);
    }

    #[test]
    fn arrows_move_on_the_map_and_seek_on_the_timeline() {
        check("ArrowLeft", Area::Map, Some(KeyAction::Move(Direction::Left)));
        let back = SeekTo::Time(Duration::from_secs(3));
        check("ArrowLeft", Area::Timeline, Some(KeyAction::Send(Intent::Seek(back))));
        check("ArrowUp", Area::Timeline, None);
        let clock = ClockView { grain: StepSize::Walkthrough, ..clock() };
        let press = Press { key: "ArrowRight", ..Press::default() };
        let next = KeyAction::Send(Intent::Step { grain: StepSize::Walkthrough, back: false });
        let actual = action(press, Area::Timeline, true, &clock, &LanesView::default());
        assert_eq!(actual, Some(next), "arrows move by step in a walkthrough");
    }

    #[test]
    fn modified_keys_and_disabled_shortcuts_are_ignored() {
        let lanes = LanesView::default();
        let mut press = Press { key: "k", shift: false, modified: true };
        assert_eq!(action(press, Area::Map, true, &clock(), &lanes), None);
        press.modified = false;
        assert_eq!(action(press, Area::Map, false, &clock(), &lanes), None);
        press.key = "Home";
        assert!(action(press, Area::Map, false, &clock(), &lanes).is_some());
    }
}
