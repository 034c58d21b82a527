//! A container's environment variables, as far as a picture has room for them.
//!
//! The kubelet reports the values, so there are none on a silent node or a stand-in kubelet. A
//! value that a Secret went into is hidden.

use smol_str::SmolStr;

use orrery_kubelet::report::VariableReport;
use orrery_view::pod_card::{Env, EnvSource, EnvVar};

use super::source::Source;
use crate::names::object_id;

/// The most variables that the close-up has room for.
const VARIABLES_MAX: usize = 6;
/// The most characters of a value.
const VALUE_MAX: usize = 40;

/// Returns the variables of the container at index `at`, if the page has asked for them.
pub(super) fn variables(source: &Source<'_>, at: usize) -> Env {
    let kubelet = source.kubelet().filter(|_| source.wants_env);
    let all = kubelet.and_then(|it| it.report_variables(source.pod.uid(), at)).unwrap_or_default();
    let is_stale = |it: &&VariableReport| it.source.as_ref().is_some_and(|it| it.has_changed);
    let ordered = all.iter().filter(is_stale).chain(all.iter().filter(|it| !is_stale(it)));
    Env { first: ordered.take(VARIABLES_MAX).map(variable).collect(), count: all.len() }
}

fn variable(report: &VariableReport) -> EnvVar {
    let source = report.source.as_ref().map(|it| EnvSource {
        object: object_id(it.resource, &it.key),
        value: it.value.as_deref().map(shortened),
        has_changed: it.has_changed,
    });
    EnvVar { name: report.name.clone(), value: report.value.as_deref().map(shortened), source }
}

fn shortened(value: &str) -> SmolStr {
    orrery_i18n::shorten(value, VALUE_MAX).into()
}
