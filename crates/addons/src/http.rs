//! nginx's default error and redirect pages.

use super::{HttpReply, RoutingVerdict};
use orrery_api::HttpResponse;
use orrery_programs::net::reason_phrase;

/// Returns the default page for a status code.
pub fn page(code: u16) -> HttpResponse {
    let text = match code {
        302 => "302 Found".to_owned(),
        _ => format!("{code} {}", reason_phrase(code)),
    };
    let body = format!(
        "<html>\r\n<head><title>{text}</title></head>\r\n<body>\r\n<center><h1>{text}</h1></center>\r\n\
         <hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(code, "text/html", body)
}

/// Returns a reply with the default page for `code` and the reason for it.
pub fn error_page(code: u16, verdict: RoutingVerdict) -> HttpReply {
    HttpReply::Respond(page(code), verdict)
}
