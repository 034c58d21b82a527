//! `kubeadm certs`: checks the expiration of a master's certificates and renews them.
//!
//! Models cmd/kubeadm/app/cmd/certs.go and phases/certs/renewal. A renewed certificate is the old
//! one with new dates and a new signature.

use super::{Deed, Look, Outcome, is_answered, reading, unknown};
use crate::{Certificate, certificate};
use orrery_api::{Timestamp, base64};
use orrery_sim::{Duration, Rng, Time};

/// A renewable certificate: name, path under /etc/kubernetes, CA and description.
type Kept = (&'static str, &'static str, &'static str, &'static str);

const CERTIFICATES: [Kept; 11] = [
    (
        "admin.conf",
        "admin.conf",
        "ca",
        "embedded in the kubeconfig file for the admin to use and for kubeadm itself",
    ),
    ("apiserver", "pki/apiserver.crt", "ca", "for serving the Kubernetes API"),
    (
        "apiserver-etcd-client",
        "pki/apiserver-etcd-client.crt",
        "etcd-ca",
        "the apiserver uses to access etcd",
    ),
    (
        "apiserver-kubelet-client",
        "pki/apiserver-kubelet-client.crt",
        "ca",
        "for the API server to connect to kubelet",
    ),
    (
        "controller-manager.conf",
        "controller-manager.conf",
        "ca",
        "embedded in the kubeconfig file for the controller manager to use",
    ),
    (
        "etcd-healthcheck-client",
        "pki/etcd/healthcheck-client.crt",
        "etcd-ca",
        "for liveness probes to healthcheck etcd",
    ),
    ("etcd-peer", "pki/etcd/peer.crt", "etcd-ca", "for etcd nodes to communicate with each other"),
    ("etcd-server", "pki/etcd/server.crt", "etcd-ca", "for serving etcd"),
    (
        "front-proxy-client",
        "pki/front-proxy-client.crt",
        "front-proxy-ca",
        "for the front proxy client",
    ),
    (
        "scheduler.conf",
        "scheduler.conf",
        "ca",
        "embedded in the kubeconfig file for the scheduler manager to use",
    ),
    (
        "super-admin.conf",
        "super-admin.conf",
        "ca",
        "embedded in the kubeconfig file for the super-admin",
    ),
];
const AUTHORITIES: [(&str, &str); 3] = [
    ("ca", "pki/ca.crt"),
    ("etcd-ca", "pki/etcd/ca.crt"),
    ("front-proxy-ca", "pki/front-proxy-ca.crt"),
];
/// The key that precedes an embedded certificate in a kubeconfig.
const EMBEDDED: &str = "client-certificate-data: ";

/// Runs `kubeadm certs COMMAND`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    match args {
        ["check-expiration", ..] => Ok(check(look)),
        ["renew", "all", ..] => Ok(renew(None, look)),
        ["renew", rest @ ..] => {
            let Some(name) = rest.iter().find(|arg| !arg.starts_with('-')) else {
                return Err(unknown(None, "kubeadm certs renew"));
            };
            let found = CERTIFICATES.iter().find(|(known, ..)| known == name);
            found
                .map(|kept| renew(Some(kept), look))
                .ok_or_else(|| unknown(Some(name), "kubeadm certs renew"))
        }
        ["certificate-key", ..] => Ok(Outcome::said(random_key(look).0 + "\n")),
        other => Err(unknown(other.first(), "kubeadm certs")),
    }
}

/// Generates a `--certificate-key`, and returns it with the RNG for further use.
pub fn random_key(look: &Look<'_>) -> (String, Rng) {
    let mut luck = look.luck.split(&format!("certificate key of {}", look.now.as_micros()));
    let key = (0..4).map(|_| format!("{:016x}", luck.next_u64())).collect();
    (key, luck)
}

/// Returns the opening lines, which report reading the configuration from the cluster.
fn head(phase: &str, look: &Look<'_>) -> String {
    let fallen = format!(
        "[{phase}] Error reading configuration from the Cluster. Falling back to default \
         configuration\n"
    );
    let fallen = if is_answered(look) { String::new() } else { fallen };
    format!("{}{fallen}\n", reading(phase))
}

