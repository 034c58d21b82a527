//! Dry-run tests.

use crate::testkit::Server;

#[test]
fn a_name_that_is_taken_is_taken_all_the_same() {
    let mut server = Server::new();
    let mut dry = |name: &str, stores: bool| {
        let text = format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}}}");
        let mut creation = server.creation(&text);
        creation.dry_run = !stores;
        server.request(creation).result.err().map(|status| status.message.to_string())
    };
    assert_eq!(dry("a", false), None);
    assert_eq!(dry("a", true), None);
    assert_eq!(dry("a", false), Some("configmaps \"a\" already exists".into()));
}
