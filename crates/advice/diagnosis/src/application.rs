//! The state of everything that the user has created, and its problems, one for each cause.
//!
//! Invariant: the work is bounded, and a survey that left something out says so.

use orrery_api::types::Node;
use orrery_api::{Object, Resource};
use orrery_cluster::Component;
use orrery_finding_texts::application as texts;
use orrery_finding_texts::diagnosis::{DRILL, Fault};
use orrery_images::ResolvedImage;
use orrery_sim::SharedSort;

use super::applied::{self, Manifests, Refusal};
use super::lacks::Lacks;
use super::{
    Context, Diagnosis, ObjectRef, Remedy, State, Topic, callees, is_drill_unsolved, node,
    placeholders, push_new, unsimulated, workload,
};

/// Maximum number of objects of one kind that are searched for the user's own.
const SCANNED_MAX: usize = 2000;
/// Maximum number of workloads, and of other objects, that are diagnosed.
const OBJECTS_MAX: usize = 40;
/// Maximum number of pods whose workloads and Services are diagnosed.
const PODS_MAX: i64 = 3000;
/// Number of nodes that are diagnosed even if they are on and Ready.
const NODES_MAX: usize = 50;
/// Maximum number of faulty nodes, and of notes, that are reported.
const LISTED_MAX: usize = 6;

pub struct Problem {
    pub diagnosis: Diagnosis,
    /// The first object that was found to suffer from it.
    pub subject: Option<ObjectRef>,
    /// Whether it is that a file could not be applied.
    pub is_refusal: bool,
    /// The workload, node, claim or other object that has the cause.
    root: Option<ObjectRef>,
}

#[derive(Default)]
pub struct Survey {
    pub workloads: Vec<ObjectRef>,
    /// The pods that these workloads report as ready, and that they want. Jobs are not counted.
    pub ready: i64,
    pub desired: i64,
    /// Whether a node or the control plane is down, so that the counts may be out of date.
    pub is_last_reported: bool,
    /// The problems, worst first.
    pub problems: Vec<Problem>,
    pub notes: Vec<String>,
    has_objects: bool,
    is_partial: bool,
}

/// Surveys the objects outside the system's namespaces. Returns `None` if there is no application.
pub fn survey(
    ctx: Context<'_>,
    manifests: &mut Manifests,
    is_system: fn(&str, &str) -> bool,
) -> Option<Survey> {
    let (mut survey, judged) = find_problems(ctx, manifests, is_system)?;
    for note in judged.iter().flat_map(|object| unsimulated::notes(ctx, object)) {
        push_new(&mut survey.notes, note);
    }
    survey.notes.extend(judged.iter().find_map(|it| read_placeholder(ctx, it)));
    survey.notes.extend(assumed_images(ctx, &judged));
    survey.notes.extend(judged.iter().find_map(|it| assumed_probe(ctx, it)));
    survey.notes.extend(judged.iter().find_map(|it| super::spread::unmeasured(ctx, it)));
    survey.notes.truncate(LISTED_MAX);
    survey.notes.extend(survey.is_partial.then(|| ctx.format(texts::IS_PARTIAL)));
    let has_findings = !survey.problems.is_empty() || !survey.notes.is_empty();
    (survey.has_objects || has_findings).then_some(survey)
}

/// Returns the problems of a survey, worst first, without the cost of its notes.
pub fn problems(
    ctx: Context<'_>,
    manifests: &mut Manifests,
    is_system: fn(&str, &str) -> bool,
) -> Vec<Problem> {
    find_problems(ctx, manifests, is_system).map_or_default(|(survey, _)| survey.problems)
}

/// Returns a survey that lacks the notes on options and images, and the objects that it judged.
fn find_problems<'a>(
    ctx: Context<'a>,
    manifests: &mut Manifests,
    is_system: fn(&str, &str) -> bool,
) -> Option<(Survey, Vec<&'a Object>)> {
    let mut survey = Survey::default();
    let live = survey.find_objects(ctx, is_system);
    let mut refusals = manifests.refusals(ctx);
    survey.has_objects = !live.is_empty() || !survey.workloads.is_empty();
    if is_drill_unsolved(ctx.cluster) {
        survey.notes.push(ctx.format(DRILL));
        return survey.has_objects.then_some((survey, Vec::new()));
    }
    if !survey.has_objects && refusals.is_empty() {
        return None;
    }
    let lacks = Lacks::find(ctx, &live, &mut refusals);
    survey.add_control_plane(ctx);
    let known = survey.problems.len();
    for refusal in refusals {
        survey.add_refusal(ctx, refusal);
    }
    // What a refused file would need, or what its accepted half lacks, cannot be judged yet.
    if survey.problems.len() > known {
        return Some((survey, Vec::new()));
    }
    survey.add_nodes(ctx);
    // The running command may be about to create what is missing.
    let is_creating = applied::is_creating(ctx);
    let mut list = lacks.diagnosis(ctx, &live).filter(|_| !is_creating);
    survey.problems.extend(list.take_if(|it| it.state == State::Failed).map(Problem::general));
    for object in &live {
        let found = workload::scaled_to_zero(ctx, object).or_else(|| super::diagnose(ctx, object));
        let found = found.or_else(|| callees::diagnose(ctx, object).filter(|_| !is_creating));
        let found = found.or_else(|| super::spread::diagnose(ctx, object));
        let is_own = |it: &Diagnosis| it.is_fault() && !lacks.covers(it) && !only_waits(ctx, it);
        // A Service that precedes its workload in a file selects nothing for a moment, and one that
        // waits for an add-on has it only when the command has ended.
        let is_entry = matches!(object.resource(), Resource::SERVICES | Resource::INGRESSES);
        let is_new = ctx.seconds_since(object.meta().creation_timestamp) <= 1;
        let is_early = is_creating && (is_new || is_entry);
        if let Some(found) = found.as_ref().filter(|it| it.topic == Topic::Retry) {
            let note = format!("{}. {}", found.cause, found.fix);
            push_new(&mut survey.notes, note.trim_end().to_owned());
        }
        if let Some(found) = found.filter(|it| is_own(it) && !is_early) {
            survey.add(ctx, object, found);
        }
    }
    survey.problems.extend(list.map(Problem::general));
    survey.problems.shared_sort_by_key(|it| it.diagnosis.state == State::NotReady);
    Some((survey, live))
}

