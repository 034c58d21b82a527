//! Helm's requests for the objects of a release. Models helm/pkg/kube/client.go.

use crate::{Flow, context, values};
use orrery_api::rpc::{
    Call, DeleteOptions, FieldValidation, Part, Patch, Payload, Propagation, ResponseBody,
    Selection,
};
use orrery_api::{Connect, HttpRequest, Key, LogOptions, Resource, Value, discovery, quote};
use orrery_kubectl::step::{self, Ctx, InboundEvent, RequestOptions};

pub(crate) const OPTIONS: RequestOptions = RequestOptions {
    dry_run: false,
    validation: FieldValidation::Strict,
    as_table: false,
    field_manager: Some("helm"),
};

/// What discovery says about the cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct Server {
    pub version: String,
    custom: Vec<Resource>,
}

/// An object of a manifest.
#[derive(Clone, Debug)]
pub(crate) struct Target {
    pub resource: Resource,
    pub key: Key,
    pub value: Value,
}

impl Server {
    /// Checks that the cluster answers, and reads its version and custom resources.
    pub(crate) fn connect(ctx: &mut Ctx<'_>) -> Flow<Self> {
        let mut server = Self::default();
        for call in [Call::Http(HttpRequest::get("/version").into()), Call::Discover] {
            match context(ctx.request(call, OPTIONS)?, "kubernetes cluster unreachable")? {
                ResponseBody::Http(response) => {
                    server.version =
                        values::parse_json(&response.body)?.at("gitVersion").text().into();
                }
                ResponseBody::Served(all, _) => {
                    server.custom = all.iter().map(|it| it.resource).collect()
                }
                _ => {}
            }
        }
        Ok(server)
    }

    /// Returns `.Capabilities.APIVersions`: each group version, and each with its kinds.
    pub(crate) fn api_versions(&self) -> Vec<Value> {
        let built_in = discovery::all().into_iter().map(|it| (it.group_version(), it.kind));
        let mut all = Vec::new();
        for (version, kind) in
            built_in.chain(self.custom.iter().map(|it| (it.api_version(), it.info().kind)))
        {
            all.push(format!("{version}/{kind}").into());
            let version = Value::from(version);
            all.extend((!all.contains(&version)).then_some(version));
        }
        all
    }

    fn resource(&self, version: &str, kind: &str) -> Result<Resource, String> {
        let custom = || {
            self.custom
                .iter()
                .copied()
                .find(|it| it.info().kind == kind && it.api_version() == version)
        };
        let found = Resource::of_kind(version, kind).or_else(custom);
        found.ok_or_else(|| {
            format!("no matches for kind {} in version {}", quote(kind), quote(version))
        })
    }

    /// Returns the objects of a manifest. Those that name no namespace are put into `namespace`.
    pub(crate) fn build(&self, manifest: &str, namespace: &str) -> Result<Vec<Target>, String> {
        let mut all = Vec::new();
        for document in values::parse_documents(manifest)? {
            let is_list =
                document.at("kind").text().ends_with("List") && !document.at("items").is_null();
            for mut value in
                if is_list { document.at("items").items().to_vec() } else { vec![document] }
            {
                let missing = ["apiVersion", "kind"].into_iter().find(|it| value.at(it).is_empty());
                if let Some(field) = missing {
                    return Err(format!(
                        "error validating \"\": error validating data: {field} not set"
                    ));
                }
                let [name, own] =
                    ["name", "namespace"].map(|it| value.at("metadata").at(it).text());
                let resource =
                    self.resource(value.at("apiVersion").text(), value.at("kind").text());
                let resource = resource.map_err(|error| {
                    let name = quote(name);
                    let own = quote(own);
                    format!("resource mapping not found for name: {name} namespace: {own} from \"\": {error}\nensure CRDs are installed first")
                })?;
                let namespace = if own.is_empty() { namespace } else { own };
                let key = Key::new(if resource.info().namespaced { namespace } else { "" }, name);
                let metadata = value.entry("metadata").make_map();
                match key.namespace() {
                    "" => metadata.remove("namespace"),
                    namespace => metadata.insert("namespace", namespace.into()),
                };
                all.push(Target { resource, key, value });
            }
        }
        Ok(all)
    }

    /// Implements the template function `lookup`.
    pub(crate) fn lookup(
        &self,
        ctx: &mut Ctx<'_>,
        [version, kind, namespace, name]: [&str; 4],
    ) -> Flow<Value> {
        let resource = self.resource(version, kind)?;
        let namespace = if resource.info().namespaced { namespace } else { "" };
        if !name.is_empty() {
            let target = Target { resource, key: Key::new(namespace, name), value: Value::Null };
            return Ok(target.get(ctx)?.unwrap_or_else(values::empty));
        }
        let (all, _) =
            ctx.list(Selection { namespace: namespace.into(), ..Selection::all(resource) })??;
        Ok(Value::map([
            ("apiVersion", version.into()),
            ("kind", format!("{kind}List").into()),
            ("items", all.iter().map(|it| it.to_value()).collect()),
        ]))
    }
}

/// The metadata that marks an object as part of a release: section, key and value.
fn ownership<'a>(name: &'a str, namespace: &'a str) -> [[&'a str; 3]; 3] {
    [
        ["labels", "app.kubernetes.io/managed-by", "Helm"],
        ["annotations", "meta.helm.sh/release-name", name],
        ["annotations", "meta.helm.sh/release-namespace", namespace],
    ]
}

