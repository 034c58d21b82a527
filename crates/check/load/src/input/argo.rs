//! The Argo CD Application that deploys an object, and its sync options.

use super::{Custom, Input, Item};
use crate::Unit;
use orrery_api::Value;
use orrery_manifest::read;
use orrery_report::Source;

/// The spec of an Application, or of the template of an ApplicationSet.
#[derive(Clone, Copy)]
pub struct ArgoApp<'a> {
    pub name: &'a str,
    spec: &'a Value,
}

impl<'a> ArgoApp<'a> {
    fn of(object: &'a Value) -> Option<Self> {
        let spec = match object.at("kind").text() {
            _ if !object.at("apiVersion").text().starts_with("argoproj.io/") => return None,
            "Application" => object.at("spec"),
            "ApplicationSet" => object.at_path(&["spec", "template", "spec"]),
            _ => return None,
        };
        Some(Self { name: object.at("metadata").at("name").text(), spec })
    }

    /// Returns the folders that it deploys. A chart from a registry has none.
    fn folders(self) -> impl Iterator<Item = &'a str> {
        let sources = self.spec.at("sources").items().iter().chain([self.spec.at("source")]);
        let paths = sources.filter_map(|it| it.at("path").as_str());
        paths.map(|it| it.trim_start_matches("./").trim_matches('/'))
    }

    fn covers(self, source: &Source) -> bool {
        let file = format!("/{}/", source.name.trim_start_matches("./"));
        self.folders().any(|it| file.contains(&format!("/{it}/")))
    }

    fn options(self) -> &'a [Value] {
        self.spec.at("syncPolicy").at("syncOptions").items()
    }

    fn has_option(self, option: &str) -> bool {
        self.options().iter().any(|it| it.text() == option)
    }

    pub fn replaces(self) -> bool {
        self.has_option("Replace=true")
    }

    /// Returns whether a sync leaves a workload the replicas that it has in the cluster.
    pub fn keeps_replicas(self, workload: &Item) -> bool {
        let is_for_workload = |rule: &&Value| {
            ["*", workload.kind()].contains(&rule.at("kind").text())
                && ["", workload.name()].contains(&rule.at("name").text())
        };
        let rules = self.spec.at("ignoreDifferences").items().iter().filter(is_for_workload);
        let lists = ["jsonPointers", "jqPathExpressions", "managedFieldsManagers"];
        let mut ignored = rules.flat_map(|rule| lists.map(|it| rule.at(it))).flat_map(Value::items);
        let replicas = ["/spec/replicas", ".spec.replicas", "kube-controller-manager"];
        self.has_option("RespectIgnoreDifferences=true")
            && ignored.any(|it| replicas.contains(&it.text()))
    }
}

impl Input {
    /// Returns the Application that names an object's folder, or else the only one in its file.
    pub fn argo_app<'a>(&'a self, item: &Item) -> Option<ArgoApp<'a>> {
        let source = item.place.as_ref()?.source;
        let app_of = |it: &'a Custom| ArgoApp::of(&it.value);
        let mut all = self.custom.iter().filter_map(app_of);
        all.find(|it| it.covers(&self.sources[source])).or_else(|| {
            let beside = self.custom.iter().filter(|it| it.place.source == source);
            let mut beside = beside.filter_map(app_of);
            let only = beside.next().filter(|_| beside.next().is_none())?;
            let destination = only.spec.at("destination").at("namespace").text();
            let is_there = ["", destination].contains(&self.written_namespace(item));
            (is_there && only.folders().next().is_some()).then_some(only)
        })
    }
}

impl Unit {
    /// Adds a file that holds only Argo CD's objects to the units that its Applications deploy,
    /// if they have sync options. Returns whether any unit got it.
    pub fn share_argo_apps(units: &mut [Self], file: &Source) -> bool {
        let (documents, None) = read(&file.text) else { return false };
        let projects = documents.iter().filter(|it| it.value.at("kind").text() == "AppProject");
        let apps: Vec<_> = documents.iter().filter_map(|it| ArgoApp::of(&it.value)).collect();
        let has_options = apps.iter().any(|it| !it.options().is_empty());
        if !has_options || apps.len() + projects.count() < documents.len() {
            return false;
        }
        let mut is_shared = false;
        for sources in units.iter_mut().map(|it| &mut it.sources) {
            let is_covered = sources.iter().any(|source| apps.iter().any(|it| it.covers(source)));
            if is_covered && sources.iter().all(|it| it.name != file.name) {
                sources.push(Source::new(&file.name, &file.text));
                is_shared = true;
            }
        }
        is_shared
    }
}
