//! `kubectl set env`: changes or lists the environment variables of a pod template.
//!
//! Models kubectl/pkg/cmd/set/env.

use super::{ALL, COMMON, Set, begin, matching};
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::flags::{Flag, Kind};
use crate::options;
use crate::pairs::{self, Pairs};
use crate::resources;
use crate::script::{Ctx, Env, Flow};
use crate::task::Task;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource, Str, Value, base64, quote};

pub const COMMAND: Command = Command {
    path: "set env",
    usage: "RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N",
    about: "Change the environment variables of a template",
    flags: &[
        COMMON[0],
        COMMON[1],
        COMMON[2],
        COMMON[3],
        COMMON[4],
        &[
            ALL,
            options::LOCAL,
            super::CONTAINERS,
            Flag::text("env", "A variable and its value.").short('e').kind(Kind::Repeated),
            Flag::text("from", "A config map or secret, each key of which is a variable."),
            Flag::text("keys", "With --from, only these keys.").kind(Kind::List),
            Flag::switch("list", "Show the variables."),
            Flag::text("prefix", "With --from, what comes before the keys."),
            Flag::switch("resolve", "With --list, look up what variables refer to."),
            Flag::switch("overwrite", "Change variables that have a value.").default("true"),
        ],
    ],
    required: &[],
    start,
};

/// The options of `set env`: the variables to set, remove or list.
#[derive(Clone, Debug)]
pub struct Variables {
    containers: Str,
    pairs: Pairs,
    overwrite: bool,
    list: bool,
    /// The ConfigMap or Secret of `--from`, whose keys become variables.
    from: Option<(Resource, Key)>,
    /// The keys to import (`--keys`); empty means all.
    keys: Vec<Str>,
    prefix: Str,
    resolve: bool,
    /// The ConfigMaps and Secrets fetched by `prepare`.
    known: Vec<Object>,
}

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let (words, mut pairs) = pairs::split(&invocation.args, "environment").map_err(|_| {
        let all = invocation.args.join(" ");
        Error::plain(format!("all resources must be specified before environment changes: {all}"))
    })?;
    for given in flags.list("env") {
        if given != "-" {
            pairs.push(given.clone());
            continue;
        }
        let lines = env.stdin.as_deref().unwrap_or_default().lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        pairs.extend(lines.map(str::to_owned));
    }
    if words.is_empty() && !options::are_described(flags) {
        let text = "one or more resources must be specified as <resource> <name> or \
                    <resource>/<name>";
        return Err(Error::plain(text));
    }
    let list = flags.is_on("list");
    let from = match flags.text("from") {
        "" => None,
        from => Some(resources::one(env, from)?),
    };
    let parsed = pairs::parse(&pairs, "environment variable")?;
    parsed.set.iter().try_for_each(|(name, _)| variable_name(name))?;
    let edit = Variables {
        containers: flags.text("containers").into(),
        pairs: parsed,
        overwrite: flags.is_on("overwrite"),
        list,
        from,
        keys: flags.list("keys").iter().map(Str::from).collect(),
        prefix: flags.text("prefix").into(),
        resolve: flags.is_on("resolve"),
        known: Vec::new(),
    };
    begin(invocation, env, words, Set::Env(edit))
}

/// Validates an environment variable name. Models IsEnvVarName.
pub fn variable_name(name: &str) -> Result<(), Error> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    let starts_well = !name.is_empty() && !name.starts_with(|c: char| c.is_ascii_digit());
    if starts_well && name.chars().all(allowed) {
        return Ok(());
    }
    Err(Error::plain(format!(
        "{} is not a valid key name: a valid environment variable name must consist of alphabetic \
         characters, digits, '_', '-', or '.', and must not start with a digit (e.g. \
         'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex used for validation is \
         '[-._a-zA-Z][-._a-zA-Z0-9]*')",
        quote(name)
    )))
}

impl Variables {
    /// Fetches the ConfigMaps and Secrets that `--from` or `--list --resolve` needs.
    pub fn prepare(&mut self, ctx: &mut Ctx<'_>, namespace: &str) -> Flow<()> {
        if let Some((resource, key)) = &self.from {
            self.known = vec![ctx.get(*resource, key)??];
            if !matches!(*resource, Resource::CONFIGMAPS | Resource::SECRETS) {
                return Err(Error::plain("unsupported resource specified in --from").into());
            }
        } else if self.resolve && self.list {
            for resource in [Resource::CONFIGMAPS, Resource::SECRETS] {
                let selection =
                    Selection { namespace: namespace.into(), ..Selection::all(resource) };
                self.known.extend(ctx.list(selection)??.0.iter().cloned());
            }
        }
        Ok(())
    }

