//! The API server's connection to etcd at startup.
//!
//! Models the errors of storagebackend/factory and gRPC when nothing listens at the etcd endpoint,
//! or when either side does not trust the other's certificate.
//!
//! Departure: `etcdctl` uses port 2379 whatever `--listen-client-urls` says.

use super::{ETCD_DIAL_TIMEOUT, FILES_OPENED, Flag, command_failed, log};
use crate::etcd::endpoints;
use crate::launch::LaunchConfig;
use crate::manifest::ContainerFs;
use crate::systemd::UnitFiles;
use crate::{Certificate, MANIFESTS};
use orrery_kubelet::cri::Failure;
use orrery_sim::Time;
use orrery_userland::files::{Entry, FileKind, FsError};

/// The port on which the members on other machines serve clients.
const CLIENT_PORT: u16 = 2379;
/// The serving certificate of the local etcd member; `ETCD_CA` is the CA that it trusts.
const ETCD_SERVER_CERT: &str = "/etc/kubernetes/pki/etcd/server.crt";
const ETCD_CA: &str = "/etc/kubernetes/pki/etcd/ca.crt";

/// Returns the failure of an API server with these flags that cannot connect to etcd.
pub(super) fn connection_failure(
    name: &str,
    flags: &[Flag],
    fs: &ContainerFs<'_>,
    now: Time,
) -> Option<Failure> {
    let servers = flags.iter().find(|flag| flag.name == "etcd-servers")?;
    let address = servers.value.trim_start_matches("https://");
    let etcd = LaunchConfig::find("etcd", MANIFESTS, &UnitFiles::read(fs.files), fs.files);
    let listen =
        etcd.and_then(|it| it.flags().into_iter().rfind(|it| it.name == "listen-client-urls"));
    let is_served = |(scheme, host, port): (&str, &str, u16)| {
        let Some(listen) = &listen else { return port == CLIENT_PORT };
        let is_remote = host != "127.0.0.1" && !listen.value.contains(&format!("/{host}:"));
        let is_match = |it: (&str, &str, u16)| {
            (it.0, it.2) == (scheme, port) && [host, "0.0.0.0"].contains(&it.1)
        };
        is_remote && port == CLIENT_PORT || endpoints(&listen.value).any(is_match)
    };
    let reason = match endpoints(&servers.value).any(is_served) {
        true => tls_error(flags, fs)?.to_owned(),
        false => format!(
            "transport: Error while dialing: dial tcp {address}: connect: connection refused"
        ),
    };
    let mut failure = command_failed(name, "context deadline exceeded", ETCD_DIAL_TIMEOUT, now);
    let text = format!(
        "[core] [Channel #1 SubChannel #2] grpc: addrConn.createTransport failed to connect to \
         {{Addr: \"{address}\", ServerName: \"{address}\", }}. Err: connection error: desc = \
         \"{reason}\""
    );
    failure.lines.insert(0, (FILES_OPENED, log('W', "logging.go:55", &text, now + FILES_OPENED)));
    Some(failure)
}

/// Returns the TLS error if either side rejects the other's certificate.
fn tls_error(flags: &[Flag], fs: &ContainerFs<'_>) -> Option<&'static str> {
    let cert_from_flag = |name: &str| {
        let flag = flags.iter().find(|flag| flag.name == name)?;
        parse_cert(fs.entry(&flag.value))
    };
    let signs = |authority: Option<Certificate>, other: Option<Certificate>| {
        authority.zip(other).is_none_or(|(authority, other)| authority.subject == other.issuer)
    };
    match () {
        () if !signs(
            cert_from_flag("etcd-cafile"),
            parse_cert(fs.files.entry(ETCD_SERVER_CERT)),
        ) =>
        {
            Some(
                "transport: authentication handshake failed: tls: failed to verify certificate: x509: \
             certificate signed by unknown authority",
            )
        }
        () if !signs(parse_cert(fs.files.entry(ETCD_CA)), cert_from_flag("etcd-certfile")) => {
            Some("error reading server preface: remote error: tls: unknown certificate authority")
        }
        () => None,
    }
}

fn parse_cert(entry: Result<Entry, FsError>) -> Option<Certificate> {
    match entry.ok()?.kind {
        FileKind::Text(text) => Certificate::from_pem(&text),
        _ => None,
    }
}
