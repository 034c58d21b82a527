//! Compares what kubeadm prints and writes with recordings of the real program.

use std::fs;

use orrery_testkit::recordings;

use super::helpers::{run, run_script};

#[test]
fn kubeadm_output_and_files_match_the_recordings() {
    let recorded = |name: &str| fs::read_to_string(recordings("kubeadm").join(name)).expect(name);
    // Strips tokens, keys, hashes and durations, and the phase that only some runs have.
    let normalize = |text: &str| -> Vec<String> {
        let markers = ["healthy after", "token", "certificate-key "];
        let cut = |line: &str| {
            markers
                .iter()
                .fold(line, |line, marker| line.split(marker).next().unwrap_or_default())
                .to_owned()
        };
        let lines = text
            .lines()
            .map(str::trim_end)
            .filter(|line| line.contains(' ') && !line.starts_with("[kubelet-finalize]"));
        lines.map(cut).collect()
    };
    let mut one = run_script("cluster empty\nmaster master-1");
    let mut three = run_script("cluster empty cni=yes\nmasters 3");
    assert_eq!(
        normalize(&run(&mut one, "ssh master-1 kubeadm init --pod-network-cidr 10.244.0.0/16")),
        normalize(&recorded("one/kubeadm-init.txt"))
    );
    let flags = "--pod-network-cidr 10.244.0.0/16 --control-plane-endpoint 192.168.1.10:6443";
    let output = run(&mut three, &format!("ssh master-1 kubeadm init --upload-certs {flags}"));
    assert_eq!(normalize(&output), normalize(&recorded("kubeadm-init-upload-certs.txt")));
    let join = output
        .split("\n\n")
        .find(|part| part.contains("--control-plane"))
        .unwrap()
        .replace("\\\n\t", "");
    for master in ["master-2", "master-3"] {
        let output = run(&mut three, &format!("sleep 20; ssh {master} {join}"));
        assert!(output.contains("a new control plane instance was created"), "{output}");
    }
    for name in orrery::machines::launch::COMPONENTS {
        let cat = |host| format!("ssh {host} cat /etc/kubernetes/manifests/{name}.yaml");
        assert_eq!(run(&mut one, &cat("master-1")), recorded(&format!("one/{name}.yaml")));
        assert_eq!(run(&mut three, &cat("master-3")), recorded(&format!("third/{name}.yaml")));
    }
    let both = recorded("one/kubelet-config.yaml") + &recorded("one/instance-config.yaml");
    assert_eq!(run(&mut one, "ssh master-1 cat /var/lib/kubelet/{,instance-}config.yaml"), both);
}
