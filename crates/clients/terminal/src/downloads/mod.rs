//! Downloads from the real internet, for `kubectl -f URL`, `curl` and `wget`.
//!
//! The simulation never touches a network. A program that names an address waits for
//! [`DOWNLOAD_WAIT`], during which the terminal's owner may supply the file as an input.
//!
//! Invariant: without that input the program fails, so no script or replay can cause a request.

mod address;
mod installers;

use std::fmt;
use std::net::Ipv4Addr;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use address::Source;

use super::hints::Hint;
use super::world::{ClientLaunch, NetCall};
use super::{MACHINE, ShellView, Terminal};
use crate::message::Out;
use address::{LibraryManifest, is_github_page, is_official_example};
use orrery_api::{HttpResponse, Str, quote};
use orrery_kubectl::manifests;
use orrery_sim::{Duration, Map, Printout, Time, VecSet, declined, wrap};
use orrery_userland::net::{NetRequest, NetResult, reason_phrase};

/// The simulated time for which a program waits for a download.
pub const DOWNLOAD_WAIT: Duration = Duration::from_secs(1);
/// The address that `wget` prints for a server on the internet, from the range for documentation.
const SERVER_ADDRESS: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 1);

/// The reason why a download failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DownloadError {
    /// Nothing supplied the file in time.
    Offline,
    /// The address is not an https address on the internet.
    Unsupported,
    /// The user did not confirm the host.
    Declined,
    /// The request failed, or the server does not allow requests from other sites.
    Unreachable,
    Redirected,
    TooLarge,
    NotText,
    /// The server responded with this error status.
    Status(u16),
}

/// The errors by their keywords in a script.
const KEYWORDS: [(&str, DownloadError); 7] = [
    ("offline", DownloadError::Offline),
    ("unsupported", DownloadError::Unsupported),
    ("declined", DownloadError::Declined),
    ("unreachable", DownloadError::Unreachable),
    ("redirected", DownloadError::Redirected),
    ("too-large", DownloadError::TooLarge),
    ("not-text", DownloadError::NotText),
];

/// Formats the error as its keyword or status code.
impl fmt::Display for DownloadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(code) => write!(f, "{code}"),
            _ => f.write_str(KEYWORDS.iter().find(|it| it.1 == *self).map_or("", |it| it.0)),
        }
    }
}

impl FromStr for DownloadError {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let named = KEYWORDS.iter().find(|it| it.0 == text).map(|it| it.1);
        named.or_else(|| text.parse().ok().map(Self::Status)).ok_or_else(|| {
            format!("expected an HTTP status or one of {}", KEYWORDS.map(|it| it.0).join(", "))
        })
    }
}

impl DownloadError {
    /// Returns the error that kubectl prints.
    fn kubectl_message(self, url: &str) -> Printout {
        let reason = match self {
            Self::Status(code) => {
                let status = format!("{code} {}", reason_phrase(code));
                format!("server reported {}, status code={code}", status.trim_end()).into()
            }
            Self::Offline | Self::Unsupported => {
                declined!("the simulation has no internet")
            }
            Self::Declined => "the download was canceled".into(),
            _ => "the download failed".into(),
        };
        wrap!(reason, "unable to read URL {}, {reason}", quote(url))
    }
}

type Outcome = Result<Str, DownloadError>;

/// A program that needs a file from the internet.
#[derive(Clone, Debug)]
enum Downloader {
    /// kubectl, which starts once each of its addresses has an outcome.
    Kubectl(ClientLaunch),
    /// `curl` or `wget`, whose host the cluster could not resolve.
    Call(NetCall),
}

impl Downloader {
    fn pid(&self) -> u32 {
        match self {
            Self::Kubectl(ClientLaunch { id, .. }) | Self::Call(NetCall { id, .. }) => *id,
        }
    }
}

#[derive(Clone, Debug)]
struct Waiting {
    program: Downloader,
    url: Str,
    deadline: Time,
}

/// The files downloaded so far, and the programs that wait for one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Downloads {
    files: Map<Str, Str>,
    /// The addresses whose saved copy has had its hint.
    reused: VecSet<Str>,
    waiting: Vec<Waiting>,
}

/// Returns the address that a call reads, if a browser could fetch it.
fn url_of(call: &NetCall) -> Option<Str> {
    let NetRequest::Http(fetch) = &call.request else { return None };
    let host = &fetch.host;
    let request = &fetch.request;
    let scheme = if fetch.tls.0 { "https" } else { "http" };
    let usual_port = if fetch.tls.0 { 443 } else { 80 };
    let port = if fetch.port == usual_port { String::new() } else { format!(":{}", fetch.port) };
    let mark = if request.query.is_empty() { "" } else { "?" };
    let url = format!("{scheme}://{host}{port}{}{mark}{}", request.path, request.query);
    (request.method == "GET" && Source::of(&url).is_some()).then(|| url.into())
}

impl Terminal {
    /// Returns the address that a program has been waiting for the longest, if any.
    pub fn awaited_download(&self) -> Option<&Str> {
        self.downloads.waiting.first().map(|waiting| &waiting.url)
    }

