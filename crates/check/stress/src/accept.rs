//! Accepted findings: those of the options and of annotations, and the ones that match nothing.

use super::StressTest;
use super::cause::Cause;
use super::names::Name;
use orrery_api::{Path, Value};
use orrery_finding_texts::stress as texts;
use orrery_lang::{Lang, Message};
use orrery_load::input::{Input, Item};
use orrery_load::words::{Error, push_new};
use orrery_manifest::read;
use orrery_report::{Acceptance, Options};
use orrery_scenario::user_file::ACCEPT_PREFIX;
use orrery_userland::glob::matches_text;

/// Returns `text` with the annotation that accepts a finding, given by its
/// [name](crate::Finding::name). Returns `None` if the text lacks the workload or cannot be edited.
pub fn with_acceptance(text: &str, finding: &str, reason: &str) -> Option<String> {
    let (cause, workload) = finding.split('@').next()?.split_once(':')?;
    let (namespace, rest) = workload.split_once('/')?;
    let (kind, name) = rest.split_once('/').unwrap_or(("", rest));
    let documents = read(text).0;
    let mut namesakes = Vec::new();
    for (index, document) in documents.iter().enumerate() {
        let items = 0..document.value.at("items").items().len();
        let paths = items.map(|at| format!("items[{at}]")).map(|it| Path::parse(&it));
        for path in paths.chain([Path(Vec::new())]) {
            let object = orrery_edit::value_at(&document.value, &path.0);
            let meta = object.at("metadata");
            if meta.at("name").text() == name && is_workload(object, kind) {
                namesakes.push((meta.at("namespace").text(), index, path));
            }
        }
    }
    let within = |namespace: &str| namesakes.iter().find(|(own, ..)| *own == namespace);
    let (_, index, path) = within(namespace).or_else(|| within(""))?;
    let path = path.key("metadata").key("annotations").key(format!("{ACCEPT_PREFIX}{cause}"));
    orrery_edit::set(text, *index, &path.0, &reason.into())
}

/// Returns whether an object is tested as a workload of `kind`, which is empty for any.
fn is_workload(object: &Value, kind: &str) -> bool {
    let own = match object.at("kind").text() {
        "Deployment" | "Rollout" => "deployment",
        "StatefulSet" => "statefulset",
        "DaemonSet" => "daemonset",
        _ => return false,
    };
    (kind.is_empty() || kind == own) && object.at("spec").at("replicas").as_int() != Some(0)
}

/// Returns the acceptances in the annotations of an object.
pub(crate) fn annotated(input: &Input, item: &Item) -> Vec<Acceptance> {
    let Some(place) = &item.place else { return Vec::new() };
    let annotations = input.written(place).at("metadata").at("annotations").as_map();
    let mut all = Vec::new();
    for (key, reason) in annotations.into_iter().flat_map(|it| it.iter()) {
        if let Some(cause) = key.strip_prefix(ACCEPT_PREFIX) {
            all.push(filled!(Acceptance {
                finding: format!("{cause}:{}", item.name()),
                reason: reason.text().to_owned(),
                place: input.locate(place, &format!("metadata.annotations[{key}]")),
            }));
        }
    }
    all
}

fn of_options(options: &Options) -> impl Iterator<Item = Acceptance> {
    let bare = options.accepted.iter().map(|it| filled!(Acceptance { finding: it.clone() }));
    options.acceptances.iter().cloned().chain(bare)
}

fn cause_of(acceptance: &Acceptance) -> &str {
    acceptance.finding.split(':').next().unwrap_or_default()
}

fn names_cause(acceptance: &Acceptance, cause: Cause) -> bool {
    matches_text(cause_of(acceptance), cause.name())
}

fn names_workload(acceptance: &Acceptance, name: &Name) -> bool {
    acceptance.finding.split_once(':').is_none_or(|(_, pattern)| name.matches(pattern))
}

fn unknown_cause(acceptance: &Acceptance) -> Option<Message> {
    let is_known = Cause::ALL.iter().any(|it| names_cause(acceptance, *it));
    (!is_known).then(|| texts::unknown_cause(cause_of(acceptance)))
}

/// Fails if the options accept a cause that does not exist.
pub(crate) fn check(options: &Options) -> Result<(), Error> {
    of_options(options).find_map(|it| unknown_cause(&it)).map_or(Ok(()), |it| Err(Error::new(it)))
}

/// Returns all that accepts a cause for a name.
pub(crate) fn matching(options: &Options, name: &Name, cause: Cause) -> Vec<Acceptance> {
    let all = name.acceptances.iter().cloned().chain(of_options(options));
    all.filter(|it| names_cause(it, cause) && names_workload(it, name)).collect()
}

