//! The command line of `orrery check`.

use std::time::Duration;

use orrery::api::parse_duration;
use orrery::stress::{Disruption, Options, Range, Sigterm};

pub(super) const USAGE: &str = "\
orrery check [FLAG...] PATH...

Runs manifests through rollouts, drains and outages on a simulated cluster, and reports what fails.
A PATH is a file, a folder, a kustomization, a Helm chart, or - for standard input.
Exits with 0, with 1 if there are findings, and with 2 if the test could not run.

Input
  -n, --namespace NAME  the namespace of objects that name none (default default)
  -f, --values FILE     values for a Helm chart
  --set KEY=VALUE       a value for a Helm chart; also --set-string and --set-json
  --workload NAMES      test only these workloads

Output
  -o, --output FORMAT   text, json, markdown or sarif (default text)
  --accept FINDINGS     findings that do not count, each as CAUSE or CAUSE:WORKLOAD
  --no-proposals        do not search for changes, which takes most of the time
  --link RUN            print only the link of a run, given as WORKLOAD:DISRUPTION:SEED
  --page URL            the address of Orrery's page; with it, json and markdown have links

Runs
  --only NAMES          run only these disruptions: rolling-update, broken-release, drain,
                        node-loss, zone-loss, crash, spike
  --skip NAMES          leave these disruptions out
  --seeds N             runs of each disruption (default 20)
  --rate N              requests a second (default 10)
  --workers N           workers (default: the Nodes of the input, or else 6)
  --zones N             zones (default 3)
  --cpu N, --memory N   the size of a worker (default 4 and 8Gi)
  -j, --jobs N          threads (default: all cores); the result does not depend on it

Assumptions, each a range or one value
  --startup RANGE       until the app listens (default 2s..20s)
  --request RANGE       the duration of a request (default 20ms..800ms)
  --request-cpu TIME    the CPU time of a request (default 1ms)
  --sigterm NAMES       what the app does at SIGTERM (default exit,close,serve)
  --delay RANGE         until the nodes learn of a change of endpoints (default 100ms..2s)
";

/// The most threads.
const JOBS_MAX: usize = 1024;

#[derive(Clone, Copy)]
pub(super) enum Format {
    Text,
    Json,
    Markdown,
    Sarif,
}

/// A run as `--link` names it.
pub(super) struct RunName {
    workload: String,
    pub disruption: Disruption,
    pub seed: u32,
}

pub(super) struct Flags {
    pub paths: Vec<String>,
    pub options: Options,
    pub format: Format,
    pub jobs: usize,
    /// The files of `--values`.
    pub values: Vec<String>,
    /// Helm's `--set` flags, each as one word.
    pub sets: Vec<String>,
    pub link: Option<RunName>,
    pub page: String,
}

impl Flags {
    pub(super) fn parse(args: &[String]) -> Result<Self, String> {
        let (paths, options, values, sets, link, page) = Default::default();
        let mut flags = Self {
            paths,
            options,
            format: Format::Text,
            jobs: super::cores(),
            values,
            sets,
            link,
            page,
        };
        let mut args = args.iter();
        while let Some(arg) = args.next() {
            match arg.split_once('=') {
                _ if arg == "-" || !arg.starts_with('-') => flags.paths.push(arg.clone()),
                _ if arg == "--no-proposals" => flags.options.proposes = false,
                Some((name, value)) => flags.set(name, Some(value))?,
                // A short flag may run into its value, as in `-ojson`.
                None => match arg.split_at_checked(2).filter(|it| it.0 != "--" && !it.1.is_empty())
                {
                    Some((name, value)) => flags.set(name, Some(value))?,
                    None => flags.set(arg, args.next().map(String::as_str))?,
                },
            }
        }
        if let Some(RunName { workload, disruption, seed }) = &flags.link {
            let options = &mut flags.options;
            (options.workloads, options.disruptions) = (vec![workload.clone()], vec![*disruption]);
            (options.seeds, options.proposes) = (*seed, false);
        }
        if flags.paths.is_empty() { Err("orrery check needs a path".to_owned()) } else { Ok(flags) }
    }

    fn set(&mut self, name: &str, value: Option<&str>) -> Result<(), String> {
        let (options, text) = (&mut self.options, value.unwrap_or_default());
        let list = || text.split(',').map(str::to_owned);
        let missing = || format!("{name} needs a value");
        let invalid = || match text {
            "" => missing(),
            _ => format!("invalid value {text:?} for {name}"),
        };
        let number = || text.parse::<u32>().map_err(|_| invalid());
        match name {
            "-n" | "--namespace" => options.namespace = text.to_owned(),
            "-f" | "--values" => self.values.push(text.to_owned()),
            "--set" | "--set-string" | "--set-json" => self.sets.push(format!("{name}={text}")),
            "--workload" => options.workloads.extend(list()),
            "--accept" => options.accepted.extend(list()),
            "--page" => self.page = text.to_owned(),
            "--cpu" => options.cpu = text.to_owned(),
            "--memory" => options.memory = text.to_owned(),
            "-o" | "--output" => self.format = format(text).ok_or_else(invalid)?,
            "--link" => self.link = Some(run_name(text).ok_or_else(invalid)?),
            "--only" => options.disruptions = disruptions(text).ok_or_else(invalid)?,
            "--skip" => {
                let skipped = disruptions(text).ok_or_else(invalid)?;
                options.disruptions.retain(|it| !skipped.contains(it));
            }
            "--seeds" => options.seeds = number()?,
            "--rate" => options.rate = number()?,
            "--workers" => options.workers = Some(number()?),
            "--zones" => options.zones = number()?,
            "-j" | "--jobs" => self.jobs = (number()? as usize).clamp(1, JOBS_MAX),
            "--startup" => options.startup = range(text).ok_or_else(invalid)?,
            "--request" => options.request = range(text).ok_or_else(invalid)?,
            "--delay" => options.delay = range(text).ok_or_else(invalid)?,
            "--request-cpu" => options.request_cpu = duration(text).ok_or_else(invalid)?,
            "--sigterm" => {
                options.sigterm = named(text, &Sigterm::ALL, Sigterm::name).ok_or_else(invalid)?
            }
            _ => return Err(format!("unknown flag {name}")),
        }
        if text.is_empty() { Err(missing()) } else { Ok(()) }
    }
}

fn format(text: &str) -> Option<Format> {
    match text {
        "text" => Some(Format::Text),
        "json" => Some(Format::Json),
        "markdown" => Some(Format::Markdown),
        "sarif" => Some(Format::Sarif),
        _ => None,
    }
}

/// Parses names between commas.
fn named<T: Copy>(text: &str, all: &[T], name: fn(T) -> &'static str) -> Option<Vec<T>> {
    text.split(',').map(|wanted| all.iter().copied().find(|it| name(*it) == wanted)).collect()
}

fn disruptions(text: &str) -> Option<Vec<Disruption>> {
    named(text, &Disruption::ALL, Disruption::name)
}

fn run_name(text: &str) -> Option<RunName> {
    let [workload, disruption, seed] = text.split(':').collect::<Vec<_>>()[..] else { return None };
    let [disruption] = disruptions(disruption)?[..] else { return None };
    Some(RunName { workload: workload.to_owned(), disruption, seed: seed.parse().ok()? })
}

fn duration(text: &str) -> Option<Duration> {
    parse_duration(text).ok().filter(|_| !text.starts_with('-'))
}

/// Parses `2s..20s` or `2s`.
fn range(text: &str) -> Option<Range> {
    let (min, max) = text.split_once("..").unwrap_or((text, text));
    Some(Range::new(duration(min)?, duration(max)?))
}
