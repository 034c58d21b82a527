//! The engine's side of a stress test in the page.

use orrery_i18n::Lang;
use orrery_protocol::stress::{Request, Response, Results};
use orrery_scenario::user_file;
use orrery_sim::Duration;
use orrery_stress::{Source, StressTest, output};

const LANGUAGES: [Lang; 2] = [Lang::En, Lang::Ko];

/// Handles a request about the engine's one test.
pub(crate) fn handle(
    test: &mut Option<StressTest>,
    request: Request,
    clock: fn() -> Duration,
) -> Response {
    match (request, test.as_mut()) {
        (Request::Start(sources, options), _) => match StressTest::new(input(sources), *options) {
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

/// Returns the last file, which is the tested one, after the image profiles of the others.
fn input(mut files: Vec<Source>) -> Vec<Source> {
    let tested = files.pop();
    let profile = |it: Source| Some(Source::new(it.name, user_file::split(&it.text)?.profile));
    files.into_iter().filter_map(profile).chain(tested).collect()
}

fn progress(test: &StressTest, has_news: bool) -> Response {
    let results = has_news.then(|| {
        let reports = LANGUAGES.map(|lang| test.report(lang));
        let texts = LANGUAGES.map(|lang| output::text(&reports[lang as usize], lang, &|_| None));
        Box::new(Results { reports, texts })
    });
    Response::Progress(test.progress(), results)
}
