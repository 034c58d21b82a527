//! The API objects that kubeadm creates: its own and the kubelet's ConfigMaps, cluster-info,
//! bootstrap RBAC and add-ons.
//!
//! Models cmd/kubeadm/app/phases/{uploadconfig,kubelet,bootstraptoken}. As upstream, a bootstrap
//! token is a Secret.

use super::{Authority, kubelet_config, render_template};
use crate::MachineInfo;
use orrery_api::base64;
use orrery_api::bootstrap::{Terms, Token};
use orrery_sim::{Duration, Time};

const CONFIGURATION: &str = include_str!("cluster-configuration.yaml");
const DNS: &str = include_str!("coredns.yaml");
const PROXY: &str = include_str!("kube-proxy.yaml");
/// The group that bootstrap tokens authenticate as.
const BOOTSTRAPPERS: &str = "system:bootstrappers:kubeadm:default-node-token";
/// The default lifetime of a bootstrap token.
const TOKEN_TTL: Duration = Duration::from_secs(24 * 3600);

/// ClusterRoleBindings: binding name, role, subject kind and subject name.
const BINDINGS: [(&str, &str, &str, &str); 6] = [
    ("cluster-admins", "cluster-admin", "Group", "kubeadm:cluster-admins"),
    (
        "apiserver-kubelet-client",
        "system:kubelet-api-admin",
        "User",
        "kube-apiserver-kubelet-client",
    ),
    ("get-nodes", "kubeadm:get-nodes", "Group", BOOTSTRAPPERS),
    ("kubelet-bootstrap", "system:node-bootstrapper", "Group", BOOTSTRAPPERS),
    (
        "node-autoapprove-bootstrap",
        "system:certificates.k8s.io:certificatesigningrequests:nodeclient",
        "Group",
        BOOTSTRAPPERS,
    ),
    (
        "node-autoapprove-certificate-rotation",
        "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient",
        "Group",
        "system:nodes",
    ),
];
/// An RBAC subject: kind and name.
type RbacSubject = (&'static str, &'static str);

/// Roles that grant read access to a ConfigMap: role name, namespace, ConfigMap and subjects.
const READERS: [(&str, &str, &str, &[RbacSubject]); 3] = [
    (
        "kubelet-config",
        "kube-system",
        "kubelet-config",
        &[("Group", "system:nodes"), ("Group", BOOTSTRAPPERS)],
    ),
    (
        "nodes-kubeadm-config",
        "kube-system",
        "kubeadm-config",
        &[("Group", BOOTSTRAPPERS), ("Group", "system:nodes")],
    ),
    (
        "bootstrap-signer-clusterinfo",
        "kube-public",
        "cluster-info",
        &[("User", "system:anonymous")],
    ),
];

/// Returns the default expiry, usages and groups of a token created at `now`.
pub(crate) fn default_token_options(now: Time) -> Terms {
    Terms {
        description: String::new(),
        expires: Some(now + TOKEN_TTL),
        usages: vec!["authentication".to_owned(), "signing".to_owned()],
        groups: vec![BOOTSTRAPPERS.to_owned()],
    }
}

/// Returns the ClusterConfiguration as kubeadm stores it.
pub(crate) fn configuration(info: &MachineInfo) -> String {
    if let Some(installation) = &info.installation {
        return orrery_manifest::to_yaml(&installation.cluster);
    }
    let endpoint = match info.masters.len() {
        0 | 1 => String::new(),
        _ => format!("controlPlaneEndpoint: {}\n", info.server_url.trim_start_matches("https://")),
    };
    render_template(CONFIGURATION, info)
        .replace("$ENDPOINT", &endpoint)
        .replace("$VERSION", &info.version)
}

/// Indents every line by `depth` spaces, for a YAML block scalar.
fn indent(text: &str, depth: usize) -> String {
    text.lines().map(|line| format!("{:depth$}{line}\n", "")).collect()
}

fn subjects(all: &[(&str, &str)]) -> String {
    let one = |(kind, name): &(&str, &str)| {
        format!("- apiGroup: rbac.authorization.k8s.io\n  kind: {kind}\n  name: {name}\n")
    };
    all.iter().map(one).collect()
}

fn binding(kind: &str, meta: &str, role: (&str, &str), grantees: &[(&str, &str)]) -> String {
    format!(
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: {kind}\nmetadata:\n{meta}roleRef:\n  \
         apiGroup: rbac.authorization.k8s.io\n  kind: {}\n  name: {}\nsubjects:\n{}",
        role.0,
        role.1,
        subjects(grantees)
    )
}

/// Returns the cluster's initial bootstrap token.
pub(crate) fn initial_token(info: &MachineInfo) -> Token {
    Token::random(&mut info.rng.split("the first bootstrap token"))
}

