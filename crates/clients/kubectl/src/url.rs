//! Request URLs for error messages.
//!
//! Models client-go/rest/request.go. Simulated requests are typed calls, so URLs are built only for
//! display.

use crate::step::RequestOptions;
use orrery_api::rpc::{Call, FieldValidation};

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
    format!("{server}{}", orrery_api::uri::of(call))
}

/// Builds the query with the options of a call that writes an object; empty for any other.
pub fn write_query(call: &Call, manager: &str, options: &RequestOptions) -> String {
    if !matches!(call, Call::Create { .. } | Call::Update { .. } | Call::Patch { .. }) {
        return String::new();
    }
    let dry_run = if options.dry_run { "dryRun=All&" } else { "" };
    // The generators of `kubectl create` ask for it too, although their objects need no check.
    let is_strict = options.validation == FieldValidation::Strict || manager == "kubectl-create";
    let validation = if is_strict { "&fieldValidation=Strict" } else { "" };
    format!("?{dry_run}fieldManager={manager}{validation}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::rpc::{Part, Selection};
    use orrery_api::{Key, Resource};

    #[test]
    fn builds_request_urls() {
        let resource = Resource::DEPLOYMENTS;
        let key = Key::new("default", "web");
        let get = Call::Get { resource, key, part: Part::Scale };
        let expected = "https://h:1/apis/apps/v1/namespaces/default/deployments/web/scale";
        assert_eq!(of("https://h:1", &get), expected);
        let list = Call::List(Selection::all(Resource::NODES));
        assert_eq!(of("https://h:1", &list), "https://h:1/api/v1/nodes?limit=500");
        assert_eq!((verb(&list), host("https://h:1/")), ("Get", "h:1".to_owned()));
    }
}
