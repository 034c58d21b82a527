//! The client's side of TLS: reads `--cacert`, `--cert` and `--key`.
//!
//! Models NewClientConfig of etcd's client/v3 and TLSInfo of client/pkg/transport. The member's
//! host judges the handshake.

use orrery_api::Str;
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::flags::Flags;
use orrery_etcd::rpc::ClientHello;
use orrery_sim::Map;

/// How much a member asks of its client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Certificates {
    /// The right ones are implied, as on the workstation.
    Implied,
    /// `--cert` and `--key` only have to be given.
    Named,
    Checked,
}

/// The TLS settings of a command line.
#[derive(Clone, Debug)]
pub struct TlsOptions {
    authorities: String,
    certificate: String,
    key: String,
    skips_verification: bool,
    /// Whether an endpoint without a scheme is dialed with TLS.
    is_wanted: bool,
}

impl TlsOptions {
    /// Reads the flags, or else their environment variables.
    pub(crate) fn new(flags: &Flags, variables: &Map<Str, Str>) -> Self {
        let text = |flag: &str, variable: &str| match variables.get(variable) {
            Some(value) if !flags.is_given(flag) => value.to_string(),
            _ => flags.text(flag).to_owned(),
        };
        let authorities = text("cacert", "ETCDCTL_CACERT");
        let certificate = text("cert", "ETCDCTL_CERT");
        let key = text("key", "ETCDCTL_KEY");
        let skips_verification = flags.is_on("insecure-skip-tls-verify");
        let names_file = [&authorities, &certificate, &key].iter().any(|name| !name.is_empty());
        let is_secure = flags.is_given("insecure-transport") && !flags.is_on("insecure-transport");
        let is_wanted = names_file || skips_verification || is_secure;
        Self { authorities, certificate, key, skips_verification, is_wanted }
    }

    /// Returns whether a certificate and its key are named.
    pub(crate) fn names_pair(&self) -> bool {
        !self.certificate.is_empty() && !self.key.is_empty()
    }

    /// Reads the files, and returns the handshake with an endpoint that has no scheme.
    ///
    /// # Errors
    ///
    /// Returns Go's message if a file is missing, or if the key is not the certificate's.
    pub(crate) fn load(&self, files: &Files) -> Result<ClientHello, String> {
        let read = |name: &str| match files.get(name) {
            Some(text) => Ok(text.to_string()),
            None if files.is_dir(name) => Err(format!("read {name}: is a directory")),
            None => Err(format!("open {name}: no such file or directory")),
        };
        let mut certificate = None;
        if self.names_pair() {
            let text = read(&self.certificate)?;
            orrery_pki::key::check_pair(&text, &read(&self.key)?)?;
            certificate = Some(text);
        } else if !self.certificate.is_empty() || !self.key.is_empty() {
            let Self { key, certificate, .. } = self;
            return Err(format!(
                "KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]"
            ));
        }
        // The system's authorities have signed no member's certificate.
        let authorities = match self.authorities.as_str() {
            "" => String::new(),
            name => read(name)?,
        };
        let authorities = (!self.skips_verification).then_some(authorities);
        Ok(ClientHello { is_tls: self.is_wanted, authorities, certificate, ..Default::default() })
    }
}

/// Returns the handshake with `endpoint`, whose scheme overrides the flags.
pub(crate) fn hello_to(endpoint: &str, hello: &ClientHello) -> ClientHello {
    let (scheme, address) = endpoint.split_once("://").unwrap_or(("", endpoint));
    let is_tls = scheme == "https" || scheme.is_empty() && hello.is_tls;
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host.trim_matches(['[', ']']));
    ClientHello { is_tls, server_name: host.to_owned(), ..hello.clone() }
}
