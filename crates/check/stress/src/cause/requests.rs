//! The causes for which a request goes to a pod that cannot answer it.

use super::{Definition, Explanation};
use crate::proposal::in_container;
use crate::release;
use crate::tested::TestedWorkload;
use crate::verdict::Impact;
use orrery_api::Resource;
use orrery_finding_texts::stress::{self as texts, advice};
use orrery_images::Protocol;
use orrery_lang::Texts;

pub(super) const NO_PROBE: Definition = Definition {
    missing: "readinessProbe",
    field: |it| it.in_server("readinessProbe"),
    changed_fields: &["readinessProbe", "startupProbe"],
    candidates: |it| if it.overlaps_on_disk() { Vec::new() } else { vec![it.probe(true)] },
    advice: |it| {
        Some(if it.overlaps_on_disk() { advice::RECREATE_FIRST } else { choose_probe(it) })
    },
    ..Definition::new("no-readiness-probe", texts::NO_PROBE, texts::no_probe)
};

pub(super) const SHALLOW_PROBE: Definition = Definition {
    missing: "readinessProbe.httpGet",
    field: |it| it.in_server("readinessProbe"),
    changed_fields: &["readinessProbe", "startupProbe"],
    // A broken app passes a TCP probe too.
    candidates: |it| vec![it.probe(false)],
    advice: improve_probe,
    ..Definition::new("shallow-probe", texts::SHALLOW_PROBE, texts::shallow_probe)
};

pub(super) const READY_TOO_EARLY: Definition = Definition {
    missing: "readinessProbe.httpGet",
    field: |it| it.in_server("readinessProbe"),
    changed_fields: &["readinessProbe", "startupProbe"],
    candidates: |it| vec![it.probe(true)],
    advice: improve_probe,
    ..Definition::new("ready-too-early", texts::READY_TOO_EARLY, texts::ready_too_early)
};

pub(super) const UNREADY_PUBLISHED: Definition = Definition {
    other_field: |it| Some((it.service()?, "spec.publishNotReadyAddresses".into())),
    candidates: |it| vec![it.publish_ready_only()],
    ..Definition::new("unready-published", texts::UNREADY_PUBLISHED, texts::unready_published)
};

pub(super) const JOB_BEHIND_SERVICE: Definition = Definition {
    severity: Impact::of_dropped_requests,
    other_field: |it| {
        let job = release::job_behind_service(it)?;
        Some((job, format!("{}metadata.labels", job.template_field())))
    },
    advice: |_| Some(advice::RELABEL_JOB),
    ..Definition::new("job-behind-service", texts::JOB_BEHIND_SERVICE, texts::job_behind_service)
};

pub(super) const PRE_STOP_FAILS: Definition = Definition {
    severity: Impact::of_dropped_requests,
    field: |it| it.in_server("lifecycle.preStop"),
    changed_fields: &["lifecycle", "terminationGracePeriodSeconds"],
    candidates: |it| vec![it.sleep_natively()],
    advice: own_hook,
    ..Definition::new("prestop-fails", texts::PRESTOP_FAILS, texts::prestop_fails)
};

pub(super) const SIDECAR_STOPS_FIRST: Definition = Definition {
    missing: "preStop (sidecar)",
    severity: Impact::of_dropped_requests,
    field: |it| in_container(it.sidecars().first().copied().unwrap_or_default(), "lifecycle"),
    changed_fields: &["lifecycle", "terminationGracePeriodSeconds"],
    candidates: |it| vec![it.stop_all_later()],
    advice: |_| Some(advice::NATIVE_SIDECAR),
    ..Definition::new("sidecar-stops-first", texts::SIDECAR_STOPS_FIRST, texts::sidecar_stops_first)
};

pub(super) const STOPS_EARLY: Definition = Definition {
    missing: "preStop",
    severity: Impact::of_dropped_requests,
    // These few requests matter less than the outage of the only pod.
    is_chosen: |it| {
        it.workload().resource != Resource::DAEMONSETS && it.replicas() == 1 && it.keeps_own_data()
    },
    field: |it| it.in_server("lifecycle"),
    changed_fields: &["lifecycle", "terminationGracePeriodSeconds"],
    candidates: |it| {
        if it.overlaps_on_disk() { Vec::new() } else { vec![it.stop_later(), it.stop_all_later()] }
    },
    advice: |it| {
        if it.overlaps_on_disk() {
            Some(advice::RECREATE_FIRST)
        } else if it.options.keep_alive {
            Some(advice::KEPT_CONNECTIONS)
        } else {
            own_hook(it)
        }
    },
    ..Definition::base("stops-early", texts::STOPS_EARLY, Explanation::WithLag(texts::stops_early))
};

pub(super) const OTHER_WORKLOAD: Definition = Definition {
    severity: Impact::of_dropped_requests,
    ..Definition::new("other-workload", texts::OTHER_WORKLOAD, texts::other_workload)
};

pub(super) const OTHER: Definition =
    Definition::new("other", texts::OTHER_FAILURE, texts::other_failure);

fn choose_probe(tested: &TestedWorkload) -> Texts {
    match tested.protocol() {
        Protocol::Http => advice::CHOOSE_PATH,
        _ => advice::CHOOSE_PROBE,
    }
}

fn improve_probe(tested: &TestedWorkload) -> Option<Texts> {
    Some(if tested.has_own_probe() { advice::OWN_PROBE } else { choose_probe(tested) })
}

fn own_hook(tested: &TestedWorkload) -> Option<Texts> {
    let hook = tested.field(&tested.in_server("lifecycle.preStop"));
    (!hook.is_null()).then_some(advice::OWN_HOOK)
}
