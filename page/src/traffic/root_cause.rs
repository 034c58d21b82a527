//! The root cause of a failed request, and the calls that it rests on, each with its line.

use leptos::prelude::*;

use super::TrafficContext;
use crate::app::show_calls;
use crate::panel::blocks::prose;
use crate::text::StateIcon;
use crate::url;
use orrery_i18n::{panels, traffic as texts};
use orrery_view::Bilingual;
use orrery_view::editor::Caret;
use orrery_view::pod::PodDisplayState;
use orrery_view::source_line::SourceLine;
use orrery_view::traffic::failure::{CallBasis, RootCauseView};

pub fn root_cause(cx: TrafficContext, root: &RootCauseView) -> AnyView {
    let lang = cx.lang.get();
    let origin = root.origin.clone().map(|id| {
        let name = id.slash();
        let select = move |_| crate::inspector::show_why(cx.to(), id.clone());
        view! {
            <button type="button" data-tip=panels::TAB_WHY[lang] on:click=select>
                {name}
            </button>
        }
    });
    let step = |step: &Bilingual| view! { <li>{prose(lang.pick(step).as_str())}</li> };
    let evidence = Some(lang.pick(&root.evidence).clone()).filter(|it| !it.is_empty());
    let stored = root.stored_value.as_ref().map(|it| texts::stored_value(it).brief(lang));
    view! {
        {(!root.steps.is_empty()).then(|| view! {
            <div class="root-cause">
                <div class="root-cause__head">
                    <h3>
                        <StateIcon state=PodDisplayState::Failed/>{texts::CAUSE[lang]}
                    </h3>
                    {origin}
                </div>
                <ol>{root.steps.iter().map(step).collect_view()}</ol>
                {evidence.map(|it| view! { <samp>{it}</samp> })}
            </div>
        })}
        {root.line.as_ref().map(|line| quoted_line(cx, line))}
        {stored.map(|it| view! { <p class="failure__note">{prose(&it)}</p> })}
    }
    .into_any()
}

/// Renders why a call is required or optional, with a link to where that can be changed.
pub fn call_basis(cx: TrafficContext, call: &CallBasis) -> AnyView {
    let lang = cx.lang.get();
    let caller = call.caller.clone();
    let change = move |_| show_calls(cx.to(), caller.clone());
    view! {
        <p class="failure__note">
            {prose(lang.pick(&call.text).as_str())}" "
            <button type="button" class="failure__link" on:click=change>
                {texts::CHANGE_ASSUMPTION[lang]}
            </button>
        </p>
        {call.line.as_ref().map(|line| quoted_line(cx, line))}
    }
    .into_any()
}

/// Renders a line as a button that opens it, as long as the editor has its file.
pub fn quoted_line(cx: TrafficContext, line: &SourceLine) -> AnyView {
    let file = cx.editor.files.named(&line.file).filter(|_| url::shows_editor(*cx));
    let is_closed = file.is_none();
    let at = Caret { line: line.number, col: 1 };
    let open = move |_| {
        if let Some(file) = &file {
            cx.editor.files.put(file.name.clone(), file.text.get_untracked());
            cx.focus_editor(at);
        }
    };
    let tip = texts::EDIT_LINE[cx.lang.get()];
    view! {
        <button type="button" class="quoted-line" disabled=is_closed data-tip=tip on:click=open>
            <small>{format!("{} · {} {}", line.file, line.object.kind, line.object.name)}</small>" "
            <span>{line.number.to_string()}</span>" "
            <code>{line.text.clone()}</code>
        </button>
    }
    .into_any()
}
