//! A register with compare-and-set.

use super::register::Register;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct CasRegister<V> {
    cell: Register<V>,
}

impl<V: PartialEq> CasRegister<V> {
    pub fn new(value: V) -> CasRegister<V> {
        CasRegister { cell: Register::new(value) }
    }

    pub fn read(&self) -> &V {
        self.cell.read()
    }

    pub fn write(&mut self, value: V) {
        self.cell.write(value);
    }

    /// Writes `value` if the current value equals `expected`. Returns whether it did.
    pub fn compare_and_set(&mut self, expected: &V, value: V) -> bool {
        let matches = self.cell.read() == expected;
        if matches {
            self.cell.write(value);
        }
        matches
    }
}

#[cfg(test)]
mod tests {
    use super::CasRegister;

    #[test]
    fn cas_writes_only_if_the_value_matches() {
        let mut register = CasRegister::new(0);
        assert!(!register.compare_and_set(&1, 2));
        assert_eq!(*register.read(), 0);
        assert!(register.compare_and_set(&0, 2));
        register.write(5);
        assert!(!register.compare_and_set(&2, 3));
        assert_eq!(*register.read(), 5);
    }
}
