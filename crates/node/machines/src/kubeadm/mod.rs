//! The files that kubeadm writes on a machine.
//!
//! Models cmd/kubeadm/app/phases (certs, kubeconfig, controlplane, etcd, kubelet): the templates in
//! this directory, rendered with a machine's names and addresses, and the cluster's certificates.

mod installation;
mod objects;

use std::net::Ipv4Addr;

use super::certificate::{
    CertUsage, Certificate, DistinguishedName, private_key_pem, public_key_pem,
};
use super::{DiskBuilder, MachineInfo, VERSION};
use orrery_api::{Str, Value, base64};
use orrery_sim::{Duration, SharedSort, Time};
use orrery_userland::files::{Entry, FileKind};

pub use installation::Installation;
pub(crate) use installation::{REPOSITORY, document, merged, parse_cidr};
pub use objects::objects;
pub(crate) use objects::{
    PhaseObjects, config_map, configuration, default_token_options, initial_token,
};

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
const DEPENDENCY_TAGS: [(&str, [&str; 3]); 3] = [
    ("1.36", ["3.6.8-0", "v1.14.2", "3.10.2"]),
    ("1.35", ["3.6.6-0", "v1.13.1", "3.10.1"]),
    ("1.34", ["3.6.5-0", "v1.12.1", "3.10.1"]),
];

/// Returns the image tags of etcd, CoreDNS and pause for a Kubernetes version.
pub(crate) fn dependency_tags(version: &str) -> [&'static str; 3] {
    let matches_minor = |minor: &str| {
        version.strip_prefix(minor).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let entry = DEPENDENCY_TAGS.iter().find(|(minor, _)| matches_minor(minor));
    entry.unwrap_or(&DEPENDENCY_TAGS[0]).1
}

/// Returns the images that kubeadm pre-pulls on a master.
pub fn images(version: &str, repository: &str) -> Vec<String> {
    let [etcd, dns, pause] = dependency_tags(version);
    let core = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];
    let core = core.map(|name| format!("{repository}/{name}:v{version}"));
    let dns = match repository {
        REPOSITORY => format!("{repository}/coredns/coredns:{dns}"),
        _ => format!("{repository}/coredns:{dns}"),
    };
    let others = [dns, format!("{repository}/pause:{pause}"), format!("{repository}/etcd:{etcd}")];
    core.into_iter().chain(others).collect()
}

/// Renders a manifest template with the cluster's API server URL and versions.
pub(crate) fn render_template(template: &str, info: &MachineInfo) -> String {
    let mut text = template.replace("$SERVER", &info.server_url);
    let repository = info.setting("imageRepository", REPOSITORY);
    if repository != REPOSITORY {
        text = text.replace("/coredns/coredns:", "/coredns:").replace(REPOSITORY, repository);
    }
    retag_images(&text, VERSION, &info.version)
}

/// Rewrites a manifest's image tags from one Kubernetes version to another.
pub(crate) fn retag_images(manifest: &str, from: &str, to: &str) -> String {
    let text = manifest.replace(&format!(":v{from}"), &format!(":v{to}"));
    let tags = dependency_tags(from).into_iter().zip(dependency_tags(to));
    let retag = |text: String, (from, to): (&str, &str)| {
        text.replace(&format!(":{from}\n"), &format!(":{to}\n"))
    };
    tags.fold(text, retag)
}

/// Returns a master's static pod manifests, by pod name.
pub fn manifests(info: &MachineInfo) -> Vec<(&'static str, String)> {
    // Each master's `--initial-cluster` lists itself and the masters that joined before it.
    let member_count = info.master_index.map_or(0, |at| at + 1);
    let member = |(name, ip): &(Str, Str)| format!("{name}=https://{ip}:2380");
    let members: Vec<String> = info.masters.iter().take(member_count).map(member).collect();
    manifests_among(info, &members)
}

