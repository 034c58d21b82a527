//! Replaces the generated names of the author's cluster, and placeholders, with the reader's.

use orrery_view::tutorial::Block;

use crate::prompts::QUOTED;
use crate::text::{capture, ends_word, is_listed, patterns, words};

/// How many of the author's names for one workload are told apart.
const NAMES_MAX: usize = 256;
/// The words of a placeholder that name no workload.
const GENERAL_WORDS: &str = "pod podname name id your my the of any one new old first second \
    from in above previous earlier last step section output created deployed running here";

patterns! {
    /// A pod of a Deployment or a CronJob. Authors also make such names up.
    POD_WITH_HASH = r"^(.+)-(?:[0-9a-f]{5,10}|[0-9b-df-hj-np-tv-z]{6,10}|x{3,10})-[a-z0-9]{5}$";
    /// A pod of a DaemonSet, a Job or a ReplicaSet.
    POD = r"^(.+)-(?:[24-9b-df-hj-np-tv-xz]{5}|abc\w\w)$";
    /// A ReplicaSet of a Deployment, or a Job of a CronJob.
    OWNER = r"^(.+)-[0-9bcdfx]{6,10}$";
    PLACEHOLDER = concat!(
        r"(?i)(?:^|[^<$\w])(<[^\s<>|&(/][^<>|&\n]*[^\s<>|&]>",
        r"|[\[{](?:pod|파드)[ _-]?(?:name|이름|명)?[\]}])",
    );
    /// A word in brackets or braces, which is no pattern, list or test.
    BRACKETED = concat!(
        r"[ /=:](\{[a-zA-Z가-힣]{2}[\w가-힣 -]*\}",
        r"|\[[a-zA-Z가-힣]{2}[\w가-힣 -]*\])(?:[\s/:=]|-?$)",
    );
    /// A name whose generated end is left to the reader, such as `web-<hash>-<id>`.
    OPEN_ENDED = r"[a-z0-9][a-z0-9-]*(?:-<(?i:[\w -]*(?:pod|id|hash|suffix|random|xxx)[\w -]*)>)+";
    POD_PLACEHOLDER = concat!(
        r"(?i)(pod|파드)[ _-]?(name|id|이름|명)?",
        r"([ _-]?\d?|[ _-](from|above|created|deployed|here)[\w -]*).$",
    );
    WANTS_NEW = r"(?i)\bnew\b|새";
    WANTS_OLD = r"(?i)\bold\b|기존";
    DELETES_POD = r"delete po(ds?)? [<\[{]";
}

/// What the generated names of one workload's pods, or of its ReplicaSets or Jobs, share.
#[derive(Clone, Copy, PartialEq)]
enum Family<'a> {
    Pods(&'a str),
    Owners(&'a str),
}

fn family(name: &str) -> Option<Family<'_>> {
    if !name.contains('-') || name.ends_with("-https") || name.ends_with("-httpd") {
        return None;
    }
    let pods = capture(&POD_WITH_HASH, name).or_else(|| capture(&POD, name));
    pods.map(Family::Pods).or_else(|| capture(&OWNER, name).map(Family::Owners))
}

/// Returns the workload of a generated name.
pub(crate) fn workload_of(name: &str) -> Option<&str> {
    family(name).map(|(Family::Pods(workload) | Family::Owners(workload))| workload)
}

/// Returns the seconds of an age, such as `5m30s`.
pub(crate) fn age_seconds(age: &str) -> Option<u64> {
    let units = [('s', 1), ('m', 60), ('h', 3600), ('d', 86_400), ('y', 365 * 86_400)];
    let seconds = |part: &str| {
        let (unit, seconds) = units.iter().find(|it| part.ends_with(it.0))?;
        Some(u64::from(part.strip_suffix(*unit)?.parse::<u16>().ok()?) * seconds)
    };
    let total: Option<u64> = age.split_inclusive(char::is_alphabetic).map(seconds).sum();
    total.filter(|_| !age.is_empty())
}

/// Returns the first placeholder that the reader must fill in, such as `<pod-name>`.
pub fn placeholder(command: &str) -> Option<&str> {
    let head = command.split("<<").next().unwrap_or(command);
    let mut found = QUOTED
        .split(head)
        .filter_map(|part| capture(&PLACEHOLDER, part).or_else(|| capture(&BRACKETED, part)));
    // `<in.yaml 2>` is two redirections.
    found.find(|found| !found.ends_with(" 2>"))
}

