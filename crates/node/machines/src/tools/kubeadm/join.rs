//! `kubeadm join`: adds a machine to the cluster as a node.
//!
//! Models cmd/kubeadm/app/cmd/join.go, its phases and discovery/token. The started kubelet then
//! registers the Node itself.

use super::script::{Script, phase_command};
use super::token::ca_cert_hash;
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, connection_refused, get_object,
    is_apiserver_reachable, master, not_simulated, preflight, reading_config_notice, settings,
    unknown_command, warning,
};
use crate::certificate;
use crate::kubeadm::{Authority, worker_files};
use crate::tools::Unit;
use orrery_api::bootstrap::{self, Token};
use orrery_api::types::Node;
use orrery_api::{Key, Object, Resource, base64, quote};
use orrery_pki::der::{self, tag};
use orrery_sim::{Duration, Printout, declined};
use orrery_userland::files::Entry;

/// The phases that cannot be skipped.
const PHASES: &str = "control-plane-prepare kubelet-start etcd-join kubelet-wait-bootstrap \
    control-plane-join wait-control-plane";
/// The parts of the control plane phases, which cannot run on their own.
const PARTS: &str = "all certs control-plane download-certs etcd kubeconfig mark-control-plane";
/// The kubeconfig that the kubelet uses for TLS bootstrap.
const BOOTSTRAP: &str = "/etc/kubernetes/bootstrap-kubelet.conf";
/// Maximum number of discovery retries, five seconds apart.
const DISCOVERY_RETRIES: u32 = 60;
const SUCCESS_OUTPUT: &str = "\nThis node has joined the cluster:\n* Certificate signing request was sent \
    to apiserver and a response was received.\n* The Kubelet was informed of the new secure \
    connection details.\n\nRun 'kubectl get nodes' on the control-plane to see this node join the \
    cluster.\n\n";
/// The line printed while kubeadm waits for the kubelet.
pub(super) const WAITING_FOR_KUBELET: &str = "[kubelet-check] Waiting for a healthy kubelet at \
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
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let (phase, operands) = match words {
        ["phase", name, rest @ ..] => (Some(*name), rest),
        ["phase"] => return Err(unknown_command(None, "kubeadm join phase").into()),
        _ => (None, words),
    };
    if phase == Some("kubelet-wait-bootstrap") {
        return Ok(wait_for_kubelet(ctx));
    }
    if phase.is_some() && operands.iter().any(|it| PARTS.split(' ').any(|part| part == *it)) {
        return Err(not_simulated(parsed));
    }
    parsed.check_skipped("preflight", PHASES)?;
    let discovery = discovery(operands, parsed)?;
    check_simulated(&discovery, parsed, ctx)?;
    match phase {
        None => {
            let phases: &[&str] = match (parsed.has("control-plane"), parsed.has("dry-run")) {
                (true, true) => &["preflight", "control-plane-check"],
                (true, false) => &[
                    "preflight",
                    "control-plane-check",
                    "control-plane-prepare",
                    "control-plane-join",
                ],
                (false, true) => &["preflight"],
                (false, false) => &["preflight", "kubelet-start", "kubelet-wait-bootstrap"],
            };
            let script = phases.iter().fold(Script::default(), |script, name| {
                script.phase(&["join", "phase", name, discovery.endpoint], parsed)
            });
            Ok(match (parsed.has("control-plane"), parsed.has("dry-run")) {
                (_, true) => script.print("[kubelet-start] Would start the kubelet\n"),
                (true, _) => script,
                _ => script.print(SUCCESS_OUTPUT),
            }
            .finish())
        }
        Some("preflight") => Ok(run_preflight(&discovery, parsed, ctx)),
        Some("control-plane-check") => master::check(parsed, ctx),
        Some("discovery") => Ok(discover(&discovery, ctx)),
        Some(_) if parsed.has("dry-run") => Err(not_simulated(parsed) + " with --dry-run"),
        Some("control-plane-prepare") => Ok(master::prepare(parsed, ctx)),
        Some("control-plane-join") => Ok(master::start(parsed, ctx)),
        Some("kubelet-start") => start_kubelet(&discovery, parsed, ctx),
        Some("etcd-join" | "wait-control-plane") => Err(not_simulated(parsed)),
        Some(other) => Err(unknown_command(Some(&other), "kubeadm join phase").into()),
    }
}

