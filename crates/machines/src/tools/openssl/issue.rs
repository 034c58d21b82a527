//! `openssl req`, `x509 -req`, `ca` and `verify`: certificate requests, signing and verification.
//!
//! Models apps/req.c, apps/x509.c and apps/ca.c.

use super::super::{Look, Outcome};
use super::names::Subject;
use super::{Args, keys, text};
use crate::certificate;
use crate::{Certificate, Usage};
use orrery_api::certificate::{instant, signature};
use orrery_api::der::{self, tag};
use orrery_programs::Stream;
use orrery_sim::{Duration, Fingerprint, Time};

const REQUEST: &str = "CERTIFICATE REQUEST";
const ALTERNATIVES: [u8; 3] = [0x55, 0x1d, 0x11];
/// The OID of extensionRequest, the request attribute that holds extensions.
const EXTENSIONS: [u8; 9] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x09, 0x0e];

/// A parsed PKCS #10 certificate request.
#[derive(Clone, Debug, Default)]
pub struct Request {
    pub subject: Subject,
    /// The DER-encoded public key.
    key: Vec<u8>,
    /// The DER-encoded requested extensions.
    extensions: Vec<Vec<u8>>,
}

impl Request {
    /// Parses a PEM request.
    pub fn read(text: &str) -> Option<Self> {
        let bytes = der::from_pem(REQUEST, text)?;
        let (_, whole, _) = der::split(&bytes)?;
        let (_, inner, _) = der::split(whole)?;
        let parts = der::all(inner);
        let [_, (_, subject), (_, key), extras @ ..] = &parts[..] else { return None };
        let attributes = extras.iter().flat_map(|(_, all)| der::all(all));
        let sets = attributes.filter_map(|(_, pair)| der::all(pair).get(1).copied());
        let lists = sets.flat_map(|(_, set)| der::all(set));
        let extensions = lists.flat_map(|(_, list)| der::all(list));
        Some(Self {
            subject: Subject::read(subject),
            key: der::value(tag::SEQUENCE, key),
            extensions: extensions.map(|(tag, body)| der::value(tag, body)).collect(),
        })
    }

    fn to_pem(&self) -> String {
        let asked = der::sequence(&[
            der::value(tag::OID, &EXTENSIONS),
            der::value(tag::SET, &der::sequence(&self.extensions)),
        ]);
        let extras = if self.extensions.is_empty() { Vec::new() } else { asked };
        let inner = der::sequence(&[
            der::integer(&[]),
            self.subject.to_der(),
            self.key.clone(),
            der::value(0xa0, &extras),
        ]);
        let sealed = der::bits(&signature(&inner, &self.key));
        let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
        der::to_pem(REQUEST, &der::sequence(&[inner, algorithm, sealed]))
    }
}

/// Encodes a subjectAltName extension from text such as `DNS:a,IP:10.0.0.1`.
fn alternatives(text: &str) -> Vec<u8> {
    let names = text.split(',').filter_map(|name| {
        let (kind, name) = name.trim().split_once(':')?;
        match kind {
            "DNS" => Some(der::value(0x82, name.as_bytes())),
            "IP" | "IP Address" => {
                let address: std::net::Ipv4Addr = name.parse().ok()?;
                Some(der::value(0x87, &address.octets()))
            }
            "email" => Some(der::value(0x81, name.as_bytes())),
            "URI" => Some(der::value(0x86, name.as_bytes())),
            _ => None,
        }
    });
    let names = der::sequence(&names.collect::<Vec<_>>());
    der::sequence(&[der::value(tag::OID, &ALTERNATIVES), der::value(tag::OCTETS, &names)])
}

/// Returns the value of `key` in an OpenSSL configuration file, expanding `@section` references.
fn configured(text: &str, key: &str) -> Option<String> {
    let entries = || text.lines().filter_map(|line| line.split('#').next()?.split_once('='));
    let (_, value) = entries().find(|(name, _)| name.trim() == key)?;
    let Some(section) = value.trim().strip_prefix('@') else {
        return Some(value.trim().to_owned());
    };
    let head = format!("[{section}]");
    let is_head = |line: &&str| line.replace(' ', "") == head;
    let inside = text.lines().skip_while(|line| !is_head(line)).skip(1);
    let inside = inside.take_while(|line| !line.trim_start().starts_with('['));
    let name = |line: &str| {
        let (kind, name) = line.split_once('=')?;
        Some(format!("{}:{}", kind.split('.').next()?.trim(), name.trim()))
    };
    Some(inside.filter_map(name).collect::<Vec<_>>().join(","))
}

