//! Everything that the cluster lacks for the application, as one list with one remedy.
//!
//! Invariant: the list is read from specs, not from symptoms, so it is whole before anything fails.

use orrery_api::{Object, Resource, Value};
use orrery_app::template_path;
use orrery_finding_texts::application as texts;
use orrery_terminal::results::{Cause, Failure};

use super::applied::{self, Refusal};
use super::placeholders::Placeholders;
use super::{
    Context, Diagnosis, FileEdit, Remedy, State, callees, creation, missing_images, needs,
    node_labels, rules, zones,
};

/// Maximum number of things that one click adds.
const NEEDS_MAX: usize = 40;
/// Maximum number of needs that are named as possible typos.
const TYPOS_MAX: usize = 3;

/// One thing that the cluster lacks.
#[derive(Default)]
pub(crate) struct Need {
    pub label: String,
    /// The kind and the name of each object for which an add-on is needed.
    pub users: Vec<(String, String)>,
    /// The command line that adds it.
    pub line: String,
    /// The manifests of the example library that the line reads.
    pub examples: &'static [&'static str],
    /// Whether it is an object that a manifest names, perhaps with a typo.
    pub is_reference: bool,
    /// Whether the line changes one of the user's objects, which must exist by then.
    pub follows_apply: bool,
    /// Further lines, which make the user's objects use it.
    pub patches: Vec<String>,
    /// The changes that the user's files get too.
    pub edits: Vec<FileEdit>,
    /// The faults that its absence causes. The first describes it.
    pub faults: Vec<Diagnosis>,
}

impl Need {
    pub(crate) fn new(label: String, line: String, faults: Vec<Diagnosis>) -> Self {
        Self { label, line, faults, ..Self::default() }
    }

    /// Returns its line in a list.
    pub(crate) fn text(&self, ctx: Context<'_>) -> String {
        let addon = &self.label;
        ctx.format(match &self.users[..] {
            [] => return self.label.clone(),
            [(kind, name)] => texts::addon_for(addon, kind, name),
            [(kind, name), (other_kind, other), rest @ ..] => {
                let more = if rest.is_empty() { "" } else { texts::AND_OTHERS[ctx.lang] };
                texts::addon_for_several(addon, kind, name, other_kind, other, more)
            }
        })
    }
}

#[derive(Default)]
pub(crate) struct Lacks {
    needs: Vec<Need>,
    /// The reason for the first command that was refused for lack of something.
    refusal: Option<Diagnosis>,
    /// The lines that repeat such commands.
    repeats: Vec<String>,
}

impl Lacks {
    /// Finds what the user's objects and refused documents lack, and removes the errors that this
    /// explains from the refusals.
    pub(crate) fn find(ctx: Context<'_>, live: &[&Object], refusals: &mut [Refusal]) -> Self {
        let mut defined: Vec<Value> = refusals.iter().flat_map(|it| it.absent.clone()).collect();
        let mut documents = defined.clone();
        documents.extend(live.iter().map(|it| it.to_value()));
        // A free volume was probably meant for a claim, whose mismatch a placeholder would hide.
        let is_free = |it: &Value| it.at("spec").at("claimRef").is_null();
        let volumes = ctx.list(Resource::PERSISTENTVOLUMES, "").take(NEEDS_MAX);
        defined.extend(volumes.map(Object::to_value).find(is_free));

        let mut missing = Placeholders::new(ctx, &defined);
        refusals.iter().for_each(|it| it.add_missing(&mut missing));
        applied::add_needs(ctx, &documents, &mut missing);
        for document in &documents {
            if let Some(namespace) = applied::namespace(ctx, document) {
                missing.add_claims_of(document, namespace);
            }
        }
        let mut all: Vec<Need> = missing.needs().collect();
        all.extend(zones::need(ctx, &documents, live));
        // In a cloud, the autoscaler may add a node with the labels.
        if ctx.cluster.cloud().is_none() {
            all.extend(node_labels::needs(ctx, &documents));
        }
        if needs::can_install(ctx) {
            all.extend(documents.iter().flat_map(|it| needs::of(ctx, it, &defined)));
            all.extend(documents.iter().flat_map(|it| missing_images::needs(ctx, it)));
            // A refused document may be the Service that is called.
            if !defined.iter().any(|it| it.at("kind").text() == "Service") {
                all.extend(live.iter().flat_map(|it| callees::needs(ctx, it)));
            }
        }
        let mut lacks = Self::default();
        all.into_iter().for_each(|need| lacks.add(need));
        refusals.iter_mut().for_each(|it| lacks.explain(it, &missing));
        lacks
    }

    fn add(&mut self, need: Need) {
        if let Some(known) = self.needs.iter_mut().find(|it| it.line == need.line) {
            need.users.into_iter().for_each(|it| super::push_new(&mut known.users, it));
            known.faults.extend(need.faults);
            known.patches.extend(need.patches);
            known.edits.extend(need.edits);
        } else if self.needs.len() < NEEDS_MAX {
            self.needs.push(need);
        }
    }

