//! The inspector (Details panel): builds the view of the selection, again only when its inputs
//! change.

pub(crate) mod causes;
mod component;
pub(crate) mod decision;
pub(crate) mod logs;
mod message;
mod object;
mod periodic;
mod queues;
mod shells;
mod summary;
pub(crate) mod trace;
mod updates;
mod write;

use std::sync::Arc;

use smol_str::{SmolStr, ToSmolStr};

use orrery_cluster::{Branch, BranchId, Cluster, Command, Session};
use orrery_sim::RecordId;
use orrery_view::Bilingual;
use orrery_view::inspector::{
    ComponentActivity, Field, InspectorView, Section, Value, WalkthroughView,
};
use orrery_view::subject::{Location, MessageId, ObjectId, Subject};
use orrery_view::walkthrough::{Step, StepContent, TraceStep};

use super::flight;
use super::map::picture::PictureTracker;
use super::names::instant;
use super::network::calls::Calls;
use super::timebar::History;
use trace::CommandTrace;

/// Replaces the reason of a failed request during a challenge, in English and Korean.
pub(crate) const HIDDEN_REASON: Bilingual<SmolStr> = [
    SmolStr::new_static("the reason is hidden during a challenge"),
    SmolStr::new_static("챌린지 중에는 원인을 표시하지 않습니다"),
];

/// The selection and the cached state behind its view.
#[derive(Default)]
pub(crate) struct Inspector {
    subject: Option<Subject>,
    key: Option<ViewKey>,
    /// The trace of the selected command.
    trace: Option<CommandTrace>,
    /// The network calls, read lazily.
    calls: Calls,
    /// The steps of the open narrated lesson. They are selected whenever nothing else is.
    pub lesson: Option<WalkthroughView>,
    /// The cached walkthrough and the key that it was built for.
    walkthrough: Option<(ViewKey, Arc<WalkthroughView>)>,
    /// The last cause chain computed, with its subject and branch.
    causes: Option<(Subject, BranchId, Vec<Step>)>,
    /// Whether a drill hides causes, with the number of commands and the second it was checked at.
    drill: (bool, (usize, u64)),
    /// Whether a challenge hides causes as a drill does.
    pub is_in_challenge: bool,
    /// The summary that the page has.
    summary: Vec<Section>,
}

/// The inputs of a view; the view is rebuilt when they change.
#[derive(Clone, PartialEq)]
enum ViewKey {
    /// Nothing is selected.
    Nothing,
    /// An object, its mod revision, the numbers of its Events and of commands and, for a Node that
    /// is on, of pods.
    Object(ObjectId, u64, [usize; 2], Option<usize>),
    /// A component, its host's state, its mirror pod's revision and Event count, and its queues.
    Component(Location, component::HostKey, u64, usize, Option<ComponentActivity>),
    /// A message, and whether it can still be found.
    Message(MessageId, bool),
    /// A command number, the branch and the version of its trace.
    Command(u32, BranchId, u64),
    /// A request, the branch and its number of hops.
    Request(u64, BranchId, usize),
    /// The lesson, on this branch.
    Script(BranchId),
    /// A failed request, whose details `traffic` sends.
    Failure(u64),
    Degraded,
}

/// The data that inspector views are built from.
#[derive(Clone, Copy)]
pub(crate) struct InspectContext<'a> {
    pub session: &'a Session,
    pub pictures: &'a PictureTracker,
    pub history: &'a History,
}

impl Inspector {
    /// Changes the selection and invalidates the cached views.
    pub(crate) fn select(&mut self, subject: Option<Subject>) {
        self.subject = subject;
        self.key = None;
        self.walkthrough = None;
    }

    pub(crate) fn selected(&self) -> Option<&Subject> {
        self.subject.as_ref()
    }

    /// Returns the narrated lesson's steps, of which only those on other branches name theirs.
    pub(crate) fn lesson_steps(&self, session: &Session) -> Option<WalkthroughView> {
        let mut lesson = self.lesson.clone()?;
        for step in &mut lesson.steps {
            let position = step.position;
            step.branch.take_if(|branch| {
                Branch::ancestry(session.branches(), session.active())
                    .any(|(on, until)| on == branch.0 as usize && position <= until.position)
            });
        }
        Some(lesson)
    }

