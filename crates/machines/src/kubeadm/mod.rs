//! The files that kubeadm writes on a machine.
//!
//! Models cmd/kubeadm/app/phases (certs, kubeconfig, controlplane, etcd, kubelet): the templates in
//! this directory, rendered with a machine's names and addresses, and the cluster's certificates.

mod objects;

use std::net::Ipv4Addr;

use super::certificate::{Certificate, Name, Usage, key, public_key};
use super::{About, Disk, VERSION};
use orrery_api::{Str, base64};
use orrery_programs::files::{Entry, Kind};
use orrery_sim::{Duration, Time};

pub use objects::{Kept, config_map, configuration, first_token, objects, usual_terms};

/// The static pod directory.
pub const MANIFESTS: &str = "/etc/kubernetes/manifests";
const TEMPLATES: [(&str, &str); 4] = [
    ("etcd", include_str!("etcd.yaml")),
    ("kube-apiserver", include_str!("kube-apiserver.yaml")),
    ("kube-controller-manager", include_str!("kube-controller-manager.yaml")),
    ("kube-scheduler", include_str!("kube-scheduler.yaml")),
];
const KUBELET_CONFIG: &str = include_str!("kubelet-config.yaml");
const PKI: &str = "/etc/kubernetes/pki";

/// The image tags of etcd, CoreDNS and pause for each Kubernetes minor version.
const COMPANIONS: [(&str, [&str; 3]); 3] = [
    ("1.36", ["3.6.8-0", "v1.14.2", "3.10.2"]),
    ("1.35", ["3.6.6-0", "v1.13.1", "3.10.1"]),
    ("1.34", ["3.6.5-0", "v1.12.1", "3.10.1"]),
];

/// Returns the image tags of etcd, CoreDNS and pause for a Kubernetes version.
pub fn companions(version: &str) -> [&'static str; 3] {
    let is_of = |minor: &str| {
        version.strip_prefix(minor).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let known = COMPANIONS.iter().find(|(minor, _)| is_of(minor));
    known.unwrap_or(&COMPANIONS[0]).1
}

/// Returns the images that kubeadm pre-pulls on a master.
pub fn images(version: &str, repository: &str) -> Vec<String> {
    let [etcd, dns, pause] = companions(version);
    let own = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];
    let own = own.map(|name| format!("{repository}/{name}:v{version}"));
    let dns = match repository {
        "registry.k8s.io" => format!("{repository}/coredns/coredns:{dns}"),
        _ => format!("{repository}/coredns:{dns}"),
    };
    let others = [dns, format!("{repository}/pause:{pause}"), format!("{repository}/etcd:{etcd}")];
    own.into_iter().chain(others).collect()
}

/// Renders a manifest template with the cluster's API server URL and versions.
pub fn filled(template: &str, about: &About) -> String {
    let text = template.replace("$SERVER", &about.server);
    at_version(&text, VERSION, &about.version)
}

/// Rewrites a manifest's image tags from one Kubernetes version to another.
pub fn at_version(manifest: &str, from: &str, to: &str) -> String {
    let text = manifest.replace(&format!(":v{from}"), &format!(":v{to}"));
    let tags = companions(from).into_iter().zip(companions(to));
    let other = |text: String, (from, to): (&str, &str)| {
        text.replace(&format!(":{from}\n"), &format!(":{to}\n"))
    };
    tags.fold(text, other)
}

/// Returns a master's static pod manifests, by pod name.
pub fn manifests(about: &About) -> Vec<(&'static str, String)> {
    // Each master's `--initial-cluster` lists itself and the masters that joined before it.
    let known = about.master.map_or(0, |at| at + 1);
    let member = |(name, ip): &(Str, Str)| format!("{name}=https://{ip}:2380");
    let members: Vec<String> = about.masters.iter().take(known).map(member).collect();
    let joins = if known > 1 { "\n    - --initial-cluster-state=existing" } else { "" };
    let values = [
        ("$NAME", about.name.to_string()),
        ("$IP", about.ip.to_string()),
        ("$MEMBERS", members.join(",") + joins),
    ];
    let fill = |text: String, (name, value): &(&str, String)| text.replace(name, value);
    let whole = |template: &str| values.iter().fold(filled(template, about), fill);
    TEMPLATES.iter().map(|(name, template)| (*name, whole(template))).collect()
}

