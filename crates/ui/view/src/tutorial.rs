//! A runnable tutorial: the code blocks of a page, the reader's actions and each block's result.
//!
//! A block is identified by its index in [`TutorialPage::blocks`]. A `Bilingual` is a text in
//! English and Korean.

use crate::Bilingual;
use std::time::Duration;

use orrery_bundle::escape::{escape_token, unescape};
use serde::{Deserialize, Serialize};

/// Maximum number of code blocks on a page.
pub const BLOCKS_MAX: usize = 2000;
/// Maximum number of bytes of one block, of one of the author's files, and of a pasted page.
pub const TEXT_BYTES_MAX: usize = 1 << 20;
/// Maximum number of bytes of all blocks.
const PAGE_BYTES_MAX: usize = 8 << 20;
/// Maximum number of paths in the listing of the author's files.
pub const LISTED_MAX: usize = 50_000;
/// The path under which the listing is wanted and supplied, with one path on each line.
pub const LISTING: &str = "*";

/// A code block, as its author wrote it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Block {
    pub language: String,
    pub title: String,
    /// The paragraph before the block, at most 300 characters.
    pub lead: String,
    /// The author's marks, such as `fails`.
    pub marks: String,
    pub text: String,
}

/// A page of a tutorial.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct TutorialPage {
    /// What distinguishes the page from the others of its course.
    pub id: String,
    /// The set-up script. The blocks that are marked `setup` are added to it.
    pub setup: String,
    /// Every code block in order, also those without a button.
    pub blocks: Vec<Block>,
    pub files: Option<Folder>,
    /// Where the playground finds the text again. A page on its author's site has none.
    pub source: Option<Source>,
}

impl TutorialPage {
    /// Returns the limit that the page exceeds.
    pub fn excess(&self) -> Option<String> {
        let sizes = || self.blocks.iter().map(|block| block.text.len());
        if self.blocks.len() > BLOCKS_MAX {
            Some(format!("a page can have at most {BLOCKS_MAX} code blocks"))
        } else if sizes().any(|size| size > TEXT_BYTES_MAX) {
            Some(format!("a block can have at most {TEXT_BYTES_MAX} bytes"))
        } else {
            let is_large = sizes().sum::<usize>() > PAGE_BYTES_MAX;
            is_large.then(|| format!("a page can have at most {PAGE_BYTES_MAX} bytes of code"))
        }
    }
}

/// The place of a page among its author's files. Paths start at their repository or site.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Folder {
    /// The page's own folder, which is empty at the top.
    pub path: String,
    /// The path of every file, if the host has listed them.
    pub listing: Option<Vec<String>>,
    /// Whether the host can supply [`LISTING`].
    pub may_list: bool,
}

/// A Markdown page that the playground shows beside the cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Source {
    pub title: String,
    /// The address of the page; empty if it was pasted.
    pub address: String,
    /// The pasted Markdown; empty if it has an address.
    pub text: String,
}

impl Source {
    /// Returns the source that a link's fragment `tutorial=URL` names. The URL may be encoded.
    pub fn of_link(fragment: &str) -> Option<Self> {
        let address = fragment.trim_start_matches('#').strip_prefix("tutorial=")?.trim();
        let address = if address.contains("://") { address.to_owned() } else { unescape(address) };
        Some(Self { address, ..Self::default() })
    }

    /// Returns the source of a text that is only the address of a Markdown file, of a repository or
    /// folder on GitHub, or of a page of kubernetes.io.
    pub fn of_pasted_address(text: &str) -> Option<Self> {
        let address = text.trim();
        let path = address.strip_prefix("https://")?.split(['?', '#']).next()?;
        let parts: Vec<&str> = path.trim_end_matches('/').split('/').collect();
        let is_page = match parts[..] {
            ["github.com", _, _] | ["github.com", _, _, "tree", ..] => true,
            ["kubernetes.io", "docs", ..] | ["kubernetes.io", _, "docs", ..] => true,
            _ => [".md", ".mdx", ".markdown", "/index.json"]
                .iter()
                .any(|suffix| path.ends_with(suffix)),
        };
        let source = Self { address: address.to_owned(), ..Self::default() };
        (is_page && !address.contains(char::is_whitespace)).then_some(source)
    }

    /// Returns the arguments of the `progress` line that stores it.
    pub fn progress(&self) -> String {
        let [title, address, text] =
            [&self.title, &self.address, &self.text].map(|it| escape_token(it));
        format!("page title={title} address={address} text={text}")
    }

    /// Returns the script of a new session that shows it.
    pub fn script(&self) -> String {
        format!("cluster teaching\nprogress tutorial setup=\nprogress {}\n", self.progress())
    }
}

