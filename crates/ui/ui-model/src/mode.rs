//! The mode of the page: what frames it, and what leads the user through the cluster.

use orrery_view::subject::Subject;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mode {
    pub frame: Frame,
    pub lesson: Option<Lesson>,
    /// What the time bar steps through. A story can be opened within a lesson.
    pub steps: Option<Steps>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Frame {
    Page,
    /// An iframe in another page.
    Embed,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lesson {
    Narrated,
    /// It has predictions or tasks.
    Interactive,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Steps {
    /// What followed from a command or an incident.
    Records,
    /// The hops of the selected request.
    Request,
    /// The steps of a narrated lesson.
    Lesson,
}

impl Steps {
    pub const fn of(subject: &Subject) -> Self {
        match subject {
            Subject::Script => Self::Lesson,
            Subject::Request(_) => Self::Request,
            _ => Self::Records,
        }
    }
}

impl Mode {
    /// Returns whether the caption tells the steps, which the user can skip.
    pub const fn has_story(self) -> bool {
        matches!(self.steps, Some(Steps::Records | Steps::Request))
    }

    /// Returns whether steps keep time paused after a command. A story ends at one instead.
    pub const fn holds_time(self) -> bool {
        matches!(self.steps, Some(Steps::Lesson | Steps::Request))
    }

    /// Returns whether a lesson or a request chooses what the user looks at.
    pub const fn is_guided(self) -> bool {
        self.lesson.is_some() || self.holds_time()
    }
}
