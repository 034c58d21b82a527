//! `kubeadm token`: manages bootstrap tokens.
//!
//! Models cmd/kubeadm/app/cmd/token.go. A token is a Secret, created and deleted like any other.

use sha2::{Digest, Sha256};

use super::script::{ADMIN, Script, quoted};
use super::{Arguments, Look, Outcome, WIDTH_MIN, is_answered, left, object, unanswered, unknown};
use crate::kubeadm::{Authority, usual_terms};
use crate::tools::text::columns;
use orrery_api::bootstrap::{self, Terms, Token};
use orrery_api::der::{self, tag};
use orrery_api::{Resource, Timestamp, quote};
use orrery_sim::Duration;

const PATTERN: &str = "\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z";
const ID_PATTERN: &str = "\\\\A([a-z0-9]{6})\\\\z";

/// Runs `kubeadm token COMMAND`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    match args {
        ["generate", ..] => Ok(Outcome::said(format!("{}\n", random(look)))),
        ["create", rest @ ..] => create(rest, look),
        ["list", ..] => list(look),
        ["delete", rest @ ..] => delete(rest, look),
        other => Err(unknown(other.first(), "kubeadm token")),
    }
}

fn random(look: &Look<'_>) -> Token {
    let luck = look.luck.split(&format!("token of {}", look.now.as_micros()));
    Token::random(&mut luck.split(look.hostname))
}

/// Returns the error if admin.conf is missing or the API server is unreachable.
fn trouble(look: &Look<'_>) -> Option<String> {
    if look.files.entry(ADMIN).is_err() {
        return Some(format!(
            "failed to load admin kubeconfig: open {ADMIN}: no such file or directory"
        ));
    }
    (!is_answered(look)).then(|| {
        let path = "/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken";
        format!("failed to list bootstrap tokens: {}", unanswered(path, look))
    })
}

/// Parses a duration such as `24h0m0s`. As a TTL, zero means that the token never expires.
pub fn life(text: &str, flag: &str) -> Result<Duration, String> {
    let wrong = || {
        format!(
            "invalid argument {} for \"--{flag}\" flag: time: invalid duration {0}",
            quote(text)
        )
    };
    let (mut seconds, mut rest) = (0_u64, text);
    while !rest.is_empty() && rest != "0" {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let number: u64 = rest[..digits].parse().map_err(|_| wrong())?;
        let unit = rest[digits..].chars().next();
        let length = match unit {
            Some('h') => 3_600,
            Some('m') => 60,
            Some('s') => 1,
            _ => return Err(wrong()),
        };
        seconds = seconds.saturating_add(number.saturating_mul(length));
        rest = &rest[digits + 1..];
    }
    // Durations are capped at 100 years, which is effectively forever.
    Ok(Duration::from_secs(seconds.min(100 * 365 * 86_400)))
}

fn create(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let known = [
        "certificate-key=",
        "config=",
        "description=",
        "groups=",
        "print-join-command",
        "ttl=",
        "usages=",
    ];
    let given = Arguments::read(args, &known)?;
    let token = match given.words.first() {
        Some(text) => Token::parse(text).ok_or_else(|| {
            format!("the bootstrap token {} was not of the form \"{PATTERN}\"", quote(text))
        })?,
        None => random(look),
    };
    let mut terms = usual_terms(look.now);
    terms.description = given.text("description").unwrap_or_default().to_owned();
    if let Some(text) = given.text("ttl") {
        let life = life(text, "ttl")?;
        terms.expires = (life > Duration::ZERO).then(|| look.now + life);
    }
    let several =
        |name: &str| given.all(name).iter().map(|it| (*it).to_owned()).collect::<Vec<_>>();
    if given.text("usages").is_some() {
        terms.usages = several("usages");
        let odd =
            terms.usages.iter().find(|it| !["signing", "authentication"].contains(&it.as_str()));
        if let Some(odd) = odd {
            return Err(format!(
                "bootstrapTokens.usages: Invalid value: {}: the usages are signing and authentication",
                quote(odd)
            ));
        }
    }
    if given.text("groups").is_some() {
        terms.groups = several("groups");
        if let Some(odd) = terms.groups.iter().find(|it| !it.starts_with("system:bootstrappers:")) {
            return Err(format!(
                "bootstrapTokens.groups: Invalid value: {}: bootstrap group {0} is invalid (must match \
                 \\Asystem:bootstrappers:[a-z0-9:-]{{0,255}}[a-z0-9]\\z)",
                quote(odd)
            ));
        }
    }
    if given.has("dry-run") {
        return Ok(Outcome::said(format!("{token}\n")));
    }
    if let Some(why) = trouble(look) {
        return Err(why);
    }
    let name = bootstrap::name_of(&token.id);
    if object(Resource::SECRETS, "kube-system", &name, look).is_some() {
        return Err(format!("a token with id {} already exists", quote(&token.id)));
    }
    let said = match (given.has("print-join-command"), given.text("certificate-key")) {
        (false, None) => token.to_string(),
        (false, Some(_)) => {
            return Err("cannot use --certificate-key without --print-join-command".to_owned());
        }
        (true, None) => join_command(&token, look),
        (true, Some(key)) => {
            format!("{}--control-plane --certificate-key {key}", join_command(&token, look))
        }
    };
    let script = Script::default().manifest(ADMIN, "create", &token.manifest(&terms));
    Ok(script.say(&format!("{said}\n")).outcome())
}

