//! What the old version of an input tells about the new one: which objects are kept elsewhere,
//! on which `ports` an unchanged program listens, and which pods had `dns` or their `files`.
//!
//! Invariant: the old version is taken to work.

mod dns;
mod files;
mod ports;

use super::{Input, Item, Place, RuleFinding};
use crate::environment::{self, PRODUCTION};
use orrery_api::{Key, Resource};
use orrery_app::near_miss::{is_slip, stem};
use orrery_app::references::Reference;
use orrery_app::{Breakage, ObjectRef, generated};
use orrery_finding_texts::diagnosis;
use orrery_finding_texts::stress::{at_rest, since as texts};
use orrery_lang::Message;
use orrery_rules::{Finding, Severity};

fn finding(rule: &'static str, severity: Severity, field: &str, headline: Message) -> Finding {
    let at =
        orrery_rules::InObject { object: 0, field: orrery_api::Path::parse(field), meant: None };
    Finding { rule, severity, ..Finding::error(at, headline) }
}

impl Input {
    /// Corrects the guesses of both versions by what the other shows.
    pub fn follow(&mut self, old: &mut Self) {
        self.has_old_version = true;
        self.assume_old_lacks(old);
        self.report_lost_targets(old);
        let mut guesses = Vec::new();
        for at in 0..self.items.len() {
            let item = self.items[at].clone();
            let before = old.item(item.resource, &item.key());
            for reference in item.references() {
                if let Some(found) = self.lost_reference(old, &item, &reference, &mut guesses)
                    && let Some(place) = item.place_of(&found.at.field.0)
                {
                    self.report(found, place.clone(), None);
                }
            }
            self.report_lost_files(&item, old, before);
            if let Some(before) = before.filter(|it| it.is_workload() && item.is_workload()) {
                self.items[at].had_replicas = old.replicas(before) > 1;
                self.keep_ports(at, old, before);
                self.report_lost_dns(&item, old, before);
            }
        }
        guesses.into_iter().for_each(|it| self.notes.guess(it));
    }

    fn report(&mut self, found: Finding, place: Place, meant: Option<Place>) {
        let evidence = self.evidence(&found, &place, meant.as_ref());
        self.findings.push(RuleFinding { found, place, meant, evidence });
    }

    /// Gives a placeholder to what pods need in both versions, and neither has. They would
    /// otherwise start in neither, which would hide the change.
    fn assume_old_lacks(&mut self, old: &mut Self) {
        let is_old = |new: &mut RuleFinding| match &new.found.lack {
            Some(Breakage::MissingObject(id))
                if id.resource != Resource::PERSISTENTVOLUMECLAIMS =>
            {
                old.findings.iter().any(|it| it.found.lack == new.found.lack)
            }
            _ => false,
        };
        let lacks: Vec<RuleFinding> = self.findings.extract_if(.., is_old).collect();
        for RuleFinding { mut found, place, .. } in lacks {
            old.findings.retain(|it| it.found.lack != found.lack);
            found.detail = Some(at_rest::LACKED_BEFORE.into());
            self.notes.guess_words(self.evidence(&found, &place, None));
        }
    }

    /// Reports the routes and the Services whose target the old version has, and the new one lacks.
    fn report_lost_targets(&mut self, old: &Self) {
        for RuleFinding { mut found, place, evidence, .. } in self.assumed_findings.clone() {
            let lost = match found.rule {
                "broken-route" => self.lost_backend(old, &place).zip(Some(texts::HAD_BACKEND)),
                "selects-no-pod" => self.lost_pods(old, &place).zip(Some(texts::HAD_PODS)),
                _ => None,
            };
            let is_old = old.assumed_findings.iter().any(|it| it.found.headline == found.headline);
            let Some((service, detail)) = lost.filter(|_| !is_old) else { continue };
            let mut workloads =
                service.targets.iter().filter_map(|it| self.item(it.resource, &it.key));
            let meant = workloads.find_map(|it| it.place.clone());
            self.notes.withdraw_guess(&evidence);
            if self.surroundings.has_unknown_objects {
                self.notes.not_tested_words(evidence);
                continue;
            }
            found.severity = Severity::Error;
            found.is_assumed = false;
            found.detail = Some(detail.into());
            self.report(found, place, meant);
        }
    }

