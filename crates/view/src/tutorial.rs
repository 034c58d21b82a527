//! A runnable tutorial: the code blocks of a page, the reader's actions and each block's result.
//!
//! A block is identified by its index in [`TutorialPage::blocks`]. A `Bilingual` is a text in
//! English and Korean.

use crate::Bilingual;
use std::time::Duration;

use serde::{Deserialize, Serialize};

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
}

/// What the reader does.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TutorialAction {
    /// Shows a page, or its changed blocks.
    Page(TutorialPage),
    /// Runs a block, with `text` if the reader has edited it.
    Run {
        block: usize,
        text: Option<String>,
    },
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
    /// The name of the block's file; empty for commands.
    pub label: String,
    /// The state in a word or two, such as `Applied` or `Exit code 1`.
    pub status: Bilingual,
    /// The block's first command, shortened for a list.
    pub summary: String,
    pub output: String,
    pub notes: Vec<Bilingual>,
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
}

/// An update to a tutorial.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TutorialChange {
    Block(Box<BlockView>),
    /// The earlier views are void, after a page arrived or a reset. Every block's view follows.
    Cleared,
    /// The set-up is invalid or has failed.
    Error(Bilingual),
}
