//! `kubeadm init phase`: runs single init phases, for example to regenerate lost or corrupt files.
//!
//! Models cmd/kubeadm/app/cmd/phases/init. Existing certificates and kubeconfigs are kept;
//! manifests and kubelet files are overwritten.

use super::config::offline_warnings;
use super::script::{ADMIN_CONF, Script, shell_quote};
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, master, not_simulated, settings,
    unknown_command,
};
use crate::kubeadm::{PhaseObjects, master_files};
use crate::tools::Unit;
use crate::{Authority, MANIFESTS, MachineInfo};
use orrery_api::{Str, quote};
use orrery_sim::{Duration, Printout, declined};
use orrery_userland::files::{Entry, FileKind};

const PKI: &str = "/etc/kubernetes/pki";
/// The certificates in generation order: phase name, file base name, and whether it is a CA.
const CERTIFICATES: [(&str, &str, bool); 10] = [
    ("ca", "ca", true),
    ("apiserver", "apiserver", false),
    ("apiserver-kubelet-client", "apiserver-kubelet-client", false),
    ("front-proxy-ca", "front-proxy-ca", true),
    ("front-proxy-client", "front-proxy-client", false),
    ("etcd-ca", "etcd/ca", true),
    ("etcd-server", "etcd/server", false),
    ("etcd-peer", "etcd/peer", false),
    ("etcd-healthcheck-client", "etcd/healthcheck-client", false),
    ("apiserver-etcd-client", "apiserver-etcd-client", false),
];
const KUBECONFIGS: [&str; 5] =
    ["admin", "super-admin", "kubelet", "controller-manager", "scheduler"];
const COMPONENTS: [&str; 3] = ["apiserver", "controller-manager", "scheduler"];

const BOOTSTRAP_TOKEN_OUTPUT: &str = "[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC \
    Roles\n[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get \
    nodes\n[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to post CSRs in order \
    for nodes to get long term certificate credentials\n[bootstrap-token] Configured RBAC rules to allow \
    the csrapprover controller automatically approve CSRs from a Node Bootstrap Token\n[bootstrap-token] \
    Configured RBAC rules to allow certificate rotation for all node client certificates in the \
    cluster\n";
const CLUSTER_INFO_OUTPUT: &str = "[bootstrap-token] Creating the \"cluster-info\" ConfigMap in the \"kube-public\" \
                      namespace\n";

/// The state of a phase that writes files: freshly generated master files, and the effects and
/// output so far.
pub(super) struct PhaseRunner<'a, 'b> {
    ctx: &'a MachineContext<'b>,
    info: &'a MachineInfo,
    /// The directory that a dry run writes to instead.
    dry_run_dir: Option<String>,
    /// Whether existing certificates and kubeconfigs are kept.
    pub keeps_existing: bool,
    files: Vec<(Str, Entry)>,
    effects: Vec<Effect>,
    output: String,
}

/// Runs `kubeadm init phase PHASE [PART]`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    if ctx.info.master_index.is_none() {
        return Err(declined!("init phases are simulated only on a master"));
    }
    let info = &settings::of_arguments(parsed, ctx.rng.clone(), ctx)?;
    let mut runner = PhaseRunner::new(info, parsed, ctx);
    match *words {
        ["certs", part] => runner.certificates(part)?,
        ["kubeconfig", part] => runner.kubeconfigs(part)?,
        ["control-plane", part] => runner.manifests(part)?,
        ["etcd", "local"] => runner.etcd(),
        ["kubelet-start"] => runner.kubelet(),
        ["upload-certs"] => return Ok(master::upload(parsed, ctx)),
        ["mark-control-plane"] if !parsed.has("dry-run") => return Ok(mark_control_plane(ctx)),
        ["upload-config", part @ ("all" | "kubeadm" | "kubelet")] => {
            return Ok(upload(part, parsed, info));
        }
        ["bootstrap-token"] => return Ok(bootstrap_token(parsed, info)),
        ["addon", part @ ("all" | "coredns" | "kube-proxy")] => {
            return Ok(addons(part, parsed, info));
        }
        [
            name @ ("certs" | "kubeconfig" | "control-plane" | "etcd" | "upload-config" | "addon"),
        ] => {
            return Err(unknown_command(None, &format!("kubeadm init phase {name}")).into());
        }
        [
            "kubelet-finalize" | "mark-control-plane" | "show-join-command" | "wait-control-plane",
            ..,
        ] => {
            return Err(not_simulated(parsed));
        }
        ref other => return Err(unknown_command(other.first(), "kubeadm init phase").into()),
    }
    Ok(runner.finish(match parsed.value("kubernetes-version") {
        Some(_) => Script::default(),
        // Without `--kubernetes-version`, kubeadm first tries to look up the latest version online.
        None => Script::default()
            .sleep(Duration::from_secs(5))
            .eprint(offline_warnings("stable-1", ctx)),
    }))
}

