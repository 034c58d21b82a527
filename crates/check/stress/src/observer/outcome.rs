//! The result of one run.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::cause::Cause;
use crate::run::StuckJob;
use crate::tested::Trouble;
use orrery_cluster::Moment;
use orrery_diagnosis::Topic;
use orrery_lang::in_each;
use orrery_load::driver::Driver;
use orrery_load::words::Words;
use orrery_report::{Mark, Run};

/// What the cluster has reported, with what that turns on.
#[derive(Clone)]
pub(crate) struct Evidence {
    pub words: Words,
    pub about: About,
}

/// What a report turns on.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct About {
    pub topic: Topic,
    /// The objects, keys, images and programs that its diagnosis names.
    pub names: Vec<String>,
    /// The kind and the name of each object that the server has refused, and its first bad field.
    pub refused: Vec<[String; 3]>,
}

impl Evidence {
    /// Returns kubectl's output for the last command line, with what the server has refused.
    pub(crate) fn of_refusal(output: &str, driver: &Driver) -> Self {
        let refused = driver.refused_writes().map(|(write, status)| {
            let field = status.causes.first().map_or("spec", |it| &it.field);
            [write.resource.info().kind, write.key.name(), field].map(str::to_owned)
        });
        let about = About { refused: refused.collect(), ..About::default() };
        Self { words: in_each(|_| output.to_owned()), about }
    }
}

impl From<Words> for Evidence {
    fn from(words: Words) -> Self {
        Self { words, about: About::default() }
    }
}

/// The failures of one run that have one cause.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Incident {
    pub cause: Cause,
    pub count: u64,
    /// What the cluster said about one of them.
    pub evidence: Words,
    pub about: About,
    /// Whether that one only came along, as a request to the last pod that stops does in an outage.
    pub is_incidental: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub run: Run,
    pub incidents: Vec<Incident>,
    pub is_recovered: bool,
    /// Whether its requests have called the Service in place of the users' way.
    pub is_diverted: bool,
    /// The first Job that did not complete, as an index among the input's items.
    pub stuck_job: Option<usize>,
    /// Whether an outage lasted to the end of the run.
    pub stays_down: bool,
    /// The time from the first unavoidable failure to the last.
    pub unavoidable: Duration,
    /// The moment of the first failure that decides the mark, and the number of that request.
    /// Only a script needs it, for which the run is simulated again.
    #[serde(skip)]
    pub opening: (Moment, Option<u64>),
    /// What the row of a change says of a run that has no incident; it may be empty.
    pub remark: Words,
}

impl Incident {
    pub(crate) fn new(cause: Cause, evidence: impl Into<Evidence>) -> Self {
        let Evidence { words: evidence, about } = evidence.into();
        Self { cause, count: 1, evidence, about, is_incidental: false }
    }
}

impl Outcome {
    /// Returns the outcome of a seed whose workload fails without a disruption.
    pub(crate) fn of_trouble(trouble: &Trouble, now: Moment) -> Self {
        Self {
            run: Run::new(Mark::NeverUp, 0, Duration::ZERO),
            incidents: vec![Incident::new(trouble.cause, trouble.evidence.clone())],
            is_recovered: false,
            is_diverted: false,
            stuck_job: None,
            remark: Words::default(),
            stays_down: true,
            unavoidable: Duration::ZERO,
            opening: (now, trouble.has_request.then_some(1)),
        }
    }

    pub(crate) fn incident(&self, cause: Cause) -> Option<&Incident> {
        self.incidents.iter().find(|it| it.cause == cause)
    }

    pub(crate) fn add_stuck_job(&mut self, job: StuckJob) {
        self.stuck_job.get_or_insert(job.item);
        if self.run.mark < Mark::Stuck {
            self.run.mark = Mark::Stuck;
            self.opening = (job.moment, None);
        }
        let Some(known) = self.incidents.iter_mut().find(|it| it.cause == Cause::JobStuck) else {
            return self.incidents.push(Incident::new(Cause::JobStuck, job.evidence));
        };
        known.count += 1;
        for (all, more) in known.evidence.iter_mut().zip(job.evidence) {
            all.extend([" ", &more]);
        }
    }

    /// Replaces the evidence of a cause, if the run has that cause.
    pub(crate) fn explain(&mut self, cause: Cause, evidence: Words) {
        if let Some(incident) = self.incidents.iter_mut().find(|it| it.cause == cause) {
            incident.evidence = evidence;
        }
    }

    /// Gives the cause `main` to the failures whose own cause is a part of it.
    pub(crate) fn merge(&mut self, main: Cause, is_part: impl Fn(Cause) -> bool) {
        while let Some(at) =
            self.incidents.iter().position(|it| it.cause != main && is_part(it.cause))
        {
            let part = self.incidents.remove(at);
            match self.incidents.iter_mut().find(|it| it.cause == main) {
                Some(incident) => incident.count += part.count,
                None => self.incidents.insert(at, Incident { cause: main, ..part }),
            }
        }
    }
}
