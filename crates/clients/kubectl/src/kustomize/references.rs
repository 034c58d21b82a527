//! The name reference transformer: updates references to resources that were renamed.
//!
//! Models kustomize/api/filters/nameref and api/internal/accumulator/namereferencetransformer.go.

use super::config::TransformerConfig;
use super::field_spec::{self, CreateKind, FieldSpec};
use super::id::{Gvk, ResId};
use super::resmap::ResMap;
use super::resource::{Resource, scalar};
use orrery_api::{Str, Value};
use orrery_manifest as manifest;

/// A snapshot of a resource's IDs and name affixes, which do not change while references are
/// updated.
struct ResourceNames {
    current: ResId,
    previous: Vec<ResId>,
    original: ResId,
    affixes: [Vec<Str>; 2],
}

impl ResourceNames {
    fn of(resource: &Resource) -> Self {
        Self {
            current: resource.id(),
            previous: resource.previous().collect(),
            original: resource.original(),
            affixes: resource.affixes.clone(),
        }
    }

    fn any_previous(&self, predicate: impl Fn(&ResId) -> bool) -> bool {
        self.previous.iter().any(predicate)
    }

    /// Returns whether one resource's prefix and suffix lists end with the other's. If `lenient`,
    /// an empty list matches any.
    fn has_affixes_of(&self, other: &Self, lenient: bool) -> bool {
        let pairs = self.affixes.iter().zip(&other.affixes);
        let mut results = pairs.map(|(a, b)| match a.is_empty() || b.is_empty() {
            true => lenient || a.is_empty() && b.is_empty(),
            false => a.ends_with(b) || b.ends_with(a),
        });
        results.all(|is_match| is_match)
    }
}

/// Rewrites every reference to a renamed resource.
pub(super) fn fix_name_references(
    resources: &mut ResMap,
    config: &TransformerConfig,
) -> Result<(), String> {
    let names: Vec<ResourceNames> = resources.0.iter().map(ResourceNames::of).collect();
    for (at, referrer) in names.iter().enumerate() {
        let referable = referable(&resources.0[at].value, referrer, &names)?;
        for (target, specs) in &config.references {
            let applies = |spec: &&FieldSpec| referrer.original.gvk.is_selected_by(&spec.gvk);
            for spec in specs.iter().filter(applies) {
                // A binding's `roleRef` names the role's kind, which narrows the search.
                let role = Some(resources.0[at].value.at("roleRef").clone())
                    .filter(|role| spec.path.ends_with("roleRef/name") && is_role_ref(role));
                let resolver = ReferenceResolver { referrer, referable: &referable, target, role };
                let resource = &mut resources.0[at];
                let object = resource.value.clone();
                let change = &mut |value: &mut Value| resolver.update(value, &object);
                // A patch may have changed the referrer's kind.
                let spec = FieldSpec { gvk: Gvk::default(), ..spec.clone() };
                spec.visit(&mut resource.value, CreateKind::Nothing, change).map_err(|error| {
                    let path = &spec.path;
                    let id = &referrer.current;
                    format!("updating name reference in '{path}' field of '{id}': {error}")
                })?;
            }
        }
    }
    Ok(())
}

fn is_role_ref(role: &Value) -> bool {
    ["apiGroup", "kind"].iter().all(|field| field_spec::has_field(role, field))
}

/// Returns the resources that `referrer` could refer to: mainly those in its namespace and
/// cluster-scoped ones. Models SubsetThatCouldBeReferencedByResource.
fn referable<'a>(
    value: &Value,
    referrer: &ResourceNames,
    names: &'a [ResourceNames],
) -> Result<Vec<&'a ResourceNames>, String> {
    let subjects = match referrer.current.gvk.kind.as_str() {
        "RoleBinding" => value.at("subjects").items(),
        _ => &[],
    };
    let accounts = subjects.iter().filter(|subject| subject.at("kind").text() == "ServiceAccount");
    let namespaces = accounts.filter_map(|subject| subject.as_map()?.get("namespace"));
    let Some(subject_namespaces) = namespaces.map(Value::as_str).collect::<Option<Vec<_>>>() else {
        let id = &referrer.current;
        return Err(format!("Invalid Input: namespace is blank for resource \"{id}\""));
    };
    let is_referable = |other: &&ResourceNames| {
        referrer.current.is_cluster_scoped
            || other.current.is_cluster_scoped
            || other.current.effective_namespace() == referrer.current.effective_namespace()
            || subject_namespaces.contains(&other.current.namespace.as_str())
                && !other.current.namespace.is_empty()
    };
    Ok(names.iter().filter(is_referable).collect())
}

