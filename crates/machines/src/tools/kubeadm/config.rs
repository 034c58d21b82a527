//! `kubeadm config`: lists and pulls images, and prints default configurations.
//!
//! Models cmd/kubeadm/app/cmd/config.go and app/images.

use super::{Arguments, Look, Outcome, own_version, unknown, warning};
use crate::images as needed;
use orrery_sim::Duration;

const INIT: &str = include_str!("init-defaults.yaml");
const JOIN: &str = include_str!("join-defaults.yaml");

/// Runs `kubeadm config COMMAND`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    match args {
        ["images", verb @ ("list" | "pull"), rest @ ..] => images(verb, rest, look),
        ["images", other @ ..] => Err(unknown(other.first(), "kubeadm config images")),
        ["print", "init-defaults", ..] => Ok(Outcome::said(INIT)),
        ["print", "join-defaults", ..] => Ok(Outcome::said(JOIN.replace("$NAME", look.hostname))),
        ["print", other @ ..] => Err(unknown(other.first(), "kubeadm config print")),
        other => Err(unknown(other.first(), "kubeadm config")),
    }
}

/// Returns the warnings printed when a version label cannot be resolved without internet access.
pub fn offline(label: &str, look: &Look<'_>) -> String {
    let url = format!("https://dl.k8s.io/release/{label}.txt");
    let text = format!(
        "could not fetch a Kubernetes version from the internet: unable to get URL \"{url}\": Get \
         \"{url}\": dial tcp: lookup dl.k8s.io on 192.168.1.1:53: read udp {}:36202->192.168.1.1:53: \
         read: connection refused",
        look.ip
    );
    let fallen = format!("falling back to the local client version: v{}", own_version(look));
    warning("version.go:108", &text, look) + &warning("version.go:109", &fallen, look)
}

fn images(verb: &str, args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let known = ["config=", "cri-socket=", "image-repository=", "kubernetes-version="];
    let given = Arguments::read(args, &known)?;
    let repository = given.text("image-repository").unwrap_or("registry.k8s.io");
    let own = own_version(look);
    let version = given.text("kubernetes-version");
    let mut outcome = Outcome::default();
    if version.is_none_or(|version| version.starts_with("stable")) {
        outcome.said.push((orrery_programs::Stream::Err, offline("stable-1", look)));
        outcome.takes = Duration::from_secs(5);
    }
    let version = version.filter(|version| !version.starts_with("stable")).unwrap_or(&own);
    let all = needed(version.trim_start_matches('v'), repository).into_iter();
    let line = |image: String| match verb {
        "pull" => format!("[config/images] Pulled {image}\n"),
        _ => format!("{image}\n"),
    };
    outcome.said.push((orrery_programs::Stream::Out, all.map(line).collect()));
    if verb == "pull" {
        outcome.takes += Duration::from_secs(6);
    }
    Ok(outcome)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_version_has_its_images() {
        let all = needed("1.36.2", "registry.k8s.io");
        assert_eq!(all[0], "registry.k8s.io/kube-apiserver:v1.36.2");
        assert_eq!(
            all[4..],
            [
                "registry.k8s.io/coredns/coredns:v1.14.2",
                "registry.k8s.io/pause:3.10.2",
                "registry.k8s.io/etcd:3.6.8-0",
            ]
        );
        assert_eq!(needed("1.35.4", "r.example")[4], "r.example/coredns:v1.13.1");
    }
}