/// Returns the line that lists the names in the API server's certificate.
pub(super) fn server_names(info: &MachineInfo) -> String {
    let server = Authority::of_cluster(info).for_apiserver(info.installed_at);
    let addresses = server.addresses.iter().map(|it| std::net::Ipv4Addr::from(*it).to_string());
    format!(
        "[certs] apiserver serving cert is signed for DNS names [{}] and IPs [{}]\n",
        server.names.join(" "),
        addresses.collect::<Vec<_>>().join(" ")
    )
}

impl<'a, 'b> PhaseRunner<'a, 'b> {
    pub(super) fn new(
        info: &'a MachineInfo,
        parsed: &KubeadmArgs<'_>,
        ctx: &'a MachineContext<'b>,
    ) -> Self {
        let number = ctx.now.as_micros() % 1_000_000_000;
        let dir = format!("/etc/kubernetes/tmp/kubeadm-init-dryrun{number}");
        Self {
            ctx,
            info,
            dry_run_dir: parsed.has("dry-run").then_some(dir),
            keeps_existing: !parsed.has("dry-run"),
            files: master_files(info, ctx.now),
            effects: Vec::new(),
            output: String::new(),
        }
    }

    /// Runs all phases that write files.
    pub(super) fn write_all(mut self) -> Result<Self, Printout> {
        // The kubelet and etcd would write these themselves.
        let state = self.files.iter().filter(|(path, _)| path.starts_with("/var/"));
        let state = state.filter(|_| self.dry_run_dir.is_none());
        self.effects.extend(state.map(|(path, entry)| Effect::Put(path.clone(), entry.clone())));
        self.certificates("all")?;
        self.kubeconfigs("all")?;
        self.etcd();
        self.manifests("all")?;
        self.kubelet();
        Ok(self)
    }

    /// Returns the effects, and `script` with the output appended.
    pub(super) fn finish(mut self, script: Script) -> ToolResult {
        if let Some(dir) = &self.dry_run_dir {
            self.output += &format!(
                "[dryrun] Please examine the \"{dir}\" directory for details about what would be \
                 written\n"
            );
        }
        ToolResult { effects: self.effects, ..script.print(&self.output).finish() }
    }

    fn print(&mut self, text: &str) {
        self.output += text;
    }

    fn has(&self, path: &str) -> bool {
        self.keeps_existing && self.ctx.files.entry(path).is_ok()
    }

    /// Writes the freshly generated file at `path`.
    fn put(&mut self, path: &str) {
        let Some((_, entry)) = self.files.iter().find(|(it, _)| *it == path) else { return };
        let mut target = path.to_owned();
        if let Some(dir) = &self.dry_run_dir {
            let name = path.strip_prefix(PKI).or_else(|| path.rfind('/').map(|at| &path[at..]));
            target = format!("{dir}{}", name.unwrap_or_default());
            if let (FileKind::Text(text), true) = (&entry.kind, path.ends_with(".yaml")) {
                self.output +=
                    &format!("[dryrun] Would write file \"{path}\" with content:\n{text}");
            }
        }
        self.effects.push(Effect::Put(target.into(), entry.clone()));
    }

