//! Turns a Service into goals about connections to it, and about the pods that get them.

use super::{Comparison, Tested, all, in_new_pod, listed};
use crate::task::outcomes::{Change, DraftGoal, key};
use orrery_api::{Resource, Value};

impl Comparison<'_> {
    pub(super) fn service(self, change: &Change, service: &Value) -> Tested {
        let (namespace, name) = key(service);
        let label = change.label();
        let answers = |host: &str, port: i64, [en, ko]: [String; 2]| {
            let line = in_new_pod(namespace, "", &format!("nc -z -w 2 {host} {port}"));
            let name = [format!("{label} answers on {en}."), format!("{label}: {ko}로 연결 가능")];
            self.tried(format!("{line} >/dev/null 2>&1"), name)
        };
        let ports = service.at("spec").at("ports").items();
        let mut goals: Vec<DraftGoal> = Vec::new();
        for port in ports.iter().filter_map(|it| it.at("port").as_int()) {
            goals.extend(answers(name, port, [format!("port {port}"), format!("{port} 포트")]));
        }
        // A port that does not answer, such as one for UDP, can be known only by its fields.
        if goals.is_empty() || goals.len() < ports.len() {
            return Tested { goals, keys: Vec::new() };
        }
        // A Service that leads nowhere must not earn credit for its type.
        let proof = goals[0].condition.trim_start_matches("$ ").to_owned();
        goals.extend(self.endpoints(&label, service));
        if change.old.is_none() {
            let kind =
                format!("kubectl get service {name} -n {namespace} -o jsonpath={{.spec.type}}");
            let name = [
                format!("{label} answers only inside the cluster."),
                format!("{label}: 클러스터 안에서만 연결 가능"),
            ];
            goals.extend(self.tried(format!("test \"$({kind})\" = ClusterIP && {proof}"), name));
        }
        Tested { goals, keys: vec!["selector", "port", "targetPort"] }
    }

    /// Returns the goal that a Service leads to the same pods, if its namespace has others too.
    fn endpoints(self, label: &str, service: &Value) -> Option<DraftGoal> {
        let (namespace, name) = key(service);
        let selector = service.at("spec").at("selector").as_map()?;
        let mut pods = all(self.solved, Resource::PODS);
        pods.retain(|it| key(it).0 == namespace);
        let is_selected = |pod: &&Value| {
            selector.iter().all(|(name, value)| pod.at("metadata").at("labels").at(name) == value)
        };
        let selected: Vec<&Value> = pods.iter().filter(is_selected).collect();
        let count = Some(selected.len()).filter(|it| *it < pods.len())?;
        let mut owners: Vec<&str> = selected.into_iter().map(workload).collect();
        owners.dedup();
        let patterns: String = owners.iter().map(|it| format!(" -e ^{it}")).collect();
        let line = format!(
            "pods=$(kubectl get endpointslices -n {namespace} -l kubernetes.io/service-name={name} \
             -o jsonpath='{{.items[*].endpoints[*].targetRef.name}}'); test $(echo $pods | wc -w) = \
             {count} && ! echo $pods | tr ' ' '\\n' | grep -qv{patterns}"
        );
        let owners: Vec<String> = owners.iter().map(|it| format!("`{it}`")).collect();
        let en = listed(&owners.iter().map(String::as_str).collect::<Vec<&str>>(), "and");
        let ko = owners.join(", ");
        let name = [
            format!("{label} leads to the pods of {en}, and to no other."),
            format!("{label}: {ko}의 파드로만 연결"),
        ];
        self.tried(line, name)
    }
}

/// Returns the part of a pod's name that is not generated.
fn workload(pod: &Value) -> &str {
    let metadata = pod.at("metadata");
    let Some(owner) = metadata.at("ownerReferences").items().first() else { return key(pod).1 };
    let owner = owner.at("name").text();
    let hash = metadata.at("labels").at("pod-template-hash").text();
    owner.strip_suffix(hash).unwrap_or(owner).trim_end_matches('-')
}
