//! The way of a kubelet's latest pod, from its arrival to the status that the API server has.

use std::collections::BTreeSet;

use orrery_api::Resource;
use orrery_api::types::Pod;
use orrery_cluster::{Record, Session};
use orrery_diagnosis::Context;
use orrery_i18n::Lang;
use orrery_kubelet::{self as kubelet, About, ContainerRecord, PodRecord};
use orrery_sim::RecordId;
use orrery_view::close_up::Progress::{self, Failed, NotReached, Passed, Running};
use orrery_view::close_up::{Inside, PodStart};
use orrery_view::subject::is_system_namespace;
use smol_str::{SmolStr, format_smolstr};

use super::newest_first;

/// The positions in [`PodStart::stages`].
const ACCEPTED: usize = 0;
const VOLUMES: usize = 1;
const SANDBOX: usize = 2;
const IMAGES: usize = 3;
const CONTAINERS: usize = 4;
const STATUS: usize = 5;

type Stages = [(Progress, SmolStr); 6];

fn about(record: &Record) -> Option<(&About, &kubelet::Record)> {
    let Record::Kubelet(_, record) = record else { return None };
    match record {
        kubelet::Record::Node(..) | kubelet::Record::Container(.., ContainerRecord::Probed(..)) => {
            None
        }
        kubelet::Record::Pod(about, _) | kubelet::Record::Container(about, ..) => {
            Some((about, record))
        }
    }
}

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    about(record).is_some_and(|(it, _)| !is_system_namespace(it.pod.namespace()))
}

pub(super) fn inside(session: &Session, node: &SmolStr, ids: &[RecordId]) -> (bool, Inside) {
    let cluster = session.cluster();
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: true };
    let latest = newest_first(session, ids).find_map(|(id, record)| {
        let (about, kubelet::Record::Pod(_, PodRecord::Added)) = about(&record.payload)? else {
            return None;
        };
        if !node.is_empty() && about.node != *node {
            return None;
        }
        let object = ctx.get(Resource::PODS, about.pod.namespace(), about.pod.name())?;
        let is_present = object.uid() == about.uid && !object.meta().is_deleting();
        Some((id, about, object.get::<Pod>().filter(|_| is_present)?))
    });
    let topology = cluster.topology();
    let first_worker = topology.workers().next().map(|it| topology.name(it));
    let named = Some(node).filter(|it| !it.is_empty());
    let node = named.or(latest.map(|it| &it.1.node)).or(first_worker).unwrap_or(node);
    let start = latest.map(|(added, own, pod)| {
        let later = ids[ids.partition_point(|id| *id < added)..].iter();
        let records = later.filter_map(|id| about(&session.timeline().get(*id)?.payload));
        let records = records.filter(|(it, _)| it.uid == own.uid).map(|(_, it)| it);
        PodStart { pod: own.pod.name().into(), stages: stages(records, own, pod) }
    });
    let is_working = topology.host(node).is_some_and(|it| cluster.kubelet(it).is_some());
    (is_working, Inside::Kubelet(node.clone(), start))
}

fn stages<'a>(
    records: impl Iterator<Item = &'a kubelet::Record>,
    about: &About,
    pod: &Pod,
) -> Stages {
    let mut stages: Stages = std::array::from_fn(|_| (NotReached, SmolStr::default()));
    let mut started = BTreeSet::new();
    let total = about.containers.len();
    for record in records {
        let (at, progress, detail): (usize, Progress, SmolStr) = match record {
            kubelet::Record::Pod(_, record) => match record {
                PodRecord::Added => (ACCEPTED, Passed, SmolStr::default()),
                PodRecord::Rejected(reason) => (ACCEPTED, Failed, (**reason).into()),
                PodRecord::Mounted => (VOLUMES, Passed, SmolStr::default()),
                PodRecord::NetworkNotReady => (SANDBOX, Failed, "NetworkNotReady".into()),
                PodRecord::SandboxFailed(reason) => (SANDBOX, Failed, (**reason).into()),
                PodRecord::SandboxCreated => (SANDBOX, Passed, pod.status.pod_ip.clone()),
                _ => continue,
            },
            kubelet::Record::Container(_, container, record) => match record {
                ContainerRecord::Pulling(image) => (IMAGES, Running, (**image).into()),
                ContainerRecord::Pulled(image) => (IMAGES, Passed, (**image).into()),
                ContainerRecord::PullFailed(image) => (IMAGES, Failed, (**image).into()),
                ContainerRecord::NotStarted(reason) if reason.contains("Image") => {
                    (IMAGES, Failed, (*reason).into())
                }
                ContainerRecord::NotStarted(reason) => (CONTAINERS, Failed, (*reason).into()),
                ContainerRecord::Exited(code) if *code != 0 => {
                    (CONTAINERS, Failed, format_smolstr!("exitCode: {code}"))
                }
                ContainerRecord::Started => {
                    started.insert(*container);
                    let progress = if started.len() == total { Passed } else { Running };
                    (CONTAINERS, progress, format_smolstr!("{}/{total}", started.len()))
                }
                _ => continue,
            },
            kubelet::Record::Node(..) => continue,
        };
        stages[at] = (progress, detail);
    }
    complete(&mut stages, pod);
    stages
}

/// Fills in the stages that leave no record: those with nothing to do, and the one under way.
fn complete(stages: &mut Stages, pod: &Pod) {
    let last = stages.iter().rposition(|it| it.0 != NotReached).unwrap_or(ACCEPTED);
    for stage in stages[..last].iter_mut().filter(|it| it.0 == NotReached) {
        stage.0 = Progress::Skipped;
    }
    if stages[last].0 == Passed {
        stages[last + 1].0 = Running;
    }
    let phase = pod.status.phase.clone();
    stages[STATUS] = match phase.as_str() {
        _ if pod.is_ready() => (Passed, format_smolstr!("{phase}, Ready")),
        "Succeeded" => (Passed, phase),
        "Failed" => (Failed, phase),
        _ => (stages[STATUS].0, phase),
    };
}
