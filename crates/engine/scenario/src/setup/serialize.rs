//! Cluster setup serialization: writes a configuration as the directives that parse back to it.

use super::{CLOUD_MODES, CONTROLLER_QPS, ZONES_MAX, group};
use orrery_api::Str;
use orrery_bundle::escape;
use orrery_cluster::{Config, Installer, Machine, Packages, Style};
use orrery_sim::VecSet;

/// Serializes a configuration as setup directives.
pub fn written(config: &Config) -> String {
    let Config { seed, start, masters, named, spares, workers, images, style, .. } = config;
    let default = Config::teaching(*seed);
    let is_default = (default.style, default.masters, &default.named) == (*style, *masters, named)
        && default.workers == *workers
        && images.is_empty()
        && config.master_machines.is_empty()
        && config.installer == Installer::Kubeadm;
    let mut options = String::new();
    if config.version != default.version {
        options += &format!(" version={}", config.version);
        options += match config.packages {
            Packages::Same => " packages=same",
            Packages::NewKubeadm => "",
            Packages::Newest => " packages=newest",
        };
    }
    if !config.has_network {
        options += " cni=no";
    } else if config.installer == Installer::NotInstalled {
        options += " cni=yes";
    }
    if !config.is_prepared {
        options += " prepared=no";
    }
    if let Some((value, _)) = CLOUD_MODES[1..].iter().find(|(_, ground)| *ground == config.ground) {
        options += &format!(" cloud={value}");
    }
    if config.costs.controllers.rate_factor > 1 {
        options += &format!(" qps={}", config.costs.controllers.rate_factor * CONTROLLER_QPS);
    }
    if config.pod_range != default.pod_range {
        options += &format!(" pods={}", config.pod_range);
    }
    if config.service_range != default.service_range {
        options += &format!(" services={}", config.service_range);
    }
    if !config.taints_masters {
        options += " tainted=no";
    }
    options.extend(config.preinstalled.iter().map(|it| format!(" with={}", it.name())));
    let kind = match style {
        _ if is_default => "teaching",
        _ if config.installer == Installer::NotInstalled => "empty",
        _ if config.installer == Installer::Manual => "hard-way",
        Style::Kubeadm => "kubeadm",
        Style::Bare => "bare",
        Style::BareControlPlane => "kubelets",
        Style::Etcd => "etcd",
    };
    let mut out = format!("cluster {kind}{options}\n");
    if !is_default {
        out += &match named[..] {
            [] => format!("masters {masters}\n"),
            _ => (named.iter().enumerate())
                .map(|(at, name)| {
                    let usual = Machine::master(name.clone());
                    line("master", config.master_machines.get(at).unwrap_or(&usual), &usual)
                })
                .collect(),
        };
        out += &serialize_workers(workers);
    }
    out.extend(images.iter().map(|image| format!("image {}\n", escape::escape_token(image))));
    if config.has_dns && *style != Style::Kubeadm {
        out += "dns\n";
    }
    if let Some((name, url)) = &config.context {
        out += &format!("kubeconfig {} {url}\n", escape::escape_token(name));
    }
    if !config.assumes_calls {
        out += "assumed-calls no\n";
    }
    if !config.has_outside_users {
        out += "outside-users no\n";
    }
    if config.lenient_etcd {
        out += "lenient-etcd yes\n";
    }
    if *spares > 0 {
        out += &format!("spares {spares}\n");
    }
    if *start != default.start {
        out += &format!("started {}\n", escape::time(start.as_micros()));
    }
    out + &format!("seed {seed}\n")
}

fn serialize_workers(workers: &[Machine]) -> String {
    let Some(first) = workers.first() else { return String::new() };
    let usual = Machine::new("");
    let zones = workers.iter().filter_map(Machine::zone).collect::<VecSet<_>>().len();
    let template = Machine { labels: Vec::new(), ..first.clone() };
    let zones = u8::try_from(zones).unwrap_or(u8::MAX);
    if zones <= ZONES_MAX && group(workers.len(), &template, zones) == workers {
        let zones = if zones > 0 { format!(" zones={zones}") } else { String::new() };
        return format!("nodes {}{}{zones}\n", workers.len(), machine_options(&template, &usual));
    }
    workers.iter().map(|it| line("node", it, &usual)).collect()
}

/// Formats the directive of one machine.
fn line(directive: &str, machine: &Machine, usual: &Machine) -> String {
    let escaped = |text: &Str| escape::escape_token(text);
    let labels =
        machine.labels.iter().map(|(k, v)| format!(" label:{}={}", escaped(k), escaped(v)));
    let taints = machine.taints.iter();
    let taints =
        taints.map(|(k, v, e)| format!(" taint:{}={}:{}", escaped(k), escaped(v), escaped(e)));
    let more: String = labels.chain(taints).collect();
    format!("{directive} {}{}{more}\n", escaped(&machine.name), machine_options(machine, usual))
}

/// Formats the options in which a machine differs from the default.
fn machine_options(machine: &Machine, default: &Machine) -> String {
    let mut out = String::new();
    if machine.ip != default.ip {
        out += &format!(" ip={}", escape::escape_token(&machine.ip));
    }
    for (workstation, own) in &machine.ports {
        out += &match *own {
            Machine::SSH_PORT => format!(" ssh-port={workstation}"),
            _ => format!(" port={workstation}:{own}"),
        };
    }
    if machine.cpu != default.cpu {
        out += &format!(" cpu={}", escape::escape_token(&machine.cpu));
    }
    if machine.memory != default.memory {
        out += &format!(" memory={}", escape::escape_token(&machine.memory));
    }
    if machine.disk != default.disk {
        out += &format!(" disk={}", escape::escape_token(&machine.disk));
    }
    if machine.pods != default.pods {
        out += &format!(" pods={}", machine.pods);
    }
    if !machine.has_joined {
        out += " joined=no";
    }
    if machine.runtime != default.runtime {
        out += &format!(" runtime={}", machine.runtime.name());
    }
    if machine.is_spare {
        out += " provisioned=no";
    }
    out
}