/// Writes the files of `kubeadm init` or `kubeadm join`.
pub fn install(about: &About, disk: &mut Disk) {
    if !about.has_joined {
        // The kubelet package creates this directory.
        return disk.folder(MANIFESTS, 0o755);
    }
    if !about.is_by_hand() {
        kubelet(about, disk);
    }
    let authority = Authority::of_cluster(about);
    disk.text(&format!("{PKI}/ca.crt"), 0o644, authority.own());
    if about.master.is_none() {
        return disk.folder(MANIFESTS, 0o755);
    }
    if about.is_by_hand() {
        super::systemd::install(about, disk);
    } else {
        disk.folder(MANIFESTS, 0o755);
        for (name, text) in manifests(about) {
            disk.text(&format!("{MANIFESTS}/{name}.yaml"), 0o600, text);
        }
    }
    certificates(about, &authority, disk);
    let users = [
        ("admin", Name::of("kubeadm:cluster-admins", "kubernetes-admin")),
        ("super-admin", Name::of("system:masters", "kubernetes-super-admin")),
        ("controller-manager", Name::new("system:kube-controller-manager")),
        ("scheduler", Name::new("system:kube-scheduler")),
    ];
    for (file, user) in users {
        let certificate = Certificate { subject: user, ..authority.client(disk.now) };
        let text = with_certificate(about, file, certificate);
        if file == "admin" {
            disk.text("/root/.kube/config", 0o600, text.clone());
        }
        disk.text(&format!("/etc/kubernetes/{file}.conf"), 0o600, text);
    }
}

/// Returns a kubeconfig with an embedded client certificate and the key seeded by `label`.
fn with_certificate(about: &About, label: &str, certificate: Certificate) -> String {
    let (authority, user) = (Authority::of_cluster(about), certificate.subject.common.clone());
    let data = |text: String| base64::encode(text.as_bytes());
    let shown = format!(
        "    client-certificate-data: {}\n    client-key-data: {}\n",
        data(authority.signed(label, certificate)),
        data(key(&about.luck, label))
    );
    kubeconfig(about, &authority, &user, &shown)
}

/// Returns a kubeconfig for an additional user, with a certificate valid from `now` for `validity`.
pub fn of_user(about: &About, (user, group): (&str, &str), now: Time, life: Duration) -> String {
    let client = Authority::of_cluster(about).client(now);
    let (subject, not_after) = (Name::of(group, user), now + life);
    with_certificate(about, user, Certificate { subject, not_after, ..client })
}

/// Returns a kubeconfig for an additional user who authenticates with a token.
pub fn with_token(about: &About, user: &str, token: &str) -> String {
    kubeconfig(about, &Authority::of_cluster(about), user, &format!("    token: {token}\n"))
}

/// Returns the files that kubeadm writes at `now` when it sets up a master.
pub fn created(about: &About, now: Time) -> Vec<(Str, Entry)> {
    let mut disk = Disk::new(now);
    install(about, &mut disk);
    super::system::store(&mut disk);
    // The user has to copy admin.conf to /root/.kube/config.
    disk.into_entries().into_iter().filter(|(path, _)| !path.starts_with("/root")).collect()
}

/// Returns the files that `kubeadm join` and the kubelet write at `now`.
pub fn joined(about: &About, now: Time) -> Vec<(Str, Entry)> {
    let (mut disk, authority) = (Disk::new(now), Authority::of_cluster(about));
    disk.text(&format!("{PKI}/ca.crt"), 0o644, authority.own());
    kubelet(&About { has_joined: true, ..about.clone() }, &mut disk);
    disk.into_entries()
}

/// Returns the KubeletConfiguration that kubeadm writes.
pub fn kubelet_config() -> &'static str {
    KUBELET_CONFIG
}

/// Returns the KubeletConfiguration with the machine's CRI socket.
pub fn kubelet_config_of(about: &About) -> String {
    KUBELET_CONFIG.replace(super::Engine::Containerd.socket(), about.runtime.socket())
}

