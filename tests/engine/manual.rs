//! Keeps the manual true: generates `simulated.md`, plays the examples and follows the links.

use std::fmt::Write;
use std::fs;
use std::path::PathBuf;

use orrery::api::Resource;
use orrery::scenario::{self, Script};
use orrery::sim::SharedSort;
use orrery::{addons, apiserver, controllers, kubelet, machines, programs, scheduler, terminal};
use orrery_testkit::checkout;

/// Formats names as a sorted list of code spans.
fn list<T: ToString>(names: impl IntoIterator<Item = T>) -> String {
    let mut names: Vec<String> = names.into_iter().map(|name| name.to_string()).collect();
    names.shared_sort();
    names.dedup();
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

fn kinds() -> String {
    let mut versions: Vec<String> = Resource::served().map(Resource::api_version).collect();
    versions.shared_sort();
    versions.dedup();
    let mut table = "| API version | Kinds |\n|---|---|".to_owned();
    for version in versions {
        let served = Resource::served().filter(|resource| resource.api_version() == version);
        write!(table, "\n| `{version}` | {} |", list(served.map(|it| it.info().kind))).unwrap();
    }
    table
}

// long: one entry per section.
fn simulated() -> String {
    let is_simulated = |path: &&str| !path.starts_with("completion") && !path.starts_with("kuberc");
    let verbs = orrery_kubectl::task::COMMANDS.iter().map(|it| it.path).filter(is_simulated);
    let etcd = orrery_etcdctl::command::COMMANDS.iter();
    let sections = [
        (
            "Kinds",
            "The API server stores these kinds and custom resources. A kind has an effect only \
             if a component below acts on it.",
            kinds(),
        ),
        (
            "Controllers",
            "kube-controller-manager runs these controllers.",
            list(controllers::Name::all().map(controllers::Name::as_str)),
        ),
        (
            "Scheduler plugins",
            "These plugins form the default profile, which is the only one.",
            list(scheduler::plugins::DEFAULT.plugins().map(|plugin| plugin.name())),
        ),
        (
            "Admission plugins",
            "`--enable-admission-plugins` and `--disable-admission-plugins` control these. \
             Admission webhooks and admission policies always run.",
            list(apiserver::ADMISSION_PLUGINS),
        ),
        ("kubectl", "`kubectl COMMAND --help` lists a command's flags.", list(verbs)),
        (
            "etcdctl and etcdutl",
            "These commands work on the simulated etcd.",
            list(etcd.map(|command| format!("{} {}", command.program, command.path))),
        ),
        (
            "Images",
            "These images have realistic sizes and version ranges. Other well-formed names get a \
             made-up size.",
            list(kubelet::cri::catalog_images()),
        ),
        (
            "Servers",
            "These images listen on their usual ports, and start and stop in realistic times.",
            list(kubelet::workload::server_images()),
        ),
        (
            "Unix tools",
            "The shell runs these in the terminal, on machines, and in containers whose image \
             has them.",
            list(programs::names()),
        ),
        ("Terminal programs", "The terminal also has these.", list(terminal::programs())),
        ("Machine programs", "After `ssh`, a machine has these.", list(terminal::HOST_TOOLS)),
        (
            "Add-ons",
            "A container with one of these images runs the simulated controller.",
            list(addons::REPOSITORIES),
        ),
        (
            "Add-ons in scripts",
            "`addon NAME` installs these. The editor's library has more.",
            list(scenario::addon_names()),
        ),
        (
            "Drills",
            "`drill NAME` injects these faults.",
            list(machines::drills::DRILLS.iter().map(|drill| drill.name)),
        ),
    ];
    let mut page = "# What is simulated\n\n\
        <!-- Generated from the code: ORRERY_REWRITE=1 cargo test --test engine manual:: -->\n\n\
        Orrery follows Kubernetes v1.36. [Limits](../limits.md) lists what it leaves out, and \
        [Flags, keys and annotations](options.md) the options of each program.\n"
        .to_owned();
    for (title, introduction, body) in sections {
        write!(page, "\n## {title}\n\n{introduction}\n\n{body}\n").unwrap();
    }
    page
}

#[test]
fn the_list_of_simulated_features_is_current() {
    assert_generated("simulated.md", &simulated());
}

/// Checks that a generated page has this text, or writes it if `ORRERY_REWRITE` is set.
pub(crate) fn assert_generated(name: &str, text: &str) {
    let path = checkout().join("docs/reference/generated").join(name);
    if orrery_testkit::is_rewriting() {
        fs::write(&path, text).unwrap();
    }
    let stale = orrery::api::diff::unified(&fs::read_to_string(path).unwrap(), text);
    assert!(stale.is_empty(), "run with ORRERY_REWRITE=1 to update {name}:\n{stale}");
}

/// Returns the path and text of every Markdown file at the top level and below `docs`.
fn pages() -> Vec<(PathBuf, String)> {
    let top_level = fs::read_dir(checkout()).unwrap();
    let mut paths: Vec<PathBuf> = top_level.map(|entry| entry.unwrap().path()).collect();
    let docs = checkout().join("docs");
    crate::tidy::walk(&docs, "", &mut |path, _| paths.push(docs.join(path)));
    assert!(paths.contains(&docs.join("start/getting-started.md")));
    let paths = paths.into_iter().filter(|path| path.extension().is_some_and(|it| it == "md"));
    paths.map(|path| (path.clone(), fs::read_to_string(path).unwrap())).collect()
}

/// Returns the fenced blocks that are marked `case`.
fn examples(page: &str) -> impl Iterator<Item = &str> {
    page.split("```case\n").skip(1).map(|rest| rest.split("```").next().unwrap())
}

#[test]
fn every_example_script_plays() {
    let mut played = 0;
    for (path, page) in pages() {
        for example in examples(&page) {
            let (script, errors) = Script::parse(example);
            assert_eq!(errors, [], "{}:\n{example}", path.display());
            let differences: Vec<_> = scenario::run(&script).differences().collect();
            assert_eq!(differences, [], "{}:\n{example}", path.display());
            played += 1;
        }
    }
    assert!(played >= 10, "only {played} examples were found");
}

#[cfg(feature = "cli")]
#[test]
fn every_runnable_page_passes_the_tutorial_check() {
    let list = fs::read_to_string(checkout().join("web/manual/runnable.txt")).unwrap();
    assert!(list.contains("docs/start/getting-started.md"));
    for page in list.lines().filter(|line| !line.starts_with('#')) {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_orrery"));
        command.args(["tutorial", "check", page]).current_dir(checkout());
        let output = command.output().unwrap();
        let printed = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{page}:\n{}", String::from_utf8_lossy(&printed));
    }
}

#[test]
fn every_example_lesson_passes_its_check() {
    let pages = ["docs/teach/lessons.md", "docs/reference/lesson-format.md"];
    let page = pages.map(|it| fs::read_to_string(checkout().join(it)).unwrap()).concat();
    let markdown = page.split("````markdown\n").nth(1).unwrap().split("````").next().unwrap();
    let markdown = scenario::from_markdown("lesson.md", markdown).unwrap();
    for example in examples(&page).chain([markdown.as_str()]) {
        let (script, errors) = Script::parse(example);
        assert_eq!((errors, scenario::check_lesson(&script).errors), (vec![], vec![]), "{example}");
    }
}

#[test]
fn every_directive_has_a_row_and_an_example() {
    let page = fs::read_to_string(checkout().join("docs/reference/scripts.md"))
        .unwrap()
        .replace("\\|", "|");
    // The parser's error for an unknown directive lists all that it knows.
    let error = Script::parse("nonsense\n").1.remove(0).message;
    let known = error.split_once("expected ").unwrap().1.replace(" or ", ", ");
    for directive in known.split(", ") {
        let has_row = [' ', '`'].iter().any(|end| page.contains(&format!("| `{directive}{end}")));
        assert!(has_row, "docs/reference/scripts.md has no row for `{directive}`");
        let starts_with_it = |line: &str| line.split(' ').next() == Some(directive);
        let has_example = examples(&page).any(|example| example.lines().any(starts_with_it));
        assert!(has_example, "docs/reference/scripts.md has no example of `{directive}`");
    }
}

#[test]
fn links_between_pages_lead_to_files() {
    for (path, page) in pages() {
        // A code block's links are examples.
        let prose: String = page.split("\n```").step_by(2).collect();
        let targets = prose.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
        for target in targets.filter(|target| !target.contains(':') && !target.starts_with("HOST"))
        {
            assert!(path.with_file_name(target).exists(), "{}: {target}", path.display());
        }
    }
}
