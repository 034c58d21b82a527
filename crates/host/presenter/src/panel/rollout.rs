//! The bar of a rollout: a workload's pods by revision, and the bounds of its strategy.

use orrery_api::types::{Deployment, Pod};
use orrery_api::{IntOrString, Object, Resource};
use orrery_app::Template;
use orrery_cluster::Cluster;
use orrery_i18n::{Lang, inspector as texts};
use orrery_sim::SharedSort;
use orrery_ui_model::panel::{PodGroup, RolloutBar, RolloutBounds};
use orrery_view::rollout::Revision;
use orrery_view::subject::ObjectId;

use crate::lookup::served;
use crate::map::rollouts::revisions_of;

/// Returns the bar of a workload that has pods of an old revision.
pub(super) fn bar(cluster: &Cluster, id: &ObjectId, lang: Lang) -> Option<RolloutBar> {
    let revisions = revisions_of(cluster, id).filter(|it| it.kept.len() > 1)?;
    let workload = served(cluster, id)?;
    let is_owned = |pod: &&Object| {
        pod.meta().controller().is_some_and(|owner| {
            owner.uid == workload.uid()
                || revisions.kept.iter().any(|(name, _)| name == owner.name.as_str())
        })
    };
    let owned = cluster.collection(Resource::PODS)?.in_namespace(&id.namespace).filter(is_owned);
    let pods: Vec<(&Object, &Pod, Revision)> = owned
        .filter_map(|object| Some((object, object.get::<Pod>()?, revisions.of(object)?)))
        .filter(|(_, pod, _)| !pod.is_terminal())
        .collect();
    let (_, old, _) = pods.iter().find(|(.., revision)| revision.is_old)?;
    let template = Template::of(workload)?;
    let mut pairs = old.spec.containers.iter().zip(template.spec.containers.iter());
    let changed = pairs.position(|(old, new)| old.image != new.image).unwrap_or(0);

    // The new revision always has both groups, so that the rows below the bar stay in place.
    let latest = revisions.kept.iter().find(|(_, revision)| !revision.is_old)?.1;
    let image = &template.spec.containers.get(changed)?.image;
    let empty =
        |revision, is_ready| PodGroup { revision, is_ready, count: 0, image: image.clone() };
    let mut groups = vec![empty(latest, true), empty(latest, false)];
    let mut terminating = 0;
    for (object, pod, revision) in pods {
        if object.meta().is_deleting() {
            terminating += 1;
            continue;
        }
        let is_ready = pod.is_ready();
        let known = groups.iter().position(|it| it.revision == revision && it.is_ready == is_ready);
        let at = known.unwrap_or(groups.len());
        groups.extend(known.is_none().then(|| empty(revision, is_ready)));
        groups[at].count += 1;
        let container = pod.spec.containers.get(changed);
        groups[at].image = container.map(|it| it.image.clone()).unwrap_or_default();
    }
    groups.shared_sort_by_key(|it| (!it.is_ready, it.revision.number));
    Some(RolloutBar {
        workload: id.clone(),
        title: title(workload, lang),
        groups,
        terminating,
        bounds: workload.get::<Deployment>().and_then(bounds),
    })
}

fn title(workload: &Object, lang: Lang) -> String {
    let is_deployment = workload.resource() == Resource::DEPLOYMENTS;
    let field = if is_deployment { "strategy" } else { "updateStrategy" };
    match workload.to_value().at_path(&["spec", field, "type"]).text() {
        "RollingUpdate" => texts::ROLLING_UPDATE[lang].to_owned(),
        other => texts::strategy(other).text(lang),
    }
}

/// Returns the bounds of a rolling update. Models ResolveFenceposts.
fn bounds(deployment: &Deployment) -> Option<RolloutBounds> {
    let replicas = deployment.spec.replicas?;
    let rolling = deployment.spec.strategy.rolling_update.as_ref()?;
    let scaled = |value: Option<&IntOrString>, rounds_up| value?.scaled(replicas, rounds_up);
    let surge = scaled(rolling.max_surge.as_ref(), true)?;
    let unavailable = scaled(rolling.max_unavailable.as_ref(), false)?.max(i32::from(surge == 0));
    Some(RolloutBounds {
        ready_min: (replicas - unavailable).try_into().unwrap_or(0),
        pods_max: replicas.saturating_add(surge).try_into().ok()?,
    })
}
