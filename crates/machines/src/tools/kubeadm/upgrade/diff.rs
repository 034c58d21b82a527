//! `kubeadm upgrade diff`: shows how a master's static pod manifests would change.
//!
//! Models cmd/kubeadm/app/cmd/upgrade/diff.go, which prints no context lines.

use super::{component, state, unread};
use crate::MANIFESTS;
use crate::tools::kubeadm::{Arguments, Look, Outcome, reading};

/// Runs `kubeadm upgrade diff VERSION`.
pub fn run(given: &Arguments<'_>, look: &Look<'_>) -> Result<Outcome, String> {
    let Some(version) = given.words.first() else {
        return Err(
            "missing one or more required arguments. Required arguments: [version]".to_owned()
        );
    };
    if let Some(why) = unread("upgrade/diff", look) {
        return Err(why);
    }
    let version = state::wanted(version, look)?;
    let mut out = reading("upgrade/diff");
    for (name, _) in &component::ALL[1..] {
        if let Some((old, new)) = component::manifests(name, &version, look) {
            out += &between(&format!("{MANIFESTS}/{name}.yaml"), &old, &new);
        }
    }
    Ok(Outcome::said(out))
}

/// Formats a unified diff of a manifest, without context lines.
fn between(path: &str, old: &str, new: &str) -> String {
    let out = orrery_api::diff::unified_with_context(old, new, 0);
    if out.is_empty() { out } else { format!("--- {path}\n+++ new manifest\n{out}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_differs_is_shown() {
        let said = between("a", "1\n2\n3\n4\n5\n", "1\nb\nc\n4\ne\n");
        assert_eq!(
            said,
            "--- a\n+++ new manifest\n@@ -2,2 +2,2 @@\n-2\n-3\n+b\n+c\n@@ -5 +5 @@\n-5\n+e\n"
        );
        assert_eq!(between("a", "1\n", "1\n"), "");
    }
}
