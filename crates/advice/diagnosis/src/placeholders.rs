//! Placeholders for the objects that a manifest refers to but lacks, as kubectl commands.

use orrery_api::{Object, Resource, Value, base64, volumes};
use orrery_app::{Breakage, ObjectRef, near_miss, references};
use orrery_finding_texts::application;
use orrery_kubelet::cri::Reference;
use orrery_sim::Fingerprint;
use orrery_terminal::results::Failure;

use super::State;
use super::claim::{self, NO_PROVISIONER};
use super::lacks::{Need, defines, pod_spec};
use super::shell::{create, namespace_flag, word};
use super::{Context, Diagnosis, texts};

/// The value of every key and credential.
const VALUE: &str = "placeholder";
/// Maximum number of objects that one click creates.
const OBJECTS_MAX: usize = 30;
/// Maximum number of a StatefulSet's replicas that get volumes.
pub(crate) const REPLICAS_MAX: i64 = 10;

/// An object to create, or to add keys to.
struct Missing {
    resource: Resource,
    namespace: String,
    name: String,
    content: Content,
}

enum Content {
    /// The keys of a ConfigMap or Secret; none for other kinds.
    Keys(Vec<String>),
    /// The registry of an image pull Secret.
    Registry(String),
    /// The value of a PriorityClass.
    Priority,
    /// The provisioner of a StorageClass.
    Class(String),
    /// The spec of a claim.
    Claim(Value),
    /// The spec of a volume, with the name and the class of its claim.
    Volume { spec: Value, claim: String, class: String },
}

/// The missing objects found so far.
pub(crate) struct Placeholders<'a> {
    ctx: Context<'a>,
    /// The documents of the manifest, which need no placeholders.
    defined: &'a [Value],
    missing: Vec<Missing>,
}

impl<'a> Placeholders<'a> {
    pub(crate) fn new(ctx: Context<'a>, defined: &'a [Value]) -> Self {
        Self { ctx, defined, missing: Vec::new() }
    }

    /// Diagnoses an error of kubectl, if a missing object is its reason.
    pub(crate) fn refusal(&self, error: &Failure) -> Option<Diagnosis> {
        let (resource, key) = super::applied::missing_object(error)?;
        self.missing.iter().find(|it| it.resource == resource && it.name == key.name())?;
        Some(self.ctx.diagnosis(match resource {
            Resource::NAMESPACES => texts::namespace_missing(key.name()),
            Resource::SERVICEACCOUNTS => texts::pod_refused(key.name()),
            _ => texts::priority_class(key.name()),
        }))
    }

    /// Returns each missing object as a need.
    pub(crate) fn needs(&self) -> impl Iterator<Item = Need> {
        self.missing.iter().map(|it| {
            let label = match it.resource.info().kind {
                _ if matches!(it.content, Content::Registry(_)) => {
                    self.ctx.format(application::pull_secret(&it.name))
                }
                kind @ ("ConfigMap" | "Secret") => {
                    self.ctx.format(application::with_dummies(kind, &it.name))
                }
                _ => self.label(it),
            };
            Need { is_reference: true, ..Need::new(label, self.command(it), self.faults(it)) }
        })
    }

    /// Names a missing object by the names in the user's manifest.
    fn label(&self, missing: &Missing) -> String {
        let kind = missing.resource.info().kind;
        match &missing.content {
            Content::Volume { claim, .. } => self.ctx.format(application::volume_for(claim)),
            _ => format!("{kind} `{}`", missing.name),
        }
    }

    /// Returns the faults that a missing object causes.
    fn faults(&self, Missing { resource, namespace, name, content }: &Missing) -> Vec<Diagnosis> {
        let ctx = self.ctx;
        let kind = resource.info().kind;
        let absent = texts::missing(kind, name, namespace);
        let id = ObjectRef::new(*resource, namespace, name);
        let fault = match content {
            Content::Keys(keys) if ctx.get(*resource, namespace, name).is_some() => {
                return keys.iter().map(|key| super::references::of_key(ctx, &id, key)).collect();
            }
            Content::Registry(_) => {
                let found = Diagnosis { state: State::NotReady, ..ctx.diagnosis(absent) };
                return vec![found.effect(ctx.format(texts::PULL_SECRET))];
            }
            Content::Keys(_) => absent,
            Content::Priority => texts::priority_class(name),
            Content::Class(_) => texts::class_missing(name),
            Content::Claim(_) => texts::claim_missing(name, namespace),
            Content::Volume { claim, class, .. } if class.is_empty() => texts::no_class(claim),
            Content::Volume { claim, class, .. } => texts::no_volume(claim, class),
        };
        vec![ctx.diagnosis(fault).lacking(Breakage::MissingObject(id))]
    }

