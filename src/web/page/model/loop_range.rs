//! A time range that playback repeats.

use describe::Time;

/// The first press of the loop key sets `from`. The second sets `to`, which starts the loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoopRange {
    pub from: Time,
    pub to: Option<Time>,
}

impl LoopRange {
    /// Returns the range after a press at `now`: started, closed or cleared.
    pub fn after_press(range: Option<LoopRange>, now: Time) -> Option<LoopRange> {
        match range {
            None => Some(LoopRange { from: now, to: None }),
            Some(LoopRange { from, to: None }) if now != from => {
                Some(LoopRange { from: from.min(now), to: Some(from.max(now)) })
            }
            Some(_) => None,
        }
    }

    /// Returns the time to jump back to if `now` has reached the end of the range.
    pub fn restart_time(self, now: Time) -> Option<Time> {
        self.to.filter(|to| now >= *to).map(|_| self.from)
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn three_presses_start_close_and_clear_a_range() {
        let begun = LoopRange::after_press(None, Time(5));
        let looping = LoopRange::after_press(begun, Time(2));
        assert_eq!(looping, Some(LoopRange { from: Time(2), to: Some(Time(5)) }));
        assert_eq!(looping.unwrap().restart_time(Time(5)), Some(Time(2)));
        assert_eq!(looping.unwrap().restart_time(Time(4)), None);
        assert_eq!(LoopRange::after_press(looping, Time(9)), None);
        assert_eq!(LoopRange::after_press(begun, Time(5)), None, "a range has a length");
    }
}
