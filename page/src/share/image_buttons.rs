//! The Share dialog's section for pictures, which the bundle of `web/pictures` fills.

use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::dom;
use crate::text::t;
use crate::workspace::Workspace;
use orrery_i18n::{Lang, chrome, pictures as texts, share};

const ID: &str = "share-pictures";

#[component]
pub fn ImageButtons(workspace: Workspace) -> impl IntoView {
    let is_open = StoredValue::new(());
    leptos::task::spawn_local(async move {
        let module = dom::import("./lazy/pictures.js").await.ok();
        let parent = is_open.try_get_value().and(document().get_element_by_id(ID));
        let Some(parent) = parent else { return };
        let lang = workspace.cx.lang.get_untracked();
        let Some(module) = module else {
            return parent.set_text_content(Some(texts::UNAVAILABLE[lang]));
        };
        dom::call(&module, "mount", &[&parent, &super::session::new(workspace), &labels(lang)]);
    });
    view! {
        <section class="share__part">
            <h3 class="share__title">{t(&share::IMAGE)}</h3>
            <div class="share__pictures" id=ID></div>
        </section>
    }
}

fn labels(lang: Lang) -> JsValue {
    let labels = [
        ("from", share::FROM[lang]),
        ("to", share::TO[lang]),
        ("rendering", share::RENDERING[lang]),
        ("copied", chrome::COPIED[lang]),
        ("textDenied", chrome::COPY_DENIED[lang]),
        ("copyImage", texts::COPY_IMAGE[lang]),
        ("copyMarkdown", texts::COPY_MARKDOWN[lang]),
        ("steps", texts::STEPS[lang]),
        ("video", texts::VIDEO[lang]),
        ("animation", texts::ANIMATION[lang]),
        ("gif", texts::GIF[lang]),
        ("cancel", chrome::CANCEL[lang]),
        ("canceled", texts::CANCELED[lang]),
        ("saved", texts::SAVED[lang]),
        ("webm", texts::WEBM[lang]),
        ("noVideo", texts::NO_VIDEO[lang]),
        ("noView", texts::NO_VIEW[lang]),
        ("badSpan", texts::BAD_SPAN[lang]),
        ("tooLarge", texts::TOO_LARGE[lang]),
        ("imageDenied", texts::IMAGE_DENIED[lang]),
        ("failed", texts::FAILED[lang]),
    ];
    dom::object(&labels.map(|(name, text)| (name, text.into())))
}
