//! Compares a command's output with the output that the page shows for it.
//!
//! Generated names, ages, addresses and versions never count. A status counts only if it would
//! last, so `ContainerCreating` on the page contradicts nothing.
//!
//! Only the first 300 lines of an output are read.

use crate::names::{age_seconds, workload_of};

/// The most lines of either output that are compared.
const LINES_MAX: usize = 300;
/// The most lines of the page that a difference lists.
const LISTED_MAX: usize = 3;
/// The age in seconds from which a pod on the page is no longer just starting.
const SETTLED_AGE: u64 = 60;
/// The age in seconds up to which the restarts of a pod on the page are part of the exercise.
const EXERCISE_AGE: u64 = 600;
/// The statuses that last. Those of one entry alternate, or mean the same.
const STATUSES: [&str; 12] = [
    "Running",
    "Completed Complete Succeeded",
    "Error CrashLoopBackOff OOMKilled Failed StartError RunContainerError",
    "ImagePullBackOff ErrImagePull InvalidImageName",
    "CreateContainerConfigError",
    "Pending",
    "Evicted",
    "Bound",
    "Available",
    "Released",
    "Ready",
    "NotReady",
];

/// How an output relates to the page's.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Comparison {
    /// It has what the page shows, which may be nothing.
    #[default]
    Agrees,
    /// The command failed, and the page shows the same error.
    ShownError,
    /// It lacks these lines of the page. `is_early` if it has no values yet.
    Differs { lines: Vec<String>, is_early: bool },
    /// It has another status than the page.
    Contradicts { shown: String, own: String },
}

/// Returns whether a word changes from cluster to cluster, as an address, a time or a hash does.
fn is_volatile(word: &str) -> bool {
    let digits = word.bytes().filter(u8::is_ascii_digit).count();
    let is_hash = word.len() >= 8 && word.bytes().all(|it| it.is_ascii_hexdigit() || it == b'-');
    let is_numeric = word.trim_start_matches('v').starts_with(|c: char| c.is_ascii_digit());
    digits > 0 && (is_hash || is_numeric && (digits > 4 || word.contains(['.', ':', '-'])))
        || age_seconds(word).is_some()
}

/// Returns the words of a line, with `*` for what is volatile or generated.
fn masked(line: &str) -> Vec<String> {
    let words = line.split(|c: char| c.is_whitespace() || "/,\"'()=".contains(c));
    let mask = |word: &str| match workload_of(word) {
        _ if is_volatile(word.trim_end_matches([':', '.'])) => "*".to_owned(),
        Some(workload) => format!("{workload}-*"),
        None => word.to_owned(),
    };
    words.filter(|word| !word.is_empty()).map(mask).collect()
}

fn lines(output: &str) -> impl Iterator<Item = &str> + Clone {
    let has_text = |line: &&str| line.contains(char::is_alphanumeric);
    output.lines().map(str::trim).filter(has_text).take(LINES_MAX)
}

/// Returns whether the page shows an error, in nearly the same words and about the same names.
pub(crate) fn shows_error(page: &str, error: &str) -> bool {
    let own = masked(error.lines().next().unwrap_or_default());
    let is_own = |word: &&String| own.contains(word);
    lines(page).any(|line| {
        let shown = masked(line);
        let mut names = line.split('"').skip(1).step_by(2).flat_map(masked);
        let shared = shown.iter().filter(is_own).count();
        shown.len() >= own.len().min(4)
            && shown.first() == own.first()
            && 5 * shared >= 4 * shown.len()
            && names.all(|name| own.contains(&name))
    })
}

/// A row of a table that has a status.
struct Row<'a> {
    name: Vec<String>,
    /// The name and the status, as they were printed.
    text: String,
    /// The entry of [`STATUSES`], or else the status itself.
    class: &'a str,
    is_ready: bool,
    is_settled: bool,
    has_restarted: bool,
    age: u64,
}

