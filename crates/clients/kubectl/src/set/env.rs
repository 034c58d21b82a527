//! `kubectl set env`: changes or lists the environment variables of a pod template.
//!
//! Models kubectl/pkg/cmd/set/env.

use super::{ALL, COMMON_FLAGS, SetEdit, matching_containers, start_edit};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::options;
use crate::pairs::{self, Pairs};
use crate::resources;
use crate::step::{CommandEnv, Ctx, Flow};
use crate::task::Task;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource, Str, Value, base64, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "set env",
    usage: "RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N",
    about: "Change the environment variables of a template",
    flags: &[
        COMMON_FLAGS[0],
        COMMON_FLAGS[1],
        COMMON_FLAGS[2],
        COMMON_FLAGS[3],
        COMMON_FLAGS[4],
        &[
            ALL,
            options::LOCAL,
            super::CONTAINERS,
            Flag::text("env", "A variable and its value.").short('e').kind(FlagKind::Repeated),
            Flag::text("from", "A config map or secret, each key of which is a variable."),
            Flag::text("keys", "With --from, only these keys.").kind(FlagKind::List),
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
pub struct EnvEdit {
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
    sources: Vec<Object>,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let (args, mut pairs) = pairs::split(&invocation.args, "environment").map_err(|_| {
        let all = invocation.args.join(" ");
        Error::plain(format!("all resources must be specified before environment changes: {all}"))
    })?;
    for arg in flags.list("env") {
        if arg != "-" {
            pairs.push(arg.clone());
            continue;
        }
        let lines = env.stdin.as_deref().unwrap_or_default().lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        pairs.extend(lines.map(str::to_owned));
    }
    if args.is_empty() && !options::has_file_input(flags) {
        let text = "one or more resources must be specified as <resource> <name> or \
                    <resource>/<name>";
        return Err(Error::plain(text));
    }
    let list = flags.is_on("list");
    let from = match flags.text("from") {
        "" => None,
        from => Some(resources::resolve_one(env, from)?),
    };
    let parsed = pairs::parse(&pairs, "environment variable")?;
    parsed.set.iter().try_for_each(|(name, _)| validate_env_name(name))?;
    let edit = EnvEdit {
        containers: flags.text("containers").into(),
        pairs: parsed,
        overwrite: flags.is_on("overwrite"),
        list,
        from,
        keys: flags.list("keys").iter().map(Str::from).collect(),
        prefix: flags.text("prefix").into(),
        resolve: flags.is_on("resolve"),
        sources: Vec::new(),
    };
    start_edit(invocation, env, args, SetEdit::Env(edit))
}

/// Validates an environment variable name. Models IsEnvVarName.
pub fn validate_env_name(name: &str) -> Result<(), Error> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    let has_valid_start = !name.is_empty() && !name.starts_with(|c: char| c.is_ascii_digit());
    if has_valid_start && name.chars().all(allowed) {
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

impl EnvEdit {
    /// Fetches the ConfigMaps and Secrets that `--from` or `--list --resolve` needs.
    pub fn prepare(&mut self, ctx: &mut Ctx<'_>, namespace: &str) -> Flow<()> {
        if let Some((resource, key)) = &self.from {
            self.sources = vec![ctx.get(*resource, key)??];
            if !matches!(*resource, Resource::CONFIGMAPS | Resource::SECRETS) {
                return Err(Error::plain("unsupported resource specified in --from").into());
            }
        } else if self.resolve && self.list {
            for resource in [Resource::CONFIGMAPS, Resource::SECRETS] {
                let selection =
                    Selection { namespace: namespace.into(), ..Selection::all(resource) };
                self.sources.extend(ctx.list(selection)??.0.iter().cloned());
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
        let kind = resource.info().kind;
        let name = object.at_path(&["metadata", "name"]).text();
        let mut found = false;
        lines.extend(self.renamed_key_warnings());
        for container in matching_containers(spec, &self.containers) {
            found = true;
            let mut variables = container.at("env").items().to_vec();
            let literals = self.pairs.set.iter().map(|(key, value)| {
                Value::map([("name", key.clone().into()), ("value", value.clone().into())])
            });
            for new in self.imported_variables().into_iter().chain(literals) {
                let key = Str::from(new.at("name").text());
                match variables
                    .iter_mut()
                    .find(|variable| variable.at("name").text() == key.as_str())
                {
                    Some(old) if !self.overwrite => {
                        let plural = resource.info().plural;
                        let old = old.at("value").text();
                        return Err(Error::plain(format!(
                            "{plural}/{name} '{key}' already has a value ({old}), and --overwrite \
                             is false"
                        )));
                    }
                    Some(old) => *old = new,
                    None => variables.push(new),
                }
            }
            let is_removed = |variable: &Value| {
                self.pairs.removed.iter().any(|key| variable.at("name").text() == key)
            };
            variables.retain(|variable| !is_removed(variable));
            if self.list {
                let container_name = container.at("name").text();
                lines.push(format!("# {kind} {name}, container {container_name}"));
                lines.extend(variables.iter().map(|variable| self.format_resolved(variable)));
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
    fn renamed_key_warnings(&self) -> Vec<String> {
        let warning = |variable: Value| {
            let from = variable.at("valueFrom");
            let map = from.at("configMapKeyRef");
            let secret = from.at("secretKeyRef");
            let key = if map.is_null() { secret.at("key") } else { map.at("key") };
            let name = variable.at("name").text();
            let unprefixed = name.strip_prefix(self.prefix.as_str()).unwrap_or(name);
            let is_renamed = key.text() != unprefixed;
            is_renamed.then(|| format!("Warning: key {} transferred to {unprefixed}", key.text()))
        };
        self.imported_variables().into_iter().filter_map(warning).collect()
    }

    /// Returns a `valueFrom` variable for each imported key of the `--from` object.
    fn imported_variables(&self) -> Vec<Value> {
        let Some(((resource, _), object)) = self.from.as_ref().zip(self.sources.first()) else {
            return Vec::new();
        };
        let field = if *resource == Resource::SECRETS { "secretKeyRef" } else { "configMapKeyRef" };
        let data = object.to_value().at("data").clone();
        let keys = data.as_map().into_iter().flat_map(|map| map.iter()).map(|(key, _)| key);
        let is_selected = |key: &&Str| self.keys.is_empty() || self.keys.contains(key);
        let to_variable = |key: &Str| {
            let name =
                |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_uppercase() } else { '_' };
            let name = self.prefix.chars().chain(key.chars().map(name)).collect::<String>();
            let reference =
                Value::map([("key", key.clone().into()), ("name", object.name().into())]);
            Value::map([("name", name.into()), ("valueFrom", Value::map([(field, reference)]))])
        };
        keys.filter(is_selected).map(to_variable).collect()
    }

    /// Formats a variable for `--list`, resolving its reference if `--resolve` is set.
    fn format_resolved(&self, variable: &Value) -> String {
        let from = variable.at("valueFrom");
        for (field, resource) in
            [("configMapKeyRef", Resource::CONFIGMAPS), ("secretKeyRef", Resource::SECRETS)]
        {
            let name = from.at_path(&[field, "name"]);
            let key = from.at_path(&[field, "key"]);
            let is_source =
                |object: &&Object| object.resource() == resource && object.name() == name.text();
            if let Some(object) = self.sources.iter().find(is_source).filter(|_| self.resolve) {
                let value = object.to_value().at_path(&["data", key.text()]).text().to_owned();
                let value = match resource {
                    Resource::SECRETS => base64::decode(&value).unwrap_or_default(),
                    _ => value.into_bytes(),
                };
                let value = orrery_api::bytes::to_text(&value);
                return format!("{}={value}", variable.at("name").text());
            }
        }
        format_variable(variable)
    }
}

/// Formats a variable for `--list` without resolving references.
fn format_variable(variable: &Value) -> String {
    let name = variable.at("name").text();
    let from = variable.at("valueFrom");
    let format_key_ref = |source: &Value, kind: &str| {
        let object = source.at("name").text();
        let key = source.at("key").text();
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
                let resource_name = resource.at("resource").text();
                return format!("# {name} from resource field {container}{resource_name}");
            }
            let path = from.at_path(&["fieldRef", "fieldPath"]).text();
            format!("# {name} from field path {path}")
        }
        (Value::Null, secret) => format_key_ref(secret, "secret"),
        (map, _) => format_key_ref(map, "configmap"),
    }
}
