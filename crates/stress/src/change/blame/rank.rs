//! Ranks the differences of two versions by how well each explains a finding.

use crate::cause::Cause;
use crate::change::diff::{Diff, FieldDiff, ObjectDiff, id};
use crate::change::live_fields::last_applied;
use crate::change::references::{self, keys};
use crate::tested::TestedWorkload;
use orrery_api::{Path, Value};
use orrery_edit::value_at;
use orrery_load::input::{Input, Item};

/// What is known of a finding.
pub(super) struct Clues<'a> {
    pub cause: Cause,
    /// The workload in the old version.
    pub tested: &'a TestedWorkload,
    /// The workload in the new version.
    pub successor: Option<&'a Item>,
    /// The objects that run with it, in either version.
    pub members: Vec<&'a Item>,
    /// What the cluster reported.
    pub evidence: &'a str,
}

/// What can keep a new pod from working, the likeliest first.
const POD_FAULTS: &[&str] = &[
    "Missing",
    "Probe",
    "ConfigMap.data",
    "Secret.data",
    "Secret.stringData",
    ".command",
    ".args",
    ".volume",
    ".env",
    ".nodeSelector",
    ".affinity",
    ".resources",
    ".securityContext",
    "ResourceQuota",
    "LimitRange",
    "trategy",
    ".ports",
    ".image",
    ".template.spec",
    ".replicas",
];

/// Returns parts of the names of the differences that can lead to a cause, the likeliest first. A
/// name is `Kind.key.key`, `+Kind` or `-Kind`, with `Missing` if a removed object is still named.
fn patterns(cause: Cause) -> &'static [&'static str] {
    match cause {
        Cause::PortMoved | Cause::NeverServes => {
            &[".targetPort", "Service.spec.ports", ".containers.ports"]
        }
        Cause::SelectorChanged | Cause::SelectsNoPod | Cause::SelectsOtherPods => {
            &["Service.spec.selector", ".template.metadata.labels"]
        }
        Cause::WorkloadReplaced => &["-Deployment", "-StatefulSet", "-DaemonSet", "-Namespace"],
        Cause::AddressRemoved | Cause::BrokenRoute | Cause::WrongAddress => &[
            "-Service ",
            "Service.spec.ports",
            "Service.spec.type",
            ".backend",
            "-Ingress",
            "Ingress.spec",
            "Route",
        ],
        Cause::PolicyBlocks => &["NetworkPolicy", ".template.metadata.labels", ".ports"],
        Cause::PodsLost | Cause::SingleReplica | Cause::ReplicasReset | Cause::NoMajority => {
            &["eplicas", "HorizontalPodAutoscaler"]
        }
        Cause::DataLost => &[
            "-PersistentVolumeClaim",
            ".claimName",
            ".volumeClaimTemplates",
            "-StatefulSet",
            ".volumes",
            ".replicas",
        ],
        Cause::ApplyRefused => &[
            ".selector.match",
            ".volumeClaimTemplates",
            ".serviceName",
            ".podManagementPolicy",
            ".clusterIP",
            ".storage",
            ".accessModes",
            ".roleRef",
        ],
        Cause::RolloutStuck | Cause::BreaksLater | Cause::NeverUp => POD_FAULTS,
        Cause::ChangeFails => &[
            "Service.spec",
            "Ingress",
            "Route",
            "ConfigMap.data",
            ".args",
            ".ports",
            ".env",
            ".image",
        ],
        Cause::NearMiss => &["Missing"],
        Cause::JobStuck => &["Missing", "Job.spec", "Job ", "ConfigMap.data", "Secret."],
        Cause::ReplacedAtOnce => &["trategy"],
        Cause::NoBudget | Cause::BudgetBlocks => &["PodDisruptionBudget", "eplicas"],
        Cause::NoSpread | Cause::DrainStuck => &[".nodeSelector", ".topologySpread", ".affinity"],
        Cause::NoProbe | Cause::ShallowProbe | Cause::ReadyTooEarly => {
            &[".readinessProbe", ".startupProbe"]
        }
        Cause::Restarts => &[".livenessProbe", ".startupProbe", ".limits.memory"],
        Cause::StopsEarly | Cause::PreStopFails | Cause::SidecarStopsFirst => {
            &[".lifecycle", ".terminationGrace"]
        }
        Cause::Overload => &[".resources", "eplicas"],
        _ => &[],
    }
}

/// How well a difference fits. The earlier field decides.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    is_refused_object: bool,
    is_refused_field: bool,
    is_in_evidence: bool,
    /// Whether it is no part of another workload, or of that one's Service.
    is_own: bool,
    pattern: usize,
    is_named: bool,
    has_line: bool,
}

/// An object, with one of its fields if both versions have it.
type Difference<'d, 'a> = (&'d ObjectDiff<'a>, Option<&'d FieldDiff<'a>>);

