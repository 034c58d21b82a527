//! `kubeadm token`: manages bootstrap tokens.
//!
//! Models cmd/kubeadm/app/cmd/token.go. A token is a Secret, created and deleted like any other.

use sha2::{Digest, Sha256};

use super::script::{ADMIN_CONF, Script, shell_quote};
use super::{
    KubeadmArgs, MachineContext, ToolResult, WIDTH_MIN, connection_refused, get_object,
    is_apiserver_reachable, short_human_duration, unknown_command,
};
use crate::kubeadm::{Authority, default_token_options};
use crate::tools::text::columns;
use orrery_api::bootstrap::{self, Terms, Token};
use orrery_api::{Resource, Timestamp, quote};
use orrery_pki::der::{self, tag};
use orrery_sim::{Duration, Printout};

const PATTERN: &str = "\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z";
const ID_PATTERN: &str = "\\\\A([a-z0-9]{6})\\\\z";

/// Runs `kubeadm token COMMAND`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    match words {
        ["generate", ..] => Ok(ToolResult::stdout(format!("{}\n", random(ctx)))),
        ["create", rest @ ..] => create(rest, parsed, ctx),
        ["list", ..] => list(ctx),
        ["delete", rest @ ..] => delete(rest, parsed, ctx),
        other => Err(unknown_command(other.first(), "kubeadm token").into()),
    }
}

/// Parses a token that the user chose.
pub(super) fn parse_token(text: &str) -> Result<Token, Printout> {
    Token::parse(text).ok_or_else(|| {
        format!("the bootstrap token {} was not of the form \"{PATTERN}\"", quote(text)).into()
    })
}

fn random(ctx: &MachineContext<'_>) -> Token {
    let rng = ctx.rng.split(&format!("token of {}", ctx.now.as_micros()));
    Token::random(&mut rng.split(ctx.hostname))
}

/// Returns the error if admin.conf is missing or the API server is unreachable.
fn client_error(ctx: &MachineContext<'_>) -> Option<String> {
    if ctx.files.entry(ADMIN_CONF).is_err() {
        return Some(format!(
            "failed to load admin kubeconfig: open {ADMIN_CONF}: no such file or directory"
        ));
    }
    (!is_apiserver_reachable(ctx)).then(|| {
        let path = "/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken";
        format!("failed to list bootstrap tokens: {}", connection_refused(path, ctx))
    })
}

/// Parses a duration such as `24h0m0s`. As a TTL, zero means that the token never expires.
pub(super) fn parse_duration_flag(text: &str, flag: &str) -> Result<Duration, Printout> {
    let invalid = || {
        format!(
            "invalid argument {} for \"--{flag}\" flag: time: invalid duration {0}",
            quote(text)
        )
    };
    let mut seconds = 0_u64;
    let mut rest = text;
    while !rest.is_empty() && rest != "0" {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let number: u64 = rest[..digits].parse().map_err(|_| invalid())?;
        let unit = rest[digits..].chars().next();
        let length = match unit {
            Some('h') => 3_600,
            Some('m') => 60,
            Some('s') => 1,
            _ => return Err(invalid().into()),
        };
        seconds = seconds.saturating_add(number.saturating_mul(length));
        rest = &rest[digits + 1..];
    }
    // Durations are capped at 100 years, which is effectively forever.
    Ok(Duration::from_secs(seconds.min(100 * 365 * 86_400)))
}

fn create(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let token = words.first().map_or_else(|| Ok(random(ctx)), |text| parse_token(text))?;
    let options = token_options(parsed, ctx)?;
    if parsed.has("dry-run") {
        return Ok(ToolResult::stdout(format!("{token}\n")));
    }
    if let Some(reason) = client_error(ctx) {
        return Err(reason.into());
    }
    let name = bootstrap::name_of(&token.id);
    if get_object(Resource::SECRETS, "kube-system", &name, ctx).is_some() {
        return Err(format!("a token with id {} already exists", quote(&token.id)).into());
    }
    let output = match (parsed.has("print-join-command"), parsed.value("certificate-key")) {
        (false, None) => token.to_string(),
        (false, Some(_)) => {
            return Err("cannot use --certificate-key without --print-join-command".into());
        }
        (true, None) => join_command(&token, ctx),
        (true, Some(key)) => {
            format!("{}--control-plane --certificate-key {key}", join_command(&token, ctx))
        }
    };
    let script = Script::default().manifest(ADMIN_CONF, "create", &token.manifest(&options));
    Ok(script.print(&format!("{output}\n")).finish())
}

