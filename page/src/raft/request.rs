//! The request that waits for the user, who answers for a member.

use leptos::prelude::*;

use super::RaftContext;
use crate::derived::memo;
use crate::widgets::Button;
use orrery_i18n::{Texts, roles as texts};
use orrery_ui_model::intent::Intent;
use orrery_view::raft::{MemberAction, RaftAction};

/// Renders the request. A lesson has it below its text, so that the logs keep their room.
pub fn request(cx: RaftContext) -> AnyView {
    let waiting = memo(move || {
        cx.store.raft.with(|raft| {
            let manual = raft.manual.as_ref()?;
            let request = manual.request.clone()?;
            let name = |at: usize| Some(raft.members.get(at)?.name.clone());
            Some((name(manual.at)?, name(request.from)?, request))
        })
    });
    let drawn = move || {
        let (own, sender, request) = waiting.get()?;
        let lang = cx.lang.get();
        let answer = |is_granted: bool, label: Texts| {
            let action = RaftAction::Member(own.clone(), MemberAction::Answer(is_granted));
            let send = move |_| {
                cx.send(Intent::Raft(action.clone()));
                crate::dom::focus("raft-request");
            };
            view! { <Button on_click=send>{label[lang]}</Button> }
        };
        let head = [String::new(), sender.to_string(), texts::YOU[lang].to_owned()];
        let rows = [&head].into_iter().chain(request.facts.iter().map(|it| lang.pick(it)));
        let cells = rows.flatten().map(|text| view! { <span>{text.clone()}</span> }).collect_view();
        Some(view! {
            <h3>{lang.pick(&request.title).clone()}</h3>
            <div class="raft__facts">{cells}</div>
            {answer(true, if request.is_vote { texts::GRANT } else { texts::ACCEPT })}
            {answer(false, texts::REFUSE)}
        })
    };
    view! { <div class="raft__request" id="raft-request" role="status" tabindex="-1">{drawn}</div> }
        .into_any()
}