impl Clues<'_> {
    pub(super) fn best<'d, 'a>(
        &self,
        diff: &'d Diff<'a>,
        [old, new]: [&Input; 2],
    ) -> Option<Difference<'d, 'a>> {
        let mut all = Vec::new();
        for object in diff.objects.iter().filter(|it| self.concerns(it)) {
            let Some((from, to)) = object.old.zip(object.new) else {
                all.push((object, None));
                continue;
            };
            // The test's own annotations are in no file.
            let written = object.fields.iter().filter(|it| {
                value_at(old.written(from.place), &it.old_path.0)
                    != value_at(new.written(to.place), &it.new_path.0)
            });
            // A dump has defaults and live fields, which an apply leaves alone.
            let stated = last_applied(old.written(from.place));
            let written = written
                .filter(|it| !it.new.is_null() || !value_at(&stated, &it.old_path.0).is_null());
            all.extend(written.map(|it| (object, Some(it))));
        }
        let ranked = all.into_iter().rev().filter_map(|it| Some((self.fit(it, new)?, it)));
        ranked.max_by(|a, b| a.0.cmp(&b.0)).map(|it| it.1)
    }

    /// Returns whether the evidence has an object's kind and name.
    fn names(&self, object: &Value) -> bool {
        let [_, kind, _, name] = id(object);
        self.mentions(name) && self.evidence.to_lowercase().contains(&kind.to_lowercase())
    }

    fn concerns(&self, object: &ObjectDiff<'_>) -> bool {
        let own = id(object.value());
        let is_for_namespace = matches!(own[1], "NetworkPolicy" | "ResourceQuota" | "LimitRange");
        self.members.iter().any(|it| id(&it.value) == own)
            || own[2] == self.tested.workload().namespace()
                && (is_for_namespace || self.names(object.value()) || self.is_own_route(own))
    }

    fn is_own_route(&self, object: [&str; 4]) -> bool {
        let routes = self.tested.input.app.routes.iter().filter(|it| id(&it.value) == object);
        let mut backends = routes.flat_map(|it| it.backends());
        backends.any(|(key, _)| {
            self.members.iter().any(|it| it.kind() == "Service" && it.key() == *key)
        })
    }

    fn mentions(&self, word: &str) -> bool {
        let mut words =
            self.evidence.split(|it: char| it.is_whitespace() || "\"'`,;()".contains(it));
        !word.is_empty() && words.any(|it| it.trim_end_matches(['.', ':']) == word)
    }

    fn fit(&self, (object, field): Difference<'_, '_>, new: &Input) -> Option<Fit> {
        let value = object.value();
        let kind = id(value)[1];
        let name = match field {
            Some(field) => format!("{kind}{}", keys(&field.new_path)),
            None if object.old.is_none() => format!("+{kind} "),
            None if references::to(new, value).is_empty() => format!("-{kind} "),
            None => format!("-{kind} Missing"),
        };
        let is_named = self.names(value);
        let is_refused_object = is_named && self.cause == Cause::ApplyRefused;
        let words = self.evidence.split([' ', '"', ':']).map(|it| it.trim_start_matches('['));
        let roots = ["spec", "metadata", "data", "type", "roleRef"];
        let mut paths =
            words.filter(|it| roots.contains(&it.split('.').next().unwrap_or_default()));
        let refused = Path::parse(paths.next().unwrap_or("spec")).0;
        let overlaps = |it: &FieldDiff<'_>| it.new_path.0.iter().zip(&refused).all(|(a, b)| a == b);
        let is_metadata = name.starts_with(&format!("{kind}.metadata"));
        let pattern = patterns(self.cause).iter().rev().rposition(|it| name.contains(it));
        let pattern = pattern.filter(|_| !is_metadata).map_or(0, |it| it + 1);
        let workload = self.tested.workload();
        let item = self.tested.input.items.iter().find(|it| id(&it.value) == id(value));
        let is_of_other = |it: &Item| {
            it.has_pods() && it.id() != workload.id()
                || !it.targets.is_empty() && !it.targets(workload)
        };
        let fit = Fit {
            is_refused_object,
            is_refused_field: is_refused_object && field.is_some_and(overlaps),
            is_in_evidence: pattern > 0 && field.is_some_and(|it| self.is_in_evidence(it, &name)),
            is_own: !item.is_some_and(is_of_other),
            pattern,
            is_named,
            has_line: field.is_none_or(|it| !it.new.is_null()),
        };
        (pattern > 0 && (fit.is_own || is_named) || is_refused_object).then_some(fit)
    }

    /// Returns whether the cluster's report on a pod quotes a field's value, or is about its topic.
    fn is_in_evidence(&self, field: &FieldDiff<'_>, name: &str) -> bool {
        const TOPICS: [[&str; 2]; 7] = [
            ["Insufficient", ".resources"],
            ["exceeded quota", ".resources"],
            ["OOMKilled", ".memory"],
            ["node affinity/selector", ".node"],
            ["anti-affinity", ".affinity"],
            ["PodSecurity", ".securityContext"],
            ["runAsNonRoot", ".securityContext"],
        ];
        let json = field.new.to_json();
        let mut strings = json.split('"').skip(1).step_by(2);
        let is_quoted = |it: &str| {
            it != self.tested.workload().name() && self.evidence.contains(&format!("\"{it}\""))
        };
        let key = name.split_once(".data.").or(name.split_once(".stringData."));
        let is_missing_key = field.new.is_null() && key.is_some_and(|it| self.mentions(it.1));
        patterns(self.cause) == POD_FAULTS
            && (is_missing_key
                || strings.any(is_quoted)
                || TOPICS
                    .iter()
                    .any(|[word, part]| self.evidence.contains(word) && name.contains(part)))
    }
}
