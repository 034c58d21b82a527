//! `kubeadm join`: adds a machine to the cluster as a node.
//!
//! Models cmd/kubeadm/app/cmd/join.go, its phases and discovery/token. The started kubelet then
//! registers the Node itself.

use super::script::{Script, quoted};
use super::token::authority_hash;
use super::{
    Arguments, Deed, Look, Outcome, is_answered, master, object, preflight, reading, unanswered,
    unknown, warning,
};
use crate::certificate;
use crate::kubeadm::{Authority, joined};
use crate::tools::Unit;
use orrery_api::bootstrap::{self, Token};
use orrery_api::der::{self, tag};
use orrery_api::types::Node;
use orrery_api::{Key, Object, Resource, base64, quote};
use orrery_programs::files::Entry;
use orrery_sim::Duration;

const FLAGS: [&str; 15] = [
    "apiserver-advertise-address=",
    "apiserver-bind-port=",
    "certificate-key=",
    "config=",
    "control-plane",
    "cri-socket=",
    "discovery-file=",
    "discovery-token=",
    "discovery-token-ca-cert-hash=",
    "discovery-token-unsafe-skip-ca-verification",
    "ignore-preflight-errors=",
    "node-name=",
    "skip-phases=",
    "tls-bootstrap-token=",
    "token=",
];
/// The kubeconfig that the kubelet uses for TLS bootstrap.
const BOOTSTRAP: &str = "/etc/kubernetes/bootstrap-kubelet.conf";
/// Maximum number of discovery retries, five seconds apart.
const TRIES: u32 = 60;
const FAREWELL: &str = "\nThis node has joined the cluster:\n* Certificate signing request was sent \
    to apiserver and a response was received.\n* The Kubelet was informed of the new secure \
    connection details.\n\nRun 'kubectl get nodes' on the control-plane to see this node join the \
    cluster.\n\n";
/// The line printed while kubeadm waits for the kubelet.
pub const HEALTH: &str = "[kubelet-check] Waiting for a healthy kubelet at \
                      http://127.0.0.1:10248/healthz. This can take up to 4m0s\n";
const UNHEALTHY: &str = "\nUnfortunately, an error has occurred, likely caused by:\n\t- The kubelet \
    is not running\n\t- The kubelet is unhealthy due to a misconfiguration of the node in some way \
    (required cgroups disabled)\n\nIf you are on a systemd-powered system, you can try to \
    troubleshoot the error with the following commands:\n\t- 'systemctl status kubelet'\n\t- \
    'journalctl -xeu kubelet'\n\n";

/// The parameters of token-based discovery.
struct Discovery<'a> {
    endpoint: &'a str,
    token: Token,
    hashes: Vec<&'a str>,
}

/// Runs `kubeadm join ENDPOINT --token TOKEN --discovery-token-ca-cert-hash HASH`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let (phase, args) = match args {
        ["phase", name, rest @ ..] => (Some(name), rest),
        ["phase"] => return Err(unknown(None, "kubeadm join phase")),
        _ => (None, args),
    };
    let given = Arguments::read(args, &FLAGS)?;
    if phase == Some(&"kubelet-wait-bootstrap") {
        return Ok(wait(look));
    }
    let discovery = discovery(&given)?;
    match phase.copied() {
        None => {
            let phase = |name| [&["join", "phase", name][..], args].concat();
            let script = Script::default().go_on(&phase("preflight"));
            if given.has("control-plane") {
                let script = script.go_on(&phase("control-plane-check"));
                let script = script.go_on(&phase("control-plane-prepare"));
                return Ok(script.go_on(&phase("control-plane-join")).outcome());
            }
            let script = script.go_on(&phase("kubelet-start"));
            let script = script.go_on(&phase("kubelet-wait-bootstrap"));
            Ok(script.say(FAREWELL).outcome())
        }
        Some("preflight") => Ok(check(&given, args, look)),
        Some("control-plane-check") => master::check(&given, look),
        Some("control-plane-prepare") => Ok(master::prepare(look)),
        Some("control-plane-join") => Ok(master::start(look)),
        Some("discovery") => Ok(discover(&discovery, look)),
        Some("kubelet-start") => start(&discovery, look),
        Some(other) => Err(unknown(Some(&other), "kubeadm join phase")),
    }
}

