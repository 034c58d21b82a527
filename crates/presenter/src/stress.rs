//! The engine's side of a stress test in the page.

use orrery_i18n::Lang;
use orrery_protocol::stress::{Input, Request, Response, Results};
use orrery_scenario::user_file;
use orrery_sim::Duration;
use orrery_stress::{Error, Options, Source, StressTest, output, with_acceptance};

const LANGUAGES: [Lang; 2] = [Lang::En, Lang::Ko];

/// Handles a request about the engine's one test.
pub(crate) fn handle(
    test: &mut Option<StressTest>,
    request: Request,
    clock: fn() -> Duration,
) -> Response {
    match (request, test.as_mut()) {
        (Request::Accept { files, finding, reason }, _) => {
            let edit = |it: Source| {
                Some(Source::new(it.name, with_acceptance(&it.text, &finding, &reason)?))
            };
            Response::Edited(files.into_iter().filter_map(edit).collect())
        }
        (Request::Start(input, options), _) => match start(input, *options) {
            Ok(new) => progress(test.insert(new), true),
            Err(error) => Response::Refused(LANGUAGES.map(|lang| error.message(lang).to_owned())),
        },
        (Request::Advance(budget), Some(test)) => {
            let (end, before) = (clock() + budget, test.milestones());
            loop {
                let is_finished =
                    test.advance(1, &|count, job| (0..count).for_each(job)).is_finished;
                let has_news = is_finished || test.milestones() != before;
                if has_news || clock() >= end {
                    return progress(test, has_news);
                }
            }
        }
        (Request::Script(run), Some(test)) => Response::Script(test.script(run)),
        (_, None) => Response::Script(None),
    }
}

fn start(input: Input, options: Options) -> Result<StressTest, Error> {
    let profile = |it: &Source| Some(Source::new(&it.name, user_file::split(&it.text)?.profile));
    let version =
        |files: Vec<Source>| input.profiles.iter().filter_map(profile).chain(files).collect();
    match input.old {
        Some(old) => StressTest::of_change(version(old), version(input.files), options),
        None => StressTest::new(version(input.files), options),
    }
}

fn progress(test: &StressTest, has_news: bool) -> Response {
    let results = has_news.then(|| {
        let reports = LANGUAGES.map(|lang| test.report(lang));
        let texts = LANGUAGES.map(|lang| output::text(&reports[lang as usize], lang, &|_| None));
        Box::new(Results { reports, texts })
    });
    Response::Progress(test.progress(), results)
}
