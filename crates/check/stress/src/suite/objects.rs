//! The findings that need no run: an object that the API server refuses, and what the rules find in
//! a unit without workloads. A refused object is left out, so that the rest of its unit is tested.

use std::collections::BTreeSet;
use std::time::Duration;

use super::{Suite, Unit};
use crate::accept;
use crate::admission::{self, Ground, Refusal};
use crate::cause::Cause;
use crate::change::{Versions, diff};
use crate::names::Name;
use orrery_api::{TypedCause, Value};
use orrery_cluster::Config;
use orrery_finding_texts::stress::{self as texts, at_rest, since};
use orrery_lang::{Lang, Message, Texts};
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Line, fingerprint, identity_error, variables};
use orrery_load::words::{Error, Words, both, push_new};
use orrery_manifest::{read, to_yaml};
use orrery_report::{Finding, Options, Severity, Source, Tool};

/// The time until the API server of a bare cluster answers.
const BOOT: Duration = Duration::from_secs(5);

pub(super) struct ObjectFinding {
    pub name: Name,
    pub cause: Cause,
    severity: Severity,
    is_broken: bool,
    line: Line,
    title: Texts,
    explanation: Option<Message>,
    evidence: Words,
}

impl ObjectFinding {
    pub(super) fn worded(&self, options: &Options, lang: Lang) -> Finding {
        let acceptances = accept::matching(options, &self.name, self.cause);
        filled!(Finding {
            name: format!("{}:{}", self.cause.name(), self.name.stable),
            cause: self.cause.name().to_owned(),
            severity: self.severity,
            is_broken: self.is_broken,
            file: self.line.file.clone(),
            line: self.line.number,
            is_rendered: self.line.is_rendered,
            title: self.title[lang].to_owned(),
            explanation: self.explanation.as_ref().map(|it| it.text(lang)).unwrap_or_default(),
            evidence: self.evidence[lang].clone(),
            is_accepted: !acceptances.is_empty(),
            reason: acceptances.first().map(|it| it.reason.clone()).unwrap_or_default(),
        })
    }
}

fn unidentified(source: &Source, options: &Options) -> Vec<Refusal> {
    let (documents, None) = read(&source.text) else { return Vec::new() };
    let objects =
        documents.into_iter().filter(|it| !it.is_profile() && it.value.at("items").is_null());
    let refusal = |document: orrery_manifest::Document| {
        let number = document.spot.key_span(&[]).from.line;
        let mut object = document.value;
        if options.surroundings.fills_variables {
            variables::fill(&mut object);
        }
        let output = identity_error(&object)?.0;
        let place = if source.is_rendered {
            source.name.clone()
        } else {
            format!("{}:{number}", source.name)
        };
        let error = orrery_load::input::paste_error(source)
            .unwrap_or(Error::from(output.clone()).at(&place));
        let line = Line { is_rendered: source.is_rendered, ..Line::written(&source.name, number) };
        // A template's variable such as `{{ name }}` is a map in YAML.
        let is_template = object.at("metadata").at("name").as_map().is_some();
        let is_object = ["apiVersion", "kind"].iter().any(|it| !object.at(it).is_null());
        let ground =
            if is_object && !is_template { Ground::Unidentified } else { Ground::Doubtful };
        Some(Refusal { status: None, object, line, ground, output, error, unfilled: None })
    };
    objects.filter_map(refusal).collect()
}

/// Returns the objects of one version that are refused.
fn refusals(sources: &[Source], mut options: Options) -> Vec<Refusal> {
    let mut all: Vec<Refusal> = sources.iter().flat_map(|it| unidentified(it, &options)).collect();
    options.surroundings.refused.extend(all.iter().map(|it| fingerprint(&it.object)));
    if let Ok(input) = Input::load(sources.to_vec(), &options) {
        let mut driver = Driver::new(Config::bare(1, 0));
        driver.wait(BOOT);
        all.extend(admission::refusals(&input, &mut driver));
    }
    // A patch that Orrery does not follow may complete an object.
    for refusal in
        all.iter_mut().filter(|it| options.surroundings.has_unknown_edits && it.is_of_empty_value())
    {
        refusal.ground = Ground::Doubtful;
    }
    if let Some(recipe) = sources.iter().flat_map(|it| &it.recipe).find(|it| it.is_release_assumed)
    {
        let is_too_long = |it: &&mut Refusal| {
            ["must be no more than", &recipe.release]
                .iter()
                .all(|part| it.output[Lang::En].contains(part))
        };
        all.iter_mut()
            .filter(is_too_long)
            .for_each(|it| it.doubt(texts::assumed_release(&recipe.release)));
    }
    all
}

