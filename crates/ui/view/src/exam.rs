//! The timed exam: its domains, its draw, its score, and the candidate's stored work.
//!
//! `progress` holds an exam's tasks and its end. The work is stored beside that:
//!
//! ```text
//! orrery-exam 1
//! tasks image-pull no-names
//! style cka
//! attempt image-pull s1.…
//! graded
//! ```

use std::collections::BTreeMap;

use smol_str::SmolStr;

use crate::editor::{ExampleGroup, ExampleView};
use crate::progress::{EXAM_MS, EXAM_TASKS, Exam};

/// The first line of the stored work.
const HEADER: &str = "orrery-exam 1";
/// The score with which both real exams are passed.
pub const PASS_PERCENT: u8 = 66;

/// The exam that a timed exam imitates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Style {
    Cka,
    Ckad,
}

/// A domain of a curriculum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Domain {
    Storage,
    Troubleshooting,
    Workloads,
    Architecture,
    Networking,
    Design,
    Deployment,
    Observability,
    Environment,
}

impl Domain {
    /// Returns the domain's name in the library's index.
    const fn slug(self) -> &'static str {
        match self {
            Self::Storage => "storage",
            Self::Troubleshooting => "troubleshooting",
            Self::Workloads => "workloads",
            Self::Architecture => "architecture",
            Self::Networking => "networking",
            Self::Design => "design",
            Self::Deployment => "deployment",
            Self::Observability => "observability",
            Self::Environment => "environment",
        }
    }
}

impl Style {
    pub const ALL: [Self; 2] = [Self::Cka, Self::Ckad];

    /// Returns the style's name in the library's index.
    const fn slug(self) -> &'static str {
        match self {
            Self::Cka => "cka",
            Self::Ckad => "ckad",
        }
    }

    /// Returns the curriculum's domains, each with its weight in percent.
    pub const fn domains(self) -> [(Domain, usize); 5] {
        match self {
            Self::Cka => [
                (Domain::Storage, 10),
                (Domain::Troubleshooting, 30),
                (Domain::Workloads, 15),
                (Domain::Architecture, 25),
                (Domain::Networking, 20),
            ],
            Self::Ckad => [
                (Domain::Design, 20),
                (Domain::Deployment, 20),
                (Domain::Observability, 15),
                (Domain::Environment, 25),
                (Domain::Networking, 20),
            ],
        }
    }

    /// Returns the domain in which this style draws a challenge, if it does.
    pub fn domain_of(self, challenge: &ExampleView) -> Option<Domain> {
        let mut notes = challenge.exams.split(' ').filter_map(|note| note.split_once(':'));
        let (_, slug) = notes.find(|(style, _)| *style == self.slug())?;
        self.domains().into_iter().map(|(domain, _)| domain).find(|it| it.slug() == slug)
    }

    /// Returns the number of tasks of each domain. Each task in turn goes to the domain that is
    /// furthest below its weight.
    fn quotas(self) -> [usize; 5] {
        let weights = self.domains().map(|(_, weight)| weight * EXAM_TASKS);
        let mut quotas = [0; 5];
        for _ in 0..EXAM_TASKS {
            let surplus = |at: &usize| 100 * quotas[*at] as isize - weights[*at] as isize;
            let neediest = (0..quotas.len()).min_by_key(surplus).unwrap_or_default();
            quotas[neediest] += 1;
        }
        quotas
    }

    /// Starts an exam at the Unix time `now`. Its order does not give the domains away.
    pub fn draw(self, groups: &[ExampleGroup], now: u64) -> Exam {
        let mut draws = 0;
        let mut below = |bound: usize| {
            draws += 1;
            (mix(mix(now) + draws) % bound as u64) as usize
        };
        let mut tasks = Vec::new();
        for ((domain, _), quota) in self.domains().into_iter().zip(self.quotas()) {
            let entries = groups.iter().flat_map(|group| &group.examples);
            let mut pool: Vec<&ExampleView> =
                entries.filter(|it| self.domain_of(it) == Some(domain)).collect();
            for _ in 0..quota.min(pool.len()) {
                let drawn = pool.swap_remove(below(pool.len()));
                tasks.insert(below(tasks.len() + 1), (drawn.id.clone(), false));
            }
        }
        Exam { ends: now + EXAM_MS, tasks }
    }

    /// Returns the mean credit in each domain that has tasks, with the domain's weight.
    pub fn domain_scores(self, credits: &[(Option<Domain>, u8)]) -> Vec<(Domain, usize, u8)> {
        let score = |(domain, weight): (Domain, usize)| {
            let own = credits.iter().filter(|(it, _)| *it == Some(domain));
            Some((domain, weight, mean(own.map(|(_, percent)| (1, *percent)))?))
        };
        self.domains().into_iter().filter_map(score).collect()
    }
}

