//! `kubectl wait`: waits until objects meet a condition. Models kubectl/pkg/cmd/wait.

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::options;
use super::output::{self, Format};
use super::resources::{self, Finding, Keys, Target};
use super::script::{Ctx, Env, Flow, Next, Stop};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::{Key, Object, Resource, Value, patch};
use orrery_cli_runtime::printers::custom_columns::relaxed;
use orrery_cli_runtime::printers::jsonpath::Template;
use orrery_sim::{Duration, Time};

pub const COMMAND: Command = Command {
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
            Flag::text("for", "The condition to wait for.").kind(Kind::Repeated),
            options::LOCAL,
            Flag::text("timeout", "How long to wait for each; negative for a week.")
                .kind(Kind::Duration)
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
    found: Keys,
    count: usize,
    /// The `--for` conditions, awaited in order.
    wanted: Vec<Wanted>,
    timeout: Duration,
    format: Format,
    /// The deadline shared by all objects; `None` until the first wait starts.
    until: Option<Time>,
}

/// The polling interval for `--for=create`.
const POLLING: Duration = Duration::from_millis(500);

/// A parsed `--for` value.
#[derive(Clone, Debug)]
enum Wanted {
    Created,
    Deleted,
    /// A status condition's type and expected status, in lowercase.
    Condition(String, String),
    /// A JSONPath and its expected value; `None` accepts any value.
    Path(Template, Option<String>),
}

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let finding = Finding { all: flags.is_on("all"), type_means_all: false, ..Finding::default() };
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let wanted: Vec<Wanted> =
        flags.list("for").iter().map(|text| wanted(text)).collect::<Result<_, _>>()?;
    if wanted.is_empty() {
        return Err(Error::plain("unrecognized condition: []"));
    }
    Ok(Task::from(Wait {
        format,
        until: None,
        wanted,
        walk: Walk::of(resources::find(invocation, env, finding)?),
        found: Keys::new(),
        count: 0,
        timeout: flags.duration("timeout"),
    }))
}

/// Parses a `--for` value. Models conditionFuncsFor.
fn wanted(text: &str) -> Result<Wanted, Error> {
    match text.to_lowercase().as_str() {
        "create" => return Ok(Wanted::Created),
        "delete" => return Ok(Wanted::Deleted),
        _ => {}
    }
    if let Some(condition) = text.strip_prefix("condition=") {
        let (kind, status) = condition.split_once('=').unwrap_or((condition, "true"));
        return Ok(Wanted::Condition(kind.to_lowercase(), status.to_lowercase()));
    }
    let Some(spec) = text.strip_prefix("jsonpath=") else {
        return Err(Error::plain(format!("unrecognized condition: {}", orrery_api::quote(text))));
    };
    let parts = parts(spec);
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
    let path = relaxed(path).map_err(Error::plain)?;
    if value.as_deref() == Some("") {
        return Err(Error::plain(
            "jsonpath wait has to have a value after equal sign, like \
             --for=jsonpath='{.status.readyReplicas}'=3",
        ));
    }
    if path.is_empty() {
        return Err(Error::plain("jsonpath expression cannot be empty"));
    }
    Ok(Wanted::Path(Template::parse(&path).map_err(Error::plain)?, value))
}

/// Splits at each single `=`; `==` belongs to the expression. Models splitJSONPathInput.
fn parts(spec: &str) -> Vec<String> {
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

impl Wanted {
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
            (Self::Path(template, wanted), Some(object)) => {
                let found = template.find(&object.to_value()).unwrap_or_default();
                return is_found(found.into_iter().flatten().collect(), wanted.as_deref());
            }
        })
    }
}

/// Returns whether the condition of type `kind` has `status` and was observed at the current
/// generation. Models ConditionalWait's checkCondition.
fn has_condition(object: &Value, kind: &str, status: &str) -> bool {
    let conditions = object.at_path(&["status", "conditions"]).items();
    let is_it = |condition: &&Value| condition.at("type").text().to_lowercase() == kind;
    let Some(condition) = conditions.iter().find(is_it) else { return false };
    let observed = condition.at("observedGeneration").as_int();
    let observed = observed.or(object.at_path(&["status", "observedGeneration"]).as_int());
    let generation = object.at_path(&["metadata", "generation"]).as_int();
    let is_old = observed.zip(generation).is_some_and(|(observed, now)| observed < now);
    !is_old && condition.at("status").text().to_lowercase() == status
}

