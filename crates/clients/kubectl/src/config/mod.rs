//! The kubeconfig (clusters, users and contexts) and `kubectl config`.
//!
//! Models client-go/tools/clientcmd/api/v1 and kubectl/pkg/cmd/config. Invariant: clusters,
//! contexts and users are each sorted by name, and their names are unique.

pub mod current_context;
pub mod delete;
pub mod files;
pub mod get_clusters;
pub mod get_contexts;
pub mod get_users;
pub mod loader;
pub mod rename_context;
pub mod set;
pub mod set_cluster;
pub mod set_context;
pub mod set_credentials;
pub mod unset;
pub mod use_context;
pub mod view;

use super::command::Invocation;
use super::error::Error;
use super::help;
use super::task::{Local, Task};
use orrery_api::{Fields, Str, Value};

/// The path of the workstation's kubeconfig.
pub const DEFAULT_PATH: &str = "/home/user/.kube/config";

/// A parsed kubeconfig.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct KubeConfig {
    /// Clusters, with fields such as `server`.
    pub clusters: Vec<NamedEntry>,
    /// Contexts, with the fields `cluster`, `user` and `namespace`.
    pub contexts: Vec<NamedEntry>,
    /// Users, with fields such as `token`.
    pub users: Vec<NamedEntry>,
    /// The name of the current context.
    pub current_context: Str,
}

/// A named cluster, context or user.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct NamedEntry {
    pub name: Str,
    pub fields: Fields,
}

/// Secret fields and the placeholders printed instead of them.
const SECRETS: [(&str, &str); 5] = [
    ("token", "REDACTED"),
    ("password", "REDACTED"),
    ("certificate-authority-data", "DATA+OMITTED"),
    ("client-certificate-data", "DATA+OMITTED"),
    ("client-key-data", "DATA+OMITTED"),
];

impl NamedEntry {
    /// Returns a string field, or `""` if it is missing.
    pub fn text(&self, field: &str) -> &str {
        self.fields.get(field).map_or("", Value::text)
    }
}

impl KubeConfig {
    /// Returns the admin kubeconfig for the cluster at `server`, matching the recordings of real
    /// kubectl.
    pub fn administrator(server: &str) -> Self {
        let entry = |name: &str, fields: &[(&str, Value)]| NamedEntry {
            name: name.into(),
            fields: fields.iter().map(|(key, value)| (Str::from(*key), value.clone())).collect(),
        };
        let cluster = "kubernetes";
        let user = "kubernetes-admin";
        let name = "kubernetes-admin@kubernetes";
        let cluster_fields =
            [("insecure-skip-tls-verify", Value::Bool(true)), ("server", server.into())];
        Self {
            clusters: vec![entry(cluster, &cluster_fields)],
            contexts: vec![entry(name, &[("cluster", cluster.into()), ("user", user.into())])],
            users: vec![entry(user, &[("token", "admin".into())])],
            current_context: name.into(),
        }
    }

    pub fn context(&self, name: &str) -> Option<&NamedEntry> {
        self.contexts.iter().find(|context| context.name == name)
    }

    pub fn cluster(&self, name: &str) -> Option<&NamedEntry> {
        self.clusters.iter().find(|cluster| cluster.name == name)
    }

    /// Returns only the context `name` with its cluster and user, as `--minify` does.
    #[must_use]
    pub fn minified(&self, name: &str) -> Self {
        let context = self.context(name);
        let referenced = |all: &[NamedEntry], field: &str| -> Vec<NamedEntry> {
            let entry_name = context.map_or("", |context| context.text(field));
            all.iter().filter(|entry| entry.name == entry_name).cloned().collect()
        };
        Self {
            clusters: referenced(&self.clusters, "cluster"),
            contexts: context.cloned().into_iter().collect(),
            users: referenced(&self.users, "user"),
            current_context: name.into(),
        }
    }

    /// Returns the text of its file.
    pub fn to_text(&self) -> Str {
        orrery_manifest::to_yaml(&self.to_value(true)).into()
    }

    /// Converts to the file format. Secrets are redacted unless `raw` is set.
    pub fn to_value(&self, raw: bool) -> Value {
        let entries = |all: &[NamedEntry], key: &'static str| -> Value {
            let mut list = Vec::new();
            for NamedEntry { name, fields } in all {
                let mut fields = fields.clone();
                for (secret, placeholder) in SECRETS {
                    if !raw && let Some(value) = fields.get_mut(secret) {
                        *value = placeholder.into();
                    }
                }
                list.push(Value::map([("name", name.clone().into()), (key, fields.into())]));
            }
            if list.is_empty() { Value::Null } else { list.into() }
        };
        Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Config".into()),
            ("clusters", entries(&self.clusters, "cluster")),
            ("contexts", entries(&self.contexts, "context")),
            ("users", entries(&self.users, "user")),
            ("current-context", self.current_context.clone().into()),
        ])
    }
}

/// Finds or inserts the entry `name`. Also returns whether it already existed.
pub(crate) fn get_or_insert<'a>(
    all: &'a mut Vec<NamedEntry>,
    name: &str,
) -> (&'a mut NamedEntry, bool) {
    let (at, existed) = match all.binary_search_by(|entry| entry.name.as_str().cmp(name)) {
        Ok(at) => (at, true),
        Err(at) => {
            all.insert(at, NamedEntry { name: name.into(), fields: Fields::new() });
            (at, false)
        }
    };
    (&mut all[at], existed)
}

/// Returns a task that prints the command's help and an `Unexpected args` error.
fn unexpected_args(invocation: &Invocation) -> Task {
    let args = invocation.args.join(" ");
    let message = format!("error: Unexpected args: [{args}]\n");
    Local::print_and_fail(help::of(invocation.command), message)
}

/// Parses a boolean as Go does.
fn parse_bool(text: &str) -> Result<bool, Error> {
    orrery_api::parse_bool(text).map_err(Error::plain)
}
