//! `kubeadm`: initializes, joins, upgrades and resets nodes.
//!
//! Models cmd/kubeadm/app/cmd, with one file per command. Work that takes time or calls the API
//! server runs as a [`Script`], phase by phase; as upstream, each phase is its own subcommand.
//! Phases read cluster state from the objects that the API server serves.
//!
//! Invariant: for any input, a machine is changed only as the command specifies.

mod arguments;
mod certs;
mod config;
mod configuration;
mod init;
mod join;
mod master;
mod phase;
mod preflight;
mod reset;
mod script;
mod settings;
mod token;
mod upgrade;

use super::{Effect, MachineContext, ToolResult, processes};
use crate::packages;
use crate::{Certificate, VERSION, kubeadm as files};
use arguments::KubeadmArgs;
use orrery_api::{Key, Resource, Value, quote};
use orrery_kubelet::cri;
use orrery_sim::{Duration, Printout, declined, wrap};
use orrery_telemetry::klog;
use orrery_userland::Stream;
use script::Script;
pub(super) use script::shell_quote;

/// The usage text.
const HELP: &str = include_str!("help.txt");
const STACK_TRACE_HINT: &str =
    "To see the stack trace of this error execute with --v=5 or higher\n";
/// The minimum column width of kubeadm's tables.
const WIDTH_MIN: usize = 10;
/// The ports of the control plane components and the kubelet.
const PORTS: [(&str, &str); 6] = [
    ("kube-apiserver", "6443"),
    ("kube-scheduler", "10259"),
    ("kube-controller-manager", "10257"),
    ("kubelet", "10250"),
    ("etcd", "2379"),
    ("etcd", "2380"),
];

/// Runs `kubeadm COMMAND`.
pub(super) fn kubeadm(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let failed = |reason: Printout| ToolResult::failed(1, format_error(reason));
    let parsed = match KubeadmArgs::read(args, ctx) {
        Ok(parsed) => parsed,
        Err(reason) => return failed(reason),
    };
    let mut result = run(&parsed, ctx).unwrap_or_else(failed);
    // A phase does not repeat the warnings of the command that runs it.
    let is_step = match parsed.words[..] {
        ["init", "phase", name, ..] => name == "start",
        _ => parsed.words.contains(&"phase"),
    };
    let warnings = if is_step { Printout::default() } else { parsed.warnings };
    if let Some(script) = &result.script {
        let start = Script::default().run(&format!("cd {} 2>/dev/null", shell_quote(ctx.cwd)));
        result.script = start.eprint(warnings).run(script).finish().script;
    } else if !warnings.is_empty() {
        result.output.insert(0, (Stream::Err, warnings));
    }
    result
}

fn run(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    match &parsed.words[..] {
        [] | ["help", ..] => Ok(ToolResult::stdout(HELP)),
        _ if parsed.has("help") => Ok(ToolResult::stdout(parsed.usage())),
        ["version", ..] => version(parsed, ctx),
        ["certs", words @ ..] => certs::run(words, parsed, ctx),
        ["config", words @ ..] => config::run(words, parsed, ctx),
        ["token", words @ ..] => token::run(words, parsed, ctx),
        ["init", words @ ..] => init::run(words, parsed, ctx),
        ["join", words @ ..] => join::run(words, parsed, ctx),
        ["reset", words @ ..] => reset::run(words, parsed, ctx),
        ["upgrade", words @ ..] => upgrade::run(words, parsed, ctx),
        ["kubeconfig", "user"] => kubeconfig_user(parsed, ctx),
        ["kubeconfig", words @ ..] => {
            Err(unknown_command(words.first(), "kubeadm kubeconfig").into())
        }
        ["completion" | "alpha", ..] => Err(not_simulated(parsed)),
        [other, ..] => Err(unknown_command(Some(other), "kubeadm").into()),
    }
}

/// Returns the error for a command that exists but is not simulated.
fn not_simulated(parsed: &KubeadmArgs<'_>) -> Printout {
    declined!("kubeadm {} is not simulated", parsed.words.join(" "))
}

/// Formats a fatal error as kubeadm prints it.
fn format_error(reason: Printout) -> Printout {
    wrap!(reason, "error: {reason}\n{STACK_TRACE_HINT}")
}

/// Returns the error for an unknown or missing subcommand of `parent`.
fn unknown_command(name: Option<&&str>, parent: &str) -> String {
    match name {
        Some(name) => format!("unknown command {} for {}", quote(name), quote(parent)),
        None => format!("missing subcommand; {} is not meant to be run on its own", quote(parent)),
    }
}

/// Runs `kubeadm version [-o short]`.
fn version(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    let version = kubeadm_version(ctx);
    let minor = version.split('.').nth(1).unwrap_or_default().to_owned();
    let yaml = format!(
        "clientVersion:\n  buildDate: \"2026-06-01T00:00:00Z\"\n  compiler: gc\n  gitTreeState: \
         clean\n  gitVersion: v{version}\n  goVersion: go1.26.3\n  major: \"1\"\n  minor: \
         \"{minor}\"\n  platform: linux/amd64\n"
    );
    let text = match parsed.value("output") {
        Some("short") => format!("v{version}\n"),
        Some("json") => files::document(&yaml).to_json_pretty().replace("    ", "  ") + "\n",
        Some("yaml") => yaml,
        None => format!(
            "kubeadm version: &version.Info{{Major:\"1\", Minor:\"{minor}\", EmulationMajor:\"\", \
             EmulationMinor:\"\", MinCompatibilityMajor:\"\", MinCompatibilityMinor:\"\", \
             GitVersion:\"v{version}\", GitCommit:\"0000000000000000000000000000000000000000\", \
             GitTreeState:\"clean\", BuildDate:\"2026-06-01T00:00:00Z\", GoVersion:\"go1.26.3\", \
             Compiler:\"gc\", Platform:\"linux/amd64\"}}\n"
        ),
        Some(other) => return Err(format!("invalid output format: {other}").into()),
    };
    Ok(ToolResult::stdout(text))
}