/// Runs `openssl req`, which prints or creates a request, or creates a self-signed certificate.
pub fn req(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    if !args.has("new") && !args.has("x509") && args.value("newkey").is_none() {
        return show(args, look);
    }
    let config = args.value("config").and_then(|name| look.read(name));
    let given = args.value("subj").map(Subject::parse);
    let subject = match given {
        Some(Err(why)) => return Outcome::failed(1, why),
        Some(Ok(subject)) => subject,
        // Departure: there are no prompts for the subject; OpenSSL's defaults are used.
        None => {
            Subject::parse("/C=AU/ST=Some-State/O=Internet Widgits Pty Ltd").unwrap_or_default()
        }
    };
    let mut made = Vec::new();
    let key = match args.value("key") {
        Some(name) => match look.read(name) {
            Some(text) => text.to_string(),
            None => {
                let why =
                    format!("Could not open file or uri for loading private key from {name}\n");
                return Outcome::failed(1, why);
            }
        },
        None => {
            let name = args.value("keyout").unwrap_or("privkey.pem");
            let text = keys::fresh(look, name);
            let path = orrery_programs::files::whole(look.here, name);
            made.push(super::super::Deed::Write(path, text.clone().into()));
            text
        }
    };
    let Some(key) = keys::public(&key) else {
        return Outcome::failed(1, "Could not read private key\n");
    };
    let added = args.value("addext").and_then(|text| text.split_once('='));
    let added = added.filter(|(name, _)| *name == "subjectAltName").map(|(_, names)| names.into());
    let names: Option<String> =
        added.or_else(|| configured(config.as_deref().unwrap_or_default(), "subjectAltName"));
    let extensions = names.iter().map(|names| alternatives(names)).collect();
    let request = Request { subject, key, extensions };
    let text = match args.has("x509") {
        false => request.to_pem(),
        true => {
            let issue = Issue { usage: Usage::Authority, ..Issue::of(&request, look, args) };
            let own = request.subject.clone();
            issue.sign(&request, &own, &request.key)
        }
    };
    let mut outcome = super::write_output(args, look, text);
    outcome.deeds.splice(0..0, made);
    outcome
}

fn show(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let (file, text) = super::read_input(args, look);
    let request = text.as_ref().and_then(|text| Request::read(text));
    let Some((text, request)) = text.zip(request) else {
        return Outcome::failed(
            1,
            format!(
                "Can't open \"{file}\" for reading, No such file or directory\nUnable to load X509 request\n"
            ),
        );
    };
    let mut outcome = Outcome::default();
    if args.has("verify") {
        let said = "Certificate request self-signature verify OK\n".to_owned();
        outcome.said.push((Stream::Err, said));
    }
    let mut out = String::new();
    if args.has("text") {
        let modulus = modulus_of(&request.key).unwrap_or_default();
        let signature = seal_of(REQUEST, &text).unwrap_or_default();
        out += &text::request(&request.subject, &modulus, &request.extensions, &signature);
    }
    if args.has("subject") {
        out += &format!("subject={}\n", request.subject);
    }
    if !args.has("noout") {
        out += &text;
    }
    outcome.said.push((Stream::Out, out));
    outcome
}

/// The certificate fields that the issuer chooses.
struct Issue {
    serial: u64,
    not_before: Time,
    not_after: Time,
    usage: Usage,
    extensions: Vec<Vec<u8>>,
}

impl Issue {
    fn of(request: &Request, look: &Look<'_>, args: &Args<'_>) -> Self {
        let days = args.value("days").and_then(|days| days.parse().ok()).unwrap_or(30_u64);
        let mut serial = Fingerprint::new();
        serial.bytes(&request.key);
        serial.u64(look.now.as_micros());
        Self {
            serial: serial.finish() >> 1,
            not_before: look.now,
            not_after: look.now + Duration::from_secs(days.min(36_500) * 86_400),
            usage: Usage::Client,
            extensions: request.extensions.clone(),
        }
    }

