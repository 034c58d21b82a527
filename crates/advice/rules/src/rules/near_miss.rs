//! A pod that needs an object or a key that the application nearly has.

use orrery_api::{Key, Resource, Value};
use orrery_app::references::{Reference, containers};
use orrery_app::{Breakage, ObjectRef};
use orrery_finding_texts::{diagnosis, rules as texts};

use crate::application::{Application, Manifest};
use crate::near_miss::{is_near, is_slip};
use crate::references::{has_field, has_text, makes_secret, required, template_path};
use crate::{Finding, Rule};
use orrery_app::generated;

pub(super) const RULE: Rule = Rule {
    name: "near-miss",
    about: [
        "A pod needs a ConfigMap, a Secret, a claim, a ServiceAccount or a PriorityClass that the \
         files have under a similar name, as another kind, in another namespace, or without the \
         needed key. An object that is not near anything is taken to be kept elsewhere. So is one \
         whose near miss is in use, and Orrery says so.",
        "파드에 필요한 컨피그맵, 시크릿, 클레임, 서비스 어카운트, PriorityClass가 파일에는 비슷한 이름이나 \
         다른 kind, 다른 네임스페이스로 정의되어 있거나, 필요한 키가 빠져 있습니다. 비슷한 오브젝트가 \
         전혀 없다면 다른 곳에 정의되어 있다고 봅니다. 비슷한 오브젝트가 이미 쓰이고 있을 때도 그렇게 \
         가정하고, 그 사실을 알립니다.",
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
-        envFrom: [{configMapRef: {name: worker-setings}}]
+        envFrom: [{configMapRef: {name: worker-settings}}]
 ---
 apiVersion: v1
 kind: ConfigMap
 metadata: {name: worker-settings}
",
    check,
};

/// The annotations by which an object asks a controller to copy it into other namespaces.
const COPIERS: [&str; 3] = ["reflector.", "replicator.", "kubed."];

fn check(app: &Application<'_>, workload: &Manifest) -> Vec<Finding> {
    let template: String = template_path(workload.kind()).iter().flat_map(|it| [it, "."]).collect();
    let judge = |reference: &Reference<'_>| {
        let Reference { resource, name, .. } = *reference;
        let namespace = if resource.info().namespaced { workload.namespace() } else { "" };
        let custom = app.manifests.iter().filter(|it| it.object.is_none());
        let is_maker =
            |it: &&Manifest| it.namespace() == namespace && makes_secret(&it.value, name);
        let makers: Vec<&Manifest> =
            custom.filter(|_| resource == Resource::SECRETS).filter(is_maker).collect();
        let field = template.clone() + &reference.field;
        let id = ObjectRef::new(resource, namespace, name);
        match (app.get(resource, &id.key), &makers[..]) {
            (Some(object), []) => missing_key(workload, &field, reference, keys_of(object), id),
            (None, [maker]) => {
                let secret =
                    generated::secrets(&maker.value).into_iter().find(|it| it.name == name)?;
                missing_key(workload, &field, reference, secret.keys, id)
            }
            (_, [_, ..]) => None,
            (None, []) => missing_object(app, workload, &field, id),
        }
    };
    required(&workload.value).iter().filter_map(judge).collect()
}

fn keys_of(object: &Manifest) -> Vec<&str> {
    let maps = ["data", "stringData", "binaryData"].map(|it| object.value.at(it).as_map());
    let entries = maps.into_iter().flatten().flat_map(|it| it.iter());
    entries.map(|(key, _)| key.as_str()).collect()
}

fn missing_key(
    workload: &Manifest,
    field: &str,
    reference: &Reference<'_>,
    keys: Vec<&str>,
    id: ObjectRef,
) -> Option<Finding> {
    // A program fills a Secret that is deployed empty.
    if id.resource == Resource::SECRETS && keys.is_empty() {
        return None;
    }
    let index = reference.keys.iter().position(|key| !keys.contains(key))?;
    let key = reference.keys[index];
    let (source, _) = field.rsplit_once('.')?;
    let field = match source.ends_with("KeyRef") {
        true => format!("{source}.key"),
        false => format!("{source}.items[{index}].key"),
    };
    let headline = diagnosis::missing_key(id.resource.info().kind, id.key.name(), key).cause;
    let lack = Some(Breakage::MissingKey(id, key.into()));
    let finding = Finding { lack, ..Finding::new(workload, &field, headline) };
    Some(match keys.into_iter().find(|it| is_near(key, it) || is_near(it, key)) {
        Some(meant) => finding.detail(texts::did_you_mean(meant)).offer(meant),
        None => finding,
    })
}

