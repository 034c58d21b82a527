//! Tests of pagination, lists and watches at a resource version, and delete preconditions.

use crate::testkit::{TestServer, request};
use orrery_api::rpc::*;
use orrery_api::{Collection, Key, Resource, Uid};

const MAPS: Resource = Resource::CONFIGMAPS;

fn with_maps(count: usize) -> TestServer {
    let mut server = TestServer::new();
    for n in 0..count {
        let text = format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m{n}}}}}");
        server.create(&text).unwrap();
    }
    server
}

fn maps(limit: u64, continuation: &str) -> Selection {
    let namespace = "default".into();
    let continuation = continuation.into();
    Selection { namespace, limit, continuation, ..Selection::all(MAPS) }
}

fn listed(response: ResponseBody) -> (Collection, ListMeta) {
    match response {
        ResponseBody::List(_, objects, meta) => (objects, meta),
        other => panic!("{other:?} is not a list"),
    }
}

fn names(objects: &Collection) -> String {
    objects.iter().map(|object| object.name().to_owned()).collect::<Vec<_>>().join(" ")
}

#[test]
fn pagination_keeps_the_revision_of_the_first_page() {
    let mut server = with_maps(5);
    let (first, meta) = listed(server.call(Call::List(maps(2, ""))).unwrap());
    assert_eq!((names(&first).as_str(), meta.remaining), ("m0 m1", Some(3)));
    // Changes between pages are not visible.
    let key = Key::new("default", "m3");
    let options = DeleteOptions::default();
    server.call(Call::Delete { resource: MAPS, key, options }).unwrap();
    let (rest, last) = listed(server.call(Call::List(maps(0, &meta.continuation))).unwrap());
    assert_eq!(names(&rest), "m2 m3 m4");
    assert_eq!((last.revision, last.continuation.as_str()), (meta.revision, ""));
    // Compaction expires the continue token.
    server.compact();
    let gone = server.call(Call::List(maps(2, &meta.continuation))).unwrap_err();
    assert_eq!((gone.code, gone.reason.as_str().as_str()), (410, "Expired"));
    assert!(gone.message.starts_with("The provided continue parameter is too old to display"));
    let (rest, _) = listed(server.call(Call::List(maps(9, &gone.continuation))).unwrap());
    assert_eq!(names(&rest), "m2 m4");
}

#[test]
fn list_is_served_at_the_requested_revision() {
    let mut server = with_maps(1);
    let at = server.apiserver.revision();
    server.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: n}}").unwrap();
    let mut check = |version, expected: Result<&str, (u16, String)>| {
        let response = server.call(Call::List(Selection { version, ..maps(0, "") }));
        let response = response.map(|response| names(&listed(response).0));
        let to_error = |status: orrery_api::Status| (status.code, status.message.to_string());
        assert_eq!(response.map_err(to_error), expected.map(str::to_owned), "{version:?}");
    };
    check(Version::Exact(at), Ok("m0"));
    check(Version::Exact(at + 1), Ok("m0 n"));
    check(Version::NotOlderThan(at), Ok("m0 n"));
    check(Version::Any, Ok("m0 n"));
    let text = format!("Timeout: Too large resource version: {}, current: {}", at + 100, at + 1);
    check(Version::NotOlderThan(at + 100), Err((504, text.clone())));
    check(Version::Exact(at + 100), Err((504, text)));
}

#[test]
fn watch_from_too_old_a_revision_is_gone() {
    let mut server = with_maps(1);
    // After a restart, the watch cache has no earlier history.
    server.restart();
    let call = Call::Watch { selection: maps(0, ""), from: 1, bookmarks: false };
    let status = server.call(call).unwrap_err();
    let text = format!("too old resource version: 1 ({})", server.apiserver.revision());
    assert_eq!((status.code, status.message.as_str()), (410, text.as_str()));
}

#[test]
fn http_watch_errors_arrive_as_events_after_200() {
    let mut server = with_maps(1);
    server.restart();
    let mut check = |query: &str, message: &str, code: u16| {
        let (http_code, frames) = server.stream(&format!("{MAPS_PATH}?watch=1&{query}"), "", 4);
        assert!(frames.starts_with("{\"type\":\"ERROR\",\"object\":{\"kind\":\"Status\","));
        let message = format!("\"message\":\"{message}");
        let code = format!("\"code\":{code}}}");
        assert!(
            http_code == 200 && frames.contains(&message) && frames.contains(&code),
            "{frames}"
        );
        assert_eq!(frames.lines().count(), 1, "{frames}");
    };
    check("resourceVersion=1", "too old resource version: 1 (", 410);
    let query = "sendInitialEvents=1&resourceVersionMatch=NotOlderThan&resourceVersion=999";
    check(query, "Timeout: Too large resource version: 999, current: ", 504);
    check("timeoutSeconds=-1", "context deadline exceeded", 500);
}

