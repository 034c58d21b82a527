//! Hints: lines that the terminal adds after a command's output, about paste artifacts,
//! downloads and flags that are not simulated.
//!
//! Invariant: a hint goes only to the screen. It never reaches a pipe, a file or an exit code.

use std::fmt;

use super::downloads::DownloadError;
use orrery_api::Str;
use orrery_cli_runtime::screen::{LINES_MAX, OutputChunk, Screen};
use orrery_manifest::artifacts::{self, Artifact, Lookalike};
use orrery_manifest::{BYTES_MAX, Document, Pos, read};
use orrery_sim::Log;

/// The start of a hint's line on the screen.
pub const HINT_PREFIX: &str = "hint: ";
/// Maximum number of hints after one command.
const HINTS_MAX: usize = 5;

/// An explanation that the real programs do not give.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Hint {
    /// An artifact at this column of the command line.
    InCommand(usize, Artifact),
    /// An artifact in a manifest that kubectl read.
    InFile(Str, Pos, Artifact),
    NotDownloaded(DownloadError),
    /// This manifest of the library stood in for an address.
    LibraryCopy(&'static str),
    /// An earlier download stood in for an address.
    SavedCopy,
    /// The raw file stood in for GitHub's page of it.
    GitHubPage,
    /// An edit gave this component a flag that is not simulated.
    UnsimulatedFlag(&'static str, String),
    /// This file, which kubectl read, has an image profile.
    Profile(Str),
    /// etcdctl had no certificates, or wrong ones.
    EtcdCertificates,
    /// The simulated program of this name stood in for a download.
    SimulatedProgram(&'static str),
    #[doc(hidden)]
    Detour(crate::Detour),
}

impl Hint {
    /// The flags with which etcdctl reaches a member that kubeadm has installed.
    pub const ETCD_FLAGS: &str = "--cacert=/etc/kubernetes/pki/etcd/ca.crt \
        --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";
}

/// The hints that wait for their command to end, and those on the screen.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hints {
    pending: Vec<Hint>,
    /// The printed hints, each with the number of its line.
    printed: Log<(u64, Hint)>,
}

impl Hints {
    /// Queues a hint, unless a similar one is queued.
    pub(crate) fn add(&mut self, hint: Hint) {
        let is_similar = |other: &Hint| match (&hint, other) {
            (Hint::InCommand(_, a), Hint::InCommand(_, b))
            | (Hint::InFile(.., a), Hint::InFile(.., b)) => a.is_like(b),
            _ => hint == *other,
        };
        if self.pending.len() < HINTS_MAX && !self.pending.iter().any(is_similar) {
            self.pending.push(hint);
        }
    }

    /// Queues hints for the artifacts and the image profiles in a manifest.
    pub(crate) fn check_manifest(&mut self, name: &Str, text: &str) {
        if text.contains("orrery.sim/") && read(text).0.iter().any(Document::is_profile) {
            self.add(Hint::Profile(name.clone()));
        }
        for found in artifacts::find(text) {
            self.add(Hint::InFile(name.clone(), found.span.from, found.artifact));
        }
    }

    /// Queues hints for the artifacts in a command line, up to a comment or a heredoc.
    pub(crate) fn check_command(&mut self, line: &str) {
        let heredoc = line.find("<<").and_then(|start| Some(start + line[start..].find('\n')?));
        let line = &line[..heredoc.unwrap_or(line.len())];
        let command = line.trim_start();
        if command.strip_prefix('$').is_some_and(|rest| rest.starts_with(char::is_whitespace)) {
            self.add(Hint::InCommand(1, Artifact::Prompt));
        }
        let mut quote = None;
        let mut before = ' ';
        let mut chars = line.chars().enumerate().peekable();
        while let Some((at, c)) = chars.next() {
            let after = chars.peek().map_or(' ', |(_, after)| *after);
            match (c, quote) {
                ('#', None) if before == ' ' => return,
                ('\\', None | Some('"')) => _ = chars.next(),
                ('"' | '\'', None) => quote = Some(c),
                _ if quote == Some(c) => quote = None,
                _ => {
                    let is_mistake = |kind: &Lookalike| is_mistake(*kind, (before, after), quote);
                    if let Some(kind) = Lookalike::of(c).filter(is_mistake) {
                        self.add(Hint::InCommand(at + 1, Artifact::Lookalike(c, kind)));
                    }
                }
            }
            before = c;
        }
    }

    /// Prints the queued hints.
    pub(crate) fn print(&mut self, screen: &mut Screen) {
        for hint in self.pending.drain(..) {
            screen.end_line();
            let number = screen.lines_end();
            screen.show(&OutputChunk::err(format!("{HINT_PREFIX}{hint}\n")));
            self.printed.push((number, hint));
            self.printed.cut_front(self.printed.end().saturating_sub(LINES_MAX as u64));
        }
    }

    /// Returns the hint on the screen line with this number.
    pub(crate) fn at(&self, line: u64) -> Option<&Hint> {
        let found = self.printed.get(self.printed.partition_point(|(number, _)| *number < line));
        found.filter(|(number, _)| *number == line).map(|(_, hint)| hint)
    }
}

/// Returns whether a character between these neighbors stands where shell or JSON syntax belongs.
fn is_mistake(kind: Lookalike, (before, after): (char, char), quote: Option<char>) -> bool {
    match quote {
        Some(_) => kind.is_quote() && (matches!(before, '{' | '[' | ':') || after == '}'),
        // Between letters, a single quote is an apostrophe.
        None if kind.is_quote() => !before.is_alphanumeric() || !after.is_alphanumeric(),
        None if kind.is_dash() => !before.is_ascii_digit() || !after.is_ascii_digit(),
        // Joiners are a part of emoji and of some scripts.
        None => kind != Lookalike::ZeroWidthSpace || before.is_ascii() || after.is_ascii(),
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InCommand(_, Artifact::Prompt) => Artifact::Prompt.fmt(f),
            Self::InCommand(column, artifact) => write!(f, "column {column}: {artifact}"),
            Self::InFile(name, Pos { line, column }, artifact) => {
                write!(f, "{name}:{line}:{column}: {artifact}")
            }
            Self::NotDownloaded(error) => {
                write_reason(*error, f)?;
                f.write_str(
                    ". Open the address in a browser tab, paste its text into the editor and press \
                     Apply.",
                )
            }
            Self::LibraryCopy(file) => write!(
                f,
                "Orrery used {file} from its examples instead of downloading. That manifest may \
                 be simpler than the one at this address, and of another version."
            ),
            Self::UnsimulatedFlag(component, flag) => {
                write!(f, "{flag} of {component} is not simulated, and has no effect here.")
            }
            Self::Profile(file) => write!(
                f,
                "kubectl does not load the image profile in {file}, and a real cluster refuses it. \
                 Apply in the editor loads it, and so does the profile directive of a script."
            ),
            Self::EtcdCertificates => write!(
                f,
                "etcd accepts only https, and only certificates of its own authority. Use {}",
                Self::ETCD_FLAGS
            ),
            Self::Detour(detour) => detour.fmt(f),
            Self::SimulatedProgram(name) => write!(
                f,
                "Orrery downloaded nothing. It simulates {name}, which is always installed, and has \
                 one version of it."
            ),
            Self::SavedCopy => f.write_str(
                "Orrery used the copy that this session already has. To download the file again, \
                 change the address, such as by adding ?2.",
            ),
            Self::GitHubPage => f.write_str(
                "Orrery read the raw file. On a real machine this address returns GitHub's web \
                 page, so use the address behind its Raw button there.",
            ),
        }
    }
}

