//! `kubectl config set PROPERTY VALUE`: sets one kubeconfig value.
//!
//! Models kubectl/pkg/cmd/config/{set,navigation_step_parser}.go.

use super::{KubeConfig, get_or_insert, parse_bool, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::{Str, Value, base64, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "config set",
    usage: "PROPERTY_NAME PROPERTY_VALUE",
    about: "Set an individual value in a kubeconfig file",
    flags: &[&[Flag::switch("set-raw-bytes", "Take the value of a binary field as it is.")]],
    required: &[],
    start,
};

/// A parsed property path, such as `clusters.dev.server`.
pub enum Property<'a> {
    /// `current-context`.
    Current,
    /// A whole section.
    All(Section),
    /// A named entry of a section.
    Entry(Section, Str),
    /// One field of a named entry.
    Field(Section, Str, &'a str),
}

/// A top-level list of the kubeconfig.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Section {
    Clusters,
    Contexts,
    Users,
}

/// The settable fields of each section.
const FIELDS: [(Section, &[&str]); 3] = [
    (
        Section::Clusters,
        &[
            "server",
            "tls-server-name",
            "insecure-skip-tls-verify",
            "certificate-authority",
            "certificate-authority-data",
            "proxy-url",
            "disable-compression",
        ],
    ),
    (Section::Contexts, &["cluster", "user", "namespace"]),
    (
        Section::Users,
        &[
            "client-certificate",
            "client-certificate-data",
            "client-key",
            "client-key-data",
            "token",
            "tokenFile",
            "as",
            "as-uid",
            "username",
            "password",
        ],
    ),
];

impl<'a> Property<'a> {
    /// Parses a property path. Entry names may contain dots, so the field is matched as a known
    /// suffix.
    pub fn of(name: &'a str) -> Result<Self, Error> {
        let (first, rest) = match name.split_once('.') {
            Some((first, rest)) => (first, Some(rest)),
            None => (name, None),
        };
        let section = match first {
            "current-context" if rest.is_none() => return Ok(Self::Current),
            "clusters" => Section::Clusters,
            "contexts" => Section::Contexts,
            "users" => Section::Users,
            _ => {
                let text = format!("unable to parse {name} after [] at api.Config");
                return Err(Error::plain(text));
            }
        };
        let Some(rest) = rest else { return Ok(Self::All(section)) };
        let known_fields =
            FIELDS.iter().find(|(of, _)| *of == section).map_or(&[][..], |(_, all)| all);
        for field in known_fields {
            if let Some(entry) = rest.strip_suffix(field).and_then(|r| r.strip_suffix('.')) {
                return Ok(Self::Field(section, entry.into(), field));
            }
        }
        Ok(Self::Entry(section, rest.into()))
    }
}

impl Section {
    pub fn entries(self, config: &KubeConfig) -> &[super::NamedEntry] {
        match self {
            Self::Clusters => &config.clusters,
            Self::Contexts => &config.contexts,
            Self::Users => &config.users,
        }
    }

    /// Returns this section's entries in `config`.
    pub fn entries_mut(self, config: &mut KubeConfig) -> &mut Vec<super::NamedEntry> {
        match self {
            Self::Clusters => &mut config.clusters,
            Self::Contexts => &mut config.contexts,
            Self::Users => &mut config.users,
        }
    }
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name, text] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    let mut config: KubeConfig = (*env.config).clone();
    match Property::of(name)? {
        Property::Current => config.current_context = text.as_str().into(),
        Property::All(_) | Property::Entry(..) => {
            return Err(Error::plain("can't set a map to a value"));
        }
        Property::Field(section, entry_name, field) => {
            let value = parse_value(field, text, invocation.flags.is_on("set-raw-bytes"))?;
            get_or_insert(section.entries_mut(&mut config), &entry_name)
                .0
                .fields
                .insert(field, value);
        }
    }
    Ok(Local::save_config(format!("Property {} set.", quote(name)), config))
}

/// Parses the value for a field.
fn parse_value(field: &str, text: &str, is_raw: bool) -> Result<Value, Error> {
    Ok(match field {
        "insecure-skip-tls-verify" | "disable-compression" => Value::Bool(parse_bool(text)?),
        _ if field.ends_with("-data") && is_raw => base64::encode_text(text).into(),
        _ if field.ends_with("-data") => {
            base64::decode(text).map_err(|error| {
                let at = error.0;
                Error::plain(format!(
                    "error decoding value: illegal base64 data at input byte {at}"
                ))
            })?;
            text.into()
        }
        _ => text.into(),
    })
}
