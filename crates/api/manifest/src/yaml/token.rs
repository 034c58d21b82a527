//! YAML tokens and errors.

use crate::cursor::Mark;
use orrery_api::Str;

/// A token with its source range.
#[derive(Debug)]
pub(super) struct Token {
    pub(super) kind: Kind,
    pub(super) from: Mark,
    pub(super) to: Mark,
}

/// The kinds of token. Block collections have no brackets, so the scanner derives their start and
/// end tokens from indentation.
#[derive(PartialEq, Debug)]
pub(super) enum Kind {
    StreamEnd,
    Directive,
    DocumentStart,
    DocumentEnd,
    BlockList,
    BlockMap,
    BlockEnd,
    FlowList,
    FlowListEnd,
    FlowMap,
    FlowMapEnd,
    BlockEntry,
    FlowEntry,
    Key,
    Value,
    Alias(Str),
    Anchor(Str),
    Tag(Tag),
    Scalar(Str, Style),
}

/// The style of a scalar. Only plain scalars resolve to numbers, booleans or null.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Style {
    Plain,
    Quoted,
}

/// A tag as written: `!handle!suffix`, or a verbatim tag with an empty handle.
#[derive(PartialEq, Debug)]
pub(super) struct Tag {
    pub(super) handle: String,
    pub(super) suffix: String,
}

/// A YAML error.
#[derive(Debug)]
pub(super) struct YamlError {
    /// go-yaml's message.
    pub(super) text: String,
    /// The position of the error.
    pub(super) at: Mark,
    /// The start of the construct being parsed.
    pub(super) context: Mark,
    pub(super) stage: ErrorStage,
}

/// The stage that raised an error, which determines the line number that go-yaml reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ErrorStage {
    /// The character reader or the tree decoder, which report no line.
    Decoder,
    /// The conversion to JSON, which is outside go-yaml.
    Conversion,
    Scanner,
    Parser,
}

impl YamlError {
    pub(super) fn decoder(text: impl Into<String>, at: Mark) -> Self {
        Self { text: text.into(), at, context: at, stage: ErrorStage::Decoder }
    }

    pub(super) fn conversion(text: impl Into<String>, at: Mark) -> Self {
        Self { text: text.into(), at, context: at, stage: ErrorStage::Conversion }
    }

    pub(super) fn scanner(text: &str, at: Mark, context: Mark) -> Self {
        Self { text: text.into(), at, context, stage: ErrorStage::Scanner }
    }

    pub(super) fn parser(text: &str, at: Mark, context: Mark) -> Self {
        Self { text: text.into(), at, context, stage: ErrorStage::Parser }
    }

    /// Formats the error as go-yaml does. It reports the line of the error, or of the context if
    /// the error is on the first line; parser errors are one line too low, and line 0 is omitted.
    /// Models gopkg.in/yaml.v2 decode.go parser.fail.
    pub(super) fn format_message(&self) -> String {
        let line = match self.stage {
            ErrorStage::Conversion => return self.text.clone(),
            ErrorStage::Decoder => 0,
            ErrorStage::Scanner if self.at.line != 0 => self.at.line + 1,
            ErrorStage::Parser if self.at.line != 0 => self.at.line,
            ErrorStage::Scanner | ErrorStage::Parser => self.context.line,
        };
        if line == 0 {
            return format!("yaml: {}", self.text);
        }
        format!("yaml: line {line}: {}", self.text)
    }
}
