//! Reuses the allocations in which embedded protocols record their effects.

use std::any::{Any, TypeId};

/// One empty vector per element type. A clone has none.
#[derive(Debug, Default)]
pub(super) struct EffectBuffers(Vec<(TypeId, Box<dyn Any + Send + Sync>)>);

impl EffectBuffers {
    /// Returns the slot for vectors of `T`.
    pub fn slot<T: Send + Sync + 'static>(&mut self) -> Option<&mut Vec<T>> {
        let id = TypeId::of::<T>();
        let index = self.0.iter().position(|(other, _)| *other == id).unwrap_or_else(|| {
            self.0.push((id, Box::new(Vec::<T>::new())));
            self.0.len() - 1
        });
        self.0[index].1.downcast_mut()
    }
}

impl Clone for EffectBuffers {
    fn clone(&self) -> Self {
        EffectBuffers::default()
    }
}
