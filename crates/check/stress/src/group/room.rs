//! The room that the workloads outside a group take, on the nodes and in the quotas.

use super::{Group, is_lasting, pod_count};
use orrery_api::types::PodSpec;
use orrery_api::{Codec, Key, Quantity, Resource, Value, resources};
use orrery_cluster::Machine;
use orrery_load::input::{Input, Item};

const RESOURCES: [&str; 2] = ["cpu", "memory"];
/// The share of the nodes that is left to the system's pods, as a divisor.
const SYSTEM_SHARE: i128 = 20;
/// The most filler pods for each worker.
const FILLERS_MAX: i128 = 2;

/// The pods of one workload.
struct Load<'a> {
    index: usize,
    item: &'a Item,
    is_member: bool,
    /// With the defaults of the namespace's LimitRanges.
    pod: PodSpec,
    count: i128,
    /// The most pods that it can have during a run.
    peak: i128,
}

/// Amounts are in thousandths.
pub(super) struct Room<'a> {
    input: &'a Input,
    workers: &'a [Machine],
    loads: Vec<Load<'a>>,
}

fn amount(quantity: Option<Quantity>) -> i128 {
    quantity.map_or(0, Quantity::milli_value).into()
}

fn read(value: &Value) -> i128 {
    amount(Quantity::parse(value.to_json().trim_matches('"')))
}

fn write(name: &str, amount: i128) -> Value {
    if name.ends_with("cpu") { format!("{amount}m") } else { (amount / 1000).to_string() }.into()
}

fn entries(map: &Value) -> impl Iterator<Item = (&str, &Value)> {
    map.as_map().into_iter().flat_map(|it| it.iter()).map(|(key, value)| (key.as_str(), value))
}

/// Returns the defaults for containers that a workload's namespace has; null if it has none.
fn limit_range<'a>(input: &'a Input, workload: &Item) -> &'a Value {
    let ranges =
        input.all_of(Resource::LIMITRANGES).filter(|it| it.namespace() == workload.namespace());
    let mut limits = ranges.flat_map(|it| it.spec().at("limits").items());
    limits.find(|it| it.at("type").text() == "Container").unwrap_or(Value::null())
}

/// Returns a workload's pod. A limit is the default of its request, before those of the `range`.
pub(crate) fn with_defaults(workload: &Item, range: &Value) -> PodSpec {
    let mut pod = workload.pod_spec().clone();
    for container in pod.entry("containers").make_list() {
        let own = container.at("resources").at("limits").clone();
        for (part, defaults) in [
            ("requests", &own),
            ("requests", range.at("defaultRequest")),
            ("requests", range.at("default")),
            ("limits", range.at("default")),
        ] {
            for (name, value) in entries(defaults) {
                let field = container.entry_path(&["resources", part, name]);
                if field.is_null() {
                    *field = value.clone();
                }
            }
        }
    }
    PodSpec::load(&pod)
}

fn is_scoped(quota: &Item) -> bool {
    !quota.spec().at("scopes").is_empty() || !quota.spec().at("scopeSelector").is_empty()
}

impl Load<'_> {
    /// Returns what one pod takes of a resource, as a quota names it.
    fn each(&self, name: &str) -> i128 {
        let claims = self.item.spec().at("volumeClaimTemplates").items();
        let size = |it: &Value| read(it.at_path(&["spec", "resources", "requests", "storage"]));
        match (name, name.strip_prefix("limits.")) {
            ("pods" | "count/pods", _) => 1000,
            ("persistentvolumeclaims", _) => 1000 * claims.len() as i128,
            ("requests.storage", _) => claims.iter().map(size).sum(),
            (_, Some(name)) => amount(resources::pod_limits(&self.pod).get(name)),
            _ => {
                amount(resources::pod_requests(&self.pod).get(name.trim_start_matches("requests.")))
            }
        }
    }

    fn total(&self, name: &str) -> i128 {
        self.each(name) * self.count
    }

    fn peak_total(&self, name: &str) -> i128 {
        self.each(name) * self.peak
    }
}

impl<'a> Room<'a> {
    pub(super) fn new(input: &'a Input, group: &Group, workers: &'a [Machine]) -> Self {
        let bounded = |count: i64| i128::from(count.clamp(0, i32::MAX.into()));
        let load = |(index, item): (usize, &'a Item)| {
            let is_member = group.is_member[index];
            let count = bounded(pod_count(input, item, workers));
            let autoscalers = input.targeting(Resource::HORIZONTALPODAUTOSCALERS, item);
            let most = autoscalers.filter_map(|it| it.spec().at("maxReplicas").as_int()).max();
            let peak = if is_member { bounded(most.unwrap_or(0)).max(2 * count) } else { count };
            let pod = with_defaults(item, limit_range(input, item));
            Load { index, item, is_member, pod, count, peak }
        };
        let loads =
            input.items.iter().enumerate().filter(|it| is_lasting(it.1)).map(load).collect();
        Self { input, workers, loads }
    }

