//! `kubeadm init phase`: runs single init phases, for example to regenerate lost or corrupt files.
//!
//! Models cmd/kubeadm/app/cmd/phases/init. Existing certificates and kubeconfigs are kept;
//! manifests and kubelet files are overwritten.

use super::config::offline;
use super::script::{ADMIN, Script, quoted};
use super::{Arguments, Deed, Look, Outcome, master, own_version, unknown};
use crate::About;
use crate::MANIFESTS;
use crate::kubeadm::{Kept, created};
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

const DISCOVERY: &str = "[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC \
    Roles\n[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get \
    nodes\n[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to post CSRs in order \
    for nodes to get long term certificate credentials\n[bootstrap-token] Configured RBAC rules to allow \
    the csrapprover controller automatically approve CSRs from a Node Bootstrap Token\n[bootstrap-token] \
    Configured RBAC rules to allow certificate rotation for all node client certificates in the \
    cluster\n";
const PUBLIC: &str = "[bootstrap-token] Creating the \"cluster-info\" ConfigMap in the \"kube-public\" \
                      namespace\n";

/// The state of a phase that writes files: freshly generated master files, and the effects and
/// output so far.
struct Making<'a, 'b> {
    look: &'a Look<'b>,
    files: Vec<(Str, Entry)>,
    deeds: Vec<Deed>,
    said: String,
}

/// Runs `kubeadm init phase PHASE [PART]`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let given = Arguments::read(args, &FLAGS)?;
    if look.about.master.is_none() {
        return Err("init phases run only on a master; this machine is a worker".to_owned());
    }
    let own = own_version(look);
    let version = given.text("kubernetes-version").map_or(&*own, |it| it.trim_start_matches('v'));
    let about = About { version: version.into(), has_joined: true, ..look.about.clone() };
    let mut making =
        Making { look, files: created(&about, look.now), deeds: Vec::new(), said: String::new() };
    match given.words[..] {
        ["certs", part] => making.certificates(part)?,
        ["kubeconfig", part] => making.kubeconfigs(part)?,
        ["control-plane", part] => making.manifests(part)?,
        ["etcd", "local"] => {
            making.say(&format!(
                "[etcd] Creating static Pod manifest for local etcd in \"{MANIFESTS}\"\n"
            ));
            making.put(&format!("{MANIFESTS}/etcd.yaml"));
        }
        ["kubelet-start"] => making.kubelet(),
        ["upload-certs"] => return Ok(master::upload(&given, look)),
        ["mark-control-plane"] => return Ok(mark(look)),
        ["upload-config", part @ ("all" | "kubeadm" | "kubelet")] => {
            return Ok(upload(part, &about));
        }
        ["bootstrap-token"] => {
            let script = Script::default().say(DISCOVERY);
            return Ok(apply(script, Kept::Discovery, &about).say(PUBLIC).outcome());
        }
        ["addon", part @ ("all" | "coredns" | "kube-proxy")] => return Ok(addons(part, &about)),
        ["certs" | "kubeconfig" | "control-plane" | "etcd" | "upload-config" | "addon"] => {
            return Err(unknown(None, &format!("kubeadm init phase {}", given.words[0])));
        }
        ["kubelet-finalize", ..] => {
            return Err("kubeadm init phase kubelet-finalize: this is not simulated".to_owned());
        }
        ref other => return Err(unknown(other.first(), "kubeadm init phase")),
    }
    let Making { deeds, said, .. } = making;
    let script = match given.text("kubernetes-version") {
        Some(_) => Script::default(),
        // Without `--kubernetes-version`, kubeadm first tries to look up the latest version online.
        None => Script::default().rest(Duration::from_secs(5)).complain(&offline("stable-1", look)),
    };
    Ok(Outcome { deeds, ..script.say(&said).outcome() })
}

impl Making<'_, '_> {
    fn say(&mut self, text: &str) {
        self.said += text;
    }

    fn has(&self, path: &str) -> bool {
        self.look.files.entry(path).is_ok()
    }

    /// Writes the freshly generated file at `path`.
    fn put(&mut self, path: &str) {
        let made = self.files.iter().find(|(known, _)| *known == path);
        self.deeds.extend(made.map(|(path, entry)| Deed::Put(path.clone(), entry.clone())));
    }

