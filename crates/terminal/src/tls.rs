//! TLS serving certificates of the API servers, and how curl verifies them.
//!
//! Models crypto/tls as curl uses it. A machine that the user has never logged in to has a valid
//! certificate.

use std::sync::Arc;

use orrery_api::Str;
use orrery_api::certificate::Certificate;
use orrery_sim::{HostId, Time, VecMap};

use crate::host::Host;

/// The path of the API server's serving certificate.
const SERVING_CERT: &str = "/etc/kubernetes/pki/apiserver.crt";

/// Returns the serving certificates of the machines on which the user may have changed them.
pub fn certificates(hosts: &VecMap<u16, Host>) -> Arc<[(HostId, Str)]> {
    let certificate = |host: &Host| Some((host.id, host.files.get(SERVING_CERT)?.clone()));
    hosts.values().filter_map(certificate).collect()
}

/// Returns curl's error if the URL names an API server whose certificate has expired, unless `-k`
/// or `--insecure` is given.
pub fn curl_error(args: &[Str], hosts: &VecMap<u16, Host>, now: Time) -> Option<String> {
    let url = args.iter().find_map(|arg| arg.strip_prefix("https://"))?;
    let (name, port) = url.split('/').next()?.split_once(':')?;
    let has_k_flag =
        |arg: &&Str| arg.starts_with('-') && !arg.starts_with("--") && arg.contains('k');
    let is_insecure = args.iter().any(|arg| arg == "--insecure" || has_k_flag(&arg));
    let is_target = |host: &&Host| host.env.address == name || host.env.hostname == name;
    let host = hosts.values().find(is_target).filter(|_| port == "6443" && !is_insecure)?;
    let certificate = Certificate::read(host.files.get(SERVING_CERT)?)?;
    (certificate.not_after < now).then(|| {
        "curl: (60) SSL certificate problem: certificate has expired\nMore details here: \
         https://curl.se/docs/sslcerts.html\n\ncurl failed to verify the legitimacy of the server \
         and therefore could not\nestablish a secure connection to it. To learn more about this situation \
         and\nhow to fix it, please visit the web page mentioned above.\n"
            .to_owned()
    })
}