fn rows(output: &str) -> Vec<Row<'_>> {
    let mut rows = Vec::new();
    let mut name_column = None;
    for line in lines(output) {
        let cells: Vec<&str> = line.split_whitespace().collect();
        if let Some(at) = cells.iter().take(2).position(|cell| *cell == "NAME") {
            name_column = cells.contains(&"STATUS").then_some(at);
        } else if let Some(cells) = name_column.and_then(|at| cells.get(at..)) {
            rows.extend(row(cells));
        }
    }
    rows
}

fn row<'a>(cells: &[&'a str]) -> Option<Row<'a>> {
    let (name, rest) = cells.split_first()?;
    let class_of = |cell: &str| {
        let status = cell.split(',').next()?;
        STATUSES.into_iter().find(|class| class.split(' ').any(|it| it == status))
    };
    let count = rest.first().and_then(|cell| cell.split_once('/'));
    let status = *rest.iter().find(|cell| class_of(cell).is_some()).or(count.and(rest.get(1)))?;
    let class = class_of(status);
    let is_ready = status != "Running" || count.is_none_or(|(ready, all)| ready == all);
    let age = rest.iter().rev().find_map(|cell| age_seconds(cell)).unwrap_or(0);
    // A container that keeps crashing runs now and then.
    let has_restarted = status == "Running" && rest.get(2).is_some_and(|restarts| *restarts != "0");
    let may_pass = !is_ready || matches!(status, "Pending" | "NotReady");
    let text =
        if is_ready { format!("{name} {status}") } else { format!("{name} {} {status}", rest[0]) };
    Some(Row {
        name: masked(name),
        text,
        class: class.unwrap_or(status),
        is_ready,
        is_settled: class.is_some() && (!may_pass && !has_restarted || age >= SETTLED_AGE),
        has_restarted,
        age,
    })
}

/// Returns whether the page shows a moment that passes, so that a wait would miss it.
pub(crate) fn is_passing(page: &str) -> bool {
    rows(page).iter().any(|row| row.class == "Terminating")
}

fn contradiction(page: &str, own: &str) -> Option<(String, String)> {
    let first = |output| lines(output).next().unwrap_or_default();
    if matches!((first(page), first(own)), ("yes", "no") | ("no", "yes")) {
        return Some((first(page).into(), first(own).into()));
    }
    let shown_rows = rows(page);
    if first(own).starts_with("No resources found") {
        let name = lines(page).nth(1)?.split_whitespace().next()?;
        let is_table = first(page).starts_with("NAME ") && !page.contains("No resources");
        let lasts = shown_rows.is_empty() || shown_rows.iter().any(|row| row.is_settled);
        return (is_table && lasts).then(|| (name.into(), "no resources".into()));
    }
    let own_rows = rows(own);
    let agree = |shown: &Row, own: &Row| {
        let has_ended = shown.class == "Running" && own.class == STATUSES[1];
        !shown.is_settled || has_ended || shown.class == own.class && shown.is_ready == own.is_ready
    };
    own_rows.iter().find_map(|row| {
        let namesakes = || shown_rows.iter().filter(|it| it.name == row.name);
        let mut siblings = own_rows.iter().filter(|it| it.name == row.name);
        let is_shown = siblings.any(|own| namesakes().any(|shown| agree(shown, own)));
        Some((namesakes().next_back().filter(|_| !is_shown)?.text.clone(), row.text.clone()))
    })
}

/// Returns the rows of the page whose pods have restarted, if their namesakes have yet to.
fn awaited_restarts(page: &str, own: &str) -> Vec<String> {
    let own = rows(own);
    let is_awaited = |shown: &Row| {
        let mut namesakes = own.iter().filter(|it| it.name == shown.name).peekable();
        shown.has_restarted
            && shown.age <= EXERCISE_AGE
            && namesakes.peek().is_some()
            && namesakes.all(|it| it.class == "Running" && !it.has_restarted)
    };
    rows(page).into_iter().filter(is_awaited).map(|it| it.text + " with restarts").collect()
}

