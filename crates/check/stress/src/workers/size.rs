//! The number and the size of the workers, unless the user sets them: enough for the pods.

use crate::group::room::with_defaults;
use crate::limits::WORKERS_MAX;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Quantity, Resource, Value, resources};
use orrery_finding_texts::stress::supply as texts;
use orrery_load::input::{Input, Item, Notes};
use orrery_report::Options;

/// The largest request that is taken at its word, in thousandths. `cpu: 100` and `memory: 256Gi`
/// have the wrong unit.
const CPU_MAX: i128 = 96 * 1000;
const MEMORY_MAX: i128 = 250 * GIB;
const GIB: i128 = 1000 << 30;

/// Returns whether a pod of one workload refuses a node that has a pod of another.
fn repels(workload: &Item, other: &Item) -> bool {
    let host_ports = |it: &Item| -> Vec<i64> {
        let is_on_host = it.pod_spec().at("hostNetwork").as_bool() == Some(true);
        let field = if is_on_host { "containerPort" } else { "hostPort" };
        let ports = it.containers().iter().flat_map(|it| it.at("ports").items());
        ports.filter_map(|it| it.at(field).as_int()).collect()
    };
    let terms = workload.pod_spec().at_path(&[
        "affinity",
        "podAntiAffinity",
        "requiredDuringSchedulingIgnoredDuringExecution",
    ]);
    let selects = |term: &Value| {
        term.at("topologyKey").text() == super::HOSTNAME
            && workload.namespace() == other.namespace()
            && Selector::from(&LabelSelector::load(term.at("labelSelector")))
                .matches(&other.pod_labels())
    };
    terms.items().iter().any(selects)
        || host_ports(workload).iter().any(|it| host_ports(other).contains(it))
}

fn replicated(input: &Input) -> impl Iterator<Item = &Item> {
    input.items.iter().filter(|it| it.is_workload() && it.resource != Resource::DAEMONSETS)
}

/// Returns a number of workers that gives each of `pools` every zone, and a spare node to pods that
/// need one each.
pub(super) fn count(input: &Input, pools: usize, options: &Options, notes: &mut Notes) -> u32 {
    let exclusive = replicated(input).filter(|it| repels(it, it)).map(|workload| {
        let rivals = replicated(input).filter(|it| repels(workload, it));
        rivals.map(|it| input.replicas(it).clamp(0, WORKERS_MAX.into()) as u32).sum::<u32>() + 1
    });
    let each = exclusive.max().unwrap_or(1).next_multiple_of(options.zones.min(Options::WORKERS));
    let count = each.saturating_mul(pools as u32).clamp(Options::WORKERS, WORKERS_MAX);
    if count > Options::WORKERS {
        notes.add(texts::more_workers(count));
    }
    count
}

/// Returns what a pod requests of a resource, in thousandths.
fn request(item: &Item, name: &str) -> i128 {
    let pod = with_defaults(item, Value::null());
    resources::pod_requests(&pod).get(name).map_or(0, Quantity::milli_value).into()
}

/// Returns the CPUs and the memory of a worker.
pub(super) fn of_worker(
    input: &Input,
    count: u32,
    pools: usize,
    options: &Options,
    notes: &mut Notes,
) -> [String; 2] {
    let defaults = Options::default();
    let is_fixed =
        options.has_fixed_size || options.cpu != defaults.cpu || options.memory != defaults.memory;
    let mut grown = |name: &str, given: &str, max: i128| {
        let given = i128::from(Quantity::parse(given).map_or(1, Quantity::milli_value));
        let mut daemons = 0;
        let mut largest = 0;
        let mut total = 0;
        // Whoever names a node knows its size.
        for item in
            input.items.iter().filter(|it| it.has_pods() && it.pod_spec().at("nodeName").is_null())
        {
            let each = request(item, name);
            if each > if is_fixed { given } else { max } {
                notes.leave_out(texts::too_large(&item.label()));
            } else if item.resource == Resource::DAEMONSETS {
                daemons += each;
            } else {
                largest = largest.max(each);
                total += each * i128::from(input.replicas(item).clamp(0, crate::limits::PODS_MAX));
            }
        }
        // Half of the workers can take all pods, unless the user has said how many there are.
        let share = if options.workers.is_some() {
            0
        } else {
            2 * total * pools as i128 / i128::from(count)
        };
        let needed = daemons + share.max(largest + largest / 8);
        let mut sizes = std::iter::successors(Some(given), |it| it.checked_mul(2));
        sizes.find(|it| *it >= needed).filter(|it| *it > given && !is_fixed)
    };
    let cpu = grown("cpu", &options.cpu, CPU_MAX)
        .map_or(options.cpu.clone(), |it| (it / 1000).to_string());
    let memory = grown("memory", &options.memory, MEMORY_MAX);
    let memory = memory.map_or(options.memory.clone(), |it| format!("{}Gi", it / GIB));
    if cpu != options.cpu || memory != options.memory {
        notes.add(texts::larger_workers(&cpu, &memory));
    }
    [cpu, memory]
}
