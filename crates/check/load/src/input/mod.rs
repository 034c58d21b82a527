//! The objects of the input, each with its place in a file.
//!
//! `item` is one object. `stand_ins` replaces what the test cluster lacks, and `notes` collects
//! what the report lists beside its result. `origin` finds a rendered field in the user's files.
//! `findings` has what the rules find, and `relations` the workloads of each Service.
//! `custom` replaces Argo's and KEDA's resources, and `hooks` reads those of Helm and Argo CD.
//! `references` finds what a name refers to. For an object that is kept elsewhere, `images`,
//! `storage` and `install` supply another. `assumed` replaces commands, and `secrets` passwords.
//! `profiles` gives each container its behavior. `jobs` and `argo` say what a release does.
//! `namespace` finds the one that `-n` would name. `history` adds what an old version tells.
//! `links` lists what ties it to other units. `variables` fills in those of a pipeline.
//!
//! Invariant: no item holds the value of a Secret, so neither does a run, a link or a message.

mod argo;
mod assumed;
mod custom;
mod findings;
mod history;
mod hooks;
mod images;
mod install;
mod item;
mod jobs;
mod links;
mod namespace;
mod notes;
mod origin;
mod profiles;
mod references;
mod relations;
mod secrets;
mod stand_ins;
mod storage;
pub mod variables;

use std::sync::Arc;

use super::words::Error;
use item::name_of;
use orrery_api::{Key, Resource, Step, Value};
use orrery_cluster::Machine;
use orrery_cluster::portable::{Creator, Import, creator, stripped};
use orrery_finding_texts::stress as texts;
use orrery_images::profile::Profiles;
use orrery_manifest::{Document, read};
use orrery_repair::TextFinding;
use orrery_report::{Options, Source, Surroundings};
use orrery_scenario::user_file;
use orrery_sim::VecSet;

pub use custom::Custom;
pub use findings::RuleFinding;
pub use install::{add_placeholders, make_room};
pub use item::{Item, Place, ingress_class};
pub use jobs::Job;
pub use links::{Links, ObjectId};
pub use notes::Notes;
pub use origin::Line;
pub use profiles::is_certain;
pub use relations::Route;
pub use secrets::{Placeholders, scan};
pub use storage::DEFAULT_CLASS;

const OBJECTS_MAX: usize = 2_000;
/// Kinds that make the API server call a program, which would be an assumed one.
const EXTENSIONS: [&str; 3] =
    ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration", "APIService"];
/// Labels and annotations that ask for the proxy of a service mesh.
const MESH_KEYS: [&str; 7] = [
    "istio-injection",
    "istio.io/rev",
    "istio.io/dataplane-mode",
    "sidecar.istio.io/inject",
    "linkerd.io/inject",
    "kuma.io/sidecar-injection",
    "consul.hashicorp.com/connect-inject",
];

#[derive(Clone, Default)]
pub struct Input {
    pub sources: Vec<Source>,
    /// The namespace of the objects that name none.
    pub namespace: String,
    /// The documents of each source.
    documents: Arc<Vec<Vec<Document>>>,
    /// The objects to apply, the cluster-scoped ones first.
    pub items: Vec<Item>,
    /// The custom resources, which are not applied.
    pub custom: Vec<Custom>,
    /// What the rules find, other than what they assume.
    pub findings: Vec<RuleFinding>,
    /// What the rules take to be kept elsewhere.
    assumed_findings: Vec<RuleFinding>,
    pub surroundings: Surroundings,
    /// Whether a claim needs local-path-provisioner, which the input lacks.
    pub needs_local_provisioner: bool,
    /// The Jobs and CronJobs that run in a release.
    pub jobs: Vec<Job>,
    pub app: Arc<relations::Application>,
    /// The Services of the admission webhooks and the APIServices, each with its port.
    pub webhooks: Vec<(Key, i64)>,
    /// The workers that the input lists.
    pub workers: Vec<Machine>,
    /// Whether it is the new version of a change.
    pub has_old_version: bool,
    /// Whether some objects come from a real cluster.
    is_dump: bool,
    /// The lines of each Secret and password.
    secrets: Vec<secrets::HiddenLines>,
    pub placeholders: Placeholders,
    pub notes: Notes,
    /// The image profiles that the runs load.
    pub profiles: Profiles,
}