    /// Returns an old Service that a route no longer reaches.
    fn lost_backend<'a>(&self, old: &'a Self, route: &Place) -> Option<&'a Item> {
        let route = self.app.routes.iter().find(|it| it.place.as_ref() == Some(route))?;
        let before =
            old.app.routes.iter().find(|it| it.key == route.key && it.kind() == route.kind())?;
        let count =
            |route: &super::Route, key: &Key| route.backends().filter(|it| it.0 == *key).count();
        let is_lost = |key: &&Key| {
            self.item(Resource::SERVICES, key).is_none() || count(route, key) < count(before, key)
        };
        before
            .backends()
            .map(|it| &it.0)
            .filter(is_lost)
            .find_map(|it| old.item(Resource::SERVICES, it))
    }

    /// Returns the old version of a Service, if a workload that it selected is still there.
    fn lost_pods<'a>(&self, old: &'a Self, service: &Place) -> Option<&'a Item> {
        let service = self.items.iter().find(|it| it.place.as_ref() == Some(service))?;
        let before = old.item(service.resource, &service.key())?;
        before.targets.iter().any(|it| self.item(it.resource, &it.key).is_some()).then_some(before)
    }

    /// Returns the name and the environment of an object whose name differs only in that word.
    fn in_other_environment(&self, id: &ObjectRef) -> Option<(&str, &'static str)> {
        let wanted: Vec<&str> = stem(id.key.name()).split('-').collect();
        let mut beside = self.all_of(id.resource).filter(|it| it.namespace() == id.key.namespace());
        beside.find_map(|item| {
            let words: Vec<&str> = stem(item.name()).split('-').collect();
            let mut different = words.iter().zip(&wanted).filter(|(own, its)| own != its);
            let (own, its) = different.next()?;
            let own = environment::named(own)?;
            let is_twin = words.len() == wanted.len()
                && different.next().is_none()
                && environment::named(its)? != own;
            is_twin.then_some((item.name(), own))
        })
    }

    /// Judges a reference to an object that the new version would take to be kept elsewhere.
    fn lost_reference(
        &self,
        old: &Self,
        item: &Item,
        reference: &Reference<'_>,
        guesses: &mut Vec<Message>,
    ) -> Option<Finding> {
        let Reference { resource, name, .. } = *reference;
        let kind = resource.info().kind;
        let namespace = item.namespace();
        let id = ObjectRef::new(resource, namespace, name);
        let is_secret = resource == Resource::SECRETS;
        let is_defined = |name: &str| {
            self.referred(item, resource, name).is_some()
                || is_secret && self.is_generated(namespace, name)
        };
        if is_defined(name)
            || self.surroundings.has(kind, namespace, name)
            || self.has_near_miss(item)
        {
            return None;
        }
        let field = item.template_field() + &reference.field;
        let headline = diagnosis::missing(kind, name, namespace).cause;
        let mut found = finding("near-miss", Severity::Error, &field, headline);
        let mut makers = old.custom.iter().filter(|it| is_secret && it.namespace() == namespace);
        let made = makers.find_map(|maker| {
            let secret = generated::secrets(&maker.value).into_iter().find(|it| it.name == name)?;
            Some((format!("{} {}", maker.kind(), maker.name()), secret.is_owned))
        });
        if let Some((maker, false)) = &made {
            let headline = texts::no_longer_made(name, maker);
            return Some(Finding { severity: Severity::Warning, headline, ..found });
        }
        let maker = made.map(|(maker, _)| maker);
        // The runs of a workload show the removal of a built-in object.
        let has_runs = old.items.iter().any(Item::is_workload);
        let removed = old.referred(item, resource, name).filter(|_| !has_runs).map(Item::label);
        if let Some(provider) = maker.or(removed) {
            found.detail = Some(texts::was_made_by(&provider));
            found.lack = Some(Breakage::MissingObject(id));
            return Some(found);
        }
        let before = old.item(item.resource, &item.key())?.references();
        let names = || before.iter().filter(|it| it.resource == resource).map(|it| it.name);
        if names().all(|it| it != name)
            && let Some((twin, environment)) = self.in_other_environment(&id)
        {
            found.detail = Some(texts::of_other_environment(twin));
            // Another environment may well read from production, as it does to copy a database.
            if environment == PRODUCTION {
                found.lack = Some(Breakage::MissingObject(id));
                guesses.push(texts::not_in_production(name, twin));
            } else {
                found.severity = Severity::Warning;
            }
            return Some(found);
        }
        let is_abandoned = |name: &&str| {
            is_defined(name)
                && self.items.iter().flat_map(Item::references).all(|it| it.name != *name)
        };
        let meant = names().find(|it| is_slip(name, it)).or_else(|| names().find(is_abandoned));
        let meant = meant.filter(|_| names().all(|it| it != name))?;
        found.detail = Some(texts::was_named(meant));
        // Otherwise the change may as well correct a typo, or turn to an object of another team.
        match is_defined(meant) && is_slip(name, meant) {
            true => found.lack = Some(Breakage::MissingObject(id)),
            false => found.severity = Severity::Warning,
        }
        Some(found)
    }
}
