//! Checks the editor's file against the cluster, and again when the answer may have changed.
//!
//! Invariant: the verdict is `Accepted` only if a rehearsal of the whole file, read as kubectl
//! reads it, was refused nowhere.

use std::sync::Arc;

use super::dry_run::{DryRun, Target};
use super::server::{LiveServer, ready_apiserver};
use super::{DIAGNOSTICS_MAX, check_lesson, diagnostic, error, profile_finding};
use crate::context::{Context, UPDATE_CYCLE};
use crate::work::Work;
use orrery_api::{Resource, Step, TypedCause, Value};
use orrery_apiserver::rehearsal::admission_version;
use orrery_cluster::Session;
use orrery_i18n::{Texts, editor as texts, shorten};
use orrery_images::profile::Profiles;
use orrery_kubectl::config::KubeConfig;
use orrery_manifest::{Span, read_lossy};
use orrery_protocol::host::Change;
use orrery_repair::{Checker, Finding, FixedText, Offline, Server};
use orrery_report::Severity;
use orrery_scenario::{diagnose_profile, user_file};
use orrery_sim::{SharedSort, VecSet};
use orrery_view::editor::{FileView, is_on_machine};
use orrery_view::review::{Review, Verdict, fingerprint};

/// While time passes, a file waits one more frame between its checks for this many bytes.
const BYTES_PER_FRAME: usize = 256;

/// Maximum length of a refusal that a sentence quotes.
const REASON_MAX: usize = 300;

/// The last check, and what it depended on.
#[derive(Default)]
pub(crate) struct Reviewer {
    checker: Checker,
    dry_run: DryRun,
    /// The conditions under which `dry_run` holds.
    conditions: Option<Conditions>,
    targets: Vec<Target>,
    /// The resources whose other objects matter to the file.
    read: VecSet<Resource>,
    /// The last result of `live_versions`.
    versions: Vec<Option<u64>>,
    /// The first frame at which a running simulation causes another check.
    next_frame: u64,
    pub(super) findings: Vec<Finding>,
    shown: Option<Arc<Review>>,
}

/// What the verdict on any file depends on.
#[derive(PartialEq)]
struct Conditions {
    is_booting: bool,
    /// Whether Details lists remedies, which it does not during a lesson.
    has_remedies: bool,
    hides_causes: bool,
    branch: usize,
    commands: usize,
    kubeconfig: Option<Arc<KubeConfig>>,
    /// `None` if no apiserver is ready.
    admission: Option<u64>,
}

impl Reviewer {
    /// Emits the review of the file that the editor shows.
    pub(crate) fn check(&mut self, cx: Context<'_>, file: &FileView, out: &mut Vec<Change>) {
        self.shown = None;
        self.review(cx, file, out);
    }

    /// Checks the file again if the cluster has changed in a way that matters to it.
    pub(crate) fn recheck(&mut self, cx: Context<'_>, file: &FileView, out: &mut Vec<Change>) {
        let is_due = cx.is_urgent() || cx.frame >= self.next_frame;
        if !is_due || cx.work == Work::Boot && self.shown.is_some() {
            return;
        }
        if self.conditions != Some(Self::conditions(cx))
            || self.versions != self.live_versions(cx.session)
        {
            self.review(cx, file, out);
        } else {
            self.next_frame = cx.frame + UPDATE_CYCLE;
        }
    }

    fn conditions(cx: Context<'_>) -> Conditions {
        let cluster = cx.session.cluster();
        Conditions {
            is_booting: cx.work == Work::Boot,
            has_remedies: !cx.has_player,
            hides_causes: cx.hides_causes,
            branch: cx.session.active(),
            commands: cx.session.done().len(),
            kubeconfig: cluster.terminal().kubeconfig().cloned(),
            admission: ready_apiserver(cluster).map(admission_version),
        }
    }

