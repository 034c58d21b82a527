//! The milestones of the zoomed pod, read from the records that the timeline never evicts.

use smol_str::SmolStr;

use orrery_api::types::Pod;
use orrery_api::{Resource, Typed, Uid};
use orrery_apiserver::key_of;
use orrery_cluster::{BranchId, Cluster, Record, Session};
use orrery_etcd as etcd;
use orrery_i18n::pod_state as texts;
use orrery_kubelet::{self as kubelet, ContainerRecord, PodRecord};
use orrery_sim::{RecordId, Time};
use orrery_view::Bilingual;
use orrery_view::pod_card::{Milestone, PodCardView};
use orrery_view::story::ActivityEvent;
use orrery_view::timebar::{LanesView, Marker, MarkerKind};

use super::headline::both;
use crate::names::instant;

/// The number of a pod's latest milestones that are kept: hours of a crash loop.
const MILESTONES_MAX: usize = 100;

/// The milestones of one pod on one branch, including those after the displayed time.
#[derive(Default)]
pub(super) struct Milestones {
    subject: Option<(BranchId, Uid)>,
    /// The first unread record.
    next: RecordId,
    /// Each milestone, with its position in the history.
    found: Vec<(u64, Milestone)>,
    /// The containers that have started.
    started: Vec<u8>,
    is_deleting: bool,
}

impl Milestones {
    /// Reads the new records of the active branch.
    pub(super) fn update(&mut self, session: &Session, pod: &Typed<Pod>, create_revision: u64) {
        let subject = Some((session.active(), pod.uid()));
        if self.subject != subject {
            *self = Self { subject, ..Self::default() };
        }
        let stored_at = key_of(Resource::PODS, &pod.key());
        for (_, record) in session.timeline().retained_from(self.next) {
            let described = match &record.payload {
                Record::Etcd(_, etcd::Record::Written { revision, key, .. }) => {
                    let is_creation = *revision == create_revision && *key == stored_at;
                    is_creation.then(|| (texts::CREATED.map(String::from), false))
                }
                Record::Kubelet(_, record) => self.describe(record, pod),
                _ => None,
            };
            if let Some((label, is_failure)) = described {
                if self.found.len() == MILESTONES_MAX {
                    self.found.remove(0);
                }
                let at = instant(session.cluster(), record.time);
                self.found.push((record.position, Milestone { at, label, is_failure }));
            }
        }
        self.next = self.next.max(session.timeline().next_id());
    }

    /// Returns the label of a record that is a milestone, and whether it is a failure.
    fn describe(
        &mut self,
        record: &kubelet::Record,
        pod: &Typed<Pod>,
    ) -> Option<(Bilingual, bool)> {
        match record {
            kubelet::Record::Pod(about, PodRecord::Deleting) if about.uid == pod.uid() => {
                let was_deleting = std::mem::replace(&mut self.is_deleting, true);
                (!was_deleting).then(|| (texts::DELETING.map(String::from), false))
            }
            kubelet::Record::Container(about, at, record) if about.uid == pod.uid() => {
                let name = about.containers.get(usize::from(*at))?;
                let (label, is_failure) = match record {
                    ContainerRecord::Started if self.started.contains(at) => {
                        (texts::restarted(name), false)
                    }
                    ContainerRecord::Started => {
                        self.started.push(*at);
                        (texts::started(name), false)
                    }
                    ContainerRecord::Exited(code) => {
                        (texts::exit(name, *code), *code != 0 && !self.is_deleting)
                    }
                    ContainerRecord::PullFailed(_) => (texts::pull_failed(name), true),
                    _ => return None,
                };
                Some((both(label), is_failure))
            }
            _ => None,
        }
    }

    /// Returns the milestones that have passed, with the start of any present throttling.
    pub(super) fn until_now(&self, cluster: &Cluster, detail: &PodCardView) -> Vec<Milestone> {
        let passed = self.found.iter().filter(|it| it.0 <= cluster.moment().position);
        let mut all: Vec<Milestone> = passed.map(|(_, milestone)| milestone.clone()).collect();
        // The API's times are whole seconds, and the ages beside the containers come from them.
        for milestone in &mut all {
            let time = cluster.config().start + milestone.at;
            milestone.at = instant(cluster, Time::from_secs(time.as_secs()));
        }
        for container in &detail.containers {
            let Some(at) = container.throttled_since else { continue };
            let label = both(texts::throttling_began(&container.name));
            let index = all.partition_point(|it| it.at <= at);
            all.insert(index, Milestone { at, label, is_failure: false });
        }
        all
    }

    /// Adds a marker for each milestone.
    pub(super) fn mark(&self, lanes: &mut LanesView) {
        for (position, milestone) in &self.found {
            let kind = if milestone.is_failure { MarkerKind::PodFailure } else { MarkerKind::Pod };
            let deed = ActivityEvent::Did(milestone.label.each_ref().map(SmolStr::new));
            let marker = Marker { at: milestone.at, position: *position, kind, deed };
            let index = lanes.markers.partition_point(|it| it.position <= *position);
            lanes.markers.insert(index, marker);
        }
    }
}
