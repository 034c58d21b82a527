//! Gives a command the author's files, and the samples that it would download.

use orrery_cluster::{Command, Session};
use orrery_images::base_name;
use orrery_terminal::ShellView;
use orrery_userland::files::absolute_path;

use super::{Plan, Runner};
use crate::author_files::{Access, Mention};
use crate::kind::is_manifest;

/// Returns what precedes the paths of a shell's files in their names.
pub(super) fn prefix(shell: ShellView<'_>) -> String {
    shell.login().map(|host| format!("{host}:")).unwrap_or_default()
}

impl Runner {
    /// Returns the paths of the author's files that a command waits for.
    pub fn wanted_files(&self) -> Vec<String> {
        self.files.wanted()
    }

    /// Takes the text of a wanted file, or learns that it cannot be read.
    pub fn supply(&mut self, path: &str, text: Option<String>) {
        self.files.supply(path, text);
    }

    /// Writes the author's files that a line will read in the selected shell. Returns false while
    /// some are wanted.
    pub fn write_files_for(&mut self, line: &str, session: &mut Session) -> bool {
        let terminal = session.cluster().terminal();
        let shell = terminal.selected();
        if shell.is_in_container() || shell.login() != self.home.as_deref() {
            return true;
        }
        let prefix = prefix(shell);
        // A file of an earlier page gives way to this page's file of the same name.
        let is_stale = |word: &str| {
            let mut users = self
                .entries
                .iter()
                .filter(|it| it.text.contains(word) || it.file == word)
                .peekable();
            users.peek().is_some() && users.all(|it| !self.keys.contains(&it.key))
        };
        let own = |path: &str, word: &str| {
            let text = terminal.file(&format!("{prefix}{path}"))?;
            (!is_stale(word)).then(|| text.to_string())
        };
        let needed = self.files.needed(line, shell.directories(), &own);
        if self.files.is_waiting() {
            return false;
        }
        for file in needed {
            session.execute(Command::Write {
                name: format!("{prefix}{}", file.path),
                text: file.text,
            });
        }
        true
    }

    /// Lets an excerpt find the file that it changes, if the repository has that in another folder.
    pub(super) fn link_excerpt(&mut self, command: &Command, session: &Session) {
        let Command::Write { name, text } = command else { return };
        let terminal = session.cluster().terminal();
        let shell = terminal.selected();
        if is_manifest(text) || terminal.file(&shell.file_name(name)).is_some() {
            return;
        }
        let [home, cwd] = shell.directories();
        let path = absolute_path(cwd, name);
        let mention = Mention { word: name.clone(), path, access: Access::Files };
        if let Some(source) = self.files.elsewhere(&mention, home) {
            self.files.link(&mention.path, &source);
        }
    }

    /// Returns the text of the file block nearest to the running one that has an address's name.
    pub(super) fn sample(&self, url: &str) -> Option<String> {
        let running = self.block_of(self.entries.last()?.key)?;
        let samples = self.plans.iter().enumerate().filter_map(|(at, plan)| match plan {
            Plan::File { name, text, .. } if base_name(name) == base_name(url) => Some((at, text)),
            _ => None,
        });
        let whole = samples.filter(|(at, text)| {
            text.contains("apiVersion") || !self.page.blocks[*at].title.is_empty()
        });
        Some(whole.min_by_key(|(at, _)| (*at > running, at.abs_diff(running)))?.1.clone())
    }

    /// Answers the download that a command waits for, if its file stands on the page.
    pub fn answer_download(&self, session: &mut Session) {
        let Some(url) = session.cluster().terminal().awaited_download() else { return };
        if let Some(text) = self.sample(url).filter(|_| session.is_at_head()) {
            session.execute(Command::Download { url: url.to_string(), outcome: Ok(text) });
        }
    }
}
