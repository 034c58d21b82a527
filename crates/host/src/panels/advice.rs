//! Troubleshooting advice for a Pod, PersistentVolumeClaim or Service stuck on storage or the
//! cloud.

use orrery_api::types::{Event, Pod};
use orrery_api::{Key, Object, Resource};
use orrery_cluster::Cluster;
use orrery_view::i18n::Lang;
use orrery_view::panel::{Block, Headline};
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::Subject;

/// An Event reason, a substring of its message, and the advice. The first match wins.
type Advice = (&'static str, &'static str, fn(Lang) -> &'static str);

const ADVICE: [Advice; 11] = [
    ("FailedToScaleUpGroup", "", Lang::advice_sold_out),
    ("NotTriggerScaleUp", "max node group size", Lang::advice_no_machines),
    ("FailedScheduling", "PersistentVolume's node affinity", Lang::advice_other_zone),
    ("FailedScheduling", "unbound immediate", Lang::advice_unbound),
    ("FailedAttachVolume", "Multi-Attach", Lang::advice_attached),
    ("Evicted", "ephemeral", Lang::advice_full_disk),
    ("ProvisioningFailed", "storageclass", Lang::advice_no_class),
    ("ProvisioningFailed", "", Lang::advice_no_disk),
    ("ExternalProvisioning", "", Lang::advice_no_provisioner),
    ("FailedBinding", "no storage class is set", Lang::advice_no_class),
    ("SyncLoadBalancerFailed", "", Lang::advice_no_balancer),
];

/// Returns the Event that explains a stuck object, with advice; `None` if the object is not stuck.
pub fn block(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Block> {
    let Subject::Object(id) = subject else { return None };
    let resource = Resource::of_kind("v1", &id.kind)?;
    let object = cluster.collection(resource)?.get(&Key::new(&id.namespace, &id.name))?;
    is_stuck(object).then_some(())?;
    let events = cluster.collection(Resource::EVENTS)?.in_namespace(&id.namespace);
    let events = events.filter_map(|event| Some(&*event.get::<Event>()?.body));
    let involved: Vec<_> =
        events.filter(|event| event.involved_object.uid == object.uid()).collect();
    ADVICE.into_iter().find_map(|(reason, part, advice)| {
        let event = involved.iter().rfind(|it| it.reason == reason && it.message.contains(part))?;
        Some(Block::Headline(Headline {
            state: Some(PodDisplayState::Failed),
            title: lang.advice_title().into(),
            text: advice(lang).into(),
            message: format!("{reason}: {}", event.message),
            ..Headline::default()
        }))
    })
}

fn is_stuck(object: &Object) -> bool {
    match (object.get::<Pod>(), object.resource()) {
        (Some(pod), _) => pod.status.phase == "Pending" || pod.status.reason == "Evicted",
        (_, Resource::PERSISTENTVOLUMECLAIMS) => {
            object.part("status").at("phase").text() == "Pending"
        }
        (_, Resource::SERVICES) => {
            object.field("spec.type").is_some_and(|kind| kind == "LoadBalancer")
                && object.to_value().at_path(&["status", "loadBalancer", "ingress"]).is_empty()
        }
        _ => false,
    }
}
