//! Summaries of pods, by display state and by scheduling message.

use orrery_api::Str;
use orrery_view::order;

pub use orrery_view::pod::*;

#[deprecated(note = "renamed to `PodDisplayState`")]
pub use orrery_view::pod::PodDisplayState as PodLook;

#[deprecated(note = "renamed to `count_states`")]
pub use self::count_states as count_looks;

#[deprecated(note = "renamed to `top_states`")]
pub use self::top_states as telling_looks;

/// Counts pods by display state, in the order of [`PodDisplayState::ALL`], omitting zeros.
pub fn count_states<'a>(pods: impl Iterator<Item = &'a PodView>) -> Vec<(PodDisplayState, usize)> {
    let mut counts = [0usize; PodDisplayState::ALL.len()];
    for pod in pods {
        counts[pod.look as usize] += 1;
    }
    PodDisplayState::ALL.into_iter().zip(counts).filter(|&(_, count)| count > 0).collect()
}

/// Returns at most `max` of the counts: ready pods first, then the worst states.
pub fn top_states(
    counts: &[(PodDisplayState, usize)],
    max: usize,
) -> Vec<(PodDisplayState, usize)> {
    const WORST_FIRST: [PodDisplayState; 7] = [
        PodDisplayState::Ready,
        PodDisplayState::Failed,
        PodDisplayState::Unknown,
        PodDisplayState::NotReady,
        PodDisplayState::Waiting,
        PodDisplayState::Terminating,
        PodDisplayState::Succeeded,
    ];
    let of = |state: PodDisplayState| counts.iter().find(|(other, _)| *other == state).copied();
    WORST_FIRST.into_iter().filter_map(of).take(max).collect()
}

/// Returns the three most frequent scheduling messages, each with its count if it repeats.
pub fn reasons(messages: impl Iterator<Item = Str>) -> Vec<String> {
    let mut counts: Vec<(Str, usize)> = Vec::new();
    for message in messages.filter(|message| !message.is_empty()) {
        match counts.iter_mut().find(|(other, _)| *other == message) {
            Some((_, count)) => *count += 1,
            None => counts.push((message, 1)),
        }
    }
    order::sort_by_key(&mut counts, |(_, count)| usize::MAX - count);
    let line = |(message, count): &(Str, usize)| match count {
        1 => message.to_string(),
        count => format!("{message} (×{count})"),
    };
    counts.iter().take(3).map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn discriminants_match_the_order_of_all() {
        for (index, state) in PodDisplayState::ALL.into_iter().enumerate() {
            assert_eq!(state as usize, index);
        }
    }

    #[test]
    fn top_states_are_ready_then_the_worst() {
        let counts = [
            (PodDisplayState::Ready, 4),
            (PodDisplayState::Waiting, 1),
            (PodDisplayState::Failed, 2),
        ];
        let top = top_states(&counts, 2);
        assert_eq!(top, [(PodDisplayState::Ready, 4), (PodDisplayState::Failed, 2)]);
    }

    #[test]
    fn the_most_frequent_reason_comes_first() {
        let messages = ["a", "b", "b", "", "c", "d"].into_iter().map(Str::from);
        assert_eq!(reasons(messages), ["b (×2)", "a", "c"]);
    }
}