    /// Returns the shell of the program that waits for [`Self::awaited_download`].
    #[doc(hidden)]
    pub fn downloading_shell(&self) -> Option<ShellView<'_>> {
        let pid = self.downloads.waiting.first()?.program.pid();
        Some(self.view(self.machine.channel(pid) as usize))
    }

    /// Stores a download and resumes the programs that wait for it.
    pub(super) fn receive_download(&mut self, url: &Str, outcome: &Outcome) {
        if let Ok(text) = outcome {
            self.downloads.files.insert(url.clone(), text.clone());
        }
        let resumed = self.downloads.waiting.extract_if(.., |waiting| waiting.url == *url);
        for Waiting { program, .. } in resumed.collect::<Vec<_>>() {
            self.resume(program, url, outcome.clone());
        }
    }

    /// Forgets the programs whose process has ended or was interrupted.
    fn drop_abandoned_downloads(&mut self) {
        self.downloads.waiting.retain(|waiting| self.machine.is_external(waiting.program.pid()));
    }

    /// Fails the programs whose wait is over.
    pub(super) fn expire_downloads(&mut self, now: Time) {
        self.drop_abandoned_downloads();
        while let Some(first) = self.downloads.waiting.first().filter(|it| it.deadline <= now) {
            self.receive_download(&first.url.clone(), &Err(DownloadError::Offline));
        }
    }

    /// Holds back each kubectl that is about to start until its addresses have outcomes.
    pub(super) fn hold_launches(&mut self, now: Time, out: &mut Out) {
        self.drop_abandoned_downloads();
        let mut ready = Vec::new();
        while !self.world.launches.is_empty() {
            for launch in std::mem::take(&mut self.world.launches) {
                match missing_url(&launch) {
                    Some(url) => self.download(Downloader::Kubectl(launch), url, now, out),
                    None => ready.push(launch),
                }
            }
        }
        self.world.launches = ready;
    }

    /// Turns a call to an unknown host into a download, or returns it if it cannot be one.
    pub(super) fn download_call(&mut self, call: NetCall, out: &mut Out) -> Option<NetCall> {
        let Some((at, NetResult::UnknownHost)) = call.result else { return Some(call) };
        let Some(url) = url_of(&call) else { return Some(call) };
        self.download(Downloader::Call(call), url, at, out);
        None
    }

    /// Resumes a program at once if the outcome is known, and otherwise makes it wait.
    fn download(&mut self, program: Downloader, url: Str, now: Time, out: &mut Out) {
        let outcome = if let Some(text) = self.downloads.files.get(&url).cloned() {
            // The saved copy may be stale. That does not matter to a user who deletes its objects,
            // and users do not edit the official examples.
            let deletes = |launch: &ClientLaunch| launch.argv.iter().any(|arg| arg == "delete");
            let is_wanted = is_official_example(&url)
                || matches!(&program, Downloader::Kubectl(launch) if deletes(launch));
            if !is_wanted && self.downloads.reused.insert(url.clone()) {
                self.hint_about(&program, Hint::SavedCopy);
            }
            Ok(text)
        } else if let Some(manifest) = LibraryManifest::at(&url) {
            self.hint_about(&program, Hint::LibraryCopy(manifest.file));
            Ok(manifest.text(&url))
        } else if let Some((name, text)) = installers::stand_in(&url) {
            self.hint_about(&program, Hint::SimulatedProgram(name));
            Ok(text)
        } else if let Some(key) = super::packages::signing_key(&url) {
            Ok(key)
        } else if Source::of(&url).is_none() {
            Err(DownloadError::Unsupported)
        } else {
            let deadline = now + DOWNLOAD_WAIT;
            out.timer_at(deadline, MACHINE);
            return self.downloads.waiting.push(Waiting { program, url, deadline });
        };
        self.resume(program, &url, outcome);
    }

    fn hint_about(&mut self, program: &Downloader, hint: Hint) {
        self.world.shells[self.machine.channel(program.pid()) as usize].hints.add(hint);
    }

    fn resume(&mut self, program: Downloader, url: &Str, outcome: Outcome) {
        let is_unanswered = !matches!(outcome, Ok(_) | Err(DownloadError::Status(_)));
        let shell = self.machine.channel(program.pid()) as usize;
        if is_unanswered && let Some(results) = self.world.results(shell) {
            results.add_failed_download(url.clone());
        }
        match outcome {
            Err(error) => self.hint_about(&program, Hint::NotDownloaded(error)),
            Ok(_) if is_github_page(url) => self.hint_about(&program, Hint::GitHubPage),
            Ok(_) => {}
        }
        match program {
            Downloader::Kubectl(mut launch) => {
                let outcome = outcome.map_err(|error| error.kubectl_message(url));
                launch.downloads.push((url.clone(), outcome));
                self.world.launches.push(launch);
            }
            Downloader::Call(call) => {
                let response = |code, body| {
                    let response = HttpResponse::new(code, "text/plain", body);
                    NetResult::Response(SERVER_ADDRESS, Arc::new(response))
                };
                let result = match outcome {
                    Ok(text) => response(200, text),
                    Err(DownloadError::Status(code)) => response(code, Str::default()),
                    Err(_) => NetResult::UnknownHost,
                };
                self.world.finish_call(&call, &result, &mut self.machine);
            }
        }
    }
}

/// Returns the first address of a kubectl command that has no outcome yet.
fn missing_url(launch: &ClientLaunch) -> Option<Str> {
    let (program, args) = launch.argv.split_first()?;
    if !program.ends_with("kubectl") || !args.iter().any(|arg| arg.contains("://")) {
        return None;
    }
    let args: Vec<String> = args.iter().map(Str::to_string).collect();
    let mut urls = manifests::names(&args).into_iter().filter(|name| manifests::is_url(name));
    urls.find(|url| launch.downloads.iter().all(|(known, _)| known != url)).map(Str::from)
}
