//! The command line of `orrery check`.

use std::path::PathBuf;
use std::sync::LazyLock;
use std::time::Duration;

use super::config::{Config, ConfigFlags};
use super::helm_flags::HelmFlags;
use clap::builder::{NonEmptyStringValueParser, PossibleValuesParser, TypedValueParser};
use clap::{ArgAction, ArgMatches, Args, ValueEnum};
use orrery_api::{Quantity, parse_duration};
use orrery_stress::{Disruption, Options, Range, Severity, Sigterm};

const INPUT: &str = "Input";
const OUTPUT: &str = "Output";
const RUNS: &str = "Runs";
const ASSUMPTIONS: &str = "Assumptions";
const NOTES: &str = "\
NAMES and FINDINGS are separated by commas. A RANGE is MIN..MAX, or one duration.
The exit code is 1 with findings, or else 2 if something could not be tested, or else 0.";

/// The usual disruptions, and those of a change.
static DISRUPTIONS: LazyLock<Vec<Disruption>> =
    LazyLock::new(|| [&Disruption::ALL[..], &Disruption::OF_CHANGE].concat());

/// The most threads.
const JOBS_MAX: usize = 1024;
/// The memory below which a number is taken to lack its unit.
const MEMORY_MIN: i64 = 1 << 20;

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    Text,
    Json,
    Markdown,
    Sarif,
}

/// The findings that give exit code 1.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FailOn {
    Broken,
    Severity(Severity),
}

impl FailOn {
    const ALL: [Self; 4] = [
        Self::Broken,
        Self::Severity(Severity::Error),
        Self::Severity(Severity::Warning),
        Self::Severity(Severity::Info),
    ];

    fn name(self) -> &'static str {
        match self {
            Self::Broken => "broken",
            Self::Severity(severity) => severity.name(),
        }
    }
}

/// A run as `--link` names it.
#[derive(Clone)]
pub(super) struct RunName {
    workload: String,
    pub disruption: Disruption,
    pub seed: u32,
}

/// Run manifests through rollouts, drains and outages, and report what fails
#[derive(Args)]
#[command(after_help = NOTES)]
pub(crate) struct Flags {
    /// A file, a folder, a kustomization, a Helm chart, or - for standard input [default: the
    /// paths of orrery.yaml, or else .]
    #[arg(value_name = "PATH")]
    pub(super) paths: Vec<PathBuf>,

    /// The namespace of objects that name none
    #[arg(short, long, value_name = "NAME", value_parser = text(), help_heading = INPUT)]
    #[arg(default_value_t = Options::default().namespace)]
    pub(super) namespace: String,
    /// A file of image profiles, which wins over those among the paths; repeatable
    #[arg(long, value_name = "FILE", help_heading = INPUT)]
    pub(super) profile: Vec<PathBuf>,
    /// Test only these workloads; repeatable
    #[arg(long, value_name = "NAMES", value_parser = text(), help_heading = INPUT)]
    workload: Vec<String>,
    /// Leave out these paths or workloads; a path may have * and start with **/; repeatable
    #[arg(long, value_name = "NAMES", value_parser = text(), help_heading = INPUT)]
    exclude: Vec<String>,
    #[command(flatten)]
    pub(super) config_flags: ConfigFlags,
    #[arg(skip)]
    pub(super) config: Config,

    #[command(flatten)]
    pub(super) old: super::versions::OldFlags,

    #[command(flatten)]
    pub(super) helm: HelmFlags,

    /// The report's format
    #[arg(short, long, value_name = "FORMAT", default_value = "text", help_heading = OUTPUT)]
    pub(super) output: Format,
    #[command(flatten)]
    pub(super) report: super::output::OutputFlags,
    /// Findings that do not count, each as CAUSE or CAUSE:WORKLOAD, which may have *; repeatable
    #[arg(long, value_name = "FINDINGS", value_parser = text(), help_heading = OUTPUT)]
    accept: Vec<String>,
    /// The lowest severity of a finding that gives exit code 1, or broken for only what does not
    /// work
    #[arg(long, value_name = "LEVEL", default_value = "info", help_heading = OUTPUT)]
    #[arg(value_parser = one_of(&FailOn::ALL, FailOn::name))]
    pub(super) fail_on: FailOn,
    /// Do not search for changes, which takes most of the time
    #[arg(long, help_heading = OUTPUT)]
    no_proposals: bool,
    /// Print only the link of a run, given as WORKLOAD:DISRUPTION:SEED
    #[arg(long, value_name = "RUN", value_parser = run_name, help_heading = OUTPUT)]
    pub(super) link: Option<RunName>,
    /// The address of Orrery's page; with it, json and markdown have links
    #[arg(long, value_name = "URL", value_parser = text(), help_heading = OUTPUT)]
    pub(super) page: Option<String>,