impl Refusal {
    /// Makes a unit do without the object, or without its unknown fields.
    fn work_around(&self, unit: &mut Unit) {
        if self.ground == Ground::UnknownField {
            unit.surroundings.ignores_unknown_fields = true;
        } else {
            unit.surroundings.refused.push(fingerprint(&self.object));
        }
    }

    /// Blames what Orrery has assumed, with a sentence on how to correct that.
    fn doubt(&mut self, hint: Message) {
        self.ground = Ground::Doubtful;
        self.error = Error::lines([&self.error.0, &both(hint)].into_iter());
    }

    /// Returns whether a field is empty, as it is if only a pipeline gives a chart its value.
    fn is_of_empty_value(&self) -> bool {
        let is_empty = |cause: &orrery_api::Cause| {
            let value = crate::admission::refused_value(&self.object, cause);
            cause.reason == "FieldValueRequired" || value.is_null() || value.as_str() == Some("")
        };
        let mut causes = self.status.iter().flat_map(|it| it.causes.iter());
        self.ground == Ground::Invalid && causes.any(is_empty)
    }

    /// Returns the unknown fields, without the indexes that an edit can shift.
    fn unknown_fields(&self) -> BTreeSet<String> {
        let Some(TypedCause::UnknownFields(paths)) = self.status.as_ref().and_then(|it| it.cause())
        else {
            return BTreeSet::new();
        };
        paths.iter().map(|it| it.to_string().replace(char::is_numeric, "")).collect()
    }

    /// Returns whether an old version was refused for the same, and was deployed nonetheless.
    fn repeats(&self, old: &Self) -> bool {
        match self.ground {
            _ if self.ground != old.ground => false,
            Ground::UnknownField => self.unknown_fields().is_subset(&old.unknown_fields()),
            _ => {
                self.object == old.object
                    || self.output == old.output && diff::id(&self.object) == diff::id(&old.object)
            }
        }
    }
}

impl Suite {
    /// Returns what is refused of each version of a unit, the oldest first. The unit's variables
    /// are filled in, if fewer objects are refused that way.
    fn refusals_of<const N: usize>(
        &self,
        unit: &mut Unit,
        versions: [&[Source]; N],
    ) -> [Vec<Refusal>; N] {
        let mut options = unit.options(&self.options);
        let as_written = versions.map(|it| refusals(it, options.clone()));
        let has_variables = |all: &Vec<Refusal>| all.iter().any(|it| it.unfilled.is_some());
        // A first variable may be a mistake, since the pipeline has never had to fill one in.
        let is_usual = has_variables(&as_written[0]) || unit.surroundings.has_substitutions;
        if !is_usual || !as_written.iter().any(has_variables) {
            return as_written;
        }
        options.surroundings.fills_variables = true;
        let mut filled = versions.map(|it| refusals(it, options.clone()));
        if filled.iter().flatten().count() >= as_written.iter().flatten().count() {
            return as_written;
        }
        // A name does not do for a number or a quantity.
        for refusal in filled.iter_mut().flatten() {
            let mut earlier = as_written.iter().flatten().filter(|it| it.unfilled.is_some());
            let is_same = |it: &&Refusal| {
                let mut object = it.object.clone();
                variables::fill(&mut object);
                object == refusal.object
            };
            if let Some(earlier) = earlier.find(is_same) {
                refusal.ground = Ground::Doubtful;
                refusal.unfilled.clone_from(&earlier.unfilled);
            }
        }
        unit.surroundings.fills_variables = true;
        filled
    }

