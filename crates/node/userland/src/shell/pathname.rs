//! Pathname expansion: `*.yaml`.
//!
//! Models POSIX sh (2.13.3).

use crate::files::{Files, absolute_path};
use crate::{ITEM_BYTES, glob};
use orrery_sim::budget::{Budget, Exceeded};

/// Performs pathname expansion: returns the paths that match `pattern`, in order.
pub fn expand_glob(files: &dyn Files, cwd: &str, pattern: &str) -> Result<Vec<String>, Exceeded> {
    /// The steps charged for listing a directory.
    const LIST_STEPS: u64 = 1000;
    let mut found = vec![String::new()];
    let mut budget = Budget::default();
    let parts: Vec<&str> = pattern.split('/').collect();
    for (at, part) in parts.iter().enumerate() {
        let slash = if at + 1 < parts.len() { "/" } else { "" };
        if !glob::is_pattern(part) {
            budget.allocate(found.len().saturating_mul(part.len() + 1))?;
            found.iter_mut().for_each(|start| *start += &format!("{part}{slash}"));
            continue;
        }
        let mut next = Vec::new();
        for start in &found {
            let children = files.list(&absolute_path(cwd, start)).unwrap_or_default();
            budget.step(LIST_STEPS + 10 * children.len() as u64)?;
            let before = next.len();
            next.extend(children.into_iter().filter_map(|(name, entry)| {
                let is_hidden = name.starts_with('.') && !part.starts_with('.');
                let has_right_type = slash.is_empty() || entry.is_dir();
                let is_match = !is_hidden && has_right_type && glob::matches(part, &name);
                is_match.then(|| format!("{start}{name}{slash}"))
            }));
            budget.allocate(next[before..].iter().map(|path| ITEM_BYTES + path.len()).sum())?;
        }
        found = next;
    }
    found.retain(|name| files.stat(&absolute_path(cwd, name)).is_ok());
    Ok(found)
}
