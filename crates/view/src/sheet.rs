//! Sheets: what the page shows of a machine, a drill, a cloud, logs, use and tables of objects.
//!
//! The page asks for a [`Topic`] while it shows one, and gets blocks that are in its language and
//! ready to be placed. Invariant: a sheet is worked out from the moment that is shown, so it steps
//! back with time, and it costs nothing while nobody asks.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::intent::Intent;
use super::manuscript::FileView;
use super::pod::PodLook;
use super::subject::Subject;
use crate::interned::Label;

/// What a sheet is about.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Topic {
    /// The drill that is under way.
    Drill,
    /// The machine that the person is logged in to.
    Machine,
    /// What is wrong beneath something: with its machine, its storage or the cloud.
    Beneath(Subject),
    /// What a pod or a node uses, and who runs a node's containers.
    Work(Subject),
    /// The objects of one kind.
    Table(Filter),
    /// What nodes have, give out and use.
    Usage(Filter),
    /// What containers and components have said.
    Logs(Filter),
    /// The cloud, and its bill.
    Cloud,
}

/// What a person has chosen above a sheet.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Filter {
    /// The values of the sheet's [`Choice`]s; empty for the first of each.
    pub chosen: [SmolStr; 2],
    /// Words that must all be there.
    pub words: String,
}

/// A list to choose from.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Choice {
    /// What is chosen there.
    #[serde(deserialize_with = "crate::interned::label")]
    pub label: Label,
    /// Each value with its words.
    pub options: Vec<(SmolStr, String)>,
}

/// What is shown.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Sheet {
    /// What can be chosen above it.
    pub choices: Vec<Choice>,
    /// Its parts, in order.
    pub blocks: Vec<Block>,
}

/// A part of a sheet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Block {
    /// What matters most.
    Head(Head),
    /// A sentence.
    Note(String),
    /// A title, and the command that shows the same as what follows.
    Title(String, String),
    /// Headings and rows.
    Table(Vec<String>, Vec<Vec<Cell>>),
    /// Lines of a log: when, who and what.
    Lines(Vec<[Cell; 3]>),
    /// Programs that hand work on, each with whether it has some now.
    Chain(Vec<(String, bool)>),
    /// How much of something is given out and used.
    Gauge(Gauge),
    /// Groups that stand side by side where there is room.
    Columns(Vec<Vec<Block>>),
    /// A group in a frame.
    Card(Vec<Block>),
}

/// A headline.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Head {
    /// How things stand.
    pub look: Option<PodLook>,
    /// In a few words.
    pub title: String,
    /// In a sentence.
    pub text: String,
    /// In a program's own words.
    pub said: String,
    /// What can be done.
    pub buttons: Vec<(String, Press)>,
}

/// What stands in a table.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Cell {
    /// A text.
    Text(String),
    /// A text that tells of trouble.
    Bad(String),
    /// A state.
    State(PodLook, String),
    /// A text that leads somewhere.
    Link(String, Press),
    /// What can be done to a row.
    Buttons(Vec<(String, Press)>),
}

/// What a button or a link does.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Press {
    /// Asks something of the engine.
    Send(Intent),
    /// Opens a file at a line, counted from 1.
    Open(FileView, usize),
}

/// Processor or memory, now and over time.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Gauge {
    /// Of what.
    pub title: String,
    /// Bars: what each is, its amount, and its length in percent.
    #[serde(deserialize_with = "crate::interned::bars")]
    pub bars: Vec<(Label, String, u8)>,
    /// The use over time as the points of an SVG polyline, 100 wide and 100 high.
    pub line: String,
    /// When the line begins, how high it comes, and when it ends.
    pub axis: [String; 3],
}

impl Cell {
    /// A text.
    pub fn of(text: impl ToString) -> Self {
        Self::Text(text.to_string())
    }

    /// The name of something that is selected by it.
    pub fn to(text: impl ToString, subject: impl Into<Subject>) -> Self {
        Self::Link(text.to_string(), Press::Send(Intent::Select(Some(subject.into()))))
    }
}

impl Block {
    /// A table with these headings.
    pub fn table(heads: &[&str], rows: Vec<Vec<Cell>>) -> Self {
        Self::Table(heads.iter().map(ToString::to_string).collect(), rows)
    }

    /// A title, and the command that shows the same.
    pub fn title(title: &str, command: &str) -> Self {
        Self::Title(title.to_owned(), command.to_owned())
    }
}

/// A button that types a line into the terminal.
pub fn runs(label: &str, line: impl Into<String>) -> (String, Press) {
    (label.to_owned(), Press::Send(Intent::Run(line.into())))
}

/// Whether the name of a file in the editor is that of a file on a machine: `node-1:/etc/hosts`.
pub fn is_on_machine(file: &str) -> bool {
    file.contains(":/")
}

/// A kind of fault on a machine, as `orrery_machines::diagnosis` reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ailment {
    /// The machine is in no cluster.
    NotJoined,
    /// Its service has been stopped.
    Stopped,
    /// It ends as soon as it is started.
    Fails,
    /// The kubelet cannot read its manifest.
    Unreadable,
    /// It has no manifest.
    NoManifest,
    /// It looks for the API server where none is.
    WrongServer,
    /// Its certificate has expired.
    Expired,
    /// The pod network is not configured.
    NoNetwork,
    /// The disk is nearly full.
    FullDisk,
    /// It has a flag that is right, and changes nothing in the simulation.
    NoEffect,
}
