//! The engine's side of a stress test in the page.

use orrery_i18n::in_each;
use orrery_protocol::remote::{decode, encode};
use orrery_protocol::stress::{Input, Request, Response, Results, Status, Trial};
use orrery_scenario::user_file;
use orrery_stress::pool::{OpenTable, SharedTest};
use orrery_stress::{Error, Options, Source, StressTest, with_acceptance};

/// Handles a request about the engine's one test.
pub(crate) fn handle(shared: &mut Option<SharedTest>, request: Request) -> Response {
    match (request, shared.as_mut()) {
        (Request::Start(input, options), _) => match create(input, *options) {
            Ok(test) => {
                let shared = shared.insert(SharedTest::new(test));
                Response::Worked(status(&shared.test, None), None)
            }
            Err(error) => Response::Refused(in_each(|lang| error.message(lang).to_owned())),
        },
        (Request::Work(outcomes, task), Some(shared)) => {
            outcomes.iter().for_each(|it| shared.receive(decode(it)));
            let played = task.and_then(|it| shared.simulate(it.trial, it.run));
            // The other engines may be waiting for this outcome, and the next step can be long.
            let open = shared.catch_up(played.is_none());
            Response::Worked(status(&shared.test, open), played.as_ref().map(encode))
        }
        (Request::Results, Some(shared)) => results(&shared.test),
        (Request::Script(run), Some(shared)) => Response::Script(shared.test.script(run)),
        (Request::Accept { files, finding, reason }, _) => {
            let edit = |it: Source| {
                Some(Source::new(it.name, with_acceptance(&it.text, &finding, &reason)?))
            };
            Response::Edited(files.into_iter().filter_map(edit).collect())
        }
        (_, None) => Response::Script(None),
    }
}

fn create(input: Input, options: Options) -> Result<StressTest, Error> {
    let profile = |it: &Source| Some(Source::new(&it.name, user_file::split(&it.text)?.profile));
    let with_profiles = |files| input.profiles.iter().filter_map(profile).chain(files).collect();
    match input.old {
        Some(old) => StressTest::of_change(with_profiles(old), with_profiles(input.files), options),
        None => StressTest::new(with_profiles(input.files), options),
    }
}

fn status(test: &StressTest, open: Option<OpenTable>) -> Status {
    let progress = test.progress();
    let phases = usize::from(progress.has_rows) + usize::from(progress.is_finished);
    let trial = open.map(|it| Trial {
        number: it.number,
        seeds: it.seeds,
        runs: it.runs,
        is_chained: it.is_chained,
    });
    Status { progress, milestones: test.milestones() + phases, trial }
}

fn results(test: &StressTest) -> Response {
    let reports = in_each(|lang| test.report(lang));
    let texts = in_each(|lang| orrery_output::text(&reports[lang], lang, &|_| None));
    Response::Results(test.progress(), Box::new(Results { reports, texts }))
}
