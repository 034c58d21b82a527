//! Real applications come up from their own manifests, and containers behave as their images do.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use libtest_mimic::Trial;
use orrery::sim::SharedSort;
use orrery_testkit::{json, third_party_data};

use crate::helpers::{run, run_script};
use crate::trials::{test, without_data};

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
        let name = file.file_name().unwrap();
        let text = fs::read_to_string(&file).unwrap();
        script += &format!("file app/{} <<EOF\n{}\nEOF\n", name.display(), text.trim_end());
    }
    script
}

/// A row of `apps.tsv`.
#[derive(Clone)]
struct Application {
    dir: PathBuf,
    namespace: String,
    cluster: String,
    pods_min: usize,
}

pub(crate) fn trials() -> Vec<Trial> {
    let Some(root) = third_party_data("apps") else {
        return vec![without_data("applications::all", "apps")];
    };
    let table = fs::read_to_string(root.join("apps.tsv")).unwrap();
    let rows: Vec<&str> = table.lines().filter(|line| !line.starts_with('#')).collect();
    assert!(rows.len() >= 8);
    let mut trials = Vec::new();
    for row in rows {
        let [name, namespace, cluster, pods_min, ..] = row.split('\t').collect::<Vec<_>>()[..]
        else {
            panic!("malformed row: {row}");
        };
        let app = Application {
            dir: root.join(name),
            namespace: namespace.to_owned(),
            cluster: cluster.to_owned(),
            pods_min: pods_min.parse().unwrap(),
        };
        let copy = app.clone();
        trials.push(test(&format!("applications::{name}::comes_up"), move || comes_up(&copy)));
        trials.push(test(&format!("applications::{name}::stress_test"), move || stress_test(&app)));
    }
    trials
}

/// Asserts that the application is up after five minutes, without a restart.
fn comes_up(app: &Application) {
    let namespace = &app.namespace;
    let mut runner = run_script(&script(&app.dir, &app.cluster));
    run(&mut runner, &format!("kubectl create namespace {namespace}"));
    run(&mut runner, &format!("kubectl config set-context --current --namespace={namespace}"));
    let applied = run(&mut runner, "kubectl apply --server-side -f app; echo exit $?");
    assert!(applied.trim_end().ends_with("exit 0"), "{applied}");
    for _ in 0..5 {
        run(&mut runner, "sleep 60");
    }
    let pods = run(&mut runner, "kubectl get pods -A --no-headers");
    let mut count = 0;
    for pod in pods.lines() {
        let [_, pod, ready, status, restarts, ..] = pod.split_whitespace().collect::<Vec<_>>()[..]
        else {
            panic!("{pods}");
        };
        let is_ready = status == "Running" && ready.split_once('/').is_some_and(|(a, b)| a == b);
        assert!((is_ready || status == "Completed") && restarts == "0", "{pods}");
        count += usize::from(!SYSTEM_PODS.iter().any(|prefix| pod.starts_with(prefix)));
    }
    assert!(count >= app.pods_min, "{pods}");
}

/// Asserts that `orrery check` brings the application up, and knows the cause of every failure.
fn stress_test(app: &Application) {
    let mut check = Command::new(env!("CARGO_BIN_EXE_orrery"));
    check.arg("check").arg(&app.dir).args(["-n", &app.namespace]);
    let output = check.args(["-o", "json", "--seeds", "1", "--no-proposals"]).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    let report = json(&String::from_utf8_lossy(&output.stdout));
    assert!(!report.at("findings").is_empty());
    for finding in report.at("findings").items() {
        // The one seed takes 20 s to start, which some liveness probes do not allow.
        let is_impatient = finding.at("evidence").text().contains("`livenessProbe`");
        let is_known = !matches!(finding.at("cause").text(), "never-up" | "never-serves" | "other");
        assert!(is_known || is_impatient, "{}", finding.to_json());
    }
}