/// Runs `kubeadm kubeconfig user --client-name NAME [--org GROUP]`.
fn kubeconfig_user(
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let info = &settings::of_file_or_cluster(parsed, ctx)?;
    let Some(name) = parsed.value("client-name") else {
        return Err("required flag(s) \"client-name\" not set".into());
    };
    if let Some(token) = parsed.value("token") {
        return Ok(ToolResult::stdout(files::kubeconfig_with_token(info, name, token)));
    }
    if ctx.files.entry("/etc/kubernetes/pki/ca.key").is_err() {
        return Err("couldn't load CA certificate ca: couldn't load the private key file \
                    /etc/kubernetes/pki/ca.key: open /etc/kubernetes/pki/ca.key: no such file or \
                    directory"
            .into());
    }
    let validity =
        parsed.value("validity-period").map_or(Ok(Duration::from_secs(365 * 86_400)), |text| {
            token::parse_duration_flag(text, "validity-period")
        })?;
    let group = match parsed.values("org")[..] {
        [] => "",
        [group] => group,
        _ => return Err(declined!("more than one --org is not simulated")),
    };
    Ok(ToolResult::stdout(files::kubeconfig_for_user(info, (name, group), ctx.now, validity)))
}

/// Returns the installed kubeadm version, such as `1.36.2`.
fn kubeadm_version(ctx: &MachineContext<'_>) -> String {
    packages::version("kubeadm", ctx.files)
}

/// Formats a klog warning line.
fn warning(source: &str, text: &str, ctx: &MachineContext<'_>) -> String {
    klog::line('W', ctx.now, cri::pid("kubeadm", ctx.now), source, text)
}

/// Returns the lines that kubeadm prints when it reads the kubeadm-config ConfigMap.
fn reading_config_notice(phase: &str) -> String {
    format!(
        "[{phase}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \
         \"kube-system\"...\n[{phase}] Use 'kubeadm init phase upload-config kubeadm --config \
         your-config-file' to re-upload it.\n"
    )
}

/// Returns an API object, or `None` if it is absent or no API server responds.
fn get_object(
    resource: Resource,
    namespace: &str,
    name: &str,
    ctx: &MachineContext<'_>,
) -> Option<Value> {
    Some((ctx.objects)(resource)?.get(&Key::new(namespace, name))?.to_value())
}

/// Returns whether an API server is running and, on a master, its serving certificate is currently
/// valid.
fn is_apiserver_reachable(ctx: &MachineContext<'_>) -> bool {
    let serving_cert = ctx.read("/etc/kubernetes/pki/apiserver.crt");
    let is_valid = |text: orrery_api::Str| {
        Certificate::from_pem(&text)
            .is_some_and(|it| (it.not_before..it.not_after).contains(&ctx.now))
    };
    (ctx.objects)(Resource::NODES).is_some() && serving_cert.is_none_or(is_valid)
}

/// Returns the client's "connection refused" error for a GET of `path`.
fn connection_refused(path: &str, ctx: &MachineContext<'_>) -> String {
    let server = &ctx.info.server_url;
    let address = server.trim_start_matches("https://");
    format!("Get \"{server}{path}\": dial tcp {address}: connect: connection refused")
}

/// Returns the ClusterConfiguration from the kubeadm-config ConfigMap, or else the initial one.
fn cluster_configuration(ctx: &MachineContext<'_>) -> String {
    let map = get_object(Resource::CONFIGMAPS, "kube-system", "kubeadm-config", ctx);
    let text = map.map(|map| map.at_path(&["data", "ClusterConfiguration"]).text().to_owned());
    text.filter(|text| !text.is_empty()).unwrap_or_else(|| files::configuration(ctx.info))
}

/// Returns the `kubernetesVersion` of a ClusterConfiguration, such as `1.36.2`.
fn configured_version(configuration: &str) -> String {
    let line = configuration.lines().find_map(|line| line.strip_prefix("kubernetesVersion: "));
    line.unwrap_or(VERSION).trim_start_matches('v').to_owned()
}

/// Returns whether the machine has a kube-apiserver manifest.
fn is_master(ctx: &MachineContext<'_>) -> bool {
    ctx.files.entry("/etc/kubernetes/manifests/kube-apiserver.yaml").is_ok()
}

/// Returns those of `PORTS` that are in use.
fn used_ports(ctx: &MachineContext<'_>) -> Vec<&'static str> {
    let all = processes::all(ctx);
    let runs =
        |name: &str| all.iter().any(|process| processes::program_name(&process.command) == name);
    PORTS.iter().filter(|(name, _)| runs(name)).map(|(_, port)| *port).collect()
}

/// Formats a duration in a single unit. Models ShortHumanDuration.
fn short_human_duration(time: Duration) -> String {
    let secs = time.as_secs();
    match secs {
        0..60 => format!("{secs}s"),
        60..3_600 => format!("{}m", secs / 60),
        3_600..86_400 => format!("{}h", secs / 3_600),
        86_400..31_536_000 => format!("{}d", secs / 86_400),
        _ => format!("{}y", secs / 31_536_000),
    }
}
