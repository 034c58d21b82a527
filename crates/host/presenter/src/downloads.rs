//! Downloads: asks the page for the file that a terminal program waits for, and records the result.
//!
//! Invariant: only a line that the user typed causes a request, and only at the head of a branch.
//! Links, lessons, buttons and the embed API send other intents, and a replay finds the recorded
//! result.

use orrery_cluster::{Command, Session};
use orrery_terminal::{DownloadError, Source};
use orrery_tutorial::runner::own_purpose;
use orrery_view::download::{DownloadFailure, DownloadRequest};

/// Maximum number of typed lines that are remembered while they wait for their turn.
const TYPED_MAX: usize = 100;

/// The user's consent to downloads in the current session.
#[derive(Default)]
pub(crate) struct Consent {
    /// The latest lines that the user typed.
    typed: Vec<String>,
    /// The hosts that the user has confirmed.
    hosts: Vec<String>,
}

impl Consent {
    /// Allows a line that the user typed to download.
    pub(crate) fn allow(&mut self, line: &str) {
        self.typed.drain(..self.typed.len().saturating_sub(TYPED_MAX - 1));
        self.typed.push(line.to_owned());
    }

    /// Forbids a line to download, even if the user typed the same line before.
    pub(crate) fn forbid(&mut self, line: &str) {
        self.typed.retain(|typed| typed != line);
    }

    /// Returns the download that the user's running line waits for. Time stands still meanwhile.
    pub(super) fn wanted(&self, session: &Session) -> Option<DownloadRequest> {
        let terminal = session.cluster().terminal();
        let url = terminal.awaited_download()?.as_str();
        let shell = terminal.downloading_shell()?;
        let line = shell.last_command()?.typed.as_str();
        let is_live = session.is_at_head() && !session.is_seeking() && shell.is_busy();
        if !is_live || self.typed.iter().all(|it| it != line) {
            return None;
        }
        let Source { host, url: source } = Source::of(url)?;
        // An address that the line does not show may come from an alias or a job of an opened link.
        let is_confirmed = self.hosts.contains(&host) && line.contains(url);
        Some(DownloadRequest {
            url: url.to_owned(),
            source,
            host,
            is_confirmed,
            is_for_script: own_purpose(line).is_some(),
            bytes_max: orrery_manifest::BYTES_MAX,
        })
    }

    /// Returns the command that records the outcome of a download.
    pub(crate) fn finish(
        &mut self,
        wanted: DownloadRequest,
        result: Result<String, DownloadFailure>,
    ) -> Command {
        if result != Err(DownloadFailure::Declined) && !self.hosts.contains(&wanted.host) {
            self.hosts.push(wanted.host);
        }
        let outcome = result.map_err(|failure| match failure {
            DownloadFailure::Declined => DownloadError::Declined,
            DownloadFailure::Unreachable => DownloadError::Unreachable,
            DownloadFailure::Redirected => DownloadError::Redirected,
            DownloadFailure::TooLarge => DownloadError::TooLarge,
            DownloadFailure::NotText => DownloadError::NotText,
            DownloadFailure::Status(code) => DownloadError::Status(code),
        });
        Command::Download { url: wanted.url, outcome }
    }
}