/// What the reader does.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TutorialAction {
    /// Shows a page, or its changed blocks.
    Page(TutorialPage),
    Lab(LabAction),
    /// Runs a block, with `text` if the reader has edited it.
    Run {
        block: usize,
        text: Option<String>,
    },
    /// Saves a block's file, and applies it if `applies` is set.
    Save {
        block: usize,
        text: Option<String>,
        applies: bool,
    },
    /// Runs the blocks that have not run, as `orrery tutorial check` does.
    RunAll,
    /// Chooses the machine on which a block runs. The workstation has no name.
    Place {
        block: usize,
        host: String,
    },
    /// Gives a blank its value, in every block.
    Fill {
        blank: String,
        value: String,
    },
    /// Answers [`TutorialChange::Wanted`] with a file's text, unless it cannot be read.
    Supply {
        path: String,
        text: Option<String>,
    },
    /// Calls an address on localhost, and shows the answer below a block.
    Visit {
        block: usize,
        url: String,
    },
    /// Leaves the tutorial, and keeps its cluster.
    Close,
    Stop(usize),
    /// Takes one of [`BlockView::choices`].
    Choose {
        block: usize,
        choice: usize,
    },
    /// Answers [`BlockView::prompt`].
    Input {
        block: usize,
        line: String,
    },
    /// Returns to the cluster that a block left, before the next one ran.
    Rewind(usize),
    /// Starts over from the set-up.
    Reset,
}

/// What the reader does with a lab.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum LabAction {
    /// Reads the lab in this folder of its repository, and shows it.
    Open { folder: String, source: Source },
    /// Shows the part with this index.
    Show(usize),
    /// Runs the check of the part shown.
    Check,
    /// Runs its set-up again, and goes on past what has failed.
    Skip,
}

/// How far a block has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum BlockState {
    #[default]
    Idle,
    /// The reader must choose before the block goes on.
    Asking,
    /// The block waits for earlier ones.
    Waiting,
    Running,
    Done,
    Failed,
    NotSimulated,
    Stopped,
}

/// A block that has a button.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct BlockView {
    pub block: usize,
    /// The block's number among those with a button, from 1.
    pub number: usize,
    pub state: BlockState,
    /// Whether `orrery tutorial check` would pass this run.
    pub passes: bool,
    /// The name of the block's file; empty for commands.
    pub label: String,
    /// The state in a word or two, such as `Applied` or `Exit code 1`.
    pub status: Bilingual,
    /// The block's first command, shortened for a list.
    pub summary: String,
    pub output: String,
    pub notes: Vec<Bilingual>,
    /// The lines that repairs have changed in the block's files.
    pub changes: Vec<ChangedLine>,
    /// The labels of the buttons below the notes.
    pub choices: Vec<Bilingual>,
    /// The prompt of a program that waits for input, or else empty.
    pub prompt: String,
    /// The names of the pods that the block made.
    pub pods: Vec<String>,
    /// The block's commands that call the cluster: the index in the session, and the first line.
    pub commands: Vec<(u32, String)>,
    /// The clock's time when the block started, unless it has not run by the moment shown.
    pub time: Option<Duration>,
    /// Where the block would run now.
    pub place: Bilingual,
    /// The machines on which it can run instead, and the one that was chosen.
    pub hosts: Vec<String>,
    pub host: Option<String>,
    /// For a manifest: whether its first button applies it, or only saves it.
    pub applies: Option<bool>,
    pub blanks: Vec<Blank>,
}

/// A line of a file before and after a repair. One that went or came is empty on the other side.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ChangedLine {
    /// Its number in the repaired file, from 1.
    pub number: Option<usize>,
    pub old: String,
    pub new: String,
    /// Empty if it is that of the line before.
    pub reason: Bilingual,
}

/// A placeholder in a block's commands, such as `<node-name>`.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Blank {
    pub name: String,
    /// The value with which the block would run; empty if the reader must give one.
    pub value: String,
    pub candidates: Vec<String>,
}

/// An update to a tutorial.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TutorialChange {
    Block(Box<BlockView>),
    /// The earlier views are void, after a page arrived or a reset. Every block's view follows.
    Cleared,
    /// The lab and its part shown, as the JSON that `web/reader/lab.js` describes.
    Lab(String),
    /// The set-up is invalid or has failed.
    Error(Bilingual),
    /// A command waits for these files of the author.
    Wanted(Vec<String>),
    /// A session with this page has opened, or the one with a page has gone.
    Source(Option<Source>),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_address_of_a_page_opens_as_a_tutorial() {
        for (text, is_page) in [
            ("https://github.com/a/b\n", true),
            ("https://github.com/a/b/tree/main/labs", true),
            ("https://github.com/a/b/blob/main/lab.md#top", true),
            ("https://kubernetes.io/ko/docs/tasks/a/", true),
            ("https://github.com/a/b/blob/main/pod.yaml", false),
            ("https://example.org/a.md is a lab", false),
            ("http://example.org/a.md", false),
        ] {
            assert_eq!(Source::of_pasted_address(text).is_some(), is_page, "{text}");
        }
    }

    #[test]
    fn a_link_may_encode_its_address() {
        for link in
            ["tutorial=https://a.org/b%20c.md", "#tutorial=https%3A%2F%2Fa.org%2Fb%2520c.md"]
        {
            assert_eq!(Source::of_link(link).unwrap().address, "https://a.org/b%20c.md");
        }
    }
}