fn missing_object(
    app: &Application<'_>,
    workload: &Manifest,
    field: &str,
    id: ObjectRef,
) -> Option<Finding> {
    let name = id.key.name();
    let namespace = id.key.namespace();
    let headline = diagnosis::missing(id.resource.info().kind, name, namespace).cause;
    let lack = Some(Breakage::MissingObject(id.clone()));
    let finding = Finding { lack, ..Finding::new(workload, field, headline) };
    let others = app.all_of(id.resource);
    let beside = names_beside(app, &id);
    let unused =
        beside.iter().find(|(own, it)| is_near(name, own) && !is_used(app, it, id.resource, own));
    let finding = if let Some((own, it)) = unused {
        finding.detail(texts::did_you_mean(own)).meant(it).offer(*own)
    } else if let Some(twin) = unused_secret(app, &id.key).filter(|_| is_config_map(&id)) {
        finding.detail(texts::IS_SECRET).meant(twin)
    } else if let Some(namesake) = others.clone().find(|it| it.name() == name && !is_copied(it)) {
        finding.detail(texts::in_namespace(namesake.namespace())).meant(namesake)
    } else {
        let used = beside.iter().map(|it| it.0).find(|it| is_slip(name, it))?;
        finding.assumed().detail(texts::slip_or_elsewhere(used)).offer(used)
    };
    (!app.context.live.has(id.resource, namespace, name)).then_some(finding)
}

/// Returns the names of an object's kind in its namespace, each with the manifest that makes it.
fn names_beside<'a>(app: &'a Application<'_>, id: &ObjectRef) -> Vec<(&'a str, &'a Manifest)> {
    let mut names = Vec::new();
    for manifest in app.manifests.iter().filter(|it| it.namespace() == id.key.namespace()) {
        if manifest.is(id.resource) {
            names.push((manifest.name(), manifest));
        } else if id.resource == Resource::SECRETS {
            // Those that outlive their maker, as a Certificate's do, are mostly for a controller.
            let secrets = generated::secrets(&manifest.value).into_iter();
            let secrets = secrets.filter(|it| it.is_owned || is_slip(it.name, id.key.name()));
            names.extend(secrets.map(|it| (it.name, manifest)));
        }
    }
    names
}

fn is_config_map(id: &ObjectRef) -> bool {
    id.resource == Resource::CONFIGMAPS
}

/// Returns the Secret of a name, unless any field refers to it.
fn unused_secret<'a>(app: &'a Application<'_>, key: &Key) -> Option<&'a Manifest> {
    let is_named = |it: &Value| it.at("name").text() == key.name() || it.text() == key.name();
    let names_it = |field: &str, value: &Value| {
        field.to_ascii_lowercase().contains("secret")
            && (is_named(value) || value.items().iter().any(is_named))
    };
    let is_used = || app.manifests.iter().any(|it| has_field(it.spec(), &names_it));
    app.get(Resource::SECRETS, key).filter(|_| !is_used())
}

/// Returns whether a pod, an Ingress or a custom resource names what `object` is or makes.
fn is_used(app: &Application<'_>, object: &Manifest, resource: Resource, name: &str) -> bool {
    let is_name = |text: &str| text.rsplit(['=', '/']).next() == Some(name);
    let names_it = |value: &Value| has_text(value, &is_name);
    app.manifests.iter().any(|user| {
        if user.object.is_none() && user.pod_labels.is_none() || user.is_gateway_route() {
            return user.index != object.index && names_it(user.spec());
        }
        let settings = containers(user.pod_spec());
        let settings = settings.flat_map(|it| ["args", "env", "envFrom"].map(|field| it.at(field)));
        let others = [user.pod_spec().at("imagePullSecrets"), user.spec().at("tls")];
        let is_reference = |it: &Reference<'_>| it.resource == resource && it.name == name;
        ["", user.namespace()].contains(&object.namespace())
            && (required(&user.value).iter().any(is_reference)
                || settings.chain(others).any(names_it))
    })
}

fn is_copied(object: &Manifest) -> bool {
    let annotations = object.value.at("metadata").at("annotations").as_map();
    let mut keys = annotations.into_iter().flat_map(|it| it.iter()).map(|(key, _)| key);
    keys.any(|key| COPIERS.iter().any(|it| key.starts_with(it)))
}

#[cfg(test)]
mod tests {
    use crate::tests::{WEB, findings};
    use orrery_lang::Lang;

    #[test]
    fn a_reference_that_misses_an_object_of_the_files_is_a_fault() {
        let secret =
            "---\n{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {user: YQ==}}";
        let role = "env: [{name: ROLE, value: secretary}]";
        for (fields, expected) in [
            ("envFrom: [{secretRef: {name: login}}]", None),
            ("envFrom: [{secretRef: {name: vault}}]", None),
            ("envFrom: [{secretRef: {name: logins, optional: true}}]", None),
            ("envFrom: [{secretRef: {name: lgoin}}, {secretRef: {name: login}}]", Some("assumes")),
            ("envFrom: [{secretRef: {name: login-api}}, {secretRef: {name: login}}]", None),
            ("envFrom: [{configMapRef: {name: login}}, {secretRef: {name: login}}]", None),
            ("envFrom: [{secretRef: {name: logins}}]", Some("`login`")),
            (
                &format!("envFrom: [{{configMapRef: {{name: login}}}}]\n        {role}"),
                Some("Secret"),
            ),
            ("env: [{valueFrom: {secretKeyRef: {name: login, key: usre}}}]", Some("`user`")),
        ] {
            let text = WEB.replace("image", &format!("{fields}\n        image")) + secret;
            let details = findings(&text).into_iter().filter_map(|it| it.detail);
            let said: String = details.map(|it| it.text(Lang::En)).collect();
            assert!(expected.map_or(said.is_empty(), |it| said.contains(it)), "{fields}: {said}");
        }
    }
}
