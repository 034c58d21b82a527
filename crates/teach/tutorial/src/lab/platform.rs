//! What a lab finds on its platform: the cluster of its backend, and the platform's own files.

use orrery_cluster::Config;
use orrery_i18n::{in_both, lab as texts};
use orrery_view::Bilingual;

use super::{Asset, Part};
use crate::text::patterns;

const MASTER: &str = "controlplane";
pub(crate) const WORKER: &str = "node01";
/// The addresses of the two machines in the presets.
const MASTER_ADDRESS: &str = "172.30.1.2";
const WORKER_ADDRESS: &str = "172.30.2.2";
/// The programs with which a script waits for the cluster, which is up already.
const WAITING_PROGRAMS: [&str; 4] =
    ["/ks/wait-background.sh", "/ks/k8s.sh", "/usr/local/bin/launch.sh", "/usr/local/bin/start.sh"];

patterns! {
    /// Killercoda's and Katacoda's address of a machine's port.
    PORT_ADDRESS = concat!(
        r"\{\{TRAFFIC_HOST(\d)_(\d+)\}\}",
        r"|https?://\[\[HOST(\d?)_SUBDOMAIN\]\]-(\d+)-\[\[KATACODA_HOST\]\][\w.-]*",
    );
    /// The backends that the presets model. Others differ in size, version or distribution.
    MODELED = r"^kubernetes-kubeadm-(1node|2nodes)$";
}

/// Replaces the platforms' placeholders for addresses with those of the simulated machines.
pub(super) fn with_addresses(text: &str) -> String {
    let address = |found: &regex_lite::Captures<'_>| {
        let group = |at: usize| found.get(at).or(found.get(at + 2)).map_or("", |it| it.as_str());
        let host = if group(1) == "2" { WORKER } else { "localhost" };
        format!("http://{host}:{}", group(2))
    };
    let text = PORT_ADDRESS.replace_all(text, address);
    let text = text.replace("[[HOST_IP]]", MASTER_ADDRESS).replace("[[HOST1_IP]]", MASTER_ADDRESS);
    text.replace("[[HOST2_IP]]", WORKER_ADDRESS)
}

/// The cluster on which a lab runs.
#[derive(Default)]
pub(crate) struct Platform {
    /// The script that builds it.
    pub setup: String,
    /// The machine on which the reader and the scripts work.
    pub home: &'static str,
    pub worker: Option<&'static str>,
    /// The sentence that says so, if it is only the nearest to the lab's own.
    pub note: Option<Bilingual>,
}

impl Platform {
    pub(super) fn of(backend: &str, parts: &[Part]) -> Self {
        let is_minikube = backend.contains("minikube");
        let has_one_node = is_minikube || backend.contains("1node");
        let home = if is_minikube { "minikube" } else { MASTER };
        let mut preset = if has_one_node { "killercoda-1" } else { "killercoda-2" };
        let mut cluster = format!("cluster {preset}");
        if is_minikube {
            preset = "kubeadm";
            cluster = format!(
                "cluster kubeadm tainted=no with=local-path\nmaster {home} ip={MASTER_ADDRESS}"
            );
        }
        // These backends have no cluster until the lab either launches or builds one.
        let is_bare = backend.starts_with("kubernetes-cluster:") || backend.starts_with("ubuntu");
        if is_bare && mentions(parts, "kubeadm init") && !mentions(parts, "launch.sh") {
            preset = "empty";
            cluster = format!(
                "cluster empty\nmaster {MASTER} ip={MASTER_ADDRESS}\nnode {WORKER} ip={WORKER_ADDRESS}"
            );
        }
        let name = if backend.is_empty() { "\"\"" } else { backend };
        let note = texts::other_backend(name, preset, &Config::teaching(0).version);
        Self {
            // A check may compare a new certificate's dates with the old ones, to the minute.
            setup: format!("{cluster}\nwait 60s\nterminal {home}\n"),
            home,
            worker: (!has_one_node).then_some(WORKER),
            note: (!MODELED.is_match(backend)).then(|| in_both(note)),
        }
    }

    /// Returns the platform's own files.
    pub(crate) fn files() -> Vec<Asset> {
        let file = |path: &str, mode: &str, text: &str| Asset {
            is_on_worker: false,
            path: path.to_owned(),
            mode: mode.to_owned(),
            text: text.to_owned(),
        };
        let mut all = Vec::from(WAITING_PROGRAMS.map(|path| file(path, "+x", "true\n")));
        all.push(file("/etc/killercoda/host", "", "http://localhost:PORT\n"));
        all
    }

    /// Returns the command that gives the master the other name that it has on the platforms.
    pub(crate) fn naming() -> String {
        format!("echo '{MASTER_ADDRESS} host01' >> /etc/hosts")
    }
}

fn mentions(parts: &[Part], command: &str) -> bool {
    parts.iter().any(|part| {
        let blocks = part.markup.blocks.iter().map(|it| &it.block.text);
        let others = [&part.background, &part.foreground, &part.markup.markdown];
        blocks.chain(others).any(|text| text.contains(command))
    })
}