    #[command(flatten)]
    pub(super) fix: super::fix::FixFlags,

    /// Run only these disruptions; replaces an earlier --only or --skip
    #[arg(long, value_name = "NAMES", value_delimiter = ',', help_heading = RUNS)]
    #[arg(value_parser = one_of(&DISRUPTIONS, Disruption::name))]
    only: Vec<Disruption>,
    /// Leave these disruptions out; repeatable
    #[arg(long, value_name = "NAMES", value_delimiter = ',', help_heading = RUNS)]
    #[arg(value_parser = one_of(&Disruption::ALL, Disruption::name))]
    skip: Vec<Disruption>,
    /// Runs of each disruption
    #[arg(long, value_name = "N", default_value_t = Options::default().seeds, help_heading = RUNS)]
    seeds: u32,
    /// Requests a second
    #[arg(long, value_name = "N", default_value_t = Options::default().rate, help_heading = RUNS)]
    rate: u32,
    /// Let clients keep their connections open between requests
    #[arg(long, help_heading = RUNS)]
    keep_alive: bool,
    /// The number of workers [default: the Nodes of the input, or else 6]
    #[arg(long, value_name = "N", help_heading = RUNS)]
    workers: Option<u32>,
    /// The number of zones [default: 3]
    #[arg(long, value_name = "N", help_heading = RUNS)]
    zones: Option<u32>,
    /// The CPUs of a worker [default: 4, or what the pods need]
    #[arg(long, value_name = "N", help_heading = RUNS)]
    cpu: Option<String>,
    /// The memory of a worker [default: 8Gi, or what the pods need]
    #[arg(long, value_name = "N", value_parser = memory, help_heading = RUNS)]
    memory: Option<String>,
    /// Threads; the result does not depend on them [default: all cores]
    #[arg(short, long, value_name = "N", help_heading = RUNS)]
    jobs: Option<u32>,

    /// The time until the app listens
    #[arg(long, value_name = "RANGE", value_parser = range, help_heading = ASSUMPTIONS)]
    #[arg(default_value = "2s..20s")]
    startup: Range,
    /// The duration of a request
    #[arg(long, value_name = "RANGE", value_parser = range, help_heading = ASSUMPTIONS)]
    #[arg(default_value = "20ms..800ms")]
    request: Range,
    /// The CPU time of a request
    #[arg(long, value_name = "TIME", value_parser = duration, help_heading = ASSUMPTIONS)]
    #[arg(default_value = "1ms")]
    request_cpu: Duration,
    /// What the app does at SIGTERM
    #[arg(long, value_name = "NAMES", value_delimiter = ',', help_heading = ASSUMPTIONS)]
    #[arg(value_parser = one_of(&Sigterm::ALL, Sigterm::name), action = ArgAction::Set)]
    #[arg(default_value = "exit,close,serve")]
    sigterm: Vec<Sigterm>,
    /// The time until the nodes learn of a change of endpoints
    #[arg(long, value_name = "RANGE", value_parser = range, help_heading = ASSUMPTIONS)]
    #[arg(default_value = "100ms..2s")]
    delay: Range,
}

impl Flags {
    pub(super) fn options(&self, matches: &ArgMatches) -> Options {
        let split = |lists: &[String]| {
            lists.iter().flat_map(|list| list.split(',')).map(str::to_owned).collect()
        };
        let mut options = Options::default();
        options.disruptions = self.disruptions(matches);
        options.workloads = split(&self.workload);
        options.excluded = split(&self.exclude);
        options.excluded.extend_from_slice(&self.config.excluded);
        options.acceptances.clone_from(&self.config.acceptances);
        options.accepted = split(&self.accept);
        options.proposes = !self.no_proposals;
        options.prunes = !self.old.no_prune;
        options.namespace = self.namespace.clone();
        options.seeds = self.seeds;
        options.rate = self.rate;
        options.workers = self.workers;
        options.keep_alive = self.keep_alive;
        options.zones = self.zones.unwrap_or(options.zones);
        options.cpu = self.cpu.clone().unwrap_or(options.cpu);
        options.memory = self.memory.clone().unwrap_or(options.memory);
        options.has_fixed_size = self.cpu.is_some() || self.memory.is_some();
        options.startup = self.startup;
        options.request = self.request;
        options.request_cpu = self.request_cpu;
        options.sigterm = self.sigterm.clone();
        options.delay = self.delay;
        if let Some(run) = &self.link {
            options.workloads = vec![run.workload.clone()];
            options.disruptions = vec![run.disruption];
            options.seeds = run.seed;
            options.proposes = false;
        }
        options
    }

