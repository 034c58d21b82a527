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
pub(crate) mod shells;
mod summary;
pub(crate) mod updates;
mod write;

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_cluster::{BranchId, Cluster, Session};
use orrery_sim::RecordId;
use orrery_view::Bilingual;
use orrery_view::inspector::{
    ComponentActivity, Field, InspectorView, Section, Value, WalkthroughView,
};
use orrery_view::subject::{Location, MessageId, ObjectId, Subject};
use orrery_view::walkthrough::{HopStep, Step, StepContent};

use super::flight;
use super::map::picture::PictureTracker;
use super::names::instant;
use super::network::calls::Calls;
use super::timebar::History;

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
    /// The network calls, read lazily.
    calls: Calls,
    /// The steps of the selected request, and the key that they were built for.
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
    /// A request, the branch and its number of hops.
    Request(u64, BranchId, usize),
    /// The narrated lesson, which is selected whenever nothing else is.
    Script,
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

    /// Returns the view if it has changed since the last call; `Some(None)` if nothing is selected.
    pub(crate) fn update(
        &mut self,
        session: &Session,
        pictures: &PictureTracker,
        history: &History,
    ) -> Option<Option<Arc<InspectorView>>> {
        let ctx = InspectContext { session, pictures, history };
        if self.request().is_some() {
            self.calls.update(session);
        }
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
            Subject::Request(_) => self.walkthrough_view(subject, session),
            _ => empty_view(subject, "", "", ""),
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

    /// Returns the steps of the selected request, rebuilding them only when they have grown.
    pub(crate) fn walkthrough(&mut self, session: &Session) -> Option<Arc<WalkthroughView>> {
        let request = self.request()?;
        self.calls.update(session);
        let key = self.request_key(request, session);
        if self.walkthrough.as_ref().is_none_or(|(cached_key, _)| *cached_key != key) {
            let mut walkthrough = self.calls.get(request)?.walkthrough(session.cluster());
            for step in walkthrough.steps.iter_mut().filter(|_| self.is_in_challenge) {
                if let StepContent::Hop(HopStep::NoResponse(reason)) = &mut step.content {
                    *reason = HIDDEN_REASON;
                }
            }
            self.walkthrough = Some((key, Arc::new(walkthrough)));
        }
        self.walkthrough.as_ref().map(|(_, walkthrough)| walkthrough.clone())
    }

    fn walkthrough_view(&mut self, subject: Subject, session: &Session) -> InspectorView {
        let walkthrough = self.walkthrough(session).as_deref().cloned();
        let title = walkthrough.as_ref().map(|it| it.title[0].clone()).unwrap_or_default();
        InspectorView {
            gone: walkthrough.is_none(),
            walkthrough,
            ..empty_view(subject, &title, "", "")
        }
    }

    fn request_key(&self, request: RecordId, session: &Session) -> ViewKey {
        let hops = self.calls.get(request).map_or(0, |call| call.hops.len());
        ViewKey::Request(request.0, session.active(), hops)
    }

    fn view_key(&self, ctx: InspectContext<'_>) -> ViewKey {
        match &self.subject {
            None
            | Some(
                Subject::Command(_)
                | Subject::Incident(_)
                | Subject::Write(_)
                | Subject::WriteMessages(_),
            ) => ViewKey::Nothing,
            Some(Subject::Script) => ViewKey::Script,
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
            Some(Subject::Request(number)) => self.request_key(RecordId(*number), ctx.session),
        }
    }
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
