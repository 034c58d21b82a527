//! The OpenAPI operations of resources and subresources, derived from their verbs.
//!
//! Models apiserver/pkg/endpoints/installer.go, and for custom resources
//! apiextensions-apiserver/pkg/controller/openapi/builder.

use super::parameters::Parameter;
use super::paths::{JSON, METHODS, OBJECT_MEDIA, Operation, PROTOBUF, YAML, pascal_case, tag};
use super::schemas::{self, DELETE_OPTIONS, META, PATCH};
use super::{custom, path};
use crate::http::discovery::subresource_info;
use crate::http::response::returns_deleted_object;
use orrery_api::discovery::Entry;
use orrery_api::{Resource, Served};

const ANY_MEDIA: &[&str] = &["*/*"];
const STREAM_MEDIA: &[&str] = &[
    JSON,
    YAML,
    PROTOBUF,
    "application/json;stream=watch",
    "application/vnd.kubernetes.protobuf;stream=watch",
];
const JSON_PATCH: &str = "application/json-patch+json";
const MERGE_PATCH: &str = "application/merge-patch+json";
const STRATEGIC_PATCH: &str = "application/strategic-merge-patch+json";
const APPLY_PATCH: &str = "application/apply-patch+yaml";

const CREATED: (&str, &str) = ("201", "Created");
const ACCEPTED: (&str, &str) = ("202", "Accepted");

/// The options that hold `pretty`.
const OUTPUT: &str = "OutputOptions";
const LIST: &str = "ListOptions";
/// The options of a create and an update, which have the same fields.
const WRITE: &str = "CreateOptions";

/// What a path addresses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Scope {
    Object,
    Collection,
    AllNamespaces,
}

/// A resource, or one of its subresources.
struct Endpoint<'a> {
    entry: &'a Entry,
    /// Empty for the resource itself.
    subresource: &'a str,
    verbs: Vec<&'static str>,
    /// The group, version and kind that the operations declare.
    kind: (&'static str, &'static str, &'static str),
    /// The definition of what is read and written.
    definition: String,
    /// The definition of a list of that.
    list: String,
    is_custom: bool,
}

/// Returns the operations of a built-in resource and its subresources.
pub(super) fn of_built_in(entry: &Entry) -> Vec<Operation> {
    let mut all = Endpoint::new(entry, "").operations();
    for subresource in entry.subresources {
        all.extend(Endpoint::new(entry, subresource).operations());
    }
    all
}

/// Returns the operations of a custom resource and its subresources.
pub(super) fn of_custom(served: &Served) -> Vec<Operation> {
    let entry = Entry::of(served.resource);
    let subresources = served.subresources.iter().map(|name| name.as_str());
    let mut all = Vec::new();
    for subresource in subresources.chain([""]) {
        let mut endpoint = Endpoint::new(&entry, subresource);
        // The deprecated watch paths are not published.
        endpoint.verbs.retain(|verb| *verb != "watch");
        endpoint.kind = (entry.group, entry.version, entry.kind);
        endpoint.list = custom::name(served, &served.list_kind);
        endpoint.is_custom = true;
        if subresource != "scale" {
            endpoint.definition = custom::name(served, entry.kind);
        }
        all.extend(endpoint.operations());
    }
    for operation in &mut all {
        operation.produces = &[JSON, YAML];
        operation.consumes = &[JSON, YAML];
        if operation.method == "patch" {
            operation.consumes = &[JSON_PATCH, MERGE_PATCH, APPLY_PATCH];
            operation.statuses = &[];
        }
    }
    all
}

impl<'a> Endpoint<'a> {
    fn new(entry: &'a Entry, subresource: &'a str) -> Self {
        let (other, kind, verbs) = match subresource {
            "" => ("", entry.kind, entry.verbs),
            _ => subresource_info((entry.plural, entry.kind), subresource),
        };
        let (group, version) = other.split_once('/').unwrap_or((entry.group, entry.version));
        let definition = schemas::name_of_kind(group, version, kind);
        Self {
            entry,
            subresource,
            verbs: verbs.to_vec(),
            kind: (group, version, kind),
            list: format!("{definition}List"),
            definition,
            is_custom: false,
        }
    }