impl Input {
    /// Reads the objects of `sources`. Those that name no namespace go into that of the options.
    pub fn load(sources: Vec<Source>, options: &Options) -> Result<Self, Error> {
        Self::load_with(sources, options, Placeholders::default())
    }

    /// Reads an input with the placeholders of another version of it, so that their objects are
    /// equal only if their passwords are.
    pub fn load_with(
        sources: Vec<Source>,
        options: &Options,
        placeholders: Placeholders,
    ) -> Result<Self, Error> {
        let namespace = options.namespace.as_str();
        let mut documents = sources.iter().map(parse).collect::<Result<Vec<_>, _>>()?;
        if options.surroundings.fills_variables {
            documents.iter_mut().flatten().for_each(|it| variables::fill(&mut it.value));
        }
        let written = profiles::load(&sources)?;
        let profiles = profiles::without_dependencies(&written)?;
        let objects = objects(&documents);
        if objects.is_empty() {
            return Err(Error::new(if written.is_empty() {
                texts::EMPTY
            } else {
                texts::NO_WORKLOAD
            }));
        }
        let nodes = objects.iter().map(|(_, it)| it).filter(|it| it.at("kind").text() == "Node");
        let mut names = VecSet::default();
        let nodes = nodes.filter(|it| names.insert(it.at("metadata").at("name").text()));
        let workers = Import::of(&nodes.collect::<Vec<_>>()).nodes;
        let documents = Arc::new(documents);
        let mut input =
            Self { sources, documents, workers, placeholders, profiles, ..Self::default() };
        input.surroundings.clone_from(&options.surroundings);
        if input.surroundings.fills_variables {
            input.notes.guess(texts::FILLED_VARIABLES);
        }
        let implied = namespace::implied(&input.sources, &objects);
        let implied = implied.filter(|it| namespace == "default" && it != namespace);
        implied.iter().for_each(|it| input.notes.add(texts::supply::implied_namespace(it)));
        let namespace = implied.as_deref().unwrap_or(namespace);
        input.namespace = namespace.to_owned();
        for (place, value) in &objects {
            let added = input.add(place.clone(), value.clone(), namespace);
            let explain = |error: Error| {
                let source = &input.sources[place.source];
                paste_error(source).unwrap_or_else(|| error.at(&input.locate(place, "")))
            };
            added.map_err(explain)?;
        }
        if input.items.len() > OBJECTS_MAX {
            return Err(Error::new(texts::too_many_objects(input.items.len(), OBJECTS_MAX)));
        }
        for item in std::mem::take(&mut input.items) {
            input.push(item)?;
        }
        input.replace_custom_resources();
        for item in input.items.iter().filter(|it| !it.is_workload()) {
            if matches!(item.resource, Resource::DEPLOYMENTS | Resource::STATEFULSETS) {
                input.notes.name(texts::no_replicas, item.kind(), item.name());
            }
        }
        input.mask_passwords();
        images::supply(&mut input.items, &written, &mut input.notes);
        input.check_annotations()?;
        input.app = Arc::new(relations::add(&mut input.items, &input.custom, &written));
        for item in input.items.iter_mut().filter(|it| it.has_pods()) {
            profiles::describe(item, &written, &mut input.notes);
        }
        profiles::note_unused(&input.items, &written, &mut input.notes);
        input.apply_rules(objects, &written);
        input.note_idle_selectors();
        input.supply_storage();
        stand_ins::add(&mut input.items, &mut input.notes);
        input.assume_jobs();
        input.find_jobs();
        Ok(input)
    }

