//! A copy-on-write pointer whose writes need no atomic operation.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// A value that is shared between copies of a world until one of them changes it.
///
/// `Arc::make_mut` costs an atomic operation on every write. This pointer takes ownership on the first write instead.
/// Cloning an owned value copies it; cloning a shared value copies a pointer.
pub enum CopyOnWrite<T> {
    Owned(Box<T>),
    Shared(Arc<T>),
}

impl<T> CopyOnWrite<T> {
    /// Whether both point to the same allocation, which implies that they are equal.
    pub fn ptr_eq(&self, other: &Self) -> bool {
        std::ptr::eq::<T>(&**self, &**other)
    }
}

impl<T: Clone + Default> CopyOnWrite<T> {
    #[inline]
    pub(super) fn make_mut(&mut self) -> &mut T {
        match self {
            CopyOnWrite::Owned(value) => value,
            CopyOnWrite::Shared(_) => self.take_ownership(),
        }
    }

    #[cold]
    fn take_ownership(&mut self) -> &mut T {
        if let CopyOnWrite::Shared(shared) = self {
            let value = match Arc::get_mut(shared) {
                Some(value) => std::mem::take(value),
                None => T::clone(shared),
            };
            *self = CopyOnWrite::Owned(Box::new(value));
        }
        self.make_mut()
    }

    /// Makes clones cheap until the next write.
    pub(super) fn share(&mut self) {
        if let CopyOnWrite::Owned(value) = self {
            *self = CopyOnWrite::Shared(Arc::new(std::mem::take(&mut **value)));
        }
    }
}

impl<T: Default> Default for CopyOnWrite<T> {
    fn default() -> Self {
        CopyOnWrite::Shared(Arc::default())
    }
}

impl<T: Clone> Clone for CopyOnWrite<T> {
    fn clone(&self) -> Self {
        CopyOnWrite::Shared(match self {
            CopyOnWrite::Owned(value) => Arc::new(T::clone(value)),
            CopyOnWrite::Shared(shared) => Arc::clone(shared),
        })
    }
}

impl<T> Deref for CopyOnWrite<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        match self {
            CopyOnWrite::Owned(value) => value,
            CopyOnWrite::Shared(value) => value,
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for CopyOnWrite<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        T::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_write_never_changes_a_clone() {
        let mut value = CopyOnWrite::<Vec<u8>>::default();
        value.make_mut().push(1);
        let of_owned = value.clone();
        value.make_mut().push(2);
        value.share();
        let of_shared = value.clone();
        assert!(of_shared.ptr_eq(&value));
        value.make_mut().push(3);
        assert!(!of_shared.ptr_eq(&value));
        value.share();
        value.make_mut().push(4);
        assert_eq!([&of_owned[..], &of_shared[..], &value[..]], [&[1][..], &[1, 2], &[1, 2, 3, 4]]);
    }
}
