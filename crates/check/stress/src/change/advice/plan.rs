//! Orders the edits that fit a change into releases: prepare, add, switch, remove.

use std::sync::Arc;

use super::draft::{Edit, edited};
use crate::cause::Cause;
use crate::tested::Fault;
use orrery_api::{Path, Resource};
use orrery_finding_texts::stress::steps as texts;
use orrery_lang::{Message, Texts};
use orrery_load::input::{Input, Item};

/// One workload in both versions.
#[derive(Clone, Copy)]
pub(super) struct Situation<'a> {
    pub old: &'a Arc<Input>,
    pub new: &'a Arc<Input>,
    pub from: &'a Item,
    pub to: &'a Item,
    /// The objects that run with the old workload.
    pub members: &'a [Item],
}

/// Edits with one purpose.
#[derive(Clone)]
pub(super) struct StepEdit {
    pub text: Message,
    pub edits: Vec<Edit>,
    pub cost: Option<Texts>,
}

/// An edit that a later step takes back.
#[derive(Clone)]
pub(super) struct TemporaryEdit {
    pub step_edit: StepEdit,
    /// What that step does.
    pub end: Message,
}

#[derive(Clone)]
pub(crate) struct Release {
    pub sentences: Vec<Message>,
    /// The files that the user edits: the old version, the new one, or the release before.
    pub base: Arc<Input>,
    pub version: Arc<Input>,
    /// Whether `kubectl apply set-last-applied` precedes it, so that `replicas` keeps its value.
    pub sets_last_applied: bool,
}

#[derive(Clone, Default)]
pub(crate) struct Plan {
    pub releases: Vec<Release>,
    pub costs: Vec<Texts>,
}

impl StepEdit {
    pub(super) fn new(text: Message, edits: Vec<Edit>) -> Self {
        Self { text, edits, cost: None }
    }

    pub(super) fn costs(self, cost: Texts) -> Self {
        Self { cost: Some(cost), ..self }
    }

    pub(super) fn until(self, end: Message) -> TemporaryEdit {
        TemporaryEdit { step_edit: self, end }
    }
}

impl<'a> Situation<'a> {
    /// Returns each Service of the old workload that the new version has too, in both versions.
    pub(super) fn services(self) -> impl Iterator<Item = [&'a Item; 2]> {
        let all = self.old.targeting(Resource::SERVICES, self.from);
        all.filter_map(move |old| Some([old, written(self.new, old)?]))
    }

    /// Returns the objects that run with the old workload, and that the change deletes.
    pub(super) fn removed(self) -> impl Iterator<Item = &'a Item> {
        self.old.items.iter().filter(move |item| {
            item.place.is_some()
                && written(self.new, item).is_none()
                && self.members.iter().any(|it| it.id() == item.id())
        })
    }
}

/// Returns an object in another version, unless only a stand-in has its name there.
pub(super) fn written<'a>(version: &'a Input, item: &Item) -> Option<&'a Item> {
    version.item(item.resource, &item.key()).filter(|it| it.place.is_some())
}

/// Returns the plans that may make a change safe, the shortest first.
pub(super) fn all(given: Situation<'_>) -> Option<Vec<Plan>> {
    let Situation { old, new, .. } = given;
    let ports = given.named_ports();
    let mut lasting = ports.in_new;
    lasting.extend(given.kept_selector());
    lasting.extend(given.renames());
    let prepared = edited(old, ports.in_old.iter().flat_map(|it| &it.edits))?;
    let goal = edited(new, lasting.iter().flat_map(|it| &it.edits))?;
    let situation = Situation {
        old: &prepared,
        new: &goal,
        from: written(&prepared, given.from)?,
        to: written(&goal, given.to)?,
        ..given
    };
    let mut start = Plan::default();
    if !ports.in_old.is_empty() {
        start.release(texts::EDIT_OLD, &ports.in_old, [old, &prepared]);
    }
    let replicas = situation.held_replicas();
    let builder = Builder { start, new, goal: &goal, lasting, replicas };
    let held: Vec<TemporaryEdit> = situation.held_selectors().collect();
    let kept: Vec<TemporaryEdit> =
        situation.kept_objects().into_iter().chain(situation.kept_ports()).collect();
    let switched: Vec<TemporaryEdit> =
        held.iter().cloned().chain(situation.held_routes()).collect();
    let mut plans = vec![builder.build(&[], &[&[&held[..], &kept].concat()])];
    if switched.len() > held.len() || !held.is_empty() && !kept.is_empty() {
        plans.push(builder.build(&[], &[&switched, &kept]));
    }
    let admitted: Vec<TemporaryEdit> = situation.admitted_ports().collect();
    if !admitted.is_empty() {
        plans.push(builder.build(&[], &[&[&held[..], &kept, &admitted].concat()]));
    }
    let for_good = situation.still_needed();
    if !for_good.is_empty() {
        plans.push(builder.build(&for_good, &[&held]));
    }
    Some(plans.into_iter().flatten().collect())
}