    /// Reads other sources as this input was read.
    pub fn with_sources(&self, sources: Vec<Source>) -> Result<Self, Error> {
        let mut options = Options::default();
        options.namespace.clone_from(&self.namespace);
        options.surroundings.clone_from(&self.surroundings);
        Self::load_with(sources, &options, self.placeholders.clone())
    }

    fn add(&mut self, place: Place, mut value: Value, namespace: &str) -> Result<(), Error> {
        let refused = &self.surroundings.refused;
        if !refused.is_empty() && refused.contains(&fingerprint(&value)) {
            self.hide_lines(&place, &[]);
            return Ok(());
        }
        // SOPS removes this field when it decrypts the object.
        if !value.at("sops").is_null() {
            value.make_map().remove("sops");
        }
        let version = value.at("apiVersion").text();
        let kind = value.at("kind").text();
        if custom::is_of_other_tool(&value) {
            self.notes.leave_out(texts::supply::other_tool(&self.locate(&place, "")));
            return Ok(());
        }
        if let Some(error) = identity_error(&value) {
            return Err(error);
        }
        if !hooks::is_deployed(value.at("metadata")) {
            self.notes.name(texts::supply::not_installed, kind, name_of(&value));
            if kind == "Secret" {
                self.hide_lines(&place, &[]);
            }
            return Ok(());
        }
        let Some(resource) = Resource::of_kind(version, kind) else {
            self.custom.push(Custom::new(place, value, namespace));
            return Ok(());
        };
        if resource == Resource::SECRETS {
            self.hide_lines(&place, &[]);
        }
        let is_dumped = is_dumped(&value);
        self.is_dump |= is_dumped;
        let clients = value.at("webhooks").items().iter().map(|it| it.at("clientConfig"));
        let clients = clients.chain((kind == "APIService").then(|| value.at("spec")));
        self.webhooks.extend(clients.filter_map(webhook_backend));
        if !self.is_wanted(resource, &value, is_dumped) {
            return Ok(());
        }
        let mut value = if is_dumped { stripped(resource, &value) } else { value };
        if resource.info().namespaced && value.at("metadata").at("namespace").is_empty() {
            let namespace = if is_dumped { "default" } else { namespace };
            *value.entry_path(&["metadata", "namespace"]) = namespace.into();
        }
        let meta = value.entry("metadata");
        if resource == Resource::JOBS && meta.at("name").is_null() {
            *meta.entry("name") = jobs::generated_name(meta).into();
        }
        self.items.push(Item::at(Some(place), resource, value));
        Ok(())
    }

    /// Refuses an invalid `orrery.sim/` annotation, which would leave a time unset.
    fn check_annotations(&self) -> Result<(), Error> {
        for item in &self.items {
            if let Some(place) = &item.place
                && let Some((path, message)) = user_file::invalid_annotations(&item.value).first()
            {
                let steps = path.iter().map(|step| match step {
                    Step::Key(key) => format!("[{key}]"),
                    Step::Index(index) => format!("[{index}]"),
                });
                let field: String = steps.collect();
                return Err(Error::verbatim(message).at(&self.locate(place, &field)));
            }
        }
        Ok(())
    }

