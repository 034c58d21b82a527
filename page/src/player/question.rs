//! Asks above the player's buttons before an action discards what the learner has edited.

use leptos::prelude::*;

use super::footer::button;
use super::{PlayerContext, PlayerState, perform};
use orrery_i18n::{chrome, player as texts};
use orrery_view::player::PlayerAction;

#[derive(Clone)]
pub struct Question {
    pub file: String,
    pub action: PlayerAction,
    /// The step in which it was asked, as in [`PlayerState`].
    pub position: (usize, usize),
}

pub fn question(cx: PlayerContext, state: PlayerState) -> Option<AnyView> {
    let lang = cx.lang.get();
    let open = state.question.get().filter(|it| it.position == state.position.get())?;
    let Question { file, action, .. } = open;
    let words = texts::may_replace_file(&file).brief(lang);
    let go_on = move || {
        cx.editor.files.discard_edits(&file);
        perform(cx, state, action.clone());
    };
    let view = view! {
        <div class="player__confirm" role="alert">
            <p>{words}</p>
            {button(chrome::CANCEL[lang], false, move || state.question.set(None))}
            {button(texts::GO_ON[lang], false, go_on)}
        </div>
    };
    Some(view.into_any())
}
