//! What the rules find in the objects as they are written, and the workload that reports each.

use super::{Input, Item, Place};
use crate::words::{Words, in_each, say};
use orrery_api::{Path, Resource, Value};
use orrery_app::{Breakage, ObjectRef};
use orrery_diff::{EditCosts, edit_distance};
use orrery_finding_texts::stress::at_rest as texts;
use orrery_images::profile::Profiles;
use orrery_lang::Message;
use orrery_report::Surroundings;
use orrery_rules::{Context, Finding, Live};

/// A finding of a rule, with the places of its objects.
#[derive(Clone)]
pub struct RuleFinding {
    pub found: Finding,
    pub place: Place,
    pub meant: Option<Place>,
    /// Its sentences, after the kind and the name of its object.
    pub evidence: Words,
}

/// What the other units of a repository deploy.
struct OtherUnits<'a>(&'a Surroundings);

impl Live for OtherUnits<'_> {
    fn has(&self, resource: Resource, namespace: &str, name: &str) -> bool {
        self.0.has(resource.info().kind, namespace, name)
    }
}

impl Item {
    fn is_written_at(&self, place: &Place) -> bool {
        [&self.place, &self.template_place].iter().any(|it| it.as_ref() == Some(place))
    }
}

impl Input {
    /// Checks the objects that are deployed. What the rules assume becomes a note.
    pub(super) fn apply_rules(&mut self, mut objects: Vec<(Place, Value)>, profiles: &Profiles) {
        let is_deployed = |place: &Place| {
            self.item_at(place).is_some() || self.custom.iter().any(|it| it.place == *place)
        };
        // A dump's pods are not applied, but show that a Service has some.
        objects.retain(|(place, it)| is_deployed(place) || it.at("kind").text() == "Pod");
        let (places, values): (Vec<Place>, Vec<Value>) = objects.into_iter().unzip();
        let live = &OtherUnits(&self.surroundings);
        let context = Context { namespace: &self.namespace, profiles, live };
        let mut findings = Vec::new();
        for mut found in orrery_rules::check(&values, context) {
            if self.surroundings.has_unknown_objects && may_mean_unknown(&found, &values) {
                found = found.assumed();
                found.detail = Some(texts::IN_UNKNOWN_PART.into());
            }
            let place = places[found.at.object].clone();
            let meant = found.at.meant.map(|at| places[at].clone());
            if is_deployed(&place) {
                let evidence = self.evidence(&found, &place, meant.as_ref());
                findings.push(RuleFinding { found, place, meant, evidence });
            }
        }
        for assumed in findings.extract_if(.., |it| it.found.is_assumed) {
            self.notes.guess_words(assumed.evidence.clone());
            self.assumed_findings.push(assumed);
        }
        self.findings = findings;
    }

    pub(super) fn evidence(&self, found: &Finding, place: &Place, meant: Option<&Place>) -> Words {
        let written = self.written(place);
        let metadata = written.at("metadata");
        let name = super::item::name_of(written);
        let meant = meant.and_then(|it| self.item_at(it)).filter(|it| !it.namespace().is_empty());
        let namespaces =
            meant.map(|it| [metadata.at("namespace").text(), self.written_namespace(it)]);
        let flag = match namespaces {
            Some(["", named] | [named, ""]) if !["", &self.namespace].contains(&named) => {
                Some(named)
            }
            _ => None,
        };
        in_each(|lang| {
            let sentences = found.sentences(lang, Message::text);
            let hint = flag.map(|it| say(lang, texts::namespace_flag(&self.namespace, it)));
            let hint = hint.map(|it| format!(" {it}")).unwrap_or_default();
            format!("{} {name}: {sentences}{hint}", written.at("kind").text())
        })
    }

    fn item_at(&self, place: &Place) -> Option<&Item> {
        self.items.iter().find(|it| it.is_written_at(place))
    }

    /// Returns the findings that a workload reports.
    pub fn findings_of<'a>(&'a self, workload: &'a Item) -> impl Iterator<Item = &'a RuleFinding> {
        self.findings
            .iter()
            .filter(|it| self.reporter(it).is_some_and(|it| it.id() == workload.id()))
    }

    /// Returns the workload that has the fault or was meant, or else the one of the nearest name.
    pub fn reporter(&self, finding: &RuleFinding) -> Option<&Item> {
        let workloads = self.items.iter().filter(|it| it.is_workload());
        let places = [&finding.place].into_iter().chain(&finding.meant);
        let related = places
            .filter_map(|it| self.item_at(it))
            .find_map(|item| workloads.clone().find(|it| it.id() == item.id() || item.targets(it)));
        let metadata = self.written(&finding.place).at("metadata");
        let namespace = metadata.at("namespace").as_str().unwrap_or(&self.namespace);
        let distance = |it: &Item| {
            edit_distance(metadata.at("name").text(), it.name(), EditCosts::LEVENSHTEIN)
        };
        related.or_else(|| workloads.min_by_key(|it| (it.namespace() != namespace, distance(it))))
    }

    pub fn finding_at(&self, place: &Place, field: &Path) -> Option<&RuleFinding> {
        self.findings.iter().find(|it| it.place == *place && it.found.at.field == *field)
    }

    /// Returns whether the pods of an item need an object or a key that the input nearly has.
    pub fn has_near_miss(&self, item: &Item) -> bool {
        self.findings.iter().any(|it| it.found.lack.is_some() && item.is_written_at(&it.place))
    }

    /// Returns the objects that such pods name. They get no placeholder.
    pub(super) fn nearly_missed(&self) -> impl Iterator<Item = &ObjectRef> {
        self.findings.iter().filter_map(|it| match it.found.lack.as_ref()? {
            Breakage::MissingObject(id) | Breakage::MissingKey(id, _) => Some(id),
            _ => None,
        })
    }

    /// Returns whether a controller would forward the requests of a route to a Service.
    pub fn is_served(&self, route: &super::Route, service: &orrery_api::Key) -> bool {
        let service = self.item(Resource::SERVICES, service).and_then(|it| it.place.as_ref());
        let own = self.findings.iter().filter(|it| Some(&it.place) == route.place.as_ref());
        let rules = Path::parse("spec.rules");
        let lacks_grant =
            |it: &RuleFinding| it.found.at.field == rules && it.meant.as_ref() == service;
        let refusing_parents = own.clone().filter(|it| !it.found.at.field.0.starts_with(&rules.0));
        !own.clone().any(lacks_grant)
            && (route.parents().is_empty() || refusing_parents.count() < route.parents().len())
    }
}

/// Returns whether an object that Orrery cannot see may be what a field names. A typo in the name
/// of a known one stays a finding.
fn may_mean_unknown(found: &Finding, objects: &[Value]) -> bool {
    let keys = found.at.field.to_string();
    let is_of_absence = match found.rule {
        "near-miss" => matches!(found.lack, Some(Breakage::MissingObject(_))),
        "broken-route" => {
            !keys.contains(".port") && (keys.ends_with(".name") || keys.ends_with(".host"))
        }
        "selects-no-pod" => {
            let name = |at: usize| objects[at].at("metadata").at("name");
            found.at.meant.is_none_or(|it| name(it) != name(found.at.object))
        }
        rule => rule == "wrong-address",
    };
    let written = orrery_edit::value_at(&objects[found.at.object], &found.at.field.0).as_str();
    let mut fixes = found.fixes.iter().filter_map(|it| it.value.as_str().zip(written));
    is_of_absence && !fixes.any(|(meant, written)| orrery_app::near_miss::is_slip(meant, written))
}