    /// Returns whether an object is applied, and notes what the result will not cover of it.
    fn is_wanted(&mut self, resource: Resource, value: &Value, is_dumped: bool) -> bool {
        let kind = resource.info().kind;
        let meta = value.at("metadata");
        match is_dumped.then(|| creator(resource, value)) {
            _ if resource == Resource::NODES => return false,
            Some(Creator::Owned) => return false,
            // Its claim gets a new one.
            Some(_) if resource == Resource::PERSISTENTVOLUMES => return false,
            Some(Creator::Cluster) => {
                self.notes.leave_out(texts::SYSTEM_OBJECTS);
                return false;
            }
            _ => {}
        }
        let generated = jobs::generated_name(meta);
        let name = meta.at("name").as_str().or((kind == "Job").then_some(&*generated));
        let name = name.unwrap_or(meta.at("generateName").text());
        let metas = [meta, value.at_path(&["spec", "template", "metadata"])];
        let mut maps = metas.iter().flat_map(|it| [it.at("labels"), it.at("annotations")]);
        let is_on = |it: &Value| it.as_str().is_some_and(|it| !matches!(it, "false" | "disabled"));
        if maps.any(|map| MESH_KEYS.iter().any(|key| is_on(map.at(key)))) {
            self.notes.name(texts::mesh, kind, name);
        }
        let is_owned = !meta.at("ownerReferences").is_empty();
        let (note, is_wanted): (Option<notes::Note>, bool) = match kind {
            "CustomResourceDefinition" => (None, false),
            _ if EXTENSIONS.contains(&kind) => (Some(texts::extension), false),
            "Pod" | "Job" | "CronJob" | "ReplicaSet" | "ReplicationController" => {
                (Some(texts::not_a_workload), kind == "Job" || !meta.at("name").is_null())
            }
            "Deployment" | "StatefulSet" | "DaemonSet" if is_owned => {
                (Some(texts::operator_owned), true)
            }
            _ => (None, true),
        };
        note.into_iter().for_each(|note| self.notes.name(note, kind, name));
        is_wanted
    }

    /// Adds an object, unless the input has it already.
    fn push(&mut self, item: Item) -> Result<(), Error> {
        let Some(at) = self.items.iter().position(|it| it.id() == item.id()) else {
            self.items.push(item);
            return Ok(());
        };
        let first = &self.items[at];
        // A hook is replaced by its namesake. What lasts counts most, and then what a release runs.
        match (first.hook(), item.hook()) {
            _ if first.value == item.value => {}
            (None, None) => {
                let locate = |it: &Item| it.place.as_ref().map(|it| self.locate(it, ""));
                let error = texts::duplicate(&item.label(), &locate(first).unwrap_or_default());
                return Err(Error::new(error).at(&locate(&item).unwrap_or_default()));
            }
            (Some(_), new) if new.is_none_or(|it| it.before_release || it.after_release) => {
                self.items[at] = item;
            }
            _ => {}
        }
        Ok(())
    }

    /// Notes the Services, budgets and autoscalers that have nothing to act on.
    fn note_idle_selectors(&mut self) {
        for item in self.items.iter().filter(|it| it.has_target()) {
            let is_of_one_pod =
                !item.spec().at("selector").at("statefulset.kubernetes.io/pod-name").is_null();
            if !is_of_one_pod && !self.items.iter().any(|workload| item.targets(workload)) {
                self.notes.name(texts::selects_nothing, item.kind(), item.name());
            }
        }
    }

    /// Returns the namespace that an object names in its file; empty if it names none.
    pub fn written_namespace(&self, item: &Item) -> &str {
        item.place.as_ref().map_or("", |it| self.written(it).at("metadata").at("namespace").text())
    }

    /// Returns the flags of `kubectl apply`. A real cluster of another version has other fields.
    pub fn apply_flags(&self) -> &'static str {
        if self.is_dump || self.surroundings.ignores_unknown_fields {
            " --validate=false"
        } else {
            ""
        }
    }

    /// Returns `FILE:LINE` for an object's field, or `FILE` if only its output has the line.
    pub fn locate(&self, place: &Place, field: &str) -> String {
        let Line { file, number, is_rendered } = self.written_at(place, field);
        if is_rendered { file } else { format!("{file}:{number}") }
    }

    /// Returns whether a line of a source belongs to a Secret or has a password.
    pub fn is_secret_line(&self, source: usize, line: u32) -> bool {
        self.secrets.iter().any(|it| it.source == source && it.lines.contains(&line))
    }

    /// Returns the Services, budgets or autoscalers of a workload.
    pub fn targeting<'a>(
        &'a self,
        resource: Resource,
        workload: &'a Item,
    ) -> impl Iterator<Item = &'a Item> {
        self.items.iter().filter(move |it| it.resource == resource && it.targets(workload))
    }

    /// Returns the number of replicas that a workload has when it is idle.
    pub fn replicas(&self, workload: &Item) -> i64 {
        let mut autoscalers = self.targeting(Resource::HORIZONTALPODAUTOSCALERS, workload);
        let own = workload.spec().at("replicas");
        autoscalers.next().map_or(own, |it| it.spec().at("minReplicas")).as_int().unwrap_or(1)
    }
}

