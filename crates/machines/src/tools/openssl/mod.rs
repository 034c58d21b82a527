//! `openssl`: generates and prints keys, certificate requests and certificates.
//!
//! Models openssl 3.0 as far as Kubernetes administration needs it: inspecting the validity and
//! subjects of a node's certificates, and signing user certificates with the cluster CA.

mod issue;
mod keys;
mod names;
mod text;

use std::fmt::Write as _;

use super::{Look, Outcome};
use crate::Certificate;
use orrery_api::der;
use orrery_api::{Str, Timestamp};
use orrery_programs::Stream;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_sim::Time;

const SYNTAX: Syntax<'static> = Syntax {
    switches: "CAcreateserial|batch|check|dates|fingerprint|hash|issuer|modulus|new|\
        nodes|noenc|noout|notext|pubkey|pubout|purpose|req|serial|sha1|sha256|sha384|\
        sha512|showcerts|subject|subject_hash|text|traditional|utf8|verbose|\
        verify|x509|x509toreq",
    ..Syntax::new(Style::LongOnly, "*")
};

/// Returns the name and text of the `-in` file, or else of stdin.
fn read_input<'a>(args: &Args<'a>, look: &Look<'_>) -> (&'a str, Option<Str>) {
    let name = args.value("in").unwrap_or("<stdin>");
    let text = match name {
        "<stdin>" | "-" | "/dev/stdin" => look.input.map(Str::from),
        name => look.read(name),
    };
    (name, text)
}

/// Writes `text` to the `-out` file, or else to stdout.
fn write_output(args: &Args<'_>, look: &Look<'_>, text: String) -> Outcome {
    match args.value("out") {
        Some(name) => {
            let path = orrery_programs::files::whole(look.here, name);
            Outcome::does(super::Deed::Write(path, text.into()))
        }
        None => Outcome::said(text),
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
pub fn openssl(args: &[&str], look: &Look<'_>) -> Outcome {
    let Some((command, args)) = args.split_first() else {
        return Outcome::failed(1, "openssl: name a command, such as x509\n");
    };
    let args = Args::parse(args, SYNTAX);
    match *command {
        "ca" | "x509" if args.has("req") || *command == "ca" => issue::sign(&args, look),
        "genpkey" | "genrsa" => keys::make(&args, look),
        "pkey" | "rsa" => keys::show(&args, look),
        "req" => issue::req(&args, look),
        "s_client" => connect(&args, look),
        "verify" => issue::verify(&args, look),
        "version" => {
            Outcome::said("OpenSSL 3.0.16 11 Feb 2025 (Library: OpenSSL 3.0.16 11 Feb 2025)\n")
        }
        "x509" => x509(&args, look),
        other => Outcome::failed(1, format!("openssl {other}: this is not simulated\n")),
    }
}

/// Runs `openssl s_client -connect HOST:PORT`, which prints the certificate of a server on this
/// machine.
fn connect(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    const SERVERS: [(&str, &str); 4] = [
        ("6443", "/etc/kubernetes/pki/apiserver.crt"),
        ("2379", "/etc/kubernetes/pki/etcd/server.crt"),
        ("2380", "/etc/kubernetes/pki/etcd/peer.crt"),
        ("10250", "/var/lib/kubelet/pki/kubelet.crt"),
    ];
    let (host, port) = args.value("connect").and_then(|to| to.rsplit_once(':')).unwrap_or_default();
    let is_here =
        [look.ip.as_str(), look.hostname.as_str(), "localhost", "127.0.0.1"].contains(&host);
    let file = SERVERS.iter().find(|(own, _)| is_here && *own == port).map(|(_, file)| *file);
    let Some(text) = file.and_then(|file| look.read(file)) else {
        return Outcome::failed(1, "connect:errno=111\n");
    };
    let [subject, issuer] = [issue::subject_of(&text), issue::issuer_of(&text)];
    let [subject, issuer] = [subject, issuer].map(|name| name.unwrap_or_default().to_string());
    Outcome::said(format!(
        "CONNECTED(00000003)\n---\nCertificate chain\n 0 s:{subject}\n   i:{issuer}\n---\nServer \
         certificate\n{text}subject={subject}\nissuer={issuer}\n---\nDONE\n"
    ))
}

/// Runs `openssl x509`, which prints a certificate.
fn x509(args: &Args<'_>, look: &Look<'_>) -> Outcome {
    let (file, text) = read_input(args, look);
    let Some(text) = text else {
        return Outcome::failed(
            1,
            format!(
                "Could not open file or uri for loading certificate from {file}: No such file or directory\n"
            ),
        );
    };
    let Some(certificate) = Certificate::read(&text) else {
        return Outcome::failed(
            1,
            format!("Could not find certificate from {file}\nUnable to load certificate\n"),
        );
    };
    let Certificate { not_before, not_after, .. } = &certificate;
    let subject = issue::subject_of(&text).unwrap_or_default();
    let issuer = issue::issuer_of(&text).unwrap_or_default();
    let (begins, ends) = (date(*not_before), date(*not_after));
    let mut out = String::new();
    for (flag, _) in &args.flags {
        out += &match *flag {
            "subject" => format!("subject={subject}\n"),
            "issuer" => format!("issuer={issuer}\n"),
            "startdate" => format!("notBefore={begins}\n"),
            "enddate" => format!("notAfter={ends}\n"),
            "dates" => format!("notBefore={begins}\nnotAfter={ends}\n"),
            "text" => text::whole(&text, &certificate),
            "modulus" => {
                let key = issue::public_in(&text).unwrap_or_default();
                let number = issue::modulus_of(&key).unwrap_or_default();
                let digits = hex(&number).to_uppercase();
                format!("Modulus={}\n", digits.trim_start_matches('0'))
            }
            "pubkey" => der::to_pem("PUBLIC KEY", &issue::public_in(&text).unwrap_or_default()),
            "serial" => {
                let serial = issue::serial_of(&text).unwrap_or_default();
                format!("serial={}\n", hex(&serial).to_uppercase())
            }
            _ => String::new(),
        };
    }
    let mut outcome = Outcome::default();
    match args.value("ext").map(|wanted| text::some(&text, wanted)) {
        Some(Some(found)) => out += &found,
        Some(None) => outcome.said.push((Stream::Err, "No extensions in certificate\n".into())),
        None => {}
    }
    if let Some(seconds) = args.value("checkend").and_then(|text| text.parse::<u64>().ok()) {
        let ends = *not_after <= look.now + orrery_sim::Duration::from_secs(seconds);
        let said = if ends { "Certificate will expire\n" } else { "Certificate will not expire\n" };
        return Outcome { code: i32::from(ends), ..Outcome::said(out + said) };
    }
    if !args.has("noout") {
        out += &text;
    }
    outcome.said.push((Stream::Out, out));
    outcome
}
