//! Words the results of a test: its `row`s, its findings and their `proposal`s.

mod change;
mod environments;
mod excerpt;
mod joined;
mod lines;
mod place;
mod proposal;
mod row;
mod steps;

use super::StressTest;
use super::accept::Usage;
use super::baseline::Standing;
use super::cause::Cause;
use orrery_finding_texts::stress as texts;
use orrery_lang::{Lang, Message};
use orrery_load::words::{push_new, say};
use orrery_report::{Finding, Mark, Options, Range, Report, Row, RowState, RunId};
use orrery_sim::SharedSort;

pub(crate) use change::Tally;
pub(crate) use joined::Joined;

pub(crate) fn build(test: &StressTest, lang: Lang) -> Report {
    let causes = test.findings();
    let mut rows = Vec::new();
    for disruption in &test.options.disruptions {
        for (at, table) in test.tables.iter().enumerate().filter(|it| it.1.has(*disruption)) {
            let workload = test.workload_of(at);
            let (mut row, own) = row::build(table, workload, *disruption, lang);
            let tables = [at, test.first_table(at)];
            let number = |own: &Cause| {
                let own = test.in_change(at, *own).unwrap_or(*own);
                causes.iter().position(|(of, cause)| *cause == own && tables.contains(of))
            };
            row.findings = own.iter().filter_map(number).collect();
            if own.iter().all(|cause| test.is_accepted(at, *cause)) && !own.is_empty() {
                row.remark = say(lang, texts::accepted(&row.remark));
            } else if own.first().is_some_and(|it| test.standing(at, *it) == Standing::Old) {
                row.remark = say(lang, texts::since::no_worse(&row.remark));
            }
            rows.push(row);
        }
    }
    let firsts = (0..test.tables.len()).filter(|at| test.first_table(*at) == *at);
    let workloads: Vec<String> = firsts.map(|at| test.names[at].shown.clone()).collect();
    let mut report = filled!(Report {
        options: (*test.options).clone(),
        progress: test.progress(),
        setup: setup(&test.options, workloads.len(), ClusterSize::of(test).as_slice(), lang),
        assumptions: assumptions(&test.options, lang)
            .map(|(name, value, _)| format!("{name}: {value}"))
            .join(" · "),
        workloads: workloads,
        summary: summary(&rows, lang),
        rows: rows,
        findings: causes
            .iter()
            .filter_map(|(at, cause)| finding(test, *at, *cause, lang))
            .collect(),
        combined: proposal::combined(test),
        not_tested: test.notes.untested(lang),
        unused_acceptances: Usage::of(test).unused(lang),
        added: test.notes.added(lang),
        guesses: test.notes.guesses(lang),
        not_covered: test.notes.not_covered(lang),
    });
    if test.baseline.is_some() {
        let mut tally = Tally::default();
        tally.add(test);
        report.change = Some(tally.finish(report.not_tested.is_empty(), lang));
    }
    sort_findings(&mut report);
    report
}

/// Puts the broken findings first, then the most severe, and the accepted ones last. Within a
/// severity, those of a change and those at rest come first, and then those that fail the most
/// runs.
fn sort_findings(report: &mut Report) {
    let mut all: Vec<(usize, Finding)> = report.findings.drain(..).enumerate().collect();
    all.shared_sort_by_key(|(at, it)| {
        let harm = (it.severity, it.worst.disruption.is_of_change(), it.runs == 0, it.runs);
        (it.is_accepted, !it.is_broken, std::cmp::Reverse(harm), *at)
    });
    for row in &mut report.rows {
        let moved = |old: &usize| all.iter().position(|(at, _)| at == old);
        row.findings = row.findings.iter().filter_map(moved).collect();
    }
    report.findings = all.into_iter().map(|(_, it)| it).collect();
}

struct ClusterSize {
    workers: usize,
    zones: usize,
}

impl ClusterSize {
    fn of(test: &StressTest) -> Option<Self> {
        let testbed = &test.tables.last()?.tested.testbed;
        Some(Self { workers: testbed.workers.len(), zones: testbed.zones() })
    }
}

fn setup(options: &Options, workloads: usize, sizes: &[ClusterSize], lang: Lang) -> String {
    if sizes.is_empty() {
        return String::new();
    }
    let count = |amount: usize, noun: fn(usize) -> Message| texts::count(lang, amount, noun);
    let range = |amount: fn(&ClusterSize) -> usize, noun: fn(usize) -> Message| {
        let min = count(sizes.iter().map(amount).min().unwrap_or(0), noun);
        let max = count(sizes.iter().map(amount).max().unwrap_or(0), noun);
        if min == max { max } else { say(lang, texts::range(&min, &max)) }
    };
    let runs = texts::setup(
        &count(options.disruptions.len(), texts::disruptions),
        &count(workloads, texts::workloads),
        &count(options.seeds as usize, texts::seeds),
    );
    let workers = range(|it| it.workers, texts::workers);
    let cluster = texts::cluster(options.rate, &workers, &range(|it| it.zones, texts::zones));
    let mut sentences = vec![say(lang, runs), say(lang, cluster)];
    sentences.extend(options.keep_alive.then(|| say(lang, texts::CLIENTS_KEEP_ALIVE)));
    sentences.join(" ")
}

/// Returns the name of each assumption, its value and its flag.
pub fn assumptions(options: &Options, lang: Lang) -> [(&'static str, String, &'static str); 5] {
    let range = |it: Range| {
        say(lang, texts::range(&texts::duration(lang, it.min), &texts::duration(lang, it.max)))
    };
    let sigterm = options.sigterm.iter().map(|it| texts::sigterm(*it)[lang]);
    [
        (texts::STARTUP, range(options.startup), "--startup"),
        (texts::REQUEST, range(options.request), "--request"),
        (texts::REQUEST_CPU, texts::duration(lang, options.request_cpu), "--request-cpu"),
        (texts::AT_SIGTERM, sigterm.collect::<Vec<_>>().join(", "), "--sigterm"),
        (texts::DELAY, range(options.delay), "--delay"),
    ]
    .map(|(name, value, flag)| (name[lang], value, flag))
}