/// Parses and validates `--description`, `--ttl`, `--usages` and `--groups`.
fn token_options(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<Terms, Printout> {
    let mut options = default_token_options(ctx.now);
    options.description = parsed.value("description").unwrap_or_default().to_owned();
    if let Some(text) = parsed.value("ttl") {
        let ttl = parse_duration_flag(text, "ttl")?;
        options.expires = (ttl > Duration::ZERO).then(|| ctx.now + ttl);
    }
    let list_flag =
        |name: &str| parsed.values(name).iter().map(|it| (*it).to_owned()).collect::<Vec<_>>();
    if parsed.value("usages").is_some() {
        options.usages = list_flag("usages");
        let invalid =
            options.usages.iter().find(|it| !["signing", "authentication"].contains(&it.as_str()));
        if let Some(invalid) = invalid {
            return Err(format!(
                "bootstrapTokens.usages: Invalid value: {}: the usages are signing and authentication",
                quote(invalid)
            ).into());
        }
    }
    if parsed.value("groups").is_some() {
        options.groups = list_flag("groups");
        if let Some(invalid) =
            options.groups.iter().find(|it| !it.starts_with("system:bootstrappers:"))
        {
            return Err(format!(
                "bootstrapTokens.groups: Invalid value: {}: bootstrap group {0} is invalid (must match \
                 \\Asystem:bootstrappers:[a-z0-9:-]{{0,255}}[a-z0-9]\\z)",
                quote(invalid)
            ).into());
        }
    }
    Ok(options)
}

/// Returns the `kubeadm join` command line, with a trailing space.
fn join_command(token: &Token, ctx: &MachineContext<'_>) -> String {
    let server = ctx.info.server_url.trim_start_matches("https://");
    format!(
        "kubeadm join {server} --token {token} --discovery-token-ca-cert-hash {} ",
        ca_cert_hash(ctx.info)
    )
}

/// Returns the `--discovery-token-ca-cert-hash`: the SHA-256 of the cluster CA's public key.
pub(super) fn ca_cert_hash(info: &crate::MachineInfo) -> String {
    let ca_pem = Authority::of_cluster(info).own();
    let key = || {
        let bytes = der::from_pem("CERTIFICATE", &ca_pem)?;
        let (_, outer, _) = der::split(&bytes)?;
        let (_, tbs, _) = der::split(outer)?;
        let (_, key) = *der::all(tbs).get(6)?;
        Some(der::value(tag::SEQUENCE, key))
    };
    let hash = Sha256::digest(key().unwrap_or_default());
    let digits: String = hash.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("sha256:{digits}")
}

fn list(ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    if let Some(reason) = client_error(ctx) {
        return Err(reason.into());
    }
    let secrets = (ctx.objects)(Resource::SECRETS).into_iter().flat_map(|all| all.iter());
    let tokens = secrets.filter_map(|secret| {
        let value = secret.to_value();
        let token =
            Token::from_secret(&value).filter(|_| value.at("type").text() == bootstrap::TYPE)?;
        Some((token, Terms::from_secret(&value)))
    });
    let or_none = |text: String| if text.is_empty() { "<none>".to_owned() } else { text };
    let row = |(token, options): (Token, Terms)| {
        let (ttl, expires) = match options.expires {
            None => ("<forever>".to_owned(), "<never>".to_owned()),
            Some(at) if at <= ctx.now => ("<invalid>".to_owned(), Timestamp::at(at).to_string()),
            Some(at) => (short_human_duration(at.since(ctx.now)), Timestamp::at(at).to_string()),
        };
        vec![
            token.to_string(),
            format!("{ttl:<9}"),
            expires,
            format!("{:<22}", or_none(options.usages.join(","))),
            format!("{:<56}", or_none(options.description)),
            or_none(options.groups.join(",")),
        ]
    };
    let mut rows: Vec<Vec<String>> = tokens.map(row).collect();
    if rows.is_empty() {
        return Ok(ToolResult::default());
    }
    let header = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"];
    rows.insert(0, header.map(str::to_owned).into());
    Ok(ToolResult::stdout(columns(&rows, WIDTH_MIN)))
}

fn delete(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    if words.is_empty() {
        return Err(format!(
            "missing argument; 'token delete' is missing token of form \"{PATTERN}\" or \
             \"{ID_PATTERN}\""
        )
        .into());
    }
    if let Some(reason) = client_error(ctx) {
        return Err(reason.into());
    }
    let mut script = Script::default();
    for &arg in words {
        let is_id =
            arg.len() == 6 && arg.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
        let id = match Token::parse(arg) {
            Some(token) => token.id,
            None if is_id => arg.to_owned(),
            None => {
                return Err(format!(
                    "given token didn't match pattern \"{PATTERN}\" or \"{ID_PATTERN}\""
                )
                .into());
            }
        };
        let name = bootstrap::name_of(&id);
        if get_object(Resource::SECRETS, "kube-system", &name, ctx).is_none() {
            script = script.fail(format!(
                "failed to delete bootstrap token {}: secrets {} not found",
                quote(&id),
                quote(&name)
            ));
            break;
        }
        let line = format!(
            "kubectl --kubeconfig={ADMIN_CONF} -n kube-system delete secret {} >/dev/null || exit 1",
            shell_quote(&name)
        );
        if !parsed.has("dry-run") {
            script = script.run(&line);
        }
        script = script.print(&format!("bootstrap token {} deleted\n", quote(&id)));
    }
    Ok(script.finish())
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::Time;

    #[test]
    fn go_durations_are_parsed() {
        let secs = |text: &str| parse_duration_flag(text, "ttl").map(|ttl| ttl.as_secs()).ok();
        assert_eq!(["24h", "1h30m0s", "0", "90s"].map(secs), {
            [Some(86_400), Some(5_400), Some(0), Some(90)]
        });
        assert_eq!(["", "h", "5", "5x", "1hé", "99999999999999999999h"].map(secs), {
            [Some(0), None, None, None, None, None]
        });
    }

    #[test]
    fn token_round_trips_through_its_secret() {
        let token = Token { id: "abcdef".into(), secret: "0123456789abcdef".into() };
        let options = Terms {
            description: "for tests".into(),
            ..default_token_options(Time::from_secs(1_000))
        };
        let (documents, _) = orrery_manifest::read(&token.manifest(&options));
        let secret = &documents[0].value;
        assert_eq!(
            (Token::from_secret(secret), Terms::from_secret(secret)),
            (Some(token), options)
        );
    }
}
