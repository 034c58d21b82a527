//! A script, taken apart.
//!
//! Models the grammar of POSIX sh with what people use of bash beside it. Invariant: plain data,
//! shared by everybody who runs it.

use std::sync::Arc;

use orrery_api::Str;

/// A script, or a part of one.
pub type Script = Arc<Node>;

/// A word as it was written.
pub type Word = Vec<Part>;

/// What a script is made of.
#[derive(Clone, PartialEq, Debug)]
pub enum Node {
    /// One command: its words, where its streams go, and the line it stands in.
    Simple(Vec<Word>, Vec<Redirect>, u32),
    /// One after another.
    List(Vec<Script>),
    /// Each is run or left out by how the one before came out.
    Chain(Vec<(Joint, Script)>),
    /// All at once; what each prints is what the next reads.
    Pipe(Vec<Script>),
    /// Succeeds if it fails.
    Not(Script),
    /// A condition, what is done if it holds, and what otherwise.
    If(Script, Script, Option<Script>),
    /// A loop: whether it goes on until the condition holds, the condition, what is done.
    While(bool, Script, Script),
    /// A variable, the words it becomes one after another, what is done with each.
    For(Str, Option<Vec<Word>>, Script),
    /// A word, and what is done if it matches one of these patterns.
    Case(Word, Vec<(Vec<Word>, Script)>),
    /// A name for a script.
    Function(Str, Script),
    /// A script that leaves nothing behind.
    Subshell(Script),
    /// A script whose streams go elsewhere.
    Redirected(Script, Vec<Redirect>),
    /// A script that nobody waits for, as it was written.
    Background(Script, Str),
    /// `((…))`: a sum that succeeds unless it is nothing.
    Sum(Word),
}

/// When a part of a chain is run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Joint {
    /// After success: `&&`, or the first of the chain.
    And,
    /// After failure: `||`.
    Or,
}

/// A part of a word.
#[derive(Clone, PartialEq, Debug)]
pub enum Part {
    /// Letters that may be a pattern of file names.
    Plain(Str),
    /// Letters that stand for themselves.
    Quoted(Str),
    /// What is put in here, and whether it stood in double quotes and stays one word.
    Value(Value, bool),
}

/// What is put into a word when a command is run.
#[derive(Clone, PartialEq, Debug)]
pub enum Value {
    /// A variable, and what is made of it.
    Variable(Str, Change),
    /// How long a variable is, or a list.
    Length(Str, Option<Word>),
    /// One of a list, or all with `@`.
    Element(Str, Word),
    /// What a script prints.
    Output(Script),
    /// A file with what a script prints: `<(…)`.
    File(Script),
    /// What a sum comes to.
    Sum(Word),
    /// A list: `(…)` behind `NAME=`.
    List(Vec<Word>),
}

/// What is made of a variable.
#[derive(Clone, PartialEq, Debug)]
pub enum Change {
    /// Nothing.
    None,
    /// `-`, `=`, `+` or `?`, and whether an empty variable counts as none.
    Otherwise(char, bool, Word),
    /// Without a beginning that matches, the longest one if so wanted.
    WithoutStart(bool, Word),
    /// Without an end that matches, the longest one if so wanted.
    WithoutEnd(bool, Word),
    /// With the first match, or all, turned into something else.
    Replaced(bool, Word, Word),
    /// From a letter on, so many.
    Slice(Word, Option<Word>),
    /// In capital letters, or in small ones.
    Cased(bool),
}

/// Where a stream goes to or comes from.
#[derive(Clone, PartialEq, Debug)]
pub enum Redirect {
    /// What goes to this stream replaces the text of a file, or is added to it.
    To(u8, Word, bool),
    /// What goes to the first goes where the second does.
    Same(u8, u8),
    /// What goes to stdout and stderr replaces the text of a file, or is added to it.
    Both(Word, bool),
    /// What is read comes from a file.
    From(Word),
    /// What is read is this text: `<<EOF`, or with an end of line `<<<`.
    Text(Word, bool),
}

/// Which shell reads a script.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Dialect {
    /// bash as a person types into it. A `<name>` within a word is part of it, as the documentation
    /// writes it.
    #[default]
    Typed,
    /// bash.
    Bash,
    /// The shell of busybox.
    Ash,
    /// The shell of Debian.
    Dash,
}

impl Dialect {
    /// Whether it knows what bash knows beyond POSIX.
    pub fn is_bash(self) -> bool {
        matches!(self, Self::Typed | Self::Bash)
    }

    /// The dialect of a program, if that is a shell. `has_busybox` says whose `sh` it is.
    pub fn of(program: &str, has_busybox: bool) -> Option<Self> {
        match program.rsplit('/').next().unwrap_or(program) {
            "bash" => Some(Self::Bash),
            "ash" => Some(Self::Ash),
            "dash" => Some(Self::Dash),
            "sh" if has_busybox => Some(Self::Ash),
            "sh" => Some(Self::Dash),
            _ => None,
        }
    }
}