fn kubeconfig(about: &About, authority: &Authority<'_>, user: &str, shown: &str) -> String {
    let data = base64::encode(authority.own().as_bytes());
    let server = &about.server;
    format!(
        "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {data}\n    server: \
         {server}\n  name: kubernetes\ncontexts:\n- context:\n    cluster: kubernetes\n    user: \
         {user}\n  name: {user}@kubernetes\ncurrent-context: {user}@kubernetes\nkind: Config\n\
         users:\n- name: {user}\n  user:\n{shown}"
    )
}

/// Writes the kubelet's configuration, certificates and state files.
fn kubelet(about: &About, disk: &mut Disk) {
    const HOME: &str = "/var/lib/kubelet";
    const CURRENT: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    disk.text(&format!("{HOME}/config.yaml"), 0o644, kubelet_config_of(about));
    let flags = if about.is_rented { "--cloud-provider=external" } else { "" };
    let flags = format!("KUBELET_KUBEADM_ARGS=\"{flags}\"\n");
    disk.text(&format!("{HOME}/kubeadm-flags.env"), 0o644, flags);
    let socket = format!("containerRuntimeEndpoint: \"unix:///var{}\"\n", about.runtime.socket());
    disk.text(&format!("{HOME}/instance-config.yaml"), 0o644, socket);
    let authority = Authority::of_cluster(about);
    let user = format!("system:node:{}", about.name);
    let shown = format!("    client-certificate: {CURRENT}\n    client-key: {CURRENT}\n");
    let text = kubeconfig(about, &authority, &user, &shown);
    disk.text("/etc/kubernetes/kubelet.conf", 0o600, text);
    let label = format!("kubelet of {}", about.name);
    let (issuer, now) = (Name::new("kubernetes"), disk.now);
    let client = Certificate::new(Name::of("system:nodes", user), issuer, Usage::Client, now);
    let time = orrery_api::Timestamp::at(now).to_string();
    let file = format!(
        "{HOME}/pki/kubelet-client-{}.pem",
        time.trim_end_matches('Z').replace(['T', ':'], "-")
    );
    disk.text(&file, 0o600, authority.signed(&label, client) + &key(&about.luck, &label));
    disk.put(CURRENT, Entry { kind: Kind::Link(file.into()), ..Entry::folder() }.with_mode(0o777));
    let seconds = now.as_secs();
    let own = Name::new(format!("{}-ca@{seconds}", about.name));
    let server = Certificate {
        names: vec![about.name.to_string()],
        ..Certificate::new(Name::new(format!("{}@{seconds}", about.name)), own, Usage::Server, now)
    };
    let label = format!("server of {}", about.name);
    disk.text(&format!("{HOME}/pki/kubelet.crt"), 0o644, server.to_pem(&about.luck, &label));
    disk.text(&format!("{HOME}/pki/kubelet.key"), 0o600, key(&about.luck, &label));
    // These are the kubelet's checkpoint files.
    let states = [
        ("allocated_pods_state", "{\"Data\":\"{\\\"entries\\\":{}}\",\"Checksum\":1177203902}"),
        (
            "cpu_manager_state",
            "{\"policyName\":\"none\",\"defaultCpuSet\":\"\",\"checksum\":1353318690}",
        ),
        (
            "memory_manager_state",
            "{\"policyName\":\"None\",\"machineState\":{},\"checksum\":4047769742}",
        ),
    ];
    states.iter().for_each(|(name, text)| disk.text(&format!("{HOME}/{name}"), 0o600, *text));
    let folders = [
        ("checkpoints", 0o700),
        ("device-plugins", 0o755),
        ("image_manager", 0o700),
        ("plugins", 0o750),
        ("plugins_registry", 0o750),
        ("pod-resources", 0o750),
        ("pods", 0o750),
    ];
    folders.iter().for_each(|(name, mode)| disk.folder(&format!("{HOME}/{name}"), *mode));
}

