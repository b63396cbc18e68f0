//! Epoch colours. Hue encodes only the epoch: four tints in rotation, and a neutral one for no epoch.

use describe::Epoch;

/// Returns 1 to 4 in rotation, or 0 for no epoch and for epoch 0.
pub fn tint_index(epoch: Option<Epoch>) -> usize {
    match epoch {
        Some(Epoch { number, .. }) if number > 0 => ((number - 1) % 4) as usize + 1,
        _ => 0,
    }
}

/// Returns an epoch's short label, such as `e4`.
pub fn epoch_label(epoch: Epoch) -> String {
    format!("{}{}", epoch.kind.letter(), epoch.number)
}

#[cfg(test)]
mod tests {
    use describe::EpochKind;

    use super::*;

    #[test]
    fn consecutive_epochs_have_different_tints() {
        let tints: Vec<usize> =
            (0..=9).map(|number| tint_index(Some(Epoch { kind: EpochKind::Epoch, number }))).collect();
        assert_eq!(tints, [0, 1, 2, 3, 4, 1, 2, 3, 4, 1]);
        assert_eq!(tint_index(None), 0);
    }
}