/// Names a ConfigMap or a Secret without whose real values a workload may look well.
fn read_placeholder(ctx: Context<'_>, workload: &Object) -> Option<String> {
    let value = workload.to_value();
    let named = placeholders::read_by(ctx, workload.namespace(), super::lacks::pod_spec(&value))?;
    Some(ctx.format(texts::reads_placeholder(workload.name(), &named)))
}

/// Names the images that run although nothing is known of them.
fn assumed_images(ctx: Context<'_>, live: &[&Object]) -> Option<String> {
    let mut images: Vec<String> = Vec::new();
    for template in live.iter().filter_map(|it| orrery_app::Template::of(it)) {
        let all = template.spec.containers.iter().map(|it| it.image.as_str());
        let assumed = all.filter(|it| {
            // Of some official images, Orrery knows only the name and the size.
            let image = ResolvedImage::new(it);
            let is_opaque = image.known().is_some() && image.is_assumed() && image.base().is_none();
            let is_unknown =
                super::is_assumed_image(it) || is_opaque && !orrery_images::assumed::is_addon(it);
            is_unknown && ctx.cluster.profiles().exists(it).is_none()
        });
        images.extend(assumed.map(str::to_owned));
    }
    // The stand-in for a missing server is Orrery's own.
    images.retain(|it| *it != super::missing_images::stand_in("stand-in"));
    images.shared_sort();
    images.dedup();
    Some(ctx.format(match &images[..] {
        [] => return None,
        [only] => texts::assumed_image(only),
        [first, others @ ..] => texts::assumed_images(first, others.len()),
    }))
}

/// Names a probe that passes only because its program may be one of an unknown image.
fn assumed_probe(ctx: Context<'_>, workload: &Object) -> Option<String> {
    let value = workload.to_value();
    let containers = super::lacks::pod_spec(&value).at("containers").items();
    let mut assumed = containers.iter().filter(|it| super::is_assumed_image(it.at("image").text()));
    assumed.find_map(|container| {
        let image = ResolvedImage::new(container.at("image").text());
        ["livenessProbe", "readinessProbe", "startupProbe"].into_iter().find_map(|probe| {
            let program = container.at_path(&[probe, "exec", "command"]).items().first()?.text();
            let note = texts::assumed_probe(probe, workload.name(), program);
            (!image.has(program, false)).then(|| ctx.format(note))
        })
    })
}

impl Problem {
    const fn general(diagnosis: Diagnosis) -> Self {
        Self { diagnosis, subject: None, is_refusal: false, root: None }
    }
}

