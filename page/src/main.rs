//! The page's entry point: mounts the playground in the document's body.

fn main() {
    js_sys::futures::spawn_local(playground::start());
}