    /// Returns the view if it has changed since the last call; `Some(None)` if nothing is selected.
    pub(crate) fn update(
        &mut self,
        session: &Session,
        pictures: &PictureTracker,
        history: &History,
    ) -> Option<Option<Arc<InspectorView>>> {
        let ctx = InspectContext { session, pictures, history };
        self.update_trace(session);
        self.update_drill(session);
        let key = self.view_key(ctx);
        if self.key.as_ref() == Some(&key) {
            return None;
        }
        self.key = Some(key);
        let mut view = self.subject.clone().map(|subject| match &subject {
            Subject::Object(id) => object::view(ctx, id),
            Subject::Place(location) => component::view(ctx, location),
            Subject::Message(id) => message::view(ctx, *id),
            Subject::Failure(_) | Subject::Degraded => empty_view(subject, "", "", ""),
            Subject::Command(_) | Subject::Request(_) | Subject::Script => {
                self.walkthrough_view(subject, session)
            }
        });
        if let Some(view) = &mut view {
            self.keep_causes(view, session);
            self.summary.clone_from(&view.summary);
            if self.drill.0 && !matches!(view.subject, Subject::Message(_)) {
                view.causes.clear();
                view.answer.take_if(|_| view.decision.is_none());
            }
        }
        Some(view.map(Arc::new))
    }

    /// Returns the selected object's summary if its ages have changed since it was last returned.
    pub(crate) fn update_summary(
        &mut self,
        cluster: &Cluster,
        pictures: &PictureTracker,
    ) -> Option<Vec<Section>> {
        let Some(Subject::Object(id)) = &self.subject else { return None };
        let summary = summary::sections(&pictures.stored(id)?.1, cluster);
        (summary != self.summary).then(|| {
            self.summary.clone_from(&summary);
            summary
        })
    }

    /// Invalidates the view when a drill starts or stops hiding causes. The check inspects a
    /// machine, so it runs once per command and simulated second.
    fn update_drill(&mut self, session: &Session) {
        let cluster = session.cluster();
        let at = (session.done().len(), instant(cluster, cluster.now()).as_secs());
        if self.subject.is_some() && (self.key.is_none() || at != self.drill.1) {
            let is_hidden = self.is_in_challenge || orrery_diagnosis::is_drill_unsolved(cluster);
            if is_hidden != self.drill.0 {
                (self.key, self.walkthrough) = (None, None);
            }
            self.drill = (is_hidden, at);
        }
    }

    /// Keeps the full cause chain while the user rewinds along it, even to before the object
    /// existed.
    fn keep_causes(&mut self, view: &mut InspectorView, session: &Session) {
        let branch = session.active();
        let here = session.cluster().moment().position;
        match &self.causes {
            Some((subject, cached_branch, causes))
                if (subject, *cached_branch) == (&view.subject, branch)
                    && causes.last().is_some_and(|last| last.position > here) =>
            {
                view.causes.clone_from(causes);
            }
            _ => self.causes = Some((view.subject.clone(), branch, view.causes.clone())),
        }
    }

    /// Returns the network calls, reading any new records first.
    pub(crate) fn calls(&mut self, session: &Session) -> &Calls {
        self.calls.update(session);
        &self.calls
    }

    /// Returns the first record of the selected request.
    pub(crate) fn request(&self) -> Option<RecordId> {
        match self.subject {
            Some(Subject::Request(number)) => Some(RecordId(number)),
            _ => None,
        }
    }

    /// Reads new records into the trace of the selected command or request.
    fn update_trace(&mut self, session: &Session) {
        if self.request().is_some() {
            self.calls.update(session);
        }
        let Some(Subject::Command(number)) = self.subject else {
            self.trace = None;
            return;
        };
        let number = number as usize;
        if !self.trace.as_ref().is_some_and(|trace| trace.is_valid_for(session, number)) {
            self.trace = CommandTrace::new(session, number);
        }
        self.trace.iter_mut().for_each(|trace| trace.update(session));
    }

