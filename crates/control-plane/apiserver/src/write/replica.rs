//! Creation of a controller's pods, which it requests in batches of equal objects.
//!
//! A replica differs from the pod before it only in what the apiserver generates, so it need not be
//! defaulted, admitted and validated again.
//!
//! Invariant: this path only accepts, and stores what [`super::create`] would. The apiserver
//! forgets the last pod whenever an object changes that admission may read.

use std::sync::Arc;

use super::create::{generate_name, new_uid};
use crate::admission::{self, service_account};
use crate::plan::{TxnExtras, WriteContext, WritePlan};
use crate::stages::Stages;
use orrery_api::rpc::{Call, Payload, Request};
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Timestamp};

/// A pod that was admitted without warnings, quota or reads from etcd.
#[derive(Clone, Debug)]
pub(crate) struct AdmittedPod {
    request: Arc<Request>,
    pod: Object,
    stages: Stages,
}

impl AdmittedPod {
    /// Returns `None` unless `request` creates a typed pod that others can be modeled on.
    pub(crate) fn new(request: &Arc<Request>, pod: &Object, stages: &Stages) -> Option<Self> {
        let is_model = requested_pod(request)?.get::<Pod>().is_some_and(|requested| {
            !service_account::names_token_volume(&requested.spec)
                // Conditions and managed fields hold the time.
                && pod.get::<Pod>().is_some_and(|pod| pod.status.conditions.is_empty())
                && pod.meta().rest.get("managedFields").is_none()
        });
        is_model.then(|| Self {
            request: request.clone(),
            pod: pod.clone(),
            stages: stages.clone(),
        })
    }

    /// Plans to store a replica of this pod, if `request` asks for the same again.
    pub(crate) fn plan_replica(
        &self,
        request: &Request,
        ctx: &mut WriteContext<'_>,
    ) -> Option<WritePlan> {
        let is_same = Some(requested_pod(request)?) == requested_pod(&self.request)
            && (&request.user, &request.groups) == (&self.request.user, &self.request.groups);
        if !is_same || ctx.conflicted || !ctx.lookups.is_empty() || !admission::is_repeatable(ctx) {
            return None;
        }
        let mut body = self.pod.get::<Pod>()?.clone();
        service_account::rename_token_volume(&mut body.spec, ctx);
        let pod = self.pod.with_body(body).with_meta(|meta| {
            meta.name = generate_name(&meta.generate_name, ctx);
            (meta.uid, meta.creation_timestamp) = (new_uid(ctx), Some(Timestamp::at(ctx.now)));
        });
        debug_assert!(
            matches!(super::plan(&request.call, request, None, ctx),
                Ok(WritePlan::Store(general, extra)) if general == pod && extra.ops.is_empty())
                && ctx.warnings.is_empty()
                && ctx.stages == self.stages,
            "both paths create the same pod"
        );
        ctx.stages = self.stages.clone();
        Some(WritePlan::Store(pod, TxnExtras::default()))
    }
}

/// Returns the pod of a request that is like a controller's: typed, and without a name.
fn requested_pod(request: &Request) -> Option<&Object> {
    let Call::Create { resource, namespace, body: Payload::Object(pod) } = &request.call else {
        return None;
    };
    let is_plain = *resource == Resource::PODS
        && pod.name().is_empty()
        && pod.namespace() == namespace
        && pod.revision == 0
        && request.manager.is_empty();
    is_plain.then_some(pod)
}

#[cfg(test)]
mod tests {
    use crate::testkit::{self, TestServer};
    use orrery_api::rpc::{Call, Part, Patch, Payload};
    use orrery_api::{Object, Resource, Value};

    const SPEC: &str = "containers: [{name: web, image: nginx}]";

    fn pod(spec: &str) -> Object {
        let text =
            format!("{{metadata: {{generateName: web-, namespace: default}}, spec: {{{spec}}}}}");
        Object::load(Resource::PODS, &orrery_testkit::document(&text))
    }

