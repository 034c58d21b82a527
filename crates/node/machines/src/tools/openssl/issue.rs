//! `openssl req`, `x509 -req`, `ca` and `verify`: certificate requests, signing and verification.
//!
//! Models apps/req.c, apps/x509.c and apps/ca.c.

use super::super::{MachineContext, ToolResult};
use super::names::Subject;
use super::{Args, keys, text};
use crate::certificate;
use crate::{CertUsage, Certificate};
use orrery_pki::certificate::{encode_time, instant, signature};
use orrery_pki::der::{self, tag};
use orrery_sim::{Duration, Fingerprint, Time};
use orrery_userland::Stream;

const REQUEST: &str = "CERTIFICATE REQUEST";
const SUBJECT_ALT_NAME: [u8; 3] = [0x55, 0x1d, 0x11];
/// The OID of extensionRequest, the request attribute that holds extensions.
const EXTENSION_REQUEST: [u8; 9] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x09, 0x0e];

/// A parsed PKCS #10 certificate request.
#[derive(Clone, Debug, Default)]
pub(super) struct CertRequest {
    pub subject: Subject,
    /// The DER-encoded public key.
    key: Vec<u8>,
    /// The DER-encoded requested extensions.
    extensions: Vec<Vec<u8>>,
}

impl CertRequest {
    /// Parses a PEM request.
    pub(super) fn from_pem(text: &str) -> Option<Self> {
        let bytes = der::from_pem(REQUEST, text)?;
        let (_, outer, _) = der::split(&bytes)?;
        let (_, tbs, _) = der::split(outer)?;
        let parts = der::all(tbs);
        let [_, (_, subject), (_, key), extras @ ..] = &parts[..] else { return None };
        let attributes = extras.iter().flat_map(|(_, all)| der::all(all));
        let sets = attributes.filter_map(|(_, pair)| der::all(pair).get(1).copied());
        let lists = sets.flat_map(|(_, set)| der::all(set));
        let extensions = lists.flat_map(|(_, list)| der::all(list));
        Some(Self {
            subject: Subject::from_der(subject),
            key: der::value(tag::SEQUENCE, key),
            extensions: extensions.map(|(tag, body)| der::value(tag, body)).collect(),
        })
    }

    fn to_pem(&self) -> String {
        let attribute = der::sequence(&[
            der::value(tag::OID, &EXTENSION_REQUEST),
            der::value(tag::SET, &der::sequence(&self.extensions)),
        ]);
        let extras = if self.extensions.is_empty() { Vec::new() } else { attribute };
        let tbs = der::sequence(&[
            der::integer(&[]),
            self.subject.to_der(),
            self.key.clone(),
            der::value(0xa0, &extras),
        ]);
        let signature_bits = der::bits(&signature(&tbs, &self.key));
        let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
        der::to_pem(REQUEST, &der::sequence(&[tbs, algorithm, signature_bits]))
    }
}

/// Encodes a subjectAltName extension from text such as `DNS:a,IP:10.0.0.1`.
fn san_extension(text: &str) -> Vec<u8> {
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
    der::sequence(&[der::value(tag::OID, &SUBJECT_ALT_NAME), der::value(tag::OCTETS, &names)])
}

/// Returns the value of `key` in an OpenSSL configuration file, expanding `@section` references.
fn config_value(text: &str, key: &str) -> Option<String> {
    let entries = || text.lines().filter_map(|line| line.split('#').next()?.split_once('='));
    let (_, value) = entries().find(|(name, _)| name.trim() == key)?;
    let Some(section) = value.trim().strip_prefix('@') else {
        return Some(value.trim().to_owned());
    };
    let header = format!("[{section}]");
    let is_header = |line: &&str| line.replace(' ', "") == header;
    let section_lines = text.lines().skip_while(|line| !is_header(line)).skip(1);
    let section_lines = section_lines.take_while(|line| !line.trim_start().starts_with('['));
    let name = |line: &str| {
        let (kind, name) = line.split_once('=')?;
        Some(format!("{}:{}", kind.split('.').next()?.trim(), name.trim()))
    };
    Some(section_lines.filter_map(name).collect::<Vec<_>>().join(","))
}