    /// Returns the disruptions of the last `--only`, without those of any later `--skip`. Warns if
    /// there is an earlier `--only`.
    fn disruptions(&self, matches: &ArgMatches) -> Vec<Disruption> {
        let last = matches.get_occurrences("only").and_then(|mut lists| lists.next_back());
        let mut chosen = last.map_or(Disruption::ALL.to_vec(), |list| list.copied().collect());
        if chosen.len() < self.only.len() {
            eprintln!(
                "warning: the last --only replaces the others; to run several, use --only A,B"
            );
        }
        let only_at = positions(matches, "only").max().unwrap_or(0);
        for (skip_at, skipped) in positions(matches, "skip").zip(&self.skip) {
            if skip_at > only_at {
                chosen.retain(|it| it != skipped);
            }
        }
        chosen
    }

    /// Refuses the flags that the Nodes of an input would override.
    pub(super) fn check_against_nodes(&self) -> Result<(), &'static str> {
        let describes_workers = self.zones.is_some() || self.cpu.is_some() || self.memory.is_some();
        if describes_workers && self.workers.is_none() {
            return Err("--zones, --cpu and --memory do not change the Nodes of the input; add \
                        --workers N to replace them");
        }
        Ok(())
    }

    pub(super) fn threads(&self) -> usize {
        self.jobs.map_or_else(super::cores, |jobs| (jobs as usize).clamp(1, JOBS_MAX))
    }
}

/// Returns the position on the command line of each value of a flag.
pub(super) fn positions(matches: &ArgMatches, id: &str) -> impl Iterator<Item = usize> {
    matches.indices_of(id).into_iter().flatten()
}

pub(super) fn text() -> NonEmptyStringValueParser {
    NonEmptyStringValueParser::new()
}

/// Returns a parser of the names of `all`, which the help, errors and completions then list.
fn one_of<T: Copy + Send + Sync>(
    all: &'static [T],
    name: fn(T) -> &'static str,
) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(all.iter().copied().map(name))
        .try_map(move |text| named(&text, all, name))
}

fn named<T: Copy>(text: &str, all: &[T], name: fn(T) -> &'static str) -> Result<T, String> {
    all.iter().copied().find(|it| name(*it) == text).ok_or_else(|| {
        let names: Vec<_> = all.iter().copied().map(name).collect();
        format!("{text:?} is not one of {}", names.join(", "))
    })
}

fn run_name(text: &str) -> Result<RunName, String> {
    const EXPECTED: &str = "expected WORKLOAD:DISRUPTION:SEED, such as web:drain:1";
    let [seed, disruption, workload] = text.rsplitn(3, ':').collect::<Vec<_>>()[..] else {
        return Err(EXPECTED.to_owned());
    };
    Ok(RunName {
        workload: workload.to_owned(),
        disruption: named(disruption, &DISRUPTIONS, Disruption::name)?,
        seed: seed.parse().map_err(|_| EXPECTED)?,
    })
}

fn memory(text: &str) -> Result<String, String> {
    let number = text.trim_end_matches(char::is_alphabetic);
    let unit = if number.len() > 2 { "Mi" } else { "Gi" };
    match Quantity::parse(text).is_some_and(|it| (1..MEMORY_MIN).contains(&it.value())) {
        true => Err(format!("that is less than 1 MiB; did you mean {number}{unit}?")),
        false => Ok(text.to_owned()),
    }
}

fn duration(text: &str) -> Result<Duration, &'static str> {
    let duration = parse_duration(text).ok().filter(|_| !text.starts_with('-'));
    duration.ok_or("expected a duration such as 500ms or 2s")
}