    /// Adds an object that has no contents, unless it exists.
    pub(crate) fn add_empty(&mut self, resource: Resource, namespace: &str, name: &str) {
        self.add(resource, (namespace, name), Content::Keys(Vec::new()));
    }

    /// Adds everything that an object in `namespace` refers to.
    pub(crate) fn add_needs_of(&mut self, object: &Value, namespace: &str) {
        self.add_empty(Resource::NAMESPACES, "", namespace);
        let name = object.at("metadata").at("name").text();
        let spec = object.at("spec");
        match object.at("kind").text() {
            "PersistentVolumeClaim" => self.add_storage(object, namespace, name),
            _ => self.add_pod_needs(pod_spec(object), namespace),
        }
        for template in spec.at("volumeClaimTemplates").items() {
            for ordinal in 0..spec.at("replicas").as_int().unwrap_or(1).min(REPLICAS_MAX) {
                let claim =
                    format!("{}-{name}-{ordinal}", template.at("metadata").at("name").text());
                self.add_storage(template, namespace, &claim);
            }
        }
    }

    fn add_pod_needs(&mut self, spec: &Value, namespace: &str) {
        let account = spec.at("serviceAccountName").as_str();
        let account = account.unwrap_or(spec.at("serviceAccount").text());
        // Every namespace gets its default account by itself.
        if account != "default" {
            self.add_empty(Resource::SERVICEACCOUNTS, namespace, account);
        }
        let class = spec.at("priorityClassName").text();
        self.add(Resource::PRIORITYCLASSES, ("", class), Content::Priority);
        for it in references::required_config(spec) {
            let existing = self.ctx.get(it.resource, namespace, it.name);
            let mounted = it.mounted_keys.iter().filter(|_| existing.is_none());
            let is_missing = |key: &&&str| existing.is_none_or(|it| !references::has_key(it, key));
            let keys = it.keys.iter().filter(is_missing).chain(mounted);
            let keys = keys.filter(|key| is_valid(key)).map(ToString::to_string).collect();
            self.add(it.resource, (namespace, it.name), Content::Keys(keys));
        }
        let mut images = references::containers(spec).map(|it| it.at("image").text());
        let registry = images.find_map(|image| Reference::parse(image).ok());
        let registry = registry.map_or("docker.io".to_owned(), |it| it.domain.to_string());
        for secret in spec.at("imagePullSecrets").items() {
            let name = secret.at("name").text();
            self.add(Resource::SECRETS, (namespace, name), Content::Registry(registry.clone()));
        }
    }

    /// Adds the claims that an object's pods mount, with their storage.
    pub(crate) fn add_claims_of(&mut self, object: &Value, namespace: &str) {
        let resource = Resource::PERSISTENTVOLUMECLAIMS;
        let ctx = self.ctx;
        let templates = object.at("spec").at("volumeClaimTemplates").items();
        for volume in pod_spec(object).at("volumes").items() {
            let name = volume.at("persistentVolumeClaim").at("claimName").text();
            if !is_valid(name)
                || ctx.get(resource, namespace, name).is_some()
                || self.is_defined(resource, name)
                || templates.iter().any(|it| it.at("metadata").at("name") == volume.at("name"))
            {
                continue;
            }
            // A placeholder would hide that the name of an unused claim is misspelled.
            let claims = ctx.list(resource, namespace).take(OBJECTS_MAX);
            let mut unused = claims.filter(|it| claim::user(ctx, it).is_none());
            if unused.any(|it| near_miss::is_near(name, it.name())) {
                continue;
            }
            let requests = Value::map([("storage", "1Gi".into())]);
            let spec = Value::map([
                ("accessModes", vec![Value::from("ReadWriteOnce")].into()),
                ("resources", Value::map([("requests", requests)])),
            ]);
            self.add(resource, (namespace, name), Content::Claim(spec.clone()));
            self.add_storage(&Value::map([("spec", spec)]), namespace, name);
        }
    }