/// Returns an exam's score in percent. Without a style, every task has the same weight.
pub fn score(style: Option<Style>, credits: &[(Option<Domain>, u8)]) -> u8 {
    let domains = style.map(|it| it.domain_scores(credits)).unwrap_or_default();
    let weighted = mean(domains.into_iter().map(|(_, weight, percent)| (weight, percent)));
    weighted.or_else(|| mean(credits.iter().map(|(_, percent)| (1, *percent)))).unwrap_or(0)
}

/// Returns the mean of percentages with weights, rounded down.
fn mean(weighted: impl Iterator<Item = (usize, u8)> + Clone) -> Option<u8> {
    let total: usize = weighted.clone().map(|(weight, _)| weight).sum();
    let sum: usize = weighted.map(|(weight, percent)| weight * usize::from(percent)).sum();
    sum.checked_div(total).map(|mean| mean as u8)
}

/// Scrambles a number, and returns 32 bits.
fn mix(number: u64) -> u64 {
    const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
    let once = number.wrapping_mul(ODD);
    (once ^ (once >> 32)).wrapping_mul(ODD) >> 32
}

/// What the candidate has done in an exam.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ExamWork {
    /// The challenges of the exam that this belongs to.
    pub tasks: Vec<SmolStr>,
    /// `None` if the exam was started by an earlier version or on another device.
    pub style: Option<Style>,
    /// The link to the attempt at each challenge that was opened.
    pub attempts: BTreeMap<SmolStr, String>,
    /// Whether the progress has the result.
    pub is_graded: bool,
}

impl ExamWork {
    /// Parses the stored form; `None` if it is not that. Unknown lines are ignored.
    pub fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        lines.next().filter(|line| *line == HEADER)?;
        let mut work = Self::default();
        for line in lines {
            match line.split(' ').collect::<Vec<_>>()[..] {
                ["tasks", ref names @ ..] => work.tasks = names.iter().map(SmolStr::new).collect(),
                ["style", slug] => work.style = Style::ALL.into_iter().find(|it| it.slug() == slug),
                ["attempt", name, link] => _ = work.attempts.insert(name.into(), link.to_owned()),
                ["graded"] => work.is_graded = true,
                _ => {}
            }
        }
        Some(work)
    }

    /// Returns the stored form.
    pub fn to_text(&self) -> String {
        let mut text = format!("{HEADER}\ntasks {}\n", self.tasks.join(" "));
        text.extend(self.style.map(|style| format!("style {}\n", style.slug())));
        text.extend(self.attempts.iter().map(|(name, link)| format!("attempt {name} {link}\n")));
        text.extend(self.is_graded.then_some("graded\n"));
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_are_shared_out_by_the_weights() {
        assert_eq!(Style::ALL.map(Style::quotas), [[1, 4, 2, 3, 2], [3, 2, 2, 3, 2]]);
    }

    #[test]
    fn a_domain_counts_by_its_weight_and_not_by_its_tasks() {
        let storage = (Some(Domain::Storage), 100);
        let repair = |percent| (Some(Domain::Troubleshooting), percent);
        assert_eq!(score(Some(Style::Cka), &[storage, repair(0)]), 25);
        assert_eq!(score(Some(Style::Cka), &[storage, repair(0), repair(100)]), 62);
        assert_eq!(score(None, &[(None, 100), (None, 0)]), 50);
        assert_eq!(score(None, &[]), 0);
    }

    #[test]
    fn the_stored_work_keeps_its_meaning() {
        let stored =
            "orrery-exam 1\ntasks image-pull b\nstyle ckad\nattempt image-pull s1.abc\ngraded\n";
        let work = ExamWork::parse(stored).unwrap();
        assert_eq!((work.tasks.len(), work.style, work.is_graded), (2, Some(Style::Ckad), true));
        assert_eq!(work.attempts["image-pull"], "s1.abc");
        assert_eq!(work.to_text(), stored);
        assert_eq!(ExamWork::parse("tasks a"), None);
    }
}
