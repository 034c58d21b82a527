//! The tools that a profile gives to an image, or takes from it.

use super::tools::{base_has, is_tool, is_usual};
use super::{ImageBase, ResolvedImage, base_name};
use orrery_api::Str;

/// A profile's `tools` and `shell`.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Toolset {
    pub listed: Option<Vec<Str>>,
    pub has_shell: Option<bool>,
}

impl ResolvedImage {
    /// Returns whether the image has a program, if a profile decides that. `is_main` marks the
    /// container's command.
    pub(crate) fn has_by_profile(&self, name: &str, is_main: bool) -> Option<bool> {
        let Toolset { listed, has_shell } = &self.toolset;
        if listed.is_none() && has_shell.is_none() {
            return None;
        }
        let name = base_name(name);
        if listed.iter().flatten().any(|tool| tool == name) {
            return Some(true);
        }
        // A command such as `node server.js` is the image's own program.
        let is_own = self.known.is_some_and(|it| it.is_own_program(name)) || is_main;
        if !is_usual(name) && (is_own || !is_tool(name)) {
            return None;
        }
        let is_basic = name == "[[" || base_has(ImageBase::Debian, name);
        match (has_shell, self.base) {
            (Some(false), _) => Some(false),
            (Some(true), Some(ImageBase::Scratch)) if is_basic => Some(true),
            (_, None) if listed.is_some() => Some(is_basic),
            _ => None,
        }
    }
}
