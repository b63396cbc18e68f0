//! A mutex that tracks its owner and its reentrancy depth.

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Mutex<P> {
    owner: Option<P>,
    depth: u32,
}

impl<P: PartialEq> Mutex<P> {
    pub fn held_by(owner: P) -> Mutex<P> {
        Mutex { owner: Some(owner), depth: 1 }
    }

    /// Acquires the lock if it is free. Returns whether it did.
    pub fn acquire(&mut self, process: P) -> bool {
        let free = self.owner.is_none();
        if free {
            *self = Mutex::held_by(process);
        }
        free
    }

    /// Acquires the lock again if `process` holds it. Returns whether it did.
    pub fn reenter(&mut self, process: &P) -> bool {
        let held = self.owner.as_ref() == Some(process);
        self.depth += u32::from(held);
        held
    }

    /// Undoes one acquisition if `process` holds the lock. Returns whether it did.
    pub fn release(&mut self, process: &P) -> bool {
        let held = self.owner.as_ref() == Some(process);
        if held {
            self.depth -= 1;
            if self.depth == 0 {
                self.owner = None;
            }
        }
        held
    }

    pub fn owner(&self) -> Option<&P> {
        self.owner.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use super::Mutex;

    #[test]
    fn only_the_single_owner_can_release() {
        let mut mutex = Mutex::default();
        assert!(!mutex.release(&1));
        assert!(mutex.acquire(1));
        assert!(!mutex.acquire(1) && !mutex.acquire(2) && !mutex.release(&2));
        assert_eq!(mutex.owner(), Some(&1));
        assert!(mutex.release(&1) && mutex.acquire(2));
    }

    #[test]
    fn reentrant_acquisitions_need_as_many_releases() {
        let mut mutex = Mutex::default();
        assert!(!mutex.reenter(&1) && mutex.acquire(1));
        assert!(mutex.reenter(&1) && !mutex.reenter(&2));
        assert!(mutex.release(&1) && !mutex.acquire(2));
        assert!(mutex.release(&1) && !mutex.release(&1) && mutex.acquire(2));
    }
}
