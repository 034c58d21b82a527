//! `openssl genrsa`, `genpkey`, `rsa` and `pkey`: generates and prints RSA keys, identified by
//! modulus.

use super::super::{MachineContext, ToolResult};
use super::Args;
use crate::certificate;
use orrery_pki::der::{self, tag};
pub(super) use orrery_pki::key::modulus;
use orrery_pki::key::{PKCS1_LABEL, PKCS8_LABEL};

/// Generates a PKCS #8 private key, as OpenSSL 3 does, seeded by file name, host and time.
pub(super) fn generate(ctx: &MachineContext<'_>, name: &str) -> String {
    let label = format!("{name} on {} at {}", ctx.hostname, ctx.now.as_micros());
    let inner = der::from_pem(PKCS1_LABEL, &certificate::private_key_pem(ctx.rng, &label))
        .unwrap_or_default();
    let parts = [
        der::integer(&[]),
        certificate::algorithm(&certificate::RSA),
        der::value(tag::OCTETS, &inner),
    ];
    der::to_pem(PKCS8_LABEL, &der::sequence(&parts))
}

/// Returns the DER-encoded public key of a PEM private key.
pub(super) fn public_key(text: &str) -> Option<Vec<u8>> {
    let number = modulus(text)?;
    Some(certificate::public_key_der(&number))
}

/// Runs `openssl genrsa [-out FILE] [BITS]` or `openssl genpkey -algorithm RSA`.
pub(super) fn genrsa(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let name = args.value("out");
    let text = generate(ctx, name.unwrap_or_default());
    match name {
        Some(_) => super::write_output(args, ctx, text),
        None => ToolResult::stdout(text),
    }
}

/// Runs `openssl rand -hex|-base64 COUNT`.
pub(super) fn rand(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let Some(count) = args.value("hex|base64").and_then(|count| count.parse::<u16>().ok()) else {
        return ToolResult::not_simulated("openssl rand without -hex COUNT or -base64 COUNT");
    };
    let mut rng = ctx.rng.nth("openssl rand", ctx.now.as_micros());
    let bytes: Vec<u8> = (0..count).map(|_| rng.next_u64() as u8).collect();
    let text = match args.has("hex") {
        true => super::hex(&bytes) + "\n",
        false => bytes.chunks(48).map(|line| orrery_api::base64::encode(line) + "\n").collect(),
    };
    super::write_output(args, ctx, text)
}

/// Runs `openssl rsa` or `openssl pkey`, which print a key.
pub(super) fn show(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let (file, text) = super::read_input(args, ctx);
    let Some(text) = text else {
        return ToolResult::failed(1, format!("Could not read private key from {file}\n"));
    };
    let public = || super::issue::modulus_of(&der::from_pem("PUBLIC KEY", &text)?);
    let Some(number) = (if args.has("pubin") { public() } else { modulus(&text) }) else {
        return ToolResult::failed(1, format!("Could not find private key from {file}\n"));
    };
    let mut out = String::new();
    if args.has("modulus") {
        out += &format!("Modulus={}\n", super::hex(&number).to_uppercase().trim_start_matches('0'));
    }
    if args.has("check") {
        out += "RSA key ok\n";
    }
    if !args.has("noout") {
        let is_der = args.value("outform").is_some_and(|form| form.eq_ignore_ascii_case("der"));
        let key = der::from_pem("PUBLIC KEY", &text);
        let key = key.unwrap_or_else(|| certificate::public_key_der(&number));
        out += &match (args.has("pubout|pubin"), is_der) {
            (true, true) => orrery_api::bytes::to_text(&key),
            (true, false) => der::to_pem("PUBLIC KEY", &key),
            (false, true) => return ToolResult::not_simulated("openssl: a private key as DER"),
            (false, false) => text.to_string(),
        };
    }
    match args.value("out") {
        Some(_) => super::write_output(args, ctx, out),
        None => ToolResult::stdout(out),
    }
}