    /// Edits the variables in `spec`, the pod spec of `object`. Returns the lines to print.
    pub fn edit(
        &self,
        resource: Resource,
        object: &Value,
        spec: &mut Value,
    ) -> Result<Vec<String>, Error> {
        let mut lines = Vec::new();
        let (kind, name) = (resource.info().kind, object.at_path(&["metadata", "name"]).text());
        let mut found = false;
        lines.extend(self.transfers());
        for container in matching(spec, &self.containers) {
            found = true;
            let mut variables = container.at("env").items().to_vec();
            let plain = self.pairs.set.iter().map(|(key, value)| {
                Value::map([("name", key.clone().into()), ("value", value.clone().into())])
            });
            for new in self.referring().into_iter().chain(plain) {
                let key = Str::from(new.at("name").text());
                match variables
                    .iter_mut()
                    .find(|variable| variable.at("name").text() == key.as_str())
                {
                    Some(old) if !self.overwrite => {
                        let (plural, old) = (resource.info().plural, old.at("value").text());
                        return Err(Error::plain(format!(
                            "{plural}/{name} '{key}' already has a value ({old}), and --overwrite \
                             is false"
                        )));
                    }
                    Some(old) => *old = new,
                    None => variables.push(new),
                }
            }
            let goes = |variable: &Value| {
                self.pairs.removed.iter().any(|key| variable.at("name").text() == key)
            };
            variables.retain(|variable| !goes(variable));
            if self.list {
                let container_name = container.at("name").text();
                lines.push(format!("# {kind} {name}, container {container_name}"));
                lines.extend(variables.iter().map(|variable| self.resolved(variable)));
                continue;
            }
            if variables.is_empty() {
                container.make_map().remove("env");
            } else {
                *container.entry("env") = variables.into();
            }
        }
        if !found {
            let pattern = quote(&self.containers);
            lines.push(format!(
                "Warning: {kind}/{name} does not have any containers matching {pattern}"
            ));
        }
        Ok(lines)
    }

    /// Returns a warning for each imported key whose variable name differs from the key.
    fn transfers(&self) -> Vec<String> {
        let to = |variable: Value| {
            let from = variable.at("valueFrom");
            let (map, secret) = (from.at("configMapKeyRef"), from.at("secretKeyRef"));
            let key = if map.is_null() { secret.at("key") } else { map.at("key") };
            let name = variable.at("name").text();
            let plain = name.strip_prefix(self.prefix.as_str()).unwrap_or(name);
            let is_other = key.text() != plain;
            is_other.then(|| format!("Warning: key {} transferred to {plain}", key.text()))
        };
        self.referring().into_iter().filter_map(to).collect()
    }

    /// Returns a `valueFrom` variable for each imported key of the `--from` object.
    fn referring(&self) -> Vec<Value> {
        let Some(((resource, _), object)) = self.from.as_ref().zip(self.known.first()) else {
            return Vec::new();
        };
        let field = if *resource == Resource::SECRETS { "secretKeyRef" } else { "configMapKeyRef" };
        let data = object.to_value().at("data").clone();
        let keys = data.as_map().into_iter().flat_map(|map| map.iter()).map(|(key, _)| key);
        let is_meant = |key: &&Str| self.keys.is_empty() || self.keys.contains(key);
        let one = |key: &Str| {
            let name =
                |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_uppercase() } else { '_' };
            let name = self.prefix.chars().chain(key.chars().map(name)).collect::<String>();
            let reference =
                Value::map([("key", key.clone().into()), ("name", object.name().into())]);
            Value::map([("name", name.into()), ("valueFrom", Value::map([(field, reference)]))])
        };
        keys.filter(is_meant).map(one).collect()
    }

    /// Formats a variable for `--list`, resolving its reference if `--resolve` is set.
    fn resolved(&self, variable: &Value) -> String {
        let from = variable.at("valueFrom");
        for (field, resource) in
            [("configMapKeyRef", Resource::CONFIGMAPS), ("secretKeyRef", Resource::SECRETS)]
        {
            let (name, key) = (from.at_path(&[field, "name"]), from.at_path(&[field, "key"]));
            let is_meant =
                |object: &&Object| object.resource() == resource && object.name() == name.text();
            if let Some(object) = self.known.iter().find(is_meant).filter(|_| self.resolve) {
                let value = object.to_value().at_path(&["data", key.text()]).text().to_owned();
                let value = match resource {
                    Resource::SECRETS => base64::decode(&value).unwrap_or_default(),
                    _ => value.into_bytes(),
                };
                let value = String::from_utf8_lossy(&value).into_owned();
                return format!("{}={value}", variable.at("name").text());
            }
        }
        listed(variable)
    }
}

/// Formats a variable for `--list` without resolving references.
fn listed(variable: &Value) -> String {
    let (name, from) = (variable.at("name").text(), variable.at("valueFrom"));
    let of = |source: &Value, kind: &str| {
        let (object, key) = (source.at("name").text(), source.at("key").text());
        format!("# {name} from {kind} {object}, key {key}")
    };
    match (from.at("configMapKeyRef"), from.at("secretKeyRef")) {
        (Value::Null, Value::Null) if from.is_null() => {
            format!("{name}={}", variable.at("value").text())
        }
        (Value::Null, Value::Null) => {
            let resource = from.at("resourceFieldRef");
            if !resource.is_null() {
                let container = match resource.at("containerName").text() {
                    "" => String::new(),
                    container => format!("{container}/"),
                };
                let what = resource.at("resource").text();
                return format!("# {name} from resource field {container}{what}");
            }
            let path = from.at_path(&["fieldRef", "fieldPath"]).text();
            format!("# {name} from field path {path}")
        }
        (Value::Null, secret) => of(secret, "secret"),
        (map, _) => of(map, "configmap"),
    }
}