/// Returns the `helm.sh/resource-policy` of an object.
pub(crate) fn resource_policy(object: &Value) -> Option<&str> {
    object.at_path(&["metadata", "annotations", "helm.sh/resource-policy"]).as_str()
}

impl Target {
    pub(crate) fn kind(&self) -> &'static str {
        self.resource.info().kind
    }

    pub(crate) fn is(&self, other: &Self) -> bool {
        (self.kind(), self.resource.info().group, &self.key)
            == (other.kind(), other.resource.info().group, &other.key)
    }

    pub(crate) fn mark_as_owned(&mut self, name: &str, namespace: &str) {
        for [section, key, value] in ownership(name, namespace) {
            *self.value.entry_path(&["metadata", section, key]) = value.into();
        }
    }

    /// Reads the object; `None` if it does not exist.
    pub(crate) fn get(&self, ctx: &mut Ctx<'_>) -> Flow<Option<Value>> {
        if self.key.name().is_empty() {
            return Ok(None);
        }
        match ctx.request(self.get_call(), OPTIONS)? {
            Err(error) if error.is_not_found() => Ok(None),
            response => Ok(Some(step::response_value(&response?)?)),
        }
    }

    pub(crate) fn get_call(&self) -> Call {
        Call::Get { resource: self.resource, key: self.key.clone(), part: Part::Main }
    }

    /// Returns whether the object exists. Fails if it is not part of `owner`, a release and its
    /// namespace.
    pub(crate) fn check_ownership(
        &self,
        ctx: &mut Ctx<'_>,
        owner: Option<(&str, &str)>,
    ) -> Flow<bool> {
        let what = format!(
            "{} {} in namespace {}",
            self.kind(),
            quote(self.key.name()),
            quote(self.key.namespace())
        );
        let found =
            context(self.get(ctx), &format!("could not get information about the resource {what}"));
        let Some(live) = found? else { return Ok(false) };
        let Some((release, namespace)) = owner else { return Ok(true) };
        let mut problems = Vec::new();
        for [section, key, wanted] in ownership(release, namespace) {
            let found = live.at_path(&["metadata", section, key]).as_str();
            let key = quote(key);
            let problem = match found {
                Some(found) if found == wanted => continue,
                Some(found) => format!(
                    "key {key} must equal {}: current value is {}",
                    quote(wanted),
                    quote(found)
                ),
                None => format!("missing key {key}: must be set to {}", quote(wanted)),
            };
            problems.push(format!("{} validation error: {problem}", section.trim_end_matches('s')));
        }
        if problems.is_empty() {
            return Ok(true);
        }
        let problems = problems.join("; ");
        Err(format!("{what} exists and cannot be imported into the current release: invalid ownership metadata; {problems}").into())
    }

    /// Applies the object on the server, and returns its name.
    pub(crate) fn apply(&self, ctx: &mut Ctx<'_>, forces_conflicts: bool) -> Flow<Key> {
        let resource = self.resource;
        let key = self.key.clone();
        let value = self.value.clone();
        let call = match key.name() {
            "" => Call::Create {
                resource,
                namespace: key.namespace().into(),
                body: Payload::Text(value),
            },
            _ => Call::Patch {
                resource,
                key,
                part: Part::Main,
                patch: Patch::Apply(value, forces_conflicts),
            },
        };
        let response = ctx.request(call, OPTIONS)?.map_err(|error| {
            let verb = if error.is_conflict() {
                "conflict occurred while applying"
            } else {
                "server-side apply failed for"
            };
            let info = resource.info();
            let namespace = self.key.namespace();
            let name = self.key.name();
            format!(
                "{verb} object {namespace}/{name} {}/{}, Kind={}: {}",
                info.group,
                info.version,
                info.kind,
                error.message().as_str()
            )
        })?;
        let applied = step::response_value(&response)?;
        Ok(Key::new(self.key.namespace(), applied.at_path(&["metadata", "name"]).text()))
    }

    /// Deletes an object that has left the chart, unless it cannot be read or asks to be kept.
    pub(crate) fn prune(&self, ctx: &mut Ctx<'_>) -> Flow<()> {
        match self.get(ctx) {
            Ok(Some(live)) if resource_policy(&live) != Some("keep") => {
                let namespace = self.key.namespace();
                let name = self.key.name();
                let kind = self.kind();
                let what = format!(
                    "failed to delete resource namespace={namespace}, name={name}, kind={kind}"
                );
                context(self.delete(ctx, Propagation::Background), &what)
            }
            Err(crate::Halt::Waiting) => Err(crate::Halt::Waiting),
            _ => Ok(()),
        }
    }

    /// Deletes the object if it exists.
    pub(crate) fn delete(&self, ctx: &mut Ctx<'_>, propagation: Propagation) -> Flow<()> {
        if self.key.name().is_empty() {
            return Ok(());
        }
        let options = DeleteOptions { propagation: Some(propagation), ..DeleteOptions::default() };
        match ctx.request(
            Call::Delete { resource: self.resource, key: self.key.clone(), options },
            OPTIONS,
        )? {
            Err(error) if !error.is_not_found() => Err(error.into()),
            _ => Ok(()),
        }
    }
}

/// Returns the log of a pod's only container.
pub(crate) fn logs(ctx: &mut Ctx<'_>, pod: &Key) -> Flow<String> {
    let response = ctx.connect(pod, Connect::Log(LogOptions::default()))??;
    let mut text = response.body.to_string();
    while response.streams
        && let InboundEvent::Text(_, more) = ctx.events(None)?
    {
        text += &more;
    }
    Ok(text)
}