    fn operations(&self) -> Vec<Operation> {
        match self.subresource {
            "attach" | "exec" | "portforward" => return self.connects(&["get", "post"]),
            "proxy" => return self.connects(&METHODS),
            _ => {}
        }
        let mut collections = vec![Scope::Collection];
        if self.entry.namespaced {
            collections.push(Scope::AllNamespaces);
        }
        let mut all = Vec::new();
        for verb in &self.verbs {
            match *verb {
                "get" => all.push(self.read()),
                "create" => all.push(self.create()),
                "update" => all.push(self.replace()),
                "patch" => all.push(self.patch()),
                "delete" => all.push(self.delete()),
                "deletecollection" => all.push(self.delete_collection()),
                "list" => all.extend(collections.iter().map(|scope| self.list(*scope))),
                "watch" => {
                    all.extend(collections.iter().map(|scope| self.watch(*scope)));
                    all.push(self.watch(Scope::Object));
                }
                _ => {}
            }
        }
        all
    }

    fn read(&self) -> Operation {
        let is_log = self.subresource == "log";
        let options = if is_log { "PodLogOptions" } else { OUTPUT };
        let mut operation = self.operation("get", Scope::Object, ("read", "", ""), &[options]);
        operation.description = format!("read {}", self.noun("the specified "));
        if is_log {
            operation.produces = &["text/plain", JSON, YAML, PROTOBUF];
            operation.response = None;
        }
        if self.is_custom {
            operation.parameters.push(Parameter::in_query("resourceVersion", LIST));
        }
        operation
    }

    fn create(&self) -> Operation {
        let scope = if self.subresource.is_empty() { Scope::Collection } else { Scope::Object };
        Operation {
            method: "post",
            description: format!("create {}", self.noun(article(self.entry.kind))),
            body: Some(self.definition.clone()),
            statuses: &[CREATED, ACCEPTED],
            ..self.operation("post", scope, ("create", "", ""), &[OUTPUT, WRITE])
        }
    }

    fn replace(&self) -> Operation {
        Operation {
            method: "put",
            description: format!("replace {}", self.noun("the specified ")),
            body: Some(self.definition.clone()),
            statuses: &[CREATED],
            ..self.operation("put", Scope::Object, ("replace", "", ""), &[OUTPUT, WRITE])
        }
    }

    fn patch(&self) -> Operation {
        Operation {
            method: "patch",
            description: format!("partially update {}", self.noun("the specified ")),
            consumes: &[JSON_PATCH, MERGE_PATCH, STRATEGIC_PATCH, APPLY_PATCH],
            body: Some(PATCH.to_owned()),
            statuses: &[CREATED],
            ..self.operation("patch", Scope::Object, ("patch", "", ""), &[OUTPUT, "PatchOptions"])
        }
    }

    fn delete(&self) -> Operation {
        let resource = Resource::of_kind(&self.entry.group_version(), self.entry.kind);
        // A namespace is returned too, but its storage does not declare that.
        let response = match resource.filter(|it| *it != Resource::NAMESPACES) {
            Some(resource) if returns_deleted_object(resource) => self.definition.clone(),
            _ => format!("{META}.Status"),
        };
        let options = [OUTPUT, "DeleteOptions"];
        Operation {
            method: "delete",
            description: format!("delete {}", self.noun(article(self.entry.kind))),
            body: Some(DELETE_OPTIONS.to_owned()),
            response: Some(response),
            statuses: &[ACCEPTED],
            ..self.operation("delete", Scope::Object, ("delete", "", ""), &options)
        }
    }

    fn delete_collection(&self) -> Operation {
        let options = if self.is_custom { LIST } else { "DeleteCollectionOptions" };
        let name = ("delete", "Collection", "");
        Operation {
            method: "delete",
            description: format!("delete collection of {}", self.entry.kind),
            body: (!self.is_custom).then(|| DELETE_OPTIONS.to_owned()),
            response: Some(format!("{META}.Status")),
            ..self.operation("deletecollection", Scope::Collection, name, &[OUTPUT, options])
        }
    }

    fn list(&self, scope: Scope) -> Operation {
        let verbs = if self.verbs.contains(&"watch") { "list or watch" } else { "list" };
        Operation {
            description: format!("{verbs} objects of kind {}", self.entry.kind),
            produces: STREAM_MEDIA,
            response: Some(self.list.clone()),
            ..self.operation("list", scope, ("list", "", ""), &[OUTPUT, LIST])
        }
    }

