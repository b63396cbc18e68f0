//! The ghost state of `no_fractured_reads`: the versions that transactions wrote and read.

use machines::bank::Account;
use sim::ChunkedMap;

use super::message::{Reading, TxId};

/// The lists of writes and of reads are shortened beyond this length.
const MAX_RECENT: usize = 48;

/// A transaction, and the versions that it has written so far.
type Writes = (TxId, Vec<(Account, u32)>);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Isolation {
    writes: Vec<Writes>,
    /// Finished writers, by each version that they wrote. An open transaction can report its reads much later.
    earlier_writes: ChunkedMap<(Account, u32), Writes>,
    reads: Vec<(TxId, Vec<Reading>)>,
    pub multi_account_reads: u64,
    /// A reader, and a transaction of which it saw only some writes.
    pub fractured_read: Option<(TxId, TxId)>,
}

impl Isolation {
    pub fn record_write(&mut self, tx: TxId, versions: &[(Account, u32)]) {
        let index = self.writes.iter().position(|(known, _)| *known == tx).unwrap_or_else(|| {
            self.writes.push((tx, Vec::new()));
            self.writes.len() - 1
        });
        self.writes[index].1.extend(versions);

        let reader = self.reads.iter().find(|(_, readings)| is_fractured(readings, &self.writes[index]));
        self.fractured_read = self.fractured_read.or(reader.map(|(reader, _)| (*reader, tx)));
    }

    pub fn record_read(&mut self, tx: TxId, readings: &[Reading]) {
        // Only a writer that the reader has missed on some account can be fractured.
        let missed = readings.iter().flat_map(|&(account, _, version)| {
            self.earlier_writes.iter_from((account, version + 1)).take_while(move |((other, _), _)| *other == account)
        });
        let writer = self.writes.iter().chain(missed.map(|(_, writes)| writes)).find(|it| is_fractured(readings, it));
        self.fractured_read = self.fractured_read.or(writer.map(|(writer, _)| (tx, *writer)));

        self.multi_account_reads += 1;
        self.reads.push((tx, readings.to_vec()));
    }

    /// Sets aside the oldest finished writer, and drops the oldest read that has seen no unfinished one. Later writers
    /// write later versions, so they cannot fracture that read.
    pub fn shorten(&mut self, is_finished: &dyn Fn(TxId) -> bool) {
        if self.writes.len() > MAX_RECENT
            && let Some(index) = self.writes.iter().position(|(tx, _)| is_finished(*tx))
        {
            let writes = self.writes.remove(index);
            writes.1.iter().for_each(|version| self.earlier_writes.insert(*version, writes.clone()));
        }

        if self.reads.len() > MAX_RECENT {
            let unfinished: Vec<&Writes> = self.writes.iter().filter(|(tx, _)| !is_finished(*tx)).collect();
            let is_final =
                |readings: &[Reading]| !unfinished.iter().flat_map(|writes| seen(readings, writes)).any(|seen| seen);
            if let Some(index) = self.reads.iter().position(|(_, readings)| is_final(readings)) {
                self.reads.remove(index);
            }
        }
    }
}

/// For each account that was both read and written: whether the read includes the write.
fn seen(readings: &[Reading], (_, versions): &Writes) -> impl Iterator<Item = bool> {
    readings.iter().filter_map(|(account, _, read)| {
        versions.iter().find(|(other, _)| other == account).map(|(_, written)| read >= written)
    })
}

fn is_fractured(readings: &[Reading], writes: &Writes) -> bool {
    let mut seen = seen(readings, writes);
    seen.next().is_some_and(|first| seen.any(|other| other != first))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HALF_OF_TX1: [Reading; 2] = [(Account(0), 70, 1), (Account(1), 100, 0)];

    fn run_other_transactions(isolation: &mut Isolation, is_finished: &dyn Fn(TxId) -> bool) {
        for version in 10..300 {
            isolation.record_write(TxId(version), &[(Account(2), version), (Account(3), version)]);
            isolation.record_read(TxId(version), &[(Account(2), 0, version), (Account(3), 0, version)]);
            isolation.shorten(is_finished);
        }
        assert_eq!((isolation.fractured_read, isolation.reads.len()), (None, MAX_RECENT));
    }

    #[test]
    fn a_late_write_fractures_an_old_read() {
        let mut isolation = Isolation::default();
        isolation.record_write(TxId(1), &[(Account(0), 1)]);
        isolation.record_read(TxId(2), &HALF_OF_TX1);
        run_other_transactions(&mut isolation, &|tx| tx != TxId(1));

        isolation.record_write(TxId(1), &[(Account(1), 1)]);
        assert_eq!(isolation.fractured_read, Some((TxId(2), TxId(1))));
    }

    #[test]
    fn a_late_read_is_compared_with_old_writes() {
        let mut isolation = Isolation::default();
        isolation.record_write(TxId(1), &[(Account(0), 1), (Account(1), 1)]);
        run_other_transactions(&mut isolation, &|_| true);

        isolation.record_read(TxId(2), &HALF_OF_TX1);
        assert_eq!(isolation.fractured_read, Some((TxId(2), TxId(1))));
    }
}