fn discovery<'a>(given: &Arguments<'a>) -> Result<Discovery<'a>, String> {
    let token = given.text("discovery-token").or(given.text("token"));
    let (Some(endpoint), Some(token)) = (given.words.first(), token) else {
        return Err("discovery: Invalid value: \"\": bootstrapToken or file must be set".to_owned());
    };
    let hashes = given.all("discovery-token-ca-cert-hash");
    if hashes.is_empty() && !given.has("discovery-token-unsafe-skip-ca-verification") {
        return Err(
            "discovery.bootstrapToken.caCertHashes: Invalid value: \"\": using token-based discovery \
             without caCertHashes can be unsafe. Set unsafeSkipCAVerification as true in your kubeadm \
             config file or pass --discovery-token-unsafe-skip-ca-verification flag to continue"
                .to_owned(),
        );
    }
    let token = Token::parse(token).ok_or_else(|| {
        format!(
            "discovery.bootstrapToken.token: Invalid value: {}: the bootstrap token is invalid",
            quote(token)
        )
    })?;
    Ok(Discovery { endpoint, token, hashes })
}

/// Runs the preflight checks, then retries discovery until it succeeds or gives up.
fn check(given: &Arguments<'_>, args: &[&str], look: &Look<'_>) -> Outcome {
    let script = Script::default().say("[preflight] Running pre-flight checks\n");
    let ignored = given.all("ignore-preflight-errors");
    let found = preflight::run(&preflight::JOIN, &ignored, look);
    let script = match script.checked(found, preflight::FAILED) {
        Ok(script) => script,
        Err(outcome) => return outcome,
    };
    let words: Vec<String> = args.iter().map(|word| quoted(word)).collect();
    let find = format!("kubeadm join phase discovery {}", words.join(" "));
    let script = script.run(&format!(
        "n=0\nwhile why=$({find}); code=$?; [ $code = 1 ] && [ $n -lt {TRIES} ]; do n=$((n+1)); sleep \
         5; done\nif [ $code != 0 ]; then printf '%s\\n' \"$why\" >&2; exit 1; fi"
    ));
    let advice = "The recommended value for \"bindAddress\" in \"KubeProxyConfiguration\" is: ::; the \
                  provided value is: 0.0.0.0";
    let warning = warning("utils.go:69", advice, look);
    script.say(&reading("preflight")).complain(&warning).outcome()
}

/// Validates the cluster's identity. Exits with 1 on a retryable error and 2 on a permanent one.
fn discover(discovery: &Discovery<'_>, look: &Look<'_>) -> Outcome {
    let Discovery { endpoint, token, hashes } = discovery;
    let failed = |code: i32, why: &str| {
        let why = format!(
            "error execution phase preflight: couldn't validate the identity of the API Server: {why}"
        );
        Outcome { code, ..Outcome::said(super::error(&why)) }
    };
    let path = "/api/v1/namespaces/kube-public/configmaps/cluster-info?timeout=10s";
    let (host, port) = endpoint.rsplit_once(':').unwrap_or((endpoint, ""));
    let server = look.about.server.trim_start_matches("https://");
    let is_master = |(name, ip): &(orrery_api::Str, orrery_api::Str)| name == host || ip == host;
    let is_known =
        *endpoint == server || port == "6443" && look.about.masters.iter().any(is_master);
    if !is_known || !is_answered(look) {
        let why = format!(
            "failed to request the cluster-info ConfigMap: Get \"https://{endpoint}{path}\": dial tcp \
             {endpoint}: connect: connection refused"
        );
        return failed(1, &why);
    }
    let kept = object(Resource::SECRETS, "kube-system", &bootstrap::name_of(&token.id), look);
    let kept = kept.as_ref().and_then(Token::kept);
    let info = object(Resource::CONFIGMAPS, "kube-public", "cluster-info", look);
    let signature = format!("jws-kubeconfig-{}", token.id);
    if info.is_none_or(|info| info.at_path(&["data", &signature]).text().is_empty()) {
        let why = format!(
            "could not find a JWS signature in the cluster-info ConfigMap for token ID {}",
            quote(&token.id)
        );
        return failed(1, &why);
    }
    if kept.is_some_and(|kept| kept.secret != token.secret) {
        let why = "failed to verify JWS signature of received cluster info object, can't trust this API \
                   Server";
        return failed(2, why);
    }
    let own = authority_hash(look);
    if !hashes.is_empty() && !hashes.contains(&own.as_str()) {
        let why = format!(
            "cluster CA found in cluster-info ConfigMap is invalid: none of the public keys {} are \
             pinned",
            quote(&own)
        );
        return failed(2, &why);
    }
    Outcome::default()
}