/// Returns the manifests of a master whose etcd has these `NAME=URL` as its initial cluster.
pub(crate) fn manifests_among(
    info: &MachineInfo,
    members: &[String],
) -> Vec<(&'static str, String)> {
    let joins = if members.len() > 1 { "\n    - --initial-cluster-state=existing" } else { "" };
    let cloud = if info.is_cloud_instance { "\n    - --cloud-provider=external" } else { "" };
    let values = [
        ("$CLOUD", cloud.to_owned()),
        ("$NAME", info.name.to_string()),
        ("$IP", info.ip.to_string()),
        ("$MEMBERS", members.join(",") + joins),
    ];
    let fill = |text: String, (name, value): &(&str, String)| text.replace(name, value);
    let render = |name: &str, template: &str| {
        let text = values.iter().fold(render_template(template, info), fill);
        info.installation.as_ref().map(|it| it.customize_pod(name, &text)).unwrap_or(text)
    };
    TEMPLATES.iter().map(|(name, template)| (*name, render(name, template))).collect()
}

/// Writes the files of `kubeadm init` or `kubeadm join`.
pub(crate) fn install(info: &MachineInfo, disk: &mut DiskBuilder) {
    if !info.has_joined {
        return;
    }
    if !info.is_manual_master() {
        install_kubelet(info, disk);
    }
    let authority = Authority::of_cluster(info);
    disk.text(&format!("{PKI}/ca.crt"), 0o644, authority.own());
    if info.master_index.is_none() {
        return disk.dir(MANIFESTS, 0o755);
    }
    if info.is_manual_master() {
        super::systemd::install(info, disk);
    } else {
        disk.dir(MANIFESTS, 0o755);
        for (name, text) in manifests(info) {
            disk.text(&format!("{MANIFESTS}/{name}.yaml"), 0o600, text);
        }
    }
    install_certificates(info, &authority, disk);
    let users = [
        (
            "admin",
            DistinguishedName::with_organization("kubeadm:cluster-admins", "kubernetes-admin"),
        ),
        (
            "super-admin",
            DistinguishedName::with_organization("system:masters", "kubernetes-super-admin"),
        ),
        ("controller-manager", DistinguishedName::new("system:kube-controller-manager")),
        ("scheduler", DistinguishedName::new("system:kube-scheduler")),
    ];
    for (file, user) in users {
        let certificate = Certificate { subject: user, ..authority.client(disk.now) };
        let server =
            if file.ends_with("admin") { &info.server_url } else { &info.own_server_url() };
        let text = kubeconfig_with_cert(&info.with_server(server), file, certificate);
        if file == "admin" {
            disk.text("/root/.kube/config", 0o600, text.clone());
        }
        disk.text(&format!("/etc/kubernetes/{file}.conf"), 0o600, text);
    }
}

/// Returns a kubeconfig with an embedded client certificate and the key seeded by `label`.
fn kubeconfig_with_cert(info: &MachineInfo, label: &str, certificate: Certificate) -> String {
    let authority = Authority::of_cluster(info);
    let user = certificate.subject.common_name.clone();
    let data = |text: String| base64::encode(text.as_bytes());
    let credentials = format!(
        "    client-certificate-data: {}\n    client-key-data: {}\n",
        data(authority.sign(label, certificate)),
        data(private_key_pem(&info.rng, label))
    );
    kubeconfig(info, &authority, &user, &credentials)
}

/// Returns a kubeconfig for an additional user, with a certificate valid from `now` for `validity`.
pub(crate) fn kubeconfig_for_user(
    info: &MachineInfo,
    (user, group): (&str, &str),
    now: Time,
    validity: Duration,
) -> String {
    let client = Authority::of_cluster(info).client(now);
    let subject = DistinguishedName::with_organization(group, user);
    let not_after = now + validity;
    kubeconfig_with_cert(info, user, Certificate { subject, not_after, ..client })
}

/// Returns a kubeconfig for an additional user who authenticates with a token.
pub(crate) fn kubeconfig_with_token(info: &MachineInfo, user: &str, token: &str) -> String {
    kubeconfig(info, &Authority::of_cluster(info), user, &format!("    token: {token}\n"))
}