    /// Reports what is refused of a unit that has no old version.
    pub(super) fn admit(&mut self, unit: &mut Unit) {
        let is_chart =
            unit.sources.iter().flat_map(|it| &it.recipe).any(|it| it.tool == Tool::Helm);
        let [all] = self.refusals_of(unit, [&unit.sources.clone()]);
        for mut refusal in all {
            if is_chart && refusal.is_of_empty_value() {
                refusal.doubt(texts::MAY_LACK_VALUE.into());
            }
            refusal.work_around(unit);
            if refusal.ground != Ground::UnknownField {
                unit.refused.push(Source::new(&refusal.line.file, to_yaml(&refusal.object)));
            }
            self.report_refusal(unit, refusal);
        }
    }

    /// Reports what is newly refused of a unit. Returns whether the rest of its change can be
    /// tested.
    pub(super) fn admit_change(&mut self, unit: &mut Unit, old: &[Source]) -> bool {
        let [before, after] = self.refusals_of(unit, [old, &unit.sources.clone()]);
        before.iter().for_each(|it| it.work_around(unit));
        let mut is_testable = true;
        for refusal in after {
            refusal.work_around(unit);
            let is_tolerated = refusal.ground == Ground::UnknownField;
            let is_old = before.iter().any(|it| refusal.repeats(it));
            if is_old && (is_tolerated || before.iter().any(|it| it.object == refusal.object)) {
                push_new(&mut self.skipped, refusal.unfilled.unwrap_or(refusal.error).0);
            } else if is_old {
                self.report_refusal(unit, Refusal { ground: Ground::Doubtful, ..refusal });
            } else {
                // To leave the object out would look like its removal.
                is_testable &= is_tolerated;
                self.report_refusal(unit, refusal);
            }
        }
        if !is_testable {
            self.not_tested.push(both(since::after_refusal(&unit.name)));
        }
        is_testable
    }

    fn name_of(&self, object: &Value, unit: &Unit) -> Name {
        Name::of_object(
            object,
            unit.namespace.as_ref().unwrap_or(&self.options.namespace),
            &unit.name,
        )
    }

    fn report_refusal(&mut self, unit: &Unit, refusal: Refusal) {
        let name = self.name_of(&refusal.object, unit);
        self.object_names.push(name.clone());
        if name.is_excluded(&self.options) {
            return push_new(&mut self.skipped, both(texts::excluded(&name.shown)));
        }
        // Without an old version, the cluster may be an older one, and the tool a lenient one.
        let is_new = self.tally.is_some();
        let label = format!("{} {}", diff::id(&refusal.object)[1], name.bare);
        let explanation = match refusal.ground {
            Ground::Invalid => at_rest::object_refused(&label),
            Ground::Unidentified if is_new => at_rest::object_refused(&label),
            Ground::UnknownField => at_rest::unknown_field(&label),
            _ => {
                return push_new(&mut self.not_tested, refusal.unfilled.unwrap_or(refusal.error).0);
            }
        };
        self.objects.push(ObjectFinding {
            name,
            cause: Cause::ApplyRefused,
            severity: Severity::Error,
            is_broken: is_new || refusal.ground == Ground::Invalid,
            line: refusal.line,
            title: at_rest::OBJECT_REFUSED,
            explanation: Some(explanation),
            evidence: refusal.output,
        });
    }

    /// Reports the new findings of the rules for which a unit has no workload.
    pub(super) fn report_rules(&mut self, unit: &Unit, Versions { old, new }: &Versions) {
        for finding in new.findings.iter().filter(|it| new.reporter(it).is_none()) {
            let name = self.name_of(new.written(&finding.place), unit);
            self.object_names.push(name.clone());
            if name.is_excluded(&self.options)
                || old.findings.iter().any(|it| it.evidence == finding.evidence)
            {
                continue;
            }
            let cause = Cause::of_rule(finding.found.rule);
            let severity = finding.found.severity;
            self.objects.push(ObjectFinding {
                name,
                cause,
                severity,
                is_broken: severity == Severity::Error,
                line: new.written_at_path(&finding.place, &finding.found.at.field.0),
                title: cause.title(),
                explanation: None,
                evidence: finding.evidence.clone(),
            });
        }
    }
}
