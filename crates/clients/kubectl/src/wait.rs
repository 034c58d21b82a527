//! `kubectl wait`: waits until objects meet a condition. Models kubectl/pkg/cmd/wait.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::options;
use super::output::{self, Format};
use super::resources::{self, FindOptions, Keys, Target};
use super::step::{CommandEnv, Ctx, Flow, Next, Stop};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::{Key, Object, Resource, Value, patch};
use orrery_cli_runtime::printers::custom_columns::relaxed_jsonpath;
use orrery_cli_runtime::printers::jsonpath::JsonPathTemplate;
use orrery_sim::{Duration, Time};

pub const COMMAND: Subcommand = Subcommand {
    path: "wait",
    usage: "([-f FILENAME] | resource.group/resource.name | resource.group [(-l label | --all)]) \
            [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
    about: "Wait until objects meet a condition",
    flags: &[
        options::FILES_RECURSIVE,
        options::SELECTOR,
        options::FIELD_SELECTOR,
        options::ALL_NAMESPACES,
        output::FLAGS,
        &[
            Flag::switch("all", "All objects of the type."),
            Flag::text("for", "The condition to wait for.").kind(FlagKind::Repeated),
            options::LOCAL,
            Flag::text("timeout", "How long to wait for each; negative for a week.")
                .kind(FlagKind::Duration)
                .default("30s"),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl wait`.
#[derive(Clone, Debug)]
pub struct Wait {
    walk: Walk,
    /// The remaining objects of the current target, in reverse order.
    pending: Keys,
    count: usize,
    /// The `--for` conditions, awaited in order.
    conditions: Vec<WaitCondition>,
    timeout: Duration,
    format: Format,
    /// The deadline shared by all objects; `None` until the first wait starts.
    deadline: Option<Time>,
}

/// The polling interval for `--for=create`.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A parsed `--for` value.
#[derive(Clone, Debug)]
enum WaitCondition {
    Created,
    Deleted,
    /// A status condition's type and expected status, in lowercase.
    Condition(String, String),
    /// A JSONPath and its expected value; `None` accepts any value.
    JsonPath(JsonPathTemplate, Option<String>),
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let find_options =
        FindOptions { all: flags.is_on("all"), type_means_all: false, ..FindOptions::default() };
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let conditions: Vec<WaitCondition> =
        flags.list("for").iter().map(|text| parse_condition(text)).collect::<Result<_, _>>()?;
    if conditions.is_empty() {
        return Err(Error::plain("unrecognized condition: []"));
    }
    Ok(Task::from(Wait {
        format,
        deadline: None,
        conditions,
        walk: Walk::of(resources::find(invocation, env, find_options)?),
        pending: Keys::new(),
        count: 0,
        timeout: flags.duration("timeout"),
    }))
}

/// Parses a `--for` value. Models conditionFuncsFor.
fn parse_condition(text: &str) -> Result<WaitCondition, Error> {
    match text.to_lowercase().as_str() {
        "create" => return Ok(WaitCondition::Created),
        "delete" => return Ok(WaitCondition::Deleted),
        _ => {}
    }
    if let Some(condition) = text.strip_prefix("condition=") {
        let (kind, status) = condition.split_once('=').unwrap_or((condition, "true"));
        return Ok(WaitCondition::Condition(kind.to_lowercase(), status.to_lowercase()));
    }
    let Some(spec) = text.strip_prefix("jsonpath=") else {
        return Err(Error::plain(format!("unrecognized condition: {}", orrery_api::quote(text))));
    };
    let parts = split_jsonpath_input(spec);
    let (path, value) = match &parts[..] {
        [path] => (path, None),
        [path, value] => (path, Some(value.trim_matches(['\'', '"']).to_owned())),
        _ => {
            return Err(Error::plain(
                "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or \
                 --for=jsonpath='{.status.readyReplicas}'",
            ));
        }
    };
    let path = relaxed_jsonpath(path).map_err(Error::plain)?;
    if value.as_deref() == Some("") {
        return Err(Error::plain(
            "jsonpath wait has to have a value after equal sign, like \
             --for=jsonpath='{.status.readyReplicas}'=3",
        ));
    }
    if path.is_empty() {
        return Err(Error::plain("jsonpath expression cannot be empty"));
    }
    Ok(WaitCondition::JsonPath(JsonPathTemplate::parse(&path).map_err(Error::plain)?, value))
}

/// Splits at each single `=`; `==` belongs to the expression. Models splitJSONPathInput.
fn split_jsonpath_input(spec: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut rest = spec;
    while let Some(at) = rest.find('=') {
        let last = parts.last_mut().expect("parts starts non-empty");
        last.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        match rest.strip_prefix('=') {
            Some(after) => {
                last.push_str("==");
                rest = after;
            }
            None => parts.push(String::new()),
        }
    }
    parts.last_mut().expect("parts starts non-empty").push_str(rest);
    parts
}

impl WaitCondition {
    /// Returns whether the object (`None` if it does not exist) meets the condition. An error means
    /// that it never can.
    fn is_met(&self, object: Option<&Object>) -> Result<bool, Error> {
        Ok(match (self, object) {
            (Self::Deleted, object) => object.is_none(),
            (_, None) => false,
            (Self::Created, Some(_)) => true,
            (Self::Condition(kind, status), Some(object)) => {
                has_condition(&object.to_value(), kind, status)
            }
            (Self::JsonPath(template, expected), Some(object)) => {
                let found = template.find(&object.to_value()).unwrap_or_default();
                return jsonpath_matches(
                    found.into_iter().flatten().collect(),
                    expected.as_deref(),
                );
            }
        })
    }
}

/// Returns whether the condition of type `kind` has `status` and was observed at the current
/// generation. Models ConditionalWait's checkCondition.
fn has_condition(object: &Value, kind: &str, status: &str) -> bool {
    let conditions = object.at_path(&["status", "conditions"]).items();
    let has_type = |condition: &&Value| condition.at("type").text().to_lowercase() == kind;
    let Some(condition) = conditions.iter().find(has_type) else { return false };
    let observed = condition.at("observedGeneration").as_int();
    let observed = observed.or(object.at_path(&["status", "observedGeneration"]).as_int());
    let generation = object.at_path(&["metadata", "generation"]).as_int();
    let is_stale = observed.zip(generation).is_some_and(|(observed, now)| observed < now);
    !is_stale && condition.at("status").text().to_lowercase() == status
}

/// Returns whether JSONPath results match the expected value. Models JSONPathWait's checkCondition.
fn jsonpath_matches(found: Vec<Value>, expected: Option<&str>) -> Result<bool, Error> {
    let value = match &found[..] {
        [] => return Ok(false),
        [value] => value,
        _ => return Err(Error::plain("given jsonpath expression matches more than one value")),
    };
    let Some(expected) = expected else { return Ok(true) };
    if matches!(value, Value::Map(_) | Value::List(_)) {
        let text = "jsonpath leads to a nested object or list which is not supported";
        return Err(Error::plain(text));
    }
    Ok(patch::printed(value).trim() == expected.trim())
}

impl Wait {
    /// Resolves the next target, or waits for the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some((resource, key)) = self.pending.pop() {
            let outcome = self.wait(ctx, resource, &key)?;
            self.walk.collect_error(outcome);
            return Ok(Next::Again);
        }
        let is_deletion = self.waits_for(|condition| matches!(condition, WaitCondition::Deleted));
        if let Some(target) = self.walk.next_target() {
            let resolved = target.map_err(Stop::Failed);
            let resolved =
                resolved.and_then(|target| self.resolve_target(ctx, &target, is_deletion));
            self.walk.continue_on_error(resolved)?;
            return Ok(Next::Again);
        }
        self.walk.finish()?;
        match self.count == 0 && !is_deletion {
            true => Err(Error::plain("no matching resources found").into()),
            false => Ok(Next::Exit(0)),
        }
    }

    fn resolve_target(
        &mut self,
        ctx: &mut Ctx<'_>,
        target: &Target,
        is_deletion: bool,
    ) -> Flow<()> {
        let is_named = !matches!(target, Target::Selected(_));
        let mut keys = match self.waits_for(|condition| matches!(condition, WaitCondition::Created))
        {
            true => self.wait_for_creation(ctx, target)?,
            false => self.walk.targets.keys(ctx, target)??,
        };
        if let Some((resource, key)) = keys.first().filter(|_| is_named) {
            match ctx.get(*resource, key)? {
                // An object that is already deleted is skipped silently.
                Err(error) if is_deletion && error.is_not_found() => keys.clear(),
                result => _ = result?,
            }
        }
        self.count += keys.len();
        self.pending = keys;
        Ok(())
    }

    fn waits_for(&self, predicate: impl Fn(&WaitCondition) -> bool) -> bool {
        self.conditions.iter().any(predicate)
    }

    /// Polls until the target matches an object. Creation is always awaited before other
    /// conditions.
    fn wait_for_creation(&mut self, ctx: &mut Ctx<'_>, target: &Target) -> Flow<Keys> {
        let now = ctx.now();
        let deadline = *self.deadline.get_or_insert(now + self.timeout);
        loop {
            let keys = self.walk.targets.keys(ctx, target)??;
            let exists = match (target, keys.first()) {
                (_, None) => false,
                (Target::Selected(_), Some(_)) => true,
                (_, Some((resource, key))) => match ctx.get(*resource, key)? {
                    Ok(_) => true,
                    Err(error) if error.is_not_found() => false,
                    Err(error) => return Err(error.into()),
                },
            };
            if exists {
                return Ok(keys);
            }
            if ctx.now() + POLL_INTERVAL > deadline {
                ctx.pause(deadline.since(ctx.now()))?;
                return Err(Error::plain("timed out waiting for the condition").into());
            }
            ctx.pause(POLL_INTERVAL)?;
        }
    }

    /// Waits for each condition on an object in turn.
    fn wait(
        &mut self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
    ) -> Flow<Result<(), Error>> {
        let now = ctx.now();
        // Later objects get only the time that earlier ones left.
        let deadline = *self.deadline.get_or_insert(now + self.timeout);
        let name = format!("{}/{}", resource.info().plural, key.name());
        let timeout_message = match self.timeout.is_zero() {
            true => format!("condition not met for {name}"),
            false => format!("timed out waiting for the condition on {name}"),
        };
        if now >= deadline && !self.timeout.is_zero() {
            return Ok(Err(Error::plain(timeout_message)));
        }
        for condition in &self.conditions {
            let is_met = |object: Option<&Object>| condition.is_met(object);
            match until::wait(ctx, resource, key, deadline, &is_met)? {
                Ok(Some(object)) => self.report(ctx, (resource, key), object.as_ref())?,
                Ok(None) => return Ok(Err(Error::plain(timeout_message))),
                Err(error) => return Ok(Err(error)),
            }
        }
        Ok(Ok(()))
    }

    fn report(
        &self,
        ctx: &mut Ctx<'_>,
        (resource, key): (Resource, &Key),
        object: Option<&Object>,
    ) -> Flow<()> {
        if self.format.is_human() {
            ctx.println(output::name_link(resource, key).with(" condition met"));
        } else if let Some(object) = object {
            ctx.print(self.format.print(&[object.to_value()])?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest as manifest;

    #[test]
    fn jsonpath_input_splits_at_single_equals_signs() {
        assert_eq!(split_jsonpath_input("{.a}"), ["{.a}"]);
        assert_eq!(split_jsonpath_input("{.a[?(@.b==\"c\")].d}=e"), ["{.a[?(@.b==\"c\")].d}", "e"]);
        assert_eq!(
            split_jsonpath_input("a.b.c====d.e.f===g.h.i==="),
            ["a.b.c====d.e.f==", "g.h.i==", ""]
        );
    }

    #[test]
    fn a_condition_of_an_older_generation_does_not_count() {
        let check = |text: &str, expected| {
            let object = manifest::read(text).0.remove(0).value;
            assert_eq!(has_condition(&object, "ready", "true"), expected, "{text}");
        };
        let conditions = "conditions: [{type: Ready, status: 'True'}]";
        check(&format!("{{status: {{{conditions}}}}}"), true);
        let of = |observed: u8| {
            let status = format!("{{observedGeneration: {observed}, {conditions}}}");
            format!("{{metadata: {{generation: 2}}, status: {status}}}")
        };
        check(&of(1), false);
        check(&of(2), true);
    }
}
