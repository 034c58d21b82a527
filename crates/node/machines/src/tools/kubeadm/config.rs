//! `kubeadm config`: lists and pulls images, and prints, validates and migrates configurations.
//!
//! Models cmd/kubeadm/app/cmd/config.go and app/images.

use super::settings::{self, INIT_DEFAULTS};
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, configuration, kubeadm_version, preflight,
    unknown_command, warning,
};
use crate::kubeadm::{PhaseObjects, REPOSITORY, document, kubelet_config_of};
use orrery_manifest::{self as manifest, to_yaml};
use orrery_sim::{Duration, Printout};

const JOIN: &str = include_str!("join-defaults.yaml");
const RESET: &str = "apiVersion: kubeadm.k8s.io/v1beta4\ncertificatesDir: /etc/kubernetes/pki\n\
    criSocket: unix:///var/run/containerd/containerd.sock\nkind: ResetConfiguration\n";
const UPGRADE: &str = "apiVersion: kubeadm.k8s.io/v1beta4\napply:\n$STEPdiff: {}\nkind: \
    UpgradeConfiguration\nnode:\n$STEPplan:\n  etcdUpgrade: true\n";
const UPGRADE_STEP: &str = "  certificateRenewal: true\n  etcdUpgrade: true\n  imagePullPolicy: \
    IfNotPresent\n  imagePullSerial: true\n";

/// Runs `kubeadm config COMMAND`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let timeouts = JOIN.find("timeouts:").map_or("", |at| &JOIN[at..]);
    Ok(ToolResult::stdout(match words {
        ["images", verb @ ("list" | "pull")] => return images(verb, parsed, ctx),
        ["print", "init-defaults"] => init_defaults(parsed, ctx)?,
        ["print", "join-defaults"] => JOIN.replace("$NAME", ctx.hostname),
        ["print", "reset-defaults"] => [RESET, timeouts].concat(),
        ["print", "upgrade-defaults"] => UPGRADE.replace("$STEP", UPGRADE_STEP) + timeouts,
        ["validate"] if parsed.value("config").is_none() => {
            return Err("the --config flag is mandatory".into());
        }
        ["validate"] => settings::of_file_or_cluster(parsed, ctx).map(|_| "ok\n".to_owned())?,
        ["migrate"] => return migrate(parsed, ctx),
        [parent @ ("images" | "print"), rest @ ..] => {
            return Err(unknown_command(rest.last(), &format!("kubeadm config {parent}")).into());
        }
        other => return Err(unknown_command(other.first(), "kubeadm config").into()),
    }))
}

fn init_defaults(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<String, Printout> {
    let (major, minor, _) = crate::packages::parse_version(&kubeadm_version(ctx));
    let mut out = INIT_DEFAULTS.replace("1.36.0", &format!("{major}.{minor}.0"));
    for kind in parsed.values("component-configs") {
        let info = settings::of_arguments(parsed, ctx.rng.clone(), ctx)?;
        out += "---\n";
        match kind {
            "KubeletConfiguration" => out += &kubelet_config_of(&info),
            "KubeProxyConfiguration" => {
                let objects = manifest::read(&PhaseObjects::Proxy.manifests(&info)).0;
                let text =
                    objects.iter().find_map(|it| it.value.at("data").at("config.conf").as_str());
                out += &to_yaml(&document(text.unwrap_or_default()));
            }
            _ => {
                return Err(format!(
                    "--component-configs needs to contain some of [KubeProxyConfiguration KubeletConfiguration], not {kind}"
                ).into());
            }
        }
    }
    Ok(out)
}

fn migrate(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    let old = parsed.value("old-config").ok_or("the --old-config flag is mandatory")?;
    let documents = configuration::read(old, &mut Printout::default(), ctx)?;
    let text = documents.iter().map(to_yaml).collect::<Vec<_>>().join("---\n");
    Ok(match parsed.value("new-config") {
        Some(name) => {
            let path = orrery_userland::files::absolute_path(ctx.cwd, name);
            ToolResult::with_effect(Effect::Write(path.to_string(), text.into()))
        }
        None => ToolResult::stdout(text),
    })
}

/// Returns the warnings printed when a version label cannot be resolved without internet access.
pub(super) fn offline_warnings(label: &str, ctx: &MachineContext<'_>) -> String {
    let url = format!("https://dl.k8s.io/release/{label}.txt");
    let text = format!(
        "could not fetch a Kubernetes version from the internet: unable to get URL \"{url}\": Get \
         \"{url}\": dial tcp: lookup dl.k8s.io on 192.168.1.1:53: read udp {}:36202->192.168.1.1:53: \
         read: connection refused",
        ctx.ip
    );
    let fallback = format!("falling back to the local client version: v{}", kubeadm_version(ctx));
    warning("version.go:108", &text, ctx) + &warning("version.go:109", &fallback, ctx)
}

fn images(
    verb: &str,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    if let Some(reason) = preflight::runtime_error(parsed, ctx).filter(|_| verb == "pull") {
        return Err(reason.into());
    }
    let repository = parsed.value("image-repository").unwrap_or(REPOSITORY);
    let local_version = kubeadm_version(ctx);
    let version = parsed.value("kubernetes-version");
    let mut result = ToolResult::default();
    if version.is_none_or(|version| version.starts_with("stable")) {
        result
            .output
            .push((orrery_userland::Stream::Err, offline_warnings("stable-1", ctx).into()));
        result.duration = Duration::from_secs(5);
    }
    let version =
        version.filter(|version| !version.starts_with("stable")).unwrap_or(&local_version);
    let all = crate::images(version.trim_start_matches('v'), repository).into_iter();
    let line = |image: String| match verb {
        "pull" => format!("[config/images] Pulled {image}\n"),
        _ => format!("{image}\n"),
    };
    result.output.push((orrery_userland::Stream::Out, all.clone().map(line).collect()));
    if verb == "pull" {
        result.effects.extend(all.map(|image| crate::tools::Effect::PullImage(image.into())));
        result.duration += Duration::from_secs(6);
    }
    Ok(result)
}

#[cfg(test)]
mod tests {
    #[test]
    fn images_match_the_kubernetes_version() {
        let all = crate::images("1.36.2", "registry.k8s.io");
        assert_eq!(all[0], "registry.k8s.io/kube-apiserver:v1.36.2");
        assert_eq!(
            all[4..],
            [
                "registry.k8s.io/coredns/coredns:v1.14.2",
                "registry.k8s.io/pause:3.10.2",
                "registry.k8s.io/etcd:3.6.8-0",
            ]
        );
        assert_eq!(crate::images("1.35.4", "r.example")[4], "r.example/coredns:v1.13.1");
    }
}