    fn review(&mut self, cx: Context<'_>, file: &FileView, out: &mut Vec<Change>) {
        let conditions = Some(Self::conditions(cx));
        if self.conditions != conditions {
            self.conditions = conditions;
            self.dry_run = DryRun::default();
        }
        self.findings.clear();
        self.targets.clear();
        self.read = VecSet::default();
        let lesson = check_lesson(&file.name, &file.text);
        // On a machine, only static pod manifests are checked.
        let is_manifest = !is_on_machine(&file.name) || file.name.contains("/manifests/");
        let is_manifest = is_manifest && !is_other_format(file);
        let verdict = match lesson {
            None if is_manifest => self.examine(cx.session, file),
            _ => Verdict::NotApplicable,
        };
        let findings = self.findings.iter().take(DIAGNOSTICS_MAX);
        let review = Arc::new(Review {
            file: file.name.clone(),
            fingerprint: fingerprint(&file.text),
            verdict,
            objects: if self.findings.is_empty() { Vec::new() } else { objects(&file.text) },
            diagnostics: lesson.unwrap_or_else(|| findings.map(diagnostic).collect()),
        });
        self.versions = self.live_versions(cx.session);
        self.next_frame = cx.frame + UPDATE_CYCLE + (file.text.len() / BYTES_PER_FRAME) as u64;
        if self.shown.as_ref() != Some(&review) {
            self.shown = Some(review.clone());
            out.push(Change::Diagnostics(review.file.clone(), review.diagnostics.clone()));
            out.push(Change::Review(review));
        }
    }

    /// Returns the versions of the live objects that only this file depends on.
    fn live_versions(&self, session: &Session) -> Vec<Option<u64>> {
        let Some(server) = ready_apiserver(session.cluster()) else { return Vec::new() };
        let others = self.read.iter().map(|it| Some(server.collection(*it)?.version()));
        let targets = self.targets.iter().map(|it| it.version(server));
        targets.chain(others).collect()
    }

    fn is_booting(&self) -> bool {
        self.conditions.as_ref().is_some_and(|it| it.is_booting)
    }

    /// Sets the findings of a manifest, and returns its verdict.
    fn examine(&mut self, session: &Session, file: &FileView) -> Verdict {
        let mut profiles = session.cluster().profiles().clone();
        self.findings = check_profile(file, &mut profiles);
        let is_booting = self.is_booting();
        let live = LiveServer::of(session.cluster(), &file.name, &profiles, &mut self.dry_run);
        let mut live = live.filter(|_| !is_booting && !is_on_machine(&file.name));
        self.findings
            .extend(self.checker.check(&file.text, or_offline(live.as_mut(), &mut Offline)));
        let has_remedies = self.conditions.as_ref().is_some_and(|it| it.has_remedies);
        for finding in self.findings.iter_mut().filter(|it| it.fixes.is_empty()) {
            explain(finding, has_remedies);
        }
        let is_edit = file.name.contains("kubectl-edit-");
        if is_edit {
            // The server's fields belong in this file, and kubectl sends only what was edited.
            let is_stale = |it: &Finding| it.at.refusal.as_ref().is_some_and(|it| it.is_conflict());
            self.findings.retain(|it| is_error(it) && !is_stale(it));
            // Fix all would also apply the fixes of the findings that were just removed.
            for fix in self.findings.iter_mut().flat_map(|it| &mut it.fixes) {
                fix.is_certain = false;
            }
        }
        if self.conditions.as_ref().is_some_and(|it| it.hides_causes) {
            hide_causes(&mut self.findings);
        }
        let verdict = match &mut live {
            _ if self.findings.iter().any(is_error) => Verdict::Refused,
            _ if is_edit || is_on_machine(&file.name) => Verdict::NotApplicable,
            Some(live) => confirm(&file.text, live, &mut self.findings),
            None if is_booting => Verdict::Pending,
            None => Verdict::NoServer,
        };
        self.findings.shared_sort_by_key(|it| (!is_error(it), it.at.span.from));
        self.read = live.map(|it| it.read.into_inner()).unwrap_or_default();
        self.targets = self.dry_run.targets();
        verdict
    }

    /// Applies all certain fixes to a file.
    pub(super) fn fix_all(&mut self, session: &Session, file: &FileView) -> FixedText {
        let mut profiles = session.cluster().profiles().clone();
        check_profile(file, &mut profiles);
        let mut dry_run = DryRun::default();
        let live = LiveServer::of(session.cluster(), &file.name, &profiles, &mut dry_run);
        let mut live = live.filter(|_| !self.is_booting() && !is_on_machine(&file.name));
        self.checker.fix_all(&file.text, or_offline(live.as_mut(), &mut Offline))
    }
}

/// Returns whether a file's name says that it is no manifest, and its text does not say otherwise.
fn is_other_format(file: &FileView) -> bool {
    /// Markdown is checked because a fix extracts its manifests.
    const CHECKED: [&str; 4] = ["yaml", "yml", "json", "md"];
    let extension = file.name.rsplit_once('.').map(|it| it.1.to_ascii_lowercase());
    extension.is_some_and(|it| !CHECKED.contains(&it.as_str()))
        && objects(&file.text).iter().all(|(_, kind, _)| kind.is_empty())
}