    fn others(&self) -> impl Iterator<Item = &Load<'a>> {
        self.loads.iter().filter(|it| !it.is_member)
    }

    fn sizes(&self, name: &str) -> impl Iterator<Item = i128> {
        self.workers.iter().map(move |it| {
            amount(Quantity::parse(if name == "cpu" { &it.cpu } else { &it.memory }))
        })
    }

    /// Returns whether the workloads request more than half of the workers.
    pub(super) fn is_half_full(&self) -> bool {
        RESOURCES.iter().any(|name| {
            2 * self.loads.iter().map(|it| it.total(name)).sum::<i128>() > self.sizes(name).sum()
        })
    }

    /// Returns whether a pod of the group may find no node during an update or a drain.
    pub(super) fn is_crowded(&self) -> bool {
        let is_short = |name: &&str| {
            let capacity: i128 = self.sizes(name).sum();
            let drained = self.sizes(name).max().unwrap_or(0);
            let largest = self.loads.iter().filter(|it| it.is_member).map(|it| it.each(name)).max();
            // Each node can have almost a pod's size left over.
            let left_over = largest.unwrap_or(0) * self.workers.len() as i128;
            let needed: i128 = self.loads.iter().map(|it| it.peak_total(name)).sum();
            left_over > 0 && needed + left_over > capacity - drained - capacity / SYSTEM_SHARE
        };
        self.is_half_full() && RESOURCES.iter().any(is_short)
    }

    /// Returns whether an object is a quota that a run can reach.
    fn is_in_reach(&self, quota: &Item) -> bool {
        let counted = || self.loads.iter().filter(|it| it.item.namespace() == quota.namespace());
        quota.resource == Resource::RESOURCEQUOTAS
            && counted().any(|it| it.is_member)
            && counted().any(|it| !it.is_member)
            && entries(quota.spec().at("hard")).any(|(name, hard)| {
                counted().map(|it| it.peak_total(name)).sum::<i128>() > read(hard)
            })
    }

    /// Returns the indexes of the workloads that compete with the group for room.
    pub(super) fn rivals(&self) -> Vec<usize> {
        let quotas = self.input.items.iter().filter(|it| self.is_in_reach(it));
        let namespaces: Vec<&str> = quotas.map(Item::namespace).collect();
        let is_crowded = self.is_crowded();
        let rivals =
            self.others().filter(|it| is_crowded || namespaces.contains(&it.item.namespace()));
        rivals.map(|it| it.index).collect()
    }

    /// Returns whether an object is a quota whose use by the others matters and is unknown.
    pub(super) fn ignores_others(&self, quota: &Item) -> bool {
        self.is_in_reach(quota) && is_scoped(quota)
    }

    /// Returns what the others leave of a quota; `None` if their use does not matter.
    pub(super) fn reduced_quota(&self, quota: &Item) -> Option<Item> {
        let mut reduced = (self.is_in_reach(quota) && !is_scoped(quota)).then(|| quota.clone())?;
        for (name, hard) in entries(quota.spec().at("hard")) {
            let counted = self.others().filter(|it| it.item.namespace() == quota.namespace());
            let used: i128 = counted.map(|it| it.total(name)).sum();
            if used > 0 {
                *reduced.value.entry_path(&["spec", "hard", name]) =
                    write(name, (read(hard) - used).max(0));
            }
        }
        Some(reduced)
    }

    /// Returns the number of filler pods for each worker. Each costs time in every run, so one does
    /// if it fits beside the group, and a smaller one could not move to another worker either.
    fn fillers_per_worker(&self) -> i128 {
        let workers = self.workers.len().max(1) as i128;
        let share = |name: &str| self.others().map(|it| it.total(name)).sum::<i128>() / workers;
        let fits = |name: &&str| {
            let members = self.loads.iter().filter(|it| it.is_member);
            let own = members.map(|it| it.each(name) * ((it.count + workers - 1) / workers));
            let needed = share(name) + own.sum::<i128>();
            self.sizes(name).all(|size| needed <= size - size / SYSTEM_SHARE)
        };
        let cannot_move = |name: &&str| {
            let needed = share(name) + share(name) / FILLERS_MAX;
            self.sizes(name).all(|size| needed > size)
        };
        if RESOURCES.iter().all(fits) && RESOURCES.iter().any(cannot_move) {
            1
        } else {
            FILLERS_MAX
        }
    }

    /// Returns a few idle pods that request as much as the others do, if there are any.
    pub(super) fn filler(&self) -> Option<Item> {
        let pods: i128 = self.others().map(|it| it.count).sum();
        let count = Some(pods.min(self.fillers_per_worker() * self.workers.len() as i128))
            .filter(|it| *it > 0)?;
        let share = |name| {
            (name, write(name, self.others().map(|it| it.total(name)).sum::<i128>() / count))
        };
        let container = Value::map([
            ("name", "pause".into()),
            ("image", "registry.k8s.io/pause:3.10".into()),
            ("resources", Value::map([("requests", Value::map(RESOURCES.map(share)))])),
        ]);
        let labels = Value::map([("stress-test/filler", "true".into())]);
        let mut spec = Value::map([("replicas", (count as i64).into())]);
        *spec.entry_path(&["selector", "matchLabels"]) = labels.clone();
        *spec.entry_path(&["template", "metadata", "labels"]) = labels;
        *spec.entry_path(&["template", "spec", "containers"]) = vec![container].into();
        let key = Key::new("kube-public", "other-workloads");
        Some(Item::new(Resource::REPLICASETS, &key, Value::map([("spec", spec)])))
    }
}
