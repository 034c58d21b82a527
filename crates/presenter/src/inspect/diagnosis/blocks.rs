//! Lays out a diagnosis as panel blocks.

use orrery_api::Object;
use orrery_view::subject::ObjectId;
use orrery_widgets::intent::Intent;
use orrery_widgets::panel::{Block, ButtonAction, Headline};

use super::{Context, Diagnosis, id_of, texts};

/// Returns the blocks of the Why tab: the cause with its evidence, then the fix.
pub fn full(ctx: Context<'_>, object: &Object, found: Diagnosis) -> Vec<Block> {
    let is_fault = found.is_fault();
    let fix = match found.placeholders.join(", ") {
        list if list.is_empty() => found.fix,
        list => format!("{} {} {list}", found.fix, ctx.format(texts::PLACEHOLDERS, &[])),
    };
    let Diagnosis { state, cause, effect, evidence, tables, mut buttons, origin, .. } = found;
    let note = busy_note(ctx, &buttons);
    if let Some(origin) = origin.filter(|origin| *origin != id_of(object)) {
        buttons.push(select(ctx.format(texts::OPEN, &[&origin.kind]), origin));
    }
    let head = Headline {
        state: Some(state),
        title: cause,
        text: effect,
        message: evidence,
        buttons: Vec::new(),
    };
    let mut blocks = vec![Block::Headline(head)];
    blocks.extend(tables);
    blocks.extend(is_fault.then(|| Block::title(ctx.lang.advice_title(), "")));
    blocks.push(Block::Headline(Headline { text: fix, buttons, ..Headline::default() }));
    blocks.extend(note);
    blocks
}

/// Returns the short form of a diagnosis: the cause, and a button that opens the Why tab of
/// `subject`. Without a subject, the fix is shown in its place.
pub fn brief(ctx: Context<'_>, subject: Option<ObjectId>, found: Diagnosis) -> Vec<Block> {
    let Diagnosis { state, cause, effect, fix, mut buttons, placeholders, .. } = found;
    let note = busy_note(ctx, &buttons);
    let text = match (&subject, placeholders.len().saturating_sub(1)) {
        (Some(id), _) if effect.is_empty() => format!("`{}`", id.slash()),
        (Some(id), _) => format!("`{}` · {effect}", id.slash()),
        (None, 0) => fix,
        (None, more) => {
            format!("{fix} {}", ctx.format(texts::MORE_PLACEHOLDERS, &[&more.to_string()]))
        }
    };
    buttons.extend(subject.map(|id| select(ctx.format(texts::SHOW_WHY, &[]), id)));
    let head = Headline { state: Some(state), title: cause, text, buttons, ..Headline::default() };
    [Block::Headline(head)].into_iter().chain(note).collect()
}

fn select(label: String, id: ObjectId) -> (String, ButtonAction) {
    (label, ButtonAction::Send(Intent::Select(Some(id.into()))))
}

/// Returns a note if the buttons' commands would not reach the user's own shell at once.
fn busy_note(ctx: Context<'_>, buttons: &[(String, ButtonAction)]) -> Option<Block> {
    const GRACE_SECONDS: u64 = 3;
    let terminal = ctx.cluster.terminal();
    let screen = terminal.screen();
    let last = screen.command(screen.commands_end().checked_sub(1)?)?;
    let runs_on = ctx.cluster.now().since(last.started).as_secs() >= GRACE_SECONDS;
    let is_taken =
        terminal.busy() && runs_on || terminal.is_in_container() || terminal.logged_in().is_some();
    let runs = buttons.iter().any(|(_, it)| matches!(it, ButtonAction::Send(Intent::Run(_))));
    (is_taken && runs).then(|| Block::Note(ctx.format(texts::TERMINAL_BUSY, &[])))
}