/// Runs `openssl req`, which prints or creates a request, or creates a self-signed certificate.
pub(super) fn req(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    if !args.has("new") && !args.has("x509") && args.value("newkey").is_none() {
        return show(args, ctx);
    }
    let config = args.value("config").and_then(|name| ctx.read(name));
    let parsed_subject = args.value("subj").map(Subject::parse);
    let subject = match parsed_subject {
        Some(Err(reason)) => return ToolResult::failed(1, reason),
        Some(Ok(subject)) => subject,
        // Departure: there are no prompts for the subject; OpenSSL's defaults are used.
        None => {
            Subject::parse("/C=AU/ST=Some-State/O=Internet Widgits Pty Ltd").unwrap_or_default()
        }
    };
    let mut key_writes = Vec::new();
    let key = match args.value("key") {
        Some(name) => match ctx.read(name) {
            Some(text) => text.to_string(),
            None => {
                let reason =
                    format!("Could not open file or uri for loading private key from {name}\n");
                return ToolResult::failed(1, reason);
            }
        },
        None => {
            let name = args.value("keyout").unwrap_or("privkey.pem");
            let text = keys::generate(ctx, name);
            let path = orrery_userland::files::absolute_path(ctx.cwd, name);
            key_writes.push(super::super::Effect::Write(path, text.clone().into()));
            text
        }
    };
    let Some(key) = keys::public_key(&key) else {
        return ToolResult::failed(1, "Could not read private key\n");
    };
    let added = args.value("addext").and_then(|text| text.split_once('='));
    let added = added.filter(|(name, _)| *name == "subjectAltName").map(|(_, names)| names.into());
    let names: Option<String> =
        added.or_else(|| config_value(config.as_deref().unwrap_or_default(), "subjectAltName"));
    let extensions = names.iter().map(|names| san_extension(names)).collect();
    let request = CertRequest { subject, key, extensions };
    let text = match args.has("x509") {
        false => request.to_pem(),
        true => {
            let template = CertTemplate {
                usage: CertUsage::Authority,
                ..CertTemplate::new(&request, ctx, args)
            };
            let issuer = request.subject.clone();
            template.sign(&request, &issuer, &request.key)
        }
    };
    let mut result = super::write_output(args, ctx, text);
    result.effects.splice(0..0, key_writes);
    result
}

fn show(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let (file, text) = super::read_input(args, ctx);
    let request = text.as_ref().and_then(|text| CertRequest::from_pem(text));
    let Some((text, request)) = text.zip(request) else {
        return ToolResult::failed(
            1,
            format!(
                "Can't open \"{file}\" for reading, No such file or directory\nUnable to load X509 request\n"
            ),
        );
    };
    let mut result = ToolResult::default();
    if args.has("verify") {
        let message = "Certificate request self-signature verify OK\n".to_owned();
        result.output.push((Stream::Err, message.into()));
    }
    let mut out = String::new();
    if args.has("text") {
        let modulus = modulus_of(&request.key).unwrap_or_default();
        let signature = signature_of(REQUEST, &text).unwrap_or_default();
        out += &text::format_request(&request.subject, &modulus, &request.extensions, &signature);
    }
    if args.has("subject") {
        out += &format!("subject={}\n", request.subject);
    }
    if !args.has("noout") {
        out += &text;
    }
    result.output.push((Stream::Out, out.into()));
    result
}

/// The certificate fields that the issuer chooses.
struct CertTemplate {
    serial: u64,
    not_before: Time,
    not_after: Time,
    usage: CertUsage,
    extensions: Vec<Vec<u8>>,
}

/// The longest validity, which ends before the year 10000.
const DAYS_MAX: u64 = 2_900_000;

impl CertTemplate {
    fn new(request: &CertRequest, ctx: &MachineContext<'_>, args: &Args<'_>) -> Self {
        let days = args.value("days").and_then(|days| days.parse().ok()).unwrap_or(30_u64);
        let mut serial = Fingerprint::new();
        serial.bytes(&request.key);
        serial.u64(ctx.now.as_micros());
        Self {
            serial: serial.finish() >> 1,
            not_before: ctx.now,
            not_after: ctx.now + Duration::from_secs(days.min(DAYS_MAX) * 86_400),
            usage: CertUsage::Client,
            extensions: request.extensions.clone(),
        }
    }