/// The context for resolving the name references in one field of a resource.
struct ReferenceResolver<'a> {
    referrer: &'a ResourceNames,
    referable: &'a [&'a ResourceNames],
    target: &'a Gvk,
    role: Option<Value>,
}

impl<'a> ReferenceResolver<'a> {
    /// Updates a reference, or each one in a list.
    fn update(&self, value: &mut Value, object: &Value) -> Result<(), String> {
        match value {
            Value::Null => Ok(()),
            Value::List(items) if items.is_empty() => Ok(()),
            Value::List(_) => {
                value.make_list().iter_mut().try_for_each(|item| self.update(item, object))
            }
            Value::Map(_) => self.update_map(value, object),
            _ => {
                let found =
                    self.select_referral(&scalar(value), self.referable.to_vec(), false, object)?;
                if let Some(found) = found {
                    *value = found.current.name.clone().into();
                }
                Ok(())
            }
        }
    }

    /// Updates a reference that is a map with `name` and, optionally, `namespace`.
    fn update_map(&self, value: &mut Value, object: &Value) -> Result<(), String> {
        if !field_spec::has_field(value, "name") {
            return Err("path config error; no 'name' field in node".to_owned());
        }
        let mut candidates = self.referable.to_vec();
        if field_spec::has_field(value, "namespace") {
            let namespace = scalar(value.at("namespace"));
            let in_namespace = |id: fn(&ResourceNames) -> &ResId| {
                let is_in =
                    |other: &&&ResourceNames| id(other).effective_namespace() == namespace.as_str();
                self.referable.iter().filter(is_in).copied().collect::<Vec<_>>()
            };
            candidates = in_namespace(|names| &names.original);
            if candidates.is_empty() {
                candidates = in_namespace(|names| &names.current);
            }
        }
        let name = scalar(value.at("name"));
        if let Some(found) = self.select_referral(&name, candidates, true, object)? {
            *value.entry("name") = found.current.name.clone().into();
            if !found.current.namespace.is_empty() {
                *value.entry("namespace") = found.current.namespace.clone().into();
            }
        }
        Ok(())
    }

    /// Finds the resource that was previously called `name`. Models selectReferral.
    fn select_referral(
        &self,
        name: &str,
        mut candidates: Vec<&'a ResourceNames>,
        with_namespace: bool,
        object: &Value,
    ) -> Result<Option<&'a ResourceNames>, String> {
        let text = |role: &Value, field: &str| Str::from(role.at(field).text());
        let role = self.role.as_ref().map(|role| Gvk {
            group: text(role, "apiGroup"),
            kind: text(role, "kind"),
            ..Gvk::default()
        });
        let referrer = &self.referrer.current;
        candidates.retain(|other| {
            other.any_previous(|id| id.name == name)
                && other.any_previous(|id| id.gvk.is_selected_by(self.target))
                && role
                    .as_ref()
                    .is_none_or(|role| other.any_previous(|id| id.gvk.is_selected_by(role)))
                && (referrer.is_cluster_scoped
                    || other.current.is_cluster_scoped
                    || other.current.gvk.kind == "ServiceAccount"
                    || other.current.effective_namespace() == referrer.effective_namespace())
        });
        for lenient in [true, false] {
            if candidates.len() > 1 || lenient && candidates.len() != 1 {
                candidates.retain(|other| other.has_affixes_of(self.referrer, lenient));
            }
        }
        let Some(first) = candidates.first() else { return Ok(None) };
        let is_same = |other: &&ResourceNames| {
            other.current.name == first.current.name
                && (!with_namespace || other.current.namespace == first.current.namespace)
        };
        if candidates.iter().all(is_same) {
            return Ok(Some(first));
        }
        let ids: Vec<String> = candidates.iter().map(|other| other.current.to_string()).collect();
        let ids = ids.join(", ");
        let object = manifest::to_yaml(object);
        Err(format!(
            "found multiple possible referrals: {ids}\n\n**** Too many possible referral targets \
             to referrer:\n{object}\n"
        ))
    }
}
