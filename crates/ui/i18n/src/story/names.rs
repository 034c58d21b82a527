//! The names of controllers, as they are written in prose.

use crate::{Lang, story};

pub(super) fn controller(name: &str, lang: Lang) -> &str {
    let english = match name {
        "node-lifecycle" => return ["node lifecycle", "노드 라이프사이클"][lang],
        "taint-eviction" => return ["taint eviction", "테인트 축출"][lang],
        "garbage-collector" | "generic-garbage-collector" => {
            return ["garbage collection", "가비지 수집"][lang];
        }
        "horizontal-pod-autoscaler" => "HPA",
        "persistentvolume-binder" => return ["volume binding", "볼륨 바인딩"][lang],
        "persistentvolume-attach-detach" => return ["volume attachment", "볼륨 연결"][lang],
        "pod-garbage-collector" => return ["pod garbage collection", "파드 가비지 수집"][lang],
        "daemon-set" => "DaemonSet",
        "statefulset" => "StatefulSet",
        "job" => "Job",
        "cronjob" => "CronJob",
        "deployment" => "Deployment",
        "replicaset" => "ReplicaSet",
        "replicationcontroller" => "ReplicationController",
        "endpointslice" => "EndpointSlice",
        "endpoints" => "Endpoints",
        other => other,
    };
    story::kind_name(english, lang)
}
