//! Real applications come up from their own manifests, and containers behave as their images do.

use std::fs;
use std::path::{Path, PathBuf};

use super::helpers::{run, run_script};
use orrery::sim::SharedSort;
use orrery_testkit::third_party_data;

/// The name prefixes of the pods that a kubeadm cluster has by itself.
const SYSTEM_PODS: [&str; 6] = [
    "coredns-",
    "etcd-",
    "kube-apiserver-",
    "kube-controller-manager-",
    "kube-proxy-",
    "kube-scheduler-",
];

/// Returns a script that starts a cluster and has a directory's manifests as `app/`.
fn script(dir: &Path, cluster: &str) -> String {
    let mut files: Vec<PathBuf> = fs::read_dir(dir).unwrap().map(|it| it.unwrap().path()).collect();
    files.shared_sort();
    let mut script = format!("cluster {cluster}\nnodes 3 cpu=8 memory=32Gi\n");
    for file in files {
        let (name, text) = (file.file_name().unwrap(), fs::read_to_string(&file).unwrap());
        script += &format!("file app/{} <<EOF\n{}\nEOF\n", name.display(), text.trim_end());
    }
    script
}

/// `apps.tsv` has each application's directory, namespace, cluster and minimum number of pods.
#[test]
fn applications_are_up_after_five_minutes_without_a_restart() {
    let Some(root) = third_party_data("apps") else { return };
    let table = fs::read_to_string(root.join("apps.tsv")).unwrap();
    let rows: Vec<&str> = table.lines().filter(|line| !line.starts_with('#')).collect();
    assert!(rows.len() >= 8);
    for row in rows {
        let [name, namespace, cluster, least, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("malformed row: {row}");
        };
        let mut runner = run_script(&script(&root.join(name), cluster));
        run(&mut runner, &format!("kubectl create namespace {namespace}"));
        run(&mut runner, &format!("kubectl config set-context --current --namespace={namespace}"));
        let applied = run(&mut runner, "kubectl apply --server-side -f app; echo exit $?");
        assert!(applied.trim_end().ends_with("exit 0"), "{name}: {applied}");
        for _ in 0..5 {
            run(&mut runner, "sleep 60");
        }
        let pods = run(&mut runner, "kubectl get pods -A --no-headers");
        let mut count = 0;
        for pod in pods.lines() {
            let [_, pod, ready, status, restarts, ..] =
                pod.split_whitespace().collect::<Vec<_>>()[..]
            else {
                panic!("{name}: {pods}");
            };
            let is_ready =
                status == "Running" && ready.split_once('/').is_some_and(|(a, b)| a == b);
            assert!((is_ready || status == "Completed") && restarts == "0", "{name}:\n{pods}");
            count += usize::from(!SYSTEM_PODS.iter().any(|prefix| pod.starts_with(prefix)));
        }
        assert!(count >= least.parse().unwrap(), "{name}:\n{pods}");
    }
}
