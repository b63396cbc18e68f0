//! Consistent hashing: each instance has many points on a ring, and a call goes to the next one behind its key that has room.

use sim::random::{fold, mix};

use super::Seat;

/// Points of each instance: the more, the more even their shares.
const POINTS: u64 = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ring {
    /// Where on the ring, and whose.
    points: Vec<(u64, u32)>,
}

impl Ring {
    pub fn new(seats: &[Seat]) -> Ring {
        let of_one = |(seat, place): (&Seat, u32)| {
            let name = seat.name;
            (0..POINTS).map(move |point| (fold(&[name, point]), place))
        };
        let mut points: Vec<(u64, u32)> = seats.iter().zip(0..).flat_map(of_one).collect();
        points.sort_by_key(|point| *point);
        Ring { points }
    }

    pub fn seat(&self, key: u64, seats: &[Seat], free: &[u32]) -> Option<u32> {
        let open = |place: &u32| u64::from(seats[*place as usize].outstanding);
        let all = free.iter().map(open).sum::<u64>() + 1;
        // A quarter more than the average, at most.
        let most = (all * 5).div_ceil(free.len() as u64 * 4);
        let from = self.points.partition_point(|(at, _)| *at < mix(key));
        let behind = self.points[from..].iter().chain(&self.points[..from]).map(|(_, place)| *place);
        behind.into_iter().find(|place| open(place) < most && free.contains(place))
    }
}
