//! `openssl`: generates and prints keys, certificate requests and certificates.
//!
//! Models openssl 3.0 as far as Kubernetes administration needs it: inspecting the validity and
//! subjects of a node's certificates, and signing user certificates with the cluster CA.

mod issue;
mod keys;
mod names;
mod text;

use std::fmt::Write as _;

use sha2::{Digest, Sha256};

use super::{MachineContext, ToolResult};
use crate::Certificate;
use orrery_api::{Str, Timestamp};
use orrery_pki::der;
use orrery_sim::{Time, declined};
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, Style, Syntax};

const SYNTAX: Syntax<'static> = Syntax {
    switches: "CAcreateserial|batch|check|dates|fingerprint|hash|issuer|modulus|new|\
        nodes|noenc|noout|notext|pubin|pubkey|pubout|purpose|req|serial|sha1|sha256|sha384|\
        sha512|showcerts|subject|subject_hash|text|traditional|utf8|verbose|\
        verify|x509|x509toreq",
    ..Syntax::new(Style::LongOnly, "*")
};

/// Returns the name and text of the `-in` file, or else of stdin.
fn read_input<'a>(args: &Args<'a>, ctx: &MachineContext<'_>) -> (&'a str, Option<Str>) {
    let name = args.value("in").unwrap_or("<stdin>");
    let text = match name {
        "<stdin>" | "-" | "/dev/stdin" => ctx.stdin.map(Str::from),
        name => ctx.read(name),
    };
    (name, text)
}

/// Writes `text` to the `-out` file, or else to stdout.
fn write_output(args: &Args<'_>, ctx: &MachineContext<'_>, text: String) -> ToolResult {
    match args.value("out") {
        Some(name) => {
            let path = orrery_userland::files::absolute_path(ctx.cwd, name);
            ToolResult::with_effect(super::Effect::Write(path, text.into()))
        }
        None => ToolResult::stdout(text),
    }
}

/// Formats bytes as lowercase hexadecimal.
fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        _ = write!(text, "{byte:02x}");
        text
    })
}

/// Formats a time like `Dec 23 16:47:04 2026 GMT`.
fn date(time: Time) -> String {
    let text = Timestamp::at(time).rfc1123();
    match text.split_whitespace().collect::<Vec<_>>()[..] {
        [_, day, month, year, clock, ..] => {
            format!("{month} {:>2} {clock} {year} GMT", day.trim_start_matches('0'))
        }
        _ => text,
    }
}

/// Runs `openssl COMMAND`.
pub(super) fn openssl(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let Some((command, args)) = args.split_first() else {
        return ToolResult::failed(1, "openssl: name a command, such as x509\n");
    };
    let args = Args::parse(args, SYNTAX);
    match *command {
        "ca" | "x509" if args.has("req") || *command == "ca" => issue::sign(&args, ctx),
        "dgst" | "sha256" => digest(&args, ctx),
        "genpkey" | "genrsa" => keys::genrsa(&args, ctx),
        "pkey" | "rsa" => keys::show(&args, ctx),
        "rand" => keys::rand(&args, ctx),
        "req" => issue::req(&args, ctx),
        "s_client" => s_client(&args, ctx),
        "verify" => issue::verify(&args, ctx),
        "version" => {
            ToolResult::stdout("OpenSSL 3.0.16 11 Feb 2025 (Library: OpenSSL 3.0.16 11 Feb 2025)\n")
        }
        "x509" => x509(&args, ctx),
        other => ToolResult::failed(1, declined!("openssl {other}: this is not simulated\n")),
    }
}

/// Runs `openssl dgst [-sha256] [-hex] [FILE]`.
fn digest(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    if let Some((flag, _)) = args.flags.iter().find(|(flag, _)| !["sha256", "hex"].contains(flag)) {
        return ToolResult::not_simulated(&format!("openssl dgst -{flag}"));
    }
    // `-hex` has a value in `openssl rand`, so the file may have been read as one.
    let file = args.operands.first().copied().or(args.value("hex").filter(|it| !it.is_empty()));
    let name = file.unwrap_or("stdin");
    let Some(text) = file.map_or(ctx.stdin.map(Str::from), |file| ctx.read(file)) else {
        return ToolResult::failed(1, format!("{name}: No such file or directory\n"));
    };
    let hash = Sha256::digest(orrery_api::bytes::from_text(&text));
    ToolResult::stdout(format!("SHA2-256({name})= {}\n", hex(&hash)))
}

