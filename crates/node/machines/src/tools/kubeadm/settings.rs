//! The settings that kubeadm generates files from: its flags and file, or those of the cluster.
//!
//! Models the defaults of cmd/kubeadm/app/apis/kubeadm/v1beta4 and its validation.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use super::token::{parse_duration_flag, parse_token};
use super::upgrade::resolve_version;
use super::{KubeadmArgs, MachineContext, cluster_configuration, get_object, kubeadm_version};
use crate::kubeadm::{default_token_options, document, initial_token, merged, parse_cidr};
use crate::{Authority, Installation, MachineInfo, is_release};
use orrery_api::bootstrap::{Terms, Token};
use orrery_api::{Resource, Str, Value, parse_duration, quote};
use orrery_sim::{Duration, Printout, Rng, declined};

pub(super) const INIT_DEFAULTS: &str = include_str!("init-defaults.yaml");
/// Flags, and the keys of the ClusterConfiguration that they set.
const KEYS: [(&str, &[&str]); 4] = [
    ("control-plane-endpoint", &["controlPlaneEndpoint"]),
    ("image-repository", &["imageRepository"]),
    ("pod-network-cidr", &["networking", "podSubnet"]),
    ("service-cidr", &["networking", "serviceSubnet"]),
];

fn default_cluster() -> Value {
    document(INIT_DEFAULTS.split("---\n").nth(1).unwrap_or_default())
}

fn invalid(field: &str, value: &str, reason: &str) -> String {
    format!("{field}: Invalid value: {}: {reason}", quote(value))
}

/// Returns the address of a host, from /etc/hosts unless it is an address already.
pub(super) fn resolve(host: &str, ctx: &MachineContext<'_>) -> Option<Str> {
    if host.parse::<Ipv4Addr>().is_ok() {
        return Some(host.into());
    }
    let hosts = ctx.read("/etc/hosts").unwrap_or_default();
    let address = hosts.lines().find_map(|line| {
        let mut words = line.split('#').next()?.split_whitespace();
        words.next().filter(|_| words.any(|name| name == host))
    });
    address
        .map(Str::from)
        .or_else(|| (host == "load-balancer").then(|| ctx.info.balancer_ip.clone()))
}