/// Returns the command with the reader's names in place of the author's, or `None` if none changes.
///
/// `existing` names the reader's pods, ReplicaSets and Jobs, oldest first. Two names of one command
/// never become the same.
pub fn own_names(command: &str, existing: &[impl AsRef<str>], blocks: &[Block]) -> Option<String> {
    let existing: Vec<&str> = existing.iter().map(AsRef::as_ref).collect();
    let changed = replace_names(command, &existing, blocks);
    (changed != command).then_some(changed)
}

fn replace_names(command: &str, existing: &[&str], blocks: &[Block]) -> String {
    let first_line = command.lines().next().unwrap_or_default();
    let at = blocks.iter().rposition(|block| block.text.contains(first_line));
    let so_far = at.map_or(blocks, |at| &blocks[..=at]);
    let mut changed = complete_names(command, existing);
    let generated = words(command).filter_map(|word| Some((word, family(word)?)));
    for (name, family) in generated.take(NAMES_MAX) {
        if existing.contains(&name) || is_chosen(name, so_far) {
            continue;
        }
        let mut own = members(family, &mut existing.iter().copied());
        // `kubectl run` once made a Deployment, and now makes a pod of that very name.
        if let Family::Pods(workload) = family
            && own.is_empty()
            && existing.contains(&workload)
            && so_far.iter().any(|block| block.text.contains(&format!("run {workload} ")))
        {
            own.push(workload);
        }
        if own.is_empty() {
            own.extend(existing.iter().filter(|it| is_indexed_pod(it, family)).take(NAMES_MAX));
        }
        let rank = rank(name, family, own.len(), so_far);
        let mut candidates = own.iter().cycle().skip(rank).take(own.len());
        if let Some(own) = candidates.find(|own| words(&changed).all(|word| word != **own)) {
            changed = replace_word(&changed, name, own);
        }
    }
    while let Some(blank) = placeholder(&changed).filter(|blank| POD_PLACEHOLDER.is_match(blank))
        && !changed.contains(&format!("-{blank}"))
        && let Some(pod) = pod_for(blank, &changed, existing, so_far)
    {
        changed = changed.replace(blank, pod);
    }
    changed
}

/// Returns whether a pod belongs to an indexed Job of a family, so that its name has the index.
fn is_indexed_pod(name: &str, wanted: Family) -> bool {
    let parts = capture(&POD, name).and_then(|it| it.rsplit_once('-'));
    parts.is_some_and(|(job, index)| Family::Pods(job) == wanted && index.parse::<u32>().is_ok())
}

/// Fills in the names that end in a placeholder.
fn complete_names(command: &str, existing: &[&str]) -> String {
    let wants_owner = words(command).any(|it| is_listed("rs replicaset replicasets job jobs", it));
    let mut changed = command.to_owned();
    for found in OPEN_ENDED.find_iter(command).take(NAMES_MAX) {
        let start = found.as_str().split("-<").next().unwrap_or_default();
        let workload = capture(&OWNER, start).unwrap_or(start);
        let family = if wants_owner { Family::Owners(workload) } else { Family::Pods(workload) };
        let own = members(family, &mut existing.iter().copied());
        if let Some(own) = own.iter().find(|own| words(&changed).all(|word| word != **own)) {
            changed = changed.replacen(found.as_str(), own, 1);
        }
    }
    changed
}

/// Returns whether the author chose a name that only looks generated.
fn is_chosen(name: &str, blocks: &[Block]) -> bool {
    let declarations = [format!("run {name} "), format!("\nmetadata:\n  name: {name}\n")];
    let declares = |text: &str| declarations.iter().any(|declaration| text.contains(declaration));
    !POD_WITH_HASH.is_match(name) && blocks.iter().any(|block| declares(&block.text))
}

/// Returns the distinct names that belong to a family, in order.
fn members<'a>(wanted: Family, names: &mut dyn Iterator<Item = &'a str>) -> Vec<&'a str> {
    let (Family::Pods(workload) | Family::Owners(workload)) = wanted;
    let mut members = Vec::new();
    for name in names.filter(|name| name.starts_with(workload)) {
        if members.len() < NAMES_MAX && !members.contains(&name) && family(name) == Some(wanted) {
            members.push(name);
        }
    }
    members
}

