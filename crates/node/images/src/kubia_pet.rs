//! `luksa/kubia-pet` and `kubia-pet-peers`, which keep what is posted to them on a volume.

use super::http::plain;
use super::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::wrap;
use orrery_userland::files::{FileKind, Files};

const DATA: &str = "/var/data/kubia.txt";

/// Responds as the server of the image `name`.
pub(crate) fn respond(view: &mut View<'_>, name: &str, request: &HttpRequest) -> HttpResponse {
    let host = view.container().config.place.hostname.clone();
    if request.method == "POST" {
        return match view.write(DATA, FileKind::Text(request.body.clone())) {
            Ok(()) => plain(200, &format!("Data stored on pod {host}\n")),
            Err(error) => {
                let text = wrap!(error, "{DATA}: {error}\n");
                HttpResponse { is_declined: text.is_declined(), ..plain(500, text.as_str()) }
            }
        };
    }
    let stored = view.entry(DATA).ok().and_then(|entry| entry.kind.text().cloned());
    let data = stored.as_deref().unwrap_or("No data posted yet");
    let page = format!("You've hit {host}\nData stored on this pod: {data}\n");
    match name {
        "kubia-pet" => plain(200, &page),
        _ if request.path == "/data" => plain(200, data),
        _ => plain(200, &(page + "Asking the other pods is not simulated.\n")).declined(),
    }
}