    /// Returns the PEM certificate signed by `issuer`, whose key is identified by `signer_key`.
    fn sign(&self, request: &Request, issuer: &Subject, by: &[u8]) -> String {
        let mut extensions = self.extensions.clone();
        if self.usage == Usage::Authority {
            let basic = der::sequence(&[der::value(tag::BOOL, &[0xff])]);
            extensions.push(der::sequence(&[
                der::value(tag::OID, &[0x55, 0x1d, 19]),
                der::value(tag::BOOL, &[0xff]),
                der::value(tag::OCTETS, &basic),
            ]));
        }
        let extensions = match extensions.is_empty() {
            true => Vec::new(),
            false => der::value(0xa3, &der::sequence(&extensions)),
        };
        let inner = der::sequence(&[
            der::value(0xa0, &der::integer(&[2])),
            der::integer(&self.serial.to_be_bytes()),
            certificate::algorithm(&certificate::SHA256_RSA),
            issuer.to_der(),
            der::sequence(&[certificate::utc(self.not_before), certificate::utc(self.not_after)]),
            request.subject.to_der(),
            request.key.clone(),
            extensions,
        ]);
        let sealed = der::bits(&signature(&inner, by));
        let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
        der::to_pem("CERTIFICATE", &der::sequence(&[inner, algorithm, sealed]))
    }
}

/// Extracts the RSA modulus from a DER-encoded public key.
pub fn modulus_of(public: &[u8]) -> Option<Vec<u8>> {
    let (_, parts, _) = der::split(public)?;
    let bits = der::all(parts).get(1)?.1.get(1..)?;
    let (_, numbers, _) = der::split(bits)?;
    der::split(numbers).map(|(_, number, _)| number.to_vec())
}

/// Extracts the signature from a PEM certificate or request.
pub fn seal_of(kind: &str, text: &str) -> Option<Vec<u8>> {
    let bytes = der::from_pem(kind, text)?;
    let (_, whole, _) = der::split(&bytes)?;
    der::all(whole).get(2)?.1.get(1..).map(<[u8]>::to_vec)
}

/// Returns the bytes that identify a CA's key in simulated signatures: empty for the cluster's own
/// CAs, and otherwise the public key.
pub fn known_as(key: &[u8], look: &Look<'_>) -> Vec<u8> {
    let own = ["ca", "etcd/ca", "front-proxy-ca"];
    let is_own = own.iter().any(|label| certificate::public_of(look.luck, label) == key);
    if is_own { Vec::new() } else { key.to_vec() }
}

/// Runs `openssl x509 -req` or `openssl ca`, which sign a request with a CA key.
pub fn sign(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let is_ca = args.has("keyfile");
    let (ca, ca_key) = if is_ca { ("cert", "keyfile") } else { ("CA", "CAkey") };
    let (file, text) = super::read_input(args, look);
    let Some(request) = text.and_then(|text| Request::read(&text)) else {
        return Outcome::failed(
            1,
            format!("Could not open file or uri for loading certificate request from {file}\n"),
        );
    };
    let file = |flag: &str| args.value(flag).and_then(|name| look.read(name));
    let own = args.value("signkey").or(args.value("key")).and_then(|name| look.read(name));
    let (issuer, key) = match (file(ca), file(ca_key).or(own)) {
        (Some(authority), Some(key)) => {
            let subject = subject_of(&authority).unwrap_or_default();
            let fits = public_in(&authority).is_some_and(|own| Some(own) == keys::public(&key));
            if !fits {
                let why = "CA certificate and CA private key do not match\n";
                return Outcome::failed(1, why);
            }
            (subject, keys::public(&key).unwrap_or_default())
        }
        (None, Some(key)) if args.value(ca).is_none() => {
            (request.subject.clone(), keys::public(&key).unwrap_or_default())
        }
        _ => {
            let name = args.value(ca).unwrap_or_default();
            let why =
                format!("Could not open file or uri for loading CA certificate from {name}\n");
            return Outcome::failed(1, why);
        }
    };
    let mut issue = Issue::of(&request, look, args);
    if !is_ca && !args.has("copy_extensions") {
        issue.extensions.clear();
    }
    let extensions = file("extfile");
    if let Some(names) = extensions.and_then(|text| configured(&text, "subjectAltName")) {
        issue.extensions.push(alternatives(&names));
    }
    let time = |flag: &str| args.value(flag).and_then(|text| instant(text.as_bytes()));
    issue.not_before = time("startdate").unwrap_or(issue.not_before);
    issue.not_after = time("enddate").unwrap_or(issue.not_after);
    let pem = issue.sign(&request, &issuer, &known_as(&key, look));
    let said = match is_ca {
        true => format!(
            "Using configuration from {}\nCheck that the request matches the signature\nSignature \
             ok\nThe Subject's Distinguished Name is as follows\n{}\nWrite out database with 1 new \
             entries\nDatabase updated\n",
            args.value("config").unwrap_or("/usr/lib/ssl/openssl.cnf"),
            request.subject
        ),
        false => {
            format!("Certificate request self-signature ok\nsubject={}\n", request.subject)
        }
    };
    let mut outcome = super::write_output(args, look, pem);
    outcome.said.insert(0, (Stream::Err, said));
    outcome
}