fn or_offline<'a>(
    live: Option<&'a mut LiveServer<'_>>,
    offline: &'a mut Offline,
) -> &'a mut dyn Server {
    match live {
        Some(live) => live,
        None => offline,
    }
}

/// Returns the first line, the kind and the name of each object in a text.
fn objects(text: &str) -> Vec<(u32, smol_str::SmolStr, smol_str::SmolStr)> {
    let object = |it: &orrery_manifest::Document| {
        let name = it.value.at("metadata").at("name").text();
        (it.spot.key_span(&[]).from.line, it.value.at("kind").text().into(), name.into())
    };
    read_lossy(text).0.iter().map(object).collect()
}

fn is_error(finding: &Finding) -> bool {
    finding.severity == Severity::Error
}

/// Removes the fixes, and the warnings that kubectl would not print.
fn hide_causes(findings: &mut Vec<Finding>) {
    findings.retain(|it| !it.is_of_rule());
    findings.retain(|it| it.severity != Severity::Warning || !it.at.original.is_empty());
    for finding in findings {
        finding.fixes.clear();
    }
}

/// Checks a file's image profile and `orrery.sim/` annotations, and adds the profile to `profiles`.
fn check_profile(file: &FileView, profiles: &mut Profiles) -> Vec<Finding> {
    let Some(parts) = user_file::split(&file.text) else {
        return user_file::diagnose_annotations(&file.text).iter().map(profile_finding).collect();
    };
    let mut found = diagnose_profile(&parts.profile);
    if found.iter().all(|it| it.severity != orrery_manifest::Severity::Error) {
        found.extend(user_file::load(profiles, &file.name, &parts.profile));
    }
    found.extend(user_file::diagnose_annotations(&parts.manifests.unwrap_or_default()));
    found.iter().map(profile_finding).collect()
}

/// Rehearses a text in which the checker found no error, and adds a finding for any refusal.
fn confirm(text: &str, server: &mut LiveServer<'_>, findings: &mut Vec<Finding>) -> Verdict {
    let (mut documents, syntax_error) = read_lossy(text);
    let has_profile = documents.iter().any(|it| it.is_profile());
    documents.retain(|it| !it.is_profile());
    let objects: Vec<Value> = documents.iter().map(|it| it.value.clone()).collect();
    for (document, verdict) in documents.iter().zip(server.dry_run(&objects)) {
        let span = document.spot.key_span(&[Step::Key("kind".into())]);
        findings.extend(verdict.err().map(|status| refusal(span, &status.message)));
    }
    findings.extend(syntax_error.map(|it| refusal(it.at, &it.problem)));
    let dry_run = &server.dry_run;
    if findings.iter().any(is_error) {
        Verdict::Refused
    } else if dry_run.is_empty() && !has_profile {
        Verdict::NoObjects
    } else if dry_run.is_cut {
        Verdict::TooLarge
    } else if dry_run.is_uncertain() {
        Verdict::Uncertain
    } else {
        Verdict::Accepted
    }
}

fn refusal(span: Span, reason: &str) -> Finding {
    error(span, &texts::refused(&shorten(reason, REASON_MAX)))
}

/// Explains a refusal whose remedy lies in the cluster, and not in the text.
fn explain(finding: &mut Finding, has_remedies: bool) {
    let sentence: Texts = match finding.at.refusal.as_ref().and_then(|it| it.cause()) {
        Some(TypedCause::UnknownKind) => texts::NEEDS_SECOND_APPLY,
        Some(TypedCause::QuotaExceeded(_)) => texts::EXCEEDS_QUOTA,
        Some(TypedCause::QuotaNeedsResources(_)) => texts::QUOTA_NEEDS_RESOURCES,
        Some(TypedCause::PodSecurity(_)) => texts::VIOLATES_POD_SECURITY,
        Some(TypedCause::NotPermitted) => texts::NOT_PERMITTED,
        Some(TypedCause::Missing(orrery_api::Resource::NAMESPACES, _)) if has_remedies => {
            finding.detail = Some(texts::CREATE_IN_DETAILS.into());
            return;
        }
        _ => return,
    };
    finding.headline = sentence.into();
}
