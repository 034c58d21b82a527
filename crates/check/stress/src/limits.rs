//! The bounds of a test's options and input, which `docs/reference/generated/size-limits.md` states
//! in part.

use std::time::Duration;

use orrery_api::Quantity;
use orrery_finding_texts::stress as texts;
use orrery_lang::{Message, Texts};
use orrery_load::words::{Error, in_each, say};
use orrery_report::{Options, Range};

/// The most pods of one run.
pub(crate) const PODS_MAX: i64 = 200;
pub(crate) const WORKERS_MAX: u32 = 50;
const SEEDS_MAX: u32 = 100;
const ZONES_MAX: u32 = 26;
const RATE_MAX: u32 = 200;
const STARTUP_MAX: Duration = Duration::from_secs(180);
const REQUEST_MAX: Duration = Duration::from_secs(25);
const REQUEST_CPU_MAX: Duration = Duration::from_secs(1);

/// Returns an error about an option, whose name `message` is given in each language.
fn error(option: Texts, message: &dyn Fn(&str) -> Message) -> Error {
    Error::from(in_each(|lang| say(lang, message(option[lang]))))
}

/// Checks options without an input.
///
/// # Errors
///
/// Fails if one of them is invalid.
pub fn check(options: &Options) -> Result<(), Error> {
    let workers = options.workers.unwrap_or(Options::WORKERS);
    for (name, value, max) in [
        (texts::SEED_COUNT, options.seeds, SEEDS_MAX),
        (texts::WORKER_COUNT, workers, WORKERS_MAX),
        (texts::ZONE_COUNT, options.zones, ZONES_MAX),
        (texts::RATE, options.rate, RATE_MAX),
    ] {
        if !(1..=max).contains(&value) {
            return Err(error(name, &|option| texts::out_of_range(option, "1", &max.to_string())));
        }
    }
    let cpu = Range::new(Duration::ZERO, options.request_cpu);
    for (name, range, max) in [
        (texts::STARTUP, options.startup, STARTUP_MAX),
        (texts::REQUEST, options.request, REQUEST_MAX),
        (texts::DELAY, options.delay, orrery_proxy::DELAY_MAX),
        (texts::REQUEST_CPU, cpu, REQUEST_CPU_MAX),
    ] {
        if range.max > max {
            return Err(Error::from(in_each(|lang| {
                let max = texts::duration(lang, max);
                say(lang, texts::out_of_range(name[lang], "0", &max))
            })));
        }
        if range.min > range.max {
            return Err(error(name, &texts::reversed));
        }
    }
    let is_valid = |text: &str| Quantity::parse(text).is_some_and(|it| it.milli_value() > 0);
    if let Some(text) = [&options.cpu, &options.memory].into_iter().find(|it| !is_valid(it)) {
        return Err(error(texts::WORKER_SIZE, &|option| texts::not_a_quantity(option, text)));
    }
    for (name, is_empty) in [
        (texts::AT_SIGTERM, options.sigterm.is_empty()),
        (texts::DISRUPTION_LIST, options.disruptions.is_empty()),
    ] {
        if is_empty {
            return Err(error(name, &texts::none_chosen));
        }
    }
    super::accept::check(options)
}
