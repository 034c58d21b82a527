//! A call that a container makes, and where Orrery learned of it.

use std::fmt;

use orrery_api::{Key, Str};
use orrery_images::calls::Restriction;

use crate::Location;

/// A call from a container to an address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Call {
    pub container: Str,
    /// The host that the pod dials. It may come from a Secret, so show [`Call::label`] instead.
    pub host: Str,
    /// The port that the pod dials, which may come from a Secret too. It is 0 if an address outside
    /// the cluster has no known port.
    pub port: u16,
    /// The path of the request. It is empty unless it was declared.
    pub path: Str,
    /// The path prefixes of the requests that cause the call; empty if all do.
    pub on_paths: Vec<Str>,
    /// What else a request needs in order to cause the call.
    pub only: Restriction,
    pub callee: Callee,
    /// The ExternalName Service that the host names. `callee` is then what that Service names.
    pub alias: Option<Key>,
    pub is_required: bool,
    /// Orrery's simulation of the program makes the call, so traffic must not make it again.
    pub is_made_by_program: bool,
    /// It is optional and assumed, and its Service never existed, so traffic does not make it.
    /// Programs often name add-ons, such as a tracer, that they do well without.
    pub is_skipped: bool,
    pub source: CallSource,
}

/// What the host of a call names.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Callee {
    Service(Key),
    /// Another container of the same pod.
    Loopback,
    /// An address outside the cluster, which is taken to work.
    Outside {
        /// A Service with a similar name and a fitting port.
        near_miss: Option<Key>,
    },
    /// A name that only the cluster's DNS could know, and that no Service has. The call fails.
    Missing {
        near_miss: Option<Key>,
    },
}

/// Where a call was declared or read.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CallSource {
    pub kind: SourceKind,
    /// The field that holds the address. For a profile or the catalog, the container's image.
    pub location: Location,
    /// Whether any part of the host or the port comes from a Secret.
    pub is_secret: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SourceKind {
    Annotation,
    Profile {
        file: Str,
        line: u32,
    },
    Catalog,
    /// A variable, by name.
    Env(Str),
    /// The container's `command` or `args`.
    Args,
    /// A mounted file, with a line number within it that starts at 1.
    File {
        name: Str,
        line: u32,
    },
}

impl Call {
    /// Returns the address to show. For one from a Secret, that is the name of the Service that it
    /// matches, or else its source in angle brackets.
    pub fn label(&self) -> String {
        match self.alias.as_ref().or(self.service()) {
            Some(key) if self.is_secret() => key.name().to_owned(),
            None if self.is_secret() => format!("<{}>", self.source),
            _ if self.port == 0 => self.host.to_string(),
            _ => format!("{}:{}", self.host, self.port),
        }
    }

    /// Returns how `orrery.sim/calls` on the caller can name this call without a Secret's value.
    pub fn annotation_address(&self) -> Option<String> {
        if !self.is_secret() {
            return Some(format!("{}{}", self.label(), self.path));
        }
        let key = self.alias.as_ref().or(self.service())?;
        Some(match key.namespace() == self.source.location.object.key.namespace() {
            true => key.name().to_owned(),
            false => format!("{}.{}", key.name(), key.namespace()),
        })
    }

    /// Returns whether the call was read from a variable, an argument or a file.
    pub fn is_assumed(&self) -> bool {
        matches!(self.source.kind, SourceKind::Env(_) | SourceKind::Args | SourceKind::File { .. })
    }

    pub fn is_secret(&self) -> bool {
        self.source.is_secret
    }

    /// Returns the Service that is called.
    pub fn service(&self) -> Option<&Key> {
        if let Callee::Service(key) = &self.callee { Some(key) } else { None }
    }

    /// Returns the Service that a caller in `namespace` lacks. Its name may come from a Secret.
    pub fn missing_service(&self, namespace: &str) -> Option<Key> {
        let mut labels = self.host.split('.');
        let name = labels.next().filter(|_| matches!(self.callee, Callee::Missing { .. }))?;
        Some(Key::new(labels.next().filter(|it| *it != "svc").unwrap_or(namespace), name))
    }

    /// Returns whether a request for a path may cause the call.
    pub fn is_on_path(&self, path: &str) -> bool {
        self.on_paths.is_empty() || self.on_paths.iter().any(|it| path.starts_with(it.as_str()))
    }

    /// Returns the Service that was probably meant, if the host matches none.
    pub fn near_miss(&self) -> Option<&Key> {
        match &self.callee {
            Callee::Outside { near_miss } | Callee::Missing { near_miss } => near_miss.as_ref(),
            Callee::Service(_) | Callee::Loopback => None,
        }
    }
}

impl fmt::Display for CallSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            SourceKind::Annotation => f.write_str("annotation"),
            SourceKind::Profile { file, line } => write!(f, "profile {file}:{line}"),
            SourceKind::Catalog => f.write_str("catalog"),
            SourceKind::Env(name) => write!(f, "env {name}"),
            SourceKind::Args => f.write_str("args"),
            SourceKind::File { name, line } => write!(f, "file {name}:{line}"),
        }
    }
}
