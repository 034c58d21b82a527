//! Downloads that the engine asks the page for, on behalf of a command that the user typed.

use serde::{Deserialize, Serialize};

/// A file for the page to fetch.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DownloadRequest {
    /// The address in the command.
    pub url: String,
    /// The https address to fetch, which differs for sites that refuse requests from other sites.
    pub source: String,
    /// The host of `source`.
    pub host: String,
    /// Whether the user has confirmed the host already.
    pub is_confirmed: bool,
    /// Whether a lab's script asks for it, and no line of the user's.
    pub is_for_script: bool,
    pub bytes_max: usize,
}

/// The reason why the page has no file.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DownloadFailure {
    /// The user did not confirm the host, or canceled.
    Declined,
    /// The request failed or timed out. Browsers do not reveal whether CORS was the reason.
    Unreachable,
    Redirected,
    TooLarge,
    NotText,
    /// The server responded with this error status.
    Status(u16),
}