    fn certificates(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.say(&format!("[certs] Using certificateDir folder \"{PKI}\"\n"));
        }
        let chosen = CERTIFICATES.iter().filter(|(name, ..)| part == "all" || part == *name);
        for (name, file, is_authority) in chosen.clone() {
            let (certificate, key) = (format!("{PKI}/{file}.crt"), format!("{PKI}/{file}.key"));
            if self.has(&certificate) {
                self.say(&match is_authority {
                    true => format!("[certs] Using existing {file} certificate authority\n"),
                    false => format!("[certs] Using existing {file} certificate and key on disk\n"),
                });
                continue;
            }
            self.say(&format!("[certs] Generating \"{file}\" certificate and key\n"));
            self.say(&self.names(name, file));
            self.put(&certificate);
            self.put(&key);
        }
        if matches!(part, "all" | "sa") {
            if self.has(&format!("{PKI}/sa.key")) {
                self.say("[certs] Using the existing \"sa\" key\n");
            } else {
                self.say("[certs] Generating \"sa\" key and public key\n");
                self.put(&format!("{PKI}/sa.key"));
                self.put(&format!("{PKI}/sa.pub"));
            }
        } else if chosen.count() == 0 {
            return Err(unknown(Some(&part), "kubeadm init phase certs"));
        }
        Ok(())
    }

    /// Returns the line that lists a serving certificate's SANs; empty for other certificates.
    fn names(&self, name: &str, file: &str) -> String {
        let (host, ip) = (self.look.hostname, self.look.ip);
        let (names, addresses) = match name {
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
            "[certs] {file} serving cert is signed for DNS names [{names}] and IPs [{addresses}]\n"
        )
    }

    fn kubeconfigs(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.say("[kubeconfig] Using kubeconfig folder \"/etc/kubernetes\"\n");
        } else if !KUBECONFIGS.contains(&part) {
            return Err(unknown(Some(&part), "kubeadm init phase kubeconfig"));
        }
        for name in KUBECONFIGS.into_iter().filter(|name| part == "all" || part == *name) {
            let path = format!("/etc/kubernetes/{name}.conf");
            if self.has(&path) {
                self.say(&format!(
                    "[kubeconfig] Using existing kubeconfig file: {}\n",
                    quote(&path)
                ));
            } else {
                self.say(&format!("[kubeconfig] Writing \"{name}.conf\" kubeconfig file\n"));
                self.put(&path);
            }
        }
        Ok(())
    }

    fn manifests(&mut self, part: &str) -> Result<(), String> {
        if part == "all" {
            self.say(&format!("[control-plane] Using manifest folder \"{MANIFESTS}\"\n"));
        } else if !COMPONENTS.contains(&part) {
            return Err(unknown(Some(&part), "kubeadm init phase control-plane"));
        }
        for name in COMPONENTS.into_iter().filter(|name| part == "all" || part == *name) {
            self.say(&format!(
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
        self.say(&format!(
            "[kubelet-start] Writing kubelet environment file with flags to file \
             \"{HOME}/kubeadm-flags.env\"\n[kubelet-start] Writing kubelet configuration to file \
             \"{HOME}/instance-config.yaml\"\n[patches] Applied patch of type \
             \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"{HOME}/config.yaml\"\n[kubelet-start] Starting the kubelet\n"
        ));
        self.deeds.extend([Deed::Stop(Unit::Kubelet), Deed::Start(Unit::Kubelet)]);
    }
}

/// Appends a server-side apply of a phase's API objects.
fn apply(script: Script, kept: Kept, about: &About) -> Script {
    script.manifest(ADMIN, "apply --server-side --force-conflicts", &kept.manifests(about))
}

fn upload(part: &str, about: &About) -> Outcome {
    let mut script = Script::default();
    if part != "kubelet" {
        let script_of = script.say(
            "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \
             \"kube-system\" Namespace\n",
        );
        script = apply(script_of, Kept::Configuration, about);
    }
    if part != "kubeadm" {
        let script_of = script.say(
            "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the \
             configuration for the kubelets in the cluster\n",
        );
        script = apply(script_of, Kept::Kubelets, about);
    }
    script.outcome()
}

fn addons(part: &str, about: &About) -> Outcome {
    let mut script = Script::default();
    if part != "kube-proxy" {
        script = apply(script, Kept::Dns, about).say("[addons] Applied essential addon: CoreDNS\n");
    }
    if part != "coredns" {
        script =
            apply(script, Kept::Proxy, about).say("[addons] Applied essential addon: kube-proxy\n");
    }
    script.outcome()
}

/// Labels and taints the Node of a master.
fn mark(look: &Look<'_>) -> Outcome {
    const ROLE: &str = "node-role.kubernetes.io/control-plane";
    const BALANCERS: &str = "node.kubernetes.io/exclude-from-external-load-balancers";
    let node = look.hostname;
    let change = |verb: &str, what: &str| {
        format!(
            "kubectl --kubeconfig={ADMIN} {verb} node {} {what} --overwrite >/dev/null || exit 1",
            quoted(node)
        )
    };
    Script::default()
        .say(&format!(
            "[mark-control-plane] Marking the node {node} as control-plane by adding the labels: \
             [{ROLE} {BALANCERS}]\n"
        ))
        .run(&change("label", &format!("{ROLE}= {BALANCERS}=")))
        .say(&format!(
            "[mark-control-plane] Marking the node {node} as control-plane by adding the taints \
             [{ROLE}:NoSchedule]\n"
        ))
        .run(&change("taint", &format!("{ROLE}:NoSchedule")))
        .outcome()
}
