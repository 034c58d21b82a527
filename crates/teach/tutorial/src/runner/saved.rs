//! The runner's part of a saved session: `progress` lines.
//!
//! `progress tutorial` holds the `setup` that Reset runs. `progress page` has a `title`, and an
//! `address` or a pasted `text`. `progress blank` has a `name` and the reader's `value`.
//!
//! `progress command` has the hash of its `block`, its `index` there, `at=BRANCH/INDEX` and, once
//! it has ended, its `outcome` and `output`. `file` is the file that it saved, and each `remedy`
//! one that it took. `helper` marks a command that Orrery added, and `superseded` a replaced try.
//!
//! `progress lab` has the index of the part that is `shown`, and `lenient` once the reader has
//! skipped a failed set-up. `progress attempt` is a run of the lab's scripts.

use orrery_cluster::{Session, Time};
use orrery_scenario::{escape_token, unescape};
use orrery_view::review::fingerprint;
use orrery_view::tutorial::{Source, TutorialPage};

use super::entry::{Anchor, End, Entry, Outcome, Reading, Role};
use super::lab::LabRun;
use super::{Remedy, Runner};

/// The keywords of the outcomes. A failure is written as its exit code.
const OUTCOMES: [(&str, Outcome); 8] = [
    ("done", Outcome::Done),
    ("not-simulated", Outcome::NotSimulated),
    ("stopped", Outcome::Stopped),
    ("timed-out", Outcome::TimedOut),
    ("not-run", Outcome::NotRun),
    ("no-shell", Outcome::NoShell),
    ("incomplete", Outcome::Incomplete),
    ("not-saved", Outcome::NotSaved),
];

/// Returns each block's key: the FNV-1a hash of the page's ID and its text, plus the number of
/// equal blocks before it. Saved sessions hold these keys, so the hash must never change.
pub(super) fn keys(page: &TutorialPage) -> Vec<u64> {
    let mut hashes = Vec::new();
    let mut keys = Vec::new();
    for block in &page.blocks {
        let hash = fingerprint(&[page.id.as_str(), block.text.trim()].join("\0"));
        keys.push(hash.wrapping_add(hashes.iter().filter(|it| **it == hash).count() as u64));
        hashes.push(hash);
    }
    keys
}

/// Returns the value of `NAME=VALUE` in a line, which is empty for a bare `NAME`.
pub(super) fn field<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let mut fields = line.split(' ').map(|it| it.split_once('=').unwrap_or((it, "")));
    fields.find(|it| it.0 == name).map(|it| it.1)
}

pub(super) fn anchor(text: &str) -> Option<Anchor> {
    let (branch, index) = text.split_once('/')?;
    Some(Anchor { branch: branch.parse().ok()?, index: index.parse().ok()? })
}

fn write_entry(entry: &Entry, start: Time) -> String {
    let Anchor { branch, index } = entry.at;
    let text = escape_token(&entry.text);
    let mut line = format!("command block={:x} at={branch}/{index} text={text}", entry.key);
    line.extend(entry.run.map(|run| format!(" run={run}")));
    line.extend(entry.is_first.then_some(" first"));
    line.extend(entry.is_last.then_some(" last"));
    line.extend(entry.is_adapted.then_some(" adapted"));
    line.extend(entry.is_in_container.then_some(" container"));
    line.extend(entry.index.map(|index| format!(" index={index}")));
    line.extend((entry.role == Role::Superseded).then_some(" superseded"));
    line.extend((entry.role == Role::Helper).then_some(" helper"));
    line.extend((!entry.file.is_empty()).then(|| format!(" file={}", escape_token(&entry.file))));
    for remedy in &entry.remedies {
        line += &format!(" remedy={}", escape_token(&remedy.to_text()));
    }
    if let Some(End { after, time, reading }) = &entry.end {
        let micros = time.since(start).as_micros() as u64;
        line += &format!(" after={}/{} time={micros} outcome=", after.branch, after.index);
        match reading.outcome {
            Some(Outcome::Failed(code)) => line += &code.to_string(),
            other => line.extend(OUTCOMES.iter().find(|it| Some(it.1) == other).map(|it| it.0)),
        }
        line.extend(reading.is_cut.then_some(" cut"));
        line += &format!(" output={}", escape_token(&reading.output));
    }
    line
}

fn read_end(line: &str, start: Time) -> Option<End> {
    let outcome = field(line, "outcome")?;
    let outcome = match OUTCOMES.iter().find(|it| it.0 == outcome) {
        Some((_, named)) => *named,
        None => Outcome::Failed(outcome.parse().ok()?),
    };
    Some(End {
        after: anchor(field(line, "after")?)?,
        time: Time::from_micros(start.as_micros().checked_add(field(line, "time")?.parse().ok()?)?),
        reading: Reading {
            outcome: Some(outcome),
            output: unescape(field(line, "output")?),
            is_cut: field(line, "cut").is_some(),
            hints: String::new(),
        },
    })
}

fn read_entry(line: &str, start: Time) -> Option<Entry> {
    let remedies = line.split(' ').filter_map(|it| it.strip_prefix("remedy="));
    let role = match field(line, "superseded") {
        Some(_) => Role::Superseded,
        None if field(line, "helper").is_some() => Role::Helper,
        None => Role::Own,
    };
    Some(Entry {
        index: field(line, "index").and_then(|it| it.parse().ok()),
        file: field(line, "file").map(unescape).unwrap_or_default(),
        role,
        remedies: remedies.filter_map(|it| Remedy::parse(&unescape(it))).collect(),
        review: None,
        key: u64::from_str_radix(field(line, "block")?, 16).ok()?,
        at: anchor(field(line, "at")?)?,
        line: 0,
        text: unescape(field(line, "text")?),
        run: field(line, "run").and_then(|it| it.parse().ok()),
        is_first: field(line, "first").is_some(),
        is_last: field(line, "last").is_some(),
        is_adapted: field(line, "adapted").is_some(),
        is_in_container: field(line, "container").is_some(),
        end: read_end(line, start),
    })
}

impl Runner {
    /// Returns the arguments of the `progress` lines that [`Self::restore`] reads.
    pub fn save(&self, session: &Session) -> Vec<String> {
        let start = session.cluster().config().start;
        let mut lines = vec![format!("tutorial setup={}", escape_token(&self.setup))];
        lines.extend(self.page.source.iter().map(Source::progress));
        for (blank, value) in &self.values {
            lines.push(format!("blank name={} value={}", escape_token(blank), escape_token(value)));
        }
        lines.extend(self.lab.iter().flat_map(|it| it.save(session)));
        lines.extend(self.entries.iter().map(|entry| write_entry(entry, start)));
        lines
    }

    /// Returns the runner of a saved session, if that is a tutorial's. It has no page yet.
    pub fn restore(progress: &[String], session: &Session) -> Option<Self> {
        let (first, lines) = progress.split_first()?;
        let start = session.cluster().config().start;
        let mut runner = Self::default();
        runner.start_over(&unescape(field(first.strip_prefix("tutorial ")?, "setup")?));
        runner.entries = lines.iter().filter_map(|line| read_entry(line, start)).collect();
        runner.lab = LabRun::restore(lines, session);
        for line in lines {
            let text = |name| field(line, name).map(unescape).unwrap_or_default();
            if line.starts_with("page ") {
                let source =
                    Source { title: text("title"), address: text("address"), text: text("text") };
                runner.page.source = Some(source);
            } else if line.starts_with("blank ") {
                runner.fill(text("name"), text("value"));
            }
        }
        Some(runner)
    }
}
