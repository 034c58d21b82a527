//! Reconnecting to etcd.

use crate::testkit::TestServer;

#[test]
fn repeated_connection_failures_share_one_timer() {
    let mut server = TestServer::new();
    for _ in 0..2 {
        assert_eq!([(); 3].map(|()| server.disconnect_etcd()), [1; 3]);
        server.advance(1);
        assert_eq!(server.apiserver.phase, crate::CachePhase::Watching);
    }
}
