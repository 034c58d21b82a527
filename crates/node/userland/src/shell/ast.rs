//! The shell syntax tree.
//!
//! Models the grammar of POSIX sh, plus commonly used bash extensions.
//!
//! Invariant: the tree is plain data, shared by all processes that run it.

use std::sync::Arc;

use orrery_api::Str;

/// A script or one of its subtrees.
pub type Script = Arc<Node>;

/// A word before expansion.
pub(super) type Word = Vec<Part>;

/// A node of the syntax tree.
#[derive(Clone, PartialEq, Debug)]
pub enum Node {
    /// A simple command: words, redirections and line number.
    Simple(Vec<Word>, Vec<Redirect>, u32),
    /// Commands run in sequence.
    List(Vec<Script>),
    /// An AND-OR list: each command runs or is skipped depending on the previous exit code.
    AndOr(Vec<(Connector, Script)>),
    /// A pipeline.
    Pipeline(Vec<Script>),
    /// `!`: negates the exit code.
    Not(Script),
    /// `if`: condition, `then` branch and `else` branch.
    If(Script, Script, Option<Script>),
    /// `while` or `until`: whether it is `until`, condition and body.
    While(bool, Script, Script),
    /// `for`: variable, words (`None` for the positional parameters) and body.
    For(Str, Option<Vec<Word>>, Script),
    /// `case`: the subject word, and the patterns and body of each arm.
    Case(Word, Vec<(Vec<Word>, Script)>),
    /// A function definition: name and body.
    Function(Str, Script),
    /// `( … )`.
    Subshell(Script),
    /// A compound command with redirections.
    Redirected(Script, Vec<Redirect>),
    /// `&`: the command and its source text.
    Background(Script, Str),
    /// `((…))`: succeeds if the expression is nonzero.
    Arithmetic(Word),
    /// `[[ … ]]`, as AND-OR lists of one command for each test.
    Conditional(Script),
}

/// The operator before a command in an AND-OR list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Connector {
    /// `&&`; also used for the first command.
    And,
    /// `||`.
    Or,
}

/// A part of a word.
#[derive(Clone, PartialEq, Debug)]
pub enum Part {
    /// Unquoted text, subject to globbing.
    Plain(Str),
    /// Quoted, literal text.
    Quoted(Str),
    /// An expansion, and whether it is double-quoted and therefore not field-split.
    Value(Value, bool),
}

/// An expansion inside a word.
#[derive(Clone, PartialEq, Debug)]
pub enum Value {
    /// A parameter expansion: name and operator.
    Variable(Str, ParamOp),
    /// `${#NAME}`, or `${#NAME[…]}` for the length of an array.
    Length(Str, Option<Word>),
    /// `${NAME[INDEX]}`; the index `@` selects all elements.
    Element(Str, Word, ParamOp),
    /// `${!NAME}`.
    Indirect(Str, ParamOp),
    /// `${!NAME[@]}`: the keys of an array.
    Keys(Str),
    /// Any other `${…}`, with its source text.
    Unknown(Str),
    /// `$(…)` or backquotes.
    CommandSubst(Script),
    /// `<(…)`.
    ProcessSubst(Script),
    /// `$((…))`.
    Arithmetic(Word),
    /// An array literal: `(…)` after `NAME=`.
    Array(Vec<Word>),
}

/// The operator of a parameter expansion.
#[derive(Clone, PartialEq, Debug)]
pub enum ParamOp {
    /// Plain `$NAME` or `${NAME}`.
    None,
    /// `-`, `=`, `+` or `?`; whether an empty value counts as unset (`:`); and the operand.
    Fallback(char, bool, Word),
    /// `#`, or `##` (longest match) if `true`.
    RemovePrefix(bool, Word),
    /// `%`, or `%%` (longest match) if `true`.
    RemoveSuffix(bool, Word),
    /// `/`, or `//` (all matches) if `true`, with the pattern and replacement.
    Replace(bool, Word, Word),
    /// `:OFFSET:LENGTH`, in characters.
    Substring(Word, Option<Word>),
    /// `^` or `,`: whether to convert to uppercase, and whether beyond the first character.
    ChangeCase(bool, bool),
}

#[derive(Clone, PartialEq, Debug)]
pub enum Redirect {
    /// `>` or `>>`: file descriptor, path and whether to append.
    To(u8, Word, bool),
    /// `N>&M`: the first descriptor becomes a copy of the second.
    Duplicate(u8, u8),
    /// `&>` or `&>>`: path for stdout and stderr, and whether to append.
    Both(Word, bool),
    /// `<`: stdin comes from a file.
    From(Word),
    /// A here-document (`<<EOF`), or if `true` a here-string (`<<<`), which gets a trailing
    /// newline.
    Text(Word, bool),
}

/// The shell implementation being simulated.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Dialect {
    /// Interactive bash. A `<name>` placeholder inside a word, as written in documentation, is
    /// literal.
    #[default]
    Interactive,
    /// Non-interactive bash.
    Bash,
    /// BusyBox ash.
    Ash,
    /// dash, Debian's `sh`.
    Dash,
}

impl Dialect {
    /// Returns whether bash extensions are enabled.
    pub fn is_bash(self) -> bool {
        matches!(self, Self::Interactive | Self::Bash)
    }

    /// Returns the dialect of `program` if it is a shell. `has_busybox` selects ash or dash for
    /// `sh`.
    pub fn of(program: &str, has_busybox: bool) -> Option<Self> {
        match program.rsplit('/').next().unwrap_or(program) {
            // Of zsh, only what it shares with bash is simulated.
            "bash" | "zsh" => Some(Self::Bash),
            "ash" => Some(Self::Ash),
            "dash" => Some(Self::Dash),
            "sh" if has_busybox => Some(Self::Ash),
            "sh" => Some(Self::Dash),
            _ => None,
        }
    }
}