#[test]
fn bookmarks_use_the_negotiated_format() {
    let mut server = with_maps(1);
    let mut check = |query: &str, representation: &str, expected: &str| {
        let accept =
            format!("application/json;as={representation};g=meta.k8s.io;v=v1,application/json");
        let query = format!("watch=1&allowWatchBookmarks=1&{query}");
        let (_, frames) = server.stream(&format!("{MAPS_PATH}?{query}"), &accept, 3);
        let last = frames.lines().last().unwrap_or_default();
        let last: String = last.chars().filter(|c| !c.is_ascii_digit()).collect();
        assert!(last.contains(expected), "{query} {representation}: {last}");
    };
    const END: &str = "\"annotations\":{\"ks.io/initial-events-end\":\"true\"}";
    let bookmark = |kind: &str, more: &str| {
        format!(
            "{{\"type\":\"BOOKMARK\",\"object\":{{\"kind\":\"{kind}\",\"apiVersion\":{more}}}}}"
        )
    };
    let full = |more| format!("\"v\",\"metadata\":{{\"resourceVersion\":\"\"{more}}}");
    let end = format!(",{END}");
    check("timeoutSeconds=1", "None", &bookmark("ConfigMap", &full(end.as_str())));
    let metadata = format!("\"meta.ks.io/v\",\"metadata\":{{\"resourceVersion\":\"\"{end}}}");
    check(
        "timeoutSeconds=1",
        "PartialObjectMetadata",
        &bookmark("PartialObjectMetadata", &metadata),
    );
    check("timeoutSeconds=1", "Table", "{\"type\":\"BOOKMARK\",\"object\":{\"kind\":\"Table\"");
    check("timeoutSeconds=1", "Table", "\"rows\":[{\"cells\":[\"\",\"\",");
    // A watch that starts after a revision gets a bookmark shortly before it times out.
    check("timeoutSeconds=3&resourceVersion=190", "None", &bookmark("ConfigMap", &full("")));
}

const MAPS_PATH: &str = "/api/v1/namespaces/default/configmaps";

#[test]
fn delete_checks_preconditions() {
    let mut server = with_maps(1);
    let object = server.get(MAPS, "default", "m0").unwrap();
    let mut check = |uid, revision, dry_run, expected: Option<String>| {
        let options = DeleteOptions { uid, revision, ..DeleteOptions::default() };
        let call = Call::Delete { resource: MAPS, key: object.key(), options };
        let response = server.request(Request { dry_run, ..request(call) }).result;
        assert_eq!(response.err().map(|status| status.message.to_string()), expected);
    };
    let other = Uid::random(1, 2);
    let head = "Operation cannot be fulfilled on ConfigMap \"m0\": the";
    check(
        Some(other),
        None,
        false,
        Some(format!(
            "{head} UID in the precondition ({other}) does not match the UID in record ({}). The \
             object might have been deleted and then recreated",
            object.uid()
        )),
    );
    check(
        Some(object.uid()),
        Some(1),
        false,
        Some(format!(
            "{head} ResourceVersion in the precondition (1) does not match the ResourceVersion in \
             record ({}). The object might have been modified",
            object.revision
        )),
    );
    check(Some(object.uid()), Some(object.revision), true, None);
    check(Some(object.uid()), Some(object.revision), false, None);
    let gone = Some("configmaps \"m0\" not found".to_owned());
    check(None, None, false, gone);
}

#[test]
fn delete_collection_returns_the_deleted_objects() {
    let mut server = with_maps(3);
    let delete = |limit| Call::DeleteCollection {
        selection: maps(limit, ""),
        options: DeleteOptions::default(),
    };
    let dry = Request { dry_run: true, ..request(delete(0)) };
    assert_eq!(names(&listed(server.request(dry).result.unwrap()).0), "m0 m1 m2");
    assert_eq!(names(&listed(server.call(delete(1)).unwrap()).0), "m0");
    assert_eq!(names(&listed(server.call(delete(0)).unwrap()).0), "m1 m2");
    assert_eq!(names(&listed(server.call(Call::List(maps(0, ""))).unwrap()).0), "");
}
