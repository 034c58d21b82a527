//! Dry-run tests.

use crate::testkit::TestServer;

#[test]
fn dry_run_create_reports_already_exists() {
    let mut server = TestServer::new();
    let mut dry = |name: &str, stores: bool| {
        let text = format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}}}");
        let mut creation = server.create_request(&text);
        creation.dry_run = !stores;
        server.request(creation).result.err().map(|status| status.message.to_string())
    };
    assert_eq!(dry("a", false), None);
    assert_eq!(dry("a", true), None);
    assert_eq!(dry("a", false), Some("configmaps \"a\" already exists".into()));
}
