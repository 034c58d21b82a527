//! Words the results of a test: its `row`s, its findings and their `proposal`s.

mod proposal;
mod row;

use super::StressTest;
use super::cause::Cause;
use super::words::{push_new, say};
use orrery_i18n::{Lang, Message, stress as texts};
use orrery_view::stress::{Finding, Mark, Options, Range, Report, Row, RowState, RunId};

pub(crate) fn build(test: &StressTest, lang: Lang) -> Report {
    let causes = test.findings();
    let mut rows = Vec::new();
    for disruption in &test.options.disruptions {
        for (at, trial) in test.trials.iter().enumerate() {
            let (mut row, own) = row::build(trial, at, *disruption, lang);
            row.findings = own
                .iter()
                .filter_map(|own| causes.iter().position(|it| *it == (at, *own)))
                .collect();
            if own.iter().all(|cause| test.is_accepted(at, *cause)) && !own.is_empty() {
                row.remark = say(lang, texts::accepted(&row.remark));
            }
            rows.push(row);
        }
    }
    filled!(Report {
        options: (*test.options).clone(),
        progress: test.progress(),
        setup: setup(test, lang),
        assumptions: assumptions(&test.options, lang)
            .map(|(name, value, _)| format!("{name}: {value}"))
            .join(" · "),
        workloads: test.names.clone(),
        summary: summary(&rows, lang),
        rows: rows,
        findings: causes
            .iter()
            .filter_map(|(at, cause)| finding(test, *at, *cause, lang))
            .collect(),
        added: test.notes.added(lang),
        not_covered: test.notes.not_covered(lang),
    })
}

fn setup(test: &StressTest, lang: Lang) -> String {
    let count = |amount: usize, noun: fn(usize) -> Message| texts::count(lang, amount, noun);
    let (options, testbed) = (&test.options, &test.trials[0].subject.testbed);
    let runs = texts::setup(
        &count(options.disruptions.len(), texts::disruptions),
        &count(test.trials.len(), texts::workloads),
        &count(options.seeds as usize, texts::seeds),
    );
    let cluster = texts::cluster(
        options.rate,
        &count(testbed.workers.len(), texts::workers),
        &count(testbed.zones(), texts::zones),
    );
    format!("{} {}", say(lang, runs), say(lang, cluster))
}

/// Returns the name of each assumption, its value and its flag.
pub(crate) fn assumptions(
    options: &Options,
    lang: Lang,
) -> [(&'static str, String, &'static str); 5] {
    let range = |it: Range| {
        say(lang, texts::range(&texts::duration(lang, it.min), &texts::duration(lang, it.max)))
    };
    let sigterm = options.sigterm.iter().map(|it| texts::sigterm(*it)[lang as usize]);
    [
        (texts::STARTUP, range(options.startup), "--startup"),
        (texts::REQUEST, range(options.request), "--request"),
        (texts::REQUEST_CPU, texts::duration(lang, options.request_cpu), "--request-cpu"),
        (texts::AT_SIGTERM, sigterm.collect::<Vec<_>>().join(", "), "--sigterm"),
        (texts::DELAY, range(options.delay), "--delay"),
    ]
    .map(|(name, value, flag)| (name[lang as usize], value, flag))
}

fn summary(rows: &[Row], lang: Lang) -> String {
    let mut counts = [0; 4];
    for row in rows {
        counts[match row.runs.iter().map(|it| it.mark).max() {
            _ if row.state != RowState::Tested => 3,
            Some(Mark::NoFailure) => 2,
            Some(Mark::Unavoidable) => 1,
            _ => 0,
        }] += 1;
    }
    let [found, unavoidable, clean, untested] = counts;
    let rows = texts::count(lang, rows.len(), texts::rows);
    say(lang, texts::summary(&rows, found, unavoidable, clean, untested))
}

fn finding(test: &StressTest, workload: usize, cause: Cause, lang: Lang) -> Option<Finding> {
    let (trial, name) = (&test.trials[workload], &test.names[workload]);
    let runs = || {
        trial.outcomes().filter_map(|(disruption, seed, outcome)| {
            Some((disruption, seed, outcome, outcome.incident(cause)?))
        })
    };
    let mut disruptions = Vec::new();
    runs().for_each(|(disruption, ..)| push_new(&mut disruptions, disruption));
    // A run with no other cause shows this one best. One in which it comes first opens at it.
    let (disruption, seed, _, incident) = runs().min_by_key(|(.., outcome, incident)| {
        std::cmp::Reverse((
            outcome.incidents.len() == 1,
            outcome.incidents[0].cause == cause,
            incident.count,
            outcome.run.outage,
        ))
    })?;
    let worst = RunId::new(workload, disruption, seed);
    let (input, (item, field)) = (&trial.subject.input, trial.subject.place_of(cause));
    let (file, line, is_rendered) = input.written_at(item, &field)?;
    let lag = texts::duration(lang, trial.subject.longest_times().lag);
    let times = trial.subject.times(seed);
    let times = [times.startup, times.request, times.lag].map(|it| texts::duration(lang, it));
    let search =
        test.searches.iter().flatten().find(|it| (it.workload, it.cause) == (workload, cause));
    let search = search.filter(|it| it.is_finished());
    let proposal = search.and_then(|it| proposal::build(trial, it, (worst, name), lang));
    let advice = search.map(|it| it.advice).filter(|_| proposal.is_none());
    Some(filled!(Finding {
        cause: cause.name().to_owned(),
        disruptions: disruptions,
        runs: runs().count() as u32,
        worst: worst,
        file: file,
        line: line,
        is_rendered: is_rendered,
        title: say(lang, cause.title()),
        explanation: say(lang, cause.explanation(name, &lag)),
        evidence: lang.pick(&incident.evidence).clone(),
        drawn: say(lang, texts::drawn(seed, &times[0], &times[1], &times[2])),
        is_accepted: test.is_accepted(workload, cause),
        proposal: proposal,
        advice: advice.map(|it| say(lang, it)).unwrap_or_default(),
    }))
}
