//! A simulated terminal that has the files of a recipe.

use std::time::Duration;

use super::redact::redact;
use crate::driver::Driver;
use crate::words::Error;
use orrery_cluster::{Command, Config};
use orrery_diagnosis::shell::word;
use orrery_report::Recipe;
use orrery_terminal::Text;
use orrery_userland::files::absolute_path;

/// The terminal's working directory, which stands for the root of the user's files.
const ROOT: &str = "/home/user";
/// The file that takes the output, which can be longer than the terminal's screen.
const OUTPUT: &str = "/tmp/rendered.yaml";

pub(super) struct Workstation<'a> {
    recipe: &'a Recipe,
    driver: Driver,
    /// The first file for which the terminal had no room.
    lost: Option<String>,
}

/// Returns where a values file is kept. Its own name may have a comma, at which Helm splits.
fn values_path(index: usize) -> String {
    format!("/tmp/values-{index}.yaml")
}

impl<'a> Workstation<'a> {
    pub(super) fn new(recipe: &'a Recipe) -> Self {
        let mut new = Self { recipe, driver: Driver::new(Config::bare(1, 0)), lost: None };
        new.driver.wait(Duration::from_secs(5));
        for file in &recipe.files {
            new.write(&new.path(&file.name), &file.text);
        }
        for (index, file) in recipe.values.iter().chain(&recipe.set_files).enumerate() {
            new.write(&values_path(index), &file.text);
        }
        new
    }

    /// Returns the flags that give Helm the recipe's files of values.
    pub(super) fn value_flags(&self) -> impl Iterator<Item = String> {
        let values = self.recipe.values.iter().map(|_| "--values".to_owned());
        let set_files = self.recipe.set_files.iter().map(|it| format!("--set-file={}", it.name));
        values.chain(set_files).enumerate().map(|(at, flag)| format!("{flag}={}", values_path(at)))
    }

    /// Runs a command on the recipe's directory, and returns what it prints.
    pub(super) fn run(&mut self, command: &str, flags: &[String]) -> Result<String, Error> {
        if let Some(path) = &self.lost {
            return Err(self.error(&format!("{path}: the simulated disk has no room for it")));
        }
        let directory = self.path(&self.recipe.directory);
        let words: Vec<_> = [&directory].into_iter().chain(flags).map(|it| word(it)).collect();
        let line = format!("{command} {} > {OUTPUT}", words.join(" "));
        if self.driver.run(line).is_err() {
            let errors = self.driver.lines().filter(|it| !it.is_notice()).map(Text::as_str);
            return Err(self.error(&Vec::from_iter(errors).join("\n")));
        }
        Ok(self.driver.cluster.terminal().file(OUTPUT).map(ToString::to_string).unwrap_or_default())
    }

    /// Returns the warnings of the last command.
    pub(super) fn warnings(&self) -> Vec<String> {
        let notices = self.driver.lines().filter(|it| it.is_notice()).map(Text::as_str);
        let warnings = notices.filter_map(|it| it.strip_prefix("Warning: "));
        warnings.map(|it| redact(it, self.recipe)).collect()
    }

    /// Returns the absolute path of one of the user's files.
    fn path(&self, name: &str) -> String {
        let start = if name.starts_with('/') { "" } else { &self.recipe.working_directory };
        absolute_path(ROOT, &format!("./{start}/{name}"))
    }

    fn write(&mut self, path: &str, text: &str) {
        // Writing no text deletes a file, so the shell empties it.
        let written = if text.is_empty() { "\n" } else { text };
        self.driver.execute(Command::Write { name: path.to_owned(), text: written.to_owned() });
        if self.driver.cluster.terminal().file(path).is_none() {
            self.lost.get_or_insert_with(|| path.to_owned());
        } else if text.is_empty() {
            _ = self.driver.run(format!(": > {}", word(path)));
        }
    }

    /// Returns a tool's message with the user's paths, and without advice for the page's terminal.
    fn error(&self, output: &str) -> Error {
        let mut message = redact(output, self.recipe)
            .replace("\nUse --debug flag to render out invalid YAML", "")
            .replace("; paste the files into the editor and list them by name", "")
            .replace(&format!("{}/", self.path("")), "")
            .replace(&format!("{ROOT}/"), "/");
        for (index, file) in self.recipe.values.iter().enumerate() {
            message = message.replace(&values_path(index), &file.name);
        }
        Error::verbatim(&message)
    }
}
