//! The cluster that every run of a test starts from: its workers and add-ons, booted once.

use std::sync::OnceLock;
use std::time::Duration;

use super::limits::WORKERS_MAX;
use super::workers::{self, CONTROL_PLANE};
use orrery_api::types::Pod;
use orrery_api::{Resource, Value};
use orrery_cluster::{Config, Machine, Style};
use orrery_finding_texts::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Notes};
use orrery_load::words::Error;
use orrery_report::Options;

/// The time until the control plane answers and the nodes have registered.
const BOOT: Duration = Duration::from_secs(15);
/// The longest wait for the system's pods.
const SYSTEM_PODS_MAX: Duration = Duration::from_secs(120);

pub(crate) struct Testbed {
    pub workers: Vec<Machine>,
    /// The commands that label the workers and cordon the master.
    preparation: Vec<String>,
    /// The manifests of the add-ons.
    addons: Vec<Value>,
    /// The cluster of each seed that has been asked for.
    boots: Vec<OnceLock<Driver>>,
}

impl PartialEq for Testbed {
    fn eq(&self, other: &Self) -> bool {
        (&self.workers, &self.preparation, &self.addons)
            == (&other.workers, &other.preparation, &other.addons)
    }
}

impl Testbed {
    pub(crate) fn new(input: &Input, options: &Options, notes: &mut Notes) -> Result<Self, Error> {
        let (workers, mut preparation) = match options.workers {
            None if input.workers.len() > WORKERS_MAX as usize => {
                return Err(Error::new(texts::too_many_nodes(input.workers.len(), WORKERS_MAX)));
            }
            None if !input.workers.is_empty() => (input.workers.clone(), Vec::new()),
            _ => workers::for_input(input, options, notes),
        };
        let has = |test: fn(&Item) -> bool| input.items.iter().any(test);
        let mut addons = Vec::new();
        if has(|it| it.resource == Resource::HORIZONTALPODAUTOSCALERS) {
            addons.extend(addon("metrics-server"));
            notes.add(texts::METRICS_SERVER);
        }
        if has(Item::needs_disk_driver) {
            addons.extend(addon("csi-disk"));
        }
        if input.needs_local_provisioner {
            let objects = managed(orrery_cluster::LOCAL_STORAGE).into_iter();
            addons.extend(objects.filter(|it| it.at("kind").text() != "StorageClass"));
            notes.add(texts::at_rest::LOCAL_PROVISIONER);
        }
        // A provider's control plane takes no pods, whatever they tolerate.
        if !has(|it| workers::required_labels(it).iter().any(|(key, _)| *key == CONTROL_PLANE)) {
            preparation.push(format!("kubectl cordon {}", master_name(&workers)));
        }
        Ok(Self {
            workers,
            addons,
            preparation,
            boots: vec![OnceLock::new(); options.seeds.max(2) as usize],
        })
    }

    pub(crate) fn zones(&self) -> usize {
        self.workers.iter().filter_map(Machine::zone).collect::<orrery_sim::VecSet<_>>().len()
    }

    /// Returns the cluster of a seed, once its system pods are ready.
    pub(crate) fn boot(&self, seed: u32) -> Driver {
        let boot = || {
            let named = vec![master_name(&self.workers).into()];
            let workers = self.workers.clone();
            let base = Config::new(seed.into(), 1, Style::Kubeadm);
            let mut driver = Driver::new(Config { workers, named, assumes_calls: false, ..base });
            driver.wait(BOOT);
            self.preparation.iter().for_each(|line| _ = driver.run(line.clone()));
            // If an add-on fails, so do the workloads that need it.
            _ = driver.apply("stress-add-ons.yaml", &self.addons, "");
            driver.wait(Duration::from_secs(1));
            driver.wait_until(SYSTEM_PODS_MAX, |it| {
                it.list(Resource::PODS, "kube-system").all(|it| it.get().is_some_and(Pod::is_ready))
            });
            driver
        };
        self.boots[seed as usize - 1].get_or_init(boot).clone()
    }
}

fn master_name(workers: &[Machine]) -> &'static str {
    if workers.iter().any(|it| it.name == "master") { "orrery-master" } else { "master" }
}

/// Returns an add-on as a provider runs it: its controllers are out of the reach of disruptions,
/// and a node takes as many disks as a cloud instance does.
pub(crate) fn addon(name: &str) -> Vec<Value> {
    managed(orrery_scenario::addon_manifest(name).unwrap_or_default())
}

fn managed(text: &str) -> Vec<Value> {
    let text = text.replace("--max-volumes-per-node=3", "--max-volumes-per-node=25");
    let manage = |mut value: Value| {
        let is_controller = matches!(value.at("kind").text(), "Deployment" | "StatefulSet");
        if is_controller || value.at("kind").text() == "DaemonSet" {
            let pod = value.entry_path(&["spec", "template", "spec"]);
            *pod.entry("tolerations") = vec![Value::map([("operator", "Exists".into())])].into();
            if is_controller {
                *pod.entry_path(&["nodeSelector", CONTROL_PLANE]) = "".into();
            }
        }
        value
    };
    orrery_manifest::read(&text).0.into_iter().map(|it| manage(it.value)).collect()
}
