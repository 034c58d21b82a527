//! Scripts: lessons, tests, saved sessions and links. `docs/reference/scripts.md` has the format.

pub use orrery_scenario::*;

/// Compares kube-proxy's rules and CoreDNS's responses with recordings.
pub mod network {
    pub use orrery_scenario::network::*;

    /// Replays recorded DNS lookups and compares the responses.
    ///
    /// A directory without `cluster.yaml`, `pods.txt` or `resolv.conf` is taken to be a recording
    /// of the same cluster as `tests/recordings/network/dns`.
    pub fn lookups(files: Files) -> Result<Lookups, String> {
        let fallback = |name: &str| match name {
            "cluster.yaml" => Some(include_str!("../../tests/recordings/network/dns/cluster.yaml")),
            "pods.txt" => Some(include_str!("../../tests/recordings/network/dns/pods.txt")),
            "resolv.conf" => Some(include_str!("../../tests/recordings/network/dns/resolv.conf")),
            _ => None,
        };
        let files = |name: &str| files(name).or_else(|| fallback(name).map(str::to_owned));
        orrery_scenario::network::lookups(&files)
    }
}

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

#[deprecated(note = "renamed to `LessonStep`")]
pub type Beat = LessonStep;

#[deprecated(note = "renamed to `Workspace`")]
pub type Desk = Workspace;

#[deprecated(note = "renamed to `OpenPosition`")]
pub use orrery_scenario::OpenPosition as Place;

#[deprecated(note = "renamed to `ScriptError`")]
pub type Problem = ScriptError;

#[deprecated(note = "renamed to `ScriptRunner`")]
pub type Runner = ScriptRunner;

#[deprecated(note = "renamed to `LessonText`")]
pub type Words = LessonText;

#[deprecated(note = "renamed to `unescape`")]
pub use orrery_scenario::unescape as plain;

#[deprecated(note = "renamed to `lesson_draft`")]
pub use orrery_scenario::lesson_draft as told;

#[deprecated(note = "renamed to `with_translations`")]
pub use orrery_scenario::with_translations as with_words;

#[deprecated(note = "renamed to `escape_token`")]
pub use orrery_scenario::escape_token as word;

#[expect(unreachable_pub, reason = "`crate::scenario::link` shadows and re-exports it")]
pub mod link {
    pub use orrery_scenario::link::*;

    #[deprecated(note = "renamed to `DecodedLink`")]
    pub type Read = DecodedLink;
}
