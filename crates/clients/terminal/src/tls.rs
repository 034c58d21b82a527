//! The certificates that kubectl verifies: those of the API servers.
//!
//! A machine that the user has never logged in to has a valid certificate.

use std::sync::Arc;

use orrery_api::Str;
use orrery_sim::{HostId, VecMap};

use crate::host::RemoteMachine;

/// The path of the API server's serving certificate.
const SERVING_CERT: &str = "/etc/kubernetes/pki/apiserver.crt";

/// Returns the serving certificates of the machines on which the user may have changed them.
pub(crate) fn certificates(hosts: &VecMap<u16, RemoteMachine>) -> Arc<[(HostId, Str)]> {
    let certificate = |host: &RemoteMachine| Some((host.id, host.files.get(SERVING_CERT)?.clone()));
    hosts.values().filter_map(certificate).collect()
}