    /// Adds the StorageClass of a claim, and a volume for it if nothing would provision one.
    fn add_storage(&mut self, claim: &Value, namespace: &str, name: &str) {
        let ctx = self.ctx;
        let live = ctx.get(Resource::PERSISTENTVOLUMECLAIMS, namespace, name).map(Object::to_value);
        let claim = live.as_ref().unwrap_or(claim);
        let spec = claim.at("spec");
        let class = volumes::class_of(claim);
        let is_default = |class: &Value| {
            let annotations = class.at("metadata").at("annotations");
            class.at("kind").text() == "StorageClass"
                && volumes::DEFAULT_CLASS.iter().any(|key| annotations.at(key).text() == "true")
        };
        let has_default = || {
            ctx.list(Resource::STORAGECLASSES, "").any(|it| is_default(&it.to_value()))
                || self.defined.iter().any(is_default)
        };
        if !spec.at("volumeName").is_empty()
            || claim::has_volume(ctx, claim)
            || self.defined.iter().any(|it| it.at("kind").text() == "PersistentVolume")
            || self.is_defined(Resource::STORAGECLASSES, class)
            || live.is_none() && !volumes::has_class(claim) && has_default()
        {
            return;
        }
        let driver = ctx.list(Resource::CSIDRIVERS, "").next().filter(|_| !class.is_empty());
        let provisioner = match ctx.get(Resource::STORAGECLASSES, "", class) {
            Some(class) => class.part("provisioner").text(),
            None => driver.map_or(NO_PROVISIONER, Object::name),
        };
        self.add(Resource::STORAGECLASSES, ("", class), Content::Class(provisioner.to_owned()));
        if provisioner == NO_PROVISIONER {
            self.add_volume(claim, namespace, name, false);
        }
    }

    /// Adds a hostPath volume that fits a claim. A claim that already waits for its provisioner
    /// takes only a volume that `is_reserved` for it.
    pub(crate) fn add_volume(
        &mut self,
        claim: &Value,
        namespace: &str,
        name: &str,
        is_reserved: bool,
    ) {
        let spec = claim.at("spec");
        let id = Fingerprint::of_str(&format!("{namespace}/{name}")) as u16;
        let claim_name = name.to_owned();
        let name = format!("{VALUE}-{name:.200}-{id:04x}");
        let size = spec.at_path(&["resources", "requests", "storage"]).clone();
        let path = Value::from(format!("/tmp/{name}").as_str());
        let mut volume = Value::map([
            ("accessModes", spec.at("accessModes").clone()),
            ("capacity", Value::map([("storage", size)])),
            ("hostPath", Value::map([("path", path), ("type", "DirectoryOrCreate".into())])),
            ("storageClassName", volumes::class_of(claim).into()),
            ("volumeMode", volumes::mode(claim).into()),
        ]);
        if is_reserved {
            let holder = [("name", claim_name.as_str().into()), ("namespace", namespace.into())];
            *volume.entry("claimRef") = Value::map(holder);
        }
        let class = volumes::class_of(claim).to_owned();
        let content = Content::Volume { spec: volume, claim: claim_name, class };
        self.add(Resource::PERSISTENTVOLUMES, ("", &name), content);
    }

    fn is_defined(&self, resource: Resource, name: &str) -> bool {
        self.defined.iter().any(|it| defines(it, resource.info().kind, name))
    }

    fn add(&mut self, resource: Resource, (namespace, name): (&str, &str), content: Content) {
        let adds_keys = matches!(&content, Content::Keys(keys) if !keys.is_empty());
        let exists = self.ctx.get(resource, namespace, name).is_some();
        if exists && !adds_keys || !is_valid(name) || self.is_defined(resource, name) {
            return;
        }
        let is_same = |it: &&mut Missing| {
            it.resource == resource && it.namespace == namespace && it.name == name
        };
        let is_full = self.missing.len() >= OBJECTS_MAX;
        match (self.missing.iter_mut().find(is_same), content) {
            (Some(Missing { content: Content::Keys(known), .. }), Content::Keys(keys)) => {
                known.extend(keys);
            }
            (None, content) if !is_full => {
                let namespace = namespace.to_owned();
                let name = name.to_owned();
                self.missing.push(Missing { resource, namespace, name, content });
            }
            _ => {}
        }
    }

