//! Copy-on-write access to state that checkpoints share.

use std::sync::Arc;

/// Does what [`Arc::make_mut`] does for a value without weak references. The copying is kept apart,
/// so that the usual case, in which nothing is shared, costs no call.
#[inline]
pub fn unshared<T: Clone>(value: &mut Arc<T>) -> &mut T {
    if Arc::strong_count(value) > 1 {
        copy(value);
    }
    Arc::get_mut(value).expect("the value has no other owner")
}

#[inline(never)]
fn copy<T: Clone>(value: &mut Arc<T>) {
    Arc::make_mut(value);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_shared_value_is_copied() {
        let mut value = Arc::new(1);
        let checkpoint = value.clone();
        *unshared(&mut value) = 2;
        let address = Arc::as_ptr(&value);
        *unshared(&mut value) += 1;
        assert_eq!((*checkpoint, *value, Arc::as_ptr(&value)), (1, 3, address));
    }
}