/// Returns a file's text and its certificate; the file is PEM or a kubeconfig.
fn read(file: &str, look: &Look<'_>) -> Option<(String, Certificate)> {
    let text = look.read(&format!("/etc/kubernetes/{file}"))?;
    let pem = match text.split_once(EMBEDDED) {
        Some((_, rest)) => {
            String::from_utf8(base64::decode(rest.lines().next()?.trim()).ok()?).ok()?
        }
        None => text.to_string(),
    };
    Some((text.to_string(), Certificate::read(&pem)?))
}

/// Formats an expiry date, like `Dec 23, 2027 16:52 UTC`, and the residual time.
fn expiry(until: Time, now: Time) -> (String, String) {
    let text = Timestamp::at(until).rfc1123();
    let date = match text.split_whitespace().collect::<Vec<_>>()[..] {
        [_, day, month, year, clock, ..] => {
            format!("{month} {day}, {year} {} UTC", clock.get(..5).unwrap_or(clock))
        }
        _ => text,
    };
    let secs = until.since(now).as_secs();
    let days = secs / 86_400;
    let left = match days {
        _ if until <= now => "<invalid>".to_owned(),
        0..2 => format!("{}h", secs / 3_600),
        2..730 => format!("{days}d"),
        _ => format!("{}y", days / 365),
    };
    (date, left)
}

fn check(look: &Look<'_>) -> Outcome {
    let mut out = head("check-expiration", look);
    out += "CERTIFICATE                EXPIRES                  RESIDUAL TIME   CERTIFICATE \
            AUTHORITY   EXTERNALLY MANAGED\n";
    for (name, file, authority, _) in CERTIFICATES {
        out += &match read(file, look) {
            Some((_, certificate)) => {
                let (date, left) = expiry(certificate.not_after, look.now);
                format!("{name:<27}{date:<25}{left:<16}{authority:<24}no      \n")
            }
            None => format!("!MISSING! {name:<57}\n"),
        };
    }
    out +=
        "\nCERTIFICATE AUTHORITY   EXPIRES                  RESIDUAL TIME   EXTERNALLY MANAGED\n";
    for (name, file) in AUTHORITIES {
        out += &match read(file, look) {
            Some((_, certificate)) => {
                let (date, left) = expiry(certificate.not_after, look.now);
                format!("{name:<24}{date:<25}{left:<16}no      \n")
            }
            None => format!("!MISSING! {name:<54}\n"),
        };
    }
    Outcome::said(out)
}

/// Renews one certificate, or all if `wanted` is `None`.
fn renew(wanted: Option<&Kept>, look: &Look<'_>) -> Outcome {
    let mut outcome = Outcome::said(head("renew", look));
    let mut say = |text: String| outcome.said.push((orrery_programs::Stream::Out, text));
    let all = CERTIFICATES.iter().filter(|kept| wanted.is_none_or(|wanted| wanted.0 == kept.0));
    for (name, _, _, what) in all {
        match renewed(name, look) {
            Some(deed) => {
                outcome.deeds.push(deed);
                say(format!("certificate {what} renewed\n"));
            }
            None => say(format!("MISSING! certificate {what}\n")),
        }
    }
    if wanted.is_none() {
        say("\nDone renewing certificates. You must restart the kube-apiserver, \
             kube-controller-manager, kube-scheduler and etcd, so that they can use the new \
             certificates.\n"
            .to_owned());
    }
    outcome
}

/// Returns the write that renews the named certificate, or `None` if it is missing.
pub fn renewed(name: &str, look: &Look<'_>) -> Option<Deed> {
    let (_, file, ..) = CERTIFICATES.iter().find(|(known, ..)| *known == name)?;
    let (text, old) = read(file, look)?;
    let new = Certificate {
        not_before: look.now - Duration::from_secs(300),
        not_after: look.now + Duration::from_secs(365 * 86_400),
        ..old
    };
    let pem = new.to_pem(look.luck, &certificate::label(name, look.hostname));
    let whole = match text.split_once(EMBEDDED) {
        Some((before, rest)) => {
            let after = rest.split_once('\n').map_or("", |(_, after)| after);
            format!("{before}{EMBEDDED}{}\n{after}", base64::encode(pem.as_bytes()))
        }
        None => pem,
    };
    Some(Deed::Write(format!("/etc/kubernetes/{file}"), whole.into()))
}
