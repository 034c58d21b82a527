//! Kustomize `vars`: substitutes `$(NAME)` with a field of another object.
//!
//! Models kustomize/api/types/var.go and api/filters/refvar. Upstream deprecates vars in favor of
//! replacements.

use super::config::TransformerConfig;
use super::field_spec::CreateKind;
use super::id::{Gvk, ResId};
use super::replacements;
use super::resmap::ResMap;
use orrery_api::{Str, Value};
use orrery_sim::SharedSort;

/// An entry of `vars`.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Variable {
    name: Str,
    /// The source object (`objref`).
    object: ResId,
    /// The path of the value in the source object.
    path: Str,
}

impl Variable {
    fn read(value: &Value) -> Self {
        let object = value.at("objref");
        let text = |field: &str| Str::from(object.at(field).text());
        let mut gvk = Gvk::from_fields(object);
        let version = text("apiVersion");
        match version.split_once('/') {
            Some((group, version)) => (gvk.group, gvk.version) = (group.into(), version.into()),
            None if !version.is_empty() => gvk.version = version,
            None => {}
        }
        let path = match value.at_path(&["fieldref", "fieldPath"]).text() {
            "" => "metadata.name",
            path => path,
        };
        let object = ResId {
            gvk,
            name: text("name"),
            namespace: text("namespace"),
            is_cluster_scoped: false,
        };
        Self { name: value.at("name").text().into(), object, path: path.into() }
    }

    /// Formats the variable as Go prints the struct in upstream's errors.
    fn to_go_string(&self) -> String {
        format!("{{{} {} {{{}}}}}", self.name, self.object.gvk, self.path)
    }
}

/// Adds a kustomization's vars and marks the resource that each one refers to.
pub(super) fn add(
    variables: &mut Vec<Variable>,
    resources: &mut ResMap,
    kustomization: &Value,
) -> Result<(), String> {
    let new: Vec<Variable> = kustomization.at("vars").items().iter().map(Variable::read).collect();
    for variable in &new {
        let object = &variable.object;
        let is_source = |id: &ResId| {
            id.name == object.name
                && id.gvk == object.gvk
                && (object.namespace.is_empty()
                    || id.effective_namespace() == object.effective_namespace())
        };
        match resources.matching(is_source)[..] {
            [] => {}
            [at] => resources.0[at].variables.push(variable.name.clone()),
            ref several => {
                return Err(format!(
                    "found {} resId matches for var {} (unable to disambiguate)",
                    several.len(),
                    variable.to_go_string()
                ));
            }
        }
    }
    merge(variables, new)
}

/// Appends `new` to `variables`; fails on a duplicate name.
pub(super) fn merge(variables: &mut Vec<Variable>, new: Vec<Variable>) -> Result<(), String> {
    for variable in new {
        if variables.iter().any(|other| other.name == variable.name) {
            return Err(format!("var '{}' already encountered", variable.name));
        }
        variables.push(variable);
    }
    Ok(())
}

/// Substitutes all variables. Returns a warning if some were never used.
pub(super) fn resolve(
    resources: &mut ResMap,
    config: &TransformerConfig,
    variables: &[Variable],
) -> Result<Option<String>, String> {
    let mut sorted = variables.to_vec();
    sorted.shared_sort_by(|a, b| a.name.cmp(&b.name));
    let mut values = Vec::new();
    for variable in &sorted {
        let is_source =
            |resource: &&super::resource::Resource| resource.variables.contains(&variable.name);
        let Some(resource) = resources.0.iter().find(is_source) else {
            let variable = variable.to_go_string();
            return Err(format!(
                "var '{variable}' cannot be mapped to a field in the set of known resources"
            ));
        };
        let value = replacements::lookup(&resource.value, &variable.path);
        let value = value.filter(|value| !value.is_null()).ok_or_else(|| {
            let variable = variable.to_go_string();
            format!("field specified in var '{variable}' not found in corresponding resource")
        })?;
        values.push((variable.name.clone(), value.clone(), false));
    }
    if values.is_empty() {
        return Ok(None);
    }
    for resource in &mut resources.0 {
        for spec in config.section("varReference") {
            let change = &mut |value: &mut Value| substitute(value, &mut values);
            spec.visit(&mut resource.value, CreateKind::Nothing, change)?;
        }
    }
    let unused = values.iter().filter(|(.., is_used)| !is_used).map(|(name, ..)| name.as_str());
    let unused: Vec<&str> = unused.collect();
    let text = format!("well-defined vars that were never replaced: {}", unused.join(","));
    Ok((!unused.is_empty()).then_some(text))
}

/// A variable's name, its value, and whether it has been used.
type VarBinding = (Str, Value, bool);

fn substitute(value: &mut Value, bindings: &mut [VarBinding]) -> Result<(), String> {
    match value {
        Value::Str(text) => *value = expand(text, bindings),
        Value::List(items) if !items.is_empty() => {
            for item in value.make_list() {
                let Value::Str(text) = item else {
                    return Err("invalid value type expect a string".to_owned());
                };
                *item = expand(text, bindings);
            }
        }
        Value::Map(fields) if !fields.is_empty() => {
            for (_, item) in value.make_map().iter_mut() {
                if let Value::Str(text) = item {
                    *item = expand(text, bindings);
                }
            }
        }
        _ => {}
    }
    Ok(())
}

/// Expands `$(NAME)` in `text`; `$$` is a literal `$`. Models DoReplacements.
fn expand(text: &str, bindings: &mut [VarBinding]) -> Value {
    let mut out = String::new();
    let mut rest = text;
    while let Some(at) = rest.find('$').filter(|at| at + 1 < rest.len()) {
        out.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(tail) = rest.strip_prefix('$') {
            out.push('$');
            rest = tail;
            continue;
        }
        let Some((name, tail)) = rest.strip_prefix('(').and_then(|it| it.split_once(')')) else {
            out.push('$');
            continue;
        };
        rest = tail;
        match bindings.iter_mut().find(|(bindings, ..)| bindings == name) {
            Some((_, value, is_used)) if !matches!(value, Value::Map(_) | Value::List(_)) => {
                *is_used = true;
                if text.len() == name.len() + 3 {
                    return value.clone();
                }
                out.push_str(&super::resource::scalar(value));
            }
            _ => out.push_str(&format!("$({name})")),
        }
    }
    (out + rest).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expands_variable_references() {
        let mut bindings = [("PORT".into(), Value::Int(5), false), ("A".into(), "b".into(), false)];
        let mut check = |text: &str, expected: Value| {
            assert_eq!(expand(text, &mut bindings), expected, "{text}");
        };
        check("$(PORT)", Value::Int(5));
        check("a$(PORT)b$(A)", "a5bb".into());
        check("$(NOPE) $$(PORT) $5 $(PORT $", "$(NOPE) $(PORT) $5 $(PORT $".into());
        assert!(bindings.iter().all(|(.., is_used)| *is_used));
    }
}
