//! A Service that sends requests to a port on which its pods do not listen.

use orrery_api::Value;
use orrery_finding_texts::{diagnosis, rules as texts};

use crate::application::{Application, Manifest, is_named_by, target_of};
use crate::{Finding, Rule, Severity};

pub(super) const RULE: Rule = Rule {
    name: "never-serves",
    about: [
        "A Service selects pods, but its `targetPort` names a port that they do not have, or it \
         forwards no TCP to a port that serves HTTP. The editor also compares a number with the \
         ports on which a known image listens, and `orrery check` sends requests to find that out. \
         The first port of a Service gives an error, and any other a warning.",
        "서비스가 파드를 선택하지만, `targetPort`에 적은 이름의 포트가 파드에 없거나 HTTP 포트에 TCP를 \
         전달하지 않습니다. 포트 번호가 맞는지는 편집기에서는 알려진 이미지의 수신 포트와 비교해서, \
         `orrery check`에서는 요청을 보내서 확인합니다. 서비스의 첫 번째 포트는 오류, 나머지는 경고입니다.",
    ],
    example: "\
-  ports: [{port: 80, targetPort: www}]
+  ports: [{port: 80, targetPort: http}]
",
    check,
};

fn is_tcp(port: &Value) -> bool {
    matches!(port.at("protocol").text(), "" | "TCP")
}

fn check(app: &Application<'_>, service: &Manifest) -> Vec<Finding> {
    let behind = app.behind(service);
    // Clients of a headless Service connect to the pods directly.
    let is_headless = service.spec().at("clusterIP").text() == "None";
    // A Rollout may take its containers from another object.
    if is_headless || behind.is_empty() || behind.iter().any(|it| it.pod_spec().is_null()) {
        return Vec::new();
    }
    let ports = service.spec().at("ports").items();
    let mut findings = Vec::new();
    for (at, port) in ports.iter().enumerate() {
        let found = wrong_protocol(app, service, &behind, at)
            .or_else(|| missing_name(service, &behind, at))
            .or_else(|| closed_port(app, service, &behind, at).filter(|_| is_tcp(port)));
        let severity = if at == 0 { Severity::Error } else { Severity::Warning };
        findings.extend(found.map(|it| it.severity(severity).meant(behind[0])));
    }
    findings
}

fn declared<'a>(behind: &[&'a Manifest]) -> Vec<&'a Value> {
    behind.iter().flat_map(|it| it.declared_ports()).collect()
}

fn missing_name(service: &Manifest, behind: &[&Manifest], at: usize) -> Option<Finding> {
    let ports = service.spec().at("ports").items();
    let target = target_of(&ports[at]);
    let name = target.as_str().filter(|it| it.contains(char::is_alphabetic))?;
    let mut unused = declared(behind);
    if unused.iter().any(|it| is_named_by(it, target)) {
        return None;
    }
    unused.retain(|it| !ports.iter().any(|port| is_named_by(it, target_of(port))));
    let field = format!("spec.ports[{at}].targetPort");
    let finding = Finding::new(service, &field, diagnosis::port_name(name).cause);
    let value =
        |it: &Value| it.at(if it.at("name").is_null() { "containerPort" } else { "name" }).clone();
    Some(unused.into_iter().map(value).fold(finding, Finding::offer))
}

fn closed_port(
    app: &Application<'_>,
    service: &Manifest,
    behind: &[&Manifest],
    at: usize,
) -> Option<Finding> {
    let ports = service.spec().at("ports").items();
    let target = target_of(&ports[at]);
    let number = target.as_int()?;
    let mut open: Vec<i64> = Vec::new();
    for workload in behind {
        for port in app.context.live.listening_ports(workload.template())? {
            open.extend(Some(i64::from(port)).filter(|it| !open.contains(it)));
        }
    }
    // A further port that the pods declare may be one that is not simulated.
    let is_declared = declared(behind).iter().any(|it| is_named_by(it, target));
    if open.contains(&number) || is_declared && ports.len() > 1 {
        return None;
    }
    let shown: Vec<String> = open.iter().map(i64::to_string).collect();
    let fault = diagnosis::target_port(&number.to_string(), &shown.join(", "));
    let finding = Finding::new(service, &format!("spec.ports[{at}].targetPort"), fault.cause);
    Some(open.into_iter().fold(finding, Finding::offer))
}

/// Finds a port that a probe calls by HTTP, and to which no Service forwards TCP.
fn wrong_protocol(
    app: &Application<'_>,
    service: &Manifest,
    behind: &[&Manifest],
    at: usize,
) -> Option<Finding> {
    let port = Some(&service.spec().at("ports").items()[at]).filter(|it| !is_tcp(it))?;
    let declared = declared(behind);
    let target = declared.iter().find(|it| is_named_by(it, target_of(port)))?;
    let containers = behind.iter().flat_map(|it| it.pod_spec().at("containers").items());
    let probes = containers.flat_map(|it| [it.at("readinessProbe"), it.at("livenessProbe")]);
    let forwards_tcp = |other: &Manifest| {
        other.spec().at("ports").items().iter().any(is_tcp)
            && app.behind(other).iter().any(|it| it.index == behind[0].index)
    };
    let is_wrong = declared.iter().all(|it| is_tcp(it))
        && probes
            .map(|it| it.at("httpGet").at("port"))
            .any(|it| !it.is_null() && is_named_by(target, it))
        && !app.manifests.iter().any(forwards_tcp);
    let field = format!("spec.ports[{at}].protocol");
    is_wrong.then(|| Finding::new(service, &field, texts::NOT_TCP.into()).offer("TCP"))
}

#[cfg(test)]
mod tests {
    use crate::Severity::{Error, Warning};
    use crate::tests::{WEB, severities};

    #[test]
    fn a_port_must_lead_to_one_of_the_pods() {
        for (ports, expected) in [
            ("ports: [{port: 80, targetPort: 9090}]", None),
            ("ports: [{name: metrics, port: 80, targetPort: www}]", Some(Error)),
            ("ports: [{port: 8080}, {port: 81, targetPort: www}]", Some(Warning)),
            ("ports: [{port: 8080, protocol: UDP}]", Some(Error)),
            ("ports: [{port: 8080}, {port: 8080, protocol: UDP}]", None),
            ("ports: [{port: 80, targetPort: www}]\n  clusterIP: None", None),
        ] {
            let text = WEB.replace("ports: [{port: 80, targetPort: http}]", ports);
            assert_eq!(severities(&text), Vec::from_iter(expected), "{ports}");
        }
    }
}
