//! The sentence about what a block did.
//!
//! Invariant: the sentence names a change only if kubectl has reported it.

use orrery_i18n::{Message, dock as texts, shorten};
use orrery_view::subject::ObjectId;
use orrery_view::tutorial::{BlockState, BlockView};

/// Maximum number of characters quoted of a command. A Korean sentence has its verb after them.
const COMMAND_MAX: usize = 36;

/// The desired number of pods of each workload.
pub type Replicas = Vec<(ObjectId, u32)>;

/// Describes a block that has started. `before` is from just before its start, or else empty.
pub fn caption(block: &BlockView, before: &Replicas) -> Message {
    match block.state {
        BlockState::Idle => texts::INVITATION.into(),
        BlockState::Asking => texts::ASKING.into(),
        BlockState::Waiting | BlockState::Running => texts::started(&command(block)),
        BlockState::Failed => texts::FAILED.into(),
        BlockState::NotSimulated => texts::NOT_SIMULATED.into(),
        BlockState::Stopped => texts::STOPPED.into(),
        BlockState::Done if block.output.is_empty() && !block.label.is_empty() => {
            texts::saved(&block.label)
        }
        BlockState::Done => {
            only_change(block, before).unwrap_or_else(|| texts::ran(&command(block)))
        }
    }
}

fn command(block: &BlockView) -> String {
    shorten(&block.summary, COMMAND_MAX)
}

/// Describes the change that a block reports, if there is exactly one.
fn only_change(block: &BlockView, before: &Replicas) -> Option<Message> {
    let change = |line: &str| {
        let (object, verb) = line.split_once(' ')?;
        let (resource, name) = object.split_once('/')?;
        let object = [resource.split('.').next()?, "/", name].concat();
        match verb {
            "created" | "exposed" => Some(texts::created(&object)),
            "configured" | "patched" | "edited" | "image updated" => Some(texts::changed(&object)),
            "drained" => Some(texts::drained(name)),
            "scaled" => scaled(block, name, before).or_else(|| Some(texts::ran(&command(block)))),
            _ => None,
        }
    };
    let mut changes = block.output.lines().filter_map(change);
    changes.next().filter(|_| changes.next().is_none())
}

/// Describes a block whose first command scaled the workload `name`.
fn scaled(block: &BlockView, name: &str, before: &Replicas) -> Option<Message> {
    block.output.lines().next()?.strip_suffix(" scaled")?;
    let (_, value) = block.summary.split_once("--replicas")?;
    let to = value.split(['=', ' ']).nth(1)?.parse().ok()?;
    let mut named = before.iter().filter(|(id, _)| id.name == name);
    Some(match named.next().filter(|_| named.next().is_none()) {
        Some(&(_, from)) if from != to && to != 1 => texts::scaled(name, from, to),
        _ => texts::scaled_to(name, to),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_i18n::Lang;

    fn sentence(summary: &str, output: &str, before: &Replicas) -> String {
        let block = BlockView {
            state: BlockState::Done,
            summary: summary.into(),
            output: output.into(),
            ..BlockView::default()
        };
        caption(&block, before).text(Lang::En)
    }

    #[test]
    fn the_earlier_count_is_named_only_if_it_is_certain() {
        let web =
            |namespace| ObjectId { kind: "Deployment".into(), ..ObjectId::pod(namespace, "web") };
        let after = |before| {
            sentence("scale deploy web --replicas=5", "deployment.apps/web scaled", &before)
        };
        assert_eq!(after(vec![(web("a"), 3)]), "You scaled `web` from 3 to 5 pods");
        assert_eq!(after(vec![(web("a"), 3), (web("b"), 2)]), "You scaled `web` to 5");
        assert_eq!(after(Vec::new()), "You scaled `web` to 5");
    }

    #[test]
    fn only_a_single_real_change_is_named() {
        let after = |output| sentence("apply -f .", output, &Vec::new());
        assert_eq!(after("deployment.apps/web created"), "You created `deployment/web`");
        for output in ["pod/a created (dry run)", "pod/a unchanged", "pod/a created\npod/b created"]
        {
            assert_eq!(after(output), "You ran `apply -f .`");
        }
    }
}
