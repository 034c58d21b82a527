//! The chips of a card: what belongs with a workload, its outside addresses, and what is broken.
//!
//! A chip of something broken has the headline that the rules and Details give that fault.
//!
//! Invariant: only the manifests decide how many chips there are, because they size the card.

use orrery_api::{Object, Resource, Step, Value};
use orrery_apiserver::printers;
use orrery_app::{Attachment, Breakage, BrokenReference, Callee, ObjectRef, Objects, Workload};
use orrery_i18n::{Message, app as texts, diagnosis as faults, in_each, story};
use orrery_sim::Time;
use orrery_view::app::{Chip, ChipKind, Words};

use super::untranslated;
use crate::names::id_of_ref;

const CLAIM_TEMPLATES: &str = "volumeClaimTemplates";

/// Returns a text that names a kind in each language's own word.
fn with_kind(resource: Resource, text: &dyn Fn(&str) -> Message) -> Words {
    let kind = match resource {
        Resource::PERSISTENTVOLUMECLAIMS => "PVC",
        other => other.info().kind,
    };
    in_each(|lang| text(story::kind_name(kind, lang)).brief(lang).into())
}

fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_json(), str::to_owned)
}

fn claim(name: &str, claim: &Value) -> Words {
    let size = claim.at_path(&["spec", "resources", "requests", "storage"]);
    texts::claim(name, &plain(size)).brief_in_both()
}

/// Returns an autoscaler's range, and its load against its target as `kubectl get hpa` has it.
fn autoscaler(object: &Object) -> Words {
    let cells = printers::row(object, Time::default()).cells;
    let cell = |at: usize| cells.get(at).map_or("", |cell| cell.as_str());
    let load = cell(2).replace("<unknown>", "?");
    untranslated(&format!("HPA `{}–{}` {load}", cell(3), cell(4)))
}

fn absent(id: &ObjectRef) -> Words {
    with_kind(id.resource, &|kind| texts::absent(kind, id.key.name()))
}

fn attachment(workload: &Workload, Attachment { id, object, .. }: &Attachment) -> Chip {
    let mut kind = ChipKind::Attachment;
    let Some(object) = object else {
        return Chip { kind, text: absent(id), object: Some(id_of_ref(&workload.id)) };
    };
    let field = |name: &str| object.part("spec").at(name);
    let text = match id.resource {
        Resource::HORIZONTALPODAUTOSCALERS => {
            kind = ChipKind::Autoscaler;
            autoscaler(object)
        }
        Resource::PERSISTENTVOLUMECLAIMS => claim(object.name(), &object.body_value()),
        Resource::PODDISRUPTIONBUDGETS if !field("minAvailable").is_null() => {
            texts::budget_min(&plain(field("minAvailable"))).brief_in_both()
        }
        Resource::PODDISRUPTIONBUDGETS if !field("maxUnavailable").is_null() => {
            texts::budget_max(&plain(field("maxUnavailable"))).brief_in_both()
        }
        _ => with_kind(id.resource, &|kind| texts::attached(kind, object.name())),
    };
    Chip { kind, text, object: Some(id_of_ref(id)) }
}

/// Returns the index of the claim template from which an attachment was made.
fn template_of(attachment: &Attachment) -> Option<usize> {
    match &attachment.location.path.0[..] {
        [_, Step::Key(key), Step::Index(index)] if key == CLAIM_TEMPLATES => Some(*index),
        _ => None,
    }
}

fn add(chips: &mut Vec<Chip>, chip: Chip) {
    if !chips.contains(&chip) {
        chips.push(chip);
    }
}

pub(super) fn of(workload: &Workload) -> Vec<Chip> {
    let mut chips = Vec::new();
    let templates = workload.object.part("spec").at(CLAIM_TEMPLATES).items();
    for (index, template) in templates.iter().enumerate() {
        let first = workload.attachments.iter().find(|it| template_of(it) == Some(index));
        chips.push(Chip {
            kind: ChipKind::Attachment,
            text: claim(template.at("metadata").at("name").text(), template),
            object: Some(id_of_ref(first.map_or(&workload.id, |it| &it.id))),
        });
    }
    let named = workload.attachments.iter().filter(|it| template_of(it).is_none());
    chips.extend(named.map(|it| attachment(workload, it)));
    for call in &workload.calls {
        let (kind, text) = match (call.near_miss(), &call.callee) {
            (Some(meant), _) => (ChipKind::NearMiss, near_miss(workload, &call.label(), meant)),
            (_, Callee::Outside { .. }) => (ChipKind::Outside, texts::outside(&call.label())),
            _ if call.is_skipped => (ChipKind::Attachment, texts::skipped(&call.label())),
            // Its card would show the Secret's value.
            (_, Callee::Missing { .. }) if call.is_secret() => {
                (ChipKind::Broken, faults::missing("Service", &call.label(), "").cause)
            }
            _ => continue,
        };
        add(&mut chips, Chip { kind, text: text.brief_in_both(), object: None });
    }
    chips
}

pub(super) fn near_miss(caller: &Workload, address: &str, meant: &orrery_api::Key) -> Message {
    match meant.namespace() == caller.id.key.namespace() {
        true => texts::near_miss(address, meant.name()),
        false => texts::near_miss(address, &format!("{}.{}", meant.name(), meant.namespace())),
    }
}

fn broken(text: Words, referrer: &ObjectRef) -> Chip {
    Chip { kind: ChipKind::Broken, text, object: Some(id_of_ref(referrer)) }
}

pub(super) fn missing(id: &ObjectRef, referrer: &ObjectRef) -> Chip {
    let fault = match id.resource {
        Resource::PERSISTENTVOLUMECLAIMS => faults::claim_missing(id.key.name(), ""),
        other => faults::missing(other.info().kind, id.key.name(), ""),
    };
    broken(fault.cause.brief_in_both(), referrer)
}

/// Returns the labels that a Service or a budget selects.
fn selector(object: &Object) -> String {
    let body = object.body_value();
    let mut labels = body.at("spec").at("selector");
    if object.resource() != Resource::SERVICES {
        labels = labels.at("matchLabels");
    }
    let pairs = labels.as_map().into_iter().flat_map(|labels| labels.iter());
    pairs.map(|(key, value)| format!("{key}={}", value.text())).collect::<Vec<_>>().join(",")
}

pub(super) fn add_broken(chips: &mut Vec<Chip>, reference: &BrokenReference, all: &dyn Objects) {
    let owner = &reference.location.object;
    let fault = match &reference.breakage {
        Breakage::MissingObject(id) => {
            let as_optional = absent(id);
            chips.retain(|chip| chip.text != as_optional);
            return add(chips, missing(id, owner));
        }
        Breakage::MissingKey(id, key) => {
            faults::missing_key(id.resource.info().kind, id.key.name(), key)
        }
        Breakage::MissingPort(service, port) => faults::no_backend_port(service.name(), port),
        Breakage::MissingTargetPort(port) => faults::port_name(port),
        Breakage::SelectsNothing => {
            let labels = all.get(owner.resource, &owner.key).map(selector);
            faults::near_match(&labels.unwrap_or_default())
        }
    };
    add(chips, broken(fault.cause.brief_in_both(), owner));
}