    /// Returns the walkthrough of the selected command, request or lesson, rebuilding it only when
    /// it has grown.
    pub(crate) fn walkthrough(&mut self, session: &Session) -> Option<Arc<WalkthroughView>> {
        self.update_trace(session);
        let key = self.walkthrough_key(session)?;
        if self.walkthrough.as_ref().is_none_or(|(cached_key, _)| *cached_key != key) {
            let mut walkthrough = match &key {
                ViewKey::Command(number, ..) => {
                    let title = command_text(session, *number);
                    let walkthrough = self.trace.as_ref()?.view();
                    WalkthroughView { title: [title.clone(), title], ..walkthrough }
                }
                ViewKey::Request(number, ..) => {
                    self.calls.get(RecordId(*number))?.walkthrough(session.cluster())
                }
                _ => self.lesson_steps(session)?,
            };
            for step in walkthrough.steps.iter_mut().filter(|_| self.is_in_challenge) {
                if let StepContent::Trace(TraceStep::NoResponse(reason)) = &mut step.content {
                    *reason = HIDDEN_REASON;
                }
            }
            self.walkthrough = Some((key, Arc::new(walkthrough)));
        }
        self.walkthrough.as_ref().map(|(_, walkthrough)| walkthrough.clone())
    }

    fn walkthrough_view(&mut self, subject: Subject, session: &Session) -> InspectorView {
        let walkthrough = self.walkthrough(session).as_deref().cloned();
        let title = match subject {
            Subject::Command(number) => command_text(session, number),
            _ => walkthrough.as_ref().map(|it| it.title[0].clone()).unwrap_or_default(),
        };
        InspectorView {
            gone: walkthrough.is_none(),
            walkthrough,
            ..empty_view(subject, &title, "", "")
        }
    }

    /// Returns the cache key of the selected walkthrough.
    fn walkthrough_key(&self, session: &Session) -> Option<ViewKey> {
        match self.subject.as_ref()? {
            Subject::Script => Some(ViewKey::Script(session.active())),
            Subject::Command(number) => {
                let version = self.trace.as_ref().map_or(0, CommandTrace::version);
                Some(ViewKey::Command(*number, session.active(), version))
            }
            Subject::Request(number) => {
                let hops = self.calls.get(RecordId(*number)).map_or(0, |call| call.hops.len());
                Some(ViewKey::Request(*number, session.active(), hops))
            }
            _ => None,
        }
    }

    fn view_key(&self, ctx: InspectContext<'_>) -> ViewKey {
        match &self.subject {
            None => ViewKey::Nothing,
            Some(Subject::Failure(number)) => ViewKey::Failure(*number),
            Some(Subject::Degraded) => ViewKey::Degraded,
            Some(Subject::Object(id)) => {
                let revision = ctx.pictures.stored(id).map_or(0, |(kv, _)| kv.mod_revision);
                let pods = (id.kind == "Node" && !object::is_off(ctx, id))
                    .then(|| ctx.pictures.pods_on(&id.name));
                let counts = [ctx.pictures.events_of(id).len(), ctx.session.done().len()];
                ViewKey::Object(id.clone(), revision, counts, pods)
            }
            Some(Subject::Place(location)) => {
                let Location::Part(host, part) = location else {
                    return ViewKey::Component(location.clone(), (None, None), 0, 0, None);
                };
                let pictures = ctx.pictures;
                let pod = component::object_of(ctx.pictures, host, *part);
                let state = component::host_key(ctx, host);
                let revision = pictures.stored(&pod).map_or(0, |(kv, _)| kv.mod_revision);
                let events = pictures.events_of(&pod).len();
                let activity = queues::of(ctx, host, *part);
                ViewKey::Component(location.clone(), state, revision, events, activity)
            }
            Some(Subject::Message(id)) => {
                let exists = match id {
                    MessageId::UnderWay(number) => {
                        flight::find(ctx.session.cluster(), *number).is_some()
                    }
                    MessageId::Arrived(_) => true,
                };
                ViewKey::Message(*id, exists)
            }
            Some(Subject::Command(_) | Subject::Request(_) | Subject::Script) => {
                self.walkthrough_key(ctx.session).unwrap_or(ViewKey::Nothing)
            }
        }
    }
}

/// Returns the typed line of command `number`, or the text form of any other command.
fn command_text(session: &Session, number: u32) -> SmolStr {
    let issued = session.commands().get(number as usize);
    issued.map_or_else(SmolStr::default, |issued| match &*issued.command {
        Command::Type { line } => line.into(),
        command => command.to_smolstr(),
    })
}

/// Returns a view that has only a header.
fn empty_view(subject: Subject, title: &str, kind: &str, namespace: &str) -> InspectorView {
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
        activity: None,
        causes: Vec::new(),
        walkthrough: None,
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
