//! The fields that a lesson's step shows, as a sheet for each object above the picture.

use leptos::prelude::*;

use super::CentreContext;
use crate::text::t;
use orrery_i18n::story::kind_name;
use orrery_i18n::{Lang, player as texts};
use orrery_view::player::{FieldView, Sheet, Sheets};

pub fn sheets(cx: CentreContext, sheets: Memo<Sheets>) -> AnyView {
    let items = move || {
        let lang = cx.lang.get();
        let Sheets { all, left_out } = sheets.get();
        let more = (left_out > 0)
            .then(|| view! { <li class="sheets__more">{format!("+{left_out}")}</li> });
        view! { {all.into_iter().map(|it| sheet(it, lang)).collect_view()}{more} }
    };
    view! { <ul class="sheets" tabindex="0" aria-label=t(&texts::FIELDS)>{items}</ul> }.into_any()
}

fn sheet(sheet: Sheet, lang: Lang) -> AnyView {
    let Sheet { kind, name, is_missing, names_next, fields } = sheet;
    // A title that is too long loses its end, so the namespace comes last.
    let (namespace, name) = name.split_once('/').unwrap_or(("", &name));
    let namespace = (!namespace.is_empty()).then(|| format!("({namespace})"));
    let name = name.to_owned();
    let modifiers = [("missing", is_missing), ("pointing", names_next)];
    view! {
        <li class=crate::dom::classes("sheet", &modifiers)>
            <p class="sheet__title">
                {kind_name(&kind, lang).to_owned()}" "<b>{name}</b>" "{namespace}
            </p>
            {is_missing.then(|| view! { <p class="sheet__field">{texts::NOT_FOUND[lang]}</p> })}
            {fields.into_iter().map(|it| field(it, lang)).collect_view()}
        </li>
    }
    .into_any()
}

fn field(FieldView { name, value, before }: FieldView, lang: Lang) -> AnyView {
    let is_changed = before.is_some();
    let shown =
        |value: String| if value.is_empty() { texts::NOT_SET[lang].to_owned() } else { value };
    let before = before.filter(|it| !it.is_empty()).map(|it| view! { <del>{it}</del>" → " });
    let modifiers = [("changed", is_changed), ("unset", value.is_empty())];
    view! {
        <p class="sheet__field">
            {name}" "{before}<b class=crate::dom::classes("sheet__value", &modifiers)>{shown(value)}</b>
        </p>
    }
    .into_any()
}
