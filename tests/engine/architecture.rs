//! Holds `ARCHITECTURE.md` and `docs/reference/library.md` against the crates and the library.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use orrery_testkit::checkout;

use super::tidy::walk;

type Names = BTreeSet<String>;

/// Dependencies that no source names: they only unify features.
const FEATURES_ONLY: &str = "workspace-hack";
/// The group that only tests and optional features use.
const DEV: &str = "dev";

fn read(path: &str) -> String {
    fs::read_to_string(checkout().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn folders(path: &str) -> Names {
    let entries = fs::read_dir(checkout().join(path)).unwrap().map(Result::unwrap);
    let folders = entries.filter(|entry| entry.path().is_dir());
    folders.map(|entry| entry.file_name().into_string().unwrap()).collect()
}

/// Returns the group of each crate.
fn groups() -> BTreeMap<String, String> {
    let members = |group: String| {
        folders(&format!("crates/{group}")).into_iter().map(move |name| (name, group.clone()))
    };
    folders("crates").into_iter().flat_map(members).collect()
}

fn folder(name: &str) -> String {
    groups().get(name).map_or(name.to_owned(), |group| format!("crates/{group}/{name}"))
}

/// Returns the keys of those tables of a package's manifest whose names are wanted.
fn dependencies(dir: &str, is_wanted: impl Fn(&str) -> bool) -> Names {
    let manifest = read(&format!("{dir}/Cargo.toml"));
    let tables = manifest.split("\n[").filter_map(|table| table.split_once("]\n"));
    let lines = tables.filter(|(name, _)| is_wanted(name)).flat_map(|(_, body)| body.lines());
    let keys = lines.filter(|line| line.starts_with(char::is_lowercase));
    keys.map(|line| line.split(['.', ' ']).next().unwrap().to_owned()).collect()
}

/// Returns the Rust source below some directories.
fn source(dirs: &[&str]) -> String {
    let mut all = String::new();
    for dir in dirs {
        walk(&checkout().join(dir), dir, &mut |path, text| {
            all += if path.ends_with(".rs") { text } else { "" };
        });
    }
    all
}

/// Returns the crates that each crate uses, and those that the page uses.
fn graph() -> BTreeMap<String, Names> {
    let names = groups().into_keys().chain(["page".into()]);
    let edges = names.map(|name| {
        let dir = folder(&name);
        let all =
            dependencies(&dir, |table| table.ends_with("dependencies") && !table.contains("dev-"));
        (name, all.iter().filter_map(|it| it.strip_prefix("orrery-")).map(Into::into).collect())
    });
    edges.collect()
}

fn reaches(graph: &BTreeMap<String, Names>, from: &str, to: &str) -> bool {
    let mut seen = Names::new();
    let mut open = vec![from];
    while let Some(name) = open.pop() {
        let used = graph.get(name).into_iter().flatten();
        open.extend(used.filter(|it| seen.insert((*it).clone())).map(String::as_str));
    }
    seen.contains(to)
}

/// Returns the groups that each group rests on, from the table in `ARCHITECTURE.md`.
fn layers() -> BTreeMap<String, Names> {
    let page = read("ARCHITECTURE.md");
    let (_, table) = page.split_once("| Rests on |\n|---|---|---|\n").expect("a table of groups");
    let row = |line: &str| {
        let group = line.split('`').nth(1).unwrap().to_owned();
        let cell = line.trim_end_matches('|').rsplit('|').next().unwrap();
        let below = cell.split_whitespace().filter(|word| !["none", "any"].contains(word));
        (group, below.map(Into::into).collect())
    };
    table.lines().take_while(|line| line.starts_with('|')).map(row).collect()
}

#[test]
fn a_group_uses_only_the_groups_below_it() {
    let allowed = layers();
    let groups = groups();
    let group_of = |name: &String| groups.get(name).unwrap_or(name).clone();
    let mut used_arrows = BTreeSet::new();
    for (name, used) in graph().iter().filter(|(name, _)| group_of(name) != DEV) {
        let from = group_of(name);
        assert!(!reaches(&allowed, &from, &from), "{from} rests on itself");
        for other in used {
            let to = group_of(other);
            let optional = format!("orrery-{other} = {{ workspace = true, optional = true }}");
            let is_allowed = match to.as_str() {
                DEV => read(&format!("{}/Cargo.toml", folder(name))).contains(&optional),
                _ => to == from || reaches(&allowed, &from, &to),
            };
            assert!(is_allowed, "{name} uses {other}, but {from} may not use {to}");
            used_arrows.insert((from.clone(), to));
        }
    }
    for (from, to) in allowed.iter().flat_map(|(from, all)| all.iter().map(move |to| (from, to))) {
        assert!(used_arrows.contains(&(from.clone(), to.clone())), "{from} does not use {to}");
    }
}

#[test]
fn the_check_knows_no_user_interface_and_the_page_no_simulation() {
    let allowed = layers();
    for (from, to) in [("check", "ui"), ("advice", "ui"), ("page", "api"), ("engine", "findings")] {
        assert!(!reaches(&allowed, from, to), "{from} may use {to}");
    }
}

#[test]
fn no_crate_uses_what_it_must_not_know() {
    let graph = graph();
    for (from, to) in [
        ("cluster", "bundle"),
        ("kubectl", "raft"),
        ("presenter", "bench"),
        ("player", "ui-model"),
        ("page", "sim"),
        ("wasm", "repository"),
        ("repository", "stress"),
    ] {
        assert!(!reaches(&graph, from, to), "{from} depends on {to}");
    }
}

#[test]
fn each_crate_is_marked_as_boundary_or_internal() {
    for (name, group) in groups() {
        let page = read(&format!("crates/{group}/README.md"));
        let heading = format!("## `{name}`\n\n");
        let (_, text) = page.split_once(&heading).unwrap_or_else(|| panic!("{name} is missing"));
        let is_marked = text.starts_with("**API boundary.**") || text.starts_with("**Internal.**");
        assert!(is_marked, "{name} is not marked");
    }
}

#[test]
fn the_diagram_names_every_group_and_crate() {
    let page = read("ARCHITECTURE.md");
    let diagram = page.split("```").nth(1).expect("a diagram");
    let words: BTreeSet<&str> = diagram.split_whitespace().collect();
    for (name, group) in groups() {
        assert!(words.contains(name.as_str()), "the diagram lacks {name}");
        assert!(words.contains(group.to_uppercase().as_str()), "the diagram lacks {group}");
    }
}

#[test]
fn a_crate_at_level_1_has_only_optimized_dependencies() {
    let manifest = read("Cargo.toml");
    let profile = manifest.split("\n[").find(|it| it.starts_with("profile.dev.package]")).unwrap();
    let levels: BTreeMap<_, _> =
        profile.lines().filter_map(|line| line.split_once(".opt-level = ")).collect();
    assert_eq!(levels["orrery-sim"], "1");
    for (name, _) in levels.iter().filter(|(_, level)| **level == "1") {
        let dir = folder(name.trim_start_matches("orrery-"));
        for dependency in dependencies(&dir, |table| table == "dependencies") {
            assert!(levels.contains_key(&*dependency), "{dependency} slows the tests of {name}");
        }
    }
}

fn has_word(source: &str, word: &str) -> bool {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
    source.match_indices(word).any(|(at, _)| {
        !source[..at].ends_with(is_in_word) && !source[at + word.len()..].starts_with(is_in_word)
    })
}

#[test]
fn every_dependency_is_used() {
    let of_crates = groups().into_keys().filter(|name| name != FEATURES_ONLY);
    let mut packages: Vec<_> = of_crates.map(|name| folder(&name)).collect();
    packages.extend([".", "page", "tests/consensus"].map(String::from));
    let tools = folders("xtask").into_iter().filter(|name| name != "src");
    packages.extend(tools.map(|name| format!("xtask/{name}")));
    let mut unused = Vec::new();
    for dir in packages {
        let source = match dir.as_str() {
            "." => {
                source(&["src", "tests/cases", "tests/engine", "tests/released"])
                    + &read("build.rs")
            }
            "page" => source(&["page/src"]),
            // Its tests include a file of `testkit`.
            "crates/api/api" => source(&["crates/api/api", "crates/dev/testkit"]),
            dir => source(&[dir]),
        };
        let is_table =
            |name: &str| name.ends_with("dependencies") && !name.starts_with("workspace");
        for name in dependencies(&dir, is_table) {
            let in_code = name.replace("md-5", "md5").replace('-', "_");
            if !name.ends_with(FEATURES_ONLY) && !has_word(&source, &in_code) {
                unused.push(format!("{dir}: {name}"));
            }
        }
    }
    assert!(unused.is_empty(), "unused dependencies:\n{}", unused.join("\n"));
}

/// Returns the names in the last cell of a row of `docs/reference/library.md`.
fn listed(row: &str) -> Names {
    let page = read("docs/reference/library.md");
    let line = page.lines().rfind(|line| line.starts_with(&format!("| `{row}` |"))).unwrap();
    let cell = line.trim_end_matches('|').rsplit('|').next().unwrap();
    cell.split('`').skip(1).step_by(2).map(Into::into).collect()
}

/// Returns the lines that declare a public item and are not `#[doc(hidden)]`, each with the rest of
/// the source.
fn documented(source: &str, indent: &str) -> Vec<String> {
    let lines: Vec<&str> = source.lines().collect();
    let is_hidden = |at: usize| {
        let attributes = lines[..at].iter().rev().take_while(|it| it.trim().starts_with("#["));
        attributes.into_iter().any(|it| it.contains("doc(hidden)"))
    };
    let public = (0..lines.len()).filter(|at| lines[*at].starts_with(&format!("{indent}pub ")));
    public.filter(|at| !is_hidden(*at)).map(|at| lines[at..].join(" ").trim().to_owned()).collect()
}

/// Returns the names that an item declares or re-exports.
fn names(item: &str) -> Vec<String> {
    match item.strip_prefix("pub use ") {
        Some(tree) => {
            let leaves = tree.split(';').next().unwrap().rsplit("::").next().unwrap();
            let names = leaves.split(['{', '}', ',', ' ']).filter(|name| !name.is_empty());
            names.map(Into::into).collect()
        }
        None if item.starts_with("pub mod ") => Vec::new(),
        None => {
            let head = item.split(['(', '<', '{']).next().unwrap();
            vec![head.split_whitespace().last().unwrap().to_owned()]
        }
    }
}

#[test]
fn the_library_documents_only_what_the_manual_lists() {
    for (module, file, indent) in [
        ("api", "api", ""),
        ("cluster", "cluster", ""),
        ("etcd::raft", "etcd", "    "),
        ("manifest", "manifest", ""),
        ("scenario", "scenario", ""),
        ("scenario::link", "scenario", "    "),
        ("serve", "serve/mod", ""),
        ("sim", "sim", ""),
        ("timeline", "timeline", ""),
    ] {
        let items = documented(&read(&format!("src/{file}.rs")), indent);
        assert_eq!(items.iter().flat_map(|it| names(it)).collect::<Names>(), listed(module));
    }
    let hidden_block = "#[doc(hidden)]\nimpl ";
    let cluster = source(&["crates/engine/cluster/src"]).replace(hidden_block, "");
    for name in ["Cluster", "Session"] {
        let header = format!("\nimpl {name} {{\n");
        let blocks = cluster.split(&header).skip(1).map(|it| it.split("\n}\n").next().unwrap());
        let methods = blocks.flat_map(|block| documented(block, "    "));
        assert_eq!(methods.flat_map(|it| names(&it)).collect::<Names>(), listed(name));
    }
}