    fn create_pod(body: Payload) -> Call {
        Call::Create { resource: Resource::PODS, namespace: "default".into(), body }
    }

    fn create_with_status(server: &mut TestServer, text: &str) {
        let object = server.create(text).unwrap();
        let value = orrery_testkit::document(text);
        if value.at("status") != &Value::Null {
            let resource = object.resource();
            let key = object.key();
            let patch = Patch::Merge(value);
            server.call(Call::Patch { resource, key, part: Part::Status, patch }).unwrap();
        }
    }

    /// Creates three pods, then the objects in `change`, then three more, a second apart. Asserts
    /// that typed requests get the answers of their text, and returns how many were accepted.
    fn accepted(spec: &str, change: &[&str]) -> usize {
        let pod = pod(spec);
        let answers = |body: Payload| -> Vec<(Result<Value, _>, _)> {
            let mut server = TestServer::new();
            let create = |number| {
                if number == 3 {
                    change.iter().for_each(|text| create_with_status(&mut server, text));
                }
                server.advance(1);
                let response = server.request(testkit::request(create_pod(body.clone())));
                (response.result.map(|body| testkit::object(body).to_value()), response.warnings)
            };
            (0..6).map(create).collect()
        };
        let typed = answers(Payload::Object(pod.clone()));
        assert_eq!(typed, answers(Payload::Text(pod.to_value())), "{spec} {change:?}");
        typed.iter().filter(|(result, _)| result.is_ok()).count()
    }

    #[test]
    fn a_replica_gets_the_answer_of_its_text() {
        let own_token = "volumes: [{name: kube-api-access-own, emptyDir: {}}]";
        for more in [
            "",
            "initContainers: [{name: init, image: busybox}], volumes: [{name: a, emptyDir: {}}]",
            "automountServiceAccountToken: false",
            "schedulingGates: [{name: example.com/gate}]",
            "nodeSelector: {beta.kubernetes.io/os: linux}",
            own_token,
        ] {
            assert_eq!(accepted(&format!("{SPEC}, {more}"), &[]), 6, "{more}");
        }
        assert_eq!(accepted("containers: [{name: Web, image: nginx}]", &[]), 0);
    }

    #[test]
    fn only_the_first_of_equal_pods_is_admitted() {
        let mut server = TestServer::new();
        let mut is_admitted = |spec| {
            server.advance(1);
            let call = create_pod(Payload::Object(pod(spec)));
            let created = testkit::object(server.call(call).unwrap());
            server.apiserver.last_pod.as_ref().unwrap().pod.name() == created.name()
        };
        let other = "containers: [{name: db, image: redis}]";
        let admitted = [SPEC, SPEC, SPEC, other, other].map(&mut is_admitted);
        assert_eq!(admitted, [true, false, false, true, false]);
    }

    #[test]
    fn a_replica_is_admitted_by_the_current_rules() {
        let limits = "{apiVersion: v1, kind: LimitRange, metadata: {name: a},
            spec: {limits: [{type: Container, default: {cpu: 1}}]}}";
        let priority = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass,
            metadata: {name: a}, value: 7, globalDefault: true}";
        let policy =
            "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy,
            metadata: {name: a}, spec: {validations: [{expression: 'false'}], matchConstraints:
            {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE],
            resources: [pods]}]}}}";
        let binding = "{apiVersion: admissionregistration.k8s.io/v1, metadata: {name: a},
            kind: ValidatingAdmissionPolicyBinding,
            spec: {policyName: a, validationActions: [Deny]}}";
        let quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: a},
            spec: {hard: {pods: '5'}}, status: {hard: {pods: '5'}, used: {pods: '3'}}}";
        assert_eq!(accepted(SPEC, &[quota]), 5);
        assert_eq!(accepted(SPEC, &[limits]), 6);
        assert_eq!(accepted(SPEC, &[priority]), 6);
        assert_eq!(accepted(SPEC, &[policy, binding]), 3);
    }
}