/// Writes the control plane's certificates and keys.
fn certificates(about: &About, kubernetes: &Authority<'_>, disk: &mut Disk) {
    let now = disk.now;
    let etcd = Authority { about, name: "etcd-ca", file: "etcd/ca" };
    let proxy = Authority { about, name: "front-proxy-ca", file: "front-proxy-ca" };
    let ip = |text: &str| text.parse::<Ipv4Addr>().map(|ip| ip.octets()).unwrap_or_default();
    let named = |names: &[&str], addresses: &[[u8; 4]], usage| Certificate {
        usage,
        names: names.iter().map(|name| (*name).to_owned()).collect(),
        addresses: addresses.to_vec(),
        ..kubernetes.client(now)
    };
    let own = ip(&about.ip);
    let (short, whole) = ("kubernetes.default.svc", "kubernetes.default.svc.cluster.local");
    let server = ["kubernetes", "kubernetes.default", short, whole, &about.name];
    let mut addresses = vec![[10, 96, 0, 1], own];
    let balancer = ip(about.server.trim_start_matches("https://").trim_end_matches(":6443"));
    addresses.extend((balancer != own).then_some(balancer));
    let server = named(&server, &addresses, Usage::Server);
    let peer = named(&["localhost", &about.name], &[own, [127, 0, 0, 1]], Usage::Peer);
    let client = kubernetes.client(now);
    let host: &str = &about.name;
    let all = [
        (kubernetes, "apiserver", "kube-apiserver", server),
        (kubernetes, "apiserver-kubelet-client", "kube-apiserver-kubelet-client", client.clone()),
        (&etcd, "apiserver-etcd-client", "kube-apiserver-etcd-client", client.clone()),
        (&etcd, "etcd/healthcheck-client", "kube-etcd-healthcheck-client", client.clone()),
        (&etcd, "etcd/peer", host, peer.clone()),
        (&etcd, "etcd/server", host, peer),
        (&proxy, "front-proxy-client", "front-proxy-client", client),
    ];
    for (authority, file, common, certificate) in all {
        let label = format!("{file} of {host}");
        let text =
            authority.signed(&label, Certificate { subject: Name::new(common), ..certificate });
        disk.text(&format!("{PKI}/{file}.crt"), 0o644, text);
        disk.text(&format!("{PKI}/{file}.key"), 0o600, key(&about.luck, &label));
    }
    for authority in [kubernetes, &etcd, &proxy] {
        disk.text(&format!("{PKI}/{}.crt", authority.file), 0o644, authority.own());
        disk.text(
            &format!("{PKI}/{}.key", authority.file),
            0o600,
            key(&about.luck, authority.file),
        );
    }
    disk.text(&format!("{PKI}/sa.key"), 0o600, key(&about.luck, "sa"));
    disk.text(&format!("{PKI}/sa.pub"), 0o600, public_key(&about.luck, "sa"));
}

/// A certificate authority.
pub struct Authority<'a> {
    about: &'a About,
    name: &'a str,
    /// The base name of the CA's certificate and key, relative to the PKI directory.
    file: &'a str,
}

impl<'a> Authority<'a> {
    /// Returns the cluster CA, which the API server and all its clients trust.
    pub fn of_cluster(about: &'a About) -> Self {
        Self { about, name: "kubernetes", file: "ca" }
    }

    /// Returns the CA's self-signed certificate as PEM.
    pub fn own(&self) -> String {
        let name = Name::new(self.name);
        let now = self.about.installed;
        let own = Certificate {
            names: vec![self.name.to_owned()],
            ..Certificate::new(name.clone(), name, Usage::Authority, now)
        };
        own.to_pem(&self.about.luck, self.file)
    }

    /// Returns a client certificate issued at `now`, with an empty subject.
    fn client(&self, now: Time) -> Certificate {
        Certificate::new(Name::default(), Name::new(self.name), Usage::Client, now)
    }

    /// Signs a certificate for the key seeded by `label`, and returns it as PEM.
    fn signed(&self, label: &str, certificate: Certificate) -> String {
        let issuer = Name::new(self.name);
        Certificate { issuer, ..certificate }.to_pem(&self.about.luck, label)
    }
}
