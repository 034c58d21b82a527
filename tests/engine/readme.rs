//! Holds the figures of both READMEs against the manual and the course.

use orrery_testkit::checkout;
use orrery_view::course::Path;

const READMES: [&str; 2] = ["README.md", "README.ko.md"];
const BENCHMARKS: &str = "docs/develop/benchmarks.md";
const FIDELITY: &str = "docs/reference/fidelity.md";

fn read(path: &str) -> String {
    std::fs::read_to_string(checkout().join(path)).unwrap()
}

/// Returns the cells of each table row, without the separators below the headers.
fn rows(page: &str) -> impl Iterator<Item = Vec<&str>> {
    let lines = page.lines().filter_map(|line| line.strip_prefix("| "));
    lines.map(|line| line.split('|').map(str::trim).collect())
}

/// Returns a cell of the first row whose title starts with `title`.
fn cell(path: &str, title: &str, column: usize) -> String {
    let page = read(path);
    let row = rows(&page).find(|cells| cells[0].starts_with(title));
    row.unwrap_or_else(|| panic!("{path} has no row {title:?}"))[column].to_owned()
}

/// Returns a benchmark's number, which must be in this unit.
fn benchmark(title: &str, unit: &str) -> String {
    let figure = cell(BENCHMARKS, title, 1);
    let words: Vec<&str> = figure.split(' ').collect();
    assert_eq!(words[1].trim_end_matches(','), unit, "{BENCHMARKS}: {title}");
    words[0].to_owned()
}

fn seconds(title: &str) -> [String; 2] {
    let seconds = benchmark(title, "s");
    [format!("{seconds} s"), format!("{seconds}초")]
}

fn equal_commands(title: &str) -> [String; 2] {
    let compared = cell(FIDELITY, title, 3);
    let equal = cell(FIDELITY, title, 4);
    [format!("{equal} of {compared} compared"), format!("비교한 {compared}개 중 {equal}개")]
}

#[track_caller]
fn assert_readmes_say(phrases: [String; 2]) {
    for (path, phrase) in READMES.into_iter().zip(phrases) {
        assert!(read(path).replace('\n', " ").contains(&phrase), "{path} should say {phrase:?}");
    }
}

#[test]
fn the_table_has_the_figures_of_the_manual_and_no_others() {
    let conformance = cell(FIDELITY, "[Conformance]", 2);
    let (passed, total) = conformance.split_once(" of ").unwrap();
    let tutorials = cell(FIDELITY, "Tutorials in public", 2);
    let download = benchmark("Download", "MB");
    let figures = [
        equal_commands("`kubectl`"),
        equal_commands("`kubectl`, with third-party data"),
        [format!("{passed} of {total}"), format!("{total}개 중 {passed}개")],
        [tutorials.clone(), tutorials],
        [format!("{download} MB"), format!("{download} MB")],
        seconds("First visit until a pod runs"),
        seconds("10,000 pods on 1,000 nodes, in the browser"),
    ];
    for (language, path) in READMES.into_iter().enumerate() {
        let page = read(path);
        let stated: Vec<&str> = rows(&page).skip(1).map(|cells| cells[1]).collect();
        let measured: Vec<&str> = figures.iter().map(|it| it[language].as_str()).collect();
        assert_eq!(stated, measured, "{path}");
    }
}

#[test]
fn the_times_of_the_commands_are_those_of_the_benchmarks() {
    let tests = benchmark("Tests that need only Rust", "minutes");
    assert_readmes_say([format!("take about {tests} minutes"), format!("테스트는 약 {tests}분")]);
    let build = benchmark("First build of the page", "CPU-minutes");
    assert_readmes_say([format!("takes {build} CPU-minutes"), format!("CPU 시간으로 {build}분")]);
}

#[test]
fn the_counts_are_those_of_the_course() {
    let [paths @ .., challenges] = Path::ALL.map(|path| crate::course::entries(path).len());
    let lessons: usize = paths.iter().sum();
    assert_readmes_say([format!("has {lessons} lessons"), format!("레슨 {lessons}개")]);
    assert_readmes_say([format!("has {challenges} challenges"), format!("챌린지 {challenges}개")]);
}

#[test]
fn the_three_uses_have_more_words_than_the_rest() {
    for (path, heading) in READMES.into_iter().zip(["Three uses\n", "세 가지 용도\n"]) {
        let page = read(path);
        let section = page.split("\n## ").find(|section| section.starts_with(heading)).unwrap();
        let uses = section.split_whitespace().count();
        let rest = page.split_whitespace().count() - uses;
        assert!(uses > rest, "{path}: the uses have {uses} words, and the rest has {rest}");
    }
}
