//! Lays the calls of the catalog, of profiles and of the annotation over the assumed ones.

use orrery_api::{Step, Str};
use orrery_images::behavior::Origin;
use orrery_images::calls::{DeclaredCall, Need};

use super::address::hinted_port;
use super::{Caller, Calls};
use crate::{Call, CallSource, Callee, Location, SourceKind};

const ANNOTATION: &str = "orrery.sim/calls";

/// Returns whether two calls are declared in one annotation, one file or the catalog.
fn are_peers(one: &Call, other: &Call) -> bool {
    match (&one.source.kind, &other.source.kind) {
        (SourceKind::Profile { file, .. }, SourceKind::Profile { file: other, .. }) => {
            file == other
        }
        (one, other) => one == other,
    }
}

impl Caller<'_> {
    pub(super) fn with_declared_calls(&self, assumed: Vec<Call>, uses_catalog: bool) -> Calls {
        let variables = self.inputs.variables.iter();
        let env: Vec<_> = variables.clone().map(|it| (it.name.clone(), it.text.clone())).collect();
        let public: Vec<_> = variables.map(|it| (it.name.clone(), it.public.clone())).collect();
        let known_without_secrets = self.behavior.calls(&public);
        let mut calls = Calls { made: assumed, removed: Vec::new() };
        for (declared, origin) in self.behavior.calls(&env).into_iter().rev() {
            let kind = match origin {
                Origin::Annotation => SourceKind::Annotation,
                Origin::Profile { file, line } => SourceKind::Profile { file, line },
                Origin::Catalog | Origin::Assumption if uses_catalog => SourceKind::Catalog,
                Origin::Catalog | Origin::Assumption => continue,
            };
            let location = match kind {
                SourceKind::Annotation => self.annotation_location(),
                _ => self.inputs.location("image"),
            };
            let is_secret = known_without_secrets.iter().all(|(it, _)| *it != declared);
            let call =
                self.declare(&declared, CallSource { kind, location, is_secret }, &calls.made);
            calls.overlay(call, &declared);
        }
        calls.drop_unused_alternatives();
        calls
    }

    fn annotation_location(&self) -> Location {
        let template = self.resolver.template;
        let own = Str::from(format!("{ANNOTATION}.{}", self.inputs.container.name));
        let key =
            if template.meta.annotations.contains_key(&own) { own } else { ANNOTATION.into() };
        let mut location = template.location("metadata.annotations");
        location.path.0.push(Step::Key(key));
        location
    }

    fn declare(&self, declared: &DeclaredCall, source: CallSource, weaker: &[Call]) -> Call {
        let (mut call, service) = self.call_to(&declared.host, source);
        call.path = declared.path.clone();
        call.on_paths.clone_from(&declared.on_paths);
        call.only.clone_from(&declared.only);
        call.is_required = declared.need == Need::Required;
        let known = weaker.iter().find(|it| it.has_same_callee(&call) && !are_peers(it, &call));
        let hint = hinted_port(&call.host);
        let port = if declared.port.is_some() {
            declared.port
        } else if let Some(known) = known {
            call.source.is_secret |= known.is_secret();
            Some(known.port)
        } else if let Some(service) = &service {
            self.resolver.default_port(service, hint).or(hint)
        } else {
            self.ports_of_others().first().copied().filter(|_| call.callee == Callee::Loopback)
        };
        call.port = port.unwrap_or(0);
        if service.is_none() && call.callee != Callee::Loopback {
            self.classify_unmatched(&mut call);
        }
        if call.port == 0 && !matches!(call.callee, Callee::Outside { .. }) {
            call.port = hint.unwrap_or(80);
        }
        call
    }
}

impl Calls {
    /// Of the catalog's calls that differ only in their host, keeps those whose Service exists, or
    /// else the first. Editions of one image name the same Service differently.
    fn drop_unused_alternatives(&mut self) {
        let is_missing = |call: &Call| matches!(call.callee, Callee::Missing { .. });
        for at in (0..self.made.len()).rev() {
            let call = &self.made[at];
            let is_preferred = |(other_at, other): (usize, &Call)| {
                other.port == call.port
                    && other.path == call.path
                    && other.on_paths == call.on_paths
                    && other.only == call.only
                    && (other_at < at || !is_missing(other))
            };
            let mut all = self.made.iter().chain(&self.removed).enumerate();
            if call.source.kind == SourceKind::Catalog && is_missing(call) && all.any(is_preferred)
            {
                self.made.remove(at);
            }
        }
    }

    /// Puts a declared call first, in place of the weaker calls to its address.
    fn overlay(&mut self, call: Call, declared: &DeclaredCall) {
        let is_removal = declared.need == Need::NoCall;
        let is_replaced = |other: &mut Call| {
            let is_repeated = call.is_same_request(other) && other.host == call.host;
            // No annotation stops what the simulated program does.
            let is_unstoppable = is_removal && other.is_made_by_program;
            call.has_same_callee(other)
                && (declared.port.is_none() || other.port == call.port || other.port == 0)
                && (is_removal || !are_peers(&call, other) || is_repeated)
                && !is_unstoppable
        };
        let replaced: Vec<Call> = self.made.extract_if(.., is_replaced).collect();
        if !is_removal {
            self.made.insert(0, call);
        } else if call.source.kind == SourceKind::Annotation {
            self.removed.extend(replaced);
        }
    }
}
