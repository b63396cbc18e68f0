//! A map of registers. An unwritten register has the common initial value.

use litemap::LiteMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct MultiRegister<K, V> {
    initial: V,
    written: LiteMap<K, V>,
}

impl<K: Ord, V: PartialEq> MultiRegister<K, V> {
    pub fn new(initial: V) -> MultiRegister<K, V> {
        MultiRegister { initial, written: LiteMap::new() }
    }

    pub fn read(&self, key: &K) -> &V {
        self.written.get(key).unwrap_or(&self.initial)
    }

    /// Returns the number of registers that were written.
    pub fn len(&self) -> u64 {
        self.written.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.written.is_empty()
    }

    pub fn write(&mut self, key: K, value: V) {
        self.written.insert(key, value);
    }
}

#[cfg(test)]
mod tests {
    use super::MultiRegister;

    #[test]
    fn registers_are_independent() {
        let mut registers = MultiRegister::new(0);
        registers.write("x", 1);
        assert_eq!((*registers.read(&"x"), *registers.read(&"y")), (1, 0));
    }
}