/// Refuses the values of flags and keys with which the simulation cannot join a node.
fn check_simulated(
    discovery: &Discovery<'_>,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<(), Printout> {
    let is_master = parsed.has("control-plane");
    let address = parsed.value("apiserver-advertise-address").unwrap_or(ctx.ip);
    let taints = parsed.document("JoinConfiguration").at("nodeRegistration").at("taints");
    let subject = if is_master && address != ctx.ip && address != "0.0.0.0" {
        "an advertise address other than the machine's"
    } else if is_master && !taints.is_null() {
        "nodeRegistration.taints for a control plane node"
    } else if parsed
        .value("tls-bootstrap-token")
        .is_some_and(|it| it != discovery.token.to_string())
    {
        "a TLS bootstrap token other than the discovery token"
    } else {
        return Ok(());
    };
    Err(declined!("{subject} is not simulated"))
}

fn discovery<'a>(
    operands: &[&'a str],
    parsed: &'a KubeadmArgs<'_>,
) -> Result<Discovery<'a>, Printout> {
    let token = parsed.value("discovery-token").or(parsed.value("token"));
    let endpoint = parsed.value("endpoint").or(operands.first().copied());
    let (Some(endpoint), Some(token)) = (endpoint, token) else {
        return Err("discovery: Invalid value: \"\": bootstrapToken or file must be set".into());
    };
    let hashes = parsed.values("discovery-token-ca-cert-hash");
    if hashes.is_empty() && !parsed.has("discovery-token-unsafe-skip-ca-verification") {
        return Err(
            "discovery.bootstrapToken.caCertHashes: Invalid value: \"\": using token-based discovery \
             without caCertHashes can be unsafe. Set unsafeSkipCAVerification as true in your kubeadm \
             config file or pass --discovery-token-unsafe-skip-ca-verification flag to continue"
                .into(),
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
fn run_preflight(
    discovery: &Discovery<'_>,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let mut script = Script::default();
    if !parsed.skips("preflight") {
        let found = preflight::run(&preflight::JOIN, parsed, ctx);
        script = script.print("[preflight] Running pre-flight checks\n");
        script = match script.after_checks(found, preflight::FAILED) {
            Ok(script) => script,
            Err(result) => return result,
        };
    }
    let discover_command =
        phase_command(&["join", "phase", "discovery", discovery.endpoint], parsed);
    let script = script.run(&format!(
        "n=0\nwhile why=$({discover_command}); code=$?; [ $code = 1 ] && [ $n -lt {DISCOVERY_RETRIES} ]; do n=$((n+1)); sleep \
         5; done\nif [ $code != 0 ]; then printf '%s\\n' \"$why\" >&2; exit 1; fi"
    ));
    let advice = "The recommended value for \"bindAddress\" in \"KubeProxyConfiguration\" is: ::; the \
                  provided value is: 0.0.0.0";
    let warning = warning("utils.go:69", advice, ctx);
    script.print(&reading_config_notice("preflight")).eprint(&warning).finish()
}

/// Validates the cluster's identity. Exits with 1 on a retryable error and 2 on a permanent one.
fn discover(discovery: &Discovery<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let Discovery { endpoint, token, hashes } = discovery;
    let failed = |code: i32, reason: &str| {
        let reason = format!(
            "error execution phase preflight: couldn't validate the identity of the API Server: {reason}"
        );
        ToolResult { code, ..ToolResult::stdout(super::format_error(reason.into())) }
    };
    let path = "/api/v1/namespaces/kube-public/configmaps/cluster-info?timeout=10s";
    let (host, port) = endpoint.rsplit_once(':').unwrap_or((endpoint, ""));
    let address = settings::resolve(host, ctx);
    let is_server = |ip: &orrery_api::Str| {
        *ip == ctx.info.balancer_ip || ctx.info.masters.iter().any(|it| it.1 == *ip)
    };
    if port != "6443" || !address.as_ref().is_some_and(is_server) || !is_apiserver_reachable(ctx) {
        let cause = match address {
            Some(ip) => format!(" {ip}:{port}: connect: connection refused"),
            None => format!(": lookup {host} on 192.168.1.1:53: no such host"),
        };
        let reason = format!(
            "failed to request the cluster-info ConfigMap: Get \"https://{endpoint}{path}\": dial \
             tcp{cause}"
        );
        return failed(1, &reason);
    }
    let stored = get_object(Resource::SECRETS, "kube-system", &bootstrap::name_of(&token.id), ctx);
    let stored = stored.as_ref().and_then(Token::from_secret);
    let info = get_object(Resource::CONFIGMAPS, "kube-public", "cluster-info", ctx);
    let signature = format!("jws-kubeconfig-{}", token.id);
    if info.is_none_or(|info| info.at_path(&["data", &signature]).text().is_empty()) {
        let reason = format!(
            "could not find a JWS signature in the cluster-info ConfigMap for token ID {}",
            quote(&token.id)
        );
        return failed(1, &reason);
    }
    if stored.is_some_and(|stored| stored.secret != token.secret) {
        let reason = "failed to verify JWS signature of received cluster info object, can't trust this API \
                   Server";
        return failed(2, reason);
    }
    let ca_hash = ca_cert_hash(ctx.info);
    if !hashes.is_empty() && !hashes.contains(&ca_hash.as_str()) {
        let reason = format!(
            "cluster CA found in cluster-info ConfigMap is invalid: none of the public keys {} are \
             pinned",
            quote(&ca_hash)
        );
        return failed(2, &reason);
    }
    ToolResult::default()
}

/// Writes the kubelet's files and restarts it.
fn start_kubelet(
    discovery: &Discovery<'_>,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    if !is_apiserver_reachable(ctx) {
        let path = format!("/api/v1/nodes/{}", ctx.hostname);
        let reason = connection_refused(&path, ctx);
        return Err(format!(
            "error execution phase kubelet-start: cannot get Node {}: {reason}",
            quote(ctx.hostname)
        )
        .into());
    }
    let node = (ctx.objects)(Resource::NODES).and_then(|all| all.get(&Key::new("", ctx.hostname)));
    if node.and_then(Object::get::<Node>).is_some_and(|node| node.is_ready()) {
        return Err(format!(
            "error execution phase kubelet-start: a Node with name {} and status \"Ready\" already \
             exists in the cluster. You must delete the existing Node or change the name of this new \
             joining Node",
            quote(ctx.hostname)
        ).into());
    }
    let config = bootstrap_kubeconfig(&discovery.token, ctx);
    let mut effects = vec![Effect::Put(BOOTSTRAP.into(), Entry::text(config).with_mode(0o600))];
    effects.extend(
        worker_files(&settings::of_cluster(parsed, ctx), ctx.now)
            .into_iter()
            .map(|(path, it)| Effect::Put(path, it)),
    );
    effects.extend([Effect::Stop(Unit::Kubelet), Effect::Start(Unit::Kubelet)]);
    let request = signing_request(ctx);
    let script = Script::default()
        .print(
            "[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/instance-config.yaml\"\n[patches] Applied patch of type \
             \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/config.yaml\"\n[kubelet-start] Writing kubelet environment file with \
             flags to file \"/var/lib/kubelet/kubeadm-flags.env\"\n[kubelet-start] Starting the \
             kubelet\n",
        )
        .manifest(&format!("{BOOTSTRAP} --token={}", discovery.token), "create", &request);
    Ok(ToolResult { effects, ..script.finish() })
}

/// Returns a kubeconfig that authenticates with a bootstrap token.
fn bootstrap_kubeconfig(token: &Token, ctx: &MachineContext<'_>) -> String {
    let authority = base64::encode(Authority::of_cluster(ctx.info).own().as_bytes());
    format!(
        "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {authority}\n    \
         server: {}\n  name: kubernetes\ncontexts:\n- context:\n    cluster: kubernetes\n    user: \
         tls-bootstrap-token-user\n  name: tls-bootstrap-token-user@kubernetes\ncurrent-context: \
         tls-bootstrap-token-user@kubernetes\nkind: Config\nusers:\n- name: \
         tls-bootstrap-token-user\n  user:\n    token: {token}\n",
        ctx.info.server_url
    )
}

/// Returns the manifest of the kubelet's CertificateSigningRequest.
fn signing_request(ctx: &MachineContext<'_>) -> String {
    let part = |kind: u8, text: &str| {
        let pair =
            [der::value(tag::OID, &[0x55, 4, kind]), der::value(tag::PRINTABLE, text.as_bytes())];
        der::value(tag::SET, &der::sequence(&pair))
    };
    let subject = [part(10, "system:nodes"), part(3, &format!("system:node:{}", ctx.hostname))];
    let label = format!("kubelet of {}", ctx.hostname);
    let key = certificate::public_key_pem(ctx.rng, &label);
    let key = der::from_pem("PUBLIC KEY", &key).unwrap_or_default();
    let inner = [der::integer(&[]), der::sequence(&subject), key, der::value(0xa0, &[])];
    let algorithm = certificate::algorithm(&certificate::SHA256_RSA);
    let outer = [der::sequence(&inner), algorithm, der::bits(&[0x80; 256])];
    let text = der::to_pem("CERTIFICATE REQUEST", &der::sequence(&outer));
    format!(
        "apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata:\n  \
         generateName: csr-\nspec:\n  request: {}\n  signerName: \
         kubernetes.io/kube-apiserver-client-kubelet\n  usages: [digital signature, client auth]\n",
        base64::encode(text.as_bytes())
    )
}

/// Appends a wait for the kubelet if it is not running, which fails `phase` after four minutes.
pub(super) fn wait_until_healthy(script: Script, phase: &str, ctx: &MachineContext<'_>) -> Script {
    if ctx.service(Unit::Kubelet).is_some_and(|service| service.stopped.is_none()) {
        return script;
    }
    let failure = Script::default()
        .print("[kubelet-check] The kubelet is not healthy after 4m0.000s\n")
        .print(UNHEALTHY)
        // Without its token, a kubelet that starts later cannot complete a failed join.
        .run(&format!("rm -f {BOOTSTRAP}"))
        .fail(format!(
            "error execution phase {phase}: failed while waiting for the kubelet to start: The HTTP \
             call equal to 'curl -sSL http://127.0.0.1:10248/healthz' returned error: Get \
             \"http://127.0.0.1:10248/healthz\": dial tcp 127.0.0.1:10248: connect: connection refused"
        ));
    // The user may fix the kubelet from another terminal in the meantime.
    script.wait_for("systemctl is-active kubelet >/dev/null", ("5", 49), failure)
}

/// Waits until the kubelet is healthy and has completed TLS bootstrap.
fn wait_for_kubelet(ctx: &MachineContext<'_>) -> ToolResult {
    let script = wait_until_healthy(
        Script::default().print(WAITING_FOR_KUBELET),
        "kubelet-wait-bootstrap",
        ctx,
    );
    let jitter = Duration::from_micros(ctx.now.as_micros() % 2_000);
    let text = format!(
        "[kubelet-check] The kubelet is healthy after 1.00{:07}s\n",
        jitter.as_micros() * 1_000 + 146
    );
    script
        .sleep(Duration::from_secs(1))
        .print(&text)
        .print("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n")
        .sleep(Duration::from_millis(300))
        .run(&format!("rm -f {BOOTSTRAP}"))
        .finish()
}
