//! `ssh-keygen`: generates a key pair, and prints a key's public part or fingerprint.
//!
//! Models OpenSSH 9.2. Departure: a private key holds only its public key, and no random art is
//! printed.

use super::{Effect, MachineContext, ToolResult};
use crate::ssh::SUPPORT;
use orrery_api::base64;
use orrery_pki::der;
use orrery_sim::declined;
use orrery_userland::files::{Entry, absolute_path, parent_dir};
use orrery_userland::getopt::Style;
use sha2::{Digest, Sha256};

const PRIVATE_LABEL: &str = "OPENSSH PRIVATE KEY";
/// The kinds of key: name, algorithm, bits and the length of the public key in bytes.
const KINDS: [(&str, &str, u16, u16); 3] = [
    ("rsa", "ssh-rsa", 3072, 392),
    ("ecdsa", "ecdsa-sha2-nistp256", 256, 77),
    ("ed25519", "ssh-ed25519", 256, 32),
];

/// Runs `ssh-keygen`.
pub(super) fn ssh_keygen(
    args: &[&str],
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let args = super::parse_flags(SUPPORT, "ssh-keygen", Style::Gnu, args)?;
    if !args.operands.is_empty() {
        return Err(ToolResult::failed(1, "Too many arguments.\n"));
    } else if args.has("R") {
        // No host key is ever stored.
        return Ok(ToolResult::default());
    }
    let wanted = args.value("t").unwrap_or("rsa");
    let &(kind, algorithm, _, length) = (KINDS.iter().find(|it| it.0 == wanted))
        .ok_or_else(|| ToolResult::failed(255, format!("unknown key type {wanted}\n")))?;
    let (user, home) = ctx.user;
    let default = format!("{home}/.ssh/id_{kind}");
    let name = args.value("f").unwrap_or(&default);
    let path = absolute_path(ctx.cwd, name);
    let missing = || ToolResult::failed(255, format!("{name}: No such file or directory\n"));
    if args.has("y|l") {
        let text = ctx.read(name).ok_or_else(missing)?;
        let private = der::from_pem(PRIVATE_LABEL, &text).and_then(|it| String::from_utf8(it).ok());
        let public = private.or(args.has("l").then(|| text.to_string())).unwrap_or_default();
        let invalid = || ToolResult::failed(255, format!("{name} is not a key file.\n"));
        let (bits, fingerprint, kind) = describe(&public).ok_or_else(invalid)?;
        let described = format!("{bits} {fingerprint} ({})\n", kind.to_uppercase());
        return Ok(ToolResult::stdout(if args.has("l") { described } else { public }));
    }
    if ctx.files.entry(&path).is_ok() {
        let text = declined!(
            "{name} already exists.\nssh-keygen: overwriting is not simulated; remove the file first\n"
        );
        return Err(ToolResult::failed(1, text));
    }
    let mut effects = Vec::new();
    match parent_dir(&path) {
        dir if ctx.files.entry(dir).is_ok() => {}
        dir if dir == parent_dir(&default) => {
            effects.push(Effect::Put(dir.into(), Entry::dir().with_mode(0o700)));
        }
        _ => return Err(missing()),
    }
    let mut rng =
        ctx.rng.keyed("ssh key", &format!("{}{path} {}", ctx.hostname, ctx.now.as_micros()));
    let mut blob = [&(algorithm.len() as u32).to_be_bytes(), algorithm.as_bytes()].concat();
    blob.extend(u32::from(length).to_be_bytes());
    blob.extend((0..length).map(|_| rng.next_u64() as u8));
    let comment = args.value("C").map_or(format!("{user}@{}", ctx.hostname), str::to_owned);
    let public = format!("{algorithm} {} {comment}\n", base64::encode(&blob));
    let private = Entry::text(der::to_pem(PRIVATE_LABEL, public.as_bytes())).with_mode(0o600);
    let text = format!(
        "Generating public/private {kind} key pair.\nYour identification has been saved in {name}\n\
         Your public key has been saved in {name}.pub\nThe key fingerprint is:\n{}\n",
        describe(&public).unwrap_or_default().1
    );
    effects.push(Effect::Write(format!("{path}.pub"), public.into()));
    effects.push(Effect::Put(path.into(), private));
    Ok(ToolResult { effects, ..ToolResult::stdout(if args.has("q") { "" } else { &text }) })
}

/// Returns the size, the fingerprint with the comment, and the kind of a public key.
fn describe(public: &str) -> Option<(u16, String, &'static str)> {
    let (algorithm, rest) = public.trim_end().split_once(' ')?;
    let (blob, comment) = rest.split_once(' ').unwrap_or((rest, "no comment"));
    let &(kind, _, bits, _) = KINDS.iter().find(|it| it.1 == algorithm)?;
    let digest = base64::encode(&Sha256::digest(base64::decode(blob).ok()?));
    Some((bits, format!("SHA256:{} {comment}", digest.trim_end_matches('=')), kind))
}