/// Parses `2s..20s` or `2s`.
fn range(text: &str) -> Result<Range, &'static str> {
    let (min, max) = text.split_once("..").unwrap_or((text, text));
    Ok(Range::new(duration(min)?, duration(max)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::{self, Command};

    fn parse(line: &str) -> (Box<Flags>, ArgMatches) {
        let words = ["check", "a"].into_iter().chain(line.split_whitespace());
        let (command, matches) = args::parse(words.map(Into::into).collect()).unwrap();
        let Command::Check(flags) = command else { panic!("{line}") };
        (flags, matches)
    }

    fn options(line: &str) -> Options {
        let (flags, matches) = parse(line);
        flags.options(&matches)
    }

    #[test]
    fn each_flag_changes_its_own_option_from_the_default_of_the_library() {
        const SECOND: Duration = Duration::from_secs(1);
        let check = |line: &str, change: fn(&mut Options)| {
            let mut expected = Options::default();
            change(&mut expected);
            assert_eq!(options(line), expected, "{line}");
        };
        check("", |_| {});
        for line in ["-n x", "-nx", "-n=x", "--namespace=x", "-n y --namespace x"] {
            check(line, |it| it.namespace = "x".into());
        }
        check("-n --seeds", |it| it.namespace = "--seeds".into());
        check("--workload a,b --workload=c", |it| {
            it.workloads = vec!["a".into(), "b".into(), "c".into()];
        });
        check("--accept a:b --accept c", |it| it.accepted = vec!["a:b".into(), "c".into()]);
        check("--no-proposals --no-proposals", |it| it.proposes = false);
        check("--seeds 1 --seeds +02", |it| it.seeds = 2);
        check("--rate 2", |it| it.rate = 2);
        check("--workers 2", |it| it.workers = Some(2));
        check("--zones 2", |it| it.zones = 2);
        check("--cpu 500m", |it| {
            it.cpu = "500m".into();
            it.has_fixed_size = true;
        });
        check("--memory 1Gi", |it| {
            it.memory = "1Gi".into();
            it.has_fixed_size = true;
        });
        check("--keep-alive", |it| it.keep_alive = true);
        check("--exclude a,b", |it| it.excluded = vec!["a".into(), "b".into()]);
        check("--startup 1s", |it| it.startup = Range::new(SECOND, SECOND));
        check("--request 0..1s", |it| it.request = Range::new(Duration::ZERO, SECOND));
        check("--delay=1s..2s", |it| it.delay = Range::new(SECOND, 2 * SECOND));
        check("--request-cpu 1s", |it| it.request_cpu = SECOND);
        check("--sigterm close --sigterm serve,exit b", |it| {
            it.sigterm = vec![Sigterm::Serve, Sigterm::Exit];
        });
        let run = options("--workload web --only drain --seeds 4 --no-proposals");
        assert_eq!(options("--link web:drain:4 --seeds 9 --workload db --only crash"), run);
    }

    #[test]
    fn only_and_skip_apply_from_left_to_right() {
        for (line, expected) in [
            ("--only spike,drain b", "spike drain"),
            ("--only spike,drain --only crash", "crash"),
            ("--skip drain,crash --only crash", "crash"),
            ("--skip spike --only spike,drain,crash --skip drain --skip=crash", "spike"),
            ("--only drain --skip crash --only crash", "crash"),
            ("--skip rolling-update,broken-release,node-loss,zone-loss", "drain crash spike"),
        ] {
            let names: Vec<_> = options(line).disruptions.iter().map(|it| it.name()).collect();
            assert_eq!(names.join(" "), expected, "{line}");
        }
    }

    #[test]
    fn paths_and_helm_values_keep_their_order() {
        let (flags, matches) =
            parse("--set-json a=[1,2] - --set=a=3 -f -x b --set-string a=4 -fy --set a=5 -- -c");
        let sets = "--set-json=a=[1,2] --set=a=3 --set-string=a=4 --set=a=5";
        assert_eq!(flags.helm.words(&matches).join(" "), sets);
        assert_eq!(flags.helm.values, ["-x", "y"].map(PathBuf::from));
        assert_eq!(flags.paths, ["a", "-", "b", "-c"].map(PathBuf::from));
    }

    #[test]
    fn the_number_of_threads_is_clamped() {
        assert_eq!(parse("-j0").0.threads(), 1);
        assert_eq!(parse("--jobs 4294967295").0.threads(), JOBS_MAX);
    }
}
