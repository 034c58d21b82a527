//! Hints for what a command expects to exist: a namespace, a context or a static pod.

use orrery_api::Resource;
use orrery_i18n::hints as texts;
use orrery_terminal::Run;

use super::{Role, RunHint, nodes};
use crate::{Context, shell};

pub(super) fn hints(ctx: Context<'_>, run: &Run) -> Vec<RunHint> {
    let failures = run.results.failures();
    let not_found = |kind: &'static str| {
        failures.iter().filter_map(move |failure| {
            let (before, _) = failure.text.split_once("\" not found")?;
            before.rsplit_once(" \"").filter(|it| it.0.ends_with(kind)).map(|it| it.1)
        })
    };
    let mut hints: Vec<RunHint> =
        not_found("namespaces").filter_map(|name| namespace(ctx, &run.line, name)).collect();
    hints.extend(not_found("pods").filter_map(|name| nodes::in_pod_name(ctx, &run.line, name)));
    hints.extend(failures.first().and_then(|_| context(ctx, &run.line)));
    hints
}

/// Offers to create a namespace, unless the command is about the namespace itself.
fn namespace(ctx: Context<'_>, line: &str, name: &str) -> Option<RunHint> {
    let is_subject =
        line.split([' ', '/']).any(|it| matches!(it, "ns" | "namespace" | "namespaces"));
    let is_valid = name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    let is_missing = ctx.get(Resource::NAMESPACES, "", name).is_none();
    let create = format!("kubectl create namespace {name}");
    let hint = RunHint::new(&texts::no_namespace(name), &texts::ADD_NAMESPACE.into(), create);
    (is_missing && is_valid && !is_subject).then(|| hint.in_role(Role::AddsNamespace(name.into())))
}

/// Offers a context of the name that a command selects, with the present cluster and user.
fn context(ctx: Context<'_>, line: &str) -> Option<RunHint> {
    let words = line.split([' ', '=']).filter(|it| !it.is_empty());
    let name = words.skip_while(|it| !matches!(*it, "use-context" | "--context")).nth(1)?;
    let config = ctx.cluster.terminal().kubeconfig()?;
    let is_name = name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.@:/".contains(c));
    if !is_name || config.context(name).is_some() || line.contains("--kubeconfig") {
        return None;
    }
    let current = config.context(&config.current_context)?;
    let cluster = shell::word(current.text("cluster"));
    let user = shell::word(current.text("user"));
    let add = format!("kubectl config set-context {name} --cluster={cluster} --user={user}");
    let hint = RunHint::new(&texts::no_context(name), &texts::ADD_CONTEXT.into(), add);
    Some(hint.in_role(Role::AddsContext(name.into())))
}
