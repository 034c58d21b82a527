//! A call to a Service by a wrong name, or on a port that the Service lacks.

use crate::InObject;
use orrery_api::{Resource, Value};
use orrery_app::{Call, SourceKind, Sources, Template, calls_of};
use orrery_finding_texts::{diagnosis, rules as texts};
use orrery_lang::Message;

use crate::application::{Application, Manifest};
use crate::{Finding, Rule, Severity};

pub(super) const RULE: Rule = Rule {
    name: "wrong-address",
    about: [
        "A workload calls a Service by a wrong name, or on a port that the Service lacks. Orrery \
         reads the address from a variable, an argument or a mounted file. A call that the program \
         needs gives an error, and any other a warning.",
        "워크로드가 서비스를 잘못된 이름으로 호출하거나, 서비스에 없는 포트로 호출합니다. 주소는 환경 \
         변수, 인자, 마운트한 파일에서 읽습니다. 프로그램에 꼭 필요한 호출이면 오류, 아니면 경고입니다.",
    ],
    example: " ---
 apiVersion: apps/v1
 kind: Deployment
 metadata: {name: worker}
 spec:
   selector: {matchLabels: {app: worker}}
   template:
     metadata: {labels: {app: worker}}
     spec:
       containers:
       - name: worker
         image: acme/worker:1
-        env: [{name: WEB_URL, value: \"http://web:8080\"}]
+        env: [{name: WEB_URL, value: \"http://web:80\"}]
",
    check,
};

fn check(app: &Application<'_>, workload: &Manifest) -> Vec<Finding> {
    let Some(template) = workload.object.as_ref().and_then(Template::of) else { return Vec::new() };
    if template.replicas().is_none() && !workload.is(Resource::DAEMONSETS) {
        return Vec::new();
    }
    let profiles = app.context.profiles;
    let sources = Sources { objects: &app.objects, profiles, assumes_calls: true };
    let calls = calls_of(&sources, &template);
    let judge = |call: &Call| {
        let (headline, detail) =
            wrong_name(app, workload, call, &calls).or_else(|| wrong_port(app, workload, call))?;
        let location = &call.source.location;
        let holder = app.get(location.object.resource, &location.object.key)?;
        let finding = Finding::new(holder, "", headline).detail(detail).meant(workload);
        let severity = if call.is_required { Severity::Error } else { Severity::Warning };
        let at = InObject { field: location.path.clone(), ..finding.at };
        Some(Finding { at, severity, ..finding })
    };
    calls.iter().filter_map(judge).collect()
}

fn wrong_name(
    app: &Application<'_>,
    workload: &Manifest,
    call: &Call,
    calls: &[Call],
) -> Option<(Message, Message)> {
    let key = call.near_miss().filter(|_| call.source.kind != SourceKind::Catalog)?;
    let meant = app.get(Resource::SERVICES, key)?;
    let mut labels = call.host.split('.');
    let name = labels.next()?;
    let namespace = labels.next().filter(|it| *it != "svc").unwrap_or(workload.namespace());
    // The objects may well be applied to the namespace that the address names.
    let may_be_there = name == meant.name()
        && namespace != workload.namespace()
        && !meant.names_namespace
        && app.context.namespace == "default";
    if may_be_there
        || calls.iter().any(|it| it.service() == Some(key))
        || app.context.live.has(Resource::SERVICES, namespace, name)
    {
        return None;
    }
    let headline = diagnosis::no_callee(workload.name(), &call.label(), "").cause;
    Some(match meant.namespace() == namespace {
        true => (headline, texts::did_you_mean(meant.name())),
        false => (headline, texts::did_you_mean(&format!("{}.{}", key.name(), key.namespace()))),
    })
}

fn wrong_port(
    app: &Application<'_>,
    workload: &Manifest,
    call: &Call,
) -> Option<(Message, Message)> {
    let service = app.get(Resource::SERVICES, call.service().filter(|_| call.alias.is_none())?)?;
    let ports: Vec<&Value> =
        service.spec().at("ports").items().iter().map(|it| it.at("port")).collect();
    // The callers of a headless Service dial the pods, whatever ports it lists.
    if service.spec().at("clusterIP").text() == "None"
        || ports.is_empty()
        || ports.contains(&&i64::from(call.port).into())
    {
        return None;
    }
    let numbers: Vec<String> = ports.iter().map(|it| it.to_json()).collect();
    let headline = texts::calls_no_port(workload.name(), &call.label());
    Some((headline, texts::service_has(&numbers.join(", "))))
}

#[cfg(test)]
mod tests {
    use crate::tests::{WEB, findings};
    use orrery_lang::{Lang, Message};

    #[test]
    fn a_call_needs_its_service_and_its_port() {
        for (url, expected) in [
            ("http://cart", ""),
            ("http://payments", ""),
            ("http://cart.shop", ""),
            ("http://carts", "Did you mean `cart`?"),
            ("http://cart:8080", "The Service has port 80."),
        ] {
            let variable = format!("env: [{{name: API_URL, value: '{url}'}}]\n        image");
            let text = WEB.replace("image", &variable) + "---\n" + &WEB.replace("web", "cart");
            let found = findings(&text);
            let said: String =
                found.iter().map(|it| it.sentences(Lang::En, Message::text)).collect();
            assert!(said.ends_with(expected) && said.is_empty() == expected.is_empty(), "{said}");
        }
    }
}
