//! A read-only map of any picture, such as that of another branch.

use std::sync::Arc;

use leptos::prelude::*;

use orrery_view::picture::Picture;
use orrery_view::subject::Subject;

#[component]
pub fn StillMap(picture: Signal<Arc<Picture>>, marked: Signal<Vec<Subject>>) -> impl IntoView {
    let node = move |name: String| {
        let is_marked = marked.get().contains(&Subject::node(&name));
        view! { <li data-marked=is_marked.then_some("")>{name}</li> }
    };
    let nodes = move || {
        let names: Vec<String> = picture.get().workers.keys().map(ToString::to_string).collect();
        names.into_iter().map(node).collect_view()
    };
    view! { <ul>{nodes}</ul> }
}
