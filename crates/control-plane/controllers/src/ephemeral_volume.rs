//! The ephemeral volume controller: creates a pod-owned PersistentVolumeClaim for each generic
//! ephemeral volume.
//!
//! Models pkg/controller/volume/ephemeral/controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::ownership::controller_ref;
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Payload};
use orrery_api::types::Pod;
use orrery_api::{Codec, Key, Object, Resource, Str, Value, volumes};
use orrery_client::Delta;
use orrery_sim::Rng;

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;

/// The ephemeral volume controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct EphemeralVolumes;

/// Claim creations are in flight for the volumes with these names.
#[derive(Clone, Debug)]
pub(crate) struct CreatingClaims(Vec<Str>);

impl Controller for EphemeralVolumes {
    type Key = Key;
    type Progress = CreatingClaims;

    const PROFILE: Profile =
        Profile { source: "ephemeral_volume", ..Profile::named("ephemeral-volume-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::PODS, CLAIMS]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == Resource::PODS {
            if delta.before.is_none() && !ephemeral_volumes(object).is_empty() {
                queue.add(object.key());
            }
            return;
        }
        // A deleted claim is recreated as long as its pod exists.
        if let (None, Some(owner)) = (&delta.after, object.meta().controller()) {
            let pod = Key::new(object.namespace(), &owner.name);
            if caches.of(Resource::PODS).get(&pod).is_some_and(|pod| pod.uid() == owner.uid) {
                queue.add(pod);
            }
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(CreatingClaims, Replies)>,
    ) -> Next<CreatingClaims> {
        let pod = ctx.caches.of(Resource::PODS).get(key).cloned();
        let Some(pod) = pod.filter(|pod| !pod.meta().is_deleting()) else { return Next::Done };
        if let Some((CreatingClaims(names), replies)) = resume {
            let results = names.iter().zip(replies.iter());
            let failure = results.filter_map(|(name, reply)| Some((name, reply.err()?))).next();
            let Some((name, status)) = failure else { return Next::Done };
            let claim = format!("{}-{name}", pod.name());
            return failed(ctx, &pod, name, &format!("create PVC {claim}: {}", status.message));
        }
        let mut names = Vec::new();
        let mut calls = Vec::new();
        for volume in ephemeral_volumes(&pod) {
            let name = Str::from(volume.at("name").text());
            let claim = volumes::claim_of(pod.name(), volume).unwrap_or_default();
            match ctx.caches.of(CLAIMS).get(&Key::new(pod.namespace(), &claim)) {
                Some(claim) => {
                    if let Some(error) = volumes::not_made_for(&pod, claim) {
                        return failed(ctx, &pod, &name, &error);
                    }
                }
                None => {
                    calls.push(create_claim(&pod, &claim, volume));
                    names.push(name);
                }
            }
        }
        if calls.is_empty() { Next::Done } else { Next::Call(calls, CreatingClaims(names)) }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::PODS, key.clone())
    }
}

/// Returns a pod's generic ephemeral volumes.
fn ephemeral_volumes(pod: &Object) -> Vec<&Value> {
    let volumes = pod.get::<Pod>().into_iter().flat_map(|pod| pod.spec.volumes.iter());
    volumes.filter(|volume| !volume.at("ephemeral").is_null()).collect()
}

fn create_claim(pod: &Object, name: &str, volume: &Value) -> Call {
    let template = volume.at_path(&["ephemeral", "volumeClaimTemplate"]);
    let mut metadata =
        Value::map([("name", Value::from(name)), ("namespace", pod.namespace().into())]);
    for field in ["annotations", "labels"] {
        let template_value = template.at_path(&["metadata", field]);
        if !template_value.is_null() {
            *metadata.entry(field) = template_value.clone();
        }
    }
    *metadata.entry("ownerReferences") = vec![controller_ref(pod).dump()].into();
    let claim = Value::map([("metadata", metadata), ("spec", template.at("spec").clone())]);
    let namespace = pod.namespace().into();
    let body = Payload::Object(Object::load(CLAIMS, &claim));
    Call::Create { resource: CLAIMS, namespace, body }
}

fn failed(ctx: &mut Ctx<'_, Key>, pod: &Object, volume: &str, error: &str) -> Next<CreatingClaims> {
    let message = format!("ephemeral volume {volume}: {error}");
    ctx.warning(pod, "FailedBinding", message.clone());
    Next::Failed(message.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::rpc::DeleteOptions;
    use orrery_testkit::json;

    #[test]
    fn creates_the_claim_and_rejects_an_unowned_one() {
        let mut world = World::new();
        world.run(4000);
        let pod = |name: &str| {
            let text = format!(
                r#"{{"metadata":{{"name":"{name}","namespace":"default"}},"spec":{{"volumes":[
                    {{"name":"data","ephemeral":{{"volumeClaimTemplate":{{
                        "metadata":{{"labels":{{"of":"it"}}}},
                        "spec":{{"accessModes":["ReadWriteOnce"]}}}}}}}}]}}}}"#
            );
            Object::load(Resource::PODS, &json(&text))
        };
        world.create(pod("web"));
        world.run(2000);
        let key = Key::new("default", "web-data");
        let claim = world.stored(CLAIMS, &key).expect("the claim").clone();
        assert_eq!(claim.meta().controller().expect("an owner").name, "web");
        assert_eq!(claim.meta().label("of"), Some("it"));
        _ = world.remove(CLAIMS, &key, &DeleteOptions::default());
        world.run(2000);
        assert!(world.stored(CLAIMS, &key).is_some());
        let text = r#"{"metadata":{"name":"db-data","namespace":"default"}}"#;
        world.create(Object::load(CLAIMS, &json(text)));
        world.create(pod("db"));
        world.run(2000);
        let error = "ephemeral volume data: PVC default/db-data was not created for pod default/db \
                   (pod is not owner)";
        assert_eq!(world.events("FailedBinding")[0], error);
    }
}
