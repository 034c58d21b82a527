//! The root CA publisher: keeps a ConfigMap with the apiserver's CA bundle in every namespace.
//!
//! Models pkg/controller/certificates/rootcacertpublisher/publisher.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::serviceaccount::{is_active, is_ignorable};
use super::{Caches, Config};
use orrery_api::codec::StrMap;
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{ConfigMap, ConfigMapBody, ObjectMeta};
use orrery_api::{Key, Resource, Str, Typed};
use orrery_client::Delta;
use orrery_sim::Rng;

const CONFIG_MAP_NAME: &str = "kube-root-ca.crt";
const DESCRIPTION_ANNOTATION: &str = "kubernetes.io/description";
const DESCRIPTION_TEXT: &str = "Contains a CA bundle that can be used to verify the kube-apiserver when using \
                    internal endpoints such as the internal service IP or kubernetes.default.svc. \
                    No other usage is guaranteed across distributions of Kubernetes clusters.";

/// The root CA publisher. `data` is the desired ConfigMap data.
#[derive(Clone, Debug)]
pub(crate) struct RootCa {
    data: StrMap,
}

/// The ConfigMap create or update is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WritingConfigMap;

impl Controller for RootCa {
    type Key = Key;
    type Progress = WritingConfigMap;

    const PROFILE: Profile =
        Profile { workers: 1, ..Profile::named("root-ca-certificate-publisher-controller") };

    fn new(config: &Config, _rng: Rng) -> Self {
        Self { data: StrMap::default().with("ca.crt", config.root_ca.clone()) }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NAMESPACES, Resource::CONFIGMAPS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == Resource::NAMESPACES {
            queue.add(object.key());
        } else if object.name() == CONFIG_MAP_NAME {
            queue.add(Key::new("", object.namespace()));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(WritingConfigMap, Replies)>,
    ) -> Next<WritingConfigMap> {
        if let Some((WritingConfigMap, replies)) = resume {
            return match replies.object() {
                Err(status) if !is_ignorable(status) => Next::refused(status),
                _ => Next::Done,
            };
        }
        if !is_active(ctx.caches, key) {
            return Next::Done;
        }
        let resource = Resource::CONFIGMAPS;
        let key = Key::new(key.name(), CONFIG_MAP_NAME);
        let Some(map) = ctx.caches.get::<ConfigMap>(&key) else {
            let namespace = Str::from(key.namespace());
            let body = Payload::Object(self.config_map(namespace.clone()).into());
            return Next::Call(vec![Call::Create { resource, namespace, body }], WritingConfigMap);
        };
        if map.body.data == self.data && !map.meta().annotations.is_empty() {
            return Next::Done;
        }
        let desired = self.config_map(map.meta().namespace.clone());
        let map = map.with(|map| map.body = desired.body.clone());
        let map = map.with_meta(|meta| meta.annotations = desired.meta().annotations.clone());
        let body = Payload::Object(map.into());
        Next::Call(vec![Call::Update { resource, key, part: Part::Main, body }], WritingConfigMap)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::NAMESPACES, key.clone())
    }
}

impl RootCa {
    fn config_map(&self, namespace: Str) -> Typed<ConfigMap> {
        let meta = ObjectMeta {
            name: Str::new_static(CONFIG_MAP_NAME),
            namespace,
            annotations: StrMap::from([(DESCRIPTION_ANNOTATION, DESCRIPTION_TEXT)]),
            ..ObjectMeta::default()
        };
        let body = ConfigMapBody { data: self.data.clone(), ..ConfigMapBody::default() };
        Typed::new(meta, ConfigMap { body: body.into() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::Object;
    use orrery_api::rpc::DeleteOptions;
    use orrery_api::types::{Namespace, NamespaceStatus};

    fn namespace(name: &str) -> Object {
        let status = NamespaceStatus { phase: "Active".into(), ..NamespaceStatus::default() };
        let meta = ObjectMeta { name: name.into(), ..ObjectMeta::default() };
        Object::new(meta, Namespace { status: status.into(), ..Namespace::default() })
    }

    #[test]
    fn creates_service_account_and_restores_root_ca() {
        let mut world = World::new();
        world.run(4000);
        world.create(namespace("default"));
        world.run(2000);
        let map = world.get::<ConfigMap>(CONFIG_MAP_NAME).unwrap();
        let certificate = map.body.data.get("ca.crt").cloned();
        assert_eq!(certificate, Some(Config::default().root_ca));
        assert_eq!(world.request_count("create serviceaccounts"), 1);
        world.delete::<ConfigMap>(CONFIG_MAP_NAME, &DeleteOptions::default());
        world.run(2000);
        let map = world.get::<ConfigMap>(CONFIG_MAP_NAME).unwrap();
        world.replace(map.with(|map| map.body = Default::default()).into());
        world.run(2000);
        assert_eq!(
            world.get::<ConfigMap>(CONFIG_MAP_NAME).unwrap().body.data.get("ca.crt"),
            certificate.as_ref()
        );
    }
}