    fn etcd(&mut self) {
        self.print(&format!(
            "[etcd] Creating static Pod manifest for local etcd in \"{MANIFESTS}\"\n"
        ));
        self.put(&format!("{MANIFESTS}/etcd.yaml"));
    }

    fn certificates(&mut self, part: &str) -> Result<(), Printout> {
        if part == "all" {
            self.print(&format!("[certs] Using certificateDir folder \"{PKI}\"\n"));
        }
        let chosen = CERTIFICATES.iter().filter(|(name, ..)| part == "all" || part == *name);
        for (name, file, is_authority) in chosen.clone() {
            let certificate = format!("{PKI}/{file}.crt");
            let key = format!("{PKI}/{file}.key");
            if self.has(&certificate) {
                self.print(&match is_authority {
                    true => format!("[certs] Using existing {file} certificate authority\n"),
                    false => format!("[certs] Using existing {file} certificate and key on disk\n"),
                });
                continue;
            }
            self.print(&format!("[certs] Generating \"{file}\" certificate and key\n"));
            self.print(&self.names(name, file));
            self.put(&certificate);
            self.put(&key);
        }
        if matches!(part, "all" | "sa") {
            if self.has(&format!("{PKI}/sa.key")) {
                self.print("[certs] Using the existing \"sa\" key\n");
            } else {
                self.print("[certs] Generating \"sa\" key and public key\n");
                self.put(&format!("{PKI}/sa.key"));
                self.put(&format!("{PKI}/sa.pub"));
            }
        } else if chosen.count() == 0 {
            return Err(unknown_command(Some(&part), "kubeadm init phase certs").into());
        }
        Ok(())
    }

    /// Returns the line that lists a serving certificate's SANs; empty for other certificates.
    fn names(&self, name: &str, file: &str) -> String {
        let host = self.ctx.hostname;
        let ip = &self.info.ip;
        match name {
            "apiserver" => server_names(self.info),
            "etcd-server" | "etcd-peer" => format!(
                "[certs] {file} serving cert is signed for DNS names [localhost {host}] and IPs \
                 [{ip} 127.0.0.1 ::1]\n"
            ),
            _ => String::new(),
        }
    }

    fn kubeconfigs(&mut self, part: &str) -> Result<(), Printout> {
        if part == "all" {
            self.print("[kubeconfig] Using kubeconfig folder \"/etc/kubernetes\"\n");
        } else if !KUBECONFIGS.contains(&part) {
            return Err(unknown_command(Some(&part), "kubeadm init phase kubeconfig").into());
        }
        for name in KUBECONFIGS.into_iter().filter(|name| part == "all" || part == *name) {
            let path = format!("/etc/kubernetes/{name}.conf");
            if self.has(&path) {
                self.print(&format!(
                    "[kubeconfig] Using existing kubeconfig file: {}\n",
                    quote(&path)
                ));
            } else {
                self.print(&format!("[kubeconfig] Writing \"{name}.conf\" kubeconfig file\n"));
                self.put(&path);
            }
        }
        Ok(())
    }

    fn manifests(&mut self, part: &str) -> Result<(), Printout> {
        if part == "all" {
            self.print(&format!("[control-plane] Using manifest folder \"{MANIFESTS}\"\n"));
        } else if !COMPONENTS.contains(&part) {
            return Err(unknown_command(Some(&part), "kubeadm init phase control-plane").into());
        }
        for name in COMPONENTS.into_iter().filter(|name| part == "all" || part == *name) {
            self.print(&format!(
                "[control-plane] Creating static Pod manifest for \"kube-{name}\"\n"
            ));
            self.put(&format!("{MANIFESTS}/kube-{name}.yaml"));
        }
        Ok(())
    }

