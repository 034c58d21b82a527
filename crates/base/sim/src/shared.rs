//! Copy-on-write access to state that checkpoints share.

/// An `Arc` without weak references. It is a word smaller, and [`unshared`] only reads its count.
pub type Shared<T> = triomphe::Arc<T>;

/// Does what `Arc::make_mut` does. The copying is kept apart, so that the usual case, in which
/// nothing is shared, costs no call.
#[inline]
pub fn unshared<T: Clone>(value: &mut Shared<T>) -> &mut T {
    if !value.is_unique() {
        copy(value);
    }
    Shared::get_mut(value).expect("the value has no other owner")
}

#[inline(never)]
fn copy<T: Clone>(value: &mut Shared<T>) {
    Shared::make_mut(value);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_shared_value_is_copied() {
        let mut value = Shared::new(1);
        let checkpoint = value.clone();
        *unshared(&mut value) = 2;
        let address = Shared::as_ptr(&value);
        *unshared(&mut value) += 1;
        assert_eq!((*checkpoint, *value, Shared::as_ptr(&value)), (1, 3, address));
    }
}