/// Returns the place of `name` among the author's names of its family, by first appearance. If the
/// author has had more than the reader's `count`, only those of the latest listing are counted.
fn rank(name: &str, family: Family, count: usize, blocks: &[Block]) -> usize {
    let mut names = members(family, &mut blocks.iter().flat_map(|block| words(&block.text)));
    let mut listings = blocks.iter().rev().map(|block| members(family, &mut words(&block.text)));
    if names.len() > count
        && let Some(latest) =
            listings.find(|listed| listed.len() >= count && listed.contains(&name))
    {
        names.retain(|name| latest.contains(name));
    }
    let by_age = matches!(family, Family::Owners(_)).then(|| rank_by_age(name, &names, blocks));
    by_age.flatten().or(names.iter().position(|other| *other == name)).unwrap_or(0)
}

/// Returns how many of `names` are older than `name` in the latest table that has them all. kubectl
/// sorts by name, so a new ReplicaSet can appear before the old one.
fn rank_by_age(name: &str, names: &[&str], blocks: &[Block]) -> Option<usize> {
    let mut tables = blocks.iter().rev().flat_map(|block| block.text.rsplit("NAME "));
    tables.find_map(|table| {
        let own = seniority(name, table)?;
        let all = names.iter().map(|other| seniority(other, table)).collect::<Option<Vec<_>>>()?;
        let is_distinct = all.iter().filter(|other| **other == own).count() == 1;
        is_distinct.then(|| all.iter().filter(|other| **other > own).count())
    })
}

/// Returns a row's age in seconds, and whether it is scaled to zero, which breaks ties.
fn seniority(name: &str, table: &str) -> Option<(u64, bool)> {
    table.lines().rev().find_map(|row| {
        let cells = row.split_once(name)?.1.strip_prefix("  ")?.trim_start();
        let seconds = cells.rsplit(' ').find_map(age_seconds)?;
        Some((seconds, cells.starts_with("0 ")))
    })
}

fn replace_word(text: &str, from: &str, to: &str) -> String {
    let pieces = text.split_inclusive(ends_word).flat_map(|piece| {
        let (word, end) = piece.split_at(piece.trim_end_matches(ends_word).len());
        [if word == from { to } else { word }, end]
    });
    pieces.collect()
}

/// Returns a pod of the workload that a placeholder names, or else that the page named last.
fn pod_for<'a>(
    blank: &str,
    command: &str,
    existing: &[&'a str],
    blocks: &[Block],
) -> Option<&'a str> {
    let unused = existing.iter().copied().filter(|name| words(command).all(|word| word != *name));
    let with_workload = |name: &'a str| match family(name) {
        Some(Family::Pods(workload)) => Some((name, workload)),
        Some(Family::Owners(_)) => None,
        None => Some((name, name)),
    };
    let mut pods: Vec<(&str, &str)> = unused.filter_map(with_workload).take(NAMES_MAX).collect();
    // A reader who has deleted a pod looks at its replacement.
    let has_deleted = blocks.iter().rev().skip(1).any(|block| DELETES_POD.is_match(&block.text));
    if WANTS_NEW.is_match(blank) || has_deleted && !WANTS_OLD.is_match(blank) {
        pods.reverse();
    }
    // A Job or a ReplicaSet has the name of its pods' workload, so the longer name is the pod's.
    let find = |fits: &dyn Fn(&str) -> bool| {
        let fitting = pods.iter().rev().filter(|(_, workload)| fits(workload));
        fitting.map(|(name, _)| *name).max_by_key(|name| name.len())
    };
    let blank = blank.to_ascii_lowercase();
    let is_hint = |word: &&str| word.len() > 1 && !is_listed(GENERAL_WORDS, word);
    let hints: Vec<&str> =
        blank.split(|c: char| !c.is_ascii_alphabetic()).filter(is_hint).collect();
    if !hints.is_empty() {
        return find(&|workload| hints.iter().all(|hint| workload.contains(hint)));
    }
    let mut mentioned = blocks.iter().flat_map(|block| words(&block.text)).rev();
    mentioned.find_map(|word| find(&|workload| workload == word))
}