impl StressTest {
    /// Returns all that accepts a finding, its workload's annotation first.
    pub(crate) fn acceptances(&self, workload: usize, cause: Cause) -> Vec<Acceptance> {
        matching(&self.options, &self.names[workload], cause)
    }

    pub(crate) fn is_accepted(&self, workload: usize, cause: Cause) -> bool {
        !self.acceptances(workload, cause).is_empty()
    }

    /// Returns why a finding is accepted; empty if no reason is given.
    pub(crate) fn reason(&self, workload: usize, cause: Cause) -> String {
        let mut reasons = self.acceptances(workload, cause).into_iter().map(|it| it.reason);
        reasons.find(|it| !it.is_empty()).unwrap_or_default()
    }
}

/// The acceptances of one or more tests, and those of them that matched a finding.
#[derive(Default)]
pub(crate) struct Usage {
    /// Every workload of the input, tested or not.
    workloads: Vec<Name>,
    tested: Vec<Name>,
    written: Vec<Acceptance>,
    pub used: Vec<Acceptance>,
    /// The annotations of objects that are not workloads, each with its object's label.
    misplaced: Vec<(Acceptance, String)>,
}

impl Usage {
    pub(crate) fn new(workloads: Vec<Name>) -> Self {
        Self { workloads, ..Self::default() }
    }

    /// Returns the usage in a test that stands alone.
    pub(crate) fn of(test: &StressTest) -> Self {
        let first = test.tables.first().zip(test.names.first());
        let workloads = first.map(|(table, name)| Name::all(&table.tested.input, &name.unit));
        let mut usage = Self::new(workloads.unwrap_or_default());
        usage.add(test);
        usage
    }

    /// Adds a test whose rows are complete. That of a change hides old findings, so it cannot tell
    /// that an acceptance is unused.
    pub(crate) fn add(&mut self, test: &StressTest) {
        let is_of_change = test.options.disruptions.iter().any(|it| it.is_of_change());
        let Some(first) = test.tables.first() else { return };
        if is_of_change || !test.progress().has_rows {
            return;
        }
        let input = &first.tested.input;
        self.tested.extend(test.names.iter().cloned());
        let annotations = test.names.iter().flat_map(|it| it.acceptances.clone());
        of_options(&test.options).chain(annotations).for_each(|it| push_new(&mut self.written, it));
        let findings = test.findings();
        for acceptance in findings.into_iter().flat_map(|(at, cause)| test.acceptances(at, cause)) {
            push_new(&mut self.used, acceptance);
        }
        self.add_misplaced(input);
    }

    /// Leaves out an annotation that a workload has too, as with `commonAnnotations`.
    fn add_misplaced(&mut self, input: &Input) {
        let (workloads, others): (Vec<&Item>, Vec<&Item>) =
            input.items.iter().partition(|it| it.is_workload());
        let placed: Vec<_> = workloads.iter().flat_map(|it| annotated(input, it)).collect();
        for item in others {
            for acceptance in annotated(input, item) {
                if placed.iter().all(|it| cause_of(it) != cause_of(&acceptance)) {
                    push_new(&mut self.misplaced, (acceptance, item.label()));
                }
            }
        }
    }

    /// Returns a sentence for each acceptance that matched nothing.
    pub(crate) fn unused(&self, lang: Lang) -> Vec<String> {
        let sentence = |acceptance: &Acceptance, message: Message| match &*acceptance.place {
            "" => message.text(lang),
            place => format!("{place}: {}", message.text(lang)),
        };
        let misplaced = self.misplaced.iter().map(|(it, object)| {
            let key = format!("{ACCEPT_PREFIX}{}", cause_of(it));
            sentence(it, texts::accept::misplaced(&key, object))
        });
        let unused = self.written.iter().filter(|it| !self.used.contains(it));
        unused.filter_map(|it| Some(sentence(it, self.why_unused(it)?))).chain(misplaced).collect()
    }

    /// Returns `None` if a workload that was not tested may need the acceptance.
    fn why_unused(&self, acceptance: &Acceptance) -> Option<Message> {
        let count = |all: &[Name]| all.iter().filter(|it| names_workload(acceptance, it)).count();
        unknown_cause(acceptance).or_else(|| match count(&self.workloads) {
            0 => Some(texts::accept::no_workload(&acceptance.finding)),
            named if named > count(&self.tested) => None,
            _ => Some(texts::accept::no_finding(&acceptance.finding)),
        })
    }
}
