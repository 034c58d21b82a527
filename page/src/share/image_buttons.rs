//! The Share dialog's section for pictures, which the bundle of `editor/src/pictures` fills.

use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::dom;
use crate::text::t;
use crate::workspace::Workspace;
use orrery_i18n::{Lang, pictures as texts};

const ID: &str = "share-pictures";

#[component]
pub fn ImageButtons(workspace: Workspace) -> impl IntoView {
    let is_open = StoredValue::new(());
    leptos::task::spawn_local(async move {
        let loader = dom::get(&window(), "orrery");
        let loading = dom::call(&loader, "load", &[&"./lazy/pictures.js".into()]);
        let module = dom::await_promise(loading.unwrap_or_default()).await;
        let parent = is_open.try_get_value().and(document().get_element_by_id(ID));
        let Some(parent) = parent else { return };
        let lang = workspace.page.lang.get_untracked();
        let Some(module) = module else {
            return parent.set_text_content(Some(*lang.pick(&texts::UNAVAILABLE)));
        };
        dom::call(&module, "mount", &[&parent, &super::session::new(workspace), &labels(lang)]);
    });
    view! {
        <section class="share__part">
            <h3 class="share__title">{t(Lang::share_image)}</h3>
            <div class="share__pictures" id=ID></div>
        </section>
    }
}

fn labels(lang: Lang) -> JsValue {
    let labels = [
        ("from", lang.share_from()),
        ("to", lang.share_to()),
        ("rendering", lang.share_rendering()),
        ("copied", lang.copied()),
        ("textDenied", lang.copy_denied()),
        ("copyImage", *lang.pick(&texts::COPY_IMAGE)),
        ("copyMarkdown", *lang.pick(&texts::COPY_MARKDOWN)),
        ("steps", *lang.pick(&texts::STEPS)),
        ("video", *lang.pick(&texts::VIDEO)),
        ("animation", *lang.pick(&texts::ANIMATION)),
        ("cancel", *lang.pick(&texts::CANCEL)),
        ("canceled", *lang.pick(&texts::CANCELED)),
        ("saved", *lang.pick(&texts::SAVED)),
        ("webm", *lang.pick(&texts::WEBM)),
        ("noVideo", *lang.pick(&texts::NO_VIDEO)),
        ("noView", *lang.pick(&texts::NO_VIEW)),
        ("badSpan", *lang.pick(&texts::BAD_SPAN)),
        ("tooLarge", *lang.pick(&texts::TOO_LARGE)),
        ("imageDenied", *lang.pick(&texts::IMAGE_DENIED)),
        ("failed", *lang.pick(&texts::FAILED)),
    ];
    let object = dom::object(&[]);
    for (name, text) in labels {
        // Setting a property on a new object cannot fail.
        let _ = js_sys::Reflect::set(&object, &name.into(), &text.into());
    }
    object
}
