//! Repeating loops: computes the iterations of a load generator such as
//! `while sleep 0.01; do wget -qO- web; done` instead of running them.
//!
//! A loop repeats if each iteration makes one network call, prints the same and changes nothing.
//! The world may then let one call stand for several, and the shell prints the iteration's output
//! and waits out its duration once for each.
//!
//! Invariant: an iteration that differs from the one before is not repeated.

use super::ast::{Node, Part, Script, Word};
use super::work::Work;
use crate::Stream;
use crate::process::{Kernel, Process};
use orrery_api::Str;
use orrery_sim::Duration;

/// Number of identical iterations after which a loop counts as repeating.
const IDENTICAL_ITERATIONS: u32 = 100;
/// The most writes, and the most bytes in each, of an iteration that can be repeated.
const OUTPUT: (usize, usize) = (16, 16 << 10);

/// What a loop that makes network calls did in its current and its previous iteration.
#[derive(Clone, Default, Debug)]
pub struct Repetition {
    /// The number of calls in the current iteration.
    calls: u32,
    /// The number of further iterations that the current one stands for.
    repeats: u32,
    output: Vec<(Stream, Str)>,
    previous_output: Vec<(Stream, Str)>,
    /// The number of consecutive identical iterations.
    identical: u32,
    /// The duration of the previous iteration.
    period: Duration,
}

impl Process {
    /// Counts a network call. Returns the duration of an iteration if a repeating loop makes it.
    pub(crate) fn count_call(&mut self) -> Option<Duration> {
        let repetition = self.repetition.get_or_insert_default();
        repetition.calls = repetition.calls.saturating_add(1);
        (repetition.calls == 1 && repetition.identical >= IDENTICAL_ITERATIONS)
            .then_some(repetition.period)
    }

    /// Lets the current iteration stand for `repeats` further ones.
    pub(crate) fn set_repeats(&mut self, repeats: u32) {
        if let Some(repetition) = &mut self.repetition {
            repetition.repeats = repeats;
        }
    }

    /// Returns whether the process is in a repeating loop.
    pub(crate) fn is_repeating(&self) -> bool {
        self.repetition.as_ref().is_some_and(|it| it.identical >= IDENTICAL_ITERATIONS)
    }

    /// Writes to the attached channel, and remembers the write in case the iteration is repeated.
    pub(crate) fn print_to_channel(&mut self, stream: Stream, text: &str, kernel: &mut Kernel<'_>) {
        kernel.world.print(stream, text);
        match &mut self.repetition {
            Some(it) if it.output.len() < OUTPUT.0 && text.len() <= OUTPUT.1 => {
                it.output.push((stream, text.into()));
            }
            repetition => *repetition = None,
        }
    }

    /// Ends an iteration and prints the output of those that it stands for. Returns their duration.
    /// `period` is the iteration's own, or `None` if it has changed something.
    pub(super) fn repeat_iteration(
        &mut self,
        period: Option<Duration>,
        kernel: &mut Kernel<'_>,
    ) -> Duration {
        let repetition = self.repetition.take().filter(|it| it.calls == 1);
        let Some((mut it, period)) = repetition.zip(period) else { return Duration::ZERO };
        let is_same = it.output == it.previous_output;
        let repeats = if is_same { it.repeats } else { 0 };
        for (stream, text) in (0..repeats).flat_map(|_| &it.output) {
            kernel.world.print(*stream, text);
        }
        std::mem::swap(&mut it.output, &mut it.previous_output);
        it.output.clear();
        it.identical = if is_same { it.identical.saturating_add(1) } else { 0 };
        (it.calls, it.repeats, it.period) = (0, 0, period);
        self.repetition = Some(it);
        period * repeats
    }

    /// Returns whether the process is in a loop, and each enclosing loop has a way to end.
    pub(crate) fn is_in_finite_loop(&self) -> bool {
        let loops = self.work.iter().filter_map(|work| match work {
            Work::ForEach(script, ..)
            | Work::LoopTest(script, _)
            | Work::NextIteration(script, _) => Some(script),
            _ => None,
        });
        let mut loops = loops.peekable();
        loops.peek().is_some() && !loops.any(is_endless)
    }
}

/// Returns whether a loop is `while true` without a command that leaves it.
fn is_endless(script: &Script) -> bool {
    let Node::While(is_until, condition, body) = &**script else { return false };
    let constants: &[&str] = if *is_until { &["false"] } else { &["true", ":"] };
    runs_any(condition, constants) && !runs_any(body, &["break", "exit", "return"])
}

/// Returns whether a script names one of these commands, outside of subshells and functions.
fn runs_any(script: &Script, names: &[&str]) -> bool {
    let runs = |script: &Script| runs_any(script, names);
    let is_named = |word: &Word| matches!(&word[..], [Part::Plain(it)] if names.contains(&&**it));
    match &**script {
        Node::Simple(words, ..) => words.first().is_some_and(is_named),
        Node::List(all) => all.iter().any(runs),
        Node::AndOr(all) => all.iter().any(|(_, script)| runs(script)),
        Node::Case(_, arms) => arms.iter().any(|(_, script)| runs(script)),
        Node::If(_, then, otherwise) => runs(then) || otherwise.as_ref().is_some_and(runs),
        Node::While(_, _, body) | Node::For(_, _, body) | Node::Redirected(body, _) => runs(body),
        _ => false,
    }
}