/// Writes the kubelet's files and restarts it.
fn start(discovery: &Discovery<'_>, look: &Look<'_>) -> Result<Outcome, String> {
    if !is_answered(look) {
        let path = format!("/api/v1/nodes/{}", look.hostname);
        let why = unanswered(&path, look);
        return Err(format!(
            "error execution phase kubelet-start: cannot get Node {}: {why}",
            quote(look.hostname)
        ));
    }
    let node =
        (look.objects)(Resource::NODES).and_then(|all| all.get(&Key::new("", look.hostname)));
    if node.and_then(Object::get::<Node>).is_some_and(|node| node.is_ready()) {
        return Err(format!(
            "error execution phase kubelet-start: a Node with name {} and status \"Ready\" already \
             exists in the cluster. You must delete the existing Node or change the name of this new \
             joining Node",
            quote(look.hostname)
        ));
    }
    let config = bootstrap_kubeconfig(&discovery.token, look);
    let mut deeds = vec![Deed::Put(BOOTSTRAP.into(), Entry::text(config).with_mode(0o600))];
    deeds.extend(joined(look.about, look.now).into_iter().map(|(path, it)| Deed::Put(path, it)));
    deeds.extend([Deed::Stop(Unit::Kubelet), Deed::Start(Unit::Kubelet)]);
    let request = signing_request(look);
    let script = Script::default()
        .say(
            "[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/instance-config.yaml\"\n[patches] Applied patch of type \
             \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/config.yaml\"\n[kubelet-start] Writing kubelet environment file with \
             flags to file \"/var/lib/kubelet/kubeadm-flags.env\"\n[kubelet-start] Starting the \
             kubelet\n",
        )
        .manifest(&format!("{BOOTSTRAP} --token={}", discovery.token), "create", &request);
    Ok(Outcome { deeds, ..script.outcome() })
}

/// Returns a kubeconfig that authenticates with a bootstrap token.
fn bootstrap_kubeconfig(token: &Token, look: &Look<'_>) -> String {
    let authority = base64::encode(Authority::of_cluster(look.about).own().as_bytes());
    format!(
        "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {authority}\n    \
         server: {}\n  name: kubernetes\ncontexts:\n- context:\n    cluster: kubernetes\n    user: \
         tls-bootstrap-token-user\n  name: tls-bootstrap-token-user@kubernetes\ncurrent-context: \
         tls-bootstrap-token-user@kubernetes\nkind: Config\nusers:\n- name: \
         tls-bootstrap-token-user\n  user:\n    token: {token}\n",
        look.about.server
    )
}

/// Returns the manifest of the kubelet's CertificateSigningRequest.
fn signing_request(look: &Look<'_>) -> String {
    let part = |kind: u8, text: &str| {
        let pair =
            [der::value(tag::OID, &[0x55, 4, kind]), der::value(tag::PRINTABLE, text.as_bytes())];
        der::value(tag::SET, &der::sequence(&pair))
    };
    let subject = [part(10, "system:nodes"), part(3, &format!("system:node:{}", look.hostname))];
    let label = format!("kubelet of {}", look.hostname);
    let key = certificate::public_key(look.luck, &label);
    let key = der::from_pem("PUBLIC KEY", &key).unwrap_or_default();
    let inner = [der::integer(&[]), der::sequence(&subject), key, der::value(0xa0, &[])];
    let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
    let whole = [der::sequence(&inner), algorithm, der::bits(&[0x80; 256])];
    let text = der::to_pem("CERTIFICATE REQUEST", &der::sequence(&whole));
    format!(
        "apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata:\n  \
         generateName: csr-\nspec:\n  request: {}\n  signerName: \
         kubernetes.io/kube-apiserver-client-kubelet\n  usages: [digital signature, client auth]\n",
        base64::encode(text.as_bytes())
    )
}

/// Waits until the kubelet is healthy and has completed TLS bootstrap.
fn wait(look: &Look<'_>) -> Outcome {
    let runs = look.service(Unit::Kubelet).is_some_and(|service| service.stopped.is_none());
    let script = Script::default().say(HEALTH);
    if !runs {
        let why = "error execution phase kubelet-wait-bootstrap: failed while waiting for the kubelet to \
                   start: The HTTP call equal to 'curl -sSL http://127.0.0.1:10248/healthz' returned \
                   error: Get \"http://127.0.0.1:10248/healthz\": dial tcp 127.0.0.1:10248: connect: \
                   connection refused";
        let script = script.rest(Duration::from_secs(240));
        return script
            .say("[kubelet-check] The kubelet is not healthy after 4m0.000s\n")
            .say(UNHEALTHY)
            .fail(why)
            .outcome();
    }
    let more = Duration::from_micros(look.now.as_micros() % 2_000);
    let text = format!(
        "[kubelet-check] The kubelet is healthy after 1.00{:07}s\n",
        more.as_micros() * 1_000 + 146
    );
    script
        .rest(Duration::from_secs(1))
        .say(&text)
        .say("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n")
        .rest(Duration::from_millis(300))
        .run(&format!("rm -f {BOOTSTRAP}"))
        .outcome()
}