/// Runs `openssl s_client -connect HOST:PORT`, which prints the certificate of a server on this
/// machine.
fn s_client(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    const SERVERS: [(&str, &str); 4] = [
        ("6443", "/etc/kubernetes/pki/apiserver.crt"),
        ("2379", "/etc/kubernetes/pki/etcd/server.crt"),
        ("2380", "/etc/kubernetes/pki/etcd/peer.crt"),
        ("10250", "/var/lib/kubelet/pki/kubelet.crt"),
    ];
    let (host, port) = args.value("connect").and_then(|to| to.rsplit_once(':')).unwrap_or_default();
    let is_local =
        [ctx.ip.as_str(), ctx.hostname.as_str(), "localhost", "127.0.0.1"].contains(&host);
    if !is_local || ctx.services.is_empty() {
        return ToolResult::not_simulated("openssl s_client: a server on another machine");
    }
    let file = SERVERS.iter().find(|(server_port, _)| *server_port == port).map(|(_, file)| *file);
    let Some(text) = file.and_then(|file| ctx.read(file)) else {
        return ToolResult::failed(1, "connect:errno=111\n");
    };
    let [subject, issuer] = [issue::subject_of(&text), issue::issuer_of(&text)];
    let [subject, issuer] = [subject, issuer].map(|name| name.unwrap_or_default().to_string());
    ToolResult::stdout(format!(
        "CONNECTED(00000003)\n---\nCertificate chain\n 0 s:{subject}\n   i:{issuer}\n---\nServer \
         certificate\n{text}subject={subject}\nissuer={issuer}\n---\nDONE\n"
    ))
}

/// Runs `openssl x509`, which prints a certificate.
fn x509(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let (file, text) = read_input(args, ctx);
    let Some(text) = text else {
        return ToolResult::failed(
            1,
            format!(
                "Could not open file or uri for loading certificate from {file}: No such file or directory\n"
            ),
        );
    };
    let Some(certificate) = Certificate::from_pem(&text) else {
        return ToolResult::failed(
            1,
            format!("Could not find certificate from {file}\nUnable to load certificate\n"),
        );
    };
    let Certificate { not_before, not_after, .. } = &certificate;
    let subject = issue::subject_of(&text).unwrap_or_default();
    let issuer = issue::issuer_of(&text).unwrap_or_default();
    let start_date = date(*not_before);
    let expiry = date(*not_after);
    let mut out = String::new();
    for (flag, _) in &args.flags {
        out += &match *flag {
            "subject" => format!("subject={subject}\n"),
            "issuer" => format!("issuer={issuer}\n"),
            "startdate" => format!("notBefore={start_date}\n"),
            "enddate" => format!("notAfter={expiry}\n"),
            "dates" => format!("notBefore={start_date}\nnotAfter={expiry}\n"),
            "text" => text::format_certificate(&text, &certificate),
            "modulus" => {
                let key = issue::public_key_of(&text).unwrap_or_default();
                let modulus = issue::modulus_of(&key).unwrap_or_default();
                let digits = hex(&modulus).to_uppercase();
                format!("Modulus={}\n", digits.trim_start_matches('0'))
            }
            "pubkey" => der::to_pem("PUBLIC KEY", &issue::public_key_of(&text).unwrap_or_default()),
            "serial" => {
                let serial = issue::serial_of(&text).unwrap_or_default();
                format!("serial={}\n", hex(&serial).to_uppercase())
            }
            _ => String::new(),
        };
    }
    let mut result = ToolResult::default();
    match args.value("ext").map(|wanted| text::format_extensions(&text, wanted)) {
        Some(Some(found)) => out += &found,
        Some(None) => result.output.push((Stream::Err, "No extensions in certificate\n".into())),
        None => {}
    }
    if let Some(seconds) = args.value("checkend").and_then(|text| text.parse::<u64>().ok()) {
        let expiry = *not_after <= ctx.now + orrery_sim::Duration::from_secs(seconds);
        let message =
            if expiry { "Certificate will expire\n" } else { "Certificate will not expire\n" };
        return ToolResult { code: i32::from(expiry), ..ToolResult::stdout(out + message) };
    }
    if !args.has("noout") {
        out += &text;
    }
    result.output.push((Stream::Out, out.into()));
    result
}
