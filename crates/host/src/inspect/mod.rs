//! All about the selected thing, worked out when something about it has changed.

mod decision;
mod doing;
pub mod follow;
pub mod logs;
mod message;
mod object;
mod place;
mod summary;
mod why;
mod write;

use std::sync::Arc;

use smol_str::{SmolStr, ToSmolStr};

use orrery_cluster::{BranchId, Command, Session};
use orrery_sim::RecordId;
use orrery_view::inspector::{Doing, Field, InspectorView, StoryView, Value};
use orrery_view::node::MasterView;
use orrery_view::subject::{MessageId, ObjectId, Place, Subject};
use orrery_view::telling::Step;

use super::flights;
use super::history::History;
use super::network::calls::Calls;
use super::picture::Pictures;
use super::tale::Tale;
use follow::Following;

/// What is inspected, and as it was when it was last worked out.
#[derive(Default)]
pub struct Inspector {
    subject: Option<Subject>,
    seen: Option<Seen>,
    /// The story of the command that is selected.
    following: Option<Following>,
    /// What programs asked of others, as far as somebody has looked.
    calls: Calls,
    /// What the script of the session tells, if it tells anything.
    pub tale: Option<Tale>,
    /// What is told step by step, as it was when it was last worked out.
    story: Option<(Seen, Arc<StoryView>)>,
    /// The causes of what is selected as they were last known, and on which branch.
    causes: Option<(Subject, BranchId, Vec<Step>)>,
}

/// What the view of a subject depends on.
#[derive(Clone, PartialEq)]
enum Seen {
    /// Nothing is selected.
    Nothing,
    /// An object: when it was written, and how many events there are about it.
    Object(ObjectId, u64, usize),
    /// A component: how its host is, when its pod was written, how many events there are, and what
    /// it is at.
    Place(Place, Option<MasterView>, u64, usize, Option<Doing>),
    /// A message, and whether it is still where it was.
    Message(MessageId, bool),
    /// The story of a command on a branch, and how often something was added to it.
    Command(u32, BranchId, u64),
    /// A request on a branch, and how many hops it has taken.
    Request(u64, BranchId, usize),
    /// What the script tells of a branch.
    Script(BranchId),
}

/// What a view is made from.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    /// The cluster and its history.
    pub session: &'a Session,
    /// The picture of it.
    pub pictures: &'a Pictures,
    /// What is known of the branch.
    pub history: &'a History,
}

impl Inspector {
    /// Selects something else.
    pub fn select(&mut self, subject: Option<Subject>) {
        self.subject = subject;
        self.seen = None;
        self.story = None;
    }

    /// Whether somebody is in a lesson.
    pub fn tells(&self) -> bool {
        self.tale.is_some() && self.subject.is_some()
    }

    /// Whether they look at something else meanwhile.
    pub fn looks_aside(&self) -> bool {
        self.tells() && self.subject != Some(Subject::Script)
    }

    /// The view, if it is another one than when it was last looked at.
    pub fn look(
        &mut self,
        session: &Session,
        pictures: &Pictures,
        history: &History,
    ) -> Option<Option<Arc<InspectorView>>> {
        let source = Source { session, pictures, history };
        self.follow(session);
        let seen = self.seen_now(source);
        if self.seen.as_ref() == Some(&seen) {
            return None;
        }
        self.seen = Some(seen);
        let mut view = self.subject.clone().map(|subject| match &subject {
            Subject::Object(id) => object::view(source, id),
            Subject::Place(place) => place::view(source, place),
            Subject::Message(id) => message::view(source, *id),
            Subject::Command(_) | Subject::Request(_) | Subject::Script => {
                self.told(subject, session)
            }
        });
        if let Some(view) = &mut view {
            self.keep_causes(view, session);
        }
        Some(view.map(Arc::new))
    }

    /// Whoever goes back along the causes of an object still has all of them, although it is not
    /// there yet where they stand.
    fn keep_causes(&mut self, view: &mut InspectorView, session: &Session) {
        let (branch, here) = (session.active(), session.cluster().moment().position);
        match &self.causes {
            Some((subject, known, causes))
                if (subject, *known) == (&view.subject, branch)
                    && causes.last().is_some_and(|last| last.position > here) =>
            {
                view.causes.clone_from(causes);
            }
            _ => self.causes = Some((view.subject.clone(), branch, view.causes.clone())),
        }
    }

    /// What programs have asked of others.
    pub fn calls(&mut self, session: &Session) -> &Calls {
        self.calls.follow(session);
        &self.calls
    }

    /// The record with which the request begins that is selected.
    pub fn request(&self) -> Option<RecordId> {
        match self.subject {
            Some(Subject::Request(number)) => Some(RecordId(number)),
            _ => None,
        }
    }

    /// Begins with another session.
    pub fn forget(&mut self) {
        *self = Self::default();
    }

