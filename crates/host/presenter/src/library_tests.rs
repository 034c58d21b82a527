//! Tests that load and run the examples and lessons in `examples/`.

use std::sync::LazyLock;

use orrery_repair::Severity;
use orrery_repair::{Checker, Offline};
use orrery_scenario::Script;
use orrery_testkit::checkout;
use orrery_view::editor::ExampleView;
use orrery_view::library::{Library, RAFT, SCRIPT};

/// `examples/`, packed as the build does it.
static BUNDLE: LazyLock<String> =
    LazyLock::new(|| orrery_bundle::pack_directory(&checkout().join("examples")).unwrap());
static LIBRARY: LazyLock<Library> = LazyLock::new(|| Library::parse(&BUNDLE).unwrap());

pub(crate) fn bundle() -> String {
    BUNDLE.clone()
}

pub(crate) fn library() -> Library {
    LIBRARY.clone()
}

fn group(id: &str) -> Vec<ExampleView> {
    library().groups.into_iter().find(|group| group.id == id).unwrap().examples
}

#[test]
fn every_lesson_reaches_its_goals_and_has_text_in_both_languages() {
    let library = library();
    // `orrery lesson check` covers the course; see tests/engine/course.rs.
    let groups = ["lessons", "figures", RAFT];
    let narrated = library.groups.iter().filter(|group| groups.contains(&group.id));
    let lessons: Vec<_> = narrated.flat_map(|group| &group.examples).collect();
    assert!(!lessons.is_empty());
    for lesson in lessons {
        let (script, errors) = Script::parse(&lesson.text);
        assert_eq!(errors, [], "{}", lesson.id);
        let transcript = orrery_scenario::run(&script);
        let differences: Vec<_> = transcript.differences().map(|(_, text)| text).collect();
        assert_eq!(differences, [""; 0], "{}:\n{transcript}", lesson.id);
        for translation in script.beats.iter().flat_map(|step| &step.words) {
            assert!(
                !translation.heading.is_empty() && !translation.text.is_empty(),
                "{}",
                lesson.id
            );
        }
    }
}

#[test]
fn every_manifest_and_lesson_is_in_the_index() {
    let library = library();
    for (path, _) in orrery_bundle::unpack(&bundle()) {
        let file = path.rsplit('/').next().unwrap();
        let is_listed = library.entries().any(|entry| entry.file == file);
        let is_entry = file.ends_with(".yaml") || file.ends_with(SCRIPT);
        assert!(is_listed || !is_entry, "add {path} to examples/index.txt");
    }
}

#[test]
fn scripts_install_every_addon_as_it_is_in_the_library() {
    let scripts = [
        "balancer",
        "gateway",
        "ingress",
        "pod-network-installed",
        "calico-installed",
        "storage-installed",
        "local-path-installed",
        "autoscaler-follows-load",
        "addons-installed",
        "website-operator",
    ];
    let path = |name| checkout().join(format!("tests/scenarios/{name}.case"));
    let scripts = scripts.map(|name| std::fs::read_to_string(path(name)).unwrap()).concat();
    for ExampleView { file, text, .. } in group("installed") {
        let written = format!("file {file} <<EOF\n{text}EOF\n");
        let directive = format!("\naddon {}\n", file.trim_end_matches(".yaml"));
        let is_installed = scripts.contains(&written) || scripts.contains(&directive);
        assert!(is_installed, "no script installs {file} as it is in the library");
    }
}

#[test]
fn working_examples_have_no_errors() {
    for ExampleView { file, text, .. } in group("works") {
        let found = Checker::default().check(&text, &mut Offline);
        assert!(found.iter().all(|it| it.severity != Severity::Error), "{file}: {found:#?}");
        assert_eq!(orrery_scenario::user_file::diagnose_annotations(&text), [], "{file}");
    }
}
