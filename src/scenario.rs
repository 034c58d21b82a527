//! Scripts: lessons, tests, saved sessions and links. `docs/reference/scripts.md` has the format.

#[doc(inline)]
pub use orrery_scenario::{
    OpenPosition, Played, Script, ScriptError, ScriptRunner, Step, Transcript, VERSION, Verdict,
    Workspace, diagnose_profile, run, write,
};

#[doc(hidden)]
pub use crate::compat::scenario::*;

/// Links: a script, compressed into the hash of a URL.
pub mod link {
    #[doc(inline)]
    pub use orrery_scenario::link::{DecodedLink, read, write};

    #[doc(hidden)]
    pub use crate::compat::scenario::link::*;
}