impl Survey {
    /// Counts the workloads, and returns the objects to diagnose, each before those that use it.
    fn find_objects<'a>(
        &mut self,
        ctx: Context<'a>,
        is_system: fn(&str, &str) -> bool,
    ) -> Vec<&'a Object> {
        let kinds = [&workload::KINDS[..], &[Resource::CRONJOBS, Resource::PODS]].concat();
        let mut live = Vec::new();
        let mut pods = 0;
        for object in self.own_objects(ctx, &kinds, is_system) {
            let (ready, desired) = workload::pod_counts(object);
            self.workloads.push(ObjectRef::of(object));
            self.ready += ready.min(desired);
            self.desired += desired;
            if live.len() < OBJECTS_MAX && pods < PODS_MAX {
                pods += desired;
                live.push(object);
            }
        }
        let others = [
            ("v1", "PersistentVolumeClaim"),
            ("v1", "Service"),
            ("networking.k8s.io/v1", "Ingress"),
            ("gateway.networking.k8s.io/v1", "Gateway"),
            ("gateway.networking.k8s.io/v1", "HTTPRoute"),
            ("autoscaling/v2", "HorizontalPodAutoscaler"),
        ];
        let kinds: Vec<Resource> =
            others.iter().filter_map(|it| ctx.resource(it.0, it.1)).collect();
        let others = self.own_objects(ctx, &kinds, is_system);
        // Each Service reads the pods of its namespace.
        let room = if self.desired > PODS_MAX { 0 } else { OBJECTS_MAX };
        self.is_partial |= live.len() < self.workloads.len() || others.len() > room;
        live.extend(others.into_iter().take(room));
        live
    }

    fn own_objects<'a>(
        &mut self,
        ctx: Context<'a>,
        kinds: &[Resource],
        is_system: fn(&str, &str) -> bool,
    ) -> Vec<&'a Object> {
        let is_own = |it: &&Object| {
            it.meta().controller().is_none()
                && !is_system(it.namespace(), it.name())
                && !(it.resource() == Resource::SERVICES && it.name() == "kubernetes")
        };
        let mut own = Vec::new();
        for kind in kinds {
            let mut all = ctx.list(*kind, "");
            own.extend(all.by_ref().take(SCANNED_MAX).filter(is_own));
            self.is_partial |= all.next().is_some();
        }
        own
    }

    /// Adds a fault of the control plane, with the remedies of its masters.
    fn add_control_plane(&mut self, ctx: Context<'_>) {
        let found = node::control_plane(ctx, Component::ControllerManager);
        self.is_last_reported = found.is_some();
        let found = found.or_else(|| node::control_plane(ctx, Component::Scheduler));
        let Some(mut found) = found else { return };
        let topology = ctx.cluster.topology();
        for at in 0..topology.masters() {
            let name = topology.name(topology.master(at));
            let fault = node::outage(ctx, name).or_else(|| node::machine_fault(ctx, name, None));
            found.remedies.extend(fault.into_iter().flat_map(|it| it.remedies));
        }
        self.problems.push(Problem::general(found.effect(ctx.format(texts::CONTROL_PLANE_DOWN))));
    }

    fn add_refusal(&mut self, ctx: Context<'_>, mut refusal: Refusal) {
        self.notes.extend(refusal.take_undefined_kinds(ctx));
        let Some(file) = refusal.file.take().filter(|_| !refusal.errors.is_empty()) else { return };
        let cause = texts::apply_refused(&file);
        let refused = |fix| ctx.diagnosis(Fault { state: State::Failed, cause, fix });
        if refusal.was_too_early(ctx) {
            let again = ctx.run(texts::REPEAT_APPLY, refusal.line);
            self.problems.push(Problem::general(refused(texts::CAME_LATER.into()).remedy(again)));
            return;
        }
        let edit = ctx.offer(texts::EDIT_FILE, Remedy::EditFile(file));
        let found = refused(texts::APPLY_AGAIN.into()).evidence(refusal.evidence()).remedy(edit);
        self.problems.push(Problem { is_refusal: true, ..Problem::general(found) });
    }

    fn add_nodes(&mut self, ctx: Context<'_>) {
        let has_control_plane = !self.is_last_reported;
        let is_suspect = |(at, object): &(usize, &Object)| {
            let host = || ctx.cluster.topology().host(object.name());
            *at < NODES_MAX
                || !object.get::<Node>().is_some_and(Node::is_ready)
                || host().is_some_and(|host| !ctx.cluster.network().is_up(host))
        };
        let mut listed = 0;
        for (_, object) in ctx.list(Resource::NODES, "").enumerate().filter(is_suspect) {
            if !has_control_plane && node::is_master(object) {
                continue;
            }
            let outage = node::outage(ctx, object.name());
            self.is_last_reported |= outage.is_some() && !node::is_master(object);
            let Some(found) = outage.or_else(|| node::not_ready(ctx, object.name())) else {
                continue;
            };
            if listed == LISTED_MAX {
                self.is_partial = true;
                break;
            }
            listed += 1;
            self.add(ctx, object, found);
        }
    }

    /// Adds an object's fault, unless its cause is listed.
    fn add(&mut self, ctx: Context<'_>, object: &Object, diagnosis: Diagnosis) {
        let origin = diagnosis.origin.as_ref().and_then(|id| ctx.stored(id));
        let root = Some(ObjectRef::of(ctx.top_owner(origin.unwrap_or(object))));
        let is_same = |known: &Problem| match known.root {
            Some(_) => known.root == root,
            None => known.diagnosis.cause == diagnosis.cause,
        };
        if !self.problems.iter().any(is_same) {
            let subject = Some(ObjectRef::of(object));
            self.problems.push(Problem { diagnosis, subject, is_refusal: false, root });
        }
    }
}

/// Returns whether a fault is only a wait for another object. A cycle of waits is a fault.
fn only_waits(ctx: Context<'_>, fault: &Diagnosis) -> bool {
    let awaited = |fault: &Diagnosis| match fault.remedies.first() {
        Some((_, Remedy::Examine(id))) => ctx.stored(id),
        _ => None,
    };
    let next = |object: &&Object| awaited(&super::diagnose(ctx, object)?);
    let chain = std::iter::successors(awaited(fault), next).take(LISTED_MAX).count();
    (1..LISTED_MAX).contains(&chain)
}