fn summary(rows: &[Row], lang: Lang) -> String {
    let is_of_change = rows.iter().any(|it| it.disruption.is_of_change());
    let mut counts = [0; 5];
    for row in rows {
        counts[match row.runs.iter().map(|it| it.mark).max() {
            _ if row.state != RowState::Tested => 3,
            _ if !row.findings.is_empty() => 0,
            Some(Mark::NoFailure) => 2,
            Some(Mark::Unavoidable) => 1,
            _ if is_of_change => 4,
            _ => 0,
        }] += 1;
    }
    let [found, unavoidable, clean, untested, uncounted] = counts;
    let count = |amount: usize| texts::count(lang, amount, texts::rows);
    let counted =
        texts::summary(&count(rows.len() - uncounted), found, unavoidable, clean, untested);
    let mut sentences = vec![say(lang, counted)];
    sentences.extend(
        (uncounted > 0).then(|| say(lang, texts::since::uncounted_rows(&count(uncounted)))),
    );
    sentences.join(" ")
}

fn finding(test: &StressTest, workload: usize, cause: Cause, lang: Lang) -> Option<Finding> {
    let table = &test.tables[workload];
    let name = &test.names[workload].shown;
    let runs = || {
        table.outcomes().filter_map(|(disruption, seed, outcome)| {
            Some((disruption, seed, outcome, outcome.incident(cause)?))
        })
    };
    let mut disruptions = Vec::new();
    runs().for_each(|(disruption, ..)| push_new(&mut disruptions, disruption));
    // A failing run with no other cause shows this one best. One in which it comes first opens
    // at it.
    let shown = runs().min_by_key(|(.., outcome, incident)| {
        std::cmp::Reverse((
            outcome.run.mark.is_failing(),
            outcome.incidents.len() == 1,
            outcome.incidents[0].cause == cause,
            incident.count,
            outcome.run.outage,
        ))
    });
    // A fault at rest need not fail any run. It is there in each, so the first one stands for all.
    let fault = table.tested.fault_at_rest(cause);
    let evidence = fault.map(|it| &it.evidence).or(shown.map(|it| &it.3.evidence))?;
    let about = shown.filter(|_| fault.is_none()).map(|it| it.3.about.clone()).unwrap_or_default();
    let planned = table.tested.options.disruptions.first().copied();
    let first = table.outcomes().next().map(|it| it.0).or(planned)?;
    let (disruption, seed) = shown.map_or((first, 1), |it| (it.0, it.1));
    let worst = RunId::new(test.workload_of(workload), disruption, seed);
    let place = place::build(test, table, cause, &about, lang)?;
    let lag = texts::duration(lang, table.tested.longest_times().lag);
    let times = table.tested.times(seed);
    let delay = times.lag.saturating_sub(crate::assumptions::SYNC_PERIOD);
    let times = [times.startup, times.request, delay].map(|it| texts::duration(lang, it));
    let search =
        test.searches.iter().flatten().find(|it| (it.workload, it.cause) == (workload, cause));
    let search = search.filter(|it| it.is_finished());
    let proposal = search.and_then(|it| match &it.steps.safe {
        Some(rehearsal) => steps::build(table, rehearsal, cause, worst.workload, lang),
        None => proposal::build(table, it, (worst, name), lang),
    });
    let advice = search.filter(|_| proposal.is_none()).map(|it| match &it.suggestion[..] {
        [] => say(lang, it.advice),
        sentences => Vec::from_iter(sentences.iter().map(|it| it.text(lang))).join(" "),
    });
    let mut explanation = vec![say(lang, cause.explanation(name, &lag))];
    let is_worse = test.standing(workload, cause) == Standing::Worse;
    explanation.extend(is_worse.then(|| say(lang, texts::since::IS_WORSE)));
    if cause == Cause::NeverUp && table.tested.can_work() {
        explanation.push(say(lang, texts::at_rest::UP_IF_FAST));
    }
    if cause == Cause::Overload {
        explanation.push(say(lang, texts::advice::LOAD_IS_ASSUMED));
    }
    if about.topic == orrery_diagnosis::Topic::AttachedElsewhere
        && table.tested.input.has_assumed_disks()
    {
        explanation.push(say(lang, texts::at_rest::DISK_IS_ASSUMED));
    }
    explanation.extend(crate::change::wording::rollback(table, lang));
    Some(filled!(Finding {
        name: format!("{}:{}", cause.name(), test.names[workload].stable),
        cause: cause.name().to_owned(),
        severity: table.severity(cause),
        is_broken: table.is_broken(cause),
        missing: table.missing(cause).to_owned(),
        disruptions: disruptions,
        runs: runs().count() as u32,
        worst: worst,
        excerpt: place.excerpt,
        file: place.line.file,
        line: place.line.number,
        is_rendered: place.line.is_rendered,
        changed: place.changed,
        title: say(lang, cause.title()),
        explanation: explanation.join(" "),
        evidence: lang.pick(evidence).clone(),
        drawn: say(lang, texts::drawn(seed, &times[0], &times[1], &times[2])),
        is_worse: is_worse,
        is_accepted: test.is_accepted(workload, cause),
        reason: test.reason(workload, cause),
        proposal: proposal,
        advice: advice.unwrap_or_default(),
    }))
}