fn write_reason(error: DownloadError, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    f.write_str(match error {
        DownloadError::Offline => {
            "Orrery downloads a file only for a command that you type in the page's terminal"
        }
        DownloadError::Unsupported => {
            "Orrery downloads only from https addresses with a public host name and no password"
        }
        DownloadError::Declined => "You canceled the download",
        DownloadError::Unreachable => {
            "The browser could not read the file: you may be offline, or the server may not allow \
             other sites to read it (CORS)"
        }
        DownloadError::Redirected => {
            "The server redirects to an address that you have not confirmed"
        }
        DownloadError::TooLarge => {
            return write!(f, "The file exceeds the limit of {} MiB", BYTES_MAX >> 20);
        }
        DownloadError::NotText => "The file is not text",
        DownloadError::Status(code) => return write!(f, "The server responded with {code}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hints(line: &str) -> Vec<String> {
        let mut hints = Hints::default();
        hints.check_command(line);
        hints.pending.iter().map(Hint::to_string).collect()
    }

    #[test]
    fn a_pasted_character_is_named_once() {
        for (line, start) in [
            ("$ kubectl get nodes", "the leading $ is a shell prompt"),
            ("kubectl\u{a0}get\u{a0}nodes", "column 8: U+00A0 is a no-break space"),
            ("\u{200b}kubectl", "column 1: U+200B is an invisible zero-width space"),
            ("k get po –n kube-system", "column 10: – (U+2013) is an en dash"),
            ("k label po a b=“c”", "column 16: “ (U+201C) is a smart quote"),
            ("k patch po a -p '{“a”:1}'", "column 19: “ (U+201C) is a smart quote"),
        ] {
            assert!(matches!(&hints(line)[..], [hint] if hint.starts_with(start)), "{line}");
        }
    }

    #[test]
    fn quoted_text_comments_and_heredocs_get_no_hint() {
        for line in [
            "echo 'a – “b”\u{a0}c' \"it’s \\\" – ok\"",
            "echo it’s 9–5 👩\u{200d}💻 # – “a”",
            "$EDITOR a",
            "cat <<EOF\n– “a”\nEOF",
        ] {
            assert_eq!(hints(line), [""; 0], "{line}");
        }
    }
}