/// Returns the machine with the settings that the cluster stores, and those of a JoinConfiguration.
pub(super) fn of_cluster(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> MachineInfo {
    let kubelet = get_object(Resource::CONFIGMAPS, "kube-system", "kubelet-config", ctx);
    let kubelet = kubelet.map(|it| document(it.at("data").at("kubelet").text()));
    let installation = Installation {
        cluster: merged(default_cluster(), &document(&cluster_configuration(ctx))),
        init: parsed.document("JoinConfiguration").clone(),
        kubelet: kubelet.unwrap_or_default(),
        proxy: Value::Null,
        server_url: ctx.info.server_url.clone(),
        server_ip: Str::default(),
        tokens: Vec::new(),
        skipped: Vec::new(),
        keys: ctx.rng.clone(),
    };
    MachineInfo { has_joined: true, ..ctx.info.with_installation(Arc::new(installation)) }
}

/// Returns the machine with the settings of the `--config` file, or else those of the cluster.
pub(super) fn of_file_or_cluster(
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<MachineInfo, Printout> {
    match parsed.value("config") {
        Some(_) => of_arguments(parsed, ctx.rng.clone(), ctx),
        None => Ok(of_cluster(parsed, ctx)),
    }
}

/// Returns the machine as a master with the settings of the command line and the file.
pub(super) fn of_arguments(
    parsed: &KubeadmArgs<'_>,
    keys: Rng,
    ctx: &MachineContext<'_>,
) -> Result<MachineInfo, Printout> {
    let address = match parsed.value("apiserver-advertise-address") {
        None | Some("0.0.0.0" | "") => ctx.ip.as_str(),
        Some(address) => advertised(address)?,
    };
    let cluster = cluster(parsed, ctx)?;
    let endpoint = Some(cluster.at("controlPlaneEndpoint").text()).filter(|it| !it.is_empty());
    let host = endpoint.map_or(address, |it| it.trim_end_matches(":6443"));
    let proxy = parsed.document("KubeProxyConfiguration").clone();
    let mut installation = Installation {
        init: parsed.document("InitConfiguration").clone(),
        kubelet: parsed.document("KubeletConfiguration").clone(),
        proxy,
        server_url: format!("https://{host}:6443").into(),
        server_ip: resolve(host, ctx).unwrap_or_default(),
        tokens: Vec::new(),
        skipped: parsed.values("skip-phases").into_iter().map(Str::from).collect(),
        cluster,
        keys,
    };
    let master = MachineInfo { ip: address.into(), has_joined: true, ..ctx.info.clone() };
    let generated =
        initial_token(&MachineInfo { rng: installation.keys.clone(), ..master.clone() });
    installation.tokens = tokens(parsed, generated, ctx)?;
    Ok(master.with_installation(Arc::new(installation)))
}

/// Refuses valid settings with which the simulation cannot run a cluster.
pub(super) fn check_simulated(
    info: &MachineInfo,
    ctx: &MachineContext<'_>,
) -> Result<(), Printout> {
    let Some(it) = &info.installation else { return Ok(()) };
    let mode = it.proxy.at("mode").text();
    let balancer = &info.balancer_ip;
    let own_ca = Authority::of_cluster(ctx.info).own();
    let subject = if !is_release(&info.version) {
        format!("Kubernetes v{}", info.version)
    } else if let Some(subnet) =
        [it.pod_subnet(), it.service_subnet()].iter().find(|it| it.contains(':'))
    {
        format!("the IPv6 subnet {subnet}")
    } else if !["", "iptables", "nftables"].contains(&mode) {
        format!("kube-proxy's mode {mode}")
    } else if ![&info.ip, ctx.ip, balancer].contains(&&it.server_ip) && it.server_ip != "127.0.0.1"
    {
        format!(
            "a control plane endpoint other than port 6443 of {} or {balancer} (a name must be in \
             /etc/hosts)",
            ctx.ip
        )
    } else if ctx.read("/etc/kubernetes/pki/ca.crt").is_some_and(|it| it != own_ca) {
        "a custom certificate authority".to_owned()
    } else {
        return Ok(());
    };
    Err(declined!("{subject} is not simulated"))
}

fn advertised(address: &str) -> Result<&str, Printout> {
    match address.parse::<IpAddr>() {
        Err(_) => Err(format!(
            "couldn't use \"{address}\" as \"apiserver-advertise-address\", must be ipv4 or ipv6 \
             address"
        )
        .into()),
        Ok(ip) if ip.is_ipv6() => Err(declined!("an IPv6 advertise address is not simulated")),
        Ok(ip) if ip.is_loopback() => {
            Err(format!("cannot use {} as the bind address for the API Server", quote(address))
                .into())
        }
        Ok(_) => Ok(address),
    }
}

/// Returns the validated ClusterConfiguration with its defaults.
fn cluster(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<Value, Printout> {
    let mut cluster = merged(default_cluster(), parsed.document("ClusterConfiguration"));
    for (flag, path) in KEYS {
        if let Some(value) = parsed.value(flag).filter(|it| !it.is_empty()) {
            *cluster.entry_path(path) = value.into();
        }
    }
    let version = match parsed.value("kubernetes-version") {
        Some(text) if !text.starts_with("stable") => resolve_version(text, ctx)?,
        _ => kubeadm_version(ctx),
    };
    *cluster.entry("kubernetesVersion") = format!("v{version}").into();
    let names = parsed.values("apiserver-cert-extra-sans");
    let is_name = |text: &str, extra: &str| {
        text.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || extra.contains(c))
    };
    if let Some(name) = names.iter().find(|it| !is_name(it.trim_start_matches("*."), ".-")) {
        let reason =
            "altname is not a valid IP address, DNS label or a DNS label with subdomain wildcards";
        return Err(invalid("apiServer.certSANs", name, reason).into());
    }
    if !names.is_empty() {
        *cluster.entry_path(&["apiServer", "certSANs"]) =
            names.into_iter().map(Value::from).collect();
    }
    for (key, extra, reason) in [
        (
            "controlPlaneEndpoint",
            ".-:",
            "host must be a valid IP address or a valid RFC-1123 DNS subdomain",
        ),
        ("imageRepository", ".-_:/", "invalid image repository format"),
    ] {
        if !is_name(cluster.at(key).text(), extra) {
            return Err(invalid(key, cluster.at(key).text(), reason).into());
        }
    }
    for key in ["caCertificateValidityPeriod", "certificateValidityPeriod"] {
        cluster.at(key).as_str().map(parse_duration).transpose()?;
    }
    check_subnets(cluster.at("networking"))?;
    Ok(cluster)
}

fn check_subnets(networking: &Value) -> Result<(), Printout> {
    for key in ["serviceSubnet", "podSubnet"] {
        let text = networking.at(key).text();
        let reason = match (key, parse_cidr(text)) {
            _ if text.is_empty() || text.contains(':') => continue,
            (_, None) => "couldn't parse subnet".to_owned(),
            ("podSubnet", Some((_, length @ 25..))) => format!(
                "the size of pod subnet with mask {length} is smaller than the size of node subnet \
                 with mask 24"
            ),
            ("podSubnet", Some((_, length @ ..8))) => {
                format!(
                    "pod subnet mask ({length}) and node-mask (24) difference is greater than 16"
                )
            }
            ("serviceSubnet", Some((_, length @ 29..))) => format!(
                "subnet with {} address(es) is too small, the minimum is 10",
                1 << (32 - length)
            ),
            ("serviceSubnet", Some((_, ..12))) => {
                "specified service subnet is too large; for 32-bit \
                addresses, the mask must be >= 12"
                    .to_owned()
            }
            _ => continue,
        };
        return Err(invalid(&format!("networking.{key}"), text, &reason).into());
    }
    Ok(())
}

/// Returns the bootstrap tokens to create. The first is `generated`, unless the user chose one.
fn tokens(
    parsed: &KubeadmArgs<'_>,
    generated: Token,
    ctx: &MachineContext<'_>,
) -> Result<Vec<(Token, Terms)>, Printout> {
    let flag = |name| parsed.value(name).map(Value::from).unwrap_or_default();
    let from_flags = [Value::map([("token", flag("token")), ("ttl", flag("token-ttl"))])];
    let listed = parsed.document("InitConfiguration").at("bootstrapTokens").items();
    let mut all = Vec::new();
    let mut rng = ctx.rng.split("configured bootstrap tokens");
    for item in if listed.is_empty() { &from_flags } else { listed } {
        let token = match item.at("token").text() {
            "" if all.is_empty() => generated.clone(),
            "" => Token::random(&mut rng),
            text => parse_token(text)?,
        };
        let mut terms = default_token_options(ctx.now);
        terms.description = item.at("description").text().to_owned();
        if let Some(text) = item.at("ttl").as_str() {
            let ttl = parse_duration_flag(text, "token-ttl")?;
            terms.expires = (ttl > Duration::ZERO).then(|| ctx.now + ttl);
        }
        for (key, list) in [("usages", &mut terms.usages), ("groups", &mut terms.groups)] {
            if !item.at(key).is_empty() {
                *list = item.at(key).items().iter().map(|it| it.text().to_owned()).collect();
            }
        }
        all.push((token, terms));
    }
    Ok(all)
}