    fn watch(&self, scope: Scope) -> Operation {
        const DEPRECATED: &str =
            "deprecated: use the 'watch' parameter with a list operation instead";
        let kind = self.entry.kind;
        let description = match scope {
            Scope::Object => format!(
                "watch changes to an object of kind {kind}. {DEPRECATED}, filtered to a single \
                 item with the 'fieldSelector' parameter."
            ),
            _ => format!("watch individual changes to a list of {kind}. {DEPRECATED}."),
        };
        let action = if scope == Scope::Object { "watch" } else { "watchlist" };
        let suffix = if scope == Scope::Object { "" } else { "List" };
        Operation {
            description,
            produces: STREAM_MEDIA,
            response: Some(format!("{META}.WatchEvent")),
            ..self.operation(action, scope, ("watch", "", suffix), &[OUTPUT, LIST])
        }
    }

    /// Returns the operations of a subresource that is a connection. Its kind is its options.
    fn connects(&self, methods: &[&'static str]) -> Vec<Operation> {
        let (_, _, options) = self.kind;
        let mut all = Vec::new();
        for &method in methods {
            let infix = pascal_case(method);
            let name = ("connect", infix.as_str(), "");
            let upper = method.to_ascii_uppercase();
            let mut operation = Operation {
                method,
                description: format!("connect {upper} requests to {}", self.noun("")),
                produces: ANY_MEDIA,
                response: None,
                ..self.operation("connect", Scope::Object, name, &[options])
            };
            if self.subresource == "proxy" {
                all.push(operation.clone());
                operation.path += "/{path}";
                operation.id += "WithPath";
                operation.parameters.push(Parameter::in_path("path", "path to the resource"));
            }
            all.push(operation);
        }
        all
    }

    /// Returns a GET of the endpoint's kind. `verb`, `infix` and `suffix` are parts of its ID, and
    /// the fields of `options` are its query parameters.
    fn operation(
        &self,
        action: &'static str,
        scope: Scope,
        (verb, infix, suffix): (&str, &str, &str),
        options: &[&'static str],
    ) -> Operation {
        let entry = self.entry;
        let (group, version, kind) = self.kind;
        let tag = tag(entry.group, entry.version);
        let mut id = format!("{verb}{}{infix}", pascal_case(&tag));
        let mut path = format!("/{}", path(&entry.group_version()));
        let mut parameters: Vec<Parameter> =
            options.iter().copied().flat_map(Parameter::of_options).collect();
        if verb == "watch" {
            path += "/watch";
        }
        if entry.namespaced && scope != Scope::AllNamespaces {
            let description = "object name and auth scope, such as for teams and projects";
            parameters.push(Parameter::in_path("namespace", description));
            path += "/namespaces/{namespace}";
            id += "Namespaced";
        }
        path.extend(["/", entry.plural]);
        id.extend([entry.kind, pascal_case(self.subresource).as_str(), suffix]);
        match scope {
            Scope::Object => {
                parameters.push(Parameter::in_path("name", &format!("name of the {kind}")));
                path += "/{name}";
            }
            Scope::Collection => {}
            Scope::AllNamespaces => id += "ForAllNamespaces",
        }
        if !self.subresource.is_empty() {
            path.extend(["/", self.subresource]);
        }
        Operation {
            path,
            method: "get",
            consumes: ANY_MEDIA,
            produces: OBJECT_MEDIA,
            tag,
            id,
            parameters,
            response: Some(self.definition.clone()),
            action: Some((action, schemas::kind(group, version, kind))),
            ..Operation::default()
        }
    }

    /// Returns what a description calls the endpoint: `a Pod`, `status of the specified Pod`.
    fn noun(&self, article: &str) -> String {
        match self.subresource {
            "" => format!("{article}{}", self.entry.kind),
            subresource => format!("{subresource} of {article}{}", self.entry.kind),
        }
    }
}

/// Returns the indefinite article of a kind, with its space. Models GetArticleForNoun.
fn article(kind: &str) -> &'static str {
    if kind.ends_with('s') && !kind.ends_with("ss") {
        return "";
    }
    let is_vowel = |letter: char| "aeiou".contains(letter.to_ascii_lowercase());
    if kind.starts_with(is_vowel) { "an " } else { "a " }
}