/// Returns whether JSONPath results match the expected value. Models JSONPathWait's checkCondition.
fn is_found(found: Vec<Value>, wanted: Option<&str>) -> Result<bool, Error> {
    let value = match &found[..] {
        [] => return Ok(false),
        [value] => value,
        _ => return Err(Error::plain("given jsonpath expression matches more than one value")),
    };
    let Some(wanted) = wanted else { return Ok(true) };
    if matches!(value, Value::Map(_) | Value::List(_)) {
        let text = "jsonpath leads to a nested object or list which is not supported";
        return Err(Error::plain(text));
    }
    Ok(patch::printed(value).trim() == wanted.trim())
}

impl Wait {
    /// Resolves the next target, or waits for the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some((resource, key)) = self.found.pop() {
            let outcome = self.wait(ctx, resource, &key)?;
            self.walk.note(outcome);
            return Ok(Next::Again);
        }
        let is_deletion = self.waits_for(|wanted| matches!(wanted, Wanted::Deleted));
        if let Some(target) = self.walk.target() {
            let found = target.map_err(Stop::Failed);
            let found = found.and_then(|target| self.find(ctx, &target, is_deletion));
            self.walk.outlive(found)?;
            return Ok(Next::Again);
        }
        self.walk.end()?;
        match self.count == 0 && !is_deletion {
            true => Err(Error::plain("no matching resources found").into()),
            false => Ok(Next::Exit(0)),
        }
    }

    fn find(&mut self, ctx: &mut Ctx<'_>, target: &Target, is_deletion: bool) -> Flow<()> {
        let is_named = !matches!(target, Target::Selected(_));
        let mut keys = match self.waits_for(|wanted| matches!(wanted, Wanted::Created)) {
            true => self.created(ctx, target)?,
            false => self.walk.targets.keys(ctx, target)??,
        };
        if let Some((resource, key)) = keys.first().filter(|_| is_named) {
            match ctx.get(*resource, key)? {
                // An object that is already deleted is skipped silently.
                Err(error) if is_deletion && error.is_not_found() => keys.clear(),
                found => _ = found?,
            }
        }
        self.count += keys.len();
        self.found = keys;
        Ok(())
    }

    fn waits_for(&self, what: impl Fn(&Wanted) -> bool) -> bool {
        self.wanted.iter().any(what)
    }

    /// Polls until the target matches an object. Creation is always awaited before other
    /// conditions.
    fn created(&mut self, ctx: &mut Ctx<'_>, target: &Target) -> Flow<Keys> {
        let now = ctx.now();
        let end = *self.until.get_or_insert(now + self.timeout);
        loop {
            let keys = self.walk.targets.keys(ctx, target)??;
            let is_there = match (target, keys.first()) {
                (_, None) => false,
                (Target::Selected(_), Some(_)) => true,
                (_, Some((resource, key))) => match ctx.get(*resource, key)? {
                    Ok(_) => true,
                    Err(error) if error.is_not_found() => false,
                    Err(error) => return Err(error.into()),
                },
            };
            if is_there {
                return Ok(keys);
            }
            if ctx.now() + POLLING > end {
                ctx.pause(end.since(ctx.now()))?;
                return Err(Error::plain("timed out waiting for the condition").into());
            }
            ctx.pause(POLLING)?;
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
        let end = *self.until.get_or_insert(now + self.timeout);
        let name = format!("{}/{}", resource.info().plural, key.name());
        let late = match self.timeout.is_zero() {
            true => format!("condition not met for {name}"),
            false => format!("timed out waiting for the condition on {name}"),
        };
        if now >= end && !self.timeout.is_zero() {
            return Ok(Err(Error::plain(late)));
        }
        for wanted in &self.wanted {
            let is_met = |object: Option<&Object>| wanted.is_met(object);
            match until::wait(ctx, resource, key, end, &is_met)? {
                Ok(Some(object)) => self.report(ctx, (resource, key), object.as_ref())?,
                Ok(None) => return Ok(Err(Error::plain(late))),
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
            ctx.say(output::named(resource, key).with(" condition met"));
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
    fn a_path_and_its_value_are_parted_by_a_single_sign() {
        assert_eq!(parts("{.a}"), ["{.a}"]);
        assert_eq!(parts("{.a[?(@.b==\"c\")].d}=e"), ["{.a[?(@.b==\"c\")].d}", "e"]);
        assert_eq!(parts("a.b.c====d.e.f===g.h.i==="), ["a.b.c====d.e.f==", "g.h.i==", ""]);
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