/// Returns the files that kubeadm writes at `now` when it sets up a master.
pub(crate) fn master_files(info: &MachineInfo, now: Time) -> Vec<(Str, Entry)> {
    let mut disk = DiskBuilder::new(now);
    install(info, &mut disk);
    disk.dir("/var/lib/etcd", 0o700);
    // The user has to copy admin.conf to /root/.kube/config.
    disk.into_entries().into_iter().filter(|(path, _)| !path.starts_with("/root")).collect()
}

/// Returns the files that `kubeadm join` and the kubelet write at `now`.
pub(crate) fn worker_files(info: &MachineInfo, now: Time) -> Vec<(Str, Entry)> {
    let mut disk = DiskBuilder::new(now);
    let authority = Authority::of_cluster(info);
    disk.text(&format!("{PKI}/ca.crt"), 0o644, authority.own());
    install_kubelet(&MachineInfo { has_joined: true, ..info.clone() }, &mut disk);
    disk.into_entries()
}

impl MachineInfo {
    /// Returns the URL that the machine's kubelet, scheduler and controller manager call. A
    /// master's use the API server beside them.
    pub fn own_server_url(&self) -> Str {
        match self.master_index {
            Some(_) => format!("https://{}:6443", self.ip).into(),
            None => self.server_url.clone(),
        }
    }

    fn with_server(&self, url: &Str) -> Self {
        Self { server_url: url.clone(), ..self.clone() }
    }
}

/// Returns the KubeletConfiguration that all nodes share.
fn kubelet_config(info: &MachineInfo) -> String {
    match &info.installation {
        Some(installation) => installation.customize_kubelet(KUBELET_CONFIG, info.service_ip(10)),
        None => KUBELET_CONFIG.to_owned(),
    }
}

/// Returns the KubeletConfiguration with the machine's CRI socket.
pub(crate) fn kubelet_config_of(info: &MachineInfo) -> String {
    kubelet_config(info).replace(super::Engine::Containerd.socket(), info.runtime.socket())
}

fn kubeconfig(
    info: &MachineInfo,
    authority: &Authority<'_>,
    user: &str,
    credentials: &str,
) -> String {
    let data = base64::encode(authority.own().as_bytes());
    let server = &info.server_url;
    let cluster = info.setting("clusterName", "kubernetes");
    format!(
        "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {data}\n    server: \
         {server}\n  name: {cluster}\ncontexts:\n- context:\n    cluster: {cluster}\n    user: \
         {user}\n  name: {user}@{cluster}\ncurrent-context: {user}@{cluster}\nkind: Config\n\
         users:\n- name: {user}\n  user:\n{credentials}"
    )
}

/// Returns the environment file with the kubelet's flags.
fn kubelet_flags(info: &MachineInfo) -> String {
    let flags = if info.is_cloud_instance { "--cloud-provider=external" } else { "" };
    let init = info.installation.as_ref().map_or(Value::null(), |it| &it.init);
    let extra = init.at("nodeRegistration").at("kubeletExtraArgs").items().iter();
    let extra = extra.map(|it| format!(" --{}={}", it.at("name").text(), it.at("value").text()));
    let mut flags = flags.to_owned() + &extra.collect::<String>();
    let taints = init.at("nodeRegistration").at("taints").items();
    if info.master_index.is_none() && !taints.is_empty() {
        let taint = |it: &Value| {
            let [key, value, effect] = ["key", "value", "effect"].map(|key| it.at(key).text());
            format!("{key}={value}:{effect}")
        };
        flags += " --register-with-taints=";
        flags += &taints.iter().map(taint).collect::<Vec<_>>().join(",");
    }
    format!("KUBELET_KUBEADM_ARGS=\"{}\"\n", flags.trim_start())
}

