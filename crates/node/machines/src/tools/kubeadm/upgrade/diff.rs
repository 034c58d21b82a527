//! `kubeadm upgrade diff`: shows how a master's static pod manifests would change.
//!
//! Models cmd/kubeadm/app/cmd/upgrade/diff.go, which by default prints no context lines.

use super::{component, config_fetch_error, state};
use crate::MANIFESTS;
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, ToolResult, reading_config_notice, settings,
};
use orrery_sim::Printout;

/// Runs `kubeadm upgrade diff VERSION`.
pub(super) fn run(
    version: &str,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let context = parsed.value("context-lines").and_then(|it| it.parse::<u16>().ok()).unwrap_or(0);
    if let Some(reason) = config_fetch_error("upgrade/diff", ctx) {
        return Err(reason.into());
    }
    let version = state::resolve_version(version, ctx)?;
    let info = settings::of_cluster(parsed, ctx);
    let mut out = reading_config_notice("upgrade/diff");
    for (name, _) in &component::ALL[1..] {
        if let Some((old, new)) = component::manifests(name, &version, &info, ctx) {
            out += &unified_diff(&format!("{MANIFESTS}/{name}.yaml"), &old, &new, context);
        }
    }
    Ok(ToolResult::stdout(out))
}

/// Formats a unified diff of a manifest.
fn unified_diff(path: &str, old: &str, new: &str, context: u16) -> String {
    let out = orrery_diff::unified_with_context(old, new, context.into());
    if out.is_empty() { out } else { format!("--- {path}\n+++ new manifest\n{out}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn diff_has_no_context_lines() {
        let output = unified_diff("a", "1\n2\n3\n4\n5\n", "1\nb\nc\n4\ne\n", 0);
        assert_eq!(
            output,
            "--- a\n+++ new manifest\n@@ -2,2 +2,2 @@\n-2\n-3\n+b\n+c\n@@ -5 +5 @@\n-5\n+e\n"
        );
        assert_eq!(unified_diff("a", "1\n", "1\n", 0), "");
    }
}
