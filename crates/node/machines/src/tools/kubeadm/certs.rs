//! `kubeadm certs`: checks the expiration of a master's certificates and renews them.
//!
//! Models cmd/kubeadm/app/cmd/certs.go and phases/certs/renewal. A renewed certificate is the old
//! one with new dates and a new signature.

use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, is_apiserver_reachable, not_simulated,
    reading_config_notice, settings, unknown_command,
};
use crate::{Certificate, MachineInfo, certificate};
use orrery_api::{Timestamp, base64};
use orrery_sim::{Duration, Printout, Rng, Time};

/// A renewable certificate: name, path under /etc/kubernetes, CA and description.
type CertSpec = (&'static str, &'static str, &'static str, &'static str);

const CERTIFICATES: [CertSpec; 11] = [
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
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let info = &settings::of_file_or_cluster(parsed, ctx)?;
    match words {
        ["check-expiration", ..] => Ok(check_expiration(ctx)),
        ["renew", "all", ..] => Ok(renew(None, info, ctx)),
        ["renew", rest @ ..] => {
            let Some(name) = rest.first() else {
                return Err(unknown_command(None, "kubeadm certs renew").into());
            };
            let found = CERTIFICATES.iter().find(|(cert_name, ..)| cert_name == name);
            found
                .map(|spec| renew(Some(spec), info, ctx))
                .ok_or_else(|| unknown_command(Some(name), "kubeadm certs renew").into())
        }
        ["certificate-key", ..] => Ok(ToolResult::stdout(random_key(ctx).0 + "\n")),
        ["generate-csr", ..] => Err(not_simulated(parsed)),
        other => Err(unknown_command(other.first(), "kubeadm certs").into()),
    }
}

/// Generates a `--certificate-key`, and returns it with the RNG for further use.
pub(super) fn random_key(ctx: &MachineContext<'_>) -> (String, Rng) {
    let mut rng = ctx.rng.split(&format!("certificate key of {}", ctx.now.as_micros()));
    let key = (0..4).map(|_| format!("{:016x}", rng.next_u64())).collect();
    (key, rng)
}

/// Returns the opening lines, which report reading the configuration from the cluster.
fn preamble(phase: &str, ctx: &MachineContext<'_>) -> String {
    let fallback = format!(
        "[{phase}] Error reading configuration from the Cluster. Falling back to default \
         configuration\n"
    );
    let fallback = if is_apiserver_reachable(ctx) { String::new() } else { fallback };
    format!("{}{fallback}\n", reading_config_notice(phase))
}

/// Returns a file's text and its certificate; the file is PEM or a kubeconfig.
fn read_cert(file: &str, ctx: &MachineContext<'_>) -> Option<(String, Certificate)> {
    let text = ctx.read(&format!("/etc/kubernetes/{file}"))?;
    let pem = match text.split_once(EMBEDDED) {
        Some((_, rest)) => {
            String::from_utf8(base64::decode(rest.lines().next()?.trim()).ok()?).ok()?
        }
        None => text.to_string(),
    };
    Some((text.to_string(), Certificate::from_pem(&pem)?))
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
    let residual = match days {
        _ if until <= now => "<invalid>".to_owned(),
        0..2 => format!("{}h", secs / 3_600),
        2..730 => format!("{days}d"),
        _ => format!("{}y", days / 365),
    };
    (date, residual)
}

fn check_expiration(ctx: &MachineContext<'_>) -> ToolResult {
    let mut out = preamble("check-expiration", ctx);
    out += "CERTIFICATE                EXPIRES                  RESIDUAL TIME   CERTIFICATE \
            AUTHORITY   EXTERNALLY MANAGED\n";
    for (name, file, authority, _) in CERTIFICATES {
        out += &match read_cert(file, ctx) {
            Some((_, certificate)) => {
                let (date, residual) = expiry(certificate.not_after, ctx.now);
                format!("{name:<27}{date:<25}{residual:<16}{authority:<24}no      \n")
            }
            None => format!("!MISSING! {name:<57}\n"),
        };
    }
    out +=
        "\nCERTIFICATE AUTHORITY   EXPIRES                  RESIDUAL TIME   EXTERNALLY MANAGED\n";
    for (name, file) in AUTHORITIES {
        out += &match read_cert(file, ctx) {
            Some((_, certificate)) => {
                let (date, residual) = expiry(certificate.not_after, ctx.now);
                format!("{name:<24}{date:<25}{residual:<16}no      \n")
            }
            None => format!("!MISSING! {name:<54}\n"),
        };
    }
    ToolResult::stdout(out)
}

/// Renews one certificate, or all if `wanted` is `None`.
fn renew(wanted: Option<&CertSpec>, info: &MachineInfo, ctx: &MachineContext<'_>) -> ToolResult {
    let mut result = ToolResult::stdout(preamble("renew", ctx));
    let mut print = |text: String| result.output.push((orrery_userland::Stream::Out, text.into()));
    let all = CERTIFICATES.iter().filter(|spec| wanted.is_none_or(|wanted| wanted.0 == spec.0));
    for (name, _, _, description) in all {
        match renewal_effect(name, info, ctx) {
            Some(effect) => {
                result.effects.push(effect);
                print(format!("certificate {description} renewed\n"));
            }
            None => print(format!("MISSING! certificate {description}\n")),
        }
    }
    if wanted.is_none() {
        print(
            "\nDone renewing certificates. You must restart the kube-apiserver, \
             kube-controller-manager, kube-scheduler and etcd, so that they can use the new \
             certificates.\n"
                .to_owned(),
        );
    }
    result
}

/// Returns the write that renews the named certificate, or `None` if it is missing.
pub(super) fn renewal_effect(
    name: &str,
    info: &MachineInfo,
    ctx: &MachineContext<'_>,
) -> Option<Effect> {
    let (_, file, ..) = CERTIFICATES.iter().find(|(cert_name, ..)| *cert_name == name)?;
    let (text, old) = read_cert(file, ctx)?;
    let new = Certificate {
        not_before: ctx.now - Duration::from_secs(300),
        not_after: ctx.now + info.validity("certificateValidityPeriod", 365),
        ..old
    };
    let pem = new.to_pem(ctx.rng, &certificate::key_label(name, ctx.hostname));
    let contents = match text.split_once(EMBEDDED) {
        Some((before, rest)) => {
            let after = rest.split_once('\n').map_or("", |(_, after)| after);
            format!("{before}{EMBEDDED}{}\n{after}", base64::encode(pem.as_bytes()))
        }
        None => pem,
    };
    Some(Effect::Write(format!("/etc/kubernetes/{file}"), contents.into()))
}
