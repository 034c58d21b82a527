//! The names of kinds, as they are written in prose.

use crate::Lang;

/// Returns the name of a kind as it is written in prose.
pub fn kind_name(kind: &str, lang: Lang) -> &str {
    if lang == Lang::Ko { korean_kind(kind) } else { kind }
}

/// Returns the Korean name of a kind, given in any case. Less common kinds stay in English.
fn korean_kind(name: &str) -> &str {
    match name.to_ascii_lowercase().as_str() {
        "pod" => "파드",
        "node" => "노드",
        "namespace" => "네임스페이스",
        "deployment" => "디플로이먼트",
        "replicaset" => "레플리카셋",
        "replicationcontroller" => "레플리케이션컨트롤러",
        "statefulset" => "스테이트풀셋",
        "daemonset" => "데몬셋",
        "job" => "잡",
        "cronjob" => "크론잡",
        "gateway" => "게이트웨이",
        "service" => "서비스",
        "endpoints" => "엔드포인트",
        "endpointslice" => "엔드포인트슬라이스",
        "ingress" => "인그레스",
        "networkpolicy" => "네트워크 정책",
        "configmap" => "컨피그맵",
        "secret" => "시크릿",
        "resourcequota" => "리소스쿼터",
        "storageclass" => "스토리지클래스",
        "persistentvolume" => "퍼시스턴트볼륨",
        "persistentvolumeclaim" => "PVC",
        "lease" => "리스",
        "event" => "이벤트",
        _ => name,
    }
}
