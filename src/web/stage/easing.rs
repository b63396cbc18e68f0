//! Exponential ease-out for the stage's transitions.

/// The approximate duration of the transitions of nodes, labels and partition outlines.
pub const TRANSITION_MS: f64 = 420.0;
pub const HOVER_MS: f64 = 120.0;

/// ln(100): after the full duration, 1% of the distance remains.
const DECAY_RATE: f64 = 4.6;

/// A value this close to its target snaps to it.
const SNAP_DISTANCE: f64 = 0.01;

/// Moves `value` towards `target` by one frame of a transition that takes about `duration_ms`.
pub fn ease(value: f64, target: f64, elapsed_ms: f64, duration_ms: f64) -> f64 {
    let remaining = (target - value) * (-DECAY_RATE * elapsed_ms / duration_ms).exp();
    if remaining.abs() < SNAP_DISTANCE { target } else { target - remaining }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_duration_does_not_depend_on_the_frame_rate() {
        for frame in [4.0, 16.7, 50.0] {
            let (mut value, mut elapsed_ms) = (0.0, 0.0);
            while value < 1.0 {
                value = ease(value, 1.0, frame, TRANSITION_MS);
                elapsed_ms += frame;
            }
            assert!((elapsed_ms - TRANSITION_MS).abs() <= frame + 10.0, "{elapsed_ms} ms by frames of {frame}");
        }
        assert_eq!(ease(3.0, 3.0, 16.0, HOVER_MS), 3.0);
    }
}
