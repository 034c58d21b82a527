//! What the runner has added or replaced so that a command could succeed.
//!
//! A run without a reader never corrects a command, a manifest or a name that nearly matches, so
//! that the author's mistakes still fail.

use orrery_i18n::{Message, blocks as texts};

use super::repairs::Repair;

const HOME: &str = "/home/user/";
/// Separates the texts of a stored repair, whose diff may have tabs. YAML cannot have a form feed.
const SEPARATOR: char = '\x0c';

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Remedy {
    /// This command ran first. It adds an add-on, a namespace, a context or a variable.
    Command(String),
    /// The command ran on this machine.
    Host(String),
    /// A node of this cluster stood for the author's.
    Node { authors: String, own: String },
    /// A value of this cluster filled a blank.
    Blank { name: String, value: String },
    /// A path of the workstation stood for another path of the repository.
    File { path: String, source: String },
    /// The reader has taken the editor's fix for a file.
    Repair(Repair),
}

impl Remedy {
    pub fn message(&self) -> Message {
        match self {
            Self::Command(line) => texts::ran_first(line),
            Self::Host(host) => texts::ran_on(host),
            Self::Node { authors, own } => texts::used_instead(own, authors),
            Self::Blank { name, value } => texts::used_instead(value, name),
            Self::Repair(repair) => texts::changed_file(&repair.name),
            Self::File { source, .. } if source == "/" => texts::WORKS_AT_TOP.into(),
            Self::File { path, source } => texts::used_file(
                source.trim_start_matches('/'),
                path.strip_prefix(HOME).unwrap_or(path),
            ),
        }
    }

    /// Returns the form in which a session stores it.
    pub(super) fn to_text(&self) -> String {
        match self {
            Self::Command(line) => format!("command\t{line}"),
            Self::Host(host) => format!("host\t{host}"),
            Self::Node { authors, own } => format!("node\t{authors}\t{own}"),
            Self::Blank { name, value } => format!("blank\t{name}\t{value}"),
            Self::File { path, source } => format!("file\t{path}\t{source}"),
            Self::Repair(Repair { name, diff, reason: [english, korean] }) => {
                format!("repair\t{name}\t{diff}{SEPARATOR}{english}{SEPARATOR}{korean}")
            }
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        Some(match text.splitn(3, '\t').collect::<Vec<_>>()[..] {
            ["command", line] => Self::Command(line.into()),
            ["host", host] => Self::Host(host.into()),
            ["node", authors, own] => Self::Node { authors: authors.into(), own: own.into() },
            ["blank", name, value] => Self::Blank { name: name.into(), value: value.into() },
            ["file", path, source] => Self::File { path: path.into(), source: source.into() },
            ["repair", name, rest] => {
                // Version 0.11.0 stored no reason.
                let mut parts = rest.split(SEPARATOR).map(str::to_owned);
                let diff = parts.next()?;
                let reason = [(); 2].map(|()| parts.next().unwrap_or_default());
                Self::Repair(Repair { name: name.into(), diff, reason })
            }
            _ => return None,
        })
    }
}
