//! Characters that a web page or a word processor put in place of plain ones.

use orrery_finding_texts::repair as say;
use orrery_manifest::artifacts::{Artifact, Found, Lookalike};

use crate::checker::RootCause;
use crate::repair::Repair;
use crate::{Finding, Fix, text};

/// Returns one cause for all characters that can be replaced, and one for undecoded bytes.
pub(crate) fn check(found: &[Found]) -> Vec<RootCause> {
    let mut causes = Vec::new();
    let replaceable: Vec<&Found> = found.iter().filter(|it| it.replacement.is_some()).collect();
    if let Some(first) = replaceable.first() {
        let sentence = match first.artifact {
            Artifact::Lookalike(c, kind) => {
                let code = format!("U+{:04X}", u32::from(c));
                match kind {
                    Lookalike::NoBreakSpace => say::no_break_space(&code),
                    Lookalike::ZeroWidthSpace => say::zero_width_space(&code),
                    Lookalike::OtherSpace => say::other_space(&code),
                    _ if kind.is_quote() => say::smart_quote(c, &code),
                    _ => say::typographic_dash(c, &code),
                }
            }
            _ => say::PROMPT.into(),
        };
        let fix = Fix::new(say::replace_characters(replaceable.len()), Repair::ReplaceCharacters);
        causes.push(RootCause {
            finding: Finding::warning(first.span, sentence).with(fix),
            rows: replaceable.iter().map(|it| text::row_of(it.span)).collect(),
            explains_document: true,
        });
    }
    if let Some(first) = found.iter().find(|it| it.artifact == Artifact::Undecoded) {
        let finding = Finding::warning(first.span, say::UNDECODED.into());
        causes.push(RootCause { finding, rows: Vec::new(), explains_document: false });
    }
    causes
}
