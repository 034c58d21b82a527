//! The kubeconfig (clusters, users and contexts) and `kubectl config`.
//!
//! Models client-go/tools/clientcmd/api/v1 and kubectl/pkg/cmd/config. The default kubeconfig is
//! kept as data, not as a text file. Invariant: clusters, contexts and users are each sorted by
//! name, and their names are unique.

pub mod current_context;
pub mod delete;
pub mod get_clusters;
pub mod get_contexts;
pub mod get_users;
pub mod read;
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

/// The path of the default kubeconfig, as shown in messages.
pub const FILE: &str = "/home/user/.kube/config";

/// A parsed kubeconfig.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct KubeConfig {
    /// Clusters, with fields such as `server`.
    pub clusters: Vec<Entry>,
    /// Contexts, with the fields `cluster`, `user` and `namespace`.
    pub contexts: Vec<Entry>,
    /// Users, with fields such as `token`.
    pub users: Vec<Entry>,
    /// The name of the current context.
    pub current: Str,
}

/// A named cluster, context or user.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Entry {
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

impl Entry {
    /// Returns a string field, or `""` if it is missing.
    pub fn text(&self, field: &str) -> &str {
        self.fields.get(field).map_or("", Value::text)
    }
}

impl KubeConfig {
    /// Returns the admin kubeconfig for the cluster at `server`, matching the recordings of real
    /// kubectl.
    pub fn administrator(server: &str) -> Self {
        let entry = |name: &str, fields: &[(&str, Value)]| Entry {
            name: name.into(),
            fields: fields.iter().map(|(key, value)| (Str::from(*key), value.clone())).collect(),
        };
        let (cluster, user) = ("kubernetes", "kubernetes-admin");
        let name = "kubernetes-admin@kubernetes";
        let reached = [("insecure-skip-tls-verify", Value::Bool(true)), ("server", server.into())];
        Self {
            clusters: vec![entry(cluster, &reached)],
            contexts: vec![entry(name, &[("cluster", cluster.into()), ("user", user.into())])],
            users: vec![entry(user, &[("token", "admin".into())])],
            current: name.into(),
        }
    }

    pub fn context(&self, name: &str) -> Option<&Entry> {
        self.contexts.iter().find(|context| context.name == name)
    }

    pub fn cluster(&self, name: &str) -> Option<&Entry> {
        self.clusters.iter().find(|cluster| cluster.name == name)
    }

    /// Returns only the context `name` with its cluster and user, as `--minify` does.
    #[must_use]
    pub fn minified(&self, name: &str) -> Self {
        let context = self.context(name);
        let part = |all: &[Entry], field: &str| -> Vec<Entry> {
            let wanted = context.map_or("", |context| context.text(field));
            all.iter().filter(|entry| entry.name == wanted).cloned().collect()
        };
        Self {
            clusters: part(&self.clusters, "cluster"),
            contexts: context.cloned().into_iter().collect(),
            users: part(&self.users, "user"),
            current: name.into(),
        }
    }

    /// Converts to the file format. Secrets are redacted unless `raw` is set.
    pub fn to_value(&self, raw: bool) -> Value {
        let entries = |all: &[Entry], key: &'static str| -> Value {
            let mut list = Vec::new();
            for Entry { name, fields } in all {
                let mut fields = fields.clone();
                for (secret, shown) in SECRETS {
                    if !raw && let Some(value) = fields.get_mut(secret) {
                        *value = shown.into();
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
            ("current-context", self.current.clone().into()),
        ])
    }
}

/// Finds or inserts the entry `name`. Also returns whether it already existed.
fn entry<'a>(all: &'a mut Vec<Entry>, name: &str) -> (&'a mut Entry, bool) {
    let (at, existed) = match all.binary_search_by(|entry| entry.name.as_str().cmp(name)) {
        Ok(at) => (at, true),
        Err(at) => {
            all.insert(at, Entry { name: name.into(), fields: Fields::new() });
            (at, false)
        }
    };
    (&mut all[at], existed)
}

/// Returns a task that prints the command's help and an `Unexpected args` error.
fn misused(invocation: &Invocation) -> Task {
    let args = invocation.args.join(" ");
    let complaint = format!("error: Unexpected args: [{args}]\n");
    Local::print_and_refuse(help::of(invocation.command), complaint)
}

/// Parses a boolean as Go does.
fn read_bool(text: &str) -> Result<bool, Error> {
    orrery_api::parse_bool(text).map_err(Error::plain)
}
