//! Request URLs for error messages.
//!
//! Models client-go/rest/request.go. Simulated requests are typed calls, so URLs are built only for
//! display.

use orrery_api::rpc::{Call, Part, Review, Selection};

/// Returns the HTTP method as Go's net/http spells it in errors.
pub fn verb(call: &Call) -> &'static str {
    match call {
        Call::Get { .. } | Call::List(_) | Call::Watch { .. } | Call::Discover => "Get",
        Call::Create { .. } | Call::Bind { .. } | Call::Review(_) | Call::Token { .. } => "Post",
        Call::Update { .. } => "Put",
        Call::Patch { .. } => "Patch",
        Call::Delete { .. } | Call::DeleteCollection { .. } => "Delete",
        Call::Connect { how, .. } if how.verb() == "create" => "Post",
        Call::Connect { .. } => "Get",
        Call::Http(request) if request.method == "POST" => "Post",
        Call::Http(_) => "Get",
    }
}

/// Returns the host and port of a server URL.
pub fn host(server: &str) -> String {
    let host = server.split_once("://").map_or(server, |(_, host)| host);
    host.trim_end_matches('/').to_owned()
}

/// Builds the URL of a call to `server`.
pub fn of(server: &str, call: &Call) -> String {
    let mut url = format!("{server}{}", call.resource().path(call.namespace()));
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
            return format!("{server}/apis/{group}.k8s.io/v1/{plural}");
        }
        Call::Token { .. } => url.push_str("/token"),
        Call::Connect { how, .. } => {
            url.push('/');
            url.push_str(how.part().name());
        }
        Call::Discover => return format!("{server}/apis"),
        Call::Http(request) if request.query.is_empty() => {
            return format!("{server}{}", request.path);
        }
        Call::Http(request) => return format!("{server}{}?{}", request.path, request.query),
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

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Key, Resource};

    #[test]
    fn builds_request_urls() {
        let (resource, key) = (Resource::DEPLOYMENTS, Key::new("default", "web"));
        let get = Call::Get { resource, key, part: Part::Scale };
        let expected = "https://h:1/apis/apps/v1/namespaces/default/deployments/web/scale";
        assert_eq!(of("https://h:1", &get), expected);
        let list = Call::List(Selection::all(Resource::NODES));
        assert_eq!(of("https://h:1", &list), "https://h:1/api/v1/nodes?limit=500");
        assert_eq!((verb(&list), host("https://h:1/")), ("Get", "h:1".to_owned()));
    }
}
