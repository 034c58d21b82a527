//! The name reference transformer: updates references to resources that were renamed.
//!
//! Models kustomize/api/filters/nameref and api/internal/accumulator/namereferencetransformer.go.

use super::config::Config;
use super::id::{Gvk, Id};
use super::place::{self, Made, Place};
use super::resource::{Resource, scalar};
use super::resources::Resources;
use orrery_api::{Str, Value};
use orrery_manifest as manifest;

/// A snapshot of a resource's IDs and name affixes, which do not change while references are
/// updated.
struct Known {
    now: Id,
    previous: Vec<Id>,
    original: Id,
    affixes: [Vec<Str>; 2],
}

impl Known {
    fn of(resource: &Resource) -> Self {
        Self {
            now: resource.id(),
            previous: resource.previous().collect(),
            original: resource.original(),
            affixes: resource.affixes.clone(),
        }
    }

    fn was(&self, is_meant: impl Fn(&Id) -> bool) -> bool {
        self.previous.iter().any(is_meant)
    }

    /// Returns whether one resource's prefix and suffix lists end with the other's. If `lenient`,
    /// an empty list matches any.
    fn has_affixes_of(&self, other: &Self, lenient: bool) -> bool {
        let pairs = self.affixes.iter().zip(&other.affixes);
        let mut alike = pairs.map(|(a, b)| match a.is_empty() || b.is_empty() {
            true => lenient || a.is_empty() && b.is_empty(),
            false => a.ends_with(b) || b.ends_with(a),
        });
        alike.all(|is_alike| is_alike)
    }
}

/// Rewrites every reference to a renamed resource.
pub fn follow(resources: &mut Resources, config: &Config) -> Result<(), String> {
    let known: Vec<Known> = resources.0.iter().map(Known::of).collect();
    for (at, referrer) in known.iter().enumerate() {
        let near = near(&resources.0[at].value, referrer, &known);
        for (target, places) in &config.references {
            let has = |place: &&Place| referrer.original.gvk.is_meant_by(&place.gvk);
            for place in places.iter().filter(has) {
                // A binding's `roleRef` names the role's kind, which narrows the search.
                let role = Some(resources.0[at].value.at("roleRef").clone())
                    .filter(|role| place.path.ends_with("roleRef/name") && is_role(role));
                let search = Search { referrer, near: &near, target, role };
                let resource = &mut resources.0[at];
                let whole = resource.value.clone();
                let change = &mut |value: &mut Value| search.change(value, &whole);
                place.visit(&mut resource.value, Made::Nothing, change).map_err(|why| {
                    let (path, id) = (&place.path, &referrer.now);
                    format!("updating name reference in '{path}' field of '{id}': {why}")
                })?;
            }
        }
    }
    Ok(())
}

fn is_role(role: &Value) -> bool {
    ["apiGroup", "kind"].iter().all(|field| place::has(role, field))
}

/// Returns the resources that `referrer` could refer to: mainly those in its namespace and
/// cluster-scoped ones. Models SubsetThatCouldBeReferencedByResource.
fn near<'a>(value: &Value, referrer: &Known, known: &'a [Known]) -> Vec<&'a Known> {
    let subjects = match referrer.now.gvk.kind.as_str() {
        "RoleBinding" => value.at("subjects").items(),
        _ => &[],
    };
    let accounts = subjects.iter().filter(|subject| subject.at("kind").text() == "ServiceAccount");
    let places: Vec<&str> = accounts.map(|subject| subject.at("namespace").text()).collect();
    let is_near = |other: &&Known| {
        referrer.now.is_global
            || other.now.is_global
            || other.now.place() == referrer.now.place()
            || places.contains(&other.now.namespace.as_str()) && !other.now.namespace.is_empty()
    };
    known.iter().filter(is_near).collect()
}

/// The context for resolving the name references in one field of a resource.
struct Search<'a> {
    referrer: &'a Known,
    near: &'a [&'a Known],
    target: &'a Gvk,
    role: Option<Value>,
}

impl<'a> Search<'a> {
    /// Updates a reference, or each one in a list.
    fn change(&self, value: &mut Value, whole: &Value) -> Result<(), String> {
        match value {
            Value::Null => Ok(()),
            Value::List(items) if items.is_empty() => Ok(()),
            Value::List(_) => {
                value.make_list().iter_mut().try_for_each(|item| self.change(item, whole))
            }
            Value::Map(_) => self.change_map(value, whole),
            _ => {
                let found = self.find(&scalar(value), self.near.to_vec(), false, whole)?;
                if let Some(found) = found {
                    *value = found.now.name.clone().into();
                }
                Ok(())
            }
        }
    }

    /// Updates a reference that is a map with `name` and, optionally, `namespace`.
    fn change_map(&self, value: &mut Value, whole: &Value) -> Result<(), String> {
        if !place::has(value, "name") {
            return Err("path config error; no 'name' field in node".to_owned());
        }
        let mut candidates = self.near.to_vec();
        if place::has(value, "namespace") {
            let namespace = scalar(value.at("namespace"));
            let within = |id: fn(&Known) -> &Id| {
                let is_in = |other: &&&Known| id(other).place() == namespace.as_str();
                self.near.iter().filter(is_in).copied().collect::<Vec<_>>()
            };
            candidates = within(|known| &known.original);
            if candidates.is_empty() {
                candidates = within(|known| &known.now);
            }
        }
        let name = scalar(value.at("name"));
        if let Some(found) = self.find(&name, candidates, true, whole)? {
            *value.entry("name") = found.now.name.clone().into();
            if !found.now.namespace.is_empty() {
                *value.entry("namespace") = found.now.namespace.clone().into();
            }
        }
        Ok(())
    }

    /// Finds the resource that was previously called `name`. Models selectReferral.
    fn find(
        &self,
        name: &str,
        mut candidates: Vec<&'a Known>,
        with_namespace: bool,
        whole: &Value,
    ) -> Result<Option<&'a Known>, String> {
        let text = |role: &Value, field: &str| Str::from(role.at(field).text());
        let role = self.role.as_ref().map(|role| Gvk {
            group: text(role, "apiGroup"),
            kind: text(role, "kind"),
            ..Gvk::default()
        });
        let referrer = &self.referrer.now;
        candidates.retain(|other| {
            other.was(|id| id.name == name)
                && other.was(|id| id.gvk.is_meant_by(self.target))
                && role.as_ref().is_none_or(|role| other.was(|id| id.gvk.is_meant_by(role)))
                && (referrer.is_global
                    || other.now.is_global
                    || other.now.gvk.kind == "ServiceAccount"
                    || other.now.place() == referrer.place())
        });
        for lenient in [true, false] {
            if candidates.len() > 1 || lenient && candidates.len() != 1 {
                candidates.retain(|other| other.has_affixes_of(self.referrer, lenient));
            }
        }
        let Some(first) = candidates.first() else { return Ok(None) };
        let is_same = |other: &&Known| {
            other.now.name == first.now.name
                && (!with_namespace || other.now.namespace == first.now.namespace)
        };
        if candidates.iter().all(is_same) {
            return Ok(Some(first));
        }
        let ids: Vec<String> = candidates.iter().map(|other| other.now.to_string()).collect();
        let (ids, whole) = (ids.join(", "), manifest::to_yaml(whole));
        Err(format!(
            "found multiple possible referrals: {ids}\n\n**** Too many possible referral targets \
             to referrer:\n{whole}\n"
        ))
    }
}
