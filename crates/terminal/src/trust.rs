//! TLS server certificates of the API servers, and how curl verifies them.
//!
//! Models crypto/tls as curl uses it. A machine that nobody has logged in to has a valid one.

use std::sync::Arc;

use orrery_api::Str;
use orrery_api::certificate::Certificate;
use orrery_sim::{HostId, Time, VecMap};

use crate::host::Host;

/// The certificate that an API server shows.
const SERVER: &str = "/etc/kubernetes/pki/apiserver.crt";

/// The certificates that API servers show, where they may be other than kubeadm has made them.
pub fn certificates(hosts: &VecMap<u16, Host>) -> Arc<[(HostId, Str)]> {
    let certificate = |host: &Host| Some((host.id, host.files.get(SERVER)?.clone()));
    hosts.values().filter_map(certificate).collect()
}

/// Why `curl` does not believe the API server of a machine, if it looks.
pub fn curl(args: &[Str], hosts: &VecMap<u16, Host>, now: Time) -> Option<String> {
    let url = args.iter().find_map(|arg| arg.strip_prefix("https://"))?;
    let (name, port) = url.split('/').next()?.split_once(':')?;
    let letters = |arg: &&Str| arg.starts_with('-') && !arg.starts_with("--") && arg.contains('k');
    let trusts = args.iter().any(|arg| arg == "--insecure" || letters(&arg));
    let is_it = |host: &&Host| host.place.address == name || host.place.hostname == name;
    let host = hosts.values().find(is_it).filter(|_| port == "6443" && !trusts)?;
    let certificate = Certificate::read(host.files.get(SERVER)?)?;
    (certificate.not_after < now).then(|| {
        "curl: (60) SSL certificate problem: certificate has expired\nMore details here: \
         https://curl.se/docs/sslcerts.html\n\ncurl failed to verify the legitimacy of the server \
         and therefore could not\nestablish a secure connection to it. To learn more about this situation \
         and\nhow to fix it, please visit the web page mentioned above.\n"
            .to_owned()
    })
}