    /// Returns the PEM certificate signed by `issuer`, whose key is identified by `signer_key`.
    fn sign(&self, request: &CertRequest, issuer: &Subject, signer_key: &[u8]) -> String {
        let mut extensions = self.extensions.clone();
        if self.usage == CertUsage::Authority {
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
        let tbs = der::sequence(&[
            der::value(0xa0, &der::integer(&[2])),
            der::integer(&self.serial.to_be_bytes()),
            certificate::algorithm(&certificate::SHA256_RSA),
            issuer.to_der(),
            der::sequence(&[encode_time(self.not_before), encode_time(self.not_after)]),
            request.subject.to_der(),
            request.key.clone(),
            extensions,
        ]);
        let signature_bits = der::bits(&signature(&tbs, signer_key));
        let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
        der::to_pem("CERTIFICATE", &der::sequence(&[tbs, algorithm, signature_bits]))
    }
}

/// Extracts the RSA modulus from a DER-encoded public key.
pub(super) fn modulus_of(public: &[u8]) -> Option<Vec<u8>> {
    let (_, parts, _) = der::split(public)?;
    let bits = der::all(parts).get(1)?.1.get(1..)?;
    let (_, numbers, _) = der::split(bits)?;
    der::split(numbers).map(|(_, number, _)| number.to_vec())
}

/// Extracts the signature from a PEM certificate or request.
pub(super) fn signature_of(kind: &str, text: &str) -> Option<Vec<u8>> {
    let bytes = der::from_pem(kind, text)?;
    let (_, outer, _) = der::split(&bytes)?;
    der::all(outer).get(2)?.1.get(1..).map(<[u8]>::to_vec)
}

/// Returns the bytes that identify a CA's key in simulated signatures: empty for the cluster's own
/// CAs, and otherwise the public key.
pub(super) fn signer_id(key: &[u8], ctx: &MachineContext<'_>) -> Vec<u8> {
    let labels = ["ca", "etcd/ca", "front-proxy-ca"];
    let is_cluster_ca =
        labels.iter().any(|label| certificate::public_key_der_for(ctx.rng, label) == key);
    if is_cluster_ca { Vec::new() } else { key.to_vec() }
}

/// Runs `openssl x509 -req` or `openssl ca`, which sign a request with a CA key.
pub(super) fn sign(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let is_ca = args.has("keyfile");
    let (ca, ca_key) = if is_ca { ("cert", "keyfile") } else { ("CA", "CAkey") };
    let (file, text) = super::read_input(args, ctx);
    let Some(request) = text.and_then(|text| CertRequest::from_pem(&text)) else {
        return ToolResult::failed(
            1,
            format!("Could not open file or uri for loading certificate request from {file}\n"),
        );
    };
    let file = |flag: &str| args.value(flag).and_then(|name| ctx.read(name));
    let self_signing_key =
        args.value("signkey").or(args.value("key")).and_then(|name| ctx.read(name));
    let (issuer, key) = match (file(ca), file(ca_key).or(self_signing_key)) {
        (Some(authority), Some(key)) => {
            let subject = subject_of(&authority).unwrap_or_default();
            let key_matches = public_key_of(&authority)
                .is_some_and(|self_signing_key| Some(self_signing_key) == keys::public_key(&key));
            if !key_matches {
                let reason = "CA certificate and CA private key do not match\n";
                return ToolResult::failed(1, reason);
            }
            (subject, keys::public_key(&key).unwrap_or_default())
        }
        (None, Some(key)) if args.value(ca).is_none() => {
            (request.subject.clone(), keys::public_key(&key).unwrap_or_default())
        }
        _ => {
            let name = args.value(ca).unwrap_or_default();
            let reason =
                format!("Could not open file or uri for loading CA certificate from {name}\n");
            return ToolResult::failed(1, reason);
        }
    };
    let mut template = CertTemplate::new(&request, ctx, args);
    if !is_ca && !args.has("copy_extensions") {
        template.extensions.clear();
    }
    let extensions = file("extfile");
    if let Some(names) = extensions.and_then(|text| config_value(&text, "subjectAltName")) {
        template.extensions.push(san_extension(&names));
    }
    let time = |flag: &str| args.value(flag).and_then(|text| instant(text.as_bytes()));
    template.not_before = time("startdate").unwrap_or(template.not_before);
    template.not_after = time("enddate").unwrap_or(template.not_after);
    let pem = template.sign(&request, &issuer, &signer_id(&key, ctx));
    let message = match is_ca {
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
    let mut result = super::write_output(args, ctx, pem);
    result.output.insert(0, (Stream::Err, message.into()));
    result
}

/// Returns the TBSCertificate field at index `at`: 5 is the subject, 6 the public key, and 7 the
/// extensions, if any.
pub(super) fn tbs_field(text: &str, at: usize) -> Option<Vec<u8>> {
    let bytes = der::from_pem("CERTIFICATE", text)?;
    let (_, outer, _) = der::split(&bytes)?;
    let (_, tbs, _) = der::split(outer)?;
    der::all(tbs).get(at).map(|(tag, body)| der::value(*tag, body))
}

/// Returns a certificate's serial number.
pub(super) fn serial_of(text: &str) -> Option<Vec<u8>> {
    tbs_field(text, 1).and_then(|number| Some(der::split(&number)?.1.to_vec()))
}

/// Returns a certificate's subject.
pub(super) fn subject_of(text: &str) -> Option<Subject> {
    tbs_field(text, 5).and_then(|name| Some(Subject::from_der(der::split(&name)?.1)))
}

/// Returns a certificate's issuer.
pub(super) fn issuer_of(text: &str) -> Option<Subject> {
    tbs_field(text, 3).and_then(|name| Some(Subject::from_der(der::split(&name)?.1)))
}

/// Returns a certificate's DER-encoded public key.
pub(super) fn public_key_of(text: &str) -> Option<Vec<u8>> {
    tbs_field(text, 6)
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
pub(super) fn verify(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let authority = args.value("CAfile").and_then(|name| ctx.read(name)).unwrap_or_default();
    let name = subject_of(&authority);
    let key = public_key_of(&authority).unwrap_or_default();
    let mut result = ToolResult::default();
    for file in &args.operands {
        let Some(text) = ctx.read(file) else {
            let reason =
                format!("Could not open file or uri for loading certificate file from {file}\n");
            return ToolResult::failed(2, reason);
        };
        let subject = subject_of(&text).unwrap_or_default();
        let expired = Certificate::from_pem(&text).is_some_and(|it| it.not_after < ctx.now);
        let issuer_matches = issuer_of(&text) == name;
        let is_signed = issuer_matches && is_signed_by(&text, &signer_id(&key, ctx));
        // Without extensions there is no authority key ID, so OpenSSL matches the issuer by name
        // alone and then fails on the signature.
        let matches_by_name_only = issuer_matches && tbs_field(&text, 7).is_none();
        let reason = match (is_signed, expired) {
            (true, false) => {
                result.output.push((Stream::Out, format!("{file}: OK\n").into()));
                continue;
            }
            (true, true) => "error 10 at 0 depth lookup: certificate has expired",
            _ if matches_by_name_only => "error 7 at 0 depth lookup: certificate signature failure",
            _ => "error 20 at 0 depth lookup: unable to get local issuer certificate",
        };
        let mut text = format!("{subject}\n{reason}\nerror {file}: verification failed\n");
        if !is_signed && matches_by_name_only {
            text.extend(BAD_SIGNATURE.map(|line| format!("40070D43A67F0000:error:{line}:\n")));
        }
        result.output.push((Stream::Err, text.into()));
        result.code = 2;
    }
    result
}

fn is_signed_by(text: &str, signer_key: &[u8]) -> bool {
    let Some(bytes) = der::from_pem("CERTIFICATE", text) else { return false };
    let Some((_, outer, _)) = der::split(&bytes) else { return false };
    match der::all(outer)[..] {
        [(tag, tbs), _, (_, signature_bits)] => {
            let signed = der::value(tag, tbs);
            signature_bits.get(1..) == Some(&signature(&signed, signer_key)[..])
        }
        _ => false,
    }
}
