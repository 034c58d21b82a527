//! `kubeadm init phase`: runs single init phases, for example to regenerate lost or corrupt files.
//!
//! Models cmd/kubeadm/app/cmd/phases/init. Existing certificates and kubeconfigs are kept;
//! manifests and kubelet files are overwritten.

use super::config::offline_warnings;
use super::script::{ADMIN_CONF, Script, shell_quote};
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, kubeadm_version, master, unknown_command,
};
use crate::MANIFESTS;
use crate::MachineInfo;
use crate::kubeadm::{PhaseObjects, master_files};
use crate::tools::Unit;
use orrery_api::{Str, quote};
use orrery_programs::files::Entry;
use orrery_sim::Duration;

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
const FLAGS: [&str; 11] = [
    "apiserver-advertise-address=",
    "cert-dir=",
    "certificate-key=",
    "config=",
    "control-plane-endpoint=",
    "kubeconfig-dir=",
    "kubernetes-version=",
    "node-name=",
    "pod-network-cidr=",
    "service-cidr=",
    "upload-certs",
];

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
struct PhaseRunner<'a, 'b> {
    ctx: &'a MachineContext<'b>,
    files: Vec<(Str, Entry)>,
    effects: Vec<Effect>,
    output: String,
}

/// Runs `kubeadm init phase PHASE [PART]`.
pub fn run(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, String> {
    let parsed = KubeadmArgs::read(args, &FLAGS)?;
    if ctx.info.master_index.is_none() {
        return Err("init phases run only on a master; this machine is a worker".to_owned());
    }
    let local_version = kubeadm_version(ctx);
    let version =
        parsed.value("kubernetes-version").map_or(&*local_version, |it| it.trim_start_matches('v'));
    let info = MachineInfo { version: version.into(), has_joined: true, ..ctx.info.clone() };
    let mut runner = PhaseRunner {
        ctx,
        files: master_files(&info, ctx.now),
        effects: Vec::new(),
        output: String::new(),
    };
    match parsed.positional[..] {
        ["certs", part] => runner.certificates(part)?,
        ["kubeconfig", part] => runner.kubeconfigs(part)?,
        ["control-plane", part] => runner.manifests(part)?,
        ["etcd", "local"] => {
            runner.print(&format!(
                "[etcd] Creating static Pod manifest for local etcd in \"{MANIFESTS}\"\n"
            ));
            runner.put(&format!("{MANIFESTS}/etcd.yaml"));
        }
        ["kubelet-start"] => runner.kubelet(),
        ["upload-certs"] => return Ok(master::upload(&parsed, ctx)),
        ["mark-control-plane"] => return Ok(mark_control_plane(ctx)),
        ["upload-config", part @ ("all" | "kubeadm" | "kubelet")] => {
            return Ok(upload(part, &info));
        }
        ["bootstrap-token"] => {
            let script = Script::default().print(BOOTSTRAP_TOKEN_OUTPUT);
            return Ok(apply(script, PhaseObjects::Discovery, &info)
                .print(CLUSTER_INFO_OUTPUT)
                .finish());
        }
        ["addon", part @ ("all" | "coredns" | "kube-proxy")] => return Ok(addons(part, &info)),
        ["certs" | "kubeconfig" | "control-plane" | "etcd" | "upload-config" | "addon"] => {
            return Err(unknown_command(
                None,
                &format!("kubeadm init phase {}", parsed.positional[0]),
            ));
        }
        ["kubelet-finalize", ..] => {
            return Err("kubeadm init phase kubelet-finalize: this is not simulated".to_owned());
        }
        ref other => return Err(unknown_command(other.first(), "kubeadm init phase")),
    }
    let PhaseRunner { effects, output, .. } = runner;
    let script = match parsed.value("kubernetes-version") {
        Some(_) => Script::default(),
        // Without `--kubernetes-version`, kubeadm first tries to look up the latest version online.
        None => Script::default()
            .sleep(Duration::from_secs(5))
            .eprint(&offline_warnings("stable-1", ctx)),
    };
    Ok(ToolResult { effects, ..script.print(&output).finish() })
}

impl PhaseRunner<'_, '_> {
    fn print(&mut self, text: &str) {
        self.output += text;
    }

    fn has(&self, path: &str) -> bool {
        self.ctx.files.entry(path).is_ok()
    }

    /// Writes the freshly generated file at `path`.
    fn put(&mut self, path: &str) {
        let generated = self.files.iter().find(|(file_path, _)| *file_path == path);
        self.effects
            .extend(generated.map(|(path, entry)| Effect::Put(path.clone(), entry.clone())));
    }

    fn certificates(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.print(&format!("[certs] Using certificateDir folder \"{PKI}\"\n"));
        }
        let chosen = CERTIFICATES.iter().filter(|(name, ..)| part == "all" || part == *name);
        for (name, file, is_authority) in chosen.clone() {
            let (certificate, key) = (format!("{PKI}/{file}.crt"), format!("{PKI}/{file}.key"));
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
            return Err(unknown_command(Some(&part), "kubeadm init phase certs"));
        }
        Ok(())
    }

    /// Returns the line that lists a serving certificate's SANs; empty for other certificates.
    fn names(&self, name: &str, file: &str) -> String {
        let (host, ip) = (self.ctx.hostname, self.ctx.ip);
        let (alt_names, addresses) = match name {
            "apiserver" => (
                format!(
                    "kubernetes kubernetes.default kubernetes.default.svc \
                     kubernetes.default.svc.cluster.local {host}"
                ),
                format!("10.96.0.1 {ip}"),
            ),
            "etcd-server" | "etcd-peer" => {
                (format!("localhost {host}"), format!("{ip} 127.0.0.1 ::1"))
            }
            _ => return String::new(),
        };
        format!(
            "[certs] {file} serving cert is signed for DNS names [{alt_names}] and IPs [{addresses}]\n"
        )
    }

    fn kubeconfigs(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.print("[kubeconfig] Using kubeconfig folder \"/etc/kubernetes\"\n");
        } else if !KUBECONFIGS.contains(&part) {
            return Err(unknown_command(Some(&part), "kubeadm init phase kubeconfig"));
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

    fn manifests(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.print(&format!("[control-plane] Using manifest folder \"{MANIFESTS}\"\n"));
        } else if !COMPONENTS.contains(&part) {
            return Err(unknown_command(Some(&part), "kubeadm init phase control-plane"));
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
        self.effects.extend([Effect::Stop(Unit::Kubelet), Effect::Start(Unit::Kubelet)]);
    }
}

/// Appends a server-side apply of a phase's API objects.
fn apply(script: Script, objects: PhaseObjects, info: &MachineInfo) -> Script {
    script.manifest(ADMIN_CONF, "apply --server-side --force-conflicts", &objects.manifests(info))
}

fn upload(part: &str, info: &MachineInfo) -> ToolResult {
    let mut script = Script::default();
    if part != "kubelet" {
        let announced = script.print(
            "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \
             \"kube-system\" Namespace\n",
        );
        script = apply(announced, PhaseObjects::ClusterConfig, info);
    }
    if part != "kubeadm" {
        let announced = script.print(
            "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the \
             configuration for the kubelets in the cluster\n",
        );
        script = apply(announced, PhaseObjects::KubeletConfig, info);
    }
    script.finish()
}

fn addons(part: &str, info: &MachineInfo) -> ToolResult {
    let mut script = Script::default();
    if part != "kube-proxy" {
        script = apply(script, PhaseObjects::Dns, info)
            .print("[addons] Applied essential addon: CoreDNS\n");
    }
    if part != "coredns" {
        script = apply(script, PhaseObjects::Proxy, info)
            .print("[addons] Applied essential addon: kube-proxy\n");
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
