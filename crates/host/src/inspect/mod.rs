//! The inspector (Details panel): builds the view of the selection, again only when its inputs
//! change.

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

/// The selection and the cached state behind its view.
#[derive(Default)]
pub struct Inspector {
    subject: Option<Subject>,
    seen: Option<Seen>,
    /// The trace of the selected command.
    following: Option<Following>,
    /// The network calls, read lazily.
    calls: Calls,
    /// The session's lesson, if it has one.
    pub tale: Option<Tale>,
    /// The cached walkthrough and the key that it was built for.
    story: Option<(Seen, Arc<StoryView>)>,
    /// The last cause chain computed, with its subject and branch.
    causes: Option<(Subject, BranchId, Vec<Step>)>,
}

/// The inputs of a view; the view is rebuilt when they change.
#[derive(Clone, PartialEq)]
enum Seen {
    /// Nothing is selected.
    Nothing,
    /// An object, its mod revision and its number of Events.
    Object(ObjectId, u64, usize),
    /// A component, its host's state, its mirror pod's revision and Event count, and its queues.
    Place(Place, Option<MasterView>, u64, usize, Option<Doing>),
    /// A message, and whether it can still be found.
    Message(MessageId, bool),
    /// A command number, the branch and the version of its trace.
    Command(u32, BranchId, u64),
    /// A request, the branch and its number of hops.
    Request(u64, BranchId, usize),
    /// The lesson, on this branch.
    Script(BranchId),
}

/// The data that inspector views are built from.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    pub session: &'a Session,
    pub pictures: &'a Pictures,
    pub history: &'a History,
}

impl Inspector {
    /// Changes the selection and invalidates the cached views.
    pub fn select(&mut self, subject: Option<Subject>) {
        self.subject = subject;
        self.seen = None;
        self.story = None;
    }

    /// Returns whether a lesson is open.
    pub fn tells(&self) -> bool {
        self.tale.is_some() && self.subject.is_some()
    }

    /// Returns whether something other than the open lesson is selected.
    pub fn looks_aside(&self) -> bool {
        self.tells() && self.subject != Some(Subject::Script)
    }

    /// Returns the view if it has changed since the last call; `Some(None)` if nothing is selected.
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

    /// Keeps the full cause chain while the user rewinds along it, even to before the object
    /// existed.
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

    /// Returns the network calls, reading any new records first.
    pub fn calls(&mut self, session: &Session) -> &Calls {
        self.calls.follow(session);
        &self.calls
    }

    /// Returns the first record of the selected request.
    pub fn request(&self) -> Option<RecordId> {
        match self.subject {
            Some(Subject::Request(number)) => Some(RecordId(number)),
            _ => None,
        }
    }

    /// Resets the inspector for a new session.
    pub fn forget(&mut self) {
        *self = Self::default();
    }

    /// Reads new records into the trace of the selected command or request.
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

    /// Returns the walkthrough of the selected command, request or lesson, rebuilding it only when
    /// it has grown.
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

    /// Returns the cache key of the selected walkthrough.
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

/// Returns the typed line of command `number`, or the text form of any other command.
fn line_of(session: &Session, number: u32) -> SmolStr {
    let given = session.commands().get(number as usize);
    given.map_or_else(SmolStr::default, |given| match &*given.command {
        Command::Type { line } => line.into(),
        command => command.to_smolstr(),
    })
}

/// Returns a view that has only a header.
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