/// A set of API objects that one kubeadm phase creates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum PhaseObjects {
    /// CoreDNS and its Service.
    Dns,
    /// The kube-proxy DaemonSet.
    Proxy,
    /// The cluster-info ConfigMap and the bootstrap RBAC rules.
    Discovery,
    /// The kubelet-config ConfigMap.
    KubeletConfig,
    /// The kubeadm-config ConfigMap. It is created last, so its presence implies all the others.
    ClusterConfig,
}

impl PhaseObjects {
    const ALL: [Self; 5] =
        [Self::Dns, Self::Proxy, Self::Discovery, Self::KubeletConfig, Self::ClusterConfig];

    /// Returns the objects as YAML.
    pub(crate) fn manifests(self, master: &MachineInfo) -> String {
        match self {
            Self::Dns => render_template(DNS, master).replace("10.96.0.10", &master.service_ip(10)),
            Self::Proxy => {
                let text = render_template(PROXY, master);
                master.installation.as_ref().map(|it| it.customize_proxy(&text)).unwrap_or(text)
            }
            Self::Discovery => discovery(master),
            Self::KubeletConfig => {
                // Each kubelet gets its CRI socket from a per-node file instead.
                let socket = "unix:///var/run/containerd/containerd.sock";
                let text = kubelet_config(master).replace(socket, "\"\"");
                config_map("kube-system", "kubelet-config", "kubelet", &text)
            }
            Self::ClusterConfig => {
                let text = configuration(master);
                config_map("kube-system", "kubeadm-config", "ClusterConfiguration", &text)
            }
        }
    }
}

/// Returns the manifest of a ConfigMap with one key.
pub(crate) fn config_map(namespace: &str, name: &str, key: &str, text: &str) -> String {
    format!(
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n  namespace: \
         {namespace}\ndata:\n  {key}: |\n{}",
        indent(text, 4)
    )
}

/// Returns the manifests of the cluster-info ConfigMap and kubeadm's RBAC objects.
fn discovery(master: &MachineInfo) -> String {
    let authority = base64::encode(Authority::of_cluster(master).own().as_bytes());
    let kubeconfig = format!(
        "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {authority}\n    \
         server: {}\n  name: \"\"\ncontexts: null\ncurrent-context: \"\"\nkind: Config\nusers: null\n",
        master.server_url
    );
    let mut all = vec![
        config_map("kube-public", "cluster-info", "kubeconfig", &kubeconfig),
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: \
         kubeadm:get-nodes\nrules:\n- apiGroups: [\"\"]\n  resources: [nodes]\n  verbs: [get]\n"
            .to_owned(),
    ];
    for (name, role, kind, grantees) in BINDINGS {
        let meta = format!("  name: kubeadm:{name}\n");
        all.push(binding("ClusterRoleBinding", &meta, ("ClusterRole", role), &[(kind, grantees)]));
    }
    for (name, namespace, config_map_name, grantees) in READERS {
        let meta = format!("  name: kubeadm:{name}\n  namespace: {namespace}\n");
        all.push(format!(
            "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n{meta}rules:\n- \
             apiGroups: [\"\"]\n  resourceNames: [{config_map_name}]\n  resources: [configmaps]\n  verbs: \
             [get]\n"
        ));
        all.push(binding("RoleBinding", &meta, ("Role", &format!("kubeadm:{name}")), grantees));
    }
    all.join("---\n")
}

/// Returns the manifests of all objects that kubeadm creates, including the bootstrap tokens.
pub fn objects(master: &MachineInfo) -> String {
    let standard = [(initial_token(master), default_token_options(master.installed_at))];
    let installation = master.installation.as_deref();
    let tokens = installation.map_or(&standard[..], |it| &it.tokens);
    let tokens = tokens.iter().map(|(token, terms)| token.manifest(terms));
    let is_wanted = |objects: &&PhaseObjects| match objects {
        PhaseObjects::Dns => installation.is_none_or(|it| !it.skips("addon/coredns")),
        PhaseObjects::Proxy => installation.is_none_or(|it| !it.skips("addon/kube-proxy")),
        _ => true,
    };
    let all = PhaseObjects::ALL.iter().filter(is_wanted).map(|phase| phase.manifests(master));
    tokens.chain(all).collect::<Vec<_>>().join("\n---\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest as manifest;

    #[test]
    fn all_manifests_parse() {
        let info = crate::sample_master();
        let (documents, error) = manifest::read(&objects(&info));
        assert_eq!(error, None);
        let names: Vec<String> = documents
            .iter()
            .map(|it| it.value.at_path(&["metadata", "name"]).text().to_owned())
            .collect();
        let has = |name: &str| names.iter().any(|known| known == name);
        assert!(has("cluster-info") && has("coredns") && has("kubeadm:get-nodes"), "{names:?}");
        let last = documents.last().expect("the manifest list is not empty");
        let text = last.value.at_path(&["data", "ClusterConfiguration"]).text();
        assert!(text.contains("kubernetesVersion: v1.36.2\n"), "{text}");
    }
}
