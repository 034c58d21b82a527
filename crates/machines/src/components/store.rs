//! The API server's connection to etcd at startup.
//!
//! Models the errors of storagebackend/factory and gRPC when nothing listens at the etcd endpoint,
//! or when either side does not trust the other's certificate.

use super::{Flag, OPENED, UNREACHABLE, failed, log};
use crate::Certificate;
use crate::manifest::Visible;
use orrery_kubelet::cri::Failure;
use orrery_programs::files::{Entry, Fault, Kind};
use orrery_sim::Time;

/// The serving certificate of the local etcd member; `ETCD_CA` is the CA that it trusts.
const SERVER: &str = "/etc/kubernetes/pki/etcd/server.crt";
const AUTHORITY: &str = "/etc/kubernetes/pki/etcd/ca.crt";

/// Returns the failure of an API server with these flags that cannot connect to etcd.
pub fn trouble(name: &str, given: &[Flag], visible: &Visible<'_>, now: Time) -> Option<Failure> {
    let servers = given.iter().find(|flag| flag.name == "etcd-servers")?;
    let address = servers.value.trim_start_matches("https://");
    let why = match servers.value.split(',').any(|url| url.ends_with(":2379")) {
        true => distrust(given, visible)?.to_owned(),
        false => format!(
            "transport: Error while dialing: dial tcp {address}: connect: connection refused"
        ),
    };
    let mut failure = failed(name, "context deadline exceeded", UNREACHABLE, now);
    let text = format!(
        "[core] [Channel #1 SubChannel #2] grpc: addrConn.createTransport failed to connect to \
         {{Addr: \"{address}\", ServerName: \"{address}\", }}. Err: connection error: desc = \
         \"{why}\""
    );
    failure.lines.insert(0, (OPENED, log('W', "logging.go:55", &text, now + OPENED)));
    Some(failure)
}

/// Returns the TLS error if either side rejects the other's certificate.
fn distrust(given: &[Flag], visible: &Visible<'_>) -> Option<&'static str> {
    let own = |name: &str| {
        let flag = given.iter().find(|flag| flag.name == name)?;
        read(visible.entry(&flag.value))
    };
    let signs = |authority: Option<Certificate>, other: Option<Certificate>| {
        authority.zip(other).is_none_or(|(authority, other)| authority.subject == other.issuer)
    };
    match () {
        () if !signs(own("etcd-cafile"), read(visible.files.entry(SERVER))) => Some(
            "transport: authentication handshake failed: tls: failed to verify certificate: x509: \
             certificate signed by unknown authority",
        ),
        () if !signs(read(visible.files.entry(AUTHORITY)), own("etcd-certfile")) => {
            Some("error reading server preface: remote error: tls: unknown certificate authority")
        }
        () => None,
    }
}

fn read(entry: Result<Entry, Fault>) -> Option<Certificate> {
    match entry.ok()?.kind {
        Kind::Text(text) => Certificate::read(&text),
        _ => None,
    }
}