    fn kubelet(&mut self) {
        const HOME: &str = "/var/lib/kubelet";
        for name in ["kubeadm-flags.env", "instance-config.yaml", "config.yaml"] {
            self.put(&format!("{HOME}/{name}"));
        }
        self.print(&format!(
            "[kubelet-start] Writing kubelet environment file with flags to file \
             \"{HOME}/kubeadm-flags.env\"\n[kubelet-start] Writing kubelet configuration to file \
             \"{HOME}/instance-config.yaml\"\n[patches] Applied patch of type \
             \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"{HOME}/config.yaml\"\n[kubelet-start] Starting the kubelet\n"
        ));
        if self.dry_run_dir.is_none() {
            self.effects.extend([Effect::Stop(Unit::Kubelet), Effect::Start(Unit::Kubelet)]);
        }
    }
}

/// Appends a server-side apply of API objects, or only prints them.
fn apply(script: Script, manifests: &str, parsed: &KubeadmArgs<'_>) -> Script {
    match (parsed.has("print-manifest"), parsed.has("dry-run")) {
        (true, _) => script.print(&format!("---\n{manifests}")),
        (_, true) => script.print(&format!("[dryrun] Attached object:\n{manifests}")),
        _ => script.manifest(ADMIN_CONF, "apply --server-side --force-conflicts", manifests),
    }
}

fn bootstrap_token(parsed: &KubeadmArgs<'_>, info: &MachineInfo) -> ToolResult {
    let mut script = Script::default();
    for (token, terms) in info.installation.iter().flat_map(|it| &it.tokens) {
        if !parsed.has("skip-token-print") {
            script = script.print(&format!("[bootstrap-token] Using token: {token}\n"));
        }
        script = apply(script, &token.manifest(terms), parsed);
    }
    let script = script.print(BOOTSTRAP_TOKEN_OUTPUT);
    apply(script, &PhaseObjects::Discovery.manifests(info), parsed)
        .print(CLUSTER_INFO_OUTPUT)
        .finish()
}

fn upload(part: &str, parsed: &KubeadmArgs<'_>, info: &MachineInfo) -> ToolResult {
    let mut script = Script::default();
    if part != "kubelet" {
        let announced = script.print(
            "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \
             \"kube-system\" Namespace\n",
        );
        script = apply(announced, &PhaseObjects::ClusterConfig.manifests(info), parsed);
    }
    if part != "kubeadm" {
        let announced = script.print(
            "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the \
             configuration for the kubelets in the cluster\n",
        );
        script = apply(announced, &PhaseObjects::KubeletConfig.manifests(info), parsed);
    }
    script.finish()
}

fn addons(part: &str, parsed: &KubeadmArgs<'_>, info: &MachineInfo) -> ToolResult {
    let mut script = Script::default();
    for (name, objects) in [("CoreDNS", PhaseObjects::Dns), ("kube-proxy", PhaseObjects::Proxy)] {
        if part == "all" || part.eq_ignore_ascii_case(name) {
            script = apply(script, &objects.manifests(info), parsed);
            if !parsed.has("print-manifest") {
                script = script.print(&format!("[addons] Applied essential addon: {name}\n"));
            }
        }
    }
    script.finish()
}

/// Labels and taints the Node of a master.
fn mark_control_plane(ctx: &MachineContext<'_>) -> ToolResult {
    const ROLE: &str = "node-role.kubernetes.io/control-plane";
    const BALANCERS: &str = "node.kubernetes.io/exclude-from-external-load-balancers";
    let node = ctx.hostname;
    let change = |verb: &str, spec: &str| {
        format!(
            "kubectl --kubeconfig={ADMIN_CONF} {verb} node {} {spec} --overwrite >/dev/null || exit 1",
            shell_quote(node)
        )
    };
    Script::default()
        .print(&format!(
            "[mark-control-plane] Marking the node {node} as control-plane by adding the labels: \
             [{ROLE} {BALANCERS}]\n"
        ))
        .run(&change("label", &format!("{ROLE}= {BALANCERS}=")))
        .print(&format!(
            "[mark-control-plane] Marking the node {node} as control-plane by adding the taints \
             [{ROLE}:NoSchedule]\n"
        ))
        .run(&change("taint", &format!("{ROLE}:NoSchedule")))
        .finish()
}
