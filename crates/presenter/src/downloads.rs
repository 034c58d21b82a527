//! Downloads: asks the page for the file that a terminal program waits for, and records the result.
//!
//! Invariant: only a line that the user typed causes a request, and only at the head of a branch.
//! Links, lessons, buttons and the embed API send other intents, and a replay finds the recorded
//! result.

use orrery_cluster::{Command, Session};
use orrery_terminal::{DownloadError, Source};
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
        let bytes_max = orrery_manifest::BYTES_MAX;
        Some(DownloadRequest { url: url.to_owned(), source, host, is_confirmed, bytes_max })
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Presenter;
    use orrery_cluster::Config;
    use orrery_protocol::host::Change;
    use orrery_protocol::host::Host;
    use orrery_sim::Duration;
    use orrery_ui_model::intent::Intent;
    use orrery_view::clock::SeekTo;
    use orrery_view::document::{OpenAt, Workspace};

    const URL: &str = "https://example.org/dev.yaml";
    const MANIFEST: &str = "apiVersion: v1\nkind: Namespace\nmetadata: {name: dev}\n";

    fn apply(url: &str) -> String {
        format!("kubectl apply -f {url}")
    }

    fn booted() -> Presenter {
        let mut host = Presenter::new(Config::teaching(7));
        while host.run(Duration::ZERO).busy {}
        host
    }

    /// Sends an intent, runs until idle, and returns the requests that the page received.
    fn send(host: &mut Presenter, intent: Intent) -> Vec<DownloadRequest> {
        host.send(intent);
        let mut changes = host.changes();
        while host.run(Duration::ZERO).busy {
            changes.extend(host.changes());
        }
        let request = |change| if let Change::Download(request) = change { request } else { None };
        changes.into_iter().chain(host.changes()).filter_map(request).collect()
    }

    fn downloaded(result: Result<&str, DownloadFailure>) -> Intent {
        Intent::Downloaded { url: URL.into(), result: result.map(str::to_owned) }
    }

    fn output(host: &Presenter) -> String {
        let screen = host.session.cluster().terminal().screen();
        screen.output(screen.commands_end() - 1)
    }

    #[test]
    fn a_typed_line_downloads_once_and_replays_without_a_request() {
        let mut host = booted();
        let asked = send(&mut host, Intent::Type(apply(URL)));
        assert!(matches!(&asked[..], [it] if it.host == "example.org" && !it.is_confirmed));
        let waiting = host.save(&Workspace::default(), OpenAt::Current).hash;
        let now = host.session.cluster().now();
        host.send(Intent::Play);
        host.run(Duration::from_secs(60));
        assert_eq!(host.session.cluster().now(), now, "time stands still");
        host.send(Intent::Pause);
        assert_eq!(send(&mut host, downloaded(Ok(MANIFEST))), []);
        assert_eq!(output(&host), "namespace/dev created\n");

        let saved = host.save(&Workspace::default(), OpenAt::Current).hash;
        for intent in [Intent::Seek(SeekTo::Start), Intent::Seek(SeekTo::Now), Intent::Open(saved)]
        {
            assert_eq!(send(&mut host, intent), []);
        }
        assert_eq!(output(&host), "namespace/dev created\n");
        assert_eq!(send(&mut host, Intent::Open(waiting)), [], "a link saved while waiting");
    }

    #[test]
    fn other_lines_fail_without_a_request() {
        let mut host = booted();
        let script = format!("cluster teaching\n$ {}\n", apply(URL));
        for intent in [Intent::Run(apply(URL)), Intent::Open(script)] {
            assert_eq!(send(&mut host, intent), []);
            assert!(output(&host).contains("paste its text into the editor"), "{}", output(&host));
        }
        send(&mut host, Intent::Run(format!("sleep 6; {}", apply(URL))));
        assert_eq!(send(&mut host, Intent::Type("ls".into())), [], "the user typed another line");
    }

    #[test]
    fn a_confirmed_host_is_remembered_only_for_addresses_that_the_user_sees() {
        let mut host = booted();
        let mut is_confirmed = |line: String, failure| {
            let asked = send(&mut host, Intent::Type(line));
            send(&mut host, downloaded(Err(failure)));
            asked[0].is_confirmed
        };
        assert!(!is_confirmed(apply(URL), DownloadFailure::Declined));
        assert!(!is_confirmed(apply(URL), DownloadFailure::Status(404)));
        assert!(is_confirmed(apply(URL), DownloadFailure::Unreachable));
        let hidden = format!("name=dev; {}", apply("https://example.org/$name.yaml"));
        assert!(!is_confirmed(hidden, DownloadFailure::Declined));
    }
}
