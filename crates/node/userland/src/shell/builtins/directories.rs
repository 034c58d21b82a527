//! `cd`, `pushd` and `popd`.

use crate::Stream;
use crate::files::{FsError, absolute_path};
use crate::process::{Kernel, Process};
use crate::shell::{Dialect, Var};
use orrery_api::Str;
use orrery_sim::wrap;

/// The array of the working directory and the directories that `pushd` has left.
const STACK: &str = "DIRSTACK";

impl Process {
    pub(super) fn change_dir(&mut self, to: Option<&str>, kernel: &mut Kernel<'_>) -> i32 {
        let previous = self.shell.get("OLDPWD");
        let home = self.shell.get("HOME");
        let name = match to {
            None | Some("~") => home.as_str(),
            Some("-") if previous.is_empty() => {
                self.print_error(kernel, "cd: OLDPWD not set");
                return 1;
            }
            Some("-") => previous.as_str(),
            Some(name) => name,
        };
        let path = absolute_path(&self.shell.cwd, name);
        let found = kernel.world.entry(&path);
        if !found.as_ref().is_ok_and(|entry| entry.is_dir()) {
            let reason = found.err().unwrap_or(FsError::NotDir);
            let text = match self.shell.dialect {
                Dialect::Ash => wrap!(reason, "cd: can't cd to {name}: {reason}"),
                Dialect::Dash => format!("cd: can't cd to {name}").into(),
                _ => wrap!(reason, "cd: {name}: {reason}"),
            };
            self.print_error(kernel, &text);
            return if self.shell.dialect.is_bash() { 1 } else { 2 };
        }
        let before = std::mem::replace(&mut self.shell.cwd, path.as_str().into());
        self.shell.set("OLDPWD", &before);
        self.shell.set("PWD", &path);
        if to == Some("-") {
            self.print(kernel, Stream::Out, &format!("{path}\n"));
        }
        0
    }

    /// Implements `pushd [DIR]` and `popd`.
    pub(super) fn push_or_pop_dir(
        &mut self,
        name: &str,
        to: Option<&str>,
        kernel: &mut Kernel<'_>,
    ) -> i32 {
        let mut stack: Vec<Str> = self.shell.list(STACK).iter().skip(1).cloned().collect();
        let Some(to) = to.map(Str::from).or_else(|| (!stack.is_empty()).then(|| stack.remove(0)))
        else {
            self.print_error(kernel, format!("{name}: directory stack empty"));
            return 1;
        };
        let left = (name == "pushd").then(|| self.shell.cwd.clone());
        if self.change_dir(Some(&to), kernel) != 0 {
            return 1;
        }
        stack.splice(..0, [self.shell.cwd.clone()].into_iter().chain(left));
        let home = self.shell.get("HOME");
        let short = |dir: &Str| match dir.strip_prefix(&home).filter(|_| home.len() > 1) {
            Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("~{rest}"),
            _ => dir.to_string(),
        };
        self.print(
            kernel,
            Stream::Out,
            &(stack.iter().map(short).collect::<Vec<_>>().join(" ") + "\n"),
        );
        self.shell.put(STACK.into(), Var::list(stack.into()));
        0
    }
}
