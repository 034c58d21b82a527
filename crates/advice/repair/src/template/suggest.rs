//! Values with which a template runs, judged by where they stand and what they are called.

use crate::text;

/// Returns a valid value for a field.
pub(crate) fn for_key(key: &str) -> Option<&'static str> {
    Some(match key {
        "image" => "example/app",
        "imagePullPolicy" | "pullPolicy" => "IfNotPresent",
        "namespace" | "Namespace" | "serviceAccountName" | "serviceAccount" => "default",
        "replicas" | "replicaCount" | "minReplicas" => "2",
        "maxReplicas" | "revisionHistoryLimit" | "backoffLimit" | "failureThreshold" => "5",
        "maxSurge" | "maxUnavailable" | "minAvailable" | "successThreshold" => "1",
        "completions" | "parallelism" => "1",
        "port" | "containerPort" | "targetPort" | "servicePort" | "number" => "80",
        "nodePort" => "30080",
        "protocol" => "TCP",
        "scheme" => "HTTP",
        "cpu" => "100m",
        "memory" => "256Mi",
        "storage" | "size" | "sizeLimit" => "1Gi",
        "storageClassName" | "storageClass" => "standard",
        "accessMode" | "accessModes" | "accessModes[0]" => "ReadWriteOnce",
        "ingressClassName" => "nginx",
        "host" | "hosts[0]" | "domain" => "app.example.com",
        "path" => "/",
        "pathType" => "Prefix",
        "mountPath" => "/data",
        "schedule" => "0/5 * * * *",
        "restartPolicy" => "Always",
        "concurrencyPolicy" => "Allow",
        "runAsUser" | "runAsGroup" | "fsGroup" => "1000",
        "automountServiceAccountToken" => "true",
        "readOnly" | "hostNetwork" | "privileged" | "suspend" | "enabled" => "false",
        "tag" | "AppVersion" => "latest",
        "Version" | "version" => "1.0.0",
        _ if key.contains("Seconds") => "10",
        _ if key.contains("Utilization") => "80",
        _ => return None,
    })
}

/// Returns a value for `name`, which stands in a line between `before` and `after`.
pub(super) fn value<'a>(name: &str, before: &str, after: &str, port: &'a str) -> &'a str {
    let key = text::key(before);
    let lower = name.to_lowercase();
    let mentions = |word: &str| lower.contains(word);
    if key == "image" {
        let image = text::value(before);
        let is_host = text::code(after).contains('/') || name.ends_with(".registry");
        return match image {
            _ if is_host => "example",
            _ if image.ends_with(':') || mentions("tag") && !mentions(":") => "latest",
            _ if mentions("version") => "latest",
            _ if image.contains('/') => "app",
            _ => "example/app",
        };
    }
    let last = name.rsplit('.').next().unwrap_or_default();
    let is_port = lower.trim_end_matches(['>', '}']).ends_with("port");
    match for_key(key).or_else(|| for_key(last)) {
        Some("80") if !key.contains("Utilization") => port,
        Some(value) => value,
        None if key == "type" && mentions("strategy") => "RollingUpdate",
        None if key == "type" && mentions("secret") => "Opaque",
        None if key == "type" => "ClusterIP",
        None if is_port => port,
        None if mentions("url") => "http://example.com",
        None if key == "value" || mentions("password") => "example",
        None => "app",
    }
}
