//! Joins the editor's findings with the application's problems, so that there is one list.

use orrery_i18n::{Lang, editor as texts};
use orrery_view::editor::{Diagnostic, Severity};
use orrery_view::review::{Review, Verdict};
use orrery_view::subject::ObjectId;

use crate::panel::{Block, ButtonAction, Headline, Panel};

/// The most errors of a refused file that are listed.
const ERRORS_MAX: usize = 5;

/// Gives a refusal the editor's sentences and fixes, and any other problem the fix of a warning
/// about its object. `review` is that of the editor's text, which `is_applied` or not.
pub fn join(panel: Panel, review: &Review, is_applied: bool, lang: Lang) -> Panel {
    let mut blocks: Vec<Block> = Vec::new();
    for mut block in panel.blocks {
        if let Block::Problem(head, _) = &mut block {
            let errors = review.diagnostics.iter().filter(|it| it.severity == Severity::Error);
            let errors: Vec<&Diagnostic> = errors.take(ERRORS_MAX).collect();
            if is_refusal_of(head, review) && !errors.is_empty() {
                blocks.extend(errors.into_iter().map(|it| error(head, it, lang)));
                continue;
            }
            if is_refusal_of(head, review) && review.verdict == Verdict::Accepted {
                texts::APPLY_CORRECTED[lang].clone_into(&mut head.text);
            }
            let warning = subject(head).filter(|_| is_applied).and_then(|id| review.fixable(id));
            if let Some(warning) = warning {
                // The title may be the warning's first sentence.
                let whole = warning.message[lang].as_str();
                let rest = whole.strip_prefix(&format!("{}.", head.title)).unwrap_or(whole).trim();
                if !rest.is_empty() {
                    head.text = rest.to_owned();
                }
                // A remedy that edits the file makes the same change, and applies it too.
                if !head.buttons.iter().any(|it| matches!(it.1, ButtonAction::EditFiles { .. })) {
                    head.buttons.insert(0, fix(warning, lang));
                }
            }
        }
        blocks.push(block);
    }
    Panel { blocks, ..panel }
}

/// Returns whether the list has errors of the editor's.
pub fn has_errors(panel: &Panel) -> bool {
    let mut actions = panel.problems().flat_map(|it| &it.buttons).map(|it| &it.1);
    actions.any(|it| matches!(it, ButtonAction::Reveal(_)))
}

fn is_refusal_of(head: &Headline, review: &Review) -> bool {
    head.buttons.iter().any(|it| matches!(&it.1, ButtonAction::Edit(file) if *file == review.file))
}

fn subject(head: &Headline) -> Option<&ObjectId> {
    head.buttons.iter().find_map(|it| match &it.1 {
        ButtonAction::Why(id) => Some(id),
        _ => None,
    })
}

fn fix(diagnostic: &Diagnostic, lang: Lang) -> (String, ButtonAction) {
    (texts::FIX[lang].to_owned(), ButtonAction::Fix(Box::new(diagnostic.clone())))
}

fn error(refusal: &Headline, diagnostic: &Diagnostic, lang: Lang) -> Block {
    let reveal =
        (texts::show_line(diagnostic.from.line).text(lang), ButtonAction::Reveal(diagnostic.from));
    let fix = (!diagnostic.fixes.is_empty()).then(|| fix(diagnostic, lang));
    let head = Headline {
        state: refusal.state,
        title: diagnostic.message[lang].to_string(),
        text: refusal.title.clone(),
        message: diagnostic.original.clone(),
        buttons: fix.into_iter().chain([reveal]).collect(),
    };
    Block::Problem(head, Vec::new())
}