/// Writes the kubelet's configuration, certificates and state files.
fn install_kubelet(info: &MachineInfo, disk: &mut DiskBuilder) {
    const HOME: &str = "/var/lib/kubelet";
    const CURRENT: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    disk.text(&format!("{HOME}/config.yaml"), 0o644, kubelet_config_of(info));
    disk.text(&format!("{HOME}/kubeadm-flags.env"), 0o644, kubelet_flags(info));
    let socket = format!("containerRuntimeEndpoint: \"unix:///var{}\"\n", info.runtime.socket());
    disk.text(&format!("{HOME}/instance-config.yaml"), 0o644, socket);
    let authority = Authority::of_cluster(info);
    let user = format!("system:node:{}", info.name);
    let credentials = format!("    client-certificate: {CURRENT}\n    client-key: {CURRENT}\n");
    let text =
        kubeconfig(&info.with_server(&info.own_server_url()), &authority, &user, &credentials);
    disk.text("/etc/kubernetes/kubelet.conf", 0o600, text);
    let label = format!("kubelet of {}", info.name);
    let issuer = DistinguishedName::new("kubernetes");
    let now = disk.now;
    let client = Certificate::new(
        DistinguishedName::with_organization("system:nodes", user),
        issuer,
        CertUsage::Client,
        now,
    );
    let time = orrery_api::Timestamp::at(now).to_string();
    let file = format!(
        "{HOME}/pki/kubelet-client-{}.pem",
        time.trim_end_matches('Z').replace(['T', ':'], "-")
    );
    disk.text(&file, 0o600, authority.sign(&label, client) + &private_key_pem(&info.rng, &label));
    disk.put(CURRENT, Entry { kind: FileKind::Link(file.into()), ..Entry::dir() }.with_mode(0o777));
    let seconds = now.as_secs();
    let kubelet_ca = DistinguishedName::new(format!("{}-ca@{seconds}", info.name));
    let server = Certificate {
        names: vec![info.name.to_string()],
        ..Certificate::new(
            DistinguishedName::new(format!("{}@{seconds}", info.name)),
            kubelet_ca,
            CertUsage::Server,
            now,
        )
    };
    let label = format!("server of {}", info.name);
    disk.text(&format!("{HOME}/pki/kubelet.crt"), 0o644, server.to_pem(&info.rng, &label));
    disk.text(&format!("{HOME}/pki/kubelet.key"), 0o600, private_key_pem(&info.rng, &label));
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
    let dirs = [
        ("checkpoints", 0o700),
        ("device-plugins", 0o755),
        ("image_manager", 0o700),
        ("plugins", 0o750),
        ("plugins_registry", 0o750),
        ("pod-resources", 0o750),
        ("pods", 0o750),
    ];
    dirs.iter().for_each(|(name, mode)| disk.dir(&format!("{HOME}/{name}"), *mode));
}

/// Writes the control plane's certificates and keys.
fn install_certificates(info: &MachineInfo, kubernetes: &Authority<'_>, disk: &mut DiskBuilder) {
    let now = disk.now;
    let etcd = Authority::of_etcd(info);
    let proxy = Authority { info, name: "front-proxy-ca", file: "front-proxy-ca" };
    let server = kubernetes.for_apiserver(now);
    let peer = etcd.for_member(now);
    let client = kubernetes.client(now);
    let host: &str = &info.name;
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
        let text = authority
            .sign(&label, Certificate { subject: DistinguishedName::new(common), ..certificate });
        disk.text(&format!("{PKI}/{file}.crt"), 0o644, text);
        disk.text(&format!("{PKI}/{file}.key"), 0o600, private_key_pem(&info.rng, &label));
    }
    for authority in [kubernetes, &etcd, &proxy] {
        disk.text(&format!("{PKI}/{}.crt", authority.file), 0o644, authority.own());
        disk.text(
            &format!("{PKI}/{}.key", authority.file),
            0o600,
            private_key_pem(&info.rng, authority.file),
        );
    }
    disk.text(&format!("{PKI}/sa.key"), 0o600, private_key_pem(&info.rng, "sa"));
    disk.text(&format!("{PKI}/sa.pub"), 0o600, public_key_pem(&info.rng, "sa"));
}

