//! The Priority admission plugin: resolves a pod's PriorityClass to its priority value. Models
//! plugin/pkg/admission/priority/admission.go.

use crate::plan::{Ctx, Refusal};
use orrery_api::{Body, Key, Object, Resource, Status, Str, Value};
use orrery_validation::SYSTEM_PRIORITY_CLASSES;

const PREEMPTS: &str = "PreemptLowerPriority";

/// The fields of a PriorityClass that are copied to a pod.
struct Class {
    name: Str,
    value: i64,
    policy: Str,
}

/// Sets a pod's priority and preemption policy from its class.
pub fn admit(pod: &mut Value, ctx: &Ctx<'_>) -> Result<(), Refusal> {
    let name = super::called(pod);
    let forbidden = |why: &str| Refusal::from(Status::forbidden(Resource::PODS, &name, why));
    let spec = pod.entry("spec");
    let wanted = Str::from(spec.at("priorityClassName").text());
    let class = match wanted.is_empty() {
        true => default(ctx),
        false => named(&wanted, ctx)?
            .ok_or_else(|| forbidden(&format!("no PriorityClass with name {wanted} was found")))?,
    };
    let Class { name: class, value, policy } = class;
    const COMPUTED: &str =
        "must not be provided in pod spec; priority admission controller computed";
    if let Some(given) = spec.at("priority").as_int().filter(|given| *given != value) {
        return Err(forbidden(&format!(
            "the integer value of priority ({given}) {COMPUTED} {value} from the given \
             PriorityClass name"
        )));
    }
    if let Some(given) = spec.at("preemptionPolicy").as_str().filter(|given| *given != policy) {
        return Err(forbidden(&format!(
            "the string value of PreemptionPolicy ({given}) {COMPUTED} {policy} from the given \
             PriorityClass name"
        )));
    }
    if !class.is_empty() {
        *spec.entry("priorityClassName") = class.into();
    }
    *spec.entry("priority") = value.into();
    *spec.entry("preemptionPolicy") = policy.into();
    Ok(())
}

/// Preserves the priority and preemption policy of `old` when an update omits them.
pub fn keep(pod: &mut Value, old: &Value) {
    for field in ["priority", "preemptionPolicy"] {
        let given = old.at_path(&["spec", field]);
        if !given.is_null() && pod.at_path(&["spec", field]).is_null() {
            *pod.entry_path(&["spec", field]) = given.clone();
        }
    }
}

/// Rejects a second PriorityClass with `globalDefault`.
pub fn validate(class: &Object, ctx: &Ctx<'_>) -> Result<(), Refusal> {
    if !is_default(class) {
        return Ok(());
    }
    let Some(other) = defaults(ctx).find(|other| other.name() != class.name()) else {
        return Ok(());
    };
    let why = format!(
        "PriorityClass {} is already marked as default. Only one default can exist",
        other.name()
    );
    Err(Status::forbidden(Resource::PRIORITYCLASSES, class.name(), &why).into())
}

fn named(name: &str, ctx: &Ctx<'_>) -> Result<Option<Class>, Refusal> {
    // The system classes resolve even before their objects are created.
    if let Some((name, value)) = SYSTEM_PRIORITY_CLASSES.iter().find(|(known, _)| *known == name) {
        let policy = Str::new_static(PREEMPTS);
        return Ok(Some(Class { name: Str::new_static(name), value: *value, policy }));
    }
    let found = ctx.find(Resource::PRIORITYCLASSES, &Key::new("", name))?;
    Ok(found.map(|object| read(&object)))
}

/// Returns the class for pods that specify none.
fn default(ctx: &Ctx<'_>) -> Class {
    let least = defaults(ctx).map(read).min_by_key(|class| class.value);
    least.unwrap_or(Class { name: Str::default(), value: 0, policy: Str::new_static(PREEMPTS) })
}

fn defaults<'a>(ctx: &Ctx<'a>) -> impl Iterator<Item = &'a Object> {
    let classes = ctx.cache.collection(Resource::PRIORITYCLASSES);
    let classes = classes.into_iter().flat_map(|classes| classes.iter());
    classes.filter(|class| is_default(class))
}

fn is_default(class: &Object) -> bool {
    let Body::Other(_, fields) = class.body() else { return false };
    fields.get("globalDefault").and_then(Value::as_bool) == Some(true)
}

fn read(class: &Object) -> Class {
    let value = class.to_value();
    Class {
        name: class.meta().name.clone(),
        value: value.at("value").as_int().unwrap_or(0),
        policy: value.at("preemptionPolicy").text().into(),
    }
}
