//! TLS as nginx is configured for it: its certificates and protocol versions.
//!
//! Models ngx_http_ssl_module.

use super::syntax::Directive;
use super::{Site, listen_port, request};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_pki::certificate::Certificate;
use orrery_pki::key;
use orrery_sim::{Printout, Time, wrap};
use orrery_userland::files::{Files, FsError, absolute_path};
use orrery_userland::net::{CertificateError, Fetch, TLS_HEADER, TlsVersion};

/// The values of `ssl_protocols`. The last four are TLS 1.0 to 1.3.
const PROTOCOLS: [&str; 6] = ["SSLv2", "SSLv3", "TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];

fn read(view: &View<'_>, path: &str) -> Result<Str, FsError> {
    view.entry(&absolute_path("/etc/nginx", path))?.kind.read()
}

/// Returns a directive of a server, or else of the `http` block.
fn setting<'a>(main: &'a Directive, server: &'a Directive, name: &'a str) -> Option<&'a Directive> {
    server.all(name).chain(main.all("http").flat_map(|http| http.all(name))).next()
}

fn has_option(listen: &Directive, option: &str) -> bool {
    listen.args.iter().skip(2).any(|arg| arg == option)
}

/// Checks the directives for TLS, and the files that they name.
pub(super) fn check(view: &View<'_>, main: Directive) -> Result<Directive, Printout> {
    for directive in main.descendants().into_iter().filter(|it| it.name() == "ssl_protocols") {
        if let Some(name) = directive.args[1..].iter().find(|it| !PROTOCOLS.contains(&it.as_str()))
        {
            return Err(format!("invalid value \"{name}\" {}", directive.position).into());
        }
    }
    let servers: Vec<&Directive> = main.all("http").flat_map(|it| it.all("server")).collect();
    for server in &servers {
        let path = |name| setting(&main, server, name).map(|it| it.arg(1));
        let Some(certificate) = path("ssl_certificate") else {
            // Only the first server on a port needs a certificate.
            let is_first = |listen: &&Directive| {
                let is_on_port = |it: &Directive| listen_port(it) == listen_port(listen);
                servers.iter().find(|it| it.all("listen").any(is_on_port)) == Some(server)
            };
            if let Some(listen) =
                server.all("listen").filter(|it| has_option(it, "ssl")).find(is_first)
                && path("ssl_reject_handshake").is_none()
            {
                return Err(format!(
                    "no \"ssl_certificate\" is defined for the \"listen ... ssl\" directive {}",
                    listen.position
                )
                .into());
            }
            continue;
        };
        let missing =
            || format!("no \"ssl_certificate_key\" is defined for certificate \"{certificate}\"");
        check_pair(view, certificate, path("ssl_certificate_key").ok_or_else(missing)?)?;
    }
    Ok(main)
}

/// Checks that a certificate and a key can be loaded and belong together.
fn check_pair(view: &View<'_>, certificate: &str, key: &str) -> Result<(), Printout> {
    if certificate.contains('$') || key.contains('$') {
        return Ok(());
    }
    let load = |kind: &str, path: &str, (label, call): (&str, &str)| {
        let failure = |reason: Printout| {
            wrap!(reason, "cannot load {kind} \"{}\": {reason}", absolute_path("/etc/nginx", path))
        };
        let text = read(view, path).map_err(|error| failure(error.printout()))?;
        match text.contains(label) {
            true => Ok(text),
            false => Err(failure(format!("{call}() failed (SSL: no start line)").into())),
        }
    };
    let public = load("certificate", certificate, ("CERTIFICATE-----", "PEM_read_bio_X509_AUX"))?;
    let private = load("certificate key", key, ("PRIVATE KEY-----", "PEM_read_bio_PrivateKey"))?;
    match key::is_of_other(&private, &public) {
        true => {
            Err(format!("SSL_CTX_use_PrivateKey(\"{key}\") failed (SSL: key values mismatch)")
                .into())
        }
        false => Ok(()),
    }
}

/// Returns each configured path of a certificate with its content.
pub(super) fn read_certificates(view: &View<'_>, main: &Directive) -> Vec<(String, Str)> {
    let all = main.descendants().into_iter().filter(|it| it.name() == "ssl_certificate");
    let all = all.filter_map(|it| Some((it.arg(1).to_owned(), read(view, it.arg(1)).ok()?)));
    all.filter(|(_, text)| Certificate::read(text).is_some()).collect()
}

impl Site {
    fn listens_with(&self, port: u16, option: &str) -> bool {
        let mut listens = self.servers().flat_map(|server| server.all("listen"));
        listens.any(|it| listen_port(it) == Some(port) && has_option(it, option))
    }

    /// Returns whether a port speaks TLS.
    pub(super) fn has_tls(&self, port: u16) -> bool {
        self.listens_with(port, "ssl")
    }

    /// Returns the versions of TLS on a port. They are those of its default server, since they are
    /// settled before the client names a host.
    fn tls_versions(&self, port: u16) -> Vec<TlsVersion> {
        let default = request::select_server(self, port, &HttpRequest::default());
        let Some(directive) = default.and_then(|it| setting(&self.main, it, "ssl_protocols"))
        else {
            return vec![2, 3];
        };
        let is_listed =
            |minor: &u8| directive.args.iter().any(|it| it == PROTOCOLS[2 + usize::from(*minor)]);
        (0..4).filter(is_listed).collect()
    }

    /// Runs the handshake with a client on a port that speaks TLS.
    pub(crate) fn handshake(
        &self,
        port: u16,
        client: &Fetch,
        now: Time,
    ) -> Result<(), CertificateError> {
        if !self.tls_versions(port).iter().any(|it| client.tls_versions().contains(it)) {
            return Err(CertificateError::ProtocolVersion);
        }
        // The name in the URL selects the certificate, whatever the `Host` header says.
        let headers = vec![(Str::new_static("host"), client.host.clone())];
        let named = HttpRequest { headers, ..HttpRequest::default() };
        let pem = [named, HttpRequest::default()].iter().find_map(|hello| {
            let server = request::select_server(self, port, hello)?;
            let path = setting(&self.main, server, "ssl_certificate")?.arg(1);
            self.certificates.iter().find(|(known, _)| known == path)
        });
        client.verify_server(pem.map_or("", |(_, text)| text), now)
    }

    /// Tells the client the newest version of TLS on a port, and whether it has HTTP/2.
    pub(super) fn describe_tls(&self, port: u16, response: &mut HttpResponse) {
        let is_on = |it: &&Directive| it.name() == "http2" && it.arg(1) == "on";
        let has_http2 =
            self.listens_with(port, "http2") || self.main.descendants().iter().any(is_on);
        let newest = self.tls_versions(port).pop().unwrap_or(3);
        let text = format!("TLSv1.{newest}{}", if has_http2 { " h2" } else { "" });
        response.headers.push((Str::new_static(TLS_HEADER), text.into()));
    }
}