    /// Adds a button that creates the placeholders and then runs `then`, if anything is missing.
    pub(crate) fn offer(&self, mut found: Diagnosis, then: &[String]) -> Diagnosis {
        if self.missing.is_empty() {
            return found;
        }
        let commands: Vec<String> = self.missing.iter().map(|it| self.command(it)).collect();
        found.placeholders = self.missing.iter().map(|it| self.label(it)).collect();
        let line = [&commands, then].concat().join(" && ");
        found.remedies.splice(0..0, self.ctx.run(orrery_finding_texts::application::PROVIDE, line));
        found
    }

    /// Returns the kind and name of each placeholder, with the command that creates it.
    pub(crate) fn commands(&self) -> impl Iterator<Item = (String, String)> {
        let name = |it: &Missing| format!("{} `{}`", it.resource.info().kind, it.name);
        self.missing.iter().map(move |it| (name(it), self.command(it)))
    }

    fn command(&self, Missing { resource, namespace, name, content }: &Missing) -> String {
        let info = resource.info();
        let is_secret = *resource == Resource::SECRETS;
        let target = format!("{}{}", word(name), namespace_flag(namespace));
        match content {
            Content::Keys(keys) => {
                let unique = keys.iter().enumerate().filter(|(at, key)| !keys[..*at].contains(key));
                let keys = unique.map(|(_, key)| key);
                if self.ctx.get(*resource, namespace, name).is_some() {
                    let data: Vec<_> = keys.map(|key| format!(r#""{key}":"{VALUE}""#)).collect();
                    let field = if is_secret { "stringData" } else { "data" };
                    let patch = word(&format!(r#"{{"{field}":{{{}}}}}"#, data.join(",")));
                    return format!("kubectl patch {} {target} -p {patch}", info.singular);
                }
                let kind = if is_secret { "secret generic" } else { info.singular };
                let literals = keys.map(|key| format!(" --from-literal={key}={VALUE}"));
                format!("kubectl create {kind} {target}{}", literals.collect::<String>())
            }
            Content::Registry(server) => format!(
                "kubectl create secret docker-registry {target} --docker-server={} \
                 --docker-username={VALUE} --docker-password={VALUE}",
                word(server)
            ),
            Content::Priority => format!("kubectl create priorityclass {target} --value=1000"),
            Content::Class(provisioner) => {
                let field = ("provisioner", provisioner.as_str().into());
                create(("storage.k8s.io/v1", info.kind), namespace, name, field)
            }
            Content::Claim(spec) | Content::Volume { spec, .. } => {
                create(("v1", info.kind), namespace, name, ("spec", spec.clone()))
            }
        }
    }
}

/// Returns whether `text` can be an object's name or key. Nothing else is put into a command, so a
/// manifest cannot smuggle in a flag or shell syntax.
fn is_valid(text: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    (1..=253).contains(&text.len()) && !text.starts_with('-') && text.chars().all(is_allowed)
}

/// Returns a placeholder that the pods of this spec read, as `configmap/NAME`.
pub(crate) fn read_by(ctx: Context<'_>, namespace: &str, spec: &Value) -> Option<String> {
    let read = references::required_config(spec);
    let mut objects = read.iter().filter_map(|at| ctx.get(at.resource, namespace, at.name));
    let placeholder = objects.find(|it| is_placeholder(it))?;
    Some(format!("{}/{}", placeholder.resource().info().singular, placeholder.name()))
}

/// Returns whether a ConfigMap or a Secret has no value but the placeholder.
pub(crate) fn is_placeholder(object: &Object) -> bool {
    let value = object.to_value();
    let encoded = base64::encode(VALUE.as_bytes());
    let mut values = value.at("data").as_map().into_iter().flat_map(|it| it.iter());
    value.at("binaryData").is_empty()
        && values.all(|(_, it)| it.text() == VALUE || it.text() == encoded)
}

/// Returns whether a `kubectl create secret` command has values, and all of them are placeholders.
pub fn is_placeholder_secret(command: &str) -> bool {
    let is_value = |arg: &&str| arg.starts_with("--") && !arg.starts_with("--docker-server=");
    let mut values = command.split(' ').filter(is_value).peekable();
    // After a backslash, more values may follow on another line.
    values.peek().is_some()
        && !command.contains('\\')
        && values.all(|arg| arg.rsplit_once('=').is_some_and(|(_, value)| value == VALUE))
}