/// Reads all documents of a source. Like kubectl, the parser splits them only at line feeds.
fn parse(source: &Source) -> Result<Vec<Document>, Error> {
    let text = &source.text;
    let (documents, error) = read(text);
    let has_bare_return = text.split('\r').skip(1).any(|it| !it.starts_with('\n'));
    if has_bare_return && read(&text.replace('\r', "\n")).0.len() > documents.len() {
        return Err(Error::new(texts::supply::BARE_RETURNS).at(&source.name));
    }
    let Some(error) = error else { return Ok(documents) };
    Err(paste_error(source).unwrap_or_else(|| secrets::syntax_error(source, &error)))
}

/// Returns what copying has done to a file, in the editor's words.
pub fn paste_error(source: &Source) -> Option<Error> {
    let finding = orrery_repair::paste_error(&source.text)?;
    Some(
        Error::from(finding.sentence())
            .at(&format!("{}:{}", source.name, finding.at.span.from.line)),
    )
}

/// Returns whether an object, as it is written, comes from a real cluster.
pub fn is_dumped(written: &Value) -> bool {
    ["uid", "resourceVersion"].iter().any(|it| !written.at("metadata").at(it).is_null())
}

/// Returns why no API server can tell what a document is: it lacks a kind, a version or a name, or
/// it is no custom resource and v1.36 lacks its kind.
pub fn identity_error(object: &Value) -> Option<Error> {
    let version = object.at("apiVersion").text();
    let kind = object.at("kind").text();
    let meta = object.at("metadata");
    if custom::is_of_other_tool(object) {
        return None;
    }
    if version.is_empty() || kind.is_empty() || name_of(object).is_empty() {
        return Some(Error::new(texts::NOT_AN_OBJECT));
    }
    let group = version.rsplit_once('/').map_or("", |(group, _)| group);
    let is_built_in = !group.contains('.') || Resource::all().any(|it| it.info().group == group);
    let is_unknown =
        is_built_in && Resource::of_kind(version, kind).is_none() && hooks::is_deployed(meta);
    is_unknown.then(|| Error::new(texts::unknown_kind(kind, version)))
}

/// Returns a hash of a value as it is written.
pub fn fingerprint(value: &Value) -> u64 {
    let mut hash = orrery_sim::Fingerprint::new();
    hash.str(&value.to_json());
    hash.finish()
}

fn webhook_backend(client: &Value) -> Option<(Key, i64)> {
    let service = client.at("service");
    let key = Key::new(service.at("namespace").text(), service.at("name").as_str()?);
    Some((key, service.at("port").as_int().unwrap_or(443)))
}

/// Returns every object with its place, also those in lists.
fn objects(documents: &[Vec<Document>]) -> Vec<(Place, Value)> {
    let mut all = Vec::new();
    for (source, documents) in documents.iter().enumerate() {
        for (document, Document { value, .. }) in
            documents.iter().enumerate().filter(|it| !it.1.is_profile())
        {
            let place = |prefix: Vec<Step>| Place { source, document, prefix };
            match value.at("items") {
                Value::List(items) => all.extend(items.iter().enumerate().map(|(index, item)| {
                    (place(vec![Step::Key("items".into()), Step::Index(index)]), item.clone())
                })),
                _ => all.push((place(Vec::new()), value.clone())),
            }
        }
    }
    all
}
