//! Derived values that rarely change, computed from signals that change every frame.
//!
//! A memo's subscribers are woken whenever one of its sources changes, even if the memo's value
//! turns out to be unchanged. With many subscribers downstream of per-frame signals, those checks
//! are most of the work.
//!
//! Invariant: subscribers of a `distinct` signal are not woken until its value changes.
//!
//! In an effect, a view closure or `distinct`, read a memo before any memo derived from it.
//! Otherwise a change of the source that leaves the derived memo equal does not rerun the closure.
//!
//! Both functions box their closure, so they are monomorphized once per value type instead of once
//! for each of about a hundred call sites.

use leptos::prelude::*;

/// Returns a memo of `read`, recomputed on access after a dependency has changed.
pub fn memo<T>(read: impl Fn() -> T + Send + Sync + 'static) -> Memo<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    let read: Box<dyn Fn() -> T + Send + Sync> = Box::new(read);
    Memo::new(move |_| read())
}

/// Returns a signal that tracks `read` and notifies only when the value changes. Call it during
/// component setup; the component owns the signal.
pub fn distinct<T>(read: impl Fn() -> T + 'static) -> ReadSignal<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    distinct_boxed(Box::new(read))
}

fn distinct_boxed<T>(read: Box<dyn Fn() -> T>) -> ReadSignal<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    let (value, set) = signal(untrack(&read));
    Effect::new(move || {
        let new = read();
        if value.with_untracked(|old| *old != new) {
            set.set(new);
        }
    });
    value
}