    fn explain(&mut self, refusal: &mut Refusal, missing: &Placeholders<'_>) {
        let gateway_api = self.needs.iter().find(|it| it.examples == ["gateway-api"]);
        let reason = |error: &Failure| match &error.cause {
            Cause::UnknownKind { api_version, .. } => {
                let is_of_api = api_version.starts_with(needs::GATEWAY_GROUP);
                gateway_api.filter(|_| is_of_api)?.faults.first().cloned()
            }
            _ => missing.refusal(error),
        };
        if let Some(found) = refusal.errors.iter().find_map(reason) {
            refusal.errors.retain(|error| reason(error).is_none());
            self.refusal.get_or_insert(found);
            self.repeats.insert(0, refusal.line.clone());
        }
    }

    /// Returns whether the list has the cause of a fault.
    pub(crate) fn covers(&self, fault: &Diagnosis) -> bool {
        self.needs.iter().flat_map(|it| &it.faults).any(|it| it.cause == fault.cause)
    }

    /// Returns the list as one fault, unless it is empty.
    pub(crate) fn diagnosis(&self, ctx: Context<'_>, live: &[&Object]) -> Option<Diagnosis> {
        let faults = self.needs.iter().filter_map(|it| it.faults.first());
        let worst = faults.min_by_key(|it| it.state != State::Failed)?;
        let mut found = self.refusal.as_ref().unwrap_or(worst).clone();
        if self.refusal.is_none() && self.needs.len() > 1 {
            found.cause = ctx.format(texts::lacks(self.needs.len()));
            found.effect.clear();
            found.lack = None;
        }
        let fix =
            if self.repeats.is_empty() { texts::PROVIDES } else { texts::PROVIDES_AND_REPEATS };
        found.placeholders = self.needs.iter().map(|it| it.text(ctx)).collect();
        let retries: Vec<String> =
            live.iter().filter_map(|it| creation::retry_command(ctx, it)).collect();
        let remedy = remedy(&self.needs, &self.repeats, &retries);
        // To correct a name comes before the placeholder that would hide its slip.
        let earlier = std::mem::take(&mut found.remedies);
        let mut found = found.fix("");
        self.add_typos(ctx, live, &mut found);
        let fix = if found.remedies.is_empty() { fix } else { texts::OTHERWISE_PROVIDES };
        found.fix += &ctx.format(fix);
        found.remedies.extend(earlier);
        Some(found.remedy(ctx.offer(texts::PROVIDE, remedy)))
    }

    /// Names the needs that may be typos, which a placeholder would hide, and offers their fixes.
    fn add_typos(&self, ctx: Context<'_>, live: &[&Object], list: &mut Diagnosis) {
        if self.needs.iter().all(|it| !it.is_reference) {
            return;
        }
        for found in rules::near_misses(ctx, live).into_iter().take(TYPOS_MAX) {
            let meant = found.detail.map(|it| ctx.format(it)).unwrap_or_default();
            if found.lack == list.lack {
                list.fix += &format!("{meant} ");
            } else if self.needs.iter().flat_map(|it| &it.faults).any(|it| it.lack == found.lack) {
                list.fix += &format!("{}. {meant} ", ctx.format(found.headline));
            } else {
                continue;
            }
            let fixes = live.get(found.at.object).zip(found.fixes.into_iter().next());
            list.remedies.extend(fixes.map(|(object, fix)| rules::remedy(ctx, object, fix)));
        }
    }
}

/// Returns the remedy that adds the needs, ends back-offs and repeats the refused commands.
pub(crate) fn remedy(needs: &[Need], repeats: &[String], retries: &[String]) -> Remedy {
    let lines_of = |follows_apply: bool| {
        needs.iter().filter(move |it| it.follows_apply == follows_apply).map(|it| &it.line)
    };
    let patches = needs.iter().flat_map(|it| &it.patches);
    let mut lines: Vec<&str> = Vec::new();
    for line in lines_of(false).chain(retries).chain(repeats).chain(lines_of(true)).chain(patches) {
        super::push_new(&mut lines, line.as_str());
    }
    let examples = needs.iter().flat_map(|it| it.examples).copied().collect();
    let edits = needs.iter().flat_map(|it| &it.edits).cloned().collect();
    Remedy::Install { examples, line: lines.join(" && "), edits }
}

/// Returns whether a document has this kind and this name.
pub(crate) fn defines(document: &Value, kind: &str, name: &str) -> bool {
    document.at("kind").text() == kind && document.at("metadata").at("name").text() == name
}

/// Returns the spec of a document's pods; null if it has none.
pub(crate) fn pod_spec(document: &Value) -> &Value {
    document.at_path(template_path(document.at("kind").text())).at("spec")
}
