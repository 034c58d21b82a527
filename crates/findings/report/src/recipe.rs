//! All that is needed to render a chart or a kustomization, also with other values or a patch.

use super::Source;

/// A program that renders manifests.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Tool {
    #[default]
    Helm,
    Kustomize,
}

/// The input of a [`Tool`]. Paths are written as a report shows them, with forward slashes.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Recipe {
    pub tool: Tool,
    /// The folder to render, or the archive of a chart.
    pub directory: String,
    /// The files that the tool reads.
    pub files: Vec<Source>,
    /// The folder in which relative paths start, without its first slash.
    pub working_directory: String,
    /// The name of Helm's release; empty to name it after the chart.
    pub release: String,
    /// Whether the release was named after the chart.
    pub is_release_assumed: bool,
    /// The files of Helm's `--values`, in their order.
    pub values: Vec<Source>,
    /// The files of Helm's `--set-file`, each named after its key.
    pub set_files: Vec<Source>,
    /// The tool's other flags, such as `--set=replicas=2`.
    pub flags: Vec<String>,
    /// The warnings that the tool printed.
    pub warnings: Vec<String>,
    /// The files of bases that other tested kustomizations include too.
    pub shared_files: Vec<String>,
    /// The fields that Argo CD or Flux adds to the kustomization, as YAML.
    pub overrides: String,
}

impl Recipe {
    /// Returns the path of a file in the rendered folder.
    pub fn path(&self, name: &str) -> String {
        match self.directory.as_str() {
            "" | "." => name.to_owned(),
            directory => format!("{directory}/{name}"),
        }
    }
}
