//! `kubeadm config`: lists and pulls images, and prints default configurations.
//!
//! Models cmd/kubeadm/app/cmd/config.go and app/images.

use super::{KubeadmArgs, MachineContext, ToolResult, kubeadm_version, unknown_command, warning};

use orrery_sim::Duration;

const INIT: &str = include_str!("init-defaults.yaml");
const JOIN: &str = include_str!("join-defaults.yaml");

/// Runs `kubeadm config COMMAND`.
pub fn run(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, String> {
    match args {
        ["images", verb @ ("list" | "pull"), rest @ ..] => images(verb, rest, ctx),
        ["images", other @ ..] => Err(unknown_command(other.first(), "kubeadm config images")),
        ["print", "init-defaults", ..] => Ok(ToolResult::stdout(INIT)),
        ["print", "join-defaults", ..] => {
            Ok(ToolResult::stdout(JOIN.replace("$NAME", ctx.hostname)))
        }
        ["print", other @ ..] => Err(unknown_command(other.first(), "kubeadm config print")),
        other => Err(unknown_command(other.first(), "kubeadm config")),
    }
}

/// Returns the warnings printed when a version label cannot be resolved without internet access.
pub fn offline_warnings(label: &str, ctx: &MachineContext<'_>) -> String {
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

fn images(verb: &str, args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, String> {
    let flag_specs = ["config=", "cri-socket=", "image-repository=", "kubernetes-version="];
    let parsed = KubeadmArgs::read(args, &flag_specs)?;
    let repository = parsed.value("image-repository").unwrap_or("registry.k8s.io");
    let local_version = kubeadm_version(ctx);
    let version = parsed.value("kubernetes-version");
    let mut result = ToolResult::default();
    if version.is_none_or(|version| version.starts_with("stable")) {
        result.output.push((orrery_programs::Stream::Err, offline_warnings("stable-1", ctx)));
        result.duration = Duration::from_secs(5);
    }
    let version =
        version.filter(|version| !version.starts_with("stable")).unwrap_or(&local_version);
    let all = crate::images(version.trim_start_matches('v'), repository).into_iter();
    let line = |image: String| match verb {
        "pull" => format!("[config/images] Pulled {image}\n"),
        _ => format!("{image}\n"),
    };
    result.output.push((orrery_programs::Stream::Out, all.map(line).collect()));
    if verb == "pull" {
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