    /// Reads on in the story of a command or request, if one is selected.
    fn follow(&mut self, session: &Session) {
        if self.request().is_some() {
            self.calls.follow(session);
        }
        let Some(Subject::Command(number)) = self.subject else {
            self.following = None;
            return;
        };
        let number = number as usize;
        if !self.following.as_ref().is_some_and(|story| story.is_of(session, number)) {
            self.following = Following::new(session, number);
        }
        self.following.iter_mut().for_each(|story| story.follow(session));
    }

    /// What is told step by step, as far as it has come, if a command or a script is selected. It
    /// is worked out anew only when there is more of it.
    pub fn story(&mut self, session: &Session) -> Option<Arc<StoryView>> {
        self.follow(session);
        let seen = self.story_now(session)?;
        if self.story.as_ref().is_none_or(|(known, _)| *known != seen) {
            let story = match &seen {
                Seen::Command(number, ..) => {
                    let title = line_of(session, *number);
                    let story = self.following.as_ref()?.view();
                    StoryView { title: [title.clone(), title], ..story }
                }
                Seen::Request(number, ..) => {
                    self.calls.get(RecordId(*number))?.story(session.cluster())
                }
                _ => self.tale.as_ref()?.view(session),
            };
            self.story = Some((seen, Arc::new(story)));
        }
        self.story.as_ref().map(|(_, story)| story.clone())
    }

    fn told(&mut self, subject: Subject, session: &Session) -> InspectorView {
        let story = self.story(session).map(|story| StoryView::clone(&story));
        let title = match (&subject, &story) {
            (Subject::Command(number), _) => line_of(session, *number),
            (_, story) => story.as_ref().map(|story| story.title[0].clone()).unwrap_or_default(),
        };
        InspectorView { gone: story.is_none(), story, ..bare(subject, &title, "", "") }
    }

    /// What the story that is selected depends on.
    fn story_now(&self, session: &Session) -> Option<Seen> {
        match self.subject.as_ref()? {
            Subject::Script => Some(Seen::Script(session.active())),
            Subject::Command(number) => {
                let version = self.following.as_ref().map_or(0, Following::version);
                Some(Seen::Command(*number, session.active(), version))
            }
            Subject::Request(number) => {
                let hops = self.calls.get(RecordId(*number)).map_or(0, |call| call.hops.len());
                Some(Seen::Request(*number, session.active(), hops))
            }
            _ => None,
        }
    }

    fn seen_now(&self, source: Source<'_>) -> Seen {
        match &self.subject {
            None => Seen::Nothing,
            Some(Subject::Object(id)) => {
                let revision = source.pictures.stored(id).map_or(0, |(kv, _)| kv.mod_revision);
                Seen::Object(id.clone(), revision, source.pictures.events_of(id).count())
            }
            Some(Subject::Place(place)) => {
                let Place::Part(host, part) = place else {
                    return Seen::Place(place.clone(), None, 0, 0, None);
                };
                let (pictures, pod) = (source.pictures, place::mirror(host, *part));
                let master = pictures.shown().masters.get(host).cloned();
                let revision = pictures.stored(&pod).map_or(0, |(kv, _)| kv.mod_revision);
                let events = pictures.events_of(&pod).count();
                let doing = doing::of(source, host, *part);
                Seen::Place(place.clone(), master, revision, events, doing)
            }
            Some(Subject::Message(id)) => {
                let there = match id {
                    MessageId::UnderWay(number) => {
                        flights::find(source.session.cluster(), *number).is_some()
                    }
                    MessageId::Arrived(_) => true,
                };
                Seen::Message(*id, there)
            }
            Some(Subject::Command(_) | Subject::Request(_) | Subject::Script) => {
                self.story_now(source.session).unwrap_or(Seen::Nothing)
            }
        }
    }
}

/// The line that was typed, or what else was done by the command of this number.
fn line_of(session: &Session, number: u32) -> SmolStr {
    let given = session.commands().get(number as usize);
    given.map_or_else(SmolStr::default, |given| match &*given.command {
        Command::Type { line } => line.into(),
        command => command.to_smolstr(),
    })
}

/// A view with nothing in it but its head.
fn bare(subject: Subject, title: &str, kind: &str, namespace: &str) -> InspectorView {
    InspectorView {
        subject,
        title: title.into(),
        kind: kind.into(),
        namespace: namespace.into(),
        state: None,
        gone: false,
        answer: None,
        decision: None,
        message: None,
        doing: None,
        causes: Vec::new(),
        story: None,
        write: None,
        summary: Vec::new(),
        yaml: String::new(),
        events: Vec::new(),
    }
}

fn field(key: &str, value: Value) -> Field {
    Field { key: key.into(), value }
}

fn text(value: impl AsRef<str>) -> Value {
    Value::Text(value.as_ref().into())
}

fn link(id: ObjectId) -> Value {
    Value::Link(id.name.clone(), id.into())
}
