//! The URI that a typed call would have over HTTP.
//!
//! Models client-go/rest/request.go.

use super::rpc::{Call, Part, Review, Selection};

/// Returns the path and query of a call.
pub fn of(call: &Call) -> String {
    let mut url = call.resource().path(call.namespace()).to_string();
    if !call.name().is_empty() && !matches!(call, Call::Create { .. }) {
        url.push('/');
        url.push_str(call.name());
    }
    match call {
        Call::Get { part, .. } | Call::Update { part, .. } | Call::Patch { part, .. }
            if *part != Part::Main =>
        {
            url.push('/');
            url.push_str(part.name());
        }
        Call::Review(review) => {
            let (group, plural) = match review {
                Review::Access(..) => ("authorization", "selfsubjectaccessreviews"),
                Review::Rules(..) => ("authorization", "selfsubjectrulesreviews"),
                Review::Who(_) => ("authentication", "selfsubjectreviews"),
                Review::Token(_) => ("authentication", "tokenreviews"),
            };
            return format!("/apis/{group}.k8s.io/v1/{plural}");
        }
        Call::Token { .. } => url.push_str("/token"),
        Call::Connect { how, .. } => {
            url.push('/');
            url.push_str(how.part().name());
        }
        Call::Discover => return "/apis".to_owned(),
        Call::Http(request) if request.query.is_empty() => {
            return request.path.to_string();
        }
        Call::Http(request) => return format!("{}?{}", request.path, request.query),
        Call::List(selection) => url += &format!("?{}limit=500", selectors(selection)),
        Call::Watch { selection, .. } => url += &format!("?{}watch=true", selectors(selection)),
        _ => {}
    }
    url
}

/// Returns the query parameters of a selection's selectors, each followed by `&`.
fn selectors(selection: &Selection) -> String {
    let mut query = String::new();
    for (name, text) in
        [("field", selection.fields.to_string()), ("label", selection.labels.to_string())]
    {
        let escape = |byte: u8| match byte {
            b' ' => "+".to_owned(),
            _ if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) => char::from(byte).into(),
            _ => format!("%{byte:02X}"),
        };
        if !text.is_empty() {
            query += &format!("{name}Selector={}&", text.bytes().map(escape).collect::<String>());
        }
    }
    query
}
