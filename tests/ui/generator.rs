//! Generates long linearizable histories in Jepsen's EDN format. In each round, all clients call at once, and their
//! operations take effect in another order.

const KEYS: usize = 10;

/// Returns writes of unique values and reads, which are quick to check.
pub fn key_value_history(clients: usize, operations: usize) -> String {
    let mut values = vec![String::new(); KEYS];
    history(clients, operations, |number| {
        let key = number % KEYS;
        if number % 3 == 0 {
            return ("get", format!("[{key} nil]"), format!("[{key} \"{}\"]", values[key]));
        }
        values[key] = format!("x {number} y");
        let value = format!("[{key} \"{}\"]", values[key]);
        ("put", value.clone(), value)
    })
}

/// Returns transactions that read one register and write another. There are few values, so that the checker must try
/// many orders.
pub fn concurrent_transactions(clients: usize, operations: usize) -> String {
    let mut values = [0; KEYS];
    history(clients, operations, |number| {
        let (read, written, value) = (number * 7 % 31 % KEYS, number * 11 % 37 % KEYS, number * 13 % 41 % 5);
        let transaction = |result: &str| format!("[[:r {read} {result}] [:w {written} {value}]]");
        let output = transaction(&values[read].to_string());
        values[written] = value;
        ("txn", transaction("nil"), output)
    })
}

/// `apply` performs the operation with a given number, and returns its function, input and output.
fn history(
    clients: usize,
    operations: usize,
    mut apply: impl FnMut(usize) -> (&'static str, String, String),
) -> String {
    let mut lines = Vec::new();
    for first in (0..operations).step_by(clients) {
        let round: Vec<_> = (first..first + clients).map(&mut apply).collect();
        for phase in ["invoke", "ok"] {
            for (process, (function, input, output)) in round.iter().rev().enumerate() {
                let value = if phase == "ok" { output } else { input };
                lines.push(format!("{{:process {process}, :type :{phase}, :f :{function}, :value {value}}}\n"));
            }
        }
    }
    lines.concat()
}
