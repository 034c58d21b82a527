//! The paths through the course.
//!
//! A path consists of the library's groups whose ID starts with its prefix.

use crate::editor::ExampleGroup;
use crate::library::{CHALLENGES, COURSE};

/// A sequence of lessons or challenges.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Path {
    #[default]
    FirstSteps,
    Cluster,
    Production,
    ExamSubjects,
    ExamPractice,
}

impl Path {
    pub const ALL: [Self; 5] =
        [Self::FirstSteps, Self::Cluster, Self::Production, Self::ExamSubjects, Self::ExamPractice];

    /// Returns the start of the IDs of the path's groups.
    pub const fn prefix(self) -> &'static str {
        match self {
            Self::FirstSteps => "first-",
            Self::Cluster => COURSE,
            Self::Production => "production-",
            Self::ExamSubjects => "exams-",
            Self::ExamPractice => CHALLENGES,
        }
    }

    /// Returns the value of `learn=` in the page's address.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::FirstSteps => "1",
            Self::Cluster => "cluster",
            Self::Production => "production",
            Self::ExamSubjects => "exams",
            Self::ExamPractice => "practice",
        }
    }

    /// Returns the path that has the group `id`.
    pub fn of_group(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|path| id.starts_with(path.prefix()))
    }

    /// Returns the path that has the lesson or challenge `name`.
    pub fn of_lesson(groups: &[ExampleGroup], name: &str) -> Option<Self> {
        let group = groups.iter().find(|group| group.examples.iter().any(|it| it.id == name))?;
        Self::of_group(group.id)
    }
}
