//! Renders a kustomization or a Helm chart with the simulated kubectl and helm.

use super::driver::Driver;
use super::words::Error;
use orrery_cluster::{Command, Config};
use orrery_diagnosis::shell::word;
use orrery_view::stress::Source;

/// The file that takes the output, which can be longer than the terminal's screen.
const OUTPUT: &str = "/tmp/rendered.yaml";

/// Runs a command line in a terminal that has `files`, and returns what it prints.
fn run(files: &[Source], words: &[&str]) -> Result<String, Error> {
    let mut driver = Driver::new(Config::bare(1, 0));
    driver.wait(std::time::Duration::from_secs(5));
    for Source { name, text, .. } in files {
        driver.execute(Command::Write { name: name.clone(), text: text.clone() });
    }
    let line = words.iter().map(|it| word(it)).collect::<Vec<_>>().join(" ");
    driver.run(format!("{line} > {OUTPUT}")).map_err(|output| Error::verbatim(&output))?;
    Ok(driver.cluster.terminal().file(OUTPUT).map(ToString::to_string).unwrap_or_default())
}

fn rendered(name: String, text: String) -> Source {
    let mut source = Source::new(name, text);
    source.is_rendered = true;
    source
}

/// Returns the output of `kubectl kustomize DIRECTORY`, named after the kustomization's file.
/// `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with kubectl's message.
pub fn render_kustomization(files: &[Source], directory: &str) -> Result<Source, Error> {
    let text = run(files, &["kubectl", "kustomize", directory])?;
    let own = format!("{directory}/kustomization");
    let file = files.iter().find(|it| it.name.to_lowercase().starts_with(&own.to_lowercase()));
    let mut source = rendered(file.map_or(directory, |it| &it.name).to_owned(), text);
    source.origins = files.to_vec();
    Ok(source)
}

/// Returns the output of `helm template RELEASE DIRECTORY FLAGS…`, as one source for each template.
/// `files` are all that it reads, with relative paths.
///
/// # Errors
///
/// Fails with Helm's message.
pub fn render_chart(
    files: &[Source],
    release: &str,
    directory: &str,
    flags: &[&str],
) -> Result<Vec<Source>, Error> {
    let chart = format!("./{directory}");
    let text = run(files, &[&["helm", "template", release, &chart], flags].concat())?;
    let mut sources: Vec<Source> = Vec::new();
    for part in text.split("---\n# Source: ").skip(1) {
        let (path, manifest) = part.split_once('\n').unwrap_or((part, ""));
        // Helm names a template after its chart, not after the chart's directory.
        let name = format!("{directory}/{}", path.split_once('/').map_or(path, |it| it.1));
        match sources.iter_mut().find(|it| it.name == name) {
            Some(source) => source.text += &format!("---\n{manifest}"),
            None => sources.push(rendered(name, manifest.to_owned())),
        }
    }
    for source in &mut sources {
        source.origins.extend(files.iter().find(|it| it.name == source.name).cloned());
    }
    Ok(sources)
}
