//! The pages that nginx answers with when it has no other.

use super::{Reply, Verdict};
use orrery_api::HttpResponse;
use orrery_programs::net::phrase;

/// The page of a status code.
pub fn page(code: u16) -> HttpResponse {
    let text = match code {
        302 => "302 Found".to_owned(),
        _ => format!("{code} {}", phrase(code)),
    };
    let body = format!(
        "<html>\r\n<head><title>{text}</title></head>\r\n<body>\r\n<center><h1>{text}</h1></center>\r\n\
         <hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(code, "text/html", body)
}

/// The answer of that page, and why.
pub fn error_page(code: u16, why: Verdict) -> Reply {
    Reply::Answer(page(code), why)
}