/// A certificate authority.
pub struct Authority<'a> {
    info: &'a MachineInfo,
    name: &'a str,
    /// The base name of the CA's certificate and key, relative to the PKI directory.
    file: &'a str,
}

impl<'a> Authority<'a> {
    /// Returns the cluster CA, which the API server and all its clients trust.
    pub fn of_cluster(info: &'a MachineInfo) -> Self {
        Self { info, name: "kubernetes", file: "ca" }
    }

    /// Returns the CA of etcd, which signs the certificates of its members and of its clients.
    pub fn of_etcd(info: &'a MachineInfo) -> Self {
        Self { info, name: "etcd-ca", file: "etcd/ca" }
    }

    /// Returns the serving certificate of the machine's etcd as PEM, as it was installed.
    pub fn etcd_server(&self) -> String {
        let name = &self.info.name;
        let subject = DistinguishedName::new(name.as_str());
        let certificate = Certificate { subject, ..self.for_member(self.info.installed_at) };
        self.sign(&format!("etcd/server of {name}"), certificate)
    }

    /// Returns the certificate of the machine's etcd member, with an empty subject.
    fn for_member(&self, now: Time) -> Certificate {
        let own = self.info.ip.parse::<Ipv4Addr>().map(|ip| ip.octets()).unwrap_or_default();
        Certificate {
            usage: CertUsage::Peer,
            names: vec!["localhost".to_owned(), self.info.name.to_string()],
            addresses: vec![own, [127, 0, 0, 1]],
            ..self.client(now)
        }
    }

    /// Returns the CA's self-signed certificate as PEM.
    pub fn own(&self) -> String {
        let name = DistinguishedName::new(self.name);
        let now = self.info.installed_at;
        let certificate = Certificate {
            names: vec![self.name.to_owned()],
            not_after: now + self.info.validity("caCertificateValidityPeriod", 3650),
            ..Certificate::new(name.clone(), name, CertUsage::Authority, now)
        };
        certificate.to_pem(&self.info.rng, self.file)
    }

    /// Returns the API server's serving certificate as issued at `now`, with an empty subject.
    pub fn for_apiserver(&self, now: Time) -> Certificate {
        let MachineInfo { name, ip, server_url, installation, .. } = self.info;
        let short = "kubernetes.default.svc";
        let fqdn = "kubernetes.default.svc.cluster.local";
        let endpoint = server_url.trim_start_matches("https://").trim_end_matches(":6443");
        let service = self.info.service_ip(1);
        let all = ["kubernetes", "kubernetes.default", short, fqdn, name, &service, ip, endpoint];
        let extra =
            installation.iter().flat_map(|it| it.cluster.at("apiServer").at("certSANs").items());
        let mut server = Certificate { usage: CertUsage::Server, ..self.client(now) };
        for name in all.into_iter().chain(extra.map(Value::text)) {
            match name.parse::<Ipv4Addr>().map(|it| it.octets()) {
                Ok(address) if server.addresses.contains(&address) => {}
                Ok(address) => server.addresses.push(address),
                Err(_) => server.names.push(name.to_owned()),
            }
        }
        server.names.shared_sort();
        server.names.dedup();
        server
    }

    /// Returns a client certificate issued at `now`, with an empty subject.
    fn client(&self, now: Time) -> Certificate {
        let subject = DistinguishedName::default();
        let issuer = DistinguishedName::new(self.name);
        Certificate {
            not_after: now + self.info.validity("certificateValidityPeriod", 365),
            ..Certificate::new(subject, issuer, CertUsage::Client, now)
        }
    }

    /// Signs a certificate for the key seeded by `label`, and returns it as PEM.
    fn sign(&self, label: &str, certificate: Certificate) -> String {
        let issuer = DistinguishedName::new(self.name);
        Certificate { issuer, ..certificate }.to_pem(&self.info.rng, label)
    }
}