/// Compares the output of a command that has succeeded. `may_refuse` if the API server could have
/// refused it.
pub(crate) fn compare(page: &str, own: &str, may_refuse: bool) -> Comparison {
    let refusal = lines(page).next().filter(|line| line.starts_with("Error from server"));
    if let Some(refusal) = refusal.filter(|_| may_refuse) {
        let shown = refusal.split(':').next().unwrap_or(refusal).to_owned();
        return Comparison::Contradicts { shown, own: "no error".to_owned() };
    }
    if let Some((shown, own)) = contradiction(page, own) {
        return Comparison::Contradicts { shown, own };
    }
    let awaited = awaited_restarts(page, own);
    if !awaited.is_empty() {
        return Comparison::Differs { lines: awaited, is_early: true };
    }
    let own_lines: Vec<Vec<String>> = lines(own).map(masked).collect();
    let is_missing = |line: &&str| {
        let shown = masked(line);
        // A newer kubectl prints more columns.
        !own_lines.iter().any(|own| shown.iter().all(|word| own.contains(word)))
    };
    let missing: Vec<String> =
        lines(page).filter(is_missing).take(LISTED_MAX).map(Into::into).collect();
    let awaits = |value: &str| own.contains(value) && !page.contains(value);
    let is_early =
        own_lines.is_empty() || ["<unknown>", "<pending>", "<no value>"].into_iter().any(awaits);
    if missing.is_empty() {
        Comparison::Agrees
    } else {
        Comparison::Differs { lines: missing, is_early }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(rows: &str) -> String {
        format!("NAME READY STATUS RESTARTS AGE IP\n{rows}\n")
    }

    #[test]
    fn names_ages_and_addresses_do_not_count() {
        let page = table("web-6c9d8b7f54-4kq2x   1/1   Running   0   3d2h   172.17.0.5");
        let own = table("web-7bcd5f9c44-x2w7z 1/1 Running 0 9s 10.244.1.2");
        assert_eq!(compare(&page, &own, true), Comparison::Agrees);
    }

    #[test]
    fn only_a_lasting_status_is_contradicted() {
        for (page, own, contradicts) in [
            ("a 1/1 Running 0 5m", "a 0/1 CrashLoopBackOff 3 1m", true),
            ("a 0/1 ImagePullBackOff 0 5s", "a 1/1 Running 0 5s", true),
            ("a 0/1 Running 0 5m", "a 1/1 Running 0 5s", true),
            ("a 0/1 Pending 0 5m", "a 1/1 Running 0 5s", true),
            ("a 0/1 Pending 0 1s", "a 1/1 Running 0 5s", false),
            ("a 0/1 ContainerCreating 0 5m", "a 1/1 Running 0 5s", false),
            ("a 0/1 Error 1 9s", "a 0/1 CrashLoopBackOff 1 9s", false),
            ("a 1/1 Running 0 2s", "a 0/1 Completed 0 9s", false),
            ("b 1/1 Running 0 5m", "a 0/1 Error 0 9s", false),
        ] {
            let found = compare(&table(page), &table(own), true);
            assert_eq!(
                matches!(found, Comparison::Contradicts { .. }),
                contradicts,
                "{page}, {own}"
            );
        }
        let none = compare(&table("a 1/1 Running 0 9s"), "No resources found in default.\n", true);
        assert!(matches!(none, Comparison::Contradicts { .. }));
    }

    #[test]
    fn a_shown_error_must_be_about_the_same_names() {
        let page = "Error from server (NotFound): pods \"ghost\" not found\n";
        assert!(shows_error(page, page));
        assert!(!shows_error(page, &page.replace("ghost", "host")));
        assert!(!shows_error("NAME READY\n", page));
    }
}
