//! What the user can do at once about the root cause of a failure.

use orrery_api::{Object, Resource, Value};
use orrery_app::Template;
use orrery_finding_texts::app_faults;
use orrery_finding_texts::diagnosis::request as texts;
use orrery_images::Protocol;
use orrery_images::behavior::Behavior;
use orrery_lang::{Bilingual, Lang, Message, in_each};

use super::Findings;
use super::root_cause::{Outage, RootCause};
use crate::advice::{self, Obstacle};
use crate::{Remedy, shell};

/// Returns the remedies, each with its label in English and Korean. A workload that is scaled to 0
/// gets `replicas` again.
pub fn repairs(findings: &Findings, root: &RootCause, replicas: i64) -> Vec<(Bilingual, Remedy)> {
    let mut all = Vec::new();
    if let Some((label, line)) = command(findings, root, replicas) {
        all.push((in_each(|lang| label.brief(lang)), Remedy::Run(line)));
    }
    if let Some([english, korean]) = &root.diagnosis {
        for ((label, remedy), (translated, _)) in english.remedies.iter().zip(&korean.remedies) {
            all.push(([label.clone(), translated.clone()], remedy.clone()));
        }
    }
    all
}

fn command(findings: &Findings, root: &RootCause, replicas: i64) -> Option<(Message, String)> {
    let workload = root.workload.as_ref()?;
    let scale = |to: i64| shell::kubectl("scale", workload, &format!("--replicas={to}"));
    match root.outage.as_ref()? {
        Outage::ScaledToZero => Some((texts::scale_to(workload.name(), replicas), scale(replicas))),
        _ if needs_second_replica(findings, root) => Some((texts::ADD_REPLICA.into(), scale(2))),
        Outage::Exited(_) if !root.is_injected => {
            Some((app_faults::REPAIR.into(), stop_crashing(root)?))
        }
        _ => None,
    }
}

/// Returns whether the only pod was lost, and a copy of it would do. One of a database would not.
pub(super) fn needs_second_replica(findings: &Findings, root: &RootCause) -> bool {
    let deployment = root.workload.as_ref().filter(|it| it.resource() == Resource::DEPLOYMENTS);
    matches!(root.outage, Some(Outage::OnlyPodOn(_)))
        && deployment.is_some_and(|it| obstacle(findings, it).is_none())
}

/// Returns why a workload should get no further pod.
pub(super) fn obstacle(findings: &Findings, workload: &Object) -> Option<Obstacle> {
    let ctx = findings.context(Lang::En);
    let is_shared = |name: &str| {
        let claim = ctx.get(Resource::PERSISTENTVOLUMECLAIMS, workload.namespace(), name);
        claim.is_some_and(|it| advice::is_shared(&it.to_value()))
    };
    let value = workload.to_value();
    let replicas = value.at("spec").at("replicas").as_int()?;
    let Template { meta, spec, .. } = Template::of(workload)?;
    let profiles = findings.cluster.profiles();
    let mut ports =
        spec.containers.iter().flat_map(|it| Behavior::of(it, &spec, &meta, profiles).ports());
    let is_entrance = findings.failure.plan.is_ingress && findings.failure.root == 0;
    let is_store = replicas == 1 && !is_entrance && ports.any(|it| it.1 == Protocol::Tcp);
    Obstacle::of(&value, replicas, profiles, &is_shared)
        .or(is_store.then_some(Obstacle::MayKeepData))
}

/// Returns the commands that remove the annotations that make the pod exit, if it has any.
fn stop_crashing(root: &RootCause) -> Option<String> {
    let names = root.annotations("exit-");
    let template = Template::of(root.workload.as_ref()?)?;
    let pod = root.pod.as_ref()?;
    let is_inherited = template.meta.annotation(names.first()?).is_some();
    let removals: Vec<String> = names.iter().map(|name| shell::word(&format!("{name}-"))).collect();
    // A StatefulSet does not replace a pod that is not ready, so the pod always loses them too.
    let of_pod = shell::kubectl("annotate", pod, &removals.join(" "));
    if !is_inherited || template.workload.resource() == Resource::PODS {
        return Some(of_pod);
    }
    let mut patch = Value::Null;
    let annotations = patch.entry_path(&["spec", "template", "metadata", "annotations"]);
    for name in names {
        *annotations.entry(name) = Value::Null;
    }
    let flags = format!("--type=merge -p {}", shell::word(&patch.to_json()));
    Some(format!("{of_pod}; {}", shell::kubectl("patch", template.workload, &flags)))
}