/// Returns the plan that corrects the plain slips of the new version, if it has any.
pub(super) fn corrected(new: &Arc<Input>, faults: &[Fault]) -> Option<Plan> {
    let step_edit = |fault: &Fault| {
        // An address may have a masked password.
        let value = fault.correction.clone().filter(|_| fault.cause != Cause::WrongAddress)?;
        let edit = Edit::Set { place: fault.place.clone(), path: Path::parse(&fault.field), value };
        Some(StepEdit::new(texts::correct(&fault.field), vec![edit]))
    };
    let step_edits: Vec<StepEdit> = faults.iter().filter_map(step_edit).collect();
    step_edits.first()?;
    let version = edited(new, step_edits.iter().flat_map(|it| &it.edits))?;
    let mut plan = Plan::default();
    plan.release(texts::EDIT_NEW, &step_edits, [new, &version]);
    Some(plan)
}

struct Builder<'a> {
    /// The releases that precede the new version.
    start: Plan,
    new: &'a Arc<Input>,
    /// The new version with the `lasting` edits.
    goal: &'a Arc<Input>,
    lasting: Vec<StepEdit>,
    /// It ends in a release of its own, because `set-last-applied` would hide other removed fields.
    replicas: Option<TemporaryEdit>,
}

impl Builder<'_> {
    /// Releases the goal with every temporary edit, and then takes back one group in each release.
    fn build(&self, for_good: &[StepEdit], groups: &[&[TemporaryEdit]]) -> Option<Plan> {
        let groups = [groups, &[self.replicas.as_slice()]].concat();
        let step_edits = |first: usize| {
            let temporaries = groups[first..].iter().copied().flatten();
            for_good.iter().chain(temporaries.map(|it| &it.step_edit))
        };
        let version = |first: usize| edited(self.goal, step_edits(first).flat_map(|it| &it.edits));
        let all: Vec<StepEdit> = self.lasting.iter().chain(step_edits(0)).cloned().collect();
        let mut plan = self.start.clone();
        if all.is_empty() && plan.releases.is_empty() {
            return None;
        }
        let opening = if all.is_empty() { texts::RELEASE_NEW } else { texts::EDIT_NEW };
        plan.release(opening, &all, [self.new, &version(0)?]);
        for (at, group) in groups.iter().enumerate().filter(|it| !it.1.is_empty()) {
            let release = Release {
                sentences: group.iter().map(|it| it.end.clone()).collect(),
                base: plan.releases.last()?.version.clone(),
                version: version(at + 1)?,
                sets_last_applied: at + 1 == groups.len(),
            };
            plan.releases.push(release);
        }
        Some(plan)
    }
}

impl Plan {
    fn release(
        &mut self,
        opening: Texts,
        step_edits: &[StepEdit],
        [base, version]: [&Arc<Input>; 2],
    ) {
        for cost in step_edits.iter().filter_map(|it| it.cost) {
            orrery_load::words::push_new(&mut self.costs, cost);
        }
        let sentences = step_edits.iter().map(|it| it.text.clone());
        self.releases.push(Release {
            sentences: [opening.into()].into_iter().chain(sentences).collect(),
            base: base.clone(),
            version: version.clone(),
            sets_last_applied: false,
        });
    }
}