/// Returns the TBSCertificate field at index `at`: 5 is the subject, 6 the public key, and 7 the
/// extensions, if any.
pub fn part_of(text: &str, at: usize) -> Option<Vec<u8>> {
    let bytes = der::from_pem("CERTIFICATE", text)?;
    let (_, whole, _) = der::split(&bytes)?;
    let (_, inner, _) = der::split(whole)?;
    der::all(inner).get(at).map(|(tag, body)| der::value(*tag, body))
}

/// Returns a certificate's serial number.
pub fn serial_of(text: &str) -> Option<Vec<u8>> {
    part_of(text, 1).and_then(|number| Some(der::split(&number)?.1.to_vec()))
}

/// Returns a certificate's subject.
pub fn subject_of(text: &str) -> Option<Subject> {
    part_of(text, 5).and_then(|name| Some(Subject::read(der::split(&name)?.1)))
}

/// Returns a certificate's issuer.
pub fn issuer_of(text: &str) -> Option<Subject> {
    part_of(text, 3).and_then(|name| Some(Subject::read(der::split(&name)?.1)))
}

/// Returns a certificate's DER-encoded public key.
pub fn public_in(text: &str) -> Option<Vec<u8>> {
    part_of(text, 6)
}

/// The error stack that OpenSSL prints for a signature by the wrong key.
const BAD_SIGNATURE: [&str; 4] = [
    "0200008A:rsa routines:RSA_padding_check_PKCS1_type_1:invalid padding:../crypto/rsa/rsa_pk1.c:75",
    "02000072:rsa routines:rsa_ossl_public_decrypt:padding check failed:../crypto/rsa/rsa_ossl.c:598",
    "1C880004:Provider routines:rsa_verify:RSA lib:\
     ../providers/implementations/signature/rsa_sig.c:774",
    "06880006:asn1 encoding routines:ASN1_item_verify_ctx:EVP lib:../crypto/asn1/a_verify.c:217",
];

/// Runs `openssl verify -CAfile AUTHORITY CERTIFICATE...`.
pub fn verify(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let authority = args.value("CAfile").and_then(|name| look.read(name)).unwrap_or_default();
    let (name, key) = (subject_of(&authority), public_in(&authority).unwrap_or_default());
    let mut outcome = Outcome::default();
    for file in &args.operands {
        let Some(text) = look.read(file) else {
            let why =
                format!("Could not open file or uri for loading certificate file from {file}\n");
            return Outcome::failed(2, why);
        };
        let subject = subject_of(&text).unwrap_or_default();
        let expired = Certificate::read(&text).is_some_and(|it| it.not_after < look.now);
        let is_named = issuer_of(&text) == name;
        let is_signed = is_named && is_signed_by(&text, &known_as(&key, look));
        // Without extensions there is no authority key ID, so OpenSSL matches the issuer by name
        // alone and then fails on the signature.
        let is_other = is_named && part_of(&text, 7).is_none();
        let why = match (is_signed, expired) {
            (true, false) => {
                outcome.said.push((Stream::Out, format!("{file}: OK\n")));
                continue;
            }
            (true, true) => "error 10 at 0 depth lookup: certificate has expired",
            _ if is_other => "error 7 at 0 depth lookup: certificate signature failure",
            _ => "error 20 at 0 depth lookup: unable to get local issuer certificate",
        };
        let mut text = format!("{subject}\n{why}\nerror {file}: verification failed\n");
        if !is_signed && is_other {
            text.extend(BAD_SIGNATURE.map(|line| format!("40070D43A67F0000:error:{line}:\n")));
        }
        outcome.said.push((Stream::Err, text));
        outcome.code = 2;
    }
    outcome
}

fn is_signed_by(text: &str, by: &[u8]) -> bool {
    let Some(bytes) = der::from_pem("CERTIFICATE", text) else { return false };
    let Some((_, whole, _)) = der::split(&bytes) else { return false };
    match der::all(whole)[..] {
        [(tag, inner), _, (_, sealed)] => {
            let signed = der::value(tag, inner);
            sealed.get(1..) == Some(&signature(&signed, by)[..])
        }
        _ => false,
    }
}