/// Returns the `kubeadm join` command line, with a trailing space.
fn join_command(token: &Token, look: &Look<'_>) -> String {
    let server = look.about.server.trim_start_matches("https://");
    format!(
        "kubeadm join {server} --token {token} --discovery-token-ca-cert-hash {} ",
        authority_hash(look)
    )
}

/// Returns the `--discovery-token-ca-cert-hash`: the SHA-256 of the cluster CA's public key.
pub fn authority_hash(look: &Look<'_>) -> String {
    let own = Authority::of_cluster(look.about).own();
    let key = || {
        let bytes = der::from_pem("CERTIFICATE", &own)?;
        let (_, whole, _) = der::split(&bytes)?;
        let (_, inner, _) = der::split(whole)?;
        let (_, key) = *der::all(inner).get(6)?;
        Some(der::value(tag::SEQUENCE, key))
    };
    let hash = Sha256::digest(key().unwrap_or_default());
    let digits: String = hash.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("sha256:{digits}")
}

fn list(look: &Look<'_>) -> Result<Outcome, String> {
    if let Some(why) = trouble(look) {
        return Err(why);
    }
    let secrets = (look.objects)(Resource::SECRETS).into_iter().flat_map(|all| all.iter());
    let tokens = secrets.filter_map(|secret| {
        let value = secret.to_value();
        let token = Token::kept(&value).filter(|_| value.at("type").text() == bootstrap::TYPE)?;
        Some((token, Terms::kept(&value)))
    });
    let none = |text: String| if text.is_empty() { "<none>".to_owned() } else { text };
    let row = |(token, terms): (Token, Terms)| {
        let (ttl, expires) = match terms.expires {
            None => ("<forever>".to_owned(), "<never>".to_owned()),
            Some(at) if at <= look.now => ("<invalid>".to_owned(), Timestamp::at(at).to_string()),
            Some(at) => (left(at.since(look.now)), Timestamp::at(at).to_string()),
        };
        vec![
            token.to_string(),
            format!("{ttl:<9}"),
            expires,
            format!("{:<22}", none(terms.usages.join(","))),
            format!("{:<56}", none(terms.description)),
            none(terms.groups.join(",")),
        ]
    };
    let mut rows: Vec<Vec<String>> = tokens.map(row).collect();
    if rows.is_empty() {
        return Ok(Outcome::default());
    }
    let head = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"];
    rows.insert(0, head.map(str::to_owned).into());
    Ok(Outcome::said(columns(&rows, WIDTH_MIN)))
}

fn delete(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let given = Arguments::read(args, &[])?;
    if given.words.is_empty() {
        return Err(format!(
            "missing argument; 'token delete' is missing token of form \"{PATTERN}\" or \
             \"{ID_PATTERN}\""
        ));
    }
    if let Some(why) = trouble(look) {
        return Err(why);
    }
    let mut script = Script::default();
    for word in given.words {
        let is_id =
            word.len() == 6 && word.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
        let id = match Token::parse(word) {
            Some(token) => token.id,
            None if is_id => word.to_owned(),
            None => {
                return Err(format!(
                    "given token didn't match pattern \"{PATTERN}\" or \"{ID_PATTERN}\""
                ));
            }
        };
        let name = bootstrap::name_of(&id);
        if object(Resource::SECRETS, "kube-system", &name, look).is_none() {
            script = script.fail(&format!(
                "failed to delete bootstrap token {}: secrets {} not found",
                quote(&id),
                quote(&name)
            ));
            break;
        }
        let line = format!(
            "kubectl --kubeconfig={ADMIN} -n kube-system delete secret {} >/dev/null || exit 1",
            quoted(&name)
        );
        script = script.run(&line).say(&format!("bootstrap token {} deleted\n", quote(&id)));
    }
    Ok(script.outcome())
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::Time;

    #[test]
    fn lives_are_read_as_go_writes_them() {
        let secs = |text: &str| life(text, "ttl").map(|life| life.as_secs()).ok();
        assert_eq!(["24h", "1h30m0s", "0", "90s"].map(secs), {
            [Some(86_400), Some(5_400), Some(0), Some(90)]
        });
        assert_eq!(["", "h", "5", "5x", "1hé", "99999999999999999999h"].map(secs), {
            [Some(0), None, None, None, None, None]
        });
    }

    #[test]
    fn a_token_is_read_as_it_was_written() {
        let token = Token { id: "abcdef".into(), secret: "0123456789abcdef".into() };
        let terms =
            Terms { description: "for tests".into(), ..usual_terms(Time::from_secs(1_000)) };
        let (documents, _) = orrery_manifest::read(&token.manifest(&terms));
        let secret = &documents[0].value;
        assert_eq!((Token::kept(secret), Terms::kept(secret)), (Some(token), terms));
    }
}
