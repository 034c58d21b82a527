//! The dialog that packs lessons for a learning platform, with the bundle of `web/scorm`.

use std::collections::BTreeSet;

use js_sys::Array;
use leptos::prelude::*;
use smol_str::SmolStr;
use wasm_bindgen::prelude::*;

use super::TeachingContext;
use super::background::Background;
use super::{OwnLesson, lessons_among, modal};
use crate::dom::{self, call, get};
use crate::learn::entries;
use crate::player::label;
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::{Lang, teaching as texts};
use orrery_view::course::Path;
use orrery_view::grading::GradeError;

pub fn scorm_dialog(cx: TeachingContext) -> AnyView {
    let lang = cx.lang.get_untracked();
    let mut files = cx.editor.files.all();
    let opened = cx.workspace.get_untracked().into_iter().flat_map(|it| it.opened_lesson());
    files.extend(opened.filter(|(name, _)| untrack(|| cx.editor.files.named(name)).is_none()));
    let own = lessons_among(&files);
    // The teacher's files, and the names of the library's lessons.
    let chosen = RwSignal::new(own.iter().map(|it| it.file.clone()).collect::<BTreeSet<_>>());
    let status = RwSignal::new(None);
    let is_packing = RwSignal::new(false);
    let files = own.iter().map(|it| (it.file.clone(), it.file.clone())).collect();
    let mut groups = vec![group(texts::OWN_LESSONS[lang], files, chosen, true)];
    for path in Path::ALL {
        let lessons = untrack(|| entries(cx.to(), path.prefix())).into_iter();
        let lessons = lessons.map(|it| (it.id, it.title[lang].clone())).collect();
        groups.push(group(crate::learn::path_texts(lang, path)[0], lessons, chosen, false));
    }
    let pack = move |_| {
        is_packing.set(true);
        let packed = pack(cx, own.clone(), chosen.get_untracked(), status);
        leptos::task::spawn_local(async move {
            let result = packed.await.err().unwrap_or(texts::PACKED[lang].to_owned());
            status.try_set(Some(result));
            is_packing.try_set(false);
        });
    };
    let count = move || chosen.with(BTreeSet::len);
    let cannot_pack = Signal::derive(move || count() == 0 || is_packing.get());
    Effect::new(move || chosen.with(|_| status.set(None)));
    let body = view! {
        <div class="teaching">
            <p class="keys__note">{texts::SCORM_NOTE[lang]}</p>
            <div class="teaching__scroll">{groups}</div>
            <div class="dialog__foot">
                <p class="dialog__label" role="status">
                    {move || status.get().unwrap_or_else(|| texts::chosen(count()).text(lang))}
                </p>
                <Button kind=ButtonKind::Primary disabled=cannot_pack on_click=pack>
                    {texts::PACK[lang]}
                </Button>
            </div>
        </div>
    };
    modal(texts::SCORM_TITLE[lang].to_owned(), body.into_any())
}

/// Renders a checkbox for each lesson's key and title.
fn group(
    title: &'static str,
    lessons: Vec<(SmolStr, SmolStr)>,
    chosen: RwSignal<BTreeSet<SmolStr>>,
    is_open: bool,
) -> Option<AnyView> {
    let checkbox = |(key, title): (SmolStr, SmolStr)| {
        let is_chosen = chosen.with_untracked(|all| all.contains(&key));
        let toggle = move |_| chosen.update(|all| _ = all.remove(&key) || all.insert(key.clone()));
        view! {
            <label class="teaching__choice">
                <input type="checkbox" checked=is_chosen on:change=dom::while_mounted(toggle)/>
                <span>{label(&title)}</span>
            </label>
        }
    };
    let checkboxes: Vec<_> = lessons.into_iter().map(checkbox).collect();
    (!checkboxes.is_empty()).then(|| {
        view! { <details open=is_open><summary>{title}</summary>{checkboxes}</details> }.into_any()
    })
}

/// Makes the package and saves it, or says why not.
async fn pack(
    cx: TeachingContext,
    own: Vec<OwnLesson>,
    chosen: BTreeSet<SmolStr>,
    status: RwSignal<Option<String>>,
) -> Result<(), String> {
    let lang = cx.lang.get_untracked();
    let lessons = Array::new();
    for entry in untrack(|| entries(cx.to(), "")).iter().filter(|it| chosen.contains(&it.id)) {
        let title = entry.title.each_ref().map(SmolStr::as_str);
        lessons.push(&lesson(&entry.id, title, &format!("example={}", entry.id)));
    }
    let mut background = Background::new(move || !status.is_disposed());
    for OwnLesson { file, script } in own.into_iter().filter(|it| chosen.contains(&it.file)) {
        let described = background.describe(script.clone()).await;
        let title = described.map_err(|error| refusal(&file, &error, lang))?.title;
        let name = file.rsplit_once('.').map_or(file.as_str(), |(stem, _)| stem);
        let title = title.each_ref().map(|it| if it.is_empty() { name } else { it.as_str() });
        let fragment = format!("lesson={}", js_sys::encode_uri_component(&script));
        lessons.push(&lesson(name, title, &fragment));
    }
    let failed = |error: JsValue| {
        texts::pack_failed(&get(&error, "message").as_string().unwrap_or_default()).text(lang)
    };
    let module = dom::import("./lazy/scorm.js").await.map_err(failed)?;
    let progress = move |done, all| _ = status.try_set(Some(texts::packing(done, all).text(lang)));
    let progress = Closure::<dyn Fn(u32, u32)>::new(progress).into_js_value();
    let zip = dom::invoke(&module, "pack", &[&lessons, &progress]).await.map_err(failed)?;
    let url = call(&get(&window(), "URL"), "createObjectURL", &[&zip]);
    dom::save("orrery-scorm.zip", &url.and_then(|it| it.as_string()).unwrap_or_default());
    Ok(())
}

fn refusal(file: &str, error: &GradeError, lang: Lang) -> String {
    let reason = match error {
        GradeError::NoTasks => texts::NOTHING_TO_SCORE[lang].to_owned(),
        other => texts::grade_error(other, lang),
    };
    texts::cannot_pack(file, &reason).text(lang)
}

fn lesson(name: &str, title: [&str; 2], fragment: &str) -> JsValue {
    let [en, ko] = title.map(|it| JsValue::from(it.replace('`', "")));
    let title = dom::object(&[("en", en), ("ko", ko)]);
    dom::object(&[("name", name.into()), ("title", title), ("fragment", fragment.into())])
}
